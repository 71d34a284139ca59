"""Splits an administrative request into the items that a broker accepts or refuses, by the roles of their fields.

A role says what a field means in any API, such as 'topic_name' or 'error_code'. schemas/names.json assigns them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from collections.abc import Iterator
from typing import Any, NamedTuple

from kafkashark.base import api_effects

from . import facts
from .exchanges import Exchange
from .facts import ACCEPTED, TOPIC_ROLES, Member
from .scope import Scope

Item = list[tuple[Member, Any]]  # fields and their values, with those of the structs around them
Subject = dict[str, Any]  # what an item is about, by role: {'topic_name': 'orders', 'partition': 2}

QUOTA_ENTITY = 'quota_entity_type'
# What an item is about, in the order in which the text names it. A response repeats that beside its error code.
SUBJECT_ROLES = (
    'config_resource_type',
    'config_resource_name',
    QUOTA_ENTITY,
    'principal_name',
    'feature_name',
    'group_id',
    'topic_name',
    'partition',
)


class Change(NamedTuple):
    """One item of a request, such as a topic in CreateTopics, with its outcome."""

    exchange: Exchange
    effect: api_effects.Effect
    item: Item
    subject: Subject
    outcome: str

    @property
    def moment(self) -> int:
        """The position among the capture's messages by which changes are ordered.

        An accepted change has the position of its request, and a refused change that of its response. If two requests
        overlap, the refused one thus follows the accepted one, whichever was sent first.
        """
        if self.outcome == ACCEPTED:
            return self.exchange.request_position
        return max(self.exchange.request_position, self.exchange.response_position)


def resources_of(item: Item) -> dict[str | None, str]:
    """Return the resource that settings or an ACL apply to, as in {'TOPIC': 'orders'}. Other items have none."""
    types = [facts.name_in(member.format, value) for member, value in item if member.role.endswith('_resource_type')]
    names = [value for member, value in item if member.role.endswith('_resource_name')]
    return dict(zip(types, names, strict=False))


def fields_of(struct: Member, value: Any) -> Item:
    """Pair the values of a struct with their fields. An element of an array of plain values is a single field.

    Of a field that a fork of Kafka has added, only the name is known.
    """
    if not isinstance(value, dict):
        return [(struct, value)]
    return [(struct.members.get(key) or Member(key), content) for key, content in value.items()]


def setting_in(item: Item, name: str) -> str | None:
    """Return the value that an item gives to a setting, if any."""
    for member, settings in item:
        if 'config_key' in member.roles:
            return next((setting['value'] for setting in settings if setting['name'] == name), None)
    return None


def subject_role(member: Member) -> str | None:
    """Return the key under which a field goes into a Subject, or None if it is not part of the subject."""
    if any(inner.role == QUOTA_ENTITY for inner in member.members.values()):
        return QUOTA_ENTITY  # the whole array names one entity
    if member.role in TOPIC_ROLES:
        return 'topic_name'
    if member.role in SUBJECT_ROLES:
        return member.role
    return None


def quota_entity(parts: list[dict[str, Any]]) -> tuple[tuple[Any, ...], ...]:
    """Return the type and the name in each part of an entity, sorted: (('client-id', None), ('user', 'alice'))."""
    types_and_names = [tuple(part.values())[:2] for part in parts]
    return tuple(sorted(types_and_names, key=str))


def subject_of(item: Item, scope: Scope) -> Subject:
    subject: Subject = {}
    for member, value in item:
        role = subject_role(member)
        if member.role == 'topic_id':
            subject['topic_name'] = scope.topic_name(subject.get('topic_name'), value)
        elif role == QUOTA_ENTITY:
            subject[QUOTA_ENTITY] = quota_entity(value)
        elif role:
            subject[role] = value
    return subject


def split(struct: Member, value: Any, roles: frozenset[str], splits_own_arrays: bool = False) -> Iterator[Item]:
    """Yield an item for each element of the arrays that contain one of the roles, or else the struct as one item.

    With `splits_own_arrays`, the arrays directly in this struct are split whatever their roles are.
    """
    shared: Item = []
    arrays: Item = []
    for member, content in fields_of(struct, value):
        is_known_array = isinstance(content, list) and member.type != ''
        if is_known_array and (splits_own_arrays or member.roles & roles):
            arrays.append((member, content))
        else:
            shared.append((member, content))
    if not arrays:
        yield shared
    for member, elements in arrays:
        for element in elements:
            for item in split(member, element, roles):
                yield shared + item


def error_in(item: Item) -> int:
    """Return the first error code of a struct, or 0. A second one concerns only a part of the response."""
    return next((value for member, value in item if member.role == 'error_code'), 0)


class Results:
    """The error codes of a response, for the items of its request."""

    def __init__(self, api: str, body: dict[str, Any], scope: Scope) -> None:
        self._scope = scope
        fields = fields_of(facts.message(f'{api}Response'), body)
        self._top_level_code = error_in(fields)
        # The codes other than 0, by the roles in their subject and then by the values of those roles:
        # {('topic_name', 'partition'): {('orders', 2): 3}}
        self._by_subject: dict[tuple[str, ...], dict[tuple[Any, ...], int]] = collections.defaultdict(dict)
        self._by_index: list[Item] = []  # results that name no subject are in the order of the request's items
        self._add(fields, {})

    def _add(self, fields: Item, outer: Subject) -> None:
        """Collect the results in the arrays of a struct. `outer` is the subject that the struct itself is about."""
        for member, elements in fields:
            if not isinstance(elements, list) or 'error_code' not in member.roles:
                continue
            for element in elements:
                result = fields_of(member, element)
                subject = outer | subject_of(result, self._scope)
                if not subject:
                    self._by_index.append(result)
                    continue
                if code := error_in(result):
                    self._by_subject[tuple(subject)][tuple(subject.values())] = code
                self._add(result, subject)

    def _result_at(self, index: int) -> Item:
        return self._by_index[index] if index < len(self._by_index) else []

    def code(self, subject: Subject, index: int) -> int:
        """Return the error code for the request's item with this subject and index, or 0."""
        for roles, codes in self._by_subject.items():
            values = tuple(subject.get(role) for role in roles)
            if values in codes:
                return codes[values]
        return error_in(self._result_at(index)) or self._top_level_code

    def matches(self, index: int) -> Iterator[Item]:
        """Yield what the request's filter with this index has matched."""
        for member, elements in self._result_at(index):
            if member.members:
                for element in elements:
                    yield fields_of(member, element)


def of_request(api: str, body: dict[str, Any]) -> Iterator[Item]:
    """Yield the items of a request. It is split as finely as the response reports errors, such as by partition."""
    response = facts.message(f'{api}Response')
    has_results = any(member.members and 'error_code' in member.roles for member in response.members.values())
    roles = response.roles & {*TOPIC_ROLES, 'partition'}
    return split(facts.message(f'{api}Request'), body, roles, splits_own_arrays=has_results)
