"""The process that writes the captures of blocks for one pytest process. fixture/block_protocol.py has its messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from kafkashark.base import program
from kafkashark.base.wire_text import printable
from kafkashark.cli import options
from kafkashark.fixture.block_protocol import FLUSH, Answer, Block

from ..http_messages import REQUEST_START
from ..obstacles import STARTS_APART, Obstacles, notes_in
from ..recording import Connection
from ..summary import described
from ..workspace import NOT_STORED, is_intact
from . import captures
from .decoder import Decoder
from .sorting import Sorter
from .tail import Tail

LINGER_SECONDS = 0.1  # for producers to send what the test has not flushed; librdkafka waits 5 ms by default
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

    def _catch_up(self, block: Block) -> None:
        for excerpt in self._tail.read(block.end):
            kafka, keys = self._sorter.sort(excerpt)
            if kafka.connections:
                for message in self._decoder.decode(kafka, keys):
                    self._recent.add(message)

    def _failures(self, used: set[Connection]) -> Iterator[str]:
        """Yield the reasons why the capture lacks Kafka traffic of the block."""
        sorter = self._sorter
        if not is_intact(self._folder):
            yield f'the recording is incomplete: {NOT_STORED}'
        to_kafka = {connection for connection in used if connection.port in sorter.ports}
        if with_gaps := set(filter(self._tail.has_gap, to_kafka)):
            yield f'the recording lacks bytes of {described(with_gaps)}. Calls such as sendfile() bypass it'
        elif unreadable := used & self._decoder.unreadable:
            yield f'some messages of {described(unreadable)} could not be decrypted or reassembled'
        elif unfinished := used & self._decoder.unfinished:
            yield f'a request on {described(unfinished)} was only partly sent at the end of the block. {FLUSH}'
        if encrypted := to_kafka & sorter.without_keys:
            yield f'the client logged no TLS keys for {described(encrypted)}; see docs/tls.md'

    def _doubtful_connections(self, used: set[Connection]) -> Iterator[str]:
        sorter = self._sorter
        others = {one for one in used - sorter.kafka if not REQUEST_START.match(one.client_hello)}
        to_kafka = {connection for connection in others if connection.port in sorter.ports}
        if unrecognized := [one for one in to_kafka if one.server_hello and not one.is_tls]:
            yield f'no Kafka request was recognized in {described(unrecognized)}, where Kafka is expected'
        if sorter.kafka:  # The brokers were reached, and their ports are known.
            return
        if failed := [connection for connection in to_kafka if not connection.server_hello]:
            yield f'no broker has answered on {described(failed)}'
        if encrypted := others & sorter.without_keys:
            yield f'no TLS keys were logged for {described(encrypted)}, which may be Kafka'

    def _unrecorded_programs(self, block: Block) -> Iterator[str]:
        with (self._folder / 'notes').open('rb') as file:
            file.seek(block.notes_offset)
            notes = [note for note in notes_in(file.read()) if note.tester == str(self._tester)]
            if file.tell() >= MAX_NOTES:
                yield 'the tests have started too many programs to check whether each one can be recorded'
        yield from Obstacles(notes).to_traffic()
        for name in sorted({note.name for note in notes if note.kind == STARTS_APART}):
            yield f'{name} did not inherit KAFKASHARK_TESTER. Pass on the whole environment'

    def answer(self, block: Block) -> Answer:
        time.sleep(LINGER_SECONDS)
        unrecorded = list(self._unrecorded_programs(block))  # before this process starts programs of its own
        for given in block.ports:
            with contextlib.suppress(argparse.ArgumentTypeError):  # The check reports an invalid port.
                self._sorter.ports.update(options.ports(given))
        self._recent.forget_before(block.oldest_begin)
        self._catch_up(block)

        messages = self._recent.of(block)
        captures.write(block.capture, messages, self._sorter.registries)
        topics: dict[str, str] = {}
        for message in messages:
            topics.update(message.topics)
        used = self._tail.used_since(block.begin)
        doubts = [*unrecorded, *self._doubtful_connections(used)]
        return Answer(topics, list(self._failures(used)), list(map(printable, doubts)))


def serve() -> int:
    folder, tester = sys.argv[1:]
    server = Server(Path(folder), int(tester))
    for line in sys.stdin:
        answer = server.answer(Block(*json.loads(line)))
        print(json.dumps(answer), flush=True)
    return 0


def main() -> None:
    program.end(program.call(serve, 'kafkashark'))
