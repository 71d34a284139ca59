"""Recognizes the differences between two texts of effects that a used broker or a made-up name can cause.

The same differences can come from a bug, so the remedies make the test repeatable, and never ignore offsets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Iterable

from kafkashark.concealing.secret_apis import MASK

from ..tree import INDENT
from . import line_parts, numbering
from .suggestions import NAMES, with_sums

OFFSETS = re.compile(r'^(\S+ committed (?:\S+ @|offsets of \S+ that add up to ))\d+(?: \d+@[\d@,]+)?')
EXISTS = re.compile(r'^failed to create (topic .*): TOPIC_ALREADY_EXISTS$')
CREATED = 'created topic '
USED_BROKER = (
    'only {} differ, so if the program has not changed, an earlier test or run has left records or topics in the '
    'broker: put a UUID into the name of each topic, or {}'
)
MADE_UP_NAMES = (
    'only the names of topics or groups differ, so if the program makes them up for each run, '
    'use a UUID for their random part, or ignore only that part with a /REGEX/'
)
EMPTYING = 'start with an empty broker'


def without_names(line: str) -> str:
    if line.startswith(INDENT):
        return line
    return ''.join(MASK if part.name in NAMES else part.text for part in line_parts.parts_of(line))


def without_offsets(line: str) -> str:
    return OFFSETS.sub(r'\1', line)


def without_history(line: str) -> str:
    return EXISTS.sub(r'created \1', without_offsets(line))


def differ_only_in_history(old_lines: Iterable[str], new_lines: Iterable[str]) -> bool:
    """A program that first looks for its topics does not try to create them again."""
    old = collections.Counter(map(without_history, old_lines))
    new = collections.Counter(map(without_history, new_lines))
    return (old <= new or new <= old) and all(line.startswith(CREATED) for line in (old - new) + (new - old))


def explanation(stored_text: Iterable[str], new_text: Iterable[str], is_block: bool) -> str | None:
    old = sorted(with_sums(map(numbering.without_numbers, stored_text)))
    new = sorted(with_sums(map(numbering.without_numbers, new_text)))
    if old == new:
        return None
    if sorted(map(without_offsets, old)) == sorted(map(without_offsets, new)):
        return USED_BROKER.format('committed offsets', 'write the input within the block' if is_block else EMPTYING)
    if differ_only_in_history(old, new):
        return USED_BROKER.format('existing topics or committed offsets', EMPTYING)
    old = sorted(map(without_names, old))
    new = sorted(map(without_names, new))
    if old == new:
        return MADE_UP_NAMES
    if differ_only_in_history(old, new):
        return USED_BROKER.format('names, existing topics or committed offsets', EMPTYING)
    return None
