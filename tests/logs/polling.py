"""Observes the polling of `kafkashark-log --follow`, so that tests need not sleep for a fixed time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ctypes
import os
import select
import struct

from waiting import TIMEOUT

IN_OPEN = 0x20
EVENT = struct.Struct('iIII')  # struct inotify_event; the last member is the length of the name that follows


def wait_for_poll(folder):
    """Returns when a poll that began after this call has ended. Each poll begins by opening the followed folder."""
    libc = ctypes.CDLL(None, use_errno=True)
    descriptor = libc.inotify_init()
    if descriptor < 0 or libc.inotify_add_watch(descriptor, os.fsencode(folder), IN_OPEN) < 0:
        raise OSError(ctypes.get_errno(), f'cannot watch {folder}')
    with open(descriptor, 'rb', buffering=0) as inotify:
        polls_begun = 0
        while polls_begun < 2:
            if not select.select([inotify], [], [], TIMEOUT)[0]:
                raise TimeoutError(f'{folder} is not being polled')
            events = inotify.read(4096)
            while events:
                name_length = EVENT.unpack_from(events)[-1]
                polls_begun += name_length == 0
                events = events[EVENT.size + name_length :]
