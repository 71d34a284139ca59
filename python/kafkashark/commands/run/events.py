"""Reads the events that the preloaded library has stored. recorder/events.h describes them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import struct
from collections.abc import Iterator
from typing import NamedTuple

CONNECTS, SENDS, RECEIVES, FAILS, SHUTS_DOWN, CLOSES, ACCEPTS = range(7)
MAGIC = b'\xf3KsEvnt\0'
HEADER = struct.Struct('=8x8Q3IH2B')  # MAGIC, and the members of an Event except `offset`
TRAILER = struct.Struct('=Q')  # repeats the time after the event's bytes, which shows that they are complete
SEARCH_SIZE = 1 << 16
KILLED = 'a process was killed while its bytes were being stored'


class Event(NamedTuple):
    """A call on a socket, with the kernel's counters from before it. See kafka_event in recorder/events.h.

    Times are nanoseconds of the monotonic clock. The counters may be too low, or 0.
    """

    cookie: int  # the kernel's ID of the socket, which is the same in all processes
    time: int
    arrival_time: int  # by then, all of `bytes_received` had arrived
    last_ack_time: int  # by then, the peer's latest segment had arrived, which may be its FIN
    bytes_received: int  # by the kernel
    bytes_consumed: int  # by the program's reads
    bytes_written: int  # by the program, plus 1 for the SYN; 0 until the connection is established
    tester: int  # the ID of the pytest process to which the calling process belongs, or 0
    size: int  # of the bytes that are stored with the event
    round_trip: int  # in microseconds
    process: int
    error: int  # errno
    kind: int
    state: int  # of TCP
    offset: int  # of its bytes in the file

    @property
    def next_offset(self) -> int:
        """Where the following event begins."""
        return self.offset + self.size + TRAILER.size


class EventFile:
    """The events up to the present end of a file. A full disk or SIGKILL may have cut any of them short."""

    def __init__(self, descriptor: int, start: int = 0) -> None:
        """Iteration begins at the offset `start`."""
        self._start = start
        self._descriptor = descriptor
        self._size = os.fstat(descriptor).st_size
        # The incomplete events that iteration has skipped, by their offsets. None stands for an incomplete header.
        self.damaged: dict[int, Event | None] = {}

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
        offset = self._start
        header = self.read(offset, HEADER.size)
        while header:
            event = None
            if len(header) == HEADER.size and header.startswith(MAGIC):
                event = Event._make((*HEADER.unpack(header), offset + HEADER.size))
                end = event.offset + event.size
                following = self.read(end, TRAILER.size + HEADER.size)  # one read also gets the next header
                if following.startswith(TRAILER.pack(event.time)):
                    yield event
                    offset = end + TRAILER.size
                    header = following[TRAILER.size :]
                    continue
            next_offset = self._next_magic(offset + 1)
            has_whole_header = next_offset - offset >= HEADER.size
            self.damaged[offset] = event if has_whole_header else None
            offset = next_offset
            header = self.read(offset, HEADER.size)
