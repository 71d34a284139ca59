"""Finds the names for --ignore that cover all differences between two texts of effects.

One of the texts is stored, and its capture is gone. So both are parsed from their lines.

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

# The parts of a line, each under the name with which --ignore would mask it. Nothing can mask the part `rest`.
# `wrote to orders (deleted later)` has the parts {'Topic': 'orders', 'rest': ' (deleted later)'}.
Parts = dict[str, str]

# With more differing lines or names than these, the search would take too long.
MAX_LINES = 5000
MAX_CANDIDATES = 20
QUOTED = r'"(?:[^"\\]|\\.)*+"'
HEADER = re.compile(rf'({QUOTED}|[^\s=]+)=({QUOTED}|[^\s,]+)')  # trace="a1"
SCHEMA = re.compile(r' \([^()]+\)$')  # the end of {"id":2} (Order)
# A record's line up to its value: `"k" in partition 0: `, or `"uuid" again: `, or without a key only the indentation
KEY_ALONE = rf'(?:{QUOTED}|0x\w*|\*)(?:{AGAIN})?(?=: )'
KEY_BEFORE_PARTITION = r'.*?(?= in partition -?\d+: )'
RECORD_START = re.compile(
    rf'{INDENT}(?:(?P<key>{KEY_ALONE}|{KEY_BEFORE_PARTITION})(?: in partition (?P<partition>-?\d+))?: )?'
)
# billing committed orders-0@5
COMMIT = re.compile(r'(?P<start>\S+ committed \S+)-(?P<position>\d+@(?P<offset>\d{1,19})\b)')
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
    """Return a key or a value without its quotes, and without the name of its schema."""
    return unquoted(SCHEMA.sub('', shown))


def parts_of_sentence(line: str) -> Parts:
    for sentence in SENTENCES:
        if match := sentence.fullmatch(line):
            return match.groupdict()
    return {'rest': line}


def parts_of(line: str) -> Parts:
    start = RECORD_START.match(line)
    if not start:
        return parts_of_sentence(line)
    value, _, headers = line[start.end() :].partition(HEADERS)
    parts = {'value': value}
    if start['key']:
        parts['key'] = start['key']
        parts['Partition'] = start['partition']
    for key, content in HEADER.findall(headers):
        name = f'header.{unquoted(key)}'
        parts[name] = parts.get(name, '') + content  # several headers may have the same key
    return parts


def covering_names(old: Parts, new: Parts) -> set[str] | None:
    """Return the names that cover all differences between two lines, or None if no names do."""
    if old.keys() != new.keys():
        return None
    names: set[str] = set()
    for name in old:
        if old[name] == new[name]:
            continue
        if name == 'rest':
            return None
        if name in ('key', 'value'):
            paths = names_in_part(content_of(old[name]), content_of(new[name]), name)
            if not paths:
                return None
            names.update(paths)
        else:
            names.add(name)
    return names


def without(parts: Parts, names: set[str]) -> tuple[str, ...]:
    """Return what is left of a line if these names are ignored."""
    ignored = Ignored(name for name in names if name.startswith(('key', 'value')))
    omitted = set(names)
    if any(name.startswith('key') for name in names):  # the text has no partition for a key that varies
        omitted.add('Partition')
    left = []
    for name, text in parts.items():
        if name in omitted:
            continue
        paths = ignored.paths_of(name) if name in ('key', 'value') else None
        if paths:
            document = quoted_masks(content_of(text))
            left.append(members.in_json(document, paths))
        else:
            left.append(text)
    return tuple(left)


def start_of_commit(line: str) -> str | None:
    match = COMMIT.match(line)
    return match['start'] if match else None


def with_sums(lines: Iterable[str]) -> Iterator[str]:
    """Join the committed offsets of each group and topic in one line: `billing committed orders @7 0@2,1@5`.

    The sum comes first. If it is the same in both texts, `--ignore Partition` covers a difference in the rest.
    """
    for start, run in itertools.groupby(lines, start_of_commit):
        if start:
            commits = [match for match in map(COMMIT.match, run) if match]
            total = sum(int(commit['offset']) for commit in commits)
            positions = ','.join(commit['position'] for commit in commits)
            yield f'{start} @{total} {positions}'
        else:
            yield from run


def needed_names(candidates: set[str], old_lines: list[Parts], new_lines: list[Parts]) -> set[str]:
    """Drop each candidate without which the lines are still equal, apart from their order.

    The text is sorted, so a value that varies moves its line, and the other parts of that line seem to differ too.
    """
    names = candidates
    for candidate in sorted(candidates, reverse=True):
        others = names - {candidate}
        old = collections.Counter(without(parts, others) for parts in old_lines)
        new = collections.Counter(without(parts, others) for parts in new_lines)
        if old == new:
            names = others
    return names


def differing_names(expected: Iterable[str], text: Iterable[str]) -> set[str]:
    """Return the names that would make two texts equal. There are none if lines are missing, added or only moved."""
    candidates: set[str] = set()
    old_lines: list[Parts] = []
    new_lines: list[Parts] = []
    for old_line, new_line in itertools.zip_longest(with_sums(expected), with_sums(text), fillvalue=''):
        if old_line == new_line:
            continue
        old = parts_of(old_line)
        new = parts_of(new_line)
        found = covering_names(old, new)
        if found is None:
            return set()
        candidates.update(found)
        old_lines.append(old)
        new_lines.append(new)
        if len(old_lines) > MAX_LINES or len(candidates) > MAX_CANDIDATES:
            return set()
    names = needed_names(candidates, old_lines, new_lines)
    if {'key', 'value'} <= names:  # hardly anything would be left to test
        return set()
    return names
