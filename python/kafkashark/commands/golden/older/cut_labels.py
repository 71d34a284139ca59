"""Keeps the golden texts valid in which Wireshark has cut the label of a long decoded value.

The plugin cuts such a label itself, and ends it with three dots. To check a text of release 0.4 or earlier, the labels
are cut as they were when it was written.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re
from collections.abc import Callable
from xml.etree.ElementTree import Element

from kafkashark.base.program import warn

from ..stored import Stored

# What Wireshark 4.0 and 4.4 put before the name, and the bytes that the label then has.
MARKS = {' [truncated]': 238, '[…] ': 239}
MARKED_LINE = re.compile(r' +({})[^\s:]+: '.format('|'.join(map(re.escape, MARKS))))
SHORTEST_CUT_LABEL = 236  # bytes, if the plugin's cut would have split a character


def is_cut(label: str) -> bool:
    """Return whether the plugin has cut a label."""
    return label.endswith('...') and len(label.encode()) >= SHORTEST_CUT_LABEL


def marked(label: str, mark: str) -> str:
    """Return a label as Wireshark would have marked and cut it."""
    return (mark + label).encode()[: MARKS[mark]].decode(errors='ignore')


def find_mark(stored: Stored) -> str | None:
    """Return the mark of the cut values in a stored text, and warn of them. Return None if it has none."""
    for line in stored.lines([]):
        if match := MARKED_LINE.match(line):
            warn(
                f'warning: {stored.path} has only the beginnings of long decoded values; '
                'write it again to check them in full'
            )
            return match[1]
    return None


def cut_items(pdml: Element, mark: str) -> None:
    for item in pdml.iter('field'):
        label = item.get('showname', '')
        if is_cut(label):
            item.set('showname', marked(label, mark))


def cutter_for(stored: Stored) -> Callable[[Element], None] | None:
    """Return a function that cuts labels as they are cut in a stored text, or None if they are whole there."""
    mark = find_mark(stored)
    return functools.partial(cut_items, mark=mark) if mark else None
