"""Share groups that are stuck, give up records or reject them, and their rows in the table of clients.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

from kafkatraffic import batch
from scenarios import scenario
from share_steps import ACCEPT, BROKER, GAP, REJECT, RELEASE, RENEW, TOPIC_ID, Queue, Worker

NOT_LEADER, INVALID_RECORD_STATE = 6, 121


@pytest.fixture
def net(tmp_path):
    return Queue(tmp_path / 'traffic.pcap')


# --------------------------------------------------------------------------------------------------------------- stalls


def test_a_worker_hangs_while_records_pile_up(net):
    net.started().fetch(net.produce())
    net.spend(30, net.produce)
    alarm = net.only_alarm()
    assert (alarm['cause'], alarm['client_id'], alarm['group']) == ('growing_lag', 'one', 'billing')
    assert 'for at least 30 s, with a lag of at least 31' in alarm['summary']
    assert 'acquired offset 6' in alarm['evidence']
    assert (net.row()['lag'], net.row()['partial_lag']) == (31, False)


def test_a_lost_delivery_does_not_hide_a_later_stall(net):
    worker = net.started()
    worker.fetch(net.produce())
    del net.frames[-1]
    worker.acknowledge([6], ACCEPT)
    worker.accept_each(net.produce())
    worker.fetch(net.produce())
    net.spend(30, net.produce)
    assert [severity for severity, _ in net.summaries('growing_lag')] == ['warning']


def test_another_member_goes_on_for_the_one_that_hangs(net):
    net.started().fetch(net.produce())
    other = net.worker('two', '10.0.0.12')
    net.spend(15, lambda: other.process(net.produce(), ACCEPT))
    other.process([6], ACCEPT, count=2)
    net.spend(15, lambda: other.process(net.produce(), ACCEPT))
    assert net.alarms() == []


def test_each_group_on_a_topic_has_its_own_queue(net):
    net.started().fetch(net.produce())
    other = net.worker('two', '10.0.0.12', group='audit')
    net.spend(30, lambda: other.process(net.produce(), ACCEPT))
    assert net.only_alarm()['group'] == 'billing'
    assert net.row('two')['lag'] == 0


@pytest.mark.parametrize(('lock_ms', 'seconds', 'alarms'), [(15000, 30, 1), (15000, 18, 0), (60000, 50, 0)])
def test_a_worker_sends_heartbeats_and_never_acknowledges(net, lock_ms, seconds, alarms):
    worker = net.worker(lock_ms=lock_ms)
    worker.fetch([7])
    net.spend(seconds, worker.heartbeat)
    assert [alarm['cause'] for alarm in net.alarms()] == ['growing_lag'] * alarms


@pytest.mark.parametrize(
    'leave',
    [
        Worker.close_session,
        lambda worker: worker.fetch(forgets=True),
        lambda worker: worker.fetch(ErrorCode=NOT_LEADER),
    ],
    ids=['closes its session', 'forgets the partition', 'is referred'],
)
def test_a_worker_is_not_blamed_for_a_partition_that_it_has_left(net, leave):
    worker = net.started()
    worker.fetch(net.produce())
    net.produce()
    leave(worker)
    net.spend(40, worker.heartbeat)
    assert net.summaries('growing_lag') == []


@pytest.mark.parametrize('has_writes', [False, True])
def test_renewals_are_a_stall_only_while_other_records_wait(net, has_writes):
    worker = net.started()
    worker.fetch(net.produce())
    for _ in range(10):
        net.spend(3, *[net.produce] * has_writes)
        worker.fetch(acknowledges=[6], types=[RENEW])
    assert ['kept renewing' in alarm['evidence'] for alarm in net.alarms()] == [True] * has_writes


def test_a_capture_that_begins_during_a_stall(net):
    worker = net.worker()
    for _ in range(10):
        worker.fetch(acknowledges=[6], types=[RENEW])
        net.end = max(net.end, 500)
        net.spend(3, net.produce)
    assert 'acquired offset 6' in net.only_alarm()['evidence']
    assert net.row()['partial_lag']
    assert net.row()['lag'] <= 31  # The records before offset 500 may have been delivered.


def test_a_delivery_after_an_expired_lock_is_no_progress(net):
    worker = net.worker()
    for count in 1, 2, 3:
        worker.fetch(range(10), count)
        worker.poll(15 if count < 3 else 1)
    assert 'finished no record' in net.only_alarm()['summary']
    row = net.row()
    assert row['last_progress'] == row['first_progress']
    assert (row['repeated_records'], row['lag'], row['partial_lag']) == (20, 10, True)


@pytest.mark.parametrize(('silence', 'duration'), [(0, 'for 30 s'), (15, 'for at least 30 s')])
def test_a_stall_that_ends_is_a_note(net, silence, duration):
    worker = net.started()
    worker.fetch(net.produce())
    for _ in range(10):
        net.spend(3, net.produce)
        worker.fetch(acknowledges=[6], types=[RENEW])
    net.spend(silence)
    worker.fetch(range(7, net.end), acknowledges=[6])
    ((severity, summary),) = net.summaries('growing_lag')
    assert (severity, summary.endswith('an acknowledgement followed')) == ('note', True)
    assert duration in summary


def test_an_idle_queue_is_no_stall(net):
    worker = net.started()
    worker.poll(40)
    worker.process(net.produce(), ACCEPT)
    assert net.summaries('growing_lag') == []
    assert net.row()['lag'] == 0


@pytest.mark.parametrize(('is_closed', 'severity'), [(False, 'warning'), (True, 'note')])
def test_nobody_acquires_the_records(net, is_closed, severity):
    worker = net.started()
    if is_closed:
        worker.close_session()
    net.spend(30, net.produce)
    ((found, summary),) = net.summaries('growing_lag')
    assert (found, summary.startswith('Group billing')) == (severity, True)


def test_a_member_that_is_busy_with_another_partition_may_wait_for_a_transaction(net):
    worker = net.started()
    worker.partition = 1
    for offset in range(30):
        net.spend(1, net.produce)
        worker.process([offset], ACCEPT)
    assert [severity for severity, _ in net.summaries('growing_lag')] == ['note']


def test_a_stall_is_followed_for_more_than_an_hour(net):
    net.started().fetch(net.produce())
    for _ in range(70):
        net.pause(60000)
        net.produce()
    assert 'with a lag of at least 71' in net.only_alarm()['summary']


def test_a_leader_that_returns_has_no_old_backlog(net):
    worker = net.started()
    net.spend(2, net.produce)
    worker.close_session()
    net.spend(60, worker.heartbeat)
    net.end += 1000
    net.spend(5, net.produce, worker.heartbeat)
    assert net.summaries('growing_lag') == []


def test_a_lost_acknowledgement_is_no_stall(net):
    worker = net.worker()
    worker.fetch([7])
    before = len(net.frames)
    worker.acknowledge([7], ACCEPT)
    del net.frames[before]
    net.spend(30, worker.heartbeat)
    assert net.summaries('growing_lag') == []
    assert net.row()['partial_acknowledgements']


# ------------------------------------------------------------------------------------------------ records that are lost


@scenario('Share group billing gave up at least 1 record', 'offset 7', '5 times', 'share.delivery.count.limit')
def delivery_limit(net, faulty):
    worker = Worker(net.connect())
    worker.accept_each(range(2, 7))
    worker.release([7], 4)
    worker.process([7], RELEASE if faulty else ACCEPT, count=5)
    worker.poll(3)


@pytest.mark.parametrize('limit', [2, 3, 5, 9])
def test_records_are_counted_at_any_delivery_limit(net, limit):
    worker = net.started()
    for _ in range(3):
        worker.release(net.produce(4), limit)
    worker.poll(12)
    assert 'gave up at least 12 records' in net.only_alarm()['summary']
    assert f'offset 6 of eHh4eHh4eHh4eHh4eHh4eA-0. It was delivered {limit} times' in net.only_alarm()['evidence']
    assert net.row()['lag'] == 0


def test_only_the_released_records_of_a_batch_are_counted(net):
    worker = net.started()
    offsets = net.produce(5)
    worker.release(offsets, 2)
    worker.process(offsets, RELEASE, ACCEPT, GAP, RELEASE, RELEASE, count=3)
    worker.poll(70)
    assert 'gave up at least 3 records' in net.only_alarm()['summary']


def test_a_record_is_given_up_when_its_last_lock_expires(net):
    worker = net.started()
    offsets = net.produce()
    for count in 1, 2, 3:
        worker.fetch(offsets, count)
        for _ in range(18 if count == 3 else 15):
            net.pause(1000)
            worker.process(net.produce(), ACCEPT)
    assert 'gave up at least 1 record' in net.only_alarm()['summary']
    assert 'was not acknowledged after' in net.only_alarm()['evidence']


def test_a_record_that_returns_late_or_to_another_member_is_not_given_up(net):
    worker = net.started()
    offsets = net.produce()
    worker.release(offsets, 6)
    worker.poll(5)
    net.worker('two', '10.0.0.12').process(offsets, ACCEPT, count=7)
    worker.poll(15)
    assert net.summaries('delivery_limit') == []


@pytest.mark.parametrize(('error', 'is_given_up'), [(0, True), (None, False), (INVALID_RECORD_STATE, False)])
def test_a_release_frees_a_record_only_when_the_broker_confirms_it(net, error, is_given_up):
    worker, other = net.started(), net.worker('two', '10.0.0.12')
    worker.release(offsets := net.produce(), 2)
    worker.fetch(offsets, 3)
    if error is None:
        worker.send_acknowledgement(offsets, RELEASE)
    else:
        worker.acknowledge(offsets, RELEASE, error=error)
    net.spend(5, lambda: other.process(net.produce(), ACCEPT))
    assert len(net.summaries('delivery_limit')) == is_given_up


def test_a_capture_ends_before_a_released_record_could_return(net):
    net.started().release(net.produce(), 5)
    assert net.summaries('delivery_limit') == []


@pytest.mark.parametrize(('releases', 'records', 'severities'), [(2, 5, []), (3, 1, ['note']), (3, 3, ['warning'])])
def test_a_worker_among_others_cannot_be_sure(net, releases, records, severities):
    worker = net.worker()
    for offset in range(0, 10 * records, 10):
        worker.release([offset], releases)
    worker.accept_each([100, 110])
    worker.poll(15)
    found = net.summaries('delivery_limit')
    assert [severity for severity, _ in found] == severities
    assert all(f'may have given up {records} record' in summary for _, summary in found)


def test_a_higher_delivery_count_refutes_a_guessed_limit(net):
    worker = net.worker()
    for offset in range(0, 50, 10):
        worker.release([offset], 3)
    worker.poll(70)
    worker.process([60], ACCEPT, count=4)
    assert net.summaries('delivery_limit') == []


@pytest.mark.parametrize(('types', 'line'), [((REJECT, ACCEPT), 'Also:'), ((REJECT, REJECT), 'WARNING')])
def test_the_verdict_counts_rejected_records(net, types, line):
    worker = net.started()
    for _ in range(25):
        worker.process(net.produce(2), *types)
    count = 25 * types.count(REJECT)
    assert f'{line} one (10.0.0.11) in share group billing rejected at least {count} records' in net.page()


# ----------------------------------------------------------------------------------------------------- acknowledgements


@pytest.mark.parametrize('is_in_fetch', [True, False])
def test_a_late_acknowledgement_is_no_failure_to_read(net, is_in_fetch):
    worker = net.started()
    worker.fetch(net.produce())
    net.pause(16000)
    if is_in_fetch:
        worker.fetch([6], 2, acknowledges=[6], AcknowledgeErrorCode=INVALID_RECORD_STATE)
    else:
        worker.acknowledge([6], ACCEPT, error=INVALID_RECORD_STATE)
        worker.fetch([6], 2)
    worker.fetch(acknowledges=[6])
    alarm = net.only_alarm()
    assert (alarm['severity'], 'processed twice' in alarm['summary']) == ('warning', True)
    assert 'could not acknowledge records' in alarm['harm']
    assert 'recovered' in alarm['harm']
    assert net.row()['accepted_records'] == 7


@pytest.mark.parametrize('taken', [25, 20, 0])
def test_an_acknowledgement_of_records_that_another_member_has_got_does_not_count(net, taken):
    """The broker ignores offsets below the start offset of the group, and returns no error for them."""
    worker = net.started()
    worker.fetch(offsets := net.produce(25))
    net.pause(16000)
    if taken:
        net.worker('two', '10.0.0.12').process(offsets[:taken], ACCEPT, count=2)
    worker.acknowledge(offsets, REJECT)
    assert net.row()['rejected_records'] == 25 - taken
    found = net.summaries('delivery_limit')
    assert [f'rejected at least {25 - taken} records' in summary for _, summary in found] == [True] * (taken < 25)


def test_a_record_that_returns_from_another_member_can_be_accepted(net):
    worker = net.started()
    worker.fetch(offsets := net.produce(5))
    net.pause(16000)
    net.worker('two', '10.0.0.12').process(offsets, RELEASE, count=2)
    worker.process(offsets, ACCEPT, count=3)
    assert net.row()['accepted_records'] == 11


def test_a_worker_whose_acknowledgements_are_always_late_has_an_error(net):
    worker = net.worker()
    worker.fetch([6])
    for count in 2, 3, 4:
        net.pause(16000)
        worker.fetch([6], count, acknowledges=[6], AcknowledgeErrorCode=INVALID_RECORD_STATE)
    assert [severity for severity, _ in net.summaries('error_code')] == ['error']


def test_an_error_of_the_partition_is_still_a_failure_to_read(net):
    worker = net.started()
    for _ in range(30):
        worker.fetch(ErrorCode=29)  # TOPIC_AUTHORIZATION_FAILED
    assert 'could not read' in net.only_alarm()['harm']


def test_clients_counts_each_kind_of_acknowledgement(net):
    worker = net.started()
    worker.process(net.produce(6), ACCEPT, RELEASE, RELEASE, GAP, REJECT, RENEW)
    worker.fetch([7, 8], 2)
    worker.fetch(acknowledges=[7, 8])
    net.produce(3)
    row = net.row()
    assert [row[f'{kind}_records'] for kind in ('accepted', 'released', 'rejected', 'repeated')] == [9, 2, 1, 2]
    assert (row['lag'], row['partial_lag'], row['partial_acknowledgements']) == (4, False, False)
    assert '9 accepted, 2 released, 1 rejected; at least 2 delivered again' in net.output('-zkafka,clients')
    assert net.row('api')['accepted_records'] is None


def test_the_backlog_follows_a_reset_of_the_offsets(net):
    worker = net.started()
    worker.process(net.produce(994), ACCEPT)
    worker.close_session()
    net.pause(5000)
    net.worker().process(range(100), ACCEPT)
    assert (net.row()['lag'], net.row()['partial_lag']) == (900, False)


def test_responses_that_pass_each_other_are_no_reset(net):
    slow, fast = net.started(), net.worker('two', '10.0.0.12')
    net.produce(25)
    slow.client.ask('ShareFetch', 2, ShareSessionEpoch=99, MaxWaitMs=500, **slow.member)
    fast.fetch(range(16, 26))
    acquired = [{'FirstOffset': 6, 'LastOffset': 15, 'DeliveryCount': 1}]
    slow.client.answer(Responses=slow.topics(Records=batch(10, 6), AcquiredRecords=acquired))
    slow.acknowledge(range(6, 16), ACCEPT)
    slow.accept_each(range(26, 31))
    assert net.row()['lag'] == 10


def test_a_leader_that_has_forgotten_a_delivery_has_not_reset_the_offsets(net):
    worker = net.started()
    worker.fetch(held := net.produce())
    worker.process(net.produce(10), ACCEPT)
    worker.process(held, ACCEPT)
    assert net.row()['lag'] == 0


def test_the_backlog_is_unknown_at_a_worker(net):
    net.worker().accept_each(range(10))
    assert (net.row()['lag'], net.row()['partial_lag']) == (None, True)


def test_the_locks_of_a_partition_are_bounded(net):
    worker = net.started()
    offsets = net.produce(1000)
    worker.process(offsets, *[ACCEPT, RENEW] * 500)
    row = net.row()
    assert (row['accepted_records'], row['partial_lag']) == (506, True)
    assert 0 < row['lag'] <= 500


@pytest.mark.parametrize('is_answered', [False, True])
def test_flooded_requests_to_a_vanished_broker_do_not_hide_the_backlog(net, is_answered):
    """If the other broker answers, the capture may be that of the worker's host, which lacks the other members."""
    worker = net.started(host='10.0.0.21')
    net.dial('10.0.0.22', BROKER, client_id='other').metadata()
    worker.fetch(net.produce())
    stray = net.dial('10.0.0.21', '10.0.0.3', client_id='api', late=True).ask('Metadata', 4)
    if is_answered:
        stray.answer()
    net.spend(30, net.produce, worker.heartbeat)
    [(_, summary)] = net.summaries('growing_lag')
    assert ('with a lag of at least 31' in summary) != is_answered


