"""Joins the pieces of a message that has no size field to prove that they belong together.

People write a header apart from its body, or each field as a literal of its own. Only decoding tells such pieces from
several messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from .dumps import MAX_ROWS, Dump, is_likely, sizes_add_up
from .framing import Fit, client_id_in, fit, is_evident_request, request_in
from .interruptions import interrupts
from .joining import join_within, joined
from .trials import MAX_TRIED, Kind

MAX_FIELD = 4  # A first piece of up to this many bytes is a single field.
MAX_DISTANCE = 4  # in lines, which leaves room for blank lines and comments between two pieces


def may_be_piece(dump: Dump) -> bool:
    is_logged = dump.is_stream or dump.channel is not None or dump.direction in ('sent', 'received')
    return not is_logged and not dump.is_abridged


def may_continue(pieces: list[Dump], dump: Dump) -> bool:
    first, last = pieces[0], pieces[-1]
    if not may_be_piece(first) or not may_be_piece(dump) or is_evident_request(first):
        return False
    if sizes_add_up(first.data) and sizes_add_up(dump.data):  # One size alone may be a correlation ID.
        return False
    if dump.source != last.source or dump.notation != last.notation or dump.line - last.last_line > MAX_DISTANCE:
        return False
    if dump.direction not in (None, first.direction):
        return False
    return not interrupts(first.data, dump.data, is_second=last is first)


def neighbors(dumps: list[Dump], kind: Kind | None) -> Iterator[list[Dump]]:
    """Yield the groups of consecutive dumps that are worth trying as one message."""
    groups: list[list[Dump]] = []
    for dump in dumps:
        if groups and may_continue(groups[-1], dump):
            groups[-1].append(dump)
        else:
            groups.append([dump])
    for group in groups:
        if not 1 < len(group) <= MAX_ROWS or sum(len(piece.data) for piece in group) > MAX_TRIED:
            continue
        data = joined(group).data
        if kind or request_in(data) or client_id_in(data, 4):
            yield group


def are_one_message(pieces: list[Dump], fits: list[Fit], whole: Fit) -> bool:
    """Decide from how each piece decodes alone, and from how they decode as a whole."""
    if all(piece.is_exact for piece in fits):
        return False
    if whole.is_exact:
        return True
    if fits[0].is_exact or any(piece.is_exact and (piece.is_distinct or piece.is_request) for piece in fits):
        return False
    first_length = len(pieces[0].data)
    rest_length = sum(len(piece.data) for piece in pieces[1:])
    if whole.decoded > first_length + rest_length // 2:
        return True

    # The whole fails early. It is still one faulty body, unless the pieces look like messages of their own.
    if whole.is_request or fits[0].is_request or sizes_add_up(pieces[0].data):
        return False
    credible = [piece for piece in fits if piece.is_exact or piece.is_distinct]
    has_short_start = first_length <= MAX_FIELD
    return sum(map(is_likely, pieces)) > 1 and (has_short_start or 2 * len(credible) < len(fits))


def join(dumps: list[Dump], kind: Kind | None) -> list[Dump]:
    """Return the dumps with the pieces of each message joined. `kind` is the value of --request or --response."""
    groups = {joined(group): group for group in neighbors(dumps, kind)}
    tried = []
    for whole, group in groups.items():
        tried += [whole, *group]
    fits = dict(zip(tried, fit(tried, kind), strict=True))
    chosen = []
    for whole, group in groups.items():
        is_known = kind is not None or fits[whole].is_request
        if is_known and are_one_message(group, [fits[piece] for piece in group], fits[whole]):
            group[0].is_explicit |= any(map(is_likely, group))  # The whole need not begin like a message.
            chosen.append(group)
    return join_within(dumps, chosen, lambda group: iter([group]))
