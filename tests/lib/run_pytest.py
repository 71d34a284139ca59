"""Runs pytest in the Python environment of the build: run_pytest.py [PYTEST ARGUMENT]...

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import sys
from pathlib import Path

import kafkatest

programs = Path(kafkatest.BUILD, 'python', 'bin')
if not (programs / 'pytest').exists():
    kafkatest.skip('pytest is not installed (scripts/deps --python)')
environment = dict(kafkatest.ENVIRONMENT, PYTEST_DISABLE_PLUGIN_AUTOLOAD='1')
os.execve(programs / 'python', [programs / 'python', '-B', '-m', 'pytest', '-q', *sys.argv[1:]], environment)
