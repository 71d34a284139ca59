"""Traffic of a newer Kafka without its schemas: what is assumed, how that shows, and where it ends.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json
import struct
import uuid

import pytest

import forking
import kafkarecords
import kafkatest
import planted
from forking import kafkashark, lines_of
from kafkatraffic import Traffic, batch, schema

TOPIC_ID = b'orders-topic-id!'
INSTANCE = uuid.UUID('128b4b97-b9d0-48e8-9691-ba316e8ef67d')
ASSUMPTION = 'is assumed to have the newest known fields; --message-schemas'


def newest(api):
    return int(schema(f'{api}Request')['validVersions'].rpartition('-')[2])


def topic_data(records):
    return [{'TopicId': TOPIC_ID, 'PartitionData': [{'Records': records}]}]


def produce(client, step=1, error=0, records=None, acks=-1):
    client.ask('Produce', newest('Produce') + step, Acks=acks, TopicData=topic_data(records or batch(2)))
    return client.answer(Responses=[{'TopicId': TOPIC_ID, 'PartitionResponses': [{'ErrorCode': error}]}])


def with_header_end(client, request, end):
    """Replace the header's count of tagged fields."""
    at = 14 + len(client.client_id)
    return kafkatest.framed(request[4:at] + end + request[at + 1 :])


def causes(capture):
    output, _ = kafkashark('diagnose', '--json', capture)
    return {finding['cause']: finding['severity'] for finding in map(json.loads, output.splitlines())}


@pytest.mark.parametrize('step', [1, 4])
def test_a_slightly_newer_version_is_read(saved, step):
    net = Traffic()
    produce(net.connect(), step, error=10)
    request, response = lines_of(saved(net))
    assert request['api_version'] == newest('Produce') + step
    assert request['assumed_version'] == response['assumed_version'] == newest('Produce')
    assert len(request['body']['topicData'][0]['partitionData'][0]['records'][0]['records']) == 2
    assert response['body']['responses'][0]['partitionResponses'][0]['errorCode'] == 10
    assert request['expert'][0]['name'] == 'kafka.expert.assumed_version'


def test_a_known_version_is_not_marked(saved):
    net = Traffic()
    produce(net.connect(), step=0)
    capture = saved(net)
    assert not any('assumed_version' in line or 'expert' in line for line in lines_of(capture))
    assert kafkashark('list', capture)[1] == ''


def test_other_messages_are_unknown_and_not_malformed(saved):
    net = Traffic()
    produce(net.connect(), step=5)
    net.connect().ask('OffsetDelete', newest('OffsetDelete') + 1, GroupId='billing')  # Its layout is not flexible.
    client = net.connect()
    request = client.request_bytes('Heartbeat', newest('Heartbeat') + 1, GroupId='billing', MemberId='a')
    client.send(True, kafkatest.framed(request[4:] + b'\0'))
    client.send(True, kafkatest.framed(request[4:-1]))
    client.send(True, with_header_end(client, request, b'\1\0\3abc'))  # The instance ID has 16 bytes.
    capture = saved(net)
    lines = lines_of(capture)
    assert len(lines) == 6
    for line in lines:
        assert line['body'] is None and line['undecoded'].startswith('Unknown version')
        assert line['header']['correlationId'] == 1
        assert line.keys().isdisjoint({'malformed', 'assumed_version'})
    assert causes(capture)['not_analyzed'] == 'warning'
    assert causes(capture).keys().isdisjoint({'malformed', 'protocol_violation', 'newer_version'})


def test_the_commands_say_it_once(saved):
    net = Traffic()
    produce(produce(net.connect()))
    capture = saved(net)
    for command in 'list', 'records', 'messages', 'clients', 'golden':
        assert kafkashark(command, capture)[1].count(ASSUMPTION) == 1
    output, errors = kafkashark('diagnose', capture)
    assert output.startswith('No known problem found.')
    assert output.count('--message-schemas') == 1 and errors == ''
    exchange = json.loads(kafkashark('list', '--json', capture)[0].splitlines()[0])
    assert (exchange['outcome'], exchange['assumed_version']) == ('ok', newest('Produce'))


