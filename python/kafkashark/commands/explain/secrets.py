"""Conceals passwords, keys and tokens in the bytes and rows of an explained message.

message_secrets finds them in the message's JSON. This module finds their bytes, and the rows that show those bytes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import contextlib
import functools
import itertools
import re
from collections.abc import Iterator

from kafkashark.base import apis, schemas
from kafkashark.concealing import connect_records, secret_apis, secret_fields
from kafkashark.concealing.echoes import MIN_ECHO
from kafkashark.concealing.message_secrets import Concealer, Json
from kafkashark.concealing.secret_apis import LOST_END

from .layout import MASK, Message, is_on_wire
from .rows import Row, Rows

# The values of rows that only summarize their children, such as "3 elements", and so cannot repeat a secret
HARMLESS_SUMMARY = re.compile(r'struct|\d+ (element|RecordBatch|record|byte)(e?s)?')
# A computed row, or one of a record's decoded content, has no `value`. Its `name` is Wireshark's label, "Name: value".
VALUE_SEPARATOR = ': '
CONCEALED = 'Bytes shown as ** and values shown as * may hold a password, key or token; --secrets shows them.'
WHOLE_BODY = 'The whole body is concealed, because a secret may be anywhere in it.'
TEXT_TYPES = {'string': 'string', 'nullable_string': 'string', 'bytes': 'bytes', 'nullable_bytes': 'bytes'}
SIZE_FIELD_LENGTH = 4
CLIENT_ID_OFFSET = 14  # of the client ID's first character in a request
MAX_DOCUMENT = 200  # characters of a record's value in a label
NEARLY_FULL_LABEL = 230  # bytes; Wireshark truncates a label at 239


def encodings(value: object) -> list[bytes]:
    """Return what a value of the JSON may be on the wire: its text, or the bytes that it gives in base64."""
    forms = [str(value).encode(errors='replace')]
    with contextlib.suppress(ValueError):
        forms.append(base64.b64decode(forms[0], validate=True))
    return forms


def ends_of_fields(message: Message, fields: set[str]) -> dict[str, set[int]]:
    """Return the offsets at which the rows of each field end. The names are in lower case."""
    ends: dict[str, set[int]] = {field: set() for field in fields}
    if not fields:  # this saves a pass over all rows
        return ends
    for row in filter(is_on_wire, message.rows):
        name = row['name'].lower()
        if name in ends:
            ends[name].add(row['offset'] + row['size'])
    return ends


def occurrences(message: Message, secret: bytes, field_ends: set[int]) -> Iterator[int]:
    """Yield the offsets of a secret. A short one may occur by chance, so it counts only where its field ends."""
    is_short = len(secret) < MIN_ECHO
    step = 1 if is_short else len(secret)  # a chance match may overlap the real one
    for run in message.runs:
        index = run.data.find(secret)
        while index >= 0:
            offset = run.start + index
            if not is_short or offset + len(secret) in field_ends:
                yield offset
            index = run.data.find(secret, index + step)


def conceal_value(message: Message, value: object, field_ends: set[int]) -> bool:
    """Conceal the bytes of a value from the JSON, and return whether they were found."""
    is_found = False
    for secret in encodings(value):
        if not secret:
            continue
        for offset in occurrences(message, secret, field_ends):
            message.paint(offset, len(secret), 'concealed')
            is_found = True
    return is_found


def text_type(row: Row) -> str | None:
    """Return 'string' or 'bytes' for a row of such a type, whether nullable or not, and otherwise None."""
    return TEXT_TYPES.get(row.get('type', ''))


@functools.lru_cache(maxsize=4096)
def is_secret_label(label: str) -> bool:
    return secret_apis.has_secret_name(label)


def has_secret_name(row: Row) -> bool:
    """Return whether a row shows a name with a secret in it, such as a token as a client ID. Records are exempt."""
    if row['part'] == 'record':
        return False
    label = row['label']
    # A computed row may repeat a name, but has no bytes in which the secret could be found if its label is cut.
    if 'computed' in row and len(label.encode()) >= NEARLY_FULL_LABEL:
        label += LOST_END
    return is_secret_label(label)


def masked(row: Row) -> Row:
    """Return a copy of a row with a mask for its value. An expert info loses only the secrets within its text."""
    if 'severity' in row:
        unescaped = row['label'].replace('\\"', '"')
        return row | {'label': secret_apis.concealed(unescaped)}
    bare_name, _, _ = row['name'].partition(VALUE_SEPARATOR)
    name = secret_apis.concealed(bare_name)
    words = [name, row.get('type'), '=', MASK]
    return row | {'name': name, 'label': ' '.join(word for word in words if word)}


def masked_in_part(message: Message, row: Row) -> Row:
    """Return a row whose value is a JSON document with a mask for each secret in it, and any other row masked."""
    is_document = row['part'] == 'record' and is_on_wire(row) and row.get('value', '').startswith('"{')
    if not is_document:
        return masked(row)
    position = row['offset']
    end = position + row['size']
    parts = []
    for offset, size in message.spans('concealed', position, row['size']):
        parts.append(message.captured(position, offset - position))
        position = offset + size
    parts.append(message.captured(position, end - position))
    text = MASK.encode().join(parts).decode(errors='replace')
    if not text.startswith('{'):
        return masked(row)
    shown = f'"{text}"' if len(text) <= MAX_DOCUMENT else f'"{text[:MAX_DOCUMENT]}…'
    return row | {'label': f'{row["name"]} {row["type"]} = {shown}'}


def shows_value(row: Row) -> bool:
    """Return whether the label of a row reveals anything of its bytes."""
    if VALUE_SEPARATOR in row.get('name', ''):
        return True
    return 'value' in row and not HARMLESS_SUMMARY.fullmatch(row['value'])


def is_secret_field(data: bytes) -> bool:
    """Return whether the bytes of a field have a secret.

    The field's length prefix may look like a letter, and so hide the beginning of a word from the pattern. The search
    is therefore repeated without the first byte, and without the first two.
    """
    return any(secret_fields.has_secret_bytes(data[length:]) for length in range(3))


def text_leaves(message: Message) -> Iterator[Row]:
    """Yield the rows of the message's strings, and of its byte fields that were not decoded any further."""
    sentinel = {'depth': 0}  # gives the last row a successor
    for row, following in itertools.pairwise(itertools.chain(message.rows, [sentinel])):
        kind = text_type(row)
        if not kind or not is_on_wire(row):
            continue
        has_inner_fields = following['depth'] > row['depth'] and 'severity' not in following
        if kind == 'string' or not has_inner_fields:
            yield row


