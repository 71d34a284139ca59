"""The connections that a program has opened, and their steps in the order of time.

The file of events is read again for each use, so that memory does not grow with it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import heapq
import struct
from collections.abc import Iterator

from kafkashark.capture.segments import SYN, Endpoint

from .events import ACCEPTS, CLOSES, CONNECTS, EventFile
from .sockets import Socket, Step, endpoints

HEAD_SIZE = 1 << 17  # bytes of a connection by which its protocol is recognized
HELLO_SIZE = 76  # a hello of TLS, up to the end of its session ID
WINDOW = 250_000_000  # nanoseconds within which a heap puts steps in order
PACKED_STEP = struct.Struct('>QIQ?BQIQ')  # sorts like a Step


@dataclasses.dataclass(slots=True, eq=False)
class Connection:
    number: int
    client: Endpoint
    server: Endpoint
    hellos: list[bytes]  # the first bytes of the server and of the client
    size: int = 0
    missing: int = 0
    is_cut_short: bool = False

    @property
    def port(self) -> int:
        return self.server[1]

    @property
    def is_tls(self) -> bool:
        return self.hellos[True].startswith(b'\x16\x03')


class Recording:
    def __init__(self, events: EventFile) -> None:
        self.events = events
        self.connections: list[Connection] = []
        self._unconnected: set[int] = set()  # sockets that the program has accepted or inherited, and used
        self._accepted: dict[int, tuple[Endpoint, int]] = {}  # each socket's client, and the port of its server
        self.end_of_heads = 0  # a time
        self._late: list[bytes] = []  # steps that are outside of the window, such as those of a late read
        latest = 0
        for step in self._stored_steps():
            self._count(step)
            if step.time < latest - WINDOW:
                self._late.append(PACKED_STEP.pack(*step))
            latest = max(latest, step.time)
        self._late.sort()

    def count_foreign(self) -> int:
        """Count the accepted and inherited sockets, except the other ends of the program's own connections."""
        own = {(one.client, one.port) for one in self.connections}
        return sum(self._accepted.get(cookie) not in own for cookie in self._unconnected)

    def _count(self, step: Step) -> None:
        connection = self.connections[step.connection]
        if connection.size < HEAD_SIZE and (step.size or step.flags & SYN):
            self.end_of_heads = max(self.end_of_heads, step.time)
            if (wanted := HELLO_SIZE - len(connection.hellos[step.is_from_client])) and not step.missing:
                connection.hellos[step.is_from_client] += self.events.read(step.offset, min(wanted, step.size))
        connection.size += step.size
        connection.missing += step.missing

    def _stored_steps(self) -> Iterator[Step]:
        sockets: dict[int, Socket] = {}
        count = 0
        for event in self.events:
            known = sockets.get(event.cookie)
            if event.kind == CONNECTS and known and known.is_connecting:  # it asks for the result of the first call
                yield from known.apply(event._replace(size=0))
            elif event.kind == CONNECTS:
                if known:
                    yield from known.end()
                if count == len(self.connections):
                    ends = endpoints(self.events.read(event.offset, event.size))
                    self.connections.append(Connection(count, *ends, [b'', b'']))
                sockets[event.cookie] = Socket(count, event)
                count += 1
                yield sockets[event.cookie].begin()
            elif known:
                yield from known.apply(event)
            elif event.kind == ACCEPTS:
                client, (_, port) = endpoints(self.events.read(event.offset, event.size))
                self._accepted[event.cookie] = client, port
            elif event.size and event.kind != CLOSES:
                self._unconnected.add(event.cookie)
        for one in sockets.values():
            self.connections[one.connection].is_cut_short = one.is_cut_short
            yield from one.end()

    def _timely_steps(self) -> Iterator[Step]:
        heap: list[Step] = []
        latest = 0
        for step in self._stored_steps():
            if step.time >= latest - WINDOW:
                heapq.heappush(heap, step)
                latest = max(latest, step.time)
                while heap[0].time < latest - WINDOW:
                    yield heapq.heappop(heap)
        yield from sorted(heap)

    def steps(self) -> Iterator[Step]:
        return heapq.merge(self._timely_steps(), map(Step._make, map(PACKED_STEP.unpack, self._late)))
