"""Normalizes the values that vary between runs, for the plain and the stable text.

A time becomes an asterisk. An ID is first *marked*: its kind and its value stand between two NUL characters. When the
text is written, a marked ID becomes its kind, such as `member`, or its kind with a number, such as `member-2`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import functools
import re
from collections.abc import Iterable, Iterator

# The fields that become an asterisk, by the last part of the filter name
CHANGING = re.compile(r'(\w+_)?(nonce|salt|proof|signature|hmac|password|(producer|session|broker)_epoch)|token')
# The kinds of IDs, by the last part of the filter name
IDS = {
    'producer_id': 'producer',
    'fetch_session_id': 'session',
    'session_id': 'session',
    'cluster_id': 'cluster',
    'member_id': 'member',
    'group_leader_id': 'member',
    'token_id': 'token',
    'port': 'port',
}
# A field's name and a value that means "none" and therefore stays, such as `producer_id -1` or `session_id 0`
NONE = re.compile(r'\w+ (|-1)|\w*session\w* 0')
METADATA_OFFSETS = 'FinalizedFeaturesEpoch', 'ReplicaEpoch'  # labels; these grow with the age of a cluster

# Any UUID but the zero UUID and its like. Its form in base64 may follow in parentheses.
UUID = re.compile(r'([0-9a-f]{8}-[0-9a-f]{4}(?<!0{8}-0{4})(?:-[0-9a-f]{4}){2}-[0-9a-f]{12})(?: \([\w-]{22}\))?')
# Wireshark's `Jan  2, 2024 03:04:05.678 UTC`, or a time of ISO 8601. A number may follow in parentheses.
TIME = re.compile(
    r'[A-Z][a-z]{2} [ \d]\d, \d{4} \d\d:\d\d:\d\d(\.\d+)? UTC( \(\d+\))?|'
    r'\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d([.,]\d+)?(Z|[+-]\d\d:?\d\d)?( \(\d+\))?'
)
# These are parts of every match of those two patterns, and much faster to look for.
IN_UUID = re.compile('-[0-9a-f]{4}-')
IN_TIME = re.compile(r':\d\d:')
ID = re.compile('\0(?P<kind>\\w+) (?P<value>[^\0\n]*)\0')  # a marked ID


def marked_id(kind: str, value: str) -> str:
    return f'\0{kind} {value}\0'


MARKED_UUID = marked_id('uuid', r'\1')


def mark_uuids(text: str) -> str:
    if not IN_UUID.search(text):
        return text
    return UUID.sub(MARKED_UUID, text)


def without_times_and_uuids(text: str) -> str:
    """Replace each time by an asterisk, and mark each UUID."""
    if IN_TIME.search(text):
        text = TIME.sub('*', text)
    return mark_uuids(text)


def is_implausible_time(text: str) -> bool:
    """Return whether a text is a time in 1970, as a timestamp is that was not set, or has too large a unit."""
    return text.startswith('1970-') and bool(TIME.fullmatch(text))


def ids_as_kinds(text: str) -> str:
    """Replace each marked ID by its kind."""
    return ID.sub(r'\g<kind>', text) if '\0' in text else text


def unmarked(text: str) -> str:
    """Replace each marked ID by its original value."""
    return ID.sub(r'\g<value>', text)


@functools.cache
def varies(last_part_of_name: str) -> bool:
    return last_part_of_name in IDS or bool(CHANGING.fullmatch(last_part_of_name))


def placeholder(name: str, value: str) -> str | None:
    """Return the marked ID or the asterisk for the value of a field with this filter name, or None if it stays."""
    last_part = name.split('.')[-1]
    if not varies(last_part) or NONE.fullmatch(f'{last_part} {value}'):
        return None
    return marked_id(IDS[last_part], value) if last_part in IDS else '*'


def numbered(text: Iterable[str]) -> Iterator[str]:
    """Replace each marked ID by its kind and a number, in the order in which they appear."""
    names: dict[str, str] = {}
    counts: dict[str, int] = collections.defaultdict(int)

    def with_number(marked: re.Match[str]) -> str:
        name = names.get(marked[0])
        if name is None:
            kind = marked['kind']
            counts[kind] += 1
            name = names[marked[0]] = f'{kind}-{counts[kind]}'
        return name

    return (ID.sub(with_number, line) for line in text)
