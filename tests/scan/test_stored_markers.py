"""The table of clients in a dataset counts no transaction markers, whichever release has written it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pyarrow.parquet

import kafkatest
import pcapfiles
from kafkashark_scan import outcomes
from kafkashark_scan.output import OUTCOMES, Dataset
from scanning import scan

CAPTURE = Path(kafkatest.ROOT, 'pcaps/java44-txn.pcap')  # One consumer fetches 20 records and 4 markers.


def counts(folder):
    [path] = (folder / OUTCOMES).glob('*.parquet')
    rows = outcomes.table_of(Dataset(str(folder)), path.name).to_pylist()
    return [(row['records'], row['markers']) for row in rows if row['markers']]


def test_markers_are_subtracted_once(tmp_path):
    scan(CAPTURE, '-o', tmp_path)
    assert counts(tmp_path) == [(20, 4)]
    assert sum(row['records'] for row in pcapfiles.table(tmp_path) if row['api'] == 'Fetch') == 20

    [path] = (tmp_path / OUTCOMES).glob('*.parquet')
    table = pyarrow.parquet.read_table(path)
    with_markers = [24 if row['markers'] else row['records'] for row in table.to_pylist()]
    older = table.set_column(table.column_names.index('records'), 'records', [with_markers])
    pyarrow.parquet.write_table(older.drop_columns('unacquired_records'), path)
    assert counts(tmp_path) == [(20, 4)]

    scan(CAPTURE, '-o', tmp_path)
    assert 'unacquired_records' in pyarrow.parquet.read_schema(path).names
    assert counts(tmp_path) == [(20, 4)]
