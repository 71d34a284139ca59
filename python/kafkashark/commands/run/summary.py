"""What the command says at its end: what the capture lacks, what it reveals, and the next command.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
from collections.abc import Collection, Iterable, Iterator

from kafkashark.base import installation
from kafkashark.base.program import counted
from kafkashark.base.wire_text import printable
from kafkashark.commands.next_commands import as_operand, typed

from .environment import find_agent
from .obstacles import Obstacles
from .recording import Connection, Recording
from .selection import Selection

DEFAULT_PORT = 9092
MAX_PORTS = 8  # in a sentence
MAX_OBSTACLES = 8


def tcpdump(ports: Iterable[int]) -> str:
    """Return a command on a line of its own."""
    wanted = ' or '.join(map(str, sorted(set(ports))[:MAX_PORTS])) or DEFAULT_PORT
    return f'\n    sudo tcpdump -i any -s 0 -B 262144 -w kafka.pcap tcp port {wanted}'


def ports_of(connections: Iterable[Connection]) -> list[int]:
    return sorted({one.port for one in connections})


def described(connections: Collection[Connection]) -> str:
    ports = ports_of(connections)
    listed = ', '.join(map(str, ports[:MAX_PORTS])) + ' and others' * (len(ports) > MAX_PORTS)
    return f'{counted(len(connections), "connection")} to port {listed}'


def missing_keys(connections: Collection[Connection], obstacles: Obstacles, arguments: argparse.Namespace) -> str:
    if arguments.no_java_agent:
        java = 'Java logs none with --no-java-agent. '
    elif find_agent():
        java = ''.join(f'{printable(one)}. ' for one in obstacles.to_keys())
    elif installation.IS_CHECKOUT:
        java = 'For Java, run `scripts/deps --java-agent` first. '
    else:
        java = 'For Java, set KAFKASHARK_JAVA_AGENT to the jar of extract-tls-secrets. '
    return (
        f'the program logged no TLS keys for {described(connections)}. {java}To decrypt any client, '
        f'write a key log on the broker (docs/tls.md), and capture there:{tcpdump(ports_of(connections))}'
    )


def unrecorded(obstacles: list[str], ports: list[int]) -> str:
    lines = [f'{printable(one)}.' for one in obstacles[:MAX_OBSTACLES]]
    if rest := obstacles[MAX_OBSTACLES:]:
        lines.append(f'This list omits {counted(len(rest), "more obstacle")}.')
    heading = f'no Kafka traffic was recorded. Possible {"causes" if len(obstacles) > 1 else "cause"}:'
    return '\n  '.join([heading, *lines, f'tcpdump can capture any program:{tcpdump(ports)}'])


def omissions(
    recording: Recording, selection: Selection, obstacles: Obstacles, arguments: argparse.Namespace
) -> Iterator[str]:
    if gapped := [one for one in selection.kept if one.missing]:
        yield (
            f'the recording is incomplete: it lacks {counted(sum(one.missing for one in gapped), "byte")} of '
            f'{described(gapped)}. Calls such as sendfile() bypass it, but not tcpdump:{tcpdump(ports_of(gapped))}'
        )
    if cut := [one for one in selection.kept if one.is_cut_short]:
        yield (
            f'the end of {described(cut)} was not seen, as when a process is killed. The capture does not show whether '
            'the last requests were answered, or how long the program waited'
        )
    if foreign := recording.count_foreign():
        yield f'left out {counted(foreign, "connection")} that the program has accepted or inherited'
    if unsent := {one for one in selection.left_out - selection.doubtful if not one.client[1]}:
        yield f'{described(unsent)} failed before any packet was sent, for example for lack of a route'
    if odd := selection.unrecognized:
        yield (
            f'left out {described(odd)}, where Kafka is expected. The first bytes are no complete and valid request, '
            f'and may belong to another protocol. To see them, use tcpdump:{tcpdump(ports_of(odd))}'
        )
    if others := selection.left_out - selection.doubtful - unsent - odd:
        yield f'left out {described(others)}, in which no Kafka request was recognized'
    if selection.doubtful:
        yield (
            f'left out {described(selection.doubtful)}, failed or encrypted. If that is Kafka, run again with --port '
            + ','.join(map(str, ports_of(selection.doubtful)[:MAX_PORTS]))
        )
    if encrypted := selection.without_keys & selection.kept if selection.kafka else selection.without_keys:
        yield missing_keys(encrypted, obstacles, arguments)
    if not selection.kept and (found := list(dict.fromkeys(obstacles.to_traffic()))):
        yield unrecorded(found, arguments.port)
    elif not recording.connections:
        yield (
            'no Kafka traffic was recorded: no outgoing TCP connection was seen, and no obstacle was found. '
            'The program may have ended before it connected. '
            f'If it is a server, or leaves its work to a daemon, use tcpdump:{tcpdump(arguments.port)}'
        )


def conclusion(path: str, selection: Selection) -> Iterator[str]:
    if secrets := ['a SASL login'] * selection.has_login + ['TLS keys'] * bool(selection.keys):
        revealed = 'the password or token, and all records' if selection.has_login else 'all records'
        yield f'the capture holds {" and ".join(secrets)}, and so reveals {revealed}. Do not upload it from CI'

    size = counted(sum(one.size for one in selection.kafka), 'byte')
    line = f'{printable(path)} has {counted(len(selection.kafka), "Kafka connection")} with {size}'
    if not selection.kafka:
        line = f'{printable(path)} has no Kafka messages'
    if selection.unread:
        line += f', and {counted(len(selection.unread), "failed or encrypted connection")}'
    if selection.left_out:
        line += f'; {len(selection.left_out):,} left out'
    if selection.kept:
        line += f'. Next:\n    kafkashark diagnose {typed(as_operand(path), "FILE")}'
    if ports := [str(port) for port in ports_of(selection.kept) if port != DEFAULT_PORT]:
        line += f' --port {",".join(ports)}'
    yield line
