"""Mistakes of those who write clients and brokers: what is named, who is told to mend it, and what Kafka does.

The tables in faults/ have the verdicts of Kafka 4.4's classes on the batches and requests of judged-*.pcap.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import functools
import pathlib
import struct
import tarfile

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

FAULTS = pathlib.Path(__file__).parent / 'faults'
CAUSE = 'protocol_violation'
MISTAKE = 'kafka.expert.likely_mistake'


@functools.cache
def findings(name):
    return replaying.findings(FAULTS / f'{name}.pcap', '-okafka.check_all_records:TRUE')


def column(path, field, *options):
    return kafkatest.tshark('-r', str(path), '-Ykafka', '-Tfields', '-e', field, *options).splitlines()


@pytest.mark.parametrize(
    ('name', 'severity', 'summary', 'advice'),
    [
        ('count-without-plus-one', 'warning', 'the count of ApiKeys is 1 where 2 (N + 1) is due', 'library'),
        ('header-v1-false-quota', 'warning', 'has header v1 instead of v0', 'library'),
        ('records-length-too-small', 'warning', 'the length of the records (2) is too small', 'library'),
        ('header-only-size-counts-itself', 'warning', 'is 8 where 4 bytes follow', 'library'),
        ('refusal-with-compact-count', 'note', 'UNSUPPORTED_VERSION, and the rest fits neither v0 nor v3', 'KIP-511'),
        ('damaged-log', 'error', "broker's disk", 'another replica'),
        ('stored-deltas', 'warning', 'by the producer', 'library of the producer'),
        ('log-append-time', 'error', 'the timestamp type is LogAppendTime', 'library'),
        ('trailing-text', 'error', '35 bytes that are no batch', 'library'),
        ('linked-lz4', 'error', 'linked blocks', 'library'),
        ('keyless', 'error', 'has no key', 'application'),
        ('mistyped-topic', 'error', 'is not a legal topic name', 'application'),
    ],
)
def test_the_violation_is_the_only_cause(name, severity, summary, advice):
    [found] = [f for f in findings(name) if not f.get('symptom_of')]
    assert (found['cause'], found['severity']) == (CAUSE, severity)
    assert summary in found['summary']
    assert advice in found['advice']


def test_a_response_in_an_older_version():
    [found] = [f for f in findings('response-in-older-version') if f['cause'] == CAUSE]
    assert 'is a valid v0: the broker may be older' in found['summary']


def test_short_group_metadata_is_not_malformed():
    path = FAULTS / 'own-group-metadata.pcap'
    assert column(path, 'kafka.expert.malformed') == ['', '']
    assert column(path, 'kafka.expert.unknown_content')[1]


@pytest.mark.parametrize('name', ['count-without-plus-one', 'header-v1-false-quota'])
def test_misread_values_are_in_info_only_on_request(name):
    path = FAULTS / f'{name}.pcap'
    assert 'throttled' not in column(path, '_ws.col.Info')[1]
    assert 'throttled' in column(path, '_ws.col.Info', '-okafka.malformed_values:TRUE')[1]
    assert not any(column(path, 'kafka.expert.throttled', '-okafka.malformed_values:TRUE'))
    assert column(path, MISTAKE, '-2', '-okafka.find_causes:FALSE')[1]


def test_an_odd_refusal_ends_at_its_error_code():
    path = FAULTS / 'refusal-with-compact-count.pcap'
    assert not any(column(path, 'kafka.throttle_time'))
    assert column(path, 'kafka.error')[1] == '35'
    assert column(path, 'kafka.undecoded')[1]
    assert 'fits neither v0 nor v3' in column(path, 'kafka.expert_message')[1]
    assert 'UNSUPPORTED_VERSION' in column(path, '_ws.col.Info')[1]


def written(net, folder):
    net.write(folder / 'traffic.pcap', 262144)
    return folder / 'traffic.pcap'


def test_a_refusal_with_only_its_error_code_is_a_violation(tmp_path):
    net = Traffic()
    client = net.connect()
    request = client.request_bytes('ApiVersions', 3, ClientSoftwareName='kiln', ClientSoftwareVersion='1')
    client.stream(True, request)
    client.stream(False, kafkatest.framed(request[8:12] + struct.pack('>h', 35)))
    [found] = [f for f in replaying.findings(written(net, tmp_path)) if f['cause'] == CAUSE]
    assert 'fits neither v0 nor v3' in found['summary']


def test_kafka_is_not_said_to_close_at_a_request_that_it_can_read(tmp_path):
    net = Traffic()
    client = net.connect()
    client.stream(True, kafkatest.framed(client.request_bytes('FindCoordinator', 0, Key='billing')[4:] + b'\1'))
    [found] = [f for f in replaying.findings(written(net, tmp_path)) if f['cause'] == CAUSE]
    assert 'is a valid v1' in found['summary']
    assert 'ignore the bytes that are left' in found['advice'] and 'closes' not in found['advice']


def heartbeat(folder, *edits):
    net = Traffic()
    for edit in edits:
        client = net.connect()
        octets = client.request_bytes('Heartbeat', 4, GroupId='billing', MemberId='member')
        client.stream(True, kafkatest.framed(edit(octets[4:])))
    return written(net, folder)


@pytest.mark.parametrize(
    ('edit', 'phrase'),
    [
        (lambda m: m.replace(b'\x07member', b'\x06member'), 'the length of MemberId is 6 where 7'),
        (lambda m: m.replace(b'\7member\1', b'\6member\0').replace(b'\x08bill', b'\7bill'), 'GroupId is 7 where 8'),
    ],
)
def test_a_compact_length_of_n(tmp_path, edit, phrase):
    assert phrase in column(heartbeat(tmp_path, edit), 'kafka.expert_message')[0]


@pytest.mark.parametrize(
    ('api', 'version', 'lacking', 'phrase'),
    [
        ('Produce', 3, 1, 'the length of the records (68) is too small: whole batches of 69 bytes follow'),
        ('Produce', 8, 2, 'the length of the records (67) is too small: whole batches of 69 bytes follow'),
        ('Produce', 9, 1, 'the length of Records is 69 where 70 (N + 1) is due'),
        ('Produce', 9, 2, 'the length of the records (67) is too small: whole batches of 69 bytes follow'),
        ('Fetch', 4, 1, 'the length of the records (68) is too small: whole batches of 69 bytes follow'),
        ('Fetch', 12, 1, 'the length of Records is 69 where 70 (N + 1) is due'),
    ],
)
@pytest.mark.parametrize('others', [[], [{}]], ids=['last partition', 'another follows'])
def test_a_length_of_records_that_is_too_small(tmp_path, api, version, lacking, phrase, others):
    net, records = Traffic(), batch()
    client, partitions = net.connect(), [{'Records': records}, *others]
    assert len(records) == 69
    if api == 'Produce':
        octets = client.request_bytes(api, version, Acks=1, TopicData=[{'Name': 'a', 'PartitionData': partitions}])
    else:
        octets = client.ask(api, version).response_bytes(Responses=[{'Topic': 'a', 'Partitions': partitions}])
    at = octets.index(records) - 1
    client.stream(api == 'Produce', octets[:at] + bytes([octets[at] - lacking]) + octets[at + 1 :])
    assert phrase in column(written(net, tmp_path), 'kafka.expert_message')[-1]


def test_spare_bytes_are_no_mistake(tmp_path):
    path = heartbeat(tmp_path, *(lambda m, spare=spare: m + spare for spare in (b'\0', bytes(3), b'\1\0\0', b'abc')))
    assert column(path, MISTAKE) == [''] * 4
    assert ['group=billing' in line for line in column(path, '_ws.col.Info')] == [True] * 4


def test_a_message_that_ends_early_has_no_wrong_count(tmp_path):
    net = Traffic()
    client = net.connect()
    octets = client.request_bytes('Fetch', 12, MaxWaitMs=500, MinBytes=1, Topics=[{'Partitions': [{}]}])[4:]
    for length in range(octets.index(b'\2\1\2'), len(octets)):
        client.stream(True, kafkatest.framed(octets[:length]))
    assert 'N + 1' not in ''.join(column(written(net, tmp_path), 'kafka.expert_message'))


@pytest.mark.parametrize('run', ['random-1', 'random-2'])
def test_what_kafka_writes_has_a_right_encoding(tmp_path, run):
    with tarfile.open(pathlib.Path(kafkatest.ROOT) / 'pcaps' / 'oracle' / f'{run}.tar.xz') as archive:
        [member] = [m for m in archive if m.name.endswith('cases.pcap')]
        (tmp_path / 'cases.pcap').write_bytes(archive.extractfile(member).read())
    texts = ''.join(column(tmp_path / 'cases.pcap', 'kafka.expert_message'))
    assert 'Protocol violation' in texts  # the rules are checked, and random names are illegal
    assert not [p for p in ('belongs to other versions', 'more than 32767 bytes', 'Likely mistake') if p in texts]


def test_a_field_without_a_role_late_in_a_large_message(tmp_path):
    net = Traffic()
    client = net.connect()
    configs = [{'Name': f'key{i}', 'Value': 'value'} for i in range(3000)] + [{'Name': 'last', 'Value': 'wrong'}]
    octets = client.request_bytes('AlterConfigs', 2, Resources=[{'ResourceName': 'orders', 'Configs': configs}])
    client.stream(True, octets.replace(b'\6wrong', b'\5wrong'))
    assert 'the length of Value is 5 where 6' in column(written(net, tmp_path), 'kafka.expert_message')[-1]


@pytest.mark.parametrize(('length', 'is_violation'), [(32767, False), (32768, True)])
def test_the_longest_string(tmp_path, length, is_violation):
    net = Traffic()
    net.connect().ask('LeaveGroup', 5, GroupId='billing', Members=[{'MemberId': 'a', 'Reason': 'x' * length}]).answer()
    found = [f['summary'] for f in replaying.findings(written(net, tmp_path)) if f['cause'] == CAUSE]
    assert ['Reason has more than 32767 bytes' in summary for summary in found] == [True] * is_violation


# Each of these exchanges passes one message through `edit`, and a field shows what was learnt from that message.


def topic_name(client, edit):
    topic_id = bytes(range(1, 17))
    octets = client.ask('Metadata', 12).response_bytes(Topics=[{'Name': 'orders', 'TopicId': topic_id}])
    client.stream(False, edit(octets))
    client.ask('Fetch', 13, Topics=[{'TopicId': topic_id}])


def produced(client, edit, acks=1):
    topics = [{'Name': 'orders', 'PartitionData': [{'Records': batch(sequence=0)}]}]
    client.stream(True, edit(client.request_bytes('Produce', 9, Acks=acks, TopicData=topics)))


def answered(client, edit, **partition):
    topics = [{'Name': 'orders', 'PartitionResponses': [partition]}]
    produced(client, bytes)
    client.stream(False, edit(client.response_bytes(Responses=topics)))


def fetched(client, edit):
    answered(client, bytes, BaseOffset=41)
    partition = {'HighWatermark': 50, 'Records': batch(offset=41, sequence=0)}
    octets = client.ask('Fetch', 12).response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])
    client.stream(False, edit(octets))


def protocol_type(client, edit):
    """The assignment is too short for a consumer's, which is noted only if the group is known to have consumers."""
    client.stream(True, edit(client.request_bytes('JoinGroup', 6, GroupId='billing', ProtocolType='consumer')))
    client.ask('SyncGroup', 3, GroupId='billing', Assignments=[{'Assignment': b'\1'}])


