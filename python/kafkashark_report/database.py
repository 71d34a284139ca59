"""The datasets as DuckDB views, with a time axis of bounded length.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import glob
import tempfile
from typing import Any

import duckdb
import pyarrow

from kafkashark.base import apis, schemas
from kafkashark_scan import findings, outcomes, rows, storage
from kafkashark_scan.output import Dataset

from . import axis

Row = dict[str, Any]

MAX_EXACT_ROWS = 20_000_000  # exact percentiles hold every value in memory

# The macros and views that do not depend on the time axis
DEFINITIONS = """
    create macro milliseconds(moment) as epoch_ms(moment::timestamptz);

    create macro client_label(id, host) as if(id is null, host, id || ' (' || host || ')');

    -- The errors of an exchange, unless all are routine. Rows from before dataset format 5 are judged by their codes.
    create macro failures(codes, routine) as
        if(coalesce(routine, list_has_all({routine_errors}, codes)), [], codes);

    create macro texts(all_texts) as list_sort(list_distinct(all_texts));

    -- Times become milliseconds, because DuckDB would need pytz to return a timestamp.
    create view findings as
    select * exclude (time, end_time), milliseconds(time) as begin_ms, milliseconds(end_time) as end_ms
    from stored_findings;
    create view outcomes as
    select * exclude (time, end_time, first_contact, first_progress, last_progress),
        milliseconds(coalesce(time, first_progress)) as begin_ms,
        milliseconds(coalesce(end_time, last_progress)) as end_ms, milliseconds(first_contact) as contact_ms
    from stored_outcomes;
"""

TOTALS = f"""
    select count(*) as exchanges, coalesce(sum(records), 0) as records,
        coalesce(sum(request_bytes), 0) + coalesce(sum(response_bytes), 0) as bytes,
        count(*) filter (len(failures(errors, routine)) > 0) as errors, count(incomplete) as incomplete,
        count(*) filter (unpaired in {rows.LACKING}) as unpaired,
        (select count(second_leg) from scanned) as second_legs
    from scanned where second_leg is null
