"""A member that waits for its coordinator is not blamed for its session timeout.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from tcp_steps import found

COORDINATOR_NOT_AVAILABLE, UNKNOWN_MEMBER_ID = 15, 25


def commit(client, wait, error, member='a'):
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 5}]}]
    client.ask('OffsetCommit', 7, GroupId='billing', GenerationIdOrMemberEpoch=1, MemberId=member, Topics=topics)
    client.capture.pause(wait)
    client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'ErrorCode': error}]}])


@pytest.mark.parametrize('has_join', [True, False])
def test_a_coordinator_that_cannot_write(tmp_path, has_join):
    def build(net):
        client = net.connect().join(1) if has_join else net.connect(late=True).heartbeat()
        for _ in range(3):
            commit(client, 5000, COORDINATOR_NOT_AVAILABLE)
        client.heartbeat(error=UNKNOWN_MEMBER_ID)

    causes = found(build, tmp_path)
    assert 'takes 5.0 s to fail a request: it probably cannot write to __consumer_offsets' in causes['slow']['summary']
    assert [causes[name]['symptom_of'] for name in ('session_timeout', 'retriable_error')] == ['slow', 'slow']
    assert 'for at least 15.0 s' in causes['session_timeout']['evidence']
    assert 'crash' not in causes['session_timeout']['advice']


@pytest.mark.parametrize(('wait', 'is_waiting'), [(11000, True), (0, False)])
def test_a_heartbeat_without_a_response(tmp_path, wait, is_waiting):
    """If the connection is closed at once, the process has ended."""

    def build(net):
        client = net.connect().join(1).ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='a')
        net.pause(wait)
        client.close()
        net.pause(11000 - wait)
        net.connect().heartbeat(error=UNKNOWN_MEMBER_ID)

    finding = found(build, tmp_path)['session_timeout']
    assert ('waited for the coordinator' in finding['summary']) == is_waiting
    assert ('heartbeats stopped' in finding['advice']) != is_waiting


def test_a_member_that_stops_is_no_symptom_of_the_waits_of_another(tmp_path):
    def build(net):
        client, other = net.connect().join(1, 'ab'), net.connect('other')
        for _ in range(3):
            commit(other, 5000, COORDINATOR_NOT_AVAILABLE, 'b')
        client.heartbeat(error=UNKNOWN_MEMBER_ID)

    finding = found(build, tmp_path)['session_timeout']
    assert 'symptom_of' not in finding
    assert 'waited' not in finding['summary']


def test_waits_before_a_successful_heartbeat_do_not_count(tmp_path):
    def build(net):
        client = net.connect().join(1)
        commit(client, 8000, 0)
        client.heartbeat()
        net.pause(11000)
        client.heartbeat(error=UNKNOWN_MEMBER_ID)

    causes = found(build, tmp_path)
    assert 'waited' not in causes['session_timeout']['summary']
    assert '__consumer_offsets' not in causes['slow']['summary']
