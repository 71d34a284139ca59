"""A command names itself as it was called, and one variable chooses its tshark.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
LAUNCHER = ROOT / 'scripts/kafkashark'
FAILING = {
    'golden': ['missing.pcap'],
    'scan': ['missing.pcap', '-o', 'out'],
    'report': ['missing.pcap', '-o', 'out.html'],
    'fetch-schemas': ['--offline', 'missing'],
    'log': ['missing', '-o', 'out.pcapng'],
}


def run(*command, **variables):
    return subprocess.run(command, env=kafkatest.ENVIRONMENT | variables, capture_output=True, text=True)


@pytest.mark.parametrize('separator', ' -', ids=['subcommand', 'program'])
@pytest.mark.parametrize('command', FAILING)
def test_help_and_errors_have_the_name_that_was_typed(build_dir, tmp_path, monkeypatch, command, separator):
    monkeypatch.chdir(tmp_path)
    name = f'kafkashark{separator}{command}'
    program, *words = name.split()
    Path(program).symlink_to(build_dir / 'log' / name if name == 'kafkashark-log' else LAUNCHER)
    assert f' {name} [OPTION' in run(f'./{program}', *words, '--help').stdout
    for arguments in ['--unknown'], FAILING[command]:
        assert run(f'./{program}', *words, *arguments).stderr.splitlines()[-1].startswith(f'{name}: ')