@pytest.mark.parametrize('step', [0, 1])
def test_only_a_known_version_has_violations(saved, step):
    net = Traffic()
    produce(net.connect('odd-acks'), step, acks=2)
    produce(net.connect('answered'), step, acks=0)
    produce(net.connect('two-batches'), step, records=batch() + batch())
    output, _ = kafkashark('diagnose', '--json', '--cause', 'protocol_violation', saved(net))
    assert len(output.splitlines()) == (3 if step == 0 else 0)


def test_a_version_that_was_not_offered_is_still_a_violation(saved):
    net = Traffic()
    client = net.connect().ask('ApiVersions', 2).answer(ApiKeys=[{'ApiKey': 0, 'MaxVersion': newest('Produce')}])
    client.ask('Produce', newest('Produce') + 1, Acks=1, TopicData=topic_data(batch())).close(by_client=False)
    assert 'protocol_violation' in causes(saved(net))


@pytest.mark.parametrize('passes', [[], ['-2']])
def test_a_cut_message_is_read_after_its_version_has_fitted(tmp_path, passes):
    net = Traffic()
    client = net.connect()
    for size in 500, 1, 500:
        produce(client, records=batch(size=size))
    request = client.request_bytes('Produce', newest('Produce') + 1, Acks=1)
    client.send(True, kafkatest.framed(request[4:] + b'\0'))
    client.answer()
    produce(client, records=batch(size=500))
    net.write(tmp_path / 'cut.pcap', snaplen=300)
    requests = [line for line in lines_of(tmp_path / 'cut.pcap', *passes) if line['direction'] == 'request']
    assert ['incomplete' in line for line in requests] == [True, False, True, False, True]
    assert [line['body'] is not None for line in requests] == [False, True, True, False, False]
    assert requests[2]['body']['acks'] == -1


def test_records_are_skipped_in_a_large_message(saved):
    net = Traffic()
    produce(net.connect(), records=batch(100, size=2000))
    fields = kafkatest.fields(saved(net), ['kafka.records_total'], '-okafka.headers_only:TRUE', '-Ykafka.records_total')
    assert fields == [[['100']]]


def test_a_response_without_its_request_is_inferred(saved):
    net = Traffic()
    client = net.connect(late=True)
    version = newest('Heartbeat') + 1
    client.request_bytes('Heartbeat', version)
    client.answer(ErrorCode=27).ask('Heartbeat', version).answer()
    first = json.loads(kafkashark('messages', saved(net))[0].splitlines()[0])
    assert (first['api'], first['request_frame'], first['assumed_version']) == ('Heartbeat', None, version - 1)


def test_an_envelope_is_opened(saved):
    net = Traffic()
    inner = net.connect('admin').request_bytes('CreateTopics', newest('CreateTopics') + 1, Topics=[{'Name': 'orders'}])
    net.connect().ask('Envelope', 0, RequestData=inner[4:])
    tree = kafkatest.tshark('-r', saved(net), '-V', '-Y', 'kafka.topic_name == "orders"')
    assert f'CreateTopics v{newest("CreateTopics") + 1} is newer than the schemas' in tree


def test_a_request_ends_the_tokens_of_sasl(saved):
    net = Traffic()
    client = net.connect().ask('SaslHandshake', 0, Mechanism='GSSAPI').answer()
    client.request(b'\x60\x03abc')
    client.response(b'')
    produce(client)
    assert [line['api'] for line in lines_of(saved(net))[-2:]] == ['Produce', 'Produce']


