"""Each reason for which TLS stays encrypted is named by the commands, and its remedy works.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import json
import struct
import subprocess
import threading
from subprocess import DEVNULL, PIPE

import pytest

import tlsrecords
from kafkashark.capture import late_secrets, writing
from kafkashark.tshark import tls_reasons
from kafkatraffic import batch
from late_keys import with_secrets_after
from tls_cbc import connect_cbc
from tlstraffic import TlsTraffic

EXCHANGES = 6
REASSEMBLY = '--', '-o', 'tcp.reassemble_out_of_order:TRUE'
# A phrase that only the messages about this reason have
PHRASES = {
    'no_keys': 'there are no keys',
    'not_logged': 'those of other sessions',
    'unnamed_session': 'does not name the session',
    'wrong_keys': 'do not fit both directions',
    'late_keys': 'came too long after',
    'no_key_fits': 'no key fits',
    'needs_hellos': 'which TLS 1.2 needs',
    'search_limit': 'has reached its limit',
    'late_segments': 'in order',
    'lost_segments': 'needs all of them',
    'broken_records': 'cut off or damaged',
    'lost_key': 'after a gap in the capture',
    'no_request': 'no Kafka request was found',
    'other_port': "only on brokers' ports",
}


def produce(client, size=3000):
    """Make exchanges whose requests have several segments."""
    for _ in range(EXCHANGES):
        client.produce(batch(1, 0, size))
    return client


def named_reasons(text):
    return {reason for reason, phrase in PHRASES.items() if phrase in text}


def with_keys(net, folder):
    capture, keys = net.save(folder)
    return [capture, '--keys', keys]


def swap_segments(net, first):
    net.frames[first], net.frames[first + 1] = net.frames[first + 1], net.frames[first]


def no_keys(net, folder):
    produce(net.connect_tls())
    return [net.save(folder)[0]]


def not_logged(net, folder):
    net.log_other_sessions(2)
    produce(net.connect_tls(logged=False))
    return with_keys(net, folder)


def unnamed_session(net, folder):
    master = produce(connect_cbc(net)).session.secrets.by_label['CLIENT_RANDOM']
    arguments = with_keys(net, folder)
    arguments[-1].write_text(f'RSA Session-ID:{"ab" * 32} Master-Key:{master.hex()}\n')
    return arguments


def wrong_keys(net, folder):
    client = produce(net.connect_tls())
    client.session.secrets.by_label['SERVER_TRAFFIC_SECRET_0'] = bytes(48)
    return with_keys(net, folder)


def no_key_fits(net, folder):
    net.log_other_sessions(2)
    produce(net.connect_tls(late=True, logged=False))
    return with_keys(net, folder)


def needs_hellos(net, folder):
    produce(net.connect_tls(tlsrecords.TLS12_AES128, late=True))
    return with_keys(net, folder)


def search_limit(net, folder):
    produce(net.connect_tls(late=True))
    net.log_other_sessions(500)  # The newest sessions are tried first.
    return [*with_keys(net, folder), '--', '-o', 'kafka.tls_key_trials:100']


def late_segments(net, folder):
    client = connect_cbc(net).metadata()
    first = len(net.frames)
    produce(client)
    swap_segments(net, first)
    return with_keys(net, folder)


def lost_segments(net, folder):
    client = connect_cbc(net).metadata()
    first = len(net.frames)
    produce(client)
    swap_segments(net, first)
    del net.frames[first + 5]
    return with_keys(net, folder)


def broken_records(net, folder):
    client = net.connect_tls().metadata()
    first = len(net.frames)
    produce(client)
    frame = net.frames[first + 1]
    net.frames[first + 1] = frame[:-1] + bytes([frame[-1] ^ 1])
    return with_keys(net, folder)


def lost_key(net, folder):
    """With ChaCha20, a gap may have only one KeyUpdate."""
    client = net.connect_tls(tlsrecords.TLS13_CHACHA20).metadata()
    first = len(net.frames)
    client.key_update(True).key_update(True)
    del net.frames[first:]
    produce(client)
    return with_keys(net, folder)


def no_request(net, folder):
    """The capture has only the middle of long messages."""
    client = net.connect_tls(late=True).skip(records=50)
    for _ in range(EXCHANGES):
        client.stream(True, b'\xff' * 200)
        client.stream(False, b'\xfe' * 200)
    return with_keys(net, folder)


def other_port(net, folder):
    produce(net.connect_tls(late=True, port=7001))
    return with_keys(net, folder)


# The diagnosis does not examine other ports, and only a pipe has keys that come too late.
DIAGNOSED = [
    no_keys,
    not_logged,
    unnamed_session,
    wrong_keys,
    no_key_fits,
    needs_hellos,
    search_limit,
    late_segments,
    lost_segments,
    broken_records,
    lost_key,
    no_request,
]


def findings_on_tls(output):
    findings = map(json.loads, output.splitlines())
    return [one for one in findings if one['cause'] in ('tls_not_decrypted', 'late_segments')]


def count_records(kafkashark, *arguments, **options):
    output, errors = kafkashark('records', *arguments, **options)
    assert errors == ''
    return len(output.splitlines())


def test_every_reason_has_a_phrase_of_its_own():
    for reason in tls_reasons.Reason:
        words = tls_reasons.explanation(reason)
        assert named_reasons(f'{words["fact"]} {words["remedy"]}') == {reason.value}
    assert PHRASES.keys() == {reason.value for reason in tls_reasons.Reason}


@pytest.mark.parametrize('build', [*DIAGNOSED, other_port])
def test_a_warning_names_the_reason(kafkashark, tmp_path, build):
    errors = kafkashark('list', *build(TlsTraffic(), tmp_path), status=None)[1]
    assert named_reasons(errors) == {build.__name__}


@pytest.mark.parametrize('build', DIAGNOSED)
def test_a_finding_names_the_reason_in_place_of_the_warning(kafkashark, tmp_path, build):
    output, errors = kafkashark('diagnose', '--json', *build(TlsTraffic(), tmp_path))
    [finding] = findings_on_tls(output)
    assert named_reasons(finding['evidence'] + finding['advice']) == {build.__name__}
    assert (finding['cause'] == 'late_segments') == (build is late_segments)
    assert errors == ''


@pytest.mark.parametrize('command', ['records', 'messages', 'clients', 'story', 'golden'])
def test_each_of_several_reasons_gets_one_warning(kafkashark, tmp_path, command):
    net = TlsTraffic()
    produce(net.connect_tls())
    produce(net.connect_tls(logged=False))
    produce(net.connect_tls(logged=False))
    produce(net.connect_tls(late=True, logged=False))
    errors = kafkashark(command, *with_keys(net, tmp_path), status=None)[1]
    warnings = [line for line in errors.splitlines() if named_reasons(line)]
    assert list(map(named_reasons, warnings)) == [{'not_logged'}, {'no_key_fits'}]
    assert '2 TLS connections to port 9093' in warnings[0]
    assert 'Turn key logging on beforehand' in warnings[0]
    assert 'only after the client has reconnected' in warnings[1]


def test_one_finding_counts_the_connections_of_each_reason(kafkashark, tmp_path):
    net = TlsTraffic()
    net.log_other_sessions(1)
    for is_late in False, False, True:
        produce(net.connect_tls(late=is_late, logged=False))
    [finding] = findings_on_tls(kafkashark('diagnose', '--json', *with_keys(net, tmp_path))[0])
    assert 'On 2 of them, the keys are those of other sessions. On 1 of them, the handshake' in finding['evidence']
    assert finding['advice'].count('Turn key logging on beforehand') == 1


@pytest.mark.parametrize(('trials', 'severity'), [(100, 'warning'), (15_000_000, 'note')])
def test_the_search_limit_is_a_warning_even_if_little_stays_encrypted(kafkashark, tmp_path, trials, severity):
    net = TlsTraffic()
    net.log_other_sessions(500)
    produce(net.connect_tls(), size=50_000)
    produce(net.connect_tls(late=True, logged=False))
    arguments = *with_keys(net, tmp_path), '--', '-o', f'kafka.tls_key_trials:{trials}'
    [finding] = findings_on_tls(kafkashark('diagnose', '--json', *arguments)[0])
    assert finding['severity'] == severity


def test_both_remedies_for_the_search_limit_work(kafkashark, tmp_path):
    net = TlsTraffic()
    arguments = search_limit(net, tmp_path)
    assert count_records(kafkashark, *arguments[:-1], 'kafka.tls_key_trials:100000') == EXCHANGES
    arguments[2].write_text(net.logged[0].key_log())
    assert count_records(kafkashark, *arguments) == EXCHANGES


def test_the_remedy_for_another_port_works(kafkashark, tmp_path):
    arguments = other_port(TlsTraffic(), tmp_path)
    assert 'add --port 7001' in kafkashark('records', *arguments, status=1)[1]
    assert count_records(kafkashark, *arguments, '--port', '7001') == EXCHANGES


def test_the_remedy_for_late_segments_works(kafkashark, tmp_path):
    arguments = late_segments(TlsTraffic(), tmp_path)
    assert ' '.join(REASSEMBLY) in kafkashark('records', *arguments, status=None)[1]
    assert count_records(kafkashark, *arguments, *REASSEMBLY) == EXCHANGES


@pytest.mark.parametrize('command', ['list', 'diagnose'])
def test_reassembly_is_not_advised_where_it_would_stall(kafkashark, tmp_path, command):
    output, errors = kafkashark(command, *lost_segments(TlsTraffic(), tmp_path))
    assert 'reassemble' not in output + errors


def test_cbc_survives_a_repeated_segment(kafkashark, tmp_path):
    net = TlsTraffic()
    client = connect_cbc(net).metadata()
    first = len(net.frames)
    produce(client)
    net.frames.insert(first + 3, net.frames[first])
    output, errors = kafkashark('clients', '--json', net.save_with_secrets(tmp_path))
    assert (json.loads(output)['records'], errors) == (EXCHANGES, '')


@pytest.mark.parametrize('is_logged', [True, False])
def test_a_closing_alert_that_is_decrypted_is_not_called_encrypted(kafkashark, tmp_path, is_logged):
    net = TlsTraffic()
    produce(net.connect_tls())
    net.connect_tls(client_id='leaver', late=True, logged=is_logged).close_notify().close()
    output = kafkashark('diagnose', '--json', *with_keys(net, tmp_path))[0]
    assert bool(findings_on_tls(output)) == (not is_logged)


def test_golden_refuses_effects_that_a_damaged_record_may_hide(kafkashark, tmp_path):
    errors = kafkashark('golden', '--effects', *broken_records(TlsTraffic(), tmp_path), status=2)[1]
    assert 'because of encryption' in errors


def add_filler(net):
    """Add more plaintext than is searched for secrets at each end of a file."""
    client = net.connect('filler')
    client.ask('JoinGroup', 2, GroupId='g', Protocols=[{'Metadata': bytes(late_secrets.SAMPLE_SIZE * 3 // 2)}]).answer()


@pytest.mark.parametrize('form', ['plain', 'compressed', 'large', 'large key log'])
def test_keys_at_the_end_of_a_file_are_used(kafkashark, tmp_path, form):
    net = TlsTraffic()
    produce(net.connect_tls()).close()
    if form.startswith('large'):
        add_filler(net)
    if form == 'large key log':
        net.log_other_sessions(3000)
    content = with_secrets_after(net, len(net.frames))
    path = tmp_path / 'late.pcapng'
    path.write_bytes(gzip.compress(content) if form == 'compressed' else content)
    assert count_records(kafkashark, path) == EXCHANGES
    assert kafkashark('golden', path)[0].count('Produce') >= EXCHANGES


def test_keys_at_the_end_of_the_last_file_decrypt_the_first(kafkashark, tmp_path):
    net = TlsTraffic()
    produce(net.connect_tls()).close()
    net.write(tmp_path / 'a.pcap')
    net.frames.clear()
    net.pause(1000)
    net.connect('other').heartbeat()
    (tmp_path / 'b.pcapng').write_bytes(with_secrets_after(net, len(net.frames)))
    assert count_records(kafkashark, tmp_path / 'a.pcap', tmp_path / 'b.pcapng') == EXCHANGES


def test_keys_in_the_middle_of_a_large_file_are_named(kafkashark, tmp_path):
    net = TlsTraffic()
    produce(net.connect_tls()).close()
    add_filler(net)
    middle = len(net.frames)
    add_filler(net)
    (tmp_path / 'FILE').write_bytes(with_secrets_after(net, middle))
    errors = kafkashark('records', tmp_path / 'FILE', status=1)[1]
    assert 'has TLS keys in its middle' in errors
    command = errors[errors.index('grep ') : errors.index(', and add --keys')]
    subprocess.run(['sh', '-c', command], cwd=tmp_path, check=True)
    assert count_records(kafkashark, tmp_path / 'FILE', '--keys', tmp_path / 'keys') == EXCHANGES


def test_a_packet_with_the_sign_of_secrets_changes_nothing(tmp_path):
    packet = writing.packet_block(0, 1, 4, struct.pack('<I', late_secrets.TLS_KEY_LOG))
    path = tmp_path / 'sign.pcapng'
    path.write_bytes(writing.section_block() + writing.interface_block(1) + packet + packet[:-3])
    assert late_secrets.find(lambda: path.open('rb')) == []


def test_keys_that_come_too_late_in_a_pipe_are_named(kafkashark, tmp_path):
    net = TlsTraffic()
    client = produce(net.connect_tls())
    net.pause(60_000)
    produce(client)
    before_keys = len(net.frames)
    produce(client)
    content = with_secrets_after(net, before_keys)
    output, errors = kafkashark('records', '-', stdin=content)
    assert 'late_keys' in named_reasons(errors)
    assert EXCHANGES <= len(output.splitlines()) < 3 * EXCHANGES
    [finding] = findings_on_tls(kafkashark('diagnose', '--json', '-', stdin=content)[0])
    assert named_reasons(finding['evidence']) == {'late_keys'}
    (tmp_path / 'saved.pcapng').write_bytes(content)
    assert count_records(kafkashark, tmp_path / 'saved.pcapng') == 3 * EXCHANGES


def test_a_live_warning_for_each_reason_precedes_the_end_of_the_pipe(kafkashark, tmp_path):
    net = TlsTraffic()
    produce(net.connect_tls())
    produce(net.connect_tls(logged=False))
    produce(net.connect_tls(late=True, logged=False))
    capture, keys = net.save(tmp_path)
    command = [*kafkashark.program, 'list', '-', '--keys', keys]
    with subprocess.Popen(command, stdin=PIPE, stdout=DEVNULL, stderr=PIPE, env=kafkashark.environment) as process:
        deadline = threading.Timer(60, process.kill)
        deadline.start()
        process.stdin.write(capture.read_bytes())
        process.stdin.flush()
        early = process.stderr.readline() + process.stderr.readline()
        rest = process.communicate()[1]
        deadline.cancel()
    assert named_reasons(early.decode()) == {'not_logged', 'no_key_fits'}
    assert rest == b''


def test_golden_refuses_effects_beside_a_connection_that_is_older_than_the_key_log(kafkashark, tmp_path):
    net = TlsTraffic()
    produce(net.connect_tls())
    produce(net.connect_tls(late=True, logged=False))
    errors = kafkashark('golden', '--effects', *with_keys(net, tmp_path), status=2)[1]
    assert '9093 could not be read because of encryption' in errors
    assert named_reasons(errors) == {'no_key_fits'}
