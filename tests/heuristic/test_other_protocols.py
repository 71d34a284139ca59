"""Other protocols on an unassigned port look the same with the plugin as without, and Kafka is still recognized there.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import itertools
import json
import struct

import pytest

import corpus
import kafkatest
from guest import CAPTURES, PASSES, RECORDED_PORT, Hosts, assert_same_without_plugin, conversations
from kafkatraffic import Traffic, batch

FOLLOWING = 4  # segments of a connection that begins in the middle
MSS = 1448


def text(length):
    return (b'parcel has left the depot ' * 400)[:length]


def counted(octets):
    return struct.pack('>H', len(octets)) + octets


def assert_left_alone(capture, folder, snaplen=262144):
    capture.write(folder / 'traffic.pcap', snaplen)
    assert_same_without_plugin(folder / 'traffic.pcap', '-Tfields', '-eframe.protocols', '-e_ws.col.Info')


@pytest.fixture(scope='module')
def recordings(tmp_path_factory):
    """All recorded connections, whole and begun at each segment."""
    capture = Hosts()
    for segments in itertools.chain.from_iterable(map(conversations, CAPTURES)):
        capture.converse(segments)
        for first in range(len(segments)):
            capture.converse(segments[first : first + FOLLOWING], late=True)
    assert len(CAPTURES) == 9
    assert capture.servers > 300
    path = tmp_path_factory.mktemp('other') / 'recordings.pcap'
    capture.write(path)
    return path


@pytest.mark.parametrize('passes', PASSES)
def test_real_programs_look_the_same(recordings, passes):
    assert_same_without_plugin(recordings, *PASSES[passes], '-PV')


def test_real_programs_have_the_same_fields(recordings):
    assert_same_without_plugin(recordings, '-Tfields', '-eframe.protocols', '-e_ws.expert.message', '-etcp.pdu.size')


def http2_frame(kind, flags, stream, payload):
    return struct.pack('>I', len(payload))[1:] + struct.pack('>BBI', kind, flags, stream) + payload


def http2_segments():
    """The stream ID reads as the version of Produce, and the next frame as the body."""
    for kind, stream, length in itertools.product(range(10), (1, 513, 769, 2305, 3329), (6, 60, 251, 900)):
        frame = http2_frame(kind, 0, stream, b'\0' + kafkatest.framed(text(length)))
        trailers = http2_frame(1, 5, stream, text(256))
        for rest in b'', frame, trailers, http2_frame(8, 0, 0, b'\0\0\0\5') + frame, http2_frame(0, 1, stream, b''):
            yield frame + rest


def unfinished_calls():
    """A size, a small type, a sequence number, one or two names and a body, of which one segment is there."""
    bodies = bytes(5000), text(5000), kafkatest.framed(text(5000)), json.dumps([{'id': 1}] * 500).encode()
    for kind, version, names, body in itertools.product(range(20), (0, 1, 3), (1, 2), bodies):
        header = struct.pack('>HHI', kind, version, 7) + counted(b'shop.Parcels') + counted(b'Track') * (names - 1)
        yield kafkatest.framed(header + body)[:MSS]
    for length in range(50, 1000, 50):
        yield struct.pack('<I', 256) + bytes(8) + counted(text(length))  # a little-endian size


@pytest.mark.parametrize('snaplen', [128, 262144])
def test_http2_frames_are_no_requests(tmp_path, snaplen):
    capture = Hosts()
    for segment in http2_segments():
        capture.converse([(True, segment)], late=True)
    assert_left_alone(capture, tmp_path, snaplen)


def test_a_text_after_a_size_is_no_request(tmp_path):
    capture = Hosts()
    for segment in unfinished_calls():
        capture.converse([(True, segment)], late=True)
    assert_left_alone(capture, tmp_path)


def test_beginnings_of_generated_messages_are_no_requests(tmp_path):
    capture = Hosts()
    for _, segments in corpus.streams():
        for is_from_client, payload in segments:
            if len(payload) > 64:
                capture.converse([(is_from_client, payload[:-1])], late=True)
    assert capture.servers > 200
    assert_left_alone(capture, tmp_path)


def produce(version, acks=-1, records=None):
    topic = {'TopicId': b'x' * 16} if version >= 13 else {'Name': 'orders'}
    partitions = [{'Records': records or batch(20, size=500)}]
    return 'Produce', version, {'Acks': acks, 'TimeoutMs': 30000, 'TopicData': [{**topic, 'PartitionData': partitions}]}


PARTITIONS = [{'Partition': number} for number in range(200)]
LARGE_REQUESTS = {
    'produce-2': produce(2, records=struct.pack('>qiibbii', 0, 5014, 0, 0, 0, -1, 5000) + text(5000)),
    'produce-7': produce(7, acks=1),
    'produce-9': produce(9, acks=0),
    'produce-13': produce(13, acks=0),
    'fetch-15': ('Fetch', 15, {'Topics': [{'TopicId': b'x' * 16, 'Partitions': PARTITIONS}]}),
    'metadata': ('Metadata', 4, {'Topics': [{'Name': f'orders-{number}'} for number in range(300)]}),
    'join-group': (
        'JoinGroup',
        5,
        {'GroupId': 'billing', 'ProtocolType': 'other', 'Protocols': [{'Name': 'range', 'Metadata': bytes(4000)}]},
    ),
}


def first_requests(folder, cases, snaplen=262144):
    """The API keys that are shown if each (client ID, request) is all that was captured of its connection."""
    traffic = Traffic()
    for client_id, (api, version, fields) in cases:
        client = traffic.connect(client_id, port=RECORDED_PORT, late=True)
        client.SEGMENT = MSS
        client.ask(api, version, **fields)
    return traffic.run(folder, '-Ykafka.api_key', '-Tfields', '-ekafka.api_key', snaplen=snaplen).split()


def test_a_connection_that_begins_with_a_large_request_is_recognized(tmp_path):
    cases = [('app', request) for request in LARGE_REQUESTS.values()] + [(None, produce(7, acks=0))]
    assert first_requests(tmp_path, cases) == ['0', '0', '0', '0', '1', '3', '11', '0']


def test_requests_are_recognized_with_a_short_snapshot_length(tmp_path):
    small = 'Fetch', 15, {'Topics': [{'TopicId': b'x' * 16, 'Partitions': PARTITIONS[:2]}]}
    cases = [('producer-1', request) for request in (produce(9), produce(7, acks=1), small)]
    assert first_requests(tmp_path, cases, snaplen=54 + 32) == ['0', '0', '1']


def test_a_snapshot_length_may_cut_off_everything_after_the_client_id(tmp_path):
    cases = [('perf-producer-client', produce(13)), ('shop', produce(10, acks=0))]
    assert first_requests(tmp_path, cases, snaplen=54 + 34) == ['0', '0']
