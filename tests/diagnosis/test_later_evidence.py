"""A wait, a departure or a suspected loss ends when its work succeeds anywhere, or when a new epoch makes it pointless.

Each rule has a case that it must not reach.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import kafkatest
from client_steps import run, writing
from hosts import Hosts
from kafkatraffic import ACK, FIN, batch
from node_steps import HOSTS, NOT_LEADER, metadata, send_write
from tcp_steps import repeat

NOT_COORDINATOR, NOT_AUTHORIZED, NOT_CONTROLLER, OUT_OF_ORDER, FENCED_LEADER_EPOCH = 16, 31, 41, 45, 74
TIMED_OUT = 7
UNRECOVERED = 'had not recovered'
TOPIC_ID, METADATA_LOG = b'a' * 16, '__cluster_metadata'


class Cluster(Hosts):
    def client(self, name='app', node=1, host='10.0.1.1', port=9092):
        return self.dial(host, HOSTS[node], port, name)

    def outcomes(self, kind):
        return [line for line in self.lines('-zkafka,outcomes') if line['type'] == kind]

    def harms(self):
        return [line['harm'] for line in self.outcomes('episode') if line.get('client_id') != 'other']

    def accusations(self):
        return [line['text'] for line in self.outcomes('verdict') if line['text'].startswith(('Stopped', 'Also'))]

    def causes(self):
        return {found['cause']: found['severity'] for found in self.findings()}

    def go_on(self, seconds, *steps):
        run(self, seconds, writing(self.client('other', 3, '10.0.1.9')), *steps)


@pytest.fixture
def net(tmp_path):
    return Cluster(tmp_path / 'traffic.pcap')


def ask_for(client, partition=0):
    return client.ask(
        'Fetch', 11, MaxWaitMs=500, Topics=[{'Topic': 'orders', 'Partitions': [{'Partition': partition}]}]
    )


def freeze(client):
    """The broker's host acknowledges the request, and nothing answers it."""
    client.control(False)


def cut_off(client):
    """The request is retransmitted for 3 s."""
    repeat(client.capture, client.capture.frames[-1], 400, 800, 1600)


# Waits


@pytest.mark.parametrize(('partition', 'has_recovered'), [(0, True), (1, False)])
def test_a_wait_ends_when_its_partition_is_read_at_another_broker(net, partition, has_recovered):
    freeze(ask_for(net.client().fetch(0, HighWatermark=0)))
    net.go_on(8)
    successor = net.client(node=2)
    net.go_on(20, lambda: successor.fetch(0, PartitionIndex=partition, HighWatermark=0))
    [harm] = net.harms()
    assert ('could not read for 8.0 s, then recovered' in harm) == has_recovered
    assert (UNRECOVERED in harm) != has_recovered


@pytest.mark.parametrize('moved', [[0], [0, 1]])
def test_a_wait_for_several_partitions_ends_with_the_last_of_them(net, moved):
    topics = [{'Topic': 'orders', 'Partitions': [{'Partition': 0}, {'Partition': 1}]}]
    freeze(net.client().ask('Fetch', 11, MaxWaitMs=500, Topics=topics))
    net.go_on(8)
    successor = net.client(node=2)
    net.go_on(20, *(lambda one=one: successor.fetch(0, PartitionIndex=one, HighWatermark=0) for one in moved))
    [harm] = net.harms()
    assert (UNRECOVERED in harm) == (moved == [0])


@pytest.mark.parametrize('moved', [[0], [0, 1]])
def test_a_retransmitted_write_waits_for_all_of_its_partitions(net, moved):
    data = [{'Name': 'orders', 'PartitionData': [{'Index': index, 'Records': batch()} for index in (0, 1)]}]
    client = net.client().produce(batch()).ask('Produce', 7, Acks=-1, TopicData=data)
    request = net.frames[-1]
    cut_off(client)
    net.go_on(8)
    successor = net.client(node=2)
    for _ in range(5):
        net.go_on(4, *(lambda one=one: successor.produce(batch(), one) for one in moved))
        net.frames.append(request)
    [harm] = net.harms()
    assert (UNRECOVERED in harm) == (moved == [0])


