"""--from and --until, and the options of `records` that select by place.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json

import pytest

import kafkarecords
import kafkatest
import planted
from kafkatraffic import Traffic, batch


@pytest.fixture(scope='module')
def hourly(tmp_path_factory):
    """Writes to the partitions 0 to 3, at 22:14:20, 23:14:20, 00:14:20 and 01:14:20 UTC. DNS comes a minute earlier."""
    net, path = Traffic(), tmp_path_factory.mktemp('times') / 'hourly.pcap'
    net.resolve('broker.test', '10.0.0.2')
    net.pause(60_000)
    for hour in range(4):
        net.connect(str(hour)).produce(batch(), hour).close()
        net.pause(3_600_000)
    net.write(path)
    return path


def values(output, key):
    return [json.loads(line).get(key) for line in output[0].splitlines()]


@pytest.mark.parametrize(
    ('words', 'expected'),
    [
        ('--from 60 --until 3661', '01'),
        ('--from 60.004 --until 60.004', '0'),
        ('--from 23:00 --until 0:15', '12'),
        ('--from 00:15', '3'),
        ('--from 22:00', '0123'),
        ('--until 22:00', ''),
        ('--from 00:00 --until 23:59', '01'),
        ('--until 00:14:21,5+01:00', '01'),
        ('--from 2023-11-15T00:14:20Z', '23'),
    ],
)
def test_times_are_seconds_or_times_of_day(kafkashark, hourly, words, expected):
    assert values(kafkashark('list', '--json', hourly, *words.split(), TZ='Asia/Tokyo'), 'client_id') == list(expected)


def test_messages_events_and_records_take_the_same_range(kafkashark, hourly):
    words = '-', '--from=23:00', '--until=23:30'
    assert values(kafkashark('records', *words, stdin=hourly.read_bytes()), 'partition') == [1]
    output = kafkashark('messages', '--connections', *words, stdin=hourly.read_bytes())
    assert values(output, 'event') == ['connect', 'accept', None, None, 'close']


def test_a_wrong_range_is_explained(kafkashark, hourly):
    assert '22:14:20 to' in kafkashark('messages', hourly, '--until=21:00', status=1)[1]
    assert 'later than' in kafkashark('list', hourly, '--from=5', '--until=4', status=2)[1]
    assert 'later than' in kafkashark('list', hourly, '--from=23:05', '--until=23:03', status=2)[1]
    assert 'neither seconds' in kafkashark('list', hourly, '--from=25:00', status=2)[1]


def test_a_time_that_was_copied_from_a_line_includes_that_line(kafkashark):
    words = f'{kafkatest.ROOT}/pcaps/demo.pcap', '--from=12:00:44.244', '--until=12:00:44.244'
    assert values(kafkashark('list', '--json', *words), 'api') == ['Produce']


def write_hours(path, hours):
    """Each client is named after the hours from 22:13 to its request."""
    net = Traffic()
    net.resolve('broker.test', '10.0.0.2')
    for earlier, hour in itertools.pairwise([0, *hours]):
        net.pause((hour - earlier) * 3_600_000)
        net.connect(str(hour), broker=f'10.0.1.{hour}').heartbeat()
    net.write(path)
    return path


@pytest.mark.parametrize(
    ('words', 'expected'),
    [
        ('--from 13:00', ['16']),
        ('--until 13:00', ['0', '14']),
        ('--from 3600 --until 13:00', ['14']),
        ('--from 12:00 --until 13:00', ['14']),
        ('--from 22:00', ['0', '14', '16']),
        ('--until 15:00', []),
    ],
)
@pytest.mark.parametrize('is_split', [False, True])
def test_a_time_of_day_is_found_late_in_a_long_capture(kafkashark, tmp_path, words, expected, is_split):
    if is_split:
        files = [write_hours(tmp_path / 'first.pcap', [0]), write_hours(tmp_path / 'second.pcap', [14, 16])]
    else:
        files = [write_hours(tmp_path / 'night.pcap', [0, 14, 16])]
    output = kafkashark('list', '--json', *files, *words.split())
    assert values(output, 'client_id') == expected
    assert 'add its date' not in output[1]


@pytest.mark.parametrize(
    ('hours', 'words', 'is_piped'),
    [(25, '--from 23:00', False), (23, '--from 20:00 --until 23:00', False), (16, '--from 13:00', True)],
)
def test_a_time_of_day_is_in_doubt(kafkashark, tmp_path, hours, words, is_piped):
    path = write_hours(tmp_path / 'day.pcap', [0, hours])
    source = {'stdin': path.read_bytes()} if is_piped else {}
    assert 'add its date' in kafkashark('list', '-' if is_piped else path, *words.split(), **source)[1]


def test_a_group_has_the_records_from_before_the_name_of_their_topic(kafkashark, tmp_path):
    net, topic = Traffic(), {'TopicId': bytes(range(16))}
    client = net.connect()
    for offset in 0, 1:
        client.ask('Fetch', 13, Topics=[topic | {'Partitions': [{'FetchOffset': offset}]}])
        client.answer(Responses=[topic | {'Partitions': [{'Records': batch(offset=offset)}]}])
        client.ask('Metadata', 12).answer(Topics=[topic | {'Name': 'orders'}]).join(1).commit(offset + 1)
    net.write(tmp_path / 'late.pcap')
    assert values(kafkashark('records', tmp_path / 'late.pcap', '--group=billing'), 'offset') == [0, 1]


def test_a_secret_of_a_request_before_the_range_stays_concealed(kafkashark, tmp_path):
    net = Traffic()
    client = net.connect().ask('AlterConfigs', 2, **planted.ALTER)
    net.pause(2000)
    client.answer(**planted.REJECTED)
    net.write(tmp_path / 'a.pcap')
    assert 'key store with *' in kafkashark('messages', tmp_path / 'a.pcap', '--from=1')[0]


@pytest.fixture(scope='module')
def written(tmp_path_factory):
    net, path = Traffic(), tmp_path_factory.mktemp('places') / 'written.pcap'
    contents = (b'k', b'two\nlines\x1b'), (None, b'{"id": 1}'), (b'\xff\0', None)
    records = kafkarecords.batch([kafkarecords.record(i, *one) for i, one in enumerate(contents)])
    client = net.connect().produce(records).produce(records, 1).fetch(0, Records=records)
    client.send(True, client.produce_bytes(batch(), 1))
    client.answer(
        Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': 1, 'ErrorCode': 6, 'BaseOffset': -1}]}]
    )
    net.write(path)
    return path


@pytest.mark.parametrize(
    ('words', 'expected'),
    [
        ('--offset=1', 'p01 p11 f01'),
        ('--offset=1- --direction=fetched', 'f01 f02'),
        ('--partition=1 --offset=0-1', 'p10 p11'),
        ('--key=k --partition=0', 'p00 f00'),
    ],
)
def test_records_are_selected_by_their_place(kafkashark, written, words, expected):
    output, warnings = kafkashark('records', written, *words.split())
    found = ['{direction[0]}{partition}{offset}'.format(**json.loads(line)) for line in output.splitlines()]
    assert found == expected.split()
    assert ('left out: 1 record whose offset' in warnings) == ('p11' in expected)


def test_each_record_has_one_readable_line(kafkashark, written):
    lines = kafkashark('records', written, '--text', '--partition=1')[0].splitlines()
    assert [line.split(maxsplit=2)[2] for line in lines] == [
        r'produced orders-1@0 key="k" value="two\nlines\u001b" client=app',
        'produced orders-1@1 key=null value={"id": 1} client=app',
        'produced orders-1@2 key=0xff00 value=null client=app',
        'produced orders-1@? [NOT_LEADER_OR_FOLLOWER] key=null value="v" client=app',
    ]
