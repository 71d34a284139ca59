"""Finds what has kept traffic or keys from being recorded. recorder/files.h describes the notes that it reads.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import errno
import os
import re
import socket
from collections.abc import Iterator

from kafkashark.base import system

from .executables import obstacle_of

STARTS, STARTS_CLEARED, LOADS_IO_URING, LOADS_INTO_PHP, JVM_LACKS_MODULE, JVM_HAS_OPTION = 'SCUPMO'
NOTE = re.compile('(.)(.*?)\0(.*?)\0(.*?)\0', re.DOTALL)
LOADER_TOOLS = re.compile(r'ldconfig(\.real)?|ld[-.].*')  # these are static, and programs run them to find libraries
SO_COOKIE, COOKIE_SIZE = 57, 8


def lacks_cookies() -> bool:
    try:
        with socket.socket() as trial:
            trial.getsockopt(socket.SOL_SOCKET, SO_COOKIE, COOKIE_SIZE)
    except OSError as error:
        return error.errno in (errno.ENOPROTOOPT, errno.EOPNOTSUPP)
    return False


def find_program(name: str, folder: str, search_path: str) -> str | None:
    entries = [''] if '/' in name else (search_path or os.defpath).split(':')
    paths = (os.path.join(folder, entry, name) for entry in entries)
    return next((path for path in paths if os.path.isfile(path) and os.access(path, os.X_OK)), None)


class Obstacles:
    def __init__(self, command: str, search_path: str, notes: bytes) -> None:
        self._notes = dict.fromkeys([(STARTS, command, '', search_path), *NOTE.findall(os.fsdecode(notes))])

    def to_traffic(self) -> Iterator[str]:
        if lacks_cookies():
            yield 'This kernel or sandbox lacks the socket option SO_COOKIE, without which nothing can be recorded'
        for kind, name, *place in self._notes:
            if kind == LOADS_IO_URING:
                yield f'{name} was loaded, and traffic through io_uring bypasses the C library'
            elif kind == LOADS_INTO_PHP:
                yield (
                    'PHP loaded librdkafka, probably with RTLD_DEEPBIND, which hides its calls. '
                    f'Set LD_PRELOAD={system.quote(name)} and run again'
                )
            elif kind in (STARTS, STARTS_CLEARED) and (path := find_program(name, *place)):
                if LOADER_TOOLS.fullmatch(os.path.basename(path)):
                    continue
                if obstacle := obstacle_of(path):
                    yield f'{name} {obstacle}'
                elif kind == STARTS_CLEARED:
                    yield f'{name} did not inherit LD_PRELOAD or KAFKASHARK_RECORDING. Pass on the whole environment'

    def to_keys(self) -> Iterator[str]:
        for kind, name, *_ in self._notes:
            if kind == JVM_LACKS_MODULE:
                yield f'The JVM {name} got no agent, because it lacks the module java.instrument'
            elif kind == JVM_HAS_OPTION:
                yield (
                    f'A JVM got no agent, because with {name} it might not have started. '
                    'Set KAFKASHARK_FORCE_JAVA_AGENT=1 to try it'
                )
