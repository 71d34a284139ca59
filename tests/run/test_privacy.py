"""Only Kafka gets into the capture, the command says what that reveals, and nothing is left behind.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import subprocess

import pytest

import mock_broker
from waiting import running, wait_until


def speak_http(connection):
    connection.recv(9999)
    connection.sendall(b'HTTP/1.0 200 OK\r\n\r\nprivate-page')


@pytest.mark.parametrize('is_named', [False, True])
def test_other_protocols_and_their_keys_are_left_out(run, pem, tls12, is_named):
    context = mock_broker.tls_context(pem, key_log=run.folder / 'https.keys')
    with mock_broker.listening(speak_http) as http, mock_broker.listening(speak_http, context) as https:
        code = f"""login = b'\\0\\0\\0\\x1b\\0\\3\\0\\0user\\0private-user\\0\\0'  # PostgreSQL's resembles Metadata v0
page = b'GET /private-token HTTP/1.0\\r\\n\\r\\n'
for s, data in (dial({http}), page), (dial({http}), login), (dial({https}, {pem!r}), page): s.sendall(data); s.recv(999)
Producer(dial({tls12}, {pem!r})).produce('a')"""
        options = ['--port', f'{http},{https}'] if is_named else []
        done = run([*run.python(code), 'private-argument'], *options)
    assert run.keys() == ['a']
    assert 'left out 3 connections' in done.stderr and 'holds TLS keys' in done.stderr and 'SASL' not in done.stderr
    content = run.capture.read_bytes()
    secrets = re.findall(r'[0-9a-f]{64,}', (run.folder / 'https.keys').read_text())
    assert b'private-' not in content
    assert secrets and not any(one.encode() in content.lower() or bytes.fromhex(one) in content for one in secrets)


def test_other_ends_at_an_embedded_broker_are_no_loss(run):
    code = """import mock_broker
with mock_broker.listening() as port:
    for host in '127.0.0.1', '::ffff:127.0.0.1': Producer(dial(port, host=host)).produce('a')"""
    assert 'left out' not in run(code).stderr
    assert run.keys() == ['a', 'a']


def test_connections_of_unrecorded_clients_are_left_out(run):
    code = """import mock_broker, subprocess
with mock_broker.listening() as port:
    Producer(dial(port)).produce('a')
    other = f'from small_client import *; Producer(dial({port})).produce("b")'
    subprocess.run([sys.executable, '-c', other], env=os.environ | {'LD_PRELOAD': ''}, check=True)"""
    assert 'left out 1 connection that the program has accepted' in run(code).stderr
    assert run.keys() == ['a']


def test_users_key_log_is_kept_and_read(run, tls, pem):
    code = f"""context = ssl.create_default_context(cafile={pem!r}); context.verify_flags = 0
Producer(context.wrap_socket(dial({tls}), server_hostname='127.0.0.1')).produce('a')"""
    run(code, variables={'SSLKEYLOGFILE': 'own.keys'})
    assert 'CLIENT_TRAFFIC_SECRET_0' in (run.folder / 'own.keys').read_text()
    assert run.keys() == ['a']


def test_capture_is_private_and_replaces_the_old_one(run, plain):
    assert 'holds' not in run(f'Producer(dial({plain})).produce("old")').stderr
    run.capture.chmod(0o644)
    errors = run(['sh', '-c', 'stat -c %a "$TMPDIR"/kafkashark-run-* >&2']).stderr
    assert errors.startswith('700\n') and re.search('no Kafka traffic.*no obstacle.*\n +sudo tcpdump', errors)
    assert run.capture.stat().st_mode & 0o777 == 0o600 and run.fields('frame', 'frame.number') == []
    assert sorted(run.folder.rglob('*')) == [run.capture, run.temporary]


def test_folder_of_a_killed_run_is_removed_but_not_that_of_a_live_one(run, plain):
    command = run.command(f'Producer(dial({plain})).produce("a"); print(flush=True); input()')
    options = {'cwd': run.folder, 'env': run.environment, 'stdin': subprocess.PIPE, 'stdout': subprocess.PIPE}
    with running(command, **options) as process:
        process.stdout.readline()
        run(['true'])
        (events,) = run.temporary.glob('*/events')
        assert events.stat().st_size > 0
        process.kill()
        process.stdout.read()
    wait_until(lambda: run(['true']) and not any(run.temporary.iterdir()), 'the removal')
