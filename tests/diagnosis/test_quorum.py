"""What the metadata log and the messages of the KRaft quorum show: fenced brokers, the leader and the voters.

The records follow Kafka's schemas, and their order is that of its ReplicationControlManager.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import struct
from pathlib import Path

import pytest

import finding_audit
import kafkarecords
import replaying
from kafkatraffic import Client, Traffic, batch
from node_steps import NOT_LEADER, connect, metadata, stop_broker

CONTROL = 0x20
LEADER_CHANGE, VOTERS = 2, 6
TOPIC = '__cluster_metadata'


def registration_change(tag: int, value: int, epoch: int = 5) -> bytes:
    return b'\1\x11\1' + struct.pack('>iq', 3, epoch) + struct.pack('>BBBb', 1, tag, 1, value)


FENCE, UNFENCE, SHUTDOWN = registration_change(0, 1), registration_change(0, -1), registration_change(1, 1)
OLD_FENCE = b'\1\7\0' + struct.pack('>iq', 3, 5) + b'\0'
REGISTER = b'\1\0\0' + struct.pack('>i16sq', 3, bytes(16), 5) + b'\1\1\0\1\0'
PARTITION_CHANGE = b'\1\5\0' + struct.pack('>i16s', 0, b'a' * 16)
NEW_LEADER = PARTITION_CHANGE + b'\1\1\4' + struct.pack('>i', 1)
NEW_ISR = PARTITION_CHANGE + b'\1\0\5\2' + struct.pack('>i', 1)


def leader_change(*voters: int) -> bytes:
    listed = bytes([len(voters) + 1]) + b''.join(struct.pack('>iB', voter, 0) for voter in voters)
    return struct.pack('>hi', 0, voters[0]) + listed * 2 + b'\0'


def voters_record(*voters: int) -> bytes:
    listed = b''.join(struct.pack('>i16sBhhBB', voter, bytes(16), 1, 0, 1, 0, 0) for voter in voters)
    return struct.pack('>hB', 0, len(voters) + 1) + listed + b'\0'


class Log:
    """Node 2 fetches the metadata log from its leader."""

    def __init__(self, net: Traffic, committed: int = 100) -> None:
        self.net, self.offset, self.committed = net, 100, committed
        self.leader, self.epoch = 1, 4
        self.follower: Client = connect(net, 1, 'raft-client-2', 9093)

    def fetch(self, *values: bytes, control: int | None = None) -> None:
        key = None if control is None else struct.pack('>hh', 0, control)
        records = [kafkarecords.record(i, key, value) for i, value in enumerate(values)]
        batch = bytearray(kafkarecords.batch(records, CONTROL if key else 0, self.offset))
        struct.pack_into('>i', batch, 12, self.epoch)
        self.follower.ask(
            'Fetch', 12, ReplicaId=2, Topics=[{'Topic': TOPIC, 'Partitions': [{'FetchOffset': self.offset}]}]
        )
        partition = {
            'HighWatermark': max(self.committed, self.offset),
            'CurrentLeader': {'LeaderId': self.leader, 'LeaderEpoch': self.epoch},
            'Records': bytes(batch) if values else b'',
        }
        self.follower.answer(Responses=[{'Topic': TOPIC, 'Partitions': [partition]}])
        self.offset += len(values)
        self.net.pause(500)

    def announce(self, api: str, **refusal: object) -> None:
        topics = [{'TopicName': TOPIC, 'Partitions': [{'LeaderId': self.leader, 'LeaderEpoch': self.epoch}]}]
        self.follower.ask(api, 0, Topics=topics).answer(**refusal or {'Topics': topics})

    def elect(self, leader: int) -> None:
        self.leader, self.epoch = leader, self.epoch + 1
        self.fetch()


def found(net: Traffic, folder: Path, cause: str) -> list[dict]:
    net.write(folder / 'traffic.pcap')
    return [finding for finding in replaying.findings(folder / 'traffic.pcap') if finding['cause'] == cause]


def page(net: Traffic, folder: Path, *options: str) -> str:
    return re.sub(r'\n +', ' ', net.run(folder, '-q', '-zkafka,diagnosis', *options))


@pytest.mark.parametrize(
    ('batches', 'severities'),
    [
        pytest.param([[NEW_LEADER, NEW_ISR, FENCE]], ['warning'], id='expired session'),
        pytest.param([[NEW_LEADER, OLD_FENCE]], ['warning'], id='before Kafka 3.3'),
        pytest.param([[NEW_LEADER, FENCE], [FENCE]], ['warning'], id='repeated record'),
        pytest.param([[NEW_ISR, FENCE], [UNFENCE]], ['warning'], id='follower returns without a restart'),
        pytest.param([[NEW_ISR, FENCE], [registration_change(0, -1, 9)]], ['note'], id='follower restarts'),
        pytest.param([[NEW_LEADER], [FENCE]], ['note'], id='capture begins in a shutdown'),
        pytest.param([[SHUTDOWN, NEW_LEADER], [FENCE], [FENCE]], [], id='controlled shutdown'),
        pytest.param([[REGISTER], [FENCE], [UNFENCE]], [], id='slow first start'),
        pytest.param([[NEW_LEADER, FENCE[:-1]], [b''], [b'\1\x7f\0']], [], id='records that do not decode'),
    ],
)
def test_which_fencing_is_an_alarm(tmp_path: Path, batches: list[list[bytes]], severities: list[str]) -> None:
    log = Log(Traffic())
    for values in batches:
        log.fetch(*values)
    findings = found(log.net, tmp_path, 'broker_fenced')
    assert [finding['severity'] for finding in findings] == severities
    assert all(finding['summary'].startswith('Broker 3 ') and finding['count'] == 1 for finding in findings)


def test_a_replayed_fencing_is_no_finding(tmp_path: Path) -> None:
    log = Log(Traffic(), committed=200)
    log.fetch(NEW_LEADER, FENCE)
    log.fetch(UNFENCE)
    assert not found(log.net, tmp_path, 'broker_fenced')


def test_a_broker_that_has_asked_to_shut_down_is_not_reported(tmp_path: Path) -> None:
    log = Log(Traffic())
    connect(log.net, 1, '3', 9093).ask('BrokerHeartbeat', 0, BrokerId=3, BrokerEpoch=5, WantShutDown=1).answer()
    log.fetch(NEW_ISR, FENCE)
    assert not found(log.net, tmp_path, 'broker_fenced')


def test_missing_heartbeats_and_the_log_make_one_finding(tmp_path: Path) -> None:
    log = Log(Traffic())
    steady, interrupted = connect(log.net, 1, '2', 9093), connect(log.net, 1, '3', 9093)
    interrupted.ask('BrokerHeartbeat', 0, BrokerId=3, BrokerEpoch=5).answer()
    for beat in range(8):
        steady.ask('BrokerHeartbeat', 0, BrokerId=2, BrokerEpoch=5).answer()
        log.net.pause(2000)
        if beat == 4:
            log.fetch(NEW_LEADER, FENCE)
    (finding,) = found(log.net, tmp_path, 'broker_fenced')
    assert 'Broker 3 (10.0.0.1) is fenced: the controller accepts no heartbeat' in finding['summary']


def test_the_log_is_read_beyond_the_sample_of_records(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.follower.send = lambda from_client, octets: [
        Client.send(log.follower, from_client, octets[at : at + 30000]) for at in range(0, len(octets), 30000)
    ]
    log.fetch()
    for _ in range(3):
        log.fetch(bytes(400000))
    log.fetch(bytes(40000), NEW_LEADER, FENCE)
    assert 'Broker 3 is fenced by the controller' in page(log.net, tmp_path, '-okafka.headers_only:TRUE')


def test_the_page_names_the_leader_without_a_change(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.fetch()
    assert 'Controller quorum: node 1 leads in epoch 4.\n' in page(log.net, tmp_path)
    log.fetch(leader_change(1, 3, 2), control=LEADER_CHANGE)
    assert 'node 1 leads in epoch 4; the voters are 1, 2, 3.\n' in page(log.net, tmp_path)
    log.offset += 5  # records that the capture lacks may have changed the voters
    log.fetch(NEW_ISR)
    log.announce('EndQuorumEpoch')
    assert 'node 1 led in epoch 4 and resigned; no successor is seen.\n' in page(log.net, tmp_path)


@pytest.mark.parametrize(
    ('version', 'rest', 'has_voters'), [(0, b'\7', True), (1, b'', True), (1, b'\7', False)], ids=str
)
def test_bytes_after_a_control_record_refute_only_an_assumed_layout(
    tmp_path: Path, version: int, rest: bytes, has_voters: bool
) -> None:
    log = Log(Traffic())
    log.fetch(struct.pack('>h', version) + voters_record(1, 2)[2:] + rest, control=VOTERS)
    assert ('the voters are 1, 2.' in page(log.net, tmp_path)) == has_voters


def test_voters_from_the_middle_of_a_replay_are_not_named(tmp_path: Path) -> None:
    log = Log(Traffic(), committed=200)
    log.fetch(voters_record(1, 2), control=VOTERS)
    assert 'Controller quorum: node 1 leads in epoch 4.\n' in page(log.net, tmp_path)


def test_describe_quorum_shows_the_leader_at_the_port_of_a_broker(tmp_path: Path) -> None:
    net = Traffic()
    client = metadata(connect(net, 1))
    assert 'Controller quorum' not in page(net, tmp_path)
    partition = {
        'LeaderId': 2,
        'LeaderEpoch': 7,
        'CurrentVoters': [{'ReplicaId': node} for node in (3, 1, 2)],
        'Observers': [{'ReplicaId': 4}],
    }
    client.ask('DescribeQuorum', 0).answer(Topics=[{'TopicName': TOPIC, 'Partitions': [partition]}])
    assert 'node 2 leads in epoch 7; the voters are 1, 2, 3.\n' in page(net, tmp_path)
    net.pause(20000)
    metadata(client)
    assert 'node 2 was last seen to lead at 0 of 20 s, in epoch 7;' in page(net, tmp_path)


@pytest.mark.parametrize(('is_at_voter', 'resigns'), [(True, False), (True, True), (False, False)])
def test_the_verdict_has_an_election_without_a_resignation(tmp_path: Path, is_at_voter: bool, resigns: bool) -> None:
    log = Log(Traffic())
    log.fetch()
    if is_at_voter:
        log.announce('EndQuorumEpoch' if resigns else 'BeginQuorumEpoch')
    log.elect(3)
    text = page(log.net, tmp_path)
    line = 'Also:    The controller quorum loses its leader, node 1, with no resignation seen, and elects node 3.'
    assert (line in text) == (is_at_voter and not resigns)
    assert 'keeps electing' not in text


@pytest.mark.parametrize('is_accepted_first', [False, True])
def test_a_resignation_that_comes_after_the_election_is_not_its_reason(tmp_path: Path, is_accepted_first: bool) -> None:
    log = Log(Traffic())
    log.fetch()
    if is_accepted_first:
        log.announce('EndQuorumEpoch')
    successor = {'ErrorCode': 74, 'LeaderId': 3, 'LeaderEpoch': 5}  # FENCED_LEADER_EPOCH
    log.announce('EndQuorumEpoch', Topics=[{'TopicName': TOPIC, 'Partitions': [successor]}])
    (finding,) = found(log.net, tmp_path, 'controller_change')
    assert (
        finding['summary'] == 'The active controller changes from 1 to 3' + ', after a resignation' * is_accepted_first
    )


@pytest.mark.parametrize(
    ('source', 'voter', 'is_named'),
    [('log', 1, True), ('log', 2, False), ('request', 1, True), ('request', 2, False), ('refusal', 1, False)],
)
def test_a_resignation_names_the_removal_before_it(tmp_path: Path, source: str, voter: int, is_named: bool) -> None:
    log = Log(Traffic())
    log.fetch()
    if source == 'log':
        log.fetch(voters_record(*{1, 2, 3} - {voter}), control=VOTERS)
    else:
        admin = connect(log.net, 1, 'admin', 9093)
        admin.ask('RemoveRaftVoter', 0, VoterId=voter).answer(ErrorCode=127 if source == 'refusal' else 0)
    log.announce('EndQuorumEpoch')
    log.elect(3)
    (finding,) = found(log.net, tmp_path, 'controller_change')
    assert 'from 1 to 3, after a resignation' in finding['summary']
    assert ('RemoveRaftVoter has removed node 1' in finding['summary']) == is_named
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []


def test_no_failover_is_measured_across_a_step_of_the_clock(tmp_path: Path) -> None:
    net = Traffic()
    stop_broker(net, is_graceful=False)
    assert 'a new leader is seen after 9.0 s' in found(net, tmp_path, 'broker_down')[0]['summary']

    net = Traffic()
    net.pause(60000)
    other = metadata(connect(net, 1))
    connect(net, 3).produce(b'').close(by_client=False)
    net.pause(2000)
    net.refuse('10.0.0.13')
    metadata(other)
    net.pause(-30000)
    other = connect(net, 2)
    net.pause(20000)
    metadata(other, [1])
    (finding,) = found(net, tmp_path, 'broker_down')
    assert finding['summary'].endswith('is down, without a controlled shutdown')


def dial_in_vain(net: Traffic, hosts: list[str], seconds: int, port: int = 9093, log: Log | None = None) -> None:
    for _ in range(seconds // 2):
        net.pause(2000)
        for host in hosts:
            net.refuse(host, port)
        if log:
            log.fetch()


def ask_for_votes(log: Log, seconds: int, leader: int = -1, epoch: int = 5) -> None:
    for _ in range(seconds // 2):
        log.net.pause(2000)
        log.follower.ask('Vote', 0, Topics=[{'TopicName': TOPIC, 'Partitions': [{}]}])
        log.follower.answer(Topics=[{'TopicName': TOPIC, 'Partitions': [{'LeaderId': leader, 'LeaderEpoch': epoch}]}])


def fetch_in_vain(log: Log, seconds: int, leader: int = -1, epoch: int = 5) -> None:
    refusal = {'ErrorCode': NOT_LEADER, 'CurrentLeader': {'LeaderId': leader, 'LeaderEpoch': epoch}}
    for _ in range(seconds // 2):
        log.net.pause(2000)
        log.follower.ask('Fetch', 12, ReplicaId=2, Topics=[{'Topic': TOPIC, 'Partitions': [{}]}])
        log.follower.answer(Responses=[{'Topic': TOPIC, 'Partitions': [refusal]}])


OTHER_VOTERS = ['10.0.0.12', '10.0.0.13']


@pytest.mark.parametrize('sign', ['dials', 'votes', 'fetches'])
def test_the_verdict_says_that_the_quorum_has_no_leader(tmp_path: Path, sign: str) -> None:
    log = Log(Traffic())
    log.fetch()
    if sign == 'dials':
        dial_in_vain(log.net, OTHER_VOTERS, 20)
    elif sign == 'votes':
        ask_for_votes(log, 20)
    else:
        fetch_in_vain(log, 20)
    [finding] = found(log.net, tmp_path, 'controller_elections')
    assert finding['severity'] == 'error'
    assert 'Node 1 is last seen to lead in frame' in finding['evidence']
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []
    verdict = page(log.net, tmp_path).partition('\n\n')[0]
    assert 'ERROR    The controller quorum probably has no leader: none is seen for 21 s' in verdict
    assert verdict.count('ERROR') + verdict.count('WARNING') == 1


def test_a_quorum_without_a_leader_explains_no_refusal_of_a_producer(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.fetch()
    fetch_in_vain(log, 20)
    connect(log.net, 1).produce(batch(), error=NOT_LEADER)
    causes = {one['client_id']: one.get('symptom_of') for one in found(log.net, tmp_path, 'retriable_error')}
    assert causes == {'raft-client-2': 'controller_elections', 'app': None}


def test_the_only_voter_is_a_majority(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.fetch(voters_record(1), control=VOTERS)
    dial_in_vain(log.net, ['10.0.0.11'], 20)
    [finding] = found(log.net, tmp_path, 'controller_elections')
    assert 'cannot connect to 10.0.0.11:9093.' in finding['evidence']


@pytest.mark.parametrize(
    'case', ['silence', 'one controller', 'brokers', 'the leader answers', 'short', 'voters know their leader']
)
def test_a_quorum_is_not_without_a_leader_just_because_none_is_seen(tmp_path: Path, case: str) -> None:
    log = Log(Traffic())
    log.fetch()
    if case == 'silence':
        log.net.pause(60000)
        metadata(connect(log.net, 1))
    elif case == 'one controller':
        dial_in_vain(log.net, OTHER_VOTERS[:1], 20)
    elif case == 'brokers':
        dial_in_vain(log.net, OTHER_VOTERS, 20, port=9092)
    elif case == 'the leader answers':
        dial_in_vain(log.net, OTHER_VOTERS, 20, log=log)
    elif case == 'short':
        ask_for_votes(log, 8)
    else:
        ask_for_votes(log, 20, leader=1)
    assert found(log.net, tmp_path, 'controller_elections') == []


def test_votes_that_another_cluster_refuses_say_nothing_of_its_leader(tmp_path: Path) -> None:
    log, inconsistent_cluster_id = Log(Traffic()), 104
    for _ in range(10):
        log.follower.ask('Vote', 0, Topics=[{'TopicName': TOPIC, 'Partitions': [{}]}])
        log.follower.answer(ErrorCode=inconsistent_cluster_id)
        log.net.pause(2000)
    assert found(log.net, tmp_path, 'controller_elections') == []
    assert [finding['severity'] for finding in found(log.net, tmp_path, 'error_code')] == ['error']


@pytest.mark.parametrize(('error', 'severities'), [(0, []), (41, ['error'])], ids=['accepted', 'NOT_CONTROLLER'])
def test_an_accepted_heartbeat_shows_a_leader(tmp_path: Path, error: int, severities: list[str]) -> None:
    log = Log(Traffic())
    log.fetch()
    broker = connect(log.net, 1, '2', 9093)
    for _ in range(10):
        dial_in_vain(log.net, OTHER_VOTERS, 2)
        broker.ask('BrokerHeartbeat', 0, BrokerId=2).answer(ErrorCode=error, IsCaughtUp=True)
    assert [finding['severity'] for finding in found(log.net, tmp_path, 'controller_elections')] == severities


@pytest.mark.parametrize(
    ('had_leader', 'seconds', 'severity'), [(True, 20, 'warning'), (False, 20, 'note'), (False, 300, 'warning')]
)
def test_an_election_ends_the_time_without_a_leader(
    tmp_path: Path, had_leader: bool, seconds: int, severity: str
) -> None:
    log = Log(Traffic())
    if had_leader:
        log.fetch()
    ask_for_votes(log, seconds)
    log.elect(3)
    [finding] = found(log.net, tmp_path, 'controller_elections')
    assert finding['severity'] == severity
    assert 'probably had no leader' in finding['summary']
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []


def hear_of_leader(log: Log, dead: list[str], source: str = 'fetches') -> None:
    """For 20 s, a survivor names the known leader, while the controllers on the hosts `dead` refuse connections."""
    for _ in range(10):
        (fetch_in_vain if source == 'fetches' else ask_for_votes)(log, 2, log.leader, log.epoch)
        for host in dead:
            log.net.refuse(host, 9093)


@pytest.mark.parametrize('source', ['fetches', 'votes'])
@pytest.mark.parametrize('dead', [OTHER_VOTERS, OTHER_VOTERS[1:], []], ids=len)
def test_a_survivor_that_names_the_dead_leader_hides_no_lost_majority(
    tmp_path: Path, source: str, dead: list[str]
) -> None:
    log = Log(Traffic())
    log.leader = 3
    log.fetch()
    hear_of_leader(log, dead, source)
    findings = found(log.net, tmp_path, 'controller_elections')
    assert [finding['severity'] for finding in findings] == ['error'] * (dead == OTHER_VOTERS)
    assert all('probably has no leader' in finding['summary'] for finding in findings)
    assert 'node 3 was last seen to lead at 0 of' in page(log.net, tmp_path)
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []


def test_a_majority_returns_that_was_lost_before_the_capture(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.leader = 3
    hear_of_leader(log, OTHER_VOTERS)
    assert 'node 3 was elected in epoch 4, but is not seen to lead.' in page(log.net, tmp_path)
    log.announce('EndQuorumEpoch')
    log.elect(1)
    [finding] = found(log.net, tmp_path, 'controller_elections')
    assert finding['severity'] != 'note'
    assert 'probably had no leader' in finding['summary']
    assert 'names node 3 as the leader, but it is not seen to lead' in finding['evidence']
    assert finding_audit.audit(tmp_path / 'traffic.pcap') == []


def test_a_refusal_that_names_a_new_leader_ends_the_search(tmp_path: Path) -> None:
    log = Log(Traffic())
    log.fetch()
    for _ in range(4):
        dial_in_vain(log.net, OTHER_VOTERS, 4)
        log.epoch += 1
        fetch_in_vain(log, 2, log.leader, log.epoch)
    assert 'while nodes look for one' not in page(log.net, tmp_path)


@pytest.mark.parametrize('has_metadata', [False, True])
@pytest.mark.parametrize('has_majority', [False, True])
def test_no_controller_fences_a_broker_without_a_majority(
    tmp_path: Path, has_metadata: bool, has_majority: bool
) -> None:
    net = Traffic()
    if has_metadata:
        metadata(connect(net, 1))
    log = Log(net)
    log.fetch()
    connect(net, 3).produce(batch()).close(by_client=False)
    for _ in range(10):
        net.refuse(OTHER_VOTERS[1])
        dial_in_vain(net, OTHER_VOTERS, 2, log=log if has_majority else None)
    [finding] = found(net, tmp_path, 'broker_down')
    assert ('no other broker can take over' in finding['advice']) != has_majority
    assert ('the controller fences it' in finding['advice']) == (has_majority and has_metadata)
    assert ('only broker' in finding['advice']) == (has_majority and not has_metadata)
