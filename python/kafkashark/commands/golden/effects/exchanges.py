"""Reads the lines of `-z kafka,effects`, and pairs requests with their responses.

The end of a capture may name a topic or reveal a gap, so the messages are parsed only then.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import json
from collections.abc import Iterator
from typing import Any

from kafkashark import library
from kafkashark.cli import listing
from kafkashark.cli.selection import only
from kafkashark.tshark import tls_passes

from .. import pdml
from . import facts

# The outcomes of a request without a result
NO_RESPONSE = 'the connection was closed without a response'
HIDDEN = 'hidden'  # by a gap in the capture, or by its end
UNANSWERED = NO_RESPONSE, HIDDEN
MESSAGES = b'["request"', b'["response"', b'["error"', b'["unpaired"'
CHUNK_BYTES = 1 << 16  # are parsed at a time


@dataclasses.dataclass(slots=True, eq=False)
class Connection:
    client: str
    client_id: str | None
    broker: str
    is_second_leg: bool
    is_closed: bool
    request_gap: int  # the last frame at which bytes were missing, or 0
    response_gap: int
    unpaired: int = 0  # the last frame with a response that has no request, or 0


@dataclasses.dataclass(slots=True)
class Exchange:
    connection: Connection
    sent: int  # the position of the request among the messages
    frame: int
    client_id: str | None
    api: str | None  # None if it is unknown or private
    expects_response: bool = False
    request: Any = None  # None if it is not decoded; see plugin/statistics/effect_lines.c
    response: Any = None
    answered: int = 0  # the position of the response, or 0
    error: tuple[int, str | None] | None = None  # if it only reports an error code: that, and its topic

    @property
    def silence(self) -> str:
        """Return the outcome of whatever has no result in `response`."""
        connection = self.connection
        has_gap = self.answered or max(connection.response_gap, connection.unpaired) >= self.frame
        return HIDDEN if has_gap or not connection.is_closed else NO_RESPONSE


def port_of(connection: dict[str, Any]) -> int:
    return int(connection['broker'].rpartition(':')[2])


class Pass:
    """What one run of tshark has printed. The options must have the statistic of tls_passes."""

    def __init__(self, capture: str, options: list[str]) -> None:
        self.chunks: collections.deque[bytes] = collections.deque()  # JSON arrays of the lines of messages
        self.others: list[bytes] = []
        described = {api for api, effect in facts.effects().items() if effect.kind not in ('writes', 'prepares')}
        words = ['-q', '-n', *listing.PREFERENCES, *options, '-zkafka,effects', *only('api', described)]
        with pdml.output_of(capture, words, has_two_passes=False) as output:
            while lines := output.readlines(CHUNK_BYTES):
                self.chunks.append(b'[%s]' % b','.join([line for line in lines if line.startswith(MESSAGES)]))
                self.others += [line for line in lines if not line.startswith(MESSAGES)]
        self.transport = pdml.transport_in(self.others)


class Exchanges:
    def __init__(self, capture: str, options: list[str]) -> None:
        best = Pass(capture, options)
        if best.transport.reordered:
            best = tls_passes.best([Pass(capture, [*tls_passes.REORDERING, *options]), best])
        self._chunks, transport = best.chunks, best.transport
        pdml.warn_of_omissions(best.others)
        found: dict[str, dict[Any, Any]] = collections.defaultdict(dict)
        for kind, key, value in (json.loads(line) for line in best.others if line.startswith(b'["')):
            found[kind][key] = value
        ports = {port_of(one) for one in found['connection'].values() if one.pop('is_dissected')}
        self.connections = {key: Connection(**one) for key, one in found['connection'].items() if port_of(one) in ports}
        self.topics: dict[str, str | None] = found['topic']  # names by ID
        # The address and ID of each client that fetches
        self.readers = {(self.connections[key].client, client_id) for key, client_id in found['reader'].items()}
        self.unread_ports = sorted(ports.intersection(transport.unread))  # of brokers, with TLS that is not decrypted
        # The times of the first and the last packet, in seconds since 1970
        self.span = transport.capture.get('begin_ns', 0) // 10**9, transport.capture.get('end_ns', 0) // 10**9

    def _lines(self) -> Iterator[list[Any]]:
        while self._chunks:
            yield from library.decode(self._chunks.popleft(), library.marked, parse_float=library.marked)

    def __iter__(self) -> Iterator[Exchange]:
        """Yield the exchanges in the order of their requests, once."""
        queue: collections.deque[Exchange] = collections.deque()
        waiting: dict[tuple[int, int], Exchange] = {}
        for position, line in enumerate(self._lines(), 1):
            kind, connection = line[0], self.connections[line[1]]
            if connection.is_second_leg:
                continue
            if kind == 'request':
                queue.append(exchange := Exchange(connection, position, *line[3:]))
                if exchange.expects_response and exchange.api:
                    waiting[line[1], line[2]] = exchange
                    continue
            elif kind == 'response':
                if asked := waiting.pop((line[1], line[2]), None):
                    asked.response, asked.answered = line[3], position
            elif kind == 'error':
                queue.append(Exchange(connection, position, line[2], line[3], line[4], error=(line[5], line[6])))
            else:
                connection.unpaired = line[2]
            while queue and (queue[0].answered or not (queue[0].expects_response and queue[0].api)):
                yield queue.popleft()
        yield from queue
