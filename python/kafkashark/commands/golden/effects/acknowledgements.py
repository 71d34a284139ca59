"""Counts the records that each share group has accepted or rejected (KIP-932). A released one is delivered again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
from collections.abc import Iterator
from typing import Any, NamedTuple

from kafkashark.base.program import counted

from . import facts
from .exchanges import Exchange
from .facts import ACCEPTED
from .scope import Scope

VERBS = {'ACCEPT': 'accepted', 'REJECT': 'rejected'}


class Span(NamedTuple):
    topic_id: str
    partition: int
    first: int
    last: int
    verb: str


def spans(topic_id: str, partition: dict[str, Any]) -> Iterator[Span]:
    """A batch has one type for all its offsets, or one for each."""
    for batch in partition['acknowledgementBatches']:
        for offset, number in enumerate(batch['acknowledgeTypes'], batch['firstOffset']):
            last = batch['lastOffset'] if len(batch['acknowledgeTypes']) == 1 else offset
            if verb := VERBS.get(facts.name_in('acknowledge_type', number) or ''):
                yield Span(topic_id, partition['partitionIndex'], offset, last, verb)


def is_covered(span: Span, accepted: list[Span]) -> bool:
    """Return whether the last offset of a span is in one of the sorted others."""
    index = bisect.bisect_left(accepted, (span.topic_id, span.partition, span.last + 1)) - 1
    return index >= 0 and accepted[index][:2] == span[:2] and accepted[index].last >= span.last


class Acknowledgements:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._spans: dict[tuple[str, str], list[tuple[Span, str, Exchange]]] = collections.defaultdict(list)

    def add(self, exchange: Exchange) -> None:
        body, response = exchange.request['body'], exchange.response and exchange.response['body']
        codes = {
            (topic['topicId'], one['partitionIndex']): one.get('acknowledgeErrorCode', one['errorCode'])
            for topic in (response['responses'] if response else ())
            for one in topic['partitions']
        }
        for topic in body['topics']:
            group, name = body['groupId'] or '', self._scope.topic_in(None, topic['topicId'])
            for span in (span for partition in topic['partitions'] for span in spans(topic['topicId'], partition)):
                code = response and (response['errorCode'] or codes.get(span[:2], 0))
                outcome = facts.outcome_of(code) if response else exchange.silence
                if self._scope.selects(exchange, name, group):
                    self._spans[group, name].append((span, outcome, exchange))

    def _lines(self) -> Iterator[str]:
        for (group, name), attempts in self._spans.items():
            who, topic = self._scope.group(group), self._scope.topic(name)
            accepted = sorted(span for span, outcome, _ in attempts if outcome == ACCEPTED)
            for verb in VERBS.values():
                if count := sum(span.last - span.first + 1 for span in accepted if span.verb == verb):
                    yield f'{who} {verb} {counted(count, "record")} of {topic}'
            yield from {
                f'{who} failed to acknowledge records of {topic}: {self._scope.known(outcome, exchange)}'
                for span, outcome, exchange in attempts
                if outcome != ACCEPTED and not is_covered(span, accepted)
            }

    def lines(self) -> list[str]:
        return sorted(self._lines())
