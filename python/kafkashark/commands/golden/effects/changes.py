"""Lists the changes to topics, settings, ACLs, quotas and groups.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
from collections.abc import Hashable, Iterable
from typing import Any, NamedTuple

from kafkashark.base import api_effects
from kafkashark.concealing.message_secrets import Concealer

from . import drafts, facts, items
from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED
from .items import Change, resources_of
from .scope import Deletion, Scope
from .sentences import Sentences, past_tense

HIGH_WATERMARK = -1  # In DeleteRecords, this offset deletes all records of a partition.


class Attempt(NamedTuple):
    change: Change
    action: str  # the change in words; a retry has the same words


def conceal_secrets(api: str, message: dict[str, Any]) -> None:
    """Mask the secrets in the body of a message. With a fork's schema, any field of bytes may hold one."""
    byte_fields = facts.byte_fields(api) if 'schema_file' in message else []
    Concealer().conceal(message | {'api': api, 'byte_fields': byte_fields})


def history_key(change: Change) -> Hashable:
    """Return a value that is equal for the changes of one subject. A topic's settings count as part of the topic."""
    acl = tuple(value for member, value in change.item if member.role.startswith('acl_'))
    topic = resources_of(change.item).get('TOPIC')
    subject = change.subject
    if topic and not acl:
        subject = {'topic_name': topic}
    return frozenset(subject.items()), acl


class Changes:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._sentences = Sentences(scope)
        self._changes: list[Change] = []

    def add(self, exchange: Exchange) -> None:
        """Add a change for each item of an administrative request."""
        api = exchange.api or ''
        effect = api_effects.effects()[api]
        conceal_secrets(api, exchange.request)
        results = None
        if exchange.response:
            conceal_secrets(api, exchange.response)
            results = items.Results(api, exchange.response['body'], self._scope)
        for index, item in enumerate(items.of_request(api, exchange.request['body'])):
            if any(value for member, value in item if member.role == 'validate_only'):
                continue
            subject = items.subject_of(item, self._scope)
            outcome = facts.outcome_of(results.code(subject, index)) if results else exchange.missing_outcome
            change = Change(exchange, effect, item, subject, outcome)
            self._changes.append(change)
            if effect.kind == 'creates' and 'topic_name' in subject:
                self._scope.cleanup_policies[subject['topic_name']] = items.setting_in(item, 'cleanup.policy')
            if outcome == ACCEPTED:
                self._apply(change)
            if results and effect.kind == 'deletes_matches':
                self._add_matches(change, results.matches(index))

    def _add_matches(self, deletion: Change, matches: Iterable[items.Item]) -> None:
        """Add a change for everything that a filter has matched, such as each ACL in a DeleteAcls response."""
        effect = deletion.effect._replace(kind='changes')
        for match in matches:
            outcome = facts.outcome_of(items.error_in(match))
            self._changes.append(Change(deletion.exchange, effect, match, subject={}, outcome=outcome))

    def _apply(self, change: Change) -> None:
        """Note what an accepted change means for the writes and commits before it."""
        kind = change.effect.kind
        subject = change.subject
        is_emptied = any(value == HIGH_WATERMARK for member, value in change.item if member.name == 'Offset')
        if kind == 'deletes' or (kind == 'truncates' and is_emptied):
            deletion = Deletion(subject.get('group_id'), subject.get('topic_name'), subject.get('partition'))
            self._scope.deletions[deletion] = change.exchange.request_position
        if kind in ('creates', 'deletes') and subject.keys() == {'topic_name'}:
            self._scope.life_starts[subject['topic_name']] = change.exchange.request_position

    def _depends_on_timing(self, change: Change, topic: str) -> bool:
        """Return whether Kafka or Kafka Streams makes this change by itself, and not in every run."""
        if change.effect.kind == 'creates' and topic in facts.internal_topics():
            return True
        is_repartition = self._scope.is_repartition_topic(topic)
        if change.effect.kind == 'truncates' and is_repartition:  # Streams purges these topics on a timer
            return True
        # Streams tries to create a topic again if its metadata does not have the topic yet.
        is_of_streams = is_repartition or self._scope.is_changelog(topic)
        return is_of_streams and change.outcome == 'TOPIC_ALREADY_EXISTS'

    def _is_listed(self, change: Change) -> bool:
        resources = resources_of(change.item)
        topic = change.subject.get('topic_name') or resources.get('TOPIC')
        group = change.subject.get('group_id') or resources.get('GROUP')
        if topic and self._depends_on_timing(change, topic):
            return False
        if self._scope.is_broker(change.exchange.connection, change.exchange.client_id):
            return False
        return self._scope.selects(change.exchange, topic, group)

    def _history(self, changes: list[Change]) -> list[str]:
        """Return the lines about one subject, without repetitions and without the failures that were retried."""
        lines: list[str] = []
        tried_later: set[str] = set()
        accepted_later: set[str] = set()
        attempts = [Attempt(change, self._sentences.action(change)) for change in changes]
        # Go from the latest attempt to the earliest, so that the retries of a failure are known when it is reached.
        attempts.sort(key=lambda attempt: (attempt.change.moment, attempt.action), reverse=True)
        for change, action in attempts:
            if change.outcome == ACCEPTED:
                accepted_later.add(action)
                if change.effect.kind != 'deletes_matches':  # its matches are listed instead
                    lines.append(past_tense(action))
            else:
                # An unanswered request may have taken effect, so a retry replaces it only if that succeeds.
                retries = accepted_later if change.outcome in UNANSWERED else tried_later
                if action not in retries:
                    self._scope.require_known(change.outcome, change.exchange)
                    lines.append(f'failed to {action}: {change.outcome}')
            tried_later.add(action)
        return [line for line, _ in itertools.groupby(reversed(lines))]

    def lines(self) -> list[str]:
        """Return each subject's changes in their order. The subjects are sorted, since clients vary their order."""
        by_subject: dict[Hashable, list[Change]] = collections.defaultdict(list)
        for change in self._changes:
            if self._is_listed(change):
                by_subject[history_key(change)].append(change)
        histories = map(self._history, by_subject.values())
        return drafts.in_order('\n'.join(lines) for lines in histories if lines)
