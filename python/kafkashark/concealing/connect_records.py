"""Finds the secrets in the records of Kafka Connect's config topic and status topic.

Those topics can have any names, so their records are recognized by their keys, as Connect's backing stores write them:

    connector-NAME           {"properties":{"connection.password":"SECRET", ...}}
    task-NAME-N              {"properties":{"connection.password":"SECRET", ...}}
    session-key              {"key":"SECRET","algorithm":"HmacSHA256", ...}
    status-connector-NAME    {"state":"FAILED","trace":"... password=SECRET ...", ...}
    status-task-NAME-N       {"state":"FAILED","trace":"... password=SECRET ...", ...}

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
import re
from collections.abc import Iterator

from .echoes import REJECTED_VALUE
from .secret_apis import MASK, is_secret_value

SESSION_KEY = b'session-key'
STATUS = b'status-'
KEY_STARTS = b'connector-', b'task-', SESSION_KEY, STATUS
KEY = re.compile(rb'(?:status-)?(?:connector-.+|task-.+-[0-9]+)|' + SESSION_KEY, re.DOTALL)
ENVELOPE = 'payload'  # If Connect's converter writes schemas, the content is in this member.
# In a batch, at most five bytes with the length of the value separate it from its key.
RECORD_IN_BATCH = re.compile(
    rb'(?P<key>(?:status-)?(?:connector-[^\0]{1,255}?|task-[^\0]{1,255}?-[0-9]+)|session-key)'
    rb'.{1,5}?(?=\{"(?:properties|key|schema|state)")',
    re.DOTALL,
)
# A string of JSON, whose end may be missing, or one of the characters that give a document its structure
TOKEN = re.compile(rb'"(?P<content>[^"\\]*(?:\\.?[^"\\]*)*)"?|[][{},]', re.DOTALL)

Span = tuple[int, int]


def unescaped(content: bytes) -> str:
    """Return the text of a JSON string. Invalid escapes stay as they are."""
    text = content.decode(errors='replace')
    try:
        return str(json.loads(f'"{text}"'))
    except ValueError:
        return text


def strings_in(data: bytes) -> Iterator[tuple[list[str | None], Span]]:
    """Yield the path and the place of each string that is a member of the JSON object, at any depth.

    Unlike a parser, this also reads a document that is cut short. In a path, an array has an empty name.
    """
    path: list[str | None] = []  # None stands for a name that has not been read yet
    for token in TOKEN.finditer(data):
        if token[0] == b'{':
            path.append(None)
        elif not path:
            return
        elif token[0] == b'[':
            path.append('')
        elif token[0] in (b'}', b']'):
            path.pop()
            if not path:
                return
        elif path[-1] == '':
            continue
        elif token[0] == b',':
            path[-1] = None
        elif path[-1] is None:
            path[-1] = unescaped(token['content']) or '?'
        else:
            yield path, token.span('content')


def quotes_secret(trace: str) -> bool:
    """Return whether the stack trace of a failed connector may repeat one of its secret settings."""
    return is_secret_value('trace', trace) or any(map(REJECTED_VALUE.search, trace.splitlines()))


def is_secret(key: bytes, path: list[str | None], content: bytes) -> bool:
    depth = 1 if path[0] == ENVELOPE else 0
    if len(path) > depth + 2 or content in (b'', MASK.encode()):
        return False
    names = path[depth:]
    if key == SESSION_KEY:
        return names == ['key']
    if key.startswith(STATUS):
        return names == ['trace'] and quotes_secret(unescaped(content))
    return len(names) == 2 and names[0] == 'properties' and is_secret_value(names[1] or '', unescaped(content))


def secret_spans(key: bytes, value: bytes) -> list[Span]:
    """Return where the secrets are in the value of a record. A user's own record has none."""
    if not KEY.fullmatch(key) or not value.lstrip().startswith(b'{'):
        return []
    return [(start, end) for path, (start, end) in strings_in(value) if is_secret(key, path, value[start:end])]


def concealed(key: bytes, value: bytes) -> bytes:
    """Return the value of a record with an asterisk in place of each secret. All other bytes stay."""
    parts = []
    position = 0
    for start, end in secret_spans(key, value):
        parts.append(value[position:start])
        position = end
    return MASK.encode().join([*parts, value[position:]])


def spans_in_batch(data: bytes) -> Iterator[Span]:
    """Yield where the secrets are in the bytes of a batch that was not decoded, such as one that is cut short."""
    for record, following in itertools.pairwise([*RECORD_IN_BATCH.finditer(data), None]):
        assert record
        value = data[record.end() : following.start() if following else len(data)]
        for start, end in secret_spans(record['key'], value):
            yield record.end() + start, record.end() + end
