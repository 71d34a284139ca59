"""The dataset: a folder of Parquet files, each of which is there as a whole or not at all.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import contextlib
import json
import os
import posixpath
import re
import shutil
import uuid

import pyarrow.compute
import pyarrow.parquet
from fsspec import AbstractFileSystem

from . import rows
from .captures import OPEN, Fatal, visible
from .storage import is_local, locate

FORMAT = 5                              # raise it when columns are added: see upgrade.py
FINDINGS = '_findings'                  # a folder with the second table
OUTCOMES = f'{FINDINGS}/_outcomes'      # and one with the third; readers of FINDINGS skip names with an underscore
SOURCE = b'kafkashark-scan'             # the key of what a file's metadata says of its origin
OURS = re.compile(r'.+-[0-9a-f]{12}\.parquet')       # Capture.key, or a ring buffer's
MADE = re.compile(r'.+-[0-9a-f]{12}\.(parquet|pcapng)')        # the same, and the frames that are kept in OPEN
TEMPORARY = '_writing-'                 # what the name of a file that is not whole begins with
REPEATED = [field.name for field in rows.SCHEMA if field.type in (rows.TEXT, rows.TEXTS)]   # columns with few values
ASCENDING = ['request_time', 'response_time', 'request_frame', 'response_frame', 'correlation_id']   # nearly so


def files_of(key: str) -> list[str]:
    """Return the files that are made from a capture. The last one marks it as scanned."""
    return [f'{OPEN}/{key}.pcapng', f'{OPEN}/{key}.parquet', f'{FINDINGS}/{key}.parquet',
            f'{OUTCOMES}/{key}.parquet', f'{key}.parquet']


class Dataset:
    def __init__(self, url):
        self.filesystem, self.path = locate(url)
        self.url = url if '://' in url else self.path       # workers may run in other folders
        # These keep what was read of a file, by path, until this object changes the file. A scan changes the dataset
        # only through one object, also with --watch: workers write under temporary names.
        self.sources = {}                   # the metadata from footer()
        self.kept_tables = {}               # from table()

    def name(self, name):
        return '%s/%s' % (self.path.rstrip('/'), name)

    def invalidate(self, path: str) -> None:
        self.sources.pop(path, None)
        self.kept_tables.pop(path, None)

    def move(self, path: str, target: str) -> None:
        """The generic mv() of fsspec takes its first argument as a glob."""
        self.invalidate(path)
        self.invalidate(target)
        if is_local(self.filesystem):
            os.replace(path, target)
        elif type(self.filesystem).mv is AbstractFileSystem.mv:
            self.filesystem.cp_file(path, target)
            self.filesystem.rm_file(path)
        else:
            self.filesystem.mv(path, target)

    def publish(self, temporary: str, name: str) -> None:
        """Give a file that is whole its name in the dataset."""
        self.move(temporary, self.name(name))

    @contextlib.contextmanager
    def create(self, name):
        """
        A binary file that gets its name when it is whole; if something fails, nothing is left of it. An OSError in
        between is not one of a capture: see captures.reading().
        """
        path = self.name(name)
        folder = path.rpartition('/')[0]
        temporary = '%s/%s%s' % (folder, TEMPORARY, uuid.uuid4().hex)
        try:
            self.filesystem.makedirs(folder, exist_ok=True)
            with self.filesystem.open(temporary, 'wb') as file:
                if is_local(self.filesystem):
                    with contextlib.suppress(OSError):
                        shutil.copymode(path, temporary)
                yield file
            self.publish(temporary, name)
        except BaseException as error:
            with contextlib.suppress(OSError):
                self.filesystem.rm_file(temporary)
            if isinstance(error, OSError):
                is_here = str(error.filename or self.path).startswith(self.path)     # or a program is missing
                raise Fatal('%s: %s' % (self.url if is_here else error.filename, error.strerror or error)) from error
            raise

    def write(self, name, tables, origin):
        """Writes a Parquet file of all rows. `origin` is called behind the last one: what its metadata says."""
        with self.create(name) as file, pyarrow.parquet.ParquetWriter(
                file, rows.SCHEMA, compression='zstd', use_dictionary=REPEATED,
                column_encoding=dict.fromkeys(ASCENDING, 'DELTA_BINARY_PACKED')) as writer:
            counts = {'rows': 0, 'incomplete': 0, 'unpaired': 0}
            times = []
            for table in tables:
                writer.write_table(table)
                times += (one for column in rows.times(table) for one in pyarrow.compute.min_max(column).as_py().values())
                counts['rows'] += len(table)
                counts['incomplete'] += len(table) - table['incomplete'].null_count
                counts['unpaired'] += len(table['unpaired'].filter(rows.is_unpaired(table)))
            span = {'earliest': min(filter(None, times), default=0), 'latest': max(filter(None, times), default=0)}
            writer.add_key_value_metadata({SOURCE: json.dumps({**origin(), **counts, **span, 'format': FORMAT})})

    def footer(self, name: str) -> pyarrow.parquet.FileMetaData | None:
        """Return the footer of a Parquet file; None if there is no such file, or if no scan has written it."""
        try:
            with self.filesystem.open(self.name(name), 'rb') as file:
                footer = pyarrow.parquet.read_metadata(file)
        except (FileNotFoundError, NotADirectoryError, pyarrow.ArrowInvalid):
            return None
        source = (footer.metadata or {}).get(SOURCE)
        if not source:
            return None
        self.sources[self.name(name)] = source
        return footer

    def origin(self, name):
        """What the metadata of a Parquet file says; None if there is no such file, or another's."""
        path = self.name(name)
        if path not in self.sources:
            self.footer(name)
        return json.loads(self.sources[path]) if path in self.sources else None

    def origins(self) -> dict[str, dict]:
        """Return the metadata of each file of exchanges. Only those made from a single capture have a `size`."""
        return {name: origin for name in self.names() if (origin := self.origin(name))}

    def table(self, name: str, keeps: bool = False) -> pyarrow.Table:
        """Read a small Parquet file as a whole. With `keeps`, it stays in memory for later calls."""
        path = self.name(name)
        if path in self.kept_tables:
            return self.kept_tables[path]
        with self.filesystem.open(path, 'rb') as file:
            table = pyarrow.parquet.ParquetFile(file).read(use_threads=False)
        if keeps:
            self.kept_tables[path] = table
        return table

    def tables(self, name, columns=None):
        """The rows of a Parquet file, in parts."""
        with self.filesystem.open(self.name(name), 'rb') as file:
            source = pyarrow.parquet.ParquetFile(file)
            for number in range(source.num_row_groups):
                yield source.read_row_group(number, columns)

    def listed(self, folder=''):
        """The names of all that is in the dataset or in a folder of it."""
        path = self.name(folder) if folder else self.path
        if not self.filesystem.isdir(path):
            return []
        return [one.rstrip('/').rpartition('/')[2] for one in self.filesystem.ls(path, detail=False, refresh=True)]

    def names(self, folder=''):
        """The Parquet files that scans have made there."""
        return sorted(name for name in self.listed(folder) if OURS.fullmatch(name))

    def rename_hidden(self):
        """Earlier versions have made files that are not visible(). Without this, their captures would count twice."""
        for folder in '', OPEN:
            for name in self.listed(folder):
                path, shown = (self.name(posixpath.join(folder, one)) for one in (name, visible(name)))
                if path != shown and MADE.fullmatch(name):
                    self.move(path, shown)

    def remove(self, name):
        self.invalidate(self.name(name))
        with contextlib.suppress(FileNotFoundError):
            self.filesystem.rm_file(self.name(name))

    def forget(self, key):
        """Removes all that was made of a capture."""
        for name in files_of(key):
            self.remove(name)

    def rename(self, key: str, new_key: str) -> None:
        """Move all that was made of a capture to another key."""
        for old, new in zip(files_of(key), files_of(new_key)):
            if self.filesystem.exists(self.name(old)):
                self.move(self.name(old), self.name(new))

    def sweep(self):
        """Removes what workers have left that were killed. To be called while none is running."""
        for folder in '', OPEN, FINDINGS, OUTCOMES:
            for name in self.listed(folder):
                if name.startswith(TEMPORARY):
                    self.filesystem.rm_file(self.name(posixpath.join(folder, name)))

    def foreign(self):
        """The paths of what is there and no scan has made."""
        if self.filesystem.exists(self.path) and not self.filesystem.isdir(self.path):
            return [self.path]
        return [self.name(name) for name in sorted(self.listed())
                if not name.startswith('_') and not OURS.fullmatch(name)]