def test_secrets_stay_concealed(saved):
    net = Traffic()
    client = net.connect().ask('SaslHandshake', 1, Mechanism='PLAIN').answer()
    client.ask('SaslAuthenticate', newest('SaslAuthenticate') + 1, AuthBytes=b'\0alice\0hunter2hunter2').answer()
    setting = {'Name': 'ssl.key.password', 'Value': 'hunter2hunter2'}
    version = newest('IncrementalAlterConfigs') + 1
    client.ask('IncrementalAlterConfigs', version, Resources=[{'Configs': [setting]}]).answer()
    capture = saved(net)
    assert 'hunter2' in kafkashark('messages', '--secrets', capture)[0]
    for words in ['messages'], ['golden'], ['golden', '--stable'], ['explain', '--all']:
        output, _ = kafkashark(*words, capture)
        assert 'ssl.key.password' in output and 'hunter2' not in output and '68 75 6e' not in output


def test_secrets_in_an_unknown_version_of_the_metadata_log(saved):
    setting = b'\1\4\0\4' + b''.join(map(planted.compact, [b'1', b'ssl.key.password', b'hunter2hunter2'])) + b'\0'
    net = Traffic()
    client = net.connect()
    for value in setting, b'an ordinary value':
        partition = {'Records': planted.batch_of([(None, value)])}
        client.ask('Fetch', newest('Fetch') + 9).answer(Responses=[{'Partitions': [partition]}])
    capture = saved(net)
    secret, ordinary = (json.loads(line) for line in kafkashark('messages', capture)[0].splitlines()[1::2])
    assert secret['data'] == '*' and b'an ordinary value' in base64.b64decode(ordinary['data'])
    digits = kafkashark('golden', '--allow-unread', capture)[0].replace(' ', '')
    assert b'ordinary'.hex() in digits and b'hunter'.hex() not in digits
    assert '** **' in kafkashark('explain', '--frame', '5', capture)[0]
    assert '** **' not in kafkashark('explain', '--frame', '7', capture)[0]


def test_records_of_internal_topics(saved):
    fields = struct.pack('>i16s', 3, b'a' * 16) + b'\0'
    values = [b'\1\5\3' + fields, b'\1\5\3' + fields + b'\0', b'\1\5\x10' + fields]  # PartitionChangeRecord v3 and v16
    commit_key = struct.pack('>hh7sh6si', 1, 7, b'billing', 6, b'orders', 0)
    commit = struct.pack('>hqi', 5, 17, -1) + b'\1' + struct.pack('>q', 0) + b'\0'
    net = Traffic()
    topics = [
        {'Topic': '__cluster_metadata', 'Partitions': [{'Records': planted.batch_of([(None, one) for one in values])}]},
        {'Topic': '__consumer_offsets', 'Partitions': [{'Records': planted.batch_of([(commit_key, commit)])}]},
    ]
    net.connect().ask('Fetch', 12).answer(Responses=topics)
    output, errors = kafkashark('records', '--secrets', saved(net))
    fitting, longer, far, offset = map(json.loads, output.splitlines())
    assert fitting['value']['PartitionId'] == 3
    assert isinstance(longer['value'], str) and isinstance(far['value'], str)
    assert 17 in offset['value'].values()
    assert errors.count(ASSUMPTION) == 1


def test_the_instance_id_is_decoded_and_masked(saved):
    def capture(instance):
        net = Traffic()
        client = net.connect()
        request = client.request_bytes('DeleteGroups', newest('DeleteGroups') + 1, GroupsNames=['billing'])
        client.send(True, with_header_end(client, request, b'\1\0\x10' + instance.bytes))
        client.answer()
        return saved(net)

    matches = kafkatest.tshark('-r', capture(INSTANCE), f'-Ykafka.request_header.client_instance_id == {INSTANCE}')
    assert len(matches.splitlines()) == 1
    for kind in [], ['--stable']:
        first, second = (kafkashark('golden', *kind, capture(one))[0] for one in (INSTANCE, uuid.UUID(int=7 << 100)))
        assert 'DeleteGroups' in first and first == second


def test_its_tag_in_the_older_header_is_no_violation(saved):
    net = Traffic()
    client = net.connect()
    client.send(True, with_header_end(client, client.request_bytes('Heartbeat', 4, GroupId='billing'), b'\1\0\3abc'))
    client.answer()
    assert causes(saved(net)).keys().isdisjoint({'protocol_violation', 'malformed'})


