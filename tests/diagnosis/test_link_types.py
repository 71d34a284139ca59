"""A file whose frames have another link type than it claims is named as such, and editcap repairs it as advised.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
import subprocess

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

SNAP = b'\xaa\xaa\x03\0\0\0'
STATION = b'\x02\0\0\0\0\x09'

# Each function gets an Ethernet frame. The name is editcap's for the link type of the result.
FORMS = {
    'Wi-Fi': ('ieee-802-11', lambda frame: b'\x08\x01\0\0' + STATION + frame[:12] + bytes(2) + SNAP + frame[12:]),
    'Wi-Fi, QoS': ('ieee-802-11', lambda frame: b'\x88\x02\0\0' + STATION + frame[:12] + bytes(4) + SNAP + frame[12:]),
    'bare IPv4': ('rawip', lambda frame: frame[14:]),
    'bare IPv6': ('rawip', lambda frame: ipv6_packet(frame)),
    'loopback': ('null', lambda frame: b'\2\0\0\0' + frame[14:]),
    'cooked': ('linux-sll', lambda frame: struct.pack('>HHH8s', 0, 1, 6, STATION) + frame[12:]),
    'cooked v2': ('linux-sll2', lambda frame: struct.pack('>HxxIHBB8s', 0x800, 2, 1, 0, 6, STATION) + frame[14:]),
}


def ipv6_packet(frame):
    addresses = b''.join(b'\xfd' + bytes(11) + frame[at : at + 4] for at in (26, 30))
    return struct.pack('>IHBB', 6 << 28, len(frame) - 34, 6, 64) + addresses + frame[34:]


def exchanges(form=None, port=9092):
    traffic = Traffic()
    traffic.connect(port=port).metadata().produce(batch(7, size=50)).close()
    if form:
        traffic.frames = list(map(FORMS[form][1], traffic.frames))
    return traffic


def write(traffic, folder, snaplen=262144):
    traffic.write(path := str(folder / 'labeled.pcap'), snaplen)
    return path


def only_finding(path, *options):
    (finding,) = replaying.findings(path, *options)
    return finding


def advised_type(finding):
    return re.search(r'editcap -T (\S+) FILE NEW_FILE', finding['advice'])[1]


@pytest.fixture
def relabel(require_tool):
    def relabeled(path, link_type):
        subprocess.run([require_tool('editcap'), '-T', link_type, path, f'{path}.new'], check=True)
        return f'{path}.new'

    return relabeled


@pytest.mark.parametrize('form', FORMS)
def test_frames_labeled_as_ethernet_are_read_after_the_advice(tmp_path, relabel, form):
    traffic = exchanges(form)
    path = write(traffic, tmp_path)
    finding = only_finding(path)
    assert (finding['cause'], advised_type(finding)) == ('no_kafka', FORMS[form][0])
    assert 'Read as "Ethernet", frame 1 has no IP packet.' in finding['evidence']
    assert f'at least {len(traffic.frames)} frames' in finding['evidence']
    assert 'VXLAN' not in finding['advice']
    assert 'orders-0: 7 records' in kafkatest.tshark('-r', relabel(path, advised_type(finding)))


@pytest.mark.parametrize('label', ['rawip', 'linux-sll', 'user0'])
def test_ethernet_under_another_label(tmp_path, relabel, label):
    assert advised_type(only_finding(relabel(write(exchanges(), tmp_path), label))) == 'ether'


def test_any_port_and_the_snapshot_length_of_pktmon(tmp_path):
    assert advised_type(only_finding(write(exchanges('Wi-Fi', port=31090), tmp_path, 128))) == 'ieee-802-11'


@pytest.mark.parametrize(('port', 'expected'), [(9092, [('not_analyzed', 'note')]), (443, [])])
def test_such_frames_beside_readable_ones_matter_only_on_a_brokers_port(tmp_path, port, expected):
    traffic = exchanges()
    traffic.frames += exchanges('Wi-Fi', port).frames
    found = [one for one in replaying.findings(write(traffic, tmp_path)) if 'editcap -T' in one['advice']]
    assert [(one['cause'], one['severity']) for one in found] == expected


def test_beside_tcp_on_an_unknown_port_both_are_advised(tmp_path):
    traffic = exchanges('Wi-Fi', 31090)
    traffic.connect(port=47391).send(True, b'some other protocol ' * 20)
    advice = {one['cause']: one['advice'] for one in replaying.findings(write(traffic, tmp_path))}
    assert '--port PORT' in advice['no_kafka']
    assert 'editcap -T ieee-802-11' in advice['not_analyzed']


def test_a_file_without_tcp_keeps_its_advice(tmp_path):
    traffic = Traffic()
    traffic.resolve('kafka.shop.test', '10.0.0.2', with_query=True)
    for frame in exchanges().frames:
        traffic.send_dns(b'\x08' + bytes(7) + frame)  # a tunnel that Wireshark does not decode
        traffic.frames.append(frame[:12] + b'\x88\xb5' + frame[14:])  # an unknown Ethertype
    traffic.frames.append(b'\x45' + bytes(8) + b'\6\0\0\x08\x06' + bytes(46))  # ARP, whose addresses resemble IP
    finding = only_finding(write(traffic, tmp_path))
    assert 'VXLAN' in finding['advice']
    assert 'link type' not in str(finding)


@pytest.mark.parametrize('protocol', ['ip', 'tcp'])
def test_a_disabled_protocol_is_no_wrong_link_type(tmp_path, protocol):
    output = kafkatest.tshark('-qr', write(exchanges(), tmp_path), f'--disable-protocol={protocol}', '-zkafka,findings')
    assert 'no_kafka' in output
    assert 'link type' not in output