def name_the_topic(client, cluster='east', broker=BROKER, version=10):
    """Version 4 has no topic IDs."""
    topics = [{'Name': 'jobs', 'Partitions': [{'LeaderId': 1}]} | ({'TopicId': TOPIC_ID} if version > 4 else {})]
    brokers = [{'NodeId': 1, 'Host': broker, 'Port': 9092}]
    client.ask('Metadata', version).answer(Brokers=brokers, ClusterId=cluster, Topics=topics)


def test_a_queue_keeps_its_backlog_when_its_topic_gets_a_name(net):
    name_the_topic(net.dial('10.0.0.30', BROKER, client_id='old'), version=4)
    worker = net.started()
    net.produce(2)
    net.spend(3, worker.heartbeat)
    name_the_topic(net.producer)
    worker.fetch([6])
    net.spend(3, worker.heartbeat)
    assert net.row()['lag'] == 2


def test_an_acknowledgement_counts_although_the_topic_has_got_its_name_since_the_delivery(net):
    name_the_topic(net.dial('10.0.0.30', BROKER, client_id='old'), version=4)
    worker = net.started()
    worker.fetch(offsets := net.produce(5))
    name_the_topic(net.producer)
    worker.acknowledge(offsets, ACCEPT)
    assert (net.row()['accepted_records'], net.row()['lag']) == (11, 0)


