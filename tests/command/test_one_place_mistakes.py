"""A mistake in one place of the schema is named with its field and its first byte.

Offsets count from the size field. After the client ID "app", a body begins at byte 17, or at 18 if it is flexible.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import pathlib
import random
import struct

import pytest

import kafkatest
from faulty_encoder import FaultyEncoder, Mistake
from kafkatraffic import Traffic, batch
from one_place_encoder import OnePlaceEncoder, Place

PREFIX = 'Likely mistake: '
SEVERAL = ' (one of several that fit)'
LIKELIEST = ' (a likely one of many that fit)'
TOPIC_ID = bytes.fromhex('9c1185a5c5e9fc54612808977ee8f548')


def request(api, version, **values):
    encoder = FaultyEncoder(api + 'Request', version, Mistake())
    return encoder.header('app') + encoder.body(values)


def edited(octets, right, wrong):
    assert right in octets
    return octets.replace(right, wrong)


def dissect(folder, octets, *options):
    """The Info and the likely mistakes of a request."""
    net = Traffic()
    net.connection().stream(True, kafkatest.framed(octets))
    fields = '-Tfields', '-Eaggregator=\1', '-e_ws.col.Info', '-ekafka.expert_message'
    info, experts = net.run(folder, '-Ykafka', *fields, *options).splitlines()[-1].split('\t')
    return info, [text.removeprefix(PREFIX) for text in experts.split('\1') if text.startswith(PREFIX)]


def commit(version=8):
    partitions = [{'PartitionIndex': 5, 'CommittedOffset': 4711, 'CommittedMetadata': 'seen'}]
    topics = [{'Name': 'orders', 'Partitions': partitions}]
    return request(
        'OffsetCommit', version, GroupId='billing', MemberId='m-1', GenerationIdOrMemberEpoch=9, Topics=topics
    )


def produce(version, **topic):
    topics = [{**topic, 'PartitionData': [{'Records': batch()}]}]
    return request('Produce', version, Acks=-1, TimeoutMs=30000, TopicData=topics)


DELETE = request('DeleteTopics', 4, TopicNames=['orders', 'billing'], TimeoutMs=30000)
OFFSETS = request('OffsetFetch', 5, GroupId='billing', Topics=[{'Name': 'orders', 'PartitionIndexes': [6, 7]}] * 2)
CASES = {
    'in OffsetCommitRequest v8, GenerationIdOrMemberEpoch is missing at byte 26': edited(commit(), b'\0\0\0\x09', b''),
    'in OffsetCommitRequest v8, Topics.Partitions.CommittedOffset at byte 48 has 4 bytes instead of 8': edited(
        commit(), struct.pack('>q', 4711), struct.pack('>i', 4711)
    ),
    'in OffsetCommitRequest v8, an extra field of 2 bytes at byte 34 precedes GroupInstanceId': edited(
        commit(), b'm-1', b'm-1\0\x2a'
    ),
    'in ProduceRequest v12, TopicData.TopicId is sent at byte 33, although it exists only from v13 on': edited(
        produce(12, Name='orders'), b'orders', b'orders' + TOPIC_ID
    ),
    'in ProduceRequest v13, TopicData.Name is sent at byte 26, although it exists only up to v12': edited(
        produce(13, TopicId=TOPIC_ID), TOPIC_ID, b'\7orders' + TOPIC_ID
    ),
    'in FetchRequest v12, ClusterId is sent at byte 18, although it is a tagged field': edited(
        request('Fetch', 12, MaxWaitMs=500, MinBytes=1), b'app\0', b'app\0\x08kraft-1'
    ),
    'in DeleteTopicsRequest v4, an element of TopicNames has a tag count at byte 26, where none is due': edited(
        DELETE, b'orders\x08billing', b'orders\0\x08billing\0'
    ),
    'in OffsetFetchRequest v5, an element of Topics has a tag count at byte 50, where none is due': edited(
        OFFSETS, b'\6\0\0\0\7', b'\6\0\0\0\7\0'
    ),
    'in OffsetFetchRequest v5, the length of GroupId at byte 17 has 4 bytes instead of 2': edited(
        OFFSETS, b'\0\7billing', b'\0\0\0\7billing'
    ),
    'in DeleteTopicsRequest v3, the count of TopicNames at byte 17 has 2 bytes instead of 4': edited(
        request('DeleteTopics', 3, TopicNames=['orders', 'billing'], TimeoutMs=30000), b'\0\0\0\2', b'\0\2'
    ),
    'in DeleteTopicsRequest v4, the length of TopicNames is 7 where 8 (N + 1) is due': edited(
        DELETE, b'\x08billing', b'\7billing'
    ),
    'DeleteTopicsRequest v4 ends early: the last tag count is missing at byte 38': DELETE[:-1],
}


@pytest.mark.parametrize(('text', 'octets'), CASES.items(), ids=list(CASES))
def test_the_likeliest_mistake_is_the_true_one(tmp_path, text, octets):
    info, mistakes = dissect(tmp_path, octets)
    assert mistakes[0].removesuffix(SEVERAL).removesuffix(LIKELIEST) == text
    assert '[malformed]' in info


def test_one_of_two_nested_structs_lacks_its_tag_count(tmp_path):
    """sarama 1.61.0 writes this."""
    configs = [{'Name': 'retention.ms', 'Value': '1'}, {'Name': 'segment.ms', 'Value': '2'}]
    values = {'Resources': [{'ResourceType': 2, 'ResourceName': 'a', 'Configs': configs}], 'ValidateOnly': True}
    encoder = OnePlaceEncoder('AlterConfigsRequest', 2, Place('missing tag count', ('Resources', 'Configs')))
    assert dissect(tmp_path, encoder.header('app') + encoder.body(values))[1] == [
        'in AlterConfigsRequest v2, one struct has no tag count: an element of Configs lacks 00 at byte 38'
    ]


def test_only_the_likeliest_of_many_are_named(tmp_path):
    """Five fields of four bytes lie side by side, and the bytes cannot show which is missing."""
    values = {'ReplicaId': 5, 'MaxWaitMs': 5, 'MinBytes': 5, 'MaxBytes': 5, 'Topics': [{'Topic': 'orders'}]}
    octets = request('Fetch', 11, **values).replace(b'\0\0\0\5', b'', 1)
    mistakes = dissect(tmp_path, octets)[1]
    assert len(mistakes) == 3
    assert all(' is missing at byte ' in text and text.endswith(LIKELIEST) for text in mistakes)


def test_another_version_names_the_field_in_which_it_differs(tmp_path):
    octets = request('JoinGroup', 5, GroupId='billing', GroupInstanceId='pod-1', ProtocolType='consumer')
    assert dissect(tmp_path, edited(octets, b'\0\5pod-1', b''))[1][0].startswith(
        'JoinGroupRequest v5 does not fit its schema, but is a valid v4: the header names another version than the '
        'body has, or GroupInstanceId is missing at byte 36'
    )


def test_another_version_is_named_in_a_large_message(tmp_path):
    partitions = [{'Partition': i, 'FetchOffset': 1000 + i, 'PartitionMaxBytes': 2**20} for i in range(5000)]
    octets = request('Fetch', 9, MaxWaitMs=500, Topics=[{'Topic': 'orders', 'Partitions': partitions}])
    assert 'is a valid v9' in dissect(tmp_path, octets[:3] + b'\x08' + octets[4:])[1][0]


def test_a_missing_null_is_named_beside_the_header_that_gives_the_same_bytes(tmp_path):
    octets = edited(produce(10, Name='orders'), b'app\0\1', b'app\0')
    assert dissect(tmp_path, octets)[1] == [
        'ProduceRequest v10 has header v1 instead of v2' + SEVERAL,
        'in ProduceRequest v10, TransactionalId is missing at byte 18' + SEVERAL,
    ]


def test_an_early_end_comes_first_if_it_is_likelier(tmp_path):
    """The zeros of a cut message also fit a GenerationId of one byte."""
    mistakes = dissect(tmp_path, request('Heartbeat', 2, GroupId='billing')[:-3])[1]
    assert mistakes == [
        'HeartbeatRequest v2 ends early, without its last fields' + SEVERAL,
        'in HeartbeatRequest v2, GenerationId at byte 26 has 1 byte instead of 4' + SEVERAL,
    ]


def test_a_mistake_at_the_end_of_a_large_message(tmp_path):
    topics = [{'Name': f'topic-{i}', 'PartitionIndexes': list(range(50))} for i in range(2000)]
    octets = request('OffsetFetch', 7, GroupId='billing', Topics=topics, RequireStable=True)
    [text] = dissect(tmp_path, octets[:-2] + b'\0\0\0\1\0')[1]
    assert text == f'in OffsetFetchRequest v7, RequireStable at byte {len(octets) + 2} has 4 bytes instead of 1'


@pytest.mark.parametrize('options', [(), ('-okafka.headers_only:TRUE',)])
def test_a_mistake_after_records_that_span_segments(tmp_path, options):
    partitions = [{'Index': i + 1, 'Records': batch(size=3000)} for i in range(2)]
    values = {'TransactionalId': None, 'Acks': 1, 'TimeoutMs': 30000}
    values['TopicData'] = [{'Name': 'orders', 'PartitionData': partitions}]
    octets = request('Produce', 9, **values)[:-1]
    info, mistakes = dissect(tmp_path, octets, *options)
    assert '[malformed]' in info
    assert any(f'the last tag count is missing at byte {4 + len(octets)}' in text for text in mistakes)


def test_a_field_after_all_others_leaves_the_values(tmp_path):
    """Kafka reads such a message as it was meant, and ignores the rest."""
    info, mistakes = dissect(tmp_path, DELETE[:-1] + struct.pack('>i', 77) + b'\0')
    assert mistakes == []
    assert 'orders' in info


@pytest.mark.parametrize('tail', [b'\xff\xff', b'\xff\xff\xff\xff', struct.pack('>i', 7), b'\r\n'])
@pytest.mark.parametrize('octets', [request('ApiVersions', 0), OFFSETS, DELETE], ids=['empty', 'nested', 'flexible'])
def test_spare_bytes_get_no_name(tmp_path, octets, tail):
    info, mistakes = dissect(tmp_path, octets + tail)
    assert mistakes == []
    assert '[malformed]' not in info


def test_random_bodies_get_no_name(tmp_path):
    rng, net = random.Random(1), Traffic()
    for api, version in ('Heartbeat', 4), ('EndTxn', 2), ('BrokerHeartbeat', 1), ('AllocateProducerIds', 0):
        header = FaultyEncoder(api + 'Request', version, Mistake()).header('app')
        connection = net.connection()
        for length in range(4, 60):
            connection.stream(True, kafkatest.framed(header + rng.randbytes(length)))
    assert net.run(tmp_path).count('[malformed]') > 100
    assert net.run(tmp_path, '-Ykafka.expert.likely_mistake') == ''


def test_the_fields_of_a_fork_are_named(tmp_path):
    folder = tmp_path / 'schemas'
    folder.mkdir()
    fields = [
        {'name': 'Tenant', 'type': 'string', 'versions': '0+'},
        {'name': 'Quota', 'type': 'int64', 'versions': '0+'},
        {'name': 'Unit', 'type': 'string', 'versions': '0+'},
    ]
    for kind in 'request', 'response':
        name = 'SetTenant' + kind.title()
        schema = {'apiKey': 900, 'type': kind, 'name': name, 'validVersions': '0', 'flexibleVersions': 'none'}
        pathlib.Path(folder, name + '.json').write_text(json.dumps({**schema, 'fields': fields}))
    octets = struct.pack('>hhih3s', 900, 0, 1, 3, b'app') + b'\0\4acme' + struct.pack('>i', 4711) + b'\0\5bytes'
    mistakes = dissect(tmp_path, octets, f'-okafka.message_schemas:{folder}')[1]
    assert mistakes[0].startswith('in SetTenantRequest v0, Quota at byte 23 has 4 bytes instead of 8')


def test_a_pasted_message_gets_the_name(tmp_path, kafkashark):
    text, octets = next(iter(CASES.items()))
    (tmp_path / 'pasted.txt').write_text(kafkatest.framed(octets).hex())
    output, _ = kafkashark('explain', tmp_path / 'pasted.txt')
    assert text in ' '.join(output.split())
