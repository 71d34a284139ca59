"""Finds the records that finally failed: those that their producer did not send again after a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Hashable, Iterable
from typing import NamedTuple

from kafkashark.base.program import counted, warn
from kafkashark.base.quoting import NULL

from . import drafts, facts
from .exchanges import HIDDEN, NO_RESPONSE
from .facts import ACCEPTED
from .notation import RecordLine
from .producers import ABORTED, OPEN
from .scope import Scope
from .writes import MAY_BE_APPENDED, NO_KEYS, Write

UNDECODED = RecordLine(key=NULL, shown_key=NULL, rest='(records that cannot be decoded)', value_hash=0)


class Fault(NamedTuple):
    outcome: str
    is_at_commit: bool = False  # the outcome is that of the transaction's EndTxn, and not of the write

    @property
    def text(self) -> str:
        return f'{self.outcome} at the commit' if self.is_at_commit else self.outcome


class FailedRecord(NamedTuple):
    write: Write
    record: RecordLine
    fault: Fault


class FailedWrites:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._uncommitted: list[Write] = []  # of transactions that do not end in the capture
        self._repeated: list[Write] = []  # once for each record that was sent again, and may be there twice

    def _fault(self, write: Write) -> Fault | None:
        """Return why a write is not visible, or None if the text does not list that as a failure."""
        transaction = write.transaction
        outcome = write.outcome
        if not transaction or transaction.outcome == ACCEPTED:
            if outcome == HIDDEN:
                self._scope.require_known(outcome, write.exchange)
            return Fault(outcome)
        if transaction.outcome not in (OPEN, ABORTED):
            self._scope.require_known(transaction.outcome, transaction.exchange)
            return Fault(transaction.outcome, is_at_commit=True)

        if outcome in (ACCEPTED, HIDDEN):
            if transaction.is_left_open:
                self._scope.require_whole_transaction(write.exchange)
                self._uncommitted.append(write)
            return None
        # An abort ends the retries of a write. Whether a retry succeeds before the abort depends on timing,
        # so a retriable error in an aborted transaction is not listed.
        is_retriable = outcome == NO_RESPONSE or facts.is_transient(outcome)
        if is_retriable and not transaction.is_left_open:
            return None
        return Fault(outcome)

    def _identity_in_transaction(self, record: RecordLine) -> Hashable:
        """Return what a record keeps when the application repeats its transaction.

        The application builds the record anew, so its times and UUIDs differ. With --compacted, its value may too.
        """
        if self._scope.rules.is_compacted and record.key not in NO_KEYS:
            return record.key
        return record.key, drafts.shape_of(record.rest)

    def final_failures(self, writes: Iterable[Write]) -> Iterable[FailedRecord]:
        """Return the failed records of a topic.

        Records are tracked one by one, because a producer may put them into other batches when it retries.
        """
        failed: dict[Hashable, FailedRecord] = {}
        for write in writes:
            fault = None
            if write.is_selected and not write.is_visible:
                fault = self._fault(write)
            if not fault and not failed:
                continue
            records = write.records if write.is_whole else [*write.records, UNDECODED]
            for record in records:
                identity = self._identity_in_transaction(record) if write.transaction else record
                earlier = failed.get(identity)
                # A request that was sent before the error arrived is no retry.
                if (
                    earlier
                    and earlier.write is not write
                    and write.exchange.request_position > earlier.write.exchange.response_position
                ):
                    del failed[identity]
                    if earlier.fault.outcome in MAY_BE_APPENDED and earlier.record == record:
                        self._repeated.append(earlier.write)
                if fault:
                    failed[identity] = FailedRecord(write, record, fault)
        if self._scope.rules.is_block:  # There, a write on a closed connection needs a retry.
            for last in failed.values():
                self._scope.require_known(last.write.outcome, last.write.exchange)
        return failed.values()

    def warn_of_omissions(self) -> None:
        """Warn of the open transactions and the possible duplicates that final_failures() has met."""
        if self._uncommitted:
            count = counted(sum(len(write.records) for write in self._uncommitted), 'record')
            example = self._scope.cite_request(self._uncommitted[0].exchange)
            warn(f'left out: {count} of transactions that do not end in the capture, as in {example}')
        if self._repeated:
            count = counted(len(self._repeated), 'record')
            example = self._scope.cite_request(self._repeated[0].exchange)
            warn(f'warning: a retry may have written {count} twice, as in {example}; the text has no such copy')
