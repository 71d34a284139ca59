"""The large buffer for standard output does not delay the packets of a live pipe.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess

import pytest

import kafkatest
from kafkatraffic import Traffic, batch
from waiting import running, wait_until

LARGE = 60000  # bytes, more than the buffer of a saved file holds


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


def has_printed_first_packet(folder, environment):
    """Return whether -l -T json has printed the first request by the time that tshark saves a later, large one."""
    net, saved = Traffic(), folder / 'saved.pcap'
    client = net.connect().ask('Metadata', 1, Topics=[{'Name': 'first-topic'}])
    client.send(True, client.produce_bytes(batch(size=LARGE)))
    folder.mkdir()
    net.write(folder / 'live.pcap')
    saved.touch()
    saved.chmod(0o666)
    command = kafkatest.TSHARK, '-r-', '-l', '-Ykafka', '-Tjson', '-ekafka.topic_name', '-w', saved
    variables = kafkatest.ENVIRONMENT | kafkatest.OWN_START | environment

    with running(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as tshark:
        tshark.stdin.write((folder / 'live.pcap').read_bytes())
        tshark.stdin.flush()
        os.set_blocking(tshark.stdout.fileno(), False)
        wait_until(lambda: saved.stat().st_size > LARGE // 2, 'the large request', tshark)
        printed = tshark.stdout.read() or b''
        tshark.communicate()
    return b'first-topic' in printed


def test_json_is_not_delayed_more_than_with_the_built_in_dissector(tmp_path):
    """Wireshark 5.0 has a buffer of its own for -T json, which -l does not flush with either dissector."""
    is_prompt = has_printed_first_packet(tmp_path / 'builtin', kafkatest.BUILTIN)
    assert is_prompt or kafkatest.series() >= (5, 0)
    assert has_printed_first_packet(tmp_path / 'plugin', {}) == is_prompt
