"""Causes on the path between client and broker, and the time that retransmissions cost.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import csv
import struct

import pytest

import replaying
from kafkatraffic import ACK, FIN, RST, Traffic, batch
from scenarios import findings, scenario
from tcp_steps import MSS, acknowledge, add_options, found, long_transfer, repeat, send_segments

TWO_PORTS = ('10.0.0.2', 9092), ('10.0.0.2', 9093)


# ---------------------------------------------------------------------------------------------------------- packet loss


@scenario('between 10.0.0.1 and 10.0.0.2:9092', 'at least 12 packets', 'waits 0.201 s')
def packet_loss(net, faulty):
    client = net.connect().produce(batch())  # without a handshake, this shows the round trip
    for _ in range(12):
        client.ask('Metadata', 4)
        repeat(net, net.frames[-1], 200 if faulty else 0)  # else a copy from another interface
        client.answer()
        net.pause(1000)


@pytest.mark.parametrize('is_in_network', [True, False])
def test_loss_is_seen_at_the_receiver_and_told_from_drops_of_the_capture(tmp_path, is_in_network):
    def build(net):
        client = net.connect()
        for _ in range(12):
            start, (first, _) = send_segments(client, True, client.produce_bytes(batch(size=2000)))
            del net.frames[-2]
            if is_in_network:
                acknowledge(client, False, start, (start + MSS, client.next[True]))
                repeat(net, first, 60)
            client.answer()

    causes = found(build, tmp_path, '-otcp.analyze_sequence_numbers:FALSE')
    assert ('packet_loss' in causes, 'dropped_packets' in causes) == (is_in_network, not is_in_network)


@pytest.mark.parametrize('has_handshake', [True, False])
def test_captures_of_both_ends_of_a_long_link_show_no_loss(tmp_path, has_handshake):
    def build(net):
        client = net.connect(late=not has_handshake)
        for _ in range(15):
            client.ask('Metadata', 4).answer().control(True)
        frames, net.frames = net.frames, []
        for frame in frames:
            net.frames.append(frame)
            repeat(net, frame, 120)

    assert 'packet_loss' not in found(build, tmp_path)


def test_a_repeat_with_the_same_timestamp_is_a_copy(tmp_path):
    def build(net, is_retransmitted):
        client = net.connect()
        for tick in range(1000, 13000, 1000):
            client.ask('Metadata', 4)
            repeat(net, net.frames[-1], 200)
            again = net.frames.pop()
            add_options(net, struct.pack('>4BII', 1, 1, 8, 10, tick, 0))
            net.frames.append(again)
            add_options(net, struct.pack('>4BII', 1, 1, 8, 10, tick + 200 * is_retransmitted, 0))
            client.answer()

    for is_retransmitted in (True, False):
        assert ('packet_loss' in [f['cause'] for f in findings(build, is_retransmitted, tmp_path)]) == is_retransmitted


def test_offloaded_segments_count_as_packets(tmp_path):
    """One of 215 packets is lost, but one of 6 captured segments."""

    def build(net):
        client = net.connect()
        for _ in range(12):
            for _ in range(5):
                client.produce(batch(size=59_000))
            client.ask('Metadata', 4)
            repeat(net, net.frames[-1], 200)
            client.answer()

    assert 'packet_loss' not in found(build, tmp_path)


def test_loss_with_many_hosts_is_at_the_broker(tmp_path):
    def build(net):
        for host in range(12):
            net.CLIENT = bytes((10, 0, 1, host))
            client = net.connect().ask('Metadata', 4)
            repeat(net, net.frames[-1], 200)
            client.answer()

    finding = found(build, tmp_path)['packet_loss']
    assert (finding.get('client'), finding['broker']) == (None, '10.0.0.2:9092')


def test_a_link_that_is_cut_once_is_not_a_rate_of_loss(tmp_path):
    def build(net):
        clients = [net.connect() for _ in range(12)]
        requests = [client.ask('Metadata', 4) and net.frames[-1] for client in clients]
        net.pause(400)
        for client, request in zip(clients, requests, strict=True):
            net.frames.append(request)
            client.answer()

    assert 'packet_loss' not in found(build, tmp_path)


@pytest.mark.parametrize('is_acknowledged_again', [True, False])
def test_bytes_that_a_firewall_drops_are_no_fault_of_the_capture(tmp_path, is_acknowledged_again):
    def build(net):
        client = net.connect().metadata()
        start = client.next[True]
        client.ask('Metadata', 4)
        net.frames.pop()
        client.control(True, FIN | ACK)
        if is_acknowledged_again:
            acknowledge(client, False, start)
        net.pause(2000)
        net.connect().metadata()

    causes = found(build, tmp_path)
    assert 'dropped_packets' not in causes
    assert 'firewall' in causes['packet_loss']['evidence']


def retransmitted_request(net):
    """Frames are 1 ms apart. Of two pipelined requests, the second is lost, and both responses are late."""
    client = net.connect().metadata().ask('Metadata', 4)
    client.control(False)
    client.ask('Metadata', 4)
    repeat(net, net.frames[-1], 199, 399, 799, 1599)
    client.control(False)
    client.answer()
    client.answer()


def test_only_the_exchange_that_was_lost_has_retransmit_time(tmp_path):
    net = Traffic()
    retransmitted_request(net)
    net.write(tmp_path / 'lost.pcap')
    for passes in ['--only-pass'], []:
        text = replaying.run(*passes, '-zkafka,exchanges', tmp_path / 'lost.pcap')
        rows = list(csv.DictReader(text.splitlines(), delimiter='\t'))
        assert [float(row['retransmit_ms']) for row in rows] == [0, 0, 3000]
        assert list(rows[0])[36] == 'retransmit_ms'


def test_time_spent_retransmitting_is_not_the_brokers(tmp_path):
    def build(net):
        client = net.connect().ask('Metadata', 4)
        repeat(net, net.frames[-1], 199, 399, 799, 1599)
        client.answer()

    assert (
        found(build, tmp_path)['slow']['summary']
        == 'Slow Metadata response from broker 10.0.0.2:9092: 3.0 s waiting for retransmissions'
    )
    net = Traffic()
    build(net)
    fields = net.run(tmp_path, '-Ykafka.time', '-Tfields', '-ekafka.time.broker', '-ekafka.time.retransmit')
    assert fields.split() == ['3.001000000', '3.000000000']


# ------------------------------------------------------------------------------------------------------------------ MTU


@scenario('from 10.0.0.1 to 10.0.0.2 are dropped', '1400 bytes is retransmitted 3 times')
def mtu_black_hole(net, faulty):
    client = net.connect().metadata()
    start, (first, _) = send_segments(client, True, client.produce_bytes(batch(size=1500)))
    if faulty:  # else the link is cut
        acknowledge(client, False, start, (start + MSS, client.next[True]))
    repeat(net, first, 200, 400, 800)


def test_black_hole_names_each_broker_once(tmp_path):
    def build(net):
        for broker in '10.0.0.2', '10.0.0.3', '10.0.0.2', '10.0.0.4':
            client = net.connect(broker=broker).metadata()
            start, (first, _) = send_segments(client, True, client.produce_bytes(batch(size=1500)))
            acknowledge(client, False, start, (start + MSS, client.next[True]))
            repeat(net, first, 200, 400, 800)

    assert 'to 10.0.0.2, 10.0.0.3, 10.0.0.4 are dropped' in found(build, tmp_path)['mtu_black_hole']['summary']


def test_black_hole_at_the_receiver(tmp_path):
    def build(net):
        client = net.connect().metadata()
        start, _ = send_segments(client, True, client.produce_bytes(batch(size=1500)))
        del net.frames[-2]
        acknowledge(client, False, start, (start + MSS, client.next[True]))
        net.pause(30000)
        client.control(True, RST)

    causes = found(build, tmp_path)
    assert 'to frame 8, the receiver waits for 1400 missing bytes' in causes['mtu_black_hole']['evidence']
    assert 'dropped_packets' not in causes


def test_black_hole_without_sack_recurs_on_a_new_connection(tmp_path):
    def build(net):
        for _ in range(2):
            client = net.connect().metadata()
            _, frames = send_segments(client, True, client.produce_bytes(batch(size=5000)))
            repeat(net, frames[0], 200, 400, 800)
            client.control(True, RST)

    assert 'probably' in found(build, tmp_path)['mtu_black_hole']['summary']


# --------------------------------------------------------------------------------------------------------------- window


def test_small_window_is_found_without_keys(tmp_path):
    finding = found(lambda net: long_transfer(net, [32000] * 12), tmp_path)['small_window']
    assert 'receive window limits responses from 10.0.0.2:9092 to 320 kB/s' in finding['summary']
    assert 'at most 33 kB' in finding['evidence']


@scenario('probably limits responses', 'carry an average of 32 kB')
def small_window(net, faulty):
    long_transfer(net, [32000 if faulty else 20000 + 3000 * i for i in range(12)], has_syn=False)  # else it grows


# ----------------------------------------------------------------------------------------------------- connection limit


@scenario('10.0.0.1', 'accepts at least 6 connections', 'serves older ones')
def connection_limit(net, faulty):
    old = net.connect().metadata()
    if not faulty:  # the broker behind a proxy is down
        old.close(by_client=False)
    for _ in range(6):
        net.pause(1000)
        net.connect().ask('ApiVersions', 0).control(False, RST | ACK)
        if faulty:
            old.produce(batch())


def test_a_broker_that_reads_the_request_before_it_closes_has_no_connection_limit(tmp_path):
    def build(net):
        old = net.connect().metadata()
        for _ in range(6):
            net.pause(1000)
            net.connect().ask('ApiVersions', 0).close(by_client=False)
            old.produce(batch())

    causes = found(build, tmp_path)
    assert 'unanswered' in causes
    assert 'connection_limit' not in causes


@pytest.mark.parametrize('has_request', [True, False])
def test_a_full_broker_ignores_connections_unlike_health_checks(tmp_path, has_request):
    def build(net):
        old = net.connect().metadata()
        for _ in range(2):
            new = net.connect()
            if has_request:
                new.ask('ApiVersions', 0).control(False)
            net.pause(10000)
            old.produce(batch())
            new.control(True, RST | ACK)

    assert ('connection_limit' in found(build, tmp_path)) == has_request


# --------------------------------------------------------------------------------------------------------- wrong broker


@scenario('10.0.0.2:9092 probably leads', 'orders-0', 'fresh metadata')
def wrong_broker(net, faulty):
    client = net.connect().metadata(TWO_PORTS)
    for _ in range(5):
        client.produce(batch(), error=6).metadata(TWO_PORTS, leaders=(1 if faulty else 2,))  # else the client is stale
        net.pause(1000)


@pytest.mark.parametrize('attempts', [1, 5])
def test_rebootstrap_is_routine_only_if_it_helps(tmp_path, attempts):
    def build(net):
        net.connect().metadata(TWO_PORTS)
        for _ in range(attempts):
            net.connect().ask('ApiVersions', 5, NodeId=1).answer(ErrorCode=129).close()
            net.pause(1000)

    assert ('wrong_broker' in found(build, tmp_path)) == (attempts > 1)


def test_rebootstrap_shows_a_shared_address(tmp_path):
    def build(net):
        net.connect().metadata([('10.0.0.2', 9092)] * 2)
        net.connect().ask('ApiVersions', 5, NodeId=2).answer(ErrorCode=129).close()

    assert 'REBOOTSTRAP_REQUIRED' in found(build, tmp_path)['same_advertised_address']['evidence']


# ----------------------------------------------------------------------------------------------------- names, idleness


@pytest.mark.parametrize(
    ('answers', 'leaders', 'severity'),
    [
        ({'b2.test': None}, (1, 2), 'error'),
        ({'b2.test.corp.test': None}, (1, 2), 'error'),
        ({'b2.test': None}, (1, 1), 'note'),
        ({'b2.test': None, 'b2.test.corp.test': '10.0.0.3'}, (1, 2), None),
        ({'b2.testing': None}, (1, 2), None),
    ],
)
def test_dns_shows_that_one_of_several_names_does_not_resolve(tmp_path, answers, leaders, severity):
    def build(net):
        client = net.connect()
        for _ in range(3):
            client.metadata([('b1.test', 9092), ('B2.test', 9092)], leaders).produce(batch())
            for name, address in answers.items():
                net.resolve(name, address)
            net.pause(10000)

    assert found(build, tmp_path).get('advertised_unresolvable', {}).get('severity') == severity


def test_a_web_server_is_no_broker(tmp_path):
    def build(net):
        net.connect(port=443).metadata([('b1.test', 443), ('b2.test', 443)]).produce(batch())
        net.refuse('10.0.0.99', 443)

    assert not {'advertised_unreachable', 'connection_failed'} & found(build, tmp_path, '-dtcp.port==443,kafka').keys()


@pytest.mark.parametrize('is_fin_captured', [True, False])
def test_a_write_to_a_closed_connection_is_no_idle_reset(tmp_path, is_fin_captured):
    def build(net):
        client = net.connect().metadata()
        if is_fin_captured:
            client.control(False, FIN | ACK)
        client.next[False] += 1
        client.control(True)
        net.pause(300000)
        client.ask('Metadata', 4).control(False, RST)
        net.connect().metadata()

    assert 'idle_reset' not in found(build, tmp_path)