def test_a_corrected_clock_does_not_end_a_wait(net):
    other = writing(net.client('other', 3, '10.0.1.9'))
    freeze(ask_for(net.client().fetch(0, HighWatermark=0)))
    run(net, 5, other)
    net.pause(-4000)
    run(net, 30, other)
    [harm] = net.harms()
    assert UNRECOVERED in harm


def test_a_wait_ends_although_the_topic_has_got_its_name_in_between(net):
    def ask(client):
        return client.ask('Fetch', 13, MaxWaitMs=500, Topics=[{'TopicId': TOPIC_ID, 'Partitions': [{}]}])

    def fetch(client):
        return ask(client).answer(Responses=[{'TopicId': TOPIC_ID, 'Partitions': [{}]}])

    freeze(ask(fetch(net.client())))
    net.go_on(8)
    successor = metadata(net.client(node=2), [2])
    net.go_on(20, lambda: fetch(successor))
    [harm] = net.harms()
    assert 'for 8.0 s, then recovered' in harm


def test_an_older_connection_to_the_same_broker_may_be_that_of_another_process(net):
    waiting, peer = net.client().fetch(0, HighWatermark=0), net.client()
    freeze(ask_for(waiting))
    net.go_on(8)
    net.go_on(20, lambda: peer.fetch(0, HighWatermark=0))
    [harm] = net.harms()
    assert UNRECOVERED in harm


def test_a_request_to_several_brokers_at_once_is_not_ended_by_the_others(net):
    first, second = net.client('tool'), net.client('tool', 2)
    freeze(first.ask('ListGroups', 0))
    second.ask('ListGroups', 0).answer()
    net.go_on(20)
    [harm] = net.harms()
    assert UNRECOVERED in harm


def test_retransmissions_after_the_work_has_moved_are_no_harm(net):
    old = ask_for(net.client().fetch(0, HighWatermark=0))
    request = net.frames[-1]
    net.pause(1100)
    successor = net.client(node=2)
    for _ in range(5):
        net.go_on(4, lambda: successor.fetch(0, HighWatermark=0))
        net.frames.append(request)
    assert old.outstanding
    assert net.harms() == []


@pytest.mark.parametrize('goes_on', [True, False])
def test_a_wait_ends_although_a_frozen_broker_never_closes_its_side(net, goes_on):
    member = net.client().heartbeat()
    freeze(member.ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='a'))
    net.go_on(30)
    member.control(True, FIN | ACK)
    net.go_on(10, *[net.client(node=2).heartbeat] * goes_on)
    [harm] = net.harms()
    assert ('for 30 s, then recovered' in harm) == goes_on


# Epochs


def follow(follower, node, epoch, error=0):
    topics = [{'Topic': METADATA_LOG, 'Partitions': [{'CurrentLeaderEpoch': epoch}]}]
    follower.ask('Fetch', 12, ReplicaId=node, MaxWaitMs=500, Topics=topics)
    return follower.answer(Responses=[{'Topic': METADATA_LOG, 'Partitions': [{'ErrorCode': error}]}])


def voter(net, node, leader):
    return net.client(f'raft-client-{node}', leader, HOSTS[node], 9093)


