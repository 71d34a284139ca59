"""Writes the value of an item for the plain and the stable text.

These texts must not change, so they give a number the unit or the name that it had when their formats were defined,
whatever the tree shows today. Never change the tables here or value_names.json: that would change the texts that users
have committed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import datetime
import functools
import json
import re
import uuid
from pathlib import Path
from typing import Any

from kafkashark.base import apis

from . import item_text, items, tree
from .items import Item

# The plugin names these numbers, because each release of Kafka has more errors and APIs.
NAMED_BY_PLUGIN = frozenset({'kafka.error', 'kafka.api_key', 'kafka.api_versions.api_key', 'kafka.incomplete'})
# In each of these messages, one field has no names for its values, although it has in other messages.
UNNAMED_IN = {
    'kafka.describe_quorum_response': 'kafka.replica_id',
    'kafka.fetch_snapshot_request': 'kafka.replica_id',
    'kafka.legacy.fetch_request': 'kafka.partition_id',
    'kafka.legacy.multifetch_request': 'kafka.partition_id',
    'kafka.legacy.offsets_request': 'kafka.partition_id',
    'kafka.consumer_group_heartbeat_response': 'kafka.member_epoch',
    'kafka.share_group_heartbeat_response': 'kafka.member_epoch',
    'kafka.offset_fetch_request': 'kafka.member_epoch',
    'kafka.streams_group_heartbeat_response': 'kafka.member_epoch',
    'kafka.streams_group_describe_response': 'kafka.member_epoch',
}
# These patterns and value_names.json identify a field by its filter name and its name: `kafka.required_acks Acks`.
TIMESTAMP = re.compile(
    r'.*(Timestamp(Ms)?| TIME| LogAppendTimeMs| TransactionStartTimeMs| nextRebalanceMs)'
    r'|kafka\.(message|mirror_heartbeat_value|log\.entry)\.timestamp timestamp'
    r'|kafka\.record\.key\.window\.(start|end) .*'
)
MILLISECONDS = re.compile(r'.*(Ms| DurationFilter| delay| rebalanceTimeout| sessionTimeout| timestampDelta)')
BYTES = re.compile(
    r'.* ((Max|Min|PartitionMax|SegmentSizeIn|TelemetryMax|Total|Usable)Bytes|PartitionSize|MAX_SIZE)'
    r'|kafka\.fetch_snapshot_\S+ (Size|Position)'
)
OF_MESSAGE = re.compile(r'kafka\.(?P<api>\w+)_(request|response)\.')  # begins a filter name
HEX_DIGITS = {'kafka.registry.marker': 4, 'kafka.registry.fingerprint': 16, 'kafka.producer_snapshot.crc': 8}
CRC_STATUSES = 'Bad', 'Good', 'Unverified', 'Not present', 'Illegal'
WITHOUT_CONTENT = {items.NULL: 'null', items.EMPTY_STRING: '""', items.EMPTY_BYTES: '(empty)'}
AVRO = 'kafka.avro.'  # begins the filter names of its values, whose texts are as in JSON
OPERATIONS = 'kafka.acl_operation Operation'  # Its values are also the bits of AuthorizedOperations.
OMITTED_BIT = 31
YEAR_10000 = 253402300800000
CYCLE_YEARS = 400  # after which the calendar repeats
CYCLE_MS = 146097 * 24 * 3600 * 1000
MONTHS = 'Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'
# A value has another notation if it is longer than this, in bytes and with its name.
LONGEST_LINE = 239
LONGEST_LINE_OF_TEXT = 235


@functools.cache
def enumerations() -> dict[str, dict[str, Any]]:
    """Return the entry of value_names.json for each field that has one."""
    by_field = {}
    for enumeration in json.loads(Path(__file__).with_name('value_names.json').read_text('utf-8')):
        for field in enumeration['fields']:
            by_field[field] = enumeration
    return by_field


def name_of(field: str, number: str) -> str | None:
    enumeration = enumerations().get(field)
    if not enumeration:
        return None
    return enumeration['names'].get(number, enumeration.get('others'))


@functools.cache
def is_timestamp(field: str) -> bool:
    return bool(TIMESTAMP.fullmatch(field))


@functools.cache
def unit_of(field: str) -> str:
    if is_timestamp(field):
        return ''
    if MILLISECONDS.fullmatch(field):
        return 'ms'
    if BYTES.fullmatch(field):
        return ' bytes'
    return ''


@functools.cache
def is_private(name: str, title: str) -> bool:
    """Return whether a field is of an API that Apache Kafka lacks, and its name does not end with a unit."""
    of_message = OF_MESSAGE.match(name)
    if not of_message or title.endswith(('Ms', 'Bytes')):
        return False
    return of_message['api'].replace('_', '') not in map(str.lower, apis.generated()['apis'])


def with_unit(field: str, number: str) -> str:
    text = number + unit_of(field)
    return '1 byte' if text == '1 bytes' else text


def timestamp(milliseconds: int) -> str:
    """Return an asterisk for a time. No clock gives a negative one, or one beyond the year 9999, so those stay."""
    if milliseconds < 0:
        return str(milliseconds)
    if milliseconds < YEAR_10000:
        return '*'
    cycles, rest = divmod(milliseconds, CYCLE_MS)
    time = datetime.datetime.fromtimestamp(rest // 1000, datetime.UTC)
    date = f'{MONTHS[time.month - 1]} {time.day:2}, {time.year + CYCLE_YEARS * cycles}'
    return f'{date} {time:%H:%M:%S}.{rest % 1000:03}000000 UTC ({milliseconds})'


def operations(number: int) -> str:
    """Return a set of ACL operations, such as `0x00000018 (READ, WRITE)`."""
    known = enumerations()[OPERATIONS]['names'] | {str(OMITTED_BIT): 'OMITTED'}
    names = [known.get(str(bit), f'bit {bit}') for bit in range(32) if number >> bit & 1]
    digits = f'{number & 0xFFFFFFFF:#010x}'
    return f'{digits} ({", ".join(names)})' if names else digits


def is_long(item: Item, text: str, longest: int = LONGEST_LINE) -> bool:
    return len(f'{item.title}: {text}'.encode()) > longest or text.endswith(('…', '...'))


def integer(item: Item) -> str:
    """Return a number with its name or its unit, or an asterisk if it is a time."""
    number = item.value
    field = f'{item.name} {item.title}'
    if item.name in NAMED_BY_PLUGIN:
        return f'{item.text or "Unknown"} ({number})'
    if item.name.endswith(tree.CRC_STATUS):
        return CRC_STATUSES[int(number)]
    if item.name in HEX_DIGITS:
        return f'0x{int(number):0{HEX_DIGITS[item.name]}x}'
    if name := name_of(field, number):
        return f'{name} ({number})'
    is_operations = item.title.endswith('AuthorizedOperations')
    has_format = is_operations or is_timestamp(field) or unit_of(field)
    if not has_format or is_private(item.name, item.title):
        return number
    if is_operations:
        text = operations(int(number))
        return number if is_long(item, text) else text
    if item.kind == items.LONG and is_timestamp(field):
        return timestamp(int(number))
    return with_unit(field, number)


def string(item: Item) -> str:
    text = item.text or item.value
    has_nul = item.name.startswith(AVRO) and '\\u0000' in text.replace('\\\\', '')  # The value ends there.
    if is_long(item, text) and not has_nul:
        return item_text.long_string(item.value, is_quoted=text.startswith('"'))
    return text


def text_in_bytes(item: Item) -> str:
    quoted = f'"{item.text}"'
    if not item.text or is_long(item, quoted, LONGEST_LINE_OF_TEXT):
        return item_text.long_text(item.as_bytes())
    return quoted


def in_base64(text: str) -> str:
    """Return a UUID as Kafka writes it."""
    return base64.urlsafe_b64encode(uuid.UUID(text).bytes).decode().rstrip('=')


def written(item: Item) -> str:
    """Return the value of an item, such as `ALL (-1)` for Acks."""
    if item.wording is not None:
        return item.wording
    if item.kind == items.STRING:
        return string(item)
    if item.name.startswith(AVRO):
        is_long_bytes = item.kind == items.BYTES and is_long(item, item.text)
        return item.value if is_long_bytes else item.text or item.value
    match item.kind:
        case items.INTEGER | items.LONG:
            return integer(item)
        case items.ARRAY:
            return '1 element' if item.value == '1' else f'{item.value} elements'
        case items.TEXT:
            return text_in_bytes(item)
        case items.UUID if not item.name.startswith('kafka.registry.'):
            return f'{item.value} ({in_base64(item.value)})'
        case items.STRUCT:
            return item.text
        case _:
            return WITHOUT_CONTENT.get(item.kind, item.value)
