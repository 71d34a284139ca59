"""The process that writes the captures of blocks for one pytest process. fixture/block_protocol.py has its messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import ipaddress
import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from kafkashark.base import program
from kafkashark.base.wire_text import printable
from kafkashark.cli import options
from kafkashark.fixture.block_protocol import FLUSH, Answer, Block
from kafkashark.tshark.ports import USUAL_PORTS, may_be_kafka_port

from ..events import KILLED
from ..http_messages import REQUEST_START
from ..obstacles import BECOMES_TESTER, STARTS_APART, Obstacles, notes_in
from ..recording import Connection
from ..summary import described
from ..workspace import NOT_STORED, is_intact, named_ports
from . import captures
from .decoder import Decoder, Message
from .schema_calls import current_calls
from .sorting import Sorter
from .tail import Tail

MAX_WAITS = 10  # of LINGER_SECONDS each, for requests that are partly sent and events that are partly stored
IPV6_LOOPBACK = ipaddress.ip_address('::1').packed
MAX_NOTES = 4 << 20  # bytes, as in recorder/files.c


class Server:
    def __init__(self, folder: Path, tester: int) -> None:
        self._folder = folder
        self._tester = tester
        events = program.until_end.enter_context((folder / 'events').open('rb'))
        self._tail = Tail(events.fileno(), tester)
        self._sorter = Sorter(folder)
        self._decoder = Decoder(self._tail.connections, program.until_end)
        self._recent = captures.RecentMessages()

    def _new_messages(self, block: Block) -> Iterator[Message]:
        for excerpt in self._tail.read(block.end):
            kafka, keys = self._sorter.sort(excerpt)
            if kafka.connections:
                yield from self._decoder.decode(kafka, keys)

    def _catch_up(self, block: Block) -> set[Connection]:
        """Read the recording. Return the connections of the block that are stuck in the middle of a request."""
        progressing = set()
        for _ in range(MAX_WAITS):
            time.sleep(captures.LINGER_SECONDS)
            for message in self._new_messages(block):
                self._recent.add(message)
                if message.is_request and message.time > block.end:
                    progressing.add(message.connection)
            stuck = (self._decoder.unfinished & self._tail.used_since(block.begin)) - progressing
            if not stuck and not self._tail.has_damage(block.begin, block.end):
                break
        return stuck

    def _refused(self, used: set[Connection], named: set[int]) -> list[Connection]:
        """Return the failed attempts to reach a broker, unless the block has used a working connection.

        Only usual and named ports count, because a client of an earlier test may keep calling a mock that is gone.
        """
        if not used.isdisjoint(self._sorter.kafka):
            return []
        refused = []
        for connection in used:
            address, port = connection.server
            # A client of localhost often fails with IPv6 first, and may try IPv4 only after the block.
            is_broker = port in USUAL_PORTS | named and address != IPV6_LOOPBACK
            if is_broker and not connection.size and self._tail.has_ended(connection):
                refused.append(connection)
        return refused

    def _failures(self, block: Block, used: set[Connection], stuck: set[Connection]) -> Iterator[str]:
        """Yield the reasons why the capture lacks Kafka traffic of the block."""
        sorter = self._sorter
        if not is_intact(self._folder):
            yield f'the recording is incomplete: {NOT_STORED}'
        elif self._tail.has_damage(block.begin, block.end):
            yield f'the recording is incomplete: {KILLED}'
        to_kafka = {connection for connection in used if connection.goes_to(sorter.ports)}
        if with_gaps := set(filter(self._tail.has_gap, to_kafka)):
            yield f'the recording lacks bytes of {described(with_gaps)}. Calls such as sendfile() bypass it'
        elif unreadable := used & self._decoder.unreadable:
            yield f'some messages of {described(unreadable)} could not be decrypted or reassembled'
        elif stuck:
            yield f'a request on {described(stuck)} was only partly sent at the end of the block. {FLUSH}'
        if encrypted := to_kafka & sorter.without_keys:
            yield f'the client logged no TLS keys for {described(encrypted)}; see docs/tls.md'

    def _doubtful_connections(self, used: set[Connection], named: set[int]) -> Iterator[str]:
        sorter = self._sorter
        others = {one for one in used - sorter.kafka if not REQUEST_START.match(one.first_bytes)}
        to_kafka = {connection for connection in others if connection.goes_to(sorter.ports)}
        if unrecognized := [one for one in to_kafka if one.opening.server_payload and not one.is_tls]:
            yield f'no Kafka request was recognized in {described(unrecognized)}, where Kafka is expected'
        if refused := self._refused(used, named):
            yield f'no broker was reached, and {described(refused)} failed'
        encrypted = [one for one in others & sorter.without_keys if may_be_kafka_port(one.target_port)]
        if encrypted and not named:
            yield f"no TLS keys were logged for {described(encrypted)}. If that is not Kafka, pass Kafka's ports="

    def _unrecorded_programs(self, block: Block) -> Iterator[str]:
        with (self._folder / 'notes').open('rb') as file:
            file.seek(block.notes_offset)
            notes = [note for note in notes_in(file.read()) if note.tester == str(self._tester)]
            if file.tell() >= MAX_NOTES:
                yield 'the tests have started too many programs to check whether each one can be recorded'
        yield from Obstacles(notes).to_traffic()
        for name in sorted({note.name for note in notes if note.kind == STARTS_APART}):
            yield f'{name} did not inherit KAFKASHARK_TESTER. Pass on the whole environment'
        if any(note.kind == BECOMES_TESTER for note in notes):
            yield 'another pytest was started, whose traffic belongs to its own blocks'

    def _registry_warnings(self) -> list[str]:
        """Report the unparsed calls since the previous block. Clients cache schemas, so calls between blocks count."""
        unparsed = self._sorter.registries.unparsed
        if not unparsed:
            return []
        self._sorter.registries.forget_unparsed()
        return [
            f'HTTP messages of {described(unparsed)} could not be parsed, and may have held schemas. '
            'If values are not decoded correctly, run `kafkashark fetch-schemas URL FOLDER`, and pass schemas=FOLDER'
        ]

    def answer(self, block: Block) -> Answer:
        named = set(named_ports(self._folder))
        for given in block.ports:
            with contextlib.suppress(argparse.ArgumentTypeError):  # The check reports an invalid port.
                named.update(options.ports(given))
        self._sorter.ports |= named
        self._recent.forget_before(block.oldest_begin)
        stuck = self._catch_up(block)

        messages = self._recent.of(block)
        packets = captures.kafka_packets(messages, self._tail.has_ended)
        captures.write(block.capture, packets, current_calls(self._sorter.registries, block.begin))
        topics: dict[str, str] = {}
        for message in messages:
            topics.update(message.topics)
        used = self._tail.used_since(block.begin)
        doubts = [*self._unrecorded_programs(block), *self._doubtful_connections(used, named)]
        failures = list(self._failures(block, used, stuck))
        return Answer(topics, failures, list(map(printable, doubts)), self._registry_warnings())


def serve() -> int:
    folder, tester = sys.argv[1:]
    server = Server(Path(folder), int(tester))
    for line in sys.stdin:
        answer = server.answer(Block(*json.loads(line)))
        print(json.dumps(answer), flush=True)
    return 0


def main() -> None:
    program.end(program.call(serve, 'kafkashark'))
