"""Joins the parts of one message, and divides a run of several, where their sizes prove it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
import dataclasses
import itertools
from array import array
from collections.abc import Callable, Hashable, Iterator

from .dumps import MAX_SIZE, MIN_MESSAGE, Dump, bytes_due, message_ends, size_field, sizes_add_up
from .framing import Fit, fit, has_size, is_evident_request, request_in
from .interruptions import interrupts
from .trials import Kind

OPPOSITES = {'sent': 'received', 'received': 'sent', 'request': 'response', 'response': 'request'}
HEADER_SIZE = 16  # This many bytes are enough to recognize a message.

# Takes a group of dumps, and yields each list of consecutive ones that are to be joined.
PartsFinder = Callable[[list[Dump]], Iterator[list[Dump]]]


def joined(parts: list[Dump]) -> Dump:
    first, last = parts[0], parts[-1]
    return dataclasses.replace(
        first,
        data=b''.join(part.data for part in parts),
        direction=next((part.direction for part in parts if part.direction), None),
        missing=last.missing,
        last_line=last.last_line if last.source == first.source else first.last_line,
        row_ends=(),
    )


def is_one_message(parts: list[Dump]) -> bool:
    """Return whether dumps whose lengths add up to the first one's size field really belong together.

    Short lists in a log may add up by chance, and so may a cut message and a whole one.
    """
    if any(part.is_abridged for part in parts[:-1]):
        return False
    first, second = parts[:2]
    may_be_next_message = len(second.data) == len(first.data) or bytes_due(second.data) == 0
    if not first.is_stream and may_be_next_message and interrupts(first.data, second.data, is_second=True):
        return False
    is_credible = len(first.data) + len(second.data) >= HEADER_SIZE or any(part.is_explicit for part in parts)
    is_size_apart = len(first.data) == 4
    if request_in(joined(parts).data, 4) or (is_credible and is_size_apart):
        return True

    # The bytes prove nothing, so the words of the log decide.
    directions = {part.direction for part in parts if part.direction}
    if any(OPPOSITES[direction] in directions for direction in directions):
        return False
    return is_credible or first.direction is not None


def parts_by_sizes(dumps: list[Dump]) -> Iterator[list[Dump]]:
    """Yield the consecutive dumps that together have exactly the bytes which the first one announces."""
    # offsets[n] is where the dump with the index n would begin if all were joined.
    offsets = array('Q', itertools.accumulate((dump.full_length for dump in dumps), initial=0))
    first_unused = 0
    for index, dump in enumerate(dumps):
        if index < first_unused or len(dump.data) < 4 or size_field(dump.data) > MAX_SIZE:
            continue
        message_end = offsets[index] + 4 + size_field(dump.data)
        stop = bisect.bisect_left(offsets, message_end, index)
        if stop == len(offsets) or offsets[stop] != message_end:
            continue
        parts = dumps[index:stop]
        if len(parts) > 1 and is_one_message(parts):
            yield parts
            first_unused = stop


def parts_of_headers(dumps: list[Dump]) -> Iterator[list[Dump]]:
    """Yield the parts of a stream that are too short to be recognized, together with what follows them."""
    parts: list[Dump] = []
    for dump in dumps:
        if parts and dump.direction != parts[0].direction:
            yield parts
            parts = []
        parts.append(dump)
        whole = joined(parts) if len(parts) > 1 else dump
        if len(whole.data) >= HEADER_SIZE or whole.is_abridged or sizes_add_up(whole.data):
            yield parts
            parts = []


def grouped(dumps: list[Dump], key_of: Callable[[Dump], Hashable]) -> list[list[Dump]]:
    groups = collections.defaultdict(list)
    for dump in dumps:
        groups[key_of(dump)].append(dump)
    return list(groups.values())


def join_within(dumps: list[Dump], groups: list[list[Dump]], find_parts: PartsFinder) -> list[Dump]:
    """Join the parts that are found in each group. Return all dumps, with each joined one in its first part's place."""
    replacements: dict[Dump, Dump] = {}
    absorbed: set[Dump] = set()
    for group in groups:
        for parts in find_parts(group):
            if len(parts) > 1:
                replacements[parts[0]] = joined(parts)
                absorbed.update(parts[1:])
    return [replacements.get(dump, dump) for dump in dumps if dump not in absorbed]


