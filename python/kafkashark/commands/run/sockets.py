"""Derives what TCP has carried from the events of one socket.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import errno
import socket
import struct
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.capture.segments import ACK, FIN, PUSH, RESET, SYN, Endpoint

from .events import CLOSES, FAILS, RECEIVES, SENDS, SHUTS_DOWN, Event

CLOSE_WAIT = 8  # the state of TCP after the peer's FIN
SYN_TIMEOUT = 1_000_000_000  # nanoseconds after which Linux repeats a SYN
MAPPED_IPV4 = bytes(10) + b'\xff\xff'  # Java uses IPv6 sockets for all addresses


class Step(NamedTuple):
    """One side sends flags, or bytes that are in the file of events."""

    time: int
    connection: int
    number: int  # orders the steps of a connection that have the same time
    is_from_client: bool
    flags: int
    offset: int
    size: int
    missing: int  # bytes before these that have bypassed the library


def endpoint(raw: bytes) -> Endpoint:
    address = raw[4:8] if struct.unpack_from('=H', raw)[0] == socket.AF_INET else raw[8:24]
    return address.removeprefix(MAPPED_IPV4), int.from_bytes(raw[2:4])


def endpoints(raw: bytes) -> tuple[Endpoint, Endpoint]:
    """Return the client and the server. After a failed connect(), the socket may have lost its address."""
    client, server = endpoint(raw[: len(raw) // 2]), endpoint(raw[len(raw) // 2 :])
    return client if any(client[0]) and len(client[0]) == len(server[0]) else (server[0], client[1]), server


class Socket:
    """One attempt to connect. Its end is known only after all events, because processes may share the socket."""

    def __init__(self, connection: int, first: Event) -> None:
        self.connection = connection
        self._owner: int | None = first.process  # until it has closed the socket, others close only their copies
        self._previous = first.time
        self._steps = 0
        self._is_open = False
        self._clocks, self._positions = [first.time, first.time], [0, 0]  # of the server and of the client
        self._arrivals: list[tuple[int, int]] = []  # positions, and their times
        self._ends: dict[tuple[bool, int], int] = {}  # the time of each side's FIN or RST
        self._close: Event | None = None

    def _step(
        self, time: int, is_from_client: bool, flags: int, offset: int = 0, size: int = 0, missing: int = 0
    ) -> Step:
        self._clocks[is_from_client] = time = max(time, self._clocks[is_from_client])
        self._positions[is_from_client] += size
        self._steps += 1
        return Step(time, self.connection, self._steps, is_from_client, flags, offset, size, missing)

    def _skip_to(self, position: int, is_from_client: bool) -> int:
        """Return how many more bytes the kernel has counted. A single one may be a FIN."""
        missing = position - self._positions[is_from_client]
        if missing <= 1:
            return 0
        self._positions[is_from_client] = position
        return missing

    def _receive(self, event: Event) -> Iterator[Step]:
        """Bytes get the time of their arrival, or a program that reads late would make the broker look slow."""
        offset, end, missing = event.offset, event.offset + event.size, self._skip_to(event.consumed, False)
        while offset < end or missing:
            position = self._positions[False]
            while self._arrivals and self._arrivals[0][0] <= position:
                self._arrivals.pop(0)
            limit, time = self._arrivals[0] if self._arrivals else (position + event.size, event.time)
            size = min(end - offset, limit - position)
            yield self._step(time, False, PUSH | ACK, offset, size, missing)
            offset, missing = offset + size, 0

    def _send(self, event: Event, size: int) -> Iterator[Step]:
        if missing := self._skip_to(event.written - 1, True):  # as early as possible, so before any response to them
            yield self._step(0, True, ACK, missing=missing)
        if size:
            yield self._step(event.time, True, PUSH | ACK, event.offset, size)

    @property
    def is_cut_short(self) -> bool:
        """Whether the client has sent the last bytes, and no end was seen."""
        return (
            self._positions[True] > 0 and self._clocks[True] > self._clocks[False] and not (self._close or self._ends)
        )

    @property
    def is_connecting(self) -> bool:
        return not (self._is_open or self._ends or self._close)

    def begin(self) -> Step:
        return self._step(0, True, SYN)

    def apply(self, event: Event) -> Iterator[Step]:
        # The kernel's idle times are coarse. Whatever is new has arrived after the previous event.
        earliest, self._previous = min(self._previous, event.time), event.time
        arrival, last_ack = max(event.arrival, earliest), max(event.last_ack, earliest + 2)
        if not self._is_open and (event.written or event.size):
            self._is_open = True
            opened = min(self._clocks[True] + event.round_trip * 1000, arrival if event.received else event.time)
            yield self._step(opened, False, SYN | ACK)
            yield self._step(opened, True, ACK)
        if event.received > (self._arrivals[-1][0] if self._arrivals else self._positions[False]):
            self._arrivals.append((event.received, arrival))
        if event.state == CLOSE_WAIT:
            self._ends.setdefault((False, FIN), last_ack - 1)
        elif event.kind == RECEIVES and not event.size:
            self._ends.setdefault((False, FIN), event.time)

        if event.kind == CLOSES:
            if self._owner in (event.process, None):
                self._close, self._owner = event, None
        elif event.kind == SHUTS_DOWN:
            self._ends.setdefault((True, FIN), event.time)
        elif event.kind == FAILS and (event.error != errno.EPIPE or (True, FIN) not in self._ends):
            self._ends.setdefault((False, RESET), event.time)
        elif event.size:
            self._close = None
            yield from self._send(event, event.size) if event.kind == SENDS else self._receive(event)

    def end(self) -> Iterator[Step]:
        """If no close was seen, as after SIGKILL, the connection stays open."""
        if self._close and self._is_open:
            yield from self._send(self._close, 0)
            if self._close.consumed >= self._positions[False]:  # or else another thread has read them after all
                yield from self._receive(self._close)
        if self._close:
            self._ends.setdefault((True, FIN), self._close.time)
        for (is_from_client, flag), time in sorted(self._ends.items(), key=lambda end: end[1]):
            if flag == RESET:
                yield self._step(max(time, *self._clocks), False, RESET | ACK)
                break
            if self._is_open:
                yield self._step(time, is_from_client, FIN | ACK)
            elif is_from_client and time - self._clocks[True] > SYN_TIMEOUT:  # shows how long it has waited
                yield self._step(time, True, SYN)
