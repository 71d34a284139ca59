"""Mirrors that cut packets, and proxies that do not rewrite NodeEndpoints.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

import commands
import kafkatest
import replaying
from kafkatraffic import Traffic, batch

PROXIED = ('10.0.0.2', 9092), ('10.0.0.2', 9093)
INTERNAL = '192.0.2.2', 9094
NOT_LEADER = {'ErrorCode': 6}
TUNNELS = {  # the IP protocol, and the headers between IP and the mirrored frame
    'vxlan': (17, lambda size: struct.pack('>4HII', 50000, 4789, 16 + size, 0, 0x08000000, 7 << 8)),
    'geneve': (17, lambda size: struct.pack('>4HHHI', 50000, 6081, 16 + size, 0, 0, 0x6558, 7 << 8)),
    'erspan': (47, lambda _: struct.pack('>HHIHHI', 0x1000, 0x88BE, 1, 0x1000, 1, 0)),
}


def findings(net, folder, snaplen=262144):
    net.write(folder / 'traffic.pcap', snaplen)
    return [line for line in replaying.findings(str(folder / 'traffic.pcap')) if 'cause' in line]


def mirrored(tunnel, limit):
    net, (protocol, headers) = Traffic(), TUNNELS[tunnel]
    client = net.connect()
    for _ in range(3):
        client.produce(batch(size=2000))
    lost = sum(max(0, len(frame) - limit) for frame in net.frames)
    for i, frame in enumerate(net.frames):
        payload = headers(len(frame[:limit])) + frame[:limit]
        ip = struct.pack('>HHIBBH8B', 0x4500, 20 + len(payload), 0, 64, protocol, 0, 10, 9, 0, 1, 10, 9, 0, 2)
        net.frames[i] = frame[:14] + ip + payload
    return net, lost


@pytest.mark.parametrize('tunnel', TUNNELS)
def test_packets_cut_before_a_tunnel(tmp_path, tunnel):
    net, lost = mirrored(tunnel, 1450)
    [finding] = findings(net, tmp_path)
    assert finding['cause'] == 'snaplen'
    assert finding['evidence'].startswith(
        f'{lost} bytes are missing from packets that are shorter than their IP header'
    )
    assert 'MTU' in finding['advice']
    for passes in (), ('-2',):
        listing = kafkatest.tshark('-r', str(tmp_path / 'traffic.pcap'), '-Ykafka.incomplete == 2', *passes)
        assert listing.count('1 record client=app [Incomplete: cut before the capture]') == 3


def test_the_list_of_messages_warns_of_a_mirror_that_cuts(tmp_path):
    mirrored('vxlan', 1450)[0].write(tmp_path / 'traffic.pcap', 262144)
    done = commands.run(commands.KAFKASHARK, 'messages', tmp_path / 'traffic.pcap')
    assert 'packets of 3 messages were cut before the capture' in done.stderr


def test_snapshot_length_in_a_tunnel_is_not_blamed_on_the_mirror(tmp_path):
    [finding] = findings(mirrored('vxlan', 9000)[0], tmp_path, snaplen=1450)
    assert finding['cause'] == 'snaplen'
    assert finding['advice'] == (
        'Capture whole packets (tcpdump or dumpcap: -s 0; pktmon: --pkt-size 0). '
        "If packets are cut at about 64 KiB, leave out tcpdump's --immediate-mode, or use it with -i any."
    )


def refer(client, api='Produce', endpoint=INTERNAL):
    """The broker names node 2 as the new leader."""
    version, rows = {
        'Produce': (10, {'Name': 'orders', 'PartitionResponses': [NOT_LEADER]}),
        'Fetch': (16, {'Partitions': [NOT_LEADER]}),
        'ShareFetch': (1, {'Partitions': [NOT_LEADER]}),
        'ShareAcknowledge': (1, {'Partitions': [NOT_LEADER]}),
    }[api]
    endpoints = [{'NodeId': 2, 'Host': endpoint[0], 'Port': endpoint[1]}]
    client.ask(api, version, **({'Acks': -1} if api == 'Produce' else {}))
    client.answer(Responses=[rows], NodeEndpoints=endpoints)


def blamed(net, folder):
    return [line for line in findings(net, folder) if 'NodeEndpoints' in line['summary']]


@pytest.mark.parametrize('api', ['Produce', 'Fetch', 'ShareFetch', 'ShareAcknowledge'])
def test_tls_alert_is_a_symptom_of_the_leaked_address(tmp_path, api):
    net = Traffic()
    refer(net.connect().metadata(PROXIED), api)
    for _ in range(3):
        direct = net.connect('app', *INTERNAL).ask('ApiVersions', 3)
        direct.send(False, bytes((21, 3, 3, 0, 2, 2, 80)))
        direct.close(by_client=False)
        net.pause(1000)
    first, second, *_ = findings(net, tmp_path)
    assert (first['cause'], first['severity']) == ('advertised_unreachable', 'error')
    assert 'is 10.0.0.2:9093 in Metadata (frame 5), but 192.0.2.2:9094 in NodeEndpoints (frame 7)' in first['evidence']
    assert 'probably' in first['summary']
    assert (second['cause'], second['symptom_of']) == ('plaintext_on_tls', 'advertised_unreachable')


def test_later_metadata_confirms_the_leak(tmp_path):
    """Metadata comes from the bootstrap address, and is old when the leader changes."""
    net = Traffic()
    bootstrap = net.connect(broker='10.0.0.9').metadata(PROXIED)
    net.pause(60000)
    refer(net.connect())
    bootstrap.metadata(PROXIED, leaders=(2,))
    for _ in range(10):
        net.refuse(*INTERNAL)
        net.pause(1000)
    first = findings(net, tmp_path)[0]
    assert first['summary'].startswith('A proxy sends app (10.0.0.1) to 192.0.2.2:9094')
    assert first['severity'] != 'note'


def test_leak_without_harm_is_a_note(tmp_path):
    net = Traffic()
    client = net.connect().metadata(PROXIED)
    refer(client)
    net.connect('app', *INTERNAL).produce(batch())
    client.metadata(PROXIED, leaders=(2,))
    assert [line['severity'] for line in blamed(net, tmp_path)] == ['note']


@pytest.mark.parametrize('is_confirmed', [False, True])
def test_broker_that_has_moved_is_no_proxy(tmp_path, is_confirmed):
    net = Traffic()
    client = net.connect().metadata(PROXIED)
    net.pause(0 if is_confirmed else 20000)
    refer(client)
    if is_confirmed:
        client.metadata(PROXIED).metadata((PROXIED[0], INTERNAL))  # a broker's cache may lag
    net.refuse(*INTERNAL)
    assert blamed(net, tmp_path) == []


def test_second_listener_is_no_proxy(tmp_path):
    net = Traffic()
    client = net.connect().metadata(PROXIED)
    refer(net.connect(port=9094))
    refer(client, endpoint=PROXIED[1])
    client.metadata(PROXIED)
    assert blamed(net, tmp_path) == []
