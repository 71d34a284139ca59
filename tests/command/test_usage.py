"""The command line itself: completion, guessed commands, and the help's width.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import runpy
import shutil
import subprocess
from pathlib import Path

import pytest

import kafkatest
from kafkashark.command import COMMANDS
from kafkashark.commands.completion.command import SCRIPTS
from terminals import on_terminal
from waiting import TIMEOUT

ROOT = Path(kafkatest.ROOT)
DEMO = ROOT / 'pcaps/demo.pcap'
COMPLETIONS = {
    'li': 'list',
    'inci': 'incident.pcap',
    'incident.pcap --fail': '--fail-on',
    'list a.pcap inci': 'incident.pcap',
    'list a.pcap --slo': '--slowest',
    'list --api JoinG': 'JoinGroup',
    'diagnose --ignore stuck_of': 'stuck_offset',
    'records --direction f': 'fetched',
    'explain stuck_of': 'stuck_offset',
    'explain inci': 'incident.pcap',
}
# Each script takes the completion script and then the typed lines, and prints each line's last word after a tab.
SHELLS = {
    'bash': """source "$0"
        for line; do
            COMP_WORDS=(kafkashark $line); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _shtab_kafkashark; echo "${COMPREPLY[*]}"
        done""",
    'zsh': """zmodload zsh/zpty; export SCRIPT=$0 TERM=dumb; zpty shell zsh -fi
        zpty -w shell 'autoload compinit; compinit -uD; eval "$(<$SCRIPT)"; kafkashark() { print -- $@[-1] >>words; }'
        for line; do zpty -w shell "kafkashark $line\t"; done
        zpty -w shell exit; zpty -r shell >/dev/null; cat words""",
}


@pytest.mark.usefixtures('tshark_with_plugin', 'python_packages')
def test_the_stored_scripts_are_current(kafkashark):
    script = runpy.run_path(str(ROOT / 'packaging/completion.py'))['script']
    for shell in SCRIPTS:
        assert kafkashark('completion', shell)[0].splitlines() == script(shell).splitlines(), (
            'run scripts/update-completion'
        )


@pytest.mark.parametrize('shell', SHELLS)
def test_a_shell_completes_commands_options_names_and_files(require_tool, tmp_path, shell):
    (tmp_path / 'incident.pcap').touch()
    command = [require_tool(shell), '-c', SHELLS[shell], SCRIPTS[shell], *COMPLETIONS]
    assert subprocess.check_output(command, cwd=tmp_path, text=True, timeout=TIMEOUT).splitlines() == list(
        COMPLETIONS.values()
    )


@pytest.mark.parametrize('name', ['list', 'completion'])
def test_a_file_with_the_name_of_a_command_is_diagnosed_if_it_is_alone(kafkashark, tmp_path, monkeypatch, name):
    monkeypatch.chdir(tmp_path)
    shutil.copy(DEMO, name)
    assert kafkashark(name)[0] == kafkashark('diagnose', name)[0]
    assert kafkashark('list', '-r', name)[0].startswith('Frame')


@pytest.mark.parametrize(
    ('words', 'status', 'advice'),
    [
        ('errors', 1, 'list --errors'),
        ('version', 1, '--version'),
        ('frobnicate', 1, '--help'),
        ('--errors list', 1, 'the command comes first'),
        ('messages --key k3', 2, 'records FILE --key'),
        ('list --key=k3', 2, 'records FILE --key'),
    ],
)
def test_a_guess_leads_to_the_right_command(kafkashark, tmp_path, monkeypatch, words, status, advice):
    monkeypatch.chdir(tmp_path)
    assert advice in kafkashark(*words.split(), DEMO, status=status)[1]


@pytest.mark.parametrize('command', ['', *COMMANDS])
def test_the_help_fits_80_columns(kafkashark, command):
    lines = on_terminal(
        [*kafkashark.program, *command.split(), '--help'], 80, **kafkashark.environment, NO_COLOR='1'
    ).splitlines()
    assert len(lines) > 5 and [line for line in lines if len(line) > 80] == []


@pytest.mark.parametrize('is_installed', [False, True])
def test_the_help_says_if_log_is_not_installed(kafkashark, tmp_path, is_installed):
    text = kafkashark('--help', PATH=f'{kafkatest.BUILD}/log' if is_installed else str(tmp_path))[0]
    assert ('log files to a capture (not in this installation)' not in text) == is_installed


@pytest.mark.parametrize(
    'pattern',
    [r'(sudo|with) tcpdump (?!.*-B 262144)-', r'(with|[Uu]se|which|[Rr]un|:) tshark -'],
    ids=['tcpdump would drop packets', 'tshark may lack the plugin'],
)
def test_suggested_commands(pattern):
    sources = [*ROOT.glob('python/kafkashark/**/*.py'), *ROOT.glob('diagnosis/**/*.c'), ROOT / 'packaging/launcher']
    assert [line for path in sources for line in path.read_text('utf-8').splitlines() if re.search(pattern, line)] == []
