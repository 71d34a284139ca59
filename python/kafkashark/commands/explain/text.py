"""Writes what `kafkashark explain` shows as text, with colours on a terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import textwrap
from collections.abc import Iterator

from kafkashark.base import terminal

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


def spaced(cells: list[str]) -> str:
    return f'{" ".join(cells[: WIDTH // 2])}  {" ".join(cells[WIDTH // 2 :])}'.rstrip()


class Text:
    def __init__(self, is_full: bool) -> None:
        self._limit = None if is_full else BYTE_LIMIT
        self._has_colours = terminal.has_colours()
        self._width = terminal.width()
        self._separator = ''

    def _styled(self, text: str, style: str) -> str:
        return f'\x1b[{STYLES[style]}m{text}\x1b[0m' if self._has_colours and text else text

    def _block(self, lines: list[str]) -> str:
        separator, self._separator = self._separator, '\n'
        return separator + ''.join(f'{line}\n' for line in lines)

    def paragraph(self, *parts: str) -> str:
        return self._block(self._wrapped(''.join(parts)))

    def _wrapped(self, text: str) -> list[str]:
        return textwrap.wrap(text, min(self._width or PARAGRAPH_WIDTH, PARAGRAPH_WIDTH), break_on_hyphens=False)

    def title(self, text: str) -> str:
        return self._block([self._styled(text, 'heading')])

    heading = title

    def table(self, rows: list[list[str]], has_head: bool = False) -> str:
        """If the terminal is too narrow, the last cell of each row gets a line of its own."""
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        is_folded = has_head and self._width and sum(widths) + 2 * (len(widths) - 1) > self._width
        lines = []
        for number, row in enumerate(rows):
            style = 'heading' if has_head and not number else 'dim' if isinstance(row[0], Absent) else ''
            cells = list(map(str.ljust, row, widths))
            indent = ' ' * (len(row[0]) - len(row[0].lstrip()) + 4)
            for line in ['  '.join(cells[:-1]), indent + row[-1]] if is_folded else ['  '.join(cells)]:
                lines += [self._styled(line.rstrip(), style) if style else line.rstrip()] * bool(line.strip())
        return self._block(lines)

    def _bytes(self, message: Message) -> Iterator[str]:
        margin, faults = ' ' * (message.digits + 2), message.faults
        yield self._styled(margin + spaced([f'{column:2X}' for column in range(WIDTH)]), 'dim')
        for line in message.byte_lines(self._limit):
            if isinstance(line, str):
                yield self._styled(line, 'dim')
                continue
            cells = [
                self._styled(text, 'fault' if at in faults else part)
                for at, (text, part) in enumerate(line.cells, line.offset)
            ]
            yield f'{self._styled(f"{line.offset:0{message.digits}x}", "dim")}  {spaced(cells)}'.rstrip()
            if marks := spaced(['^^' if line.offset + column in faults else '  ' for column in range(WIDTH)]):
                yield margin + self._styled(marks, 'error')
        if self._has_colours:
            yield margin + '  '.join(self._styled(PARTS[part], part) for part in message.legend())

    def _row(self, branches: str, row: Row) -> str:
        label, position = label_of(row), position_of(row)
        if 'severity' in row:
            return self._styled(branches, 'dim') + self._styled(label, row['severity'])
        description = row.get('description', '')
        if self._width:
            room = self._width - terminal.columns_of(f'{branches}{label} {position}'.rstrip()) - 1
            if len(description) > room:
                description = terminal.shortened(description, room) if room >= MIN_DESCRIPTION else ''
        name = label[: len(row['name'])]
        words = self._styled(name, row['part']) + label[len(name) :], position, self._styled(description, 'dim')
        return self._styled(branches, 'dim') + ' '.join(filter(None, words))

    def message(self, message: Message) -> Iterator[str]:
        yield self._block([message.origin] * bool(message.origin) + [self._styled(message.heading, 'heading'), ''])
        yield from (f'{line}\n' for line in self._bytes(message))
        yield self._block([self._styled(message.root, 'heading')])
        for branches, row in message.rows.tree():
            yield self._row(branches, row) + '\n'
        yield from map(self.paragraph, message.notes)

    def end(self) -> str:
        return ''
