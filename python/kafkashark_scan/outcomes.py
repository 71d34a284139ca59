"""The third table of a dataset: the JSON lines of `-z kafka,outcomes` and `kafka,clients` for each capture and window.

A window is consecutive captures of a ring buffer that tshark reads as one. Windows may overlap, and what two of them
have both counted cannot be subtracted afterwards. So each capture also keeps a file with its own outcomes, and read()
chooses among the files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import json
import operator
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

import pyarrow
import pyarrow.compute
import pyarrow.parquet

from .findings import Json, parse_time
from .output import OUTCOMES, SOURCE, Dataset
from .parts import digest
from .rows import TIME, with_column

TEXT_COLUMNS = """type file ring text severity cause clients brokers topics groups client client_id broker former_broker
    topic group harm activity outcome error"""
NUMBER_COLUMNS = """frame count harm_ms connections failed_connections bytes_to_broker bytes_from_broker
    undecrypted_bytes retransmissions"""
CLIENT_TEXTS = 'software user direction transactional_id compression rack broker_rack'
CLIENT_NUMBERS = 'partitions records bytes batches lag commit_lag acks record_age_ms'
CLIENT_TIMES = 'first_contact', 'first_progress', 'last_progress'
SCHEMA = pyarrow.schema(
    [
        *((name, pyarrow.string()) for name in TEXT_COLUMNS.split()),
        *((name, pyarrow.int64()) for name in NUMBER_COLUMNS.split()),
        ('time', TIME),
        ('end_time', TIME),
        ('encrypted', pyarrow.bool_()),
        ('failed_tls', pyarrow.int64()),  # older files lack it, and all that follow
        *((name, pyarrow.string()) for name in CLIENT_TEXTS.split()),
        *((name, pyarrow.int64()) for name in CLIENT_NUMBERS.split()),
        *((name, pyarrow.bool_()) for name in ('partial', 'idempotent', 'follower')),
        *((name, TIME) for name in CLIENT_TIMES),
        ('records_per_batch', pyarrow.float64()),
        ('removed_versions', pyarrow.list_(pyarrow.string())),
        ('markers', pyarrow.int64()),
        ('partial_lag', pyarrow.bool_()),
        ('partial_commit_lag', pyarrow.bool_()),
        ('unacquired_records', pyarrow.int64()),  # In files without it, `records` includes the markers.
    ]
)
EPOCH = datetime.fromtimestamp(0, UTC)


@dataclasses.dataclass(frozen=True)
class Diagnosis:
    """One file of the table. `captures` has the capture_id() of those that tshark read together."""

    name: str
    captures: frozenset[str]


class Outcomes(NamedTuple):
    tables: list[pyarrow.Table]  # one for each diagnosis that counts
    captures: set[str]  # the capture_id() of each capture that they cover


def capture_id(origin: Json) -> str:
    """Identify a capture and how it was decoded, from the metadata of its exchanges."""
    kept: str | None = origin.get('capture_id')  # that of an earlier reading of the same packets
    return kept or digest(*map(origin.get, ('path', 'version', 'keys', 'options')))


def iso_time(nanoseconds: int) -> str:
    return (EPOCH + timedelta(microseconds=nanoseconds // 1000)).isoformat()


def with_times(lines: list[Json], capture: Json) -> list[Json]:
    """Return the outcomes with a headline that has the times of the first and the last segment."""
    times = {}
    if capture['segments']:
        times = {'time': iso_time(capture['begin_ns']), 'end_time': iso_time(capture['end_ns'])}
    found = []
    for line in lines:
        if line['type'] == 'headline':
            found.append(line | times)
        else:
            found.append(line)
    return found


def store(dataset: Dataset, name: str, origins: list[Json], found: list[Json]) -> None:
    """Write the outcomes of one diagnosis. `origins` has the metadata of the captures that were read together."""
    rows = []
    for outcome in found:
        times = {key: parse_time(outcome.get(key)) for key in ('time', 'end_time', *CLIENT_TIMES)}
        rows.append(outcome | times)
    metadata = {'captures': list(map(capture_id, origins))}
    schema = SCHEMA.with_metadata({SOURCE: json.dumps(metadata)})
    with dataset.create(f'{OUTCOMES}/{name}') as file:
        pyarrow.parquet.write_table(pyarrow.Table.from_pylist(rows, schema), file, compression='zstd')


def write_capture(dataset: Dataset, name: str, origin: Json, found: list[Json]) -> None:
    store(dataset, name, [origin], [dict(outcome, file=origin['path']) for outcome in found])


def rename_capture(dataset: Dataset, file: str, new_id: str) -> None:
    """Change the capture_id() in a file with the outcomes of one capture. `file` includes its folder."""
    table = table_of(dataset, file.removeprefix(f'{OUTCOMES}/'))
    metadata = {SOURCE: json.dumps({'captures': [new_id]})}
    with dataset.create(file) as target:
        pyarrow.parquet.write_table(table.replace_schema_metadata(metadata), target, compression='zstd')


def write_window(dataset: Dataset, ring: str, origins: list[Json], found: list[Json]) -> None:
    window_id = digest(*map(capture_id, origins))
    store(dataset, f'joined-{window_id}.parquet', origins, [dict(outcome, ring=ring) for outcome in found])


def stored(dataset: Dataset) -> list[Diagnosis]:
    origins = {name: dataset.origin(f'{OUTCOMES}/{name}') for name in dataset.names(OUTCOMES)}
    return [Diagnosis(name, frozenset(origin['captures'])) for name, origin in origins.items() if origin]


def current(dataset: Dataset, diagnoses: list[Diagnosis]) -> list[Diagnosis]:
    """Return the diagnoses whose captures are unchanged, first those with the most captures."""
    known = set(map(capture_id, dataset.origins().values()))
    unchanged = [diagnosis for diagnosis in diagnoses if diagnosis.captures <= known]
    return sorted(unchanged, key=lambda diagnosis: len(diagnosis.captures), reverse=True)


def widest(diagnoses: list[Diagnosis]) -> list[Diagnosis]:
    """Return the diagnoses without those whose captures are all in an earlier diagnosis."""
    found: list[Diagnosis] = []
    containing: dict[str, list[Diagnosis]] = collections.defaultdict(list)
    for diagnosis in diagnoses:
        # A diagnosis that has all of these captures is listed under each of them, so one look-up is enough.
        any_capture = min(diagnosis.captures)
        if not any(diagnosis.captures <= other.captures for other in containing[any_capture]):
            found.append(diagnosis)
            for capture in diagnosis.captures:
                containing[capture].append(diagnosis)
    return found


def disjoint(diagnoses: list[Diagnosis]) -> list[Diagnosis]:
    """Return diagnoses that share no capture, preferring the earlier ones."""
    found: list[Diagnosis] = []
    seen: set[str] = set()
    for diagnosis in diagnoses:
        if seen.isdisjoint(diagnosis.captures):
            found.append(diagnosis)
            seen |= diagnosis.captures
    return found


def prune(dataset: Dataset) -> None:
    """Remove the windows whose captures have changed, and those that a larger one contains."""
    windows = [diagnosis for diagnosis in stored(dataset) if len(diagnosis.captures) > 1]
    needed = widest(current(dataset, windows))
    for diagnosis in set(windows) - set(needed):
        dataset.remove(f'{OUTCOMES}/{diagnosis.name}')


def table_of(dataset: Dataset, name: str) -> pyarrow.Table:
    """Read a file of outcomes. The columns that an earlier release did not write are added with nulls."""
    table = dataset.table(f'{OUTCOMES}/{name}')
    if 'markers' in table.column_names and 'unacquired_records' not in table.column_names:
        records = pyarrow.compute.subtract(table['records'], table['markers'].fill_null(0))
        table = with_column(table, 'records', records)
    for field in SCHEMA:
        if field.name not in table.column_names:
            table = table.append_column(field, pyarrow.nulls(len(table), field.type))
    return table


def upgrade(dataset: Dataset) -> None:
    """Add the columns that the files of earlier releases lack. Their metadata stays."""
    for name in dataset.names(OUTCOMES):
        footer = dataset.footer(f'{OUTCOMES}/{name}')
        if footer and set(SCHEMA.names) - set(footer.schema.to_arrow_schema().names):
            table = table_of(dataset, name)
            with dataset.create(f'{OUTCOMES}/{name}') as file:
                pyarrow.parquet.write_table(table, file, compression='zstd')


def of_captures(dataset: Dataset) -> list[pyarrow.Table]:
    """Return the headlines and peers of each capture. Unlike those of a window, their times span no lost file."""
    has_times = pyarrow.compute.field('type').isin(['headline', 'peer'])
    single = [diagnosis for diagnosis in current(dataset, stored(dataset)) if len(diagnosis.captures) == 1]
    return [table_of(dataset, diagnosis.name).filter(has_times) for diagnosis in single]


def problems(dataset: Dataset) -> collections.Counter[str]:
    """Count the problems by severity. One that several diagnoses have counts once, as in a report."""
    identity = operator.itemgetter('severity', 'cause', 'clients', 'brokers', 'topics', 'groups')
    found: collections.Counter[tuple[str, ...]] = collections.Counter()
    for diagnosis in widest(current(dataset, stored(dataset))):
        rows = table_of(dataset, diagnosis.name).to_pylist()
        counts = collections.Counter(identity(row) for row in rows if row['type'] == 'problem')
        found |= counts  # The union of counters keeps the greater count of each key.
    return collections.Counter(severity for severity, *_ in found.elements())


def read(dataset: Dataset) -> Outcomes:
    """Return the outcomes that describe the dataset.

    Peers, clients and leader changes must count each packet once, so they come from diagnoses that do not overlap.
    All other outcomes come from the widest diagnoses, which may overlap.
    """
    diagnoses = current(dataset, stored(dataset))
    for_verdicts = set(widest(diagnoses))
    for_counts = set(disjoint(diagnoses))
    is_count = pyarrow.compute.field('type').isin(['peer', 'client', 'leader_change'])
    tables = []
    for diagnosis in diagnoses:
        if diagnosis in for_verdicts and diagnosis in for_counts:
            tables.append(table_of(dataset, diagnosis.name))
        elif diagnosis in for_counts:
            tables.append(table_of(dataset, diagnosis.name).filter(is_count))
        elif diagnosis in for_verdicts:
            tables.append(table_of(dataset, diagnosis.name).filter(~is_count))
    covered: set[str] = set()
    for diagnosis in for_verdicts:
        covered.update(diagnosis.captures)
    return Outcomes(tables, covered)
