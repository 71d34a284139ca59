"""Prints the diff between a stored golden text and a new one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
import itertools
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base import terminal
from kafkashark.base.program import warn

from . import stable
from .stored import Text

SAME, DIFFERENT = 0, 1  # exit statuses
BLOCK_LINES = 50_000  # about this many lines are compared at a time
COLORS = {'--- ': 1, '+++ ': 1, '@@': 36, '-': 31, '+': 32}  # ANSI codes by the beginning of a line, as in git
HUNK_HEADER = re.compile(r'@@ -(?P<stored_start>\d+)')  # as in `@@ -23,7 +25,7 @@`
LINE_NUMBER = re.compile(r'(?<=[-+])\d+')  # 23 and 25 in that header


class Sides(NamedTuple):
    """The two texts that --check compares."""

    stored: Text
    new: Text
    name: str  # what the diff calls the stored text: its path, and how it was rewritten

    def differ(self) -> bool:
        return self.stored.differs_from(self.new)


def blocks(lines: Iterable[str]) -> Iterator[list[str]]:
    """Split a text into lists of whole messages. Only a very long message is split itself."""
    block: list[str] = []
    for line in lines:
        if len(block) >= BLOCK_LINES:
            begins_message = not line.startswith(' ')
            if begins_message or len(block) >= 2 * BLOCK_LINES:
                yield block
                block = []
        block.append(line)
    yield block


def last_title(lines: list[str]) -> str:
    return next((line for line in reversed(lines) if not line.startswith(' ')), '')


def difference(expected: list[str], lines: list[str], name: str, skipped: int = 0) -> Iterator[str]:
    """Yield a unified diff, in which the header of each hunk names its message.

    `skipped` is the number of lines that precede both lists in their texts.
    """
    yield from stable.version_changes(expected, lines)
    for line in difflib.unified_diff(expected, lines, name, 'now', lineterm=''):
        if hunk := HUNK_HEADER.match(line):
            header = LINE_NUMBER.sub(lambda number: str(int(number[0]) + skipped), line)
            title = last_title(expected[: int(hunk['stored_start'])])
            yield f'{header} {title}'
        else:
            yield line


def colored(line: str) -> str:
    for start, code in COLORS.items():
        if line.startswith(start):
            return f'\x1b[{code}m{line}\x1b[0m'
    return line


def check(text: Iterable[str], expected: Iterable[str], name: str) -> int:
    """Print the diff of the first block that differs, and return the exit status."""
    skipped = 0
    no_lines: list[str] = []
    pairs = itertools.zip_longest(blocks(expected), blocks(text), fillvalue=no_lines)
    for old, new in pairs:
        if old == new:
            skipped += len(old)
            continue
        if [line.rstrip() for line in old] == [line.rstrip() for line in new]:
            warn(
                'warning: the texts differ only in spaces at the ends of lines; '
                'if an editor has changed them, write it again'
            )
        for line in difference(old, new, name, skipped):
            print(colored(line) if terminal.has_colours() else line)
        if next(pairs, None):
            last_line = skipped + len(old)
            warn(
                f'warning: the diff ends at line {last_line} of {name}, and may show the last lines as changed. '
                'For a whole one, use --update and compare the files'
            )
        return DIFFERENT
    return SAME
