"""A row of a story: the counts, times and sizes of all events with one API, version and outcome.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from statistics import median_low as median  # It is the value of one of the events.
from typing import Any

from kafkashark.base.program import counted

from . import shares, words
from .fields import MAX_PLACES
from .rhythm import LONG, Rhythm
from .words import Place

CELLS = 20  # of a strip
SAMPLE = 2000  # events of a row, from which medians and trends are taken
MAX_KINDS = 1000  # of shapes in a row
MAX_SHAPES = 3  # that are shown beside the usual one
SLOW = 500  # milliseconds beyond the usual time and the long poll, from which a response is mentioned
MIN_TRANSFER = 100  # milliseconds on the network from which a transfer is mentioned
LARGE, LARGE_EXCHANGE = 100_000, 1000  # bytes other than records, in a row and for each exchange
TIME, MS, PEER, RECORDS, BYTES, AGE = COLUMNS = range(6)
ON_DEMAND = 'Metadata', 'FindCoordinator'  # clients send these when they need to, so a pause is not unusual
UNKNOWN = float('-inf')

Event = tuple[float, ...]  # by column
Measure = tuple[str, str]  # a kind, if the measure is unusual, and a text


class Extreme:
    """Counts values, and keeps the largest one with its time."""

    def __init__(self) -> None:
        self.count, self.value, self.time = 0, 0.0, 0.0

    def add(self, value: float, time: float) -> None:
        self.count += 1
        if abs(value) > abs(self.value):
            self.value, self.time = value, time


class Row:
    """Its memory does not grow with the number of events. `seconds` is the length of the capture."""

    def __init__(self, api: str, version: int | None, outcome: str, is_failure: bool, seconds: float) -> None:
        self.api, self.version, self.outcome, self.is_failure = api, version, outcome, is_failure
        self.count = self.responses = self.records = self.batches = self.bytes = 0
        self.total_bytes = 0  # of the whole messages, whereas `bytes` are those of their records
        self.first, self.last = float('inf'), 0.0
        self.strip = [0] * CELLS
        self.slowest, self.largest, self.oldest, self.throttle = (Extreme() for _ in range(4))
        self.long_poll = 0  # the longest that a request has allowed, in milliseconds
        self.transfers = {'sending': Extreme(), 'receiving': Extreme(), 'retransmissions': Extreme()}
        self.places: dict[str, Counter[Place]] = defaultdict(Counter)  # events by error; '' has topics without any
        self.topic_records: Counter[str] = Counter()
        self.shapes: dict[str, list[Any]] = {}  # the count, and the time, place and offset of the first record
        self.notes: Counter[str] = Counter()
        self.lifetimes, self.waits = shares.Durations(), shares.Durations()  # of connections, and in vain
        self.idle: dict[str, shares.Durations] = defaultdict(shares.Durations)  # before a close, by the last API
        self._rhythm = Rhythm()
        self._cells_per_second = CELLS / max(seconds, 0.001)
        self._is_steady = version is not None and not outcome and api not in ON_DEMAND
        self._peers: dict[str, int] = {}
        self._sample = array('d')
        self._random: random.Random | None = None

    def add(
        self, time: float, peer: str, ms: float = UNKNOWN, records: int = 0, size: int = 0, age: float = UNKNOWN
    ) -> None:
        """`ms` is how long the event took, and `age` that of its oldest record in milliseconds."""
        self.count += 1
        self.strip[max(min(int(time * self._cells_per_second), CELLS - 1), 0)] += 1
        if time < self.first:
            self.first = time
        if time > self.last:
            self.last = time
        self._rhythm.add(time, time + ms / 1000 if ms > 0 else time)
        if ms > self.slowest.value:
            self.slowest.add(ms, time)
        if size:
            self.records += records
            self.bytes += size
            self.largest.add(size, time)
            if age != UNKNOWN:
                self.oldest.add(age, time)
        event = time, ms, self._peers.setdefault(peer, len(self._peers)), records, size, age
        if self.count <= SAMPLE:
            self._sample.extend(event)
            return
        self._random = self._random or random.Random(0)
        if (slot := int(self._random.random() * self.count) * len(COLUMNS)) < len(self._sample):
            self._sample[slot : slot + len(COLUMNS)] = array('d', event)

    def add_shape(self, shape: str, count: int, time: float, place: Place, offset: int | None) -> None:
        if shape not in self.shapes and len(self.shapes) >= MAX_KINDS:
            shape = 'other'
        self.shapes.setdefault(shape, [0, time, place, offset])[0] += count

    def add_places(self, error: str, places: Iterable[Place]) -> None:
        known = self.places[error]
        for place in places:
            if len(known) < MAX_PLACES or place in known:
                known[place] += 1

    def _events(self) -> list[Event]:
        return sorted(tuple(self._sample[at : at + len(COLUMNS)]) for at in range(0, len(self._sample), len(COLUMNS)))

    def median(self, column: int) -> float | None:
        known = [value for value in self._sample[column :: len(COLUMNS)] if value != UNKNOWN]
        return median(known) if known and 2 * len(known) >= min(self.count, SAMPLE) else None

    def _describe_peers(self, events: list[Event]) -> Measure:
        times: dict[float, list[float]] = {}
        for event in events:
            times.setdefault(event[PEER], []).extend([event[MS]] * (event[MS] != UNKNOWN))
        medians = {peer: median(found) for peer, index in self._peers.items() if (found := times.get(index))}
        sure = [ms for peer, ms in medians.items() if len(times[self._peers[peer]]) > 2]
        if sure and max(sure) > 3 * min(sure) + 100:
            slowest_first = sorted(medians, key=lambda peer: -medians[peer])
            return 'brokers', words.join_limited(
                [f'{peer} in {words.duration(medians[peer])}' for peer in slowest_first], 4
            )
        ports = {peer.rpartition(':')[2] for peer in self._peers}
        if self.api == 'connect' and not self.outcome and len(ports) == 1 and len(self._peers) > 2:
            return '', f'{len(self._peers)} brokers on port {ports.pop()}'
        if len(self._peers) == 1 or self.is_failure or self.api in ('connect', 'ApiVersions'):
            return '', words.join_limited(sorted(self._peers), 3)
        return '', f'{len(self._peers)} {"servers" if self.api == "DNS" or "server" in self.outcome else "brokers"}'

    def _describe_trends(self, events: list[Event], has_pause: bool) -> Iterator[str]:
        """Compare the first and the last third of the row's time. A pause would pass for a lower rate."""
        third, scale = (self.last - self.first) / 3, self.count / len(events)
        early = [event for event in events if event[TIME] <= self.first + third]
        late = [event for event in events if event[TIME] >= self.last - third]
        if third < LONG or max(len(early), len(late)) < 20 or not (early and late):
            return
        for unit, floor, (before, after) in (
            ('a second', 0, [scale * len(part) / third for part in (early, late)]),
            ('records each', 0.2, [median(event[RECORDS] for event in part) for part in (early, late)]),
            ('ms', 50, [median(max(event[MS], 0) for event in part) for part in (early, late)]),
        )[has_pause:]:
            if max(before, after) + floor >= 3 * (min(before, after) + floor):
                yield f'{words.rounded(before)} → {words.rounded(after)} {unit}'

    def _describe_records(self) -> Iterator[Measure]:
        batches = f' in {self.batches:,} batch{"es" * (self.batches > 1)}' * bool(self.batches)
        text = f'{counted(self.records, "record")}{batches}, {words.size(self.bytes)}'
        if self.largest.value > 10 * (self.median(BYTES) or 0) + 10_000:
            text += f' (largest {words.size(self.largest.value)} at {self.largest.time:.1f})'
        if (age := self.median(AGE)) is not None:
            is_ahead = age < -1000
            text += f', dated {words.duration(-age)} ahead' if is_ahead else f', age {words.duration(age)}'
            is_spread = not is_ahead and abs(self.oldest.value) > 2 * abs(age) + 500
            text += f' (up to {words.duration(self.oldest.value)})' * is_spread
        yield 'age' if abs(age or 0) > 10_000 else '', text
        if len(self.topic_records) > 1:
            counts = [f'{count:,} in {words.safe(topic)}' for topic, count in self.topic_records.most_common()]
            yield '', words.join_limited(counts, 6)

    def measures(self) -> Iterator[Measure]:
        events, usual = self._events(), self.median(MS)
        yield self._describe_peers(events)
        errors = sorted(filter(None, self.places))
        for error in errors:
            if where := shares.places(self.places[error], self.count):
                yield '', f'{error} for {where}' if len(errors) > 1 else f'for {where}'
        if usual is not None and self.slowest.value > max(3 * usual, self.long_poll) + SLOW:
            yield 'slowest', f'slowest {words.duration(self.slowest.value)} at {self.slowest.time:.1f}'
        spans = {'open for {}': self.lifetimes, 'none within {}': self.waits}
        for api in sorted(self.idle, key=lambda api: -self.idle[api].count)[: 2 if self.is_failure else 1]:
            spans[f'{{}} after {api}'] = self.idle[api]
        yield from (('', span.describe(text, self.count)) for text, span in spans.items() if span.count)
        for note, count in self.notes.most_common():
            yield '', shares.marked(note, count, self.count)
        rhythm = dict(self._rhythm.describe([one[TIME] for one in events], self.count, self.last - self.first))
        yield from ((kind if self._is_steady else '', text) for kind, text in rhythm.items())
        if self._is_steady and (trends := list(self._describe_trends(events, 'pause' in rhythm))):
            yield 'trend', f'trend {", ".join(trends)}'
        for what, times in self.transfers.items():
            if times.count:
                longest = f'{"up to " * (times.count > 1)}{words.duration(times.value)}'
                yield what, f'{what} took {longest}' + f' (×{times.count})' * (self.count > 1)
        if self.throttle.count:
            yield '', f'throttled for up to {words.duration(self.throttle.value)}'
        if self.bytes:
            yield from self._describe_records()
        if self.total_bytes - self.bytes >= max(LARGE, LARGE_EXCHANGE * self.count):
            yield 'bytes', f'{words.size(self.total_bytes)} in all'

    def describe_shapes(self) -> Iterator[Measure]:
        """Yield the usual shape, transaction markers and aborted records, and then the rarest shapes."""
        markers = sorted(shape for shape in self.shapes if not shape.startswith('key ') and shape != 'other')
        shapes = sorted(self.shapes.keys() - markers, key=lambda shape: (self.shapes[shape][0], shape))
        if shapes:
            yield '', words.safe(shapes.pop())
        for shape in markers:
            yield '', counted(self.shapes[shape][0], shape)
        for shape in shapes[:MAX_SHAPES]:
            count, time, place, offset = self.shapes[shape]
            where = f'{"first " if count > 1 else ""}{words.safe(place[1])}-{place[2]}' + (
                '' if offset is None else f'@{offset}'
            )
            yield 'shape', f'{counted(count, "record")} with {words.safe(shape)}: {where} at {time:.1f}'
        if rest := shapes[MAX_SHAPES:]:
            yield 'shape', f'{counted(sum(self.shapes[shape][0] for shape in rest), "record")} with other shapes'
