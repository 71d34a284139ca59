"""Tells from a program's file why the preloaded library cannot record it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import mmap
import os
import stat
import struct
from typing import NamedTuple

ELF_32 = b'\x7fELF\x01'
ELF_64 = b'\x7fELF\x02'
HEADER = struct.Struct('=32x2Q6x5H')  # the members of ElfHeader
SEGMENT = struct.Struct('=I4xQ16xQ')  # the type, offset and size in a program header
SECTION = struct.Struct('=24x2Q')  # the offset and size in a section header
INTERPRETER = 3  # the type of a segment
REMOTE_STARTERS = {'docker', 'docker-compose', 'podman', 'nerdctl', 'kubectl', 'ssh', 'systemctl', 'systemd-run'}
USER_SWITCHERS = {'sudo', 'su', 'doas', 'runuser', 'setpriv', 'gosu', 'su-exec'}


class ElfHeader(NamedTuple):
    """Where a 64-bit ELF file has its tables of segments and sections."""

    segments_offset: int
    sections_offset: int  # 0 if it has no sections
    segment_entry_size: int
    segment_count: int
    section_entry_size: int
    section_count: int
    names_index: int  # of the section that holds the names of all sections


def has_section(image: mmap.mmap, header: ElfHeader, name: bytes) -> bool:
    if not header.sections_offset:
        return False
    start, size = SECTION.unpack_from(image, header.sections_offset + header.names_index * header.section_entry_size)
    return image.find(name + b'\0', start, start + size) >= 0


def loader_of(image: mmap.mmap, header: ElfHeader) -> bytes:
    """Return the path of the dynamic loader, which is empty for a static program."""
    for index in range(header.segment_count):
        kind, start, size = SEGMENT.unpack_from(image, header.segments_offset + index * header.segment_entry_size)
        if kind == INTERPRETER:
            return image[start : start + size]
    return b''


def elf_obstacle(image: mmap.mmap) -> str:
    header = ElfHeader(*HEADER.unpack_from(image))
    is_go = has_section(image, header, b'.go.buildinfo')
    loader = loader_of(image, header)
    if is_go and image.find(b'_Cfunc_rd_kafka_') < 0:  # confluent-kafka-go leaves its sockets to librdkafka
        return "is a Go program, and Go's network code bypasses the C library"
    if not loader:
        return 'is linked statically, and so loads no library'
    if b'musl' in loader:
        return 'uses musl, which cannot load the library that records'
    return ''


def privilege_obstacle(path: str) -> str:
    status = os.stat(path)
    if os.statvfs(path).f_flag & os.ST_NOSUID:
        return ''
    if status.st_mode & stat.S_ISUID and status.st_uid != os.getuid():
        return 'is set-user-ID, and so ignores LD_PRELOAD'
    if status.st_mode & stat.S_ISGID and status.st_gid != os.getgid():
        return 'is set-group-ID, and so ignores LD_PRELOAD'
    if os.getuid() != 0 and 'security.capability' in os.listxattr(path):
        return 'has file capabilities, and so ignores LD_PRELOAD'
    return ''


def obstacle_of(path: str) -> str:
    """Return why a program cannot be recorded, in words that follow its name, or an empty string."""
    if os.path.basename(path) in REMOTE_STARTERS:
        return 'was run, and what it starts in a container, as a service or on another host is not recorded'
    if os.path.basename(path) in USER_SWITCHERS:
        return 'was run, and processes of another user are not recorded'
    with (
        contextlib.suppress(OSError, ValueError, OverflowError, struct.error),
        open(path, 'rb') as file,
        mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as image,
    ):
        if image[: len(ELF_32)] == ELF_32:
            return 'is a 32-bit program'
        if image[: len(ELF_64)] == ELF_64:
            return elf_obstacle(image) or privilege_obstacle(path)
    return ''
