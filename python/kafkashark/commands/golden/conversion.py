"""Converts the items of messages to the trees of fields from which the plain and the stable text are written.

A field is left out or normalized only by its filter name. The man page lists all of these.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import fnmatch
import functools
import re
from collections.abc import Iterator

from kafkashark.concealing import secret_apis

from . import experts, item_text, items, members, tree, values, varying
from .items import Facts, Item
from .tree import Field
lazy from .effects import documents

# Patterns for filter names
LEFT_OUT_NAMES = """
    len correlation_id forwarded.correlation_id length compact_length content.length record.length tagged_fields.count
    tagged_field_size record.timestamp_delta record_batch.batch_length record_batch.crc message.message_size message.crc
    legacy.re*_length legacy.message.length legacy.message_set.length legacy.message.checksum throttle_time error.topic
    error.partition error.group record.key.length record.value.length record.header.*.length
"""
LEFT_OUT = [f'kafka.{name}' for name in LEFT_OUT_NAMES.split()]
FRAMING = 'kafka.frame'  # has only the size of its message
BEARER_PAIR = 'kafka.sasl.oauthbearer.pair'  # is left out too, but its token must be known as a secret
IN_TITLE = 'kafka.api_key', 'kafka.api_version', 'kafka.request_key', 'kafka.request.version', 'kafka.client_id'
USER_FIELD = re.compile(r'kafka\.avro\..*|(?!kafka\.).*')  # a field in a decoded key or value
DECLARED = re.compile(r'kafka\.record\.(key|value)\.(number|float|uuid|json)')  # visible only in a declared format
HEADERS = 'kafka.request_header', 'kafka.response_header'
COMPRESSED = frozenset({'kafka.record_batch.compressed', 'kafka.message.compressed', 'kafka.legacy.message.compressed'})
VALUE_JSON = 'kafka.record.value.json'
JSON = 'kafka.record.key.json', VALUE_JSON
PROTOBUF = 'protobuf'
SPECIAL = frozenset({tree.TAGGED, *tree.USER_BYTES, *values.UNNAMED_IN, ''})  # These need more than their children.

JSON_STRING = re.compile(r'"(?:[^"\\]++|\\.)*+"')
NAMED_NUMBER = re.compile(r'[^,:]* \((-?\d+)\)')  # as values.integer() writes it


@functools.cache
def is_shown_field(name: str, is_computed: bool) -> bool:
    """Return whether the text shows the field with this filter name.

    Computed fields are left out, except for the status of a CRC, because a later release may add more of them.
    """
    if name == BEARER_PAIR or any(fnmatch.fnmatchcase(name, pattern) for pattern in LEFT_OUT):
        return False
    return not is_computed or name.endswith(tree.CRC_STATUS)


def tagged_fields(item: Item) -> Iterator[Field]:
    """Yield a known tagged field by its name, and an unknown one by its tag."""
    for entry in item.children:
        if not entry.field:
            continue
        tag = entry.child(tree.TAG)
        if tag is None:
            yield entry.field
            continue
        content = [field for field in entry.field.children if field.name != tree.TAG]
        if all(field.name == 'kafka.tagged_field_data' for field in content):
            data = content[0].value if content else '(empty)'
            yield Field(f'tag {values.written(tag)}', data, name=tree.TAG)
        else:
            yield from content


def without_compressed(item: Item, fields: list[Field]) -> list[Field]:
    """Leave out compressed bytes, which vary with the timestamps in them, if the records show all else."""
    compressed = (child for child in item.children if child.field and child.name in COMPRESSED)
    is_decompressed = any(not experts.is_at(child, *experts.NOT_DECOMPRESSED) for child in compressed)
    if is_decompressed and any(map(tree.has_records, fields)):
        return [field for field in fields if field.children or field.name not in COMPRESSED]
    return fields


def fields_below(item: Item) -> tuple[Field, ...]:
    if item.name == tree.TAGGED:
        fields = list(tagged_fields(item))
    elif item.name in tree.USER_BYTES:
        fields = decoded_fields(item)
    else:
        fields = without_compressed(item, [child.field for child in item.children if child.field])
    # Records that the plugin shows as bytes instead are not lost.
    if experts.is_at(item, experts.TOO_MANY_ITEMS) and not any(field.name == tree.RECORD_DATA for field in fields):
        fields.append(Field('', name=tree.LOST_SUCCESSES if experts.lacks_only_successes(item) else tree.LOST_ITEMS))
    if item.name in values.UNNAMED_IN:
        return tuple(without_names(field, values.UNNAMED_IN[item.name]) for field in fields)
    return tuple(fields)


def concerns_parent(item: Item) -> bool:
    """Return whether an item may change the field of its parent in another way than by being a part of it."""
    return item.name in COMPRESSED or item.name == experts.EXPERT or (not item.name and not is_packed(item))


def field_of(item: Item) -> Field | None:
    """Return the field of an item whose children have theirs, or None if the text does not show it."""
    if item.is_hidden or not is_shown_field(item.name, item.is_computed):
        return None
    if is_packed(item):
        return Field(item.title, item.text, name=tree.PACKED)
    if experts.is_unlisted(item):
        return None
    name = item.name or protobuf_name(item)
    children = fields_below(item) if item.children else ()
    if name == tree.TAGGED:
        return Field('tagged fields', '', children, name) if children else None
    if name in tree.USER_BYTES and (content := record_content(item, children)) is not None:
        return Field(item.title, content, name=name)
    if not children:
        return Field(item.title, single_value(item), (), name, name == tree.ERROR and experts.is_transient(item))
    if item.kind == items.BITS and item.value != '0':
        return Field(item.title, f'other bits {int(item.value):#x}', children, name)
    return Field(item.title, '', children, name)


def is_packed(item: Item) -> bool:
    """Return whether an item has all records of a batch: see packed.py."""
    return not item.name and item.kind == items.STRUCT and item.title == 'packed'


def convert(item: Item) -> None:
    """Give an item and all below it their fields."""
    for child in item.children:
        convert(child)
    item.field = field_of(item)


def protobuf_name(item: Item) -> str:
    """Return a substitute for the filter name that a field of Wireshark's Protobuf lacks, or else nothing."""
    name_in_schema = item.child('protobuf.field.name')
    return tree.PROTOBUF_FIELD + name_in_schema.value if name_in_schema else ''


