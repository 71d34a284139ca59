"""A row of a story: the counts, times and sizes of all events with one API, version and outcome.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import random
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable
from statistics import median
from typing import NamedTuple

from .rhythm import Rhythm
from .series import MAX_PLACES
from .shares import Durations
from .words import Place

CELLS = 20  # in the timeline of a row
SAMPLE = 2000  # events of a row, from which medians and trends are taken
MAX_SHAPES = 1000  # that a row counts separately
OTHER_SHAPE = 'other'  # stands for all further shapes
ABORTED_SHAPE = 'aborted record'
ON_DEMAND = 'Metadata', 'FindCoordinator'  # Clients send these when they need to, so a pause is not unusual.
UNKNOWN = float('-inf')  # in place of a duration

# These are the outcomes of an exchange, apart from the names of errors.
PLAIN = ''
EMPTY = 'empty'
THROTTLED = 'throttled'
INCOMPLETE = 'incomplete'
MALFORMED = 'malformed'
NO_RESPONSE = 'no response'
SUCCESSES = {PLAIN, EMPTY, THROTTLED}


class Payload(NamedTuple):
    """The records of an exchange."""

    records: int = 0
    size: int = 0  # in bytes
    age: float = UNKNOWN  # of the oldest record, in milliseconds


NO_PAYLOAD = Payload()


class Event(NamedTuple):
    """An event in the sample of a row. All members are floats, because the sample is stored in one array."""

    time: float
    ms: float  # how long it took
    peer: float  # a value of Row.peers
    records: float
    size: float
    age: float


EVENT_LENGTH = len(Event._fields)


@dataclasses.dataclass
class Shape:
    """Counts the records of one shape, such as `key text, value JSON`, and keeps where the first one was."""

    count: int
    time: float
    place: Place
    offset: int | None  # None for a record in a request
    is_data: bool  # False for transaction markers and aborted records


class Extreme:
    """Counts values, and keeps the one with the largest magnitude and its time."""

    def __init__(self) -> None:
        self.count = 0
        self.value = 0.0
        self.time = 0.0

    def add(self, value: float, time: float) -> None:
        self.count += 1
        if abs(value) > abs(self.value):
            self.value = value
            self.time = time


def known_median(values: list[float]) -> float | None:
    """Return the median, or None if most values are UNKNOWN."""
    known = [value for value in values if value != UNKNOWN]
    if not known or len(known) < len(values) / 2:
        return None
    return median(known)


def count_places(counts: Counter[Place], places: Iterable[Place]) -> None:
    for place in places:
        if len(counts) < MAX_PLACES or place in counts:
            counts[place] += 1


class Row:
    """Sums up events, in memory that does not grow with their number. `seconds` is the length of the capture.

    For events of TCP and DNS, `api` is a word such as `connect`, and `version` is None.
    """

    def __init__(self, api: str, version: int | None, outcome: str, is_failure: bool, seconds: float) -> None:
        self.api = api
        self.version = version
        self.outcome = outcome
        self.is_failure = is_failure
        self.is_damaged = False  # Its messages are incomplete or malformed, so they may lack fields.

        self.count = 0
        self.responses = 0
        self.routine_responses = 0  # They have errors, all of which the plugin calls routine.
        self.total_bytes = 0  # of the whole messages
        self.peers: dict[str, int] = {}  # a serial number for each address
        self.has_several_errors = False  # in its label
        self.error_places: dict[str, Counter[Place]] = defaultdict(Counter)  # counts of events, by error
        self.topics_without_error: Counter[Place] = Counter()
        self.notes: Counter[str] = Counter()

        # When the events happened, in seconds into the capture:
        self.first = float('inf')
        self.last = 0.0
        self.strip = [0] * CELLS  # the number of events in each cell of the timeline
        self.rhythm = Rhythm()

        # How long they took, in milliseconds:
        self.slowest = Extreme()
        self.throttle = Extreme()
        self.long_poll = 0  # the highest maxWaitMs
        self.transfers: dict[str, float] = {}  # the longest time of each phase on the network, such as `sending`
        self.slow_transfers: set[str] = set()  # the phases that are worth mentioning
        self.waits = Durations()  # of requests that got no response
        self.lifetimes = Durations()  # of connections
        self.idle: dict[str, Durations] = defaultdict(Durations)  # before a close, by the API of the last request

        # Their records:
        self.records = 0
        self.batches = 0  # without those of transaction markers
        self.record_bytes = 0
        self.largest = Extreme()
        self.oldest = Extreme()
        self.topic_records: Counter[str] = Counter()
        self.shapes: dict[str, Shape] = {}

        self._cells_per_second = CELLS / max(seconds, 0.001)
        self._sample = array('d')  # the members of one Event after another
        self._random: random.Random | None = None

    @property
    def label(self) -> str:
        label = self.api
        if self.version is not None:
            label += f' v{self.version}'
        if self.outcome:
            label += f' {self.outcome}'
        return label

    @property
    def is_steady(self) -> bool:
        """Whether the events are requests that normally keep their pace, so that a pause or a trend is unusual."""
        return self.version is not None and self.outcome == PLAIN and self.api not in ON_DEMAND

    def add(self, time: float, peer: str, ms: float = UNKNOWN, payload: Payload = NO_PAYLOAD) -> None:
        """Add an event that began at `time` and took `ms` milliseconds."""
        self.count += 1
        cell = int(time * self._cells_per_second)
        if cell >= CELLS:
            cell = CELLS - 1
        elif cell < 0:
            cell = 0
        self.strip[cell] += 1
        if time < self.first:
            self.first = time
        if time > self.last:
            self.last = time
        end = time + ms / 1000 if ms > 0 else time
        self.rhythm.add(time, end)
        if ms > self.slowest.value:
            self.slowest.add(ms, time)

        records, size, age = payload
        if size:
            self.records += records
            self.record_bytes += size
            self.largest.add(size, time)
            if age != UNKNOWN:
                self.oldest.add(age, time)
        peer_number = self.peers.setdefault(peer, len(self.peers))
        self._add_to_sample((time, ms, peer_number, records, size, age))

    def _add_to_sample(self, event: tuple[float, ...]) -> None:
        """Keep the members of an Event by reservoir sampling, which gives all events the same chance."""
        if self.count <= SAMPLE:
            self._sample.extend(event)
            return
        if self._random is None:
            self._random = random.Random(0)
        slot = int(self._random.random() * self.count)
        if slot < SAMPLE:
            start = slot * EVENT_LENGTH
            self._sample[start : start + EVENT_LENGTH] = array('d', event)

    def add_shape(self, name: str, shape: Shape) -> None:
        """Add the records of a shape that the row does not count yet."""
        if len(self.shapes) >= MAX_SHAPES:
            name = OTHER_SHAPE
            shape.is_data = True
        if name in self.shapes:
            self.shapes[name].count += shape.count
        else:
            self.shapes[name] = shape

    def sampled_events(self) -> list[Event]:
        """Return up to SAMPLE events, sorted by time."""
        starts = range(0, len(self._sample), EVENT_LENGTH)
        return sorted(Event._make(self._sample[start : start + EVENT_LENGTH]) for start in starts)

    def median_ms(self) -> float | None:
        first = Event._fields.index('ms')
        return known_median(list(self._sample[first::EVENT_LENGTH]))
