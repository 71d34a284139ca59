"""Removes the credentials that earlier releases stored in a dataset: those in URLs, and keys in tshark's options.

A capture's files get the names and the metadata that a scan gives them today, so the capture is not read again.

A "public" URL is one without credentials. An "origin" is the metadata of a Parquet file. The "key" of a capture is the
name of its files in the dataset, without their suffix. It has a hash of the URL, and so changes with the URL.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pyarrow

from . import captures, findings, options, parts, ring_names, rings, rows, urls
from .captures import OPEN
from .dissection import Json
from .output import FINDINGS, Dataset


def public_origin(origin: Json) -> Json:
    """Return the metadata of a capture's Parquet file without credentials."""
    changed: Json = {key: options.stored(origin[key]) for key in ('options', 'user_options') if key in origin}
    path = urls.public(origin['path'])
    if path != origin['path'] and origin.get('ring'):
        changed['ring'] = ring_names.pattern(path)
    return origin | changed | {'path': path}


def public_rows(dataset: Dataset, name: str) -> list[pyarrow.Table]:
    """Return the rows of a Parquet file without the credentials in the URLs of their captures."""
    tables = []
    for table in map(rows.with_all_columns, dataset.tables(name)):
        for column in 'request_file', 'response_file':
            public_urls = rows.change(table[column].combine_chunks(), urls.public)
            table = rows.with_column(table, column, public_urls)
        tables.append(table)
    return tables


def member_paths(origin: Json) -> set[str]:
    """Return the paths of the captures in the metadata of a ring buffer's Parquet file."""
    return {member['path'] for member in origin.get('parts', {}).values()}


def copy_joined(dataset: Dataset, name: str, origin: Json) -> None:
    """Add the rows of a ring buffer to the file for its public name, unless that has some of its captures already.

    Several ring buffers may become one, because URLs with different signatures were stored as different ring buffers.
    """
    paths = set(map(urls.public, member_paths(origin)))
    if not paths:  # Format 1 does not list the captures, and they are joined again anyway.
        return
    pattern = ring_names.pattern(min(paths))
    target = rings.joined_file(pattern)
    existing = dataset.origin(target) or {}
    if paths & member_paths(existing):
        return
    members = {key: dict(member, path=urls.public(member['path'])) for key, member in origin['parts'].items()}
    merged = {
        'carried': existing.get('carried', {}) | origin['carried'],
        'topics': existing.get('topics', {}) | origin['topics'],
        'path': pattern,
        'parts': existing.get('parts', {}) | members,
        'unknown': sorted({*existing.get('unknown', []), *origin['unknown']}),
    }
    tables = public_rows(dataset, name)
    if existing:
        tables += public_rows(dataset, target)
    # write() takes a function that returns the metadata.
    dataset.write(target, tables, merged.copy)


def public_key(old_key: str, path: str) -> str:
    """Return the key for a capture's public URL. Any suffix stays, such as that of an overwritten file."""
    public_path = urls.public(path)
    if public_path == path:
        return old_key
    old_stem = captures.key_of(ring_names.uncompressed(path))
    suffix = old_key[len(old_stem) :]
    return captures.key_of(ring_names.uncompressed(public_path)) + suffix


def move_capture(dataset: Dataset, name: str, origin: Json) -> None:
    """Rewrite the files of a capture without credentials. One that was scanned with several signatures is kept once."""
    public = public_origin(origin)
    old_key = name.removesuffix('.parquet')
    key = public_key(old_key, origin['path'])
    is_renamed = key != old_key
    if is_renamed and dataset.origin(f'{key}.parquet'):
        dataset.forget(old_key)
        return
    if held := dataset.origin(f'{OPEN}/{name}'):
        public_held = public_origin(held) | {'identity': parts.identity(held, origin)}
        dataset.write(f'{OPEN}/{key}.parquet', public_rows(dataset, f'{OPEN}/{name}'), public_held.copy)
    old_frames = dataset.name(f'{OPEN}/{old_key}.pcapng')
    if is_renamed and dataset.filesystem.exists(old_frames):
        dataset.move(old_frames, dataset.name(f'{OPEN}/{key}.pcapng'))
    if name in dataset.names(FINDINGS):
        findings.write(dataset, key, public['path'], findings.load(dataset, name))
    dataset.write(f'{key}.parquet', public_rows(dataset, name), public.copy)
    if is_renamed:
        dataset.forget(old_key)


def remove(dataset: Dataset) -> None:
    """Remove all credentials. This is safe to interrupt: each file is deleted only after its replacement is whole."""
    for name, origin in dataset.origins().items():
        is_ring = 'size' not in origin
        if is_ring:
            paths = member_paths(origin) or {origin['path']}
            if any(urls.public(path) != path for path in paths):
                copy_joined(dataset, name, origin)
                dataset.remove(name)
        elif public_origin(origin) != origin:
            move_capture(dataset, name, origin)
