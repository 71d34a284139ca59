"""Reads the lines of strace. A call says which connection its bytes are of, in which direction, and how many there are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
import sys
from collections.abc import Iterator

from .dumps import Dump
from .strings import Quoted

NOTATION = 'strace'
CALL = re.compile(
    r'(?a)(?:\[pid +(\d+)\] |(\d+) +)?(?:[\d:.]+ +)?'
    r'(?:([a-z_\d]+)\((\d*)(<[^"]{1,200}?>(?=[,) ]))?|<\.\.\. ([a-z_\d]+) resumed>)'
)
DIRECTIONS = dict.fromkeys(('send', 'sendto', 'sendmsg', 'sendmmsg', 'write', 'writev'), 'sent')
DIRECTIONS |= dict.fromkeys(('recv', 'recvfrom', 'recvmsg', 'recvmmsg', 'read', 'readv'), 'received')
# With -e read= and -e write=, all bytes of a call follow it as a table.
ROW = re.compile(r' \| [\da-f]{5,8}  ((?:[\da-f]{2} {1,2}){1,16})(?<=  )| \* \d+ bytes in buffer \d+$')
ROW_WIDTH = 48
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
        self._dumps: list[Dump] = []
        self._uses: collections.Counter[str] = collections.Counter()  # how often a descriptor was closed or connected
        self._unfinished: dict[str, tuple[str | None, list[Dump]]] = {}  # by process: the channel, and what it sends
        self._last: list[Dump] = []  # of the call in the line above
        self._table = bytearray()

    def _end_table(self) -> None:
        for dump in self._last if self._table else []:
            dump.data, dump.missing, self._table = bytes(self._table), 0, bytearray()
        self._last = []

    def add(self, text: str, start: int, end: int) -> bool:
        """Return whether the line is one of strace."""
        if self._last and (row := ROW.match(text, start, end)):
            self._table += bytes.fromhex((row[1] or '')[:ROW_WIDTH])
            return True
        self._end_table()
        call = CALL.match(text, start, end)
        ending = call and ENDING.search(text, max(call.end() - 1, end - 200), end)
        if not call or not ending or not (call[4] or call[6] or call[3] == 'getrandom'):
            return False
        process, name, descriptor = call[1] or call[2] or '', call[3] or call[6], call[4]
        if descriptor and name in ('close', 'connect'):
            self._uses[descriptor] += 1
        channel, dumps = self._unfinished.pop(process, (None, [])) if call[6] else (None, [])
        channel = sys.intern(call[5] or f'{descriptor}/{self._uses[descriptor]}') if descriptor else channel
        if name not in DIRECTIONS:
            return True
        for string, length in buffers_in(text, call.end(), end, name.endswith(('dv', 'ev', 'msg'))):
            data = string.data()
            missing = max(length - len(data), 0)
            dump = Dump(string.start, string.end, data, NOTATION, False, missing, True, DIRECTIONS[name], channel)
            dumps.append(dump)
            self._dumps.append(dump)
        if not ending[1]:
            self._unfinished[process] = channel, dumps
        elif ending[1].startswith('-') or (ending[1] != '?' and not name.endswith('mmsg')):  # that counts messages
            is_peek = 'MSG_PEEK' in text[max(start, ending.start() - 100) : ending.start()].rpartition('"')[2]
            limit(dumps, 0 if is_peek else max(int(ending[1]), 0))
            self._last = dumps
        return True

    def dumps(self) -> list[Dump]:
        self._end_table()
        return self._dumps


def limit(dumps: list[Dump], count: int) -> None:
    """A call may transfer less than its buffers hold. strace also leaves out the last buffers of a long vector."""
    for dump in dumps:
        dump.data = dump.data[:count]
        rest = count - len(dump.data)
        dump.missing = rest if dump is dumps[-1] else min(dump.missing or 0, rest)
        count = rest - dump.missing
