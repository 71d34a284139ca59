"""Reads the lines of strace. A call says which connection its bytes are of, in which direction, and how many there are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Iterator

from .dumps import Dump
from .strings import Quoted

NOTATION = 'strace'
CALL = re.compile(r'(?a)(?:\[pid +(\d+)\] |(\d+) +)?(?:[\d:.]+ +)?(?:([a-z_\d]+)\((\d*)|<\.\.\. ([a-z_\d]+) resumed>)')
DIRECTIONS = dict.fromkeys(('send', 'sendto', 'sendmsg', 'write', 'writev'), 'sent')
DIRECTIONS |= dict.fromkeys(('recv', 'recvfrom', 'recvmsg', 'read', 'readv'), 'received')
ENDING = re.compile(r'(?a)(?:\) += (-?\d{1,10}|\?)(?: [^"]*)?| <unfinished \.\.\.>) *$')
QUOTE, IN_VECTOR = re.compile('(?=")'), re.compile(r'(?:iov_base=|\{)(?=")')
CUT = re.compile(r'(?a)\.\.\., (?:iov_len=)?(\d{1,10})')


def buffers_in(text: str, start: int, end: int, is_vector: bool) -> Iterator[tuple[Quoted, int]]:
    """Yield each buffer with its length if strace has cut it, and otherwise with 0."""
    while opener := (IN_VECTOR if is_vector else QUOTE).search(text, start, end):
        string = Quoted(text, opener.end())
        length = CUT.match(text, start := string.end)
        yield string, int(length[1]) if length else 0
        if not is_vector:  # an address may follow
            return


class Calls:
    def __init__(self) -> None:
        self.dumps: list[Dump] = []
        self._uses: collections.Counter[str] = collections.Counter()  # how often a descriptor was closed or connected
        self._unfinished: dict[str, tuple[str, list[Dump]]] = {}  # by process: the descriptor, and what it sends

    def add(self, text: str, start: int, end: int) -> bool:
        """Return whether the line is one of strace."""
        call = CALL.match(text, start, end)
        ending = call and ENDING.search(text, max(call.end() - 1, end - 200), end)
        if not call or not ending:
            return False
        process, name = call[1] or call[2] or '', call[3] or call[5]
        descriptor, dumps = self._unfinished.pop(process, ('', [])) if call[5] else (call[4], [])
        if name in ('close', 'connect') and call[3]:
            self._uses[descriptor] += 1
        if name not in DIRECTIONS:
            return True
        channel = f'{descriptor}/{self._uses[descriptor]}' if descriptor else None
        for string, length in buffers_in(text, call.end(), end, name.endswith(('v', 'msg')) and name != 'recv'):
            data = string.data()
            missing = max(length - len(data), 0)
            dump = Dump(string.start, string.end, data, NOTATION, False, missing, True, DIRECTIONS[name], channel)
            dumps.append(dump)
            self.dumps.append(dump)
        if not ending[1]:
            self._unfinished[process] = descriptor, dumps
        elif ending[1] != '?':
            is_peek = 'MSG_PEEK' in text[max(start, ending.start() - 100) : ending.start()].rpartition('"')[2]
            limit(dumps, 0 if is_peek else max(int(ending[1]), 0))
        return True


def limit(dumps: list[Dump], count: int) -> None:
    """A call may transfer less than its buffers hold. strace also leaves out the last buffers of a long vector."""
    for dump in dumps:
        dump.data = dump.data[:count]
        rest = count - len(dump.data)
        dump.missing = rest if dump is dumps[-1] else min(dump.missing or 0, rest)
        count = rest - dump.missing
