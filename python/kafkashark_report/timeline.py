"""The timeline: a row for each affected broker, client and group, with harm, findings, rebalances and leader changes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools

from .axis import TimeAxis
from .database import Database, Row

MAX_LANES = 12  # the last one then has all the others
RESOLUTION = 250  # marks that are closer than this part of the axis become one
MIN_NOTE_MS = 1000  # shorter setbacks are part of normal operation
# The weightiest first
KINDS = 'error', 'found-error', 'warning', 'found-warning', 'setback', 'leader', 'rebalance', 'setbacks'

# Harm is not drawn for the broker at which a client met it, because the fault may be that of another.
# A rebalance is recorded in the exchange of one member, but concerns all of them.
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


@dataclasses.dataclass
class Lane:
    role: str
    name: str
    marks: list[Row]  # with `left` and `width` in percent


def place(axis: TimeAxis, marks: list[Row]) -> list[Row]:
    """Join the marks of a kind that touch."""
    placed: list[Row] = []
    for mark in sorted(marks, key=lambda mark: (-KINDS.index(mark['kind']), mark['begin_ms'])):
        left, right = (100 * axis.position(mark[key]) / axis.length for key in ('begin_ms', 'end_ms'))
        last = placed[-1] if placed and placed[-1]['kind'] == mark['kind'] else None
        if last and left - last['left'] - last['width'] < 100 / RESOLUTION:
            last['width'] = max(last['width'], right - last['left'])
            last['end_ms'] = max(last['end_ms'], mark['end_ms'])
            last['count'] += mark['count']
        else:
            placed.append(mark | {'left': left, 'width': right - left})
    return placed


def timeline(data: Database) -> list[Lane]:
    """The rows with the weightiest marks are chosen, and then grouped by their role."""
    by_lane = collections.defaultdict(list)
    for mark in data.query(MARKS, {'step': data.axis.duration_ms // RESOLUTION + 1}):
        by_lane[mark['role'], mark['name']].append(mark)
    keys = sorted(by_lane, key=lambda key: min(KINDS.index(mark['kind']) for mark in by_lane[key]))
    shown = len(keys) if len(keys) <= MAX_LANES else MAX_LANES - 1
    lanes = [Lane(*key, place(data.axis, by_lane[key])) for key in sorted(keys[:shown], key=lambda key: key[0])]
    if others := keys[shown:]:
        marks = list(itertools.chain.from_iterable(by_lane[key] for key in others))
        lanes.append(Lane('', f'{len(others):,} more', place(data.axis, marks)))
    return lanes
