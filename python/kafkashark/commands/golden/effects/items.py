"""Splits an administrative request into the items that a broker accepts or refuses, by the roles of their fields.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from collections.abc import Iterator
from typing import Any, NamedTuple

from . import facts
from .exchanges import Exchange
from .facts import ACCEPTED, TOPIC_ROLES, Member
from .scope import Scope

Item = list[tuple[Member, Any]]  # fields and their values, with those of the structs around them
Subject = dict[str, Any]  # by role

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
    exchange: Exchange
    effect: facts.Effect
    item: Item
    subject: Subject
    outcome: str

    @property
    def moment(self) -> int:
        """Of two requests at the same time, the refused one counts as the later."""
        return self.exchange.sent if self.outcome == ACCEPTED else max(self.exchange.sent, self.exchange.answered)


def resources_of(item: Item) -> dict[str | None, str]:
    """Return the name of the resource of settings or of an ACL, by its type."""
    types = [facts.name_in(member.format, value) for member, value in item if member.role.endswith('_resource_type')]
    return dict(zip(types, (value for member, value in item if member.role.endswith('_resource_name')), strict=False))


def fields_of(struct: Member, value: Any) -> Item:
    """Take a struct or an element of an array. The schemas of another Kafka may add fields."""
    if not isinstance(value, dict):
        return [(struct, value)]
    return [(struct.members.get(key) or Member(key), one) for key, one in value.items()]


def subject_role(member: Member) -> str | None:
    if any(inner.role == QUOTA_ENTITY for inner in member.members.values()):
        return QUOTA_ENTITY  # the whole array names one entity
    return 'topic_name' if member.role in TOPIC_ROLES else member.role if member.role in SUBJECT_ROLES else None


def subject_of(item: Item, scope: Scope) -> Subject:
    subject: Subject = {}
    for member, value in item:
        if member.role == 'topic_id':
            subject['topic_name'] = scope.topic_in(subject.get('topic_name'), value)
        elif (role := subject_role(member)) == QUOTA_ENTITY:
            subject[QUOTA_ENTITY] = tuple(sorted((tuple(part.values())[:2] for part in value), key=str))
        elif role:
            subject[role] = value
    return subject


def split(struct: Member, value: Any, roles: frozenset[str], is_message: bool = False) -> Iterator[Item]:
    """Yield an item for each element of a message's own arrays, and of the inner ones that have one of the roles."""
    own: Item = []
    arrays: Item = []
    for member, one in fields_of(struct, value):
        is_split = isinstance(one, list) and member.type and (is_message or member.roles & roles)
        (arrays if is_split else own).append((member, one))
    if not arrays:
        yield own
    for member, elements in arrays:
        for element in elements:
            yield from (own + item for item in split(member, element, roles))


def error_in(item: Item) -> int:
    """A second error code in a struct concerns only a part of the response."""
    return next((value for member, value in item if member.role == 'error_code'), 0)


class Results:
    """The error codes of a response, for the items of its request."""

    def __init__(self, api: str, body: dict[str, Any], scope: Scope) -> None:
        self._scope = scope
        fields = fields_of(facts.message(f'{api}Response'), body)
        self._general = error_in(fields)
        self._by_subject: dict[tuple[str, ...], dict[tuple[Any, ...], int]] = collections.defaultdict(dict)
        self.by_position: list[Item] = []  # the results that do not name their subject
        self._add(fields, {})

    def _add(self, fields: Item, outer: Subject) -> None:
        for member, elements in fields:
            for element in elements if isinstance(elements, list) and 'error_code' in member.roles else ():
                inner = fields_of(member, element)
                if subject := outer | subject_of(inner, self._scope):
                    if code := error_in(inner):
                        self._by_subject[tuple(subject)][tuple(subject.values())] = code
                    self._add(inner, subject)
                else:
                    self.by_position.append(inner)

    def code(self, subject: Subject, position: int) -> int:
        codes = [by_values.get(tuple(map(subject.get, roles)), 0) for roles, by_values in self._by_subject.items()]
        codes += map(error_in, self.by_position[position : position + 1])
        return next(filter(None, codes), self._general)


def of_request(api: str, body: dict[str, Any]) -> Iterator[Item]:
    response = facts.message(f'{api}Response')
    has_results = any(member.members and 'error_code' in member.roles for member in response.members.values())
    return split(facts.message(f'{api}Request'), body, response.roles & {*TOPIC_ROLES, 'partition'}, has_results)


def matches_in(result: Item) -> Iterator[Item]:
    """Yield what a filter has matched."""
    for member, elements in result:
        yield from (fields_of(member, element) for element in (elements if member.members else ()))
