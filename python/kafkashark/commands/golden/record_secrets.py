"""Conceals the secrets in the records of Kafka Connect, in dissected messages (PDML).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
from xml.etree.ElementTree import Element

from kafkashark.concealing import connect_records
from kafkashark.concealing.secret_apis import MASK
from kafkashark.concealing.secret_fields import RAW_RECORDS_FILTERS

from . import item_text, masked_items, pdml, tree
from .pdml import Items

# The filter name of a record's value, by that of its key
VALUES = {'kafka.record.key': 'kafka.record.value', 'kafka.message.key': 'kafka.message.value'}
SHOWN_KEY_STARTS = tuple(start.hex(':') for start in connect_records.KEY_STARTS)
PACKED_KEY_STARTS = '|'.join(start.hex() for start in connect_records.KEY_STARTS)
PACKED_RECORD = re.compile(rf';(?P<key>(?:{PACKED_KEY_STARTS})[0-9a-f]*),(?P<value>[0-9a-f]+)')


def may_be_in(items: Items, values: str) -> bool:
    """Return whether conceal() is worth calling. `values` is the result of secrets.values_in()."""
    if tree.PACKED in items and PACKED_RECORD.search(values):
        return True
    has_record_bytes = not VALUES.keys().isdisjoint(items) or not RAW_RECORDS_FILTERS.isdisjoint(items)
    return has_record_bytes and any(start in values for start in SHOWN_KEY_STARTS)


def replace_value(item: Element, value: bytes) -> None:
    """Give the item of a record's value other bytes. The items below it stay only if they show it as a string."""
    text = value.decode(errors='replace')
    masked_items.relabel(item, f'"{item_text.escaped(text)}"')
    item.attrib.update(show=value.hex(':'), value=value.hex())
    item[:] = [child for child in item if child.get('name', '').endswith('.json')]
    for child in item:
        quoted = json.dumps(text, ensure_ascii=False)
        child.attrib.update(show=quoted, showname=f'{item_text.label(child).name}: {quoted}', value='')


def conceal_record(record: Element) -> bool:
    """Conceal the secrets in the value below an item, and return whether there were any."""
    key = b''
    value_name = None
    for item in record:
        name = item.get('name', '')
        show = item.get('show', '')
        if name in VALUES and show.startswith(SHOWN_KEY_STARTS) and pdml.is_bytes(show):
            key = pdml.to_bytes(show)
            value_name = VALUES[name]
        elif name == value_name and pdml.is_bytes(show):
            value = pdml.to_bytes(show)
            concealed = connect_records.concealed(key, value)
            if concealed == value:
                return False
            replace_value(item, concealed)
            return True
    return False


def concealed_packed_record(record: re.Match[str]) -> str:
    value = connect_records.concealed(bytes.fromhex(record['key']), bytes.fromhex(record['value']))
    return f';{record["key"]},{value.hex()}'


def has_undecoded_secret(item: Element) -> bool:
    show = item.get('show', '')
    return pdml.is_bytes(show) and any(connect_records.spans_in_batch(pdml.to_bytes(show)))


def conceal(element: Element) -> int:
    """Change a message or a part of one in place. Return the number of items that had secrets."""
    count = 0
    for item in list(element.iter('field')):
        name = item.get('name', '')
        if name == tree.PACKED:
            show = item.get('show', '')
            item.set('show', PACKED_RECORD.sub(concealed_packed_record, show))
            if item.get('show') != show:
                count += 1
        elif name in RAW_RECORDS_FILTERS and has_undecoded_secret(item):
            masked_items.replace(item, MASK)
            count += 1
        elif name in tree.RECORDS and conceal_record(item):
            count += 1
    if count:
        masked_items.conceal_in_ancestors(element)
    return count
