"""Why a Streams group does not run or does not move a task (KIP-1071), and members that time out.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

import finding_audit
import replaying
from hosts import Hosts
from kafkatraffic import Client, Traffic

STALE_TOPOLOGY, MISSING_SOURCE_TOPICS, SHUTDOWN_APPLICATION, ASSIGNMENT_DELAYED, MISSING_CLIENT_TAGS = 0, 1, 4, 5, 6
NOT_COORDINATOR = 16
UNCHANGED = {'ActiveTasks': None, 'StandbyTasks': None, 'WarmupTasks': None}
# The reader of the repartition topic comes first, so that its writer could be taken for a reader.
TOPOLOGY = {
    'Subtopologies': [
        {'SubtopologyId': '1', 'RepartitionSourceTopics': [{'Name': 'by-customer'}]},
        {'SubtopologyId': '0', 'SourceTopics': ['orders'], 'RepartitionSinkTopics': ['by-customer']},
    ]
}


def found(net: Traffic, folder: Path, cause: str | None = None) -> list[dict]:
    net.write(folder / 'traffic.pcap')
    return [finding for finding in replaying.findings(folder / 'traffic.pcap') if cause in (None, finding['cause'])]


def tasks(*partitions: int) -> dict:
    """Active tasks of subtopology 0, and a standby task."""
    return {
        'ActiveTasks': [{'SubtopologyId': '0', 'Partitions': list(partitions)}],
        'StandbyTasks': [{'SubtopologyId': '1', 'Partitions': [7]}],
        'WarmupTasks': [],
    }


def beat(client: Client, member: str, epoch: int, request: dict = UNCHANGED, **response: object) -> None:
    client.ask('StreamsGroupHeartbeat', 0, GroupId='stats', MemberId=member, MemberEpoch=epoch, **request)
    client.answer(**{'MemberId': member, 'MemberEpoch': epoch, **UNCHANGED, **response})


def test_the_status_is_quoted_as_bounded_text(tmp_path: Path) -> None:
    net = Traffic()
    status = [{'StatusCode': 5, 'StatusDetail': 'other'}, {'StatusCode': 1, 'StatusDetail': '%s\x1b[2J\n' + 'x' * 5000}]
    beat(net.connect(), 'a', 1, Status=status)
    summary = found(net, tmp_path, 'streams_not_ready')[0]['summary']
    assert summary.startswith('The Streams application stats does not run: "%s')
    assert summary.isprintable()
    assert len(summary) < 300


@pytest.mark.parametrize(
    ('status', 'is_own', 'first'),
    [
        (MISSING_SOURCE_TOPICS, True, 'streams_not_ready'),
        (MISSING_SOURCE_TOPICS, False, 'missing_topic'),
        (SHUTDOWN_APPLICATION, True, 'missing_topic'),
    ],
)
def test_the_status_explains_the_missing_topics_of_its_member(
    tmp_path: Path, status: int, is_own: bool, first: str
) -> None:
    net = Traffic()
    member = net.connect('stats-1')
    asker = member if is_own else net.connect('other')
    for _ in range(15):
        asker.metadata(error=3)
        beat(member, 'a', 1, Status=[{'StatusCode': status, 'StatusDetail': 'Source topics refunds are missing.'}])
        net.pause(1000)
    assert found(net, tmp_path)[0]['cause'] == first


@pytest.mark.parametrize('gives_up', [False, True])
def test_a_task_that_a_member_was_assigned_before(tmp_path: Path, gives_up: bool) -> None:
    net = Traffic()
    slow = net.connect('stats-1')
    beat(slow, 'a', 7, MemberEpoch=8, **tasks(0, 2))
    beat(slow, 'a', 8, **tasks(0))
    if gives_up:
        beat(slow, 'a', 8, tasks(0))
    for _ in range(3):
        net.pause(5000)
        beat(slow, 'a', 8)
    summaries = [finding['summary'] for finding in found(net, tmp_path, 'slow_rebalance')]
    held = 'stats-1 (10.0.0.1) held up a rebalance of group stats for at least 15.0 s: it did not give up task 0_2'
    assert summaries == ([] if gives_up else [held])


@pytest.mark.parametrize(('topology', 'named'), [(TOPOLOGY, 'tasks 0_2, 1_2'), (None, 'a task')])
def test_tasks_that_only_commits_show(tmp_path: Path, topology: dict | None, named: str) -> None:
    net = Traffic()
    slow, new = net.connect('stats-1'), net.connect('stats-2')
    topics = [
        {'Name': 'orders', 'Partitions': [{'PartitionIndex': 0}, {'PartitionIndex': 2}]},
        {'Name': 'by-customer', 'Partitions': [{'PartitionIndex': 2}]},
    ]
    beat(slow, 'a', 8)
    slow.ask('OffsetCommit', 9, GroupId='stats', MemberId='a', GenerationIdOrMemberEpoch=8, Topics=topics).answer()
    beat(new, 'b', 0, {'Topology': topology}, MemberEpoch=9)
    beat(slow, 'a', 8, **tasks(0))
    for _ in range(2):
        net.pause(5000)
        beat(slow, 'a', 8)
        beat(new, 'b', 9)
    (finding,) = found(net, tmp_path, 'slow_rebalance')
    assert finding['client_id'] == 'stats-1'
    assert finding['summary'].endswith(f'it did not give up {named}')


@pytest.mark.parametrize(('count', 'named'), [(4096, 'tasks 0_1, '), (4097, 'a task')])
def test_the_tasks_of_a_member_are_bounded(tmp_path: Path, count: int, named: str) -> None:
    net = Traffic()
    slow = net.connect('stats-1')
    beat(slow, 'a', 7, MemberEpoch=8, **tasks(*range(count)))
    beat(net.connect('stats-2'), 'b', 0, MemberEpoch=9)
    beat(slow, 'a', 8, **tasks(0))
    net.pause(15000)
    beat(slow, 'a', 8)
    (finding,) = found(net, tmp_path, 'slow_rebalance')
    assert f'it did not give up {named}' in finding['summary']


def test_a_member_that_receives_a_released_task_holds_nothing_up(tmp_path: Path) -> None:
    net = Traffic()
    client = net.connect()
    beat(client, 'a', 9, **tasks(2))
    for _ in range(3):
        net.pause(5000)
        beat(client, 'a', 9)
    assert not found(net, tmp_path, 'slow_rebalance')


@pytest.mark.parametrize('api', ['StreamsGroupHeartbeat', 'ConsumerGroupHeartbeat'])
@pytest.mark.parametrize('end', ['killed', 'leaves', 'short silence', 'other coordinator'])
def test_a_killed_member_has_exceeded_its_session_timeout(tmp_path: Path, api: str, end: str) -> None:
    def heartbeat(client: Client, member: str, epoch: int, **response: int) -> None:
        client.ask(api, 0, GroupId='stats', MemberId=member, MemberEpoch=epoch)
        client.answer(**{'MemberId': member, 'MemberEpoch': epoch, **response})

    net = Traffic()
    killed, survivor = net.connect('stats-1'), net.connect('stats-2')
    heartbeat(survivor, 'b', 8)
    heartbeat(killed, 'a', 8)
    if end == 'leaves':
        heartbeat(killed, 'a', -1)
    killed.close()
    for number in range(6 if end == 'short silence' else 9):
        net.pause(5000)
        heartbeat(survivor, 'b', 8, ErrorCode=16 if end == 'other coordinator' and number == 2 else 0)
    heartbeat(survivor, 'b', 8, MemberEpoch=9)
    summaries = [finding['summary'] for finding in found(net, tmp_path, 'session_timeout')]
    assert len(summaries) == (end == 'killed')
    assert all('stats-1 (10.0.0.1) was removed from group stats probably after a session' in one for one in summaries)


@pytest.mark.parametrize('is_answered', [True, False])
def test_a_member_that_leaves_while_a_heartbeat_is_in_flight_has_not_timed_out(tmp_path, is_answered):
    def ask(client, epoch):
        return client.ask('ConsumerGroupHeartbeat', 0, GroupId='g', MemberId=client.client_id, MemberEpoch=epoch)

    net = Hosts(tmp_path / 'traffic.pcap')
    leaving, staying = (net.dial('10.0.0.11', '10.0.0.2', client_id=name) for name in ('a', 'b'))
    ask(staying, 8).answer(MemberEpoch=8)
    ask(ask(leaving, 8), -1).answer(MemberEpoch=8)
    if is_answered:
        leaving.answer(MemberEpoch=-1)
    leaving.close()
    for before, after in [(8, 9), *[(9, 9)] * 12, (9, 10)]:
        net.pause(5000)
        ask(staying, before).answer(MemberEpoch=after)
    assert net.alarms() == []


def keep_status(client: Client, code: int, beats: int) -> None:
    for _ in range(beats):
        beat(client, 'a', 1, Status=[{'StatusCode': code}])
        client.capture.pause(5000)


@pytest.mark.parametrize(
    ('code', 'beats', 'severity'),
    [(MISSING_SOURCE_TOPICS, 1, 'note'), (MISSING_SOURCE_TOPICS, 4, 'warning'), (SHUTDOWN_APPLICATION, 1, 'warning')],
)
@pytest.mark.parametrize('is_restarted', [False, True])
def test_a_heartbeat_without_the_status_shows_that_the_application_runs(
    tmp_path: Path, code: int, beats: int, severity: str, is_restarted: bool
) -> None:
    net = Traffic()
    client = net.connect()
    keep_status(client, code, beats)
    beat(net.connect('next') if is_restarted else client, 'a', 2)
    [finding] = found(net, tmp_path, 'streams_not_ready')
    assert (finding['severity'], finding['count']) == (severity, beats)
    assert 'did not run for a time' in finding['summary']
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []


@pytest.mark.parametrize('sequel', ['it leaves', 'an error', 'another group', 'the status returns'])
def test_other_heartbeats_do_not_end_a_status(tmp_path: Path, sequel: str) -> None:
    net = Traffic()
    client = net.connect()
    keep_status(client, MISSING_SOURCE_TOPICS, 1)
    if sequel == 'it leaves':
        beat(client, 'a', -1)
    elif sequel == 'an error':
        beat(client, 'a', 1, ErrorCode=NOT_COORDINATOR)
    elif sequel == 'another group':
        client.ask('StreamsGroupHeartbeat', 0, GroupId='other', MemberId='b', MemberEpoch=1).answer(MemberEpoch=1)
    else:
        beat(client, 'a', 1)
        keep_status(client, MISSING_SOURCE_TOPICS, 1)
    [finding] = found(net, tmp_path, 'streams_not_ready')
    assert finding['severity'] == 'warning'
    assert 'does not run' in finding['summary']


@pytest.mark.parametrize(
    ('code', 'beats', 'leaves', 'expected'),
    [
        (STALE_TOPOLOGY, 8, False, ('warning', 'has a member with an outdated topology')),
        (STALE_TOPOLOGY, 8, True, ('note', 'had a member with an outdated topology')),
        (STALE_TOPOLOGY, 3, False, None),
        (MISSING_CLIENT_TAGS, 1, False, ('warning', 'has a member without the required client tags')),
        (MISSING_CLIENT_TAGS, 1, True, ('warning', 'has a member without the required client tags')),
        (ASSIGNMENT_DELAYED, 8, False, None),
    ],
)
def test_the_status_of_a_member_does_not_end_by_itself(
    tmp_path: Path, code: int, beats: int, leaves: bool, expected: tuple[str, str] | None
) -> None:
    net = Traffic()
    client = net.connect()
    keep_status(client, code, beats)
    beat(net.connect('healthy'), 'b', 1)
    if leaves:
        beat(client, 'a', -1)
    said = [
        (one['severity'], one['summary'].removeprefix('The Streams application stats ').partition(':')[0])
        for one in found(net, tmp_path, 'streams_not_ready')
    ]
    assert said == ([expected] if expected else [])


def test_each_response_with_a_status_is_marked_once(tmp_path: Path) -> None:
    net = Traffic()
    keep_status(net.connect(), MISSING_SOURCE_TOPICS, 3)
    marks = net.run(tmp_path, '-2', '-Ykafka.expert.streams_not_ready', '-Tfields', '-e_ws.expert.message')
    assert [line.count('does not run') for line in marks.splitlines()] == [1, 1, 1]


def test_two_short_runs_are_not_one_long_status(tmp_path: Path) -> None:
    net, missing_internal_topics = Traffic(), 3
    keep_status(net.connect(), missing_internal_topics, 1)
    net.pause(600_000)
    keep_status(net.connect(), missing_internal_topics, 1)
    assert found(net, tmp_path, 'streams_not_ready') == []