@functools.cache
def is_users_own(name: str) -> bool:
    return bool(USER_FIELD.fullmatch(name))


def single_value(item: Item) -> str:
    """Return the value of a field that has no others below it."""
    if is_users_own(item.name):  # then its name does not say whether it varies
        value = values.written(item)
        if item.name.startswith(values.AVRO) and varying.is_implausible_time(value):
            return value
        value = varying.without_times_and_uuids(value)
    else:
        placeholder = varying.placeholder(item.name, items.on_one_line(item.value))
        value = placeholder or varying.without_times_and_uuids(values.written(item))
    if item.data and value != '*' and not varying.ID.fullmatch(value):
        value = item_text.ambiguous_string(item) or value
    if item.title in varying.METADATA_OFFSETS and value != '-1':
        return '*'
    return value


def json_in(item: Item) -> Item | None:
    """Return the item that has a whole key or value as JSON, if there is one."""
    return next((child for child in item.children if child.name in JSON), None)


def record_content(item: Item, children: tuple[Field, ...]) -> str | None:
    """Return a record's key or value as one text. Return None if it has no bytes, or the fields below describe it."""
    json = json_in(item)
    if json and any(DECLARED.fullmatch(child.name) for child in children):
        return varying.without_times_and_uuids(items.on_one_line(json.value))
    if item.kind not in items.WITH_BYTES or any(child.name.startswith('kafka.') for child in children):
        return None
    text = item_text.user_bytes(item.as_bytes())
    for mismatch in experts.format_mismatches(item):
        text += f' (Not decoded as {mismatch})'
    return text


def decoded_fields(item: Item) -> list[Field]:
    """Return the fields below a key or value. If a schema describes it as Protobuf, one line has the whole message."""
    fields = [child.field for child in item.children if child.field]
    untyped = item.child(PROTOBUF)
    if not untyped or not untyped.is_hidden:
        return fields
    header = [field for field in fields if field.name.startswith('kafka.registry.')]
    if not header:  # The text has the bytes.
        return []
    json = json_in(item)
    if not json:  # The data does not fit the schema.
        return [*header, Field('bytes', item.value, name=PROTOBUF)]
    # A map is written in any order. The members of a key keep theirs, because Kafka compares its bytes.
    text = documents.with_sorted_members(json.value) if json.name == VALUE_JSON else json.value
    return [*header, Field('data', normalized_protobuf(items.on_one_line(text)), name=tree.PROTOBUF_JSON)]


def normalized_protobuf(text: str) -> str:
    """Normalize the times and UUIDs in the strings of a message. A Timestamp stays, as any other numbers do."""
    return JSON_STRING.sub(normalized_string, text)


def normalized_string(string: re.Match[str]) -> str:
    return string[0] if members.PROTOBUF_TIMESTAMP.fullmatch(string[0]) else varying.without_times_and_uuids(string[0])


def without_names(field: Field, name: str) -> Field:
    """Reduce the values of the fields with this filter name to their numbers."""
    if field.children:
        return field.with_children(without_names(child, name) for child in field.children)
    named = NAMED_NUMBER.fullmatch(field.value) if field.name == name else None
    return Field(field.label, named[1], (), name) if named else field


@functools.lru_cache(maxsize=4096)
def is_body(label: str, title: str) -> bool:
    """Return whether a part of a message is its body, whose name begins with that of the API."""
    api = title.split()[0]
    return label.replace(' ', '').casefold().startswith(api.casefold())


def message(layer: Item, facts: Facts) -> Field:
    """Return the tree of a message: its damage, what the title does not say of its header, and its body's fields."""
    fields = []
    if 'kafka.incomplete' in facts:
        fields.append(Field('incomplete', values.written(facts['kafka.incomplete']), name='kafka.incomplete'))
    if reasons := experts.malformations(facts):
        fields.append(Field('malformed', ', '.join(reasons), name='kafka.expert.malformed'))
    for part in layer.field.children if layer.field else ():
        if part.name in HEADERS:
            rest = tuple([field for field in part.children if field.name not in IN_TITLE])
            if rest:
                fields.append(Field('header', '', rest, part.name))
        elif is_body(part.label, layer.title):
            fields += part.children
        elif part.label != 'Frame':
            fields.append(part)
    return Field(layer.title, '', tuple(fields))


def client_of(facts: Facts) -> str:
    """Return the client ID of a message as the text shows it."""
    own = facts.get('kafka.client_id')
    if own and not own.value:
        return 'no client ID' if own.kind == items.NULL else 'empty client ID'
    client_id = own.value if own else items.value_of(facts, 'kafka.exchange.client_id')
    return shown_client(client_id or 'no client ID')


@functools.lru_cache(maxsize=4096)
def shown_client(client_id: str) -> str:
    return varying.mark_uuids(secret_apis.concealed(items.on_one_line(client_id)))
