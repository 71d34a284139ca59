"""Conceals the secrets that earlier releases have left in a stored text: tokens in names, and secrets in records.

The capture may no longer have these secrets, so they are found in the stored lines themselves.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import heapq
import json
import re
from collections.abc import Iterable, Iterator

from kafkashark import library
from kafkashark.base import quoting
from kafkashark.concealing import connect_records, secret_apis, secret_fields
from kafkashark.concealing.message_secrets import Concealer
from kafkashark.concealing.secret_apis import MASK

from .. import item_text, varying
from ..stored import Text
from . import indentation, masked_items

HAS_SECRETS = 'warning: {path} may contain passwords or keys, which are now concealed; write it again'
# One of these is in each line that the patterns below can change. Most texts have none, and need no further work.
SIGN = re.compile(r'properties|"key\\?"|Value: |(Key|Value)\)|eyJ|cflt|="| = |[0-9a-f]{16}')
STRING = r'"(?:[^"\\]|\\.)*"'
KEY_STARTS = '|'.join(start.decode() for start in connect_records.KEY_STARTS)
ANY_KEYS = (
    b'connector-any',
    b'status-connector-any',
    connect_records.SESSION_KEY,
)  # stand for a key that --ignore has masked
# In the plain and the stable text, a value follows its key on the same line or on the next one.
KEY = re.compile(rf'(?:^ *|[:,] )key(?: bytes = .*\])?: (?:"(?P<key>(?:{KEY_STARTS}).{{0,1000}}?)"(?=$|, | \()|\*)')
VALUE = re.compile(r'(?:^ *|, )value(?: bytes = .*?B[\])])?: (?P<value>"(?: |\\[nrt])*\{.*"|7b[0-9a-f]+)(?=$|, | \()')
# In a text of effects, a line has the whole record.
EFFECT = re.compile(
    rf' +(?:"(?P<key>(?:{KEY_STARTS})(?:[^"\\]|\\.)*)"|\*)(?: \([^)]*\))?(?: again| in partition \d+)?: '
    rf'(?:(?P<quoted>{STRING})|(?P<bare>\{{.*))'
)
INTERNAL_CONTENT = re.compile(rf'\{{[^{{}}]*\}}(?= \((?P<schema>{secret_fields.INTERNAL_SCHEMA.pattern})\))')
# The value of a setting, after its name if both are on one line
SETTING = re.compile(
    r'(?:\b(?:Name|Key): (?P<name>[^,]{1,1000}), (?:ConfigOperation: [^,]+, )?|^ +)Value: (?P<value>.+?)'
    r'(?=, (?:ReadOnly|Source): |$)'
)
SETTING_IN_EFFECT = re.compile(rf'(?<=\w=){STRING}')
MASKED_KEY = re.compile(r' +(\*|"[^"]*<[^"]*")')  # Such records are sorted by their lines.
RAW_BYTES = re.compile(r'(?<=: )(?:[0-9a-f]{2}){8,}(?=$|, )')
TOKEN = re.compile(secret_apis.TOKEN, re.ASCII)
UUID_AFTER_TOKEN = re.compile(r'-uuid(-\d+)?$')
NUMBERED_UUID = re.compile(r'(?<=\buuid-)\d+\b')
TEXT_ROWS = 'string = ', 'bytes = ', 'text = '
OWN_ESCAPE = '\0'  # stands for a backslash that is not a part of the value


def concealed_value(key: str | None, value: bytes) -> bytes:
    """Return the value of a record without its secrets. The key is None if it is not known."""
    for candidate in ANY_KEYS if key is None else [key.encode()]:
        value = connect_records.concealed(candidate, value)
    return value


def concealed_text(key: str | None, text: str) -> str:
    return concealed_value(key, text.encode(errors='replace')).decode()


def concealed_string(key: str | None, string: str) -> str:
    """Return a value that is written as a JSON string without its secrets."""
    try:
        text = json.loads(string)
    except ValueError:
        return string
    concealed = concealed_text(key, text)
    return string if concealed == text else quoting.json_text(concealed)


def concealed_field(key: str | None, shown: str) -> str:
    """Return a value without its secrets, in the notation of the plain text: see item_text.user_bytes()."""
    if re.fullmatch(STRING, shown):  # --value-format string escapes the quotes of a document
        return concealed_string(key, shown)
    if shown.startswith('"'):
        start = shown.index('{')  # Escaped white space may precede the document.
        text = re.sub(r'\\(.)', lambda escape: '\\' if escape[1] == '\\' else OWN_ESCAPE + escape[1], shown[start:-1])
        concealed = concealed_text(key, text)
        return shown[:start] + concealed.replace('\\', '\\\\').replace(OWN_ESCAPE, '\\') + '"'
    if len(shown) % 2:
        return shown
    value = concealed_value(key, bytes.fromhex(shown))
    return shown if value.hex() == shown else varying.unmarked(item_text.user_bytes(value))


def concealed_internal_content(content: re.Match[str]) -> str:
    try:
        record = {'value': library.decode(content[0].encode()), 'value_schema': content['schema']}
    except ValueError:  # a part of it is masked
        return content[0]
    return quoting.json_text(record['value']) if Concealer().conceal_record(record) else content[0]


def concealed_bytes(digits: re.Match[str]) -> str:
    return MASK if secret_fields.has_secret_bytes(bytes.fromhex(digits[0])) else digits[0]


def concealed_setting(string: re.Match[str]) -> str:
    """Conceal the value of a setting, unless it is a name in which the secret is concealed already."""
    is_secret = MASK not in string[0] and secret_apis.SECRET_TEXT.search(string[0])
    return MASK if is_secret else string[0]


def with_group(match: re.Match[str], group: str, text: str) -> str:
    """Return the line of a match with another text in place of a group."""
    return match.string[: match.start(group)] + text + match.string[match.end(group) :]


def without_record_secrets(line: str, previous: str) -> str:
    if effect := EFFECT.match(line):
        if effect['bare']:
            return with_group(effect, 'bare', concealed_text(effect['key'], effect['bare']))
        string = concealed_string(effect['key'], effect['quoted'])
        has_schema = line.startswith(' (', effect.end())
        if string != effect['quoted'] and not has_schema and not quoting.needs_quotes(json.loads(string)):
            string = json.loads(string)  # Only a character of the secret has made the quotes necessary.
        return with_group(effect, 'quoted', string)
    value = VALUE.search(line)
    if not value:
        return INTERNAL_CONTENT.sub(concealed_internal_content, RAW_BYTES.sub(concealed_bytes, line))
    key = KEY.search(line, 0, value.start()) or KEY.search(previous)
    if not key:
        return line
    concealed = concealed_field(key['key'], value['value'])
    if concealed == value['value']:
        return line
    return with_group(value, 'value', concealed)


def renumbered(lines: Iterable[str]) -> Iterator[str]:
    """Number the UUIDs anew, because one that was a password no longer counts."""
    numbers: dict[str, int] = {}

    def next_number(number: re.Match[str]) -> str:
        return str(numbers.setdefault(number[0], len(numbers) + 1))

    return (NUMBERED_UUID.sub(next_number, line) for line in lines)


class StoredSecrets:
    """Conceals the secrets in a stored text. What the new text shows too is no secret, such as a user's own record."""

    def __init__(self, new: Text) -> None:
        self._new = new
        self._movable: set[str] = set()  # the concealed lines whose place may have depended on their secrets
        self._has_concealed_uuid = False
        self.has_found_any = False

    @functools.cached_property
    def _positions(self) -> dict[int, int]:
        """The places of the new lines, by their hashes. The lines themselves could take much memory."""
        return {hash(line): index for index, line in enumerate(self._new)}

    @functools.cached_property
    def _new_tokens(self) -> set[str]:
        return {token[1] for line in self._new if secret_apis.MARK.search(line) for token in TOKEN.finditer(line)}

    def _is_new(self, line: str) -> bool:
        return hash(line) in self._positions

    def _position(self, line: str) -> int:
        return self._positions.get(hash(line), -1)

    def _without_secret_setting(self, line: str) -> str:
        if not line.startswith(' '):
            return SETTING_IN_EFFECT.sub(concealed_setting, line)
        setting = SETTING.search(line)
        if not setting or setting['value'] in ('null', '""'):
            return line
        masked = with_group(setting, 'value', MASK)
        is_marked = setting['name'] is not None and self._is_new(masked)
        return masked if is_marked or secret_apis.is_secret_value(setting['name'] or '', setting['value']) else line

    def _without_secret_row(self, line: str) -> str:
        """Mask a row of kafka.wire_tree that has shown the value which is concealed after it or below it."""
        row = masked_items.ROW.fullmatch(line)
        if not row or masked_items.HARMLESS_ROW_VALUE.fullmatch(row['value']):
            return line
        masked = masked_items.masked_row(line) + row['rest']
        has_mask = row['rest'].count(MASK) > row['value'].count(MASK) and row['start'].endswith(TEXT_ROWS)
        is_token = secret_apis.is_secret_field(row['start'].split()[0]) and row['start'].endswith(' bytes = ')
        return masked if has_mask or is_token or self._is_new(masked) else line

    def _concealed_token(self, token: re.Match[str]) -> str:
        if token[1] in self._new_tokens:
            return token[0]
        uuid = UUID_AFTER_TOKEN.search(token[1])
        return token[0].removesuffix(token[1]) + MASK + (uuid[0] if uuid else '')

    def _concealed_line(self, line: str, previous: str) -> str:
        if not SIGN.search(line) or self._is_new(line):
            return line
        concealed = self._without_secret_setting(without_record_secrets(line, previous))
        if secret_apis.MARK.search(concealed):
            concealed = TOKEN.sub(self._concealed_token, concealed)
        concealed = self._without_secret_row(concealed)
        if concealed != line:
            self.has_found_any = True
            if MASKED_KEY.match(concealed):
                self._movable.add(concealed)
            if NUMBERED_UUID.findall(concealed) != NUMBERED_UUID.findall(line):
                self._has_concealed_uuid = True
        return concealed

    def _concealed_lines(self, stored: Iterable[str]) -> Iterator[str]:
        previous = ''
        for line in stored:
            yield self._concealed_line(line, previous)
            previous = line

    def _in_new_order(self, lines: list[str]) -> list[str]:
        movable = sorted((line for line in lines if line in self._movable), key=self._position)
        if not movable or any(len(item) > 1 for item in indentation.items(lines)):
            return lines
        others = [line for line in lines if line not in self._movable]
        return list(heapq.merge(others, movable, key=self._position))

    def _joined(self, lines: list[str]) -> Iterator[str]:
        """Put a struct on one line if the new text does, because a mask has made it short enough: see tree.lines()."""
        for head, *below in indentation.items(lines):
            joined = f'{head}: ' + ', '.join(line.lstrip(' ') for line in below)
            if below and self._is_new(joined):
                yield joined
            else:
                yield head
                yield from self._joined(self._in_new_order(below))

    def concealed(self, stored: Text) -> Text:
        text = Text.of_lines(self._concealed_lines(stored))
        if not self.has_found_any:
            return stored
        lines = renumbered(text) if self._has_concealed_uuid else iter(text)
        return Text.of_lines(self._joined(list(lines)))
