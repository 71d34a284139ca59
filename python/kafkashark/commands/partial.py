"""The last words of a page that covers only a part of the capture. A redirected page is read without the warnings.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.base import terminal


def print_notice(is_interrupted: bool, lacks_packets: bool) -> None:
    if is_interrupted or lacks_packets:
        reason = 'reading was interrupted' if is_interrupted else 'an input was not read to its end'
        print('', *terminal.wrapped(f'This covers only a part of the capture: {reason}.', terminal.width()), sep='\n')
