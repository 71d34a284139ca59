"""Reads the lines of a plain or stable text as fields again, whether or not a struct has fitted on one line.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .fetches import STARTS, STARTS_OVER
from .tree import INDENT, Field

LABEL = re.compile(r'[A-Za-z_][\w .\[\]]{0,80}: ')
SEPARATOR = re.compile(f', (?={LABEL.pattern})')
# The labels of the fields that are read as lists. A line with one element does not show that it is a list.
LISTS = STARTS, STARTS_OVER, 'PartitionIndexes'
RECORD_OR_HEADER = re.compile(r'(Record|Message|Header)(\[\d+])?', re.I)
# Only these labels separate the fields of a record, because its key or value may contain what looks like any other.
IN_RECORD = re.compile(r', (?=(?:attributes|offsetDelta|magic|timestamp|key|value|headers): )')


class Row(NamedTuple):
    depth: int
    label: str
    value: str = ''


def depth_of(line: str) -> int:
    spaces = len(line) - len(line.lstrip(' '))
    return spaces // len(INDENT)


def rows(lines: Iterable[str]) -> Iterator[Row]:
    """Yield a row for each field. A title is a label without a value."""
    for line in lines:
        depth = depth_of(line)
        label, _, value = line[depth * len(INDENT) :].partition(': ')
        if not depth:
            yield Row(0, line)
        elif not LABEL.match(value):
            yield Row(depth, label, value)
        else:
            yield Row(depth, label)
            separator = IN_RECORD if RECORD_OR_HEADER.fullmatch(label) else SEPARATOR
            yield from (Row(depth + 1, *part.split(': ', 1)) for part in separator.split(value))


def field_of(row: Row, children: list[Field]) -> Field:
    if row.label in LISTS and row.value:
        elements = [Field(row.label, element) for element in row.value.split(', ')]
        return Field(row.label, '', (*children, *elements))
    return Field(row.label, row.value, tuple(children))


class OpenField(NamedTuple):
    """A field whose children are still being read."""

    row: Row
    children: list[Field]


def messages(lines: Iterable[str]) -> list[Field]:
    """Return the trees of some messages. They have no filter names, and only the lists in LISTS have elements."""
    root = OpenField(Row(-1, ''), [])
    stack = [root]

    def close_fields(depth: int) -> None:
        while stack[-1].row.depth >= depth:
            ended = stack.pop()
            stack[-1].children.append(field_of(ended.row, ended.children))

    for row in rows(lines):
        close_fields(row.depth)
        stack.append(OpenField(row, []))
    close_fields(0)
    return root.children
