"""Connections that a host redirects to a sidecar, so that each direction is a TCP stream of its own.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import ipaddress
import json
import struct

import pytest

import commands
import kafkatest
import replaying
from kafkatraffic import ACK, RST, SYN, Traffic, batch

SOURCE, DESTINATION = (slice(26, 30), slice(34, 36)), (slice(30, 34), slice(36, 38))  # address and port in a frame
SEQUENCE, ACKNOWLEDGMENT = slice(38, 42), slice(42, 46)
ISTIO, LINKERD, INBOUND = ('127.0.0.1', 15001), ('127.0.0.1', 4140), ('10.0.0.2', 15006)
ANALYSIS = '-otcp.analyze_sequence_numbers:TRUE', '-otcp.analyze_sequence_numbers:FALSE'


def with_endpoint(frame, end, host, port):
    changed = bytearray(frame)
    changed[end[0]], changed[end[1]] = ipaddress.ip_address(host).packed, struct.pack('>H', port)
    return bytes(changed)


def is_from_client(frame):
    return frame[SOURCE[0]] == Traffic.CLIENT


def redirect(net, proxy=ISTIO, first=0):
    """From a frame on, the client's segments go to the proxy."""
    net.frames[first:] = [
        with_endpoint(frame, DESTINATION, *proxy) if is_from_client(frame) else frame for frame in net.frames[first:]
    ]


def shifted(frame, place, distance):
    number = (int.from_bytes(frame[place], 'big') + distance) % 2**32
    return frame[: place.start] + struct.pack('>I', number) + frame[place.stop :]


def renumbered(frames, distance):
    return [shifted(shifted(frame, SEQUENCE, distance), ACKNOWLEDGMENT, distance) for frame in frames]


def in_ipv6(frame):
    hosts = frame[SOURCE[0]], frame[DESTINATION[0]]
    addresses = b''.join(bytes(15) + b'\1' if host[0] == 127 else b'\xfd' + bytes(11) + host for host in hosts)
    return frame[:12] + struct.pack('>HIHBB', 0x86DD, 6 << 28, len(frame) - 34, 6, 64) + addresses + frame[34:]


def produced(count=3, size=1, error=0, **where):
    net = Traffic()
    client = net.connect('oven', **where)
    for _ in range(count):
        client.produce(batch(size=size), error=error)
    client.close()
    return net


def written(net, folder):
    net.write(folder / 'traffic.pcap')
    return str(folder / 'traffic.pcap')


def command(*words):
    return commands.run(commands.KAFKASHARK, *words).stdout


def brokers(path):
    """The broker of each response that has its request."""
    lines = map(json.loads, command('messages', path).splitlines())
    return [line['broker'] for line in lines if line.get('request_frame')]


def pairs(path, *options):
    """The frames of each request and its response."""
    text = kafkatest.tshark('-r', path, '-Ykafka.time', '-Tfields', '-ekafka.request_frame', '-eframe.number', *options)
    return [tuple(map(int, line.split())) for line in text.splitlines()]


def causes(path):
    return [line['cause'] for line in replaying.findings(path) if 'cause' in line]


def diagnosis(path, *options):
    """The causes, and the page."""
    lines = kafkatest.tshark('-r', path, '-q', '-zkafka,findings', '-zkafka,diagnosis', *options).splitlines()
    found = [json.loads(line) for line in lines if line.startswith('{')]
    return [line['cause'] for line in found if 'cause' in line], '\n'.join(lines)


def records_written(path):
    return sum(json.loads(line)['records'] for line in command('clients', '--json', path).splitlines())


@pytest.mark.parametrize('late', [False, True])
@pytest.mark.parametrize(('proxy', 'port'), [(ISTIO, 9092), (LINKERD, 43717), (INBOUND, 9092), (ISTIO, 60000)])
def test_both_streams_are_one_connection(tmp_path, proxy, port, late):
    net = produced(port=port, late=late)
    redirect(net, proxy)
    path, first = written(net, tmp_path), 1 if late else 4
    expected = [(frame, frame + 1) for frame in range(first, first + 6, 2)]
    assert pairs(path) == pairs(path, '-2') == expected
    links = kafkatest.fields(path, ['kafka.response_frame'], '-Ykafka.response_frame || smpp')
    assert links == [[[str(response)]] for _, response in expected]
    assert brokers(path) == [f'10.0.0.2:{port}'] * 3
    assert causes(path) == ['partial_view'] * late
    assert '1 connection to 1 endpoint' in replaying.page(path)


def test_ipv6(tmp_path):
    net = produced()
    redirect(net)
    net.frames = list(map(in_ipv6, net.frames))
    assert brokers(written(net, tmp_path)) == ['[fd00::a00:2]:9092'] * 3


