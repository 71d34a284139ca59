"""No lag is too high after the capture has lost messages, and none is given up without such a loss.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import json

import pytest

import kafkatest
import replaying
from kafkatraffic import batch
from lagging import Shop
from share_steps import ACCEPT, Queue

REBALANCE_IN_PROGRESS = 27
REQUEST, RESPONSE, BOTH = slice(-2, -1), slice(-1, None), slice(-2, None)
NOTHING = slice(0, 0)


@pytest.fixture
def shop(tmp_path):
    """The group has read and committed 20 records, and 100 more are written."""
    started = Shop(tmp_path).join().work()
    started.write(count=100)
    return started


def saved(shop, snaplen=262144):
    shop.net.write(shop.path, snaplen)
    return shop.path


def lag(shop, name, snaplen=262144):
    rows = map(json.loads, replaying.run('--only-pass', '-zkafka,clients,json', saved(shop, snaplen)).splitlines())
    [row] = [row for row in rows if row['direction'] == 'fetched']
    return row[name], row[f'partial_{name}']


def last_field(shop):
    return int(kafkatest.fields(saved(shop), ['kafka.commit_lag'], '-Ykafka.commit_lag')[-1][0][0])


def ask_to_commit(client, offset, api='OffsetCommit', version=7, **fields):
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset}]}]
    return client.ask(api, version, GroupId='billing', Topics=topics, **fields)


def answer_commit(client, error=0):
    client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'ErrorCode': error}]}])


# ----------------------------------------------------------------------------------------------------------- commit lag


@pytest.mark.parametrize(
    ('lost', 'expected'),
    [(NOTHING, (70, False)), (RESPONSE, (70, True)), (REQUEST, (40, True)), (BOTH, (40, True))],
    ids=['nothing', 'response', 'request', 'both'],
)
def test_a_lost_commit(shop, lost, expected):
    """The group fetches up to offset 80, and commits 50. A lost request may have had any fetched offset."""
    shop.fetch(most=60)
    shop.commit(offset=50)
    del shop.net.frames[lost]
    shop.member.heartbeat()
    assert lag(shop, 'commit_lag') == expected
    assert last_field(shop) == expected[0]


def test_a_bare_ack_shows_the_lost_response(shop):
    shop.commit(offset=50)
    del shop.net.frames[RESPONSE]
    shop.member.control(True)
    assert lag(shop, 'commit_lag') == (70, True)


@pytest.mark.parametrize('lost', [RESPONSE, REQUEST, BOTH])
def test_the_next_commit_is_exact_again(shop, lost):
    shop.fetch(most=60)
    shop.commit(offset=50)
    del shop.net.frames[lost]
    shop.commit(offset=60)
    assert lag(shop, 'commit_lag') == (60, False)


def test_a_refused_commit_does_not_settle_a_lost_one(shop):
    shop.commit(offset=50)
    del shop.net.frames[RESPONSE]
    answer_commit(ask_to_commit(shop.member, 50), REBALANCE_IN_PROGRESS)
    assert lag(shop, 'commit_lag') == (70, True)


@pytest.mark.parametrize('is_refused', [False, True])
def test_a_commit_without_effect_does_not_count(shop, is_refused):
    ask_to_commit(shop.member, 50)
    if is_refused:
        answer_commit(shop.member, REBALANCE_IN_PROGRESS)
        shop.member.heartbeat()
        del shop.net.frames[RESPONSE]
        shop.member.heartbeat()
    assert lag(shop, 'commit_lag') == (100, False)


def test_a_lost_write_leaves_the_lags_exact(shop):
    shop.write()
    del shop.net.frames[BOTH]
    shop.write()
    assert (lag(shop, 'lag'), lag(shop, 'commit_lag')) == ((110, False), (110, False))


@pytest.mark.parametrize(
    ('commits', 'lost', 'expected'),
    [(True, NOTHING, (70, False)), (False, NOTHING, (100, False)), (True, RESPONSE, (70, True))],
)
def test_the_lost_end_of_a_transaction(shop, commits, lost, expected):
    producer, coordinator = shop.net.connect('tx'), shop.net.connect('tx')
    coordinator.ask('AddOffsetsToTxn', 3, TransactionalId='t', GroupId='billing').answer()
    answer_commit(ask_to_commit(producer, 50, 'TxnOffsetCommit', 3, TransactionalId='t'))
    coordinator.ask('EndTxn', 3, TransactionalId='t', Committed=commits).answer()
    del shop.net.frames[lost]
    coordinator.control(True)
    assert lag(shop, 'commit_lag') == expected


def test_a_finding_does_not_count_what_a_lost_commit_has_covered(shop):
    shop.fetch(most=60)
    shop.commit(offset=50)
    del shop.net.frames[RESPONSE]
    shop.run(9).fetch(most=5)
    [found] = shop.run(36).findings()
    assert 'with a commit lag of at least 70' in found['summary']


# ------------------------------------------------------------------------------------------------------------ fetch lag


@pytest.mark.parametrize(('lost', 'expected'), [(NOTHING, (40, False)), (RESPONSE, (None, True)), (BOTH, (None, True))])
def test_a_lost_fetch(shop, lost, expected):
    shop.fetch(most=60)
    del shop.net.frames[lost]
    shop.fetcher.control(True)
    assert lag(shop, 'lag') == expected


def test_the_next_fetch_is_exact_again(shop):
    shop.fetch(most=60)
    del shop.net.frames[RESPONSE]
    shop.fetch(most=10)
    assert lag(shop, 'lag') == (30, False)


def test_a_reader_at_the_end_has_no_lag_after_a_gap(shop):
    shop.fetch()
    shop.fetch()
    del shop.net.frames[RESPONSE]
    shop.fetcher.control(True)
    assert lag(shop, 'lag') == (0, False)


def fetch_two_batches(shop):
    shop.fetcher.fetch(20, HighWatermark=120, LastStableOffset=120, Records=batch(30, 20) + batch(30, 50))


def topic_lags(shop, snaplen=262144):
    text = kafkatest.tshark('-qr', saved(shop, snaplen), '-zkafka,exchanges')
    return [row['topic_lag'] for row in csv.DictReader(text.splitlines(), delimiter='\t') if row['api'] == 'Fetch']


@pytest.mark.parametrize(('snaplen', 'expected', 'cell'), [(262144, (40, False), '40'), (300, (None, True), '')])
def test_the_snapshot_length_hides_how_far_a_response_reaches(shop, snaplen, expected, cell):
    fetch_two_batches(shop)
    assert lag(shop, 'lag', snaplen) == expected
    assert topic_lags(shop, snaplen)[-1] == cell


def test_a_response_that_the_end_of_the_capture_cuts_has_not_been_received(shop):
    shop.fetcher.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': 20}]}])
    partition = {'HighWatermark': 120, 'LastStableOffset': 120, 'Records': batch(30, 20) + batch(30, 50)}
    shop.fetcher.send(
        False, shop.fetcher.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])[:200]
    )
    assert lag(shop, 'lag') == (100, False)


@pytest.mark.parametrize(('lost', 'expected'), [(NOTHING, '17'), (BOTH, '7')])
def test_the_lag_of_a_topic_leaves_out_a_partition_that_may_have_moved(shop, lost, expected):
    """Partition 0 has a lag of 90, and then of 10. Partition 1 has one of 7."""

    def fetch(epoch, partition, offset, count, end):
        session = {'SessionId': 1, 'SessionEpoch': epoch}
        shop.fetcher.fetch(
            offset, 500, session, PartitionIndex=partition, HighWatermark=end, Records=batch(count, offset)
        )

    fetch(0, 0, 20, 10, 120)
    fetch(1, 0, 30, 80, 120)
    del shop.net.frames[lost]
    fetch(2, 1, 0, 3, 10)
    assert topic_lags(shop)[-1] == expected


# --------------------------------------------------------------------------------------------------------- share groups


@pytest.fixture
def net(tmp_path):
    return Queue(tmp_path / 'traffic.pcap')


def backlog(net):
    return net.row()['lag'], net.row()['partial_lag']


@pytest.mark.parametrize(('lost', 'expected'), [(NOTHING, (3, False)), (RESPONSE, (2, True))])
def test_a_lost_delivery_is_no_backlog(net, lost, expected):
    """Three records wait. After a loss, the first write only shows where the partition ends."""
    worker = net.started()
    worker.fetch(offsets := net.produce(10))
    del net.frames[lost]
    worker.acknowledge(offsets, ACCEPT)
    net.spend(3, net.produce)
    assert backlog(net) == expected


@pytest.mark.parametrize(('lost', 'expected'), [(NOTHING, (0, False)), (BOTH, (None, True))])
def test_a_lost_acknowledgement_is_no_backlog(net, lost, expected):
    worker = net.started()
    worker.process(net.produce(10), ACCEPT)
    del net.frames[lost]
    worker.client.control(True)
    assert backlog(net) == expected
