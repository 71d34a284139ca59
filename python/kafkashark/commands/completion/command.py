"""kafkashark completion: prints a script that scripts/update-completion has generated from the parsers.

The scripts are stored, because generating them takes shtab, and this package may use only the standard library.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import sys
from pathlib import Path

from kafkashark.base import program

SCRIPTS = {shell: Path(__file__).with_name(f'kafkashark.{shell}') for shell in ('bash', 'zsh')}
DESCRIPTION = 'Print a script with which a shell completes commands, options, APIs and causes.'
EPILOG = """The .deb installs both scripts. Otherwise, add one of these lines:
  eval "$(kafkashark completion bash)"    to ~/.bashrc
  eval "$(kafkashark completion zsh)"     to ~/.zshrc, after compinit"""


def create_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        'kafkashark completion',
        description=DESCRIPTION,
        epilog=EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        color=False,
    )
    parser.add_argument('shell', choices=list(SCRIPTS), metavar='SHELL', help='bash or zsh')
    return parser


def print_script() -> int:
    arguments = create_parser().parse_args()
    script = SCRIPTS[arguments.shell]
    sys.stdout.buffer.write(script.read_bytes())
    return 0


def main() -> None:
    program.end(program.call(print_script))