def test_a_member_that_is_only_seen_to_acknowledge_has_counts(net):
    net.worker().acknowledge(range(30), REJECT)
    assert net.row()['rejected_records'] == 30


def test_no_backlog_remains_from_the_time_before_the_cluster_was_known(net):
    name_the_topic(net.dial('10.0.0.30', BROKER, 9192, 'old'), 'west', '10.0.9.9', version=4)
    worker = net.started()
    worker.fetch(offsets := net.produce(5))
    name_the_topic(net.producer)
    worker.acknowledge(offsets, ACCEPT)
    net.spend(40, lambda: worker.process(net.produce(), ACCEPT))
    assert (net.row()['lag'], net.summaries('growing_lag')) == (0, [])


def test_the_cluster_may_become_known_between_an_acknowledgement_and_its_response(net):
    name_the_topic(net.dial('10.0.0.30', '10.0.9.9', client_id='old'), 'west', '10.0.9.9', version=4)
    worker = net.started()
    worker.fetch(net.produce())
    batches = [{'FirstOffset': 6, 'LastOffset': 6, 'AcknowledgeTypes': [ACCEPT]}]
    topics = [{'TopicId': TOPIC_ID, 'Partitions': [{'AcknowledgementBatches': batches}]}]
    worker.client.ask('ShareFetch', 2, ShareSessionEpoch=20, MaxWaitMs=500, Topics=topics, **worker.member)
    name_the_topic(net.producer)
    net.produce()
    worker.client.answer()
    net.spend(3, net.produce, worker.heartbeat)
    assert net.row()['accepted_records'] == 7


