"""A response whose request was sent before the capture is decoded by the other requests of its connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import csv
import json
import signal
from pathlib import Path

import pytest

import kafkatest
import replaying
from kafkashark import library
from kafkashark.base.terminal import Progress
from kafkashark.cli import reading
from kafkashark.cli.inputs import Inputs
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


def test_a_client_beyond_the_lookahead_can_be_selected(kafkashark, tmp_path):
    net = Traffic()
    writer = net.connect('writer')
    reader = begin_late(net, batch())
    for _ in range(51_000):
        reader.control(True)
    for _ in range(150):  # more than the feed has written to tshark's pipe when it is stopped
        reader.produce(batch(size=40_000))
    writer.produce(batch())
    net.write(tmp_path / 'late.pcap')
    rows = lines_of(kafkashark('clients', '--json', '--client', 'writer', tmp_path / 'late.pcap'))
    assert [row['client_id'] for row in rows] == ['writer']


@pytest.mark.usefixtures('tshark_with_plugin')
def test_a_missing_client_is_an_empty_result(tmp_path):
    with pytest.raises(library.NoMatch, match='the capture has no client "typo"'):
        list(library.clients(capture(tmp_path, batch()), client='typo'))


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


@pytest.mark.parametrize('version', [9, 11], ids=['inferred', 'evident'])
def test_a_client_selects_its_first_response(kafkashark, tmp_path, version):
    net, path, name = Traffic(), str(tmp_path / 'two.pcap'), 'a, "b": 5%'
    for client_id in name, 'other':
        client = net.connect(client_id, late=True)
        client.request_bytes('Fetch', version)
        deliver(deliver(client, batch(2)).ask('Fetch', version, ReplicaId=-1), batch(4, 2))
    net.write(path)
    two_passes = ['messages', '--filter', '!kafka.response_frame']
    for command, count in (['records'], 6), (['messages'], 3), (two_passes, 2), (['list', '--json'], 2):
        assert [line['client_id'] for line in lines_of(kafkashark(*command, path, '--client', name))] == [name] * count
    assert '1 response with 2 records' in kafkashark('story', path, '--client', name)[0]


def test_thousands_of_connections_keep_their_first_responses(kafkashark, tmp_path):
    net = Traffic()
    for _ in range(2500):
        begin_late(net, batch(1)).ask('Fetch', 9, ReplicaId=-1)
    net.write(tmp_path / 'many.pcap')
    assert len(lines_of(kafkashark('records', str(tmp_path / 'many.pcap')))) == 2500


def test_a_pipe_warns_of_its_first_responses(kafkashark, tmp_path):
    _, errors = kafkashark('records', '-', stdin=Path(capture(tmp_path, batch(2))).read_bytes())
    assert errors.count('at least one response without a captured request may be left out') == 1


@pytest.mark.parametrize(('records', 'counts'), [(batch(2), ('6', '4+')), (b'', ('4', '4'))], ids=['records', 'empty'])
def test_the_page_differs_from_clients_only_with_a_mark(kafkashark, tmp_path, records, counts):
    path = capture(tmp_path, records)
    for command, count in zip(('clients', 'diagnose'), counts, strict=True):
        rows = [line.split() for line in kafkashark(command, path)[0].splitlines() if ' orders ' in line]
        assert count in rows[-1]


@pytest.mark.usefixtures('tshark_with_plugin')
def test_ctrl_c_before_the_restart_keeps_the_totals(tmp_path):
    class Interrupted(reading.Run):
        looks_ahead = True

        def add(self, line):
            if b'"last"' in line and not self.is_interrupted:
                signal.raise_signal(signal.SIGINT)

    net = Traffic()
    other = net.connect('other')
    for _ in range(100):
        deliver(other.ask('Fetch', 9, ReplicaId=-1), batch(1, 0, 40_000))
    net.connect('last').heartbeat()
    begin_late(net, batch(2)).ask('Fetch', 9, ReplicaId=-1)
    net.write(tmp_path / 'long.pcap')
    run = Interrupted(Inputs([str(tmp_path / 'long.pcap')]), ['-zkafka,messages'])
    run.read(Progress(False, None))
    assert run.is_interrupted and run.transport.capture['messages'] > 200


def test_an_api_is_only_probable_if_another_one_fits(kafkashark, tmp_path):
    """The first response answers LeaveGroup v2, and has the same fields as that of Heartbeat v2."""
    net = Traffic()
    client = net.connect(late=True)
    client.request_bytes('LeaveGroup', 2)
    client.answer().heartbeat()
    path = str(tmp_path / 'same.pcap')
    net.write(path)
    infos = kafkatest.tshark('-2', '-r', path, '-Tfields', '-e_ws.col.Info').splitlines()
    assert ['probably' in info for info in infos] == [True, False, False]
    assert kafkashark('list', path)[0].count('probably') == 1
    assert kafkashark('explain', '--frame', '1', path)[0].count('probably') == 1
    assert [line['probable_api'] for line in lines_of(kafkashark('list', '--json', path))] == [True, False]
    assert [line.get('probable_api') for line in lines_of(kafkashark('messages', path))] == [True, None, None]
    table = kafkatest.tshark('-2', '-r', path, '-qzkafka,exchanges').splitlines()
    assert [row['probable_api'] for row in csv.DictReader(table, delimiter='\t')] == ['1', '']


def test_other_versions_of_the_same_api_raise_no_doubt(kafkashark, tmp_path):
    assert 'probably' not in kafkashark('list', capture(tmp_path, batch(2)))[0]


@pytest.mark.parametrize(('name', 'count'), [('gateway', 422), ('slow-proxy', 647)])
def test_the_first_responses_of_a_second_leg_are_marked(kafkashark, name, count):
    path = Path(kafkatest.ROOT, f'pcaps/gateways/{name}.pcap.gz')
    records = map(json.loads, kafkashark('records', path)[0].splitlines())
    assert sum('second_leg' not in record for record in records) == count

    def marked(output):
        return {line['frame'] for line in map(json.loads, output.splitlines()) if 'second_leg' in line}

    in_two_passes = kafkatest.tshark('-2', '-q', '-r', str(path), '-zkafka,messages')
    assert marked(kafkashark('messages', path)[0]) == marked(in_two_passes)


def test_equal_first_responses_to_two_clients_are_no_copies(kafkashark, tmp_path):
    net = Traffic()
    clients = [begin_late(net, batch(2)), begin_late(net, batch(2))]
    for client in clients:
        deliver(client.ask('Fetch', 9, ReplicaId=-1), batch(1, 2))
    net.write(tmp_path / 'two.pcap')
    records = map(json.loads, kafkashark('records', tmp_path / 'two.pcap')[0].splitlines())
    assert ['second_leg' in record for record in records] == [False] * 6


@pytest.mark.parametrize(('other_offset', 'is_marked'), [(0, True), (5000, False)])
def test_a_first_response_is_no_copy_if_the_second_leg_is_refuted(kafkashark, tmp_path, other_offset, is_marked):
    """Two connections send the same batch of one producer. Only the last message shows whether there are two logs."""
    net = Traffic()
    first, second = net.connect(late=True), net.connect(broker='10.0.0.3', late=True)
    for client in second, first:
        client.request_bytes('Heartbeat', 2)
        client.answer()
    for client in first, second:
        client.stream(True, client.produce_bytes(batch(sequence=0)))
    for client, offset in (second, 0), (first, other_offset):
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': offset}]}])
    net.write(tmp_path / 'two.pcap')
    lines = map(json.loads, kafkashark('messages', tmp_path / 'two.pcap')[0].splitlines())
    early = {line['broker']: 'second_leg' in line for line in lines if line.get('request_frame', 0) is None}
    assert early == {'10.0.0.2:9092': False, '10.0.0.3:9092': is_marked}
