"""The functions that the pages for developers name exist.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
PAGES = (
    'ARCHITECTURE.md',
    'CONTRIBUTING.md',
    'SPECIFICATIONS.md',
    'diagnosis/README.md',
    'docs/development/wireshark-internals.md',
)
FOLDERS = 'diagnosis', 'generator', 'plugin', 'python', 'recorder', 'tests/diagnosis', 'tests/lib'


@pytest.fixture(scope='module')
def words():
    sources = [path for folder in FOLDERS for path in (ROOT / folder).rglob('*') if path.suffix in ('.c', '.h', '.py')]
    return {word for path in sources for word in re.findall(r'\w+', path.read_text('utf-8'))}


@pytest.mark.parametrize('page', PAGES)
def test_a_named_function_exists(words, page):
    names = set(re.findall(r'`([a-z_0-9]+)\(\)`', (ROOT / page).read_text('utf-8')))
    assert names - words == set()
