"""The exit statuses of `kafkashark run`, which follow those of env and timeout.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.base.program import SIGNAL_BASE

OWN_FAILURE = 125
CANNOT_EXECUTE = 126
NOT_FOUND = 127


def exit_status(returncode: int, own_status: int) -> int:
    """Return the status of the program if that has failed, and otherwise the status of the recording.

    `returncode` is the program's, as Popen has it, or 0 if the program was not started.
    """
    if returncode < 0:
        signal_number = -returncode
        return SIGNAL_BASE + signal_number
    if returncode > 0:
        return returncode
    if own_status in (0, CANNOT_EXECUTE, NOT_FOUND):
        return own_status
    return OWN_FAILURE
