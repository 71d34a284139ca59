"""The large buffer for standard output does not delay the packets of a live pipe.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess

import pytest

import kafkatest
from kafkatraffic import Traffic
from waiting import running, wait_until


@pytest.mark.parametrize(
    ('wrapper', 'options', 'text'),
    [
        ('', '-l', 'last-topic'),
        ('', '-l -V', 'last-topic'),
        ('', '-l -Tjson', 'last-topic'),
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
