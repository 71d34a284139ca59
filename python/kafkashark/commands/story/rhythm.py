"""Describes when the events of a row happen: their period, if they have one, and their pauses.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from bisect import bisect_left
from itertools import accumulate, pairwise
from statistics import median_low
from typing import NamedTuple

from . import words

LONG = 5.0  # seconds; a story mentions no shorter pause or standstill
PAUSE_FACTOR = 3  # A pause is long, and exceeds this many usual intervals.
BURST_FACTOR = 5  # The gaps between bursts exceed this many usual intervals.
NEAR = 0.2  # An interval is near a period if it differs by at most this share of it.
MOST = 0.8  # This share of the intervals must be near it, and must take this share of the time outside pauses.
MIN_INTERVALS = 3
MIN_EVENTS = 3  # For fewer events, the row's first and last time say everything.


class Pause(NamedTuple):
    seconds: float
    start: float


class Timing(NamedTuple):
    """The texts that describe a rhythm. Each is empty if there is nothing to say."""

    frequency: str = ''
    pauses: str = ''


def pause_limit(usual: float) -> float:
    """Return the seconds beyond which a gap is a pause, given the usual interval."""
    return max(LONG, PAUSE_FACTOR * usual)


def sorted_intervals(times: list[float]) -> list[float]:
    return sorted(round(after - before, 3) for before, after in pairwise(times))


def period_of(intervals: list[float]) -> float | None:
    """Return the median of the intervals if most of them are near it, or else None."""
    usual = median_low(intervals or [0])
    if not usual:
        return None
    near = [interval for interval in intervals if abs(interval - usual) <= NEAR * usual]
    if len(near) < max(MIN_INTERVALS, MOST * len(intervals)):
        return None
    busy_seconds = sum(interval for interval in intervals if interval <= pause_limit(usual))
    if sum(near) < MOST * busy_seconds:
        return None
    return usual


def burst_starts(times: list[float], intervals: list[float]) -> list[float]:
    """Return the time at which each burst begins, or nothing unless most of the time passes between bursts.

    `intervals` are the sorted intervals between the times, and there must be at least two.
    """
    # Half of the time passes in intervals of at least `gap`. The longest is ignored, since it may be a single pause.
    elapsed = list(accumulate(intervals[:-1]))
    gap = intervals[bisect_left(elapsed, elapsed[-1] / 2)]
    if gap <= BURST_FACTOR * median_low(intervals):
        return []
    later_starts = [after for before, after in pairwise(times) if round(after - before, 3) >= gap / 2]
    return [times[0], *later_starts]


class Rhythm:
    """Finds every pause between events, which may be added in any order.

    It divides the time into slots of LONG seconds. No pause fits into a slot, so it is enough to keep the earliest
    start and the latest end of the events that begin in each.
    """

    def __init__(self) -> None:
        self._starts: dict[float, float] = {}  # by slot
        self._ends: dict[float, float] = {}

    def add(self, start: float, end: float) -> None:
        slot = start // LONG
        if start < self._starts.setdefault(slot, start):
            self._starts[slot] = start
        if end > self._ends.setdefault(slot, end):
            self._ends[slot] = end

    def _pauses(self, limit: float) -> list[Pause]:
        first_slot, *later_slots = sorted(self._starts)
        busy_until = self._ends[first_slot]
        pauses = []
        for slot in later_slots:
            gap = self._starts[slot] - busy_until
            if gap > limit:
                pauses.append(Pause(gap, busy_until))
            busy_until = max(busy_until, self._ends[slot])
        return pauses

    def _describe_pauses(self, usual_interval: float) -> str:
        limit = pause_limit(usual_interval)
        pauses = self._pauses(limit)
        if not pauses:
            return ''
        longest = max(pauses)
        text = f'{words.duration(1000 * longest.seconds)} at {longest.start:.1f}'
        if len(pauses) == 1:
            return f'pause of {text}'
        return f'{len(pauses)} pauses over {words.duration(1000 * limit)}, the longest {text}'

    def describe(self, times: list[float], count: int, seconds: float) -> Timing:
        """Describe `count` events that span `seconds`. `times` has the sorted times of all of them, or of a sample."""
        if count < MIN_EVENTS or seconds <= LONG:
            return Timing()
        if count > len(times):  # The intervals of a sample are not those of the events.
            average = seconds / (count - 1)
            return Timing(f'{words.rounded(1 / average)} a second on average', self._describe_pauses(average))

        intervals = sorted_intervals(times)
        burst_intervals = sorted_intervals(burst_starts(times, intervals))
        if period := period_of(burst_intervals):
            return Timing(f'in bursts every {words.duration(1000 * period)}', self._describe_pauses(period))
        if period := period_of(intervals):
            return Timing(f'every {words.duration(1000 * period)}', self._describe_pauses(period))
        return Timing(pauses=self._describe_pauses(median_low(intervals)))
