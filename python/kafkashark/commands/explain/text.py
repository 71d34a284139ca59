"""Writes what `kafkashark explain` shows as text, with colours on a terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import textwrap
from collections.abc import Iterator

from kafkashark.base import tables, terminal

from .layout import PARTS, WIDTH, Absent, Message, label_of, position_of
from .rows import Row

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
BYTE_LIMIT = 1024
MIN_DESCRIPTION = 12  # columns; less of a description would say nothing
PARAGRAPH_WIDTH = 100
CUT_DESCRIPTIONS = 'Descriptions are cut or left out to fit the terminal; a pipe gets them in full.'


def spaced(cells: list[str]) -> str:
    return f'{" ".join(cells[: WIDTH // 2])}  {" ".join(cells[WIDTH // 2 :])}'.rstrip()


class Text:
    def __init__(self, is_full: bool) -> None:
        self._limit = None if is_full else BYTE_LIMIT
        self._has_colours = terminal.has_colours()
        self._width = terminal.width()
        self._separator = ''
        self._has_cut = False

    def _styled(self, text: str, style: str) -> str:
        return f'\x1b[{STYLES[style]}m{text}\x1b[0m' if self._has_colours and style and text else text

    def _fitted(self, text: str, style: str = '', indent: str = '  ') -> str:
        return '\n'.join(self._styled(line, style) for line in terminal.wrapped(text, self._width, indent))

    def _block(self, lines: list[str]) -> str:
        separator, self._separator = self._separator, '\n'
        return separator + ''.join(f'{line}\n' for line in lines)

    def paragraph(self, *parts: str) -> str:
        return self._block(self._wrapped(''.join(parts)))

    def _wrapped(self, text: str) -> list[str]:
        if self._width:
            return list(terminal.wrapped(text.replace('\n', ' '), min(self._width, PARAGRAPH_WIDTH)))
        return textwrap.wrap(text, PARAGRAPH_WIDTH, break_on_hyphens=False)

    def title(self, text: str) -> str:
        return self._block([self._fitted(text, 'heading')])

    heading = title

    def table(self, rows: list[list[str]], has_head: bool = False) -> str:
        """A table without a head has names and values, and a long value continues in its column."""
        lines: list[str] = []
        by_row = tables.lines_by_row(rows, self._width if has_head else None, is_last_copied=rows[0][-1] == 'Filter')
        for row, own in zip(rows, by_row, strict=True):
            style = 'heading' if has_head and row is rows[0] else 'dim' if isinstance(row[0], Absent) else ''
            for line in own:
                indent = ' ' * (len(line) - len(row[-1]))
                lines.append(self._styled(line, style) if has_head else self._fitted(line, style, indent))
        return self._block(lines)

    def _bytes(self, message: Message) -> Iterator[str]:
        margin, faults = ' ' * (message.digits + 2), message.faults
        yield self._styled(margin + spaced([f'{column:2X}' for column in range(WIDTH)]), 'dim')
        for line in message.byte_lines(self._limit):
            if isinstance(line, str):
                yield self._fitted(line, 'dim')
                continue
            cells = [
                self._styled(text, 'fault' if at in faults else part)
                for at, (text, part) in enumerate(line.cells, line.offset)
            ]
            yield f'{self._styled(f"{line.offset:0{message.digits}x}", "dim")}  {spaced(cells)}'.rstrip()
            if marks := spaced(['^^' if line.offset + column in faults else '  ' for column in range(WIDTH)]):
                yield margin + self._styled(marks, 'error')
        if self._has_colours:
            yield from self._legend(message.legend(), margin)

    def _legend(self, parts: list[str], margin: str) -> Iterator[str]:
        is_wide = self._width and len(margin + '  '.join(PARTS[part] for part in parts)) > self._width
        for line in (parts[: len(parts) // 2], parts[len(parts) // 2 :]) if is_wide else [parts]:
            yield margin + '  '.join(self._styled(PARTS[part], part) for part in line)

    def _row(self, branches: str, row: Row, below: str) -> Iterator[str]:
        """`below` has the branches of the next row, which pass by the further lines of this one."""
        label, position = label_of(row), position_of(row)
        description = '' if 'severity' in row else row.get('description', '')
        lines = [label]
        if self._width:
            below = below.replace('+--', '|  ').ljust(len(branches) + 2)[: len(branches) + 2]
            if (excess := len(branches) - self._width * 2 // 3) > 0:
                branches, below = '…' + branches[excess:], '…' + below[excess:]
            room = self._width - len(branches)
            lines = list(terminal.wrapped(label, room, '  '))
            if terminal.columns_of(f'{lines[-1]} {position}'.rstrip()) > room:
                lines.append('  ')
            room -= terminal.columns_of(f'{lines[-1]} {position} ')
            if description and terminal.columns_of(description) > room:
                self._has_cut = True
                description = terminal.shortened(description, room) if room >= MIN_DESCRIPTION else ''
        for number, line in enumerate(lines):
            if number or 'severity' in row:
                text = self._styled(line[2:] if number else line, row.get('severity', ''))
            else:
                text = self._styled(line[: len(row['name'])], row['part']) + line[len(row['name']) :]
            if number == len(lines) - 1:
                text = ' '.join(filter(None, [text, position, self._styled(description, 'dim')]))
            yield f'{self._styled(below if number else branches, "dim")}{text}\n'

    def message(self, message: Message) -> Iterator[str]:
        yield self._block(
            [*map(self._fitted, message.origin.splitlines()), self._fitted(message.heading, 'heading'), '']
        )
        yield from (f'{line}\n' for line in self._bytes(message))
        yield self._block([self._fitted(message.root, 'heading')])
        end: tuple[str, Row] = '', {}
        for (branches, row), (below, _) in itertools.pairwise(itertools.chain(message.rows.tree(), [end])):
            yield from self._row(branches, row, below)
        yield from map(self.paragraph, message.notes)

    def end(self) -> str:
        return self.paragraph(CUT_DESCRIPTIONS) if self._has_cut else ''
