"""Keeps how the value of a field has changed, in memory that does not grow with the number of messages.

A place is what a value belongs to, such as a partition, a node or the whole message. A series has the values of one
field at one place. A table has all series of similar messages, such as a client's successful Fetch v11 requests.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import Any, NamedTuple

from .words import Place

MAX_STEPS = 3  # changes of a value that are kept with their times
MAX_PLACES = 50_000  # in a table


class Source(NamedTuple):
    """The exchange that a value comes from."""

    stream: int = -1
    sent: float = 0.0  # the time of the request
    row_bit: int = 0  # identifies its row among those that share the table
    producer: tuple[int, int] | None = None  # the ID and epoch to which a sequence number belongs


class Step(NamedTuple):
    """A change of a value."""

    time: float
    old: Any
    new: Any


class Leader(NamedTuple):
    """The value of `leaderId` for an under-replicated partition. Other partitions have the plain node ID."""

    node_id: object
    in_sync: str  # which replicas are in sync, such as `1,2 of 1,2,3`

    @property
    def note(self) -> str:
        return f'in sync {self.in_sync}'

    def __str__(self) -> str:
        return f'{self.node_id} ({self.note})'


class Series:
    """The values of one field at one place. Times are seconds into the capture."""

    __slots__ = (
        'began',
        'changed',
        'changes',
        'count',
        'decreases',
        'first',
        'first_decrease',
        'has_other_values',
        'high',
        'is_ordered',
        'low',
        'row_bits',
        'seen',
        'source',
        'steps',
        'value',
    )

    def __init__(self, time: float, value: Any, source: Source) -> None:
        self.first = value
        self.value = value  # the current one
        self.source = source  # of the current value
        self.began = time
        self.changed = time  # when the current value appeared
        self.seen = time  # when a message last had the field
        self.low = self.high = value if type(value) is int else None  # None unless all values are integers
        self.count = 1  # of the messages that had the field
        self.row_bits = source.row_bit  # of their rows
        self.is_ordered = True  # Otherwise, exchanges have overlapped, so the number and order of changes are unknown.
        self.has_other_values = False  # than those of known_values()
        self.changes = 0
        self.steps: tuple[Step, ...] = ()  # the first changes
        self.decreases = 0
        self.first_decrease: Step | None = None

    def known_values(self) -> list[Any]:
        """Return the first values and the current one."""
        return [self.first, *(step.new for step in self.steps), self.value]

    def repeat(self, time: float, source: Source) -> None:
        """Record the current value again."""
        self.count += 1
        self.row_bits |= source.row_bit
        self.source = source
        # A request is added when it is answered, which may be after a later one.
        if time > self.seen:
            self.seen = time
        elif time < self.began:
            self.began = time

    def _add_overtaken(self, value: int) -> None:
        """Record a number that does not become the current value."""
        if self.low is not None:
            self.low = min(self.low, value)
        if value not in self.known_values():
            self.is_ordered = False
            self.has_other_values = True

    def change(self, time: float, value: Any, source: Source) -> None:
        """Record a value that differs from the current one."""
        old = self.value
        old_source = self.source
        if time < self.seen:
            self.is_ordered = False
        self.repeat(time, source)
        # Exchanges that overlap on two connections may be answered in any order. A lower number is then merely older.
        have_crossed = source.stream != old_source.stream and source.sent <= self.changed
        if have_crossed and type(value) is int and type(old) is int and value < old:
            self.source = old_source
            self._add_overtaken(value)
            return

        if self.changes < MAX_STEPS:
            self.steps += (Step(time, old, value),)
        self.changes += 1
        self.value = value
        self.changed = time
        if not self.has_other_values and old not in self.known_values():
            self.has_other_values = True

        if type(value) is not int or self.high is None or self.low is None:
            self.low = self.high = None
        elif value > self.high:
            self.high = value
        elif value < old:
            self.low = min(self.low, value)
            if source.producer == old_source.producer:  # A new producer ID or epoch restarts the sequence numbers.
                self.decreases += 1
                if self.first_decrease is None:
                    self.first_decrease = Step(time, old, value)


Table = dict[Place, dict[str, Series]]  # as in table['', 'orders', 0]['fetchOffset']
