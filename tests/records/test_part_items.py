"""The lines of a record's key and value in the packet details.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic


@pytest.mark.parametrize('name', ['values/registry.pcap', 'java44-txn.pcap'])
def test_decoded_value_shows_its_length_once(name: str) -> None:
    path = str(Path(kafkatest.ROOT, 'pcaps', name))
    tree = kafkatest.tshark('-2', '-r', path, '-Ykafka.record', '-Okafka')
    assert re.search(r'^( +)value length: \d+\n\1value: .*\n\1    \w', tree, re.M)
    assert not re.search(r'^( +)(key|value): .*\n\1    length: ', tree, re.M)
    assert kafkatest.tshark('-2', '-r', path, '-Ykafka.record && kafka.content.length > 0')
