"""pytest warns of the golden texts that no test uses, and of no others.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import re
import subprocess
import sys

import pytest

import kafkatest

WARNING = 'kafkashark.UnusedGoldenTextWarning'
# Only the names of texts matter here, so a stub replaces the command that writes and compares them.
CONFTEST = """import pathlib, types, pytest
from kafkashark import library
def call(words):
    text = pathlib.Path(words[-1].partition('=')[2])
    text.parent.mkdir(parents=True, exist_ok=True)
    text.touch()
    return types.SimpleNamespace(status=0, warn=lambda: None)
library.call = call
@pytest.fixture
def check(kafka_golden):
    return lambda name=None: kafka_golden.check('run.pcap', name=name)
@pytest.fixture
def bad_setup():
    assert False
@pytest.fixture
def bad_teardown():
    yield
    assert False
"""
HEADING = '# kafkashark golden --effects, format 2, level 4\n'
FIRST = 'def test_a(check): check()\n'
SHOP = FIRST + 'def test_b(check): check()\nclass TestC:\n    @pytest.mark.slow\n    def test_c(self, check): check()\n'
SHOP_TEXTS = 'test_a', 'test_b', 'TestC.test_c'


class Project:
    def __init__(self, root):
        self.root = root
        self.folder = root / '__kafka_golden__/test_shop'
        self.output = ''
        (root / 'conftest.py').write_text(CONFTEST)
        (root / 'pytest.ini').write_text('[pytest]\nmarkers = slow\n')

    def write(self, source, *stems):
        (self.root / 'test_shop.py').write_text('import os, pytest\n' + source, 'utf-8')
        for stem in stems:
            self.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / f'{stem}.txt').write_text(HEADING)

    def unused(self, options='', status=0):
        """Run pytest, and return the stems of the texts that it reports."""
        variables = {'PYTHONPATH': os.path.join(kafkatest.ROOT, 'python'), 'PYTEST_DISABLE_PLUGIN_AUTOLOAD': '1'}
        variables['PYTEST_PLUGINS'] = 'kafkashark.pytest_plugin'
        command = [sys.executable, '-Bm', 'pytest', *options.split()]
        done = subprocess.run(command, cwd=self.root, env=os.environ | variables, capture_output=True, text=True)
        self.output = done.stdout + done.stderr
        assert done.returncode == status, self.output
        assert 'Traceback' not in self.output and 'Pluggy' not in self.output
        return re.findall(r'([^/]+)\.txt(?::0)?: UnusedGoldenTextWarning', self.output)


@pytest.fixture
def project(tmp_path, python_packages):
    return Project(tmp_path)


@pytest.mark.parametrize('options', ['', '-p xdist -n2', '--kafka-update', '-Werror', '-o filterwarnings=error'])
def test_each_unused_text_is_reported_once_and_kept(project, options):
    unused = ['TestC.test_c-refunds', 'test_a.2', 'test_gone', 'test_plain']
    project.write(SHOP + 'def test_plain(): pass', *SHOP_TEXTS, *unused)
    assert project.unused(f'{options} --junitxml=junit.xml') == unused
    assert 'warnings summary' in project.output and '4 passed, 4 warnings' in project.output
    assert len(os.listdir(project.folder)) == 7
    assert '<propert' not in (project.root / 'junit.xml').read_text()


@pytest.mark.parametrize(
    ('options', 'status', 'unused'),
    [
        (f'-Werror -Wignore::{WARNING}', 0, []),
        (f'-Werror::{WARNING}', 1, ['test_a', 'test_b']),
        (f'-p xdist -n1 -Werror -o filterwarnings=error::{WARNING}', 1, ['test_a', 'test_b']),
        ('-Werror::UserWarning', 0, ['test_a', 'test_b']),
        ('--max-warnings=0', 0, ['test_a', 'test_b']),
        ('-o max_warnings=0', 0, ['test_a', 'test_b']),
        ('-p no:warnings -p no:terminal', 0, ['test_a', 'test_b']),
    ],
)
def test_only_a_filter_with_the_class_fails_the_run(project, options, status, unused):
    project.write('def test_a(): pass', 'test_a', 'test_b')
    assert project.unused(options, status) == unused


@pytest.mark.parametrize(
    ('options', 'unused'),
    [
        ('-k test_a', ['test_a.2']),
        ('-m slow', []),
        ('test_shop.py::test_a test_shop.py::test_b', ['test_a.2']),
        ('--deselect test_shop.py::test_a', []),
        ('--collect-only', []),
        ('--setup-only', []),
    ],
)
def test_a_selection_reports_only_the_texts_of_its_tests(project, options, unused):
    project.write(SHOP, *SHOP_TEXTS, 'test_a.2', 'test_gone')
    assert project.unused(options) == unused


@pytest.mark.parametrize('option', ['--lf', '--sw'])
def test_a_resumed_run_is_not_the_whole_file(project, option):
    project.write(FIRST + 'def test_b(): assert False', *SHOP_TEXTS[:2])
    assert project.unused(option, status=1 if option == '--lf' else 2) == []
    project.write(FIRST + 'def test_b(check): check()', 'test_gone')
    assert project.unused(option) == []
    assert '1 passed' in project.output


def test_a_test_that_did_not_pass_keeps_its_texts(project):
    source = """
