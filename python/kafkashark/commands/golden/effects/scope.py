"""What all kinds of effects share: the selectors, --ignore, and what is known of topics and groups.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import collections
from collections.abc import Container
from typing import NamedTuple

from kafkashark.base import api_effects, apis
from kafkashark.base.program import Failure
from kafkashark.cli import reading, unread
from kafkashark.cli.selection import host_of, pattern_of
from kafkashark.concealing.secret_apis import MASK
from kafkashark.fixture.block_protocol import FLUSH

from ..outline import BROKER_CLIENT
from ..source import Source
from . import notation
from .exchanges import HIDDEN, NO_RESPONSE, Connection, Exchange, Exchanges
from .rules import ORDER_OF, Rules
from .stores import CHANGELOG
from .undecoded import Undecoded


class Deletion(NamedTuple):
    """What a request has deleted: a topic, a group, the records of a partition, or a group's offset in a partition."""

    group: str | None = None
    topic: str | None = None
    partition: int | None = None


class Scope:
    """Decides which effects are listed, and how their topics and groups are shown.

    `frames` are those that match -Y, or None without that option. The selectors are options such as --topic.
    A position is the number of a request among all messages of the capture: see Exchange.
    """

    def __init__(
        self,
        source: Source,
        frames: Container[int] | None,
        rules: Rules,
        exchanges: Exchanges,
        arguments: argparse.Namespace,
    ) -> None:
        assert source.inputs and source.selection
        self._allows_empty = arguments.allow_empty
        self.allows_unread = arguments.allow_unread
        self.rules = rules
        self.ignored = rules.ignored
        self.notation = rules.notation
        self.undecoded = Undecoded()
        self.readers = exchanges.readers
        self.names = {topic_id: name for topic_id, name in exchanges.topics.items() if name}
        self.unnamed: set[str] = set()  # the topic IDs without a name that are in the text
        self.groups: set[str] = set()  # that commit offsets, whether selected or not
        # The position of the last write or commit, by client ID and topic
        self.last_uses: dict[tuple[str | None, str], int] = {}
        self.deletions: dict[Deletion, int] = {}  # the position at which each was last requested
        self.life_starts: dict[str, int] = {}  # the position at which each topic was last created or deleted
        self.cleanup_policies: dict[str, str | None] = {}  # of the topics that a client has asked to create
        self._inputs = source.inputs
        self._selection = source.selection
        self._frames = frames
        self._topic_ids = set(exchanges.topics)
        # The brokers that act as clients, as (address, client ID, the controller to which it has connected)
        self._brokers: set[tuple[str, str | None, str]] = set()
        self._decisions: dict[tuple[object, ...], bool] = {}  # the cache of selects()
        self._ids: dict[str, list[str]] = collections.defaultdict(list)  # by the name of the topic
        for topic_id, name in self.names.items():
            self._ids[name].append(topic_id)
        self._other_names = exchanges.other_names

    def topic_name(self, name: str | None, topic_id: str = '') -> str:
        """Return the name of a topic that a message has by name or by ID, or else its ID."""
        return name or self.names.get(topic_id, topic_id)

    def add_broker(self, exchange: Exchange) -> None:
        """Note that the sender of this request is a broker, so that its other requests are left out.

        A broker has the same client ID in its heartbeats as when it asks the controller to create a topic.
        """
        self._brokers.add((exchange.connection.client, exchange.client_id, exchange.connection.broker))

    def is_broker(self, connection: Connection, client_id: str | None) -> bool:
        """Return whether the client of a connection is itself a broker."""
        return self._is_broker(connection.client, client_id, connection.broker)

    def _is_broker(self, address: str, client_id: str | None, server: str) -> bool:
        return bool(BROKER_CLIENT.fullmatch(client_id or '')) or (address, client_id, server) in self._brokers

    def needs(self, miss: unread.Miss) -> bool:
        """Return whether missed traffic may hide an effect. For a response, require_known() decides that."""
        part = miss.part
        if not part:
            return True
        if not part['is_request'] or self._is_broker(part['client'], part['client_id'], part['broker']):
            return False
        return part['api'] is None or part['api'] in api_effects.effects()

    def selects_connection(self, connection: Connection, client_id: str | None, **more: list[str | None]) -> bool:
        """Apply --client, --broker and the selectors in `more`.

        With `topic=[name, topic_id]`, for example, --topic must match either of the two values.
        """
        clients = [client_id, connection.client] if client_id else [connection.client, '']
        brokers = [connection.broker, host_of(connection.broker)]
        return self._selection.matches({'client': clients, 'broker': brokers, **more})

    def may_select(self, exchange: Exchange, **more: list[str | None]) -> bool:
        """Apply the selectors that need no body, which are -Y, --api, --client and --broker, and those in `more`."""
        if not self._passes_filter(exchange):
            return False
        name = exchange.api or ''
        api = apis.find(name) if 'api' in self._selection.given else None
        key = str(api.key) if api else None
        return self.selects_connection(exchange.connection, exchange.client_id, api=[name, name.lower(), key], **more)

    def _passes_filter(self, exchange: Exchange) -> bool:
        return self._frames is None or exchange.frame in self._frames

    def selects(self, exchange: Exchange, topic: str | None, group: str | None = None) -> bool:
        """Return whether an effect matches all selectors. This also keeps the counts for the selection's warnings."""
        if not self._passes_filter(exchange):
            return False
        if not self._selection.given:
            return True
        key = exchange.connection, exchange.client_id, exchange.api, topic, group
        if key not in self._decisions:
            names = [topic, *self._other_names.get(topic, ()), *self._ids.get(topic or '', ())]
            self._decisions[key] = self.may_select(exchange, topic=names, group=[group])
        if self._decisions[key]:
            self._selection.has_selected = True
            return True
        # If only the ID of the topic is known, --topic might have matched its name.
        if topic in self._topic_ids and 'topic' in self._selection.given and self.may_select(exchange, group=[group]):
            self._selection.unnamed += 1
        return False

    def last_deletion(self, topic: str, group: str | None = None, partition: int | None = None) -> int:
        """Return the position of the last request that deleted these records, or this group's offset, or 0."""
        covering = Deletion(topic=topic), Deletion(group=group), Deletion(group, topic, partition)
        return max(self.deletions.get(deletion, 0) for deletion in covering)

    def _is_of_streams(self, topic: str) -> bool:
        """Return whether a topic begins with a group ID. Kafka Streams uses its application ID for both."""
        return any(topic.startswith(f'{group}-') for group in self.groups)

    def is_repartition_topic(self, topic: str) -> bool:
        ends = '-repartition', '-subscription-registration-topic', '-subscription-response-topic'
        is_unnamed_join = '-KTABLE-FK-JOIN-SUBSCRIPTION-' in topic and topic.endswith('-topic')
        return (topic.endswith(ends) or is_unnamed_join) and self._is_of_streams(topic)

    def is_changelog(self, topic: str) -> bool:
        return topic.endswith(CHANGELOG) and self._is_of_streams(topic)

    def shown_topic(self, topic: str) -> str:
        """Return a topic as the text shows it. If that is a placeholder for an ID, note it for a warning."""
        if self.ignored.matches('Topic', 'kafka.topic_name'):
            return MASK
        if topic in self._topic_ids:
            self.unnamed.add(topic)
            return notation.UUID
        return self.notation.name(topic)

    def shown_group(self, group: str) -> str:
        return MASK if self.ignored.matches('GroupId', 'kafka.consumer_group') else self.notation.name(group)

    def ignores_partitions(self) -> bool:
        return self.ignored.matches('Partition', 'PartitionIndex', 'kafka.partition_id')

    def ignores_order(self, topic: str) -> bool:
        matching = [name for name in self.rules.ignored_orders if pattern_of(name).match(ORDER_OF + topic)]
        return bool(matching) and self.ignored.matches(*matching)

    def in_partition(self, number: int) -> str:
        """Return the words that follow a record's key."""
        return '' if self.ignores_partitions() else f' in partition {number}'

    def cite(self, frame: int) -> str:
        return f'frame {reading.cite(self._inputs, frame)}'

    def require_known(self, outcome: str, exchange: Exchange, part: str | None = None) -> None:
        """Raise Failure if the capture does not show an outcome. Call this only if the text depends on it.

        `part` names what matters in the request, if the rest does not.
        """
        is_abandoned = self.rules.is_block and outcome == NO_RESPONSE
        if outcome != HIDDEN and not is_abandoned:
            return
        if exchange.response_position:
            reason = 'its response is incomplete or cannot be decoded'
        elif exchange.connection.response_gap >= exchange.frame:
            reason = 'there is a gap in the packets from the broker'
        elif self.rules.is_block:
            reason = f'it was still unanswered at the end of the block. {FLUSH}'
        else:
            reason = 'its response is missing. Let the program close its clients before the capture ends'
        subject = f'{part} in {self.cite_request(exchange)}' if part else self.cite_request(exchange)
        raise Failure(f'the capture does not show whether {subject} succeeded: {reason}')

    def require_whole_transaction(self, exchange: Exchange) -> None:
        """Take a request of a transaction that is only partly captured. Raise Failure where a warning is too weak."""
        if self.rules.is_block or self._allows_empty:
            place = 'block' if self.rules.is_block else 'capture'
            raise Failure(f'the transaction of {self.cite_request(exchange)} must begin and end within the {place}')

    def cite_request(self, exchange: Exchange) -> str:
        """Name a request for a warning or an error, as in `the Produce request of shop in frame 7`."""
        client = notation.verbatim_name(exchange.client_id or exchange.connection.client)
        return f'the {exchange.api} request of {client} in {self.cite(exchange.frame)}'
