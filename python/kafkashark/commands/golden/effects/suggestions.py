"""Finds the names for --ignore that cover all differences between two texts of effects.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import itertools
import json
import re
from collections.abc import Iterable, Iterator

from .. import members
from ..ignoring import Ignored
from ..suggestions import names_in_part, quoted_masks
from ..tree import INDENT
from .notation import AGAIN, HEADERS

MAX_LINES, MAX_CANDIDATES = 5000, 20  # with more differences, the search would take too long
QUOTED = r'"(?:[^"\\]|\\.)*+"'
HEADER = re.compile(rf'({QUOTED}|[^\s=]+)=({QUOTED}|[^\s,]+)')
SCHEMA = re.compile(r' \([^()]+\)$')
KEY = re.compile(
    rf'{INDENT}(?:((?:{QUOTED}|0x\w*|\*)(?:{AGAIN})?(?=: )|.*?(?= in partition -?\d+: ))(?: in partition (-?\d+))?: )?'
)
OFFSET = re.compile(r'(\S+ committed \S+)-(\d+@(\d{1,19})\b)')
# The other lines, with the name that covers each of their varying parts
SENTENCES = (
    re.compile(r'(?:wrote to|created topic|deleted topic) (?P<Topic>\S+)(?P<rest>.*)'),
    re.compile(r'(?P<GroupId>\S+) committed (?P<Topic>\S+) (?P<rest>@\d+) (?P<Partition>.*)'),  # see with_sums()
    re.compile(r'(?P<GroupId>\S+) (?P<rest>(?:committed|accepted|rejected) .* of) (?P<Topic>\S+)(?: \(.*)?'),
    re.compile(r'deleted group (?P<GroupId>\S+)'),
)


def unquoted(text: str) -> str:
    with contextlib.suppress(ValueError):
        return str(json.loads(text)) if text.startswith('"') else text
    return text


def content_of(shown: str) -> str:
    return unquoted(SCHEMA.sub('', shown))


def parts_of(line: str) -> dict[str, str]:
    """Return the parts of a line by the names that cover them. No name covers `rest`."""
    if not (key := KEY.match(line)):
        return next((match.groupdict() for one in SENTENCES if (match := one.fullmatch(line))), {'rest': line})
    value, _, headers = line[key.end() :].partition(HEADERS)
    parts = {'value': value} | ({'key': key[1], 'Partition': key[2]} if key[1] else {})
    for name, content in HEADER.findall(headers):
        parts[f'header.{unquoted(name)}'] = parts.get(f'header.{unquoted(name)}', '') + content
    return parts


def names_of(name: str, old: str, new: str) -> set[str] | None:
    if name in ('key', 'value'):
        return names_in_part(content_of(old), content_of(new), name)
    return None if name == 'rest' else {name}


def without(parts: dict[str, str], names: set[str]) -> tuple[str, ...]:
    """Return what the names leave of a line. An ignored key has no partition."""
    ignored, rest = Ignored(name for name in names if name.startswith(('key', 'value'))), []
    for name, text in parts.items():
        if name in ('key', 'value') and (paths := ignored.paths_of(name)):
            text = members.in_json(quoted_masks(content_of(text)), paths)
        if name not in names and not (name == 'Partition' and any(one.startswith('key') for one in names)):
            rest.append(text)
    return tuple(rest)


def with_sums(lines: Iterable[str]) -> Iterator[str]:
    """Join the committed offsets of each group and topic in one line, with their sum and then the single ones."""
    for start, run in itertools.groupby(lines, lambda line: (match := OFFSET.match(line)) and match[1]):
        if start:
            offsets = [match for match in map(OFFSET.match, run) if match]
            yield f'{start} @{sum(int(one[3]) for one in offsets)} {",".join(one[2] for one in offsets)}'
        else:
            yield from run


def differing_names(expected: Iterable[str], text: Iterable[str]) -> set[str]:
    """Return no names if a line is missing or added, or if lines have only moved."""
    names: set[str] = set()
    pairs = []
    for old_line, new_line in itertools.zip_longest(with_sums(expected), with_sums(text), fillvalue=''):
        if old_line == new_line:
            continue
        pairs.append((old := parts_of(old_line), new := parts_of(new_line)))
        if old.keys() != new.keys() or len(pairs) > MAX_LINES:
            return set()
        for name in (name for name in old if old[name] != new[name]):
            if not (found := names_of(name, old[name], new[name])) or len(names := names | found) > MAX_CANDIDATES:
                return set()
    for name in sorted(names, reverse=True):  # a value that varies changes the order, so others seem to differ too
        before, after = (collections.Counter(without(pair[side], names - {name}) for pair in pairs) for side in (0, 1))
        names -= {name} if before == after else set()
    return set() if {'key', 'value'} <= names else names
