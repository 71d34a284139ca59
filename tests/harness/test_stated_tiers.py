"""A test gets the tier that its own file states, and Python's deprecation warnings fail it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import sys
import warnings

import pytest

import commands
import kafkatest

PROJECT = f"""
cmake_minimum_required(VERSION 4.4)
project(sample NONE)
enable_testing()
include("{kafkatest.ROOT}/tests/Tiers.cmake")
add_test(NAME sample COMMAND true)
kafkashark_read_tier(sample ${{PROJECT_SOURCE_DIR}}/sample.py)
"""


def configure(folder, comment, status=0):
    (folder / 'CMakeLists.txt').write_text(PROJECT)
    (folder / 'sample.py').write_text(f'"""A test."""\n\n{comment}\n')
    return commands.run('cmake', '-GNinja', '-S', folder, '-B', folder / 'build', status=status)


def tier_in(folder):
    """Return the labels and the variables that ctest has for the test."""
    (test,) = json.loads(commands.run('ctest', '--test-dir', folder / 'build', '--show-only=json-v1').stdout)['tests']
    properties = {one['name']: one['value'] for one in test['properties']}
    return properties.get('LABELS', []) + properties.get('ENVIRONMENT', [])


@pytest.mark.parametrize(
    ('comment', 'expected'),
    [
        ('# Tier: long', ['long']),
        ('# Tier: quick, sampled', ['quick', 'KAFKASHARK_IS_SLOW=1']),
        ('# Tier of sample-2: long\n# Tier of sample: quick', ['quick']),
        ('# Tier of sample-2: long', []),
    ],
)
def test_the_comment_decides(tmp_path, comment, expected):
    configure(tmp_path, comment)
    assert tier_in(tmp_path) == expected


@pytest.mark.parametrize('comment', ['# Tier: slow', '# Tier: quick, long', '# Tier: quick\n# Tier of sample: long'])
def test_a_wrong_tier_stops_the_build(tmp_path, comment):
    assert 'must state one tier' in ' '.join(configure(tmp_path, comment, status=1).stderr.split())


def test_a_deprecation_is_an_error_in_a_test():
    with pytest.raises(DeprecationWarning):
        warnings.warn('old', DeprecationWarning, stacklevel=1)


def test_a_deprecation_is_an_error_in_a_program_that_a_test_starts():
    result = commands.run(sys.executable, '-c', 'import warnings; warnings.warn("old", DeprecationWarning)', status=1)
    assert 'DeprecationWarning' in result.stderr
