"""A line of `tshark -z kafka,wire` as what text and page both show: a heading, lines of bytes, and a tree.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple, Protocol

from kafkashark.base.program import counted
from kafkashark.base.wire_text import printable

from .rows import Row, Rows

WIDTH = 16  # bytes in a line
AROUND_FAULT = 3  # lines that stay on either side
MASK = '*'
# What a byte can be, with its name in the legend
PARTS = {
    'undecoded': 'not decoded',
    'frame': 'frame',
    'header': 'header',
    'body': 'body',
    'batch': 'batch',
    'record': 'record',
    'tagged': 'tagged fields',
    'concealed': '** concealed',
    'lost': '?? not captured',
}
PART_NAMES = list(PARTS)


class ByteLine(NamedTuple):
    offset: int
    cells: list[tuple[str, str]]  # two characters, and the part


def is_on_wire(row: Row) -> bool:
    """Return whether a row stands for bytes of the message itself."""
    return 'offset' in row and not row.get('decompressed') and 'severity' not in row


def is_fault(row: Row) -> bool:
    return bool(row.get('malformed')) or row.get('severity') in ('warning', 'error')


def label_of(row: Row) -> str:
    if 'severity' not in row:
        return printable(row['label'])
    where = f' at 0x{row["offset"]:04x}' if 'offset' in row else ''
    where += ' of the decompressed data' * bool(where and row.get('decompressed'))
    return f'! {row["severity"]}{where}: {printable(row["label"])}'


def position_of(row: Row) -> str:
    if 'severity' in row:
        return ''
    if 'offset' not in row:
        return '(computed)'
    position = f'0x{row["offset"]:04x}, {row["size"]}B'
    return f'({position})' if row.get('decompressed') else f'[{position}]'


class Message:
    """`origin` says where in a capture the message is, and `notes` what the reader should know about it."""

    def __init__(self, line: dict[str, Any], origin: str = '') -> None:
        self.origin = printable(origin)
        self.notes: list[str] = []
        self.size: int = line['size']
        self.rows = Rows()
        self.top_rows: list[Row] = []
        self.is_compressed = False
        self.faults: set[int] = set()  # the offsets to mark, with the end of the message if more was expected there
        # Each run of captured bytes has its offset, its bytes, and for each byte an index into PART_NAMES.
        self.runs = [
            (run['offset'], bytes.fromhex(run['hex']), bytearray(len(run['hex']) // 2)) for run in line['bytes']
        ]
        self.add_rows(line['rows'])
        title, header = printable(line['title']), line.get('header_version')
        number = line.get('api_version', line.get('structure_version'))
        version = '' if number is None else f' v{number}'
        header_text = '' if header is None else f', {line["direction"]} header v{header}'
        self.heading = f'{title}{version}{header_text}, {counted(self.size, "byte").replace(",", "")} on the wire'
        self.root = f'{title} message{version} [0x0000, {self.size}B]'
        self.digits = max(4, len(f'{self.size:x}'))

    def add_rows(self, rows: list[Row]) -> None:
        self.rows.extend(rows)
        self.top_rows += (row for row in rows if row['depth'] == 1)
        for row in rows:
            if is_on_wire(row):
                self.paint(row['offset'], row['size'], row['part'])
            elif row.get('decompressed'):
                self.is_compressed = True
            elif is_fault(row) and 'offset' in row:
                self.faults.add(min(row['offset'], self.size))

    def paint(self, offset: int, size: int, part: str) -> None:
        for start, _, parts in self.runs:
            first, end = max(offset - start, 0), min(offset + size - start, len(parts))
            if first < end:
                parts[first:end] = bytes([PART_NAMES.index(part)]) * (end - first)

    def has_part(self, offset: int, size: int, part: str) -> bool:
        code = PART_NAMES.index(part)
        return any(
            parts.find(code, max(offset - start, 0), max(offset + size - start, 0)) >= 0
            for start, _, parts in self.runs
        )

    def spans(self, part: str) -> list[tuple[int, int]]:
        """Return the offset and size of each stretch of captured bytes that belong to a part."""
        stretch = re.compile(re.escape(bytes([PART_NAMES.index(part)])) + b'+')
        return [(start + one.start(), len(one[0])) for start, _, parts in self.runs for one in stretch.finditer(parts)]

    def captured(self, offset: int, size: int) -> bytes:
        return b''.join(data[max(offset - start, 0) : max(offset + size - start, 0)] for start, data, _ in self.runs)

    def legend(self) -> list[str]:
        """Return the parts that the bytes have."""
        is_lost = sum(len(data) for _, data, _ in self.runs) < self.size
        order = [*PART_NAMES[1:], PART_NAMES[0]]
        return [part for part in order if self.has_part(0, self.size, part) or part == 'lost' and is_lost]

    def _line(self, offset: int) -> ByteLine:
        cells = [('??', 'lost')] * min(WIDTH, self.size - offset)
        for start, data, parts in self.runs:
            for at in range(max(offset, start), min(offset + len(cells), start + len(data))):
                part = PART_NAMES[parts[at - start]]
                cells[at - offset] = 2 * MASK if part == 'concealed' else f'{data[at - start]:02x}', part
        return ByteLine(offset, cells)

    def _gap(self, start: int, end: int) -> str:
        captured = sum(max(min(end, first + len(data)) - max(start, first), 0) for first, data, _ in self.runs)
        text = f'... {counted(end - start, "byte")} from 0x{start:04x} to 0x{end - 1:04x}'
        if not captured:
            return f'{text} were not captured'
        lost = f', of which {end - start - captured:,} were not captured' * (captured < end - start)
        return f'{text} are left out{lost}; --full shows all'

    def byte_lines(self, limit: int | None) -> Iterator[ByteLine | str]:
        """Yield the lines to show, and a sentence for each gap. Beyond `limit` captured bytes, the middle is cut."""
        count = max(self.size - 1, *self.faults, 0) // WIDTH + 1
        numbers = [
            number
            for start, data, _ in self.runs
            for number in range(start // WIDTH, min((start + len(data) + WIDTH - 1) // WIDTH + 1, count))
        ]
        if limit and len(numbers) > limit // WIDTH:
            numbers = numbers[: limit // WIDTH // 2] + numbers[-limit // WIDTH // 4 :]
        for fault in self.faults:
            numbers += range(max(fault // WIDTH - AROUND_FAULT, 0), min(fault // WIDTH + AROUND_FAULT + 1, count))
        end = 0
        for offset in sorted({number * WIDTH for number in numbers}):
            if offset > end:
                yield self._gap(end, offset)
            yield self._line(offset)
            end = offset + WIDTH
        if end < self.size:
            yield self._gap(end, self.size)


class Link(str):
    """Text that is a link in a site."""

    target: str

    def __new__(cls, text: str, target: str) -> 'Link':
        link = super().__new__(cls, text)
        link.target = target
        return link


class Anchor(str):
    """A cell that a link can lead to, by its text."""


def anchor(heading: str) -> str:
    return re.sub(r'\W+', '-', heading.lower())


class Absent(str):
    """A cell about a field that the version does not have."""


class Form(Protocol):
    """Text or a page. Each method returns or yields a part of the output; title() comes first, but text needs none."""

    def title(self, text: str) -> str: ...
    def heading(self, text: str) -> str: ...
    def paragraph(self, *parts: str) -> str: ...
    def table(self, rows: list[list[str]], has_head: bool = False) -> str: ...
    def message(self, message: Message) -> Iterator[str]: ...
    def end(self) -> str: ...
