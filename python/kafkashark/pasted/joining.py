"""Joins the parts of one message, and divides a run of several, where their sizes prove it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
import dataclasses
import itertools
from array import array
from collections.abc import Callable, Iterator

from .dumps import MAX_SIZE, MIN_MESSAGE, Dump, bytes_due, message_ends, size_field, sizes_add_up
from .framing import fit, has_size, interrupts, is_evident, request_in
from .trials import Kind

OPPOSITES = {'sent': 'received', 'received': 'sent', 'request': 'response', 'response': 'request'}
HEADER_SIZE = 16  # bytes that say what a message is

Runs = Iterator[list[Dump]]  # the parts of each


def joined(parts: list[Dump]) -> Dump:
    first, last = parts[0], parts[-1]
    data, word = b''.join(part.data for part in parts), next((part.word for part in parts if part.word), None)
    last_line = last.last_line if last.source == first.source else first.last_line
    return dataclasses.replace(first, data=data, word=word, missing=last.missing, last_line=last_line, row_ends=())


def is_one_message(parts: list[Dump]) -> bool:
    """Short lists in a log add up by chance, and so do a cut message and a whole one. Words count if no header does."""
    head, second, words = parts[0], parts[1].data, {part.word for part in parts if part.word}
    is_next = not head.is_stream and (len(second) == len(head.data) or not bytes_due(second))
    if any(part.missing != 0 for part in parts[:-1]) or (is_next and interrupts(head.data, second, True)):
        return False
    is_long = len(head.data + second) >= HEADER_SIZE or any(part.is_explicit for part in parts)
    if request_in(joined(parts).data, 4) or (is_long and len(head.data) == 4):
        return True
    return bool(head.word or is_long) and not any(OPPOSITES[word] in words for word in words)


def join_by_sizes(dumps: list[Dump]) -> Runs:
    """Yield the runs of dumps that together have exactly the bytes which the first one announces."""
    ends = array('Q', itertools.accumulate((len(dump.data) + (dump.missing or 0) for dump in dumps), initial=0))
    after = 0
    for first, head in enumerate(dumps):
        if first < after or len(head.data) < 4 or size_field(head.data) > MAX_SIZE:
            continue
        end = ends[first] + 4 + size_field(head.data)
        last = bisect.bisect_left(ends, end, first)
        if first + 1 < last < len(ends) and ends[last] == end and is_one_message(parts := dumps[first:last]):
            yield parts
            after = last


def join_headers(dumps: list[Dump]) -> Runs:
    """Yield the parts of a stream that are too short to be recognized, together with what follows them."""
    parts: list[Dump] = []
    for dump in dumps:
        if parts and dump.word != parts[0].word:
            yield parts
            parts = []
        parts.append(dump)
        whole = joined(parts) if len(parts) > 1 else dump
        if len(whole.data) >= HEADER_SIZE or whole.missing != 0 or sizes_add_up(whole.data):
            yield parts
            parts = []


def join_within(dumps: list[Dump], key_of: Callable[[Dump], object], runs: Callable[[list[Dump]], Runs]) -> list[Dump]:
    """Put each joined run in the place of its first part. Dumps whose key is None stay as they are."""
    groups: dict[object, list[Dump]] = collections.defaultdict(list)
    for dump in dumps:
        if (key := key_of(dump)) is not None:
            groups[key].append(dump)
    replaced: dict[Dump, Dump | None] = {}
    for parts in (run for group in groups.values() for run in runs(group) if len(run) > 1):
        replaced |= dict.fromkeys(parts)
        replaced[parts[0]] = joined(parts)
    return [kept for dump in dumps if (kept := replaced.get(dump, dump))]


def join(dumps: list[Dump]) -> list[Dump]:
    """Programs read the size before the rest, and people write each field apart."""
    dumps = [part for dump in dumps for part in (divide(dump) if dump.is_stream else [dump])]
    dumps = join_within(dumps, lambda dump: (dump.channel,) if dump.is_stream else None, join_headers)
    return join_within(dumps, lambda dump: (dump.channel, dump.notation, dump.is_stream and dump.word), join_by_sizes)


def divide(dump: Dump) -> list[Dump]:
    """Return each message of a dump whose sizes add up. In a stream, the beginning of another one may follow."""
    ends = [end for end in message_ends(dump.data) if end < len(dump.data)]
    if not ends or ends[0] < 4 + MIN_MESSAGE or not (dump.is_stream or (dump.missing == 0 and sizes_add_up(dump.data))):
        return [dump]
    whole = [dataclasses.replace(dump, data=dump.data[a:b], missing=0) for a, b in itertools.pairwise([0, *ends])]
    return [*whole, dataclasses.replace(dump, data=dump.data[ends[-1] :])]


def divide_rows(dumps: list[Dump], fits: Callable[[list[Dump]], list[bool]]) -> list[Dump]:
    """Lines without sizes may be one wrapped dump, or one dump each. `fits` lets the dissector decide."""
    doubtful = {dump: rows for dump in dumps if (rows := dump.rows())}
    tried = [one for dump, rows in doubtful.items() for one in (dump, *rows)]
    fitting = set(itertools.compress(tried, fits(tried) if tried else []))
    divided = {
        dump: rows
        for dump, rows in doubtful.items()
        if dump not in fitting and 2 * len(fitting.intersection(rows)) >= len(rows)
    }
    return [row for dump in dumps for row in divided.get(dump, [dump])]


def divide_all(dumps: list[Dump], kind: Kind | None) -> list[Dump]:
    """A correlation ID and the lengths after it may add up like sizes, as in SyncGroup. Such a message stays whole."""
    dumps = divide_rows(dumps, lambda tried: fit(tried, kind))
    doubtful = [dump for dump in dumps if not dump.is_stream and len(divide(dump)) > 1]
    whole = set(itertools.compress(doubtful, fit(doubtful, kind))) if kind else set()
    unsized = (request_in(dump.data) for dump in dumps if not has_size(dump))
    if doubtful and not any(map(is_evident, dumps)) and any(one and one.is_distinct and one.client for one in unsized):
        whole = {dump for dump in doubtful if not is_evident(divide(dump)[0])}
    return [part for dump in dumps for part in ([dump] if dump in whole else divide(dump))]
