"""Converts dissected messages (PDML) to the trees of fields from which the plain and the stable text are written.

A field is left out or normalized only by its filter name. The man page lists all of these.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re
import sys
from collections.abc import Iterable, Iterator
from xml.etree.ElementTree import Element

from . import experts, item_text, pdml, tree, values, varying
from .pdml import Items
from .tree import Field

# Filter names
LEFT_OUT = re.compile(
    r'kafka\.(len|(forwarded\.)?correlation_id|(compact_|content\.|record\.)?length|tagged_fields\.count'
    r'|tagged_field_size|record\.timestamp_delta|record_batch\.(batch_length|crc)|message\.(message_size|crc)'
    r'|legacy\.(re\w+_length|message(_set)?\.length|message\.checksum)|throttle_time|sasl\.oauthbearer\.pair'
    r'|error\.(topic|partition|group))'
)
IN_TITLE = 'kafka.api_key', 'kafka.api_version', 'kafka.request_key', 'kafka.request.version', 'kafka.client_id'
DECLARED = re.compile(r'kafka\.record\.(key|value)\.(number|float|uuid|json)')  # visible only in a declared format
HEADERS = 'kafka.request_header', 'kafka.response_header'
COMPRESSED = frozenset({'kafka.record_batch.compressed', 'kafka.message.compressed', 'kafka.legacy.message.compressed'})

# The attributes that this module adds to items
LOSS = 'lost'  # mark_lost_items() sets it to tree.LOST_ITEMS or tree.LOST_SUCCESSES
FOLDED = 'field'  # fold() leaves the Field of an item in it


class SharedItem(Element):
    """An item without others below it, which many messages may have. It must not be changed."""

    __slots__ = ('field',)
    field: Field | None  # None if it is not shown


def shared_item(tag: str, attributes: dict[str, str]) -> SharedItem:
    item = SharedItem(tag, attributes)
    item.field = new_field(item) if is_shown(item) else None
    return item


def unshare(element: Element) -> None:
    """Replace the shared items below an element with copies, which may be changed."""
    parents = [parent for parent in element.iter() if len(parent)]
    for parent in parents:
        parent[:] = [Element(item.tag, item.attrib) if type(item) is SharedItem else item for item in parent]


@functools.cache
def is_shown_field(name: str, has_bytes: bool) -> bool:
    """Return whether the text shows the field with this filter name.

    A field without bytes is computed. Such fields are left out, except for the status of a CRC, because a later
    release may add more of them.
    """
    if LEFT_OUT.fullmatch(name):
        return False
    return has_bytes or name.endswith(tree.CRC_STATUS)


def is_shown(item: Element) -> bool:
    if item.get('hide') == 'yes':
        return False
    name = item.get('name', '')
    if not is_shown_field(name, item.get('size') != '0'):
        return False
    return name != '' or not experts.is_unlisted(item)


def tagged_fields(item: Element) -> Iterator[Field]:
    """Yield a known tagged field by its name, and an unknown one by its tag."""
    for entry in filter(is_shown, item):
        tag = entry.find(f"field[@name='{tree.TAG}']")
        if tag is None:
            yield convert(entry)
            continue
        content = [field for field in fields_below(entry) if field.name != tree.TAG]
        if all(field.name == 'kafka.tagged_field_data' for field in content):
            number = item_text.label(tag).value
            data = content[0].value if content else '(empty)'
            yield Field(f'tag {number}', data, name=tree.TAG)
        else:
            yield from content


def mark_lost_items(element: Element) -> None:
    """Set LOSS on each item below which the plugin has left something out, at Wireshark's limit of tree items."""
    for item in element.iter():
        if len(item) and experts.is_at(item, experts.TOO_MANY_ITEMS):
            loss = tree.LOST_SUCCESSES if experts.lacks_only_successes(item) else tree.LOST_ITEMS
            item.set(LOSS, loss)


def fields_below(item: Iterable[Element]) -> list[Field]:
    """Convert those of an item's children that the text shows."""
    fields = []
    is_decompressed = False
    for child in item:
        if type(child) is SharedItem:
            field = child.field
        elif is_shown(child):
            field = convert(child)
        else:
            continue
        if field is None or (field.name == tree.TAGGED and not field.children):
            continue
        fields.append(field)
        if field.name in COMPRESSED and not experts.is_at(child, *experts.NOT_DECOMPRESSED):
            is_decompressed = True
    if is_decompressed and any(map(tree.has_records, fields)):
        # The compressed bytes vary with the timestamps in them, and the records show all else.
        return [field for field in fields if field.children or field.name not in COMPRESSED]
    return fields


def convert(item: Element) -> Field:
    """Return the Field of an item. Those of short values are cached, because most of them recur."""
    if folded := item.get(FOLDED):
        # fold() has put a Field into this attribute, although attributes are declared as strings.
        return folded  # type: ignore[return-value]
    show = item.get('show', '')
    if len(item) or len(show) > tree.WIDTH:
        return new_field(item)
    return cached_field(item.get('name', ''), item.get('showname', ''), show, item.get('value', ''))


@functools.lru_cache(maxsize=4096)
def cached_field(name: str, showname: str, show: str, value: str) -> Field:
    return new_field(Element('field', name=name, showname=showname, show=show, value=value))


