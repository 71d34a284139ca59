"""The secrets in Kafka Connect's records are concealed, also in stored texts, and the user's own records stay.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import time
from pathlib import Path

import pytest

import commands
import planted
from kafkashark.commands.golden.older.shown_secrets import StoredSecrets
from kafkashark.commands.golden.stored import Text
from kafkashark.concealing import connect_records
from kafkatraffic import Traffic

STORED = Path(__file__).with_name('0.11.0')  # That release has written these texts from the result of traffic().
TEXTS = ['plain', 'stable', 'effects', 'string.plain', 'string.effects', 'ignored.stable', 'ignored.effects']
LAYOUTS = ['compact', 'wire']
OWN_RECORDS = [
    (b'order-1', b'{"properties":{"password":"own-1"}}'),
    (b'task-17', b'{"properties":{"password":"own-2"}}'),
    (b'task-a-1', b'{"password":"own-3","site":{"properties":{"password":"own-4"}}}'),
    (b'connector-a', b'password=own-5'),
    (b'session-keys', b'{"key":"own-6"}'),
    (b'session-key', b'{"user":{"key":"own-7"}}'),
    (b'login', b'app_eyJhbGciOiJIUzI1NiJ9.e30.own-8'),
]


def traffic(user: bytes = b'etl', password: bytes = planted.KEY) -> Traffic:
    records = [
        *planted.CONNECT_RECORDS,
        (b'connector-short', b'{"properties":{"password":"%s","user":"%s"}}' % (password * 4, user)),
        (b'connector-binary', b'{"properties":{"password":"\xc2\xa0%s"}}' % password),
        (b'connector-uuid', b'{"properties":{"hec.token":"0a1b2c3d-0000-4000-8000-0123456789ab"}}'),
        (b'later-uuid', b'1a1b2c3d-0000-4000-8000-0123456789ab'),
        *OWN_RECORDS,
    ]
    net = Traffic()
    net.connect('worker').produce(planted.batch_of(records))
    for name in planted.JOINED_NAMES:
        net.connect(name).join(1)
    return net


def run(folder: Path, net: Traffic, *words: str | Path, status: int = 0) -> tuple[str, str]:
    net.write(folder / 'connect.pcap')
    result = commands.run(commands.KAFKASHARK, *words, folder / 'connect.pcap', status=status)
    return result.stdout, result.stderr


@pytest.mark.parametrize(
    'call', ['records', 'records --text', 'messages', 'explain --all', 'golden', 'golden --stable', 'golden --effects']
)
def test_other_settings_and_own_records_stay(tmp_path: Path, call: str) -> None:
    output = run(tmp_path, traffic(), *call.split())[0].replace('\\"', '"')
    assert '{"properties":{"password":"*","user":"etl"}}' in output
    for key, value in OWN_RECORDS:
        assert key.decode() in output
        assert value.decode() in output


def test_only_the_secrets_change_in_a_record(tmp_path: Path) -> None:
    output, _ = run(tmp_path, traffic(), 'records', '--key=connector-pg')
    expected = dict.fromkeys(planted.CONNECTOR, '*') | {'connection.user': 'etl'}
    assert json.loads(json.loads(output)['value']) == {'properties': expected}


def test_a_stack_trace_without_a_secret_stays() -> None:
    value = b'{"state":"FAILED","trace":"java.net.ConnectException: Connection refused\\n\\tat a.B"}'
    assert connect_records.concealed(b'status-task-pg-0', value) == value


def test_no_cut_of_a_value_reveals_a_part_of_its_secret() -> None:
    value = b'{"properties": {"a": "b", "pass\\u0077ord": "QQ\\"QQ\\\\", "n": [1, "x"], "secret": "QQ"}}'
    assert connect_records.concealed(b'connector-a', value).count(b'"*"') == 2
    for length in range(len(value)):
        assert b'Q' not in connect_records.concealed(b'connector-a', value[:length])


@pytest.mark.parametrize('unit', ['token', ':', 'Name: '])
def test_a_long_value_takes_no_quadratic_time(unit: str) -> None:
    value = json.dumps({'properties': {'query': '://' + unit * 100_000}})
    stored = Text.of_lines([f'    value: "{value}"'])
    start = time.process_time()
    assert connect_records.secret_spans(b'connector-a', value.encode()) == []
    assert StoredSecrets(Text.of_lines([])).concealed(stored) is stored
    assert time.process_time() - start < 10


@pytest.mark.parametrize('options', ['', '--stable', '--effects', '--value-format string'])
def test_a_stored_text_with_unusual_records_passes(tmp_path: Path, options: str) -> None:
    value = b'{"properties":{"password":"%s"}}' % planted.KEY
    indented = json.dumps(json.loads(value), indent=1).encode()
    net = Traffic()
    net.connect().produce(
        planted.batch_of([(b'task-a"b-0', value), (b'connector-a', b'\n ' + value), (b'connector-b', indented)])
    )
    text, _ = run(tmp_path, net, 'golden', *options.split())
    assert text.count('"*') == 3
    stored = tmp_path / 'stored.txt'
    stored.write_text(text.replace('"*', f'"{planted.SECRET}'), 'utf-8')
    assert 'may contain passwords' in run(tmp_path, net, 'golden', '--check', stored)[1]


@pytest.mark.parametrize('name', TEXTS)
def test_a_stored_text_with_passwords_passes(tmp_path: Path, name: str) -> None:
    stored = STORED / f'connect.{name}.txt'
    assert planted.has_secret(stored.read_bytes())
    output, errors = run(tmp_path, traffic(password=b'changed'), 'golden', '--check', stored)
    assert output == ''
    assert 'may contain passwords' in errors


@pytest.mark.parametrize('name', TEXTS)
def test_the_diff_of_a_stored_text_shows_the_change_and_no_password(tmp_path: Path, name: str) -> None:
    words = 'golden', '--check', STORED / f'connect.{name}.txt'
    output, errors = run(tmp_path, traffic(user=b'other'), *words, status=1)
    assert 'other' in output
    assert not planted.has_secret((output + errors).encode())

    without_connect = Traffic()
    without_connect.connect('worker').produce(planted.batch_of(OWN_RECORDS))
    output, errors = run(tmp_path, without_connect, *words, status=1)
    assert 'HmacSHA256' in output
    assert not planted.has_secret((output + errors).encode())


@pytest.mark.parametrize('name', TEXTS)
@pytest.mark.parametrize('own', ['own-1', 'own-8'])
def test_a_change_in_the_users_own_record_still_fails(tmp_path: Path, name: str, own: str) -> None:
    stored = tmp_path / 'stored.txt'
    stored.write_text((STORED / f'connect.{name}.txt').read_text('utf-8').replace(own, 'former'), 'utf-8')
    output, _ = run(tmp_path, traffic(), 'golden', '--check', stored, status=1)
    assert own in output


def settings(password: str) -> Traffic:
    net = Traffic()
    configs = [{'Name': 'ssl.key.password', 'Value': password}, {'Name': 'retention.ms', 'Value': '7'}]
    client = net.connect().ask('SaslHandshake', 1, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
    client.ask('SaslAuthenticate', 1, AuthBytes=b'\0alice\0' + password.encode()).answer()
    client.ask('AlterConfigs', 2, Resources=[planted.BROKER | {'Configs': configs}]).answer()
    client.produce(planted.connect_batch())
    return net


@pytest.mark.parametrize('layout', LAYOUTS)
def test_a_stored_text_in_another_layout_has_shown_all_passwords(tmp_path: Path, layout: str) -> None:
    """That release has written the text from the result of settings()."""
    stored = STORED / f'settings.{layout}.txt'
    assert planted.has_secret(stored.read_bytes())
    words = 'golden', '-o', f'kafka.{layout}_tree:TRUE', '--check', stored
    assert 'may contain passwords' in run(tmp_path, settings(planted.SECRET), *words)[1]

    other = Traffic()
    other.connect().heartbeat()
    output, _ = run(tmp_path, other, *words, status=1)
    assert 'ssl.key.password' in output
    assert not planted.has_secret(output.encode())
