"""The lines of `kafkashark records --text`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator

from kafkashark import library
from kafkashark.base import quoting, terminal
from kafkashark.base.program import counted
from kafkashark.concealing.message_secrets import Json
from kafkashark.concealing.secret_apis import MASK

FLAGS = {
    'aborted': 'aborted',
    'unacquired': 'not acquired',
    'incomplete': 'incomplete message',
    'second_leg': 'copy after NAT or a proxy',
}
OUTCOMES = {
    'redelivered': 'delivered again, no acknowledgement seen',
    'unknown': 'no acknowledgement seen',
    'not_awaited': 'acknowledgement not awaited',
}
POSITION = re.compile(r'(?<= )\S+@\S+')  # such as orders-2@17
CLOCK_LENGTH = len('14:03:20.125')
INDENT = ' ' * 7


def content(parent: Json, part: str) -> str:
    """Return the text for the 'key' or the 'value' of a record or header."""
    if parent.get(f'{part}_format') == 'base64' and parent[part] == MASK and f'{part}_named' not in parent:
        return MASK
    if parent.get(f'{part}_format') != 'decoded' and f'{part}_named' not in parent:
        return quoting.undecoded_content(parent, part)
    value = parent.get(f'{part}_named', parent[part])
    schema = parent.get(f'{part}_schema', 'decoded')
    return f'{quoting.json_text(value)} ({quoting.quoted_if_unusual(schema)})'


def labeled_content(record: Json, part: str) -> str:
    """Return key=... or value=..., followed by any branches of its Avro unions, and any doubts."""
    text = f'{part}={content(record, part)}'
    if branches := record.get(f'{part}_branches'):
        text += f' {part}_branches={library.encode(branches)}'
    for doubt in record.get(f'{part}_doubts', ()):
        text += f' [{doubt}]'
    return text


def position_of(record: Json) -> str:
    """Return TOPIC-PARTITION@OFFSET, with a question mark for each part that is not known."""
    parts = []
    for key in ('topic', 'partition', 'offset'):
        value = record.get(key)
        parts.append('?' if value is None else quoting.quoted_if_unusual(str(value)))
    return '{}-{}@{}'.format(*parts)


def outcome_of(delivery: Json) -> str:
    """Say what became of a record that a share consumer has acquired."""
    outcome: str = delivery['outcome']
    acknowledgement = delivery.get('acknowledgement')
    if outcome == 'refused':
        return f'{acknowledgement} refused with {delivery["acknowledgement_error"]}'
    if outcome == 'unconfirmed':
        return f'{acknowledgement} sent, but no response seen'
    if outcome == 'redelivered' and acknowledgement:
        return f'delivered again, and {acknowledgement} was too late'
    return OUTCOMES.get(outcome, outcome)


def describe_delivery(delivery: Json) -> str:
    """Return a text such as "[delivery 2, 1 renewal, accepted]"."""
    parts = [f'delivery {delivery["delivery_count"]}']
    if 'renewals' in delivery:
        parts.append(counted(delivery['renewals'], 'renewal'))
    parts.append(outcome_of(delivery))
    return f'[{", ".join(parts)}]'


def parties_of(record: Json) -> Iterator[str]:
    for label, key in ('group', 'group'), ('member', 'member_id'):
        if record.get(key):
            yield f'{label}={quoting.quoted_if_unusual(record[key])}'
    client = record.get('client_id') or record.get('client')
    if client:
        yield f'client={quoting.quoted_if_unusual(client)}'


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
    if 'outcome' in record:
        yield describe_delivery(record)
    if 'control' in record:
        yield f'[{record["control"]} marker]'
    else:
        yield labeled_content(record, 'key')
        yield labeled_content(record, 'value')
    if record.get('headers'):
        pairs = [content(header, 'key') + ': ' + content(header, 'value') for header in record['headers']]
        yield 'headers={' + ', '.join(pairs) + '}'
    yield from parties_of(record)
    if 'file' in record:
        yield f'[in {record["file"]}]'


def line_of(line: bytes, width: int | None, has_colors: bool) -> bytes:
    """Convert the JSON line of a record to text. If that is wider than `width`, it continues on indented lines."""
    # library.marked() preserves the digits of a number, which library.encode() then prints as they were.
    record = library.decode(line, parse_huge=library.marked, parse_float=library.marked)
    unwrapped = quoting.visible(' '.join(words(record)))
    text = ''.join(f'{part}\n' for part in terminal.wrapped(unwrapped, width, INDENT, keeps_spaces=True))
    if has_colors:
        text = POSITION.sub(lambda position: terminal.styled(position[0]), text, count=1)
    return text.encode()
