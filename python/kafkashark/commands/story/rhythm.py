"""Describes when the events of a row happen: a period only if the intervals are near it, and every pause.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from bisect import bisect_left
from collections.abc import Iterator
from itertools import accumulate, pairwise
from statistics import median_low

from . import words

LONG = 5.0  # seconds
PAUSE_FACTOR = 3  # A pause is long, and exceeds this many usual intervals.
BURST_FACTOR = 5  # The gaps between bursts exceed this many usual intervals.
NEAR = 0.2  # An interval is near a period if it differs by at most this share of it.
MOST = 0.8  # This share of the intervals must be near it, and must take this share of the time outside pauses.
MIN_INTERVALS = 3


def pause_limit(usual: float) -> float:
    return max(LONG, PAUSE_FACTOR * usual)


def intervals_of(times: list[float]) -> list[float]:
    return sorted(round(after - before, 3) for before, after in pairwise(times))


def period_of(times: list[float]) -> float | None:
    intervals = intervals_of(times)
    usual = median_low(intervals or [0])
    near = [one for one in intervals if abs(one - usual) <= NEAR * usual]
    busy = sum(one for one in intervals if one <= pause_limit(usual))
    return (
        usual if usual and len(near) >= max(MIN_INTERVALS, MOST * len(intervals)) and sum(near) >= MOST * busy else None
    )


def burst_starts(times: list[float]) -> list[float]:
    """Return nothing unless most of the time passes between bursts. A single pause does not count."""
    intervals = intervals_of(times)
    elapsed = list(accumulate(intervals[:-1]))
    between = intervals[bisect_left(elapsed, elapsed[-1] / 2)] if elapsed else 0
    if between <= BURST_FACTOR * median_low(intervals):
        return []
    return [times[0], *(after for before, after in pairwise(times) if round(after - before, 3) >= between / 2)]


class Rhythm:
    """Takes events in any order. It keeps two times for each LONG seconds, within which no pause fits."""

    def __init__(self) -> None:
        self._busy: dict[float, list[float]] = {}

    def add(self, start: float, end: float) -> None:
        span = self._busy.setdefault(start // LONG, [start, end])
        if start < span[0]:
            span[0] = start
        if end > span[1]:
            span[1] = end

    def _pauses(self, usual: float) -> list[tuple[float, float]]:
        """Return the length and the start of each."""
        starts, ends = zip(*sorted(self._busy.values()), strict=True)
        gaps = ((start - end, end) for end, start in zip(accumulate(ends, max), starts[1:], strict=False))
        return [gap for gap in gaps if gap[0] > pause_limit(usual)]

    def describe(self, times: list[float], count: int, seconds: float) -> Iterator[tuple[str, str]]:
        """Yield the period and the pauses as measures. `times` is a sorted sample of the events in those seconds."""
        if count < 3 or seconds <= LONG:  # The row shows the first and the last time.
            return
        if count > len(times):
            usual = seconds / (count - 1)
            yield '', f'{words.rounded(1 / usual)} a second on average'
        elif period := period_of(burst_starts(times)):
            usual = period
            yield '', f'in bursts every {words.duration(1000 * period)}'
        else:
            usual = median_low(intervals_of(times))
            if period_of(times):
                yield '', f'every {words.duration(1000 * usual)}'
        if pauses := self._pauses(usual):
            length, start = max(pauses)
            limit = words.duration(1000 * pause_limit(usual))
            subject = f'{len(pauses)} pauses over {limit}, the longest' if len(pauses) > 1 else 'pause of'
            yield 'pause', f'{subject} {words.duration(1000 * length)} at {start:.1f}'
