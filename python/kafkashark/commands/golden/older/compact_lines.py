"""Unfolds a text of --exact that was written with kafka.compact_tree, so that it can be compared by its fields.

Each value gets a line of its own, and a number has the same wording in both texts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import itertools
import re
from collections.abc import Callable, Iterable, Iterator

from .. import labels, tree, wording
from ..inspection import Inspection
from ..parsing import depth_of

# The name of a field with its colon, such as `Topics[0]: `. That of a computed field begins with a bracket.
NAME = r'\[?[A-Za-z_][\w .]*(?:\[\d+\])?:(?: |$)'
# A name that another one follows directly is that of a struct.
STRUCT = re.compile(rf'([A-Za-z_][\w .]*(?:\[\d+\])?): (?={NAME})')
FIELD = re.compile(
    r'(?:key|value): ".*'  # a record's key or value takes the rest of the line
    rf'|{NAME}'
    r'(?:\((?:[^()]|\([^()]*\))*\)|.)*?'  # any other value, in which parentheses are skipped as a whole,
    rf'(?=, {NAME}|$)'  # ends before the next name
)
# What the compact tree has moved to the end of a line, in some release
LATE = re.compile(rf'[^:]*: (""|NONE \(0\)|null|.* \(null\)|(.*\()?{labels.UUID.pattern}.*)')
ZERO_UUID = re.compile(r'[^:]*: (.*\()?0{8}(-0{4}){3}-0{12}.*')  # which it leaves out
ELEMENT_SEPARATOR = re.compile(r', (?!\d{4} \d\d:)')  # but not the comma of a date


@dataclasses.dataclass(slots=True)
class Line:
    depth: int
    label: str
    is_value: bool = False


def split(label: str, depth: int) -> Iterator[Line]:
    """Yield the structs and the fields that share a line."""
    is_computed = label.startswith('[') and label.endswith(']')
    rest = label[1:-1] if is_computed else label
    form = '[{}]' if is_computed else '{}'
    while rest:
        if struct := STRUCT.match(rest):
            yield Line(depth, form.format(struct[1]))
            depth += 1
            rest = rest[struct.end() :]
        elif field := FIELD.match(rest):
            yield Line(depth, form.format(field[0]), is_value=True)
            rest = rest[field.end() :].removeprefix(', ')
        else:
            yield Line(depth, form.format(rest))
            return


def unfolded(text: Iterable[str]) -> Iterator[Line]:
    """Split each line that has no others below it. The label of any other line is only a summary."""
    for line, following in itertools.pairwise(itertools.chain(text, [''])):
        depth = depth_of(line)
        label = line[depth * len(tree.INDENT) :]
        if depth == 0 or depth_of(following) > depth:
            yield Line(depth, label)
        else:
            yield from split(label, depth)


def late_fields_last(label: str) -> str:
    """Return a key that sorts the LATE fields to the end, by their names, and keeps the order of the others."""
    return label.partition(':')[0] if LATE.fullmatch(label) else ''


class CompactLines:
    """Rewrites the stored text, and then the new one. `inspect` is only called for a value with two wordings."""

    def __init__(self, inspect: Callable[[], Inspection]) -> None:
        self._inspect = inspect
        # The first wording of each number of each field, as in {('Acks', -1): 'ALL (-1)'}
        self._wordings: dict[object, str] = {}

    def _in_first_wording(self, name: str, value: str) -> str:
        """Return a number as it was worded when this field first had it. A string that looks like one stays."""
        number = wording.quantity(value)
        if number is None:
            return value
        first = self._wordings.setdefault((name, number), value)
        if first == value:
            return value
        strings = self._inspect().number_like_strings
        is_string = f'{name}: {value}' in strings or f'{name}: {first}' in strings
        return value if is_string else first

    def _field(self, label: str) -> str:
        name, separator, value = label.partition(': ')
        if name.startswith('['):
            return label
        if value.startswith('[') and value.endswith(']'):
            elements = ELEMENT_SEPARATOR.split(value[1:-1])
            reworded = ', '.join(self._in_first_wording(name, element) for element in elements)
            return f'{name}: [{reworded}]'
        return name + separator + self._in_first_wording(name, value)

    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        for (depth, is_value), run in itertools.groupby(unfolded(text), lambda line: (line.depth, line.is_value)):
            lines = [line.label for line in run]
            if is_value:
                lines = [self._field(label) for label in lines if not ZERO_UUID.fullmatch(label)]
                lines.sort(key=late_fields_last)
            yield from (tree.INDENT * depth + label for label in lines)
