"""There is no text if the capture hides something on which it would depend.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import struct
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
import kafkatraffic

REQUESTS = {
    'Produce': lambda app, **result: app.write('a', **result),
    'EndTxn': lambda app, **result: app.write('a', epoch=0).end(**result),
    'OffsetCommit': lambda app, **result: app.commit(3, **result),
    'CreateTopics': lambda app, **result: app.create(**result),
}


@pytest.mark.parametrize('api', REQUESTS)
def test_the_capture_ends_before_the_response(app, api):
    error = REQUESTS[api](app, error=None).failure()
    assert f'whether the {api} request of app in frame {len(app.traffic.frames)} succeeded' in error


@pytest.mark.parametrize('api', REQUESTS)
def test_the_last_response_of_a_connection_is_lost(app, api):
    REQUESTS[api](app).traffic.frames.pop()
    assert 'a gap in the packets from the broker' in app.reconnect().failure()


@pytest.mark.parametrize('lost', [slice(5, 6), slice(5, 7), slice(7, 9)])
def test_a_request_is_lost(app, lost):
    del app.write('a').write('b').write('c').traffic.frames[lost]
    app.reconnect('other').traffic.pause(120_000)
    assert 'between app and 10.0.0.2:9092 could not be read because of dropped packets' in app.write('d').failure()
    assert app.effects('--client', 'other') == ['wrote to orders', '"d"']


def test_a_gap_that_hides_nothing_is_no_error(app):
    app.commit(1).traffic.frames.pop()
    app.client.fetch(0).capture.frames.pop()
    app.write('x', epoch=0).traffic.frames.pop()
    assert app.end(False).commit(2, topic='in').commit(2).commit(2, topic='in', error=None).effects() == [
        'billing committed all records of orders',
        'billing committed in-0@2',
    ]


def test_a_snapshot_length_cuts_a_write(app, golden):
    app.write('a' * 500).traffic.write(app.path, 200)
    assert 'because of cut packets (frame 4)' in golden(app.path, '--effects', status=2).stderr


def test_a_damaged_batch_is_an_error_only_if_it_was_accepted(app, rerun):
    batch = kafkarecords.batch([kafkarecords.record(0, None, b'a')], attributes=1)  # but it is not compressed
    app.client.produce(batch)
    assert 'decoded' in app.failure()
    rerun.client.produce(batch, error=2)
    assert rerun.effects() == ['failed to write to orders: CORRUPT_MESSAGE', '(records that cannot be decoded)']


def test_a_capture_that_begins_in_the_middle_says_so(app):
    del app.write('before').write('a').traffic.frames[:4]
    app.client.request(b'\x27\x10\0\0\0\0\0\x63\0\3app')
    assert app.effects() == ['wrote to orders', '"a"']
    assert 'requests are not in the capture, as in frame 1' in app.warnings and '1 request of unknown' in app.warnings


def test_a_connection_has_lost_all_its_messages(app):
    del app.write('a').reconnect().write('b').traffic.frames[-2:]
    assert 'because of dropped packets' in app.reconnect().failure()


def test_tls_survives_a_late_segment_and_a_lost_client_hello(golden, tmp_path):
    """On a connection with a write, frame 39 is the ClientHello, and the first request follows frame 48."""
    whole = kafkatest.captures()['franz-go-tls13']
    head = b''
    packets = []
    rest = Path(whole).read_bytes()
    while rest:
        kind, length = struct.unpack_from('<II', rest)
        if kind == 6:  # Enhanced Packet Block
            packets.append(rest[:length])
        else:
            head += rest[:length]
        rest = rest[length:]
    late = tmp_path / 'late'
    late.write_bytes(b''.join([head, *packets[:47], packets[48], packets[47], *packets[49:]]))
    lost = tmp_path / 'lost'
    lost.write_bytes(b''.join([head, *packets[:38], *packets[39:]]))
    assert golden(late, '--effects').stdout == golden(whole, '--effects').stdout
    assert golden(lost, '--effects').stdout == golden(whole, '--effects').stdout


def test_a_keep_alive_on_an_idle_connection_is_no_gap(app):
    idle = app.write('a').traffic.connect(late=True)
    idle.next[True] -= 1
    idle.control(True)
    idle.next[True] += 1
    idle.control(False)
    idle.control(True, kafkatraffic.FIN | kafkatraffic.ACK)
    idle.next[True] += 1
    idle.control(False, kafkatraffic.FIN | kafkatraffic.ACK)
    idle.control(True)
    assert app.effects() == ['wrote to orders', '"a"']
