"""The lines of kafka,messages: against Kafka's JsonConverter classes, in all passes, and for faulty messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import csv
import json
import select
import struct
import subprocess
import tarfile
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic, batch
from waiting import TIMEOUT

PCAPS = Path(kafkatest.ROOT, 'pcaps')
UNKNOWN = '_unknownTaggedFields'


def parse(output):
    return [json.loads(line) for line in output.splitlines() if line.startswith('{')]


def messages(net, folder, *options, selection='', **limits):
    return parse(net.run(folder, *options, '-qzkafka,messages' + selection, **limits))


def produced(line):
    return line['body']['topicData'][0]['partitionData'][0]['records']


def as_kafka_prints(value, tags, fields):
    """Moves what Kafka does not print to `tags` and `fields`: unknown tagged fields, and lists of batches."""
    if isinstance(value, list):
        return [as_kafka_prints(element, tags, fields) for element in value]
    if not isinstance(value, dict):
        return value
    tags += [(tag['tag'], base64.b64decode(tag['data']).hex()) for tag in value.get(UNKNOWN, [])]
    printed = {}
    for name, member in value.items():
        if name in ('records', 'unalignedRecords', 'recordSet') and isinstance(member, list):
            fields.append(member)
            printed[name] = ''
        elif name != UNKNOWN:
            printed[name] = as_kafka_prints(member, tags, fields)
    return printed


def without_names(value):
    if isinstance(value, dict):
        return sorted(repr(without_names(member)) for member in value.values())
    if isinstance(value, list):
        return [without_names(element) for element in value]
    return None if value == '' else value


@pytest.mark.parametrize('run', ['smallest', 'random-1', 'random-2'])
def test_header_and_body_are_what_kafka_prints(tmp_path, run):
    with tarfile.open(PCAPS / 'oracle' / f'{run}.tar.xz') as archive:
        files = {Path(member.name).name: archive.extractfile(member).read() for member in archive if member.isfile()}
    (tmp_path / 'cases.pcap').write_bytes(files['cases.pcap'])
    cases = [json.loads(line) for line in files['cases.jsonl'].splitlines()]
    newest = max(case['source'] for case in cases)
    lines = parse(kafkatest.tshark('-qr', str(tmp_path / 'cases.pcap'), '-zkafka,messages'))
    assert len(lines) == len(cases) > 700
    for line, case in zip(lines, cases, strict=True):
        assert [line[key] for key in ('frame', 'direction', 'api_key', 'api_version', 'client_port')] == [
            case[key] for key in ('frame', 'dir', 'key', 'version', 'clientPort')
        ]
        tags, fields = [], []
        ours, theirs = as_kafka_prints([line['header'], line['body']], tags, fields), [case['header'], case['json']]
        if case['source'] != newest:  # later releases have renamed some fields
            ours, theirs = without_names(ours), without_names(theirs)
        assert ours == theirs, case['frame']
        assert sorted(tags) == sorted((tag['tag'], tag['hex']) for tag in case.get('unknownTags', []))
        wanted = [one for field in case.get('records', []) for one in field.get('batches') or []]
        found = [one for field in fields for one in field]
        assert [(one['magic'], one['crcStatus'], [r['offset'] for r in one['records']]) for one in found] == [
            (one['magic'], 'good', [r['offset'] for r in one['records']]) for one in wanted
        ], case['frame']


def test_a_line_is_the_same_in_all_passes_and_with_a_tree(tmp_path):
    net = Traffic()
    record = kafkarecords.record(0, b'\xff', 'a\u2028"'.encode(), [(b'h', None)], timestamp_delta=5)
    net.connect().produce(kafkarecords.batch([record], base_timestamp=1000)).metadata()
    lines = messages(net, tmp_path)
    request, response = lines[:2]
    assert {key: request[key] for key in ('stream', 'client', 'client_id', 'broker', 'direction', 'api')} == {
        'stream': 0, 'client': '10.0.0.1', 'client_id': 'app', 'broker': '10.0.0.2:9092', 'direction': 'request',
        'api': 'Produce',
    }  # fmt: skip
    assert (response['request_frame'], response['client_id']) == (request['frame'], 'app')
    assert produced(request)[0]['records'] == [
        {'offset': 0, 'timestamp': 1005, 'key': '/w==', 'key_format': 'base64', 'value': 'a\u2028"',
         'headers': [{'key': 'h', 'value': None}]}
    ]  # fmt: skip
    assert messages(net, tmp_path, '-2') == lines
    assert parse(net.run(tmp_path, '-V', '-zkafka,messages')) == lines
    assert messages(net, tmp_path, selection=',kafka.api_key == 3') == lines[2:]


def test_faulty_messages_say_why_and_keep_what_was_read(tmp_path):
    net = Traffic()
    client = net.connect().produce(batch(2)[:-2] + b'w\0')
    client.request(client.produce_bytes(batch(1))[4:-10])
    client.request(struct.pack('>hhih', 999, 0, 70, 0) + b'abc')
    client.request(struct.pack('>hhihx', 3, 99, 71, 0) + b'abc')
    client.response(struct.pack('>i', 500) + b'abc')
    net.connect().fetch(0, Records=batch(1) + batch(2, offset=1)[:-3])
    last = net.connect()
    last.send(True, last.produce_bytes(batch(3, size=100))[:-50])
    last.close()
    bad_crc, _, short, api, version, alone, _, fetched, cut = messages(net, tmp_path)
    assert produced(bad_crc)[0]['crcStatus'] == 'bad'
    assert 'kafka.expert.bad_crc' in [expert['name'] for expert in bad_crc['expert']]
    assert short['malformed'].startswith('Records: ')
    assert short['body']['topicData'] == [{'name': 'orders', 'partitionData': [{'index': 0}]}]
    for line, reason in (api, 'Unknown API key 999'), (version, 'Unknown version'), (alone, 'Request not'):
        assert (line['body'], line['data']) == (None, 'YWJj')
        assert line['undecoded'].startswith(reason)
    assert (alone['header'], alone['request_frame']) == ({'correlationId': 500}, None)
    batches = fetched['body']['responses'][0]['partitions'][0]['records']
    assert [(one['baseOffset'], one.get('partial'), len(one['records'])) for one in batches] == [
        (0, None, 1),
        (1, True, 0),
    ]
    assert 'incomplete' not in fetched
    assert (cut['incomplete'], cut['body']['acks']) == ('connection_closed', -1)


def test_skipped_records_make_a_message_incomplete(tmp_path):
    net = Traffic()
    net.connect().produce(batch(2))
    request, response = messages(net, tmp_path, '-okafka.headers_only:TRUE')
    assert (request['incomplete'], produced(request)[0]['recordsCount']) == ('records_not_read', 2)
    assert 'incomplete' not in response


def test_raw_sasl_tokens_and_many_messages_in_a_frame(tmp_path):
    net = Traffic()
    client = net.connect().ask('SaslHandshake', 0, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
    client.request(b'\0user\0secret')
    client.response(b'')
    client.send(True, b''.join(client.request_bytes('ApiVersions', 0) for _ in range(1000)))
    _, _, token, answer, *many = messages(net, tmp_path)
    assert (token['api'], token['header'], base64.b64decode(token['data'])) == (None, None, b'\0user\0secret')
    assert (answer['undecoded'], answer['data']) == ('SASL token without a Kafka header', '')
    assert [line['header']['correlationId'] for line in many] == list(range(2, 1002))


def test_messages_inside_of_tls_name_their_topics():
    capture, options = kafkatest.captures()['franz-go-tls13'], kafkatest.options('franz-go-tls13')
    lines = parse(kafkatest.tshark('-qr', capture, *options, '-zkafka,messages'))
    assert len(lines) == 2 * 78
    names = {t['topicId']: t['name'] for line in lines if (line['api'], line['direction']) == ('Metadata', 'response')
             for t in line['body']['topics']}  # fmt: skip
    fetch = next(line for line in lines if line['api'] == 'Fetch')
    assert fetch['topics'] == {topic['topicId']: names[topic['topicId']] for topic in fetch['body']['topics']} != {}


def test_kafka_07(tmp_path):
    net = Traffic()
    client = net.connect()
    client.request(struct.pack('>hh6siqi', 1, 6, b'orders', 0, 20, 1000))
    client.response(bytes(2) + (bytes.fromhex('00000009 00') + struct.pack('>I', 1) + b'hi07') * 2)
    client.request(struct.pack('>hh6siqi', 1, 6, b'orders', 0, 99, 1000))
    client.response(struct.pack('>h', 3))
    request, response, _, refusal = messages(net, tmp_path)
    assert request['body'] == {'topic': 'orders', 'partition': 0, 'offset': 20, 'maxSize': 1000}
    assert [
        (one['crcStatus'], record['offset'], record['value'])
        for one in response['body']['messages']
        for record in one['records']
    ] == [('bad', 20, 'hi07'), ('bad', 33, 'hi07')]
    assert (refusal['legacy'], refusal['header']['errorCode'], refusal['body']) == (True, 3, None)
    rows = csv.DictReader(net.run(tmp_path, '-qzkafka,exchanges').splitlines(), delimiter='\t')
    assert [[row[key] for key in ('api', 'correlation_id', 'partitions', 'records', 'errors')] for row in rows] == [
        ['LegacyFetch', '', 'orders-0', '2', ''],
        ['LegacyFetch', '', 'orders-0', '0', 'WRONG_PARTITION'],
    ]


def test_lines_appear_while_a_pipe_is_open(tmp_path):
    net = Traffic()
    net.connect().metadata()
    net.write(str(tmp_path / 'traffic.pcap'))
    command = [kafkatest.TSHARK, '-lnqr-', '-zkafka,messages']
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as tshark:
        tshark.stdin.write((tmp_path / 'traffic.pcap').read_bytes())
        tshark.stdin.flush()
        assert select.select([tshark.stdout], [], [], TIMEOUT)[0]
        assert json.loads(tshark.stdout.readline())['api'] == 'Metadata'
        tshark.communicate()


@pytest.mark.parametrize('passes', [[], ['-2']])
def test_response_times_groups_and_members(tmp_path, passes):
    subscription = struct.pack('>hih6si', 0, 1, 6, b'orders', -1)
    protocols = [{'Name': 'range', 'Metadata': subscription}, {'Name': 'own', 'Metadata': b'\1'}]
    net = Traffic()
    client = net.connect().ask(
        'JoinGroup', 4, GroupId='billing', MemberId='a', ProtocolType='consumer', Protocols=protocols
    )
    net.pause(250)
    client.answer(ProtocolName='range', Members=[{'MemberId': member, 'Metadata': subscription} for member in 'ab'])
    client.join(2, partitions=(3, 4)).ask('DescribeGroups', 0, Groups=['x', 'y']).answer().produce(batch())
    joining, joined, _, _, _, synced, describing, _, producing, _ = messages(net, tmp_path, *passes)
    decoded = {'version': 0, 'topics': ['orders'], 'userData': None, 'protocol': 'range'}
    assert joining['subscriptions'] == [decoded | {'member_id': 'a'}]
    assert joined['subscriptions'] == [decoded | {'member_id': member} for member in 'ab']
    assert base64.b64decode(joined['body']['members'][0]['metadata']) == subscription
    assert synced['assignments'][0]['assignedPartitions'] == [{'topic': 'orders', 'partitions': [3, 4]}]
    assert (joined['response_ms'], synced['response_ms'], 'response_ms' in joining) == (251, 1, False)
    assert [line.get('groups') for line in (joined, describing, producing)] == [['billing'], ['x', 'y'], None]


def test_label_tells_the_lines_of_two_filters_apart(tmp_path):
    net = Traffic()
    net.connect().heartbeat(error=27)
    lines = messages(net, tmp_path, '-zkafka,messages,label=a "b",kafka.error in {1, 27}')
    assert sorted((line['direction'], line.get('label', '')) for line in lines) == [
        ('request', ''),
        ('response', ''),
        ('response', 'a "b"'),
    ]
