"""Sorts the parts of a text before its UUIDs have numbers.

A draft is a part of the text whose placeholders still contain their UUIDs. Its shape is the draft without them.
Drafts are sorted by their shapes. Those with the same shape are a tie, and only the other places where their UUIDs
occur can decide their order. They are therefore marked, and numbering.py orders them when the text is complete.

All marks are control characters, which the text has escaped if they come from the wire.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
import operator
import re
from collections.abc import Iterable

UUID_MARK = '\0'  # precedes a UUID in lower case
MARKED_UUID = re.compile('\0(.{36})', re.DOTALL)
FIRST_OF_TIE = '\1'
NEXT_OF_TIE = '\2'
END_OF_TIED = '\3'  # ends each draft of a tie
TIE_MARK = re.compile('([\1\2\3])')
BETWEEN_MARKS = re.compile('[^\0-\3]+')

shape_of = functools.partial(MARKED_UUID.sub, '')


def with_ties(shapes_and_drafts: Iterable[tuple[str, str]]) -> list[str]:
    """Return drafts that are already sorted, with their ties marked."""
    marked = []
    for _, pairs in itertools.groupby(shapes_and_drafts, operator.itemgetter(0)):
        (_, first), *others = pairs
        if not others:
            marked.append(first)
        elif UUID_MARK in first:
            marked.append(FIRST_OF_TIE + first + END_OF_TIED)
            marked += [NEXT_OF_TIE + draft + END_OF_TIED for _, draft in others]
        else:
            marked += [first] * (1 + len(others))
    return marked


def in_order(drafts: Iterable[str]) -> list[str]:
    """Sort drafts whose order does not count. The caller must keep that order, and may put text between them."""
    listed = list(drafts)
    if len(listed) < 2 or UUID_MARK not in ''.join(listed):
        return sorted(listed)
    return with_ties(sorted(zip(map(shape_of, listed), listed, strict=True)))
