"""Builds rows such as `Metadata changes`, which show when a field that rarely changes got a new value.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from typing import NamedTuple

from . import words
from .field_summary import Change
from .measures import Measure, limited
from .results import RowSummary
from .rows import Row
from .words import Place

MAX_ROWS = 8
MAX_CHANGES = 6  # in a row
MOMENT_SECONDS = 1  # Changes within so many seconds count as one event.


class ApiChange(NamedTuple):
    api: str  # whose messages show the change
    change: Change


class Group(NamedTuple):
    """The changes of one row, sorted by time."""

    api: str
    changes: list[Change]


def group_for(groups: list[Group], api: str, time: float) -> Group:
    """Return the group for a change, and append it to `groups` if it is new.

    The last of the MAX_ROWS groups is called `More`, and takes all changes that fit no earlier group.
    """
    for group in groups:
        if group.api == api and time - group.changes[0].time < MOMENT_SECONDS:
            return group
    if len(groups) < MAX_ROWS - 1:
        groups.append(Group(api, []))
    elif len(groups) < MAX_ROWS:
        groups.append(Group('More', []))
    return groups[-1]


def describe_group(group: Group, seconds: float) -> RowSummary:
    row = Row(group.api, None, 'changes', is_failure=False, seconds=seconds)
    times = [change.time for change in group.changes]
    if times[-1] - times[0] < MOMENT_SECONDS:
        times = times[:1]
    for time in times:
        row.add(time, peer='')

    places_by_text: dict[str, list[Place]] = defaultdict(list)
    for change in group.changes:
        places_by_text[change.text].append(change.place)
    measures = [Measure(f'{words.places(places)} {text}'.strip()) for text, places in places_by_text.items()]
    shown = limited(measures, MAX_CHANGES)
    summary = RowSummary.of(row, shown, fields=[], is_change=True)
    is_complete = shown == measures
    summary.shows_only_assignments = is_complete and all(change.field == 'assignment' for change in group.changes)
    return summary


def describe_changes(changes: list[ApiChange], seconds: float) -> list[RowSummary]:
    """Return a row for each API and moment. If there are too many, the later changes share the row `More changes`."""
    groups: list[Group] = []
    for api, change in sorted(changes, key=lambda item: item.change.time):
        group_for(groups, api, change.time).changes.append(change)
    return [describe_group(group, seconds) for group in groups]
