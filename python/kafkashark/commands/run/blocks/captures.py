"""Chooses the messages of a block, and writes them as a capture without TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import collections
import heapq
import operator
from collections.abc import Iterator

from kafkashark.base import apis, schemas
from kafkashark.capture.recordings import BLOCK_TAG, REGISTRY_TAG
from kafkashark.capture.segments import ACK, PUSH, Endpoint
from kafkashark.fixture.block_protocol import Block

from ..packets import MARK, Packet, Sender, pcapng
from ..recording import Connection
from ..registries import Call, Registries
from ..registry_packets import packets_of
from .decoder import Message

TIME = operator.attrgetter('time')


def apis_with_effect(kind: str) -> set[str]:
    """Return the names of the APIs that have this kind of effect in schemas/names.json."""
    definitions = apis.generated(schemas.FILE)['schemas']
    return {schema['name'].removesuffix('Request') for schema in definitions if schema.get('effect') == kind}


class RecentMessages:
    """The messages that a block may still need."""

    def __init__(self) -> None:
        self._messages: list[Message] = []
        self._since = 0
        self._writing_apis = apis_with_effect('writes')
        self._broker_apis = apis_with_effect('of_broker')
        # A fixture may start a broker, which then acts as a client of its controller. A short block may lack
        # the heartbeats by which `golden` recognizes that. These are pairs of its client ID and the controller.
        self._brokers: set[tuple[str | None, Endpoint]] = set()

    def forget_before(self, time: int) -> None:
        self._since = time
        self._messages = [message for message in self._messages if message.time >= time]

    def add(self, message: Message) -> None:
        if message.api in self._broker_apis:
            self._brokers.add((message.client_id, message.connection.server))
        elif message.time >= self._since:
            self._messages.append(message)

    def of(self, block: Block) -> list[Message]:
        """Return the requests of a block, and those of their responses that arrived before its end.

        A write just after the end was still in a producer's queue. It is included, and so counts as unanswered.
        """
        chosen = []
        requests = set()
        for message in self._messages:
            if message.time < block.begin or (message.client_id, message.connection.server) in self._brokers:
                continue
            is_in_time = message.time <= block.end
            exchange = message.connection, message.number
            if message.is_request and (is_in_time or message.api in self._writing_apis):
                requests.add(exchange)
                chosen.append(message)
            elif is_in_time and exchange in requests:
                chosen.append(message)
        return chosen


def kafka_packets(messages: list[Message]) -> Iterator[Packet]:
    """Yield connections that begin with their first message, and stay open."""
    senders: dict[Connection, Sender] = {}
    for message in messages:
        if message.connection not in senders:
            senders[message.connection] = Sender.of(message.connection, MARK)
            yield from senders[message.connection].handshake(message.time)
        data = base64.b64decode(message.base64)
        yield from senders[message.connection].segments(message.time, message.is_request, PUSH | ACK, data)


def distinct_calls(registries: Registries) -> dict[Connection, list[Call]]:
    """Return the latest copy of each call. Earlier calls count too, because clients cache their schemas."""
    latest = {}
    for connection, calls in registries.calls.items():
        for call in calls:
            latest[call.service, call.request, call.response] = connection, call
    by_connection = collections.defaultdict(list)
    for connection, call in sorted(latest.values(), key=lambda pair: pair[1].request_time):
        by_connection[connection].append(call)
    return by_connection


def write(path: str, messages: list[Message], registries: Registries) -> None:
    calls = distinct_calls(registries)
    tags = f'{BLOCK_TAG} {REGISTRY_TAG}' if calls else BLOCK_TAG
    of_registries = [packets_of(connection, its_calls) for connection, its_calls in calls.items()]
    packets = heapq.merge(*of_registries, kafka_packets(messages), key=TIME)
    with open(path, 'wb') as file:
        file.writelines(pcapng(packets, keys=b'', note=tags))
