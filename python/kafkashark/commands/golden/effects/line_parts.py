"""Parses the lines of a text of effects, to explain a failed check. The capture of the stored text is gone by then.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import re
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base.prefixes import common_length

from .. import members
from ..tree import INDENT
from . import documents, registrations
from .notation import HEADERS

FIXED = ''  # the name of the parts that no name for --ignore covers
MAX_DEPTH = 50  # of JSON whose members are told apart
MAX_SHOWN = 60  # characters of a changed member

STRING_OR_BRACKET = re.compile(documents.QUOTED + r'|[][{}()]')
# These two match the outline of a line.
RECORD = re.compile(
    rf'{INDENT}(?:(?P<key>[^ :]++)(?P<key_schema> \(_*\))?(?: again)?(?: in partition (?P<Partition>-?\d+))?: )?'
    rf'(?P<value>[^ ;]++)(?P<value_schema> \(_*\))?(?:{HEADERS}(?P<headers>[^;]*))?(?P<notes>;.*)?'
)
HEADER = re.compile(r'(?P<key>[^ =]++)=(?P<value>[^ ,]++)(?:, )?')
# The other lines, with the name that covers each of their varying parts
SENTENCES = (
    re.compile(r'(?:wrote to|failed to write to|.*? topic) (?P<Topic>[^\s:]+)'),
    re.compile(r'(?P<GroupId>\S+) committed (?P<Topic>\S+) @\d+ (?P<Partition>\S*)'),  # see suggestions.with_sums()
    re.compile(r'(?P<GroupId>\S+) (?:committed|accepted|rejected) .*? of (?P<Topic>\S+)'),
    re.compile(registrations.TITLE + r'(?P<Topic>\S+)'),  # like a topic, only a pattern may mask it
    re.compile(r'.*? group (?P<GroupId>\S*[^\s:])'),
)


class Part(NamedTuple):
    name: str  # with which --ignore masks it, such as value.items.price
    place: str  # in its line, such as value.items[2].price
    text: str  # as the line has it


def unquoted(text: str) -> str:
    if text.startswith('"'):
        with contextlib.suppress(ValueError):
            return members.string_in(text)
    return text


def outline_of(line: str) -> str:
    """Replace what is inside quotes and brackets by underscores, so that it is not taken for a part of the line."""
    pieces: list[str] = []
    copied = 0
    depth = 0
    for token in STRING_OR_BRACKET.finditer(line):
        if depth == 0:
            start = token.start() + 1
        if token[0] in '[{(':
            depth += 1
        elif token[0] in ']})':
            depth -= 1
        if depth == 0 and token.end() > start:
            pieces += line[copied:start], '_' * (token.end() - 1 - start)
            copied = token.end() - 1
    return ''.join(pieces) + line[copied:]


def add_members(parts: list[Part], value: Part, tokens: documents.Tokens, depth: int = 0) -> None:
    """Add the single values in JSON with masks. The text of `value` is its first token."""
    if value.text not in ('{', '['):
        parts.append(value)
        return
    if depth > MAX_DEPTH:
        raise ValueError
    index = 0
    for _, token in tokens:
        if token in ('}', ']'):
            break
        if value.text == '[':
            inner = Part(f'{value.name}[*]', f'{value.place}[{index}]', token)
        elif token.startswith('"'):
            # A path to a member passes through an array by itself.
            name = f'{value.name.removesuffix("[*]")}.{unquoted(token)}'
            _, first = next(tokens, ('', ''))
            inner = Part(name, f'{value.place}.{token[1:-1]}', first)
        else:
            inner = Part(FIXED, value.place, token)
        add_members(parts, inner, tokens, depth + 1)
        index += 1
    if index == 0:
        parts.append(Part(FIXED, value.place, '{}' if value.text == '{' else '[]'))


def parts_of_content(name: str, shown: str) -> list[Part]:
    """Split a key or a value into its members, if it has any."""
    document = unquoted(shown).strip()
    if document[:1] + document[-1:] in ('{}', '[]'):
        parts: list[Part] = []
        tokens = iter(documents.TOKEN.findall(document, 1))
        with contextlib.suppress(ValueError):
            add_members(parts, Part(name, name, document[0]), tokens)
            if not next(tokens, None):
                return parts
    return [Part(name, name, shown)]


def parts_of_record(line: str, record: re.Match[str]) -> Iterator[Part]:
    def text(match: re.Match[str], group: str) -> str:
        return line[match.start(group) : match.end(group)]

    for name in 'key', 'value':
        if record[name]:
            yield from parts_of_content(name, text(record, name))
        if schema := text(record, f'{name}_schema'):
            yield Part(FIXED, f'the schema of the {name}', schema.strip())
    if record['Partition']:
        yield Part('Partition', 'the partition', record['Partition'])
    if record['headers']:
        for header in HEADER.finditer(record.string, *record.span('headers')):
            key = text(header, 'key')
            yield Part(f'header.{unquoted(key)}', f'header.{key}', text(header, 'value'))
    if record['notes']:
        yield Part(FIXED, 'the notes', record['notes'].removeprefix('; '))


def parts_of_sentence(line: str) -> Iterator[Part]:
    position = 0
    for sentence in SENTENCES:
        if match := sentence.match(line):
            for name, text in match.groupdict().items():
                yield Part(FIXED, '', line[position : match.start(name)])
                yield Part(name, name, text)
                position = match.end(name)
            break
    yield Part(FIXED, '', line[position:])


def parts_of(line: str) -> list[Part]:
    if not line.startswith(INDENT):
        return list(parts_of_sentence(line))
    record = RECORD.fullmatch(outline_of(line))
    return list(parts_of_record(line, record)) if record else [Part(FIXED, '', line)]


def by_place(line: str) -> dict[str, str]:
    texts: dict[str, list[str]] = {}  # several headers may have the same key
    for part in parts_of(line):
        texts.setdefault(part.place, []).append(part.text)
    return {place: ', '.join(found) for place, found in texts.items()}


def excerpt(text: str, other: str) -> str:
    """Shorten a long text to the place where it begins to differ from another."""
    if len(text) <= MAX_SHOWN:
        return text
    start = max(common_length(text, other) - MAX_SHOWN // 3, 0)
    before = '…' if start else ''
    after = '…' if start + MAX_SHOWN < len(text) else ''
    return before + text[start : start + MAX_SHOWN] + after


def changed_members(old_line: str, new_line: str) -> list[str]:
    """Return phrases such as `value.total: 5 -> 6`, or none if the lines are not two versions of one record."""
    if not old_line.startswith(INDENT) or not new_line.startswith(INDENT):
        return []
    old = by_place(old_line)
    new = by_place(new_line)
    places = old | new
    changed = [place for place in places if old.get(place) != new.get(place)]
    are_alike = old.keys() == new.keys() and old.get('key') == new.get('key')
    if not are_alike and 2 * len(changed) > len(places):
        return []
    phrases = []
    for place in changed:
        before = old.get(place, '(missing)')
        after = new.get(place, '(missing)')
        phrase = f'{excerpt(place, place)}: {excerpt(before, after)} -> {excerpt(after, before)}'
        phrases.append(phrase if phrase.isprintable() else ascii(phrase)[1:-1])
    return phrases
