"""kafkashark list: a line for each exchange, its errors, and the slowest ones.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
import planted
from kafkashark import Exchange
from kafkashark.base.terminal import columns_of
from kafkatraffic import ACK, FIN, Traffic, batch
from terminals import on_terminal
from waiting import running, wait_until

PCAPS = Path(kafkatest.ROOT, 'pcaps')
DEMO = PCAPS / 'demo.pcap'
TOO_LARGE = 'The record has 2000000 bytes, which is more than the largest size that the topic pears accepts.'


@pytest.fixture
def saved(tmp_path):
    def save(net):
        net.write(tmp_path / 'traffic.pcap')
        return tmp_path / 'traffic.pcap'

    return save


@pytest.fixture
def listed(kafkashark):
    return lambda *words: [json.loads(line) for line in kafkashark('list', '--json', *words)[0].splitlines()]


def errors_in(rows):
    return [tuple(error.values()) for row in rows for error in row['errors']]


def failures():
    net = Traffic()
    client = net.connect('shop')
    results = {
        'apples': [{'Index': 0}, {'Index': 1, 'ErrorCode': 6, 'ErrorMessage': None}],
        'pears': [{'Index': 2, 'ErrorCode': 10, 'RecordErrors': [{'BatchIndex': 0}], 'ErrorMessage': TOO_LARGE}],
        'plums': [{'Index': 0}],
    }
    data = [
        {'Name': name, 'PartitionData': [{'Index': one['Index'], 'Records': batch()} for one in of]}
        for name, of in results.items()
    ]
    client.ask('Produce', 8, Acks=-1, TopicData=data)
    client.answer(Responses=[{'Name': name, 'PartitionResponses': of} for name, of in results.items()])
    client.ask('OffsetFetch', 5, GroupId='billing', Topics=[{'Name': 'apples', 'PartitionIndexes': [3]}]).answer(
        ErrorCode=16
    )
    client.ask('DeleteGroups', 0, GroupsNames=['billing', 'audit'])
    client.answer(Results=[{'GroupId': 'billing'}, {'GroupId': 'audit', 'ErrorCode': 68}])
    return net


ERRORS = [
    ('NOT_LEADER_OR_FOLLOWER', 'apples', 1, None, None),
    ('MESSAGE_TOO_LARGE', 'pears', 2, None, TOO_LARGE),
    ('NOT_COORDINATOR', 'apples', 3, 'billing', None),
    ('NON_EMPTY_GROUP', None, None, 'audit', None),
]


@pytest.mark.parametrize(
    ('selectors', 'expected'),
    [([], [0, 1, 2, 3]), (['--topic=apples'], [0, 2]), (['--topic=plums'], []), (['--group=billing'], [2])],
)
def test_each_error_stands_with_its_subject_and_message(listed, saved, selectors, expected):
    rows = listed(saved(failures()), '--errors', *selectors)
    assert errors_in(rows) == [ERRORS[index] for index in expected]
    assert all(row['errors'] for row in rows)


def has_error(value):
    if isinstance(value, dict):
        return any(key.lower().endswith('errorcode') and item or has_error(item) for key, item in value.items())
    return isinstance(value, list) and any(map(has_error, value))


def test_every_sample_message_is_in_one_row_that_has_every_key(kafkashark, all_captures):
    outputs = (kafkashark(*words, all_captures)[0] for words in (['list', '--json'], ['messages']))
    rows, messages = ([json.loads(line) for line in output.splitlines()] for output in outputs)
    assert len(rows) > 3000 and {tuple(row) for row in rows} == {tuple(Exchange.__annotations__)}
    for side in 'request', 'response':
        frames = sorted(row[f'{side}_frame'] for row in rows if row[f'{side}_frame'])
        assert frames == sorted(one['frame'] for one in messages if one['direction'] == side)
    failed = [one['frame'] for one in messages if has_error([one['header'], one['body']]) and 'malformed' not in one]
    (refusal,) = (row for row in rows if 'invalid_token' in [error['error'] for error in row['errors']])
    assert refusal['client_id'] == 'py2-oauth-expired'  # Its token has no Kafka header, and thus no error code.
    assert sorted(row['response_frame'] for row in rows if row['errors']) == sorted(
        [*failed, refusal['response_frame']]
    )


def test_a_missing_response_is_an_error_only_if_it_was_due(kafkashark, listed, saved):
    net = Traffic()
    net.connect('hung').ask('Metadata', 4)
    net.connect('polling').ask('Fetch', 11, MaxWaitMs=5000).ask('Metadata', 4)
    net.connect('joining').ask('JoinGroup', 4, GroupId='billing', RebalanceTimeoutMs=60000)
    net.connect('throttled').produce(batch(), ThrottleTimeMs=5000).ask('Metadata', 4)
    net.connect('unacknowledged').ask('Produce', 7, Acks=0)
    net.connect('leaving').ask('Fetch', 11, MaxWaitMs=500).close()
    net.connect('rejected').ask('Metadata', 4).close(by_client=False)
    impatient = net.connect('impatient').ask('Fetch', 11, MaxWaitMs=500)
    net.pause(2000)
    impatient.close()
    net.connect('last').ask('Metadata', 4)
    path = saved(net)
    assert {row['client_id']: row['unpaired'] for row in listed(path, '--errors')} == {
        'rejected': 'no response; the broker closed the connection after 1.0 ms',
        'impatient': 'no response before the client closed the connection after 2.0 s',
        'hung': 'no response in the remaining 2.0 s of the capture',
    }
    outcomes = {row['client_id']: row['outcome'] for row in listed(path) if row['outcome'] != 'unanswered'}
    waiting = dict.fromkeys(['polling', 'joining', 'throttled', 'leaving', 'last'], 'not_due')
    assert outcomes == waiting | {'unacknowledged': 'no_response_expected'}
    assert 'not listed: 6 requests' in kafkashark('list', path, '--errors')[1]


def test_a_client_that_gives_up_is_an_error_even_if_the_broker_answers_later(listed, saved):
    net = Traffic()
    client = net.connect().ask('Produce', 7, Acks=1).ask('Produce', 7, Acks=1)
    net.pause(3000)
    client.control(True, FIN | ACK)
    net.pause(17000)
    client.answer()
    assert [(row['request_frame'], row['outcome']) for row in listed(saved(net), '--errors')] == [
        (4, 'unanswered'),
        (5, 'unanswered'),
    ]
    assert [(row['outcome'], row['after_close']) for row in listed(saved(net))] == [('ok', True), ('unanswered', False)]


def test_the_requests_to_a_hung_broker_do_not_wait_for_the_end_of_the_capture(kafkashark, listed, saved):
    net = Traffic()
    client = net.connect('hung').ask('Metadata', 4)
    net.pause(30000)
    client.control(True, FIN | ACK)
    for name in 'soon', 'later':
        net.connect(name).heartbeat(error=25)
        net.pause(61000)
    assert [row['client_id'] for row in listed(saved(net), '--errors')] == ['hung', 'soon', 'later']
    piped = kafkashark('list', '-', stdin=saved(net).read_bytes())[0]
    assert [line.split()[2] for line in piped.splitlines()[1:]] == ['soon', 'hung', 'later']
    client.answer()
    assert [row['response_ms'] // 1000 for row in listed(saved(net), '--slowest=1')] == [152]


def test_a_slow_fetch_ranks_for_the_topics_of_its_session(listed, saved):
    net = Traffic()
    client = net.connect().fetch(0, request={'SessionEpoch': 0}).ask('Fetch', 11, SessionId=5, SessionEpoch=1)
    net.pause(19999)
    client.answer()
    assert [row['response_ms'] for row in listed(saved(net), '--slowest=1', '--topic=orders')] == [20000]


def test_whether_an_error_is_routine_depends_on_the_request(listed, saved):
    net = Traffic()
    client = net.connect().ask('ApiVersions', 0).answer(ErrorCode=35).heartbeat(error=35)
    client.fetch(0, request={'ReplicaId': 2}, ErrorCode=1).fetch(0, request={'ReplicaId': -1}, ErrorCode=1)
    assert [row['routine'] for row in listed(saved(net), '--errors')] == [True, False, True, False]


def test_one_serious_error_keeps_an_exchange_from_being_routine(listed, saved):
    """Code 14 is COORDINATOR_LOAD_IN_PROGRESS, which passes by itself, and 30 is GROUP_AUTHORIZATION_FAILED."""
    net = Traffic()
    client = net.connect()
    for first, second in (14, 14), (14, 30), (30, 14):
        client.ask('DeleteGroups', 0, GroupsNames=['billing', 'audit'])
        client.answer(Results=[{'GroupId': 'billing', 'ErrorCode': first}, {'GroupId': 'audit', 'ErrorCode': second}])
    assert [row['routine'] for row in listed(saved(net))] == [True, False, False]


def test_a_failed_fetch_counts_for_the_topics_of_its_session(listed, saved):
    net = Traffic()
    client = net.connect().fetch(0, request={'SessionEpoch': 0})
    client.ask('Fetch', 11, SessionId=5, SessionEpoch=1).answer(ErrorCode=71)
    client.ask('Fetch', 11, SessionId=5, SessionEpoch=2).close(by_client=False)
    rows = listed(saved(net), '--errors', '--topic=orders')
    assert [(row['outcome'], row['routine']) for row in rows] == [('error', True), ('unanswered', False)]
    assert errors_in(rows) == [('INVALID_FETCH_SESSION_EPOCH', 'orders', None, None, None)]


def test_errors_of_users_keep_their_names(kafkashark, saved):
    net = Traffic()
    results = [{'User': 'ann', 'ErrorCode': 91, 'ErrorMessage': 'Unknown'}, {'User': 'bob', 'ErrorCode': 92}]
    net.connect().ask('DescribeUserScramCredentials', 0).answer(Results=results)
    expected = 'RESOURCE_NOT_FOUND user=ann; DUPLICATE_RESOURCE user=bob; RESOURCE_NOT_FOUND: Unknown'
    net.connect().ask('DescribeUserScramCredentials', 0).answer(Results=[results[0], {'User': 'bob'}])
    output = kafkashark('list', saved(net))[0]
    assert expected in output and 'no error: user=bob; RESOURCE_NOT_FOUND: Unknown' in output


def test_a_password_of_an_earlier_request_is_concealed(kafkashark, saved):
    net = Traffic()
    net.connect('first').ask('AlterConfigs', 2, **planted.ALTER).answer()
    net.connect('second').ask('IncrementalAlterConfigs', 0).answer(**planted.REJECTED)
    output, remarks = kafkashark('list', saved(net), '--errors', '--client=second')
    assert 'key store with *' in output and '--secrets shows it' in remarks
    assert not planted.has_secret(kafkashark('explain', saved(net), '--frame=10', '--pair')[0].encode())


def test_a_gap_in_the_capture_is_not_blamed_on_the_broker(listed, saved):
    net = Traffic()
    client = net.connect().heartbeat().heartbeat()
    net.frames.pop()
    client.heartbeat().heartbeat()
    reason = 'no response in the capture, which lacks packets from the broker'
    assert [row['unpaired'] for row in listed(saved(net))] == [None, reason, None, None]


def test_responses_out_of_order_keep_their_requests(listed, saved):
    net = Traffic()
    client = net.connect().ask('Metadata', 4).ask('Heartbeat', 2)
    client.outstanding.reverse()
    client.answer().answer()
    assert [(row['api'], row['response_ms']) for row in listed(saved(net))] == [('Heartbeat', 1), ('Metadata', 3)]


def test_a_forwarded_error_counts_only_if_the_api_is_named(kafkashark, listed, saved):
    net, inner = Traffic(), Traffic().connect()
    request = inner.request_bytes('DeleteTopics', 5, TopicNames=['pears'])[4:]
    response = inner.response_bytes(Responses=[{'Name': 'pears', 'ErrorCode': 3, 'ErrorMessage': 'Gone'}])[4:]
    net.connect('broker-1').ask('Envelope', 0, RequestData=request).answer(ResponseData=response)
    output, warnings = kafkashark('list', saved(net), '--errors')
    assert not output and '--api Envelope lists them' in warnings
    rows = listed(saved(net), '--errors', '--api=Envelope')
    assert errors_in(rows) == [('UNKNOWN_TOPIC_OR_PARTITION', 'pears', None, None, 'Gone')]


def test_the_slowest_are_neither_long_polls_nor_joins(listed, saved):
    net = Traffic()
    client = net.connect()
    for api, ms in (
        ('Fetch', 505),
        ('Metadata', 40),
        ('JoinGroup', 3000),
        ('SyncGroup', 900),
        ('Fetch', 530),
        ('ListOffsets', 20),
    ):
        client.ask(api, 3, **({'MaxWaitMs': 500} if api == 'Fetch' else {}))
        net.pause(ms - 1)
        client.answer()
    assert [row['response_ms'] for row in listed(saved(net), '--slowest=3')] == [40, 530, 20]
    assert [row['response_ms'] for row in listed(saved(net), '--slowest=3', '--api=JoinGroup')] == [3000]


@pytest.mark.parametrize(
    'words', ['--errors --api=Produce', '--topic=codex', '--broker=7', '--from=99', '--api=LegacyFetch']
)
def test_no_match_is_a_result(kafkashark, words):
    output, remark = kafkashark('list', DEMO, *words.split())
    assert not output and 'read 6 exchanges, and none' in remark


def test_no_kafka_and_a_mistyped_api_are_failures(kafkashark, saved):
    net = Traffic()
    net.connect(port=22).send(False, b'SSH-2.0-server\r\n')
    assert 'no Kafka messages' in kafkashark('list', saved(net), '--errors', status=1)[1]
    assert 'Did you mean Produce?' in kafkashark('list', DEMO, '--api=Prodcue', status=2)[1]


def test_frames_are_those_of_their_files(kafkashark, listed, split, tmp_path):
    first, second = map(str, split(DEMO, tmp_path, 2))
    count = len(kafkatest.tshark('-r', first).splitlines())
    rows = listed(first, second)
    shown = on_terminal([*kafkashark.program, 'list', first, second], 80, **kafkashark.environment)
    assert f'In{second}:' in ''.join(shown.split())
    assert [(row['response_file'], row['response_frame']) for row in (rows[0], rows[-1])] == [
        (first, 6),
        (second, 28 - count),
    ]


def test_lines_appear_while_the_pipe_is_open(kafkashark, tmp_path):
    output = tmp_path / 'output'
    with (
        output.open('wb') as file,
        running(
            [*kafkashark.program, 'list', '-'], env=kafkashark.environment, stdin=subprocess.PIPE, stdout=file
        ) as process,
    ):
        process.stdin.write(DEMO.read_bytes())
        process.stdin.flush()
        wait_until(lambda: b'40 records' in output.read_bytes(), 'the Produce', process)
        process.stdin.close()
    assert process.returncode == 0 and output.read_text('utf-8') == kafkashark('list', DEMO)[0]


def test_secrets_are_concealed_but_not_the_rest_of_an_error_message(kafkashark, saved):
    path = saved(planted.traffic()[0])
    for options in [], ['--json']:
        text = ''.join(kafkashark('list', path, *options))
        assert 'Cannot load the key store with *' in text and not planted.has_secret(text.encode())
    assert f'key store with {planted.SECRET}' in kafkashark('list', path, '--secrets')[0]


def test_text_from_the_wire_stays_on_its_line(kafkashark, saved):
    net, name = Traffic(), 'a\n\x1b[2J\u2028\u202e'
    net.connect(name).ask('DeleteTopics', 5, TopicNames=[name]).answer(
        Responses=[{'Name': name, 'ErrorCode': 3, 'ErrorMessage': name}]
    )
    _, line = kafkashark('list', saved(net))[0].splitlines()
    assert line.isprintable() and line.count('[2J') == 4


@pytest.mark.parametrize('columns', [80, 120, 160])
def test_a_terminal_gets_every_error_whole(kafkashark, saved, columns):
    net = failures()
    net.connect('注文サービス' * 5 + '-17').join(1, partitions=range(9))
    colored = on_terminal([*kafkashark.program, 'list', saved(net)], columns, **kafkashark.environment)
    text = re.sub(r'\x1b\[[\d;]*m', '', colored)
    assert text != colored and max(map(columns_of, text.splitlines())) <= columns
    assert f'MESSAGE_TOO_LARGE pears-2: {TOO_LARGE}' in ' '.join(text.split()) and text.count('-17 ') == 2


def test_color_alone_does_not_take_the_file(kafkashark):
    assert '\x1b[1;36mCOORDINATOR_LOAD_IN_PROGRESS [routine]\x1b[0m' in kafkashark('list', '--color', DEMO)[0]


def test_the_log_append_time_has_a_label(listed):
    rows = listed(PCAPS / 'old-1.1.1-mixed-formats.pcap', '--api', 'Produce')
    assert 'timestamp Nov 30, 2026 20:34:42' in next(row['response'] for row in rows if row['response_frame'] == 261)


def test_list_calls_whole_tokens_decoded(kafkashark):
    output, errors = kafkashark('list', kafkatest.login_captures()['scram-bare'])
    assert 'SASL client token' in output and 'decoded' not in output + errors
