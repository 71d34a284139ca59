"""The levels of the plugin's decoders. A golden text is checked with the level that wrote it.

plugin/wireshark/levels.c says what each level corrects.

SPDX-License-Identifier: GPL-2.0-or-later
"""

OF_0_7 = 1
OF_0_8 = 2
CURRENT = 3
ALL = range(OF_0_7, CURRENT + 1)


def tshark_option(level: int) -> str:
    return f'-zkafka,level,{level}'
