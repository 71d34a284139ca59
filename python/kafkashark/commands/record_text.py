"""The lines of `kafkashark records --text`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re
from collections.abc import Iterator

from kafkashark import library
from kafkashark.base import terminal
from kafkashark.base.wire_text import printable
from kafkashark.concealing.message_secrets import Json

FLAGS = {'aborted': 'aborted', 'incomplete': 'incomplete message', 'second_leg': 'copy after NAT or a proxy'}
POSITION = re.compile(r'(?<= )\S+@\S+')  # such as orders-2@17
CLOCK_LENGTH = len('14:03:20.125')
INDENT = ' ' * 8


def content(parent: Json, part: str) -> str:
    """Return the text for the 'key' or the 'value' of a record or header.

    A string is quoted, so that it differs from null, a number or bytes. One that looks like a JSON object or array
    needs no quotes for that.
    """
    if parent.get(f'{part}_format') == 'base64':
        return '0x' + base64.b64decode(parent[part]).hex()
    value = parent.get(f'{part}_named', parent.get(part))
    if isinstance(value, str):
        first_and_last = value[:1] + value[-1:]
        if first_and_last in ('{}', '[]'):
            return value
    return library.encode(value)


def labeled_content(record: Json, part: str) -> str:
    """Return key=... or value=..., followed by the branches of its Avro unions if it has any."""
    text = f'{part}={content(record, part)}'
    if branches := record.get(f'{part}_branches'):
        text += f' {part}_branches={library.encode(branches)}'
    return text


def position_of(record: Json) -> str:
    """Return TOPIC-PARTITION@OFFSET, with a question mark for each part that is not known."""
    parts = []
    for key in ('topic', 'partition', 'offset'):
        value = record.get(key)
        parts.append('?' if value is None else value)
    return '{}-{}@{}'.format(*parts)


def words(record: Json) -> Iterator[str]:
    _, _, time_of_day = record['time'].partition('T')
    clock = time_of_day[:CLOCK_LENGTH]
    yield f'{record["frame"]:5} {clock} {record["direction"]:8}'
    yield position_of(record)
    for key in ('error', 'unpaired'):
        if key in record:
            yield f'[{record[key]}]'
    for key, text in FLAGS.items():
        if record.get(key):
            yield f'[{text}]'
    if 'control' in record:
        yield f'[{record["control"]} marker]'
    else:
        yield labeled_content(record, 'key')
        yield labeled_content(record, 'value')
    if record.get('headers'):
        pairs = [content(header, 'key') + ': ' + content(header, 'value') for header in record['headers']]
        yield 'headers={' + ', '.join(pairs) + '}'
    client = record.get('client_id') or record.get('client')
    if client:
        yield f'client={client}'
    if 'file' in record:
        yield f'[in {record["file"]}]'


def line_of(line: bytes, width: int | None, has_colors: bool) -> bytes:
    """Convert the JSON line of a record to text. If that is wider than `width`, it continues on indented lines."""
    # library.marked() preserves the digits of a number, which library.encode() then prints as they were.
    record = library.decode(line, parse_huge=library.marked, parse_float=library.marked)
    unwrapped = printable(' '.join(words(record)))
    text = ''.join(f'{part}\n' for part in terminal.wrapped(unwrapped, width, INDENT))
    if has_colors:
        text = POSITION.sub(lambda position: terminal.styled(position[0]), text, count=1)
    return text.encode()
