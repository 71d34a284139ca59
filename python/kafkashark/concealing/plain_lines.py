"""Recognizes the lines of `-z kafka,messages,marked` in which Concealer would find nothing, without parsing them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re

from kafkashark.base import apis, schemas

from . import secret_apis
from .message_secrets import INTERNAL_SCHEMA, METADATA_TOPIC_ID, SENSITIVE_FIELDS

RECORDS_MARK = b'\x1e'  # stands before and after the records of a batch
API = re.compile(rb',"api":(?:"(\w+)"|null)')
# These are looked for outside of records. The keys announce what the API's own schemas do not describe.
FOREIGN_KEYS = '"data":', '"schema_file":', '"subscriptions":', '"assignments":'
SIGNS = [sign.encode() for sign in (*secret_apis.MARKS, *FOREIGN_KEYS, secret_apis.METADATA_TOPIC, METADATA_TOPIC_ID)]
INTERNAL_RECORD = re.compile(f'_schema":"(?:{INTERNAL_SCHEMA.pattern})"'.encode())


@functools.cache
def sensitive_apis() -> frozenset[str]:
    """Return those of Apache's APIs whose messages may have a secret even without one of the signs."""
    names = {facts['key']: name for name, facts in apis.generated()['apis'].items()}
    return secret_apis.NAMES | {
        names[schema.key]
        for schema in map(schemas.Schema, apis.generated(schemas.FILE)['schemas'])
        if schema.framing == 'message'
        and schema.folder != 'legacy'
        and any(field.path[-1].lower() in SENSITIVE_FIELDS for field, _ in schema.fields(0))
    }


@functools.cache
def plain_apis() -> frozenset[bytes]:
    return frozenset(name.encode() for name in apis.generated()['apis'].keys() - sensitive_apis())


def without_marks(marked: bytes) -> tuple[bytes, bool]:
    """Return the line as JSON, and whether it is certain to have no secret. The user's own records do not count."""
    parts = marked.split(RECORDS_MARK)
    line, outside = b''.join(parts), b''.join(parts[::2])
    api = API.search(outside)
    if not api or api[1] not in plain_apis() or any(map(outside.__contains__, SIGNS)):
        return line, False
    return line, not (b'_schema":"' in line and INTERNAL_RECORD.search(line))
