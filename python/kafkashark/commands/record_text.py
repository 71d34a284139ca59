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
PLACE = re.compile(r'(?<= )\S+@\S+')
INDENT = ' ' * 8


def content(parent: Json, part: str) -> str:
    """Text is quoted unless it begins like JSON, so that it differs from null, a number or bytes."""
    value, form = parent.get(part), parent.get(f'{part}_format')
    if form == 'base64':
        return '0x' + base64.b64decode(parent[part]).hex()
    return value if isinstance(value, str) and value[:1] + value[-1:] in ('{}', '[]') else library.encode(value)


def words(record: Json) -> Iterator[str]:
    place = ('?' if record.get(key) is None else record[key] for key in ('topic', 'partition', 'offset'))
    yield f'{record["frame"]:5} {record["time"].partition("T")[2][:12]} {record["direction"]:8}'
    yield '{}-{}@{}'.format(*place)
    yield from (f'[{record[key]}]' for key in ('error', 'unpaired') if key in record)
    yield from (f'[{text}]' for key, text in FLAGS.items() if record.get(key))
    if 'control' in record:
        yield f'[{record["control"]} marker]'
    else:
        yield f'key={content(record, "key")} value={content(record, "value")}'
    if record.get('headers'):
        yield (
            'headers={'
            + ', '.join(f'{content(one, "key")}: {content(one, "value")}' for one in record['headers'])
            + '}'
        )
    if client := record.get('client_id') or record.get('client'):
        yield f'client={client}'
    if 'file' in record:
        yield f'[in {record["file"]}]'


def line_of(line: bytes, width: int | None, has_colors: bool) -> bytes:
    """On a terminal, a long record continues on indented lines."""
    text = printable(' '.join(words(library.decode(line, library.marked, parse_float=library.marked))))
    text = ''.join(f'{part}\n' for part in terminal.wrapped(text, width, INDENT))
    return (PLACE.sub(lambda place: terminal.styled(place[0]), text, count=1) if has_colors else text).encode()
