"""A row of a story: the counts, times and sizes of all events with one API, version and outcome.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
from array import array
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator
from itertools import accumulate, pairwise
from statistics import median
from typing import Any

from kafkashark.base.program import counted

from . import words
from .words import Place

CELLS = 20  # of a strip
SAMPLE = 2000  # events of a row, from which medians and trends are taken
MAX_KINDS = 1000  # of shapes, places or notes in a row
MAX_SHAPES = 3  # that are shown beside the usual one
LONG = 5.0  # seconds
FEW = 7  # intervals, whose median is a period only if most are near it
MIN_TRANSFER = 100  # milliseconds on the network from which a transfer is mentioned
LARGE, LARGE_EXCHANGE = 100_000, 1000  # bytes other than records, in a row and for each exchange
TIME, MS, PEER, RECORDS, BYTES, AGE = COLUMNS = range(6)
ON_DEMAND = 'Metadata', 'FindCoordinator'  # clients send these when they need to, so a pause means nothing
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
        self.first, self.last, self._idle_since = float('inf'), 0.0, float('inf')
        self.strip = [0] * CELLS
        self.pause, self.slowest, self.largest, self.oldest, self.throttle = (Extreme() for _ in range(5))
        self.transfers = {'sending': Extreme(), 'receiving': Extreme(), 'retransmissions': Extreme()}
        self.failures: dict[str, set[Place]] = {}  # by error
        self.topics: set[str] = set()  # that the requests name
        self.topic_records: Counter[str] = Counter()
        self.is_not_idempotent = False
        self.shapes: dict[str, list[Any]] = {}  # the count, and the time, place and offset of the first record
        self.notes: Counter[str] = Counter()
        self._idle: dict[str, list[float]] = {}  # before a close, by the last request's API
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
        if time >= self.last:
            if time - self._idle_since > self.pause.value:
                self.pause.add(time - self._idle_since, self._idle_since)
            self.last, self._idle_since = time, time + (ms / 1000 if ms > 0 else 0)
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

    def add_failures(self, error: str, places: list[Place]) -> None:
        if len(known := self.failures.setdefault(error, set())) < MAX_KINDS:
            known.update(places)

    def add_idle_time(self, api: str, ms: float) -> None:
        if len(times := self._idle.setdefault(api, [])) < SAMPLE:
            times.append(ms)

    def _events(self) -> list[Event]:
        return sorted(tuple(self._sample[at : at + len(COLUMNS)]) for at in range(0, len(self._sample), len(COLUMNS)))

    @property
    def is_unanswered(self) -> bool:
        return self.version is not None and self.is_failure and not self.responses

    def median(self, column: int) -> float | None:
        known = [value for value in self._sample[column :: len(COLUMNS)] if value != UNKNOWN]
        return median(known) if known and 2 * len(known) >= min(self.count, SAMPLE) else None

    def _describe_peers(self, events: list[Event]) -> Measure:
        times: dict[float, list[float]] = {}
        for event in events:
            times.setdefault(event[PEER], []).extend([event[MS]] * (event[MS] != UNKNOWN))
        medians = {peer: median(found) for peer, index in self._peers.items() if len(found := times.get(index, [])) > 2}
        if medians and self.api != 'close' and max(medians.values()) > 3 * min(medians.values()) + 100:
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

    def _describe_intervals(self, events: list[Event]) -> Iterator[Measure]:
        if self.count < 4 or self.last - self.first <= LONG:
            return
        usual = (self.last - self.first) / (self.count - 1)
        if self.count > SAMPLE:
            yield (
                '',
                f'every {words.duration(1000 * usual)} on average' if usual > 0.001 else f'{1 / usual:.0f} a second',
            )
        else:
            gaps = sorted(after[TIME] - before[TIME] for before, after in pairwise(events))
            # Most of the time passes between bursts. A single pause does not count.
            elapsed = list(accumulate(gaps[:-1]))
            between = gaps[bisect_left(elapsed, elapsed[-1] / 2)]
            is_bursty = between > 5 * median(gaps)
            usual = between if is_bursty else median(gaps)
            is_regular = (
                is_bursty or len(gaps) > FEW or 2 * sum(usual / 2 <= gap <= 2 * usual for gap in gaps) > len(gaps)
            )
            if elapsed[-1] > gaps[-1] / 4 and is_regular:
                period = burst_period([event[TIME] for event in events], between) if is_bursty else usual
                yield '', f'{"in bursts " * is_bursty}every {words.duration(1000 * period)}'
        if self.pause.value > max(LONG, 3 * usual) and self._is_steady:
            yield 'pause', f'pause of {words.duration(1000 * self.pause.value)} at {self.pause.time:.1f}'

    def _describe_trends(self, events: list[Event]) -> Iterator[str]:
        """Compare the first and the last third of the row's time."""
        third, scale = (self.last - self.first) / 3, self.count / len(events)
        early = [event for event in events if event[TIME] <= self.first + third]
        late = [event for event in events if event[TIME] >= self.last - third]
        if third < LONG or max(len(early), len(late)) < 20 or not (early and late):
            return
        for unit, floor, (before, after) in (
            ('a second', 0, [scale * len(part) / third for part in (early, late)]),
            ('records each', 0.2, [median(event[RECORDS] for event in part) for part in (early, late)]),
            ('ms', 50, [median(max(event[MS], 0) for event in part) for part in (early, late)]),
        ):
            if max(before, after) + floor >= 3 * (min(before, after) + floor):
                yield (
                    ' → '.join(f'{value:.{2 if value < 10 else 9}g}' for value in map(rounded, (before, after)))
                    + f' {unit}'
                )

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
        if self.is_not_idempotent:
            yield '', 'not idempotent'

    def measures(self) -> Iterator[Measure]:
        events, usual = self._events(), self.median(MS)
        yield self._describe_peers(events)
        for error, places in sorted(self.failures.items()):
            if where := words.places(places):
                yield '', f'{error} for {where}' if len(self.failures) > 1 else f'for {where}'
        if self.api == 'close' and usual is not None:
            yield '', f'open for {words.duration(usual)}'
        elif self.is_unanswered and usual is not None:
            yield '', f'none within {words.duration(usual)}'
        elif usual is not None and self.slowest.value > 3 * usual + 500:
            yield 'slowest', f'slowest {words.duration(self.slowest.value)} at {self.slowest.time:.1f}'
        for api, idle in sorted(self._idle.items(), key=lambda item: -len(item[1]))[: 2 if self.is_failure else 1]:
            share = f' (×{len(idle)})' * (len(idle) < min(self.count, SAMPLE))
            yield '', f'{words.duration(median(idle))} after {api}{share}'
        for note, count in self.notes.most_common(3):
            yield '', note + f' (×{count})' * (count < self.count)
        yield from self._describe_intervals(events)
        if self._is_steady and (trends := list(self._describe_trends(events))):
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


def burst_period(times: list[float], between: float) -> float:
    """Return the usual time from the beginning of a burst to that of the next. `between` is the usual gap."""
    starts = [times[0], *(after for before, after in pairwise(times) if after - before >= between / 2)]
    return median(after - before for before, after in pairwise(starts))


def rounded(value: float) -> float:
    return value if value < 10 else round(value)
