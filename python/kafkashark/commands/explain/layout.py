"""Arranges a message from `tshark -z kafka,wire` for both forms of output: a heading, a hex dump, and a tree of rows.

A row is one item of Wireshark's packet details. A row with a `severity` is an expert info. Each byte belongs to a
part of the message, such as its header, and the part decides the byte's color.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from kafkashark.base.program import counted
from kafkashark.base.wire_text import printable

from .rows import Row, Rows

WIDTH = 16  # bytes in a line
AROUND_FAULT = 3  # lines before and after a faulty byte that are shown even if the dump is shortened
MASK = '*'
# The parts, with their names in the legend. 'frame' is the size field of a message, and not a frame of the capture.
PARTS = {
    'frame': 'frame',
    'header': 'header',
    'body': 'body',
    'batch': 'batch',
    'record': 'record',
    'tagged': 'tagged fields',
    'concealed': '** concealed',
    'lost': '?? not captured',
    'undecoded': 'not decoded',
}
PART_NAMES = list(PARTS)
PART_CODES = {part: bytes([index]) for index, part in enumerate(PART_NAMES)}


class ByteLine(NamedTuple):
    """A line of the hex dump."""

    offset: int
    cells: list[str]  # two characters for each byte
    parts: list[str]  # of each byte


class Run:
    """Consecutive captured bytes of a message. A message has several runs if the capture lacks bytes in its middle."""

    def __init__(self, start: int, data: bytes) -> None:
        self.start = start
        self.end = start + len(data)
        self.data = data
        self.parts = bytearray(PART_CODES['undecoded']) * len(data)  # for each byte, an index into PART_NAMES

    def overlap(self, offset: int, size: int) -> tuple[int, int]:
        """Return where a range of the message begins and ends in `data`. Without an overlap, first >= end."""
        first = max(offset - self.start, 0)
        end = min(offset + size, self.end) - self.start
        return first, max(end, 0)


def is_on_wire(row: Row) -> bool:
    """Return whether a row stands for bytes of the message itself."""
    return 'offset' in row and not row.get('decompressed') and 'severity' not in row


def is_fault(row: Row) -> bool:
    return bool(row.get('malformed')) or row.get('severity') in ('warning', 'error')


def label_of(row: Row) -> str:
    """Return the text of a row. That of an expert info begins like "! warning at 0x0012: "."""
    label = printable(row['label'])
    if 'severity' not in row:
        return label
    where = ''
    if 'offset' in row:
        where = f' at 0x{row["offset"]:04x}'
        if row.get('decompressed'):
            where += ' of the decompressed data'
    return f'! {row["severity"]}{where}: {label}'


def position_of(row: Row) -> str:
    """Return a row's offset and size: in brackets if they refer to the message, in parentheses if decompressed."""
    if 'severity' in row:
        return ''
    if 'offset' not in row:
        return '(computed)'
    position = f'0x{row["offset"]:04x}, {row["size"]}B'
    return f'({position})' if row.get('decompressed') else f'[{position}]'


