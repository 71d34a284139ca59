"""Tells from a program's file why the preloaded library cannot record it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import mmap
import os
import stat
import struct

ELF_32, ELF_64 = b'\x7fELF\x01', b'\x7fELF\x02'
HEADER, SEGMENT, SECTION = struct.Struct('=32x2Q6x5H'), struct.Struct('=I4xQ16xQ'), struct.Struct('=24x2Q')
INTERPRETER = 3  # the type of a segment
REMOTE_STARTERS = {'docker', 'docker-compose', 'podman', 'nerdctl', 'kubectl', 'ssh', 'systemctl', 'systemd-run'}
USER_SWITCHERS = {'sudo', 'su', 'doas', 'runuser', 'setpriv', 'gosu', 'su-exec'}


def elf_obstacle(image: mmap.mmap) -> str:
    segments, sections, segment_size, segment_count, section_size, _, names = HEADER.unpack_from(image)
    start, size = SECTION.unpack_from(image, sections + names * section_size) if sections else (0, 0)
    is_go = image.find(b'.go.buildinfo\0', start, start + size) >= 0
    headers = (SEGMENT.unpack_from(image, segments + index * segment_size) for index in range(segment_count))
    loader = next((image[offset : offset + length] for kind, offset, length in headers if kind == INTERPRETER), b'')
    if is_go and image.find(b'_Cfunc_rd_kafka_') < 0:  # confluent-kafka-go leaves its sockets to librdkafka
        return "is a Go program, and Go's network code bypasses the C library"
    if not loader:
        return 'is linked statically, and so loads no library'
    return 'uses musl, which cannot load the library that records' if b'musl' in loader else ''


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
    """Return the rest of a sentence that begins with the program's name, or nothing."""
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