@pytest.mark.parametrize('options', [(), ('-okafka.malformed_values:TRUE',)])
@pytest.mark.parametrize(
    ('exchange', 'condition'),
    [
        (topic_name, 'kafka.api_key == 1 && kafka.topic_name == "orders"'),
        (functools.partial(produced, acks=0), 'kafka.no_response'),
        (functools.partial(answered, BaseOffset=41), 'kafka.response_frame && kafka.record.offset == 41'),
        (functools.partial(answered, ErrorCode=29), 'kafka.expert_message contains "AUTHORIZATION"'),
        (protocol_type, 'kafka.expert.unknown_content'),
        (fetched, 'kafka.lag == 8'),
        (fetched, 'kafka.record_batch.fetched_in'),
    ],
)
def test_nothing_is_learnt_from_a_malformed_message(tmp_path, exchange, condition, options):
    def matches(edit):
        net = Traffic()
        exchange(net.connect(), edit)
        return kafkatest.tshark('-r', str(written(net, tmp_path)), '-2', '-Y', condition, *options)

    assert matches(bytes)
    assert not matches(lambda octets: octets[:-1] + b'\x7f')  # 127 tagged fields are missing


def test_truncated_group_metadata_is_unknown_content(tmp_path):
    metadata, net = struct.pack('>hih6sh4si', 0, 2, 6, b'orders', 4, b'bill', -1), Traffic()
    for length in range(1, 20):
        protocols = [{'Name': 'range', 'Metadata': metadata[:length]}]
        net.connect(str(length)).ask('JoinGroup', 4, ProtocolType='consumer', Protocols=protocols)
    condition = 'kafka.expert.unknown_content && !kafka.expert.malformed && !_ws.malformed'
    assert net.run(tmp_path, '-Y', condition, '-Tfields', '-ekafka.client_id').split() == list(map(str, range(1, 20)))


def verdicts():
    for name, first in ('judged-batches', 1), ('judged-requests', 0):
        for line in (FAULTS / f'{name}.tsv').read_text().splitlines()[first:]:
            client, *answers = line.split('\t')
            yield pytest.param(name, client, answers, id=f'{name}-{client}')


@pytest.mark.parametrize(('name', 'client', 'answers'), list(verdicts()))
def test_the_gate_agrees_with_kafka(name, client, answers):
    found = [f for f in findings(name) if f['cause'] == CAUSE and f['evidence'].startswith(f'{client} (')]
    if set(answers) != {'accepted'}:
        assert any(f['severity'] != 'note' for f in found)
    if 'accepted' in answers:
        assert all('accepts' in f['advice'] or 'ignore' in f['advice'] for f in found)
