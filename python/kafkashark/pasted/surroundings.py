"""What the text before a dump says about it: its direction, its connection and its time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import sys

from .dumps import Dump

# Whether a request is sent or received depends on whose log it is.
DIRECTIONS = re.compile(
    r'(?i)(?<![a-z])(?:(?P<request>req(?:uest)?)|(?P<response>resp(?:onse)?|reply)'
    r'|(?P<sent>sen[dt]|sending|writ(?:e|ing|ten)|wrote|tx|out(?:going|bound)?)'
    r'|(?P<received>receiv(?:ed?|ing)|recv|read|rx|got|in(?:coming|bound)))(?![a-z])'
)
# These tools mark each part of a stream with its sender.
SIDE = re.compile(
    r'(?m)^(?:(?P<arrow>[<>]) \d{4}/.* length=\d+ from='  # socat: "> 2026/03/02 10:15:00  length=9 from=0"
    r'|\s+peer: (?P<peer>[01])$)'  # Wireshark's Follow Stream as YAML
)
# A channel is the text's name for a connection. Each alternative has one group, which holds that name.
CHANNEL = re.compile(
    r'(?ia)\[id: (0x[\da-f]+)'  # Netty: "[id: 0x1f2e3d4c"
    r'|\[thrd:([^\]]+/-?\d+)\]'  # librdkafka: "[thrd:broker:9092/1]"
    r'|\b(?:fd|sock(?:et)?|channel|conn(?:ection)?)(?:[_ ]?id)?"?(?:[=:#] ?| #?)"?'  # a key such as "conn_id=",
    r'((?:[\w.:-]{0,99}[\W_a-z])?\d+|[\da-f-]{8,40})'  # with a value that is hex or ends in a number,
    r'(?![\w.:-]| ?(?:bytes|octets))'  # and is no length
)
# An address or a host name with a port. A line of a source file, such as conn.py:1234, does not match.
ENDPOINT = re.compile(
    r'(?a)(?<![\w.-])\d{1,3}(?:\.\d{1,3}){3}:\d{1,5}\b'
    r'|(?:\[[\da-f:]{2,40}\]|(?<![\w.-])[a-z][\w.-]{1,99}(?<!\.py)(?<!\.go)(?<!\.java)(?<!\.c)):\d{4,5}\b'
)
# A time as tcpdump prints it: "16:51:37.000123", "2026-12-17 16:51:37.000123" or "1797526297.000123"
TIME = re.compile(
    r'(?a)(?<![\d.:])'
    r'(?:(?:(?P<date>\d{4}-\d\d-\d\d) )?(?P<hour>[012]\d):(?P<minute>\d\d):(?P<second>\d\d)|(?P<epoch>\d{9,10}))'
    r'\.(?P<fraction>\d{3,9}) '
)
NOT_HEX_LETTER = re.compile('[g-zG-Z]')
LINES_ABOVE = 4  # Netty prints three lines of column headings and borders between its log message and the first row.
MAX_LINE = 1000  # characters that are read for each line before a dump
MAX_AFTER = 200  # characters that are read after a dump
MAX_PREFIX = 16  # With at most this many characters before it, a dump belongs to the log message above it.


def direction_word(text: str) -> str | None:
    """Return 'request', 'response', 'sent' or 'received', according to the last word that names a direction."""
    words = list(DIRECTIONS.finditer(text))
    return words[-1].lastgroup if words else None


def channel_in(line: str) -> str | None:
    """Return what names a connection in a line: an ID, or else the addresses."""
    if named := CHANNEL.search(line):
        return sys.intern(named[named.lastindex or 0])
    if endpoints := set(ENDPOINT.findall(line)):
        return sys.intern(' '.join(sorted(endpoints)))
    return None


def last_log_message(lines: list[str]) -> str:
    """Return the last line that has words, and so is not just the border or the column headings of a table."""
    return next((line for line in reversed(lines) if NOT_HEX_LETTER.search(line)), '')


def describe(text: str, dump: Dump, context_start: int) -> None:
    """Set a dump's direction, channel and time from its own line, and from those above it since `context_start`."""
    start = max(context_start, dump.start - LINES_ABOVE * MAX_LINE)
    line_count = LINES_ABOVE + 1
    lines = text[start : dump.start].rsplit('\n', line_count)[-line_count:]
    context = '\n'.join(lines)
    if side := SIDE.search(context):
        is_sent = side['arrow'] == '>' or side['peer'] == '0'
        dump.direction = 'sent' if is_sent else 'received'
        dump.is_stream = True
        return
    dump.direction = dump.direction or direction_word(context)

    *above, prefix = lines
    suffix = ''
    if prefix.strip(' \t|'):  # The dump is within a log message, which may go on after it.
        suffix = text[dump.end : dump.end + MAX_AFTER].partition('\n')[0]
    dump.channel = channel_in(f'{prefix} {suffix}')
    if len(prefix) > MAX_PREFIX:
        return
    dump.channel = dump.channel or channel_in(last_log_message(above))
    if dump.is_explicit:
        times = [time[0] for time in TIME.finditer(context)]
        dump.time = times[-1] if times else ''
