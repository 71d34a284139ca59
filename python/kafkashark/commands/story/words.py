"""How a story writes durations, sizes, names and lists.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterable, Sequence

from kafkashark.concealing import secret_apis

# A place is what a value belongs to: (label, topic, partition). The label names anything else, such as a node or a
# group. Each part may be empty. It is a plain tuple for speed, because one is made for each partition of each message.
Place = tuple[str, str, int | None]
NOWHERE: Place = '', '', None  # the place of a value that belongs to the whole message

MAX_TEXT = 160  # characters of a value
MAX_TOPICS = 3  # in a list of places
MAX_RANGES = 8  # in a list of numbers
MIN_RANGE = 5  # So many consecutive numbers are written as a range.
UUID = re.compile(r'([0-9a-f]{4})[0-9a-f]{4}-[0-9a-f-]{27}')  # The group has the first four digits.

SECOND = 1000
MINUTE = 60 * SECOND
HOUR = 60 * MINUTE
DAY = 24 * HOUR


def duration(ms: float) -> str:
    if abs(ms) >= 2 * DAY:
        return f'{ms / DAY:.1f} d'
    if abs(ms) >= 90 * MINUTE:
        return f'{ms / HOUR:.1f} h'
    if abs(ms) >= 10 * MINUTE:
        return f'{ms / MINUTE:.1f} min'
    if round(abs(ms)) >= SECOND:
        return f'{ms / SECOND:.1f} s'
    return f'{round(ms)} ms'


def rounded(value: float) -> str:
    return f'{value:.2g}' if value < 10 else str(round(value))


def size(count: float) -> str:
    for unit, factor in ('GB', 1e9), ('MB', 1e6):
        if count >= factor:
            return f'{count / factor:.1f} {unit}'
    if count >= 1000:
        return f'{count / 1000:.0f} kB'
    return f'{count:.0f} B'


def safe(text: str) -> str:
    """Return text from the wire with its secrets concealed and its unprintable characters escaped."""
    text = secret_apis.concealed(text)
    if text.isprintable():
        return text
    return ''.join(char if char.isprintable() else ascii(char).strip("'") for char in text)


def shorten_uuids(text: str) -> str:
    return UUID.sub(r'\1…', text)


def value_text(value: object, shortens_uuids: bool = True) -> str:
    """Return a value from the wire as a text that is safe to print, of limited length, and never empty."""
    if isinstance(value, bool):
        return str(value).lower()
    text = safe(str(value))
    if shortens_uuids:
        text = shorten_uuids(text)
    if len(text) > MAX_TEXT:
        return f'{text[:MAX_TEXT]}…'
    return text or 'none'


def shown_count(count: int, limit: int) -> int:
    """Return how many items of a list are shown. One extra item is kept, since "and 1 more" would be no shorter."""
    return count if count <= limit + 1 else limit


def join_limited(items: Sequence[str], limit: int, separator: str = ', ') -> str:
    """Return a list such as `a, b and 5 more`."""
    shown = shown_count(len(items), limit)
    text = separator.join(items[:shown])
    if shown < len(items):
        text += f' and {len(items) - shown} more'
    return text


def numbers(values: Iterable[int]) -> str:
    """Return a list such as `0,1,2,7..15`."""
    distinct = sorted(set(values))
    runs: list[list[int]] = []
    for value in distinct:
        if runs and value == runs[-1][-1] + 1:
            runs[-1].append(value)
        else:
            runs.append([value])

    parts = []
    for run in runs:
        if len(run) >= MIN_RANGE:
            parts.append(f'{run[0]}..{run[-1]}')
        else:
            parts.extend(map(str, run))
    text = ','.join(parts[:MAX_RANGES])
    if len(parts) > MAX_RANGES:
        text += f',… ({len(distinct)} in all)'
    return text


def place_parts(given: Iterable[Place]) -> list[tuple[str, str]]:
    """Return each name among the places with its partitions, such as ('orders', '[0,1]') or ('billing', '')."""
    partitions_by_name: dict[str, list[int]] = {}
    for label, topic, partition in given:
        name = f'{label} {topic}'.strip()
        partitions = partitions_by_name.setdefault(name, [])
        if partition is not None:
            partitions.append(partition)

    parts = []
    for name, partitions in sorted(partitions_by_name.items()):
        shown_name = shorten_uuids(safe(name))
        if partitions:
            parts.append((shown_name, f'[{numbers(partitions)}]'))
        elif shown_name:
            parts.append((shown_name, ''))
    return parts


def places(given: Iterable[Place]) -> str:
    """Return a list such as `orders[0,1] refunds[3]`."""
    texts = [name + partitions for name, partitions in place_parts(given)]
    return join_limited(texts, MAX_TOPICS, ' ')


def place_names(given: Iterable[Place]) -> list[str]:
    """Return the names that places() shows."""
    names = [name for name, _ in place_parts(given)]
    return names[: shown_count(len(names), MAX_TOPICS)]
