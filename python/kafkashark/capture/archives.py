"""Finds the captures in zip and tar archives.

Members are read in place. A Spool takes a zip archive that cannot be read in place, and those members of such a tar
archive that may be captures. A member's name is only ever shown; no file is created or opened under it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import copy
import functools
import io
import lzma
import os
import stat
import struct
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from typing import IO, Any, NamedTuple

from . import compression, file_kinds, file_names
from .streams import TRUNCATED, CaptureError, Region, Spool, Stream, TooLargeError, chunks_of, forward_region, reason

SEPARATOR = '!/'  # between the names of an archive and its member, as in Java's URLs
MAX_DEPTH = 2
MAX_MEMBERS = 100_000
MAX_NAME_BYTES = 180
MAX_PATH_BYTES = 1024
MAX_TAR_HEADER = 1 << 20
PREVIEW_SIZE = 1 << 20  # bzip2 gives nothing before the end of its first block
CUT_SHORT = 'the archive is cut short, so files may be missing'
ZIP_ERRORS = (zipfile.BadZipFile, NotImplementedError, ValueError, OverflowError, struct.error)
ZIP_UNBOUNDED = (zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA, 93)  # the last is Zstandard


class Member(NamedTuple):
    size: int
    open: Callable[[], IO[bytes]]


class CheckedHeader(tarfile.TarInfo):
    """tarfile takes a missing or damaged header for the end of the archive, and reads a long name of any size."""

    @classmethod
    def fromtarfile(cls, archive: tarfile.TarFile) -> Any:
        follows_end = vars(archive).pop('has_end_marker', False)
        try:
            return super().fromtarfile(archive)
        except tarfile.HeaderError as error:
            if str(error) == 'end of file header' or (follows_end and str(error).startswith(('empty', 'truncated'))):
                vars(archive)['has_end_marker'] = True
                raise
            raise CaptureError(f'the archive is damaged or cut short ({error}), so files may be missing') from error

    def _proc_member(self, archive: tarfile.TarFile) -> Any:
        if self.size < 0 or (self.type in b'LKxXg' and self.size > MAX_TAR_HEADER):
            raise CaptureError(f'the archive is damaged: a header has a length of {self.size} bytes')
        return super()._proc_member(archive)  # type: ignore[misc]


def check_links(links: dict[str, str], files: Iterable[str], advice: str) -> None:
    """Raise CaptureError for the links that are named like captures, unless the archive has their targets."""
    names = set(map(os.path.basename, files))
    missing = [link for link, target in links.items() if os.path.basename(target) not in names]
    if faults := [f'{label(link)} is only a link' for link in missing if file_names.is_capture_name(link)]:
        raise CaptureError(f'{file_names.listing(faults)}; create the archive {advice}')


def tar_members(region: Region) -> Iterator[tuple[str, Member | None]]:
    """Only reads forward, and also through archives that were concatenated."""
    file = Region(region.read_at, 0, region.size)  # a buffer would read ahead into the members
    try:
        with tarfile.open(fileobj=file, mode='r:', tarinfo=CheckedHeader, ignore_zeros=True) as archive:
            for entry in archive:
                if entry.issparse():
                    yield entry.name, Member(entry.size, refuse_sparse)
                elif entry.isfile():
                    size = min(entry.size, region.size - entry.offset_data)
                    yield entry.name, Member(size, Region(region.read_at, entry.offset_data, size).open)
                else:
                    yield entry.name, None
            links = {entry.name: entry.linkname for entry in archive if entry.issym()}
            check_links(links, (entry.name for entry in archive if entry.isfile() or entry.islnk()), 'with tar -h')
    except (tarfile.TarError, ValueError, RecursionError) as error:
        raise CaptureError(CUT_SHORT if 'end of data' in str(error) else f'the archive is damaged: {error}') from error


def refuse_sparse() -> IO[bytes]:
    raise CaptureError('the file is stored as a sparse file; unpack the archive first')


def read_zip_lzma(source: Stream, entry: zipfile.ZipInfo) -> Iterator[bytes]:
    """Give the member the header of an .lzma file: the properties, and the size unless there is an end marker."""
    properties = b''.join(compression.pieces(source, 9))[4:]
    source.put_back(properties + (b'\xff' * 8 if entry.flag_bits & 2 else struct.pack('<Q', entry.file_size)))
    yield from compression.read_with(lzma.LZMADecompressor(lzma.FORMAT_ALONE), source)


def read_zip_member(file: IO[bytes], entry: zipfile.ZipInfo) -> Iterator[bytes]:
    """Decompress in pieces. zipfile does that only for Deflate, and expands each read of the other methods whole."""
    source, size, checksum = Stream(chunks_of(file)), 0, 0
    is_lzma = entry.compress_type == zipfile.ZIP_LZMA
    try:
        for chunk in read_zip_lzma(source, entry) if is_lzma else compression.read_frames(source):
            size, checksum = size + len(chunk), zlib.crc32(chunk, checksum)
            if size >= entry.file_size and (size, checksum) != (entry.file_size, entry.CRC):
                raise CaptureError('the archive is damaged: the file has a wrong checksum')
            yield chunk
    except CaptureError as error:
        if str(error) != TRUNCATED:
            raise
    if size < entry.file_size:
        raise CaptureError('the archive is damaged: a member is cut short')


def open_zip_member(archive: zipfile.ZipFile, entry: zipfile.ZipInfo) -> IO[bytes]:
    if entry.flag_bits & 1:
        raise CaptureError('the file is encrypted; unpack the archive first')
    try:
        if entry.compress_type not in ZIP_UNBOUNDED:
            return archive.open(entry)
        raw = copy.copy(entry)
        raw.compress_type, raw.file_size = zipfile.ZIP_STORED, entry.compress_size
        del raw.CRC  # it is that of the decompressed bytes
        return forward_region(Stream(read_zip_member(archive.open(raw), entry)), entry.file_size).open()
    except NotImplementedError as error:
        raise CaptureError('the file has an unusual compression; unpack the archive first') from error
    except ZIP_ERRORS as error:
        raise CaptureError(f'the archive is damaged: {error}') from error


def zip_members(region: Region) -> Iterator[tuple[str, Member | None]]:
    try:
        archive = zipfile.ZipFile(region.open())
    except ZIP_ERRORS as error:
        fault = 'split into several files' if region.read_at(0, 4) == b'PK\x07\x08' else 'damaged or cut short'
        raise CaptureError(f'the zip archive is {fault}: its directory cannot be read') from error
    links = {}
    for entry in archive.infolist():
        member = Member(entry.file_size, functools.partial(open_zip_member, archive, entry))
        if stat.S_ISLNK(entry.external_attr >> 16):
            links[entry.filename] = head_of(member).decode(errors='replace')
        yield entry.filename, None if entry.filename.endswith('/') or entry.filename in links else member
    check_links(links, set(archive.namelist()) - links.keys(), 'without zip -y')


def label(name: str, limit: int = MAX_NAME_BYTES) -> str:
    """Return the end of a member's name, without what a terminal, a path or a URL would give a meaning."""
    steps = [step for step in name.replace('\\', '/').split('/') if step not in ('', '.', '..')]
    text = file_names.printable('/'.join(steps)).replace('?', '_').replace('::', '__')
    data = b'/'.join(step[-MAX_NAME_BYTES:] for step in text.encode().split(b'/'))
    return data[-limit:].decode(errors='ignore').lstrip('/') or '_'


