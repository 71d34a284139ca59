"""Captures without payload, with BIG TCP, or with vendors' tagged fields, and names that resemble other things.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import pathlib
import struct
import subprocess

import pytest

import kafkarecords
import kafkatest
import replaying
from kafkatraffic import Traffic, batch, unsigned_varint

FAST_PATH = pytest.mark.parametrize('fast', ['-okafka.fast_path:FALSE', '-okafka.fast_path:TRUE'])
TSO = '-oipv6.tso_support:TRUE'


def written(traffic, folder, snaplen=262144):
    traffic.write(path := str(folder / 'traffic.pcap'), snaplen)
    return path


def exchanges(path, *options):
    names, *rows = replaying.run('--only-pass', *options, '-zkafka,exchanges', path).splitlines()
    rows = [dict(zip(names.split('\t'), row.split('\t'), strict=True)) for row in rows]
    return [row for row in rows if row['api']]


@FAST_PATH
@pytest.mark.parametrize('port', [9092, 47391])
@pytest.mark.parametrize('snaplen', [30, 40, 54, 56])
def test_snapshot_length_below_the_payload(tmp_path, snaplen, port, fast):
    traffic = Traffic()
    traffic.connect(port=port).metadata().produce(batch()).close()
    traffic.connect(port=port, late=True).produce(batch()).produce(batch())
    found = replaying.findings(written(traffic, tmp_path, snaplen), fast)
    assert [(one['cause'], one['severity']) for one in found if one['severity'] != 'note'] == [('snaplen', 'warning')]


def test_another_protocol_with_enough_payload_is_no_kafka(tmp_path):
    traffic = Traffic()
    traffic.connect(port=47391).send(True, b'some other protocol ' * 20)
    assert [one['cause'] for one in replaying.findings(written(traffic, tmp_path, 200))] == ['no_kafka']


def over_ipv6(frame):
    segment, prefix = frame[34:], b'\xfd' + bytes(11)
    header = struct.pack('>IHBB', 6 << 28, len(segment) if len(segment) <= 0xFFFF else 0, 6, 64)
    return frame[:12] + b'\x86\xdd' + header + prefix + frame[26:30] + prefix + frame[30:34] + segment


@pytest.fixture(scope='module')
def big_tcp(tmp_path_factory):
    traffic = Traffic()
    client = traffic.connect().metadata()
    client.SEGMENT = 200000
    client.produce(batch(70, size=1000)).fetch(0, Records=batch(70, size=1000)).metadata().close()
    traffic.frames = list(map(over_ipv6, traffic.frames))
    return written(traffic, tmp_path_factory.mktemp('big'))


@FAST_PATH
def test_big_tcp_is_read_with_the_preference(big_tcp, fast):
    assert [row['records'] for row in exchanges(big_tcp, fast, TSO) if row['api'] != 'Metadata'] == ['70', '70']
    assert [one['cause'] for one in replaying.findings(big_tcp, fast, TSO) if one['severity'] != 'note'] == []


@FAST_PATH
def test_big_tcp_without_the_preference_names_it(big_tcp, fast):
    found = replaying.findings(big_tcp, fast, '-oipv6.tso_support:FALSE')
    (finding,) = (one for one in found if one['severity'] != 'note')
    assert (finding['cause'], finding['frames']) == ('not_analyzed', [6, 9])
    assert '-o ipv6.tso_support:TRUE' in finding['advice']


def test_the_profile_sets_that_preference():
    assert '\nipv6.tso_support: TRUE\n' in pathlib.Path(kafkatest.ROOT, 'profile/Kafka/preferences').read_text('utf-8')


def with_tag(message, at):
    """Replace the empty tagged fields at an offset by a vendor's."""
    at %= len(message)
    assert message[at] == 0
    return kafkatest.framed(message[4:at] + b'\1' + unsigned_varint(10000) + b'\4acme' + message[at + 1 :])


