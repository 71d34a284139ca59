"""A response whose request was sent before the capture is decoded by the other requests of its connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

INFERRED = "Request not captured; API and version inferred from the connection's other requests"


def begin_late(net, *contents):
    """Each of the contents answers an uncaptured Fetch. Its versions 7 to 10 have the same response."""
    client = net.connect('reader', late=True)
    for records in contents:
        client.request_bytes('Fetch', 9)
        deliver(client, records)
    return client


def deliver(client, records):
    return client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'HighWatermark': 9, 'Records': records}]}])


def capture(folder, *contents, padding=0):
    """After the first responses, the client fetches 4 records and closes its connection."""
    net = Traffic()
    other = net.connect('other').heartbeat()
    deliver(begin_late(net, *contents).ask('Fetch', 9, ReplicaId=-1), batch(4, 5)).close()
    for _ in range(padding):
        other.control(True)
    other.heartbeat()
    net.write(folder / 'late.pcap')
    return str(folder / 'late.pcap')


def lines_of(result):
    return [json.loads(line) for line in result[0].splitlines()]


@pytest.mark.parametrize('size', [1, 40_000])
def test_the_commands_count_the_records_of_first_responses(kafkashark, tmp_path, size):
    path = capture(tmp_path, batch(2, 0, size), batch(3, 2, size))
    row = lines_of(kafkashark('clients', '--json', path))[0]
    assert (row['client_id'], row['records'], row['partial']) == ('reader', 9, False)
    assert [line['offset'] for line in lines_of(kafkashark('records', path))] == list(range(9))
    assert '2 responses with 5 records, without a captured request' in kafkashark('story', path, 'reader')[0]


@pytest.mark.parametrize('padding', [0, 51_000], ids=['short', 'longer than the lookahead'])
def test_each_message_is_printed_once(kafkashark, tmp_path, padding):
    lines = lines_of(kafkashark('messages', capture(tmp_path, batch(), padding=padding)))
    assert [line['api_version'] for line in lines] == [2, 2, 9, 9, 9, 2, 2]
    assert lines[2]['expert'][0]['message'] == INFERRED


@pytest.mark.parametrize(('options', 'count'), [(['-2'], 2), ([], 0), (['-2', '-okafka.infer_responses:FALSE'], 0)])
def test_a_second_pass_decodes_them(tmp_path, options, count):
    path = capture(tmp_path, batch(2), batch(3, 2))
    assert kafkatest.tshark('-r', path, '-Tfields', '-e_ws.expert.message', *options).count(INFERRED) == count


@pytest.mark.parametrize(('records', 'is_partial'), [(batch(2), True), (b'', False)], ids=['records', 'empty'])
def test_a_single_pass_marks_a_count_that_may_lack_records(tmp_path, records, is_partial):
    table = replaying.run('--only-pass', '-zkafka,clients', capture(tmp_path, records))
    assert (' 4+ ' in table, 'the capture lacks a request' in table) == (is_partial, is_partial)
    assert 'packets are missing' not in table
    assert 'after 0.0 s' not in table  # The client's first contact is unknown.


@pytest.mark.parametrize(
    ('requests', 'api'), [(['Heartbeat'], 'Heartbeat'), (['Heartbeat', 'LeaveGroup'], None), (['Metadata'], None)]
)
def test_exactly_one_of_the_requests_must_fit(tmp_path, requests, api):
    """The responses of Heartbeat v2 and LeaveGroup v2 have the same fields."""
    net = Traffic()
    client = net.connect(late=True)
    client.request_bytes('Heartbeat', 2)
    for name in requests:
        client.ask(name, 2)
    client.answer()
    net.write(tmp_path / 'pipelined.pcap')
    last = replaying.run('--only-pass', '-zkafka,messages', tmp_path / 'pipelined.pcap').splitlines()[-1]
    assert (json.loads(last)['direction'], json.loads(last)['api']) == ('response', api)
