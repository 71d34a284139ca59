"""How `kafkashark story` divides many clients into groups of alike ones.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkashark.commands.story import comparison
from kafkashark.commands.story.results import RowSummary, StorySummary
from kafkashark.commands.story.rows import PLAIN, Row


def story(name: str, group: str, api: str = 'Heartbeat', kind: str = 'client') -> StorySummary:
    row = Row(api, 2, PLAIN, is_failure=False, seconds=1)
    row.count = 1
    return StorySummary(
        type=kind,
        client_id=name,
        client='10.0.0.1',
        title=name,
        name=name,
        about=[],
        groups=[group],
        topics=[],
        probable_topics={},
        assignment=None,
        start='',
        seconds=1,
        requests=1,
        responses=1,
        rows=[RowSummary.of(row, [], [])],
        end=None,
        settings={},
        left_out=[],
    )


def grouped(stories: list[StorySummary]) -> list[list[str]]:
    """Return the names in each group, beginning with that of its reference."""
    found = []
    for group in comparison.group_alike(stories):
        found.append([group.reference.name, *(difference.story.name for difference in group.alike)])
    return found


def test_only_clients_with_the_same_group_and_similar_rows_are_alike() -> None:
    stories = []
    for number in range(3):
        stories.append(story(f'billing-{number}', 'billing'))
        stories.append(story(f'host-{number}', 'billing', kind='host'))
        stories.append(story(f'audit-{number}', 'audit'))
    stories.append(story('committer', 'billing', api='OffsetCommit'))
    stories += [story(f'pair-{number}', 'pair') for number in range(2)]
    stories.append(story('billing-3', 'billing'))
    assert grouped(stories) == [
        ['billing-0', 'billing-1', 'billing-2', 'billing-3'],
        ['host-0'],
        ['audit-0', 'audit-1', 'audit-2'],
        ['host-1'],
        ['host-2'],
        ['committer'],
        ['pair-0'],
        ['pair-1'],
    ]


@pytest.mark.parametrize(('members', 'groups_found'), [(1, 600), (2, 600), (3, 200)])
def test_comparisons_grow_linearly_with_the_consumer_groups(
    monkeypatch: pytest.MonkeyPatch, members: int, groups_found: int
) -> None:
    comparisons = 0
    compare = comparison.compare

    def counting(one: StorySummary, reference: StorySummary) -> comparison.Difference | None:
        nonlocal comparisons
        comparisons += 1
        return compare(one, reference)

    monkeypatch.setattr(comparison, 'compare', counting)
    stories = [story(f'reader-{number}', f'group-{number // members}') for number in range(600)]
    assert len(grouped(stories)) == groups_found
    assert comparisons <= comparison.MAX_CANDIDATES * (members - 1) * groups_found
