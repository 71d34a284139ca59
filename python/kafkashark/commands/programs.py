"""kafkashark tshark and kafkashark log: these commands are other programs, which replace this process.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import sys
from pathlib import Path

from kafkashark.base import apparmor, installation, program, system, wireshark
from kafkashark.capture import recordings
from kafkashark.tshark import confinement, key_logs, omissions, plugin, runner

from . import tshark_capture

# With one of these as its first option, tshark decodes nothing. --check belongs to a checkout's scripts/tshark.
INFO_OPTIONS = '-h', '--help', '-v', '--version', '-D', '--list-interfaces', '--check'
PLAIN_KEY_LOG = 'Save it in the encoding UTF-8 without a byte order mark, and with single spaces between its words'


def execute(name: str, arguments: list[str]) -> None:
    """Replace this process with the program of the command `name`, which is 'tshark' or 'log'."""
    if name == 'tshark':
        system.pin_time_zone()
        tshark_capture.prepare(arguments)
        os.environ['KAFKASHARK_CHECKS_OUTPUT'] = '1'  # See plugin/wireshark/output_check.h.
        for path in tshark_capture.values_of('r', list(tshark_capture.options_in(arguments))):
            if recordings.has_tag(path, recordings.INCOMPLETE_TAG):
                omissions.warn([omissions.INCOMPLETE_RECORDING], f'{path}: ')
        command = [wireshark.find_tshark(), *with_plugin(arguments)]
        for match in map(key_logs.OPTION.fullmatch, arguments):  # Nobody could delete a converted copy afterwards.
            if match and os.path.isfile(match['path']) and key_logs.needs_copy(match['path']):
                program.warn(f'warning: tshark misses keys in {match["path"]}. {PLAIN_KEY_LOG}')
    else:
        log_program = find_log_program()
        if not log_program:
            raise wireshark.SetupError(f'kafkashark-log is not installed. {installation.BUILD_IN_CLONE}')
        # With this variable, the program uses the name `kafkashark log` in its messages. A name in argv[0] would be
        # lost if the program is started through a launcher script.
        os.environ['KAFKASHARK_LOG_IS_SUBCOMMAND'] = '1'
        command = [log_program, *arguments]
    system.execute(command)


def with_plugin(arguments: list[str]) -> list[str]:
    """Return tshark's arguments with the options that all commands pass.

    Raises SetupError if the plugin is missing, because tshark would silently use its built-in dissector.
    """
    first = arguments[0] if arguments else ''
    if first in INFO_OPTIONS:
        return arguments
    is_report = first.startswith('-G')
    tshark = wireshark.find_tshark()
    loaded = plugin.loaded()
    if loaded:
        if loaded.mismatch:
            program.warn(loaded.mismatch)
    elif is_report:  # a report such as -G folders helps to find out why the plugin is missing
        program.warn(confinement.plugin_advice(tshark) or wireshark.missing_plugin_message())
    else:
        raise wireshark.SetupError(confinement.plugin_advice(tshark, arguments) or wireshark.missing_plugin_message())
    if is_report:  # tshark requires -G to be the first option
        return arguments
    if advice := confinement.advice(tshark, arguments):  # Once tshark has replaced this process, nobody could say it.
        program.warn(advice)
    os.environ.update(apparmor.CHECKED)
    return [plugin.REQUIRE, *runner.COMMON_OPTIONS, *arguments]


def find_log_program() -> str | None:
    folders: list[str | Path] = [wireshark.NATIVE / 'bin', Path(sys.argv[0]).resolve().parent, *os.get_exec_path()]
    return system.find_program('kafkashark-log', folders)
