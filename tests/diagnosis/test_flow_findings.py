"""Findings about consumers, producers and nodes claim no more than their capture shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib
import re

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch
from lagging import Shop

BROKERS = [('10.0.0.2', 9092), ('10.0.0.3', 9092), ('10.0.0.4', 9092)]


@pytest.fixture
def path(tmp_path: pathlib.Path) -> pathlib.Path:
    return tmp_path / 'traffic.pcap'


def finding_in(net: Traffic, path: pathlib.Path, cause: str) -> dict:
    net.write(path)
    return next(one for one in replaying.findings(path) if one['cause'] == cause)


def test_a_new_owner_is_not_given_the_fetch_of_the_former_one(tmp_path: pathlib.Path) -> None:
    shop = Shop(tmp_path).join().work()
    handover = len(shop.net.frames)
    shop.member = shop.net.connect('successor')
    shop.join().run(45, shop.write)
    [finding] = [one for one in shop.findings() if one['cause'] == 'growing_lag']
    assert finding['summary'].startswith('successor (10.0.0.1) did not read orders-0')
    assert min(finding['frames']) > handover
    assert 'subscribes' in finding['advice']


def test_a_consumer_that_fetched_during_its_stall_is_not_said_to_have_read_nothing(tmp_path: pathlib.Path) -> None:
    shop = Shop(tmp_path).join().work()
    shop.run(30, shop.write, shop.fetch).run(30, shop.write)
    [finding] = shop.findings()
    assert 'stalled on orders-0' in finding['summary']
    assert 'a commit lag of at least 100' in finding['summary']  # 20 writes of 5 records


@pytest.mark.parametrize('connections', [12, 13])  # the last one goes to another broker than the first, or to the same
def test_the_filter_of_short_connections_covers_all_brokers(path: pathlib.Path, connections: int) -> None:
    net = Traffic()
    for number in range(connections):
        host, _ = BROKERS[number % len(BROKERS)]
        net.connect(broker=host).produce(batch()).close()
    finding = finding_in(net, path, 'connection_churn')
    assert finding['summary'].endswith('keeps opening short-lived connections')
    streams = kafkatest.tshark('-r', str(path), '-Y', finding['filter'], '-Tfields', '-etcp.stream')
    assert len(set(streams.split())) == connections


def test_a_leader_change_does_not_deny_the_retry_of_an_unanswered_write(path: pathlib.Path) -> None:
    net = Traffic()
    former = net.connect().metadata(BROKERS)
    former.stream(True, former.produce_bytes(batch()))
    former.close(by_client=False)
    net.connect(broker='10.0.0.3').metadata(BROKERS, leaders=(2,)).produce(batch())
    assert finding_in(net, path, 'leader_change')['summary'] == 'At least 1 leader change'


def test_a_busy_loop_cites_the_wait_of_its_own_requests(path: pathlib.Path) -> None:
    net = Traffic()
    client = net.connect()
    for _ in range(60):
        client.fetch(0, wait=1)
    client.fetch(0, wait=500)
    assert 'MaxWaitMs 1 ' in finding_in(net, path, 'fetch_busy_loop')['evidence']


def test_a_member_that_vanishes_has_not_left(path: pathlib.Path) -> None:
    net = Traffic()
    net.connect().join(1, members=('a', 'b')).join(2)
    assert finding_in(net, path, 'rebalance')['summary'].endswith('(0 joined, 1 gone)')


def test_the_age_of_an_open_transaction_is_a_lower_bound(path: pathlib.Path) -> None:
    net = Traffic()
    client = net.connect()
    for _ in range(30):
        client.fetch(5, request={'IsolationLevel': 1}, HighWatermark=9, LastStableOffset=5)
        net.pause(10000)
    assert re.search(r'for at least \d+ s', finding_in(net, path, 'hanging_transaction')['summary'])
