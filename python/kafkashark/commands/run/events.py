"""Reads the events that the preloaded library has stored. recorder/events.h describes them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import struct
from collections.abc import Iterator
from typing import NamedTuple

CONNECTS, SENDS, RECEIVES, FAILS, SHUTS_DOWN, CLOSES, ACCEPTS = range(7)
MAGIC = b'\xf3KsEvnt\0'
HEADER = struct.Struct('=8x7Q3IH2B')  # MAGIC, and the members of an Event except `offset`
TRAILER = struct.Struct('=Q')  # repeats the time after the event's bytes, which shows that they are complete
SEARCH_SIZE = 1 << 16


class Event(NamedTuple):
    """A call on a socket, with the kernel's counters from before it. See kafka_event in recorder/events.h."""

    cookie: int
    time: int
    arrival: int
    last_ack: int
    received: int
    consumed: int
    written: int
    size: int
    round_trip: int
    process: int
    error: int
    kind: int
    state: int
    offset: int  # of its bytes in the file


class EventFile:
    """The events up to the present end of a file. A full disk or SIGKILL may have cut any of them short."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._size = os.fstat(descriptor).st_size
        self.is_damaged = False  # set while the events are read

    def read(self, offset: int, size: int) -> bytes:
        return os.pread(self._descriptor, max(0, min(size, self._size - offset)), offset)

    def _next_magic(self, start: int) -> int:
        """Return the next offset at which an event may begin, or the end of the file."""
        for offset in range(start, self._size, SEARCH_SIZE):
            found = self.read(offset, SEARCH_SIZE + len(MAGIC)).find(MAGIC)
            if found >= 0:
                return offset + found
        return self._size

    def __iter__(self) -> Iterator[Event]:
        """Yield the complete events, and skip the others."""
        offset = 0
        header = self.read(offset, HEADER.size)
        while header:
            if len(header) == HEADER.size and header.startswith(MAGIC):
                event = Event._make((*HEADER.unpack(header), offset + HEADER.size))
                end = event.offset + event.size
                following = self.read(end, TRAILER.size + HEADER.size)  # one read also gets the next header
                if following.startswith(TRAILER.pack(event.time)):
                    yield event
                    offset = end + TRAILER.size
                    header = following[TRAILER.size :]
                    continue
            self.is_damaged = True
            offset = self._next_magic(offset + 1)
            header = self.read(offset, HEADER.size)
