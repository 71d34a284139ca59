"""Runs the programs of programs.txt, so that `pytest tests` runs every test. ctest starts them without pytest.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
import subprocess
import warnings
from pathlib import Path

import pytest

import kafkatest
from waiting import running

TIMEOUT = 1800  # seconds, as in CMakeLists.txt
ROWS = [line.split() for line in Path(__file__).with_name('programs.txt').read_text('utf-8').splitlines()]
PROGRAMS = {row[0]: row[1:] for row in ROWS if row and not row[0].startswith('#')}


def command_of(words, build_dir):
    listing = build_dir / 'tests' / 'program-paths.txt'  # written by Programs.cmake
    paths = dict(line.split(' ', 1) for line in listing.read_text('utf-8').splitlines())
    for word in words:
        if word.startswith('{') and word not in paths:
            pytest.skip(f'{word.strip("{}")} is not part of this build')
        if word.startswith('{') and not Path(paths[word]).exists():
            pytest.fail(f'{paths[word]} is not built yet. Run scripts/build.', pytrace=False)
    command = [paths.get(word, word) for word in words]
    if words[0] in ('python', 'bash'):
        command[1] = Path(kafkatest.ROOT, words[1])
    if words[0] == 'python':
        command.insert(1, '-B')
    return command


@pytest.mark.parametrize('name', PROGRAMS)
def test_program(name, build_dir, tmp_path):
    command = command_of(PROGRAMS[name], build_dir)
    # conftest.py has checked that the plugin is loaded.
    environment = dict(os.environ, KAFKASHARK_BUILD=str(build_dir), KAFKASHARK_CHECKED_BUILD=str(build_dir))
    log = tmp_path / 'output.txt'
    with log.open('wb') as file:
        streams = {'stdin': subprocess.DEVNULL, 'stdout': file, 'stderr': file}
        with running(command, cwd=build_dir / 'tests', env=environment, **streams) as process:
            status = process.wait(TIMEOUT)
    output = log.read_text('utf-8', 'replace')
    not_checked = re.findall(r'^SKIPPED:? (.*)', output, re.MULTILINE)
    if status == kafkatest.SKIPPED:
        pytest.skip('; '.join(not_checked) or output)
    if status:
        pytest.fail(f'{output}\n{name} exited with the status {status}', pytrace=False)
    for reason in not_checked:
        warnings.warn(f'{name} left out a check: {reason}', stacklevel=1)
