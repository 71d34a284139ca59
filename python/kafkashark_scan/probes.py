"""Samples of a capture's messages, by which another file with the same packets is recognized.

A "probe" is the time of a whole message in microseconds, with its correlation ID. A capture from another host has the
same messages, but at other times.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterable

import pyarrow
import pyarrow.compute as compute

Probe = tuple[int, int]

COLUMNS = ['request_time', 'response_time', 'correlation_id', 'incomplete']
COUNT = 8  # for each file. At the start of a capture, some bytes of a record may have been taken for a message.
PROOF = 2  # One message may have the same time on two hosts by chance.


def of_rows(table: pyarrow.Table) -> pyarrow.Table:
    whole = table.select(COLUMNS).filter(table['incomplete'].is_null())
    sides = []
    for name in 'request_time', 'response_time':
        time = compute.divide(whole[name].cast(pyarrow.int64()), 1000)
        sides.append(pyarrow.table({'time': time, 'id': whole['correlation_id']}).drop_null())
    return pyarrow.concat_tables(sides)


def as_list(table: pyarrow.Table) -> list[Probe]:
    return list(zip(table['time'].to_pylist(), table['id'].to_pylist(), strict=True))


def earliest(table: pyarrow.Table) -> list[Probe]:
    found = of_rows(table)
    return as_list(found.take(compute.sort_indices(found['time'])[:COUNT]))


def are_in(wanted: set[Probe], tables: Iterable[pyarrow.Table]) -> bool:
    """Return whether the rows have enough of the probes to come from the same packets."""
    times = pyarrow.array([time for time, _ in wanted], pyarrow.int64())
    found: set[Probe] = set()
    for table in map(of_rows, tables):
        found |= wanted.intersection(as_list(table.filter(compute.is_in(table['time'], times))))
        if len(found) >= PROOF:
            return True
    return False
