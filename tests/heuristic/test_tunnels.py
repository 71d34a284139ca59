"""What the commands say about brokers behind a proxy, and which bytes must not be taken for a preamble or a request.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import random
import struct

import pytest

import commands
import kafkatest
from commands import KAFKASHARK
from dialogs import API_KEYS, SESSION, encrypted, post
from guest import Hosts, assert_same_without_plugin
from openings import Case, Openings, preamble_messages

PROXIES = {'socks5': 1080, 'connect': 3128, 'socks4a': 8157}
PROXY_HEADER = b'PROXY TCP4 192.0.2.1 192.0.2.2 50000 9092\r\n'
REQUEST = SESSION[2][1]


def tunnel(preamble, target_port):
    """Return the segments of the preamble, and its target."""
    messages = preamble_messages(Case('kafka', preamble, target_port=target_port), random.Random(1))
    target = f'host-{random.Random(1).randrange(10**6)}.example:{target_port}'
    return [(turn % 2 == 0, message) for turn, message in enumerate(messages)], target


def written(capture, folder, **options):
    capture.write(folder / 'traffic.pcap', **options)
    return str(folder / 'traffic.pcap')


def findings(path, *options):
    lines = map(
        json.loads, commands.run(KAFKASHARK, 'diagnose', '--json', path, *options, status=None).stdout.splitlines()
    )
    return {line['cause']: line for line in lines if 'cause' in line}


@pytest.mark.parametrize('preamble', PROXIES)
def test_the_target_of_a_tunnel_is_the_broker(tmp_path, preamble):
    capture, (first, target) = Hosts(), tunnel(preamble, 9094)
    capture.converse(first + SESSION, PROXIES[preamble])
    capture.converse(tunnel(preamble, 9095)[0] + SESSION[:2], PROXIES[preamble])
    path = written(capture, tmp_path)
    for command, count in ('messages', len(SESSION) - 1), ('records', 2):
        lines = commands.run(KAFKASHARK, command, path, '--broker', target).stdout.splitlines()
        assert [json.loads(line)['broker'] for line in lines] == [target] * count
    assert 'orders' in commands.run(KAFKASHARK, 'golden', '--effects', path, '--broker', target).stdout


@pytest.mark.parametrize('preamble', PROXIES)
def test_the_diagnosis_blames_the_target_and_not_the_proxy(tmp_path, preamble):
    capture, (first, target) = Hosts(), tunnel(preamble, 9093)
    capture.converse([*first, SESSION[0], (False, b'\x15\3\3\0\2\2\x50')], PROXIES[preamble])
    assert f'TLS is required on {target},' in findings(written(capture, tmp_path))['plaintext_on_tls']['summary']


@pytest.mark.parametrize('preamble', PROXIES)
def test_the_diagnosis_reports_unread_tls_only_for_a_port_of_brokers(tmp_path, preamble):
    for target_port in 9094, 443:
        capture = Hosts()
        capture.converse(SESSION, 9092)
        capture.converse(tunnel(preamble, target_port)[0] + encrypted(SESSION, tmp_path / 'keys'), PROXIES[preamble])
        assert ('tls_not_decrypted' in findings(written(capture, tmp_path))) == (target_port == 9094)


@pytest.mark.parametrize('preamble', PROXIES)
def test_a_lost_first_request_is_a_gap(tmp_path, preamble):
    capture = Hosts()
    connection = capture.converse([*tunnel(preamble, 9092)[0], SESSION[0]], PROXIES[preamble])
    capture.frames.pop()
    for is_client, data in SESSION[1:]:
        connection.send(is_client, data)
    assert 'dropped_packets' in findings(written(capture, tmp_path))


@pytest.mark.parametrize('preamble', PROXIES)
def test_a_snapshot_length_is_not_taken_for_lost_packets(tmp_path, preamble):
    capture = Hosts()
    capture.converse(tunnel(preamble, 9092)[0] + encrypted(SESSION, tmp_path / 'keys'), PROXIES[preamble])
    warnings = commands.run(KAFKASHARK, 'list', written(capture, tmp_path, snaplen=128), status=1).stderr
    assert 'snapshot length' in warnings
    assert 'TLS connection' in warnings
    assert 'lacks packets' not in warnings


def test_the_capture_may_begin_within_a_preamble(tmp_path):
    capture, first = Hosts(), tunnel('socks5-login', 9094)[0]
    payload = encrypted(SESSION, tmp_path / 'keys')
    for start in range(len(first)):
        capture.converse(first[start:] + payload, 1080, late=True)
    lines = commands.run(KAFKASHARK, 'records', written(capture, tmp_path), '--keys', tmp_path / 'keys').stdout
    assert len(lines.splitlines()) == 2 * len(first)


def test_bytes_of_a_record_are_no_request_for_a_tunnel(tmp_path):
    capture = Hosts()
    capture.converse([(True, b'\4\1\x10\x20abcdkey\0\0\0\0\x09value'), *SESSION], 9092, late=True)
    lines = commands.run(KAFKASHARK, 'records', written(capture, tmp_path)).stdout.splitlines()
    assert [json.loads(line)['broker'] for line in lines] == ['10.1.0.1:9092'] * 2


def test_a_request_within_other_data_does_not_take_the_connection(tmp_path):
    capture = Hosts()
    capture.converse([(False, b'a listing\r\n' * 50), (False, REQUEST)], 20)
    capture.converse(
        [(True, PROXY_HEADER), (True, struct.pack('>II', 8, 80877103)), (False, b'N'), (True, REQUEST)], 5432
    )
    connection = capture.converse(post(b'{}')[:1], 80)
    capture.frames.pop()
    for is_client, data in post(b'{}')[1:] + post(REQUEST):
        connection.send(is_client, data)
    assert_same_without_plugin(written(capture, tmp_path))


@pytest.mark.parametrize('port', [8080, 9092, 14001])
def test_a_read_filter_and_an_export_keep_kafka_in_tls(tmp_path, port):
    capture, keys = Openings(), f'-otls.keylog_file:{tmp_path}/keys'
    capture.converse(Case('kafka-tls', 'proxy1', port=port), encrypted(SESSION, tmp_path / 'keys'), random.Random(1))
    path, exported = written(capture, tmp_path), str(tmp_path / 'exported')
    assert kafkatest.tshark('-nr', path, keys, '-2', '-Rkafka', '-Tfields', '-ekafka.api_key').split() == API_KEYS
    kafkatest.tshark('-qnr', path, keys, '-U', 'OSI layer 4', '-w', exported)
    assert kafkatest.tshark('-nr', exported, keys, '-Tfields', '-ekafka.api_key').split() == API_KEYS


def test_a_script_can_unwrap_kafka_inside_tls(tmp_path):
    """Lua passes none of TLS's data to the heuristic, and TLS must go on calling the script."""
    kafkatest.require_lua()
    (script := tmp_path / 'wrapper.lua').write_text("""
        wrapper = Proto("wrapper", "Wrapper")
        function wrapper.dissector(tvb, pinfo, tree)
            tree:add(wrapper, tvb(0, 4))
            DissectorTable.try_heuristics("tls", tvb(4):tvb(), pinfo, tree)
        end
        DissectorTable.get("tls.port"):add(14001, wrapper)
    """)
    capture = Hosts()
    capture.converse(encrypted([(True, b'WRAP' + REQUEST)] * 2, tmp_path / 'keys'), 14001)
    options = f'-otls.keylog_file:{tmp_path}/keys', f'-Xlua_script:{script}', '-dtcp.port==14001,tls'
    shown = kafkatest.tshark('-nr', written(capture, tmp_path), *options, '-Ywrapper', '-Tfields', '-ekafka.api_key')
    assert shown.split() == [API_KEYS[2]] * 2
