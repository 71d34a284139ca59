"""Keeps the golden texts valid in which Wireshark has cut the label of a long decoded value.

The plugin cuts such a label itself, and ends it with three dots. To check a text of release 0.4 or earlier, the labels
are cut as they were when it was written.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterable
from xml.etree.ElementTree import Element

# What Wireshark 4.0 and 4.4 put before the name, and the bytes that the label then has.
MARKS = {' [truncated]': 238, '[…] ': 239}
MARKED_LINE = re.compile(r' +({})[^\s:]+: '.format('|'.join(map(re.escape, MARKS))))
SHORTEST_CUT_LABEL = 236  # bytes, if the plugin's cut would have split a character


def is_cut(label: str) -> bool:
    return label.endswith('...') and len(label.encode()) >= SHORTEST_CUT_LABEL


def marked(label: str, mark: str) -> str:
    return (mark + label).encode()[: MARKS[mark]].decode(errors='ignore')


def mark_in(stored: Iterable[str]) -> str | None:
    """Return the mark that the cut values of a stored text have, if there are any."""
    return next((found[1] for found in map(MARKED_LINE.match, stored) if found), None)


def cut_items(pdml: Element, mark: str) -> None:
    for item in pdml.iter('field'):
        if is_cut(label := item.get('showname', '')):
            item.set('showname', marked(label, mark))
