"""The plugin's data give the same texts as the labels, from which earlier releases wrote them, for all sample captures.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

from pathlib import Path

import pytest

import kafkatest
from pairs import both_ways

PCAPS = Path(kafkatest.ROOT, 'pcaps')
CAPTURES = sorted(path for folder in ('.', 'runs', 'values', 'cases') for path in (PCAPS / folder).glob('*.pcap*'))


@pytest.mark.parametrize('path', CAPTURES, ids=lambda path: str(path.relative_to(PCAPS)))
def test_both_ways_give_the_same_texts(path):
    options = kafkatest.options(str(path.relative_to(PCAPS).with_suffix('')))
    if (schemas := path.with_suffix('.schemas')).is_dir():
        options.append(f'-okafka.schema_folder:{schemas}')
    of_data, of_labels = both_ways(path, options)
    assert of_data == of_labels
