"""kafkashark tshark and kafkashark log: these commands are other programs, which replace this process.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import sys
from pathlib import Path

from kafkashark.base import installation, program, system, wireshark
from kafkashark.tshark import plugin

# With one of these as its first option, tshark decodes nothing. --check belongs to a checkout's scripts/tshark.
QUERIES = '-h', '--help', '-v', '--version', '-D', '--list-interfaces', '--check'


def execute(name: str, arguments: list[str]) -> None:
    if name == 'tshark':
        system.pin_time_zone()
        system.execute([wireshark.find_tshark(), *with_plugin(arguments)])
    if not (found := find_log_program()):
        raise wireshark.SetupError(f'kafkashark-log is not installed. {installation.BUILD_IN_CLONE}')
    os.environ['KAFKASHARK_LOG_IS_SUBCOMMAND'] = '1'  # a launcher script cannot pass on argv[0]
    system.execute([found, *arguments])


def with_plugin(arguments: list[str]) -> list[str]:
    """Return the arguments for tshark. Raises SetupError if its built-in dissector would decode."""
    first = arguments[0] if arguments else ''
    if first in QUERIES:
        return arguments
    is_report = first.startswith('-G')  # it helps to find out why the plugin is missing, and must stay first
    loaded = plugin.loaded()
    if not loaded and not is_report:
        raise wireshark.SetupError(wireshark.missing_plugin_message())
    if warning := loaded.mismatch if loaded else wireshark.missing_plugin_message():
        program.warn(warning)
    return arguments if is_report else [plugin.REQUIRE, *arguments]


def find_log_program() -> str | None:
    folders: list[str | Path] = [wireshark.NATIVE / 'bin', Path(sys.argv[0]).resolve().parent, *os.get_exec_path()]
    return system.find_program('kafkashark-log', folders)
