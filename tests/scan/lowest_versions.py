#!/usr/bin/env python3
"""Runs scans and reports with the lowest versions that pyproject.toml allows. Installing them needs the network.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import os
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The tests themselves run in the build's environment. The programs that they start use KAFKASHARK_PYTHON.
TESTS = 'test_storage.py', 'test_upgrade.py', 'test_whole_rings.py', 'test_report.py'


def lowest_versions():
    project = tomllib.loads((ROOT / 'pyproject.toml').read_text('utf-8'))['project']
    requirements = itertools.chain(project['dependencies'], *project['optional-dependencies'].values())
    return ['=='.join(re.fullmatch(r'([\w-]+)>=([\d.]+).*', requirement).groups()) for requirement in requirements]


def main():
    with tempfile.TemporaryDirectory() as folder:
        python = f'{folder}/bin/python'
        subprocess.run([sys.executable, '-m', 'venv', folder], check=True)
        subprocess.run([python, '-m', 'pip', 'install', '-q', '--no-compile', *lowest_versions()], check=True)
        command = [sys.executable, ROOT / 'tests/lib/run_pytest.py', *(ROOT / 'tests/scan' / name for name in TESTS)]
        return subprocess.run([*command, *sys.argv[1:]], env=dict(os.environ, KAFKASHARK_PYTHON=python)).returncode


if __name__ == '__main__':
    sys.exit(main())
