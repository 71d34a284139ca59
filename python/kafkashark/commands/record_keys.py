"""Compares the keys of records with the values of `kafkashark records --key`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import contextlib
import os
import re

from kafkashark import library
from kafkashark.cli.options import WINDOW_FORMATS
from kafkashark.concealing.message_secrets import Json

UNESCAPED = re.compile(r'[ !#-\[\]-~]*')  # printable ASCII without " and \, which JSON would escape
INTEGER_FORMATS = {2: 'int16', 4: 'int32', 8: 'int64'}  # by their sizes in bytes


def float_or_marked(text: str) -> float | str:
    """Parse a number. One that a float would round keeps its digits, so that it matches no other key."""
    number = library.parse_exactly(text)
    return number if isinstance(number, float) else library.marked(text)


def number_in(text: str) -> int | float | str | None:
    """Return the number that the text spells, if any. An integer is tried first, because a float would round it."""
    for parse in int, float_or_marked:
        with contextlib.suppress(ValueError):
            return parse(text)
    return None


class WantedKeys:
    """The values of --key. Each may be text, a number, decoded JSON or base64."""

    def __init__(self, texts: list[str]) -> None:
        self.texts = texts
        self.numbers = {number_in(text) for text in texts} - {None}
        self._bytes = {os.fsencode(text) for text in texts}
        # rules_out() searches a line for these bytes, such as b'"key":"order-17"'. If JSON may escape a character in
        # one of the keys, its spelling in the line is not known. The list then stays empty, and nothing is ruled out.
        self._json_members: list[bytes] = []
        if all(map(UNESCAPED.fullmatch, texts)):
            self._json_members = [b'"key":"%s"' % key for key in self._bytes]

    def rules_out(self, line: bytes) -> bool:
        """Return whether a search in the unparsed JSON line shows that the record has another key.

        That works for a key that is text or null, which has no "key_format".
        """
        if not self._json_members or b'"key_format":' in line:
            return False
        return not any(map(line.__contains__, self._json_members))  # faster than a generator

    def matches(self, record: Json) -> bool:
        if 'key_named' in record and library.encode(record['key_named']) in self.texts:
            return True
        key = record['key']
        key_format = record.get('key_format')
        if key_format == 'base64':
            return key in self.texts or base64.b64decode(key) in self._bytes
        if key_format == 'decoded':
            return self._matches_decoded(record)
        return key is not None and key.encode() in self._bytes

    def _matches_decoded(self, record: Json) -> bool:
        key = record['key']
        if record.get('key_schema') in WINDOW_FORMATS and self._matches_inner_key(record):
            return True
        if record.get('key_schema') == 'uuid' and key in map(str.lower, self.texts):
            return True
        if type(key) in (int, float, str) and key in self.numbers:  # isinstance() would take True for 1
            return True
        text = key if isinstance(key, str) else library.encode(key)
        return text in self.texts or record.get('key_base64') in self.texts

    def _matches_inner_key(self, record: Json) -> bool:
        """A key with a window describes its inner key with the same members as a record does."""
        forms = record['key'], record.get('key_named')
        return any(isinstance(form, dict) and 'key' in form and self.matches(form) for form in forms)

    def matching_format(self, key: bytes) -> str | None:
        """Return the integer format in which a binary key is one of the wanted numbers, if there is such a format."""
        if len(key) in INTEGER_FORMATS and int.from_bytes(key, 'big', signed=True) in self.numbers:
            return INTEGER_FORMATS[len(key)]
        return None
