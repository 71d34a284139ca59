"""Finds the captures in zip and tar archives.

Members are read in place. Only a compressed tar, an archive from a pipe and an archive within another are unpacked,
into a Spool. A member's name is only ever shown; no file is created or opened under it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import functools
import os
import struct
import tarfile
import zipfile
from collections.abc import Callable, Iterator
from typing import IO, Any, NamedTuple

from . import file_kinds, file_names
from .streams import TRUNCATED, CaptureError, Region, Spool, Stream, chunks_of, reason

SEPARATOR = '!/'  # between the names of an archive and its member, as in Java's URLs
MAX_DEPTH = 2
MAX_MEMBERS = 100_000
MAX_NAME_BYTES = 180
MAX_TAR_HEADER = 1 << 20
CUT_SHORT = 'the archive is cut short, so files may be missing'
ZIP_ERRORS = (zipfile.BadZipFile, NotImplementedError, ValueError, struct.error)


class Member(NamedTuple):
    size: int
    open: Callable[[], IO[bytes]]


class CheckedHeader(tarfile.TarInfo):
    """tarfile takes a missing or damaged header for the end of the archive, and reads a long name of any size."""

    @classmethod
    def fromtarfile(cls, archive: tarfile.TarFile) -> Any:
        try:
            return super().fromtarfile(archive)
        except tarfile.HeaderError as error:
            if str(error) == 'end of file header':
                raise
            raise CaptureError(f'the archive is damaged or cut short ({error}), so files may be missing') from error

    def _proc_member(self, archive: tarfile.TarFile) -> Any:
        if self.size < 0 or (self.type in b'LKxXg' and self.size > MAX_TAR_HEADER):
            raise CaptureError(f'the archive is damaged: a header has a length of {self.size} bytes')
        return super()._proc_member(archive)  # type: ignore[misc]


def tar_members(region: Region) -> Iterator[tuple[str, Member | None]]:
    try:
        with tarfile.open(fileobj=region.open(), mode='r:', tarinfo=CheckedHeader) as archive:
            for entry in archive:
                if entry.issparse():
                    yield entry.name, Member(entry.size, refuse_sparse)
                elif entry.isfile():
                    size = min(entry.size, region.size - entry.offset_data)
                    yield entry.name, Member(size, Region(region.read_at, entry.offset_data, size).open)
                else:
                    yield entry.name, None
            names = {os.path.basename(entry.name) for entry in archive if entry.isfile()}
            for link in filter(tarfile.TarInfo.issym, archive):
                if file_names.is_capture_name(link.name) and os.path.basename(link.linkname) not in names:
                    raise CaptureError(f'{label(link.name)} is only a link; create the archive with tar -h')
    except (tarfile.TarError, ValueError, RecursionError) as error:
        raise CaptureError(CUT_SHORT if 'end of data' in str(error) else f'the archive is damaged: {error}') from error


def refuse_sparse() -> IO[bytes]:
    raise CaptureError('the file is stored as a sparse file; unpack the archive first')


def open_zip_member(archive: zipfile.ZipFile, entry: zipfile.ZipInfo) -> IO[bytes]:
    if entry.flag_bits & 1:
        raise CaptureError('the file is encrypted; unpack the archive first')
    try:
        return archive.open(entry)
    except NotImplementedError as error:
        raise CaptureError('the file has an unusual compression; unpack the archive first') from error
    except ZIP_ERRORS as error:
        raise CaptureError(f'the archive is damaged: {error}') from error


def zip_members(region: Region) -> Iterator[tuple[str, Member | None]]:
    try:
        archive = zipfile.ZipFile(region.open())
    except ZIP_ERRORS as error:
        raise CaptureError('the zip archive is damaged or cut short: its directory cannot be read') from error
    for entry in archive.infolist():
        member = Member(entry.file_size, functools.partial(open_zip_member, archive, entry))
        yield entry.filename, None if entry.filename.endswith('/') else member


def label(name: str) -> str:
    """Return a member's name without what a terminal, a path or a URL would give a meaning."""
    steps = [step for step in name.replace('\\', '/').split('/') if step not in ('', '.', '..')]
    text = file_names.printable('/'.join(steps)).replace('?', '_').replace('::', '__')
    return text.encode()[-MAX_NAME_BYTES:].decode(errors='ignore').lstrip('/') or '_'


def is_native(member: Member) -> bool:
    return file_kinds.is_native(file_names.head_of('', lambda _: member.open()) or b'')


class Archive:
    """The captures in an archive. The constructor raises nothing: `faults` says why some may be missing."""

    def __init__(self, stream: Stream, spool: Spool, region: Region | None = None, depth: int = 1) -> None:
        """`stream` is the decompressed archive. `region` has the same bytes, if they can be read in place."""
        self.members: dict[str, Member] = {}
        self.faults: list[str] = []
        found: dict[str, Member] = {}
        try:
            region = region or spool.add(self._readable_part(stream))
            read = zip_members if file_kinds.is_zip(region.read_at(0, 4)) else tar_members
            for count, (name, member) in enumerate(read(region), 1):
                if count > MAX_MEMBERS:
                    raise CaptureError(f'only the first {MAX_MEMBERS} files of the archive were read')
                if member:  # otherwise it is a folder, a link or a device
                    found[label(f'{count}/{name}' if label(name) in found else name)] = member
        except (CaptureError, OSError) as error:
            self.faults = self.faults or [reason(error)]
        names = file_names.select(found, lambda name: found[name].open())
        for name in names or [name for name in found if is_native(found[name])]:
            self._add(name, found[name], spool, depth)
        self.emptiness = f'the archive has no .pcap or .pcapng file; {file_names.holdings(found)}'

    def _readable_part(self, stream: Stream) -> Iterator[bytes]:
        try:
            yield from stream.rest()
        except CaptureError as error:
            self.faults.append(CUT_SHORT if str(error) == TRUNCATED else str(error))

    def _add(self, name: str, member: Member, spool: Spool, depth: int) -> None:
        inner = None
        if file_names.is_archive_name(name):
            if depth == MAX_DEPTH:
                self.faults.append(f'{name}: archives are only opened {MAX_DEPTH} levels deep')
                return
            with contextlib.suppress(CaptureError, OSError), member.open() as file:  # reading the member reports it
                stream, head = file_kinds.content(Stream(chunks_of(file)))
                inner = Archive(stream, spool, depth=depth + 1) if file_kinds.is_archive(head) else None
        if inner:
            self.members |= {name + SEPARATOR + path: one for path, one in inner.members.items()}
            self.faults += [f'{name}: {fault}' for fault in inner.faults]
        else:
            self.members[name] = member


def open_archive(file: IO[bytes], spool: Spool, region: Region | None = None) -> Archive | None:
    """Return the archive in a file that was just opened, if it is one. `region` has the same bytes as the file."""
    source = Stream(chunks_of(file))
    try:
        stream, head = file_kinds.content(source)
    except CaptureError:
        return None
    return Archive(stream, spool, region if stream is source else None) if file_kinds.is_archive(head) else None
