"""Decides which files of a folder or an archive are captures, for all commands.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import io
import os
import re
from collections.abc import Callable, Iterable
from typing import IO

from . import file_kinds
from .streams import CaptureError, Stream, chunks_of

Opener = Callable[[str], contextlib.AbstractContextManager[IO[bytes]]]

SUFFIXES = ['gz', 'bz2', 'xz', 'zst', 'zstd', 'lz4']
COMPRESSED = re.compile(rf'\.({"|".join(SUFFIXES)})$', re.IGNORECASE)
ARCHIVE = re.compile(r'\.(zip|tar|tgz|tbz2?|txz|tzst)$', re.IGNORECASE)
CAPTURE = re.compile(r'\.p?cap(ng)?[-_.\d]*$', re.IGNORECASE)  # tcpdump -C and logrotate append numbers
# Other names that tcpdump -w is given: without an extension, or ending in a time. The content decides for these.
OTHER_NAME = re.compile(r'[^.]+|[^.].*(\d|\.(dump|dmp|tcpdump))|[^.].*\.p?cap(ng)?[-_]\d[^.]*')
# What people and programs keep next to a capture, under its name
COMPANION = re.compile(r'\.(bak|orig|old|te?mp|part|swp|idx|sig|png|jpe?g|pdf|xlsx|parquet)$', re.IGNORECASE)
MAX_LISTED = 5
PASSED_OVER = 'skipped, because it is not named like a capture; give it the extension .pcap to have it read'


def uncompressed(path: str) -> str:
    return COMPRESSED.sub('', path)


def base_name(path: str) -> str:
    return uncompressed(os.path.basename(path))


def is_archive_name(path: str) -> bool:
    return bool(ARCHIVE.search(base_name(path))) and not base_name(path).startswith('.')


def is_capture_name(path: str) -> bool:
    """macOS keeps the attributes of NAME in ._NAME."""
    return bool(CAPTURE.search(base_name(path))) and not base_name(path).startswith('._')


def is_optional(path: str) -> bool:
    """Return whether a file in a folder is an archive that may well hold other things than captures."""
    return is_archive_name(path) and not is_capture_name(ARCHIVE.sub('', base_name(path)))


def ring_of(path: str) -> tuple[str, str]:
    return os.path.dirname(path), re.sub(r'\d+', '', base_name(path))


def extras(paths: Iterable[str]) -> set[str]:
    """Return those of the selected files that get only a warning if they cannot be read.

    They are NAME.gpg and the like beside NAME, and the archives that are not named like a capture.
    """
    names = {path: uncompressed(path) for path in paths}
    present = set(names.values())
    rings = {ring_of(name) for name in present if not is_archive_name(name)}
    found = set()
    for path, name in names.items():
        stem, suffix = os.path.splitext(name)
        is_beside = re.search('[A-Za-z]', suffix) and ARCHIVE.sub('', uncompressed(stem)) in present
        is_other = any(
            is_optional(one) and ring_of(ARCHIVE.sub('', uncompressed(one))) not in rings for one in (name, stem)
        )
        if (is_beside or is_other) and not is_capture_name(name):
            found.add(path)
    return found


def extra_members(names: Iterable[str], is_archive_extra: bool) -> set[str]:
    """Return the extras among the members of an archive. If the archive is an extra itself, all of them are."""
    return set(names) if is_archive_extra else extras(names)


def open_regular(path: str) -> IO[bytes]:
    """Looking into a named pipe would consume it, or wait forever."""
    return open(path, 'rb') if os.path.isfile(path) else io.BytesIO()


def head_of(path: str, opener: Opener) -> bytes | None:
    """Return the first bytes of the decompressed file, or None if it cannot be read."""
    try:
        with opener(path) as file:
            return file_kinds.content(Stream(chunks_of(file)))[1]
    except (OSError, CaptureError):
        return None


def select(paths: Iterable[str], opener: Opener | None) -> list[str]:
    """Return the captures, the archives, and the files that look like part of a ring buffer but may be unreadable.

    Without `opener`, only the names decide.
    """
    paths = list(paths)
    chosen = {path for path in paths if is_capture_name(path) or is_archive_name(path)}
    if opener:
        others = [path for path in paths if path not in chosen and not base_name(path).startswith('.')]
        unnamed = [path for path in others if OTHER_NAME.fullmatch(base_name(path))]
        chosen.update(path for path in unnamed if file_kinds.is_native(head_of(path, opener) or b''))
        rings = set(map(ring_of, chosen))
        for path in others:
            stem = os.path.splitext(path)[0]  # without the suffix of an unknown compression
            is_in_ring = ring_of(path) in rings or ring_of(stem) in rings or is_capture_name(stem)
            if is_in_ring and path not in chosen and not COMPANION.search(base_name(path)):
                head = head_of(path, opener)
                if head is None or file_kinds.as_text(head) is None:
                    chosen.add(path)
    return [path for path in paths if path in chosen]


def passed_over(paths: Iterable[str], selected: Iterable[str], opener: Opener) -> list[str]:
    """Return the captures that their names have kept from being selected. Hidden files are those of other programs."""
    others = sorted(path for path in set(paths).difference(selected) if not base_name(path).startswith('.'))
    return [path for path in others if file_kinds.is_native(head_of(path, opener) or b'')]


def listing(names: list[str]) -> str:
    rest = f' and {len(names) - MAX_LISTED} more' if len(names) > MAX_LISTED else ''
    return ', '.join(names[:MAX_LISTED]) + rest


def printable(name: str) -> str:
    return ''.join(character if character.isprintable() else '_' for character in name)


def holdings(files: Iterable[str], folders: Iterable[str] = ()) -> str:
    """Say what a folder or an archive without captures does hold."""
    by_suffix = collections.defaultdict(list)
    for name in sorted(map(os.path.basename, files)):
        by_suffix[os.path.splitext(name)[1]].append(name)
    names = [f'{name}/' for name in sorted(folders)]
    for suffix, group in by_suffix.items():
        names += [f'{len(group)} {suffix} files'] if suffix and len(group) > 2 else group
    return f'it holds {printable(listing(names))}' if names else 'it is empty'
