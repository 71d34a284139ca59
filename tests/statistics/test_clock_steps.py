"""Statistics print the time at which a frame was captured, also after the capturing host's clock has stepped.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import json
from datetime import UTC, datetime

import pytest

from kafkatraffic import Traffic, batch


def captured_at(net, folder):
    """Frame number -> its time in the file, according to Wireshark."""
    times = {}
    for line in net.run(folder, '-Tfields', '-eframe.number', '-eframe.time_epoch').splitlines():
        frame, seconds, fraction = line.replace('.', '\t').split('\t')
        times[int(frame)] = f'{datetime.fromtimestamp(int(seconds), UTC):%Y-%m-%dT%H:%M:%S}.{fraction}Z'
    return times


@pytest.mark.parametrize('passes', [(), ('-2',)], ids=['one pass', 'two passes'])
def test_times_after_the_clock_steps_back(tmp_path, passes):
    net = Traffic()
    client = net.connect()
    for step in 60000, -30000, 1000, -20000:
        net.pause(step)
        client.produce(batch())
    expected = captured_at(net, tmp_path)
    assert list(expected.values()) != sorted(expected.values())

    for name, count in ('messages', 8), ('records', 4):
        lines = [json.loads(line) for line in net.run(tmp_path, *passes, f'-qzkafka,{name}').splitlines()]
        assert len(lines) == count
        assert [line['time'] for line in lines] == [expected[line['frame']] for line in lines]

    rows = list(csv.DictReader(net.run(tmp_path, *passes, '-qzkafka,exchanges').splitlines(), delimiter='\t'))
    assert len(rows) == 4
    assert [row['request_time'] for row in rows] == [expected[int(row['request_frame'])] for row in rows]
