"""Without the Python environment of scripts/deps, ctest uses the system's pytest, or fails and names the remedy.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import shutil
import sys
from pathlib import Path

import pytest

import commands
import kafkatest

RUN_PYTEST = Path(kafkatest.ROOT, 'tests/lib/run_pytest.py')
REMEDY = 'install it for Python 3.15, or run scripts/deps --python'


@pytest.fixture
def ctest(tmp_path, build_dir):
    """ctest(TESTS) runs these lines of CTestTestfile.cmake, with the settings of our build folder."""

    def run(tests, *options, status=0):
        shutil.copy(build_dir / 'CTestCustom.cmake', tmp_path)
        (tmp_path / 'CTestTestfile.cmake').write_text(tests)
        return commands.run(shutil.which('ctest'), *options, cwd=tmp_path, status=status).stdout

    return run


def start_pytest(tmp_path, **variables):
    """With -S, this Python does not see its packages, and tmp_path is a build folder without an environment."""
    variables = {'KAFKASHARK_BUILD': tmp_path, 'PATH': tmp_path, 'PYTHONPATH': None} | variables
    return commands.run(
        Path(sys.executable).resolve(), '-SB', RUN_PYTEST, '--version', variables=variables, status=None
    )


def test_without_pytest_it_fails_with_the_remedy(tmp_path):
    result = start_pytest(tmp_path)
    assert result.returncode == 1
    assert REMEDY in result.stderr and result.stderr.count('\n') == 1


def test_the_pytest_on_the_path_is_used(tmp_path):
    (tmp_path / 'pytest').write_text('#!/bin/sh\necho "called with $*"\n')
    (tmp_path / 'pytest').chmod(0o755)
    assert start_pytest(tmp_path).stdout == 'called with -q --version\n'


def test_the_pytest_of_the_same_python_is_used(tmp_path):
    (tmp_path / 'pytest.py').write_text('print("the module")')
    assert start_pytest(tmp_path, PYTHONPATH=tmp_path).stdout == 'the module\n'


def test_the_snapshots_and_the_cases_fail_with_the_search_for_pytest(ctest, build_dir):
    listing = json.loads(ctest(f'subdirs("{build_dir}/tests")', '--show-only=json-v1'))
    properties = {test['name']: {one['name']: one['value'] for one in test['properties']} for test in listing['tests']}
    assert properties['pytest']['FIXTURES_SETUP'] == ['pytest']
    assert 'SKIP_RETURN_CODE' not in properties['pytest']
    for name in 'golden-snapshots', 'cases-conversations':
        assert 'pytest' in properties[name]['FIXTURES_REQUIRED']


def test_the_last_lines_say_what_was_not_checked(ctest):
    output = ctest("""
        add_test(whole true)
        add_test(part sh -c "echo SKIPPED: this tshark has no Lua")
        add_test(failing sh -c "echo SKIPPED: pytest is missing >&2; exit 1")
    """, status=8)  # fmt: skip
    assert output.endswith('\nNot checked:\n    part: this tshark has no Lua\n    failing: pytest is missing\n')
    assert 'Not checked' not in ctest('add_test(whole true)')


@pytest.mark.parametrize(('module', 'is_skipped'), [('pyarrow', True), ('kafkatrafic', False)])
def test_only_a_missing_package_skips_a_file(tmp_path, module, is_skipped):
    shutil.copy(RUN_PYTEST.parents[1] / 'conftest.py', tmp_path)
    (tmp_path / 'test_import.py').write_text(f"""raise ModuleNotFoundError("No module named '{module}'")""")
    script = """
import pathlib, sys, pytest, commands
commands.OWN_PYTHON = pathlib.Path('missing')
sys.exit(pytest.main(['-p', 'no:cacheprovider']))"""
    variables = {'PYTHONPATH': f'{RUN_PYTEST.parent}:{kafkatest.ROOT}/scripts', 'CI': None}
    result = commands.run(sys.executable, '-Bc', script, variables=variables, cwd=tmp_path, status=None)
    assert result.returncode == (kafkatest.SKIPPED if is_skipped else pytest.ExitCode.INTERRUPTED)
