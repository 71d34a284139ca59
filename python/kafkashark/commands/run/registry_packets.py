"""Adds the calls of schema registries to a capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import heapq
import operator
from collections.abc import Iterator

from kafkashark.capture.recordings import REGISTRY_TAG
from kafkashark.capture.segments import ACK, FIN, MAX_SEGMENT, PUSH, SYN, TcpConnection

from .checksums import with_checksums
from .packets import REGISTRY_MARK, SPREAD, WINDOW_SCALE, Capture, Packet
from .recording import Connection, Recording
from .registries import Call
from .selection import Selection

CLIENT = True
SERVER = False


def segments(tcp: TcpConnection, time: int, is_from_client: bool, flags: int, data: bytes = b'') -> Iterator[Packet]:
    options = REGISTRY_MARK
    if flags & SYN:
        options = WINDOW_SCALE + options
    for start in range(0, len(data) or 1, MAX_SEGMENT):
        payload = data[start : start + MAX_SEGMENT]
        yield Packet(time, with_checksums(tcp.segment(is_from_client, flags, payload, len(payload), options)))


def packets_of(connection: Connection, calls: list[Call]) -> Iterator[Packet]:
    """Yield a connection that opens with its first call and closes with its last.

    The plugin cannot pair pipelined requests, so each request waits for the previous response.
    """
    tcp = TcpConnection(connection.client, connection.server, connection.number * SPREAD)
    time = calls[0].request_time
    yield from segments(tcp, time, CLIENT, SYN)
    yield from segments(tcp, time, SERVER, SYN | ACK)
    yield from segments(tcp, time, CLIENT, ACK)
    for call in calls:
        time = max(time, call.request_time)
        yield from segments(tcp, time, CLIENT, PUSH | ACK, call.request)
        time = max(time, call.response_time)
        yield from segments(tcp, time, SERVER, PUSH | ACK, call.response)
    yield from segments(tcp, time, CLIENT, FIN | ACK)
    yield from segments(tcp, time, SERVER, FIN | ACK)


class SelectedCapture(Capture):
    """The Kafka connections and the registry calls of a selection."""

    def __init__(self, recording: Recording, selection: Selection, note: str = '') -> None:
        self._calls = selection.registries.calls
        if self._calls:
            note = f'{REGISTRY_TAG} {note}'
        super().__init__(recording, selection.kept, selection.keys, note)

    def _packets(self) -> Iterator[Packet]:
        of_registries = [packets_of(connection, calls) for connection, calls in self._calls.items()]
        yield from heapq.merge(*of_registries, super()._packets(), key=operator.attrgetter('time'))