@pytest.mark.parametrize('lose_leader', [freeze, cut_off])
@pytest.mark.parametrize(('error', 'is_pointless'), [(0, True), (NOT_LEADER, False)], ids=['a leader', 'no leader'])
def test_a_new_epoch_with_a_leader_ends_what_waits_at_the_old_one(net, lose_leader, error, is_pointless):
    """Node 2 takes over from node 3, and then sends its heartbeats to itself."""
    follow(voter(net, 1, leader=3), 1, epoch=5)
    broker = net.client('2', 3, HOSTS[2], 9093).ask('BrokerHeartbeat', 0, BrokerId=2).answer()
    broker.ask('BrokerHeartbeat', 0, BrokerId=2)
    request = net.frames[-1]
    lose_leader(broker)
    net.pause(2000)
    follower = voter(net, 1, leader=2)
    for _ in range(4):
        run(net, 6, lambda: follow(follower, 1, epoch=6, error=error))
        net.frames += [request] * (lose_leader == cut_off)
    [harm] = [harm for harm in net.harms() if harm.startswith('Broker 2')]
    assert harm.endswith('; a new leader then took over') == is_pointless
    assert (UNRECOVERED in harm) != is_pointless


@pytest.mark.parametrize(
    ('errors', 'is_pointless'), [([NOT_CONTROLLER], True), ([NOT_CONTROLLER, 0, NOT_AUTHORIZED], False)]
)
def test_a_new_epoch_ends_only_a_refusal_that_is_retried(net, errors, is_pointless):
    follow(voter(net, 1, leader=3), 1, epoch=5)
    broker = net.client('2', 3, HOSTS[2], 9093)
    for error in errors:
        broker.ask('BrokerHeartbeat', 0, BrokerId=2).answer(ErrorCode=error)
        net.pause(2000)
    follower = voter(net, 1, leader=2)
    run(net, 6, lambda: follow(follower, 1, epoch=6))
    assert any('a new leader then took over' in harm for harm in net.harms()) == is_pointless


@pytest.mark.parametrize('epoch', [5, 6])
def test_a_new_leader_does_not_fail_because_the_former_one_stands_still(net, epoch):
    follow(voter(net, 1, leader=3), 1, epoch=5)
    follower = follow(voter(net, 1, leader=2), 1, epoch)
    for _ in range(5):
        run(net, 3, lambda: follow(follower, 1, epoch))
        freeze(greeting := voter(net, 2, leader=3).ask('ApiVersions', 0))
        run(net, 4, lambda: follow(follower, 1, epoch))
        greeting.control(True, FIN | ACK)
    assert any('could not connect' in harm for harm in net.harms()) == (epoch == 5)


@pytest.mark.parametrize(('error', 'is_harm'), [(FENCED_LEADER_EPOCH, False), (NOT_COORDINATOR, True)])
def test_a_former_leader_need_not_store_the_state_of_a_share_group(net, error, is_harm):
    broker = net.client('Persister-client-2', host=HOSTS[2])
    results = [{'TopicId': TOPIC_ID, 'Partitions': [{'ErrorCode': error}]}]
    run(net, 20, lambda: broker.ask('WriteShareGroupState', 0, GroupId='jobs').answer(Results=results))
    assert any(UNRECOVERED in harm for harm in net.harms()) == is_harm
    assert list(net.causes().values()) == ['error' if is_harm else 'note']


# Departures


def move(net, node):
    client = metadata(net.client(), [1])
    net.go_on(20, writing(client, 50))
    client.produce(batch(), error=NOT_LEADER)
    return net.client(node=node)


@pytest.mark.parametrize(('node', 'writes', 'is_named'), [(2, 3, True), (1, 3, True), (2, 0, False)])
def test_a_write_that_succeeds_again_ends_its_departure(net, node, writes, is_named):
    net.go_on(writes, writing(move(net, node), 50))
    net.go_on(30)
    assert any(line.startswith('Stopped: app') for line in net.accusations()) == is_named


@pytest.mark.parametrize(('partition', 'is_named'), [(0, True), (1, False)])
def test_a_slowdown_is_excused_only_while_a_partition_is_out_of_view(net, partition, is_named):
    client = move(net, 2)
    net.go_on(30, lambda: client.produce(batch(50), partition))
    net.go_on(30, lambda: client.produce(batch(1), partition))
    assert any('its rate of records fell' in line for line in net.accusations()) == is_named


