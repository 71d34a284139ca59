"""Runs pytest in the Python environment of the build: run_pytest.py [PYTEST ARGUMENT]...

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import sys

import commands
import kafkatest

if not commands.OWN_PYTHON.with_name('pytest').exists():
    kafkatest.skip('pytest is not installed (scripts/deps --python)')
environment = dict(kafkatest.ENVIRONMENT, PYTEST_DISABLE_PLUGIN_AUTOLOAD='1')
python = commands.SHARED_PYTHON if commands.CAN_SHARE else commands.OWN_PYTHON
os.execve(python, [python, '-B', '-m', 'pytest', '-q', *sys.argv[1:]], environment)
