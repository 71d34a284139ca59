"""Untidy key logs are read, and a wrong filter or a binary message gets a useful error.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

from pathlib import Path

import pytest

import kafkatest
from kafkashark.tshark import key_logs

PCAPS = Path(kafkatest.ROOT, 'pcaps')
TLS, KEYS = PCAPS / 'tls/java44-key-logs.pcap', PCAPS / 'tls/client.keys'
REQUEST = bytes.fromhex('0000000d 0012 0000 00000001 0003 617070')
RESPONSE = bytes.fromhex('0000000a 00000001 0000 00000000')


@pytest.mark.parametrize(('old', 'new'), [('\n', '\n    '), (' ', '\t'), ('\n', '\r')])
def test_key_log_with_other_white_space(kafkashark, tmp_path, old, new):
    (tmp_path / 'keys').write_text(('\n' + KEYS.read_text()).replace(old, new))
    assert kafkashark('records', TLS, '--keys', tmp_path / 'keys') == kafkashark('records', TLS, '--keys', KEYS)


def test_key_log_that_wireshark_reads_is_not_copied(tmp_path):
    (tmp_path / 'keys').write_text('  # a comment\n' + KEYS.read_text(), newline='\r\n')
    assert not key_logs.needs_copy(tmp_path / 'keys')


@pytest.mark.parametrize('command', ['messages', 'explain', 'golden'])
@pytest.mark.parametrize(
    ('text', 'reason'),
    [
        ('kafka.topic_nme == "a"', 'there is no field "kafka.topic_nme". Did you mean kafka.topic_name?'),
        ('tcp.strem', 'there is no field "tcp.strem". Did you mean tcp.stream?'),
        ('kafka.error ==', ''),
    ],
)
def test_invalid_filter(kafkashark, command, text, reason):
    errors = kafkashark(command, PCAPS / 'demo.pcap', '-Y', text, status=2)[1]
    assert f'the display filter is invalid: {reason}' in errors and 'statistic' not in errors


@pytest.mark.parametrize('command', ['messages', 'records', 'diagnose'])
@pytest.mark.parametrize('message', [REQUEST, REQUEST[4:], RESPONSE], ids=['request', 'no size', 'response'])
def test_binary_message_is_referred_to_explain(kafkashark, tmp_path, command, message):
    (tmp_path / 'message').write_bytes(message)
    for source in tmp_path / 'message', '-':
        assert 'kafkashark explain' in kafkashark(command, source, stdin=message, status=1)[1]


@pytest.mark.parametrize(('option', 'hint'), [('--pair', ''), ('--frame', ''), ('--erors', '. Did you mean --errors?')])
def test_only_options_of_the_command_itself_are_suggested(kafkashark, option, hint):
    """The help of `list` also mentions --pair and --frame, which are options of `explain`."""
    _, errors = kafkashark('list', PCAPS / 'demo.pcap', option, status=2)
    assert errors.endswith(f'unrecognized arguments: {option}{hint}\n')
