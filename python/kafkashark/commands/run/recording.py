"""The connections that a program has opened, and their steps in the order of time.

The file of events is read again for each use, so that memory does not grow with it.

An event is a call on a socket that the recorder has stored (events.py). A step is what one side sends (sockets.py).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import heapq
import struct
from collections.abc import Iterator

from kafkashark.capture.segments import SYN, Endpoint

from .events import ACCEPTS, CLOSES, CONNECTS, Event, EventFile
from .sockets import Socket, Step, endpoints

HEAD_SIZE = 1 << 17  # bytes of a connection by which its protocol is recognized
HELLO_SIZE = 76  # a hello of TLS, up to the end of its session ID
TLS_HANDSHAKE = b'\x16\x03'  # the content type and the major version of a TLS record
WINDOW = 250_000_000  # nanoseconds within which a heap puts steps in order
PACKED_STEP = struct.Struct('>QIQ?BQIQ')  # sorts like a Step


@dataclasses.dataclass(slots=True, eq=False)
class Connection:
    number: int  # its index in Recording.connections
    client: Endpoint
    server: Endpoint
    # The first HELLO_SIZE bytes from each side, also without TLS
    client_hello: bytes = b''
    server_hello: bytes = b''
    size: int = 0  # the recorded bytes of both directions
    missing: int = 0  # the bytes that have bypassed the recorder
    # The events stop without a close, FIN or RST, and the most recent data came from the client.
    is_cut_short: bool = False

    @property
    def port(self) -> int:
        """The port of the server."""
        _, port = self.server
        return port

    @property
    def has_sent_packets(self) -> bool:
        """Whether connect() got as far as a SYN. If it fails earlier, as without a route, the client has no port."""
        _, port = self.client
        return port != 0

    @property
    def is_tls(self) -> bool:
        return self.client_hello.startswith(TLS_HANDSHAKE)


class Recording:
    """Reads the events once to find the connections, and again for each call of steps().

    The file is not quite in the order of time, because received bytes are stored only when the program reads them.
    A step is late if it is stored after one with a greater time. A heap sorts the steps that are late by up to WINDOW.
    Those that are late by more are kept in memory from the first reading on.
    """

    def __init__(self, events: EventFile) -> None:
        self.events = events
        self.connections: list[Connection] = []
        self.end_of_heads = 0  # the time of the last step within the first HEAD_SIZE bytes of any connection
        self._unconnected: set[int] = set()  # the cookies of used sockets that the program has accepted or inherited
        self._accepted: dict[int, tuple[Endpoint, int]] = {}  # the client and the server's port, by cookie
        self._late: list[bytes] = []  # the steps that are late by more than WINDOW, packed to save memory
        latest = 0
        for step in self.stored_steps():
            self._add_to_connection(step)
            if step.time < latest - WINDOW:
                self._late.append(PACKED_STEP.pack(*step))
            latest = max(latest, step.time)
        self._late.sort()

    def count_foreign(self) -> int:
        """Count the accepted and inherited sockets, except the other ends of the program's own connections."""
        own = {(connection.client, connection.port) for connection in self.connections}
        foreign = [cookie for cookie in self._unconnected if self._accepted.get(cookie) not in own]
        return len(foreign)

    def _extended_hello(self, hello: bytes, step: Step) -> bytes:
        """Return the first bytes of a side with those of the step appended, up to HELLO_SIZE."""
        wanted = HELLO_SIZE - len(hello)
        if wanted == 0 or step.missing:
            return hello
        return hello + self.events.read(step.offset, min(wanted, step.size))

    def _add_to_connection(self, step: Step) -> None:
        connection = self.connections[step.connection]
        if connection.size < HEAD_SIZE and (step.size or step.flags & SYN):
            self.end_of_heads = max(self.end_of_heads, step.time)
            if step.is_from_client:
                connection.client_hello = self._extended_hello(connection.client_hello, step)
            else:
                connection.server_hello = self._extended_hello(connection.server_hello, step)
        connection.size += step.size
        connection.missing += step.missing

    def _note_foreign(self, event: Event) -> None:
        """Take an event of a socket that the program has not connected."""
        if event.kind == ACCEPTS:
            client, (_, server_port) = endpoints(self.events.read(event.offset, event.size))
            self._accepted[event.cookie] = client, server_port
        elif event.size and event.kind != CLOSES:
            self._unconnected.add(event.cookie)

    def stored_steps(self) -> Iterator[Step]:
        """Yield the steps in the order of the file, followed by the ends of the connections."""
        sockets: dict[int, Socket] = {}  # by cookie
        count = 0
        for event in self.events:
            known = sockets.get(event.cookie)
            if event.kind == CONNECTS and known and known.is_connecting:
                # The program repeats a non-blocking connect() to learn its result. The bytes are only addresses.
                yield from known.apply(event._replace(size=0))
            elif event.kind == CONNECTS:
                if known:
                    yield from known.end()
                if count == len(self.connections):  # this is the first reading
                    client, server = endpoints(self.events.read(event.offset, event.size))
                    self.connections.append(Connection(count, client, server))
                sockets[event.cookie] = Socket(count, event)
                count += 1
                yield sockets[event.cookie].begin()
            elif known:
                yield from known.apply(event)
            else:
                self._note_foreign(event)
        for socket in sockets.values():
            self.connections[socket.connection].is_cut_short = socket.is_cut_short
            yield from socket.end()

    def _timely_steps(self) -> Iterator[Step]:
        """Yield the steps that are not in `_late`, in the order of time."""
        heap: list[Step] = []
        latest = 0
        for step in self.stored_steps():
            if step.time >= latest - WINDOW:
                heapq.heappush(heap, step)
                latest = max(latest, step.time)
                while heap[0].time < latest - WINDOW:
                    yield heapq.heappop(heap)
        yield from sorted(heap)

    def steps(self) -> Iterator[Step]:
        """Yield the steps of all connections in the order of time."""
        late_steps = (Step._make(PACKED_STEP.unpack(packed)) for packed in self._late)
        return heapq.merge(self._timely_steps(), late_steps)
