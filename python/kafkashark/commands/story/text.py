"""Lays out stories for a terminal. A client that is like another one is shown by how it differs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import math
import textwrap
from collections.abc import Iterable, Iterator
from itertools import chain

from kafkashark.base.program import counted

from . import words
from .comparison import Difference, Group, group_alike
from .results import RowSummary, StorySummary
from .rows import CELLS

INDENT = '    '
MAX_IDENTICAL = 8  # clients that get a line although no row of theirs differs
MIN_WIDTH = 60
MARKS = ' .:#'  # for a cell of the timeline, from no events to the most
MARKS_LEGEND = 'few events (.), more (:), most (#) or a change (*).'


class Heading(str):
    """A line that a terminal highlights."""


def timeline(row: RowSummary) -> str:
    """Return a mark for each cell. Counts beyond the number of marks are scaled, so that the busiest cell gets `#`."""
    if row.is_change:
        return ''.join('*' if count else ' ' for count in row.strip)
    top_level = len(MARKS) - 1
    top_count = max(*row.strip, top_level)
    levels = [math.ceil(top_level * count / top_count) for count in row.strip]
    return ''.join(MARKS[level] for level in levels)


def counted_label(row: RowSummary) -> str:
    label = f'{row.label} [routine]' if row.is_routine else row.label
    return f'{label} ×{row.count}' if row.count > 1 else label


def flow(start: str, parts: Iterable[str], width: int) -> Iterator[str]:
    """Yield lines with `start`, a space, and the parts. Lines are broken between parts where that is possible."""
    line = start
    if len(start) > width:
        *full_lines, line = textwrap.wrap(start, width, subsequent_indent=INDENT)
        yield from full_lines
    separator = ' '
    for part in parts:
        if len(line) + len(separator) + len(part) <= width:
            line += separator + part
        else:
            if line.strip():
                yield line
            *full_lines, line = textwrap.wrap(
                part, width, initial_indent=INDENT, subsequent_indent=INDENT + '  ', break_on_hyphens=False
            )
            yield from full_lines
        separator = '; '
    if line.strip():
        yield line


class Layout:
    """Writes stories in columns that all of them share."""

    def __init__(self, stories: list[StorySummary], width: int) -> None:
        self.width = max(width, MIN_WIDTH)
        self._previous_settings: dict[str, str] = {}  # by API
        latest_time = f'{stories[0].seconds:.1f}'
        self._time_width = max(len(latest_time), len('First'))

        longest_label = len('Event')
        for story in stories:
            for row in story.rows:
                longest_label = max(longest_label, len(counted_label(row)))
        fair_share = self.width // 4 + 2
        room = self.width - len(self._columns('', '', '', ''))
        self._label_width = min(longest_label, fair_share, room)

    def _columns(self, first: str, last: str, cells: str, median: str) -> str:
        return f' {first:>{self._time_width}} {last:>{self._time_width}} |{cells:{CELLS}}| {median:>6} '

    def legend(self, story: StorySummary) -> Iterator[str]:
        start = story.start.removesuffix('Z').replace('T', ' ')
        cell = words.duration(1000 * story.seconds / CELLS)
        lines = (
            f'Times are seconds after {start} UTC. The capture ends at {story.seconds:.1f}.',
            f'Each mark covers {cell}: {MARKS_LEGEND}',
        )
        for line in lines:
            yield from textwrap.wrap(line, self.width)

    def row(self, row: RowSummary) -> Iterator[str]:
        """Yield the lines of a row. Its fields begin a new line, unless everything fits into one."""
        label = counted_label(row)
        if len(label) > self._label_width:
            yield from textwrap.wrap(label, self.width)
            label = ''
        last = f'{row.last:.1f}' if row.count > 1 else ''
        median = '' if row.median_ms is None else words.duration(row.median_ms)
        start = label.ljust(self._label_width) + self._columns(f'{row.first:.1f}', last, timeline(row), median)

        details = '; '.join(row.measures + row.fields)
        single_line = f'{start} {details}'
        if len(single_line) <= self.width:
            yield single_line.rstrip()
            return
        for line in flow(start, row.measures, self.width):
            yield line.rstrip()
        yield from flow(INDENT.removesuffix(' '), row.fields, self.width)  # flow() adds that space again.

    def wrap(self, text: str) -> list[str]:
        return textwrap.wrap(text, self.width, subsequent_indent=INDENT, break_on_hyphens=False)

    def heading(self, title: str) -> list[str]:
        first_line, *other_lines = self.wrap(f'== {title}')
        return ['', Heading(first_line), *other_lines]

    def _settings(self, story: StorySummary) -> list[str]:
        """Return a text for each API's settings. APIs that repeat the previous story share `as above for ...`."""
        settings = story.describe_settings()
        parts = []
        repeated_apis = []
        for api, text in settings.items():
            if text == self._previous_settings.get(api):
                repeated_apis.append(api)
            else:
                parts.append(text)
        if repeated_apis:
            parts.append('as above for ' + ', '.join(repeated_apis))
        self._previous_settings = settings
        return parts

    def story(self, story: StorySummary) -> Iterator[str]:
        yield from self.heading(story.title)
        if story.rows:
            columns = self._columns('First', 'Last', 'Timeline', 'Median')
            yield 'Event'.ljust(self._label_width) + columns.rstrip()
        for row in story.rows:
            yield from self.row(row)
        if story.end:
            yield from self.wrap(story.end)
        if settings := self._settings(story):
            yield from flow('Settings:', settings, self.width)
        if story.left_out:
            yield from flow('Left out:', story.left_out, self.width)


