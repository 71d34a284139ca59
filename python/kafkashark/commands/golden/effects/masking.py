"""Writes names and records in the current format, whose masks keep the identity, form or type of what they hide.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re
from json.encoder import encode_basestring as quoted

from kafkashark.base import quoting
from kafkashark.base.quoting import FORMAT_KEYS, NULL, Record
from kafkashark.cli.options import WINDOW_FORMATS
from kafkashark.concealing import secret_apis
from kafkashark.concealing.secret_apis import MASK

from .. import members
from ..ignoring import Ignored, is_pattern
from . import documents, drafts, notation
from .documents import Documents, ProtobufDocuments
from .notation import HEADERS, Notation, RecordLine
from .patterns import Patterns
from .placeholders import Placeholders, form_if_time
from .rules import ORDER_OF

DOCUMENT_START = re.compile(r'[ \t\r\n]*[{[]')
STEP = re.compile(r'\[(?P<index>\d+)]|\[(?P<quoted>"(?:[^"\\]|\\.)*")]|[^.[]+')  # of a path such as items[0].price


def quoted_draft(draft: str) -> str:
    escaped = drafts.BETWEEN_MARKS.sub(lambda piece: quoted(piece[0])[1:-1], draft)
    return f'"{escaped}"'


def whole_mask(content: str) -> str:
    """Return the mask of a header, or of a key or value without a schema. `content` is text, or bytes in base64.

    Random bytes are sometimes valid text, so text and bytes count as one type.
    """
    if form_if_time(content):
        return documents.typed_mask(quoted(content))
    if DOCUMENT_START.match(content) and quoting.is_json(content):
        return documents.typed_mask(content.lstrip())
    return MASK


def is_inside_ignored(path: str, ignored: members.Paths) -> bool:
    """Return whether a path leads through an ignored member."""
    for step in STEP.finditer(path):
        if ignored.end_here():
            return True
        if step['index']:
            ignored = ignored.at_element(int(step['index']))
        elif step['quoted']:
            ignored = ignored.at_member(members.string_in(step['quoted']))
        else:
            ignored = ignored.at_member(step[0])
    return False


def paths_in_values(ignored: Ignored) -> members.Paths | None:
    """Return the ignored paths, if there are any. Only other formats take /REGEX/ and order:TOPIC for paths."""
    paths = ignored.paths_of('value')
    if not paths:
        return None
    remaining = [path for path in paths.remaining if not is_pattern(path.given) and not path.given.startswith(ORDER_OF)]
    return members.Paths(remaining, paths.on_match) if remaining else None


class WindowKeys(Documents):
    """Drafts keys with a window. A path may leave out the member `key`, so it is the same as without the window."""

    def __init__(self, placeholders: Placeholders, patterns: Patterns, paths: members.Paths | None) -> None:
        if paths:
            inner = [members.Path(f'key.{path.rest}', path.given) for path in paths.remaining]
            paths = members.Paths(paths.remaining + inner, paths.on_match)
        super().__init__(placeholders, patterns, paths, sorts=False)

    def _value(self, first: str, tokens: documents.Tokens, paths: members.Paths | None) -> str:
        """An inner key that is JSON without a schema is a string here, and paths lead into that too."""
        if paths and paths.remaining and first[0] == '"' and not paths.end_here():
            inner = Documents(self._placeholders, self._patterns, paths, sorts=False)
            if draft := inner.draft(members.string_in(first)):
                return quoted_draft(draft)
        return super()._value(first, tokens, paths)


class Masking(Notation):
    """With `quotes_loosely`, it quotes as the early texts of this format do, in which some bytes look the same."""

    def __init__(self, ignored: Ignored, placeholders: Placeholders, quotes_loosely: bool = False) -> None:
        self.differs_from_loose = False  # whether `quotes_loosely` would have changed anything so far
        self._quotes_loosely = quotes_loosely
        self._ignored = ignored
        self._draft = placeholders.draft
        self._is_from_clock = placeholders.is_from_clock
        self._patterns = Patterns(ignored.names, ignored.matches)
        value_paths = paths_in_values(ignored)
        self._documents = {
            'key': Documents(placeholders, self._patterns, ignored.paths_of('key'), sorts=False),
            'value': Documents(placeholders, self._patterns, value_paths, sorts=True),
        }
        self._protobuf = ProtobufDocuments(placeholders, self._patterns, value_paths, sorts=True)
        self._window_keys = WindowKeys(placeholders, self._patterns, ignored.paths_of('key'))
        self._fields = Documents(placeholders, self._patterns, None, sorts=True)
        self._labels: dict[str, str] = {}  # the cache of _label()
        self._masked_labels: set[str] = set()  # those of its keys that have something masked

    def _label(self, text: str) -> str:
        """Return the name of a header, a schema or a member."""
        if text not in self._labels:
            self._labels[text] = self._draft(quoting.quoted_if_unusual(self._patterns.masked(text)))
            if self._labels[text] != quoting.quoted_if_unusual(text):
                self._masked_labels.add(text)
        return self._labels[text]

    def name(self, text: str) -> str:
        return self._label(secret_apis.concealed(text))

    def field(self, value: object) -> str:
        text = quoting.json_text(value)
        return self._fields.draft(text) or self._draft(text)

    def _needs_quotes(self, text: str, is_known_json: bool = False) -> bool:
        if self._quotes_loosely:
            return notation.needs_quotes_loosely(text)
        if not quoting.needs_quotes(text, is_known_json):
            return False
        if not notation.needs_quotes_loosely(text):
            self.differs_from_loose = True
        return True

    def _document(self, text: str, part: str) -> str:
        """Return a text that may be JSON."""
        draft = self._documents[part].draft(text)
        needs_quotes = self._needs_quotes(text, is_known_json=draft is not None)
        if draft is None:
            draft = self._draft(self._patterns.masked(text))
        return quoted_draft(draft) if needs_quotes else draft

    def _schema(self, record: Record, part: str) -> str:
        """Return the name of the schema, and the branches of its ambiguous unions: `Entry, value.event is Debited`."""
        ignored = self._documents[part].paths
        branches = []
        for path, branch in record.get(f'{part}_branches', {}).items():
            if not ignored or not is_inside_ignored(path, ignored):
                dot = '.' if path and not path.startswith('[') else ''
                branches.append(f'{self._label(part + dot + path)} is {self._label(branch)}')
        name = self._label(record.get(f'{part}_schema', 'decoded'))
        return ', '.join([name, *drafts.in_order(branches)])

    def _content(self, record: Record, part: str) -> str:
        """Return the key or the value as null, a quoted text, JSON, 0x and bytes, or JSON with its schema."""
        value = record[part]
        form = record.get(FORMAT_KEYS[part])
        if form == 'decoded':
            text = quoting.json_text(value)
            writer = self._protobuf if f'{part}_omits_zeros' in record else self._documents[part]
            if record.get(f'{part}_schema') in WINDOW_FORMATS:
                writer = self._window_keys
            draft = writer.draft(text) or self._draft(text)
            return f'{draft} ({self._schema(record, part)})'
        if value is None:
            return NULL
        if form:  # 'base64'
            data = base64.b64decode(value)
            if framed := quoting.framed_json(data):
                return f'{self._document(framed.document, part)} (schema {framed.schema_id})'
            return '0x' + self._patterns.masked_hex(data)
        if value[:1] in '{[ \t\r\n' and DOCUMENT_START.match(value):
            return self._document(value, part)
        return self._draft(quoted(self._patterns.masked(value)))

    def _content_unless_ignored(self, record: Record, part: str) -> str:
        if not self._ignored.matches(part, f'kafka.record.{part}') or record[part] is None:
            return self._content(record, part)
        if record.get(FORMAT_KEYS[part]) != 'decoded':
            return whole_mask(record[part])
        mask = documents.typed_mask(quoting.json_text(record[part]))
        schema = self._label(record.get(f'{part}_schema', 'decoded'))
        return f'{mask} ({schema})'

    def _header(self, header: Record) -> str:
        key = notation.header_key(header)
        is_ignored = self._ignored.names and self._ignored.has_header(key)
        if header['value'] is None:
            value = NULL
        elif is_ignored:
            value = whole_mask(header['value'])
        elif 'value_format' in header:
            value = '0x' + self._patterns.masked_hex(notation.bytes_of(header, 'value'))
        else:
            value = self._draft(quoted(self._patterns.masked(header['value'])))
        label = self._label(key)
        if key.startswith('0x') and 'key_format' not in header and label == key and not self._quotes_loosely:
            label = quoted(key)  # so that it differs from a key that is not text
            self.differs_from_loose = True
        return f'{label}={value}'

    def _headers(self, record: Record) -> list[str]:
        headers = notation.sorted_headers(record)
        shown = list(map(self._header, headers))
        if self._masked_labels and any(header['key'] in self._masked_labels for header in headers):
            return drafts.in_order(shown)
        return shown

    def _unmasked_key(self, record: Record) -> str:
        if record.get('key_format') != 'decoded':
            return quoting.undecoded_content(record, 'key', is_quoted=self._needs_quotes)
        return f'{quoting.json_text(record["key"])} ({self._schema(record, "key")})'

    def _timestamp(self, record: Record) -> str:
        """The plugin prints the unit only if it is wrong, and the timestamp only for --keep timestamps."""
        unit = record.get('timestamp_unit')
        note = f' in {unit}' if unit else ''
        if 'timestamp' in record and not self._is_from_clock(record['timestamp'], unit):
            note = f' {record["timestamp"]}{note}'
        return f'; timestamp{note}' if note else ''

    def describe(self, record: Record) -> RecordLine:
        content = self._content_unless_ignored if self._ignored.names else self._content
        shown_key = content(record, 'key')
        key = shown_key
        if '<' in key or self._ignored.names:  # something may be masked
            key = self._unmasked_key(record)
        rest = content(record, 'value')
        deletes_key = rest == NULL and key != NULL
        if record['headers']:
            rest += HEADERS + ', '.join(self._headers(record))
        if 'timestamp_unit' in record or 'timestamp' in record:
            rest += self._timestamp(record)
        value_hash = hash(record.get('value_base64', record['value']))
        # This runs for each record, and RecordLine(...) takes twice as long.
        return tuple.__new__(RecordLine, (key, shown_key, rest, value_hash, deletes_key))