@pytest.mark.parametrize(('brokers', 'is_named'), [(HOSTS, False), ({1: HOSTS[1]}, True)])
def test_a_client_that_gives_up_on_a_frozen_broker_may_go_on_at_another(net, brokers, is_named):
    client, other = (
        metadata(net.client(), [1], brokers, ReplicaNodes=list(brokers)),
        writing(net.client('other', host='10.0.1.9')),
    )
    run(net, 20, writing(client), other)
    freeze(send_write(client))
    run(net, 30, other)
    client.control(True, FIN | ACK)
    run(net, 30, other)
    assert any(line.startswith('Stopped: app') for line in net.accusations()) == is_named


# Sequence numbers


def send(client, *sequences):
    for sequence in sequences:
        client.stream(True, client.produce_bytes(batch(sequence=sequence)))
    return client


def answer(client, *errors):
    for error in errors:
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': error, 'BaseOffset': -1}]}])


def test_a_batch_behind_a_refused_one_is_no_loss_even_if_an_earlier_one_has_succeeded(net):
    client = net.client()
    answer(send(client, 0, 1, 2), 0, NOT_LEADER, OUT_OF_ORDER)
    answer(send(client, 1, 3), 0, OUT_OF_ORDER)
    assert net.causes().keys().isdisjoint({'data_loss', 'producer_gap'})


@pytest.mark.parametrize(('accepted', 'is_lost'), [((3, 4, 5), False), ((3,), True), ((), True)])
def test_a_gap_is_refuted_if_the_same_batch_is_accepted_later(net, accepted, is_lost):
    client = net.client()
    answer(send(client, 0, 1, 2, 5), 0, 0, 0, OUT_OF_ORDER)
    answer(send(client, *accepted), *[0] * len(accepted))
    causes = net.causes()
    assert (causes.get('data_loss') == causes.get('producer_gap') == 'error') == is_lost
    assert (causes.keys().isdisjoint({'data_loss', 'producer_gap'}) and causes['retriable_error'] == 'note') != is_lost
    assert kafkatest.tshark('-2', '-r', net.save(), '-Tfields', '-ekafka.producer.gap').split() == ['2'] * is_lost


# Work that the ledger does not model


@pytest.mark.parametrize(('name', 'is_wrong'), [('raft-client-1', False), ('report-job', True)])
def test_only_a_client_of_brokers_fails_at_the_port_of_a_controller(net, name, is_wrong):
    vote = {'ApiKey': 52, 'MaxVersion': 2}
    net.client(name, port=9093).ask('ApiVersions', 0).answer(ApiKeys=[vote])
    net.go_on(20)
    assert ('not_a_broker' in net.causes()) == is_wrong


@pytest.mark.parametrize(('name', 'is_named'), [('app-StateUpdater-1-restore-consumer', False), ('app', True)])
def test_the_reader_of_a_standby_task_is_never_said_to_have_stopped(net, name, is_named):
    client = net.client(name)
    for offset in range(20):
        client.fetch(offset, HighWatermark=offset + 1, Records=batch(1, offset))
        net.pause(1000)
    net.go_on(20)
    assert any(name in line for line in net.accusations()) == is_named


FORGETS = {'ShareSessionEpoch': 99, 'ForgottenTopicsData': [{'TopicId': TOPIC_ID, 'Partitions': [0]}]}


@pytest.mark.parametrize(
    ('last_requests', 'is_named'),
    [([FORGETS, {'ShareSessionEpoch': -1}], False), ([FORGETS], False), ([FORGETS, {}, {}], True), ([], True)],
)
def test_a_share_consumer_has_not_stopped_if_it_has_given_up_its_partitions(net, last_requests, is_named):
    client, member = net.client('worker'), {'GroupId': 'jobs', 'MemberId': 'a', 'ShareSessionEpoch': 1}
    for offset in range(20):
        acquired = [{'FirstOffset': offset, 'LastOffset': offset, 'DeliveryCount': 1}]
        delivery = {'Records': batch(1, offset), 'AcquiredRecords': acquired}
        client.ask('ShareFetch', 1, **member).answer(Responses=[{'TopicId': TOPIC_ID, 'Partitions': [delivery]}])
        net.pause(1000)
    for fields in last_requests:
        client.ask('ShareFetch', 1, **member | fields).answer()
    net.go_on(20)
    assert any(line.startswith('Stopped: worker') for line in net.accusations()) == is_named


