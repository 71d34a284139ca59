"""A finding says only what its frames show, and a later success withdraws a cause that it refutes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import finding_audit
import replaying
from kafkatraffic import Traffic, batch

TWO_BROKERS = [('10.0.0.2', 9092), ('10.0.0.3', 9092)]
NOT_LEADER, NO_COORDINATOR, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS, UNKNOWN_MEMBER = 6, 15, 16, 19, 25


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def found(net, tmp_path):
    def by_cause():
        net.write(path := tmp_path / 'traffic.pcap')
        assert finding_audit.audit(path) == []
        return {finding['cause']: finding for finding in replaying.findings(path)}

    return by_cause


@pytest.mark.parametrize('rejoins', [False, True])
def test_a_removal_begins_when_it_shows_and_says_if_it_is_final(net, found, rejoins):
    client = net.connect().join(1).heartbeat()
    net.pause(11000)
    client.heartbeat(error=UNKNOWN_MEMBER)
    if rejoins:
        client.join(2)
    finding = found()['session_timeout']
    assert finding['time'].startswith('2023-11-14T22:13:31')  # the capture begins at second 20
    assert ('never rejoined' in finding['summary']) != rejoins
    assert finding['count'] == 1


@pytest.mark.parametrize(('host', 'remark'), [('10.0.0.2', 'responds on port 9092'), ('10.0.0.3', 'Its port suggests')])
def test_a_refusing_address_that_serves_on_another_port(net, found, host, remark):
    net.connect().produce(batch())
    net.refuse(host, 9094)
    assert remark in found()['connection_failed']['evidence']


@pytest.mark.parametrize(('brokers', 'joins', 'is_wrong'), [(2, False, True), (2, True, False), (1, False, False)])
def test_a_coordinator_that_starts_slowly_is_the_right_broker(net, found, brokers, joins, is_wrong):
    client = net.connect().metadata(TWO_BROKERS[:brokers])
    for _ in range(6):
        client.ask('FindCoordinator', 2, Key='billing').answer(NodeId=1, Host='10.0.0.2', Port=9092)
        client.heartbeat(error=NOT_COORDINATOR)
        net.pause(1000)
    if joins:
        net.connect().join(1)
    assert ('wrong_broker' in found()) == is_wrong


@pytest.mark.parametrize(('host', 'causes'), [('10.0.0.2', set()), ('10.0.0.3', {'wrong_broker'})])
def test_a_leader_that_accepts_in_the_end_was_the_right_one(net, found, host, causes):
    client = net.connect()
    for _ in range(7):
        client.metadata(TWO_BROKERS).produce(batch(), error=NOT_LEADER)
        net.pause(1000)
    net.connect(broker=host).produce(batch())
    assert found().keys() & {'wrong_broker'} == causes


@pytest.mark.parametrize('error', [0, NO_COORDINATOR])
def test_a_cluster_that_finds_a_coordinator_is_not_too_small(net, found, error):
    client = net.connect().metadata()
    for code in [NO_COORDINATOR] * 7 + [error]:
        net.pause(1000)
        client.ask('FindCoordinator', 2, Key='billing').answer(ErrorCode=code)
    assert ('no_coordinator' in found()) == bool(error)


@pytest.mark.parametrize(('attempts', 'quiet', 'severity'), [(5, 0, 'error'), (5, 30000, 'warning'), (2, 0, None)])
def test_the_only_broker_refuses_until_the_end(net, found, attempts, quiet, severity):
    net.connect().metadata().produce(batch()).close(by_client=False)
    for _ in range(attempts):
        net.pause(1000)
        net.refuse()
    net.pause(quiet)
    net.resolve('other.test')
    assert found().get('broker_down', {}).get('severity') == severity


def test_a_late_fetch_names_its_own_wait(net, found):
    client = net.connect().produce(batch()).ask('Fetch', 11, MaxWaitMs=500, MinBytes=1)
    net.pause(1100)
    client.answer()
    assert found()['slow']['summary'].endswith('1.1 s at the broker, where the request allows a wait of 500 ms')


def test_the_writes_of_another_client_do_not_end_a_series_of_refusals(net, found):
    careful, careless = net.connect('careful'), net.connect('careless')
    for _ in range(5):
        careful.produce(batch(), error=NOT_ENOUGH_REPLICAS)
        careless.produce(batch())
    assert found()['not_enough_replicas']['count'] == 5


def test_a_summary_that_sums_up_is_no_example(net, found):
    net.connect().fetch(5, ErrorCode=1).fetch(40, ErrorCode=1).fetch(50)
    finding = found()['offset_reset']
    assert 'skipped 45 offsets' in finding['summary']
    assert 'is_example' not in finding


def test_a_partition_with_one_replica_has_nobody_to_elect(net, found):
    row = {'ErrorCode': 5, 'LeaderId': -1, 'ReplicaNodes': [2], 'OfflineReplicas': [2]}
    net.connect().ask('Metadata', 5).answer(Topics=[{'Name': 'orders', 'Partitions': [row]}])
    assert 'elect' not in found()['offline_partition']['advice']
