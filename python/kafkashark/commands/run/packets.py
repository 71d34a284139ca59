"""Writes recorded connections as a pcapng file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import time
from collections.abc import Iterable, Iterator

from kafkashark.capture import writing
from kafkashark.capture.capture_file import Secrets
from kafkashark.capture.merging import Feed
from kafkashark.capture.segments import MAX_SEGMENT, PUSH, RAW_IP, SYN, TcpConnection
from kafkashark.capture.streams import CHUNK_SIZE

from .checksums import with_checksums
from .recording import Connection, Recording
from .sockets import Step

TLS_KEY_LOG = 0x544C534B  # the type of secrets
COMMENT = "Recorded at a program's sockets by kafkashark run. The IP and TCP headers are synthetic."
# An experimental TCP option, for plugin/conversation/sequence.c. Unlike the comment, it survives merging.
MARK = b'\xfd\x0ckafkashark'
WINDOW_SCALE = b'\x01\x03\x03\x0e'  # so that the window is never full
SPREAD = 2_654_435_761  # between the first sequence numbers of connections
MAX_HEADER, MAX_HEADER_DELAY = 5, 10_000_000  # bytes and nanoseconds


def continues(header: Step, step: Step | None) -> bool:
    """Return whether the program has read the header of a message or TLS record, and at once its body."""
    return bool(
        step
        and step.connection == header.connection
        and not (header.is_from_client or step.is_from_client)
        and step.flags & PUSH
        and step.time - header.time < MAX_HEADER_DELAY
        and not step.missing
    )


class Capture(Feed):
    bytes_read = 0
    mark = MARK

    def __init__(self, recording: Recording, connections: Iterable[Connection], keys: bytes, note: str = '') -> None:
        super().__init__()
        self._recording, self._keys, self._comment = recording, keys, f'{COMMENT} {note}'.strip()
        self._connections = {one.number: one for one in connections}

    def _steps(self) -> Iterator[Step]:
        return (step for step in self._recording.steps() if step.connection in self._connections)

    def _tcp(self, connection: Connection, first: int) -> TcpConnection:
        return TcpConnection(connection.client, connection.server, first)

    def chunks(self) -> Iterator[bytearray]:
        output = bytearray(writing.section_block(writing.comment_option(self._comment)))
        output += writing.interface_block(RAW_IP)
        if self._keys:
            output += writing.secrets_block(Secrets(TLS_KEY_LOG, self._keys))
        epoch, read, header = time.time_ns() - time.monotonic_ns(), self._recording.events.read, b''
        connections: dict[int, TcpConnection] = {}
        for step, following in itertools.pairwise(itertools.chain(self._steps(), [None])):
            assert step
            if step.flags == SYN:  # a port may be used again, but not with the same sequence number
                connections[step.connection] = self._tcp(self._connections[step.connection], step.connection * SPREAD)
            tcp = connections[step.connection]
            tcp.next[step.is_from_client] += step.missing
            if 0 < step.size <= MAX_HEADER - len(header) and continues(step, following):
                header += read(step.offset, step.size)
                continue
            for start in range(0, step.size or 1, MAX_SEGMENT):
                payload, header = header + read(step.offset + start, min(MAX_SEGMENT, step.size - start)), b''
                options = WINDOW_SCALE + self.mark if step.flags & SYN else self.mark
                packet = with_checksums(tcp.segment(step.is_from_client, step.flags, payload, len(payload), options))
                writing.append_packet(output, 0, epoch + step.time, len(packet), packet)
                if len(output) >= CHUNK_SIZE:
                    yield output
                    output = bytearray()
        yield output
