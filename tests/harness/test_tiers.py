"""Which tests scripts/test selects, and what it installs for them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
PROJECT = """
add_test(small true)
add_test(medium sh -c "echo $KAFKASHARK_SAMPLE >sample.txt")
add_test(large true)
set_tests_properties(small PROPERTIES LABELS quick)
set_tests_properties(large PROPERTIES LABELS long)
"""
NOTICE = 'The long tests were left out'


@pytest.fixture
def run(tmp_path):
    """Runs a script in a checkout that has three tests, and that neither builds nor installs."""
    for folder in 'scripts', 'build', '.ci':
        (tmp_path / folder).mkdir()
    for name in 'scripts/test', 'scripts/common.sh', '.ci/run':
        shutil.copy(ROOT / name, tmp_path / name)
    for name in 'build', 'deps', 'tshark':
        (tmp_path / 'scripts' / name).write_text(f'#!/bin/sh\necho "called {name} $*"\n')
        (tmp_path / 'scripts' / name).chmod(0o755)
    (tmp_path / 'scripts/changed_tests.py').write_text('print("^(small|medium)$")')
    (tmp_path / 'build/CTestTestfile.cmake').write_text(PROJECT)
    environment = dict(kafkatest.ENVIRONMENT, KAFKASHARK_BUILD=str(tmp_path / 'build'))
    return lambda command: subprocess.check_output(command.split(), cwd=tmp_path, env=environment, text=True)


@pytest.mark.parametrize(
    ('options', 'tests', 'dependencies', 'has_notice'),
    [
        ('', 'medium small', '--short-test', True),
        ('-E small', 'medium', '--short-test', True),
        ('--all', 'large medium small', '--test', False),
        ('-E small --all', 'large medium', '--test', False),
        ('--quick', 'small', '--short-test', False),
        ('--quick -R l', 'small', '--short-test', False),
        ('--changed', 'medium small', '--short-test', False),
        ('--changed -E small', 'medium', '--short-test', False),
        ('-R large', 'large', '--test', False),
        ('-R medium', 'medium', '--short-test', False),
        ('-L long', 'large', '--test', False),
    ],
)
def test_selection(run, options, tests, dependencies, has_notice):
    output = run(f'scripts/test {options}')
    assert sorted(re.findall(r'Test +#\d+: (\w+) .*Passed', output)) == tests.split()
    assert re.findall(r'called deps (.*)', output) == ['--java'] * ('--all' in options) + [dependencies]
    assert (NOTICE in output) == has_notice


@pytest.mark.parametrize(('options', 'sample'), [('', '1'), ('--all', ''), ('--changed', ''), ('-R medium', '')])
def test_only_the_plain_run_takes_a_sample(run, tmp_path, options, sample):
    run(f'env KAFKASHARK_SAMPLE=inherited scripts/test {options}')
    assert (tmp_path / 'build/sample.txt').read_text().strip() == sample


def test_ci_runs_everything_and_ends_with_the_summary_of_ctest(run):
    output = run('.ci/run')
    assert '100% tests passed out of 3' in output
    assert output.splitlines()[-1].startswith('Total Test time')


@pytest.fixture
def listed(build_dir, tmp_path):
    """listed(*options) returns the tests of this build that ctest selects."""
    # ctest writes a log even for a listing, so it must not run in the folder of the ctest that runs this test.
    (tmp_path / 'CTestTestfile.cmake').write_text(f'subdirs("{build_dir}/tests")\n')
    command = 'ctest', '--test-dir', tmp_path, '--show-only=json-v1'
    return lambda *options: json.loads(subprocess.check_output([*command, *options]))['tests']


def test_every_area_has_a_test_that_is_not_long(listed):
    def areas(*options):
        words = [word for test in listed(*options) for word in test.get('command', [])]
        return {match[1] for word in words if (match := re.search(r'/tests/(\w+)/[^/]+$', word))}

    assert {'gui', 'scan', 'bounds'} <= areas('-L', '^long$') <= areas('-LE', '^long$')


def test_a_stated_tier_names_a_test_of_its_file(listed):
    scripts = {test['name']: test.get('command', []) for test in listed()}
    for script in {word for command in scripts.values() for word in command if word.startswith(f'{ROOT}/')}:
        for name in re.findall(rb'^# Tier of (.*):', Path(script).read_bytes(), re.M):
            assert script in scripts[name.decode()]


def test_ctest_checks_the_plugin_even_for_a_single_test(listed):
    assert {test['name'] for test in listed('-R', '^truncate$')} == {'plugin', 'truncate'}


@pytest.mark.parametrize('variables', [kafkatest.BUILTIN, {'KAFKASHARK_BUILD': '/nonexistent'}], ids=str)
def test_that_check_does_not_vouch_for_another_dissector(variables):
    environment = dict(kafkatest.ENVIRONMENT, KAFKASHARK_CHECKED_BUILD=kafkatest.BUILD) | variables
    command = sys.executable, '-Bc', 'import kafkatest; kafkatest.require_plugin()'
    run = subprocess.run(command, cwd=ROOT / 'tests/lib', env=environment, capture_output=True, text=True)
    assert run.returncode == 1 and re.search('NOT loaded|no plugin', run.stderr)


def test_pytest_can_collect_all_folders_at_once():
    """It imports each file by its name alone."""
    names = [path.name for path in ROOT.glob('tests/*/test_*.py')]
    assert [name for name in names if names.count(name) > 1] == []


def test_pytest_runs_every_test_of_ctest(listed, build_dir, python_packages):
    command = sys.executable, '-Bm', 'pytest', '--collect-only', '-q', 'tests'
    output = subprocess.check_output(command, cwd=ROOT, env=kafkatest.ENVIRONMENT, text=True)
    files = {f'{area}-{name}'.replace('_', '-') for area, name in re.findall(r'^(\w+)/test_(\w+)\.py::', output, re.M)}
    programs = set(re.findall(r'^test_programs\.py::test_program\[(.*)\]$', output, re.M))
    if not (build_dir / 'recorder/recorder.so').exists():
        programs.remove('fuzz-symbols')
    assert files | programs | {'plugin', 'pytest'} == {test['name'] for test in listed()}
    assert {f'unit-{path.stem[5:]}'.replace('_', '-') for path in ROOT.glob('tests/unit/test_*.c')} <= programs
