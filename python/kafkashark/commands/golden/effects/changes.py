"""Lists the changes to topics, settings, ACLs, quotas and groups, and the refusals that ended a client's work.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from collections.abc import Iterator
from typing import Any, NamedTuple

from kafkashark import library
from kafkashark.concealing.message_secrets import Concealer
from kafkashark.concealing.secret_apis import MASK

from . import facts, items, notation
from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED, Member
from .items import QUOTA_ENTITY, Item, Subject
from .scope import Scope

LEFT_OUT = 'timeout', 'validate_only', 'error_code', 'error_message', 'cluster_id'  # roles
HIGH_WATERMARK = -1  # as the offset up to which records are deleted
DEFAULT = '(default)'  # the entity whose settings or quotas apply to all others
SETTING_ROLES = 'config_key', 'quota_key'


class Change(NamedTuple):
    exchange: Exchange
    effect: facts.Effect
    item: Item
    subject: Subject
    outcome: str

    @property
    def moment(self) -> int:
        """Of two requests at the same time, the refused one counts as the later."""
        return self.exchange.sent if self.outcome == ACCEPTED else max(self.exchange.sent, self.exchange.answered)


def past_tense(action: str) -> str:
    verb, space, rest = action.partition(' ')
    return f'{verb.removesuffix("e")}ed{space}{rest}'


def resources_of(item: Item) -> dict[str | None, str]:
    """Return the name of the resource of settings or of an ACL, by its type."""
    types = [facts.name_in(member.format, value) for member, value in item if member.role.endswith('_resource_type')]
    return dict(zip(types, (value for member, value in item if member.role.endswith('_resource_name')), strict=False))


def sender(exchange: Exchange) -> tuple[object, ...]:
    return exchange.connection.client, exchange.client_id, exchange.connection.broker


class Wording:
    """A field with its default is left out, so that the text does not depend on the version of a request."""

    def __init__(self, scope: Scope) -> None:
        self._scope = scope

    def _resource(self, item: Item) -> str:
        ((kind, name),) = resources_of(item).items()
        shown = self._scope.topic if kind == 'TOPIC' else self._scope.group if kind == 'GROUP' else notation.name
        return 'null' if name is None else shown(name)

    def _value(self, member: Member, value: Any) -> str:
        if member.type == 'bytes' or self._scope.ignored.matches(member.name, member.filter or member.name):
            return MASK
        if isinstance(value, list):  # the order of replicas has a meaning, but not that of structs
            elements = [self._value(member, element) for element in value]
            return f'[{", ".join(sorted(elements) if member.members else elements)}]'
        if isinstance(value, dict):
            return f'{{{", ".join(self._details(items.fields_of(member, value)))}}}'
        if type(value) is int:
            return facts.name_in(member.format, value) or str(value)
        return notation.UUID if member.type == 'uuid' else notation.normalized(notation.json_text(value))

    def _setting(self, fields: Item) -> str:
        (_, key), *rest = fields
        value = next(self._value(*field) for field in rest if field[0].name == 'Value')
        value = MASK if self._scope.ignored.matches(key) else value
        operation = next((self._value(*field) for field in rest if field[0].role == 'config_operation'), 'SET')
        if operation == 'DELETE' or any(flag is True for _, flag in rest):
            return f'DELETE {notation.name(key)}'
        return f'{operation} {notation.name(key)}={value}'.removeprefix('SET ')

    def _details(self, item: Item) -> Iterator[str]:
        for member, value in item:
            is_default = library.encode(value) == (member.default or ('false' if member.type == 'bool' else '[]'))
            if member.role in LEFT_OUT or is_default or value is None and member.members:
                continue
            if member.roles.intersection(SETTING_ROLES):
                yield from sorted(self._setting(items.fields_of(member, one)) for one in value)
            elif member.role.endswith('_resource_name') and not self._scope.ignored.matches(member.name):
                yield f'{member.name}={self._resource(item)}'
            else:
                yield f'{"DELETE " * (member.role == "deleted_mechanism")}{member.name}={self._value(member, value)}'

    def _part_of_subject(self, change: Change, member: Member, role: str) -> str:
        value = change.subject[role]
        if self._scope.ignored.matches(member.name, member.filter or member.name):
            return MASK
        if role == QUOTA_ENTITY:
            parts = ((notation.name(kind), DEFAULT if one is None else notation.name(one)) for kind, one in value)
            return ' and '.join(map(' '.join, parts))
        if role == 'config_resource_name':
            return self._resource(change.item) if value else DEFAULT
        if not isinstance(value, str):
            return self._value(member, value).lower()
        return {'topic_name': self._scope.topic, 'group_id': self._scope.group}.get(role, notation.name)(value)

    def subject(self, change: Change) -> str:
        members = {items.subject_role(member): member for member, _ in reversed(change.item)}
        text = ''
        for role in items.SUBJECT_ROLES:
            if change.subject.get(role) not in (None, '') or role == 'config_resource_name' and role in members:
                joint = '-' if role == 'partition' else ' in ' if role == 'topic_name' and text else ' '
                text += joint + self._part_of_subject(change, members[role], role)
        has_all = any(value is None and 'partition' in member.roles for member, value in change.item)
        return text or ' all partitions' * has_all

    def action(self, change: Change) -> str:
        details = ', '.join(self._details([field for field in change.item if not items.subject_role(field[0])]))
        return f'{change.effect.action}{self.subject(change)}' + f' ({details})' * bool(details)


class Changes:
    def __init__(self, scope: Scope) -> None:
        self.brokers: set[tuple[object, ...]] = set()  # senders
        self._scope, self._wording = scope, Wording(scope)
        self._changes: list[Change] = []
        self._refusals: dict[tuple[str | None, str | None, str], tuple[Exchange, str]] = {}

    def add_broker(self, exchange: Exchange) -> None:
        """A broker has one client ID for its heartbeats and for the topics that it asks the controller to create."""
        self.brokers.add(sender(exchange))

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
        if (
            kind == 'deletes'
            or kind == 'truncates'
            and any(value == HIGH_WATERMARK for one, value in change.item if one.name == 'Offset')
        ):
            self._scope.deletions[key] = change.exchange.sent
        if kind in ('creates', 'deletes') and change.subject.keys() == {'topic_name'}:
            self._scope.lives[change.subject['topic_name']] = change.exchange.sent

    def add_error(self, exchange: Exchange, action: str, code: int, topic: str | None) -> None:
        """Take an error in a step before a write or a commit. A client that gives up then sends neither."""
        topic = topic and self._scope.topic_in(None, topic)
        if not facts.is_transient(outcome := facts.outcome_of(code)):
            self._refusals[exchange.client_id, topic, action] = exchange, outcome

    def _is_listed(self, change: Change) -> bool:
        resources = resources_of(change.item)
        topic = change.subject.get('topic_name') or resources.get('TOPIC')
        is_of_broker = change.effect.kind == 'creates' and topic in facts.internal_topics()
        is_purge = change.effect.kind == 'truncates' and self._scope.is_repartition_topic(topic or '')  # on a timer
        is_of_streams = self._scope.is_repartition_topic(topic or '') or self._scope.is_changelog(topic or '')
        is_race = is_of_streams and change.outcome == 'TOPIC_ALREADY_EXISTS'  # its metadata did not have the topic yet
        if is_of_broker or is_purge or is_race or sender(change.exchange) in self.brokers:
            return False
        return self._scope.selects(change.exchange, topic, change.subject.get('group_id') or resources.get('GROUP'))

    def _history(self, changes: list[Change]) -> list[str]:
        """Return the lines about one subject, without repetitions and without the failures that were retried."""
        lines: list[str] = []
        retried: set[str] = set()
        accepted: set[str] = set()
        worded = [(self._wording.action(change), change) for change in changes]
        for action, change in sorted(worded, key=lambda one: (one[1].moment, one[0]), reverse=True):
            if change.outcome == ACCEPTED:
                accepted.add(action)
                if change.effect.kind != 'deletes_matches' and lines[-1:] != [past_tense(action)]:
                    lines.append(past_tense(action))
            elif action not in (accepted if change.outcome in UNANSWERED else retried):
                lines.append(f'failed to {action}: {self._scope.known(change.outcome, change.exchange)}')
            retried.add(action)
        return lines[::-1]

    def _final_refusals(self) -> Iterator[str]:
        scope = self._scope
        last_uses: dict[tuple[str | None, str | None], int] = {}
        for (client_id, topic), sent in sorted(scope.last_uses.items(), key=lambda use: use[1]):
            last_uses[client_id, topic] = last_uses[client_id, None] = sent
        for (client_id, name, action), (exchange, outcome) in self._refusals.items():
            if last_uses.get((client_id, name), 0) < exchange.sent and scope.selects(exchange, name):
                yield f'failed to {action}{"" if name is None else " " + scope.topic(name)}: {outcome}'

    def lines(self) -> Iterator[str]:
        """The changes of one subject keep their order. Clients send those of different ones in any order."""
        by_subject: dict[object, list[Change]] = collections.defaultdict(list)
        for change in filter(self._is_listed, self._changes):
            acl = [value for member, value in change.item if member.role.startswith('acl_')]
            topic = not acl and resources_of(change.item).get('TOPIC')
            by_subject[frozenset(({'topic_name': topic} if topic else change.subject).items()), *acl].append(change)
        for lines in sorted(map(self._history, by_subject.values())):
            yield from lines
        yield from sorted(set(self._final_refusals()))
