"""Follows producers and their transactions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
from typing import Any

from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED, outcome_of

# The outcomes of a transaction, besides those of the request that commits it
OPEN, ABORTED = 'open', 'aborted'


@dataclasses.dataclass(slots=True, eq=False)
class Transaction:
    exchange: Exchange  # the request that was to commit it, or else its first one
    outcome: str = OPEN
    is_over: bool = False  # the producer's next write begins another one
    is_fenced: bool = False  # by a later epoch, which aborts it

    @property
    def is_left_open(self) -> bool:
        return self.outcome == OPEN and not self.is_fenced


@dataclasses.dataclass(slots=True, eq=False)
class Producer:
    """One epoch of a producer ID. Before KIP-890, it has any number of transactions."""

    transaction: Transaction | None = None  # the latest

    def join(self, exchange: Exchange) -> Transaction:
        """Return the transaction of a write or a commit."""
        if not self.transaction or self.transaction.is_over:
            self.transaction = Transaction(exchange)
        return self.transaction


class Producers:
    """Each cluster gives out the same IDs, so the client ID tells the producers of several clusters apart."""

    def __init__(self) -> None:
        self.aborts = 0  # at most; each may leave a marker in a partition to which nothing was written
        self._starters: set[tuple[str | None, int]] = set()  # client IDs, with the producer IDs that they got
        # By ID, by epoch and by client ID
        self._by_id: dict[int, dict[int, dict[str | None, Producer]]] = collections.defaultdict(
            lambda: collections.defaultdict(dict)
        )

    def find(self, exchange: Exchange, producer_id: int, epoch: int) -> Producer:
        """A client that has not started a producer may resume that of another, as Flink does to commit."""
        by_client = self._by_id[producer_id][epoch]
        if exchange.client_id not in by_client:
            others = [] if (exchange.client_id, producer_id) in self._starters else list(by_client.values())
            by_client[exchange.client_id] = others[-1] if others else Producer()
        return by_client[exchange.client_id]

    def named_in(self, exchange: Exchange, struct: dict[str, Any]) -> Producer:
        return self.find(exchange, struct['producerId'], struct['producerEpoch'])

    def start(self, exchange: Exchange) -> None:
        """A new epoch aborts what the older ones have left open, except in a two-phase commit (KIP-939)."""
        body = exchange.response and exchange.response['body']
        if not body or body['errorCode']:
            return
        producer, epochs = Producer(), self._by_id[body['producerId']]
        if body.get('ongoingTxnProducerId', -1) >= 0:
            producer = self.find(exchange, body['ongoingTxnProducerId'], body['ongoingTxnProducerEpoch'])
        for epoch, by_client in epochs.items():
            if epoch > body['producerEpoch']:  # of another cluster
                by_client.pop(exchange.client_id, None)
            for older in by_client.values() if epoch < body['producerEpoch'] else ():
                if older.transaction and older is not producer:
                    older.transaction.is_fenced = True
        epochs[body['producerEpoch']][exchange.client_id] = producer
        self._starters.add((exchange.client_id, body['producerId']))
        self.aborts += body['producerEpoch'] > 0

    def end_transaction(self, exchange: Exchange) -> None:
        body = exchange.request['body']
        transaction = self.named_in(exchange, body).transaction
        outcome = outcome_of(exchange.response['body']['errorCode']) if exchange.response else exchange.silence
        self.aborts += not body['committed']
        if not transaction:
            return
        may_be_committed = transaction.outcome in UNANSWERED
        if may_be_committed and outcome != ACCEPTED or transaction.is_over and not may_be_committed:
            return
        if body['committed']:
            transaction.exchange, transaction.outcome = exchange, outcome
        elif transaction.outcome == OPEN or may_be_committed:  # a refused commit keeps its error
            transaction.outcome = ABORTED
        transaction.is_over = not body['committed'] or outcome in (ACCEPTED, *UNANSWERED)
