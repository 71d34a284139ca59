"""Finds the clients whose stories are alike, and the rows in which they differ.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import NamedTuple

from kafkashark.concealing.message_secrets import Json

from .rhythm import LONG
from .rows import ON_DEMAND

MIN_ALIKE = 3  # clients; two are easier to compare in full
MAX_CANDIDATES = 12  # clients that are tried as the typical one


class Difference(NamedTuple):
    story: Json
    rows: list[Json]  # that tell something else than those of the reference
    lacking: list[str]  # the labels of rows that only the reference has


def is_incidental(row: Json) -> bool:
    """Return whether clients that do the same work differ in this row by chance."""
    is_assignment = row['is_change'] and all('assignment ' in text for text in row['measures'])
    is_setup = row['api'] in ('connect', 'retransmit', *ON_DEMAND) and not row['is_failure'] and not row['is_change']
    return bool(is_assignment or is_setup or row['outcome'] == 'empty')


def differs(row: Json, reference: Json | None, seconds: float) -> bool:
    counts = sorted([row['count'], reference['count'] if reference else 0])
    if is_incidental(row):
        return bool(counts[1] > 3 * counts[0] + 10)
    if not reference or row['is_change']:
        return not reference or row['measures'] != reference['measures']
    times = sorted([row['median_ms'] or 0, reference['median_ms'] or 0])
    is_regular = counts[0] > 3 and not row['outcome']
    return bool(
        counts[1] > 2 * counts[0] + 1
        or (is_regular and times[1] > 3 * times[0] + 100)
        or ((is_regular or row['api'] == 'close') and abs(row['last'] - reference['last']) > max(LONG, seconds / 10))
        or set(row['unusual']) not in (set(reference['unusual']), set(reference['unusual']) - {'slowest'})
    )


def compare(story: Json, reference: Json) -> Difference | None:
    """Return None if the two are not alike."""
    if not (story['type'] == reference['type'] == 'client' and story['groups'] == reference['groups']):
        return None
    own, other = ({row['label']: row for row in one['rows']} for one in (story, reference))
    rows = [row for label, row in own.items() if differs(row, other.get(label), story['seconds'])]
    lacking = [label for label, row in other.items() if label not in own and differs(row, None, 0)]
    writes_or_reads = [{row['api'] for row in found.values() if row['records']} for found in (own, other)]
    is_alike = writes_or_reads[0] == writes_or_reads[1] and 3 * (len(rows) + len(lacking)) <= len(own)
    return Difference(story, rows, lacking) if is_alike else None


def group_alike(stories: list[Json]) -> list[tuple[Json, list[Difference]]]:
    """Return the stories to show in full, in their order. Each has those that are like it, and is the most typical."""
    remaining, groups = list(stories), []
    while remaining:
        options = [
            (one, [found for other in remaining if other is not one and (found := compare(other, one))])
            for one in remaining[:MAX_CANDIDATES]
        ]
        reference, alike = max(
            options, key=lambda option: (len(option[1]), -sum(len(one.rows) + len(one.lacking) for one in option[1]))
        )
        found_groups = [(reference, alike)] if len(alike) + 1 >= MIN_ALIKE else [(one, []) for one, _ in options]
        done = {id(one) for first, others in found_groups for one in (first, *(other.story for other in others))}
        remaining = [one for one in remaining if id(one) not in done]
        groups += found_groups
    positions = {id(story): position for position, story in enumerate(stories)}
    return sorted(groups, key=lambda group: positions[id(group[0])])
