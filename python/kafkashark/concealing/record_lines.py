"""Conceals the secrets in the lines of `-z kafka,records`. A line that cannot have one is not parsed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re

from kafkashark import library
from kafkashark.base.wire_text import json_line

from . import plain_lines, secret_fields
from .message_secrets import Concealer
from .secret_apis import METADATA_TOPIC, METADATA_TOPIC_ID

ORIGIN_END = b',"offset":'
NO_TOPIC = b',"topic":null,'
KEY = b',"key":'
STORED = b',"direction":"stored",'
# How the value of a secret record of the metadata log begins, in base64
SECRET_METADATA = re.compile(b'":"(?:%s)' % b'|'.join(map(base64.b64encode, secret_fields.SECRET_METADATA_LAYOUTS)))
METADATA_NAMES = re.compile(f'"(?:{METADATA_TOPIC}|{METADATA_TOPIC_ID})"'.encode())
# A decoded record without any string but a topic's ID. Most records of the metadata log are of this kind.
WITHOUT_TEXT = re.compile(
    rb"""
    ,"key":null,"headers":\[\],"value":\{
    (?: "TopicId":"[0-9a-f-]{36}" | "(?!value_format)\w+": | [^"]++ )*+
    "value_format":"decoded",
    """,
    re.VERBOSE,
)


class RecordLines:
    """The origin of a record is the part of its line before "offset". All records of a batch share it."""

    def __init__(self) -> None:
        self._concealer = Concealer()
        self._plain_origin = b'\n'  # the latest origin without a sign of secrets; no line begins with this value
        self._is_of_metadata = False  # That origin is in the metadata log.
        self._is_stored = False  # That origin is a broker's file.

    def concealed(self, line: bytes, key_start: int, has_schema: bool) -> bytes:
        """Return a line without its secrets.

        The caller has searched the line already: `key_start` is the place of KEY, and `has_schema` is false only if
        neither the key nor the value has a schema.
        """
        if not line.startswith(self._plain_origin):
            origin = line[: line.index(ORIGIN_END) + len(ORIGIN_END)]
            if origin.find(NO_TOPIC) >= 0:
                return self._searched(line)
            has_sign = plain_lines.has_sign_outside_records(origin)
            if has_sign and plain_lines.has_sign_outside_records(METADATA_NAMES.sub(b'', origin)):
                return self._searched(line)
            self._plain_origin = origin
            self._is_of_metadata = has_sign  # The name of that log was the only sign.
            self._is_stored = origin.find(STORED) >= 0
        if self._is_of_metadata:
            return line if WITHOUT_TEXT.match(line, key_start) else self._searched(line)
        if self._is_stored and SECRET_METADATA.search(line, key_start):
            return self._searched(line)
        has_connect_key = plain_lines.CONNECT_KEY.match(line, key_start + len(b',"'))
        if has_connect_key or (has_schema and plain_lines.has_sign_in_records(line[key_start:])):
            return self._searched(line)
        return line

    def _searched(self, line: bytes) -> bytes:
        record = library.decode(line, parse_huge=library.marked, parse_float=library.marked)
        is_changed = self._concealer.conceal_record(record)
        return json_line(record) if is_changed else line
