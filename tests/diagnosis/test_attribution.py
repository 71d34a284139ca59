"""Harm goes to the right client and the right cause, also if clients share an ID or incidents follow each other.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import ACK, RST, batch
from scenarios import findings

COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, TOPIC_AUTHORIZATION_FAILED = 15, 19, 29


def by_cause(build, folder):
    return {finding['cause']: finding for finding in findings(lambda net, _: build(net), True, folder)}


def alarms(build, folder):
    return {cause for cause, finding in by_cause(build, folder).items() if finding['severity'] != 'note'}


def retransmit(net, client, request, waits):
    """Sends a request, and again after each wait."""
    start = client.next[True]
    for wait in (0, *waits):
        net.pause(wait)
        client.next[True] = start
        client.send(True, request)


def test_a_capture_may_begin_between_two_rebalances(tmp_path):
    def build(net):
        member = net.connect(late=True)
        member.ask('SyncGroup', 2, GroupId='billing', GenerationId=7, MemberId='a').answer()
        member.join(8)

    assert not alarms(build, tmp_path)


def test_a_cause_explains_only_its_own_error_codes(tmp_path):
    def build(net):
        client = net.connect().metadata()
        for _ in range(3):
            client.produce(batch(), error=NOT_ENOUGH_REPLICAS)
        client.produce(batch())
        net.connect('other').produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)

    found = by_cause(build, tmp_path)
    assert (found['access_denied']['severity'], found['not_enough_replicas']['severity']) == ('error', 'note')


def test_two_pauses_do_not_explain_the_time_between_them(tmp_path):
    def build(net):
        clients = [net.connect(name).metadata() for name in 'ab']

        def pause_broker():
            for client in clients:
                client.ask('Metadata', 4).control(False)
            net.pause(2000)
            net.connect('busy', '10.0.0.4').produce(batch())
            net.pause(2000)
            for client in clients:
                client.answer()

        pause_broker()
        net.pause(300000)
        elsewhere = net.connect('c', '10.0.0.3').ask('Metadata', 4)
        net.pause(20000)
        elsewhere.answer()
        net.pause(300000)
        for client in clients:
            client.metadata()
        pause_broker()

    found = findings(lambda net, _: build(net), True, tmp_path)
    assert [finding['cause'] for finding in found].count('broker_pause') == 2
    [slow] = [finding for finding in found if finding['cause'] == 'slow' and finding['broker'] == '10.0.0.3:9092']
    assert 'symptom_of' not in slow


def test_a_write_that_tcp_loses_recovers_on_a_new_connection(tmp_path):
    def build(net):
        client = net.connect().produce(batch())
        retransmit(net, client, client.produce_bytes(batch()), (200, 400, 800, 1600, 3200, 6400, 12800))
        net.pause(4600)
        client.control(True, RST | ACK)
        net.connect().produce(batch())

    found = by_cause(build, tmp_path)
    assert 'error' not in {finding['severity'] for finding in found.values()}
    assert found['unanswered']['outcome'] == 'recovered'


def test_a_stall_ends_although_another_request_has_followed(tmp_path):
    def build(net):
        client = net.connect().produce(batch())
        retransmit(net, client, client.produce_bytes(batch()), (200, 400, 800, 1600, 3200, 6400))
        client.ask('Metadata', 4).answer().answer()

    assert {finding.get('outcome') for finding in by_cause(build, tmp_path).values()} <= {'recovered', None}


@pytest.mark.parametrize(('reconnects', 'expected'), [(False, set()), (True, {'unanswered'})])
def test_one_shutdown_is_one_setback_for_clients_with_the_same_id(tmp_path, reconnects, expected):
    def build(net):
        first = net.connect('rdkafka').metadata().ask('Fetch', 11, MaxWaitMs=500)
        if reconnects:
            first.close(by_client=False)
        second = net.connect('rdkafka').metadata().ask('Fetch', 11, MaxWaitMs=500)
        if not reconnects:
            first.close(by_client=False)
        second.close(by_client=False)

    assert alarms(build, tmp_path) == expected


@pytest.mark.parametrize(('polls', 'expected'), [(True, set()), (False, {'growing_lag'})])
def test_a_member_in_a_long_poll_is_not_idle(tmp_path, polls, expected):
    def build(net):
        member, reader = net.connect().join(1), net.connect().fetch(0)
        if polls:
            reader.ask('Fetch', 11, MaxWaitMs=50000, MinBytes=1000000).control(False)
        producer = net.connect('producer')
        for _ in range(15):
            net.pause(3000)
            producer.produce(batch())
            member.heartbeat()

    assert alarms(build, tmp_path) == expected


@pytest.mark.parametrize(('is_shared', 'group'), [(False, 'billing'), (True, 'GROUP')])
def test_the_command_to_skip_a_record_names_only_a_certain_group(tmp_path, is_shared, group):
    def build(net):
        reader = net.connect('rdkafka')
        net.connect('rdkafka').join(1)
        if is_shared:
            net.connect('rdkafka').ask('Heartbeat', 2, GroupId='audit', GenerationId=1, MemberId='b').answer()
        for _ in range(6):
            reader.fetch(5, Records=batch(9), HighWatermark=9)
            net.pause(500)

    assert f'--group {group} ' in by_cause(build, tmp_path)['stuck_offset']['advice']


@pytest.mark.parametrize(('recovers', 'severity'), [(True, 'warning'), (False, 'error')])
def test_a_missing_coordinator_has_the_severity_of_its_outcome(tmp_path, recovers, severity):
    def build(net):
        client = net.connect().metadata()
        for _ in range(15):
            client.ask('FindCoordinator', 2, Key='billing').answer(ErrorCode=COORDINATOR_NOT_AVAILABLE)
            net.pause(1000)
        if recovers:
            client.join(1)

    assert by_cause(build, tmp_path)['no_coordinator']['severity'] == severity
