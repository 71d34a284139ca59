"""However segments are cut, repeated and reordered, every mode reports the exchanges of the intact capture.

The messages are real ones, and random ones from Kafka's own classes for every version of every API with records.
SEED in the environment chooses other layouts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import collections
import csv
import itertools
import os
import random
import struct

import pytest

import exchanges
import kafkatest
import wire
from kafkatraffic import Traffic, batch

APIS_WITH_RECORDS = {0, 1, 59, 78}  # Produce, Fetch, FetchSnapshot, ShareFetch
COLUMNS = (
    'api',
    'version',
    'correlation_id',
    'client_id',
    'topic_ids',
    'errors',
    'records',
    'request_bytes',
    'response_bytes',
    'unpaired',
    'incomplete',
)
NO_DECOMPRESSION = '-okafka.decompress:FALSE'  # Headers alone cannot count the records in old compressed messages.
MODES = {
    **wire.MODES,
    'out-of-order': ('-2', *wire.OUT_OF_ORDER),
    'no-analysis': ('-2', *wire.NO_ANALYSIS),
}


def choose_exchanges(folder, chance):
    by_version = collections.defaultdict(list)
    for origin, found in enumerate((exchanges.of_oracle(str(folder), ('random-1',)), exchanges.of_captures())):
        for exchange in found:
            if exchange.key in APIS_WITH_RECORDS:
                by_version[exchange.key, exchange.version, origin].append((exchange.request, exchange.response))
    assert {key for key, _, _ in by_version} == APIS_WITH_RECORDS
    chosen = [pair for pairs in by_version.values() for pair in sorted(pairs, key=lambda p: len(p[0] + p[1]))[-2:]]
    chosen += [wire.fetch(0, *[[1, 2]] * 200), wire.produce(0, 300)]
    chance.shuffle(chosen)
    return chosen


def pipelined(pairs, chance):
    """Turns of up to three requests, and then their responses."""
    numbered = [
        (request[:4] + struct.pack('>i', i) + request[8:], struct.pack('>i', i) + response[4:])
        for i, (request, response) in enumerate(pairs, 1)
    ]
    depth = chance.randint(1, 3)
    return [
        (side == 0, b''.join(kafkatest.framed(pair[side]) for pair in numbered[at : at + depth]))
        for at in range(0, len(numbered), depth)
        for side in (0, 1)
    ]


def disturbed(turns, chance):
    """Retransmissions are cut differently from the originals, and some arrive a turn later."""
    lengths = chance.choice([(1448,), (1, 2, 3, 5, 17, 60, 300, 1448), (61, 200)])
    sizes = iter(lambda: chance.choice(lengths), None)
    repeats, distance = chance.choice((0, 0.2, 1)), chance.choice((0, 3, 1000))
    stragglers = []
    for flight, other in zip(wire.flights(turns, sizes), wire.flights(turns, sizes), strict=True):
        copies = [segment for segment in other if chance.random() < repeats]
        mixed = list(enumerate(sorted(flight + copies) + stragglers))
        mixed.sort(key=lambda item: item[0] + chance.uniform(0, distance))
        yield from (segment for _, segment in mixed)
        stragglers = copies[:2]


def summary(path, *options):
    rows = wire.rows_by_port(path, *options)
    return {port: [tuple(row[name] for name in COLUMNS) for row in found] for port, found in rows.items()}


@pytest.fixture(scope='module')
def layouts(tmp_path_factory):
    folder = tmp_path_factory.mktemp('segmentation')
    chance = random.Random(int(os.environ.get('SEED', '1')))
    pairs = choose_exchanges(folder, chance)
    intact, damaged = kafkatest.Capture(), kafkatest.Capture()
    for at in range(0, len(pairs), 4):
        turns = pipelined(pairs[at : at + 4], chance)
        wire.send(intact, 40000 + at, itertools.chain(*wire.flights(turns, itertools.repeat(60000))))
        wire.send(damaged, 40000 + at, disturbed(turns, chance))
    intact.write(folder / 'intact.pcap')
    damaged.write(folder / 'damaged.pcap')
    expected = summary(folder / 'intact.pcap')
    assert sum(map(len, expected.values())) >= len(pairs)
    return folder / 'intact.pcap', folder / 'damaged.pcap', expected


@pytest.mark.parametrize('mode', MODES)
def test_exchanges_are_those_of_the_intact_capture(layouts, mode):
    intact, damaged, expected = layouts
    if mode.startswith('headers-only'):
        expected = summary(intact, NO_DECOMPRESSION)
    assert summary(damaged, *MODES[mode]) == expected


def test_headers_only_has_the_same_times_and_frames(layouts):
    _, damaged, _ = layouts
    assert wire.rows_by_port(damaged, *wire.MODES['headers-only']) == wire.rows_by_port(damaged, NO_DECOMPRESSION)


def test_headers_only_shows_headers_and_no_records(layouts):
    intact, damaged, _ = layouts
    same = ['kafka.lag', 'kafka.error', 'kafka.partition_id', 'kafka.record_batch.records_count']
    absent = ['kafka.record.value', 'kafka.record_batch.crc.status', 'kafka.message.crc.status']

    def values(path, *options):
        rows = kafkatest.fields(str(path), same + absent, '-Y', 'kafka', *options)
        return [sorted(itertools.chain(*column)) for column in zip(*rows, strict=True)]

    expected = values(intact)
    assert all(expected)
    assert values(damaged, *wire.HEADERS_ONLY) == expected[: len(same)] + [[]] * len(absent)


@pytest.mark.parametrize('options', [(), ('-2',), ('-okafka.fast_path:FALSE',)], ids=str)
def test_without_reassembly_a_message_may_begin_within_a_segment(tmp_path, options):
    """TCP then passes only the rest of that segment, with the sequence number of its first byte."""
    net = Traffic()
    client = net.connect().metadata()
    client.SEGMENT = 1000
    client.stream(True, b''.join(client.produce_bytes(batch(count, size=1000)) for count in (2, 3, 4)))
    text = net.run(tmp_path, '-otcp.desegment_tcp_streams:FALSE', '-qzkafka,exchanges', *options)
    rows = csv.DictReader(text.splitlines(), delimiter='\t')
    assert [row['records'] for row in rows if row['api'] == 'Produce'] == ['2', '3', '4']
