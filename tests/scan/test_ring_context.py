"""The rows of a ring buffer have the lags, rebalances and times of the whole capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

import busy
import kafkatest
import pcapfiles
from scanning import scan

WHOLE = Path(kafkatest.ROOT, 'pcaps/java44-consume-sticky.pcap')
NAMES = [f'b.pcap{number}' for number in range(8)]
COLUMNS = 'topic_lag', 'rebalance', 'queue_ms', 'broker_ms'


def values(dataset):
    return {
        (row['client_port'], row['correlation_id']): [row[name] for name in COLUMNS] for row in pcapfiles.table(dataset)
    }


@pytest.mark.parametrize(
    'steps',
    [[range(8)], [range(4, 8), range(4)], [range(7), [7]]],
    ids=['at once', 'out of order', 'one more'],
)
def test_a_ring_has_the_values_of_the_whole_capture(tmp_path, steps):
    parts = pcapfiles.split(WHOLE, len(NAMES))
    for numbers in steps:
        pcapfiles.write(tmp_path / 'ring', [NAMES[n] for n in numbers], [parts[n] for n in numbers])
        scan(tmp_path / 'ring', '-o', tmp_path / 'out')
    scan(WHOLE, '-o', tmp_path / 'whole')
    expected = values(tmp_path / 'whole')
    assert values(tmp_path / 'out') == expected
    assert any(lag for lag, *_ in expected.values()) and any(rebalance for _, rebalance, *_ in expected.values())


def test_a_request_waits_behind_one_of_an_earlier_file(tmp_path):
    busy.write(whole := tmp_path / 'busy.pcap', connections=4, count=10)
    pcapfiles.write(tmp_path / 'ring', NAMES, pcapfiles.split(whole, len(NAMES)))
    scan(tmp_path / 'ring', '-o', tmp_path / 'out')
    scan(whole, '-o', tmp_path / 'whole')
    expected = values(tmp_path / 'whole')
    assert values(tmp_path / 'out') == expected and any(queue for _, _, queue, _ in expected.values())


def test_a_short_window_leaves_the_values_of_earlier_files(tmp_path):
    parts = pcapfiles.split(WHOLE, len(NAMES))
    pcapfiles.write(tmp_path / 'ring', NAMES[:-1], parts[:-1])
    scan(tmp_path / 'ring', '-o', tmp_path / 'out')
    before = {key: found for key, found in values(tmp_path / 'out').items() if found[-1] is not None}
    pcapfiles.write(tmp_path / 'ring', NAMES[-1:], parts[-1:])
    scan(tmp_path / 'ring', '--window', '4M', '-o', tmp_path / 'out')
    after = values(tmp_path / 'out')
    assert before and before == {key: after[key] for key in before}
