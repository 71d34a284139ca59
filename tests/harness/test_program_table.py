"""pytest reports the result of a program in tests/programs.txt as ctest does.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import kafkatest

TESTS = Path(kafkatest.ROOT, 'tests')
SCRIPTS = {
    'fails': 'print("3 records are missing"); exit(1)',
    'skips': 'import kafkatest; kafkatest.skip("xxd is not installed")',
    'skips-a-part': 'import kafkatest; kafkatest.skip_part("this tshark has no Lua")',
}


def test_results(tmp_path):
    rows = ['# a comment', '', 'built {unit-name}', 'not-built {no-such-target}']
    for name, text in SCRIPTS.items():
        (tmp_path / f'{name}.py').write_text(text)
        rows.append(f'{name} python {name}.py')
    (tmp_path / 'programs.txt').write_text('\n'.join(rows))
    shutil.copy(TESTS / 'test_programs.py', tmp_path)
    (tmp_path / 'conftest.py').write_text(
        f'{(TESTS / "conftest.py").read_text("utf-8")}\nkafkatest.require_plugin()\nkafkatest.ROOT = {str(tmp_path)!r}'
    )
    environment = dict(kafkatest.ENVIRONMENT, CI='', PYTHONPATH=str(TESTS / 'lib'))
    command = sys.executable, TESTS / 'lib/run_pytest.py', '-vv', '-rs', tmp_path
    output = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True).stdout
    assert dict(re.findall(r'test_program\[(.*)\] ([A-Z]+)', output)) == {
        'built': 'PASSED',
        'not-built': 'SKIPPED',
        'fails': 'FAILED',
        'skips': 'SKIPPED',
        'skips-a-part': 'PASSED',
    }
    for reason in '3 records are missing', 'xxd is not installed', 'this tshark has no Lua', 'no-such-target':
        assert reason in output
