"""Chooses the messages of a block, and writes them as a capture without TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
from collections.abc import Callable, Iterator

from kafkashark.base import api_effects, saving
from kafkashark.capture.recordings import BLOCK_TAG, REGISTRY_TAG
from kafkashark.capture.segments import ACK, FIN, PUSH, Endpoint
from kafkashark.fixture.block_protocol import Block

from ..packets import CLIENT, MARK, Packet, Sender, pcapng
from ..recording import Connection
from ..registries import Call
from ..registry_packets import with_calls
from .decoder import NANOSECONDS_PER_SECOND, Message

LINGER_SECONDS = 0.1  # for clients to send what the test has not flushed; librdkafka waits 5 ms by default


def kind_of_effect(message: Message) -> str | None:
    effect = api_effects.effects().get(message.api or '')
    return effect.kind if effect else None


class RecentMessages:
    """The messages that a block may still need."""

    def __init__(self) -> None:
        self._messages: list[Message] = []
        self._since = 0
        # A fixture may start a broker, which then acts as a client of its controller. A short block may lack
        # the heartbeats by which `golden` recognizes that. These are pairs of its client ID and the controller.
        self._brokers: set[tuple[str | None, Endpoint]] = set()

    def forget_before(self, time: int) -> None:
        self._since = time
        self._messages = [message for message in self._messages if message.time >= time]

    def add(self, message: Message) -> None:
        if kind_of_effect(message) == 'of_broker':
            self._brokers.add((message.client_id, message.connection.server))
        elif message.time >= self._since:
            self._messages.append(message)

    def _was_queued(self, request: Message, block: Block) -> bool:
        """Return whether a request after the end of a block has an effect that the block has probably asked for.

        Consumers also commit on a timer, so only a write counts however long the reader takes to see it.
        """
        kind = kind_of_effect(request)
        if kind in (None, 'prepares', 'starts_producer'):
            return False
        return kind == 'writes' or request.time <= block.end + LINGER_SECONDS * NANOSECONDS_PER_SECOND

    def of(self, block: Block) -> list[Message]:
        """Return the requests of a block, also the queued ones, and the responses that arrived before its end."""
        chosen = []
        requests = set()
        for message in self._messages:
            if message.time < block.begin or (message.client_id, message.connection.server) in self._brokers:
                continue
            is_in_time = message.time <= block.end
            exchange = message.connection, message.number
            if message.is_request and (is_in_time or self._was_queued(message, block)):
                requests.add(exchange)
                chosen.append(message)
            elif is_in_time and exchange in requests:
                chosen.append(message)
        return chosen


def kafka_packets(messages: list[Message], has_ended: Callable[[Connection], bool]) -> Iterator[Packet]:
    """Yield connections that begin with their first message. Those that have ended get a FIN after the last one."""
    senders: dict[Connection, Sender] = {}
    for message in messages:
        if message.connection not in senders:
            senders[message.connection] = Sender.of(message.connection, MARK)
            yield from senders[message.connection].handshake(message.time)
        data = base64.b64decode(message.base64)
        yield from senders[message.connection].segments(message.time, message.is_request, PUSH | ACK, data)
    for connection in filter(has_ended, senders):
        yield from senders[connection].segments(messages[-1].time, CLIENT, FIN | ACK)


def write(path: str, of_kafka: Iterator[Packet], calls: dict[Connection, list[Call]]) -> None:
    tags = f'{BLOCK_TAG} {REGISTRY_TAG}' if calls else BLOCK_TAG
    with saving.replacing(path, is_private=True) as file:
        file.writelines(pcapng(with_calls(of_kafka, calls), keys=b'', note=tags))
