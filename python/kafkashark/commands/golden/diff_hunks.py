"""Builds the hunks of a unified diff, and shortens a long diff.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import operator
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base.program import counted

from .diff_matching import Matcher

HEADER, CONTEXT, REMOVED, ADDED, OMISSION = '@@ ', ' ', '-', '+', '... '  # the marks with which rows begin
NOUNS = {REMOVED: 'removed line', ADDED: 'added line'}
MAX_ROWS = 250  # a longer diff is shortened
FIRST_ROWS = 120  # a shortened diff begins with about this many rows
MAX_RUN = 20  # consecutive removed or added lines in a shortened diff


class Row(NamedTuple):
    """A line of a diff."""

    mark: str
    text: str
    place: int = 0  # of a removed or added line: its index in its text
    opposite: int | None = None  # of an added line: the place of the line that it replaces, going by position

    def line(self) -> str:
        return self.mark + self.text


def line_range(start: int, end: int) -> str:
    """Write a range of indexes for the header of a hunk. An empty range names the line before it."""
    if end == start:
        return f'{start},0'
    if end == start + 1:
        return str(end)
    return f'{start + 1},{end - start}'


def rows(old: list[str], new: list[str], skipped: int) -> Iterator[Row]:
    """Yield all hunks. `skipped` is the number of lines that precede both lists in their texts."""
    title = ''
    searched = 0  # the number of old lines that were searched for titles
    for hunk in Matcher(old, new).get_grouped_opcodes():
        _, old_start, _, new_start, _ = hunk[0]
        _, _, old_end, _, new_end = hunk[-1]
        for line in old[searched : old_start + 1]:
            if not line.startswith(' '):
                title = line
        searched = old_start + 1
        old_range = line_range(skipped + old_start, skipped + old_end)
        new_range = line_range(skipped + new_start, skipped + new_end)
        yield Row(HEADER, f'-{old_range} +{new_range} @@ {title}')

        for operation, old_start, old_end, new_start, new_end in hunk:
            if operation == 'equal':
                yield from (Row(CONTEXT, line) for line in old[old_start:old_end])
                continue
            for place in range(old_start, old_end):
                yield Row(REMOVED, old[place], place)
            opposites = iter(range(old_start, old_end))
            for place in range(new_start, new_end):
                yield Row(ADDED, new[place], place, next(opposites, None))


def omission(left_out: list[Row]) -> Iterator[Row]:
    """Yield a row that counts the changed lines among these, if there are any."""
    amounts = []
    for mark, noun in NOUNS.items():
        if count := sum(row.mark == mark for row in left_out):
            amounts.append(counted(count, noun))
    if amounts:
        yield Row(OMISSION, 'not shown: ' + ' and '.join(amounts))


def shortened(diff: list[Row]) -> list[Row]:
    """Return the beginning of a long diff. If that lacks removed or added lines, the first of these follow it."""
    if len(diff) <= MAX_ROWS:
        return diff
    shown: list[Row] = []
    left_out: list[Row] = []
    missing_marks = {REMOVED, ADDED}
    header = None  # of the current hunk, if it was left out
    is_full = False
    for mark, group in itertools.groupby(diff, operator.attrgetter('mark')):
        run = list(group)
        if mark == CONTEXT and len(shown) >= FIRST_ROWS:
            is_full = is_full or shown[-1].mark != HEADER  # the diff ends after a change
        if is_full and mark not in missing_marks:
            left_out += run
            if mark == HEADER:
                header = run[0]
            continue
        shown.extend(omission(left_out))
        if header:
            shown.append(header)
        shown += run[:MAX_RUN]
        left_out = run[MAX_RUN:]
        missing_marks.discard(mark)
    shown.extend(omission(left_out))
    return shown
