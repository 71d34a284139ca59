"""No story of a recorded capture contradicts its messages, and the audit catches false statements.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json

import pytest

import story_audit
from kafkatraffic import Traffic, batch
from recorded_captures import CAPTURES, joined
from story_telling import tell


@pytest.mark.parametrize('name', CAPTURES)
def test_the_stories_agree_with_the_messages(name):
    path, options = CAPTURES[name]
    assert story_audit.faults(*tell(path, *joined(options))) == []


@pytest.fixture(scope='module')
def reading(tmp_path_factory):
    """A client fetches 2 records a second, 12 times, with a pause of 20 s after the third. It commits up to 4."""
    net, path = Traffic(), tmp_path_factory.mktemp('stories') / 'traffic.pcap'
    reader = net.connect('reader')
    for step in range(12):
        reader.fetch(2 * step, HighWatermark=500, Records=batch(2, 2 * step)).commit(min(2 * step + 2, 4))
        net.pause(19_996 if step == 2 else 996)
    reader.close()
    net.refuse()
    net.connect('other').heartbeat()
    net.write(path)
    facts, told = tell(path)
    assert story_audit.faults(facts, told) == []
    return facts, told


@pytest.mark.parametrize(
    ('part', 'true', 'false'),
    [
        ('stories', 'every 1.0 s', 'every 2.7 s'),
        ('stories', 'every 1.0 s', 'in bursts every 22.0 s'),
        ('stories', 'every 1.0 s', 'slowest 1 ms at 0.0'),
        ('stories', 'every 1.0 s', 'it has tried 12 times'),
        ('stories', 'pause of 20.0 s', 'pause of 5.0 s'),
        ('stories', 's at 2.0', 's at 22.0'),
        ('stories', 'pause of 20.0 s at 2.0', 'every 1.0 s'),
        ('stories', 'pause of', '2 pauses over 5.0 s, the longest'),
        ('stories', '24 records in', '22 records in'),
        ('stories', '12 batches', '13 batches'),
        ('stories', '476 offsets behind', '478 offsets behind'),
        ('stories', '0→22', '0→20'),
        ('stories', '0→22', '0→22 (back 4→2 at 1.0)'),
        ('stories', 'orders[0]=0', 'orders[1]=0'),
        ('stories', 'still since 1.0', 'still since 2.0'),
        ('stories', 'open for 31.0 s', 'open for 30.0 s'),
        ('stories', 'after OffsetCommit', 'after Fetch'),
        ('stories', 'maxWaitMs=500', 'maxWaitMs=100'),
        ('stories', '10.0.0.2:9092', '10.0.0.3:9092'),
        ('stories', '"count": 12', '"count": 11'),
        ('stories', '"last": 30.003', '"last": 31.003'),
        ('stories', '"median_ms": 1.0', '"median_ms": 2.0'),
        ('stories', '"left_out": []', '"left_out": ["1 request in flight at the end"]'),
        ('stories', '"host", "client_id": null', '"client", "client_id": "reader"'),
        ('list', '"requests": 24', '"requests": 25'),
        ('list', '"failed_connections": 1', '"failed_connections": 2'),
        ('list', '"other"', '"reader"'),
        ('table', '"records": 24', '"records": 22'),
        ('table', '"connections": 1', '"connections": 2'),
    ],
)
def test_the_audit_catches_a_false_statement(reading, part, true, false):
    facts, told = reading
    text = json.dumps(told[part], ensure_ascii=False)
    assert true in text
    assert story_audit.faults(facts, told | {part: json.loads(text.replace(true, false, 1))})
