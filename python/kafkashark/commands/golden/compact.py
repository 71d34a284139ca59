"""Writes the lines of kafka.compact_tree for the plain and the stable text, as they were when these were defined.

The fields that share a line are left out, normalized and sorted together, so these texts depend on where a line breaks,
and that depends on the wording of its values. PDML still has each field, hidden. This module takes the lines apart, and
joins them again with the wording of values.py. Never change its limits or its order.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from xml.etree.ElementTree import Element

from . import item_text, pdml, tree, values

LONGEST_JOINED, LONGEST_FOLDED = 110, 200  # bytes of a line of adjacent numbers, and of a struct
MAX_FOLDED_FIELDS = 12  # fields
NUMBER = re.compile(r'0x[0-9a-f]+|True|False|' + values.FLOAT.pattern)
STRUCT = re.compile(r'([^:]*\])(?::.*)?|([^:]*)')  # the label of one that may be folded
ZERO_UUID = '00000000-0000-0000-0000-000000000000'


def text_of(item: Element, has_name: bool = True) -> str:
    text = item_text.BITS.sub('', item.get('showname', ''))
    return text if has_name else text.partition(': ')[2]


def visible(parent: Element) -> list[Element]:
    return [item for item in parent if item.get('hide') != 'yes']


def is_computed(item: Element) -> bool:
    return item.get('size') == '0'


def is_uuid(item: Element) -> bool:
    return bool(values.UUID.fullmatch(item.get('show', ''))) and item.get('size') == '16'


def is_value(item: Element) -> bool:
    """Return whether an item is a number or a string, and has a single line."""
    show, data = item.get('show', ''), item.get('value', '')
    is_bytes = pdml.is_bytes(show) and data.endswith(show.replace(':', '')) and ':' in show
    is_ours = not item_text.USER_FIELD.fullmatch(item.get('name', '')) and item.get('name') not in tree.USER_BYTES
    return is_ours and bool(show or data) and not is_bytes and not visible(item)


def is_number(item: Element) -> bool:
    show = item.get('show', '')
    return bool(NUMBER.fullmatch(show)) and is_value(item) and show.encode().hex() not in item.get('value', '')


def separate(parent: Element) -> None:
    """Give each of the numbers that share a line its own."""
    hidden: list[Element] = []
    for item in reversed(parent):
        if item.get('hide') == 'yes':
            hidden.append(item)
            continue
        for other in hidden if is_number(item) else ():
            for end in {text_of(other), text_of(other, other.get('name') != item.get('name'))}:
                if item.get('showname', '').endswith(f', {end}') and other.attrib.pop('hide', ''):
                    item.set('showname', item.attrib['showname'].removesuffix(f', {end}'))
        hidden = []


def join(parent: Element) -> None:
    first = last = None
    for item in visible(parent):
        if first is not None and last is not None and is_number(item) and is_computed(item) == is_computed(first):
            line = f'{text_of(first)}, {text_of(item, item.get("name") != last.get("name"))}'
            if len(line.encode()) <= LONGEST_JOINED:
                first.set('showname', line)
                item.set('hide', 'yes')
                last = item
                continue
        first = last = item if is_number(item) else None


def folded_members(item: Element) -> dict[Element, str]:
    """Return the fields in the line of a folded struct, each with the format that it has there."""
    rest, members = f', {text_of(item, has_name=False)}, ', {}
    for child in item:
        for form in '{}', '[{}]':
            if (part := f', {form.format(text_of(child))}, ') in rest and child not in members:
                rest, members[child] = rest.replace(part, ', ', 1), form
    return members if rest == ', ' else {}


def struct_line(name: str, members: dict[Element, str]) -> str:
    ordered = sorted(members, key=is_uuid)
    kept = ordered[:1] + [one for one in ordered[1:] if not (is_uuid(one) and one.get('show') == ZERO_UUID)]
    return f'{name}: {", ".join(members[one].format(text_of(one)) for one in kept)}'


def reword(item: Element, unnamed: str | None) -> None:
    name, show = item.get('name', ''), item.get('show', '')
    start, _, label = item.get('showname', '').partition(': ')
    if not values.stated(label) or item_text.USER_FIELD.fullmatch(name):
        return
    value = show if name == unnamed else values.written(name, item_text.without_marks(start), show, label)
    if value != '*':
        item.set('showname', f'{start}: {value}')


def restore(item: Element, unnamed: str | None = None) -> None:
    """Rewrite the labels of a message or of a part of one. For `unnamed`, see values.UNNAMED_IN."""
    unnamed = values.UNNAMED_IN.get(item.get('name', ''), unnamed)
    separate(item)
    shown, line = visible(item), item.get('showname', '')
    is_struct = item.tag == 'field' and item.get('show') == '' and item.get('name') != 'kafka.request_header'
    members = folded_members(item) if is_struct and not shown else {}
    if is_struct and 0 < len(shown) <= MAX_FOLDED_FIELDS and STRUCT.fullmatch(line) and all(map(is_value, shown)):
        members = {one: '[{}]' if is_computed(one) else '{}' for one in shown}
    name = line.partition(':')[0]
    is_foldable = not shown or len(struct_line(name, members).encode()) > LONGEST_FOLDED  # else it has other reasons
    before = [text_of(child, has_name=False) for child in item]
    for child in item:
        restore(child, unnamed)
    if members and is_foldable and len((folded := struct_line(name, members)).encode()) <= LONGEST_FOLDED:
        item.set('showname', folded)
        for child in item:
            child.set('hide', 'yes')
    elif shown:
        join(item)
    elif line.endswith(']') and ': [' in line:
        for child, old in zip(item, before, strict=True):
            if (new := text_of(child, has_name=False)) != old:
                item.set('showname', item.attrib['showname'].replace(old, new, 1))
    else:
        reword(item, unnamed)
