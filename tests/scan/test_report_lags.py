"""The lag of a client in a report, where several diagnoses or groups contribute to its row.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from types import SimpleNamespace

import duckdb
import pyarrow
import pytest

from kafkashark_report import tables
from kafkashark_scan import outcomes


def added_up(rows):
    """Each row is from a later first contact than the one before it. Its `frame` stands for its diagnosis."""
    common = {'type': 'client', 'client_id': 'app', 'topic': 'orders', 'direction': 'fetched'}
    rows = [common | row | {'count': index} for index, row in enumerate(rows)]
    with duckdb.connect() as connection:
        connection.register('stored', pyarrow.Table.from_pylist(rows, outcomes.SCHEMA))
        connection.execute("""
            create macro texts(all_texts) as list_distinct(all_texts);
            create view outcomes as
            select *, frame as diagnosis, count as contact_ms, 0 as begin_ms, 0 as end_ms from stored
        """)
        result = tables.client_rows(SimpleNamespace(query=connection.sql))
        (values,) = result.fetchall()
        return dict(zip(result.columns, values, strict=True))


@pytest.mark.parametrize('name', ['lag', 'commit_lag'])
@pytest.mark.parametrize(
    ('given', 'expected'),
    [
        ([(1, 'a', 500, False), (2, 'a', None, True)], (None, True)),  # The known partitions have caught up.
        ([(1, 'a', 500, True), (2, 'a', None, False)], (500, True)),
        ([(1, 'a', 500, True), (2, 'a', 0, None)], (0, False)),  # An earlier release has stored no mark.
        ([(1, 'a', 500, False), (1, 'b', 0, False)], (500, True)),
        ([(1, 'a', None, None), (2, 'b', None, None)], (None, False)),
    ],
)
def test_a_lag_and_its_mark_are_from_one_diagnosis(name, given, expected):
    keys = 'frame', 'group', name, f'partial_{name}'
    row = added_up([dict(zip(keys, values, strict=True)) for values in given])
    assert (row[name], bool(row[f'partial_{name}'])) == expected