def new_field(item: Element) -> Field:
    name = sys.intern(item.get('name', '')) or protobuf_name(item)
    if name == tree.PACKED:
        return Field('packed', item.get('show', ''), name=tree.PACKED)
    line = item.get('showname') or item.get('show', '')
    label = item_text.without_marks(line.partition(': ')[0])
    children = tuple(tagged_fields(item) if name == tree.TAGGED else fields_below(item))
    if name in tree.USER_BYTES:
        content = record_content(item, children)
        if content is not None:
            return Field(label, content, name=name)

    loss = item.get(LOSS)
    # Records that the plugin shows as bytes instead are not lost.
    if loss and len(item) and not any(child.name == 'kafka.records.data' for child in children):
        children += (Field('', name=loss),)
    if name == tree.TAGGED:
        return Field('tagged fields', '', children, name)
    if name in values.UNNAMED_IN:
        children = tuple(without_names(child, values.UNNAMED_IN[name]) for child in children)
    if children:
        return Field(label, item_text.other_bits(item), children, name)
    is_transient = name == tree.ERROR and experts.is_transient(item)
    return Field(label, single_value(item, name, label), (), name, is_transient)


def protobuf_name(item: Element) -> str:
    """Return a substitute for the filter name that a Protobuf field lacks. It is empty for any other item."""
    name_in_schema = item.find("field[@name='protobuf.field.name']")
    if name_in_schema is None:
        return ''
    return tree.PROTOBUF_FIELD + name_in_schema.get('show', '')


def single_value(item: Element, name: str, label: str) -> str:
    """Return the value of a field that has no others below it."""
    is_users_own = item_text.USER_FIELD.fullmatch(name)  # then its name does not say whether it varies
    value = item_text.whole_value(item) if is_users_own else item_text.normalized_value(item)
    is_placeholder = value == '*' or varying.ID.fullmatch(value) is not None
    if item.get('value') and not is_placeholder:
        value = item_text.ambiguous_string(item) or value
    if label in varying.METADATA_OFFSETS and value != '-1':
        return '*'
    return value


def record_content(item: Element, children: tuple[Field, ...]) -> str | None:
    """Return a record's key or value as one text. Return None if it has no bytes, or the fields below describe it."""
    if any(DECLARED.fullmatch(child.name) for child in children):
        json = next(child.get('show', '') for child in item if child.get('name', '').endswith('.json'))
        return varying.without_times_and_uuids(json)
    show = item.get('show', '')
    if not pdml.is_bytes(show) or any(child.name.startswith('kafka.') for child in children):
        return None
    text = item_text.user_bytes(pdml.to_bytes(show))
    for mismatch in experts.format_mismatches(item):
        text += f' (Not decoded as {mismatch})'
    return text


def without_names(field: Field, name: str) -> Field:
    """Reduce the values of the fields with this filter name to their numbers."""
    if field.children:
        return field.with_children(without_names(child, name) for child in field.children)
    if field.name != name or values.JOINED.search(field.value):
        return field
    return Field(field.label, values.stated(field.value) or field.value, (), name)


def fold(item: Element, items: Items) -> None:
    """Replace the content of an item with its Field, which takes much less memory. `items` are the fields in it.

    Hidden copies of its expert infos and client IDs stay, because those are later looked up in the whole message.
    """
    field = convert(item)
    kept = [
        Element('field', inner.attrib, hide='yes')
        for name, inner in items.items()
        if name.startswith(('kafka.expert.', 'kafka.client_id'))
    ]
    item.clear()
    item.attrib = {'name': field.name, FOLDED: field}  # type: ignore[dict-item]
    item.extend(kept)


def is_body(part: Field, title: str) -> bool:
    """Return whether a part of a message is its body, whose label begins with the name of the API."""
    api = title.split()[0]
    return part.label.replace(' ', '').casefold().startswith(api.casefold())


def message(layer: Element, items: Items, title: str) -> Field:
    """Return the tree of a message: its damage, what the title does not say of its header, and its body's fields."""
    fields = []
    if 'kafka.incomplete' in items:
        reason = item_text.label(items['kafka.incomplete']).value
        fields.append(Field('incomplete', reason, name='kafka.incomplete'))
    if reasons := experts.malformations(items):
        fields.append(Field('malformed', ', '.join(reasons), name='kafka.expert.malformed'))
    for part in fields_below([part for part in layer if part.get('showname') != 'Frame']):
        if part.name in HEADERS:
            rest = tuple(field for field in part.children if field.name not in IN_TITLE)
            if rest:
                fields.append(Field('header', '', rest, part.name))
        elif part.label == 'Frame':  # the filter above only saves time, and misses a label with a value
            continue
        elif is_body(part, title):
            fields += part.children
        else:
            fields.append(part)
    return Field(title, '', tuple(fields))


def client_of(items: Items) -> str:
    """Return the client ID of a message as the text shows it."""
    own_id = pdml.shown(items, 'kafka.client_id')
    if 'kafka.client_id' in items and not own_id:
        is_null = item_text.label(items['kafka.client_id']).value == 'null'
        return 'no client ID' if is_null else 'empty client ID'
    client_id = own_id or pdml.shown(items, 'kafka.exchange.client_id') or 'no client ID'
    return varying.mark_uuids(item_text.escaped(client_id))
