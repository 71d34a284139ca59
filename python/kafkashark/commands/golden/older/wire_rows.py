"""Reduces a text that was written with kafka.wire_tree to what no release words differently.

A row loses its summary, and the name or the unit of its number.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from collections.abc import Iterable, Iterator

from .. import labels, stable, tree, wording
from ..pdml import PLACE
from ..tree import Field
from . import indentation

# A row has a name, a type, a value and a place, as in `Acks int16 = -1 (ALL) [0x0010, 2B]`.
ROW_VALUE = re.compile(
    r'^(?P<start>[^"=]+ = )'
    rf'(?P<value>{labels.UUID.pattern}|0x[0-9a-f]+|-?\d[-+.e\d]*|null)'
    r'( [^"=]*?)?'  # the name or the unit of the value
    rf'(?={PLACE}| \(\w+,? len)'
)
ROW_SUMMARY = re.compile(rf'^(?P<row>[^"=]+ = struct{PLACE}) .*')
# The plain and the stable text put a row and those below it on one line, if that is short: `PARENT: CHILD, CHILD`.
JOINED_ROWS = re.compile(rf'(?P<parent>(?:(?!: ).)*{PLACE}(?:(?!: ).)*): (?P<children>.*{PLACE}.*)')
ROW_SEPARATOR = re.compile(r', (?=\w+(?:\[\d+\])?(?: \S+ = |: ))')  # a comma before the name of a row
LONG_TEXT = re.compile(rf'^(?P<start>[^"=]+ bytes = )(?P<text>(?P<beginning>".{{24}}).*?)(?={PLACE})')
MESSAGE = re.compile(r'.*: (?P<api>\w+) (?:Request|Response)')
CUT_END = '"...'


def bare_value(row: re.Match[str]) -> str:
    """Return a match of ROW_VALUE without the name or the unit, and a float with the digits that Wireshark shows."""
    value = row['value']
    if row['start'].endswith(' float64 = ') and labels.FLOAT.fullmatch(value):
        value = f'{float(value):.{wording.FLOAT_DIGITS}g}'
    return row['start'] + value


def parsed(lines: list[str]) -> list[Field]:
    """Return the trees of some lines. Each whole row is the label of a Field."""
    return [Field(row.lstrip(' '), '', tuple(parsed(below))) for row, *below in indentation.items(lines)]


def merged(text: Iterable[str]) -> Iterator[str]:
    """Unite the structs of a stable text that only their summaries have kept apart."""
    last_title = ''

    def title_at(line: str) -> str:
        nonlocal last_title
        if not line.startswith(' '):
            last_title = line
        return last_title

    for title, lines in itertools.groupby(text, title_at):
        message = MESSAGE.fullmatch(title)
        if message and stable.is_routine(message['api']):
            for field in stable.merged(parsed(list(lines))):
                yield from tree.lines(field)
        else:
            yield from lines


def one_row_per_line(text: Iterable[str]) -> Iterator[str]:
    for line in text:
        if joined := JOINED_ROWS.fullmatch(line):
            yield joined['parent']
            indent = line.removesuffix(line.lstrip(' ')) + tree.INDENT
            for row in ROW_SEPARATOR.split(joined['children']):
                yield indent + row
        else:
            yield line


class WireRows:
    """Rewrites texts with one row on each line, as --exact has them. Call it for the stored text first."""

    def __init__(self) -> None:
        # What is left of the keys and values that were cut, by their first characters
        self._cut_texts: dict[str, set[str]] = collections.defaultdict(set)

    def _cut_as_stored(self, row: re.Match[str]) -> str:
        """Cut a long key or value where the stored text does, because earlier releases showed less of it."""
        text = row['text']
        known = self._cut_texts[row['beginning']]
        if text.endswith(CUT_END):
            known.add(text.removesuffix(CUT_END))
            return row[0]
        cuts = [part + CUT_END for part in known if text.startswith(part) and text != part + '"']
        return row['start'] + max(cuts, key=len, default=text)

    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        for row in text:
            row = ROW_SUMMARY.sub(r'\g<row>', row)
            row = ROW_VALUE.sub(bare_value, row)
            yield LONG_TEXT.sub(self._cut_as_stored, row)


class PlainWireRows(WireRows):
    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        return super().__call__(one_row_per_line(text))


class StableWireRows(PlainWireRows):
    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        return merged(super().__call__(text))
