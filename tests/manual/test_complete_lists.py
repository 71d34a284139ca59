"""The pages that list things leave none out.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import kafkatest

ROOT = Path(kafkatest.ROOT)


def test_the_map_has_every_folder_of_tests():
    first_cells = re.findall(r'^\| (.*?) \|', (ROOT / 'tests/README.md').read_text('utf-8'), re.M)
    sources = [path for pattern in ('*/*.py', '*/*.c') for path in (ROOT / 'tests').glob(pattern)]
    assert set(re.findall(r'`(\w+)`', ' '.join(first_cells))) == {path.parent.name for path in sources}


def test_the_manual_names_every_expert_info_of_the_dissector():
    names = re.findall(r'"kafka\.expert\.(\w+)"', (ROOT / 'plugin/wireshark/expert.c').read_text('utf-8'))
    manual = ''.join(page.read_text('utf-8') for page in (ROOT / 'docs').glob('*.md'))
    assert names
    assert [name for name in names if not re.search(rf'\.{name}\b', manual)] == []
