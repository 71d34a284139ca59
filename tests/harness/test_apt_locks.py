"""scripts/deps waits for apt's locks, and for nothing else. apt is a mock that prints apt's messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess
from pathlib import Path

import pytest

import kafkatest
from waiting import TIMEOUT

HELD = 'E: Could not get lock {}. It is held by process 7 (unattended-upgr)'
# Fails the first three times that it is called with the command $FAILING.
APT = """
case " $* " in *" update "*) command=update ;; *) command=install ;; esac
echo $command >>"$MOCKS/calls"
[ $command != "$FAILING" ] || [ "$(grep -c $command "$MOCKS/calls")" -gt 3 ] || { echo "$ERROR" >&2; exit 100; }
"""


@pytest.fixture
def deps(mocks, tmp_path):
    def run(failing, error):
        environment = mocks({'apt-get': APT, 'dpkg-query': 'exit 1', 'sudo': 'exec "$@"', 'sleep': ':'})
        environment.update(FAILING=failing, ERROR=error, KAFKASHARK_BUILD=str(tmp_path / 'build'))
        command = [Path(kafkatest.ROOT, 'scripts/deps')]
        result = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=TIMEOUT)
        return result, (tmp_path / 'calls').read_text().split()

    return run


@pytest.mark.parametrize(
    ('failing', 'lock', 'expected'),
    [
        ('update', '/var/lib/apt/lists/lock', 4 * ['update'] + ['install']),
        ('install', '/var/lib/dpkg/lock-frontend', ['update'] + 4 * ['install']),
        ('install', '/var/cache/apt/archives/lock', ['update'] + 4 * ['install']),
    ],
)
def test_held_lock_is_announced_once_and_waited_for(deps, failing, lock, expected):
    result, calls = deps(failing, HELD.format(lock))
    assert (result.returncode, calls) == (0, expected)
    [line] = result.stderr.splitlines()
    assert line.startswith('Waiting for ') and lock in line and 'unattended-upgr' in line


@pytest.mark.parametrize(
    'error',
    [
        'E: Unable to locate package tshark',
        'E: Could not open lock file /var/lib/dpkg/lock-frontend - open (13: Permission denied)',
    ],
)
def test_other_error_is_reported_at_once(deps, error):
    result, calls = deps('install', error)
    assert (result.returncode, result.stderr, calls) == (100, error + '\n', ['update', 'install'])
