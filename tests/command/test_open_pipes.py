"""A pipe that stays open gets its lines and its warnings before it ends.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import os
import pty
import select
import uuid
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import ACK, FIN, RST, SYN, Traffic, batch
from open_pipes import split_pcap, watching
from waiting import wait_until

TLS = Path(kafkatest.ROOT, 'pcaps', 'tls', 'java44-short-lived.pcap')
KEYS = TLS.with_name('short-lived.keys')
LINE_COMMANDS = ['list', 'records', 'messages', 'diagnose --follow']


@pytest.fixture
def pcap(tmp_path):
    def encode(net, snaplen=262144):
        net.write(tmp_path / 'a.pcap', snaplen)
        return (tmp_path / 'a.pcap').read_bytes()

    return encode


def writes(count=3):
    net = Traffic()
    client = net.connect()
    for _ in range(count):
        client.produce(batch(size=200))
    return net, client


@pytest.mark.parametrize(
    ('command', 'lines'), [('list', 3), ('list --json', 3), ('records', 3), ('records --text', 3), ('messages', 6)]
)
def test_last_line_needs_no_later_packet(pcap, command, lines):
    with watching(*command.split(), '-') as live:
        live.send(pcap(writes()[0]))
        live.wait_for_output('orders', lines)
    assert live.errors == []


def test_response_may_cross_the_reset_of_its_client(kafkashark, pcap):
    net = Traffic()
    client = net.connect()
    client.stream(True, client.produce_bytes(batch(1)))
    client.control(True, RST)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': 7}]}])
    assert '"offset":7' in kafkashark('records', '-', stdin=pcap(net))[0]


def test_finding_needs_no_later_packet(kafkashark, pcap):
    """The capture takes only a few milliseconds, and a finding must last for a second before it is printed."""
    net, _ = writes(4)
    del net.frames[5:7]
    with watching('diagnose', '--follow', '-') as live:
        live.send(pcap(net))
        live.wait_for_output('began [warning] The capture has dropped packets')
    page, _ = kafkashark('diagnose', '-', stdin=pcap(net))
    assert ''.join(live.output).endswith(page)


@pytest.mark.parametrize(('end', 'seconds'), [('given up', 61), ('port reused', 70), ('silent', 25 * 3600)])
def test_time_alone_ends_the_wait_of_a_record(pcap, end, seconds):
    """Only another connection has later packets. The record of a third one must go on waiting for its response."""
    net, client = writes(0)
    client.stream(True, client.produce_bytes(batch()))
    client.control(False)
    other = net.connect()
    for _ in range(10):
        net.pause(100_000)
        other.heartbeat()
    if end == 'given up':
        client.control(True, FIN | ACK)
    elif end == 'port reused':
        client.next[True] += 10**6
        client.control(True, SYN)
    patient = net.connect('patient')
    for step in range(100):
        if step == 50:
            patient.stream(True, patient.produce_bytes(batch()))
            patient.control(False)
        net.pause(seconds * 10)
        other.heartbeat()
    patient.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': 7}]}])
    with watching('records', '-') as live:
        live.send(pcap(net))
        live.wait_for_output('orders', 2)
    assert '"unpaired":"response not captured"' in live.output[0]
    assert '"offset":7' in live.output[1]


@pytest.mark.parametrize('end', ['closed', 'dropped'])
def test_record_does_not_wait_for_a_response_that_cannot_come(pcap, end):
    net, client = writes(1)
    if end == 'closed':
        client.stream(True, client.produce_bytes(batch()))
        client.close()
    else:
        client.produce(batch())
        del net.frames[-1]
        client.produce(batch())
    with watching('records', '-') as live:
        live.send(pcap(net))
        live.wait_for_output('"unpaired":"response not captured"')


@pytest.mark.parametrize('command', LINE_COMMANDS)
def test_each_kind_of_warning_comes_at_once_and_only_once(pcap, command):
    net, client = writes()
    client.control(True)
    del net.frames[-3:-1]  # Only the ACK shows that the last exchange is missing.
    first_part = len(net.frames)
    for _ in range(2):
        other = net.connect('other')
        for _ in range(3):
            other.produce(batch(size=2000))
        del net.frames[-4:-2]
    header, packets = split_pcap(pcap(net, snaplen=1000))
    with watching(*command.split(), '-') as live:
        live.send(header + b''.join(packets[:first_part]))
        live.wait_for_warning('lacks packets')
        live.send(b''.join(packets[first_part:]))
        live.wait_for_warning('snapshot length')
    assert sum('lacks packets' in line for line in live.errors) == 1
    assert sum('snapshot length' in line for line in live.errors) == 1


@pytest.mark.parametrize('command', LINE_COMMANDS)
def test_encrypted_traffic_is_reported_at_once(command):
    with watching(*command.split(), '-') as live:
        live.send(TLS.read_bytes())
        [warning] = live.wait_for_warning('could not be decrypted')
    assert 'to port 9093' in warning
    assert sum('could not be decrypted' in line for line in live.errors) == 1


@pytest.mark.parametrize('command', LINE_COMMANDS)
def test_topic_without_a_name_is_reported_at_once(pcap, command):
    net = Traffic()
    topic = {'TopicId': uuid.UUID(int=77).bytes}
    client = net.connect().ask('Produce', 13, Acks=-1, TopicData=[topic | {'PartitionData': [{'Records': batch()}]}])
    client.answer(Responses=[topic | {'PartitionResponses': [{}]}])
    with watching(*command.split(), '-', '--topic', 'orders') as live:
        live.send(pcap(net))
        live.wait_for_warning('--topic-names')
    assert sum('--topic-names' in line for line in live.errors) == 1


def test_key_log_may_be_created_after_the_start(tmp_path):
    with watching('list', '-', '--keys', tmp_path / 'tls.keys') as live:
        live.wait_for_warning('waiting for this key log')
        (tmp_path / 'tls.keys').write_bytes(KEYS.read_bytes())
        live.send(TLS.read_bytes())
        live.wait_for_output('→ audit-0@', 4)
    assert len(live.errors) == 1


def test_request_does_not_wait_for_a_response_that_stays_encrypted(tmp_path):
    lines = KEYS.read_text().splitlines(keepends=True)
    (tmp_path / 'tls.keys').write_text(''.join(line for line in lines if 'SERVER_TRAFFIC' not in line))
    header, packets = split_pcap(TLS.read_bytes())
    with watching('list', '-', '--keys', tmp_path / 'tls.keys', '--api', 'Produce') as live:
        live.send(header + b''.join(packets[:42]))  # The first Produce is in frame 40, and no FIN has followed yet.
        live.wait_for_output('could not be decrypted')


@pytest.mark.parametrize('command', ['diagnose', 'clients', 'story', 'golden', 'list --slowest 3'])
def test_command_that_prints_at_the_end_says_so_on_a_terminal(pcap, command):
    screen, device = pty.openpty()
    shown = bytearray()

    def is_announced():
        if select.select([screen], [], [], 0)[0]:
            shown.extend(os.read(screen, 1 << 16))
        return b'the result is printed when the input ends' in shown

    with watching(*command.split(), '-', stderr=device, variables={'TERM': 'xterm'}) as live:
        live.send(pcap(writes()[0]))
        wait_until(is_announced, lambda: f'the remark in {shown}', live.process)
        assert live.output == []
    assert live.output
    os.close(device)
    os.close(screen)
