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
from kafkashark.concealing import secret_apis
from kafkashark.concealing.message_secrets import Concealer, Json
from kafkashark.concealing.secret_apis import MIN_ECHO

from .layout import MASK, Message, is_on_wire
from .rows import Row, Rows

# The values of parents that cannot repeat a secret
HARMLESS_SUMMARY = re.compile(r'struct|\d+ (element|RecordBatch|record|byte)(e?s)?')
CONCEALED = 'Bytes shown as ** and values shown as * may hold a password, key or token; --secrets shows them.'
WHOLE_BODY = 'The whole body is concealed, because a secret may be anywhere in it.'
# How a ConfigRecord and a UserScramCredentialRecord begin. A batch on its own does not say which topic it is from.
SECRET_METADATA = re.compile('01(04|0b)00')
TEXT_TYPES = {prefix + name: name for prefix in ('', 'nullable_') for name in ('string', 'bytes')}
CLIENT_ID_OFFSET = 14  # of its content in a request
LOST_END = b'x' * 60 + b'@'  # completes a token, or the password in a URL, that is cut short


def encodings(value: object) -> list[bytes]:
    """Return what a value of the JSON may be on the wire: its text, or the bytes that it gives in base64."""
    forms = [str(value).encode(errors='replace')]
    with contextlib.suppress(ValueError):
        forms.append(base64.b64decode(forms[0], validate=True))
    return forms


def ends_of_fields(message: Message, fields: set[str]) -> dict[str, set[int]]:
    """Return the offsets at which the rows of each field end. The names are in lower case."""
    ends: dict[str, set[int]] = {field: set() for field in fields}
    for row in filter(is_on_wire, message.rows if fields else ()):
        if (name := row['name'].lower()) in ends:
            ends[name].add(row['offset'] + row['size'])
    return ends


def conceal_value(message: Message, value: object, field_ends: set[int]) -> bool:
    """Conceal a value wherever it occurs, or a short one at the end of rows of its field. Return if it was found."""
    is_found = False
    for form in filter(None, encodings(value)):
        ends = field_ends if len(form) < MIN_ECHO else None
        for start, data, _ in message.runs:
            at = -1
            while (at := data.find(form, at + 1)) >= 0:
                if ends is None or start + at + len(form) in ends:
                    message.paint(start + at, len(form), 'concealed')
                    is_found = True
                    at += len(form) - 1 if ends is None else 0
    return is_found


def text_type(row: Row) -> str | None:
    """Return string or bytes for a row of such a type."""
    return TEXT_TYPES.get(row.get('type', ''))


@functools.lru_cache(maxsize=4096)
def is_secret_label(label: str) -> bool:
    return bool(secret_apis.IN_NAME.search(label))


def has_secret_name(row: Row) -> bool:
    """The user's own records are not inspected."""
    return row['part'] != 'record' and is_secret_label(row['label'])


def masked(row: Row) -> Row:
    """A computed row, or one of a record's decoded content, has its value in its name, after a colon."""
    if 'severity' in row:
        return row | {'label': secret_apis.concealed(row['label'].replace('\\"', '"'))}
    name = secret_apis.concealed(row['name'].partition(': ')[0])
    return row | {'name': name, 'label': ' '.join(filter(None, (name, row.get('type'), '=', MASK)))}


def shows_value(row: Row) -> bool:
    return ': ' in row.get('name', '') or 'value' in row and not HARMLESS_SUMMARY.fullmatch(row['value'])


def is_secret_field(data: bytes) -> bool:
    """The length in front of a name may be a letter, which would hide the beginning of a word from the pattern."""
    return any(secret_apis.IN_NAME.search(data[length:].decode('latin-1')) for length in range(3))


