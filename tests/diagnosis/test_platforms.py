"""The diagnosis holds for clients that divide a topic, keep their own offsets, or repeat requests on purpose.

The captures in platforms/ are the beginnings of healthy runs against Kafka 4.4: see pcaps/README.md.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import pathlib
import struct

import pytest

import audit
import kafkarecords
import replaying
from kafkatraffic import Traffic, batch

FOLDER = pathlib.Path(__file__).with_name('platforms')
LATEST, EARLIEST = -1, -2
OFFSET_OUT_OF_RANGE, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS, GROUP_ID_NOT_FOUND, PRODUCER_FENCED = 1, 36, 37, 69, 90
INVALID_GROUP_ID = 24


def lines(path, statistic):
    return [json.loads(line) for line in replaying.run('--only-pass', f'-zkafka,{statistic}', path).splitlines()]


def alarms(findings):
    return [(found['cause'], found['severity']) for found in findings if found['severity'] != 'note']


class Platform(Traffic):
    def saved(self):
        self.write(self.path)
        return self.path

    def findings(self, cause=None):
        return [found for found in replaying.findings(self.saved()) if cause in {None, found['cause']}]

    def lags(self):
        return {row['client_id']: row['lag'] for row in lines(self.saved(), 'clients,json') if row['topic']}

    def page(self):
        return ' '.join(replaying.page(self.saved()).split())


@pytest.fixture
def net(tmp_path):
    platform = Platform()
    platform.path = tmp_path / 'traffic.pcap'
    return platform


def read(client, partition=0, offset=0, end=None, **request):
    end = offset + 5 if end is None else end
    records = batch(5, offset)
    return client.fetch(
        offset, request=request, PartitionIndex=partition, HighWatermark=end, LastStableOffset=end, Records=records
    )


def list_offset(client, timestamp, offset, partition=0):
    asked = [{'PartitionIndex': partition, 'Timestamp': timestamp}]
    client.ask('ListOffsets', 4, ReplicaId=-1, Topics=[{'Name': 'orders', 'Partitions': asked}])
    client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition, 'Offset': offset}]}])


@pytest.mark.parametrize('name', ['connect', 'mirror', 'flink', 'spark'])
def test_a_healthy_platform_raises_no_alarm(name):
    path = FOLDER / f'{name}.pcap.gz'
    assert any(row['records'] > 0 for row in lines(path, 'clients,json'))
    assert alarms(replaying.findings(path)) == []
    page = ' '.join(replaying.page(path).split())
    assert [words for words in ('had not recovered', 'Stopped:', 'Also:') if words in page] == []


# Lag of readers without a group


def test_readers_that_divide_a_topic_have_their_own_lags(net):
    driver = net.connect('driver').metadata(leaders=(1, 1, 1))
    read(net.connect('a'), 0)
    read(net.connect('b'), 1, end=8)
    assert net.lags() == {'a': None, 'b': 3}  # Nobody reads the third partition.
    net.connect('c').fetch(0, PartitionIndex=2, HighWatermark=0, LastStableOffset=0)
    assert net.lags() == {'a': 0, 'b': 3, 'c': 0}
    list_offset(driver, LATEST, 105)
    list_offset(driver, EARLIEST, 0)
    list_offset(driver, EARLIEST, 2, partition=1)
    assert net.lags() == {'a': 100, 'b': 3, 'c': 0}


@pytest.mark.parametrize('other', ['whole topic', 'group'])
def test_an_unrelated_reader_covers_no_partition(net, other):
    read(net.connect('a').metadata(leaders=(1, 1)), 0)
    tool = net.connect('tool')
    read(tool.heartbeat() if other == 'group' else read(tool, 0), 1)
    assert net.lags()['a'] is None


@pytest.mark.parametrize(('start', 'lag'), [(5, None), (0, 15), (15, 15)])
def test_a_partition_counts_for_the_reader_that_continues_it(net, start, lag):
    read(net.connect('a').metadata(leaders=(1, 1)), 0)
    read(net.connect('b'), 1)
    read(net.connect('c'), 0, start, end=20)
    assert net.lags() == {'a': lag, 'b': 0, 'c': 15 - start}


def test_a_listed_offset_is_no_lag_behind_an_open_transaction(net):
    net.connect().fetch(0, request={'IsolationLevel': 1}, HighWatermark=9, LastStableOffset=5, Records=batch(5))
    list_offset(net.connect('driver'), LATEST, 50)
    assert net.lags() == {'app': 0}


def test_a_later_fetch_overrules_a_listed_offset(net):
    client = read(net.connect())
    list_offset(net.connect('driver'), LATEST, 50)
    read(client, offset=5)
    assert net.lags() == {'app': 0}


# Records that are deleted before they are read


def refuse(net):
    return read(net.connect().metadata()).fetch(5, ErrorCode=OFFSET_OUT_OF_RANGE, HighWatermark=-1)


@pytest.mark.parametrize('asker', ['app', 'driver'])
def test_deleted_records_are_an_error_without_a_reset(net, asker):
    refuse(net).close()
    list_offset(net.connect(asker), EARLIEST, 30)
    assert alarms(net.findings()) == [('offset_reset', 'error')]
    [found] = net.findings('offset_reset')
    assert found['summary'].startswith('Records of orders were deleted before app')
    assert 'at offset 5 ' in found['evidence'] and 'earliest offset is 30 ' in found['evidence']
    assert audit.audit(net.path) == []


@pytest.mark.parametrize('sequel', ['another refusal', 'two hours'])
def test_a_deletion_is_not_forgotten(net, sequel):
    client = refuse(net)
    list_offset(client, EARLIEST, 30)
    if sequel == 'another refusal':
        client.fetch(5, ErrorCode=OFFSET_OUT_OF_RANGE, HighWatermark=-1)
    client.close()
    net.pause(7_200_000 * (sequel == 'two hours'))
    net.connect('other').metadata().metadata()
    assert alarms(net.findings()) == [('offset_reset', 'error')]


@pytest.mark.parametrize(('timestamp', 'offset'), [(EARLIEST, 0), (EARLIEST, 5), (LATEST, 30)])
def test_other_listed_offsets_prove_no_deletion(net, timestamp, offset):
    list_offset(refuse(net), timestamp, offset)
    assert net.findings('offset_reset') == []


def test_a_consumer_that_goes_on_has_one_finding(net):
    client = refuse(net)
    list_offset(client, EARLIEST, 30)
    read(client, offset=30)
    [found] = net.findings('offset_reset')
    assert 'skipped 25 offsets' in found['summary']


# Commits that are repeated


def end_transaction(client, epoch, version=5, error=0, commits=True):
    client.ask('EndTxn', version, TransactionalId='t', ProducerId=7, ProducerEpoch=epoch, Committed=commits)
    client.answer(ErrorCode=error, **({'ProducerId': 7, 'ProducerEpoch': epoch + 1} if version >= 5 else {}))


@pytest.mark.parametrize(
    ('first', 'second', 'is_harmless'),
    [
        ({}, {'epoch': 4}, True),
        ({}, {'epoch': 3}, True),
        ({}, {'epoch': 2}, False),
        ({}, {'epoch': 5}, False),
        ({}, {'epoch': 4, 'commits': False}, False),
        ({'commits': False}, {'epoch': 4}, False),
        ({'version': 4}, {'epoch': 4, 'version': 4}, False),
    ],
)
def test_only_a_repeated_commit_is_fenced_without_harm(net, first, second, is_harmless):
    client = net.connect()
    for epoch in 3, 4:
        end_transaction(client, epoch, **first)
    client.close()
    end_transaction(net.connect(), error=PRODUCER_FENCED, **second)
    [found] = net.findings('fenced')
    assert ('already succeeded' in found['summary']) == is_harmless
    if is_harmless:
        assert alarms(net.findings()) == []
    else:
        assert found['severity'] != 'note'


def test_a_repeated_commit_hides_no_fencing_of_the_same_client(net):
    client = net.connect()
    end_transaction(client, 3)
    end_transaction(client, 3, error=PRODUCER_FENCED)
    end_transaction(client, 4, error=PRODUCER_FENCED)
    found = {('already succeeded' in one['summary'], one['severity'] == 'note') for one in net.findings('fenced')}
    assert found == {(True, True), (False, False)}


# Advice for consumers with their own offsets, and for groups of other members


@pytest.mark.parametrize('asks', [False, True])
def test_a_consumer_that_does_not_ask_for_its_offset_keeps_it_elsewhere(net, asks):
    for start in range(6):
        client = net.connect()
        if asks or start == 0:
            client.ask('OffsetFetch', 5, GroupId='billing', Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
            client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': 10}]}])
        read(client.commit(10), offset=10).close()
        net.pause(3000)
    [found] = net.findings('stuck_offset')
    assert ('from 10 to 14' in found['advice'], 'checkpoint' in found['advice']) == (asks, not asks)


@pytest.mark.parametrize(
    ('protocol', 'advice'),
    [('consumer', 'max.poll.interval.ms'), ('connect', 'config.storage.topic'), ('sr', 'not consumers')],
)
def test_the_advice_on_a_storm_fits_the_members(net, protocol, advice):
    client = net.connect()
    for generation in range(1, 13):
        client.ask('JoinGroup', 4, GroupId='billing', SessionTimeoutMs=10000, MemberId='a', ProtocolType=protocol)
        client.answer(GenerationId=generation, MemberId='a', Members=[{'MemberId': 'a'}])
        client.ask('SyncGroup', 2, GroupId='billing', GenerationId=generation, MemberId='a').answer()
        net.pause(2000)
    [found] = net.findings('rebalance_storm')
    assert advice in found['advice']
    assert ('max.poll' in str(net.findings())) == (protocol == 'consumer')
    assert ('group.instance.id' in str(net.findings())) == (protocol == 'consumer')


# Aborted records


def transactional(producer, offset, count=0, commits=False):
    """A batch with `count` records, or without any a marker."""
    marker = [kafkarecords.record(0, struct.pack('>hh', 0, commits), bytes(6))]
    records = [kafkarecords.record(i, None, b'v') for i in range(count)] or marker
    octets = bytearray(kafkarecords.batch(records, attributes=0x10 if count else 0x30, base_offset=offset))
    struct.pack_into('>qhi', octets, 43, producer, 0, 0)
    struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


@pytest.mark.parametrize(('isolation', 'aborted'), [(1, 3), (0, 0)])
def test_a_row_says_how_many_records_were_aborted(net, isolation, aborted):
    batches = [(7, 0, 3), (8, 3, 4), (7, 7), (7, 8, 2), (7, 10, 0, True), (8, 11, 0, True)]
    records = b''.join(transactional(*one) for one in batches)
    whole = {'HighWatermark': 12, 'LastStableOffset': 12, 'Records': records}
    listed = [{'ProducerId': 7, 'FirstOffset': 0}] * isolation
    asked = [{'Topic': 'orders', 'Partitions': [{'Partition': 0}, {'Partition': 1}]}]
    partitions = [{**whole, 'AbortedTransactions': listed}, {**whole, 'PartitionIndex': 1}]
    client = net.connect().ask('Fetch', 11, IsolationLevel=isolation, Topics=asked)
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': partitions}])
    [row] = lines(net.saved(), 'clients,json')
    assert (row['records'], row['markers'], row['aborted_records']) == (18, 6, aborted)
    text = replaying.run('--only-pass', '-zkafka,clients', net.path)
    assert ('18*' if aborted else '18') in text.split()
    assert ('3 in aborted transactions' in text) == bool(aborted)


# Errors that are answers


@pytest.mark.parametrize(
    ('api', 'version', 'entries', 'error', 'is_failure'),
    [
        ('ConsumerGroupDescribe', 0, 'Groups', GROUP_ID_NOT_FOUND, False),
        ('DescribeGroups', 6, 'Groups', GROUP_ID_NOT_FOUND, False),
        ('DescribeGroups', 6, 'Groups', INVALID_GROUP_ID, True),
        ('CreateTopics', 5, 'Topics', TOPIC_ALREADY_EXISTS, False),
        ('CreateTopics', 5, 'Topics', INVALID_PARTITIONS, True),
    ],
)
def test_a_routine_answer_is_no_failure(net, api, version, entries, error, is_failure):
    client = net.connect()
    name = {'GroupId': 'billing'} if entries == 'Groups' else {'Name': 'orders'}
    for _ in range(4):
        client.ask(api, version).answer(**{entries: [{**name, 'ErrorCode': error}]})
        net.pause(20000)
    [found] = net.findings('error_code')
    assert (f'could not complete {api}' in str(found) + net.page()) == is_failure
