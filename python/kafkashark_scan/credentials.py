"""Removes the credentials that earlier releases stored in a dataset: those in URLs, and keys in tshark's options.

A capture's files get the names and the metadata that a scan gives them today, so the capture is not read again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pyarrow

from . import captures, findings, options, parts, ring_names, rings, rows, urls
from .captures import OPEN
from .dissection import Json
from .output import FINDINGS, Dataset


def public_origin(origin: Json) -> Json:
    changed: Json = {key: options.stored(origin[key]) for key in ('options', 'user_options') if key in origin}
    path = urls.public(origin['path'])
    if path != origin['path'] and origin.get('ring'):
        changed['ring'] = ring_names.pattern(path)
    return origin | changed | {'path': path}


def public_rows(dataset: Dataset, name: str) -> list[pyarrow.Table]:
    tables = []
    for table in map(rows.with_all_columns, dataset.tables(name)):
        for column in 'request_file', 'response_file':
            table = rows.with_column(table, column, rows.change(table[column].combine_chunks(), urls.public))
        tables.append(table)
    return tables


def move_joined(dataset: Dataset, name: str, origin: Json) -> None:
    """Each signature made a ring buffer of its own. Their rows go to the one that the files now belong to."""
    members = {key: dict(one, path=urls.public(one['path'])) for key, one in origin.get('parts', {}).items()}
    paths = {one['path'] for one in members.values()}
    if paths:  # format 1 does not list them, and is joined again anyway
        pattern = ring_names.pattern(min(paths))
        target = rings.joined_file(pattern)
        old = dataset.origin(target) or {}
        if not paths & {one['path'] for one in old.get('parts', {}).values()}:
            merged = {key: old.get(key, {}) | origin[key] for key in ('carried', 'topics')}
            merged |= {'path': pattern, 'parts': old.get('parts', {}) | members}
            merged['unknown'] = sorted({*old.get('unknown', []), *origin['unknown']})
            tables = [table for source in [name, *([target] if old else [])] for table in public_rows(dataset, source)]
            dataset.write(target, tables, merged.copy)
    dataset.remove(name)


def move_capture(dataset: Dataset, name: str, origin: Json) -> None:
    """A capture that was scanned with several signatures is kept once."""
    public = public_origin(origin)
    key = old_key = name.removesuffix('.parquet')
    if public['path'] != origin['path']:
        before, now = (captures.key_of(ring_names.uncompressed(one['path'])) for one in (origin, public))
        key = now + old_key[len(before) :]
    if key == old_key or not dataset.origin(f'{key}.parquet'):
        if held := dataset.origin(f'{OPEN}/{name}'):
            held = public_origin(held) | {'identity': parts.identity(held, origin)}
            dataset.write(f'{OPEN}/{key}.parquet', public_rows(dataset, f'{OPEN}/{name}'), held.copy)
        if key != old_key and dataset.filesystem.exists(frames := dataset.name(f'{OPEN}/{old_key}.pcapng')):
            dataset.move(frames, dataset.name(f'{OPEN}/{key}.pcapng'))
        if name in dataset.names(FINDINGS):
            findings.write(dataset, key, public['path'], findings.load(dataset, name))
        dataset.write(f'{key}.parquet', public_rows(dataset, name), public.copy)
    if key != old_key:
        dataset.forget(old_key)


def remove(dataset: Dataset) -> None:
    """Safe to interrupt: each file is deleted only after its replacement is whole."""
    for name, origin in dataset.origins().items():
        if 'size' not in origin:
            paths = [one['path'] for one in origin.get('parts', {}).values()]
            if any(urls.public(path) != path for path in paths or [origin['path']]):
                move_joined(dataset, name, origin)
        elif public_origin(origin) != origin:
            move_capture(dataset, name, origin)