def conceal_unseen(message: Message, may_have_secrets: bool) -> None:
    """Conceal what the JSON lacks: bytes that are not decoded, and names that are decoded from a byte field."""
    for row, following in itertools.pairwise(itertools.chain(message.rows, [{'depth': 0}])):
        kind = text_type(row)
        is_leaf = kind == 'string' or following['depth'] <= row['depth'] or 'severity' in following
        if not (kind and is_leaf and is_on_wire(row)) or message.has_part(row['offset'], row['size'], 'concealed'):
            continue
        is_opaque = kind == 'bytes' and row['part'] in ('batch', 'undecoded')
        content = b'' if row['part'] == 'record' else message.captured(row['offset'], row['size'])
        if may_have_secrets and is_opaque or is_secret_field(content):
            message.paint(row['offset'], row['size'], 'concealed')
    for offset, size in message.spans('undecoded'):  # a field that the capture has cut has no row
        if is_secret_field(message.captured(offset, size) + LOST_END):
            message.paint(offset, size, 'concealed')


def concealed_rows(message: Message) -> Iterator[Row]:
    """Mask the rows that overlap concealed bytes. What is decoded from a concealed value is left out."""
    is_hidden = [False]  # by depth; a row without bytes of its own follows its parent
    value: Row | None = None  # the concealed string or bytes that the current row is below
    for row in message.rows:
        del is_hidden[row['depth'] :]
        has_bytes = is_on_wire(row)
        is_hidden.append(message.has_part(row['offset'], row['size'], 'concealed') if has_bytes else is_hidden[-1])
        if value and row['depth'] <= value['depth']:
            value = None
        if value and 'severity' in row:
            row = row | {'depth': value['depth'] + 1}
        elif value and not (row['name'] == 'length' and row['depth'] == value['depth'] + 1):
            continue
        elif not value and is_hidden[-1] and text_type(row):
            value = row
        yield masked(row) if is_hidden[-1] and shows_value(row) or has_secret_name(row) else row


def is_metadata(name: str) -> bool:
    return any(one.name == name and one.first.topic == secret_apis.METADATA_TOPIC for one in schemas.structures())


def conceal(message: Message, line: Json, concealer: Concealer) -> None:
    """Change a message, and add a note if it had a secret. Messages must come in the order of the capture."""
    is_structure = 'structure_version' in line
    api = apis.find(str(line.get('api_key')))
    may_be_token = not (is_structure or api and line['api_version'] in api.versions)  # any bytes read as a header
    keys = 'api', 'schema_file', 'byte_fields', 'header', 'body', 'data', *['malformed'] * may_be_token
    if is_structure:
        concealer.conceal_structure(line, is_metadata(line['title']))
    else:
        concealer.conceal({key: line[key] for key in keys if key in line})
    head = (row for row in message.top_rows if is_on_wire(row) and row['part'] in ('frame', 'header'))
    body_start = max((row['offset'] + row['size'] for row in head), default=0)
    has_rest = any(row['part'] == 'undecoded' for row in message.top_rows)
    is_unclear = concealer.may_have_secrets and (has_rest or 'malformed' in line or 'incomplete' in line)
    is_unclear |= is_structure and any(
        SECRET_METADATA.match(row.get('value', '')) for row in message.rows if row['part'] == 'record'
    )
    ends = ends_of_fields(message, {str(field).lower() for _, field, _ in concealer.replaced})
    for parent, field, value in concealer.replaced:
        is_found = conceal_value(message, value, ends[str(field).lower()])
        if not is_found or message.is_compressed and parent is not line['header']:
            is_unclear = True
    if is_unclear:
        client_id = message.captured(CLIENT_ID_OFFSET, body_start - CLIENT_ID_OFFSET - 1)  # a tag count may follow
        start = CLIENT_ID_OFFSET if b'\0' in client_id else body_start  # it has taken in the body
        if may_be_token and ('malformed' in line or 'incomplete' in line):
            start = 4
        message.paint(start, message.size - start, 'concealed')
    conceal_unseen(message, concealer.may_have_secrets)
    has_secret_row = (has_secret_name(row) and masked(row) != row for row in message.rows)
    if message.has_part(0, message.size, 'concealed') or any(has_secret_row):
        message.rows = Rows(concealed_rows(message))
        message.notes.append(f'{WHOLE_BODY} {CONCEALED}' if is_unclear else CONCEALED)
