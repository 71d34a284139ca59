"""Finds hex that source code has divided into several strings, as in "00 03" + "00 04". plain_hex.py decodes it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator

from .hex_runs import Run, runs_in

STRING = re.compile(r"""(?a)(?P<quote>["'])[ ]{0,9}(?P<hex>[\da-fA-F][\w :,-]*)(?P=quote)(?![:\w])""")
ONLY_HEX = re.compile(r'[\da-fA-FxX :,-]{2,}')
GAP = r'(?:[\s\\]|(?:#|//)[^\n]{0,999}\n|/\*[^*\n]{0,999}\*/){0,400}'
# What stands between the hex of two strings: their quotes, and perhaps a comma or an operator that concatenates
JOINT = re.compile(rf"""(?a)["']{GAP}(?:(?:,|(?P<operator>\+\+?|\.\.?|<>)){GAP})?b?(?=["'])""")


def string_at(text: str, position: int) -> Run | None:
    """Return the hex of the string whose quote is at a position. A longer one may have a typo."""
    string = STRING.match(text, position)
    if not string:
        return None
    start, end = string.span('hex')
    if ONLY_HEX.fullmatch(text, start, end):
        return Run(start, end)
    run = next(runs_in(text, start, end), None)
    if run and run.start == start and not text[run.end : end].strip():
        return Run(start, end)
    return None


def following(text: str, run: Run) -> Run | None:
    """Return the hex of the next string, if nothing but a joint is between the two."""
    joint = JOINT.match(text, run.end)
    return string_at(text, joint.end()) if joint else None


def has_operator(text: str, run: Run) -> bool:
    """Return whether an operator concatenates a string with the next one."""
    joint = JOINT.match(text, run.end)
    return joint is not None and joint['operator'] is not None


def series_at(text: str, position: int) -> Iterator[Run]:
    """Yield the hex of two or more consecutive strings, the first of which has its quote at a position."""
    run = string_at(text, position)
    if not run or not following(text, run):
        return
    # A list of other strings, such as numbers and IDs, seldom begins with a zero.
    if not text.startswith(('0', 'ff', 'FF'), run.start) and not has_operator(text, run):
        return
    while run:
        yield run
        run = following(text, run)
