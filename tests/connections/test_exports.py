"""Exports of filtered frames and of PDUs have the same messages as the capture that they come from.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import json
import pathlib
import random
import struct
import subprocess

import pytest

import commands
import kafkatest
from kafkarecords import batch, record
from kafkatraffic import Traffic

PCAPS = pathlib.Path(kafkatest.ROOT, 'pcaps')
IDENTITY = ['frame.time_epoch', 'tcp.srcport', 'tcp.dstport', 'tcp.seq_raw']
CONTENT = [
    *('kafka.api_key', 'kafka.api_version', 'kafka.correlation_id', 'kafka.len', 'kafka.topic_name'),
    *('kafka.partition_id', 'kafka.exchange.client_id', 'kafka.exchange.group_id', 'kafka.sasl.mechanism'),
    *('kafka.registry.schema', 'kafka.record.value.json', 'kafka.undecoded', 'kafka.incomplete', '_ws.col.Info'),
]
CAPTURES = {
    'java44-txn.pcap': [],
    'java44-consume-sticky.pcap': [],
    'java44-sasl-plain-scram.pcap': kafkatest.options('java44-sasl-plain-scram'),
    'old-0.10.2.2-sarama.pcap': [],
    'kafka07-brod-0.4.3.pcap': [],
    'cases/36-request-reordered.pcap': [],
    'values/topic.pcap': [],
}
KEYS = '-otls.keylog_file:' + str(PCAPS / 'tls/client.keys')


@pytest.fixture
def export(tmp_path):
    def write(capture, *options):
        path = tmp_path / 'export.pcapng'
        with path.open('wb') as file:
            subprocess.run([kafkatest.TSHARK, '-r', capture, *options, '-w-'], stdout=file, check=True)
        return path

    return write


def rows(capture, names, *options):
    text = kafkatest.tshark('-2', '-r', str(capture), '-Tfields', *(f'-e{name}' for name in names), *options)
    return [tuple(line.split('\t')) for line in text.split('\n')[:-1]]


def frames(capture, options):
    """Map each frame with a message to its number and its fields. TCP adds remarks on holes to the Info column."""
    found = rows(capture, ['frame.number', *IDENTITY, *CONTENT], '-otcp.analyze_sequence_numbers:FALSE', *options)
    return {row[1:5]: (row[0], row[5:]) for row in found if row[5 + CONTENT.index('kafka.len')]}


def command(*arguments):
    return commands.run(commands.KAFKASHARK, *arguments).stdout


@pytest.mark.parametrize('name', CAPTURES)
def test_random_frames_keep_their_fields(export, name):
    options, chance = CAPTURES[name], random.Random(name)
    before = frames(PCAPS / name, options)
    for share in (0.05, 0.3):
        chosen = chance.sample(sorted(before), max(1, round(share * len(before))))
        numbers = ','.join(before[key][0] for key in chosen)
        after = frames(export(PCAPS / name, '-2', f'-Yframe.number in {{{numbers}}}', *options), options)
        assert {key: after.get(key, (0, None))[1] for key in chosen} == {key: before[key][1] for key in chosen}


def test_filter_finds_the_same_and_little_else_is_kept(export):
    matching = '-Ykafka.topic_name == "txn-t" && kafka.api_key == 0'
    exported = export(PCAPS / 'java44-txn.pcap', '-2', matching)
    assert len(rows(exported, ['frame.number'], matching)) == 4
    assert collections.Counter(rows(exported, ['kafka.api_key'])) == {('0',): 4, ('3',): 2}


def test_schemas_from_http_are_kept(export):
    matching, capture = '-Ykafka.api_key == 0 && kafka.registry.schema', PCAPS / 'values/registry.pcap'
    names = ['kafka.registry.schema', 'kafka.record.value.json']
    before = rows(capture, names, f'{matching} && !protobuf')
    assert any(value for _, value in before)
    exported = export(capture, '-2', matching)
    assert rows(exported, names[:1], matching) == rows(capture, names[:1], matching)
    # The import of the Protobuf schema is known only from a frame after these records.
    assert rows(exported, names, f'{matching} && !protobuf') == before


def test_other_protocols_are_exported_as_without_the_plugin(export, tmp_path):
    traffic = Traffic()
    traffic.connect().metadata()
    web = traffic.connect(port=80)
    for part in b'POST /form HTTP/1.1\r\nContent-Length: 4\r\n\r\n', b'ab', b'cd':
        web.send(True, part)
    capture = tmp_path / 'web.pcap'
    traffic.write(capture)
    options = '-2', '-Yhttp.file_data', '-Fpcap'
    without = subprocess.run(['tshark', '-r', capture, *options, '-w-'], stdout=subprocess.PIPE, check=True).stdout
    assert b'cd' in without
    assert export(capture, *options).read_bytes() == without


def test_incremental_fetches_keep_their_topics(export, tmp_path):
    def listed(topic, *partitions):
        return {'Topics': [{'Topic': topic, 'Partitions': [{'Partition': number} for number in partitions]}]}

    def forgotten(topic, partition):
        return {'ForgottenTopicsData': [{'Topic': topic, 'Partitions': [partition]}]}

    traffic = Traffic()
    for client_id, requests in (
        ('calm', [listed('x', 0, 1), listed('y', 0), forgotten('x', 0), {}, forgotten('x', 1), {}]),
        ('busy', [listed('z', 0), forgotten('z', 0)] * 150 + [listed('z', 0)]),
    ):
        client = traffic.connect(client_id)
        for epoch, request in enumerate(requests):
            client.ask('Fetch', 11, SessionEpoch=epoch, **request).answer()
        client.ask('Fetch', 11, SessionEpoch=len(requests)).answer(ThrottleTimeMs=7)
    capture = tmp_path / 'sessions.pcap'
    traffic.write(capture)
    kept = rows(export(capture, '-2', '-Ykafka.throttle_time == 7'), ['kafka.throttle_time', 'kafka.topic_name'])
    assert [topics for throttled, topics in kept if throttled == '7'] == ['y', 'z']
    assert len(kept) < 110


@pytest.mark.parametrize('layer', [4, 7])
def test_pdus_of_long_messages(export, tmp_path, layer):
    traffic = Traffic()
    client = traffic.connect()
    for length in (10, 5000, 600_000 if layer == 7 else 100_000, 20):
        data = [{'Name': 'orders', 'PartitionData': [{'Records': batch([record(0, b'k', b'v' * length)])}]}]
        client.ask('Produce', 7, TopicData=data, Acks=1).answer()
    capture = tmp_path / 'long.pcap'
    traffic.write(capture)
    before = rows(capture, CONTENT, '-Ykafka.len')
    exported = export(capture, f'-UOSI layer {layer}')
    assert len(before) == 8
    assert rows(exported, CONTENT, '-Ykafka.len || _ws.unreassembled || _ws.malformed') == before


def test_lone_request_of_an_unknown_version_stays_a_request(export, tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    request = client.request_bytes('SaslAuthenticate', 2, AuthBytes=b'token')
    client.stream(True, request[:6] + b'\0\x09' + request[8:])
    traffic.write(capture := tmp_path / 'unknown.pcap')
    line = json.loads(command('messages', export(capture, '-UOSI layer 7')))
    assert (line['direction'], line['api_version'], line['broker']) == ('request', 9, '10.0.0.2:9092')


def test_commands_read_pdus_of_tls(export):
    capture = PCAPS / 'tls/java44-key-logs.pcap'
    exported = export(capture, KEYS, '-UOSI layer 7')
    words = 'golden', '--allow-unread'  # The key log lacks the sessions of another client.
    assert command(*words, exported) == command(*words, capture, '--keys', PCAPS / 'tls/client.keys')
    findings = [json.loads(line) for line in command('diagnose', '--json', exported).splitlines()]
    assert {finding['severity'] for finding in findings} == {'note'}
    assert any('exported PDUs' in finding['evidence'] for finding in findings)


def test_pdus_that_wireshark_has_exported_without_the_plugin(tmp_path):
    """Such a file asks for the dissector "kafka" by name."""
    capture = PCAPS / 'franz-go-tls13.pcapng'
    [[port]] = kafkatest.fields(capture, ['tcp.dstport'], '-c1')[0]
    options = f'-dtcp.port=={port},tls', f'-dtls.port=={port},kafka', '-UOSI layer 7', '-w-'
    exported = tmp_path / 'exported.pcapng'
    with exported.open('wb') as file:
        environment = kafkatest.ENVIRONMENT | kafkatest.BUILTIN
        subprocess.run([kafkatest.TSHARK, '-r', capture, *options], stdout=file, env=environment, check=True)
    assert set(rows(exported, ['exported_pdu.prot_name'])) == {('kafka',)}

    def bodies(path):
        return [json.loads(line)['body'] for line in command('messages', path).splitlines()]

    original = bodies(capture)
    assert len(original) > 100
    assert bodies(exported) == original


@pytest.mark.parametrize('has_tcp_data', [False, True])
@pytest.mark.parametrize('tag, name', [(12, b'kafkashark'), (13, b'kafka_tcp'), (13, b'kafka_tls')])
def test_pdu_is_read_whatever_data_comes_with_it(tmp_path, tag, name, has_tcp_data):
    """Tag 12 names a dissector, and 13 a heuristic. Neither then gets the data that TCP or TLS would pass."""
    tags = {tag: name, 20: bytes((10, 0, 0, 1)), 21: bytes((10, 0, 0, 2))}
    tags |= {24: struct.pack('>I', 2), 25: struct.pack('>I', 40000), 26: struct.pack('>I', 14001)}  # TCP and its ports
    if has_tcp_data:
        tags[34] = struct.pack('>HIIIBHH', 1, 1, 100, 0x41414141, 0, 0x18, 0)
    pdu = b''.join(struct.pack('>HH', key, len(value)) + value for key, value in (tags | {0: b''}).items())
    pdu += Traffic().connect().request_bytes('Metadata', 1, Topics=[{'Name': 'orders'}])
    header = struct.pack('<IHHiIII', 0xA1B2C3D4, 2, 4, 0, 0, 262144, 252)
    (capture := tmp_path / 'pdu.pcap').write_bytes(header + struct.pack('<IIII', 0, 0, len(pdu), len(pdu)) + pdu)
    assert rows(capture, ['kafka.api_key', 'kafka.topic_name']) == [('3', 'orders')]
