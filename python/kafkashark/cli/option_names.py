"""Names options in messages as the user writes them: as flags in a shell, and as keyword arguments in Python.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark import library
from kafkashark.base import program

KEYWORDS = {flag: keyword for keyword, flag in library.OPTIONS.items()}


def named(flag: str) -> str:
    """Return a flag such as `--topic-names`, or in Python `topic_names=`."""
    if not program.is_function:
        return flag
    keyword = KEYWORDS.get(flag, flag.removeprefix('--'))
    return keyword.replace('-', '_') + '='


def with_value(flag: str, value: str) -> str:
    """Return `--topic orders`, or in Python `topic='orders'`."""
    if program.is_function:
        return f'{named(flag)}{value!r}'
    return f'{flag} {value}'
