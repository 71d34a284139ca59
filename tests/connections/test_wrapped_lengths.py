"""Frames above 64 KiB whose IP length has wrapped, as text2pcap writes them, are never called dropped packets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import struct
import subprocess

import pytest

import commands
import kafkatest
import replaying
from kafkatraffic import Traffic, batch
from tlstraffic import TlsTraffic

WRAP = 1 << 16
ETHERNET_HEADER = 14
IPV4_AND_TCP = 40  # bytes of their headers
RECORDS = 150  # of 1,000 bytes each
FAST_PATHS = '-okafka.fast_path:FALSE', '-okafka.fast_path:TRUE'


def wrapped_ipv4(frame):
    return frame[:16] + struct.pack('>H', (len(frame) - ETHERNET_HEADER) % WRAP) + frame[18:]


def wrapped_ipv6(frame):
    segment = frame[34:]
    addresses = b''.join(b'\xfd' + bytes(11) + frame[at : at + 4] for at in (26, 30))
    return frame[:12] + struct.pack('>HIHBB', 0x86DD, 6 << 28, len(segment) % WRAP, 6, 64) + addresses + segment


FORMS = pytest.mark.parametrize('form', [wrapped_ipv4, wrapped_ipv6])


def exchange_records(client, segment_size):
    client.metadata()
    client.SEGMENT = segment_size
    for _ in range(2):
        client.produce(batch(RECORDS, size=1000)).fetch(0, Records=batch(RECORDS, size=1000))
    client.metadata().close()


def large_exchanges(segment_size=200000, port=9092):
    traffic = Traffic()
    exchange_records(traffic.connect(port=port), segment_size)
    return traffic


def write(traffic, folder, form=wrapped_ipv4, snaplen=262144):
    traffic.frames = list(map(form, traffic.frames))
    traffic.write(path := str(folder / 'wrapped.pcap'), snaplen)
    return path


def alarms(path, *options):
    return [one for one in replaying.findings(path, *options) if one['severity'] != 'note']


def causes(path, *options):
    return [one['cause'] for one in alarms(path, *options)]


def check_all_is_read(path, *options):
    for passes in [], ['-2']:
        assert kafkatest.tshark('-r', path, *options, *passes, '-Ykafka').count(f'orders-0: {RECORDS} records') == 4
    for fast in FAST_PATHS:
        assert causes(path, fast, *options) == []


def check_wrap_is_named(path):
    for fast in FAST_PATHS:
        (finding,) = alarms(path, fast)
        assert finding['cause'] == 'not_analyzed'
        assert 'The IP length in frame 6 is smaller than the frame' in str(finding['evidence'])
    errors = commands.run(commands.KAFKASHARK, 'list', path).stderr
    assert 'frames of 1 connection are larger than their IP length' in errors
    assert 'tcpdump' not in errors


@FORMS
@pytest.mark.parametrize(('segment_size', 'port'), [(200000, 9092), (70000, 9092), (200000, 31090)])
def test_frames_are_read_to_their_end(tmp_path, form, segment_size, port):
    check_all_is_read(write(large_exchanges(segment_size, port), tmp_path, form))


@pytest.mark.parametrize('ip_length', [0, 24, 39, 40, 42])
def test_a_length_that_ends_near_the_tcp_header(tmp_path, ip_length):
    check_all_is_read(write(large_exchanges(WRAP + ip_length - IPV4_AND_TCP), tmp_path))


def test_frames_with_tls_are_decrypted_to_their_end(tmp_path):
    traffic = TlsTraffic()
    exchange_records(traffic.connect_tls(), 200000)
    _, keys = traffic.save(tmp_path)
    check_all_is_read(write(traffic, tmp_path), f'-otls.keylog_file:{keys}')


@pytest.mark.parametrize('ip_length', [1, 20, 23])
def test_a_length_that_leaves_no_ports_is_named(tmp_path, ip_length):
    check_wrap_is_named(write(large_exchanges(WRAP + ip_length - IPV4_AND_TCP), tmp_path))


@FORMS
def test_frames_without_a_link_header_are_read_or_named(tmp_path, require_tool, form):
    bare = str(tmp_path / 'bare.pcap')
    path = write(large_exchanges(), tmp_path, form)
    subprocess.run([require_tool('editcap'), '-Trawip', '-L', f'-C{ETHERNET_HEADER}', path, bare], check=True)
    if kafkatest.series() >= (4, 4):  # IP no longer shortens the frame itself.
        check_all_is_read(bare)
    else:
        check_wrap_is_named(bare)


@FORMS
@pytest.mark.parametrize('trailer', [6, WRAP - 1, WRAP + 4])
def test_a_trailer_is_no_payload(tmp_path, form, trailer):
    check_all_is_read(write(large_exchanges(60000), tmp_path, lambda frame: form(frame) + bytes(trailer)))


def test_a_missing_frame_is_still_a_dropped_packet(tmp_path):
    traffic = large_exchanges(70000)
    traffic.frames.remove(max(traffic.frames, key=len))
    (dropped,) = (one for one in alarms(write(traffic, tmp_path)) if one['cause'] == 'dropped_packets')
    assert 'At least 70000 bytes were sent, but not captured' in str(dropped['evidence'])


def test_a_snapshot_length_is_still_named(tmp_path):
    assert causes(write(large_exchanges(), tmp_path, snaplen=50000)) == ['snaplen']


@FORMS
def test_other_protocols_look_as_without_the_plugin(tmp_path, form):
    traffic = Traffic()
    traffic.connect().metadata()
    client = traffic.connect(port=47391)
    client.SEGMENT = 200000
    client.stream(True, b'another protocol' * 5000)
    words = '-r', write(traffic, tmp_path, form), '-V', '-Ytcp.port == 47391'
    assert kafkatest.tshark(*words) == kafkatest.tshark(*words, environment=kafkatest.BUILTIN)
