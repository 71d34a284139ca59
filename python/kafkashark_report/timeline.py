"""The timeline: a lane for each affected broker, client and group, with marks for what happened to it.

A mark stands for harm, a finding, a rebalance or a leader change. Harm is a failure or delay that the diagnosis has
recorded as an `episode`. It is called a setback if its severity is only `note`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
from typing import NamedTuple

from .axis import TimeAxis
from .database import Database, Row

MAX_LANES = 12  # If there are more subjects, the last lane combines the remaining ones.
RESOLUTION = 250  # marks that are closer than 1/RESOLUTION of the axis become one
MIN_NOTE_MS = 1000  # shorter setbacks are part of normal operation
# The kinds of marks, the most important first. templates/summary.html has their names for the legend.
KINDS = 'error', 'found-error', 'warning', 'found-warning', 'setback', 'leader', 'rebalance', 'setbacks'

# A client's harm is drawn only in the client's lane, because the broker that it talked to may not be at fault.
# A rebalance is recorded in the exchange of one member, but is drawn in the lane of the group.
MARKS = f"""
    with causes as (from findings where severity != 'note' and symptom_of is null),
    moves as (
        select *, concat(count, ' partition', if(count = 1, '', 's'), ' moved from ', former_broker, ' to ', broker)
            as description
        from outcomes where type = 'leader_change'),
    marks(role, name, kind, begin_ms, end_ms, text) as (
        select if(client is null, 'broker', 'client'), coalesce(client_label(client_id, client), broker),
            case when severity != 'note' then severity when 2 * harm_ms < end_ms - begin_ms then 'setbacks'
                else 'setback' end,
            begin_ms, end_ms, harm
        from outcomes where type = 'episode' and (severity != 'note' or harm_ms * count >= {MIN_NOTE_MS})
        union all
        select 'broker', broker, 'found-' || severity, begin_ms, end_ms, summary from causes
        union all
        select case when client is not null then 'client' when broker is not null then 'broker'
                when "group" is not null then 'group' else 'topic' end,
            coalesce(client_label(client_id, client), broker, "group", topic), 'found-' || severity, begin_ms, end_ms,
            summary
        from causes
        union all
        select 'broker', unnest([former_broker, broker]), 'leader', begin_ms, end_ms, description from moves
        union all
        select 'group', "group", 'rebalance', milliseconds(response_time), null,
            concat('Rebalance of ', "group", ', generation ', rebalance)
        from exchanges where rebalance is not null)
    select role, name, kind, min(begin_ms) as begin_ms, max(coalesce(end_ms, begin_ms)) as end_ms,
        arg_min(text, begin_ms) as text, count(distinct (begin_ms, text)) as count
    from marks where name is not null and begin_ms is not null
    group by role, name, kind, begin_ms // $step order by begin_ms, role, name, kind
"""


class Subject(NamedTuple):
    role: str  # broker, client, group or topic
    name: str


@dataclasses.dataclass
class Lane:
    role: str
    name: str
    marks: list[Row]  # with `left` and `width` in percent


def importance(mark: Row) -> int:
    return len(KINDS) - KINDS.index(mark['kind'])


def percent(axis: TimeAxis, time: int) -> float:
    return 100 * axis.position(time) / axis.length


def place(axis: TimeAxis, marks: list[Row]) -> list[Row]:
    """Return the marks of a lane with their `left` and `width`. Marks of one kind that touch are joined.

    The most important marks come last, so that they are drawn on top.
    """
    placed: list[Row] = []
    for mark in sorted(marks, key=lambda mark: (importance(mark), mark['begin_ms'])):
        left = percent(axis, mark['begin_ms'])
        right = percent(axis, mark['end_ms'])
        if placed:
            last = placed[-1]
            gap = left - last['left'] - last['width']
            if last['kind'] == mark['kind'] and gap < 100 / RESOLUTION:
                last['width'] = max(last['width'], right - last['left'])
                last['end_ms'] = max(last['end_ms'], mark['end_ms'])
                last['count'] += mark['count']
                continue
        placed.append(mark | {'left': left, 'width': right - left})
    return placed


def timeline(data: Database) -> list[Lane]:
    """Return the lanes, ordered by role. If there are too many, the least important subjects share the last one."""
    step_ms = data.axis.duration_ms // RESOLUTION + 1
    marks = collections.defaultdict(list)
    for mark in data.query(MARKS, {'step': step_ms}):
        marks[Subject(mark['role'], mark['name'])].append(mark)

    ranked = sorted(marks, key=lambda subject: max(map(importance, marks[subject])), reverse=True)
    own_lanes = len(ranked) if len(ranked) <= MAX_LANES else MAX_LANES - 1
    lanes = [Lane(subject.role, subject.name, place(data.axis, marks[subject])) for subject in ranked[:own_lanes]]
    lanes.sort(key=lambda lane: lane.role)

    if others := ranked[own_lanes:]:
        other_marks = []
        for subject in others:
            other_marks += marks[subject]
        lanes.append(Lane('', f'{len(others):,} more', place(data.axis, other_marks)))
    return lanes
