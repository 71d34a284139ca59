"""Conceals the secrets in a stored text of format 1, which may have been written before they were concealed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
from collections.abc import Iterator

from .indentation import items


def replacements(old: list[str], new: list[str]) -> Iterator[tuple[list[str], list[str]]]:
    """Yield both blocks as a pair, and then the pairs of their items, at each depth.

    The release that wrote a text may have concealed only some of the items, and then the whole block is not in it.
    """
    yield old, new
    old_items, new_items = items(old), items(new)
    if len(old_items) == len(new_items) > 1:
        for pair in zip(old_items, new_items, strict=True):
            yield from replacements(*pair)
    elif len(old_items) == len(new_items) == 1 and len(old) > 1 and len(new) > 1:
        yield old[:1], new[:1]
        yield from replacements(old[1:], new[1:])


def whole_lines(lines: list[str]) -> str:
    """Join lines with a line end on both sides of each, so that a search cannot match a part of one."""
    return '\n'.join(['', *lines, ''])


def without_secrets(stored: list[str], revealing: list[str], concealed: list[str]) -> list[str]:
    """Return the stored lines with their secrets concealed.

    `revealing` and `concealed` are the capture's text with and without its secrets. The replacements that turn one
    into the other are made in the stored text too.
    """
    if stored in (revealing, concealed):
        return concealed
    if revealing == concealed:  # There are no secrets, and difflib may need quadratic time even for equal texts.
        return stored
    text = whole_lines(stored)
    for operation, start, end, new_start, new_end in difflib.SequenceMatcher(None, revealing, concealed).get_opcodes():
        if operation == 'replace':
            for old, new in replacements(revealing[start:end], concealed[new_start:new_end]):
                text = text.replace(whole_lines(old), whole_lines(new))
    return text.split('\n')[1:-1]
