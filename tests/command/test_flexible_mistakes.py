"""What the user sees of a mistake in a flexible version: its place, its severity, and none of its misread values.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import struct
import subprocess

import pytest

import kafkatest
import replaying
from faulty_encoder import FaultyEncoder, Mistake
from kafkatraffic import Traffic, batch

CAUSE = 'protocol_violation'
LEADER = struct.pack('>ii', 2, 4)


def capture(folder, api, version, mistake=None, request=None, response=None, edit=bytes, client_id='app'):
    """One exchange. The mistake and the edit apply to its last message."""
    net = Traffic()
    connection = net.connection()
    messages = [('Request', request or {})] + [('Response', response)] * (response is not None)
    for kind, values in messages:
        is_last = kind == messages[-1][0]
        encoder = FaultyEncoder(api + kind, version, (is_last and mistake) or Mistake())
        octets = encoder.header(client_id) + encoder.body(values)
        connection.stream(kind == 'Request', kafkatest.framed(edit(octets) if is_last else octets))
    net.write(folder / 'traffic.pcap')
    return folder / 'traffic.pcap'


def last(path, field):
    return kafkatest.tshark('-r', str(path), '-Ykafka', '-Tfields', '-e', field).splitlines()[-1]


def last_message(kafkashark, path):
    return json.loads(kafkashark('messages', path)[0].splitlines()[-1])


def severities(path):
    return {(found['cause'], found['severity']) for found in replaying.findings(path) if found['severity'] != 'chat'}


def violation(path):
    [found] = [found for found in replaying.findings(path) if found['cause'] == CAUSE]
    return found


API_KEYS = {'ApiKeys': [{'ApiKey': key, 'MaxVersion': 3} for key in range(77)]}
COMMIT = {'TransactionalId': 'tx-txn-t', 'ProducerId': 5, 'Committed': True}


@pytest.mark.parametrize('tail', [b'', b'abc'], ids=['named', 'not named'])
def test_a_misread_response_gives_no_quota(tmp_path, tail):
    path = capture(
        tmp_path,
        'ApiVersions',
        3,
        Mistake(counts=True),
        {'ClientSoftwareName': 'a', 'ClientSoftwareVersion': '1'},
        API_KEYS,
        lambda m: m + tail,
    )
    assert last(path, '_ws.col.Info') == 'ApiVersions v3 Response [malformed]'
    assert {cause for cause, severity in severities(path) if severity != 'note'} == {CAUSE}
    assert bool(last(path, 'kafka.expert.likely_mistake')) == (not tail)
    assert 'empty value' not in violation(path)['advice']


def test_a_misread_commit_is_not_listed_as_an_abort(tmp_path, kafkashark):
    listed = kafkashark('list', capture(tmp_path, 'EndTxn', 5, Mistake(lengths=True), COMMIT))[0]
    assert '[malformed]' in listed
    assert 'ABORT' not in listed


@pytest.mark.parametrize('mistake', [Mistake(counts=True), Mistake(nested_tag_counts=True)])
def test_a_story_has_no_misread_value(tmp_path, kafkashark, mistake):
    path = capture(tmp_path, 'ApiVersions', 3, mistake, response={**API_KEYS, 'ThrottleTimeMs': 5000})
    story, _ = kafkashark('story', path, 'app')
    assert 'ApiVersions v3 malformed' in story
    assert 'throttled' not in story
    assert 'malformed' in last_message(kafkashark, path)


def test_a_length_of_n_that_leaves_only_a_zero(tmp_path):
    """The last letter of the name and a zero would be the error code 29440."""
    results = {'Results': [{'Name': 'payments', 'ErrorMessage': None}]}
    path = capture(tmp_path, 'CreatePartitions', 2, response=results, edit=lambda m: m.replace(b'\x09pay', b'\x08pay'))
    assert 'the length of Name is 8 where 9 (N + 1) is due' in violation(path)['summary']
    assert last(path, '_ws.col.Info') == 'CreatePartitions v2 Response [malformed]'


def test_a_whole_message_with_a_null_keeps_its_values(tmp_path):
    path = capture(
        tmp_path,
        'Heartbeat',
        4,
        request={'GroupId': 'billing', 'MemberId': 'x'},
        edit=lambda m: m.replace(b'\2x', b'\0'),
    )
    assert 'group=billing' in last(path, '_ws.col.Info')
    assert 'MemberId is null' in violation(path)['summary']


@pytest.mark.parametrize(
    ('topics', 'info', 'severity'), [([], 'all topics', 'note'), ([{'Name': 'orders'}], '[malformed]', 'warning')]
)
def test_four_bytes_that_kafka_reads_as_all_topics(tmp_path, topics, info, severity):
    """librdkafka sends the first of these requests, and means all topics."""
    path = capture(tmp_path, 'Metadata', 13, Mistake(counts=True), {'Topics': topics, 'AllowAutoTopicCreation': True})
    assert info in last(path, '_ws.col.Info')
    assert violation(path)['severity'] == severity


def test_four_zeros_for_an_empty_array_of_another_api(tmp_path):
    """Kafka reads null, and so elects the leaders of all partitions instead of none."""
    path = capture(tmp_path, 'ElectLeaders', 2, Mistake(counts=True), {'TopicPartitions': []})
    assert 'TopicPartitions begins with hex 00 00 00 00 where 01 is due' in violation(path)['summary']


@pytest.mark.parametrize('command', ['messages', 'golden', 'explain --all'])
@pytest.mark.parametrize(('version', 'mistake'), [(0, Mistake(lengths=True)), (1, Mistake(client_id=True))])
def test_a_string_that_takes_in_a_password_is_concealed(tmp_path, kafkashark, command, version, mistake):
    configs = [{'Name': 'ssl.key.password', 'Value': 'hunter2'}, {'Name': 'long', 'Value': 'y' * 3000}]
    request = {'Resources': [{'ResourceType': 4, 'ResourceName': '1', 'Configs': configs}]}
    path = capture(tmp_path, 'IncrementalAlterConfigs', version, mistake, request, client_id='rdkafka')
    output, _ = kafkashark(*command.split(), path)
    assert 'IncrementalAlterConfigs' in output
    assert 'hunter' not in output


def test_a_misread_client_id_names_no_client(tmp_path):
    """The compact length and the first letter make 2162, which this request is long enough for."""
    topics = [{'Name': 'orders', 'PartitionData': [{'Records': batch(size=3000)}]}]
    path = capture(
        tmp_path, 'Produce', 9, Mistake(client_id=True), {'Acks': 1, 'TopicData': topics}, client_id='rdkafka'
    )
    assert 'ClientId begins with hex 08 where 00 07 is due' in violation(path)['summary']
    assert 'dkafka' not in json.dumps(replaying.findings(path))


def test_the_first_wrong_byte_is_marked(tmp_path, kafkashark):
    """The count follows the size, the correlation ID, a tag count and ThrottleTimeMs: 4 + 4 + 1 + 4 bytes."""
    brokers = {'Brokers': [{'NodeId': 1, 'Host': 'broker.test', 'Port': 9092}]}
    path = capture(tmp_path, 'Metadata', 12, Mistake(counts=True), response=brokers)
    output = ' '.join(kafkashark('explain', path, '--frame', '5')[0].split())
    assert 'warning at 0x000d: Likely mistake' in output
    assert 'Brokers begins with hex 00 00 00 01 where 02 is due' in last(path, 'kafka.expert_message')


def test_a_count_of_four_bytes_in_one_field(tmp_path):
    topics = {'Topics': [{'Name': 'orders', 'Partitions': [{'PartitionIndex': 7}]}]}
    count = b'orders\2\0\0\0\7'
    path = capture(
        tmp_path, 'ListOffsets', 6, request=topics, edit=lambda m: m.replace(count, b'orders\0\0\0\1\0\0\0\7')
    )
    assert 'one field has an int32 or int16 length' in violation(path)['summary']
    assert 'Partitions begins with hex 00 00 00 01 where 02 is due' in violation(path)['summary']


def test_mistakes_that_give_the_same_bytes_are_both_named(tmp_path):
    topics = {'Topics': [{'Name': 'orders', 'Partitions': [{'PartitionIndex': 7}]}]}
    summary = violation(capture(tmp_path, 'OffsetCommit', 8, Mistake(nested_tag_counts=True), response=topics))[
        'summary'
    ]
    assert 'several mistakes fit' in summary
    assert 'nested structs have no tag count' in summary
    assert 'ends early' in summary


def fetched_with_leader(folder, content):
    partitions = [
        {'ErrorCode': 6, 'CurrentLeader': {'LeaderId': 2, 'LeaderEpoch': 4}},
        {'PartitionIndex': 1, 'HighWatermark': 2, 'Records': batch(2)},
    ]
    response = {'Responses': [{'Topic': 'orders', 'Partitions': partitions}]}
    return capture(folder, 'Fetch', 12, response=response, edit=lambda m: m.replace(b'\x09' + LEADER + b'\0', content))


@pytest.mark.parametrize(
    ('content', 'phrase'),
    [
        (b'\x08' + LEADER, 'a struct in a tagged field has no tag count: CurrentLeader lacks 00'),
        (b'\x06' + LEADER[:4] + b'\xa7\xa7', 'the tagged field CurrentLeader of size 6 cannot be decoded'),
    ],
)
def test_decoding_goes_on_after_a_short_tagged_field(tmp_path, kafkashark, content, phrase):
    path = fetched_with_leader(tmp_path, content)
    message = last_message(kafkashark, path)
    assert [part['highWatermark'] for part in message['body']['responses'][0]['partitions']] == [0, 2]
    assert 'remaining tagged field length' in message['malformed']
    assert f'Tagged field 1 (CurrentLeader) of size {content[0]} is too short' in last(path, 'kafka.expert_message')
    assert last(path, '_ws.col.Info') == 'Fetch v12 Response [malformed]'
    assert phrase in violation(path)['summary']
    assert violation(path)['severity'] == 'warning'


@pytest.mark.parametrize('fault', ['short tagged field', 'counts of four bytes'])
def test_a_misreading_is_not_believed_in_a_truncated_packet(tmp_path, require_tool, fault):
    if fault == 'short tagged field':
        path = fetched_with_leader(tmp_path, b'\x08' + LEADER + b'\0')
    else:
        path = capture(tmp_path, 'ApiVersions', 3, Mistake(counts=True), response=API_KEYS)
    subprocess.run([require_tool('editcap'), '-s', '200', path, tmp_path / 'cut.pcap'], check=True)
    assert 'Response [malformed]' in last(tmp_path / 'cut.pcap', '_ws.col.Info')
    assert not {'error_code', 'throttled'} & {cause for cause, _ in severities(tmp_path / 'cut.pcap')}


@pytest.mark.parametrize(('partitions', 'is_whole'), [(1000, True), (1001, False)])
def test_the_limit_of_faulty_tagged_fields(tmp_path, partitions, is_whole):
    topics = [{'Name': 'orders', 'PartitionResponses': [{'CurrentLeader': {}}] * partitions}]
    path = capture(tmp_path, 'Produce', 10, Mistake(tagged_tag_counts=True), {'Acks': 1}, {'Responses': topics})
    assert bool(last(path, 'kafka.throttle_time')) == is_whole
    assert 'CurrentLeader lacks 00' in violation(path)['summary']


@pytest.mark.parametrize('size', [8, 10, 127])
def test_a_wrong_size_of_a_known_tagged_field_is_a_note(tmp_path, size):
    path = fetched_with_leader(tmp_path, bytes([size]) + LEADER + b'\0')
    assert f'CurrentLeader begins with hex {size:02x} where 09 is due' in violation(path)['summary']
    assert {severity for _, severity in severities(path)} == {'note'}


def test_spare_bytes_in_a_tagged_field_are_a_warning(tmp_path):
    """Kafka goes on after the content, and takes them for the next partition."""
    found = violation(fetched_with_leader(tmp_path, b'\x0b' + LEADER + b'\0ab'))
    assert 'CurrentLeader has 2 bytes after its content' in found['summary']
    assert found['severity'] == 'warning'


CURSOR = {'Cursor': {'TopicName': 'orders', 'PartitionIndex': 1}}


@pytest.mark.parametrize(
    ('api', 'version', 'values', 'right', 'wrong', 'info'),
    [
        ('DescribeTopicPartitions', 0, CURSOR, b'\1\7orders', b'\0\7orders', 'starting at orders'),
        ('DescribeTopicPartitions', 0, CURSOR, b'\1\7orders', b'\2\7orders', 'starting at orders'),
        ('DescribeTopicPartitions', 0, {'Topics': [{'Name': 'orders'}]}, b'\xff\0', b'\xfe\0', 'orders'),
        ('Heartbeat', 3, {'GroupId': 'billing', 'GroupInstanceId': None}, b'\xff\xff', b'\xff\xfe', 'group=billing'),
        ('Heartbeat', 4, {'GroupId': 'billing', 'UnknownTags': {5: b'', 6: b''}}, b'\5\0\6\0', b'\6\0\5\0', 'billing'),
    ],
)
def test_what_kafka_tolerates_is_decoded_and_a_note(tmp_path, kafkashark, api, version, values, right, wrong, info):
    path = capture(tmp_path, api, version, request=values, edit=lambda m: m.replace(right, wrong))
    assert info in last(path, '_ws.col.Info')
    assert last(path, 'kafka.expert.tolerated_encoding')
    assert 'malformed' not in last_message(kafkashark, path)
    assert violation(path)['severity'] == 'note'
    assert {severity for _, severity in severities(path)} == {'note'}


def test_a_marker_of_0_for_null_stays_a_warning(tmp_path):
    path = capture(
        tmp_path,
        'DescribeTopicPartitions',
        0,
        request={'Topics': [{'Name': 'orders'}]},
        edit=lambda m: m[:-2] + bytes(2),
    )
    assert not last(path, 'kafka.expert.tolerated_encoding')
    assert 'Cursor begins with hex 00 where ff is due' in violation(path)['summary']
    assert violation(path)['severity'] == 'warning'
