"""A request above kafka.max_message_size is never left out silently.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import struct

import pytest

import commands
from kafkatraffic import Traffic, batch

LIMIT = '--', '-o', 'kafka.max_message_size:100000'
WARNING = 'left out: the content of 1 request above the size limit. To raise that, add: -- -o kafka.max_message_size:'


@pytest.fixture
def net():
    traffic = Traffic()
    traffic.connect('small').produce(batch())
    return traffic


@pytest.fixture
def capture(net, tmp_path):
    """The broker acknowledges a large write."""
    client = net.connect('large').metadata().produce(batch(size=200_000)).produce(batch())
    client.close()
    net.write(tmp_path / 'large.pcap')
    return tmp_path / 'large.pcap'


@pytest.mark.parametrize('command', ['records', 'messages', 'list', 'clients', 'story', 'golden'])
def test_commands_name_the_preference(kafkashark, capture, command):
    assert WARNING in kafkashark(command, capture, *LIMIT, status=2 if command == 'golden' else 0)[1]


def test_scan_names_the_preference(capture, tmp_path):
    assert WARNING in commands.run(commands.KAFKASHARK, 'scan', capture, '-o', tmp_path / 'out', *LIMIT).stderr


def test_a_pipe_gets_the_warning(kafkashark, capture):
    assert 'kafka.max_message_size' in kafkashark('records', '-', *LIMIT, stdin=capture.read_bytes())[1]


def test_effects_fail_unless_the_client_is_left_out(kafkashark, capture):
    output, errors = kafkashark('golden', '--effects', capture, *LIMIT, status=2)
    assert output == '' and WARNING in errors
    assert 'large and 10.0.0.2:9092 could not be read because of the size limit for a request (frame 11)' in errors
    assert 'wrote to orders' in kafkashark('golden', '--effects', '--client', 'small', capture, *LIMIT)[0]


def test_the_size_may_come_in_a_segment_of_its_own(kafkashark, net, tmp_path):
    client = net.connect('large').metadata()
    request = client.produce_bytes(batch(size=200_000))
    client.send(True, request[:4])
    client.stream(True, request[4:])
    net.write(tmp_path / 'split.pcap')
    assert WARNING in kafkashark('golden', '--effects', tmp_path / 'split.pcap', *LIMIT, status=2)[1]


def test_within_the_limit_nothing_is_missing(kafkashark, capture):
    output, errors = kafkashark('records', capture)
    assert (len(output.splitlines()), errors) == (3, '')


def test_a_request_that_the_broker_cuts_off_has_no_effect(kafkashark, net, tmp_path):
    client = net.connect('large').metadata()
    client.send(True, client.produce_bytes(batch(size=200_000))[:50_000])
    client.close(by_client=False)
    net.write(tmp_path / 'refused.pcap')
    output, errors = kafkashark('golden', '--effects', tmp_path / 'refused.pcap', *LIMIT)
    assert 'wrote to orders' in output and WARNING in errors


def test_other_bytes_are_no_large_request(kafkashark, net, tmp_path):
    net.connect().metadata().send(True, struct.pack('>i', 200_000) + b'\xee' * 100)
    net.write(tmp_path / 'garbage.pcap')
    assert 'size limit' not in kafkashark('records', tmp_path / 'garbage.pcap', *LIMIT)[1]
