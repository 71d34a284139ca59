"""Waits for events, so that no test depends on the speed of the machine.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import subprocess
import time

# Seconds after which a test is considered to hang. No passing test comes near it, even on a busy machine.
TIMEOUT = 300
POLL_INTERVAL = 0.05


def wait_until(condition, what, process=None):
    """Returns the value of condition() as soon as it is true.

    Raises AssertionError after TIMEOUT, and at once if `process`, which should cause the event, has exited.
    `what` names the event; it may be a function, which is called only after a failure.
    """
    deadline = time.monotonic() + TIMEOUT
    while True:
        # Sampled before the condition, so that an event just before the exit or the deadline still counts.
        status = process.poll() if process else None
        is_late = time.monotonic() > deadline
        if value := condition():
            return value
        if status is not None or is_late:
            reason = f'{TIMEOUT} s have passed' if status is None else f'{process.args} has exited with {status}'
            raise AssertionError(f'still waiting for {what() if callable(what) else what}, but {reason}')
        time.sleep(POLL_INTERVAL)


@contextlib.contextmanager
def running(command, **options):
    """Like `with Popen(...)`, but kills the process if the block fails or if it does not exit within TIMEOUT."""
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
            process.wait(TIMEOUT)
        finally:
            process.kill()
