"""Puts a change into words, from the action of its API and the roles of its fields.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator
from typing import Any

from kafkashark import library
from kafkashark.concealing.secret_apis import MASK

from . import facts, items, notation
from .facts import Member
from .items import QUOTA_ENTITY, Change, Item, resources_of
from .scope import Scope

LEFT_OUT = 'timeout', 'validate_only', 'error_code', 'error_message', 'cluster_id'  # roles
DEFAULT = '(default)'  # the entity whose settings or quotas apply to all others
SETTING_ROLES = 'config_key', 'quota_key'


def past_tense(action: str) -> str:
    verb, space, rest = action.partition(' ')
    return f'{verb.removesuffix("e")}ed{space}{rest}'


class Sentences:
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
