"""Writes the lines of kafka.compact_tree for the plain and the stable text, as they were when these were defined.

The fields that share a line are left out, normalized and sorted together, so these texts depend on where a line breaks,
and that depends on the wording of its values. PDML still has each field, hidden. This module takes the lines apart, and
joins them again with the wording of values.py. Never change its limits or its order.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from xml.etree.ElementTree import Element

from .. import conversion, labels, tree, values
from . import label_values

# The compact tree *joins* adjacent numbers in one line, and *folds* a small struct into the line of its name.
MAX_JOINED_BYTES = 110
MAX_FOLDED_BYTES = 200
MAX_FOLDED_FIELDS = 12
NUMBER = re.compile(r'0x[0-9a-f]+|True|False|' + labels.FLOAT.pattern)
STRUCT = re.compile(r'[^:]*\](:.*)?|[^:]*')  # the label of a struct that may be folded: an element, or a bare name
ZERO_UUID = '00000000-0000-0000-0000-000000000000'
PLAIN_FORM = '{}'
COMPUTED_FORM = '[{}]'

Members = dict[Element, str]  # the fields in the line of a folded struct, each with one of those forms


def text_of(item: Element, has_name: bool = True) -> str:
    """Return an item's label as a shared line has it: `Name: value`, or only the value."""
    text = labels.BITS.sub('', item.get('showname', ''))
    return text if has_name else text.partition(': ')[2]


def visible(parent: Element) -> list[Element]:
    return [item for item in parent if item.get('hide') != 'yes']


def is_computed(item: Element) -> bool:
    return item.get('size') == '0'


def is_uuid(item: Element) -> bool:
    return bool(labels.UUID.fullmatch(item.get('show', ''))) and item.get('size') == '16'


def is_value(item: Element) -> bool:
    """Return whether an item is one of Kafka's numbers or strings, and has a single line."""
    name = item.get('name', '')
    if conversion.is_users_own(name) or name in tree.USER_BYTES:
        return False
    show = item.get('show', '')
    data = item.get('value', '')
    is_bytes = ':' in show and labels.is_bytes(show) and data.endswith(show.replace(':', ''))
    return bool(show or data) and not is_bytes and not visible(item)


def is_number(item: Element) -> bool:
    show = item.get('show', '')
    return bool(NUMBER.fullmatch(show)) and is_value(item) and not labels.is_text_on_wire(show, item.get('value', ''))


def detach(line: Element, hidden: Element) -> None:
    """If a hidden number ends the label of `line`, remove it from there and show it."""
    ends = [text_of(hidden)]
    if hidden.get('name') == line.get('name'):  # a line need not repeat a name
        ends.append(text_of(hidden, has_name=False))
    label = line.get('showname', '')
    for end in ends:
        if label.endswith(f', {end}'):
            line.set('showname', label.removesuffix(f', {end}'))
            del hidden.attrib['hide']
            return


def separate(parent: Element) -> None:
    """Give each of the joined numbers below an item its own line. They follow the first one as hidden items."""
    following: list[Element] = []
    for item in reversed(parent):
        if item.get('hide') == 'yes':
            following.append(item)
            continue
        if is_number(item):
            for hidden in following:
                detach(item, hidden)
        following = []


def join(parent: Element) -> None:
    """Join the adjacent numbers below an item. Computed numbers share a line only with each other."""
    joined: list[Element] = []  # the numbers in the current line
    for item in visible(parent):
        if not is_number(item):
            joined = []
            continue
        if joined and is_computed(item) == is_computed(joined[0]):
            needs_name = item.get('name') != joined[-1].get('name')
            line = f'{text_of(joined[0])}, {text_of(item, needs_name)}'
            if len(line.encode()) <= MAX_JOINED_BYTES:
                joined[0].set('showname', line)
                item.set('hide', 'yes')
                joined.append(item)
                continue
        joined = [item]


def folded_members(struct: Element) -> Members:
    """Return the fields in the line of a folded struct. There are none if the line has anything else."""
    listed = text_of(struct, has_name=False)
    unexplained = f', {listed}, '
    members = {}
    for child in struct:
        for form in PLAIN_FORM, COMPUTED_FORM:
            text = form.format(text_of(child))
            if f', {text}, ' in unexplained:
                unexplained = unexplained.replace(f', {text}, ', ', ', 1)
                members[child] = form
                break
    return members if unexplained == ', ' else {}


def struct_line(struct: Element, members: Members) -> str | None:
    """Return the line of a folded struct, or None if it is too long. UUIDs come last, and zero UUIDs are left out."""
    name = struct.get('showname', '').partition(':')[0]
    parts: list[str] = []
    for member in sorted(members, key=is_uuid):
        is_zero_uuid = is_uuid(member) and member.get('show') == ZERO_UUID
        if not is_zero_uuid or not parts:
            parts.append(members[member].format(text_of(member)))
    line = f'{name}: ' + ', '.join(parts)
    return line if len(line.encode()) <= MAX_FOLDED_BYTES else None


def foldable_members(item: Element) -> Members:
    """Return the members of a struct that the plugin has folded, or would have folded if its line were shorter."""
    is_struct = item.tag == 'field' and item.get('show') == '' and item.get('name') != 'kafka.request_header'
    if not is_struct:
        return {}
    shown = visible(item)
    if not shown:
        return folded_members(item)
    if len(shown) > MAX_FOLDED_FIELDS or not STRUCT.fullmatch(item.get('showname', '')):
        return {}
    if not all(map(is_value, shown)):
        return {}
    members = {child: COMPUTED_FORM if is_computed(child) else PLAIN_FORM for child in shown}
    if struct_line(item, members):  # it would have fitted, so the plugin had another reason not to fold it
        return {}
    return members


def reword(item: Element, unnamed: str | None) -> None:
    """Give the label of a single value the wording of values.py."""
    name = item.get('name', '')
    show = item.get('show', '')
    start, _, label = item.get('showname', '').partition(': ')
    if not labels.stated(label) or conversion.is_users_own(name):
        return
    value = show if name == unnamed else label_values.written(name, labels.without_marks(start), show, label)
    # An asterisk stands for a time. That label stays for now, because its full length decides where the line breaks.
    if value != '*':
        item.set('showname', f'{start}: {value}')


def restore(item: Element, unnamed: str | None = None) -> None:
    """Rewrite the labels of a message or of a part of one. For `unnamed`, see values.UNNAMED_IN."""
    unnamed = values.UNNAMED_IN.get(item.get('name', ''), unnamed)
    separate(item)
    members = foldable_members(item)
    old_values = [text_of(child, has_name=False) for child in item]
    for child in item:
        restore(child, unnamed)

    label = item.get('showname', '')
    folded = struct_line(item, members) if members else None
    if folded:
        item.set('showname', folded)
        for child in item:
            child.set('hide', 'yes')
    elif visible(item):
        join(item)
    elif label.endswith(']') and ': [' in label:  # an array in one line, such as `Replicas: [1, 2]`
        for child, old in zip(item, old_values, strict=True):
            label = label.replace(old, text_of(child, has_name=False), 1)
        item.set('showname', label)
    else:
        reword(item, unnamed)
