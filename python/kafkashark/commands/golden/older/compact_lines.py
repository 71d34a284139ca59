"""Unfolds a text of --exact that was written with kafka.compact_tree, so that it can be compared by its fields.

Each value gets a line of its own, and a number has the same wording in both texts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import itertools
import re
from collections.abc import Callable, Iterable, Iterator

from .. import tree, values
from ..inspection import Inspection
from ..parsing import depth_of
from . import wording

NAME = r'\[?[A-Za-z_][\w .]*(?:\[\d+\])?:(?: |$)'
STRUCT = re.compile(rf'([A-Za-z_][\w .]*(?:\[\d+\])?): (?={NAME})')
# The next name begins a field, unless it is in parentheses. A record's key or value takes the rest of the line.
FIELD = re.compile(rf'(?:key|value): ".*|{NAME}(?:\((?:[^()]|\([^()]*\))*\)|.)*?(?=, {NAME}|$)')
# What the compact tree has moved to the end of a line, in some release
LATE = re.compile(rf'[^:]*: (""|NONE \(0\)|null|.* \(null\)|(.*\()?{values.UUID.pattern}.*)')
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
            depth, rest = depth + 1, rest[struct.end() :]
        elif field := FIELD.match(rest):
            yield Line(depth, form.format(field[0]), is_value=True)
            rest = rest[field.end() :].removeprefix(', ')
        else:
            yield Line(depth, form.format(rest))
            return


def unfolded(text: Iterable[str]) -> Iterator[Line]:
    for line, following in itertools.pairwise(itertools.chain(text, [''])):
        depth = depth_of(line)
        if depth == 0 or depth_of(following) > depth:
            yield Line(depth, line[depth * len(tree.INDENT) :])
        else:
            yield from split(line[depth * len(tree.INDENT) :], depth)


class CompactLines:
    """Rewrites the stored text, and then the new one. `inspect` is only called for a value with two wordings."""

    def __init__(self, inspect: Callable[[], Inspection]) -> None:
        self._inspect = inspect
        self._wordings: dict[object, str] = {}

    def _in_first_wording(self, name: str, value: str) -> str:
        number = wording.quantity(value)
        first = value if number is None else self._wordings.setdefault((name, number), value)
        is_string = first != value and not self._inspect().strings.isdisjoint([f'{name}: {value}', f'{name}: {first}'])
        return value if is_string else first

    def _field(self, label: str) -> str:
        name, separator, value = label.partition(': ')
        if name.startswith('['):
            return label
        if value.startswith('[') and value.endswith(']'):
            elements = (self._in_first_wording(name, one) for one in ELEMENT_SEPARATOR.split(value[1:-1]))
            return f'{name}: [{", ".join(elements)}]'
        return name + separator + self._in_first_wording(name, value)

    def __call__(self, text: Iterable[str]) -> Iterator[str]:
        for (depth, is_value), run in itertools.groupby(unfolded(text), lambda line: (line.depth, line.is_value)):
            labels = [line.label for line in run]
            if is_value:
                labels = [self._field(label) for label in labels if not ZERO_UUID.fullmatch(label)]
                labels.sort(key=lambda label: label.partition(':')[0] if LATE.fullmatch(label) else '')
            yield from (tree.INDENT * depth + label for label in labels)
