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
LISTS = STARTS, STARTS_OVER, 'PartitionIndexes'  # a line does not show whether it is a list of one element
RECORD_OR_HEADER = re.compile(r'(Record|Message|Header)(\[\d+])?', re.I)
# A key or value may contain text that looks like any other label.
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


def messages(lines: Iterable[str]) -> list[Field]:
    """Return the trees of some messages. They have no filter names, and only the lists in LISTS have elements."""
    path: list[tuple[Row, list[Field]]] = [(Row(-1, ''), [])]
    for row in *rows(lines), Row(0, ''):
        while path[-1][0].depth >= row.depth:
            ended, children = path.pop()
            if ended.label in LISTS and ended.value:
                children += [Field(ended.label, element) for element in ended.value.split(', ')]
                ended = ended._replace(value='')
            path[-1][1].append(Field(ended.label, ended.value, tuple(children)))
        path.append((row, []))
    return path[0][1]
