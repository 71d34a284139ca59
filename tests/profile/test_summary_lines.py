"""What the line of a struct, of decoded bytes and of an internal record says of the fields below it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic

PCAPS = Path(kafkatest.ROOT) / 'pcaps'
LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION, INVALID_RECORD = 5, 3, 87
ACCEPT, RELEASE = 1, 2


def lines(capture, *options):
    return [line.strip() for line in kafkatest.tshark('-2', '-r', str(capture), '-Okafka', *options).splitlines()]


def sample(name, *options):
    return lines(PCAPS / f'{name}.pcap', *kafkatest.options(name), *options)


@pytest.fixture
def exchange(tmp_path):
    """Returns the lines of a request and its response."""

    def show(api, version, request=None, *options, **response):
        net = Traffic()
        net.connect().ask(api, version, **request or {}).answer(**response)
        net.write(tmp_path / 'exchange.pcap')
        return lines(tmp_path / 'exchange.pcap', *options)

    return show


def partition_line(exchange, **partition):
    shown = exchange('Metadata', 7, Topics=[{'Name': 'orders', 'Partitions': [partition]}])
    return next(line for line in shown if line.startswith('MetadataResponsePartition[0]: ')).partition(': ')[2]


def test_partition_has_the_ids_of_its_replicas(exchange):
    line = partition_line(
        exchange, LeaderId=0, LeaderEpoch=4, ReplicaNodes=[0, 1, 2], IsrNodes=[0], OfflineReplicas=[2]
    )
    assert (
        line == 'partition 0, leader id 0, leader epoch 4, replica nodes [0, 1, 2], isr nodes [0], offline replicas [2]'
    )


def test_offline_partition_has_no_leader_and_an_empty_isr(exchange):
    line = partition_line(
        exchange, ErrorCode=LEADER_NOT_AVAILABLE, LeaderId=-1, LeaderEpoch=-1, ReplicaNodes=[2], OfflineReplicas=[2]
    )
    assert line == 'LEADER_NOT_AVAILABLE, partition 0, no leader, replica nodes [2], isr nodes [], offline replicas [2]'


def test_long_list_is_counted(exchange):
    assert '9 replica nodes, isr nodes [3]' in partition_line(exchange, ReplicaNodes=range(9), IsrNodes=[3])


def test_missing_offset_is_said_unless_an_error_explains_it(exchange):
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': -1}]}]
    assert 'OffsetFetchResponsePartition[0]: partition 0, no committed offset' in exchange(
        'OffsetFetch', 3, Topics=topics
    )
    failed = {'ErrorCode': UNKNOWN_TOPIC_OR_PARTITION, 'BaseOffset': -1, 'LogAppendTimeMs': -1, 'LogStartOffset': -1}
    shown = exchange('Produce', 7, {'Acks': 1}, Responses=[{'Name': 'orders', 'PartitionResponses': [failed]}])
    assert 'PartitionProduceResponse[0]: partition 0, UNKNOWN_TOPIC_OR_PARTITION' in shown


def test_ranges_keep_the_offset_0_and_count_their_records(exchange):
    ranges = [{'FirstOffset': first, 'LastOffset': last, 'DeliveryCount': 1} for first, last in ((0, 0), (5, 18))]
    batch = {'FirstOffset': 0, 'LastOffset': 2, 'AcknowledgeTypes': [ACCEPT, RELEASE, ACCEPT]}
    request = {'Topics': [{'Partitions': [{'AcknowledgementBatches': [batch]}]}]}
    shown = exchange('ShareFetch', 1, request, Responses=[{'Partitions': [{'AcquiredRecords': ranges}]}])
    assert 'AcknowledgementBatch[0]: first offset 0, last offset 2, acknowledge types [ACCEPT, RELEASE]' in shown
    assert 'AcquiredRecords[0]: first offset 0, last offset 0, delivery count 1' in shown
    assert any(re.fullmatch(r'PartitionData\[0\]: partition 0, .*\b15 acquired records', line) for line in shown)


@pytest.mark.parametrize('last', [4, 2**63 - 1])
def test_impossible_range_is_not_counted_as_records(exchange, last):
    ranges = [{'FirstOffset': 5, 'LastOffset': last}]
    shown = exchange('ShareFetch', 1, Responses=[{'Partitions': [{'AcquiredRecords': ranges}]}])
    assert any(line.startswith('PartitionData[0]: ') and line.endswith(', 1 acquired record') for line in shown)


def test_error_message_is_whole_and_comes_after_the_fields(exchange):
    text = 'Compacted topic cannot accept message without key in topic partition ledger-1'
    partition = {
        'ErrorCode': INVALID_RECORD,
        'BaseOffset': -1,
        'RecordErrors': [{'BatchIndex': 0, 'BatchIndexErrorMessage': text}],
        'ErrorMessage': 'é' * 300,
    }
    shown = exchange('Produce', 8, {'Acks': 1}, Responses=[{'Name': 'ledger', 'PartitionResponses': [partition]}])
    assert f'BatchIndexAndErrorMessage[0]: batch index 0: {text}' in shown
    assert any(re.fullmatch(r'PartitionProduceResponse\[0\]: .*, 1 record error: é{60,}…', line) for line in shown)


def test_subscription_begins_with_its_topics_and_counts_partitions(exchange):
    topics = struct.pack('>hih6s', 1, 1, 6, b'orders')
    owned = struct.pack('>iih6siiii', -1, 1, 6, b'orders', 3, 0, 1, 2)
    request = {'GroupId': 'g', 'ProtocolType': 'consumer', 'Protocols': [{'Name': 'range', 'Metadata': topics + owned}]}
    shown = exchange('JoinGroup', 2, request)
    assert 'Metadata: topics [orders], 3 owned partitions, ConsumerProtocolSubscription v1' in shown
    assert 'TopicPartition[0]: orders, partitions [0, 1, 2]' in shown


def test_assignment_begins_with_its_partitions(exchange):
    assignment = struct.pack('>hih6siiii', 0, 1, 6, b'orders', 2, 0, 3, -1)
    shown = exchange('SyncGroup', 1, {'GroupId': 'g'}, Assignment=assignment)
    assert 'Assignment: 2 partitions (orders-0, orders-3), ConsumerProtocolAssignment v0' in shown


def test_token_says_what_it_is_without_its_secret(exchange):
    request = {'AuthBytes': b'\0alice\0s3cret'}
    assert 'AuthBytes: PLAIN credentials, user alice' in exchange('SaslAuthenticate', 1, request)
    assert 'AuthBytes: 0102' in exchange('SaslAuthenticate', 1, {'AuthBytes': b'\1\2'})  # nothing is decoded


def test_scram_tokens_have_their_steps():
    tokens = [line for line in sample('java44-sasl-plain-scram') if line.startswith('AuthBytes: SCRAM-SHA-256 ')]
    assert [token.split(' ', 2)[2] for token in tokens[:4]] == [  # the names are those of RFC 5802
        'client-first message, user alice',
        'server-first message',
        'client-final message',
        'server-final message',
    ]


def test_records_of_internal_topics_say_what_they_are():
    shown = sample('java44-internal-topics', '-Ykafka.fetch_response')
    records = [line.partition(': ')[2] for line in shown if line.startswith('Record[')]
    assert not [record for record in records if re.fullmatch(r'offset \d+', record)]
    assert any(
        record.startswith('offset 2, OffsetCommit g-classic, topic orders, partition 0 = offset 12, ')
        for record in records
    )
    assert not [line for line in shown if re.match(r'TopicPartitions\w*\[\d+\]: __', line)]  # not the topic around them


def test_line_of_a_metadata_record_has_no_setting_and_no_credential():
    records = [line for line in sample('java44-quorum-admin-envelope') if line.startswith('Record[')]
    assert any(
        line.endswith('ConfigRecord resource type TOPIC, resource name adm-q9, name cleanup.policy') for line in records
    )
    assert any(
        line.endswith('UserScramCredentialRecord name carol, mechanism SCRAM_SHA_256, iterations 4096')
        for line in records
    )


def test_tombstones_and_control_records_of_internal_topics_are_named():
    shown = sample('java44-internal-topics', '-Yframe.number == 42')
    assert 'Record[3]: offset 42, ConsumerGroupPartitionMetadata g-pattern = tombstone' in shown
    assert any(
        re.fullmatch(r'Record\[0\]: offset \d+, LeaderChangeMessage', line) for line in sample('java44-quorum-form')
    )
