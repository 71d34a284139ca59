"""Reduces a text that was written with kafka.wire_tree to what no release words differently.

A row loses its summary, and the name or the unit of its number.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from collections.abc import Iterable, Iterator

from . import formats, stable, tree, values, wording
from .tree import Field

PLACE = r' [\[(]0x[0-9a-f]+, \d+B[\])]'  # in parentheses if it is in decompressed bytes
ROW_VALUE = re.compile(
    rf'^([^"=]+ = )({values.UUID.pattern}|0x[0-9a-f]+|-?\d[-+.e\d]*|null)( [^"=]*?)?(?={PLACE}| \(\w+,? len)'
)
ROW_SUMMARY = re.compile(rf'^([^"=]+ = struct{PLACE}) .*')
# The plain and the stable text put a row and those below it on one line, if that is short.
ROWS = re.compile(rf'((?:(?!: ).)*{PLACE}(?:(?!: ).)*): (.*{PLACE}.*)')
ROW_SEPARATOR = re.compile(r', (?=\w+(?:\[\d+\])?(?: \S+ = |: ))')
LONG_TEXT = re.compile(rf'^([^"=]+ bytes = )(".{{24}})(.*?)(?={PLACE})')
CUT_END = '"...'
MESSAGE = re.compile(r'.*: (\w+) (?:Request|Response)')


def bare_value(row: re.Match[str]) -> str:
    is_float = row[1].endswith(' float64 = ') and values.FLOAT.fullmatch(row[2])
    return row[1] + (f'{float(row[2]):.{wording.FLOAT_DIGITS}g}' if is_float else row[2])


def parsed(lines: list[str]) -> Field:
    return Field(lines[0].lstrip(' '), '', tuple(map(parsed, formats.items(lines[1:]))))


def merged(text: Iterable[str]) -> Iterator[str]:
    """Unite the structs of a stable text that only their summaries have kept apart."""
    title = ''

    def title_at(line: str) -> str:
        nonlocal title
        title = title if line.startswith(' ') else line
        return title

    for key, lines in itertools.groupby(text, title_at):
        if (message := MESSAGE.fullmatch(key)) and stable.is_routine(message[1]):
            for field in stable.merged(map(parsed, formats.items(list(lines)))):
                yield from tree.lines(field)
        else:
            yield from lines


class WireRows:
    """Rewrites the stored text, and then the new one."""

    def __init__(self, kind: str) -> None:
        self._kind = kind
        self._cut_texts: dict[str, set[str]] = collections.defaultdict(set)  # by their first characters

    def _cut_as_stored(self, row: re.Match[str]) -> str:
        """Earlier releases showed less of a long key or value."""
        text, known = row[2] + row[3], self._cut_texts[row[2]]
        if text.endswith(CUT_END):
            known.add(text)
            return row[0]
        starts = (one.removesuffix(CUT_END) for one in known)
        cuts = (start + CUT_END for start in starts if text.startswith(start) and text != start + '"')
        return row[1] + max(cuts, key=len, default=text)

    def _rows(self, text: Iterable[str]) -> Iterator[str]:
        for line in text:
            rows = [line]
            if self._kind != '--exact' and (joined := ROWS.fullmatch(line)):
                indent = line.removesuffix(line.lstrip(' ')) + tree.INDENT
                rows = [joined[1], *(indent + row for row in ROW_SEPARATOR.split(joined[2]))]
            for row in rows:
                yield LONG_TEXT.sub(self._cut_as_stored, ROW_VALUE.sub(bare_value, ROW_SUMMARY.sub(r'\1', row)))

    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        return merged(self._rows(text)) if self._kind.startswith('--stable') else self._rows(text)
