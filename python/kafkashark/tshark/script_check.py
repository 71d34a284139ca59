"""scripts/tshark runs this module with its arguments if AppArmor has a profile for tshark.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import sys

from kafkashark.base import program, wireshark

from . import confinement, plugin

PLUGIN_REFUSED = 100  # With this exit status, the script ends. With any other, it starts tshark.


def check() -> int:
    tshark = wireshark.find_tshark()
    arguments = sys.argv[1:]
    if not plugin.loaded() and (text := confinement.plugin_advice(tshark, arguments)):
        raise program.Failure(text, PLUGIN_REFUSED)
    if '--check' not in arguments and (text := confinement.advice(tshark, arguments)):
        program.warn(text)
    return 0


if __name__ == '__main__':
    program.end(program.call(check, 'scripts/tshark', interrupted=None))
