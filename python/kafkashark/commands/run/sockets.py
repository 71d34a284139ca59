"""Derives what TCP has carried from the events of one socket.

The recorder is the library in recorder/, which is preloaded into the program. It stores an event for each call such as
connect(), send() or recv(). This module turns events into steps, and packets.py turns steps into TCP segments.
Some calls, such as sendfile(), bypass the recorder. Their bytes show only in the kernel's counters, and become a gap.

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
NANOSECONDS_PER_MICROSECOND = 1000
# A step that is given this time gets the time of its side's previous step, because a side never goes back in time.
AT_ONCE = 0

# The parts of a struct sockaddr_in or sockaddr_in6 that follow the address family
PORT = slice(2, 4)
IPV4_ADDRESS = slice(4, 8)
IPV6_ADDRESS = slice(8, 24)


class Step(NamedTuple):
    """One side sends flags, or bytes that are in the file of events."""

    time: int
    connection: int
    number: int  # orders the steps of a connection that have the same time
    is_from_client: bool
    flags: int  # of TCP
    offset: int  # of its bytes in the file
    size: int
    missing: int  # bytes before these that have bypassed the recorder


def endpoint(sockaddr: bytes) -> Endpoint:
    [family] = struct.unpack_from('=H', sockaddr)
    address = sockaddr[IPV4_ADDRESS] if family == socket.AF_INET else sockaddr[IPV6_ADDRESS]
    return address.removeprefix(MAPPED_IPV4), int.from_bytes(sockaddr[PORT])


def endpoints(raw: bytes) -> tuple[Endpoint, Endpoint]:
    """Return the client and the server from the bytes of a CONNECTS or ACCEPTS event."""
    half = len(raw) // 2
    client_address, client_port = endpoint(raw[:half])
    server_address, server_port = endpoint(raw[half:])
    # After a failed connect(), the socket may have lost its address. The server's then stands in for it.
    if not any(client_address) or len(client_address) != len(server_address):
        client_address = server_address
    return (client_address, client_port), (server_address, server_port)


class Side:
    """The client or the server of a connection, with its state after the steps so far."""

    __slots__ = 'is_client', 'time', 'position', 'missing'

    def __init__(self, is_client: bool, time: int) -> None:
        self.is_client = is_client
        self.time = time  # of its latest step
        self.position = 0  # the number of bytes that it has sent
        self.missing = 0  # skipped bytes, which its next step reports

    def skip_to(self, position: int) -> None:
        """Advance to the kernel's count of this side's bytes, and note the skipped bytes as missing.

        The kernel counts a FIN as one byte, so a difference of 1 is ignored.
        """
        if position - self.position > 1:
            self.missing = position - self.position
            self.position = position


class Socket:
    """One attempt to connect. Its end is known only after all events, because processes may share the socket."""

    def __init__(self, connection: int, first: Event) -> None:
        self.connection = connection
        # The owner is the process that has connected. While it keeps the socket open, a close by another process
        # ends only that process's copy. Once the owner has closed the socket, this is None, and any close counts.
        self._owner: int | None = first.process
        self._previous_time = first.time
        self._step_count = 0
        self._is_open = False
        self._client = Side(is_client=True, time=first.time)
        self._server = Side(is_client=False, time=first.time)
        # Pairs of (position, time), oldest first. (300, t) means that the server's first 300 bytes had arrived by t.
        self._arrivals: list[tuple[int, int]] = []
        self._ends: dict[tuple[Side, int], int] = {}  # the time of each FIN or RST, by its sender and its flag
        # The latest close that counts. A later read or write proves that a copy was still open, and resets this.
        self._close: Event | None = None

    @property
    def has_ended(self) -> bool:
        return bool(self._close or self._ends)

    @property
    def is_cut_short(self) -> bool:
        """Whether the events stop without a close, FIN or RST, and the most recent data came from the client.

        The client may then have been killed while it waited for a response.
        """
        if self.has_ended:
            return False
        return self._client.position > 0 and self._client.time > self._server.time

    @property
    def is_connecting(self) -> bool:
        return not (self._is_open or self.has_ended)

    def lacks_bytes_before(self, event: Event) -> bool:
        """Return whether the kernel had counted bytes of the client at this event that no event so far has stored."""
        return event.bytes_written - self._client.position > 2  # the kernel also counts the SYN and the FIN

    def _step(self, time: int, side: Side, flags: int, offset: int = 0, size: int = 0) -> Step:
        """Advance a side, and return its step. That is never earlier than the side's previous one."""
        side.time = max(time, side.time)
        side.position += size
        self._step_count += 1
        step = Step(side.time, self.connection, self._step_count, side.is_client, flags, offset, size, side.missing)
        side.missing = 0
        return step

    def _handshake(self, event: Event, arrival: int) -> Iterator[Step]:
        """Yield the SYN-ACK and the ACK one round trip after the SYN, but no later than the first bytes."""
        expected = self._client.time + event.round_trip * NANOSECONDS_PER_MICROSECOND
        latest = arrival if event.bytes_received else event.time
        opened = min(expected, latest)
        yield self._step(opened, self._server, SYN | ACK)
        yield self._step(opened, self._client, ACK)

    def _note_arrival(self, position: int, time: int) -> None:
        """Note that the server's bytes up to `position` had arrived by `time`, unless an earlier event showed them."""
        known_position = self._server.position
        if self._arrivals:
            known_position, _ = self._arrivals[-1]
        if position > known_position:
            self._arrivals.append((position, time))

    def _receive(self, event: Event) -> Iterator[Step]:
        """Yield the bytes of a read, split by the times at which they arrived.

        With the time of the read itself, a program that reads late would make the broker look slow.
        """
        server = self._server
        server.skip_to(event.bytes_consumed)
        offset = event.offset
        end = event.offset + event.size
        while offset < end or server.missing:
            size = end - offset
            time = event.time
            if self._arrivals:
                arrived_position, time = self._arrivals[0]
                if arrived_position <= server.position:
                    del self._arrivals[0]
                    continue
                size = min(size, arrived_position - server.position)
            yield self._step(time, server, PUSH | ACK, offset, size)
            offset += size

    def _client_gap(self, event: Event) -> Iterator[Step]:
        """Yield a step without data if the client has sent bytes before this event that bypassed the recorder."""
        self._client.skip_to(event.bytes_written - 1)  # the kernel also counts the SYN
        # The time of those bytes is unknown. The earliest possible one keeps the gap before any response to them.
        if self._client.missing:
            yield self._step(AT_ONCE, self._client, ACK)

    def _note_ends(self, event: Event, earliest: int) -> None:
        """Keep what an event shows of a FIN, a RST or a close, for end(). `earliest` is the previous event's time."""
        if event.state == CLOSE_WAIT:
            # The server's FIN arrived between the previous event and `last_ack_time`, which may be this event's time.
            # Subtracting 1 ns puts the FIN before this event, such as the client's own close.
            # Adding 1 ns puts it after the previous event, such as the client's last request.
            self._ends.setdefault((self._server, FIN), max(event.last_ack_time - 1, earliest + 1))
        elif event.kind == RECEIVES and not event.size:
            self._ends.setdefault((self._server, FIN), event.time)

        if event.kind == CLOSES and self._owner in (event.process, None):
            self._close = event
            self._owner = None
        elif event.kind == SHUTS_DOWN:
            self._ends.setdefault((self._client, FIN), event.time)
        elif event.kind == FAILS:
            is_write_after_shutdown = event.error == errno.EPIPE and (self._client, FIN) in self._ends
            if not is_write_after_shutdown:
                self._ends.setdefault((self._server, RESET), event.time)

    def begin(self) -> Step:
        return self._step(AT_ONCE, self._client, SYN)

    def apply(self, event: Event) -> Iterator[Step]:
        """Yield the steps that an event shows, except those that end the connection."""
        # The kernel's times of arrival are coarse. Whatever is new has arrived after the previous event.
        earliest = min(self._previous_time, event.time)
        self._previous_time = event.time
        arrival = max(event.arrival_time, earliest)
        if not self._is_open and (event.bytes_written or event.size):
            self._is_open = True
            yield from self._handshake(event, arrival)
        self._note_arrival(event.bytes_received, arrival)
        self._note_ends(event, earliest)
        if event.size and event.kind in (SENDS, RECEIVES):
            self._close = None
            if event.kind == SENDS:
                yield from self._client_gap(event)
                yield self._step(event.time, self._client, PUSH | ACK, event.offset, event.size)
            else:
                yield from self._receive(event)

    def end(self) -> Iterator[Step]:
        """Yield the bytes that were unread at the close, and then the FINs or the RST.

        If no end was seen, as after SIGKILL, the connection stays open.
        """
        if self._close and self._is_open:
            yield from self._client_gap(self._close)
            # A close is stored with the bytes that were still unread. If the server's position has passed their start,
            # another thread has read them meanwhile, and they must not appear twice.
            if self._close.bytes_consumed >= self._server.position:
                yield from self._receive(self._close)
        if self._close:
            self._ends.setdefault((self._client, FIN), self._close.time)
        for side, flag in sorted(self._ends, key=lambda end: self._ends[end]):
            time = self._ends[side, flag]
            if flag == RESET:
                yield self._step(max(time, self._client.time), self._server, RESET | ACK)
                break
            if self._is_open:
                yield self._step(time, side, FIN | ACK)
            elif side.is_client and time - side.time > SYN_TIMEOUT:
                # The client gave up on a connect() without an answer. A repeated SYN shows how long it had waited.
                yield self._step(time, side, SYN)
