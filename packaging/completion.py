"""Generates the completion scripts of kafkashark from the parsers of its commands: scripts/update-completion.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import importlib
import re
import textwrap

import shtab

from kafkashark.base import apis
from kafkashark.command import COMMANDS, PROGRAMS, SUMMARIES
from kafkashark.commands.completion.command import SCRIPTS
from kafkashark.commands.explain import causes, errors, subjects

PATHS = {'FILE', 'FOLDER', 'SOURCE', 'PAGE', 'CAPTURE', 'GOLDEN', 'COMMAND'}  # as the help names such an argument
NAMES_OF_OPTIONS = {'api': 'apis', 'cause': 'causes', 'CAUSE': 'causes', 'structure': 'structures'}
# shtab knows no default command, and no argument that is either a name or a file. It quotes the results of a bash
# function as paths if the function's name has "_file".
ADDITIONS = {
    'bash': """
_kafkashark_pages_or_files() {
  [[ -z $1 || ${COMP_WORDS[COMP_CWORD-1]} != explain ]] || _kafkashark_pages "$1"
  compgen -f -- "$1"
}
_kafkashark_default_files() {
  [[ -z $1 && $COMP_CWORD == 1 ]] || compgen -f -- "$1"
}
_shtab_kafkashark_pos_0_COMPGEN=_kafkashark_default_files""",
    'zsh': f"""
_kafkashark_pages_or_files() {{
  _files
  [[ -z $PREFIX || $words[CURRENT-1] != explain ]] || _kafkashark_pages
}}
functions[_kafkashark_command]=$functions[_shtab_kafkashark]
_shtab_kafkashark() {{
  if (( CURRENT > 2 )) && [[ $words[2] != ({'|'.join(COMMANDS | PROGRAMS)}) ]]; then
    _arguments -s $_shtab_kafkashark_diagnose_options
  else
    [[ $CURRENT != 2 || -z $PREFIX ]] || _files
    _kafkashark_command
  fi
  (( compstate[nmatches] ))
}}""",
}
NAME_FUNCTIONS = {
    'bash': '_kafkashark_{}() {{\n  local names=(\n{}\n  )\n  compgen -W "${{names[*]}}" -- "$1"\n}}\n',
    'zsh': '_kafkashark_{}() {{\n  local names=(\n{}\n  )\n  compadd -M "m:{{a-z}}={{A-Z}}" -a names\n}}\n',
}


def names() -> dict[str, list[str]]:
    pages = [one.name for one in subjects.all_subjects()] + [one.name for one in errors.all_errors()]
    return {
        'apis': [api.name for api in apis.all_apis()],
        'causes': list(causes.all_causes()),
        'structures': [one.name for one in subjects.all_subjects() if one.is_structure],
        'pages': [*pages, *causes.all_causes(), 'errors', 'causes'],
    }


def parser_of(command: str) -> argparse.ArgumentParser:
    """Return the parser of a command, with a note for shtab on each argument that takes a name or a path."""
    if command in COMMANDS:
        module = importlib.import_module(COMMANDS[command].module, 'kafkashark')
        parser: argparse.ArgumentParser = module.create_parser()
    else:
        parser = argparse.ArgumentParser()
        parser.add_argument('files', nargs='*', metavar='FILE')
    for action in parser._actions:
        action.help = action.help and re.sub(r' \(default: .*', '', action.help)  # a default may depend on the machine
        kind = NAMES_OF_OPTIONS.get(action.dest) or NAMES_OF_OPTIONS.get(str(action.metavar))
        if (command, action.dest) == ('explain', 'files'):
            kind = 'pages_or_files'
        if kind:
            vars(action)['complete'] = dict.fromkeys(SCRIPTS, f'_kafkashark_{kind}')
        elif str(action.metavar or action.dest).upper() in PATHS:
            vars(action)['complete'] = shtab.FILE
    return parser


def whole_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser('kafkashark', add_help=False)
    for action in parser_of('diagnose')._get_optional_actions():
        parser._add_action(action)
    commands = parser.add_subparsers()
    for command, summary in SUMMARIES.items():
        commands.add_parser(command, help=summary, parents=[parser_of(command)], add_help=False)
    return parser


def script(shell: str) -> str:
    lists = {
        kind: textwrap.indent(textwrap.fill(' '.join(sorted(set(words))), 110), '    ')
        for kind, words in names().items()
    }
    functions = ''.join(NAME_FUNCTIONS[shell].format(kind, text) for kind, text in lists.items())
    text = shtab.complete(whole_parser(), shell, preamble=functions + ADDITIONS[shell])
    text = re.sub(r'"\(\*\)::?', '"*:', text)  # shtab lets zsh complete only the first of several files
    return (
        re.sub(r'# Usage:\n(#.*\n)+', '# Do not edit. scripts/update-completion writes this file.\n', text).rstrip()
        + '\n'
    )


if __name__ == '__main__':
    for shell, path in SCRIPTS.items():
        path.write_text(script(shell), 'utf-8')
