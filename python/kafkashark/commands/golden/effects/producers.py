"""Follows producers and their transactions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
from typing import Any

from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED, outcome_of

# The outcomes of a transaction, besides those of the request that commits it
OPEN = 'open'
ABORTED = 'aborted'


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
        """Return the transaction that a write or a commit belongs to. Begin a new one if the latest is over."""
        if not self.transaction or self.transaction.is_over:
            self.transaction = Transaction(exchange)
        return self.transaction


class Producers:
    """The producers of a capture. Each cluster gives out the same producer IDs, so the client ID tells them apart."""

    def __init__(self) -> None:
        # An upper bound on the aborted transactions. Each may leave a marker even in a partition without its records.
        self.aborts = 0
        self.commits_of_earlier_transactions: list[Exchange] = []  # whose writes precede the capture
        # The (client ID, producer ID) of each successful InitProducerId
        self._starters: set[tuple[str | None, int]] = set()
        # By ID, by epoch and by client ID
        self._by_id: dict[int, dict[int, dict[str | None, Producer]]] = collections.defaultdict(
            lambda: collections.defaultdict(dict)
        )

    def find(self, exchange: Exchange, producer_id: int, epoch: int) -> Producer:
        """Return the producer that the exchange's client means by this ID and epoch, and add it if it is new.

        A client that did not get the ID from InitProducerId resumes another client's producer, as Flink does to commit.
        """
        by_client = self._by_id[producer_id][epoch]
        client_id = exchange.client_id
        if client_id not in by_client:
            others = list(by_client.values())
            if others and (client_id, producer_id) not in self._starters:
                by_client[client_id] = others[-1]
            else:
                by_client[client_id] = Producer()
        return by_client[client_id]

    def named_in(self, exchange: Exchange, struct: dict[str, Any]) -> Producer:
        return self.find(exchange, struct['producerId'], struct['producerEpoch'])

    def start(self, exchange: Exchange) -> None:
        """Take an InitProducerId. The new epoch aborts the transactions that older epochs have left open."""
        if not exchange.response:
            return
        body = exchange.response['body']
        if not body or body['errorCode']:
            return
        if body.get('ongoingTxnProducerId', -1) >= 0:  # a two-phase commit keeps its transaction (KIP-939)
            producer = self.find(exchange, body['ongoingTxnProducerId'], body['ongoingTxnProducerEpoch'])
        else:
            producer = Producer()
        new_epoch = body['producerEpoch']
        epochs = self._by_id[body['producerId']]
        for epoch, by_client in epochs.items():
            if epoch > new_epoch:  # epochs only grow, so this one was of another cluster
                by_client.pop(exchange.client_id, None)
            elif epoch < new_epoch:
                for older in by_client.values():
                    if older.transaction and older is not producer:
                        older.transaction.is_fenced = True
        epochs[new_epoch][exchange.client_id] = producer
        self._starters.add((exchange.client_id, body['producerId']))
        if new_epoch > 0:  # An older epoch may have left a transaction open, even before the capture began.
            self.aborts += 1

    def end_transaction(self, exchange: Exchange) -> None:
        """Take an EndTxn, which commits or aborts the latest transaction of its producer."""
        body = exchange.request['body']
        transaction = self.named_in(exchange, body).transaction
        outcome = outcome_of(exchange.response['body']['errorCode']) if exchange.response else exchange.missing_outcome
        if not body['committed']:
            self.aborts += 1
        if not transaction:
            if body['committed'] and (exchange.client_id, body['producerId']) not in self._starters:
                self.commits_of_earlier_transactions.append(exchange)
            return

        # After an unanswered commit, only an accepted EndTxn shows how the transaction has ended.
        may_be_committed = transaction.outcome in UNANSWERED
        if may_be_committed and outcome != ACCEPTED:
            return
        if transaction.is_over and not may_be_committed:
            return

        if body['committed']:
            transaction.exchange = exchange
            transaction.outcome = outcome
            transaction.is_over = outcome in (ACCEPTED, *UNANSWERED)  # a refused commit may be retried
        else:
            if transaction.outcome == OPEN or may_be_committed:  # a refused commit keeps its error
                transaction.outcome = ABORTED
            transaction.is_over = True