def message_key(dump: Dump) -> Hashable:
    """Return what all parts of one message have in common. Only the direction of a stream is reliable."""
    if dump.is_stream:
        return dump.channel, dump.notation, dump.direction
    return dump.channel, dump.notation


def join(dumps: list[Dump]) -> list[Dump]:
    """Return the dumps with the parts of each message joined.

    Such parts are common: programs read the size before the rest, and people write each field apart.
    """
    parts = []
    for dump in dumps:
        if dump.is_stream:
            parts += divide(dump)
        else:
            parts.append(dump)
    streams = grouped([part for part in parts if part.is_stream], lambda part: part.channel)
    parts = join_within(parts, streams, parts_of_headers)
    return join_within(parts, grouped(parts, message_key), parts_by_sizes)


def divide(dump: Dump) -> list[Dump]:
    """Return each message of a dump whose sizes add up. In a stream, the beginning of another one may follow."""
    cuts = [end for end in message_ends(dump.data) if end < len(dump.data)]
    if not cuts or cuts[0] < 4 + MIN_MESSAGE:
        return [dump]
    if not dump.is_stream and (dump.is_abridged or not sizes_add_up(dump.data)):
        return [dump]
    messages = []
    for start, end in itertools.pairwise([0, *cuts]):
        messages.append(dataclasses.replace(dump, data=dump.data[start:end], missing=0))
    messages.append(dataclasses.replace(dump, data=dump.data[cuts[-1] :]))
    return messages


def are_separate(rows: list[Fit]) -> bool:
    """Return whether rows decode well enough to be a message or structure each.

    The rows of one body may fit by chance, such as the elements of an array of numbers. Its first row then does not.
    """
    exact = [row for row in rows if row.is_exact]
    if any(row.is_request for row in exact):  # The other half may be their responses.
        return 2 * len(exact) >= len(rows)
    credible = [row for row in rows if row.is_exact or row.is_distinct]
    if 2 * len(exact) < len(rows) or 2 * len(credible) <= len(rows):
        return False
    return rows[0].is_exact or any(row.is_distinct for row in exact)


def divide_rows(dumps: list[Dump], fits: Callable[[list[Dump]], list[Fit]]) -> list[Dump]:
    """Replace each dump with its rows if it does not decode as a whole, but its rows do.

    Without size fields, nothing else tells one wrapped dump from several that have a line each. `fits` returns for each
    of the dumps that it is given how well it decodes.
    """
    rows_of = {}
    tried = []
    for dump in dumps:
        if rows := dump.rows():
            rows_of[dump] = rows
            tried += [dump, *rows]
    if not tried:
        return dumps
    results = dict(zip(tried, fits(tried), strict=True))
    divided = []
    for dump in dumps:
        rows = rows_of.get(dump, [])
        if rows and not results[dump].is_exact and are_separate([results[row] for row in rows]):
            divided += rows
        else:
            divided.append(dump)
    return divided


def omits_sizes(dumps: list[Dump]) -> bool:
    """Return whether the requests among the dumps show that the text prints messages without their size fields."""
    if any(map(is_evident_request, dumps)):
        return False
    headers = (request_in(dump.data) for dump in dumps if not has_size(dump))
    return any(header and header.is_distinct and header.client for header in headers)


def divide_all(dumps: list[Dump], kind: Kind | None) -> list[Dump]:
    """Divide the dumps that hold several messages, at their rows or by their sizes.

    `kind` is the value of --request or --response.
    """
    dumps = divide_rows(dumps, lambda tried: fit(tried, kind))
    # In a response without its size field, the correlation ID and the lengths after it may add up like sizes, as in
    # SyncGroup. Such a message must stay whole.
    doubtful = [dump for dump in dumps if not dump.is_stream and len(divide(dump)) > 1]
    whole: set[Dump] = set()
    if kind:
        whole = {dump for dump, result in zip(doubtful, fit(doubtful, kind), strict=True) if result.is_exact}
    if doubtful and omits_sizes(dumps):
        whole = {dump for dump in doubtful if not is_evident_request(divide(dump)[0])}
    messages = []
    for dump in dumps:
        if dump in whole:
            messages.append(dump)
        else:
            messages += divide(dump)
    return messages
