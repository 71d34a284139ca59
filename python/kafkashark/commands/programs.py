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
    """Replace this process with the program of the command `name`, which is 'tshark' or 'log'."""
    if name == 'tshark':
        system.pin_time_zone()
        system.execute([wireshark.find_tshark(), *with_plugin(arguments)])
    log_program = find_log_program()
    if not log_program:
        raise wireshark.SetupError(f'kafkashark-log is not installed. {installation.BUILD_IN_CLONE}')
    # This makes the program call itself `kafkashark log`. Setting argv[0] would not survive a launcher script.
    os.environ['KAFKASHARK_LOG_IS_SUBCOMMAND'] = '1'
    system.execute([log_program, *arguments])


def with_plugin(arguments: list[str]) -> list[str]:
    """Return tshark's arguments with the option that requires the plugin.

    Raises SetupError if the plugin is missing, because tshark would silently use its built-in dissector.
    """
    first = arguments[0] if arguments else ''
    if first in QUERIES:
        return arguments
    is_report = first.startswith('-G')
    loaded = plugin.loaded()
    if loaded:
        if loaded.mismatch:
            program.warn(loaded.mismatch)
    elif is_report:  # a report such as -G folders helps to find out why the plugin is missing
        program.warn(wireshark.missing_plugin_message())
    else:
        raise wireshark.SetupError(wireshark.missing_plugin_message())
    if is_report:  # tshark requires -G to be the first option
        return arguments
    return [plugin.REQUIRE, *arguments]


def find_log_program() -> str | None:
    folders: list[str | Path] = [wireshark.NATIVE / 'bin', Path(sys.argv[0]).resolve().parent, *os.get_exec_path()]
    return system.find_program('kafkashark-log', folders)
