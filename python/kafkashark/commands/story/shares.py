"""A row names only what its events share. Anything else comes with its range, or with its number of events.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Mapping

from . import words
from .words import Place

MAX_GROUPS = 3  # of places with the same number of events


def marked(text: str, count: int, total: int) -> str:
    return f'{text} (×{count})' if count < total else text


def places(counts: Mapping[Place, int], total: int) -> str:
    """Return a list such as `orders[0], orders[1,2] (×3)`."""
    groups: dict[int, list[Place]] = defaultdict(list)
    for place, count in counts.items():
        if place != words.NOWHERE:
            groups[count].append(place)
    texts = [marked(words.places(groups[count]), count, total) for count in sorted(groups, reverse=True)]
    if len(texts) > MAX_GROUPS:
        return f'{words.places(counts)} (×{min(groups)} to ×{max(groups)})'
    return ', '.join(texts)


class Durations:
    """Counts durations in milliseconds, and keeps their range."""

    def __init__(self) -> None:
        self.count, self.low, self.high = 0, float('inf'), 0.0

    def add(self, ms: float) -> None:
        self.count, self.low, self.high = self.count + 1, min(self.low, ms), max(self.high, ms)

    def describe(self, template: str, total: int) -> str:
        ends = dict.fromkeys(map(words.duration, (self.low, self.high)))
        return marked(template.replace('{}', ' to '.join(ends), 1), self.count, total)