def test_b(): assert False
def test_c(): pytest.skip()
def test_d(): pytest.xfail()
def test_e(bad_setup): pass
def test_f(bad_teardown): pass
def test_g(subtests):
    with subtests.test(): pytest.skip()
@pytest.mark.parametrize('broker', [])
def test_h(broker): pass
"""
    project.write(FIRST + source, *(f'test_{letter}' for letter in 'abcdefg'), 'test_h[local]', 'test_gone')
    assert project.unused(status=1) == ['test_gone']
    assert project.unused('-x', status=1) == []


@pytest.mark.parametrize(
    ('source', 'options', 'status'),
    [
        ('pytest.skip(allow_module_level=True)', '', 5),
        ('missing_name', '', 2),
        ('raise KeyboardInterrupt', '', 2),
        ('def test_b(): raise KeyboardInterrupt', '', 2),
        ('def test_b(): os._exit(1)\ndef test_d(): pass', '-p xdist -n1', 1),
        (
            'class TestC:\n    @pytest.mark.parametrize("missing", [1])\n    def test_c(self): pass',
            '--continue-on-collection-errors',
            1,
        ),
    ],
)
def test_a_file_that_did_not_run_to_its_end_keeps_its_texts(project, source, options, status):
    project.write(FIRST + source, *SHOP_TEXTS)
    assert project.unused(options, status) == []


def test_a_name_that_fits_several_tests_needs_all_of_them(project):
    source = """
IDS = ['a/b', 'a', 'x' * 130 + '1', 'é::1']
SIMILAR = ['a:b', 'a]-[b', 'x' * 130 + '2', 'é//1']
@pytest.mark.parametrize('value', IDS + [pytest.param(value, marks=pytest.mark.slow) for value in SIMILAR])
def test_a(check, value):
    check(); check(); check('dead letters')
"""
    project.write(source)
    assert project.unused('--kafka-update') == []
    assert project.unused('-m slow') == []
    assert project.unused('test_shop.py::test_a[a]') == []
    project.write(source.replace('check(); ', '', 1))
    assert len(project.unused()) == 8


def test_a_suite_without_texts_has_no_hook_for_each_test(project):
    project.write("""import sys
def test_a(pytestconfig):
    assert 'kafkashark.fixture' not in sys.modules
    hooks = pytestconfig.pluginmanager.get_hookcallers(sys.modules['kafkashark.pytest_plugin'])
    assert not [hook for hook in hooks if 'runtest' in hook.name or 'item' in hook.name]
""")
    assert project.unused() == []