def labeled(entries: list[tuple[int, str, Member]]) -> dict[str, Member]:
    """Name the numbered members of an archive. Datasets store these names, so the rules must not change.

    A repeated label gets the member's number in front. If that is cut off again, the last member has the label, and
    the earlier ones have their whole paths.
    """
    owners: dict[str, int] = {}
    for number, name, _ in entries:
        owners[label(f'{number}/{name}' if label(name) in owners else name)] = number
    labels = {number: text for text, number in owners.items()}
    found = {}
    for number, name, member in entries:
        text = labels.get(number) or label(name, MAX_PATH_BYTES)
        while owners.setdefault(text, number) != number:
            text = f'{number}/{text}'
        found[text] = member
    return found


def head_of(member: Member) -> bytes:
    return file_names.head_of('', lambda _: member.open()) or b''


def is_native(member: Member) -> bool:
    return file_kinds.is_native(head_of(member))


def open_head(head: bytes) -> IO[bytes]:
    """Open a member that was not stored. Its first bytes are enough to tell what it is."""

    def chunks() -> Iterator[bytes]:
        yield head
        raise CaptureError(file_kinds.refusal(head) or f'{file_kinds.NO_CAPTURE} in the format pcap or pcapng')

    return forward_region(Stream(chunks())).open()


def stored(name: str, member: Member, spool: Spool) -> Member:
    """Keep a member of a tar archive that is read only once: whole if it may be a capture, and otherwise its head."""
    if member.open is refuse_sparse:
        return member
    stream = Stream(chunks_of(member.open()))
    if not (file_names.is_capture_name(name) or file_names.is_archive_name(name)):
        head = file_names.head_of(name, lambda _: io.BytesIO(stream.head(PREVIEW_SIZE)))
        if head != b'' and not file_kinds.is_native(head or b''):
            return Member(member.size, functools.partial(open_head, (head or b'')[: file_kinds.HEAD_SIZE]))
    region = spool.add(stream.rest(), member.size)
    return Member(region.size, region.open)


class Archive:
    """The captures in an archive. The constructor raises nothing: `faults` says why some may be missing."""

    def __init__(self, stream: Stream, spool: Spool, region: Region | None = None, depth: int = 1) -> None:
        """`stream` is the decompressed archive. `region` has the same bytes, if they can be read in place."""
        self.members: dict[str, Member] = {}
        self.faults: list[str] = []
        entries: list[tuple[int, str, Member]] = []
        refusals = []
        try:
            source = Stream(self._readable_part(stream))
            if file_kinds.is_zip(source.head(file_kinds.HEAD_SIZE)):
                region = region or spool.add(source.rest())
                members = zip_members(region)
            else:
                members = tar_members(region or forward_region(source))
            for count, (name, member) in enumerate(members, 1):
                if count > MAX_MEMBERS:
                    raise CaptureError(f'only the first {MAX_MEMBERS} files of the archive were read')
                try:
                    if member:  # otherwise it is a folder, a link or a device
                        entries.append((count, name, member if region else stored(label(name), member, spool)))
                except TooLargeError as error:
                    refusals.append(f'{label(name)}: {error}')
        except (CaptureError, OSError) as error:
            self.faults = self.faults or [reason(error)]
        self.faults += refusals
        found = labeled(entries)
        names = file_names.select(found, lambda name: found[name].open())
        self.passed_over = file_names.passed_over(found, names, lambda name: found[name].open()) if names else []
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
            self.passed_over += [name + SEPARATOR + path for path in inner.passed_over]
            if not (inner.members or inner.faults or file_names.is_optional(name)):
                self.faults.append(f'{name}: {inner.emptiness}')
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