@pytest.mark.parametrize('port', [9092, 41234])
def test_api_versions_with_a_longer_header(saved, port):
    """KAFKA-21160: brokers read only the common part of the header if they do not know the version."""
    net = Traffic()
    client = net.connect('shop', port=port)
    request = client.request_bytes('ApiVersions', newest('ApiVersions') + 1, ClientSoftwareName='java')
    client.send(True, with_header_end(client, request, b'\x7f' * 16 + b'\0'))
    client.response(struct.pack('>ihi3h', 1, 35, 1, 18, 0, 4))
    capture = saved(net)
    request, response = lines_of(capture)
    assert request['header']['clientId'] == 'shop' and 'malformed' not in request
    assert request['undecoded'].startswith('Unknown version') and response['body']['errorCode'] == 35
    assert causes(capture).keys().isdisjoint({'protocol_violation', 'malformed', 'no_kafka', 'not_analyzed'})
    assert '00 12' in kafkashark('explain', '--frame', '4', capture)[0]


def test_an_unusual_port(saved):
    net = Traffic()
    produce(net.connect(port=41234))
    assert [line['api'] for line in lines_of(saved(net))] == ['Produce', 'Produce']


def test_other_bytes_are_not_taken_for_a_newer_version(saved):
    net = Traffic()
    produce_header = struct.pack('>hhih4s', 0, newest('Produce') + 1, 1, 4, b'shop')
    messages = [
        produce_header + bytes(range(1, 40)),
        produce_header + bytes(40),
        struct.pack('>hhih', 18, 9, 1, 0) + bytes(20),  # ApiVersions without a client ID
        struct.pack('>hhih4s', 18, 9, 1, 4, b'\1\2\3\4'),
        struct.pack('>hhih4s', 18, 300, 1, 4, b'shop'),
    ]
    for message in messages:
        net.connect(port=41234).request(message)
    assert lines_of(saved(net)) == []


def test_explain_knows_the_errors_of_the_schemas(tmp_path):
    folder = forking.write(tmp_path / 'schemas', forking.apaches('HeartbeatRequest'), {'MIRROR_IS_PAUSED': 901})
    for words in ['error', '901'], ['MIRROR_IS_PAUSED'], ['errors']:
        output, _ = kafkashark('explain', *words, '--message-schemas', folder)
        assert 'MIRROR_IS_PAUSED' in output and '901' in output
    kafkashark('explain', 'error', '901', status=2)


def test_the_modules_of_a_checkout(saved, tmp_path):
    def module(name, record_name):
        common = {'apiKey': 1, 'validVersions': '0', 'flexibleVersions': 'none'}
        schemas = {
            f'{record_name}{part}': {
                'name': f'{record_name}{part}',
                'type': f'coordinator-{part.lower()}',
                **common,
                'fields': [forking.field('Epoch', 'int32')],
            }
            for part in ('Key', 'Value')
        }
        forking.write(tmp_path / 'kafka' / name / 'src/main/resources/common/message', schemas)

    net = Traffic()
    records = kafkarecords.batch([kafkarecords.record(0, struct.pack('>hi', 1, 5), struct.pack('>hi', 0, 4711))])
    net.connect().ask('Fetch', 12).answer(Responses=[{'Topic': '__mirror_state', 'Partitions': [{'Records': records}]}])
    module('mirror-coordinator', 'MirrorState')
    output, errors = kafkashark('records', saved(net), '--message-schemas', tmp_path / 'kafka')
    assert json.loads(output)['value'] == {'Epoch': 4711} and errors == ''

    module('queue-coordinator', 'QueueState')
    output, errors = kafkashark('records', saved(net), '--message-schemas', tmp_path / 'kafka')
    assert json.loads(output)['value'] == {'Epoch': 4711}
    assert errors.count('the module queue-coordinator is unknown') == 1