def tagged_fetch(client, place):
    """The last bytes of these messages are the empty tagged fields of a partition, its topic, and the body."""
    request = client.request_bytes('Fetch', 12, Topics=[{'Topic': 'orders', 'Partitions': [{}]}])
    response = client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch()}]}])
    offsets = {'header': (14 + len(client.client_id or ''), 8), 'body': (-1, -1), 'partition': (-5, -3)}[place]
    return with_tag(request, offsets[0]), with_tag(response, offsets[1])


@pytest.mark.parametrize('place', ['header', 'body', 'partition'])
@pytest.mark.parametrize('client_id', ['mirror', None])
def test_unknown_tags_on_an_open_connection_to_another_port(tmp_path, place, client_id):
    traffic = Traffic()
    client = traffic.connect(client_id, port=9071, late=True)
    for _ in range(2):
        request, response = tagged_fetch(client, place)
        client.send(True, request)
        client.send(False, response)
    found = exchanges(written(traffic, tmp_path))
    assert [(row['topics'], row['records']) for row in found] == [('orders', '1')] * 2


@pytest.mark.parametrize('place', ['header', 'body', 'partition'])
def test_unknown_tags_after_the_end_of_an_earlier_message(tmp_path, place):
    traffic = Traffic()
    client = traffic.connect('mirror', late=True)
    request, response = tagged_fetch(client, place)
    client.send(True, b'the end of a request' + request)
    client.send(False, b'the end of a response' + response)
    assert [(row['topics'], row['records']) for row in exchanges(written(traffic, tmp_path))] == [('orders', '1')]


def test_an_unknown_tag_alone_is_no_evidence(tmp_path):
    traffic = Traffic()
    client = traffic.connect(None, port=9071, late=True)
    client.send(True, with_tag(client.request_bytes('ApiVersions', 3), 14))
    header = struct.pack('>ihhih', 9000, 1, 12, 7, 1) + b'a'
    traffic.connect(port=9072, late=True).send(True, header + b'\1\5' + unsigned_varint(8000) + bytes(range(200)))
    assert exchanges(written(traffic, tmp_path)) == []


def test_names_are_not_cited_as_frames(tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
    client.ask('SaslAuthenticate', 1, AuthBytes=b'\0frame 7 "\0password')
    client.answer(ErrorCode=58, ErrorMessage='see "frame 3", or frame 4')
    merged = str(tmp_path / 'merged.pcapng')
    subprocess.run(['editcap', '-a', '1:Frame 11 of a.pcap', written(traffic, tmp_path), merged], check=True)
    text = kafkatest.tshark('-qr', merged, '-zkafka,origins', '-zkafka,findings')
    (finding,) = (one for one in map(json.loads, text.splitlines()) if one['cause'] == 'access_denied')
    assert finding['evidence'].endswith(
        'in frame 17 of a.pcap to the user frame 7 ", with the message "see "frame 3", or frame 4".'
    )


def test_format_characters_are_escaped(tmp_path):
    characters = '\u061c\u200e\u200f\u2028\u2029\u202a\u202e\u2066\u2069'
    name, traffic = f'a{characters}z', Traffic()
    client = traffic.connect(name)
    records = kafkarecords.batch([kafkarecords.record(0, name.encode(), name.encode())])
    client.ask('Produce', 7, Acks=1, TopicData=[{'Name': name, 'PartitionData': [{'Records': records}]}])
    client.answer(Responses=[{'Name': name, 'PartitionResponses': [{'ErrorCode': 29}]}])
    client.ask('Heartbeat', 2, GroupId=name, MemberId=name).answer(ErrorCode=30)
    statistics = 'exchanges', 'findings', 'diagnosis', 'records', 'tree', 'srt', 'transport', 'outcomes'
    text = traffic.run(tmp_path, *(f'-zkafka,{one}' for one in statistics))
    assert [line for line in text.split('\n') if set(line) & set(characters)] == []
    assert 'a' + ''.join(f'\\x{byte:02x}' for byte in characters.encode()) + 'z' in text
    (record,) = (json.loads(line) for line in text.split('\n') if '"direction":"produced"' in line)
    assert record['client_id'] == record['topic'] == record['value'] == name
