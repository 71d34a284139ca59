"""The command line of kafkashark: chooses a subcommand.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import importlib
import os
import shutil
import signal
import sys
from pathlib import Path

from . import __version__, wireshark

# Modules are imported on demand, because scan and report need large packages.
COMMANDS = {
    'diagnose': ('kafkashark.diagnose', 'name the problems in a capture, with evidence and advice (the default)'),
    'records': ('kafkashark.records', 'print a JSON line for each produced or fetched record'),
    'report': ('kafkashark_report.__main__', 'write an HTML report'),
    'scan': ('kafkashark_scan.__main__', 'write the exchanges of many captures as Parquet'),
    'golden': ('kafkashark.golden', 'print messages as stable text, for regression tests'),
    'fetch-schemas': ('kafkashark.fetch_schemas', 'download the schemas of a registry'),
}
PROGRAMS = {
    'log': ('kafkashark-log', "convert a broker's log files to a capture"),
    'tshark': ('tshark', 'run tshark with the plugin'),
}
USAGE = """usage: kafkashark [diagnose] [OPTION]... FILE...
       kafkashark COMMAND [ARGUMENT]...

Read captures of Apache Kafka's traffic.

commands:
{}

`kafkashark COMMAND --help` lists the options of a command."""


def usage() -> str:
    return USAGE.format('\n'.join(f'  {name:15}{text}' for name, (_, text) in (COMMANDS | PROGRAMS).items()))


def execute(program: str, arguments: list[str]) -> None:
    try:
        path = wireshark.find_tshark() if program == 'tshark' else find_log_program()
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and the program would inherit that
        os.execvp(path, [path, *arguments])
    except (wireshark.SetupError, OSError) as error:
        sys.exit(f'kafkashark: {error}')


def find_log_program() -> str:
    folders = [wireshark.NATIVE / 'bin', Path(sys.argv[0]).resolve().parent, *os.get_exec_path()]
    if found := shutil.which('kafkashark-log', path=os.pathsep.join(map(str, folders))):
        return found
    raise wireshark.SetupError('kafkashark-log is not installed; the .deb, the tarball and the platform wheel have it')


def main() -> None:
    name = sys.argv[1] if len(sys.argv) > 1 else None
    if name is None:
        print(usage(), file=sys.stderr)
        sys.exit(2)
    if name in ('-h', '--help', '--version'):
        print(f'kafkashark {__version__}' if name == '--version' else usage())
    elif name in PROGRAMS:
        execute(PROGRAMS[name][0], sys.argv[2:])
    else:
        if name in COMMANDS:
            del sys.argv[1]
        else:
            name = 'diagnose'
        if name not in ('diagnose', 'records'):  # argparse names the other programs after this
            sys.argv[0] = str(Path(sys.argv[0]).resolve().with_name(f'kafkashark-{name}'))
        importlib.import_module(COMMANDS[name][0]).main()
