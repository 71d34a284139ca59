"""Harm where every request succeeds: records that are written, and not read or not committed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkarecords
import replaying
from kafkatraffic import ACK, RST, batch
from lagging import BEAT, Shop

CONTROL_BATCH, NOT_LEADER = 0x30, 6


@pytest.fixture
def shop(tmp_path):
    return Shop(tmp_path)


@pytest.mark.parametrize('joins', [True, False])
def test_a_member_that_stops_fetching_is_named(shop, joins):
    if joins:
        shop.join()
    [found] = shop.work().run(36, shop.write).findings()
    assert (found['severity'], found['client_id'], found['group']) == ('warning', 'reader', 'billing')
    assert 'did not read orders-0 for at least 39 s, with a commit lag of at least 60' in found['summary']
    assert 'written at least up to offset 79' in found['evidence']
    assert 'committed offset was 20' in found['evidence']


def test_the_stall_is_harm_without_any_cause(shop):
    [found] = shop.join().work().run(36, shop.write).findings('-okafka.find_causes:FALSE')
    assert (found['cause'], found['severity'], found['client_id']) == ('no_progress', 'warning', 'reader')


def test_an_idle_topic_is_no_stall(shop):
    assert shop.join().work().run(60, shop.fetch).findings() == []


def test_a_member_that_stops_fetching_is_named_without_a_later_end(shop):
    """20 records came in 9 s, of which the first five only show where the end was."""
    shop.write = lambda: shop.ends.update({0: 5})
    [found] = shop.join().work().run(36).findings()
    assert found['severity'] == 'warning'
    assert found['summary'].endswith('read orders-0 for at least 39 s, and had not recovered when the capture ended')


def test_a_member_that_fetches_again_has_recovered_without_new_records(shop):
    [found] = shop.join().work().run(36).run(6, shop.fetch).findings()
    assert (found['severity'], found['outcome']) == ('note', 'recovered')


def test_a_member_may_pause_a_topic_that_has_long_been_idle(shop):
    assert shop.join().work().run(30, shop.fetch).run(60).findings() == []


def test_a_stall_shows_without_the_producer(shop):
    shop.join().work().write()
    shop.fetch()
    [found] = shop.run(36).findings()
    assert 'did not read orders-0 for at least 36 s, with a commit lag of at least 5' in found['summary']


def test_a_member_that_prefetches_stalls_in_its_commits(shop):
    [found] = shop.join().work().run(36, shop.write, shop.fetch).findings()
    assert 'committed no progress in orders-0 for at least 39 s, with a commit lag of at least 60' in found['summary']


def test_rare_commits_are_no_stall(shop):
    shop.join()
    for _ in range(3):
        shop.run(60, shop.write, shop.fetch).commit()
    assert shop.run(120, shop.write, shop.fetch).findings() == []


def test_a_marker_need_not_be_committed(shop):
    shop.join().work()
    markers = b''.join(
        kafkarecords.batch([kafkarecords.record(0, b'\0\0\0\1', bytes(6))], CONTROL_BATCH, offset)
        for offset in (20, 21)
    )
    shop.fetcher.fetch(20, HighWatermark=22, LastStableOffset=22, Records=markers)
    shop.ends[0] = shop.fetched[0] = 22
    assert shop.run(60, shop.fetch).findings() == []


@pytest.mark.parametrize(('poll_interval', 'severity'), [(300, 'note'), (40, 'warning')])
def test_a_stall_that_ends_is_judged_by_the_poll_interval(shop, poll_interval, severity):
    [found] = shop.join(poll_interval=poll_interval).work().run(60, shop.write).work().findings()
    assert (found['severity'], found['outcome']) == (severity, 'recovered')


@pytest.mark.parametrize(('last', 'severity'), [(45, 'note'), (150, 'warning')])
def test_long_batches_set_the_standard_for_the_last_one(shop, last, severity):
    shop.join().work()
    for _ in range(2):
        shop.run(60, shop.write).work(3)
    assert shop.run(last, shop.write).severities() == [severity]


def test_a_member_that_works_on_older_records_is_not_stalled(shop):
    shop.join((0, 1)).write(0, 100)
    shop.write(1)
    shop.commit(1)
    shop.fetch(0)
    shop.fetch(1)
    offsets = iter(range(1, 100))
    assert shop.run(60, lambda: shop.commit(0, next(offsets))).findings() == []


def test_one_stalled_partition_is_found_beside_one_that_works(shop):
    shop.join((0, 1)).run(6, lambda: shop.write(1), lambda: shop.fetch(1), lambda: shop.commit(1))
    [found] = shop.run(45, lambda: shop.write(1), shop.write, shop.fetch, shop.commit).findings()
    assert 'did not read orders-1' in found['summary']


@pytest.mark.parametrize(('leads', 'others', 'is_found'), [(True, (), True), (True, (1,), False), (False, (), False)])
def test_a_partition_is_unread_only_if_nobody_can_have_it(shop, leads, others, is_found):
    shop.join(others=others, leads=leads).work()
    found = shop.run(36, lambda: shop.write(1), shop.write, shop.fetch, shop.commit).findings()
    assert [one['summary'].split(' for ')[0] for one in found] == ['Group billing did not read orders-1'] * is_found


@pytest.mark.parametrize('rounds', [(4, 12), (12, 4)])
def test_each_of_two_stalls_in_one_entry_is_described_once(shop, rounds):
    """The members of two groups each fetch for so many rounds."""
    members = {group: shop.net.connect(group) for group in ('audit', 'billing')}
    for number in range(30):
        shop.write()
        for (group, member), limit in zip(members.items(), rounds, strict=True):
            member.ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId='a').answer()
            if number < limit:
                end = shop.ends[0]
                member.fetch(end - 5, HighWatermark=end, LastStableOffset=end, Records=batch(5, end - 5))
        shop.net.pause(BEAT * 1000)
    assert len(shop.findings()) == 2
    page = replaying.page(shop.path)
    assert page.count('(growing_lag)') == 1
    for limit in rounds:
        assert page.replace('for at least', 'for').count(f'orders-0 for {(30 - limit) * BEAT} s') == 1


def test_a_replica_that_has_no_new_records(shop):
    shop.fetcher = shop.net.connect('reader', '10.0.0.3')
    shop.join().work()
    [found] = shop.run(36, shop.write, lambda: shop.fetcher.fetch(20, HighWatermark=20)).findings()
    assert 'got no records of orders-0 for at least 36 s, with a commit lag of at least 60' in found['summary']


@pytest.mark.parametrize(('attempts', 'is_found'), [(2, False), (5, True)])
def test_responses_that_are_cut_off_again_and_again(shop, attempts, is_found):
    def abandon():
        client = shop.net.connect('reader')
        client.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': 20}]}])
        partition = {'HighWatermark': 25, 'Records': batch(5, 20, size=100)}
        client.send(False, client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])[:200])
        client.control(True, RST | ACK)

    found = shop.join().work().run(attempts * BEAT, shop.write, abandon).findings()
    assert ['got no whole Fetch response for orders-0' in one['summary'] for one in found] == [True] * is_found


def test_a_member_that_was_sent_to_another_broker_is_not_accused(shop):
    shop.join().work().fetcher.fetch(20, ErrorCode=NOT_LEADER)
    assert 'warning' not in shop.run(36, shop.write).severities()


def test_a_topic_that_was_created_again_has_no_backlog(shop):
    shop.join().work()
    shop.ends.clear()
    shop.fetched.clear()
    assert shop.work(3).run(36, shop.fetch).findings() == []


@pytest.mark.parametrize('commits', [True, False])
def test_a_group_that_has_gone_is_a_note(shop, commits):
    shop.join().run(12, shop.write, shop.fetch, *[shop.commit] * commits)
    found = shop.run(15, shop.write, beats=False).findings()
    assert [(one['severity'], one['group']) for one in found] == [('note', 'billing')] * commits


def test_a_member_that_waits_for_a_rebalance_is_not_blamed(shop):
    shop.join().work().member.ask('JoinGroup', 4, GroupId='billing', MemberId='a', RebalanceTimeoutMs=300000)
    [found] = shop.run(36, shop.write, beats=False).findings()
    assert 'waited for its group to finish a rebalance' in found['evidence']
    assert 'thread dump' not in found['advice']


@pytest.mark.parametrize(('backlog', 'most', 'is_behind'), [(0, 2, True), (200, 7, False)])
def test_a_slow_topic_can_outrun_its_reader(shop, backlog, most, is_behind):
    shop.join().write(count=backlog + 1)
    found = shop.run(60, shop.write, lambda: shop.fetch(most=most), shop.commit).findings()
    assert ['falls behind' in one['summary'] for one in found] == [True] * is_behind


def test_a_reader_that_has_caught_up_has_no_finding(shop):
    assert shop.join().run(60, shop.write, lambda: shop.fetch(most=2), shop.commit).work().findings() == []


def test_each_partition_of_a_request_counts_in_full(shop):
    def write_two():
        data = [{'Index': partition, 'Records': batch(5)} for partition in (0, 1)]
        shop.writer.ask('Produce', 7, Acks=-1, TopicData=[{'Name': 'orders', 'PartitionData': data}])
        written = [{'Index': partition, 'BaseOffset': shop.ends[partition]} for partition in (0, 1)]
        shop.writer.answer(Responses=[{'Name': 'orders', 'PartitionResponses': written}])
        shop.ends.update({0: 5, 1: 5})

    [found] = shop.join().work().run(36, write_two).findings()
    assert 'orders-0 for at least 39 s, with a commit lag of at least 60' in found['summary']


def test_records_that_arrive_just_before_two_commits_show_no_rhythm(shop):
    """The group commits once a minute, as a sink connector does."""

    def deliver(partition):
        shop.write(partition)
        shop.fetch(partition)

    def poll():
        shop.fetch(0)
        shop.fetch(1)

    shop.join((0, 1))
    for _ in range(3):
        deliver(0)
        shop.run(57, poll)
        deliver(1)
        shop.run(3, poll)
        shop.commit(0)
        shop.commit(1)
    deliver(1)
    assert shop.run(45, poll).findings() == []


@pytest.mark.parametrize('is_written', [False, True])
def test_records_that_were_fetched_by_topic_id_do_not_wait(shop, is_written):
    """The capture lacks the Metadata that ties the ID to the name."""
    topic = {'TopicId': b'x' * 16}
    shop.run(6, shop.write).commit(offset=10)
    shop.run(6).write()
    shop.fetcher.ask('Fetch', 13, Topics=[{**topic, 'Partitions': [{'FetchOffset': 10}]}])
    shop.fetcher.answer(Responses=[{**topic, 'Partitions': [{'HighWatermark': 15, 'Records': batch(5, 10)}]}])
    shop.commit(offset=15)
    step = shop.write if is_written else lambda: shop.fetcher.ask('Fetch', 13, SessionEpoch=1).answer()
    assert shop.run(27, step).severities() == ['warning'] * is_written


def move_to_broker(shop):
    """Gives the producer another host, so that only the broker is in all connections."""
    net = shop.net
    send = shop.writer.send

    def send_from_elsewhere(from_client, octets):
        own, net.CLIENT = net.CLIENT, bytes((10, 0, 0, 7))
        send(from_client, octets)
        net.CLIENT = own

    shop.writer.send = send_from_elsewhere
    return shop


@pytest.mark.parametrize(('offsets', 'is_stalled'), [((5,), False), ((5, 10), False), ((5, 5), True)])
def test_a_member_that_only_commits_at_this_broker_may_read_from_a_follower(shop, offsets, is_stalled):
    move_to_broker(shop).run(9, shop.write)
    for offset in offsets:
        shop.commit(offset=offset)
    assert shop.run(45, shop.write).severities() == ['warning'] * is_stalled


@pytest.mark.parametrize('rack', ['', 'east'])
def test_a_new_owner_may_read_in_its_own_rack(shop, rack):
    move_to_broker(shop).member.heartbeat()
    shop.write()
    shop.fetcher.fetch(0, request={'RackId': rack}, HighWatermark=5, Records=batch(5))
    shop.member = shop.net.connect('successor')
    assert shop.join().run(45).severities() == ['warning'] * (not rack)


@pytest.mark.parametrize(('poll_interval', 'severity'), [(300, 'note'), (20, 'warning')])
def test_a_stalled_member_that_fetches_again_is_sent_to_another_broker(shop, poll_interval, severity):
    shop.join(poll_interval=poll_interval).work().run(36, shop.write).fetcher.fetch(20, ErrorCode=NOT_LEADER)
    [found] = [one for one in shop.run(60).findings() if one['cause'] == 'growing_lag']
    assert (found['severity'], found['outcome']) == (severity, 'unknown')
    assert 'for at least 39 s, with a commit lag of at least 60' in found['summary']
    assert found['summary'].endswith('; the capture shows no recovery')


def test_a_stall_is_not_known_to_last_once_the_partition_is_given_away(shop):
    [found] = shop.join().work().run(36, shop.write).join(partitions=()).run(60, shop.write).findings()
    assert 'a commit lag of at least 60' in found['summary']
    assert found['summary'].endswith('; the capture shows no recovery')


@pytest.mark.parametrize('has_moved', [False, True])
def test_a_slow_reader_may_catch_up_at_another_broker(shop, has_moved):
    shop.join().run(60, shop.write, lambda: shop.fetch(most=2))
    if has_moved:
        shop.fetcher.fetch(40, ErrorCode=NOT_LEADER)
        shop.run(60)
    [found] = [one for one in shop.findings() if 'falls behind' in one['summary']]
    assert found['outcome'] == ('unknown' if has_moved else 'failed')


def test_a_reader_may_take_a_long_time_to_catch_up(shop):
    shop.join().run(30, lambda: shop.write(count=100), lambda: shop.fetch(most=2))
    assert shop.run(900, lambda: shop.fetch(most=2)).run(6, shop.fetch).findings() == []


def test_a_reader_that_fell_behind_before_its_group_was_known_catches_up(shop):
    shop.run(30, shop.write, lambda: shop.fetch(most=2), beats=False)
    assert shop.run(6, shop.commit).work().findings() == []


@pytest.mark.parametrize(('rounds', 'cuts'), [(3, 1), (1, 5)])
def test_an_idle_partition_does_not_suffer_from_responses_that_were_cut_off(shop, rounds, cuts):
    def abandon():
        client = shop.net.connect('reader')
        client.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'Partition': 1, 'FetchOffset': 0}]}])
        response = client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [{'PartitionIndex': 1}]}])
        client.send(False, response[:-10])
        client.control(True, RST | ACK)

    shop.join((0, 1)).work()
    for _ in range(rounds):
        shop.run(cuts * BEAT, abandon).run(12, lambda: shop.fetch(1))
    assert shop.severities() == ['note'] * (cuts > 1)


def test_the_title_fits_a_group_that_has_gone(shop):
    shop.join().work().run(15, shop.write, beats=False).findings()
    causes = map(json.loads, replaying.run('--only-pass', '-zkafka,causes', shop.path).splitlines())
    assert 'stops reading' in next(one['title'] for one in causes if one['cause'] == 'growing_lag')
