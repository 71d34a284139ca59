"""Finds the names for --ignore that cover all differences between two texts of effects.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import json
import re
from collections.abc import Iterable

from ..suggestions import MAX_NAMES, differing_paths
from .notation import HEADERS
from .topics import INDENT

QUOTED = r'"(?:[^"\\]|\\.)*+"'
HEADER = re.compile(rf'({QUOTED}|[^\s=]+)=({QUOTED}|[^\s,]+)')
SCHEMA = re.compile(r' \([^()]+\)$')
KEY = re.compile(
    rf'{INDENT}(?:((?:{QUOTED}|0x\w*|\*)(?=: )|.*?(?= in partition -?\d+: ))(?: in partition (-?\d+))?: )?'
)
# The other lines, with the name that covers each of their varying parts
SENTENCES = (
    re.compile(r'(?:wrote to|created topic|deleted topic) (?P<Topic>\S+)(?P<rest>.*)'),
    re.compile(r'(?P<GroupId>\S+) committed (?P<Topic>\S+)(?P<rest>-\d+@.*)'),
    re.compile(r'(?P<GroupId>\S+) (?P<rest>(?:committed|accepted|rejected) .* of) (?P<Topic>\S+)(?: \(.*)?'),
    re.compile(r'deleted group (?P<GroupId>\S+)'),
)


def unquoted(text: str) -> str:
    with contextlib.suppress(ValueError):
        return str(json.loads(text)) if text.startswith('"') else text
    return text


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
        old, new = (unquoted(SCHEMA.sub('', one)) for one in (old, new))
        if any(one.lstrip().startswith(('{', '[')) for one in (old, new)):
            return differing_paths(old, new, name)
    return None if name == 'rest' else {name}


def differing_names(expected: Iterable[str], text: Iterable[str]) -> set[str]:
    """Return no names if a line is missing or added, or if lines have only moved."""
    names: set[str] = set()
    balance = 0
    for old_line, new_line in itertools.zip_longest(expected, text, fillvalue=''):
        if old_line == new_line:
            continue
        balance += hash(old_line) - hash(new_line)
        old, new = parts_of(old_line), parts_of(new_line)
        if old.keys() != new.keys():
            return set()
        for name in (name for name in old if old[name] != new[name]):
            if not (found := names_of(name, old[name], new[name])) or len(names := names | found) > MAX_NAMES:
                return set()
    if any(name.startswith('key') for name in names):  # then the text has no partitions
        names.discard('Partition')
    return names if balance else set()
