"""Reads the labels of Wireshark's tree.

The plain and the stable text need this only for the items of other dissectors, such as that of JSON, of which nothing
else is known. The rest serves --exact, which copies the tree, and the folder older/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re
import sys
from collections.abc import Iterable
from typing import NamedTuple

from . import item_text, items, tree
from .items import Item

BITS = re.compile(r'^[.01 ]+ = ')  # begins the label of a field of a bitmask, as in `.... .010 = compression`
LAYER = re.compile(r'^Kafka(?: 0\.7)?, ')  # precedes the title of a message
HEX = re.compile('[0-9a-f:]+')
NUMBER = re.compile(r'-?[0-9]+|True|False')
FLOAT = re.compile(r'-?(\d+(\.\d+)?(e[-+]?\d+)?|nan|inf(inity)?)', re.I)
UUID = re.compile(r'[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}')
# A UUID, a number or null, with an optional unit
PLAIN = rf'({UUID.pattern}|0x[0-9a-f]+|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|null)(?:ms| bytes?| elements?)?'
STATED = re.compile(
    rf'(?!null \(-?\d){PLAIN}(?: \(.*\))?'  # `9ms`, or `9ms (a remark)`; but in `null (-1)`, null is a name
    rf'|.* \({PLAIN}\)'  # `No leader (-1)`
)


class Label(NamedTuple):
    """The line that Wireshark shows for a field."""

    name: str
    value: str
    is_whole: bool  # neither Wireshark nor the plugin has cut the value


@functools.lru_cache(maxsize=4096)
def without_marks(start: str) -> str:
    """Return the name in a label without the diagram of its bits, and without Wireshark's mark of a cut."""
    return sys.intern(re.sub(r' \[(…|truncated)\]$', '', BITS.sub('', start)))


def split(line: str) -> Label:
    start, _, value = line.partition(': ')
    is_cut = start.endswith((' […]', ' [truncated]')) or value.endswith(('…', '...'))
    return Label(without_marks(start), value, not is_cut)


def title_in(label: str) -> items.Title:
    """Return the title in the label of a layer, such as `Kafka, Fetch v4 Request orders-0`."""
    return items.title_in(LAYER.sub('', label))


def stated(label: str) -> str | None:
    """Return the number, UUID or null in the value of a label: -1 for `No leader (-1)`, and 9 for `9ms`."""
    match = STATED.fullmatch(label)
    if not match:
        return None
    return match[1] or match[2]


def is_bytes(show: str) -> bool:
    """Return whether a value is like 01:ab.

    A regular expression with a repeated group would be simpler, but takes 100 bytes of memory for each repetition.
    """
    if len(show) % 3 != 2:
        return False
    separators = show[2::3]
    has_colons_in_place = show.count(':') == separators.count(':') == len(separators)
    return has_colons_in_place and bool(HEX.fullmatch(show))


def is_text_on_wire(show: str, data: str) -> bool:
    """Return whether an item's bytes spell its value. That tells a string of digits from a number."""
    return show.encode().hex() in data


def whole_value(label: Label, show: str) -> str | None:
    """Return the value of a field to its end if its label is cut, and otherwise None. `show` is never cut."""
    is_quoted = label.value.startswith('"')
    has_bytes = is_bytes(show)
    is_long_text = is_quoted and has_bytes and len(show) > len('00:') * item_text.LONGEST_TEXT
    if label.is_whole and not is_long_text:
        return None
    if not has_bytes:
        return item_text.long_string(show, is_quoted)
    digits = show.replace(':', '')
    return item_text.long_text(bytes.fromhex(digits)) if is_quoted else digits


def other_bits(data: str, lines_below: Iterable[str]) -> int:
    """Return the bits that are set in a bitmask, but belong to none of the fields below it."""
    masks = []
    for line in lines_below:
        if diagram := BITS.match(line):
            positions = re.sub('[^.01]', '', diagram[0])  # each digit is a bit of this field
            masks.append(int(positions.replace('0', '1').replace('.', '0'), 2))
    bits = int(data or '0', 16) if masks else 0
    for mask in masks:
        bits &= ~mask
    return bits


def guess_kind(item: Item, line: str) -> None:
    """Give an item the kind that it seems to have, and the value in the notation of that kind.

    Its value must be as in a display filter, and the text of each child must be that child's label.
    """
    show = item.value
    is_named_null = line.endswith(' (null)') and not show
    if bits := other_bits(item.data, (child.text for child in item.children)):
        item.kind = items.BITS
        item.value = str(bits)
    elif is_named_null or line.endswith(': null'):
        item.kind = items.NULL
    elif line.endswith((': (empty)', ': ')) and not item_text.string_content(item).startswith(b'\0'):
        item.kind = items.EMPTY_BYTES
    elif is_bytes(show) and (':' in show or item.name in tree.USER_BYTES):
        item.kind = items.BYTES
        item.value = show.replace(':', '')
    elif NUMBER.fullmatch(show) and not is_text_on_wire(show, item.data):
        item.kind = items.INTEGER
    else:
        item.kind = items.STRING


def read(item: Item) -> None:
    """Give an item of the kind LABEL its title, its wording and another kind."""
    line = items.on_one_line(item.text)
    item.value = items.on_one_line(item.value)
    label = split(line or item.value)
    item.title = label.name
    item.wording = whole_value(label, item.value) or label.value
    guess_kind(item, line)
