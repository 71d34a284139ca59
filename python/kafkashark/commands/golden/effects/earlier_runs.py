"""Recognizes the differences between two texts of effects that a used broker or a made-up name can cause.

The same differences can come from a bug, so the remedies make the test repeatable, and never ignore offsets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Iterable
from typing import NamedTuple

from kafkashark.concealing.secret_apis import MASK

from ..tree import INDENT
from . import line_parts, numbering
from .suggestions import NAMES, with_sums

# billing committed orders @7 0@2,1@5, as with_sums() writes it, or a sum alone
OFFSETS = re.compile(r'(\S+) committed (?:(\S+) @\d+ [\d@,]+|offsets of (\S+) that add up to \d+)')
PROGRESS = re.compile(r'(\S+) committed .*? records? of (\S+)')
EXISTS = re.compile(r'^failed to create (topic .*): TOPIC_ALREADY_EXISTS$')
IS_MISSING = re.compile(r'^failed to delete (topic .*): UNKNOWN_TOPIC_OR_PARTITION$')
NAME = re.compile(r'(?<!\S)\S*[^\s:,]')  # without the punctuation after it
TOPIC_CHANGES = 'created topic ', 'deleted topic '
USED_BROKER = (
    'differ, so if the program has not changed, an earlier test or run has left records or topics in the broker: '
    'start with an empty broker'
)
MADE_UP_NAMES = (
    'only the names of topics or groups differ, so if the program makes them up for each run, '
    'ignore only their random part with a /REGEX/'
)


class Effect(NamedTuple):
    line: str
    records: tuple[str, ...]  # the indented lines below it


Effects = collections.Counter[Effect]


def effects_in(text: Iterable[str]) -> Effects:
    found: list[tuple[str, list[str]]] = []
    for line in with_sums(map(numbering.without_numbers, text)):
        if found and line.startswith(INDENT):
            found[-1][1].append(line)
        else:
            found.append((line, []))
    return collections.Counter(Effect(line, tuple(records)) for line, records in found)


def names_in(effects: Effects) -> set[str]:
    return {part.text for line, _ in effects for part in line_parts.parts_of(line) if part.name in NAMES}


def without_names(effects: Effects, names: set[str]) -> Effects:
    """Mask the names in every kind of line, such as "deleted records of orders-0"."""

    def masked(word: re.Match[str]) -> str:
        topic, hyphen, partition = word[0].rpartition('-')
        if word[0] in names:
            return MASK
        return MASK + hyphen + partition if topic in names else word[0]

    return collections.Counter(Effect(NAME.sub(masked, line), records) for line, records in effects.elements())


def without_history(effects: Effects) -> Effects:
    """Beside a count of committed records, an offset is that of a partition which has only older ones."""
    counted = {match.groups() for line, _ in effects if (match := PROGRESS.match(line))}
    result: Effects = collections.Counter()
    for line, records in effects.elements():
        if not (offsets := OFFSETS.match(line)):
            result[Effect(IS_MISSING.sub(r'deleted \1', EXISTS.sub(r'created \1', line)), records)] += 1
        elif (subject := (offsets[1], offsets[2] or offsets[3])) not in counted:
            result[Effect(' '.join(subject) + line[offsets.end() :], records)] += 1
    return result


def differ_only_in_history(old: Effects, new: Effects) -> bool:
    """A program that first looks for its topics tries to create or delete them in only one of the runs."""
    old = without_history(old)
    new = without_history(new)
    return (old <= new or new <= old) and all(line.startswith(TOPIC_CHANGES) for line, _ in (old - new) + (new - old))


def explanation(stored_text: Iterable[str], new_text: Iterable[str], masks_uuids: bool) -> str | None:
    old = effects_in(stored_text)
    new = effects_in(new_text)
    if old == new:
        return None
    used_broker = USED_BROKER + (', or put a new UUID with hyphens into the name of each topic' if masks_uuids else '')
    if differ_only_in_history(old, new):
        return f'only committed offsets or existing topics {used_broker}'
    differing = names_in(old) ^ names_in(new)
    old = without_names(old, differing)
    new = without_names(new, differing)
    if old == new:
        return MADE_UP_NAMES + (', or use a UUID with hyphens there' if masks_uuids else '')
    if differ_only_in_history(old, new):
        return f'only names, committed offsets or existing topics {used_broker}'
    return None
