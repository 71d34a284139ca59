"""Finds captures: files, folders and globs, wherever fsspec reads.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import contextlib
import dataclasses
import hashlib
import os
import re
import zlib

import fsspec

from . import ring_names
from .ring_names import COMPRESSED

ENDING = re.compile(r'\.(pcap|pcapng|cap)\d*$', re.I)     # tcpdump -C appends numbers
# Other names that tcpdump -w is given: without an extension, or ending in a time. The content decides for these.
OTHER_NAME = re.compile(r'[^.]+|[^.].*(\d|\.(dump|dmp|tcpdump))')
MAGIC = {bytes.fromhex(magic) for magic in ('a1b2c3d4', 'd4c3b2a1', 'a1b23c4d', '4d3cb2a1', '0a0d0d0a')}
OPEN = '_open'                          # a folder in each dataset: it has parts of captures


def visible(name):
    """What reads a dataset skips files whose names begin with _ or a dot: those get a letter in front."""
    return 'x' + name if name.startswith(('_', '.')) else name


class Unusable(Exception):
    """What the user asked for can't be done. The text is for the user."""


class Fatal(Unusable):
    """No capture is to blame, and others would fare no better."""


@contextlib.contextmanager
def looking_at(url):
    """Says where it is that something fails."""
    try:
        yield
    except Exception as error:              # each kind of storage has its own
        raise Unusable('%s: %s' % (url, getattr(error, 'strerror', None) or error)) from error


@contextlib.contextmanager
def reading():
    """An OSError in here is one of a capture."""
    try:
        yield
    except OSError as error:
        raise Unusable(error.strerror or str(error)) from error


@dataclasses.dataclass(frozen=True)
class Capture:
    """
    A capture file. `version` changes if the file does; of a local one, it is the time of that. `identity` is the
    path without links, and before it was compressed: it is the same for what is the same capture. `ring` is the
    name pattern of its ring buffer, or None: see with_rings().
    """
    path: str
    size: int
    version: str
    identity: str = dataclasses.field(compare=False)
    ring: str | None = dataclasses.field(default=None, compare=False)

    @property
    def key(self):
        """A name for what is made of it, which no other capture has."""
        name = re.sub(r'[^\w.-]', '_', os.path.basename(self.identity))
        return '%s-%s' % (visible(name), hashlib.sha256(os.fsencode(self.identity)).hexdigest()[:12])

    @property
    def has_text_path(self):
        """Is the path UTF-8? Others can't be in a dataset."""
        return not re.search('[\ud800-\udfff]', self.path)

    @property
    def number(self):
        """Its number in the ring buffer. They begin anew at some time, and the time in the name is the local one."""
        return ring_names.number(self.path)


def locate(url):
    """The fsspec file system of a URL, and the path there. What has no :// is a local path, whatever else is in it."""
    if '://' in url:
        return fsspec.core.url_to_fs(url)
    return fsspec.filesystem('file'), os.path.abspath(url)


def is_local(filesystem):
    return 'file' in filesystem.protocol


def at(filesystem, path):
    """The capture at a path of an fsspec file system."""
    info = filesystem.info(path)
    changed = info.get('mtime') or info.get('ETag') or info.get('LastModified') or ''
    url = filesystem.unstrip_protocol(path).removeprefix('file://')
    identity = COMPRESSED.sub('', os.path.realpath(url) if is_local(filesystem) else url)
    return Capture(url, info['size'], str(changed), identity,
                   ring_names.pattern(url) if ring_names.is_rotated(url) else None)


def unchanged(origin: dict) -> Capture | None:
    """Return the capture that a Parquet file was made from, unless it has changed or is gone."""
    try:
        capture = at(*locate(origin['path']))
    except OSError:
        return None
    return capture if (capture.size, capture.version) == (origin['size'], origin['version']) else None


def in_ring(capture: Capture) -> Capture:
    return dataclasses.replace(capture, ring=ring_names.pattern(capture.path))


def with_rings(found: list[Capture], origins: list[dict]) -> list[Capture]:
    """
    Mark the captures that share their name pattern with another, such as the first file of tcpdump -C. If such a file
    was scanned on its own before, it is added, to be scanned again.
    """
    paths = {ring_names.uncompressed(one.path) for one in found}
    earlier = {ring_names.uncompressed(one['path']): one for one in origins if 'size' in one}
    counts = collections.Counter(map(ring_names.pattern, paths | earlier.keys()))
    rings = {one.get('ring') for one in origins} | {pattern for pattern, count in counts.items() if count > 1}
    rings &= set(map(ring_names.pattern, paths))
    added = [unchanged(one) for path, one in earlier.items()
             if path not in paths and not was_in_ring(one) and ring_names.pattern(path) in rings]
    return [in_ring(one) if ring_names.pattern(one.path) in rings else one for one in found + added if one]


def was_in_ring(origin: dict) -> bool:
    """Return whether a capture was scanned as part of a ring buffer. Format 1 knew only those of dumpcap."""
    return bool(origin.get('ring')) or ring_names.is_dumpcap(origin['path'])


def is_capture(filesystem: fsspec.AbstractFileSystem, path: str) -> bool:
    """Return whether a file that was found in a folder is a capture."""
    name = ring_names.uncompressed(os.path.basename(path))
    if ENDING.search(name):
        return True
    if not (is_local(filesystem) and OTHER_NAME.fullmatch(name) and os.path.isfile(path)):
        return False
    try:
        with filesystem.open(path, 'rb', compression='gzip' if path.endswith('.gz') else None) as file:
            return file.read(4) in MAGIC
    except (OSError, EOFError, zlib.error):
        return False


def in_folder(filesystem, path):
    """The paths of the captures in a folder, and of the folders there that can't be read."""
    closed = []
    if is_local(filesystem):
        found = [os.path.join(folder, name) for folder, _, names in
                 os.walk(path, onerror=lambda error: closed.append(error.filename)) for name in names]
    else:
        found = filesystem.find(path)
    return [one for one in found if is_capture(filesystem, one)] + closed


def named_by(argument):
    """The captures that a file, a folder or a glob stands for."""
    filesystem, path = locate(argument)
    is_folder = filesystem.isdir(path)
    if is_local(filesystem):                # the same path, whatever links lead there
        folder, name = os.path.split(path)
        path = os.path.realpath(path) if is_folder else os.path.join(os.path.realpath(folder), name)
    if is_folder:
        paths = in_folder(filesystem, path)
    else:
        try:
            return [at(filesystem, path)]
        except FileNotFoundError:
            paths = [one for one in filesystem.glob(path) if filesystem.isfile(one)]
    found = []
    for one in paths:
        if one.endswith('.parquet') or one.split('/')[-2:-1] == [OPEN]:
            continue                                        # a dataset is among the captures
        with contextlib.suppress(FileNotFoundError):        # a link to nothing, or a ring buffer went on
            found.append(at(filesystem, one))
    return found


def find(arguments):
    """
    All captures that the arguments name, in the order of their paths. Each is there once: of a capture, links to it and
    compressed copies, the capture.
    """
    named = []
    for argument in arguments:
        with looking_at(argument):
            captures = named_by(argument)
        if not captures:
            raise Unusable('%s: no capture is there' % argument)
        named += captures
    found = {}
    for one in sorted(named, key=lambda one: (one.path != one.identity, os.path.islink(one.path), one.path)):
        found.setdefault(one.identity, one)
    return sorted(found.values(), key=lambda one: one.path)
