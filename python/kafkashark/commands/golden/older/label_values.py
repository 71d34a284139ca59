"""Writes the values of Kafka's fields from their labels, for the texts that depend on the layout of the tree.

A label may name a special value or add a readable form. These functions replace that by the wording of values.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from xml.etree.ElementTree import Element

from .. import conversion, labels, values

AS_LABELLED = values.NAMED_BY_PLUGIN | {'kafka.compact_string_length'}
NO_OPERATIONS = {'-2147483648': '0x80000000 (OMITTED)'}
INTEGER = re.compile(r'-?\d+')
JOINED = re.compile(r'(, | \()\w+: |\), |^-?\d+, ')  # a line of the compact tree with several values


def label_of(element: Element) -> labels.Label:
    return labels.split(element.get('showname') or element.get('show', ''))


def integer(field: str, number: str, label: str) -> str:
    """Return a number with its name or its unit, or an asterisk if it is a time."""
    if name := values.name_of(field, number):
        return f'{name} ({number})'
    if field.endswith('AuthorizedOperations'):
        return NO_OPERATIONS.get(number, label)
    if label == number or labels.stated(label) != number or label.endswith((' element', ' elements')):
        return label
    if values.is_timestamp(field):
        return values.timestamp(int(number))
    return values.with_unit(field, number)


def written(name: str, title: str, show: str, label: str) -> str:
    """Return the value of a field, given its filter name, its name, its value in PDML, and its value in its label.

    For `Acks: ALL (-1)`, these are `kafka.required_acks`, `Acks`, `-1` and `ALL (-1)`. With kafka.wire_tree, a row
    has no colon after its name, so `title` has the whole row, and `label` is empty.
    """
    if name in AS_LABELLED or not label or JOINED.search(label):
        return label
    if label != show and labels.stated(label) == 'null' and labels.stated(show) != 'null':
        return 'null'
    if label != show and labels.FLOAT.fullmatch(label) and labels.FLOAT.fullmatch(show):
        return show  # the label may have more digits, and no exponent
    if INTEGER.fullmatch(show):
        return integer(f'{name} {title}', show, label)
    if label == show:
        return label
    if labels.UUID.fullmatch(show):
        return f'{show} ({values.in_base64(show)})'
    if name.endswith('.client_host_address') and show:
        return show.replace(':', '')
    return label


def whole_value(element: Element) -> str:
    """Return the value of a field to its end."""
    name = element.get('name', '')
    show = element.get('show', '')
    label = label_of(element)
    uncut = labels.whole_value(label, show)
    if uncut is not None:
        return uncut
    return label.value if conversion.is_users_own(name) else written(name, label.name, show, label.value)
