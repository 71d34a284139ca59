"""A healthy stream processor restores state, writes in bursts and is replaced. The page takes none of that for a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
import re

import pytest

import audit
import replaying
from client_steps import reading, run, wait, writing
from kafkatraffic import Traffic, batch


class Processors(Traffic):
    def output(self, statistic):
        self.write(self.path, 262144)
        return replaying.run('--only-pass', f'-zkafka,{statistic}', self.path)

    def objects(self, statistic):
        return [json.loads(line) for line in self.output(statistic).splitlines()]

    def verdict(self):
        lines = [one['text'] for one in self.objects('outcomes') if one['type'] == 'verdict']
        assert audit.audit(self.path) == []
        return lines

    def findings(self, cause):
        self.write(self.path, 262144)
        return [one for one in replaying.findings(self.path) if one['cause'] == cause]


@pytest.fixture
def net(tmp_path):
    traffic = Processors()
    traffic.path = tmp_path / 'traffic.pcap'
    return traffic


def write(client, topic, offset=0, partition=0):
    data = [{'Name': topic, 'PartitionData': [{'Index': partition, 'Records': batch()}]}]
    client.ask('Produce', 7, Acks=-1, TopicData=data)
    client.answer(Responses=[{'Name': topic, 'PartitionResponses': [{'Index': partition, 'BaseOffset': offset}]}])


def appending(client, start):
    offsets = itertools.count(start)
    return lambda: write(client, 'orders', next(offsets))


def load(net, client, count, end):
    """Reads one record a second from a partition whose end stays where it is."""
    for offset in range(count):
        client.fetch(offset, HighWatermark=end, Records=batch(1, offset))
        net.pause(1000)
    client.fetch(count, HighWatermark=end, Records=b'')


@pytest.mark.parametrize(('count', 'end', 'is_named'), [(0, 0, False), (2, 2, False), (12, 12, False), (8, 12, True)])
def test_a_reader_that_loads_a_partition_has_stopped_only_if_it_has_not_reached_the_end(net, count, end, is_named):
    load(net, net.connect('restore'), count, end)
    run(net, 30, appending(net.connect('task'), end))
    *stopped, active = net.verdict()
    assert [line.split(': ')[1] for line in stopped] == ['restore'] * is_named
    assert active == 'Active: 1 producer (task).'


@pytest.mark.parametrize('sign', ['the end moves', 'it looks up a later end', 'it waits at the end'])
def test_a_reader_that_follows_a_partition_has_stopped(net, sign):
    client = net.connect('tail')
    if sign == 'the end moves':
        run(net, 4, reading(client))
    elif sign == 'it looks up a later end':
        load(net, client, 4, 4)
        client.ask('ListOffsets', 2).answer(Topics=[{'Name': 'orders', 'Partitions': [{'Offset': 5}]}])
    else:
        load(net, client, 4, 4)
        run(net, 8, lambda: client.fetch(4, HighWatermark=4))
    run(net, 30, appending(net.connect('feed'), 4))
    assert net.verdict()[0].startswith('Stopped: tail: last Fetch')


def test_a_reader_that_loads_twice_is_neither_active_nor_stopped(net):
    client, step = net.connect('restore'), appending(net.connect('task'), 0)
    load(net, client, 0, 0)
    run(net, 40, step)
    client.fetch(40, HighWatermark=40)
    run(net, 10, step)
    assert net.verdict() == ['Active: 1 producer (task).']


def test_closing_a_fetch_session_is_no_work(net):
    client = net.connect()
    run(net, 10, reading(client))
    wait(net, 40)
    client.ask('Fetch', 11, SessionId=7, SessionEpoch=-1).answer()
    assert net.verdict()[0].startswith('Stopped: app: last Fetch at 9 of 50 s')


def test_the_lag_of_a_reader_that_has_loaded_a_partition_is_explained_and_not_first(net):
    load(net, net.connect('restore'), 2, 2)
    run(net, 30, appending(net.connect('task'), 2))
    net.connect('behind').fetch(20, HighWatermark=32, Records=batch(5, 20))
    lags = [(row['client_id'], row['lag']) for row in net.objects('clients,json') if row['direction'] == 'fetched']
    assert lags == [('behind', 7), ('restore', 30)]
    assert net.output('clients').count('it had read to the end; the lag is of later records') == 1


def test_records_before_an_earlier_delivery_are_progress(net):
    client = net.connect().fetch(9, HighWatermark=10, Records=batch(1, 9))
    net.pause(3000)
    client.fetch(0, HighWatermark=10, Records=batch(10))
    [row] = net.objects('clients,json')
    assert row['last_progress'] > row['first_progress']
    assert row['repeated_records'] == 1


@pytest.mark.parametrize(('topic', 'is_named'), [('repartition', False), ('changelog', True)])
def test_a_successor_must_take_over_the_main_topic(net, topic, is_named):
    old = net.connect('old')
    run(net, 20, lambda: write(old, 'repartition'))
    write(old, 'changelog')
    old.close()
    new = net.connect('new')
    run(net, 30, lambda: write(new, topic))
    assert [line for line in net.verdict() if line.startswith('Stopped')] == [
        'Stopped: 1 producer (old), at 20 of 49 s.'
    ] * is_named


@pytest.mark.parametrize(('count', 'start'), [(10, 'Active: 1 producer'), (1, 'Also: app: its rate of records fell')])
def test_the_time_between_two_flushes_is_no_slowdown(net, count, start):
    client = net.connect()
    for _ in range(2):
        run(net, 25, writing(client, 10))
        run(net, 5, writing(client, 500))
    run(net, 25, writing(client, count))
    [line] = net.verdict()
    assert line.startswith(start)


@pytest.mark.parametrize(('rounds', 'waits', 'is_found'), [(6, 2, False), (1, 4, False), (1, 8, True)])
def test_short_waits_behind_a_long_poll_count_only_if_they_are_frequent(net, rounds, waits, is_found):
    client = net.connect()
    for _ in range(rounds):
        for _ in range(waits):
            client.ask('Fetch', 11, MaxWaitMs=500).ask('ListOffsets', 2)
            net.pause(500)
            client.answer().answer()
        net.pause(20000)
    assert bool(net.findings('behind_long_poll')) == is_found


@pytest.mark.parametrize('closes', [False, True])
def test_a_member_that_ends_without_leaving_gets_its_own_advice(net, closes):
    member = net.connect('old').heartbeat()
    if closes:
        member.close()
    leader = net.connect('new').ask('JoinGroup', 4, GroupId='billing', MemberId='b', ProtocolType='consumer')
    net.pause(45000)
    leader.answer(GenerationId=2, MemberId='b', Members=[{'MemberId': 'b'}])
    [finding] = net.findings('session_timeout')
    assert ('without leaving the group' in finding['advice']) == closes
    assert ('garbage collection' in finding['advice']) != closes


def test_a_member_that_only_rejoins_after_the_removal_of_another_is_active(net):
    healthy, gone = net.connect('healthy').join(1, 'ab'), net.connect('gone')
    gone.ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='b').answer().close()
    fetch = reading(net.connect('healthy'))
    healthy.heartbeat(1, error=27)
    healthy.ask('JoinGroup', 4, GroupId='billing', MemberId='a', RebalanceTimeoutMs=300000, ProtocolType='consumer')
    run(net, 45, fetch)  # In a cooperative rebalance, it keeps its partitions.
    healthy.answer(GenerationId=2, MemberId='a', Members=[{'MemberId': 'a'}]).heartbeat(2, error=27).join(3)
    run(net, 30, fetch, lambda: healthy.heartbeat(3))
    [finding] = net.findings('session_timeout')
    assert (finding['client_id'], finding['harm'].split()[0]) == ('gone', 'healthy')
    assert 'Active: 1 consumer (healthy).' in net.verdict()
    assert re.findall(r'story FILE (\w+)', net.output('diagnosis')) == ['gone']


def test_the_member_that_takes_over_from_a_frozen_one_is_active_and_not_suspected(net):
    frozen, peer, feed = net.connect('frozen'), net.connect('peer'), net.connect('feed')
    offsets, polls = itertools.count(), reading(peer)

    def feed_both():
        offset = next(offsets)
        write(feed, 'orders', offset)
        write(feed, 'orders', offset, partition=1)

    peer.join(1, members='ab')
    feed_both()
    for _ in range(2):
        frozen.ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='b').answer()
        frozen.fetch(0, PartitionIndex=1, HighWatermark=1, Records=batch())
    run(net, 45, peer.heartbeat, polls, feed_both)
    peer.join(2, partitions=(0, 1))
    run(net, 30, lambda: peer.heartbeat(2), polls, feed_both)  # it restores the state of the new partition
    peer.fetch(1, PartitionIndex=1, HighWatermark=76, Records=batch(75, 1))
    run(net, 3, lambda: peer.heartbeat(2), polls)
    page = net.output('diagnosis').splitlines()
    assert '1 consumer (peer)' in next(line for line in page if line.startswith('Active'))
    assert [line.split()[-1] for line in page if 'kafkashark story' in line] == ['frozen']
