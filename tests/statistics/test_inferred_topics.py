"""A topic ID gets the name under which the same batch crosses the wire, and never a wrong one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import base64
import gzip
import json
import pathlib

import pytest

import commands
import kafkarecords
import kafkatest
import replaying
from kafkatraffic import Traffic

ORDERS, AUDIT = bytes(range(1, 17)), bytes(range(101, 117))
MIRROR = '10.0.0.3'
NOT_LEADER = 6
INCIDENTS = sorted(pathlib.Path(kafkatest.ROOT, 'pcaps', 'incidents').glob('*.pcap.gz'))
SAMPLES = [pathlib.Path(path) for name, path in kafkatest.captures().items() if not kafkatest.options(name)]


def text_of(topic_id):
    return base64.urlsafe_b64encode(topic_id).decode().rstrip('=')


def record(number, offset=0, timestamp=1000):
    return kafkarecords.batch(
        [kafkarecords.record(0, None, b'%d' % number)], base_offset=offset, base_timestamp=timestamp
    )


def reference(topic, key):
    """Returns whether the topic is an ID, which needs version 13, and its field."""
    return isinstance(topic, bytes), {'TopicId' if isinstance(topic, bytes) else key: topic}


def send(client, topic, number, acks=-1, **options):
    has_id, field = reference(topic, 'Name')
    data = field | {'PartitionData': [{'Records': record(number, **options)}]}
    client.ask('Produce', 13 if has_id else 9, Acks=acks, TopicData=[data])


def acknowledge(client, topic, offset, error=0):
    partition = {'BaseOffset': offset, 'ErrorCode': error}
    client.answer(Responses=[reference(topic, 'Name')[1] | {'PartitionResponses': [partition]}])


def write(client, topic, number, offset=None, **options):
    send(client, topic, number, **options)
    acknowledge(client, topic, number if offset is None else offset)


def read(client, topic, number, offset=None, **options):
    has_id, field = reference(topic, 'Topic')
    offset = number if offset is None else offset
    client.ask('Fetch', 13 if has_id else 12, Topics=[field | {'Partitions': [{'FetchOffset': offset}]}])
    partition = {'HighWatermark': offset + 1, 'Records': record(number, offset, **options)}
    client.answer(Responses=[field | {'Partitions': [partition]}])


def lines_of(path, *words):
    return [json.loads(line) for line in replaying.run('--only-pass', *words, path).splitlines() if line[:1] == '{']


def names_ever(path, *options):
    """All pairs of ID and name that any message of a single pass has."""
    return {pair for line in lines_of(path, *options, '-zkafka,messages') for pair in line.get('topics', {}).items()}


class Scene(Traffic):
    def __init__(self, folder):
        super().__init__()
        self.path = folder / 'traffic.pcap'

    def names(self, *options):
        """The names of topic IDs when the capture ends."""
        self.write(self.path)
        rows = lines_of(self.path, *options, '-zkafka,clients,json')
        return {row['topic_id']: row['topic'] for row in rows if row['topic_id'] not in (None, row['topic'])}

    def names_ever(self):
        self.write(self.path)
        return names_ever(self.path)

    def tshark(self, *options):
        return self.run(self.path.parent, *options)


@pytest.fixture
def net(tmp_path):
    return Scene(tmp_path)


@pytest.fixture
def proven(net):
    """The first write is in frame 7. Its Fetch is in frames 9 and 10, and two more follow."""
    writer, reader = net.connect('writer'), net.connect('reader')
    for number in range(3):
        write(writer, 'orders', number)
        read(reader, ORDERS, number)
    net.write(net.path)
    return net


@pytest.mark.parametrize(('written', 'fetched'), [('orders', ORDERS), (ORDERS, 'orders')])
@pytest.mark.parametrize('is_acknowledged_first', [True, False])
def test_one_batch_names_an_id(net, written, fetched, is_acknowledged_first):
    writer, reader = net.connect('writer'), net.connect('reader')
    send(writer, written, 0)
    steps = [lambda: acknowledge(writer, written, 7), lambda: read(reader, fetched, 0, 7)]
    for step in steps if is_acknowledged_first else reversed(steps):
        step()
    assert net.names() == {text_of(ORDERS): 'orders'}
    assert net.names('-okafka.infer_topic_names:FALSE') == {}


def test_the_tree_links_to_the_proof_and_filters_find_the_name(proven):
    words = '-Y', 'kafka.api_key == 1 && kafka.topic_name == "orders"', '-Tfields', '-eframe.number'
    assert proven.tshark('-2', *words).split() == ['9', '10', '13', '14', '17', '18']
    assert proven.tshark(*words).split() == ['13', '14', '17', '18']
    assert proven.tshark('-2', '-Tfields', '-ekafka.topic_id.inferred_from').split() == ['7'] * 6
    assert len(proven.tshark('-2', '-Y', 'kafka.topic_id.inferred_from == 7').splitlines()) == 6
    assert '[Topic name inferred from: 7]' in proven.tshark('-V')


def test_the_packet_list_of_a_single_pass_does_not_pay_for_it(proven):
    assert 'Fetch v13 Request orders' not in proven.tshark()
    assert 'Fetch v13 Request orders' in proven.tshark('-2')


def test_an_export_keeps_the_proof(proven, tmp_path):
    proven.tshark('-2', '-Y', 'frame.number == 18', '-w', str(tmp_path / 'export.pcap'))
    assert (text_of(ORDERS), 'orders') in names_ever(tmp_path / 'export.pcap')


def command(*words):
    return commands.run(commands.KAFKASHARK, *words).stdout


@pytest.mark.parametrize('topic', ['orders', text_of(ORDERS)])
def test_the_name_and_the_id_select(proven, topic):
    rows = map(json.loads, command('clients', '--json', '--topic', topic, proven.path).splitlines())
    assert [(row['topic'], row['records']) for row in rows if row['client_id'] == 'reader'] == [('orders', 3)]
    assert 'fetchOffset: orders[0]=0→2' in command('story', proven.path, '--topic', topic)
    assert '"direction":"fetched","topic":"orders"' in command('records', '--topic', topic, proven.path)


@pytest.mark.parametrize('kind', [[], ['--stable']])
def test_golden_texts_do_not_have_inferred_names(proven, kind):
    assert 'orders' not in command('golden', *kind, '--api', 'Fetch', proven.path)


@pytest.mark.parametrize('source', ['capture', 'file'])
def test_a_stated_name_wins(proven, source, tmp_path):
    (tmp_path / 'topics.txt').write_text(f'{text_of(ORDERS)} stated\n' * (source == 'file') + f'{text_of(AUDIT)} x\n')
    if source == 'capture':
        proven.connect().ask('Metadata', 12).answer(Topics=[{'Name': 'stated', 'TopicId': ORDERS}])
    option = f'-okafka.topic_names:{tmp_path}/topics.txt'
    assert proven.names(option) == {text_of(ORDERS): 'stated'}
    assert proven.tshark('-2', option, '-Ykafka.topic_id.inferred_from') == ''


@pytest.mark.parametrize('difference', ['offset', 'content', 'broker', 'error', 'no response', 'no write'])
def test_another_batch_proves_nothing(net, difference):
    writer, reader = net.connect('writer'), net.connect('reader', MIRROR if difference == 'broker' else '10.0.0.2')
    if difference == 'no write':
        read(writer, 'orders', 0)
    else:
        send(writer, 'orders', 0)
    if difference not in ('no response', 'no write'):
        acknowledge(writer, 'orders', 0, NOT_LEADER * (difference == 'error'))
    read(reader, ORDERS, int(difference == 'content'), int(difference == 'offset'))
    assert net.names() == {}


@pytest.mark.parametrize('is_pipelined', [False, True])
@pytest.mark.parametrize('topics', [('orders', 'audit'), ('audit', 'orders')])
def test_a_producer_that_writes_each_record_to_two_topics(net, topics, is_pipelined):
    writer, reader = net.connect('writer'), net.connect('reader')
    for number in range(3):
        for topic in topics:
            send(writer, topic, number)
        acknowledge(writer, topics[0], number)
        if is_pipelined:
            read(reader, ORDERS, number)
        acknowledge(writer, topics[1], number)
        read(reader, ORDERS, number)
    assert net.names() == {}
    assert net.names_ever() == set()


def test_two_topics_with_different_offsets_are_told_apart(net):
    writer, reader = net.connect('writer'), net.connect('reader')
    write(writer, 'orders', 0, 10)
    write(writer, 'audit', 0, 500)
    read(reader, ORDERS, 0, 10)
    read(reader, AUDIT, 0, 500)
    assert net.names() == {text_of(ORDERS): 'orders', text_of(AUDIT): 'audit'}


def test_a_capture_that_begins_between_the_two_writes(net):
    writer, reader = net.connect('writer', late=True), net.connect('reader', late=True)
    write(writer, 'audit', 0, timestamp=Traffic.START * 1000 - 2)
    read(reader, ORDERS, 0, timestamp=Traffic.START * 1000 - 2)
    assert net.names() == {}


def test_a_name_is_taken_back_when_the_id_turns_out_to_be_ambiguous(proven):
    writer, reader = proven.connect('writer'), proven.connect('reader')
    write(writer, 'orders', 3)
    write(writer, 'audit', 3)
    read(reader, ORDERS, 3)
    write(writer, 'orders', 4)
    read(reader, ORDERS, 4)
    assert proven.names() == {}
    assert proven.tshark('-2', '-Ykafka.api_key == 1 && kafka.topic_name') == ''
    assert 'orders' not in command('story', proven.path, 'reader')


def test_a_request_whose_second_topic_is_cut_off_proves_nothing(net):
    writer, reader = net.connect('writer'), net.connect('reader')
    data = [{'Name': name, 'PartitionData': [{'Records': record(0)}]} for name in ('audit', 'orders')]
    writer.ask('Produce', 9, Acks=-1, TopicData=data)
    snapshot_length = len(net.frames[-1]) - 30
    writer.answer(Responses=[{'Name': name, 'PartitionResponses': [{}]} for name in ('audit', 'orders')])
    read(reader, ORDERS, 0)
    assert len(net.frames[-1]) <= snapshot_length
    net.write(net.path, snapshot_length)
    assert [row['topic'] for row in lines_of(net.path, '-zkafka,clients,json') if row['topic_id']] == [text_of(ORDERS)]


@pytest.mark.parametrize('source', [ORDERS, 'orders'])
def test_a_copy_to_another_topic_does_not_name_its_source(net, source):
    copier, reader = net.connect('copier'), net.connect('reader')
    for number in range(3):
        read(copier, source, number)
        write(copier, 'audit', number)
        read(reader, ORDERS, number)
    assert net.names() == {}
    assert net.names_ever() == set()


@pytest.mark.parametrize('has_writer', [True, False])
def test_a_mirrored_cluster(net, has_writer):
    writer, source, late = net.connect('writer'), net.connect('mirror'), net.connect('late')
    target, reader = net.connect('mirror', MIRROR), net.connect('reader', MIRROR)
    for number in range(3):
        if has_writer:
            write(writer, 'orders', number)
        read(source, ORDERS, number)
        write(target, 'east.orders', number)
        read(late, ORDERS, number)
        read(reader, AUDIT, number)
    expected = {text_of(AUDIT): 'east.orders'} | ({text_of(ORDERS): 'orders'} if has_writer else {})
    assert net.names() == expected
    assert net.names_ever() == set(expected.items())


def test_a_name_that_only_commits_suggest_is_probable(net):
    member, fetcher = net.connect().heartbeat(), net.connect()
    for number in range(1, 5):
        read(fetcher, ORDERS, number)
        member.commit(number + 1).heartbeat()
        net.pause(1000)
    assert net.names() == {}
    assert net.tshark('-2', '-Ykafka.api_key == 1 && kafka.topic_name') == ''
    [row] = map(json.loads, command('clients', '--json', '--topic', 'orders', net.path).splitlines())
    assert (row['topic'], row['probable_topic']) == (text_of(ORDERS), 'orders')
    assert ' orders? ' in command(net.path)
    assert 'fetchOffset: orders?[0]=1→4' in command('story', net.path, 'orders')


def test_a_commit_beyond_the_fetched_records_takes_a_probable_name_back(net):
    member, fetcher = net.connect().heartbeat(), net.connect()
    for number in range(1, 5):
        read(fetcher, ORDERS, number)
        member.commit(number + 1 + (number == 4)).heartbeat()
        net.pause(1000)
    net.write(net.path)
    assert [row['probable_topic'] for row in lines_of(net.path, '-zkafka,clients,json')] == [None]


def hide_names(octets, names):
    """Gives each topic another ID wherever a message or a record states its name."""
    for text, name in names:
        topic_id = base64.urlsafe_b64decode(text + '==')
        octets = octets.replace(name.encode() + topic_id, name.encode() + topic_id[::-1])
    return octets


def test_no_inferred_name_in_the_samples_is_wrong(tmp_path):
    hidden, right, probable, off = tmp_path / 'hidden.pcap', set(), set(), '-okafka.infer_topic_names:FALSE'
    for path in SAMPLES + INCIDENTS:
        rows = lines_of(path, off, '-zkafka,clients,json')
        stated = {(row['topic_id'], row['topic']) for row in rows if row['topic_id'] not in (None, row['topic'])}
        if not stated:
            continue
        hidden.write_bytes(hide_names((gzip.decompress if path.suffix == '.gz' else bytes)(path.read_bytes()), stated))
        inferred = names_ever(hidden) - names_ever(hidden, off)
        guessed = {(row['topic_id'], row['probable_topic']) for row in lines_of(hidden, '-zkafka,clients,json')}
        for found, pairs in (right, inferred), (probable, {pair for pair in guessed if pair[1]}):
            known = {pair for pair in pairs if pair[0] in dict(stated)}
            assert known <= stated, path
            found |= known
    print(f'{len(right)} inferred names, {len(probable)} probable names')
    assert len(right) >= 10
