"""Words for the facts that do not hold for all events of a row. Such a fact gets a range, or a count such as (×3).

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Mapping

from . import words
from .words import Place

MAX_GROUPS = 3  # of places with the same number of events


def marked(text: str, count: int, total: int) -> str:
    """Return the text, followed by `count` if it holds for fewer than all `total` events."""
    return f'{text} (×{count})' if count < total else text


def places(counts: Mapping[Place, int], total: int) -> str:
    """Return a list such as `orders[0], orders[1,2] (×3)`. `counts` has the number of events at each place."""
    groups: dict[int, list[Place]] = defaultdict(list)
    for place, count in counts.items():
        if place != words.NOWHERE:
            groups[count].append(place)
    if len(groups) > MAX_GROUPS:
        return f'{words.places(counts)} (×{min(groups)} to ×{max(groups)})'
    texts = [marked(words.places(groups[count]), count, total) for count in sorted(groups, reverse=True)]
    return ', '.join(texts)


class Durations:
    """Counts durations in milliseconds, and keeps their range."""

    def __init__(self) -> None:
        self.count = 0
        self.low = float('inf')
        self.high = 0.0

    def add(self, ms: float) -> None:
        self.count += 1
        self.low = min(self.low, ms)
        self.high = max(self.high, ms)

    def __str__(self) -> str:
        low = words.duration(self.low)
        high = words.duration(self.high)
        return low if low == high else f'{low} to {high}'
