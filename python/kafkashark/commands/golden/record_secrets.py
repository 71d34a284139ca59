"""Conceals the secrets in the records of Kafka Connect and in copies of the metadata log, in the items of a message.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from kafkashark.concealing import connect_records
from kafkashark.concealing.secret_apis import MASK, METADATA_TOPIC
from kafkashark.concealing.secret_fields import RAW_RECORDS_FILTERS, SECRET_METADATA_LAYOUTS, fits_secret_metadata

from . import items, packed, tree
from .items import Item

# The filter name of a record's value, by that of its key
VALUES = {'kafka.record.key': 'kafka.record.value', 'kafka.message.key': 'kafka.message.value'}
KEY_STARTS = tuple(start.hex() for start in connect_records.KEY_STARTS)
ANY_KEY_START = re.compile('|'.join(KEY_STARTS))
METADATA_STARTS = tuple(start.hex() for start in SECRET_METADATA_LAYOUTS)
PACKED_START = re.compile(f';(?:{ANY_KEY_START.pattern}|{packed.NULL},(?:{"|".join(METADATA_STARTS)}))')
LOG_TOPIC = 'kafka.log.topic'
LOG_VERSION = 'kafka.log.version'  # Each batch from a broker's file has this item.


def is_suspect(item: Item) -> bool:
    """Return whether an item may have the key or the value of such a record."""
    if not item.name:
        return bool(PACKED_START.search(item.text))
    if item.name in VALUES:
        return item.value.startswith(KEY_STARTS)
    if item.name == packed.VALUE:
        return item.value.startswith(METADATA_STARTS)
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


def conceal_metadata(record: Item) -> bool:
    """Conceal the value below an item if it is a secret record of the metadata log, and return whether it is."""
    key = record.child(packed.KEY)
    value = record.child(packed.VALUE)
    if not key or not value or key.kind != items.NULL or not fits_secret_metadata(value.as_bytes()):
        return False
    value.replace(MASK)
    return True


def is_of_other_log(layer: Item) -> bool:
    """Return whether a batch is from a broker's file that is not known to be the metadata log, but may be a copy."""
    facts = items.first_of_each(layer.walk())
    return LOG_VERSION in facts and items.value_of(facts, LOG_TOPIC) != METADATA_TOPIC


def conceal(layer: Item) -> int:
    """Change a message in place, whose records are not packed. Return the number of items that had secrets."""
    count = 0
    may_be_copy = is_of_other_log(layer)
    for item in layer.walk():
        if item.name in RAW_RECORDS_FILTERS and any(connect_records.spans_in_batch(item.as_bytes())):
            item.replace(MASK)
            count += 1
        elif item.name in tree.RECORDS and (conceal_record(item) or (may_be_copy and conceal_metadata(item))):
            count += 1
    return count
