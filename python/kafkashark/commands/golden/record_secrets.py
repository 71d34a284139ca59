"""Conceals the secrets in the records of Kafka Connect, in the items of a message.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from kafkashark.concealing import connect_records
from kafkashark.concealing.secret_apis import MASK
from kafkashark.concealing.secret_fields import RAW_RECORDS_FILTERS

from . import tree
from .items import Item

# The filter name of a record's value, by that of its key
VALUES = {'kafka.record.key': 'kafka.record.value', 'kafka.message.key': 'kafka.message.value'}
KEY_STARTS = tuple(start.hex() for start in connect_records.KEY_STARTS)
ANY_KEY_START = re.compile('|'.join(KEY_STARTS))
PACKED_KEY_START = re.compile(f';(?:{ANY_KEY_START.pattern})')


def is_suspect(item: Item) -> bool:
    """Return whether an item may have the key of such a record."""
    if not item.name:
        return bool(PACKED_KEY_START.search(item.text))
    if item.name in VALUES:
        return item.value.startswith(KEY_STARTS)
    return item.name in RAW_RECORDS_FILTERS and bool(ANY_KEY_START.search(item.value))


def conceal_record(record: Item) -> bool:
    """Conceal the secrets in the value below an item, and return whether there were any."""
    key = b''
    value_name = None
    for item in record.children:
        if item.name in VALUES and item.value.startswith(KEY_STARTS):
            key = item.as_bytes()
            value_name = VALUES[item.name]
        elif item.name == value_name and (value := item.as_bytes()):
            concealed = connect_records.concealed(key, value)
            if concealed == value:
                return False
            item.replace_bytes(concealed)
            return True
    return False


def conceal(layer: Item) -> int:
    """Change a message in place, whose records are not packed. Return the number of items that had secrets."""
    count = 0
    for item in layer.walk():
        if item.name in RAW_RECORDS_FILTERS and any(connect_records.spans_in_batch(item.as_bytes())):
            item.replace(MASK)
            count += 1
        elif item.name in tree.RECORDS and conceal_record(item):
            count += 1
    return count
