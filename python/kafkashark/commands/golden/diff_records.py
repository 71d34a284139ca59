"""Makes long records readable in a diff: it cuts them, and says below them what has changed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base.prefixes import common_length
from kafkashark.base.program import counted

from .diff_hunks import Row
from .diff_pairs import Pair

EXPLANATION = '? '
MAX_LENGTH = 300  # a line with more characters is cut
HEAD_LENGTH = 80  # the beginning is always kept, because it has the key
MARGIN = 70  # characters that are kept on each side of the first difference
MIN_CUT = 30  # cutting fewer characters would hardly save the room for the mark
MAX_PHRASES = 100  # the pairs share this number, but each gets at least one
MAX_PHRASES_PER_PAIR = 20


def cut_mark(part: str) -> str:
    """Return what stands for a part of a line. A short part stands for itself."""
    if len(part) < MIN_CUT:
        return part
    return f'[... {len(part):,} characters ...]'


def cut(line: str, difference: int = 0) -> str:
    """Cut a long line down to its beginning and the characters around an index."""
    if len(line) <= MAX_LENGTH:
        return line
    start = max(HEAD_LENGTH, difference - MARGIN)
    end = start + 2 * MARGIN
    return line[:HEAD_LENGTH] + cut_mark(line[HEAD_LENGTH:start]) + line[start:end] + cut_mark(line[end:])


def explanation(phrases: list[str], limit: int) -> Iterator[str]:
    if len(phrases) > limit + 1:
        rest = counted(len(phrases) - limit, 'more change')
        phrases = [*phrases[:limit], f'and {rest}']
    for phrase in phrases:
        yield EXPLANATION + cut(phrase)


def lines(shown: list[Row], pairs: list[Pair]) -> Iterator[str]:
    """Yield the cut line of each row, and the phrases of each pair after its added line."""
    differences = {}
    for removed, added, _ in pairs:
        if removed.text != added.text:
            differences[removed] = common_length(removed.text, added.text)
            differences[added] = differences[removed]
    phrases = {pair.added: pair.phrases for pair in pairs if pair.phrases}
    for row in shown:
        yield row.mark + cut(row.text, differences.get(row, 0))
        if row in phrases:
            share = max(1, MAX_PHRASES // len(phrases))
            yield from explanation(phrases[row], min(share, MAX_PHRASES_PER_PAIR))
