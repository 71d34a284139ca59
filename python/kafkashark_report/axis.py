"""The time axis of all charts. It has only the time that was captured, in a bounded number of slots.

A slot is the width of one bar. A period is a run of slots, and a break between two periods stands for time that is
left out. Times are in milliseconds since 1970, and positions on the axis are in slots.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import dataclasses
import itertools
import math
from collections.abc import Iterable
from typing import NamedTuple

from . import formatting

MAX_INTERVALS = 150  # With this many slots, a bar is still three pixels wide.
MIN_INTERVALS = 20
EXCHANGES_PER_INTERVAL = 5  # with fewer on average, single requests look like bursts
SECONDS = 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 3 * 3600, 6 * 3600, 12 * 3600
INTERVALS_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500, *(1000 * seconds for seconds in SECONDS)]
DAY_MS = 86_400_000
# A running client refreshes its metadata every five minutes, so a longer silence suggests that nothing was captured.
MAX_SILENCE_MS = 310_000
MARGIN_MS = 1000  # is kept before and after the traffic
# A rate is a count divided by the captured time of its slot, so that time must not be 0.
MIN_CAPTURED_MS = 0.5
MAX_PERIODS = 12
SLOTS_PER_BREAK_SLOT = 40  # a break is one slot wide for this many slots of all periods
MAX_TICKS = 8


class Span(NamedTuple):
    begin: int
    end: int  # exclusive

    @property
    def length(self) -> int:
        return self.end - self.begin


class Tick(NamedTuple):
    position: float
    label: str


def round_interval(shortest: float) -> int:
    """Round milliseconds up to one of INTERVALS_MS, or else to whole days."""
    for interval in INTERVALS_MS:
        if interval >= shortest:
            return interval
    return math.ceil(shortest / DAY_MS) * DAY_MS


def interval_for(duration_ms: int, exchanges: int) -> int:
    """Return a round length for the slots of a duration. More exchanges get more slots, up to MAX_INTERVALS."""
    count = max(exchanges // EXCHANGES_PER_INTERVAL, MIN_INTERVALS)
    return round_interval(duration_ms / min(count, MAX_INTERVALS))


def merge(spans: Iterable[Span], gap_ms: int, share: float = 0) -> list[Span]:
    """Sort spans, and join them across gaps of up to `gap_ms`, or up to a share of the shorter span."""
    merged: list[Span] = []
    for begin, end in sorted(spans):
        if merged:
            last = merged[-1]
            shorter_ms = min(end - begin, last.length)
            if begin - last.end <= max(gap_ms, share * shorter_ms):
                merged[-1] = Span(last.begin, max(last.end, end))
                continue
        merged.append(Span(begin, end))
    return merged


def clip(spans: list[Span], begin: float, end: float) -> list[tuple[float, float]]:
    """Return the parts of ordered, disjoint spans between two times."""
    first = bisect.bisect_right(spans, begin, key=lambda span: span.end)
    last = bisect.bisect_left(spans, end, key=lambda span: span.begin)
    return [(max(span.begin, begin), min(span.end, end)) for span in spans[first:last]]


def captured(files: list[Span], activity: list[Span]) -> list[Span]:
    """Return the time of the files, without silences so long that the capture may have been stopped.

    `files` has the span of each capture file, and `activity` the spans in which something is known to have happened.
    """
    active = merge(activity, 0)
    # A short silence at the beginning or the end of a file is kept, like one between two exchanges.
    file_edges = [Span(time, time) for time in itertools.chain.from_iterable(files)]
    stretches = merge(active + file_edges, MAX_SILENCE_MS)
    # A file's time ends with its last packet, so the files of a ring buffer seem to have small gaps between them.
    recorded = merge(files + active, MARGIN_MS, share=0.1)
    spans = []
    for stretch in stretches:
        if not clip(active, stretch.begin, stretch.end):  # Nothing happened near these edges of files.
            continue
        for begin, end in clip(recorded, stretch.begin - MARGIN_MS, stretch.end + MARGIN_MS):
            spans.append(Span(int(begin), int(end)))
    return spans


def period_bounds(spans: list[Span]) -> list[Span]:
    """Reduce ordered spans to at most MAX_PERIODS, by joining them across all but the widest gaps."""

    def gap_before(index: int) -> int:
        return spans[index].begin - spans[index - 1].end

    widest_first = sorted(range(1, len(spans)), key=gap_before, reverse=True)
    cuts = [0, *sorted(widest_first[: MAX_PERIODS - 1]), len(spans)]
    return [Span(spans[first].begin, spans[following - 1].end) for first, following in itertools.pairwise(cuts)]


@dataclasses.dataclass
class Period:
    """A part of the axis without a break. Its slots are equally long, so that none is a sliver at its edge."""

    begin: int
    end: int
    first: int  # the number of its first slot
    slots: int

    @property
    def slot_ms(self) -> float:
        return (self.end - self.begin) / self.slots

    @property
    def end_slot(self) -> int:
        return self.first + self.slots

    def time_of(self, slot: int) -> float:
        return self.begin + (slot - self.first) * self.slot_ms


class TimeAxis:
    """Converts between times and positions. Breaks between periods take up slots, too."""

    def __init__(self, spans: list[Span], exchanges: int) -> None:
        self.spans = spans or [Span(0, 1)]  # Even the axis of an empty report needs a length.
        bounds = period_bounds(self.spans)
        self.begin = bounds[0].begin
        self.end = bounds[-1].end
        self.duration_ms = sum(span.length for span in bounds)
        self.interval_ms = interval_for(self.duration_ms, exchanges)

        break_slots = max(self.duration_ms // self.interval_ms // SLOTS_PER_BREAK_SLOT, 1)
        self.periods: list[Period] = []
        first = 0
        for span in bounds:
            slots = max(round(span.length / self.interval_ms), 1)
            self.periods.append(Period(span.begin, span.end, first, slots))
            first += slots + break_slots
        self.length = self.periods[-1].end_slot
        self.width_ms = self.duration_ms / sum(period.slots for period in self.periods)  # of an average slot

    def slot_sql(self) -> str:
        """Return the slot of `ms` as an SQL expression."""
        cases = []
        for period in self.periods:
            within = f'(ms - {period.begin})::hugeint * {period.slots} // {period.end - period.begin}'
            cases.append(f'when ms < {period.end} then {period.first} + {within}')
        return f'(case {" ".join(cases)} end)::integer'

    def period_of(self, slot: int) -> Period:
        return next(period for period in reversed(self.periods) if period.first <= slot)

    def time_of(self, slot: int) -> int:
        """Return the time at which a slot begins."""
        return round(self.period_of(slot).time_of(slot))

    def seconds(self, slot: int) -> float:
        """Return how many seconds of a slot were captured."""
        period = self.period_of(slot)
        slot_begin = period.time_of(slot)
        parts = clip(self.spans, slot_begin, slot_begin + period.slot_ms)
        captured_ms = sum(end - begin for begin, end in parts)
        return max(captured_ms, MIN_CAPTURED_MS) / 1000

    def position(self, time: int) -> float:
        """Return the position of a time. A time that the axis leaves out is put at the end of the period before it."""
        for period in reversed(self.periods):
            if period.begin <= time:
                within = (time - period.begin) / period.slot_ms
                return period.first + min(within, period.slots)
        return 0

    def date(self, position: float) -> str:
        """Return a position for Plotly's date axis. It is the true time only if the axis has no break."""
        return formatting.time(round(self.begin + position * self.width_ms))

    def breaks(self) -> list[tuple[int, int]]:
        """Return the positions at which each break begins and ends."""
        return [(period.end_slot, following.first) for period, following in itertools.pairwise(self.periods)]

    def clock(self, time: int, is_exact: bool = False) -> str:
        """Return a time of day, with milliseconds if `is_exact`, and with the date if there are several days."""
        time_of_day = formatting.time_of_day(time, is_exact)
        if self.begin // DAY_MS == self.end // DAY_MS == time // DAY_MS:
            return time_of_day
        return f'{formatting.day(time)} {time_of_day}'

    def during(self, begin: int, end: int | None) -> str:
        """Return a text such as "10:15:00 to 10:15:27", or only the beginning if the end follows within a second."""
        if end is None or end - begin < 1000:
            return self.clock(begin)
        is_same_day = begin // DAY_MS == end // DAY_MS
        until = formatting.time_of_day(end) if is_same_day else self.clock(end)
        return f'{self.clock(begin)} to {until}'

    def ticks(self, limit: int = MAX_TICKS) -> list[Tick]:
        """Return about `limit` ticks: the beginning of each period if there are several, and round times between."""
        step = round_interval(self.duration_ms / limit)
        times = []  # Of two that would be too close, the earlier one in this list is kept.
        if self.breaks():
            times += [period.begin for period in self.periods]
        for period in self.periods:
            first_round_time = (period.begin + step - 1) // step * step
            times += range(first_round_time, period.end, step)

        min_distance = 0.9 * self.length / limit
        ticks: list[Tick] = []
        for time in times:
            position = self.position(time)
            if all(abs(position - tick.position) >= min_distance for tick in ticks):
                ticks.append(Tick(position, self.clock(time, is_exact=step < 1000)))
        return sorted(ticks)