"""

# The time of each file, and the times at which something is known to have happened.
# The `headline` of a capture spans its file. A Span excludes its end, so 1 is added to the last millisecond.
SPANS = """
    with minutes as materialized (
        select file, min(ms) as begin_ms, max(ms) as end_ms
        from (
            select request_file as file, milliseconds(request_time) as ms from scanned
            union all select response_file, milliseconds(response_time) from scanned)
        group by file, ms // 60000),
    spans(is_file, begin_ms, end_ms) as (
        select true, min(begin_ms), max(end_ms) from minutes group by file
        union all select type = 'headline', milliseconds(time), milliseconds(end_time) from capture_outcomes
            -- Connections that fail about once a minute or more often are traffic, too.
            where type = 'headline' or failed_connections * 60000 > milliseconds(end_time) - milliseconds(time)
        union all select false, begin_ms, end_ms from minutes
        union all select false, begin_ms, end_ms from outcomes
            where (type = 'episode' and severity != 'note') or undecrypted_bytes > 0
        union all select false, unnest([begin_ms, end_ms]), unnest([begin_ms, end_ms]) from outcomes
            where type in ('peer', 'problem'))
    select distinct is_file, begin_ms, greatest(begin_ms, end_ms) + 1 as end_ms from spans where begin_ms is not null
"""

# The macros and views that depend on the time axis, or on the number of exchanges
VIEWS = """
    create macro percentile(value, share) as {percentile}(value, share);
    create macro slot_of(ms) as {slot};

    create view exchanges as
    select * replace (coalesce(api, '(unknown API)') as api),
        slot_of(milliseconds(coalesce(response_time, request_time))) as slot,
        concat(if(contains(server, ':'), '[' || server || ']', server), ':', server_port) as broker
    from scanned where second_leg is null;

    -- Rows of dataset format 1 have only one count for all their topics.
    create view topic_traffic as
    select slot, client, client_id, broker, if(api = 'Produce', 'produced', 'fetched') as direction,
        unnest(if(topic_records is null and records > 0 and len(topics) > 1, ['(several topics)'], topics)) as topic,
        unnest(coalesce(topic_records, [records])) as records, unnest(topic_bytes) as bytes, unnest(topic_lag) as lag
    from exchanges where records > 0 or list_sum(topic_bytes) > 0 or list_count(topic_lag) > 0;

    create view rebalances as
    select min(slot) as slot, "group" from exchanges where rebalance is not null group by broker, "group", rebalance;
"""


def routine_errors() -> list[str]:
    """Return the names of the errors that the plugin calls routine in any message."""
    errors = apis.generated(schemas.FILE)['errors']
    return [error['name'] for error in errors if error.get('kind') == 'routine_error']


def local_files(dataset: Dataset, scratch: str) -> list[str]:
    """Return the files of a dataset as globs for DuckDB. Remote ones are copied, because each section reads them."""
    names = dataset.names()
    if storage.is_local(dataset.filesystem):
        return [glob.escape(dataset.name(name)) for name in names]
    folder = tempfile.mkdtemp(dir=scratch)
    for name in names:
        dataset.filesystem.get_file(dataset.name(name), f'{folder}/{name}')
    return [glob.escape(f'{folder}/{name}') for name in names]


def numbered(tables: list[pyarrow.Table]) -> pyarrow.Table:
    """Concatenate tables of outcomes. The new column `diagnosis` numbers the tables, and `line` the rows of each."""
    parts = []
    # The empty table supplies the columns if there is no other.
    for number, table in enumerate([outcomes.SCHEMA.empty_table(), *tables]):
        diagnosis = pyarrow.array([number] * len(table), pyarrow.int64())
        line = pyarrow.array(range(len(table)), pyarrow.int64())
        parts.append(table.append_column('diagnosis', diagnosis).append_column('line', line))
    return pyarrow.concat_tables(parts)


class Database:
    """Has the views `exchanges`, `topic_traffic`, `rebalances`, `findings` and `outcomes`.

    The outcomes are the other results of the diagnosis, such as its verdict and its table of clients. Their column
    `type` tells them apart. Each diagnosis covers one capture, or files of a ring buffer that were read together.
    """

    def __init__(self, datasets: list[Dataset], scratch: str, memory: int) -> None:
        self.connection = duckdb.connect(
            config={'temp_directory': scratch, 'memory_limit': f'{memory}B', 'autoinstall_known_extensions': False}
        )
        self.connection.execute('set enable_progress_bar = false')
        self.judged: set[str] = set()  # the outcomes.capture_id() of each capture that has a verdict
        self._register_exchanges(datasets, scratch)
        self._register_diagnoses(datasets)
        self.connection.execute(DEFINITIONS.format(routine_errors=routine_errors()))

        self.totals = self.query(TOTALS)[0]
        self.totals['estimated'] = self.totals['exchanges'] > MAX_EXACT_ROWS
        self.axis = axis.TimeAxis(self._captured_time(), self.totals['exchanges'])
        percentile = 'approx_quantile' if self.totals['estimated'] else 'quantile_cont'
        self.connection.execute(VIEWS.format(percentile=percentile, slot=self.axis.slot_sql()))

    def _register_exchanges(self, datasets: list[Dataset], scratch: str) -> None:
        files = []
        for dataset in datasets:
            files += local_files(dataset, scratch)
        self.connection.read_parquet(files, union_by_name=True, hive_partitioning=False).create_view('stored')
        self.connection.register('all_columns', rows.SCHEMA.empty_table())  # files in format 1 lack some
        self.connection.execute('create view scanned as from stored union all by name (from all_columns limit 0)')

    def _register_diagnoses(self, datasets: list[Dataset]) -> None:
        self.connection.register('stored_findings', pyarrow.concat_tables(map(findings.read, datasets)))
        by_diagnosis: list[pyarrow.Table] = []
        for dataset in datasets:
            tables, capture_ids = outcomes.read(dataset)
            by_diagnosis += tables
            self.judged.update(capture_ids)
        self.connection.register('stored_outcomes', numbered(by_diagnosis))

        # The time axis needs the time of each file, even if its ring buffer was diagnosed as a whole.
        by_capture: list[pyarrow.Table] = []
        for dataset in datasets:
            by_capture += outcomes.of_captures(dataset)
        self.connection.register('capture_outcomes', numbered(by_capture))

    def _captured_time(self) -> list[axis.Span]:
        files = []
        activity = []
        for row in self.query(SPANS):
            span = axis.Span(row['begin_ms'], row['end_ms'])
            if row['is_file']:
                files.append(span)
            else:
                activity.append(span)
        return axis.captured(files, activity)

    def query(self, sql: str, parameters: Row | None = None) -> list[Row]:
        """Run a query. Text from a capture is passed as a parameter, and is never part of the SQL."""
        result = self.connection.execute(sql, parameters or None)
        names = [column[0] for column in result.description]
        return [dict(zip(names, row, strict=True)) for row in result.fetchall()]
