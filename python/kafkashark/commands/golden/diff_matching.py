"""Finds the lines that two texts have in common, in O(n log n) time.

The search of difflib takes quadratic time or more. Here, the texts are split at the lines that occur once on each side,
as in a patience diff. The result is correct, but not always the shortest.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
import difflib
from collections.abc import Callable, Iterable, Iterator
from difflib import Match

from kafkashark.base.prefixes import common_length

Search = Callable[[list[str], list[str]], Iterable[Match]]


def unique_lines(lines: list[str]) -> dict[str, int]:
    """Return the index of each line that occurs once."""
    counts = collections.Counter(lines)
    return {line: index for index, line in enumerate(lines) if counts[line] == 1}


def unique_matches(old: list[str], new: list[str]) -> list[Match]:
    """Return the longest sequence of unique lines that has the same order in both texts."""
    old_indexes = unique_lines(old)
    new_indexes = {old_indexes[line]: index for line, index in unique_lines(new).items() if line in old_indexes}
    ends = [-1]  # for each length, the lowest old index at which an increasing sequence of that length ends
    predecessors = {}
    for index in new_indexes:
        length = bisect.bisect(ends, index)
        predecessors[index] = ends[length - 1]
        ends[length : length + 1] = [index]
    matches = []
    index = ends[-1]
    while index >= 0:
        matches.append(Match(index, new_indexes[index], 1))
        index = predecessors[index]
    return matches[::-1]


def equal_ends(old: list[str], new: list[str]) -> list[Match]:
    """Return the common beginning and the common end. Either may be empty."""
    head = common_length(old, new)
    tail = common_length(old[head:][::-1], new[head:][::-1])
    return [Match(0, 0, head), Match(len(old) - tail, len(new) - tail, tail)]


def nearest_match(old: list[str], new: list[str], old_start: int, new_start: int) -> Match | None:
    """Read both texts at the same pace from these indexes, until a line has appeared in both."""
    old_seen: dict[str, int] = {}
    new_seen: dict[str, int] = {}
    for distance in range(max(len(old) - old_start, len(new) - new_start)):
        for lines, start, seen in (old, old_start, old_seen), (new, new_start, new_seen):
            index = start + distance
            if index < len(lines):
                line = lines[index]
                seen.setdefault(line, index)
                if line in old_seen and line in new_seen:
                    return Match(old_seen[line], new_seen[line], 1)
    return None


def greedy_matches(old: list[str], new: list[str]) -> Iterator[Match]:
    match = nearest_match(old, new, 0, 0)
    while match:
        yield match
        match = nearest_match(old, new, match.a + 1, match.b + 1)


def refined(matches: list[Match], old: list[str], new: list[str], search: Search) -> Iterator[Match]:
    """Yield the matches, and those that a search finds in the piece before each of them."""
    old_start = 0
    new_start = 0
    for match in matches:
        if old_start < match.a and new_start < match.b:
            for found in search(old[old_start : match.a], new[new_start : match.b]):
                yield Match(old_start + found.a, new_start + found.b, found.size)
        yield match
        old_start = match.a + match.size
        new_start = match.b + match.size


def joined(matches: Iterable[Match]) -> list[Match]:
    """Join adjacent matches, and drop empty ones."""
    result = [Match(0, 0, 0)]
    for match in matches:
        last = result[-1]
        if last.a + last.size == match.a and last.b + last.size == match.b:
            result[-1] = Match(last.a, last.b, last.size + match.size)
        else:
            result.append(match)
    return [match for match in result if match.size]


class Matcher(difflib.SequenceMatcher[str]):
    """Replaces the search of difflib, and keeps its way of grouping changes into hunks."""

    def __init__(self, old: list[str], new: list[str]) -> None:
        super().__init__()
        self._old = old
        self._new = new

    def get_matching_blocks(self) -> list[Match]:
        end = Match(len(self._old), len(self._new), 0)
        matches = [end]
        for search in equal_ends, unique_matches, equal_ends, greedy_matches:
            matches = joined(refined(matches, self._old, self._new, search))
            matches.append(end)
        return matches
