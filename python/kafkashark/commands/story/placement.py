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


class PlacedField(NamedTuple):
    summary: FieldSummary
    text: str  # as its row shows it


def as_setting(field: FieldSummary) -> Setting | None:
    """Return a field of successful requests as a setting, or None if it belongs in its row."""
    value = field.description.common_value
    if value is None or not field.is_constant or field.name in NEVER_SETTINGS or COUNTER.fullmatch(field.name):
        return None
    return Setting(field.name, value, field.text)


def is_advancing_sequence(field: FieldSummary) -> bool:
    return field.name == 'baseSequence' and not field.is_constant and not field.unusual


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
        api, version, outcome = key
        siblings = [row for row in self._story.rows.values() if row.api == api and row.version == version]
        if not siblings:
            return
        row = self._story.rows.get(key)
        remark = ''
        if row is None:  # No exchange was a plain success, so another row shows the values that all rows share.
            successes = [sibling for sibling in siblings if not sibling.is_failure]
            row = successes[0] if successes else siblings[0]
            if row.is_failure and len(siblings) > 1:
                remark = f' (in all rows of {api})'

        tables = self._story.tables[key]
        for table in tables:
            may_have_settings = table is tables.requests and not row.is_failure
            for field in summarize(table, self._min_seconds):
                if field.name == 'coordinatorKeys' and outcome != NO_RESPONSE:  # A response repeats these keys.
                    continue
                if not self._mark_as_seen(api, field):
                    continue
                self._add_changes(api, field)
                setting = as_setting(field) if may_have_settings else None
                if setting:
                    self.settings[api].append(setting)
                else:
                    self._add_to_row(row, field, remark)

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

    def _add_to_row(self, row: Row, field: FieldSummary, remark: str) -> None:
        if field.name == 'baseOffset':  # A sequence number that only advances adds nothing to the offset.
            self.fields[row] = [other for other in self.fields[row] if not is_advancing_sequence(other.summary)]
        text = field.text + remark
        if any(other.summary.name == field.name for other in self.fields[row]):  # The request has this field too.
            text = f'returned {text}'
        self.fields[row].append(PlacedField(field, text))