def differing_settings(story: StorySummary, reference: StorySummary) -> Iterator[str]:
    """Yield the settings that the reference does not have, and then the names of those that only it has."""
    for api, settings in story.settings.items():
        usual = {(setting.name, setting.value) for setting in reference.settings.get(api, [])}
        if texts := [setting.text for setting in settings if (setting.name, setting.value) not in usual]:
            yield ' '.join([api, *texts])

    own_names = {setting.name for setting in chain.from_iterable(story.settings.values())}
    used_apis = {row.api for row in story.rows if not row.is_failure}
    for api, settings in reference.settings.items():
        lacking = [setting.name for setting in settings if setting.name not in own_names]
        if lacking and api in used_apis:
            yield f'{api} may differ in {", ".join(lacking)}'


def describe_difference(difference: Difference, reference: StorySummary) -> list[str]:
    """Return what distinguishes a story from the reference, apart from the rows that differ."""
    story = difference.story
    parts = [f'no row "{label}"' for label in difference.lacking]
    parts += [text for text in story.about if text not in reference.about]
    parts += differing_settings(story, reference)
    if not set(story.topics).issubset(reference.topics):
        parts.append(words.join_limited([words.safe(topic) for topic in story.topics], limit=3))
    return parts


def describe_briefly(story: StorySummary) -> Iterator[str]:
    if story.rows:
        first = story.rows[0].first
        last = max(row.last for row in story.rows)
        yield f'{first:.1f} to {last:.1f}'
    for row in story.rows:
        if row.records and not row.is_failure:
            yield f'{counted(row.records, "record")} in {row.label}'
    if story.assignment:
        yield f'last assignment={story.assignment}'


def describe_alike(layout: Layout, group: Group) -> Iterator[str]:
    clients = counted(len(group.alike), 'more client')
    yield from layout.heading(f'{clients} like this one, with their main differences')
    identical = []
    for difference in group.alike:
        story = difference.story
        distinctions = describe_difference(difference, group.reference)
        if not difference.rows and not distinctions and not story.end:
            identical.append(story.name)
            if len(identical) > MAX_IDENTICAL:
                continue
        parts = [*describe_briefly(story), *distinctions]
        yield from flow(f'-- {story.name}:', parts or story.left_out, layout.width)
        for row in difference.rows:
            yield from layout.row(row)
        if story.end:
            yield from layout.wrap(story.end)
    if omitted := identical[MAX_IDENTICAL:]:
        yield from layout.wrap(f'-- Also similar: {words.join_limited(omitted, MAX_IDENTICAL)}.')


def render(stories: list[StorySummary], width: int, folds: bool = True) -> Iterator[str]:
    """Yield the lines of all stories. If `folds` is false, each is shown in full even if it is like another."""
    layout = Layout(stories, width)
    yield from layout.legend(stories[0])
    groups = group_alike(stories) if folds else [Group(story, []) for story in stories]
    for group in groups:
        yield from layout.story(group.reference)
        if group.alike:
            yield from describe_alike(layout, group)
