"""The time axis of all charts. It has only the time that was captured, in a bounded number of slots.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import dataclasses
import itertools
import math
from collections.abc import Iterable

from . import formatting

Span = tuple[int, int]  # in milliseconds since 1970, without its end

MAX_INTERVALS = 150  # a bar is still three pixels wide
MIN_INTERVALS = 20
EXCHANGES_PER_INTERVAL = 5  # with fewer on average, single requests look like bursts
SECONDS = 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 3 * 3600, 6 * 3600, 12 * 3600
INTERVALS_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500, *(1000 * seconds for seconds in SECONDS)]
DAY_MS = 86_400_000
MAX_SILENCE_MS = 310_000  # a running client refreshes its metadata every five minutes
MARGIN_MS = 1000
MAX_PERIODS = 12
MAX_TICKS = 8


def round_interval(shortest: float) -> int:
    return next((one for one in INTERVALS_MS if one >= shortest), math.ceil(shortest / DAY_MS) * DAY_MS)


def interval_for(duration_ms: int, exchanges: int) -> int:
    """Return the shortest round interval that divides a duration into at most MAX_INTERVALS."""
    return round_interval(duration_ms / min(max(exchanges // EXCHANGES_PER_INTERVAL, MIN_INTERVALS), MAX_INTERVALS))


def merge(spans: Iterable[Span], gap_ms: int, share: float = 0) -> list[Span]:
    """Join spans across gaps of up to `gap_ms`, or up to a share of the shorter span."""
    merged: list[Span] = []
    for begin, end in sorted(spans):
        if merged and begin - merged[-1][1] <= max(gap_ms, share * min(end - begin, merged[-1][1] - merged[-1][0])):
            merged[-1] = merged[-1][0], max(merged[-1][1], end)
        else:
            merged.append((begin, end))
    return merged


def clip(spans: list[Span], begin: float, end: float) -> list[tuple[float, float]]:
    """Return the parts of ordered, disjoint spans between two times."""
    first = bisect.bisect_right(spans, begin, key=lambda span: span[1])
    last = bisect.bisect_left(spans, end, key=lambda span: span[0])
    return [(max(span[0], begin), min(span[1], end)) for span in spans[first:last]]


def captured(files: list[Span], activity: list[Span]) -> list[Span]:
    """Return the time of the files, without silences so long that the capture may have been stopped."""
    active = merge(activity, 0)
    edges = [(time, time) for span in files for time in span]
    stretches = [span for span in merge(active + edges, MAX_SILENCE_MS) if clip(active, *span)]
    recorded = merge(files + active, MARGIN_MS, share=0.1)  # no packet marks where a ring buffer has changed its file
    parts = (clip(recorded, begin - MARGIN_MS, end + MARGIN_MS) for begin, end in stretches)
    return [(int(begin), int(end)) for part in parts for begin, end in part]


@dataclasses.dataclass
class Period:
    """A part of the axis without a break. Its slots are equally long, so that none is a sliver at its edge."""

    begin: int
    end: int
    first: int  # slot
    slots: int

    @property
    def slot_ms(self) -> float:
        return (self.end - self.begin) / self.slots


class TimeAxis:
    """A position is measured in slots. Breaks between periods take up slots, too."""

    def __init__(self, spans: list[Span], exchanges: int) -> None:
        self.spans = spans = spans or [(0, 1)]
        gaps = sorted(range(1, len(spans)), key=lambda index: spans[index - 1][1] - spans[index][0])
        starts = [0, *sorted(gaps[: MAX_PERIODS - 1]), len(spans)]
        bounds = [(spans[first][0], spans[following - 1][1]) for first, following in itertools.pairwise(starts)]
        self.duration_ms = sum(end - begin for begin, end in bounds)
        self.interval_ms = interval_for(self.duration_ms, exchanges)
        gap = max(self.duration_ms // self.interval_ms // 40, 1)
        self.periods: list[Period] = []
        self.length = -gap
        for begin, end in bounds:
            self.periods.append(Period(begin, end, self.length + gap, max(round((end - begin) / self.interval_ms), 1)))
            self.length += gap + self.periods[-1].slots
        self.begin, self.end = bounds[0][0], bounds[-1][1]
        self.width_ms = self.duration_ms / sum(period.slots for period in self.periods)

    def slot_sql(self) -> str:
        """Return the slot of `ms` as an SQL expression."""
        cases = (
            f'when ms < {one.end} then {one.first} + (ms - {one.begin})::hugeint * {one.slots} // {one.end - one.begin}'
            for one in self.periods
        )
        return f'(case {" ".join(cases)} end)::integer'

    def period_of(self, slot: int) -> Period:
        return next(period for period in reversed(self.periods) if period.first <= slot)

    def time_of(self, slot: int) -> int:
        period = self.period_of(slot)
        return round(period.begin + (slot - period.first) * period.slot_ms)

    def seconds(self, slot: int) -> float:
        """Return how much of a slot was captured."""
        period = self.period_of(slot)
        begin = period.begin + (slot - period.first) * period.slot_ms
        return max(sum(end - start for start, end in clip(self.spans, begin, begin + period.slot_ms)), 0.5) / 1000

    def position(self, time: int) -> float:
        """A time that is not on the axis is at the end of the period before it."""
        period = next((period for period in reversed(self.periods) if period.begin <= time), self.periods[0])
        return period.first + min(max((time - period.begin) / period.slot_ms, 0), period.slots)

    def date(self, position: float) -> str:
        """Return a position for Plotly's date axis. It is the true time only if the axis has no break."""
        return formatting.time(round(self.begin + position * self.width_ms))

    def breaks(self) -> list[tuple[int, int]]:
        return [(one.first + one.slots, following.first) for one, following in itertools.pairwise(self.periods)]

    def clock(self, time: int, is_exact: bool = False) -> str:
        """Return a time of day, with the date if the axis has several."""
        is_one_day = self.begin // DAY_MS == self.end // DAY_MS == time // DAY_MS
        return formatting.time(time)[11 if is_one_day else 0 : None if is_exact else -4]

    def during(self, begin: int, end: int | None) -> str:
        if end is None or end - begin < 1000:
            return self.clock(begin)
        is_same_day = begin // DAY_MS == end // DAY_MS
        return f'{self.clock(begin)} to {self.clock(end).split()[-1] if is_same_day else self.clock(end)}'

    def ticks(self, limit: int = MAX_TICKS) -> list[tuple[float, str]]:
        """Return positions and labels: round times, and the beginning of each period if there are several."""
        step = round_interval(self.duration_ms / limit)
        times = [period.begin for period in self.periods if self.breaks()]
        times += [time for one in self.periods for time in range(-(-one.begin // step) * step, one.end, step)]
        ticks: dict[float, str] = {}
        for time in times:
            position = self.position(time)
            if all(abs(position - other) >= 0.9 * self.length / limit for other in ticks):
                ticks[position] = self.clock(time, is_exact=step < 1000)
        return sorted(ticks.items())
