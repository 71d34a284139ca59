"""Finds the items of a stored text by the indentation of its lines.

SPDX-License-Identifier: GPL-2.0-or-later
"""


def items(lines: list[str]) -> list[list[str]]:
    """Split lines into groups of one line and those that are indented below it."""
    groups: list[list[str]] = []
    indents = [len(line) - len(line.lstrip(' ')) for line in lines]
    depth = 0
    for line, indent in zip(lines, indents, strict=True):
        if not groups or indent <= depth:
            groups.append([])
            depth = indent
        groups[-1].append(line)
    return groups
