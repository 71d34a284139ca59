"""Lists the changes to topics, settings, ACLs, quotas and groups.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
from collections.abc import Iterator

from kafkashark.concealing.message_secrets import Concealer

from . import facts, items
from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED
from .items import Change, resources_of
from .scope import Scope
from .sentences import Sentences, past_tense

HIGH_WATERMARK = -1  # as the offset up to which records are deleted


class Changes:
    def __init__(self, scope: Scope) -> None:
        self._scope, self._sentences = scope, Sentences(scope)
        self._changes: list[Change] = []

    def add(self, exchange: Exchange) -> None:
        api, scope = exchange.api or '', self._scope
        for message in filter(None, (exchange.request, exchange.response)):
            opaque = facts.byte_fields(api) if 'schema_file' in message else []
            Concealer().conceal(message | {'api': api, 'byte_fields': opaque})
        effect = facts.effects()[api]
        results = items.Results(api, exchange.response['body'], scope) if exchange.response else None
        for position, item in enumerate(items.of_request(api, exchange.request['body'])):
            if any(value for member, value in item if member.role == 'validate_only'):
                continue
            subject = items.subject_of(item, scope)
            outcome = facts.outcome_of(results.code(subject, position)) if results else exchange.silence
            self._changes.append(Change(exchange, effect, item, subject, outcome))
            if outcome == ACCEPTED:
                self._apply(self._changes[-1])
            if results and effect.kind == 'deletes_matches':
                self._changes += [
                    Change(
                        exchange, effect._replace(kind='changes'), match, {}, facts.outcome_of(items.error_in(match))
                    )
                    for result in results.by_position[position : position + 1]
                    for match in items.matches_in(result)
                ]

    def _apply(self, change: Change) -> None:
        """Note what an accepted change means for the writes and commits before it."""
        kind, key = change.effect.kind, tuple(map(change.subject.get, ('group_id', 'topic_name', 'partition')))
        is_emptied = any(value == HIGH_WATERMARK for member, value in change.item if member.name == 'Offset')
        if kind == 'deletes' or (kind == 'truncates' and is_emptied):
            self._scope.deletions[key] = change.exchange.sent
        if kind in ('creates', 'deletes') and change.subject.keys() == {'topic_name'}:
            self._scope.lives[change.subject['topic_name']] = change.exchange.sent

    def _is_listed(self, change: Change) -> bool:
        resources = resources_of(change.item)
        topic = change.subject.get('topic_name') or resources.get('TOPIC')
        is_internal = change.effect.kind == 'creates' and topic in facts.internal_topics()
        is_purge = change.effect.kind == 'truncates' and self._scope.is_repartition_topic(topic or '')  # on a timer
        is_of_streams = self._scope.is_repartition_topic(topic or '') or self._scope.is_changelog(topic or '')
        is_race = is_of_streams and change.outcome == 'TOPIC_ALREADY_EXISTS'  # its metadata did not have the topic yet
        if (
            is_internal
            or is_purge
            or is_race
            or self._scope.is_broker(change.exchange.connection, change.exchange.client_id)
        ):
            return False
        return self._scope.selects(change.exchange, topic, change.subject.get('group_id') or resources.get('GROUP'))

    def _history(self, changes: list[Change]) -> list[str]:
        """Return the lines about one subject, without repetitions and without the failures that were retried."""
        lines: list[str] = []
        retried: set[str] = set()
        accepted: set[str] = set()
        worded = [(self._sentences.action(change), change) for change in changes]
        for action, change in sorted(worded, key=lambda one: (one[1].moment, one[0]), reverse=True):
            if change.outcome == ACCEPTED:
                accepted.add(action)
                if change.effect.kind != 'deletes_matches':
                    lines.append(past_tense(action))
            elif action not in (accepted if change.outcome in UNANSWERED else retried):
                lines.append(f'failed to {action}: {self._scope.known(change.outcome, change.exchange)}')
            retried.add(action)
        return [line for line, _ in itertools.groupby(reversed(lines))]

    def lines(self) -> Iterator[str]:
        """The changes of one subject keep their order. Clients send those of different ones in any order."""
        by_subject: dict[object, list[Change]] = collections.defaultdict(list)
        for change in filter(self._is_listed, self._changes):
            acl = [value for member, value in change.item if member.role.startswith('acl_')]
            topic = not acl and resources_of(change.item).get('TOPIC')
            by_subject[frozenset(({'topic_name': topic} if topic else change.subject).items()), *acl].append(change)
        for lines in sorted(map(self._history, by_subject.values())):
            yield from lines
