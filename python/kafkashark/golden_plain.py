"""Writes the plain golden text: every message of every connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools

from . import golden_tree
from .golden_tree import Exchange


def is_superseded(exchange: Exchange, following: Exchange | None) -> bool:
    """Return whether the next request of the connection only retries this one, or polls again."""
    if not following or not exchange.request:
        return False
    if (exchange.client, exchange.request) != (following.client, following.request):
        return False
    is_poll = bool(golden_tree.READS.fullmatch(exchange.api)) and not golden_tree.has_records(exchange.response)
    return is_poll or exchange.can_be_retried


def text(exchanges: list[Exchange]) -> list[str]:
    connections = collections.defaultdict(list)
    for exchange in exchanges:
        connections[exchange.stream].append(exchange)
    lines = []
    for connection in sorted(connections.values(), key=lambda found: golden_tree.ID.sub(r'\1', found[0].client)):
        lines.append(f'connection of {connection[0].client}')
        for exchange, following in itertools.zip_longest(connection, connection[1:]):
            if is_superseded(exchange, following):
                continue
            for message in filter(None, (exchange.request, exchange.response)):
                title, *fields = golden_tree.lines(message)
                lines += [f'{exchange.client}: {title}', *fields]
    return golden_tree.numbered(lines)
