"""Segments that come after their ACK or before the first key, and other orders that real captures have.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
from functools import partial

import pytest

import damage
import kafkatest
import talks
import tlsrecords
from talks import HEADERS, Talk, batch_of, connect
from tlstraffic import TlsTraffic

SUITES = 'tls13-aes256', 'tls13-chacha20', 'tls12-aes128'
PROXY = bytes((127, 0, 0, 1)), struct.pack('>H', 15001)


def move_to_end(talk: Talk, frame: bytes) -> Talk:
    talk.lose([frame]).net.frames.append(frame)
    return talk


def response_after_its_ack(net: TlsTraffic, suite: str) -> Talk:
    talk = connect(net, tlsrecords.SUITES[suite]).chat(damage.SMALL).fetch(200)
    [response] = talk.frames_of(talk.sent[-1])
    return move_to_end(talk.produce().produce(), response).chat(damage.SMALL)


def record_in_segments_after_their_ack(net: TlsTraffic) -> Talk:
    talk = connect(net, late=True).chat(damage.SMALL).fetch(3000)
    segments = talk.frames_of(talk.sent[-1])
    talk.produce().produce()
    for segment in segments:
        move_to_end(talk, segment)
    return talk


def swapped_in_first_record(net: TlsTraffic) -> Talk:
    talk = connect(net, late=True).produce(4000)
    return talk.delay(talk.frames_of(talk.sent[0])[1]).chat(damage.SMALL)


def swapped_hello_and_a_loss(net: TlsTraffic, suite: str) -> Talk:
    talk = connect(net, tlsrecords.SUITES[suite], handshake=False)
    damage.late_in_handshake(talk, True, 0)
    damage.lost_message(talk, True)
    return talk.chat(damage.SMALL)


def broker_has_more_key_updates(net: TlsTraffic) -> Talk:
    talk = connect(net, late=True)
    for _ in range(200):
        talk.client.session.next_generation(False)
    return talk.chat(damage.SMALL)


def offer_of_http_on_its_port(net: TlsTraffic) -> Talk:
    talk = connect(net, port=8080, handshake=False)
    talk.client.shake_hands(alpn=('http/1.1',))
    return talk.chat(damage.SMALL)


CASES = {
    **{f'response-after-its-ack-{suite}': partial(response_after_its_ack, suite=suite) for suite in SUITES},
    **{f'swapped-hello-and-a-loss-{suite}': partial(swapped_hello_and_a_loss, suite=suite) for suite in SUITES},
    'record-in-segments-after-their-ack': record_in_segments_after_their_ack,
    'swapped-in-first-record': swapped_in_first_record,
    'broker-has-more-key-updates': broker_has_more_key_updates,
    'offer-of-http-on-its-port': offer_of_http_on_its_port,
}


def unread_reasons(capture, keys):
    lines = kafkatest.tshark('-r', capture, f'-otls.keylog_file:{keys}', '-qzkafka,transport').splitlines()
    return [line['reason'] for line in map(json.loads, lines) if line['type'] == 'unread_tls']


def column(capture, keys, field):
    output = kafkatest.tshark('-r', capture, f'-otls.keylog_file:{keys}', '-Ykafka', '-Tfields', f'-e{field}')
    return output.replace(',', ' ').split()


@pytest.fixture(scope='module')
def scene(tmp_path_factory):
    return talks.build(CASES, tmp_path_factory.mktemp('disorder'))


@pytest.fixture(scope='module', params=[(), ('-2',)], ids=['one-pass', 'two-passes'])
def reading(scene, request):
    return scene.read(*request.param)


@pytest.mark.parametrize('name', CASES)
def test_every_captured_message_is_read(scene, reading, name):
    talks.check(scene.talks[name], reading)


def test_nothing_of_that_is_called_unread(scene):
    assert unread_reasons(scene.capture, scene.keys) == []


def test_the_packet_list_finds_kafka_that_offers_http(tmp_path):
    net = TlsTraffic()
    talk = offer_of_http_on_its_port(net)
    assert len(column(*net.save(tmp_path), 'kafka.correlation_id')) == len(talk.sent)


def test_records_that_stay_encrypted_are_reported(tmp_path):
    net = TlsTraffic()
    late = connect(net).chat(damage.SMALL).fetch(4000)
    middle_of_record = late.frames_of(late.sent[-1])[1]
    move_to_end(late.produce().produce(), middle_of_record)
    damaged = connect(net).chat(damage.SMALL)
    damaged.change(damaged.frames_of(damaged.sent[0])[0], 20, 1)
    assert unread_reasons(*net.save(tmp_path)) == ['broken_records'] * 2


def test_a_held_response_does_not_release_the_request_that_is_being_read(tmp_path):
    net = TlsTraffic()
    talk = connect(net, late=True)
    talk.client.control(True)
    talk.client.outstanding.append(('Heartbeat', 2, 77))
    talk.client.answer()
    talk.produce(4000).delay(talk.frames_of(talk.sent[0])[1]).fetch()
    expected = [77, *(message.correlation_id for message in talk.sent)]
    assert column(*net.save(tmp_path), 'kafka.correlation_id') == list(map(str, expected))


@pytest.mark.parametrize('suite', SUITES)
def test_a_redirected_connection_is_read(tmp_path, suite):
    net = TlsTraffic()
    talk = connect(net, tlsrecords.SUITES[suite]).chat(damage.SMALL)
    net.frames[:] = [
        frame[:30] + PROXY[0] + frame[34:36] + PROXY[1] + frame[38:] if frame[26:30] == net.CLIENT else frame
        for frame in net.frames
    ]
    capture, keys = net.save(tmp_path)
    talks.check(talk, talks.read(capture, f'-otls.keylog_file:{keys}'), talk.sent)


def test_tls_in_the_value_of_a_record_leaves_plaintext_readable(tmp_path):
    net = TlsTraffic()
    net.log_other_sessions(1)
    client = net.connect(port=9093, late=True)
    client.send(True, b'\x17\x03\x03\x00\x40' + bytes(range(64)))
    assert net.frames[-1][HEADERS] == 0x17
    for value in 'one', 'two':
        client.produce(batch_of(value))
    assert len(column(*net.save(tmp_path), 'kafka.correlation_id')) == 4
