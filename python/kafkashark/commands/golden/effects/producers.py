"""Follows producers and their transactions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses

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
    def __init__(self) -> None:
        self.by_id: dict[int, dict[int, Producer]] = collections.defaultdict(lambda: collections.defaultdict(Producer))
        self.aborts = 0  # at most; each may leave a marker in a partition to which nothing was written

    def start(self, exchange: Exchange) -> None:
        """A new epoch aborts what the older ones have left open. A new cluster gives out the same IDs again."""
        body = exchange.response and exchange.response['body']
        if not body or body['errorCode']:
            return
        prepared = self.by_id[body.get('ongoingTxnProducerId', -1)].pop(body.get('ongoingTxnProducerEpoch'), None)
        epochs = self.by_id[body['producerId']]
        for epoch, other in list(epochs.items()):
            if epoch >= body['producerEpoch']:
                del epochs[epoch]
            elif other.transaction:
                other.transaction.is_fenced = True
        self.aborts += body['producerEpoch'] > 0
        if prepared:  # for a two-phase commit (KIP-939)
            epochs[body['producerEpoch']] = prepared

    def end_transaction(self, exchange: Exchange) -> None:
        body = exchange.request['body']
        transaction = self.by_id[body['producerId']][body['producerEpoch']].transaction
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
