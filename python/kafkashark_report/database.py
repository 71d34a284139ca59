"""The datasets as DuckDB views, with a time axis of bounded length.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import glob
import tempfile
from typing import Any

import duckdb
import pyarrow

from kafkashark_scan import captures, findings, rows
from kafkashark_scan.output import Dataset

Row = dict[str, Any]

MAX_INTERVALS = 150  # a bar is still three pixels wide
MIN_INTERVALS = 20
EXCHANGES_PER_INTERVAL = 5  # with fewer on average, single requests look like bursts
SECONDS = 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 3 * 3600, 6 * 3600, 12 * 3600
INTERVALS_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500, *(1000 * seconds for seconds in SECONDS)]
DAY_MS = 86_400_000
MAX_EXACT_ROWS = 20_000_000  # exact percentiles hold every value in memory

TOTALS = """
    create macro milliseconds(moment) as epoch_ms(moment::timestamptz);

    select count(*) as exchanges, coalesce(sum(records), 0) as records,
        coalesce(sum(request_bytes), 0) + coalesce(sum(response_bytes), 0) as bytes,
        count(*) filter (len(errors) > 0) as errors, count(incomplete) as incomplete,
        count(*) filter (unpaired like '%not captured') as unpaired, count(second_leg) as second_legs,
        milliseconds(min(least(request_time, response_time))) as begin_ms,
        milliseconds(max(greatest(request_time, response_time))) as end_ms
    from scanned
"""

VIEWS = """
    create macro percentile(value, share) as {percentile}(value, share);

    create view exchanges as
    select * replace (coalesce(api, '(unknown API)') as api),
        milliseconds(coalesce(response_time, request_time)) // {interval_ms} * {interval_ms}
            + {interval_ms} // 2 as time_ms,
        concat(if(contains(server, ':'), '[' || server || ']', server), ':', server_port) as broker
    from scanned where second_leg is null;

    -- Rows of dataset format 1 have only one count for all their topics.
    create view topic_traffic as
    select time_ms, client, client_id, broker, if(api = 'Produce', 'produced', 'fetched') as direction,
        unnest(if(topic_records is null and records > 0 and len(topics) > 1, ['(several topics)'], topics)) as topic,
        unnest(coalesce(topic_records, [records])) as records, unnest(topic_bytes) as bytes, unnest(topic_lag) as lag
    from exchanges where records > 0 or list_sum(topic_bytes) > 0 or list_count(topic_lag) > 0;
"""


def interval_for(duration_ms: int, exchanges: int) -> int:
    """Return the shortest round interval that divides a duration into at most MAX_INTERVALS."""
    shortest = duration_ms // min(max(exchanges // EXCHANGES_PER_INTERVAL, MIN_INTERVALS), MAX_INTERVALS) + 1
    return next((one for one in INTERVALS_MS if one >= shortest), (shortest // DAY_MS + 1) * DAY_MS)


def local_files(dataset: Dataset, scratch: str) -> list[str]:
    """Return the files of a dataset as globs for DuckDB. Remote ones are copied, because each section reads them."""
    names = dataset.names()
    if captures.is_local(dataset.filesystem):
        return [glob.escape(dataset.name(name)) for name in names]
    folder = tempfile.mkdtemp(dir=scratch)
    for name in names:
        dataset.filesystem.get_file(dataset.name(name), f'{folder}/{name}')
    return [glob.escape(f'{folder}/{name}') for name in names]


class Database:
    """Has the views `exchanges`, `topic_traffic` and `findings`."""

    def __init__(self, datasets: list[Dataset], scratch: str, memory: int) -> None:
        self.connection = duckdb.connect(
            config={'temp_directory': scratch, 'memory_limit': f'{memory}B', 'autoinstall_known_extensions': False}
        )
        self.connection.execute('set enable_progress_bar = false')
        files = [path for dataset in datasets for path in local_files(dataset, scratch)]
        self.connection.read_parquet(files, union_by_name=True, hive_partitioning=False).create_view('stored')
        self.connection.register('all_columns', rows.SCHEMA.empty_table())  # files in format 1 lack some
        self.connection.execute('create view scanned as from stored union all by name (from all_columns limit 0)')
        self.connection.register('findings', pyarrow.concat_tables(map(findings.read, datasets)))
        self.totals = self.query(TOTALS)[0]
        self.totals['estimated'] = self.totals['exchanges'] > MAX_EXACT_ROWS
        duration_ms = (self.totals['end_ms'] or 0) - (self.totals['begin_ms'] or 0)
        self.interval_ms = interval_for(duration_ms, self.totals['exchanges'])
        percentile = 'approx_quantile' if self.totals['estimated'] else 'quantile_cont'
        self.connection.execute(VIEWS.format(percentile=percentile, interval_ms=self.interval_ms))

    def query(self, sql: str) -> list[Row]:
        """Run a query. Text from a capture is never part of the SQL."""
        result = self.connection.execute(sql)
        names = [column[0] for column in result.description]
        return [dict(zip(names, row, strict=True)) for row in result.fetchall()]
