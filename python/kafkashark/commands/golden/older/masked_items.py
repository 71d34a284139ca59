"""Gives an item of PDML a concealed value, also in the labels of the other items that repeat it.

With kafka.compact_tree, the label of a struct lists its hidden fields. With kafka.wire_tree, each label is a row with
the value before its place, and that of a struct ends with a summary.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from xml.etree.ElementTree import Element

from kafkashark.concealing.secret_apis import MASK

from .. import labels
from ..pdml import PLACE

ROW = re.compile(rf'(?P<start>[^"=]+ = )(?P<value>.*?)(?P<place>{PLACE})(?P<rest>.*)', re.DOTALL)
HARMLESS_ROW_VALUE = re.compile(r'struct|\d+ (element|RecordBatch|record|byte)(e?s)?\b.*')
FORMER_LABEL = 'former'  # replace() leaves this attribute on an item until conceal_in_ancestors() has used it


def masked_row(label: str) -> str:
    """Return a row of kafka.wire_tree without its value and its summary. Any other label stays."""
    row = ROW.fullmatch(label)
    if not row:
        return label
    value = row['value'] if HARMLESS_ROW_VALUE.fullmatch(row['value']) else MASK
    return row['start'] + value + row['place']


def relabel(item: Element, text: str) -> None:
    """Put another value into the label of an item."""
    former = item.get('showname', '')
    name = labels.without_marks(masked_row(former).partition(': ')[0])
    item.set('showname', f'{name}: {text}')
    item.set(FORMER_LABEL, former)


def replace(item: Element, text: str) -> None:
    """Give an item another value, and remove its bytes and the items below it."""
    relabel(item, text)
    item[:] = []
    item.attrib.pop('value', None)
    item.set('show', text)


def conceal_in_ancestors(parent: Element) -> bool:
    """Remove the former values of the replaced items from the labels above them. Return whether there were any."""
    has_replaced = False
    for item in parent:
        former = item.attrib.pop(FORMER_LABEL, None)
        if former and item.get('hide') == 'yes':
            parent.set('showname', parent.get('showname', '').replace(former, item.get('showname', '')))
        if former is not None or conceal_in_ancestors(item):
            has_replaced = True
    if has_replaced and parent.tag == 'field':
        parent.set('showname', masked_row(parent.get('showname', '')))
    return has_replaced
