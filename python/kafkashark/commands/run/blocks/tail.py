"""Follows the growing file of events, for the connections of one pytest process and its children.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
from collections.abc import Iterator

from ..events import CLOSES, CONNECTS, Event, EventFile
from ..recording import Connection, SocketTable
from ..sockets import Step

MAX_EVENTS = 50_000  # in one excerpt, which is held in memory


class Excerpt:
    """Some steps of some connections. It implements recording.Traffic."""

    def __init__(self, events: EventFile, by_connection: dict[Connection, list[Step]]) -> None:
        self.events = events
        self.by_connection = by_connection
        self.connections = list(by_connection)

    def stored_steps(self) -> Iterator[Step]:
        return itertools.chain.from_iterable(self.by_connection.values())

    def steps(self) -> Iterator[Step]:
        return iter(sorted(self.stored_steps()))


class Tail:
    """Reads each event once. A socket belongs to the tester whose process or child process has connected it."""

    def __init__(self, descriptor: int, tester: int) -> None:
        self.connections: list[Connection] = []
        self._descriptor = descriptor
        self._tester = tester
        self._offset = 0  # after the last complete event; the next one may be only partly written
        self._table = SocketTable(self.connections)
        self._last_events: dict[Connection, Event] = {}  # up to the end of the latest block
        self._damage_times: dict[int, int] = {}  # by the offset of an incomplete event

    def _is_own(self, event: Event) -> bool:
        if event.kind == CONNECTS:  # The tester itself may have connected before pytest loaded our plugin.
            return self._tester in (event.tester, event.process)
        return event.cookie in self._table.sockets

    def _note_use(self, event: Event) -> None:
        """Each child process closes its copies of all sockets. A close counts only if it shows more sent bytes."""
        connection = self.connections[self._table.sockets[event.cookie].connection]
        last = self._last_events.get(connection)
        if event.kind != CLOSES or not last or event.bytes_written > last.bytes_written:
            self._last_events[connection] = event

    def _note_damage(self, events: EventFile, start: int, end_of_block: int) -> None:
        """Replace what is known from the offset `start` on, because an event there may have been completed since."""
        times = {offset: time for offset, time in self._damage_times.items() if offset < start}
        for offset, event in events.damaged.items():
            if event is None:  # Its owner and time are unknown, so it counts for the first block that finds it.
                times[offset] = self._damage_times.get(offset, end_of_block)
            elif self._is_own(event):
                times[offset] = event.time
        self._damage_times = times

    def read(self, end_of_block: int) -> Iterator[Excerpt]:
        """Yield the steps of the events that were stored since the previous call."""
        start = self._offset
        events = EventFile(self._descriptor, start)
        unread = iter(events)
        while some := list(itertools.islice(unread, MAX_EVENTS)):
            self._offset = some[-1].next_offset
            steps = collections.defaultdict(list)
            for event in filter(self._is_own, some):
                for step in self._table.apply(event, events):
                    connection = self.connections[step.connection]
                    connection.add(step, events)
                    steps[connection].append(step)
                if event.time <= end_of_block:
                    self._note_use(event)
            yield Excerpt(events, steps)
        self._note_damage(events, start, end_of_block)

    def has_damage(self, begin: int, end: int) -> bool:
        """Return whether an event between these times is incomplete. The last one may still be being written."""
        return any(begin <= time <= end for time in self._damage_times.values())

    def used_since(self, time: int) -> set[Connection]:
        """Return the connections that were used between this time and the end of the latest block."""
        return {connection for connection, event in self._last_events.items() if event.time >= time}

    def has_gap(self, connection: Connection) -> bool:
        """Return whether bytes of a used connection have bypassed the recorder."""
        event = self._last_events[connection]
        return bool(connection.missing) or self._table.sockets[event.cookie].lacks_bytes_before(event)

    def has_ended(self, connection: Connection) -> bool:
        event = self._last_events.get(connection)
        return event is not None and self._table.sockets[event.cookie].has_ended
