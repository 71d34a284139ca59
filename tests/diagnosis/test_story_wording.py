"""A story and the table of clients say only what the frames show. Frames are a millisecond apart.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import replaying
import story_audit
from kafkashark.commands.story import client_list, connections, text
from kafkatraffic import ACK, RST, SYN, Traffic, batch
from story_telling import tell


class Told(Traffic):
    def __init__(self, path):
        super().__init__()
        self.path = path

    def told(self):
        self.write(self.path)
        facts, told = tell(self.path)
        assert story_audit.faults(facts, told) == []
        return told

    def texts(self, label):
        """Return those of a row, without its broker."""
        (row,) = (row for story in self.told()['stories'] for row in story['rows'] if row['label'] == label)
        return row['measures'][1:] + row['fields']

    def table(self):
        self.write(self.path)
        return replaying.run('--only-pass', '-zkafka,clients', self.path)


@pytest.fixture
def net(tmp_path):
    return Told(tmp_path / 'traffic.pcap')


@pytest.mark.parametrize(
    ('intervals', 'expected'),
    [
        ([3, 3.1, 2.9, 3], ['every 3.0 s']),
        ([1, 4] * 6, []),
        ([0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 12.8], ['2 pauses over 5.0 s, the longest 12.8 s at 12.7']),
        ([3, 3, 8, 3, 10, 3, 20], ['2 pauses over 9.0 s, the longest 20.0 s at 30.0']),
        ([1] * 8 + [30], ['pause of 30.0 s at 8.0', 'every 1.0 s']),
        ([0.1, 9.9] * 4, ['in bursts every 10.0 s']),
    ],
)
def test_a_period_needs_intervals_near_it_and_each_pause_is_marked(net, intervals, expected):
    client = net.connect().heartbeat()
    for seconds in intervals:
        net.pause(round(1000 * seconds) - 2)
        client.heartbeat()
    assert net.texts('Heartbeat v2') == expected


@pytest.mark.parametrize(('wait', 'is_slow'), [(2000, False), (500, True)])
def test_a_long_poll_within_its_wait_is_not_slow(net, wait, is_slow):
    client = net.connect()
    for delay in 0, 0, 1999:
        client.ask('Fetch', 11, MaxWaitMs=wait)
        net.pause(delay)
        client.answer()
    assert ('slowest 2.0 s at 0.0' in net.texts('Fetch v11 empty')) == is_slow


def test_what_events_do_not_share_has_its_count_or_range(net):
    first = net.connect().produce(batch(), 0, 6).produce(batch(sequence=0), 0, 6)
    net.pause(2000)
    net.connect().produce(batch(sequence=0), 1, 6).close()
    first.close()
    texts = net.texts('Produce v7 NOT_LEADER_OR_FOLLOWER')
    assert {'for orders[0] (×2), orders[1] (×1)', 'not idempotent (×1)'} <= set(texts)
    assert 'open for 5 ms to 2.0 s' in net.texts('close FIN by client')


def test_retransmissions_count_before_the_first_request_ends_and_after_a_close(net):
    client = net.connect()
    request = client.produce_bytes(batch())
    client.send(True, request[:40])
    repeated = net.frames[-1]
    for step in lambda: None, lambda: client.send(True, request[40:]), client.close:
        step()
        net.pause(500)
        net.frames.append(repeated)
    assert [row['count'] for row in net.told()['stories'][0]['rows'] if row['api'] == 'retransmit'] == [3]


def test_an_unanswered_fetch_does_not_put_a_consumer_behind(net):
    net.connect().fetch(0, HighWatermark=200, Records=batch(200)).ask('Fetch', 11).close()
    assert 'behind' not in ' '.join(net.texts('Fetch v11'))


def test_a_refused_attempt_is_no_connection_and_one_in_flight_has_not_failed(net):
    net.refuse()
    net.connect(None, late=True).control(True, SYN)
    told = net.told()
    assert (told['list'][0]['failed_connections'], told['table'][0]['connections']) == (1, 0)


def test_the_lag_is_unknown_while_the_offset_is_out_of_range(net):
    client = net.connect().fetch(0, HighWatermark=9, Records=batch(2)).fetch(5000, ErrorCode=1, HighWatermark=-1)
    assert net.told()['table'][0]['lag'] is None
    client.fetch(4, HighWatermark=9, LastStableOffset=9, Records=batch(2, 4))
    assert net.told()['table'][0]['lag'] == 3


def test_a_partial_count_has_its_reason(net):
    client = net.connect()
    client.send(True, client.produce_bytes(batch(5, size=100))[:-10])
    client.control(True, RST | ACK)
    remarks = [line for line in net.table().splitlines() if line.startswith('+')]
    assert remarks == ['+: The count is partial: a connection or the capture ends within a message.']


def test_columns_have_headings_and_topic_ids_a_hint(net):
    net.connect().ask('Fetch', 13, Topics=[{'TopicId': bytes(range(16)), 'Partitions': [{}]}]).answer()
    told = net.told()
    story = list(text.render(told['summaries'], 120))
    assert story[1].startswith('Each mark covers ')
    assert story[4].split() == ['Event', 'First', 'Last', '|Timeline', '|', 'Median']
    for lines in story, client_list.tabulate(told['list'], 120), [net.table()]:
        assert '--topic-names' in ''.join(lines)


def test_a_leader_that_stays_is_no_change_of_leader(net):
    client = net.connect().produce(batch())
    for leader, in_sync in (1, [1, 2]), (1, [1]), (1, [1, 2]), (2, [2]):
        partition = {'LeaderId': leader, 'ReplicaNodes': [1, 2], 'IsrNodes': in_sync}
        client.ask('Metadata', 4).answer(Topics=[{'Name': 'orders', 'Partitions': [partition]}])
        net.pause(2000)
    assert [row['measures'] for row in net.told()['stories'][0]['rows'] if row['is_change']] == [
        ['orders[0] isrNodes all → 1 of 1,2'],
        ['orders[0] isrNodes 1 of 1,2 → all'],
        ['orders[0] leaderId 1 → 2 (in sync 2 of 1,2)'],
    ]
    assert 'leaderId: orders[0]=1 at first' in net.texts('Metadata v4')


@pytest.mark.parametrize('history', [([1, 2], [1]), ([1], [1, 2])])
def test_a_leader_whose_replicas_alone_change_is_a_constant(net, history):
    client = net.connect().produce(batch())
    for in_sync in history:
        partition = {'LeaderId': 1, 'ReplicaNodes': [1, 2], 'IsrNodes': in_sync}
        client.ask('Metadata', 4).answer(Topics=[{'Name': 'orders', 'Partitions': [partition]}])
        net.pause(2000)
    assert 'leaderId: orders[0]=1' in net.texts('Metadata v4')


def test_the_records_that_a_member_has_not_acquired_are_not_counted(net):
    acquired = [{'FirstOffset': 1, 'LastOffset': 2, 'DeliveryCount': 1}]
    topic = {'TopicId': bytes(range(16)), 'Partitions': [{'Records': batch(5), 'AcquiredRecords': acquired}]}
    net.connect().ask('ShareFetch', 1, GroupId='billing', MemberId='a').answer(Responses=[topic])
    assert any(one.startswith('2 records in 1 batch') for one in net.texts('ShareFetch v1'))


@pytest.mark.parametrize(
    ('message', 'is_named'),
    [
        ('orders-dlq is invalid', False),
        ('eu.orders and orders.eu collide', False),
        ("It collides with 'orders'", True),
        ('It collides with orders.', True),
    ],
)
def test_a_longer_name_does_not_hide_a_topic_without_an_error(net, message, is_named):
    client = net.connect().ask('DeleteTopics', 6, Topics=[{'Name': 'orders'}, {'Name': 'orders-dlq'}])
    client.answer(Responses=[{'Name': 'orders'}, {'Name': 'orders-dlq', 'ErrorCode': 17, 'ErrorMessage': message}])
    assert ('no error for orders' in net.texts('DeleteTopics v6 INVALID_TOPIC_EXCEPTION')) != is_named


def test_a_refused_connection_in_the_first_frame_is_forgotten_before_any_open_one(net, monkeypatch):
    monkeypatch.setattr(connections, 'MAX_CONNECTIONS', 4)
    net.refuse()
    clients = [net.connect().produce(batch()) for _ in range(4)]
    for client in clients:
        client.close()
    rows = net.told()['stories'][0]['rows']
    assert [row['count'] for row in rows if row['api'] == 'close'] == [4]
