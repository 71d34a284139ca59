"""Silence is evidence only where the capture would show the traffic. Each rule has a case that it must not reach.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json

import pytest

from client_steps import run, writing
from hosts import Hosts
from kafkatraffic import batch
from node_steps import HOSTS, NOT_LEADER, accept_write, metadata, send_write

SURVIVORS = {1: HOSTS[1], 2: HOSTS[2]}


class View(Hosts):
    def client(self, number, name, node=1):
        return self.dial(f'10.0.1.{number}', HOSTS[node], client_id=name)

    def verdict(self):
        lines = [json.loads(line) for line in self.output('-zkafka,outcomes').splitlines()]
        return [line['text'] for line in lines if line['type'] == 'verdict']

    def stopped(self):
        return [line.split(': ')[1] for line in self.verdict() if line.startswith('Stopped')]

    def says(self, words):
        return any(words in line for line in self.verdict())

    def summaries(self, cause):
        return [found['summary'] for found in self.findings() if found['cause'] == cause]


@pytest.fixture
def net(tmp_path):
    return View(tmp_path / 'traffic.pcap')


def reading_from(client, start):
    offsets = itertools.count(start)

    def step():
        offset = next(offsets)
        client.fetch(offset, HighWatermark=offset + 1, Records=batch(1, offset))

    return step


@pytest.mark.parametrize(
    ('delay', 'offset', 'is_named'),
    [(2, 20, False), (2, 17, False), (2, 0, True), (2, 23, True), (25, 20, True)],
    ids=['at its offset', 'at its last commit', 'from the start', 'from a later end', 'much later'],
)
def test_a_consumer_has_not_stopped_if_another_goes_on_at_its_offset(net, delay, offset, is_named):
    run(net, 20, reading_from(net.client(1, 'old'), 0))
    net.pause(1000 * delay)
    run(net, 20, reading_from(net.client(2, 'new'), offset))
    assert net.stopped() == ['old'] * is_named


def test_a_consumer_that_was_there_before_takes_nothing_over(net):
    hanging, other = reading_from(net.client(1, 'hangs'), 0), reading_from(net.client(2, 'other'), 0)
    run(net, 20, hanging, other)
    run(net, 20, other)
    assert net.stopped() == ['hangs']


def test_a_consumer_that_only_peeks_takes_nothing_over(net):
    run(net, 20, reading_from(net.client(1, 'hangs'), 0))
    net.client(2, 'peeks').fetch(17, HighWatermark=21, Records=batch(1, 17)).close()
    run(net, 20, writing(net.client(3, 'feed')))
    assert 'hangs' in net.stopped()


def test_a_new_consumer_replaces_one_consumer_and_prefers_one_that_has_closed(net):
    hanging, replaced = net.client(1, 'hangs'), net.client(2, 'replaced')
    run(net, 20, reading_from(hanging, 0), reading_from(replaced, 0))
    replaced.close()
    run(net, 20, reading_from(net.client(3, 'new'), 20))
    assert net.stopped() == ['hangs']


def test_responses_without_records_do_not_make_a_successor_of_an_old_consumer(net):
    """If the snapshot length cuts the records, each request has another offset than the ledger expects."""
    hanging, other, offsets = net.client(1, 'hangs'), net.client(2, 'other'), itertools.count()
    run(net, 20, reading_from(hanging, 0), lambda: other.fetch(next(offsets)))
    run(net, 20, lambda: other.fetch(next(offsets)))
    assert net.stopped() == ['hangs']


@pytest.mark.parametrize(('silence', 'is_named'), [(1, False), (60, True)])
def test_a_broker_that_closes_explains_no_silence_from_long_before(net, silence, is_named):
    client, other = metadata(net.client(1, 'app'), [1]), writing(net.client(2, 'other'))
    run(net, 20, writing(client), other)
    run(net, silence, other)
    client.close(by_client=False)
    run(net, 20, other)
    assert net.stopped() == ['app'] * is_named


def test_the_time_at_another_broker_does_not_hide_a_later_stop(net):
    client = metadata(net.client(1, 'app'), [1])
    run(net, 20, writing(client))
    client.produce(batch(), error=NOT_LEADER)
    net.pause(25000)
    run(net, 20, writing(client))
    run(net, 15, lambda: None)
    metadata(net.client(9, 'other'), [1])
    assert net.stopped() == ['app']


@pytest.mark.parametrize(('delay', 'seconds', 'is_named'), [(2, 30, False), (25, 30, True), (2, 2, True)])
def test_the_successor_of_a_producer_starts_within_seconds_and_stays(net, delay, seconds, is_named):
    steady = writing(net.client(9, 'steady'))
    run(net, 20, steady, writing(net.client(1, 'old')))
    run(net, delay, steady)
    run(net, seconds, steady, writing(net.client(2, 'new')))
    run(net, 30 - seconds, steady)
    assert ('old' in net.stopped()) == is_named


@pytest.mark.parametrize('are_peers', [False, True])
def test_a_producer_that_comes_back_takes_over_only_if_the_two_take_turns(net, are_peers):
    first, second = writing(net.client(1, 'first')), writing(net.client(2, 'second'))
    for _ in range(2):
        run(net, 12, first, *[second] * are_peers)
        run(net, 7, second)
    run(net, 20, first)
    assert net.stopped() == ['second'] * are_peers


def test_a_successor_replaces_one_producer_and_prefers_one_that_has_closed(net):
    hanging, replaced = net.client(1, 'hangs'), net.client(2, 'replaced')
    run(net, 20, writing(hanging), writing(replaced))
    replaced.close()
    run(net, 30, writing(net.client(3, 'new')))
    assert net.stopped() == ['hangs']


@pytest.mark.parametrize(
    ('is_referred', 'shows_other_broker', 'has_paused'),
    [(True, False, False), (False, False, True), (True, True, True)],
)
def test_a_pause_after_a_referral_counts_only_if_the_capture_shows_the_other_brokers(
    net, is_referred, shows_other_broker, has_paused
):
    slow = send_write(net.client(9, 'slow'))  # Pauses are mentioned only beside a problem.
    net.pause(4000)
    accept_write(slow)
    client = metadata(net.client(1, 'app'), [1])
    if shows_other_broker:
        metadata(net.client(1, 'app', node=2), [1])
    run(net, 20, writing(client))
    if is_referred:
        client.produce(batch(), error=NOT_LEADER)
    net.pause(25000)
    run(net, 20, writing(client))
    assert net.says('no successful write is seen') == has_paused


@pytest.mark.parametrize('bootstraps', [False, True])
def test_at_one_broker_only_a_new_bootstrap_is_a_restart(net, bootstraps):
    metadata(net.client(9, 'other'), [1])
    for start in range(0, 20, 5):
        client = net.client(1, 'app')
        if bootstraps:
            metadata(client, [1])
        run(net, 5, reading_from(client, start))
        client.close()
    assert net.says('it had come back at least 3 times') == bootstraps


def test_a_consumer_that_keeps_restarting_is_named_even_if_it_never_fetches(net):
    for generation in range(1, 5):
        net.client(1, 'browser').join(generation).close()
        net.pause(7000)
    assert net.says('browser: it had come back at least 3 times')


@pytest.mark.parametrize(('leader', 'is_found'), [(1, True), (3, False)])
def test_a_broker_can_show_only_that_its_own_name_is_not_reached(net, leader, is_found):
    names = {node: f'kafka-{node}.example.org' for node in HOSTS}
    metadata(net.client(9, 'other'), [1]).produce(batch()).close()
    client = net.client(1, 'app')
    for _ in range(10):
        client.ask('Metadata', 4, Topics=[{'Name': 'orders'}]).answer(
            Brokers=[{'NodeId': node, 'Host': name, 'Port': 9092} for node, name in names.items()],
            ClusterId='east',
            Topics=[{'Name': 'orders', 'Partitions': [{'LeaderId': leader, 'ReplicaNodes': [1], 'IsrNodes': [1]}]}],
        )
        net.pause(1000)
    assert bool(net.summaries('advertised_unresolvable')) == is_found


@pytest.mark.parametrize(
    ('waits', 'leaves_after', 'is_found'),
    [(True, 0, True), (False, 0, False), (True, 60, False)],
    ids=['killed', 'graceful', 'unrelated'],
)
def test_a_broker_out_of_view_is_down_if_writes_have_waited_until_it_left(net, waits, leaves_after, is_found):
    asking, client = metadata(net.client(1, 'asks'), [1]), send_write(net.client(2, 'app'))
    net.pause(8000 * waits)
    accept_write(client)
    net.pause(1000 * leaves_after)
    metadata(asking, [1], SURVIVORS)
    expected = 'Broker 3 (10.0.0.13:9092) has left the cluster, probably without a controlled shutdown'
    assert net.summaries('broker_down') == [expected] * is_found


@pytest.mark.parametrize('partition', [{'IsrNodes': [1, 2]}, {'ReplicaNodes': [1, 2], 'IsrNodes': [1, 2]}])
def test_a_write_does_not_wait_for_a_broker_that_is_no_replica_in_sync(net, partition):
    asking, client = metadata(net.client(1, 'asks'), [1], **partition), send_write(net.client(2, 'app'))
    net.pause(8000)
    accept_write(client)
    metadata(asking, [1], SURVIVORS)
    assert not net.summaries('broker_down')
    assert net.summaries('slow')


def test_a_client_in_a_shared_line_has_its_address_if_others_have_its_id(net):
    gone, other = net.client(1, 'rdkafka'), net.client(2, 'rdkafka')
    run(net, 20, writing(gone), writing(other))
    gone.close()
    run(net, 20, writing(other))
    assert net.says('Stopped: 1 producer (rdkafka (10.0.1.1))')
