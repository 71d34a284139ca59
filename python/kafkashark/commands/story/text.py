"""Lays out stories for a terminal. A client that is like an earlier one is shown by how it differs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import textwrap
from collections.abc import Iterable, Iterator

from kafkashark.base.program import counted
from kafkashark.concealing.message_secrets import Json

from . import words
from .comparison import Difference, group_alike
from .rows import CELLS

INDENT = '    '
MAX_IDENTICAL = 8  # clients that get a line although no row of theirs differs
MIN_WIDTH = 60
MARKS = 'few events (.), more (:), most (#) or a change (*).'


def strip(row: Json) -> str:
    top = max(row['strip'])
    marks = ' ***' if row['is_change'] else ' .:#'
    return ''.join(marks[-(-3 * count // top) if top > 2 else count] for count in row['strip'])


def flow(start: str, parts: Iterable[str], width: int, indent: str = INDENT) -> Iterator[str]:
    """Yield `start` and then the parts, breaking lines between parts where that is possible."""
    *lines, line = textwrap.wrap(start, width, subsequent_indent=indent) if len(start) > width else [start]
    separator = ' '
    yield from lines
    for part in parts:
        if len(line) + len(separator) + len(part) <= width:
            line += separator + part
        else:
            yield from [line] * bool(line.strip())
            wrapped = textwrap.wrap(
                part, width, initial_indent=indent, subsequent_indent=indent + '  ', break_on_hyphens=False
            )
            yield from wrapped[:-1]
            line = wrapped[-1]
        separator = '; '
    yield from [line] * bool(line.strip())


class Layout:
    """The columns that all stories of one output share."""

    def __init__(self, stories: list[Json], width: int) -> None:
        self.width = max(width, MIN_WIDTH)
        self._settings: list[str] = []  # of the previous story
        self._digits = max(len(f'{stories[0]["seconds"]:.1f}'), len('First'))
        longest = max((len(self._label(row)) for story in stories for row in story['rows']), default=0)
        self._label_width = min(
            max(longest, len('Event')), self.width // 4 + 2, self.width - len(self._columns('', '', '', ''))
        )

    def _label(self, row: Json) -> str:
        return str(row['label']) + f' ×{row["count"]}' * (row['count'] > 1)

    def _columns(self, first: str, last: str, cells: str, time: str) -> str:
        return f' {first:>{self._digits}} {last:>{self._digits}} |{cells:{CELLS}}| {time:>6} '

    def legend(self, story: Json) -> Iterator[str]:
        seconds, start = story['seconds'], story['start'][:23].replace('T', ' ')
        cell = words.duration(1000 * seconds / CELLS)
        lines = (
            f'Times are seconds after {start} UTC. The capture ends at {seconds:.1f}.',
            f'Each mark covers {cell}: {MARKS}',
        )
        for line in lines:
            yield from textwrap.wrap(line, self.width)

    def row(self, row: Json) -> Iterator[str]:
        label = self._label(row)
        if len(label) > self._label_width:
            head = textwrap.wrap(label, self.width)
            yield from head
            label = ''
        last = f'{row["last"]:.1f}' if row['count'] > 1 else ''
        time = '' if row['median_ms'] is None else words.duration(row['median_ms'])
        columns = self._columns(f'{row["first"]:.1f}', last, strip(row), time)
        line = f'{label:{self._label_width}}{columns}'
        fields = row['fields']
        is_short = len(line) + len('; '.join(row['measures'] + fields)) < self.width
        yield from (one.rstrip() for one in flow(line, row['measures'] + fields * is_short, self.width))
        yield from flow(INDENT[1:], [] if is_short else fields, self.width)

    def paragraph(self, start: str, parts: list[str]) -> Iterator[str]:
        if parts:
            yield from flow(start, parts, self.width)

    def title(self, text: str) -> list[str]:
        return textwrap.wrap(text, self.width, subsequent_indent=INDENT, break_on_hyphens=False)

    def story(self, story: Json) -> Iterator[str]:
        yield ''
        yield from self.title(f'== {story["title"]}')
        if story['rows']:
            yield f'{"Event":{self._label_width}}{self._columns("First", "Last", "Timeline", "Median")}'.rstrip()
        for row in story['rows']:
            yield from self.row(row)
        yield from self.title(story['end'] or '')
        own = [text for text in story['settings'] if text not in self._settings]
        same = [text.partition(' ')[0] for text in story['settings'] if text in self._settings]
        self._settings = story['settings']
        yield from self.paragraph('Settings:', own + [f'as above for {", ".join(same)}'] * bool(same))
        yield from self.paragraph('Left out:', story['left_out'])


def describe_alike(layout: Layout, reference: Json, alike: list[Difference]) -> Iterator[str]:
    yield ''
    yield from layout.title(f'== {counted(len(alike), "more client")} like this one, with the rows that differ')
    usual = {word for text in reference['settings'] for word in text.split()}
    identical: list[str] = []
    for story, rows, lacking in alike:
        parts = [f'no {label}' for label in lacking]
        parts += [text for text in story['about'] if text not in reference['about']]
        parts += [word for text in story['settings'] for word in text.split() if word not in usual and '=' in word]
        if not set(story['topics']) <= set(reference['topics']):
            parts.append(words.join_limited([words.safe(topic) for topic in story['topics']], 3))
        if not rows and not parts:
            identical.append(story['name'])
            if len(identical) > MAX_IDENTICAL:
                continue
        if story['assignment']:
            parts.insert(0, f'assignment={story["assignment"]}')
        if records := sum(row['records'] for row in story['rows']):
            parts.insert(0, counted(records, 'record'))
        if story['rows']:
            parts.insert(0, f'{story["rows"][0]["first"]:.1f} to {max(row["last"] for row in story["rows"]):.1f}')
        yield from flow(f'-- {story["name"]}:', parts or story['left_out'], layout.width)
        for row in rows:
            yield from layout.row(row)
        yield from layout.title(story['end'] or '')
    if rest := identical[MAX_IDENTICAL:]:
        yield from layout.title(f'-- No row differs for {words.join_limited(rest, MAX_IDENTICAL)}.')


def render(stories: list[Json], width: int, folds: bool = True) -> Iterator[str]:
    layout = Layout(stories, width)
    yield from layout.legend(stories[0])
    for story, alike in group_alike(stories) if folds else [(story, []) for story in stories]:
        yield from layout.story(story)
        if alike:
            yield from describe_alike(layout, story, alike)
