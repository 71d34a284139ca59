"""The large buffer for standard output does not delay the packets of a live pipe.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess

import pytest

import kafkatest
from kafkatraffic import Traffic, batch
from waiting import running, wait_until


@pytest.mark.parametrize(
    ('wrapper', 'options', 'text'),
    [
        ('', '-l', 'last-topic'),
        ('', '-l -V', 'last-topic'),
        ('', '-l -Tek', 'last-topic'),
        ('', '-qzkafka,messages', 'last-topic'),
        ('stdbuf -oL', '-V', 'last-topic'),
        ('', '-V', 'Frame 1:'),  # Without -l, the C library holds back only the last few kilobytes.
    ],
)
def test_packets_are_printed_while_the_pipe_is_open(tmp_path, wrapper, options, text):
    net = Traffic()
    net.connect().ask('Metadata', 1, Topics=[{'Name': 'last-topic'}])
    net.write(tmp_path / 'live.pcap')
    command = [*wrapper.split(), kafkatest.TSHARK, '-r', '-', *options.split()]
    environment = kafkatest.ENVIRONMENT | kafkatest.OWN_START
    printed = bytearray()

    with running(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as tshark:

        def has_text():
            printed.extend(tshark.stdout.read() or b'')
            return text.encode() in printed

        tshark.stdin.write((tmp_path / 'live.pcap').read_bytes())
        tshark.stdin.flush()
        os.set_blocking(tshark.stdout.fileno(), False)
        wait_until(has_text, text, tshark)
        tshark.communicate()
    assert tshark.returncode == 0


def has_printed_first_packet(capture, environment):
    """Return whether -l -T json has printed the first request by the time that tshark has taken nearly all others."""
    command = kafkatest.TSHARK, '-r-', '-l', '-Ykafka.api_key == 3', '-Tjson', '-ekafka.topic_name'
    variables = kafkatest.ENVIRONMENT | kafkatest.OWN_START | environment

    with running(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as tshark:
        tshark.stdin.write(capture.read_bytes())  # This blocks until the rest fits into the pipe.
        os.set_blocking(tshark.stdout.fileno(), False)
        printed = tshark.stdout.read() or b''
        os.set_blocking(tshark.stdout.fileno(), True)
        assert b'first-topic' in printed + tshark.communicate()[0]
    return b'first-topic' in printed


def test_json_is_not_delayed_more_than_with_the_built_in_dissector(tmp_path):
    """Wireshark 5.0 has a buffer of its own for -T json, which -l does not flush with either dissector."""
    net, capture = Traffic(), tmp_path / 'live.pcap'
    client = net.connect().ask('Metadata', 1, Topics=[{'Name': 'first-topic'}])
    for _ in range(100):  # 6 MB, which is more than any pipe holds
        client.send(True, client.produce_bytes(batch(size=60000)))
    net.write(capture)

    is_prompt = has_printed_first_packet(capture, kafkatest.BUILTIN)
    assert is_prompt or kafkatest.series() >= (5, 0)
    assert has_printed_first_packet(capture, {}) == is_prompt
