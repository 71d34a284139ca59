"""Reads the lines of strace. A call says which connection its bytes are of, in which direction, and how many there are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
import sys
from collections.abc import Iterator
from typing import NamedTuple

from .dumps import STRACE, Dump, Misread
from .strings import Quoted

# The beginning of a call, up to its descriptor. A whole line looks like this:
#   [pid 4242] 10:15:00.000123 write(7<socket:[4711]>, "\0\0\0\33\0\22"..., 31) = 31
CALL = re.compile(
    r'(?a)(?:\[pid +(?P<pid>\d+)\] |(?P<bare_pid>\d+) +)?'
    r'(?:[\d:.]+ +)?'  # the time
    r'(?:(?P<name>[a-z_\d]+)\((?P<descriptor>\d*)(?P<socket><[^"]{1,200}?>(?=[,) ]))?'  # "write(7<socket:[4711]>"
    r'|<\.\.\. (?P<resumed>[a-z_\d]+) resumed>)'
)
# ") = 31", ") = -1 EAGAIN (Resource temporarily unavailable)" or " <unfinished ...>"
ENDING = re.compile(r'(?a)(?:\) += (?P<result>-?\d{1,10}|\?)(?: [^"]*)?| <unfinished \.\.\.>) *$')
MAX_ENDING = 200  # characters
MAX_FLAGS = 100  # characters before the ending that are searched for a call's flags
DIRECTIONS = {
    **dict.fromkeys(('send', 'sendto', 'sendmsg', 'sendmmsg', 'write', 'writev'), 'sent'),
    **dict.fromkeys(('recv', 'recvfrom', 'recvmsg', 'recvmmsg', 'read', 'readv'), 'received'),
}
COUNTING_MESSAGES = {'sendmmsg', 'recvmmsg'}  # These calls return a number of messages, and not of bytes.
WITH_VECTOR = {'writev', 'readv', 'sendmsg', 'recvmsg', *COUNTING_MESSAGES}
# With -e read= and -e write=, all bytes of a call follow it as a table.
ROW = re.compile(
    r' \| [\da-f]{5,8}  (?P<hex>(?:[\da-f]{2} {1,2}){1,16})(?<=  )'  # " | 00000  00 00 00 1f  "
    r'| \* \d+ bytes in buffer \d+$'
)
ROW_WIDTH = 48  # characters from the first hex digit of a full row to its last one
HALF_ROW_WIDTH = 23  # Two spaces follow the eighth byte, so ROW matches even if the rest is damaged.
BYTE_AFTER_GAP = re.compile(r' +[\da-f]{2}\b')  # ROW takes three spaces for the end of a short row.
BEFORE_BUFFER = re.compile('(?=")')
BEFORE_BUFFER_IN_VECTOR = re.compile(r'(?:iov_base=|\{)(?=")')
CUT = re.compile(r'(?a)\.\.\., (?:iov_len=)?(?P<length>\d{1,10})')  # follows a buffer that strace has abridged


class Unfinished(NamedTuple):
    """A call whose result will be on a later line."""

    channel: str | None  # the name of the call's connection
    dumps: list[Dump]


def buffers_in(text: str, start: int, end: int, is_vector: bool) -> Iterator[Dump]:
    """Yield a dump for each buffer among the arguments of a call."""
    pattern = BEFORE_BUFFER_IN_VECTOR if is_vector else BEFORE_BUFFER
    position = start
    while opener := pattern.search(text, position, end):
        string = Quoted(text, opener.end())
        dump = Dump(string.start, string.end, string.data(), STRACE, is_explicit=False, is_stream=True)
        if cut := CUT.match(text, string.end):
            dump.missing = max(int(cut['length']) - len(dump.data), 0)
        yield dump
        if not is_vector:  # Any further string is an address.
            return
        position = string.end


def bytes_in_row(row: re.Match[str]) -> bytes:
    """Return the bytes of a match of ROW. Raises Misread if strace's column for the hex has anything else."""
    digits = row['hex'].rstrip()
    column_end = row.start('hex') + ROW_WIDTH
    unread = row.string[row.end('hex') : min(column_end + len('  '), row.endpos)]
    if len(digits) > ROW_WIDTH or BYTE_AFTER_GAP.match(unread):
        raise Misread(row.start(), 'the row has more spaces between its bytes than strace prints; paste it unchanged')
    is_padded = row.endpos > column_end  # Without its padding, a short row has its text within the column.
    if is_padded and len(digits) == HALF_ROW_WIDTH and unread.strip():
        raise Misread(row.start(), 'the second half of the row is not pairs of hex digits; paste it unchanged')
    return bytes.fromhex(digits)