# The beginning of a failure


@pytest.mark.parametrize(('wait', 'seconds'), [(0, 20), (5000, 25)])
def test_an_error_that_comes_late_is_dated_from_its_request(net, wait, seconds):
    client = send_write(net.client())
    net.pause(wait)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': NOT_LEADER}]}])
    for _ in range(10):
        net.pause(2000)
        client.produce(batch(), error=NOT_LEADER)
    assert any(f'could not write to orders for {seconds} s' in harm for harm in net.harms())


def test_a_long_poll_before_an_error_is_no_failure(net):
    client = net.client().ask('Fetch', 11, MaxWaitMs=5000, Topics=[{'Topic': 'orders', 'Partitions': [{}]}])
    net.pause(5000)
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'ErrorCode': NOT_LEADER}]}])
    net.pause(1000)
    client.fetch(0, HighWatermark=0)
    [harm] = net.harms()
    assert 'could not read orders for 1.0 s, then recovered' in harm


@pytest.mark.parametrize(('between', 'seconds'), [(None, 55), ('success', 25), ('pause', 25)])
def test_an_outage_begins_with_the_first_write_that_hangs(net, between, seconds):
    client = send_write(net.client())
    freeze(client)
    net.pause(30000)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': TIMED_OUT}]}])
    if between == 'success':
        client.produce(batch())
    elif between == 'pause':
        net.pause(20000)
    freeze(send_write(client))
    net.pause(25000)
    net.client('other', 3, '10.0.1.9').produce(batch())
    [lasting] = [harm for harm in net.harms() if UNRECOVERED in harm]
    assert f'could not write to orders for {seconds} s' in lasting


# Recovery


@pytest.mark.parametrize(('sequel', 'outcome'), [(None, 'failed'), ('write', 'failed'), ('lookup', 'recovered')])
def test_only_a_lookup_ends_the_failure_of_a_topic_without_a_name(net, sequel, outcome):
    client = net.client()
    for _ in range(3):
        client.ask('Metadata', 12, Topics=[{'Name': None}]).answer(Topics=[{'ErrorCode': -1, 'Name': None}])
        net.pause(500)
    if sequel == 'write':
        client.produce(batch())
    elif sequel == 'lookup':
        metadata(client)
    [episode] = net.outcomes('episode')
    assert (episode['outcome'], episode['count']) == (outcome, 1)
    assert 'could not get metadata from' in episode['harm']


@pytest.mark.parametrize('error', [0, NOT_COORDINATOR])
def test_only_an_accepted_commit_ends_a_series_of_aborts(net, error):
    client = net.client()
    for _ in range(4):
        client.ask('EndTxn', 1, TransactionalId='tx', Committed=False).answer()
        net.pause(5000)
    client.ask('EndTxn', 1, TransactionalId='tx', Committed=True).answer(ErrorCode=error)
    [aborts] = [episode for episode in net.outcomes('episode') if 'error' not in episode]
    assert (aborts['outcome'] == 'recovered') == (error == 0)


@pytest.mark.parametrize(('error', 'outcome'), [(0, 'recovered'), (TIMED_OUT, 'unknown')])
def test_a_late_error_is_no_recovery_from_the_wait(net, error, outcome):
    client = send_write(net.client())
    net.pause(5000)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': error}]}])
    assert [episode['outcome'] for episode in net.outcomes('episode') if 'waited' in episode['harm']] == [outcome]
