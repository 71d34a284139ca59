"""Reads what one side of a recorded connection has sent as a file, however it was split between calls.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import array
import bisect
import io
from collections.abc import Iterable
from typing import Any, NamedTuple

from .events import EventFile
from .recording import Connection, Traffic
from .sockets import Step


class Gap(ValueError):
    """The next bytes have bypassed the recorder."""


class ByteStream(io.RawIOBase):
    """The bytes of one side, up to its first gap. They stay in the file of events until they are read."""

    def __init__(self, events: EventFile) -> None:
        self.is_exhausted = False  # whether a read has asked for bytes after the last one
        self._events = events
        self._position = 0
        self._has_gap = False
        # Step i has the bytes from _bounds[i] to _bounds[i + 1], which are at _offsets[i] in the file of events.
        self._bounds = array.array('Q', [0])
        self._offsets = array.array('Q')
        self._times = array.array('Q')

    def add(self, step: Step) -> None:
        if step.missing:
            self._has_gap = True
        if step.size and not self._has_gap:
            self._bounds.append(self._bounds[-1] + step.size)
            self._offsets.append(step.offset)
            self._times.append(step.time)

    def _index_of(self, position: int) -> int:
        return bisect.bisect_right(self._bounds, position) - 1

    def time_of(self, position: int) -> int:
        """Return when the byte at this position was sent or received."""
        return self._times[self._index_of(position)]

    def readable(self) -> bool:
        return True

    def tell(self) -> int:
        return self._position

    def readinto(self, buffer: Any) -> int:
        if self._position == self._bounds[-1]:
            if self._has_gap:
                raise Gap
            self.is_exhausted = True
            return 0
        index = self._index_of(self._position)
        offset = self._offsets[index] + self._position - self._bounds[index]
        size = min(len(buffer), self._bounds[index + 1] - self._position)
        data = self._events.read(offset, size)
        buffer[: len(data)] = data
        self._position += len(data)
        return len(data)


class Streams(NamedTuple):
    client: ByteStream
    server: ByteStream


def streams_of(recording: Traffic, connections: Iterable[Connection]) -> dict[Connection, Streams]:
    events = recording.events
    found = {connection: Streams(ByteStream(events), ByteStream(events)) for connection in connections}
    if not found:
        return found
    by_number = {connection.number: streams for connection, streams in found.items()}
    for step in recording.stored_steps():
        if streams := by_number.get(step.connection):
            stream = streams.client if step.is_from_client else streams.server
            stream.add(step)
    return found
