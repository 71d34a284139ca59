"""kafkashark clients: inputs, selectors and exit statuses.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import uuid

import pytest

import kafkatest
from kafkatraffic import Traffic, batch


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    traffic = Traffic()
    traffic.connect('till', '10.0.0.2').produce(batch(3))
    traffic.connect('reader', '10.0.0.3').join(1).fetch(0, HighWatermark=3, Records=batch(2))
    traffic.connect('idle', '10.0.0.3').ask('ApiVersions', 0).answer()
    path = tmp_path_factory.mktemp('clients') / 'traffic.pcap'
    traffic.write(path)
    return path


@pytest.mark.parametrize(
    ('options', 'clients'),
    [
        ([], ['reader', 'till', 'idle']),
        (['--client', 'idle', '--client', 'till'], ['till', 'idle']),
        (['--topic', 'orders', '--broker', '10.0.0.3'], ['reader']),
        (['--group', 'billing'], ['reader']),
    ],
)
def test_selectors(kafkashark, capture, options, clients):
    output = kafkashark('clients', '--json', capture, *options)[0]
    assert [json.loads(line)['client_id'] for line in output.splitlines()] == clients


@pytest.mark.parametrize('form', [[], ['--json']])
def test_topic_selector_warns_of_topics_without_names(kafkashark, tmp_path, form):
    topic = uuid.UUID('6f1c2a34-58d0-4e7b-9a11-0c5de2b7f3a9')
    path, names = tmp_path / 'traffic.pcap', tmp_path / 'topics.txt'
    traffic = Traffic()
    traffic.connect('till').produce(batch(2))  # the same batch as the fetched one would prove the name
    reader = traffic.connect('reader')
    reader.ask('Fetch', 13, ReplicaId=-1, Topics=[{'TopicId': topic.bytes, 'Partitions': [{}]}])
    reader.answer(Responses=[{'TopicId': topic.bytes, 'Partitions': [{'HighWatermark': 3, 'Records': batch(3)}]}])
    traffic.write(path)
    names.write_text(f'{topic} orders\n')

    output, errors = kafkashark('clients', path, '--topic', 'orders', *form)
    assert output == kafkashark('clients', path, '--client', 'till', *form)[0]
    assert 'rows may be left out' in errors
    output, errors = kafkashark('clients', path, '--topic', 'orders', '--topic-names', names, *form)
    assert 'reader' in output
    assert not errors


def test_table_from_a_pipe(kafkashark, capture):
    titles, first, *_ = kafkashark('clients', '-', stdin=capture.read_bytes())[0].splitlines()
    assert titles.startswith('Client ID')
    assert first.split()[:7] == ['reader', '10.0.0.1', 'fetched', 'orders', 'billing', '1', '2']


def test_no_row_is_a_failure(kafkashark, capture):
    assert 'the capture has no topic "order"' in kafkashark('clients', capture, '--topic', 'order', status=1)[1]
    output, errors = kafkashark('clients', capture, '--client', 'till', '--group', 'billing', status=1)
    assert not output
    assert 'no row matches' in errors


def test_a_capture_without_clients_is_not_blamed_on_the_port(kafkashark):
    errors = kafkashark('clients', f'{kafkatest.ROOT}/tests/compatibility/stored/0.1.0/log.pcapng', status=1)[1]
    assert 'there are no clients; `kafkashark diagnose`' in errors and '--port' not in errors


def test_a_ring_is_one_capture(kafkashark, split, tmp_path):
    whole = kafkatest.captures()['java44-txn']
    parts = split(whole, tmp_path, 3)
    assert kafkashark('clients', '--json', *parts)[0] == kafkashark('clients', '--json', whole)[0]


def test_the_table_explains_its_times_if_it_has_any(kafkashark, capture):
    table = kafkashark('clients', capture)[0]
    assert 'second N of an M-second capture' in table and "counts from the client's first contact" in table
    assert 'Progress means' not in kafkashark('clients', capture, '--client', 'idle')[0]