def bytes_transferred(text: str, start: int, name: str, ending: re.Match[str]) -> int | None:
    """Return by how many bytes the finished call at `start` has advanced its stream, or None if that is unknown."""
    result = ending['result']
    if result.startswith('-'):
        return 0
    if result == '?' or name in COUNTING_MESSAGES:
        return None
    last_arguments = text[max(start, ending.start() - MAX_FLAGS) : ending.start()]
    after_buffers = last_arguments.rpartition('"')[2]
    return 0 if 'MSG_PEEK' in after_buffers else int(result)


def resize(dumps: list[Dump], transferred: int) -> None:
    """Make the buffers of a call add up to the number of bytes that it has transferred.

    A call may transfer less than its buffers hold. It may also transfer more than is printed, because strace leaves out
    the last buffers of a long vector.
    """
    remaining = transferred
    for dump in dumps:
        dump.data = dump.data[:remaining]
        remaining -= len(dump.data)
        if dump is dumps[-1]:
            dump.missing = remaining
        else:
            dump.missing = min(dump.missing or 0, remaining)
        remaining -= dump.missing


class Calls:
    """Takes the lines of a text one by one, and collects the buffers of the calls that send or receive."""

    def __init__(self) -> None:
        self._dumps: list[Dump] = []
        # How often each descriptor was closed or connected. This tells apart the connections that reuse its number.
        self._uses: collections.Counter[str] = collections.Counter()
        self._unfinished: dict[str, Unfinished] = {}  # by process ID
        self._last_buffers: list[Dump] = []  # of the call that a table may follow
        self._table = bytearray()

    def add(self, text: str, start: int, end: int) -> bool:
        """Take a line if strace has printed it, and return whether that is so. Raises Misread."""
        row = ROW.match(text, start, end) if self._last_buffers else None
        if row:
            if row['hex']:
                self._table += bytes_in_row(row)
            return True
        self._end_table()
        call = CALL.match(text, start, end)
        if not call:
            return False
        # getrandom() has no descriptor, but its line is taken so that its random bytes are not read as a string.
        is_system_call = call['descriptor'] or call['resumed'] or call['name'] == 'getrandom'
        ending = ENDING.search(text, max(call.end() - 1, end - MAX_ENDING), end)
        if not is_system_call or not ending:
            return False
        self._add_call(text, call, ending)
        return True

    def _add_call(self, text: str, call: re.Match[str], ending: re.Match[str]) -> None:
        process = call['pid'] or call['bare_pid'] or ''
        name = call['name'] or call['resumed']
        channel = None
        dumps: list[Dump] = []
        if descriptor := call['descriptor']:
            if name in ('close', 'connect'):
                self._uses[descriptor] += 1
            channel = sys.intern(call['socket'] or f'{descriptor}/{self._uses[descriptor]}')
        elif call['resumed'] and process in self._unfinished:
            channel, dumps = self._unfinished.pop(process)
        if name not in DIRECTIONS:
            return

        for dump in buffers_in(text, call.end(), ending.end(), is_vector=name in WITH_VECTOR):
            dump.direction = DIRECTIONS[name]
            dump.channel = channel
            dumps.append(dump)
            self._dumps.append(dump)
        if not ending['result']:
            self._unfinished[process] = Unfinished(channel, dumps)
            return
        transferred = bytes_transferred(text, call.start(), name, ending)
        if transferred is not None:
            resize(dumps, transferred)
            self._last_buffers = dumps

    def _end_table(self) -> None:
        """If a table has followed the last call, replace that call's buffers with it, since they may be abridged."""
        if self._table:
            for dump in self._last_buffers:
                dump.data = b''
                dump.missing = 0
            self._last_buffers[0].data = bytes(self._table)
            self._table = bytearray()
        self._last_buffers = []

    def dumps(self) -> list[Dump]:
        self._end_table()
        return self._dumps
