"""Prints a notice at the end of a page that covers only a part of the capture.

Standard error has a warning too, but the reader of a page that was redirected to a file does not see that.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.base import terminal
from kafkashark.tshark import omissions


def print_notice(is_interrupted: bool, lacks_packets: bool) -> None:
    if is_interrupted:
        reason = 'reading was interrupted'
    elif lacks_packets:
        reason = 'an input was not read to its end'
    elif omissions.Kind.RECORDING in omissions.reported:
        reason = 'the recording is incomplete'
    else:
        return
    print()
    for line in terminal.wrapped(f'This covers only a part of the capture: {reason}.', terminal.width()):
        print(line)
