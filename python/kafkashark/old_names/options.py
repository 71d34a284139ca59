"""The released name of cli.options.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable

from kafkashark.base import program
from kafkashark.cli.decoding import *
from kafkashark.cli.options import *

FAILED = program.FAILED
INVALID = program.INVALID
INCOMPLETE = program.INCOMPLETE


def run(command: Callable[[], int]) -> None:
    """Call a command, report its failure, and exit."""
    program.end(program.call(command))
