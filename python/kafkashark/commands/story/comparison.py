"""Finds the clients whose stories are alike, and the rows in which they differ.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Iterable
from itertools import islice
from typing import NamedTuple

from .measures import is_much_slower
from .results import RowSummary, StorySummary
from .rhythm import LONG
from .rows import EMPTY, ON_DEMAND, PLAIN

MIN_ALIKE = 3  # clients in a group; two stories are easier to compare if both are shown in full
MAX_CANDIDATES = 12  # clients that are tried as the typical one
MIN_REGULAR = 4  # events in each of two rows, for comparing their times
ROWS_PER_DIFFERENCE = 3  # Stories are alike if at most one in so many rows differs.

Peers = dict[StorySummary, None]  # an ordered set of the stories that may be alike


class Difference(NamedTuple):
    """How a story differs from a reference."""

    story: StorySummary
    rows: list[RowSummary]  # that the reference lacks, or in which it is notably different
    lacking: list[str]  # the labels of rows that only the reference has

    @property
    def size(self) -> int:
        return len(self.rows) + len(self.lacking)


class Group(NamedTuple):
    """A story that is shown in full, and those that are shown by how they differ from it."""

    reference: StorySummary
    alike: list[Difference]


class Work(NamedTuple):
    """What must be equal in two clients that are alike."""

    groups: tuple[str, ...]
    apis_with_records: frozenset[str]


def is_incidental(row: RowSummary) -> bool:
    """Return whether clients that do the same work differ in this row by chance."""
    if row.is_change:
        return row.shows_only_assignments
    is_setup = row.api in ('connect', 'retransmit', *ON_DEMAND) and not row.is_failure
    return is_setup or row.outcome == EMPTY


def counts_differ(first: int, second: int, factor: int, margin: int) -> bool:
    return max(first, second) > factor * min(first, second) + margin


def differs(row: RowSummary, reference: RowSummary | None, seconds: float) -> bool:
    """Return whether a row differs notably from its counterpart, if any. `seconds` is the length of the capture."""
    if is_incidental(row):
        reference_count = reference.count if reference else 0
        return counts_differ(row.count, reference_count, factor=3, margin=10)
    if not reference or row.is_change:
        return True
    if counts_differ(row.count, reference.count, factor=2, margin=1):
        return True

    is_regular = min(row.count, reference.count) >= MIN_REGULAR and row.outcome == PLAIN
    fast_ms, slow_ms = sorted([row.median_ms or 0, reference.median_ms or 0])
    if is_regular and is_much_slower(slow_ms, fast_ms):
        return True
    end_differs = abs(row.last - reference.last) > max(LONG, seconds / 10)
    if end_differs and (is_regular or row.api == 'close'):
        return True

    expected = set(reference.unusual)
    if 'slowest' not in row.unusual:  # A row is not shown merely because it lacks the reference's slow response.
        expected.discard('slowest')
    return set(row.unusual) != expected


def work_of(story: StorySummary) -> Work:
    return Work(tuple(story.groups), frozenset(row.api for row in story.rows if row.records))


def compare(story: StorySummary, reference: StorySummary) -> Difference | None:
    """Take two clients with the same Work. Return how the first differs, or None if the two are not alike."""
    own = {row.label for row in story.rows}
    other = {row.label: row for row in reference.rows}
    same_changes = [row.measures for row in reference.rows if row.is_change]  # Several such rows may have one label.
    candidates = [row for row in story.rows if not row.is_change or row.measures not in same_changes]
    rows = [row for row in candidates if differs(row, other.get(row.label), story.seconds)]
    only_other = [row for row in other.values() if row.label not in own]
    lacking = [row.label for row in only_other if differs(row, None, story.seconds)]
    difference = Difference(story, rows, lacking)
    if ROWS_PER_DIFFERENCE * difference.size > len(own):
        return None
    return difference


def group_around(reference: StorySummary, stories: Iterable[StorySummary]) -> Group:
    alike = []
    for story in stories:
        if story is reference:
            continue
        if difference := compare(story, reference):
            alike.append(difference)
    return Group(reference, alike)


def rank(group: Group) -> tuple[int, int]:
    """Return a sort key that is highest for the group with the most stories, and then the fewest differences."""
    return len(group.alike), -sum(difference.size for difference in group.alike)


def peers_of(stories: list[StorySummary]) -> dict[StorySummary, Peers]:
    """Return the peers of each story. Clients with the same Work share one collection, and a host has no peers."""
    by_work: dict[Work, Peers] = defaultdict(dict)
    peers = {}
    for story in stories:
        own = by_work[work_of(story)] if story.type == 'client' else {}
        own[story] = None
        peers[story] = own
    return peers


def group_alike(stories: list[StorySummary]) -> list[Group]:
    """Divide the stories into groups around the most typical ones. The references keep their order."""
    groups: dict[StorySummary, Group] = {}  # by reference
    peers = peers_of(stories)  # A story is removed from these as soon as it is in a group.
    untried = (story for story in stories if story in peers)
    candidates = list(islice(untried, MAX_CANDIDATES))
    while candidates:
        best = max((group_around(candidate, peers[candidate]) for candidate in candidates), key=rank)
        if 1 + len(best.alike) >= MIN_ALIKE:
            groups[best.reference] = best
            grouped = [best.reference, *(difference.story for difference in best.alike)]
        else:
            for candidate in candidates:
                groups[candidate] = Group(candidate, [])
            grouped = candidates
        for story in grouped:
            del peers[story][story]
            del peers[story]
        candidates = [candidate for candidate in candidates if candidate in peers]
        candidates += islice(untried, MAX_CANDIDATES - len(candidates))
    return [groups[story] for story in stories if story in groups]
