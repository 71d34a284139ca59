"""Decides where a story shows each field: in a row, under `Settings`, or not at all because it repeats another.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from typing import NamedTuple

from .changes import ApiChange
from .field_names import COUNTER, NEVER_SETTINGS, SHARED, USUALLY_EQUAL
from .field_summary import FieldSummary, summarize
from .folding import RowKey, Story
from .results import Setting
from .rows import NO_RESPONSE, PLAIN, Row
from .series import Series, Table
from .words import NOWHERE


class PlacedField(NamedTuple):
    summary: FieldSummary
    text: str  # as its row shows it
    other_rows: list[Row]  # whose values it includes


def as_setting(field: FieldSummary) -> Setting | None:
    """Return a field of successful requests as a setting, or None if it belongs in its row."""
    value = field.description.common_value
    if value is None or not field.is_constant or field.name in NEVER_SETTINGS or COUNTER.fullmatch(field.name):
        return None
    return Setting(field.name, value, field.text)


def is_advancing_sequence(field: FieldSummary) -> bool:
    return field.name == 'baseSequence' and not field.is_constant and not field.unusual


def omits_unchanged_fields(api: str) -> bool:
    """Return whether a field that is null keeps its earlier value, as in the heartbeats of KIP-848."""
    return api.endswith('GroupHeartbeat')


def series_named(name: str, table: Table) -> list[Series]:
    return [fields[name] for fields in table.values() if name in fields]


def partial_count(field: FieldSummary, rows: list[Row]) -> int | None:
    """Return how many messages had a constant, if other messages of these rows lacked it."""
    series = field.by_place.get(NOWHERE)
    if series is None or series.changes or len(field.by_place) > 1:
        return None
    if omits_unchanged_fields(rows[0].api) or any(row.is_damaged for row in rows):
        return None
    return series.count if series.count < sum(row.count for row in rows) else None


def is_all_from(field: FieldSummary, row_bit: int) -> bool:
    """Return whether each value of a field is known to occur in the row with this bit."""
    for series in field.by_place.values():
        if series.changes or series.has_other_values or not series.row_bits & row_bit:
            return False
    return True


class Placement:
    """Distributes the fields of a story's tables over `fields`, `settings` and `changes`."""

    def __init__(self, story: Story, min_seconds: float) -> None:
        self.fields: dict[Row, list[PlacedField]] = defaultdict(list)
        self.settings: dict[str, list[Setting]] = defaultdict(list)  # by API
        self.changes: list[ApiChange] = []
        self._story = story
        self._min_seconds = min_seconds
        self._seen: set[tuple[str, ...]] = set()
        self._first_api_by_change: dict[str, str] = {}

        # Only the first of equal fields is shown, and that should be the one of the successful exchanges.
        for api, version, outcome in story.tables:
            if outcome == PLAIN:
                self._add_tables((api, version, outcome))
        for api, version, outcome in story.tables:
            if outcome != PLAIN:
                self._add_tables((api, version, outcome))

    def _add_tables(self, key: RowKey) -> None:
        api, _, outcome = key
        tables = self._story.tables[key]
        for table in tables:
            for field in summarize(table, self._min_seconds):
                if field.name == 'coordinatorKeys' and outcome != NO_RESPONSE:  # A response repeats these keys.
                    continue
                rows = self._rows_of(key, field)
                if not rows or not self._mark_as_seen(api, field):
                    continue
                self._add_changes(api, field)
                setting = as_setting(field) if table is tables.requests and not rows[0].is_failure else None
                if setting and self._holds_for_api(key, field, rows):
                    self.settings[api].append(setting)
                else:
                    self._add_to_row(rows, field)

    def _rows_of(self, key: RowKey, field: FieldSummary) -> list[Row]:
        """Return the rows whose messages had a field, beginning with the one that should show it."""
        api, version, _ = key
        bits = 0
        for series in field.by_place.values():
            bits |= series.row_bits
        if not bits:  # The values are not from an exchange, but from DNS.
            return [self._story.rows[key]]
        rows = self._story.rows_with(api, version, bits)
        return sorted(rows, key=lambda row: (row.outcome != PLAIN, row.is_failure))

    def _holds_for_api(self, key: RowKey, field: FieldSummary, rows: list[Row]) -> bool:
        """Return whether no request of the API contradicts a setting, whatever its version and outcome."""
        api, _, _ = key
        if partial_count(field, rows):
            return False
        value = next(iter(field.by_place.values())).first
        rows_with_field = set(rows)
        for other_key, tables in self._story.tables.items():
            other_api, version, _ = other_key
            if other_api != api or other_key == key:
                continue
            for series in series_named(field.name, tables.requests):
                if series.first != value or series.changes or series.has_other_values:
                    return False
                rows_with_field.update(self._story.rows_with(api, version, series.row_bits))
        # A request may name no partition, as in a fetch session.
        if NOWHERE not in field.by_place or omits_unchanged_fields(api):
            return True
        return all(row in rows_with_field or row.is_damaged for row in self._story.rows.values() if row.api == api)

    def _mark_as_seen(self, api: str, field: FieldSummary) -> bool:
        """Remember a field, and return whether it is the first one with this name and description."""
        scope = '' if field.name in SHARED else api
        name = USUALLY_EQUAL.get(field.name, field.name)
        identity = scope, name, field.description.text
        is_new = identity not in self._seen
        self._seen.add(identity)
        return is_new

    def _add_changes(self, api: str, field: FieldSummary) -> None:
        """Keep the changes of a field, except for those that another API already shows."""
        for change in field.changes:
            first_api = self._first_api_by_change.setdefault(change.text, api)
            if first_api == api:
                self.changes.append(ApiChange(api, change))

    def _add_to_row(self, rows: list[Row], field: FieldSummary) -> None:
        """Show a field in the first of the rows that had it."""
        row, *other_rows = rows
        if field.name == 'baseOffset':  # A sequence number that only advances adds nothing to the offset.
            self.fields[row] = [other for other in self.fields[row] if not is_advancing_sequence(other.summary)]
        text = field.text
        if count := partial_count(field, rows):
            text += f' (×{count})'
        elif is_all_from(field, self._story.row_bits[row.api, row.version][row]):
            other_rows = []
        if any(other.summary.name == field.name for other in self.fields[row]):  # The request has this field too.
            text = f'returned {text}'
        self.fields[row].append(PlacedField(field, text, other_rows))
