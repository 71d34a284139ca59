"""Warns of the keys and values that stay bytes although they have a schema or a declared format.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections

from kafkashark.base import quoting
from kafkashark.base.program import counted, warn
from kafkashark.base.quoting import Record
from kafkashark.cli import missing_schemas

from . import notation

REASONS = frozenset({'key_note', 'value_note', 'key_missing_schema', 'value_missing_schema'})  # keys of a record


class Undecoded:
    def __init__(self) -> None:
        # Both are by topic.
        self._notes: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        self._missing_schemas: dict[str, set[str]] = collections.defaultdict(set)

    def add(self, topic: str, records: list[Record]) -> None:
        for record in records:
            if REASONS.isdisjoint(record):
                continue
            if note := record.get('value_note') or record.get('key_note'):
                self._notes[topic][note] += 1
            for part in 'key', 'value':
                schema = record.get(f'{part}_missing_schema')
                if schema and not quoting.framed_json(notation.bytes_of(record, part)):  # JSON needs no schema
                    self._missing_schemas[topic].add(schema)

    def forget(self, topic: str) -> None:
        """Do not warn of a topic whose records the text leaves out."""
        self._notes.pop(topic, None)
        self._missing_schemas.pop(topic, None)

    def warn(self, schema_folder: str | None) -> None:
        notes: collections.Counter[str] = collections.Counter()
        for of_topic in self._notes.values():
            notes.update(of_topic)
        if notes:
            records = counted(notes.total(), 'record')
            first_note = next(iter(notes))
            warn(f'warning: in {records}, the key or value stays bytes despite its schema or format. {first_note}')
        if schemas := set().union(*self._missing_schemas.values()):
            warn(f'warning: {missing_schemas.advice(schemas, schema_folder)}')