def test_responses_captured_before_the_translation_is_reversed(tmp_path):
    net = produced()
    net.frames = [frame if is_from_client(frame) else with_endpoint(frame, SOURCE, *INBOUND) for frame in net.frames]
    assert brokers(written(net, tmp_path)) == ['10.0.0.2:9092'] * 3


@pytest.mark.parametrize('skipped', range(1, 8))
def test_capture_begins_anywhere(tmp_path, skipped):
    """Each request takes two segments."""
    net = produced(size=70000)
    redirect(net)
    del net.frames[:skipped]
    expected = [(first + 1 - skipped, first + 2 - skipped) for first in (4, 7, 10) if first > skipped]
    path = written(net, tmp_path)
    assert pairs(path) == pairs(path, '-2') == expected
    assert 'one_direction' not in causes(path)


@pytest.mark.parametrize('pause', [0, 120000])
def test_reused_client_port(tmp_path, pause):
    net = Traffic()
    for number, broker in enumerate(('10.0.0.2', '10.0.0.3', '10.0.0.2')):
        net.pause(pause)
        net.frames += renumbered(produced(1, broker=broker).frames, number * 10**6)
    redirect(net)
    path = written(net, tmp_path)
    assert pairs(path) == pairs(path, '-2') == [(4, 5), (11, 12), (18, 19)]
    assert brokers(path) == ['10.0.0.2:9092', '10.0.0.3:9092', '10.0.0.2:9092']
    assert causes(path) == []


@pytest.mark.parametrize(('sequence', 'acknowledgment'), [(7, 7), (2**30, 0), (0, 2**30)])
def test_streams_with_other_numbers_stay_apart(tmp_path, sequence, acknowledgment):
    net = produced(late=True)
    net.frames = [
        frame if is_from_client(frame) else shifted(shifted(frame, SEQUENCE, sequence), ACKNOWLEDGMENT, acknowledgment)
        for frame in net.frames
    ]
    redirect(net)
    path = written(net, tmp_path)
    assert pairs(path) == []
    assert 'one_direction' in causes(path)


def test_streams_stay_apart_after_a_gap_in_both_directions(tmp_path):
    net = produced(late=True)
    redirect(net)
    del net.frames[1:3]
    assert 'one_direction' in causes(written(net, tmp_path))


def test_streams_of_other_clients_stay_apart(tmp_path):
    net = produced()
    net.frames = [f if is_from_client(f) else with_endpoint(f, DESTINATION, '10.0.0.7', 50000) for f in net.frames]
    redirect(net)
    assert pairs(written(net, tmp_path)) == []


def on_both_sides_of_nat(net, port):
    frames = []
    for frame in net.frames:
        end = DESTINATION if is_from_client(frame) else SOURCE
        copies = [with_endpoint(frame, end, '10.96.0.5', port), frame]
        frames += copies if is_from_client(frame) else copies[::-1]
    net.frames = frames
    return net


def test_complete_streams_on_both_sides_of_nat_stay_apart(tmp_path):
    net = on_both_sides_of_nat(produced(), 30092)
    assert sorted(brokers(written(net, tmp_path))) == ['10.0.0.2:9092'] * 3 + ['10.96.0.5:30092'] * 3


@pytest.mark.parametrize('skipped', range(1, 10))
@pytest.mark.parametrize(('outer', 'inner'), [(30092, 9092), (9092, 29092)])
def test_capture_on_both_sides_of_nat_begins_anywhere(tmp_path, outer, inner, skipped):
    """From frame 7 on, each exchange has the outer request, the inner one, the inner response and the outer one."""
    net = on_both_sides_of_nat(produced(port=inner), outer)
    del net.frames[:skipped]
    path = written(net, tmp_path)
    everything = [pair for first in (7, 11, 15) for pair in ((first + 1, first + 2), (first, first + 3))]
    expected = [(request - skipped, response - skipped) for request, response in everything if request > skipped]
    for analysis in ANALYSIS:
        options = analysis, '--disable-protocol=smpp'  # its heuristic takes a first response on an unknown port
        assert pairs(path, *options) == expected
        assert '2 connections to 2 endpoints' in diagnosis(path, *options)[1]


@pytest.mark.parametrize('analysis', ANALYSIS)
def test_redirect_from_the_port_of_an_earlier_direct_connection(tmp_path, analysis):
    """The proxy connects from the same address as the application."""
    net = produced(1)
    net.frames += renumbered(produced(1).frames, 2**30)
    redirect(net, first=7)
    assert pairs(written(net, tmp_path), analysis) == [(4, 5), (11, 12)]


