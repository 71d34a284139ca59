"""scripts/test --changed selects the quick tests, and those of the areas that a change touches.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
from pathlib import Path

import pytest

import changed_tests
import commands
import kafkatest
from changed_files import NoHistory

ROOT = Path(kafkatest.ROOT)


@pytest.fixture(scope='module')
def folder(build_dir, tmp_path_factory):
    """ctest writes a log even for a listing, so it must not run in the folder of the ctest that runs this test."""
    folder = tmp_path_factory.mktemp('listing')
    (folder / 'CTestTestfile.cmake').write_text(f'subdirs("{build_dir}/tests")\n')
    return folder


@pytest.fixture
def tests(folder, monkeypatch):
    monkeypatch.chdir(ROOT)
    return changed_tests.listed_tests(str(folder))


@pytest.fixture
def added_by(tests, monkeypatch):
    """added_by(*PATHS) returns the tests that a change of these files adds to the quick ones."""

    def select(*paths):
        monkeypatch.setattr(changed_tests, 'changed_files', lambda: set(map(Path, paths)))
        names = set(changed_tests.selected_names(tests))
        quick = {test.name for test in tests if 'quick' in test.labels}
        assert {'lint-changed', 'golden-snapshots'} <= quick <= names
        return names - quick

    return select


def test_no_change_selects_only_the_quick_tests(added_by):
    assert added_by() == set()


def test_a_source_file_selects_its_area_without_the_long_tests(added_by):
    names = added_by('python/kafkashark/commands/run/session.py', 'plugin/kafka07/any.c')
    assert {'run-command-line', 'legacy-recognition'} <= names
    assert all(name.startswith(('run-', 'legacy-')) for name in names)
    assert not {'run-java-agent', 'legacy'} & names


def test_a_changed_test_selects_itself_even_if_it_is_long(added_by):
    assert added_by('tests/run/test_java_agent.py') == {'run-java-agent'}


def test_a_helper_selects_the_tests_of_its_folder(added_by):
    assert added_by('tests/run/mock_broker.py') == added_by('recorder/any.c')


@pytest.mark.parametrize('path', ['CMakeLists.txt', 'tests/lib/kafkatest.py', 'tests/conftest.py', 'new/file.c'])
def test_a_file_in_no_area_selects_every_area(added_by, tests, path):
    assert added_by(path) == {test.name for test in tests if not {'quick', 'long'} & set(test.labels)}


def test_a_source_archive_selects_every_area(tests, monkeypatch, capsys):
    def fail():
        raise NoHistory('this is not a clone')

    monkeypatch.setattr(changed_tests, 'changed_files', fail)
    assert changed_tests.selected_names(tests) == [test.name for test in tests if 'long' not in test.labels]
    assert 'this is not a clone' in capsys.readouterr().err


def test_ctest_accepts_a_pattern_with_all_names(tests, folder):
    pattern = f'^({"|".join(test.name for test in tests)})$'
    assert f'Total Tests: {len(tests)}\n' in commands.run('ctest', '-N', '-R', pattern, cwd=folder).stdout


def test_every_row_names_existing_files_and_tests(tests):
    paths = []
    for parent, folders, files in os.walk('.'):
        folders[:] = [name for name in folders if name not in ('build', '.git')]
        paths += [Path(parent, name).as_posix() for name in files]
    for line in (ROOT / 'tests/areas.txt').read_text('utf-8').splitlines():
        if line and not line.startswith('#'):
            pattern, *areas = line.split()
            assert any(re.match(pattern, path) for path in paths), pattern
            for area in areas:
                assert any(test.path.startswith(f'tests/{area}') and 'long' not in test.labels for test in tests), area
