"""Where connections begin and end, whose frames they are, and the capture's clock.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import itertools
import json
import random

import pytest

import kafkatest
import replaying
import wire
from kafkatraffic import ACK, RST, SYN, Traffic, batch


def numbers(net, folder, *options):
    return [int(line) for line in net.run(folder, *options, '-Tfields', '-eframe.number').split()]


def findings(net, folder):
    net.write(folder / 'traffic.pcap')
    return replaying.findings(folder / 'traffic.pcap')


def reopen(net, client, sequence, acknowledged):
    """Another connection with the ports of `client`, whose SYN is not captured."""
    later = net.connect('later', late=True)
    later.ports, later.next = client.ports, {True: sequence, False: acknowledged}
    return later


def test_a_read_filter_moves_neither_findings_nor_messages(tmp_path):
    net = Traffic()
    removed, kept = net.connect('removed'), net.connect('kept')
    removed.ask('Metadata', 4)
    net.pause(3000)
    removed.answer()
    kept.produce(batch())
    removed.send(True, removed.produce_bytes(batch(size=500))[:300])
    kept.produce(batch())
    removed.control(False, RST | ACK)
    kept.produce(batch())

    signs = '-Ykafka.finding || kafka.client_id == "removed"'
    assert len(numbers(net, tmp_path, '-2', signs)) == 3
    text = net.run(tmp_path, '-2', f'-Rtcp.port == {kept.ports[0]}', signs, '-zkafka,findings')
    assert [json.loads(line)['cause'] for line in text.splitlines()] == ['not_analyzed']


@pytest.mark.parametrize('responses', [1, 2], ids=['alone', 'with the next response'])
def test_a_read_filter_does_not_blame_a_slow_transfer_on_the_broker(tmp_path, responses):
    """The filter removes the first segment of the response, so the last one gets the same frame number."""
    net = Traffic()
    client = net.connect()
    for _ in range(responses):
        client.ask('Heartbeat', 2)
    octets = b''.join(client.response_bytes() for _ in range(responses))
    client.send(False, octets[:9])
    net.pause(500)
    client.send(False, octets[9:])
    client.ask('Heartbeat', 2)

    times = '-2', '-Ykafka.time', '-Tfields', '-Eoccurrence=f', '-ekafka.time.broker', '-ekafka.time.receive'
    broker, receive = map(float, net.run(tmp_path, '-Rkafka', *times).split())
    assert (broker, receive) == (responses / 1000, 0.501)  # Frames are a millisecond apart.


def test_a_read_filter_loses_no_pair_on_a_reused_port(tmp_path):
    net = Traffic()
    client = net.connect().produce(batch())
    client.close()
    later = reopen(net, client, 8999999, 6999999)
    later.control(True, SYN)
    later.next[True] += 1
    later.control(False, SYN | ACK)
    later.next[False] += 1
    later.produce(batch()).produce(batch())
    assert len(numbers(net, tmp_path, '-2', '-Rkafka', '-Ykafka.time')) == 3


@pytest.mark.parametrize('options', [(), ('-2',), wire.NO_ANALYSIS], ids=['one pass', 'two passes', 'no analysis'])
def test_a_reused_port_without_its_syn_is_another_connection(tmp_path, options):
    net = Traffic()
    cases = list(itertools.product((900_000_000, 3_900_000_000), (0, 70_000), (True, False)))
    for sequence, pause, is_closed in cases:
        client = net.connect().produce(batch())
        if is_closed:
            client.close()
        net.pause(pause)
        reopen(net, client, sequence, sequence - 5000).produce(batch()).produce(batch())
    lines = net.run(tmp_path, *options, '-Ykafka.time', '-Tfields', '-ekafka.exchange.client_id', '-zkafka,findings')
    assert (lines.split().count('app'), lines.split().count('later')) == (len(cases), 2 * len(cases))
    assert 'dropped_packets' not in lines


@pytest.mark.parametrize('options', [(), wire.NO_ANALYSIS], ids=['analysis', 'no analysis'])
def test_a_reused_port_with_only_its_syn_ack_has_no_hole(tmp_path, options):
    net = Traffic()
    for sequence in 900_000_000, 3_900_000_000:
        client = net.connect().produce(batch())
        client.close()
        later = reopen(net, client, sequence, sequence - 5000)
        later.control(False, SYN | ACK)
        later.next[False] += 1
        later.produce(batch()).produce(batch())
    lines = net.run(tmp_path, *options, '-Ykafka.time', '-Tfields', '-ekafka.exchange.client_id', '-zkafka,findings')
    assert lines.split() == ['app', 'later', 'later'] * 2


def test_a_reused_port_whose_syn_is_overtaken_has_no_hole(tmp_path):
    net = Traffic()
    client = net.connect().produce(batch())
    client.close()
    later = reopen(net, client, 3_900_000_001, 3_800_000_001)
    later.control(True)
    net.add(True, later.ports, 3_900_000_000, 0, SYN)
    net.add(False, later.ports, 3_800_000_000, 3_900_000_001, SYN | ACK)
    later.produce(batch()).produce(batch())
    lines = net.run(tmp_path, '-Ykafka.time', '-Tfields', '-ekafka.exchange.client_id', '-zkafka,findings')
    assert lines.split() == ['app', 'later', 'later']


def test_a_refused_syn_that_is_repeated_and_accepted_is_no_alarm(tmp_path):
    net = Traffic()
    net.connect(port=9093).metadata()
    client = net.connect(late=True)
    client.next[True] -= 1
    client.control(True, SYN)
    client.next[True] += 1
    client.control(False, RST | ACK)
    net.pause(500)
    net.frames.append(net.frames[-2])
    client.next[False] -= 1
    client.control(False, SYN | ACK)
    client.next[False] += 1
    client.produce(batch())
    assert [found['cause'] for found in findings(net, tmp_path) if found['severity'] != 'note'] == []


def test_no_time_is_counted_across_a_step_of_the_clock(tmp_path):
    net = Traffic()
    client = net.connect().produce(batch())
    net.pause(40000)
    client.ask('Metadata', 4)
    net.pause(-30000)
    client.answer().produce(batch())

    text = net.run(tmp_path, '-Ykafka.response_key', '-Tfields', '-ekafka.time', '-ekafka.expert.clock_step')
    rows = [line.split('\t') for line in text.splitlines()]
    assert [(float(time or -1), bool(step)) for time, step in rows] == [(0.001, False), (-1, True), (0.001, False)]
    assert 'Metadata' not in net.run(tmp_path, '-qzkafka,srt')
    [found] = findings(net, tmp_path)
    assert (found['cause'], found['severity']) == ('not_analyzed', 'note')


def test_a_first_response_in_tiny_segments_costs_no_later_one(tmp_path):
    """Its request is not captured, and its numbers read as sizes and as the correlation IDs of waiting requests."""
    net = Traffic()
    for seed in range(20):
        client = net.connect(late=True)
        client.request_bytes('ApiVersions', 3)
        for _ in range(12):
            client.send(True, client.produce_bytes(batch()))
        response = client.response_bytes(ApiKeys=[{'ApiKey': key, 'MaxVersion': 5} for key in range(30)])
        chance = random.Random(seed)
        while response:
            size = chance.randint(1, 9)
            client.send(False, response[:size])
            response = response[size:]
        for _ in range(12):
            client.answer()
    assert len(numbers(net, tmp_path, '-2', '-Ykafka.api_key == 0 && kafka.time')) == 20 * 12


def test_an_export_with_headers_only_keeps_the_same_frames(tmp_path):
    """tshark 4.0 adds the earlier frames of a message. 4.4 and 4.6 do not, for any protocol."""
    net = Traffic()
    client = net.connect()
    client.SEGMENT = 400
    client.produce(batch(size=2000))
    tmp_path.chmod(0o777)
    net.run(tmp_path, '-2', '-Ykafka', '-Fpcap', '-w', str(tmp_path / 'default.pcap'))
    net.run(tmp_path, '-2', *wire.HEADERS_ONLY, '-Ykafka', '-Fpcap', '-w', str(tmp_path / 'part.pcap'))
    assert (tmp_path / 'part.pcap').read_bytes() == (tmp_path / 'default.pcap').read_bytes()
    assert client.produce_bytes(batch(size=2000))[-20:] in (tmp_path / 'part.pcap').read_bytes()


def test_http_on_a_customary_port_gets_no_finding(tmp_path):
    net = Traffic()
    client = net.connect(port=9093)
    client.send(True, b'GET /alerts HTTP/1.1\r\nHost: a.test\r\n\r\n')
    client.send(False, b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
    net.pause(60000)
    client.send(True, b'GET /alerts HTTP/1.1\r\nHost: a.test\r\n\r\n')
    client.control(False, RST)
    net.refuse(port=9093)
    net.refuse(port=9093)
    assert [found['cause'] for found in findings(net, tmp_path)] == ['no_kafka']


@pytest.mark.parametrize('acknowledgments', [(), (True,), (False,)])
def test_text_after_a_lost_syn_ack_is_no_other_protocol(tmp_path, acknowledgments):
    net = Traffic()
    client = net.connect(late=True)
    client.next[True] -= 1
    client.control(True, SYN)
    client.next[True] += 1
    for from_client in acknowledgments:
        client.control(from_client)
    client.send(False, b'leader.replicas.version')  # the end of a response
    client.metadata()
    assert numbers(net, tmp_path, '-Ykafka.request_frame') == [4 + len(acknowledgments)]


def test_no_finding_while_the_plugin_is_turned_off(tmp_path):
    net = Traffic()
    net.refuse()
    assert numbers(net, tmp_path, '-2', '-Ykafka.finding') == [1]
    assert numbers(net, tmp_path, '-2', '-Ykafka.finding', '-okafka.use_plugin:FALSE') == []


def test_other_postdissectors_see_no_frame_after_the_last(tmp_path):
    kafkatest.require_lua()
    script = tmp_path / 'count.lua'
    script.write_text('p = Proto("count", "Count") function p.dissector() print("frame") end register_postdissector(p)')
    net = Traffic()
    client = net.connect()
    client.send(True, client.produce_bytes(batch(size=500))[:300])
    text = net.run(tmp_path, '-qzkafka,exchanges', f'-Xlua_script:{script}')
    assert text.splitlines().count('frame') == len(net.frames)
    assert 'capture_ended' in text


def test_a_second_leg_is_marked_after_raw_sasl_tokens(tmp_path):
    net = Traffic()
    legs = net.connect(broker='10.0.0.2'), net.connect(broker='10.0.0.3')
    for leg in legs:
        leg.ask('SaslHandshake', 0, Mechanism='SCRAM-SHA-256')
    for leg in reversed(legs):
        leg.answer(Mechanisms=['SCRAM-SHA-256'])
    for request, response in (
        (b'n,,n=alice,r=abc', b'r=abcxyz,s=c2FsdA==,i=4096'),
        (b'c=biws,r=abcxyz,p=cA==', b'v=cw=='),
    ):
        for leg in legs:
            leg.stream(True, kafkatest.framed(request))
        for leg in reversed(legs):
            leg.stream(False, kafkatest.framed(response))
    for leg in legs:
        leg.stream(True, leg.produce_bytes(batch(sequence=0)))
    for leg in reversed(legs):
        leg.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{}]}])

    rows = csv.DictReader(net.run(tmp_path, '-qzkafka,exchanges').splitlines(), delimiter='\t')
    marks = {row['server']: row['second_leg'] for row in rows if row['api'] == 'Produce'}
    assert marks == {'10.0.0.2': '', '10.0.0.3': '1'}


def test_pods_that_start_together_are_no_second_legs(tmp_path):
    net = Traffic()
    pods = [net.connect('pod') for _ in range(2)]
    frames = []
    for api in 'ApiVersions', 'Metadata':
        for pod in pods:
            pod.ask(api, 0)
        for pod in reversed(pods):
            pod.answer()
    for partition, pod in enumerate(pods):
        pod.produce(batch(), partition, error=29)
    for frame in net.frames:  # the second one is on another host
        is_second = pods[1].ports[0].to_bytes(2, 'big') in (frame[34:36], frame[36:38])
        frames.append(frame.replace(net.CLIENT, bytes((10, 0, 0, 9)), 1) if is_second else frame)
    net.frames = frames
    assert [(found['cause'], found['client']) for found in findings(net, tmp_path)] == [
        ('access_denied', '10.0.0.1'),
        ('access_denied', '10.0.0.9'),
    ]


@pytest.mark.parametrize('passes', [(), ('-2',)])
def test_closed_connections_leave_room_for_the_lag(tmp_path, passes):
    net = Traffic()
    for _ in range(30):
        net.connect().fetch(0, HighWatermark=6, Records=batch()).close()
    text = net.run(tmp_path, *passes, '-okafka.analysis_entries:4', '-qzkafka,exchanges', '-zkafka,findings')
    header, *rows = [line.split('\t') for line in text.splitlines()]
    assert [row[header.index('topic_lag')] for row in rows] == ['5'] * 30


def test_records_without_a_response_get_none_from_a_later_connection(tmp_path):
    net = Traffic()
    client = net.connect().metadata()
    for _ in range(20):
        client.send(True, client.produce_bytes(batch()))
    client.close()
    net.pause(120_000)
    later = net.connect()
    for _ in range(40):
        later.fetch(0, ErrorCode=6)
    lines = map(json.loads, net.run(tmp_path, '-qzkafka,records').splitlines())
    assert [(line.get('unpaired'), line.get('error')) for line in lines] == [('response not captured', None)] * 20