@pytest.mark.parametrize('analysis', ANALYSIS)
@pytest.mark.parametrize('is_closed', [False, True])
@pytest.mark.parametrize('late', [False, True])
def test_client_port_reused_for_another_protocol(tmp_path, late, is_closed, analysis):
    net, web = produced(late=late), Traffic()
    if not is_closed:
        del net.frames[-2:]
    client = web.connect(broker='10.0.0.9', port=80)
    client.send(True, b'GET / HTTP/1.1\r\nHost: web.example\r\n\r\n')
    client.send(False, b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
    client.close()
    net.pause(5000)
    net.frames += renumbered(web.frames, 10**6)
    redirect(net)
    path = written(net, tmp_path)
    for passes in ((), ('-2',)):
        found, page = diagnosis(path, analysis, *passes)
        assert found == ['partial_view'] * late
        assert '1 connection to 1 endpoint' in page
        assert kafkatest.tshark('-r', path, '-Tfields', '-ehttp.host', analysis, *passes).split() == ['web.example']


@pytest.mark.parametrize('analysis', ANALYSIS)
def test_redirect_replaces_two_open_connections(tmp_path, analysis):
    """One has its requests' endpoints, the other those of its responses. Both end in the middle of a request."""
    net = Traffic()
    for number, broker in enumerate(('10.0.0.2', '10.0.0.3')):
        net.frames += renumbered(produced(1, size=70000, broker=broker).frames[:4], number * 2**30)
    net.frames += renumbered(produced(1).frames, 2**31)
    redirect(net, first=4)
    path = written(net, tmp_path)
    for passes, frames in (((), (9, 10)), (('-2',), (4, 8))):  # a single pass shows them at the SYN and the SYN-ACK
        shown = kafkatest.tshark('-r', path, '-Ykafka.incomplete', '-Tfields', '-eframe.number', analysis, *passes)
        assert tuple(map(int, shown.split())) == frames
        assert pairs(path, analysis, *passes) == [(12, 13)]


def test_filter_of_a_finding_matches_both_streams(tmp_path):
    net = produced(error=29)  # TOPIC_AUTHORIZATION_FAILED
    redirect(net)
    path = written(net, tmp_path)
    finding = next(line for line in replaying.findings(path) if 'cause' in line)
    assert 'tcp.stream in {0, 1}' in finding['filter']


def test_sidecar_that_is_not_running(tmp_path):
    net = Traffic()
    for _ in range(10):
        client = net.connect(late=True)
        client.control(True, SYN)
        client.next[True] += 1
        client.control(False, RST | ACK)
        net.pause(1000)
    redirect(net)
    assert 'could not connect to 10.0.0.2:9092' in replaying.page(written(net, tmp_path))


def test_other_protocols_at_the_proxy_are_not_taken_for_kafka(tmp_path):
    net = produced(late=True)
    net.connect(broker='10.0.0.9', port=443).client_hello('web.example').close(by_client=False)
    redirect(net, INBOUND)
    assert '1 connection to 1 endpoint' in replaying.page(written(net, tmp_path))


@pytest.mark.parametrize('port', [9092, 9093])
def test_encrypted_connection_has_both_directions(tmp_path, port):
    net = Traffic()
    client = net.connect(port=port).client_hello('kafka.example')
    for from_client in (False, True) * 3:
        client.send(from_client, bytes((23, 3, 3, 0, 40)) + bytes(40))
    redirect(net)
    path = written(net, tmp_path)
    assert causes(path) == ['tls_not_decrypted']
    assert '15001' not in replaying.page(path)


@pytest.mark.parametrize('late', [False, True])
@pytest.mark.parametrize(('proxy', 'source'), [(ISTIO, '10.0.0.1'), (None, '127.0.0.6')])
def test_records_count_once_beside_a_sidecar(tmp_path, proxy, source, late):
    """Without a producer ID, and from the first request on."""
    net, inner = produced(late=late), produced(late=late).frames
    if proxy:
        redirect(net, proxy)
    inner = [with_endpoint(frame, SOURCE if is_from_client(frame) else DESTINATION, source, 41000) for frame in inner]
    inner = renumbered(inner, 10**9)
    outer, first = net.frames, 0 if late else 3
    net.frames = outer[:first] + inner[:first]
    for at in range(first, len(outer), 2):
        net.frames += [outer[at], inner[at], inner[at + 1], outer[at + 1]]
    assert records_written(written(net, tmp_path)) == 3


@pytest.mark.parametrize('words', [('golden', '--stable'), ('golden',), ('records',)])
def test_commands_print_the_same_as_without_a_redirect(tmp_path, words):
    net = produced()
    expected = command(*words, written(net, tmp_path))
    redirect(net)
    assert 'oven' in expected
    assert command(*words, written(net, tmp_path)) == expected
