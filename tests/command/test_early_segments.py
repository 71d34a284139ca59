"""On a port that only the heuristic finds, the responses before the first request are read as on port 9092.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import struct

import pytest

import kafkatest
from kafkatraffic import ACK, FIN, RST, Traffic, batch

PORTS = 9092, 9093, 41234
FETCH_RESPONSES = '-Y', 'kafka.response_key == 1', '-Tfields'


def begin_late(port, version=9, size=3000):
    """Two Fetch requests are in flight when the capture begins. Return it with the last frames of their responses."""
    net = Traffic()
    client = net.connect('reader', port=port, late=True)
    frames = []
    for offset in 0, 2:
        client.request_bytes('Fetch', version)
        client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(2, offset, size)}]}])
        frames.append(len(net.frames))
    client.ask('Fetch', version, ReplicaId=-1)
    return net, frames


@pytest.mark.parametrize('port', PORTS)
def test_a_second_pass_shows_each_response_on_its_frame(tmp_path, port):
    net, frames = begin_late(port)
    output = net.run(tmp_path, '-2', *FETCH_RESPONSES, '-eframe.number', '-ekafka.record.offset')
    assert output.splitlines() == [f'{frames[0]}\t0,1', f'{frames[1]}\t2,3']


@pytest.mark.parametrize('port', PORTS)
def test_a_single_pass_reports_them_with_their_own_frames(tmp_path, port):
    net, frames = begin_late(port, version=11)  # No other version has this response.
    lines = map(json.loads, net.run(tmp_path, '-q', '-zkafka,messages').splitlines())
    responses = [(line['frame'], line['api']) for line in lines if line['direction'] == 'response']
    assert responses == [(frame, 'Fetch') for frame in frames]


@pytest.mark.parametrize('fault', ['none', 'swapped', 'copied'])
def test_the_commands_have_their_records(kafkashark, tmp_path, fault):
    net, _ = begin_late(41234)
    if fault == 'swapped':
        net.frames[1], net.frames[2] = net.frames[2], net.frames[1]
    elif fault == 'copied':
        net.triple()
    net.write(tmp_path / 'late.pcap')
    output, _ = kafkashark('records', tmp_path / 'late.pcap', '--client', 'reader')
    assert [json.loads(line)['offset'] for line in output.splitlines()] == [0, 1, 2, 3]


def test_a_response_is_taken_back_from_smpp(tmp_path):
    """The correlation IDs 1 and 2 are also commands of SMPP."""
    net, _ = begin_late(41234, size=1)
    assert net.run(tmp_path, '-2', '-Tfields', '-e_ws.col.Protocol').split() == ['Kafka'] * 3


def test_a_connection_without_a_request_is_left_alone(tmp_path):
    net, _ = begin_late(41234)
    net.frames.pop()
    assert net.run(tmp_path, '-2', '-Ykafka') == ''


def test_a_long_dialog_before_the_first_request_is_not_kept(tmp_path):
    net = Traffic()
    client = net.connect(port=41234, late=True)
    for turn in range(40):
        client.send(turn % 2 == 0, b'\0\0\0\5hello')
    client.heartbeat()
    assert net.run(tmp_path, '-2', '-Ykafka', '-Tfields', '-eframe.number').split() == ['41', '42']


def test_golden_texts_do_not_gain_them(kafkashark, tmp_path):
    net, _ = begin_late(41234, version=11)
    net.write(tmp_path / 'late.pcap')
    text, _ = kafkashark('golden', tmp_path / 'late.pcap')
    assert 'Fetch' in text
    assert 'orders' not in text


def export(net, folder, display_filter):
    exported = folder / 'exported.pcapng'
    exported.touch()
    exported.chmod(0o666)
    net.run(folder, '-2', '-Y', display_filter, '-w', str(exported))
    return str(exported)


def test_an_export_keeps_their_segments(tmp_path):
    net, _ = begin_late(41234)
    exported = export(net, tmp_path, 'kafka')
    offsets = kafkatest.tshark('-2', '-r', exported, *FETCH_RESPONSES, '-ekafka.record.offset')
    assert offsets.split() == ['0,1', '2,3']


@pytest.mark.parametrize(('port', 'frames'), [(9092, 1), (41234, 2)])
def test_an_exported_response_without_an_api_stays_kafka(tmp_path, port, frames):
    """Only the heuristic needs the later request."""
    net = Traffic()
    client = net.connect(port=port, late=True)
    client.request_bytes('Fetch', 9)
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch()}]}]).heartbeat()
    exported = export(net, tmp_path, 'frame.number == 1')
    assert kafkatest.tshark('-2', '-r', exported, '-Tfields', '-e_ws.col.Protocol').split() == ['Kafka'] * frames


@pytest.mark.parametrize(('ending', 'offsets'), [(FIN | ACK, ['0,1', '2,3']), (RST, ['0,1', '2,3']), (ACK, [])])
def test_only_open_connections_displace_them(tmp_path, monkeypatch, ending, offsets):
    """Three connections of another protocol send 12 MB each, and all connections together may keep 32 MiB."""
    monkeypatch.setattr(kafkatest, 'checksum', lambda _: 0)  # Computing it would take most of the time.
    net, _ = begin_late(41234)
    request = net.frames.pop()
    for _ in range(3):
        other = net.connect(port=41235, late=True)
        for _ in range(200):
            other.send(False, struct.pack('>I', 60_000) + b'\xee' * 60_000)
        other.control(False, ending)
    net.frames.append(request)
    assert net.run(tmp_path, '-2', *FETCH_RESPONSES, '-ekafka.record.offset').split() == offsets
