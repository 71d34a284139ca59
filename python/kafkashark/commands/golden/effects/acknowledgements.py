"""Counts the records that each share group has accepted or rejected (KIP-932).

Released records are not counted, because the broker delivers them again. plugin/cluster/share_tracker.h decides
what became of each acknowledgement.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base.program import counted

from . import drafts, facts
from .exchanges import Exchange
from .facts import ACCEPTED
from .rejections import Partition, Rejections
from .scope import Scope
from .writes import Writes

VERBS = {'ACCEPT': 'accepted', 'REJECT': 'rejected'}


class Span(NamedTuple):
    """Consecutive offsets of a partition that a consumer acknowledges with the same type."""

    topic_id: str
    partition: int
    first: int
    last: int
    verb: str


class Attempt(NamedTuple):
    span: Span
    outcome: str  # ACCEPTED if the broker has taken the acknowledgement, even one that rejects the records
    exchange: Exchange


def attempts_in(exchange: Exchange) -> Iterator[Attempt]:
    """Yield what a request accepts or rejects. The plugin leaves out what the broker has ignored."""
    message = exchange.response or exchange.request
    for topic_id, partition, first, last, type_number, code in message['acknowledgements']:
        if verb := VERBS.get(facts.name_in('acknowledge_type', type_number) or ''):
            outcome = facts.outcome_of(code) if exchange.response else exchange.missing_outcome
            yield Attempt(Span(topic_id, partition, first, last, verb), outcome, exchange)


def is_covered(span: Span, succeeded: list[Span]) -> bool:
    """Return whether the last offset of `span` lies in one of the spans in `succeeded`, which must be sorted."""
    # Find the first span that begins after that offset. The span before it is the one that may contain the offset.
    following = bisect.bisect_left(succeeded, (span.topic_id, span.partition, span.last + 1))
    if following == 0:
        return False
    nearest = succeeded[following - 1]
    return nearest.topic_id == span.topic_id and nearest.partition == span.partition and nearest.last >= span.last


class Acknowledgements:
    def __init__(self, scope: Scope, writes: Writes) -> None:
        self._scope = scope
        self._rejections = Rejections(scope, writes) if scope.rules.shows_delivery else None
        self._attempts: dict[tuple[str, str], list[Attempt]] = collections.defaultdict(list)  # by group and topic

    def add(self, exchange: Exchange) -> None:
        """Take a ShareFetch or a ShareAcknowledge."""
        group = exchange.request['body']['groupId'] or ''
        if self._rejections:
            self._rejections.add(exchange)
        topics = exchange.request['body']['topics']
        names = {topic['topicId']: self._scope.topic_name(None, topic['topicId']) for topic in topics}
        for attempt in attempts_in(exchange):
            name = names[attempt.span.topic_id]
            if self._scope.selects(exchange, name, group):
                self._attempts[group, name].append(attempt)

    def _rejected_records(self, acknowledged: list[Span]) -> list[str]:
        if not self._rejections:
            return []
        by_partition = collections.defaultdict(list)
        for span in acknowledged:
            if span.verb == VERBS['REJECT']:
                by_partition[Partition(span.topic_id, span.partition)].append(range(span.first, span.last + 1))
        lines: list[str] = []
        for partition, offsets in by_partition.items():
            lines += self._rejections.lines(partition, offsets)
        return drafts.in_order(lines)

    def _lines(self) -> Iterator[str]:
        for (group, name), attempts in self._attempts.items():
            shown_group = self._scope.shown_group(group)
            shown_topic = self._scope.shown_topic(name)
            succeeded = sorted(attempt.span for attempt in attempts if attempt.outcome == ACCEPTED)
            for verb in VERBS.values():
                of_verb = [span for span in succeeded if span.verb == verb]
                count = sum(span.last - span.first + 1 for span in of_verb)
                if count:
                    title = f'{shown_group} {verb} {counted(count, "record")} of {shown_topic}'
                    yield '\n'.join([title, *self._rejected_records(of_verb)])
            errors = set()
            for attempt in attempts:
                if attempt.outcome != ACCEPTED and not is_covered(attempt.span, succeeded):
                    self._scope.require_known(attempt.outcome, attempt.exchange, 'the acknowledgements')
                    errors.add(attempt.outcome)
            for error in errors:
                yield f'{shown_group} failed to acknowledge records of {shown_topic}: {error}'

    def lines(self) -> list[str]:
        return drafts.in_order(self._lines())
