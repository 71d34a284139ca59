"""Finds the names for `golden --ignore` that cover all differences between two texts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
import re
import shlex
import sys
from collections.abc import Collection, Iterable, Iterator

from kafkashark.base import program
from kafkashark.concealing.secret_apis import MASK

from . import members, parsing, stored_options
from .fetches import STARTS, STARTS_OVER
from .parsing import Row
from .requests import INDEX

MAX_NAMES = 5
# A difference in these means that the program has done something else, or has failed.
BEHAVIOR = {STARTS, STARTS_OVER, 'sequence', 'transaction', 'rejected with', 'ErrorCode', 'CRC status', 'Partition'}
COORDINATOR_KEYS = {'Key', 'CoordinatorKeys'}  # GroupId covers them
CLIENT_IN_TITLE = re.compile(r'(?<=^APIs of ).*|(?<=^connection of ).*|^.*(?=: .* Re(quest|sponse)$)')


def paths_below(old: object, new: object, path: str) -> Iterator[str]:
    """Yield the paths at which both have a single value, and these differ."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name in old.keys() & new.keys():
            yield from paths_below(old[name], new[name], f'{path.removesuffix("[*]")}.{name}')
    elif isinstance(old, list) and isinstance(new, list):
        for pair in zip(old, new, strict=False):
            yield from paths_below(*pair, f'{path}[*]')
    elif old != new and not isinstance(old, dict | list) and not isinstance(new, dict | list):
        yield path


def quoted_masks(text: str) -> str:
    """Make a text with ignored members valid JSON again."""
    return members.JSON_TOKEN.sub(lambda token: '"*"' if token[0] == MASK else token[0], text)


def differing_paths(old: str, new: str, part: str = 'value') -> set[str] | None:
    """Return the names, such as value.order.id, that make two JSON texts equal. An ignored member may be a bare *.

    Return None if either is not JSON, or if they differ in more than values, as when a member is missing.
    """
    texts = quoted_masks(old), quoted_masks(new)
    try:
        before, after = (
            json.loads(text, strict=False, parse_int=str.encode, parse_float=str.encode, parse_constant=str.encode)
            for text in texts
        )
        found = set(paths_below(before, after, ''))
    except (ValueError, RecursionError):
        return None
    if len(found) <= MAX_NAMES:  # more are never suggested, and would take quadratic time
        paths = members.Paths(tuple((path.removeprefix('.'), path) for path in found - {'.'}), lambda _: None)
        if members.in_json(texts[0], paths) != members.in_json(texts[1], paths):
            return None
    return {part + path for path in found}


def names_in_part(old: str, new: str, part: str) -> set[str] | None:
    """Return the names that cover two keys or two values: the paths in JSON, and otherwise the whole part."""
    is_json = any(text.lstrip().startswith(('{', '[')) for text in (old, new))
    return differing_paths(old, new, part) if is_json else {part}


def names_of(path: list[str], previous: Row, old: str, new: str) -> set[str] | None:
    """Return the names that cover two values of a field. `path` has the labels that lead to it, and its own."""
    labels = [INDEX.sub('', label) for label in path]
    start = next((depth for depth, label in enumerate(labels) if label in ('key', 'value')), None)
    if start is None:
        is_same_length = old.count(', ') == new.count(', ')  # of a list
        return {labels[-1]} if is_same_length and labels[-1] not in BEHAVIOR else None
    if labels[start - 1].lower() == 'header':
        return {f'header.{previous.value}'} if labels[start:] == ['value'] else None
    if labels[start + 1 :]:  # a schema has decoded it
        steps = (found[2] if (found := members.SUBSCRIPT.search(label)) else label for label in path[start:])
        return {'.'.join(filter(None, steps))}
    return names_in_part(members.unquoted(old), members.unquoted(new), labels[start])


def differing_names(expected: Iterable[str], text: Iterable[str]) -> set[str]:
    """Compare two plain or stable texts. Return no names if a field is missing or added, or values have only moved."""
    names: set[str] = set()
    path: list[str] = []
    previous, balance = Row(0, ''), 0
    for old, new in itertools.zip_longest(parsing.rows(expected), parsing.rows(text), fillvalue=Row(-1, '')):
        path[new.depth :] = [new.label]
        if old != new:
            found = None
            if old.depth == new.depth == 0 and len({CLIENT_IN_TITLE.sub('', row.label) for row in (old, new)}) == 1:
                found = {'client_id'}
            elif old[:2] == new[:2] and old.value and new.value:
                found = names_of(path, previous, old.value, new.value)
            if not found or len(names := names | found) > MAX_NAMES + len(COORDINATOR_KEYS):
                return set()
            balance += hash(old) - hash(new)
        previous = new
    if 'GroupId' in names:
        names -= COORDINATOR_KEYS
    return names if balance else set()


def sentence(names: Collection[str], kept: Iterable[str] = ()) -> str:
    """Return the advice for a failed check, or nothing if there are no names or too many.

    `kept` has the names that are already ignored.
    """
    if not 0 < len(names) <= MAX_NAMES or not all(stored_options.is_storable(name) for name in names):
        return ''
    verbs = 'differs. If it varies' if len(names) == 1 else 'differ. If they vary'
    start = f'only {", ".join(map(repr, sorted(names)))} {verbs} between runs, write the text again with'
    if program.is_function:
        return f'{start} ignore={[*kept, *sorted(names)]}'
    words = sys.argv[1:]
    given = {*words, *map('='.join, itertools.pairwise(words))}
    added = [word for name in (*kept, *sorted(names)) if f'--ignore={name}' not in given for word in ('--ignore', name)]
    end = words.index('--') if '--' in words else len(words)
    command = ['kafkashark', 'golden', *words[:end], '--update', *added, *words[end:]]
    shown = shlex.join(word if stored_options.is_storable_filter(word) else '...' for word in command)
    return f'{start}: {shown}'
