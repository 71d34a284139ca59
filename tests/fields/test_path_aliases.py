"""The names that Wireshark 5.0's built-in dissector has added give its values, and match only where it has them.

The expected places are those in its source, packet-kafka.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import uuid
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic

ONE, TWO, THREE, FOUR = (uuid.UUID(int=number) for number in range(11, 15))
ENTITY = [{'EntityType': 'user', 'EntityName': 'alice'}]
# The values of each name, for each frame that has it
EXPECTED = {
    'cordoned_log_dir': [f'{TWO},{THREE}'],
    'offline_log_dir': [str(ONE)],
    'current_metadata_offset': ['79'],
    'want_fence': ['1'],
    'want_shut_down': ['0'],
    'is_caught_up': ['1'],
    'is_fenced': ['0'],
    'should_shut_down': ['1'],
    'filter_entity_name': ['alice', 'alice', 'alice'],
    'filter_entity_type': ['client-id', 'user', 'user', 'user'],
    'filter_match': ['shop'],
    'filter_match_type': ['2'],
    'filter_strict': ['1'],
    'quota_config_key': ['rate', 'burst'],
    'quota_config_value': ['1.5', '2.5'],
    'quota_remove': ['1'],
    'heartbeat_interval': ['5000'],
    'server_assignor': ['range'],
    'subscribed_topic_regex': ['ord.*'],
    'partition_epoch': ['6', '7'],
    'replica_directory_id': [str(FOUR)],
    'replica_high_watermark': ['42'],
    'voter_directory_id': [str(TWO)],
    'voter_id': ['3'],
}
SCHEMAS = Path(kafkatest.ROOT, 'schemas')
READERS = {
    'generated': ([], {}),
    'interpreted': ([f'-okafka.message_schemas:{SCHEMAS}'], {'KAFKASHARK_INTERPRET_ALL': '1'}),
}


def with_partition(**fields):
    return [{'Partitions': [fields]}]


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    net = Traffic()
    client = net.connect()
    directories = {'OfflineLogDirs': [ONE.bytes], 'CordonedLogDirs': [TWO.bytes, THREE.bytes]}
    client.ask('BrokerHeartbeat', 2, CurrentMetadataOffset=79, WantFence=True, **directories)
    client.answer(IsCaughtUp=True, ShouldShutDown=True)
    component = {'EntityType': 'client-id', 'MatchType': 2, 'Match': 'shop'}
    client.ask('DescribeClientQuotas', 1, Components=[component], Strict=True)
    client.answer(Entries=[{'Entity': ENTITY, 'Values': [{'Key': 'rate', 'Value': 1.5}]}])
    operation = {'Key': 'burst', 'Value': 2.5, 'Remove': True}
    client.ask('AlterClientQuotas', 1, Entries=[{'Entity': ENTITY, 'Ops': [operation]}])
    client.answer(Entries=[{'Entity': ENTITY}])
    client.ask('ConsumerGroupHeartbeat', 1, ServerAssignor='range', SubscribedTopicRegex='ord.*')
    client.answer(HeartbeatIntervalMs=5000)
    client.ask('AlterPartition', 3, Topics=with_partition(PartitionEpoch=6, NewIsrWithEpochs=[{'BrokerId': 77}]))
    client.answer(Topics=with_partition(PartitionEpoch=7))
    client.ask('Fetch', 18, Topics=with_partition(ReplicaDirectoryId=FOUR.bytes, HighWatermark=42))
    client.answer(Responses=with_partition(HighWatermark=43))
    client.ask('BeginQuorumEpoch', 1, VoterId=3, Topics=with_partition(VoterDirectoryId=TWO.bytes)).answer()
    # These have fields with the same names and roles, for which the built-in dissector has no such filter.
    client.ask('Vote', 1, VoterId=4, Topics=with_partition(VoterDirectoryId=THREE.bytes)).answer()
    client.ask('ShareGroupHeartbeat', 1).answer(HeartbeatIntervalMs=3000)
    path = tmp_path_factory.mktemp('aliases') / 'aliases.pcap'
    net.write(path)
    return path


@pytest.mark.parametrize('reader', READERS)
def test_each_name_has_the_values_of_its_fields(capture, reader):
    options, environment = READERS[reader]
    fields = (f'-ekafka.{name}' for name in EXPECTED)
    text = kafkatest.tshark('-r', capture, *options, '-Tfields', *fields, environment=environment)
    rows = [line.split('\t') for line in text.replace('True', '1').replace('False', '0').splitlines()]
    assert {name: [row[column] for row in rows if row[column]] for column, name in enumerate(EXPECTED)} == EXPECTED


@pytest.mark.parametrize('reader', READERS)
@pytest.mark.parametrize('passes', [[], ['-2']], ids=['one-pass', 'two-passes'])
def test_a_filter_alone_finds_them(capture, reader, passes):
    """Only the structs with a field that the filter refers to then get a tree."""
    options, environment = READERS[reader]
    condition = 'kafka.replica_high_watermark == 42 || kafka.filter_match == "shop" || kafka.node_id == 77'
    lines = kafkatest.tshark('-r', capture, *options, *passes, '-Y', condition, environment=environment).splitlines()
    apis = 'DescribeClientQuotas', 'AlterPartition', 'Fetch'
    assert [f' {api} v' in line for api, line in zip(apis, lines, strict=True)] == [True, True, True]
