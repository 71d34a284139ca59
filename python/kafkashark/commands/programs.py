"""kafkashark tshark and kafkashark log: these commands are other programs, which replace this process.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import sys
from pathlib import Path

from kafkashark.base import system, wireshark


def execute(name: str, arguments: list[str]) -> None:
    if name == 'tshark':
        system.execute([wireshark.find_tshark(), *arguments])
    os.environ['KAFKASHARK_LOG_IS_SUBCOMMAND'] = '1'  # a launcher script cannot pass on argv[0]
    system.execute([find_log_program(), *arguments])


def find_log_program() -> str:
    folders: list[str | Path] = [wireshark.NATIVE / 'bin', Path(sys.argv[0]).resolve().parent, *os.get_exec_path()]
    if found := system.find_program('kafkashark-log', folders):
        return found
    raise wireshark.SetupError('kafkashark-log is not installed; the .deb, the tarball and the platform wheel have it')
