"""Replaces the members of a record's key or value that paths name, for `golden --ignore`.

A path is like order.items.price. It passes through every element of an array, unless it has an index: items[0].price.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import json
import re
from collections.abc import Callable, Iterable

from kafkashark.concealing.secret_apis import MASK

from . import item_text, tree, varying
from .tree import Field

JSON_TOKEN = re.compile(r'"[^"\\]*(?:\\.[^"\\]*)*"|[^\s"{}\[\],:]+|[{}\[\]]')
ESCAPE = re.compile(r'\\(.)')
UNESCAPED = {'n': '\n', 'r': '\r', 't': '\t', '\\': '\\'}
SUBSCRIPT = re.compile(r'\[(?:(\d+)|"(.*)")]$')  # in the label of an element of an array, or of a map's entry
JSON_VALUES = 'json.value.', 'json.object', 'json.array'
JSON_COPIES = 'json.path_with_value', 'json.member_with_value'
UNDECODED = 'kafka.registry.data'  # what follows the ID of a schema that is not known, which may be JSON
PROTOBUF_NUMBER = re.compile(r'Field\((\d+)\)')
PROTOBUF_BYTES = 'protobuf.field.value', 'protobuf.field.value.length'


@dataclasses.dataclass(frozen=True, slots=True)
class Paths:
    """What remains of each path at some place in a value, with the name that the user has given for it."""

    rests: tuple[tuple[str, str], ...]
    on_match: Callable[[str], None]

    def _having(self, rests: Iterable[tuple[str, str]]) -> 'Paths':
        return Paths(tuple(rests), self.on_match)

    def at_member(self, *names: str) -> 'Paths':
        return self._having(
            (rest[len(name) :].removeprefix('.'), given)
            for rest, given in self.rests
            for name in names
            if rest == name or rest.startswith((f'{name}.', f'{name}['))
        )

    def at_element(self, index: int) -> 'Paths':
        passing = [rest for rest in self.rests if not rest[0].startswith('[')]
        return self._having([*passing, *self.at_member(f'[{index}]', '[*]', '[]').rests])

    def end_here(self) -> bool:
        ended = [given for rest, given in self.rests if not rest]
        for given in ended:
            self.on_match(given)
        return bool(ended)


def in_json(text: str, paths: Paths) -> str:
    """Everything else stays as it was written: the order, the spaces, and the digits of numbers."""
    try:
        json.loads(text, strict=False, parse_int=str)
    except (ValueError, RecursionError):
        return text
    tokens = JSON_TOKEN.finditer(text)
    parts: list[str] = []
    copied = 0

    def skip(first: re.Match[str]) -> int:
        last, depth = first, int(first[0] in '{[')
        while depth:
            last = next(tokens)
            depth += (last[0] in '{[') - (last[0] in '}]')
        return last.end()

    def read(first: re.Match[str], here: Paths) -> None:
        nonlocal copied
        if here.end_here():
            parts.extend((text[copied : first.start()], MASK))
            copied = skip(first)
        elif not here.rests:
            skip(first)
        elif first[0] in '{[':
            for index, token in enumerate(tokens):
                if token[0] in '}]':
                    break
                if first[0] == '[':
                    read(token, here.at_element(index))
                else:
                    name = json.loads(token[0], strict=False) if '\\' in token[0] else token[0][1:-1]
                    read(next(tokens), here.at_member(name))

    try:
        read(next(tokens), paths)
    except RecursionError:
        return text
    return ''.join([*parts, text[copied:]])


def unquoted(shown: str) -> str:
    """Undo item_text.user_bytes() for text."""
    if not shown.startswith('"'):
        return shown
    return ESCAPE.sub(lambda escape: UNESCAPED.get(escape[1], escape[0]), shown[1:-1])


def in_shown_value(shown: str, paths: Paths) -> str:
    """Take a value of item_text.user_bytes(), or the JSON of a declared format."""
    if shown.startswith(('{', '[')):
        return in_json(shown, paths)
    if shown.startswith('"') and shown.endswith('"'):
        text = varying.unmarked(unquoted(shown))
    else:
        try:  # JSON with a character that is not printable
            text = bytes.fromhex(shown).decode()
        except ValueError:
            return shown
    return shown if (changed := in_json(text, paths)) == text else item_text.user_bytes(changed.encode())


def step(field: Field, index: int, parent: Field, paths: Paths) -> tuple[Paths, str]:
    """Return the paths at a field of a decoded value, and its label for the case that it is replaced."""
    if field.name == 'json.member':
        key = next((child.value for child in field.children if child.name == 'json.key'), '')
        return paths.at_member(key), f'{field.label} {key}'
    if field.name.startswith(tree.PROTOBUF_FIELD):
        name, number = field.name.removeprefix(tree.PROTOBUF_FIELD), PROTOBUF_NUMBER.match(field.label)
        return paths.at_member(name, *(number.groups() if number else ())), field.label.rstrip(':')
    if parent.name == 'json.array':
        return (paths.at_element(index), 'Element') if field.name.startswith(JSON_VALUES) else (paths, '')
    if not field.name.startswith('kafka.'):
        return paths, ''
    if subscript := SUBSCRIPT.search(field.label):
        return paths.at_element(int(subscript[1])) if subscript[1] else paths.at_member(subscript[2]), field.label
    return paths.at_member(field.label), field.label


def in_fields(parent: Field, paths: Paths) -> Field:
    """Take a value that a schema or another dissector has decoded."""
    children: list[Field] = []
    index = 0
    for field in parent.children:
        here, label = step(field, index, parent, paths)
        index += bool(label)
        if here.end_here():
            while parent.name == 'json.array' and children and children[-1].name in JSON_COPIES:
                children.pop()
            children.append(Field(label, MASK, name=field.name))
        elif field.name == UNDECODED:
            children.append(replaced(field, paths))
        else:
            children.append(in_fields(field, here) if here.rests and field.children else field)
    if tuple(children) == parent.children:
        return parent
    if parent.name.startswith(tree.PROTOBUF_FIELD):  # it repeats the bytes of its members
        children = [child for child in children if child.name not in PROTOBUF_BYTES]
        return Field(parent.label.rstrip(':'), '', tuple(children), parent.name)
    return parent.having(children)


def replaced(part: Field, paths: Paths) -> Field:
    if part.children:
        return in_fields(part, paths)
    return Field(part.label, in_shown_value(part.value, paths), name=part.name)