def conceal_outside_json(message: Message, may_have_secrets: bool) -> None:
    """Conceal what the JSON lacks: bytes that are not decoded, and names that are decoded from a byte field."""
    for row in text_leaves(message):
        offset = row['offset']
        size = row['size']
        if row['part'] == 'record' or message.has_part(offset, size, 'concealed'):
            continue
        is_opaque = text_type(row) == 'bytes' and row['part'] in ('batch', 'undecoded')
        if (may_have_secrets and is_opaque) or is_secret_field(message.captured(offset, size)):
            message.paint(offset, size, 'concealed')
    for offset, size in message.spans('undecoded', 0, message.size):  # a field that the capture has cut has no row
        if is_secret_field(message.captured(offset, size) + LOST_END.encode()):
            message.paint(offset, size, 'concealed')


def conceal_damaged_records(message: Message) -> None:
    """Conceal the secrets of Kafka Connect in the records that the JSON lacks, because they are cut or malformed."""
    for run in message.runs:
        for start, end in connect_records.spans_in_batch(run.data):
            message.paint(run.start + start, end - start, 'concealed')


def is_connect_key(row: Row) -> bool:
    is_key = row['part'] == 'record' and row.get('name') == 'key'
    return is_key and bool(connect_records.KEY.fullmatch(row.get('value', '').strip('"').encode()))


def concealed_rows(message: Message) -> Iterator[Row]:
    """Yield the rows, with masks for the values that overlap concealed bytes.

    The rows that are decoded from a concealed string or byte field are left out, except its length and expert infos.
    """
    hidden_by_depth = [False]  # for the current row and its ancestors
    secret_field: Row | None = None  # the concealed string or byte field that the current row is below
    for row in message.rows:
        del hidden_by_depth[row['depth'] :]
        is_hidden = hidden_by_depth[-1]  # a row without bytes of its own follows its parent
        if is_on_wire(row):
            is_hidden = message.has_part(row['offset'], row['size'], 'concealed')
        hidden_by_depth.append(is_hidden)

        if secret_field and row['depth'] > secret_field['depth']:
            child_depth = secret_field['depth'] + 1
            if 'severity' in row:
                row = row | {'depth': child_depth}  # its parent may have been left out
            elif row['name'] != 'length' or row['depth'] != child_depth:
                continue
        elif is_hidden and text_type(row):
            secret_field = row
        else:
            secret_field = None

        needs_mask = (is_hidden and shows_value(row)) or has_secret_name(row)
        yield masked_in_part(message, row) if needs_mask else row


