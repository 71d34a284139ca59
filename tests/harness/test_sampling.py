"""Under plain scripts/test, a slow pytest file runs a seeded sample of its cases.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shutil
import sys
from pathlib import Path
from types import SimpleNamespace

import commands
import kafkatest
import sampling

TESTS = Path(kafkatest.ROOT, 'tests')
CASES = 'import pytest\n@pytest.mark.parametrize("number", range(20))\ndef test(number): pass'


def passed(folder, is_sampling, is_slow):
    shutil.copy(TESTS / 'conftest.py', folder)
    (folder / 'test_many.py').write_text(CASES)
    variables = {
        'PYTHONPATH': f'{TESTS}/lib:{kafkatest.ROOT}/scripts',
        'KAFKASHARK_SAMPLE': '1' if is_sampling else None,
        'KAFKASHARK_IS_SLOW': '1' if is_slow else None,
    }
    output = commands.run(sys.executable, '-B', TESTS / 'lib/run_pytest.py', '-vv', folder, variables=variables).stdout
    return re.findall(r'test\[(\d+)\] PASSED', output)


def test_a_slow_file_runs_the_same_quarter_each_time(tmp_path):
    sample = passed(tmp_path, is_sampling=True, is_slow=True)
    assert len(sample) == 5
    assert passed(tmp_path, is_sampling=True, is_slow=True) == sample


def test_other_runs_and_other_files_have_every_case(tmp_path):
    assert len(passed(tmp_path, is_sampling=False, is_slow=True)) == 20
    assert len(passed(tmp_path, is_sampling=True, is_slow=False)) == 20


def test_an_edited_file_runs_whole(tmp_path, monkeypatch):
    edited = tmp_path.resolve() / 'test_edited.py'
    monkeypatch.setattr(sampling, 'edited_files', lambda: {edited})
    assert sampling.left_out([SimpleNamespace(name=f'test[{number}]', path=edited) for number in range(8)]) == []


def test_a_program_gets_a_sample_only_if_one_is_wanted(monkeypatch):
    names = list('abcdefgh')
    monkeypatch.setenv('KAFKASHARK_IS_SLOW', '1')
    monkeypatch.setenv('KAFKASHARK_SAMPLE', '')
    assert sampling.chosen(names) == names
    monkeypatch.setenv('KAFKASHARK_SAMPLE', '1')
    assert len(set(sampling.chosen(names)) & set(names)) == 2


def test_a_single_case_is_never_left_out(tmp_path):
    assert sampling.left_out([SimpleNamespace(name='test', path=tmp_path)]) == []


def test_a_test_of_secrets_is_never_left_out(tmp_path):
    cases = [SimpleNamespace(name=f'test_no_password_is_shown[{number}]', path=tmp_path) for number in range(8)]
    assert sampling.left_out(cases) == []
