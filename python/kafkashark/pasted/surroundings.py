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
# socat and Follow Stream as YAML mark each part of a stream with its side.
SIDE = re.compile(r'(?m)^(?:([<>]) \d{4}/.* length=\d+ from=|\s+peer: ([01])$)')
CHANNEL = re.compile(
    r'(?ia)\[id: (0x[\da-f]+)|\[thrd:([^\]]+/-?\d+)\]|\b(?:fd|sock(?:et)?|channel|conn(?:ection)?)(?:[_ ]?id)?'
    r'"?(?:[=:#] ?| #?)"?((?:[\w.:-]{0,99}[\W_a-z])?\d+|[\da-f-]{8,40})(?![\w.:-]| ?(?:bytes|octets))'
)
# An IPv4 address with its port, or else an IPv6 address or a host with a port that is no line of a source file
ENDPOINT = re.compile(
    r'(?a)(?<![\w.-])\d{1,3}(?:\.\d{1,3}){3}:\d{1,5}\b'
    r'|(?:\[[\da-f:]{2,40}\]|(?<![\w.-])[a-z][\w.-]{1,99}(?<!\.py)(?<!\.go)(?<!\.java)(?<!\.c)):\d{4,5}\b'
)
TIME = re.compile(r'(?a)(?<![\d.:])(?:(\d{4}-\d\d-\d\d )?([012]\d):(\d\d):(\d\d)|(\d{9,10}))\.(\d{3,9}) ')
HEADING = re.compile('[g-zG-Z]')  # is in a line of a log, but not in the frame of Netty's table
LINES = 4  # that frame takes three
MAX_LINE, MAX_AFTER = 1000, 200  # characters before and after a dump that are looked at
MAX_PREFIX = 16  # characters before a dump that belongs to the line above it


def direction_word(text: str) -> str | None:
    """Return 'request', 'response', 'sent' or 'received', for the last word of the kind."""
    return [None, *(match.lastgroup for match in DIRECTIONS.finditer(text))][-1]


def channel_in(line: str) -> str | None:
    """Return what names a connection: an ID, or else the addresses."""
    named = CHANNEL.search(line)
    name = named[named.lastindex or 0] if named else ' '.join(sorted(set(ENDPOINT.findall(line))))
    return sys.intern(name) or None


def describe(text: str, dump: Dump, limit: int) -> None:
    """Set what the lines between `limit` and the dump say. The dump's own line counts most."""
    *above, own = text[max(limit, dump.start - LINES * MAX_LINE) : dump.start].rsplit('\n', LINES + 1)[-LINES - 1 :]
    context = '\n'.join([*above, own])
    if side := SIDE.search(context):
        dump.word, dump.is_stream = 'sent' if side[side.lastindex or 0] in '>0' else 'received', True
        return
    dump.word = dump.word or direction_word(context)
    is_own = len(own) > MAX_PREFIX
    heading = next((line for line in reversed(above) if HEADING.search(line)), '')
    after = text[dump.end : dump.end + MAX_AFTER].partition('\n')[0] if own.strip(' \t|') else ''
    dump.channel = channel_in(f'{own} {after}') or (None if is_own else channel_in(heading))
    if not is_own and dump.is_explicit:
        dump.time = ['', *(time[0] for time in TIME.finditer(context))][-1]