def is_metadata(name: str) -> bool:
    """Return whether the structure with this name is a record of the cluster's metadata topic."""
    topics = [structure.first.topic for structure in schemas.structures() if structure.name == name]
    return secret_apis.METADATA_TOPIC in topics


def is_structure(line: Json) -> bool:
    return 'structure_version' in line


def is_damaged(line: Json) -> bool:
    return 'malformed' in line or 'incomplete' in line


def may_be_token(line: Json) -> bool:
    """Return whether a message has an unknown API, or a version like text. Its "header" may then be a SASL token."""
    if is_structure(line):
        return False
    api = apis.find(str(line.get('api_key')))
    if api is None:
        return True
    return line['api_version'] not in api.versions and secret_apis.may_be_token(api.name, line['api_version'])


def find_secrets(line: Json, concealer: Concealer) -> None:
    """Pass the JSON of a message to the concealer, which then has the secrets in `replaced`."""
    if is_structure(line):
        concealer.conceal_structure(line, is_metadata(line['title']))
        return
    keys = ['api', 'sasl_token', 'schema_file', 'byte_fields', 'header', 'body', 'data', 'expert']
    if may_be_token(line):
        keys.append('malformed')  # the concealer takes a malformed message without a body for a token
    concealer.conceal({key: line[key] for key in keys if key in line})


def conceal_found(message: Message, line: Json, concealer: Concealer) -> bool:
    """Conceal the bytes of the secrets that the concealer has found. Return whether all of them were located."""
    fields = {str(field).lower() for _, field, _ in concealer.replaced}
    ends = ends_of_fields(message, fields)
    are_all_located = True
    for parent, field, value in concealer.replaced:
        is_found = conceal_value(message, value, ends[str(field).lower()])
        # A secret in compressed data cannot be located, even if its text also occurs elsewhere in the message.
        # Only the header is certain to be uncompressed.
        may_be_compressed = message.is_compressed and parent is not line.get('header')
        if not is_found or may_be_compressed:
            are_all_located = False
    return are_all_located


def may_have_undecoded_secret(message: Message, line: Json, concealer: Concealer) -> bool:
    """Return whether a secret may be in bytes that the plugin has not decoded, where the concealer cannot find it."""
    has_undecoded_rest = any(row['part'] == 'undecoded' for row in message.top_rows)
    if concealer.may_have_secrets and (has_undecoded_rest or is_damaged(line)):
        return True
    if is_damaged(line) and message.is_compressed and any(map(is_connect_key, message.rows)):
        return True
    if not is_structure(line):
        return False
    # A batch on its own does not say which topic it is from, so metadata records in it are not decoded.
    values = (row.get('value', '') for row in message.rows if row['part'] == 'record')
    return any(map(secret_fields.SECRET_METADATA.match, values))


def body_start(message: Message, line: Json) -> int:
    """Return the offset from which the whole body is concealed. It is earlier if the header may have been misread."""
    if may_be_token(line) and is_damaged(line):
        return SIZE_FIELD_LENGTH
    header_end = 0
    for row in message.top_rows:
        if is_on_wire(row) and row['part'] in ('frame', 'header'):
            header_end = max(header_end, row['offset'] + row['size'])
    # The last byte of the header is left out, because it may be the count of tagged fields.
    client_id = message.captured(CLIENT_ID_OFFSET, header_end - CLIENT_ID_OFFSET - 1)
    # A client ID with a zero byte probably has a wrong length, and so includes a part of the body.
    if b'\0' in client_id:
        return CLIENT_ID_OFFSET
    return header_end


def conceal(message: Message, line: Json, concealer: Concealer) -> None:
    """Conceal the secrets of a message, and add a note if it had any. Messages must come in the capture's order."""
    find_secrets(line, concealer)
    are_all_located = conceal_found(message, line, concealer)
    conceals_body = not are_all_located or may_have_undecoded_secret(message, line, concealer)
    if 'sasl_token' in line:  # It has no header, and is secret however much of it was decoded.
        message.paint(SIZE_FIELD_LENGTH, message.size - SIZE_FIELD_LENGTH, 'concealed')
    elif conceals_body:
        start = body_start(message, line)
        message.paint(start, message.size - start, 'concealed')
    elif is_damaged(line) or is_structure(line):
        conceal_damaged_records(message)
    conceal_outside_json(message, concealer.may_have_secrets)

    has_concealed_bytes = message.has_part(0, message.size, 'concealed')
    if has_concealed_bytes or any(masked(row) != row for row in message.rows if has_secret_name(row)):
        message.rows = Rows(concealed_rows(message))
        message.notes.append(f'{WHOLE_BODY} {CONCEALED}' if conceals_body else CONCEALED)