@pytest.mark.parametrize('polls', range(119, 124))
def test_a_record_is_given_up_once_even_if_its_lock_ends_with_the_capture(net, polls):
    worker = net.started()
    worker.release(net.produce(), 5)
    for _ in range(polls):
        worker.fetch()
    assert 'gave up at least 1 record of' in net.only_alarm()['summary']


def test_offsets_without_records_are_not_counted_as_given_up(net):
    worker = net.started()
    net.produce(10)
    for count in range(1, 6):
        acquired = [{'FirstOffset': 6, 'LastOffset': 15, 'DeliveryCount': count}]
        worker.fetch(Records=batch(1, 15), AcquiredRecords=acquired)
        worker.poll(15)
    worker.poll(15)
    [(_, summary)] = net.summaries('delivery_limit')
    assert 'gave up at least 1 record of' in summary


@pytest.mark.parametrize('error', [0, INVALID_RECORD_STATE])
def test_the_backlog_is_partial_after_a_refused_acknowledgement(net, error):
    worker = net.started()
    worker.fetch(offsets := net.produce(5))
    worker.acknowledge(offsets, ACCEPT, error=error)
    assert net.row()['partial_lag'] == bool(error)


def test_the_counts_of_an_absurd_acknowledgement_do_not_overflow(net):
    worker = net.started()
    for _ in range(2):
        worker.acknowledge([0, 2**63 - 2], REJECT)
    assert net.row()['rejected_records'] == 2 * 2**31
