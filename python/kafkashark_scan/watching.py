"""Follows a folder in which dumpcap or tcpdump writes a ring buffer.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import signal
import time

from . import captures
from .captures import Unusable

INTERVAL = 1                            # seconds between looks
QUIET = 30                              # seconds without a change, after which a file is taken for closed
SHARE = 10                              # of the time at most one part in so many is for what needs all captures
MAX_PAUSE = 30                          # seconds between joins at most: frames pile up in the dataset until then


class Folder:
    def __init__(self, path):
        self.path = path
        self.changed = {}               # path -> (capture, when it was first seen so)

    def closed(self):
        """The captures that are not written any more: a ring buffer has a newer file, or they have long been quiet."""
        try:
            found = list(map(captures.in_ring, captures.find([self.path])))
        except Unusable:
            return []                   # nothing is there yet
        now = time.monotonic()
        self.changed = {one.path: self.changed[one.path] if self.changed.get(one.path, [None])[0] == one else (one, now)
                        for one in found}
        newest = {one.ring: one for one in sorted(found, key=lambda one: (float(one.version), one.number))}
        # Two capture processes may share a name pattern, so an older file must have stopped growing, too.
        return [one for one in found
                if now - self.changed[one.path][1] >= (QUIET if one == newest[one.ring] else INTERVAL)]


def watch(path, scan, finish):
    """
    Calls `scan` with captures as they are closed, and `finish` behind it, until SIGINT or SIGTERM. Returns the paths
    of all captures, those of the captures that failed when they were last read, and the last result of `finish`.
    """
    signals, unfinished = [], []
    for number in signal.SIGINT, signal.SIGTERM:
        signal.signal(number, lambda received, _: signals.append(received))
    folder, done, failed, is_complete, next_time = Folder(path), set(), set(), True, 0
    while not signals:
        time.sleep(INTERVAL)
        new = [one for one in folder.closed() if one not in done]
        if new:
            failed -= {one.key for one in new}
            failed |= {one.key for one in scan(new)}
            done.update(new)
            is_complete = False
        begin = time.monotonic()
        if not is_complete and begin >= next_time:
            unfinished = finish()
            is_complete = True
            next_time = time.monotonic() + min(SHARE * (time.monotonic() - begin), MAX_PAUSE)
    if not is_complete:
        unfinished = finish()
    return {one.key for one in done}, failed, unfinished
