"""What the command says at its end: what the capture lacks, what it reveals, and the next command.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Collection, Iterable, Iterator

from kafkashark.base import installation, system
from kafkashark.base.program import counted

from .recording import Connection, Recording
from .selection import Selection

DEFAULT_PORT = 9092
MAX_PORTS = 8  # in a sentence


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


def missing_keys(connections: Collection[Connection], has_agent: bool) -> str:
    how = '`scripts/deps --java-agent` gets' if installation.IS_CHECKOUT else 'KAFKASHARK_JAVA_AGENT names'
    java = '' if has_agent else f' Java needs the agent extract-tls-secrets, which {how}.'
    return (
        f'the program logged no TLS keys for {described(connections)}, which cannot be decrypted.{java} Otherwise, '
        f'write a key log on the broker (docs/tls.md), and capture there:{tcpdump(ports_of(connections))}'
    )


def omissions(recording: Recording, selection: Selection, named_ports: list[int], has_agent: bool) -> Iterator[str]:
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
    if recording.unconnected:
        yield f'left out {counted(len(recording.unconnected), "connection")} that the program has accepted or inherited'
    if others := selection.left_out - selection.doubtful:
        yield f'left out {described(others)}, in which no Kafka request was recognized'
    if selection.doubtful:
        yield f'left out {described(selection.doubtful)}, failed or encrypted. If that is Kafka, add --port'
    if encrypted := selection.without_keys & selection.kept if selection.kafka else selection.without_keys:
        yield missing_keys(encrypted, has_agent)
    if not selection.kept and not encrypted:
        yield (
            'no Kafka traffic was recorded. Go programs and static programs bypass the recording, and so does all that '
            f'a daemon such as Docker starts. Capture those with tcpdump:{tcpdump(named_ports)}'
        )


def conclusion(path: str, selection: Selection) -> Iterator[str]:
    if secrets := ['a SASL login'] * selection.has_login + ['TLS keys'] * bool(selection.keys):
        revealed = 'the password or token, and all records' if selection.has_login else 'all records'
        yield f'the capture holds {" and ".join(secrets)}, and so reveals {revealed}. Do not upload it from CI'

    kafka = counted(len(selection.kafka), 'Kafka connection') if selection.kafka else 'no Kafka connections'
    counts = (
        f'{path} has {kafka} with {counted(sum(one.size for one in selection.kafka), "byte")}, and '
        f'{len(selection.unread):,} that failed or stay encrypted; {len(selection.left_out):,} left out'
    )
    ports = ','.join(str(port) for port in ports_of(selection.kept) if port != DEFAULT_PORT)
    operand = system.quote(f'./{path}' if path.startswith('-') else path)
    yield counts + f'. Next:\n    kafkashark diagnose {operand}{f" --port {ports}" * bool(ports)}' * bool(
        selection.kept
    )
