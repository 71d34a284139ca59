"""Prints the diff between a stored golden text and a new one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import sys
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base import terminal
from kafkashark.base.program import counted, warn

from . import diff_hunks, diff_pairs, diff_records, stable
from .diff_pairs import Explain
from .stored import Text

SAME, DIFFERENT = 0, 1  # exit statuses
BLOCK_LINES = 50_000  # about this many lines are compared at a time
MAX_VERSION_CHANGES = 50  # lines above the diff
COLORS = {'--- ': 1, '+++ ': 1, '@@': 36, '-': 31, '+': 32, '? ': 33}  # ANSI codes by the beginning of a line
WHOLE_DIFF = 'For a whole one, use --update and compare the files'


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


def colored(line: str) -> str:
    for start, code in COLORS.items():
        if line.startswith(start):
            return f'\x1b[{code}m{line}\x1b[0m'
    return line


def print_diff(old: list[str], new: list[str], name: str, skipped: int, explain: Explain | None) -> bool:
    """Print the diff of two blocks in a bounded number of lines. Return whether it shows every changed line."""
    lines = stable.version_changes(old, new)
    if len(lines) > MAX_VERSION_CHANGES:
        rest = counted(len(lines) - MAX_VERSION_CHANGES, 'more version change')
        lines[MAX_VERSION_CHANGES:] = [f'and {rest}']
    lines += [f'--- {name}', '+++ now']
    rows = list(diff_hunks.rows(old, new, skipped))
    shown = diff_hunks.shortened(rows)
    if explain:
        pairs = diff_pairs.pairs(rows, shown, explain)
        lines.extend(diff_records.lines(shown, pairs))
    else:
        lines.extend(row.line() for row in shown)
    for line in lines:
        print(colored(line) if terminal.has_colours() else line)
    sys.stdout.flush()  # warnings must follow the diff
    return all(row.mark != diff_hunks.OMISSION for row in shown)


def check(text: Iterable[str], expected: Iterable[str], name: str, explain: Explain | None = None) -> int:
    """Print the diff of the first block that differs, and return the exit status.

    With `explain`, long lines are cut, and its phrases follow the added line of each long pair.
    """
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
        is_whole = print_diff(old, new, name, skipped, explain)
        if next(pairs, None):
            end = f'ends at line {skipped + len(old)} of {name}'
            if is_whole:
                warn(f'warning: the diff {end}, and may show the last lines as changed. {WHOLE_DIFF}')
            else:
                warn(f'warning: more lines differ than the diff shows, and its count {end}. {WHOLE_DIFF}')
        elif not is_whole:
            warn(f'warning: more lines differ than the diff shows. {WHOLE_DIFF}')
        return DIFFERENT
    return SAME
