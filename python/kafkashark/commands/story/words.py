"""How a story writes durations, sizes, names and lists.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterable, Sequence

from kafkashark.concealing import secret_apis

Place = tuple[str, str, int | None]  # what a value belongs to: another label such as a node ID, a topic, a partition
NOWHERE: Place = '', '', None
MAX_TEXT = 160  # characters of a value
MAX_TOPICS, MAX_RANGES = 3, 8  # in a list of places
UUID = re.compile(r'([0-9a-f]{4})[0-9a-f]{4}-[0-9a-f-]{27}')


def duration(ms: float) -> str:
    for unit, size, least in ('d', 864e5, 1728e5), ('h', 36e5, 54e5), ('min', 6e4, 6e5), ('s', 1e3, 999.5):
        if abs(ms) >= least:
            return f'{ms / size:.1f} {unit}'
    return f'{round(ms)} ms'


def rounded(value: float) -> str:
    return f'{value:.2g}' if value < 10 else str(round(value))


def size(count: float) -> str:
    for unit, factor in ('GB', 1e9), ('MB', 1e6):
        if count >= factor:
            return f'{count / factor:.1f} {unit}'
    return f'{count / 1000:.0f} kB' if count >= 1000 else f'{count:.0f} B'


def safe(text: str) -> str:
    """Return text from the wire without secrets, and with escapes for what a terminal would not just print."""
    text = secret_apis.concealed(text)
    return text if text.isprintable() else ''.join(c if c.isprintable() else ascii(c)[1:-1] for c in text)


def value_text(value: object, shortens_uuids: bool = True) -> str:
    text = str(value).lower() if isinstance(value, bool) else safe(str(value))
    text = UUID.sub(r'\1…', text) if shortens_uuids else text
    return f'{text[:MAX_TEXT]}…' if len(text) > MAX_TEXT else text or 'none'


def limited(items: Sequence[str], limit: int) -> list[str]:
    return [*items[:limit], f'and {len(items) - limit} more'] if len(items) > limit + 1 else list(items)


def join_limited(items: Sequence[str], limit: int, separator: str = ', ') -> str:
    limit += len(items) == limit + 1  # The last item takes no more room than "and 1 more".
    return separator.join(items[:limit]) + (f' and {len(items) - limit} more' if len(items) > limit else '')


def numbers(values: Iterable[int]) -> str:
    """Return a list such as 0,1,2,7..15."""
    runs: list[list[int]] = []
    for value in sorted(set(values)):
        if runs and value == runs[-1][-1] + 1:
            runs[-1].append(value)
        else:
            runs.append([value])
    parts = [part for run in runs for part in ([f'{run[0]}..{run[-1]}'] if len(run) > 4 else map(str, run))]
    rest = sum(map(len, runs)) if len(parts) > MAX_RANGES else 0
    return ','.join(parts[:MAX_RANGES]) + (f',… ({rest} in all)' if rest else '')


def places(given: Iterable[Place]) -> str:
    """Return a list such as `orders[0,1] refunds[3]`."""
    partitions: dict[str, list[int]] = {}
    for label, topic, partition in given:
        found = partitions.setdefault(f'{label} {topic}'.strip(), [])
        found += [] if partition is None else [partition]
    names = [
        (UUID.sub(r'\1…', safe(name))) + (f'[{numbers(found)}]' if found else '')
        for name, found in sorted(partitions.items())
    ]
    return join_limited([name for name in names if name], MAX_TOPICS, ' ')
