"""Reads the stored texts that have no heading.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterable, Iterator


def without_final_blank_lines(lines: Iterable[str]) -> Iterator[str]:
    """Leave out the blank lines that an editor may have appended. Other blank lines count in such a text."""
    blank: list[str] = []
    for line in lines:
        if line.strip():
            yield from blank
            yield line
            blank.clear()
        else:
            blank.append(line)
