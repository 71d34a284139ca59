"""Replaces the values that `golden --ignore` names by an asterisk.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
from collections.abc import Iterable

from kafkashark.base.program import Failure
from kafkashark.concealing.secret_apis import MASK

from . import members, tree
from .requests import INDEX
from .tree import Field

CLIENT_ID = 'client_id', 'kafka.client_id'  # the text has it in the titles
# These names also cover the fields that have the same value under another label.
COVERING = {
    'kafka.consumer_group': 'GroupId',
    'kafka.coordinator_key': 'GroupId',
    'kafka.topic_name': 'Topic',
    'kafka.consumer_protocol_subscription.topics': 'Topic',
}
PARTS = {'kafka.record.key': 'key', 'kafka.message.key': 'key'}  # any other part of a record is its value
FORMS = 'Give one name for each --ignore, such as GroupId, header.traceparent or value.order.created'
MAX_SEEN = 5000


class Ignored:
    """A name is that of a field, the key of a header, or a path in a value. header., key. or value. may precede it."""

    def __init__(self, names: Iterable[str] = ()) -> None:
        self.names = frozenset(names)
        self._unmatched = set(self.names)
        self._seen: set[str] = set()  # names that would match, for a hint
        self._paths = {part: self._paths_in(part) for part in ('key', 'value')}

    def _paths_in(self, part: str) -> members.Paths:
        rests = []
        for name in self.names:
            path = name.removeprefix('$.')
            if path.startswith((f'{part}.', f'{part}[')):
                rests.append((path.removeprefix(part).removeprefix('.'), name))
            elif part == 'value' and path not in ('key', 'value') and not path.startswith(('key.', 'header.')):
                rests.append((path, name))
        return members.Paths(tuple(rest for rest in rests if rest[0]), self._unmatched.discard)

    def paths_of(self, part: str) -> members.Paths | None:
        """Return the paths in the key or in the value, if there are any."""
        return self._paths[part] if self._paths[part].rests else None

    def matches(self, *names: str) -> bool:
        """Return whether something with these names is ignored. The first is its usual name."""
        if self._unmatched and len(self._seen) < MAX_SEEN:
            self._seen.add(names[0])
        if self.names.isdisjoint(names):
            return False
        self._unmatched.difference_update(names)
        return True

    def has_header(self, key: str) -> bool:
        return self.matches(f'header.{key}', key, f'{tree.HEADER}.value')

    def client(self, client_id: str) -> str:
        return MASK if self.names and self.matches(*CLIENT_ID) else client_id

    def applied(self, message: Field) -> Field:
        """Take a message or a record."""
        return self._inside(message) if self.names else message

    def _inside(self, parent: Field) -> Field:
        return parent.having(map(self._replaced, parent.children)) if parent.children else parent

    def _replaced(self, field: Field) -> Field:
        label = INDEX.sub('', field.label) if field.label.endswith(']') else field.label
        covering = COVERING.get(field.name, label)
        if not field.name.startswith('kafka.avro.') and self.matches(label, field.name or label, covering):
            return Field(field.label, MASK, name=field.name)
        if field.name == tree.HEADER:
            if self.has_header(field.get('key')):
                return field.having(one if one.label != 'value' else Field('value', MASK) for one in field.children)
            return field
        if field.name in tree.USER_BYTES and (paths := self.paths_of(PARTS.get(field.name, 'value'))):
            field = members.replaced(field, paths)
        return self._inside(field) if field.name.startswith('kafka.') or not field.name else field

    def check_matches(self) -> None:
        """A mistyped name would be stored, and leave the test as unsteady as before."""
        if self._unmatched:
            described = ', '.join(name + self._hint(name) for name in sorted(self._unmatched))
            raise Failure(f'--ignore matches no field, header or path in the text: {described}. {FORMS}')

    def _hint(self, name: str) -> str:
        by_case = {seen.lower(): seen for seen in sorted(self._seen)}
        spellings = (name.lower(), f'header.{name.lower()}') if not name.startswith(('key.', 'value.')) else ()
        nearest = [found for one in spellings for found in difflib.get_close_matches(one, by_case, 1, 0.85)]
        return f' (did you mean {by_case[nearest[0]]}?)' if nearest else ''


NOTHING = Ignored()
