"""A check of a stable text tolerates what timing changes, and still notices the real changes that resemble it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import struct

import pytest

from kafkashark.commands.golden import stable, timing
from kafkashark.commands.golden.older import stable_2
from kafkatraffic import Traffic
from pairs import batch, run, texts_of

EARLIEST, LATEST, NOW = -2, -1, 1_700_000_000_000


def commits(time, offset=4, version=2, processor=b'', rest=b''):
    """The metadata is that of TopicPartitionMetadata.encode() in Kafka Streams."""
    if processor:
        rest = struct.pack(f'>ii{len(processor)}sq', 1, len(processor), processor, time)
    metadata = base64.b64encode(struct.pack('>bq', version, time) + rest).decode()
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset, 'CommittedMetadata': metadata}]}]
    return lambda new: new().ask('OffsetCommit', 7, GroupId='billing', Topics=topics).answer()


def look_up(client, partition, timestamp, seconds=30):
    topics = [{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition, 'Timestamp': timestamp}]}]
    return client.ask('ListOffsets', 10, Topics=topics, TimeoutMs=seconds * 1000).answer()


def consumes(fetched=(0, 1), *lookups, assigned=(0, 1), start=0, written=0, wait=500):
    def program(new):
        client = new() if written is None else new().produce(batch('a'), written)
        client.ask('OffsetFetch', 5, Topics=[{'Name': 'orders', 'PartitionIndexes': list(assigned)}]).answer()
        for lookup in lookups:
            look_up(client, *lookup)
        for partition in fetched:
            client.fetch(start * partition, wait, PartitionIndex=partition)

    return program


def creates(seconds, topic='orders', software='apache-kafka-java'):
    def program(new):
        client = new().ask('ApiVersions', 3, ClientSoftwareName=software).answer()
        client.ask('CreateTopics', 4, Topics=[{'Name': topic}], timeoutMs=seconds * 1000).answer()

    return program


def lists(*seconds):
    return lambda new: [look_up(new(), partition, LATEST, one) for partition, one in enumerate(seconds)]


SAME = {
    'a stream time': (commits(NOW), commits(NOW + 9)),
    'a stream time in version 1': (commits(NOW, version=1), commits(NOW + 9, version=1)),
    'the time of a window': (commits(NOW, processor=b'sum'), commits(NOW + 9, processor=b'sum')),
    'the lag': (consumes(), consumes((0, 1), (0, LATEST))),
    'the lag of another partition': (consumes((0, 1), (1, LATEST)), consumes((0, 1), (0, LATEST))),
    'an empty partition': (consumes(), consumes([0])),
    'its reset': (consumes((0, 1), (0, EARLIEST), (1, EARLIEST)), consumes([0], (0, EARLIEST))),
    'a deadline': (creates(30), creates(25)),
    'deadlines of merged requests': (lists(30, 30), lists(25, 30)),
}
DIFFERENT = {
    'an offset': (commits(NOW), commits(NOW + 9, offset=5)),
    'a processor': (commits(NOW, processor=b'sum'), commits(NOW, processor=b'max')),
    'other metadata': (commits(NOW, rest=b'other'), commits(NOW + 9, rest=b'other')),
    'the reset policy': (consumes((0, 1), (1, EARLIEST)), consumes((0, 1), (1, LATEST))),
    'a lookup by time': (consumes(), consumes((0, 1), (0, NOW))),
    'a lookup without a fetch': (lists(30), lists(30, 30)),
    'a partition with records': (consumes(written=1), consumes([0], written=1)),
    'a topic that was filled before': (consumes(written=None), consumes([0], written=None)),
    'one much shorter deadline': (lists(30, 30), lists(30, 1)),
    'an unassigned partition': (consumes(assigned=[0]), consumes([0], assigned=[0])),
    'a seek': (consumes(start=7), consumes([0])),
    'no fetch': (consumes([1]), consumes([])),
    'another partition': (consumes([0], written=2), consumes([1], written=2)),
    'a setting': (consumes(), consumes([0], wait=100)),
    'a topic': (creates(30), creates(25, 'refunds')),
    'a much shorter deadline': (creates(30), creates(5)),
    'a fixed timeout': (creates(30, software='librdkafka'), creates(25, software='librdkafka')),
    "a consumer's timeout": (consumes([0], (0, EARLIEST, 30)), consumes([0], (0, EARLIEST, 25))),
}


@pytest.fixture(scope='module')
def texts(tmp_path_factory):
    return texts_of(SAME | DIFFERENT, tmp_path_factory.mktemp('timing'))


@pytest.mark.parametrize('name', SAME | DIFFERENT)
def test_only_timing_is_tolerated(texts, name):
    for kind in stable, stable_2:
        first, second = texts(name, kind)
        assert first != second
        for pair in (first, second), (second, first):
            old, new = map(list, timing.normalized(*pair))
            assert (old == new) == (name in SAME)


def test_fetches_keep_their_lines(texts):
    text = texts('its reset')[0]
    assert list(timing.normalized(text, text)[0]) == text


def cluster(path, seed, value='a'):
    traffic = Traffic()
    broker = traffic.connect('1').ask('BrokerHeartbeat', 0, CurrentMetadataOffset=seed).answer()
    for _ in range(seed):
        broker.ask('AllocateProducerIds', 0).answer()
    traffic.connect(f'broker-{seed}-fetcher-0').fetch(seed)
    if value:
        traffic.connect('7').produce(batch(value))
    traffic.write(path)
    return path


@pytest.mark.parametrize(
    ('before', 'after', 'options', 'status'),
    [('a', 'a', [], 0), ('a', 'b', [], 1), ('a', 'a', ['--client', '*'], 1), ('', '', [], 1)],
)
def test_brokers_are_compared_only_if_selected_or_alone(tmp_path, before, after, options, status):
    run(cluster(tmp_path / '1.pcap', 1, before), '--stable', *options, '--update', stored := tmp_path / 'text')
    errors = run(cluster(tmp_path / '2.pcap', 2, after), '--check', stored, status=status)[1]
    assert ('not compared' in errors) == (status == 0)


def test_a_stored_text_may_list_broker_heartbeats(tmp_path):
    text = run(capture := cluster(tmp_path / '1.pcap', 1), '--stable', '--client', '1')[0]
    assert 'Heartbeat' not in text
    text = text.replace(' v0\n', ' v0\n    BrokerHeartbeat v0\n') + '1: BrokerHeartbeat Request\n    BrokerId: 0\n'
    (tmp_path / 'text').write_text(text)
    run(capture, '--check', tmp_path / 'text')
