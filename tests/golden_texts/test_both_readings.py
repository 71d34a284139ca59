"""The plugin's data give the same texts as the labels, also for unusual and damaged messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import ipaddress
import random
import re
import struct

import pytest

import commands
import exchanges
import kafkarecords
import kafkatest
from kafkashark.commands.golden import plain, reader, tree
from kafkashark.commands.golden.items import Wants
from kafkatraffic import Traffic
from pairs import batch, both_ways

UUID, TIME = b'11111111-2222-3333-4444-555555555555', b'2026-01-02T03:04:05Z'
PARTS = [
    None,
    b'',
    b'a',
    b'null',
    b'\0',
    b'\xff\xfe',
    b'a\tb\r\n\\',
    b'<"&\'>',
    b'\x1b[0m',
    b'password=hunter2',
    UUID,
    TIME,
]
PARTS += ['ä\u00a0\uffff'.encode(), b'\0\0\0\0\1x', b'{"type":"capture"}', b'x' * 100, b'x' * 101, b'y' * 300, b'12']


def unusual_batch(generator):
    def record(index):
        headers = [generator.choices(PARTS, k=2) for _ in range(generator.choice([0, 0, 1, 2]))]
        return kafkarecords.record(index, *generator.choices(PARTS, k=2), headers)

    records = [record(index) for index in range(generator.randint(1, 3))]
    payload = bytearray(b''.join(records))
    if generator.random() < 0.4:
        payload[generator.randrange(len(payload))] ^= 1 << generator.randrange(8)
    options = generator.choice([{}] * 8 + [{'count': 2}, {'last_offset_delta': 2}, {'crc': 1}])
    codec = generator.choice([0, 0, *kafkarecords.COMPRESSORS])
    attributes = codec | generator.choice([0] * 8 + [kafkarecords.CONTROL, kafkarecords.LOG_APPEND_TIME])
    compress = kafkarecords.COMPRESSORS.get(codec, bytes)
    return kafkarecords.batch(records, attributes, payload=compress(bytes(payload)), **options)


@pytest.fixture(autouse=True)
def tshark(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)


def test_unusual_and_damaged_batches(tmp_path):
    generator, traffic = random.Random(91), Traffic()
    for index in range(300):
        client, error = traffic.connect(str(index)), generator.choice([0, 0, 0, 2])
        client.ask('JoinGroup', 4, GroupId=generator.choice(PARTS) or b'').answer()
        client.produce(unusual_batch(generator), error=error).fetch(
            0, Records=unusual_batch(generator), ErrorCode=error
        )
    traffic.write(path := tmp_path / 'batches.pcap')
    of_data, of_labels = both_ways(path, [])
    assert of_data == of_labels
    unpacked = reader.exchanges(str(path), [], wants=Wants(whole_records=True))
    assert list(plain.text(unpacked)) == of_labels[0]
    requests = [exchange.request for exchange in reader.exchanges(str(path), [])]
    assert 25 < sum(field.name == tree.PACKED for request in requests for field in request.walk()) < 200


@pytest.mark.parametrize('is_damaged', [False, True])
def test_every_api_version(tmp_path, is_damaged):
    capture, generator = kafkatest.Capture(), random.Random(189)
    for number, exchange in enumerate(exchanges.of_oracle(tmp_path, kinds=('smallest',))):
        messages = bytearray(exchange.request), bytearray(exchange.response)
        if is_damaged:
            message = generator.choice(messages)
            message[generator.randrange(len(message))] = generator.choice([0, 1, 255, generator.randrange(256)])
        connection = capture.connection(client_port=20000 + number)
        connection.request(bytes(messages[0]))
        connection.response(bytes(messages[1]))
    capture.write(path := tmp_path / 'versions.pcap')
    of_data, of_labels = both_ways(path, [])
    assert len(of_data[0]) > 3000
    assert of_data == of_labels


def near_a_secret(client):
    topics = [
        {'Name': name, 'PartitionData': [{'Records': batch(['hunter2'])}]} for name in ('a', '__cluster_metadata')
    ]
    client.ask('Produce', 7, TopicData=topics)


def test_packed_records_beside_the_metadata_log_are_concealed(tmp_path):
    near_a_secret((traffic := Traffic()).connect())
    traffic.write(path := tmp_path / 'a.pcap')
    of_data, of_labels = both_ways(path, [])
    assert of_data == of_labels
    assert sum('value: *' in line for line in of_data[0]) == 2


def test_a_frame_with_more_messages_than_wireshark_passes_to_taps_is_whole(tmp_path):
    """Wireshark drops what a frame passes to taps beyond 5,000 times."""
    client = (traffic := Traffic()).connect('')
    requests = [struct.pack('>ihhih', 10, 18, 0, number, 0) for number in range(5500)]
    half = len(requests) // 2
    client.send(True, b''.join(requests[:half]))
    client.send(True, b''.join(requests[half:]))
    traffic.frames[-2:] = reversed(traffic.frames[-2:])  # The frame that fills the gap completes all of them.
    traffic.write(path := tmp_path / 'a.pcap')
    assert len(list(reader.exchanges(str(path), ['-zkafka,transport']))) == len(requests)


def test_rows_are_counted_anew_in_a_long_capture(tmp_path):
    client = (traffic := Traffic()).connect()
    values = [f'{number:04}' * 2000 for number in range(300)]
    for value in values:
        client.produce(batch([value]))
    traffic.write(path := tmp_path / 'a.pcap')
    assert kafkatest.tshark('-qr', str(path), '-zkafka,items').count('items_reset') > 1
    lines = plain.text(reader.exchanges(str(path), []))
    assert [line.strip() for line in lines if 'value: ' in line] == [f'value: "{value}"' for value in values]


def test_only_plausible_timestamps_of_batches_stand_for_each_other(tmp_path):
    client = (traffic := Traffic()).connect()
    for timestamp in 1_700_000_000_000, -1, 5, 2**63 - 1:
        client.produce(kafkarecords.batch([kafkarecords.record(0, None, b'v')], base_timestamp=timestamp))
    traffic.write(path := tmp_path / 'a.pcap')
    text = '\n'.join(plain.text(reader.exchanges(str(path), [])))
    assert re.findall(r'baseTimestamp: (\S+)', text) == ['*', '-1', '*', 'Aug']


def test_a_filter_finds_a_record_that_would_otherwise_be_packed(tmp_path):
    (traffic := Traffic()).connect().produce(batch('ab')).produce(batch('cd'))
    traffic.write(path := tmp_path / 'a.pcap')
    text = commands.run(commands.KAFKASHARK, 'golden', path, '-Y', 'kafka.record.value in {"d", "e"}').stdout
    assert re.findall(r'value: "(.)"', text) == ['c', 'd']


def test_ipv6_addresses_select(tmp_path):
    (traffic := Traffic()).connect().produce(batch('a'))
    addresses = {traffic.CLIENT: '2001:db8::1', traffic.SERVER: '2001:db8::2'}
    for index, frame in enumerate(traffic.frames):
        source, destination = (ipaddress.ip_address(addresses[frame[at : at + 4]]).packed for at in (26, 30))
        header = struct.pack('>IHBB', 6 << 28, len(frame) - 34, 6, 64) + source + destination
        traffic.frames[index] = frame[:12] + b'\x86\xdd' + header + frame[34:]
    traffic.write(path := tmp_path / 'a.pcap')
    command = [commands.KAFKASHARK, 'golden', path, '--client=2001:db8::1', '--broker=[2001:db8::2]:9092']
    assert 'value: "a"' in commands.run(*command).stdout


def test_messages_that_wait_on_the_shelf(tmp_path, monkeypatch):
    traffic = Traffic()
    traffic.connect('silent').ask('Metadata', 4)
    traffic.connect().produce(batch(['\0\0\0\0\1'] * 500)).produce(batch('abc')).fetch(0, Records=batch('abc'))
    traffic.write(path := tmp_path / 'a.pcap')
    expected = both_ways(path, [])[1]
    monkeypatch.setattr(reader, 'MAX_IN_MEMORY', -1)
    monkeypatch.setattr(plain, 'MAX_IN_MEMORY', 0)
    assert both_ways(path, []) == [expected, expected]
