"""Extracts from a .proto file what decoding needs: messages, enums and their fields.

Options, services and extensions are dropped. Wireshark does not need them, and stops loading its search path at the
first construct that its parser does not know.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

TOKEN = re.compile(
    r"""//[^\n]*|/\*.*?(?:\*/|\Z)|("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|-?[\w.]+|[^\s\ufeff])""", re.DOTALL
)
NAME = r'[A-Za-z_]\w*'
FULL_NAME = rf'{NAME}(?:\.{NAME})*'
NUMBER = r'(?:0[xX][0-9a-fA-F]+|\d+)'
# Statements, with one space between tokens
FIELD = re.compile(
    rf'(?:(?P<label>optional|required|repeated) )?(?:map < (?P<key>{NAME}) , )?(?P<type>\.?{FULL_NAME})(?(key) >) '
    rf'(?P<name>{NAME}) = (?P<number>{NUMBER})(?P<options> \[.*\])?',
    re.ASCII,
)
ENUM_VALUE = re.compile(rf'({NAME}) = (-?{NUMBER})(?: \[.*\])?', re.ASCII)
BLOCK = re.compile(rf'(?:export |local )?(message|enum|oneof) ({NAME})', re.ASCII)
KEPT_OPTION = re.compile(rf'(?<=[\[,] )(?:packed|default) = (?:{NAME}|-?\d+(?:\.\d+)?|"[^"\\]*")(?= [,\]])', re.ASCII)
IGNORED = '', 'syntax', 'option', 'reserved', 'extensions'
MAX_DEPTH = 100


@dataclass(frozen=True)
class Field:
    """A field of a message, or a value of an enum, which has no type."""

    name: str
    number: str
    type: str = ''
    label: str = ''
    map_key: str = ''
    options: str = ''


@dataclass
class Definition:
    keyword: str  # message, enum or oneof; '' for a file
    name: str
    scope: str = ''  # the name within the file; a oneof has that of its message
    fields: list[Field] = field(default_factory=list)
    nested: list['Definition'] = field(default_factory=list)

    def walk(self) -> Iterator['Definition']:
        for inner in self.nested:
            yield inner
            yield from inner.walk()


class ProtoFile:
    """Raises ValueError for text that is not a .proto file."""

    def __init__(self, text: str) -> None:
        self.syntax = 'proto2'
        self.package = ''
        self.imports: list[str] = []
        self.root = Definition('', '')
        self._tokens = filter(None, TOKEN.findall(text))
        self._read_block(self.root, 0)
        self.types = {self.full_name(one) for one in self.root.walk()}

    def full_name(self, definition: Definition) -> str:
        return f'{self.package}.{definition.scope}'.lstrip('.')

    def _read_statement(self) -> tuple[str, str]:
        """Returns a statement and what ends it: a semicolon, a brace, or '' at the end of the file."""
        words: list[str] = []
        depth = 0  # within option values
        for token in self._tokens:
            if depth == 0 and token in ';{}' and words[-1:] != ['=']:
                return ' '.join(words), token
            depth += (token in '[{') - (token in ']}')
            words.append(token)
        return ' '.join(words), ''

    def _skip_block(self) -> None:
        depth = 1
        for token in self._tokens:
            depth += (token == '{') - (token == '}')
            if depth == 0:
                return

    def _read_block(self, outer: Definition, depth: int) -> None:
        if depth > MAX_DEPTH:
            raise ValueError('types are nested too deeply')
        while True:
            statement, end = self._read_statement()
            if end == ';':
                self._add_statement(outer, statement)
            elif end == '{' and (match := BLOCK.fullmatch(statement)):
                scope = outer.scope if match[1] == 'oneof' else f'{outer.scope}.{match[2]}'.lstrip('.')
                outer.nested.append(Definition(match[1], match[2], scope))
                self._read_block(outer.nested[-1], depth + 1)
            elif end == '{':
                self._skip_block()
            elif statement or bool(end) != bool(depth):
                raise ValueError(f'syntax error at {statement[:60] or end or "the end"!r}')
            else:
                return

    def _add_statement(self, outer: Definition, statement: str) -> None:
        keyword, _, rest = statement.partition(' ')
        if (
            outer.keyword == 'enum'
            and keyword not in ('option', 'reserved')
            and (match := ENUM_VALUE.fullmatch(statement))
        ):
            outer.fields.append(Field(match[1], match[2]))
        elif keyword == 'edition' or (keyword == 'syntax' and 'proto3' in rest):
            self.syntax = 'proto3'  # as in proto3, an edition's fields need no label and are packed
        elif keyword in IGNORED:
            return
        elif outer.keyword in ('message', 'oneof') and (match := FIELD.fullmatch(statement)):
            parts = match.groupdict('')
            options = ', '.join(KEPT_OPTION.findall(parts['options']))
            outer.fields.append(
                Field(parts['name'], parts['number'], parts['type'], parts['label'], parts['key'], options)
            )
        elif keyword == 'package' and re.fullmatch(FULL_NAME, rest, re.ASCII):
            self.package = rest
        elif keyword == 'import':
            self.imports.append(re.sub(r'^\w+ ', '', rest)[1:-1])
        else:
            raise ValueError(f'syntax error at {statement[:60]!r}')
