"""What all kinds of effects share: the selectors, --ignore, and what is known of topics and groups.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from collections.abc import Container

from kafkashark.base import apis
from kafkashark.base.program import Failure
from kafkashark.cli import reading
from kafkashark.cli.inputs import Inputs
from kafkashark.cli.selection import Selection, host_of
from kafkashark.concealing.secret_apis import MASK

from ..ignoring import Ignored
from ..outline import BROKER_CLIENT
from . import notation
from .exchanges import HIDDEN, Connection, Exchange, Exchanges


class Scope:
    """`frames` are those that match -Y."""

    def __init__(
        self,
        inputs: Inputs,
        selection: Selection,
        frames: Container[int] | None,
        ignored: Ignored,
        exchanges: Exchanges,
    ) -> None:
        self.ignored, self.readers, topics = ignored, exchanges.readers, exchanges.topics
        self.span = exchanges.span
        self.names = {topic_id: name for topic_id, name in topics.items() if name}
        self.unnamed: set[str] = set()  # the topic IDs without a name that are in the text
        self.groups: set[str] = set()  # that commit offsets, whether selected or not
        self.last_uses: dict[tuple[str | None, str], int] = {}  # the last write or commit, by client ID and topic
        self.deletions: dict[tuple[object, ...], int] = {}  # the last one, by group, topic and partition
        self.lives: dict[str, int] = {}  # the position at which each topic was last created or deleted
        self._inputs, self._selection, self._frames, self._topics = inputs, selection, frames, topics
        self._brokers: set[tuple[str, str | None, str]] = set()
        self._decisions: dict[tuple[object, ...], bool] = {}
        self._ids: dict[str, list[str]] = collections.defaultdict(list)
        for topic_id, name in self.names.items():
            self._ids[name].append(topic_id)

    def topic_in(self, name: str | None, topic_id: str = '') -> str:
        """Return the name of a topic that a message has by name or by ID, or else its ID."""
        return name or self.names.get(topic_id, topic_id)

    def add_broker(self, exchange: Exchange) -> None:
        """A broker has one client ID for its heartbeats and for the topics that it asks the controller to create."""
        self._brokers.add((exchange.connection.client, exchange.client_id, exchange.connection.broker))

    def is_broker(self, connection: Connection, client_id: str | None) -> bool:
        has_its_name = BROKER_CLIENT.fullmatch(client_id or '') is not None
        return has_its_name or (connection.client, client_id, connection.broker) in self._brokers

    def selects_all_clients(self) -> bool:
        return self._selection.given.keys().isdisjoint(('client', 'broker'))

    def selects_connection(self, connection: Connection, client_id: str | None, **more: list[str | None]) -> bool:
        client, broker = connection.client, connection.broker
        clients = [client_id, client] if client_id else [client, '']
        return self._selection.matches({'client': clients, 'broker': [broker, host_of(broker)], **more})

    def may_select(self, exchange: Exchange, **more: list[str | None]) -> bool:
        """Apply the selectors that need no body."""
        name = exchange.api or ''
        api = apis.find(name) if 'api' in self._selection.given else None
        names = [name, name.lower(), str(api.key) if api else None]
        return self._has_frame(exchange) and self.selects_connection(
            exchange.connection, exchange.client_id, api=names, **more
        )

    def _has_frame(self, exchange: Exchange) -> bool:
        return self._frames is None or exchange.frame in self._frames

    def selects(self, exchange: Exchange, topic: str | None, group: str | None = None) -> bool:
        if not self._has_frame(exchange):
            return False
        if not self._selection.given:
            return True
        key = exchange.connection, exchange.client_id, exchange.api, topic, group
        if key not in self._decisions:
            self._decisions[key] = self.may_select(
                exchange, topic=[topic, *self._ids.get(topic or '', ())], group=[group]
            )
            self._selection.has_selected |= self._decisions[key]
        if topic in self._topics and not self._decisions[key] and 'topic' in self._selection.given:
            self._selection.unnamed += self.may_select(exchange, group=[group])
        return self._decisions[key]

    def last_deletion(self, topic: str, group: str | None = None, partition: int | None = None) -> int:
        """Return the position of the last request that deleted these records, or this group's offset, or 0."""
        keys = (None, topic, None), (group, None, None), (group, topic, partition)
        return max(self.deletions.get(key, 0) for key in keys)

    def _is_of_streams(self, topic: str) -> bool:
        """Kafka Streams names its topics after its application ID, which is also that of its group."""
        return any(topic.startswith(f'{one}-') for one in self.groups)

    def is_repartition_topic(self, topic: str) -> bool:
        ends = '-repartition', '-subscription-registration-topic', '-subscription-response-topic'
        is_unnamed_join = '-KTABLE-FK-JOIN-SUBSCRIPTION-' in topic and topic.endswith('-topic')
        return (topic.endswith(ends) or is_unnamed_join) and self._is_of_streams(topic)

    def is_changelog(self, topic: str) -> bool:
        return topic.endswith('-changelog') and self._is_of_streams(topic)

    def topic(self, topic: str) -> str:
        if self.ignored.matches('Topic', 'kafka.topic_name'):
            return MASK
        if topic in self._topics:
            self.unnamed.add(topic)
            return notation.UUID
        return notation.name(topic)

    def group(self, group: str) -> str:
        return MASK if self.ignored.matches('GroupId', 'kafka.consumer_group') else notation.name(group)

    def ignores_partitions(self) -> bool:
        return self.ignored.matches('Partition', 'PartitionIndex', 'kafka.partition_id')

    def cite(self, frame: int) -> str:
        return f'frame {reading.cite(self._inputs, frame)}'

    def known(self, outcome: str, exchange: Exchange) -> str:
        """Return an outcome on which the text depends. Raise Failure if the capture does not show it."""
        if outcome != HIDDEN:
            return outcome
        if exchange.answered:
            reason = 'its response is incomplete or cannot be decoded'
        elif exchange.connection.response_gap >= exchange.frame:
            reason = 'there is a gap in the packets from the broker'
        else:
            reason = 'its response is missing. Let the program close its clients before the capture ends'
        raise Failure(f'the capture does not show whether {self.request(exchange)} succeeded: {reason}')

    def request(self, exchange: Exchange) -> str:
        client = notation.name(exchange.client_id or exchange.connection.client, is_verbatim=True)
        return f'the {exchange.api} request of {client} in {self.cite(exchange.frame)}'
