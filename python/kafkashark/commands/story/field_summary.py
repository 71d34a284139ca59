"""Describes each field of a table in one text, which combines its histories at all places.

A place is what a value belongs to, such as a partition. A table (series.py) has the values of each field at each place,
and a history (history.py) puts those of one place into words, such as `2→19`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from . import words
from .field_names import COUNTER, EMPTY_VALUES, MEANINGFUL, NO_CHANGE_ROW, OPAQUE
from .history import History, describe_step, has_change_rows, history_of, is_counter, is_long, is_still
from .series import Series, Table
from .words import NOWHERE, Place

MAX_GROUPS = 6  # of places with the same history
MAX_EXCEPTIONS = 3  # such groups after the total of many partitions
RARE = 0.25  # Partitions are exceptions if they are at most this share of all.

Groups = dict[History, list[Place]]


class Change(NamedTuple):
    """A change that is shown in a row such as `Metadata changes`."""

    time: float
    place: Place
    field: str
    text: str


class Description(NamedTuple):
    text: str  # what follows the name of the field, such as `=5` or `: orders[0]=5, [1]=7`
    quoted: list[str]  # the values and the names of places that the text shows
    common_value: str | None = None  # the first value, if one history stands for all places


class FieldSummary(NamedTuple):
    """What a field has done at all of its places."""

    name: str
    description: Description
    is_constant: bool  # apart from `changes`
    unusual: str  # `back NAME` or `still NAME` for a counter that has decreased or stopped, or else empty
    changes: list[Change]
    by_place: dict[Place, Series]

    @property
    def text(self) -> str:
        return self.name + self.description.text


def common_ending(groups: Groups) -> str:
    """Return a text such as ` (all still since 9.0)` if there are several histories, and all have the same notes."""
    endings = {(history.note, history.tail) for history in groups}
    if len(groups) < 2 or len(endings) > 1:
        return ''
    note, tail = endings.pop()
    return f' (all {note}){tail}' if note else ''


def describe_places(groups: list[list[Place]]) -> Iterator[str]:
    """Yield a text for each group of places. Successive groups within one topic name it once: `orders[0]`, `[1,2]`."""
    previous_topic = None
    for places in groups:
        match words.place_parts(places):
            case [(topic, partitions)] if partitions:
                yield partitions if topic == previous_topic else topic + partitions
                previous_topic = topic
            case _:
                yield words.places(places)
                previous_topic = None


def list_groups(introduction: str, groups: Groups, limit: int) -> Description:
    """Return the introduction, followed by a list such as `orders[0]=5, [1,2]=7`."""
    histories = list(groups)
    places = list(groups.values())
    ending = common_ending(groups)
    parts = []
    quoted: list[str] = []
    for history, where in zip(histories[:limit], describe_places(places[:limit]), strict=True):
        value = history.head if ending else str(history)
        parts.append(f'{where}={value}' if where else value)
        quoted += words.place_names(groups[history])
        quoted += history.values

    text = introduction + ', '.join(parts)
    if omitted := sum(map(len, places[limit:])):
        text += f' and {omitted} more'
    return Description(text + ending, quoted)


def place_order(place: Place) -> tuple[str, str, int]:
    label, topic, partition = place
    return label, topic, partition or 0


class Field:
    """The series of one field, by place. Times of up to `min_seconds` are too short to be mentioned.

    `partitions` is the number of partitions in the table, including those at which the field is empty or absent.
    """

    def __init__(self, name: str, by_place: dict[Place, Series], partitions: int, min_seconds: float) -> None:
        self._name = name
        self._by_place = by_place
        self._partitions = partitions
        self._is_of_partitions = all(partition is not None for _, _, partition in by_place)
        self._min_seconds = min_seconds
        self._series = list(by_place.values())
        self._began = min(series.began for series in self._series)
        self._changes = sum(series.changes for series in self._series)
        self._is_counter = all(is_counter(name, series) for series in self._series)

    def summarize(self, table_start: float) -> FieldSummary:
        changes = []
        is_constant = True
        for place, series in self._by_place.items():
            if has_change_rows(self._name, series):
                for step in series.steps:
                    changes.append(Change(step.time, place, self._name, describe_step(self._name, step)))
            elif series.changes:
                is_constant = False
        description = self._describe(table_start)
        return FieldSummary(self._name, description, is_constant, self._unusual(), changes, self._by_place)

    def _unusual(self) -> str:
        if COUNTER.fullmatch(self._name):
            if any(series.decreases for series in self._series):
                return f'back {self._name}'
            if any(is_still(self._name, series, self._min_seconds) for series in self._series):
                return f'still {self._name}'
        return ''

    def _is_uniform(self) -> bool:
        """Return whether the field has the same constant value at all places."""
        return not self._changes and len({(series.first, series.low) for series in self._series}) == 1

    def _is_setting_of_partitions(self) -> bool:
        """Return whether all partitions have one value, as for partitionMaxBytes, so that they need not be listed."""
        if self._is_counter or self._name == 'leaderId':  # These agree only by chance.
            return False
        return self._is_uniform() and self._is_of_partitions and len(self._by_place) == self._partitions

    def _describe(self, table_start: float) -> Description:
        if self._name in OPAQUE and NO_CHANGE_ROW.fullmatch(self._name):
            text = f' changes ×{self._changes}' if self._changes > 1 else ' changes'
            return Description(text, quoted=[])
        if self._name.endswith('Message'):
            return self._describe_message()
        if self._by_place.keys() == {NOWHERE} or self._is_setting_of_partitions():
            return self._describe_without_places(table_start)
        groups = self._group_places()
        if len(groups) > MAX_GROUPS and self._is_counter and self._is_of_partitions and self._changes:
            return self._describe_total(groups)
        return list_groups(': ', groups, MAX_GROUPS)

    def _describe_message(self) -> Description:
        """Show only one error message, because such texts are long and mostly differ in their numbers."""
        series = self._series[0]
        message = words.value_text(series.first or series.value)
        text = f'={message}'
        if not self._is_uniform():
            text += ' (and others)'
        return Description(text, [message], message)

    def _describe_without_places(self, table_start: float) -> Description:
        series = self._series[0]
        history = history_of(self._name, series, self._min_seconds)
        if is_long(self._began - table_start, series, self._min_seconds):
            history = history.with_note(f'from {self._began:.1f}')
        return Description(f'={history}', list(history.values), history.values[0])

    def _group_places(self) -> Groups:
        """Group the places by their history, which also notes if a place appears late or disappears early."""
        ended = max(series.seen for series in self._series)
        groups: Groups = defaultdict(list)
        for place in sorted(self._by_place, key=place_order):
            series = self._by_place[place]
            history = history_of(self._name, series, self._min_seconds)
            if is_long(series.began - self._began, series, self._min_seconds):
                history = history.with_note(f'from {series.began:.1f}')
            if is_long(ended - series.seen, series, self._min_seconds):
                history = history.with_note(f'until {series.seen:.1f}')
            groups[history].append(place)
        return groups

    def _describe_total(self, groups: Groups) -> Description:
        """Describe a counter of many partitions by its total advance, and list only the exceptions."""
        moving = [series for series in self._series if series.changes]
        text = f': {len(moving)} of {self._partitions} partitions move'
        if all(series.first >= 0 and series.value >= 0 for series in moving):  # -1 stands for an unknown value.
            advance = sum(series.value - series.first for series in moving)
            text += f', by {advance:,} in all'
        if exceptions := self._exceptions(groups):
            return list_groups(f'{text}, with ', exceptions, MAX_EXCEPTIONS)
        return Description(text, quoted=[])

    def _exceptions(self, groups: Groups) -> Groups:
        """Return the groups that do not advance throughout. If that is common, return only those that go back."""
        irregular = {}
        decreasing = {}
        for history, places in groups.items():
            series = self._by_place[places[0]]
            if history.note or not series.changes:
                irregular[history] = places
            if series.decreases:
                decreasing[history] = places
        irregular_count = sum(map(len, irregular.values()))
        return irregular if irregular_count <= RARE * len(self._series) else decreasing


def is_worth_showing(name: str, series: Series) -> bool:
    if series.changes or series.has_other_values or MEANINGFUL.fullmatch(name):
        return True
    return series.first not in EMPTY_VALUES and name not in OPAQUE


def summarize(table: Table, min_seconds: float) -> Iterator[FieldSummary]:
    """Yield the fields in the order of the wire, without those that are always empty."""
    by_name: dict[str, dict[Place, Series]] = defaultdict(dict)
    start = float('inf')
    for place, fields in table.items():
        for name, series in fields.items():
            start = min(start, series.began)
            if is_worth_showing(name, series):
                by_name[name][place] = series
    partitions = sum(1 for (_, _, partition), fields in table.items() if partition is not None and fields)
    for name, by_place in by_name.items():
        field = Field(name, by_place, partitions, min_seconds)
        yield field.summarize(start)
