"""Severity and the verdict follow from what became of a client's attempts, with or without a known cause.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick, sampled

import csv
import json
import pathlib

import pytest

import kafkatest
import replaying
from client_steps import run, writing
from kafkatraffic import ACK, RST, SYN, Traffic, batch
from scenarios import scenario

FOLDER = pathlib.Path(kafkatest.ROOT, 'pcaps', 'incidents')
INCIDENTS = list(csv.DictReader((FOLDER / 'truth.tsv').read_text(encoding='utf-8').splitlines(), delimiter='\t'))
WITHOUT_CAUSES = '-okafka.find_causes:FALSE'

# With these causes, a client fails or stalls. The others waste resources, or concern the capture.
HARMFUL = {
    'access_denied', 'advertised_unreachable', 'connection_failed', 'idle_dropped', 'message_too_large',
    'offset_reset', 'plaintext_on_tls', 'removed_version', 'request_too_large', 'sasl_missing', 'sasl_on_plaintext',
    'sasl_wrong_mechanism', 'slow_reader', 'stuck_offset', 'tls_on_plaintext', 'untrusted_certificate',
}  # fmt: skip

ONE_ATTEMPT = '10-', '43-'  # the client's only connection is closed, and it may have gone on elsewhere
LONG_STALLS = '117-', '118-'  # healthy, but each looks like a hang while it lasts

NOT_LEADER, STORAGE_ERROR, INVALID_RECORD = 6, 56, 87


def alarms(findings):
    return [finding for finding in findings if finding['severity'] != 'note']


def written(net, folder):
    net.write(folder / 'traffic.pcap', 262144)
    return folder / 'traffic.pcap'


def fail_for(net, client, seconds, error=STORAGE_ERROR):
    for _ in range(seconds):
        client.produce(batch(), error=error)
        net.pause(1000)


@pytest.mark.parametrize(
    'incident', [one for one in INCIDENTS if one['cause'] in {'none', *HARMFUL}], ids=lambda one: one['file']
)
def test_harm_is_noticed_without_any_analyzer_of_causes(incident):
    options = incident['options'].replace(' ', '').split()
    found = replaying.findings(FOLDER / incident['file'], WITHOUT_CAUSES, *options)
    causes = {finding['cause'] for finding in alarms(found)}
    if incident['cause'] == 'none':
        assert not causes
    elif incident['file'].startswith(ONE_ATTEMPT):
        assert 'No known problem found' not in replaying.page(FOLDER / incident['file'], WITHOUT_CAUSES, *options)
    else:
        assert causes == {'no_progress'}


@scenario('app (10.0.0.1) could not write to orders for 20 s', 'no response when the capture ends')
def no_progress(net, faulty):
    client = net.connect().produce(batch())
    client.stream(True, client.produce_bytes(batch()))
    client.control(False)
    if not faulty:
        client.answer()
    other = net.connect('other')
    for _ in range(20):
        net.pause(1000)
        other.produce(batch())


@pytest.mark.parametrize(
    ('seconds', 'recovers', 'severity', 'outcome'),
    [(3, True, 'note', 'recovered'), (15, True, 'warning', 'recovered'), (15, False, 'error', 'failed')],
)
def test_one_error_code_has_the_severity_of_its_outcome(tmp_path, seconds, recovers, severity, outcome):
    net = Traffic()
    fail_for(net, net.connect(), seconds)
    if recovers:  # at another broker
        net.connect(broker='10.0.0.3').produce(batch())
    [finding] = [one for one in replaying.findings(written(net, tmp_path)) if one['cause'] == 'retriable_error']
    assert finding['severity'] == severity
    assert (finding['activity'], finding['outcome']) == ('write', outcome)
    assert round(finding['harm_ms'] / 1000) == (seconds if recovers else seconds - 1)
    assert finding['end_time'] > finding['time']


@pytest.mark.parametrize(
    ('recovers', 'severity', 'outcome'), [(True, 'warning', 'recovered'), (False, 'error', 'failed')]
)
def test_a_follower_recovers_like_a_consumer(tmp_path, recovers, severity, outcome):
    net = Traffic()
    follower = net.connect('broker-2-fetcher-0')
    for error in [STORAGE_ERROR] * 15 + [0] * recovers:
        follower.fetch(0, request={'ReplicaId': 2}, ErrorCode=error)
        net.pause(1000)
    [finding] = alarms(replaying.findings(written(net, tmp_path)))
    assert (finding['activity'], finding['severity'], finding['outcome']) == ('replicate', severity, outcome)


@pytest.mark.parametrize(('recovers', 'severity'), [(True, 'warning'), (False, 'error')])
def test_a_stale_leader_is_an_error_only_while_it_lasts(tmp_path, recovers, severity):
    net = Traffic()
    fail_for(net, net.connect(), 15, NOT_LEADER)
    if recovers:
        net.connect(broker='10.0.0.3').produce(batch())
    finding = replaying.findings(written(net, tmp_path))[0]
    assert (finding['cause'], finding['severity']) == ('stale_leader', severity)


def test_success_in_another_partition_is_no_recovery(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(15):
        client.produce(batch(), error=STORAGE_ERROR).produce(batch(), partition=1)
        net.pause(1000)
    assert replaying.findings(written(net, tmp_path))[0]['severity'] == 'error'


def test_rejected_records_are_an_error_although_later_ones_are_written(tmp_path):
    net = Traffic()
    net.connect().produce(batch(), error=INVALID_RECORD).produce(batch())
    finding = replaying.findings(written(net, tmp_path))[0]
    assert finding['severity'] == 'error'
    assert finding['harm'].endswith('these records were rejected')


def test_a_cause_does_not_explain_harm_at_another_time(tmp_path):
    net = Traffic()
    client = net.connect()
    fail_for(net, client, 8, NOT_LEADER)
    client.produce(batch())
    net.pause(600000)
    client.stream(True, client.produce_bytes(batch()))
    client.control(False)
    net.pause(20000)
    client.control(True)
    found = {finding['cause']: finding for finding in replaying.findings(written(net, tmp_path))}
    assert 'stale_leader' in found
    assert 'symptom_of' not in found['no_progress']


def test_the_gravest_error_explains_an_episode(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(2):  # two instances fence each other
        client.ask('EndTxn', 2, TransactionalId='t').answer(ErrorCode=90)
        client.ask('InitProducerId', 1, TransactionalId='t').answer(ErrorCode=51)
        client.ask('InitProducerId', 1, TransactionalId='t').answer().ask('EndTxn', 2, TransactionalId='t').answer()
    assert [finding['cause'] for finding in alarms(replaying.findings(written(net, tmp_path)))] == ['fenced']


def test_a_throttle_is_harm_and_makes_no_queued_request_slow(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(3):
        client.stream(True, client.produce_bytes(batch()))
    for throttle in 6000, 5000, 0:
        client.answer(ThrottleTimeMs=throttle)
        net.pause(throttle)
    [finding] = replaying.findings(written(net, tmp_path))
    assert (finding['cause'], finding['harm_ms']) == ('throttled', 6000)


@pytest.mark.parametrize('arrives', [False, True])
def test_a_response_with_a_hole_is_harm_if_the_receiver_lacks_it(tmp_path, arrives):
    net = Traffic()
    client = net.connect().fetch(0).ask('Fetch', 11)
    start = client.next[False]
    response = client.response_bytes(Responses=[{'Partitions': [{'Records': batch(size=3000)}]}])
    client.send(False, response[:2000])
    net.frames.pop()
    client.send(False, response[2000:])
    net.pause(20000)
    if not arrives:
        client.next[False] = start
    client.control(True)
    found = replaying.findings(written(net, tmp_path), WITHOUT_CAUSES)
    assert ('no_progress' in [finding['cause'] for finding in found]) != arrives


@pytest.mark.parametrize('fetches', [False, True])
def test_a_member_that_never_fetches_its_partition(tmp_path, fetches):
    net = Traffic()
    net.connect('old').join(1).fetch(0)
    new = net.connect('new').join(2)
    for _ in range(8):
        net.pause(3000)
        (new.fetch(0) if fetches else new).heartbeat(2)
    found = alarms(replaying.findings(written(net, tmp_path)))
    assert [(one['cause'], one['client_id']) for one in found] == ([] if fetches else [('no_progress', 'new')])


def held_by_a_transaction(folder):
    net = Traffic()
    client = net.connect()
    for i in range(25):
        client.fetch(4, request={'IsolationLevel': 1}, HighWatermark=9 + i, LastStableOffset=4)
        net.pause(1000)
    return written(net, folder)


def test_the_verdict_has_the_wait_for_a_transaction(tmp_path):
    page = replaying.page(held_by_a_transaction(tmp_path))
    assert 'could not read orders for 24 s' in page.split('What could not be seen:')[1]
    assert 'Active:' not in page


@pytest.mark.xfail(strict=True, reason='within a minute, a dead producer looks like one that commits at checkpoints')
def test_a_dead_producer_is_noticed_at_the_consumer_within_a_minute(tmp_path):
    assert alarms(replaying.findings(held_by_a_transaction(tmp_path)))


def test_the_verdict_counts_who_was_harmed(tmp_path):
    net = Traffic()
    for name in 'abc':
        net.connect(name).produce(batch()).close()
    fail_for(net, net.connect('d'), 24)
    page = ' '.join(replaying.page(written(net, tmp_path)).split())
    overview = page.split('Kafka diagnosis:')[0]
    assert 'From 22:13:20 UTC: d (10.0.0.1) could not write to orders for 23 s, and had not recovered' in overview
    assert overview.endswith('when the capture ended. ')  # the others wrote only once
    assert page.count('could not write') == 1


def test_the_verdict_does_not_count_refused_syns_as_another_client(tmp_path):
    net = Traffic()
    net.connect().metadata([('10.0.0.9', 9092)])
    for _ in range(15):
        net.refuse('10.0.0.9')
        net.pause(1000)
    page = replaying.page(written(net, tmp_path))
    assert 'could not connect to 10.0.0.9:9092' in ' '.join(page.split())
    assert 'Also:' not in page and 'Active:' not in page


def test_the_verdict_does_not_clear_a_client_that_has_an_alarm(tmp_path):
    net = Traffic()
    current, behind = net.connect('current'), net.connect('behind')
    for second in range(40):
        current.produce(batch(), partition=1)
        behind.fetch(second, HighWatermark=1000 * (second + 1), Records=batch(offset=second))
        net.pause(1000)
    page = replaying.page(written(net, tmp_path))
    assert '(growing_lag)' in page
    assert 'Active:  1 producer (current).' in page
    ignoring = net.run(tmp_path, '-qzkafka,diagnosis', '-zkafka,select,ignore=growing_lag')
    assert '(growing_lag)' not in ignoring
    assert 'Active:  1 producer (current).' in ignoring


def test_the_verdict_does_not_clear_the_members_of_a_group_that_has_an_alarm(tmp_path):
    net = Traffic()
    client = net.connect()
    for generation in range(1, 10):
        client.join(generation, 'ab'[: 1 + generation % 2])
    page = replaying.page(written(net, tmp_path))
    assert '(rebalance_storm)' in page
    assert 'Active:' not in page


def test_no_problem_needs_progress(tmp_path):
    net = Traffic()
    client = net.connect().metadata()
    assert replaying.page(written(net, tmp_path)).startswith('No verdict')
    client.produce(batch())
    assert replaying.page(written(net, tmp_path)).startswith('No known problem found.\n')


def test_the_verdict_does_not_vouch_for_writes_without_responses(tmp_path):
    net = Traffic()
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    net.connect().ask('Produce', 7, Acks=0, TopicData=data)
    page = replaying.page(written(net, tmp_path))
    assert 'No response confirms what 1 producer (app) wrote with acks=0.' in page
    assert 'Active:' not in page


def test_one_outage_is_one_entry(tmp_path):
    net = Traffic()
    clients = [net.connect(f'app-{i}') for i in range(40)]
    for _ in range(15):
        for client in clients:
            client.produce(batch(), error=STORAGE_ERROR)
        net.pause(1000)
    page = replaying.page(written(net, tmp_path))
    assert '1 error, 0 warnings, 0 notes' in page.splitlines()
    assert 'Clients:   app-0 (10.0.0.1), app-1 (10.0.0.1), app-2 (10.0.0.1) and 37 more' in page
    assert len(replaying.findings(tmp_path / 'traffic.pcap')) == 40


def test_outcomes_list_the_verdict_and_each_episode(tmp_path):
    net = Traffic()
    client = net.connect()
    fail_for(net, client, 3)
    run(net, 8, writing(client))
    text = replaying.run('--only-pass', '-zkafka,outcomes', written(net, tmp_path))
    headline, verdict, episode, _peer = map(json.loads, text.splitlines())
    assert headline['text'] == 'No known problem found.'
    assert verdict['text'] == 'Active: 1 producer (app).'
    assert (episode['error'], episode['topic'], episode['outcome']) == ('KAFKA_STORAGE_ERROR', 'orders', 'recovered')


@pytest.mark.parametrize(
    ('key_log', 'phrase'),
    [(None, ''), ('missing.keys', 'does not exist'), ('other.keys', 'those of other sessions')],
)
def test_encrypted_traffic_is_a_warning_that_says_why(tmp_path, key_log, phrase):
    (tmp_path / 'other.keys').write_text(f'CLIENT_RANDOM {"ab" * 32} {"cd" * 48}\n', encoding='ascii')
    options = [f'-otls.keylog_file:{tmp_path / key_log}'] if key_log else []
    [incident] = [one for one in INCIDENTS if one['file'].startswith('55-')]
    text = kafkatest.tshark(
        '-r', str(FOLDER / incident['file']), *incident['options'].split(), *options, '-qzkafka,findings'
    )
    first = json.loads(text.splitlines()[0])
    assert (first['cause'], first['severity']) == ('tls_not_decrypted', 'warning')
    assert phrase in first['evidence'] if key_log else 'key log' not in first['evidence']


def test_findings_name_the_user_and_quote_the_broker(tmp_path):
    net = Traffic()
    client = net.connect().ask('SaslHandshake', 1, Mechanism='PLAIN').answer()
    client.ask('SaslAuthenticate', 1, AuthBytes=b'\0mallory\0hunter2').answer(
        ErrorCode=58, ErrorMessage='Invalid login'
    )
    finding = replaying.findings(written(net, tmp_path))[0]
    assert 'the user mallory' in finding['evidence']
    assert '"Invalid login"' in finding['evidence']
    assert 'hunter2' not in json.dumps(finding)


def test_findings_name_the_transactional_id(tmp_path):
    net = Traffic()
    net.connect().ask('EndTxn', 2, TransactionalId='payments-7').answer(ErrorCode=90)
    finding = replaying.findings(written(net, tmp_path))[0]
    assert (finding['cause'], finding['severity']) == ('fenced', 'error')
    assert 'transactional ID payments-7' in finding['evidence']


def test_findings_name_the_static_member(tmp_path):
    net = Traffic()
    net.connect().ask('Heartbeat', 3, GroupId='billing', MemberId='m', GroupInstanceId='pod-0').answer(ErrorCode=82)
    finding = replaying.findings(written(net, tmp_path))[0]
    assert finding['cause'] == 'fenced'
    assert 'for the group.instance.id pod-0.' in finding['evidence']


def test_harm_counts_the_rejected_records_of_all_partitions(tmp_path):
    net = Traffic()
    client = net.connect()
    for partition in (0, 0, 0, 1, 1):
        client.produce(batch(), partition, INVALID_RECORD).produce(batch(), partition)
    finding = replaying.findings(written(net, tmp_path))[0]
    assert finding['count'] == 5
    assert '(in all, at least 5 records)' in finding['harm']


def test_a_message_about_configs_is_not_quoted(tmp_path):
    net = Traffic()
    net.connect().ask('AlterConfigs', 1).answer(Responses=[{'ErrorCode': 40, 'ErrorMessage': 'Invalid value hunter2'}])
    finding = replaying.findings(written(net, tmp_path))[0]
    assert finding['summary'].startswith('INVALID_CONFIG')
    assert 'hunter2' not in json.dumps(finding)


def outage_and_recovery(folder):
    net = Traffic()
    client = net.connect().produce(batch())
    fail_for(net, client, 30)
    for _ in range(20):
        client.produce(batch())
        net.pause(1000)
    return written(net, folder)


def test_follow_prints_a_finding_when_it_begins_and_when_it_ends(tmp_path):
    text = replaying.run('--only-pass', '-zkafka,follow,json', outage_and_recovery(tmp_path))
    began, ended = map(json.loads, text.splitlines())
    assert (began['event'], began['cause'], ended['event']) == ('began', 'retriable_error', 'ended')
    assert 10000 <= began['harm_ms'] < 14000
    assert (round(ended['harm_ms'] / 1000), ended['outcome']) == (30, 'recovered')


@pytest.mark.parametrize('incident', INCIDENTS[::4], ids=lambda one: one['file'])
def test_follow_does_not_change_the_result(incident):
    path, options = FOLDER / incident['file'], incident['options'].replace(' ', '').split()
    lines = replaying.findings(path, *options, '-zkafka,follow,json')
    final = [line for line in lines if 'event' not in line]
    assert final == replaying.findings(path, *options)
    announced = {line['cause'] for line in lines if line.get('event') == 'began'}
    assert {finding['cause'] for finding in alarms(final) if 'symptom_of' not in finding} <= announced
    is_slow = incident['file'].startswith(LONG_STALLS)
    assert incident['cause'] != 'none' or announced <= ({'growing_lag'} if is_slow else set())
    assert not is_slow or lines[-len(final) - 1]['event'] == 'ended'


@pytest.mark.parametrize(('next_sequence', 'attempts'), [(0, 1), (64000, 2)])
def test_a_refused_syn_that_repeats_is_one_attempt(tmp_path, next_sequence, attempts):
    net = Traffic()
    client = net.connect(None, late=True)
    for step in (0, next_sequence):
        client.next[True] += step
        client.control(True, SYN)
        client.control(False, RST | ACK)
        net.pause(2000)
    [finding] = [one for one in replaying.findings(written(net, tmp_path)) if one['cause'] == 'connection_failed']
    assert finding['count'] == attempts
