"""Writes what `kafkashark explain` shows as text, with colours on a terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import textwrap
from collections.abc import Iterator

from kafkashark.base import tables, terminal

from .form import Absent
from .layout import PARTS, WIDTH, Message, label_of, position_of
from .rows import BRANCH, Row

# The parameters of ANSI escape sequences, for the parts of a message, the severities of expert infos, and other text
STYLES = {
    'frame': '35',
    'header': '94',
    'body': '32',
    'batch': '33',
    'record': '36',
    'tagged': '38;5;208',
    'undecoded': '31',
    'concealed': '2',
    'lost': '2',
    'fault': '1;97;41',
    'error': '1;31',
    'warning': '1;33',
    'note': '1;36',
    'chat': '2',
    'heading': '1',
    'dim': '2',
}
BYTE_LIMIT = 1024  # the hex dump of a longer message is shortened, unless --full is given
INDENT = '  '  # of the further lines of a wrapped text
MIN_DESCRIPTION = 12  # columns; less of a description would say nothing
PARAGRAPH_WIDTH = 100
CUT_DESCRIPTIONS = 'Descriptions are cut or left out to fit the terminal; a pipe gets them in full.'


def spaced(cells: list[str]) -> str:
    """Join the cells of a line of the hex dump, with a wider space in the middle."""
    left = ' '.join(cells[: WIDTH // 2])
    right = ' '.join(cells[WIDTH // 2 :])
    return f'{left}  {right}'.rstrip()


def row_prefixes(branches: str, next_branches: str, width: int) -> tuple[str, str]:
    """Return what is drawn before the first line of a wrapped row, and before its further lines.

    The vertical lines that lead to the next row pass by those further lines. In a deep tree, both prefixes are cut on
    the left, so that they take only two thirds of the terminal's width.
    """
    length = len(branches) + len(INDENT)
    continuation = next_branches.replace(BRANCH, '|').ljust(length)[:length]
    excess = len(branches) - width * 2 // 3
    if excess > 0:
        return '…' + branches[excess:], '…' + continuation[excess:]
    return branches, continuation


class Text:
    """The Form for text. On a terminal, it fits the lines to the width."""

    def __init__(self, is_full: bool) -> None:
        self._limit = None if is_full else BYTE_LIMIT
        self._has_colours = terminal.has_colours()
        self._width = terminal.width()  # None for a pipe or a file
        self._separator = ''
        self._has_cut_description = False

    def _styled(self, text: str, style: str) -> str:
        if self._has_colours and style and text:
            return f'\x1b[{STYLES[style]}m{text}\x1b[0m'
        return text

    def _fitted(self, text: str, style: str = '', indent: str = INDENT) -> str:
        """Return a styled line, which is wrapped if the terminal is too narrow for it."""
        return '\n'.join(self._styled(line, style) for line in terminal.wrapped(text, self._width, indent))

    def _block(self, lines: list[str]) -> str:
        """Join lines. Every block but the first begins with an empty line."""
        text = self._separator + ''.join(f'{line}\n' for line in lines)
        self._separator = '\n'
        return text

    def paragraph(self, *parts: str) -> str:
        text = ''.join(parts)
        if self._width:
            lines = list(terminal.wrapped(text.replace('\n', ' '), min(self._width, PARAGRAPH_WIDTH)))
        else:
            lines = textwrap.wrap(text, PARAGRAPH_WIDTH, break_on_hyphens=False)
        return self._block(lines)

    def title(self, text: str) -> str:
        return self._block([self._fitted(text, 'heading')])

    heading = title

    def facts(self, values: dict[str, str]) -> str:
        rows = [[name, value] for name, value in values.items() if value]
        lines = []
        for (_, value), row_lines in zip(rows, tables.lines_by_row(rows, None), strict=True):
            for line in row_lines:
                value_column = len(line) - len(value)  # a long value continues there
                lines.append(self._fitted(line, indent=' ' * value_column))
        return self._block(lines)

    def table(self, rows: list[list[str]], is_last_copied: bool = False) -> str:
        title_lines, *body = tables.lines_by_row(rows, self._width, is_last_copied=is_last_copied)
        lines = [self._styled(line, 'heading') for line in title_lines]
        for row, row_lines in zip(rows[1:], body, strict=True):
            style = 'dim' if isinstance(row[0], Absent) else ''
            lines += [self._styled(line, style) for line in row_lines]
        return self._block(lines)

    def _hex_dump(self, message: Message) -> Iterator[str]:
        margin = ' ' * (message.digits + 2)
        columns = spaced([f'{column:2X}' for column in range(WIDTH)])
        yield self._styled(margin + columns, 'dim')
        for line in message.byte_lines(self._limit):
            if isinstance(line, str):
                yield self._fitted(line, 'dim')
                continue
            faulty = [column for column in range(WIDTH) if line.offset + column in message.faults]
            cells = []
            for column, text in enumerate(line.cells):
                style = 'fault' if column in faulty else line.parts[column]
                cells.append(self._styled(text, style))
            offset = self._styled(f'{line.offset:0{message.digits}x}', 'dim')
            yield f'{offset}  {spaced(cells)}'.rstrip()
            if faulty:
                marks = spaced(['^^' if column in faulty else '  ' for column in range(WIDTH)])
                yield margin + self._styled(marks, 'error')
        if self._has_colours:
            yield from self._legend(message.legend(), margin)

    def _legend(self, parts: list[str], margin: str) -> Iterator[str]:
        """Yield the names of the parts in their colours, in two lines if one would be too wide."""
        lines = [parts]
        unstyled = margin + '  '.join(PARTS[part] for part in parts)
        if self._width and len(unstyled) > self._width:
            middle = len(parts) // 2
            lines = [parts[:middle], parts[middle:]]
        for line in lines:
            yield margin + '  '.join(self._styled(PARTS[part], part) for part in line)

    def _cut_description(self, description: str, room: int) -> str:
        """Return as much of a description as fits into `room` columns."""
        if not description or terminal.columns_of(description) <= room:
            return description
        self._has_cut_description = True
        return terminal.shortened(description, room) if room >= MIN_DESCRIPTION else ''

    def _styled_label(self, row: Row, lines: list[str]) -> list[str]:
        """Colour the lines of a label, and remove their indent. Of a field's label, only the name is coloured."""
        severity = row.get('severity', '')
        first = lines[0]
        if severity:
            styled = [self._styled(first, severity)]
        else:
            name_end = len(row['name'])
            styled = [self._styled(first[:name_end], row['part']) + first[name_end:]]
        for line in lines[1:]:
            styled.append(self._styled(line.removeprefix(INDENT), severity))
        return styled

    def _row(self, branches: str, row: Row, next_branches: str) -> Iterator[str]:
        """Yield the lines of a row: its label, and then its position and description on the label's last line."""
        label = label_of(row)
        position = position_of(row)
        description = '' if 'severity' in row else row.get('description', '')
        lines = [label]
        prefix = continuation = branches
        if self._width:
            prefix, continuation = row_prefixes(branches, next_branches, self._width)
            room = self._width - len(prefix)
            lines = list(terminal.wrapped(label, room, INDENT))
            if terminal.columns_of(f'{lines[-1]} {position}'.rstrip()) > room:
                lines.append(INDENT)  # the position gets a line of its own
            used = terminal.columns_of(f'{lines[-1]} {position} ')
            description = self._cut_description(description, room - used)

        texts = self._styled_label(row, lines)
        last_line = [texts[-1], position, self._styled(description, 'dim')]
        texts[-1] = ' '.join(filter(None, last_line))
        for text in texts:
            yield self._styled(prefix, 'dim') + text + '\n'
            prefix = continuation

    def message(self, message: Message) -> Iterator[str]:
        origin = [self._fitted(line) for line in message.origin.splitlines()]
        yield self._block([*origin, self._fitted(message.heading, 'heading'), ''])
        for line in self._hex_dump(message):
            yield f'{line}\n'
        yield self._block([self._fitted(message.root, 'heading')])
        sentinel: tuple[str, Row] = '', {}  # gives the last row a successor
        tree = itertools.chain(message.rows.tree(), [sentinel])
        for (branches, row), (next_branches, _) in itertools.pairwise(tree):
            yield from self._row(branches, row, next_branches)
        yield from map(self.paragraph, message.notes)

    def end(self) -> str:
        return self.paragraph(CUT_DESCRIPTIONS) if self._has_cut_description else ''
