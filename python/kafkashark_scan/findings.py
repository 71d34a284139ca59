"""The second table of a dataset: the output of `tshark -z kafka,findings` for each capture or ring buffer.

An "origin" is the metadata of a Parquet file. For a file of exchanges, it has the names of topic IDs in `topics`, and
the IDs that still lack a name in `unknown`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
from datetime import datetime
from typing import Any

import pyarrow
import pyarrow.parquet

from .output import FINDINGS, SOURCE, Dataset
from .rows import TIME

Json = dict[str, Any]

RING = 'joined-'  # the prefix of a ring buffer's file: ring_findings.py
SEVERITIES = 'error', 'warning', 'note'
TEXT_COLUMNS = 'cause severity summary evidence advice filter client client_id broker topic group symptom_of file'
SCHEMA = pyarrow.schema(
    [
        *((name, pyarrow.string()) for name in TEXT_COLUMNS.split()),
        ('frames', pyarrow.list_(pyarrow.int64())),
        ('count', pyarrow.int64()),
        ('rank', pyarrow.int32()),  # the position within its capture or ring buffer; 1 is the most important finding
        ('time', TIME),
        ('ring', pyarrow.string()),
        ('locations', pyarrow.list_(pyarrow.struct([('file', pyarrow.string()), ('frame', pyarrow.int64())]))),
        ('end_time', TIME),
        *((name, pyarrow.string()) for name in ('harm', 'activity', 'outcome')),
        ('harm_ms', pyarrow.int64()),
    ]
)


def parse_time(time: str | datetime | None) -> datetime | None:
    return datetime.fromisoformat(time) if isinstance(time, str) else time


def store(dataset: Dataset, name: str, found: list[Json], origin: Json | None = None) -> None:
    """Write findings as a Parquet file, with `origin` as its metadata. Keys without a column are left out."""
    rows = [
        dict(finding, rank=rank, time=parse_time(finding.get('time')), end_time=parse_time(finding.get('end_time')))
        for rank, finding in enumerate(found, 1)
    ]
    # The keys are sorted, so that two scans of the same captures write the same bytes.
    metadata = {SOURCE: json.dumps(origin, sort_keys=True)} if origin else {}
    table = pyarrow.Table.from_pylist(rows, SCHEMA.with_metadata(metadata))
    with dataset.create(f'{FINDINGS}/{name}') as file:
        pyarrow.parquet.write_table(table, file, compression='zstd')


def write(dataset: Dataset, key: str, path: str, found: list[Json]) -> None:
    """Store the findings of one capture."""
    located = []
    for finding in found:
        frames = finding.get('frames') or ()
        locations = [{'file': path, 'frame': frame} for frame in frames]
        located.append(dict(finding, file=path, locations=locations))
    store(dataset, f'{key}.parquet', located)


def is_of_ring(name: str) -> bool:
    return bool(re.fullmatch(rf'{RING}\w+\.parquet', name))


def table_of(dataset: Dataset, name: str) -> pyarrow.Table:
    """Several steps of a scan read the file of a ring buffer. The other files may be too many to stay in memory."""
    return dataset.table(f'{FINDINGS}/{name}', keeps=is_of_ring(name))


def load(dataset: Dataset, name: str) -> list[Json]:
    return table_of(dataset, name).to_pylist()


def read(dataset: Dataset) -> pyarrow.Table:
    tables = [table_of(dataset, name) for name in dataset.names(FINDINGS)]
    return pyarrow.concat_tables([SCHEMA.empty_table(), *tables], promote_options='default')


def ring_origins(dataset: Dataset) -> dict[str, Json]:
    """Return the metadata of each file that has the findings of a ring buffer."""
    origins = {}
    for name in dataset.names(FINDINGS):
        if not is_of_ring(name):
            continue
        if origin := dataset.origin(f'{FINDINGS}/{name}'):
            origins[name] = origin
    return origins


def ring_of(origin: Json) -> str:
    """Return the ring buffer that a file of exchanges belongs to. A single capture counts as a ring of its own."""
    return origin.get('ring') or origin['path']


def with_topic_name(finding: Json, topic_names: dict[str, str]) -> Json:
    """Return a finding with the name of its topic in place of a topic ID, if the name is known."""
    topic = finding['topic']
    return dict(finding, topic=topic_names.get(topic, topic))


def revise(dataset: Dataset) -> None:
    """Correct the findings of each file with what the other files show.

    Another file may have the name for a topic ID. It may also have Kafka traffic, which refutes `no_kafka` for its ring
    buffer. Files of earlier releases also get the columns that they lack.
    """
    origins = dataset.origins()
    rings = ring_origins(dataset)
    topic_names: dict[str, str] = {}
    for origin in origins.values():
        topic_names.update(origin['topics'])
    rings_with_traffic = {ring_of(origin) for origin in origins.values() if origin['rows']}
    rings_with_unnamed = {ring_of(origin) for origin in origins.values() if origin['unknown']}

    for file in (origins.keys() | rings.keys()) & set(dataset.names(FINDINGS)):
        if file in rings:
            origin = rings[file]
            ring = origin['path']
            has_unnamed = ring in rings_with_unnamed
        else:
            origin = origins[file]
            ring = origin.get('ring')
            has_unnamed = bool(origin['unknown'])
        resolved_causes = set()
        if not has_unnamed:
            resolved_causes.add('topic_ids_without_names')
        if ring in rings_with_traffic:
            resolved_causes.add('no_kafka')

        table = table_of(dataset, file)
        stored = table.to_pylist()
        kept = [index for index, finding in enumerate(stored) if finding['cause'] not in resolved_causes]
        revised = [with_topic_name(stored[index], topic_names) for index in kept]
        if revised == stored and table.column_names == SCHEMA.names:
            continue
        if file in rings:
            sources = [origin['sources'][index] for index in kept]
            store(dataset, file, revised, origin | {'sources': sources})
        else:
            write(dataset, file.removesuffix('.parquet'), origin['path'], revised)