class Message:
    """A message or structure with its bytes and rows.

    `origin` is shown above it, and says where in a capture it is. `notes` are further paragraphs about it.
    """

    def __init__(self, line: dict[str, Any], origin: str = '') -> None:
        self.origin = printable(origin)
        self.notes: list[str] = []
        self.size: int = line['size']
        self.digits = max(4, len(f'{self.size:x}'))  # of an offset in the hex dump
        self.rows = Rows()
        self.top_rows: list[Row] = []
        self.is_compressed = False
        self.faults: set[int] = set()  # the offsets to mark, including `size` if more bytes were expected
        self.runs = [Run(run['offset'], bytes.fromhex(run['hex'])) for run in line['bytes']]
        self.add_rows(line['rows'])

        title = printable(line['title'])
        number = line.get('api_version', line.get('structure_version'))
        version = '' if number is None else f' v{number}'
        self.root = f'{title} message{version} [0x0000, {self.size}B]'  # the first line of the tree
        self.heading = title + version
        if line.get('header_version') is not None:
            self.heading += f', {line["direction"]} header v{line["header_version"]}'
        unit = 'byte' if self.size == 1 else 'bytes'
        self.heading += f', {self.size} {unit} on the wire'

    def add_rows(self, rows: list[Row]) -> None:
        self.rows.extend(rows)
        for row in rows:
            if row['depth'] == 1:
                self.top_rows.append(row)
            if is_on_wire(row):
                self.paint(row['offset'], row['size'], row['part'])
            elif row.get('decompressed'):
                self.is_compressed = True
            elif is_fault(row) and 'offset' in row:
                self.faults.add(min(row['offset'], self.size))

    def paint(self, offset: int, size: int, part: str) -> None:
        """Assign the captured bytes of a range to a part."""
        for run in self.runs:
            first, end = run.overlap(offset, size)
            if first < end:
                run.parts[first:end] = PART_CODES[part] * (end - first)

    def has_part(self, offset: int, size: int, part: str) -> bool:
        """Return whether any captured byte of a range belongs to a part."""
        for run in self.runs:
            first, end = run.overlap(offset, size)
            if run.parts.find(PART_CODES[part], first, end) >= 0:
                return True
        return False

    def spans(self, part: str, offset: int, size: int) -> list[tuple[int, int]]:
        """Return the offset and size of each stretch of captured bytes in a range that belong to a part."""
        stretch = re.compile(re.escape(PART_CODES[part]) + b'+')
        spans = []
        for run in self.runs:
            matches = stretch.finditer(run.parts, *run.overlap(offset, size))
            spans += [(run.start + match.start(), len(match[0])) for match in matches]
        return spans

    def captured(self, offset: int, size: int) -> bytes:
        """Return those bytes of a range that the capture has."""
        pieces = []
        for run in self.runs:
            first, end = run.overlap(offset, size)
            pieces.append(run.data[first:end])
        return b''.join(pieces)

    def _captured_size(self, start: int, end: int) -> int:
        overlaps = (run.overlap(start, end - start) for run in self.runs)
        return sum(stop - first for first, stop in overlaps if first < stop)

    def legend(self) -> list[str]:
        """Return the parts that occur in the message."""
        present = {part for part in PARTS if self.has_part(0, self.size, part)}
        if self._captured_size(0, self.size) < self.size:
            present.add('lost')
        return [part for part in PARTS if part in present]

    def _line(self, offset: int) -> ByteLine:
        count = min(WIDTH, self.size - offset)
        cells = ['??'] * count
        parts = ['lost'] * count
        for run in self.runs:
            first, end = run.overlap(offset, count)
            for index in range(first, end):
                column = run.start + index - offset
                part = PART_NAMES[run.parts[index]]
                parts[column] = part
                cells[column] = 2 * MASK if part == 'concealed' else f'{run.data[index]:02x}'
        return ByteLine(offset, cells, parts)

    def _gap(self, start: int, end: int) -> str:
        """Return the sentence that stands for lines which the dump does not show."""
        size = end - start
        lost = size - self._captured_size(start, end)
        text = f'... {counted(size, "byte")} from 0x{start:04x} to 0x{end - 1:04x}'
        if lost == size:
            return f'{text} were not captured'
        if lost:
            return f'{text} are left out, of which {lost:,} were not captured; --full shows all'
        return f'{text} are left out; --full shows all'

    def _shown_lines(self, limit: int | None) -> list[int]:
        """Return the numbers of the lines that the dump shows, in order."""
        last_offset = max(self.size - 1, *self.faults, 0)
        count = last_offset // WIDTH + 1
        numbers: list[int] = []
        for run in self.runs:
            # The first line after a run is included, to show that the capture lacks its bytes.
            following = (run.end + WIDTH - 1) // WIDTH
            numbers += range(run.start // WIDTH, min(following + 1, count))
        if limit:
            max_lines = limit // WIDTH
            # A shortened dump spends half of the limit on its beginning, and a quarter on its end.
            if len(numbers) > max_lines:
                numbers = numbers[: max_lines // 2] + numbers[-max_lines // 4 :]
        for fault in self.faults:
            number = fault // WIDTH
            numbers += range(max(number - AROUND_FAULT, 0), min(number + AROUND_FAULT + 1, count))
        return sorted(set(numbers))

    def byte_lines(self, limit: int | None) -> Iterator[ByteLine | str]:
        """Yield the lines to show, and a sentence for each gap. Beyond `limit` captured bytes, the middle is cut."""
        end = 0
        for number in self._shown_lines(limit):
            offset = number * WIDTH
            if offset > end:
                yield self._gap(end, offset)
            yield self._line(offset)
            end = offset + WIDTH
        if end < self.size:
            yield self._gap(end, self.size)
