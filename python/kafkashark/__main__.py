"""python -m kafkashark

SPDX-License-Identifier: GPL-2.0-or-later
"""

from .command import main

main()
