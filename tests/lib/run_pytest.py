"""Runs the pytest of the build's Python environment, or else the system's: run_pytest.py [PYTEST ARGUMENT]...

SPDX-License-Identifier: GPL-2.0-or-later
"""

import importlib.util
import os
import shutil
import sys

import commands
import kafkatest

REMEDY = 'Most tests need pytest: install it for Python 3.15, or run scripts/deps --python.'


def find_pytest():
    """Return the command that runs pytest, or None."""
    if commands.OWN_PYTHON.with_name('pytest').exists():
        return [commands.SHARED_PYTHON if commands.CAN_SHARE else commands.OWN_PYTHON, '-B', '-m', 'pytest']
    if importlib.util.find_spec('pytest'):
        return [sys.executable, '-B', '-m', 'pytest']
    if program := shutil.which('pytest'):
        return [program]
    return None


command = find_pytest()
if not command:
    sys.exit(f'SKIPPED: {REMEDY}')  # The status is 1, so ctest fails. not_checked.py repeats the line at the end.
environment = dict(kafkatest.ENVIRONMENT, PYTEST_DISABLE_PLUGIN_AUTOLOAD='1', PYTHONDONTWRITEBYTECODE='1')
os.execve(command[0], [*command, '-q', *sys.argv[1:]], environment)
