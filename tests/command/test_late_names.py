"""--topic and --broker find what only the whole capture shows, or say what they leave out.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import base64
import json
import re

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

ORDERS = b'o' * 16
AUDIT = b'a' * 16


def text_of(topic_id):
    return base64.urlsafe_b64encode(topic_id).decode().rstrip('=')


def parse(output):
    return [json.loads(line) for line in output.splitlines()]


def fetch_by_id(client, topic_id, offset):
    client.ask('Fetch', 13, Topics=[{'TopicId': topic_id, 'Partitions': [{'FetchOffset': offset}]}])
    partition = {'HighWatermark': offset + 1, 'Records': batch(offset=offset)}
    client.answer(Responses=[{'TopicId': topic_id, 'Partitions': [partition]}])


def saved(net, folder):
    path = folder / 'a.pcap'
    net.write(path, 262144)
    return path


@pytest.fixture
def late(tmp_path):
    """The topic orders is used by its name and by its ID before Metadata ties them. AUDIT never gets a name."""
    net = Traffic()
    client = net.connect().produce(batch())
    fetch_by_id(client, ORDERS, 5)
    fetch_by_id(client, AUDIT, 6)
    client.ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': ORDERS}])
    fetch_by_id(client, ORDERS, 7)
    return saved(net, tmp_path)


@pytest.mark.parametrize('count', [1, 3])
def test_list_has_each_exchange_once_and_with_the_name(kafkashark, late, split, tmp_path, count):
    output, errors = kafkashark('list', *split(late, tmp_path, count), '--json', '--topic=orders')
    lines = parse(output)
    assert [line['api'] for line in lines] == ['Produce', 'Fetch', 'Metadata', 'Fetch']
    assert 'orders-0' in lines[1]['request']
    assert 'left out: 1 exchange with topics' in errors


@pytest.mark.parametrize('options', [[], ['-Y', '!kafka.expert.malformed']], ids=['one pass', 'two passes'])
def test_messages_and_explain_find_the_early_fetch(kafkashark, late, options):
    words = [late, '--topic=ord*', '--api=Produce,Fetch', *options]
    assert len(parse(kafkashark('messages', *words)[0])) == 6
    assert len(re.findall(r'^Frame \d', kafkashark('explain', *words)[0], re.MULTILINE)) == 6


def test_supplied_names_still_apply(kafkashark, late, tmp_path):
    names = tmp_path / 'names'
    names.write_text(f'{text_of(AUDIT)} audit\n', encoding='ascii')
    output, errors = kafkashark('records', late, '--topic=*', '--topic-names', names)
    records = [(line['topic'], line['offset']) for line in parse(output)]
    assert records == [('orders', 0), ('orders', 5), ('audit', 6), ('orders', 7)]
    assert errors == ''


def test_a_pipe_warns(kafkashark, late):
    output, errors = kafkashark('records', '-', '--topic=*', stdin=late.read_bytes())
    assert [line['offset'] for line in parse(output)] == [0, 7]
    assert 'records may be left out: the names of some topics are not known' in errors


def test_a_file_is_read_once_if_its_names_come_first(tmp_path):
    net = Traffic()
    client = net.connect().ask('Metadata', 12).answer(Topics=[{'Name': 'audit', 'TopicId': AUDIT}])
    fetch_by_id(client, AUDIT, 5)
    output = kafkatest.tshark(
        '-qr', saved(net, tmp_path), '-zkafka,list', '-zkafka,only,topic=orders', '-zkafka,ids,watch'
    )
    assert 'unnamed_topic' not in output


@pytest.mark.parametrize('command', ['list --api=Fetch', 'records', 'records --direction=fetched'])
def test_a_probable_name_selects_its_id_and_is_not_stated_as_a_fact(kafkashark, tmp_path, command):
    net = Traffic()
    member = net.connect().heartbeat()
    fetcher = net.connect()
    for offset in range(1, 5):
        fetch_by_id(fetcher, ORDERS, offset)
        member.commit(offset + 1).heartbeat()
        net.pause(1000)
    output, errors = kafkashark(*command.split(), saved(net, tmp_path), '--json', '--topic=ord*')
    assert len(parse(output)) == 4
    assert 'orders' not in output
    [warning] = errors.splitlines()
    assert f'{text_of(ORDERS)} is selected because it is probably orders' in warning


@pytest.fixture
def listeners(tmp_path):
    """Nodes 1 and 2 are advertised with port 9094, but their hosts also answer on 9092."""
    net = Traffic()
    net.connect('a', port=9094).metadata([('10.0.0.2', 9094), ('10.0.0.3', 9094)]).produce(batch())
    net.connect('b').heartbeat()
    net.connect('c', '10.0.0.3').heartbeat()
    return saved(net, tmp_path)


@pytest.mark.parametrize('command', ['list', 'records', 'diagnose', 'clients', 'story'])
def test_a_node_id_warns_of_a_listener_whose_node_is_unknown(kafkashark, listeners, command):
    output, errors = kafkashark(command, listeners, '--broker=1')
    assert errors.count('left out: 10.0.0.2:9092, as the capture') == 1
    assert 'unknown_listener' not in output


@pytest.mark.parametrize('options', ['--broker=10.0.0.2:9094', '--broker=1 --broker=10.0.0.2:9092'])
def test_an_address_needs_no_warning(kafkashark, listeners, options):
    assert 'left out' not in kafkashark('list', listeners, *options.split())[1]


def test_a_restart_repeats_no_message_to_which_names_add_rows(kafkashark, tmp_path):
    """The rows of a large message take several lines, and they take more once its topic has a name."""
    net = Traffic()
    client = net.connect().ask('Fetch', 13, Topics=[{'TopicId': ORDERS}] * 1100).answer()
    fetch_by_id(client, ORDERS, 5)
    fetch_by_id(client, AUDIT, 6)
    client.ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': ORDERS}])
    output = kafkashark('explain', saved(net, tmp_path), f'--topic={text_of(ORDERS)}')[0]
    frames = re.findall(r'^Frame (\d+)', output, re.MULTILINE)
    assert len(frames) == len(set(frames)) == 4


@pytest.mark.parametrize('topic, offsets', [('old', [5, 6]), ('orders', [0, 6, 7])])
def test_a_restart_loses_and_repeats_nothing_if_a_name_is_corrected(kafkashark, tmp_path, topic, offsets):
    net = Traffic()
    client = net.connect()
    fetch_by_id(client, ORDERS, 5)
    client.produce(batch())
    fetch_by_id(client, AUDIT, 6)
    topics = [{'Name': 'orders', 'TopicId': ORDERS}, {'Name': 'audit', 'TopicId': AUDIT}]
    client.ask('Metadata', 12).answer(Topics=topics)
    fetch_by_id(client, ORDERS, 7)
    names = tmp_path / 'names'
    names.write_text(f'{text_of(ORDERS)} old\n', encoding='ascii')
    output = kafkashark('records', saved(net, tmp_path), '--topic', topic, '--topic=audit', '--topic-names', names)[0]
    assert [line['offset'] for line in parse(output)] == offsets
