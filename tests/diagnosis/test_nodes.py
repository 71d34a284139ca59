"""Causes in the nodes of a cluster, each with a harmless lookalike: see scenarios.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

import replaying
from kafkatraffic import ACK, FIN, RST, SYN, Traffic, batch
from node_steps import (
    HOSTS,
    NOT_LEADER,
    accept_write,
    connect,
    encrypted,
    metadata,
    pause_broker,
    send_write,
    stop_broker,
)
from scenarios import findings, scenario


def without(node):
    return {other: host for other, host in HOSTS.items() if other != node}


def found(build, faulty, folder, cause):
    return [finding for finding in findings(build, faulty, folder) if finding['cause'] == cause]


@scenario(
    'Broker 3 (10.0.0.13:9092) is down, without a controlled shutdown',
    'new leader is seen after 9.',
    'refuses new connections',
)
def broker_down(net, faulty):
    stop_broker(net, not faulty)


def test_a_broker_that_returns_was_down_for_a_time(tmp_path):
    def build(net, _):
        stop_broker(net, False)
        net.pause(3000)
        connect(net, 3).produce(batch())

    [down] = found(build, True, tmp_path, 'broker_down')
    assert down['summary'].startswith(
        'Broker 3 (10.0.0.13:9092) was down for up to 12.0 s, without a controlled shutdown'
    )


def wait_for_write(net, client):
    send_write(client).control(False)
    net.pause(8000)
    accept_write(client)


@pytest.mark.parametrize(
    ('seconds_later', 'cluster', 'is_symptom'), [(2, 'east', True), (120, 'east', False), (2, 'west', False)]
)
def test_a_dead_broker_explains_waits_only_in_its_cluster_and_during_the_failover(
    tmp_path, seconds_later, cluster, is_symptom
):
    def build(net, _):
        brokers = without(3) if cluster == 'east' else {1: '10.0.1.11'}
        stop_broker(net, False)
        client = metadata(net.connect('other', brokers[1]), [1], brokers, cluster=cluster)
        for _ in range(seconds_later // 2):
            net.pause(2000)
            net.refuse(HOSTS[3])
        wait_for_write(net, client)
        net.refuse(HOSTS[3])

    [slow] = found(build, True, tmp_path, 'slow')
    assert slow.get('symptom_of') == ('broker_down' if is_symptom else None)


def test_leadership_binds_an_address_to_its_node(tmp_path):
    names = {node: f'kafka-{node}.test' for node in HOSTS}
    [down] = found(lambda net, _: stop_broker(net, False, names), True, tmp_path, 'broker_down')
    assert 'Broker 3 (10.0.0.13:9092)' in down['summary']
    assert 'new leader is seen after 9.' in down['summary']


@pytest.mark.parametrize('others_respond', [True, False])
def test_a_silent_broker_is_down_unless_all_are_silent(tmp_path, others_respond):
    def build(net, _):
        other = metadata(connect(net, 1))
        connect(net, 3).produce(batch())
        dialing = net.connect(None, HOSTS[3], late=True)
        for wait in (0, 1000, 2000, 4000, 8000):
            net.pause(wait)
            if others_respond:
                metadata(other)
            dialing.control(True, SYN)

    summaries = [finding['summary'] for finding in found(build, True, tmp_path, 'broker_down')]
    assert summaries == ['Broker 3 (10.0.0.13:9092) is down or cut off from the network'] * others_respond


def test_a_silent_broker_that_answers_again_was_down_for_a_time(tmp_path):
    def build(net, _):
        other = metadata(connect(net, 1))
        connect(net, 3).produce(batch())
        dialing = net.connect(None, HOSTS[3], late=True)
        for wait in (0, 1000, 2000, 4000, 8000):
            net.pause(wait)
            metadata(other)
            dialing.control(True, SYN)
        dialing.control(False, SYN | ACK)

    [down] = found(build, True, tmp_path, 'broker_down')
    assert down['summary'] == 'Broker 3 (10.0.0.13:9092) was down or cut off from the network for up to 15.0 s'


@pytest.mark.parametrize(
    ('notifies', 'reply', 'cause'),
    [
        (False, 0, 'broker_down'),
        (True, 0, 'broker_restart'),
        (True, FIN, 'broker_restart'),
        (True, RST, 'broker_restart'),
    ],
)
def test_close_notify_tells_a_shutdown_from_a_crash_in_tls(tmp_path, notifies, reply, cause):
    def build(net, _):
        client = net.connect(broker=HOSTS[3], late=True)
        for _ in range(3):
            encrypted(client, True)
            encrypted(client, False)
        if notifies:
            encrypted(client, False, 19)
        if reply:  # It overtakes the broker's FIN.
            client.control(True, reply | ACK)
        client.control(False, FIN | ACK)
        for _ in range(3):
            net.pause(2000)
            net.refuse(HOSTS[3])

    assert {'broker_down', 'broker_restart'} & {f['cause'] for f in findings(build, True, tmp_path)} == {cause}


@pytest.mark.parametrize(('seconds', 'ending'), [(18, 'still try it in vain 18.0 s later'), (6, 'gracefully')])
def test_a_shutdown_in_tls_says_how_long_clients_are_refused(tmp_path, seconds, ending):
    def build(net, _):
        client = net.connect(broker=HOSTS[3], late=True)
        for _ in range(3):
            encrypted(client, True)
            encrypted(client, False)
        encrypted(client, False, 19)
        client.close(by_client=False)
        for _ in range(seconds):
            net.pause(998)  # The refusal has two frames of a millisecond.
            net.refuse(HOSTS[3])

    [restart] = found(build, True, tmp_path, 'broker_restart')
    assert restart['severity'] == 'note' and restart['summary'].endswith(ending)
    assert ('If it is the only broker' in restart['advice']) == (seconds > 10)


@pytest.mark.parametrize('is_from_client', [False, True])
def test_a_reset_that_answers_close_notify_is_not_the_brokers(tmp_path, is_from_client):
    net = Traffic()
    client = net.connect(late=True)
    for _ in range(3):
        encrypted(client, True)
        encrypted(client, False)
    if is_from_client:
        encrypted(client, False, 19)
    client.control(is_from_client, RST | ACK)
    assert ('1 broker-side reset' in net.run(tmp_path, '-q', '-zkafka,diagnosis')) != is_from_client


@pytest.mark.parametrize('serves', [False, True])
def test_a_killed_broker_may_accept_connections_for_a_moment(tmp_path, serves):
    def build(net, _):
        client = net.connect(broker=HOSTS[3], late=True)
        for _ in range(3):
            encrypted(client, True)
            encrypted(client, False)
        client.control(False, FIN | ACK)
        again = connect(net, 3)
        encrypted(again, True)
        if serves:  # then the first close has nothing to do with what follows
            encrypted(again, False)
        again.control(False, RST | ACK)
        for _ in range(3):
            net.pause(2000)
            net.refuse(HOSTS[3])

    assert len(found(build, True, tmp_path, 'broker_down')) == (not serves)


def test_advice_for_encrypted_traffic_names_the_option_of_each_program(tmp_path):
    def build(net, _):
        client = net.connect(broker=HOSTS[3], late=True)
        for _ in range(3):
            encrypted(client, True)
            encrypted(client, False)

    [finding] = found(build, True, tmp_path, 'tls_not_decrypted')
    for words in '--keys FILE', 'tshark takes a key log with -o tls.keylog_file:FILE', 'in the preferences of TLS':
        assert words in finding['advice']


def wait_for_failover(net):
    """A write at broker 1 waits for its follower, broker 3, which is killed."""
    other, reader = metadata(connect(net, 1), [3, 1]), metadata(connect(net, 3, 'reader'), [3, 1])
    writer = send_write(connect(net, 1, 'writer'))
    writer.control(False)
    reader.ask('Fetch', 11, MaxWaitMs=500).close(by_client=False)
    for _ in range(4):
        net.pause(2000)
        net.refuse(HOSTS[3])
        metadata(other, [3, 1])
    accept_write(writer)
    for _ in range(8):
        metadata(other, [1, 1], without(3))
        net.pause(1100)


def test_an_outage_lists_its_clients_by_name(tmp_path):
    net = Traffic()
    wait_for_failover(net)
    net.write(tmp_path / 'traffic.pcap')
    assert 'Clients:   for example, writer (10.0.0.1), reader (10.0.0.1)\n' in replaying.page(tmp_path / 'traffic.pcap')


def test_follow_does_not_say_that_a_broker_is_back_when_its_clients_recover(tmp_path):
    net = Traffic()
    wait_for_failover(net)
    net.write(tmp_path / 'traffic.pcap')
    lines = replaying.run('--only-pass', '-zkafka,follow', tmp_path / 'traffic.pcap')
    assert 'began [warning] Broker 3 ' in lines
    assert 'ended [warning] Broker 3 ' in lines
    assert '; an affected client has recovered (broker_down' in lines


@scenario('Broker 3 (10.0.0.13:9092) restarts gracefully', 'within 20.')
def broker_restart(net, faulty):
    other, leader = metadata(connect(net, 1), [1], IsrNodes=[1, 2, 3]), connect(net, 3)
    metadata(leader, [1]).close(by_client=False)  # without what follows, an idle connection
    other.ask('Metadata', 4).answer(
        Brokers=[{'NodeId': i, 'Host': host, 'Port': 9092} for i, host in (without(3) if faulty else HOSTS).items()]
    )
    net.pause(20000)
    metadata(connect(net, 3), [1])


@pytest.mark.parametrize('is_graceful', [True, False])
def test_a_second_listener_stops_like_the_first(tmp_path, is_graceful):
    def build(net, _):
        first, second = (net.connect('app', HOSTS[3], port).produce(batch()) for port in (9092, 9094))
        if is_graceful:
            first.produce(batch(), error=NOT_LEADER)
        second.close(by_client=False)
        first.close(by_client=False)
        for port in [9092, 9094] * 3:
            net.pause(1000)
            net.refuse(HOSTS[3], port)

    causes = {finding['cause'] for finding in findings(build, True, tmp_path)} & {'broker_down', 'broker_restart'}
    assert causes == {'broker_restart' if is_graceful else 'broker_down'}


@scenario('Broker 3 (10.0.0.13:9092) pauses for up to 4.', 'several connections')
def broker_pause(net, faulty):
    pause_broker(net, faulty)


@pytest.mark.parametrize('throttle', [0, 3000])
def test_a_quota_that_delays_responses_is_no_pause(tmp_path, throttle):
    def build(net, _):
        other, clients = connect(net, 1), [connect(net, 3, name).produce(batch()) for name in 'ab']
        for client in clients:
            client.ask('Produce', 5, Acks=1).control(False)
        for _ in range(6):
            net.pause(500)
            other.produce(batch())
        for client in clients:
            client.answer(ThrottleTimeMs=throttle)

    assert len(found(build, True, tmp_path, 'broker_pause')) == (throttle == 0)


@pytest.mark.parametrize(('api', 'ports', 'count'), [('Heartbeat', [9092], 0), ('Metadata', [9092, 9094], 1)])
def test_a_pause_is_one_finding_for_all_listeners_and_no_heartbeat_proves_it(tmp_path, api, ports, count):
    def build(net, _):
        other = connect(net, 1)
        clients = [connect(net, 3, name, port).produce(batch()) for port in ports for name in 'ab']
        for client in clients:
            client.ask(api, 1).control(False)
        for _ in range(6):
            net.pause(500)
            other.produce(batch())
        for client in clients:
            client.answer()

    assert [pause['count'] for pause in found(build, True, tmp_path, 'broker_pause')] == [1] * count


def test_copies_of_a_syn_are_no_retransmissions(tmp_path):
    def build(net, _):
        other = metadata(connect(net, 1))
        connect(net, 3).produce(batch())
        dialing = net.connect(None, HOSTS[3], late=True)
        for wait in (5000, 1000):
            net.pause(wait)
            metadata(other)
            dialing.control(True, SYN)
        net.triple()

    assert not found(build, True, tmp_path, 'broker_down')


@pytest.mark.parametrize('sends_again', [True, False])
def test_a_pause_in_tls_is_told_from_a_quiet_topic(tmp_path, sends_again):
    def build(net, _):
        clients = [net.connect(broker=HOSTS[3]) for _ in range(2)]
        for client in clients * 4:
            encrypted(client, True)
            encrypted(client, False)
        for client in clients:
            encrypted(client, True)
        net.pause(1000)
        if sends_again:
            encrypted(clients[0], True)
        clients[0].control(False)
        net.pause(3000)
        for client in clients:
            encrypted(client, False)

    assert len(found(build, True, tmp_path, 'broker_pause')) == sends_again


def test_a_broker_that_never_resumes_has_paused(tmp_path):
    def build(net, _):
        clients = [metadata(connect(net, 3, name)) for name in 'ab']
        for client in clients:
            net.pause(2000)
            client.ask('Metadata', 4).control(False)
        net.pause(30000)
        for client in clients:
            client.control(True, FIN | ACK)

    [pause] = found(build, True, tmp_path, 'broker_pause')
    assert 'sends nothing for at least 34.' in pause['summary']


def replicate(follower, offset):
    topics = [{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}]
    return follower.ask('Fetch', 12, ReplicaId=3, MaxWaitMs=500, Topics=topics)


@scenario('Follower 3 (10.0.0.1)', '6 slow writes')
def slow_follower(net, faulty):
    producer, follower = metadata(connect(net, 1), [1]), replicate(connect(net, 1, 'broker-3-fetcher-0'), 0)
    for offset in range(6):
        send_write(producer)
        net.pause(0 if faulty else 700)  # the leader's own disk
        follower.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(offset=offset)}]}])
        net.pause(700 if faulty else 0)
        replicate(follower, offset + 1)
        accept_write(producer, offset)


@pytest.mark.parametrize('is_same_topic', [True, False])
def test_a_slow_follower_that_fetches_by_topic_id(tmp_path, is_same_topic):
    def build(net, _):
        def fetch(offset):
            partitions = [{'FetchOffset': offset + (0 if is_same_topic else 500)}]
            follower.ask('Fetch', 13, ReplicaId=3, Topics=[{'TopicId': b'a' * 16, 'Partitions': partitions}])

        producer, follower = connect(net, 1), connect(net, 1, 'broker-3-fetcher-0')
        fetch(0)
        for offset in range(6):
            send_write(producer)
            follower.answer(Responses=[{'TopicId': b'a' * 16, 'Partitions': [{'Records': batch(offset=offset)}]}])
            net.pause(700)
            fetch(offset + 1)
            accept_write(producer, offset)

    assert len(found(build, True, tmp_path, 'slow_follower')) == is_same_topic


@scenario('Broker 3 (10.0.0.1) is probably fenced', 'for 14.', 'same broker epoch')
def broker_fenced(net, faulty):
    steady, interrupted = connect(net, 1, '2', 9093), connect(net, 1, '3', 9093)
    for beat in range(10):
        steady.ask('BrokerHeartbeat', 0, BrokerId=2, BrokerEpoch=5).answer()
        if not 1 < beat < 8:  # with another epoch, it has restarted
            interrupted.ask('BrokerHeartbeat', 0, BrokerId=3, BrokerEpoch=6 if faulty or beat < 8 else 9).answer()
        net.pause(2000)


def test_a_client_sees_a_fenced_broker_in_metadata(tmp_path):
    def build(net, _):
        other, fenced = metadata(connect(net, 1)), connect(net, 3).fetch(0)
        metadata(other, [1], without(3))
        net.pause(12000)
        fenced.fetch(0)

    [fenced] = found(build, True, tmp_path, 'broker_fenced')
    assert fenced['broker'] == '10.0.0.13:9092'


def announce_epoch(voter, epoch, leader, resigns):
    topics = [{'TopicName': '__cluster_metadata', 'Partitions': [{'LeaderId': leader, 'LeaderEpoch': epoch}]}]
    for api in ['BeginQuorumEpoch'] * 2 + ['EndQuorumEpoch'] * resigns:
        voter.ask(api, 0, Topics=topics).answer()


def elect(net, leaders, resigns):
    voter = connect(net, 1, 'raft-client-2', 9093)
    for epoch, leader in enumerate(leaders, 1):
        announce_epoch(voter, epoch, leader, resigns)
        net.pause(10000)


@scenario('3 times in 20 s', 'leaders seen are 2, 3, 1, 2', ':9093')
def controller_elections(net, faulty):
    elect(net, [2, 3, 1, 2], not faulty)


def test_controllers_that_resign_in_turn_are_no_rolling_restart(tmp_path):
    (finding,) = found(lambda net, _: elect(net, [1, 2] * 4, True), True, tmp_path, 'controller_elections')
    assert finding['severity'] == 'warning'
    assert '7 times' in finding['summary']
    assert 'resigns repeatedly' in finding['evidence']


def test_the_filter_of_elections_covers_one_on_another_connection(tmp_path):
    def build(net, _):
        voters = {node: connect(net, 1, f'raft-client-{node}', 9093) for node in (2, 3)}
        for epoch, leader in enumerate([3, 2, 3, 2], 1):
            announce_epoch(voters[leader], epoch, leader, resigns=True)
            net.pause(10000)

    (finding,) = found(build, True, tmp_path, 'controller_elections')
    assert '3 times' in finding['summary']
    assert finding['filter'] == 'ip.addr == 10.0.0.11 && tcp.port == 9093'


@scenario('The active controller changes from 2 to 3, after a resignation')
def controller_change(net, faulty):
    elect(net, [2, 3] if faulty else [2], True)


@scenario('orders-0 has no leader', 'broker 3', '3 Metadata responses')
def offline_partition(net, faulty):
    client = connect(net, 1)
    for _ in range(3):  # without offline replicas, the topic is being created
        metadata(client, [-1], without(3), ErrorCode=5, ReplicaNodes=[3], IsrNodes=[3], OfflineReplicas=[3] * faulty)
        net.pause(2000)


def test_an_offline_replica_of_a_listed_broker_has_lost_its_log_directory(tmp_path):
    def build(net, _):
        client = connect(net, 3).produce(batch(), error=56)
        for _ in range(3):
            metadata(client, [-1], ErrorCode=5, ReplicaNodes=[3], IsrNodes=[3], OfflineReplicas=[3])
            net.pause(2000)

    (finding,) = found(build, True, tmp_path, 'offline_partition')
    assert 'is up, but its log directory has failed (KAFKA_STORAGE_ERROR)' in finding['summary']
    assert 'disk' in finding['advice']


@pytest.mark.parametrize(
    ('api', 'settings'), [(4, ['zookeeper.session.timeout.ms']), (55, ['broker.session.timeout.ms']), (0, [])]
)
def test_advice_for_a_dead_broker_fits_the_mode_of_its_cluster(tmp_path, api, settings):
    def build(net, _):
        offered = [{'ApiKey': key, 'MaxVersion': 12} for key in (3, api)]
        metadata(connect(net, 2).ask('ApiVersions', 0).answer(ApiKeys=offered))
        stop_broker(net, False)

    (finding,) = found(build, True, tmp_path, 'broker_down')
    assert [word.rstrip('.') for word in finding['advice'].split() if 'timeout.ms' in word] == settings


@scenario('orders-0 refuses', 'missing: broker 3 (10.0.0.13:9092)', '1 of 2 replicas')
def not_enough_replicas(net, faulty):
    client = metadata(connect(net, 1), [1], ReplicaNodes=[1, 3], IsrNodes=[1])
    for i in range(4):
        client.produce(batch(), error=19 * (faulty or i == 0))
        net.pause(2000)


@scenario('group billing', 'only 1 broker')
def no_coordinator(net, faulty):
    client = metadata(connect(net, 1), [1], {1: HOSTS[1]}, ReplicaNodes=[1])
    for i in range(30):
        client.ask('FindCoordinator', 2, Key='billing').answer(ErrorCode=15 * (faulty or i < 6))
        net.pause(400)


@scenario('Topic orders', 'while clients were using it')
def topic_recreated(net, faulty):
    client = metadata(connect(net, 3)).fetch(5, ErrorCode=3)
    if faulty:
        metadata(client, topic_id=b'b' * 16)
    else:
        metadata(net.connect(), brokers={3: '10.0.0.2'}, topic_id=b'b' * 16, cluster='west')


@scenario('Broker 1 (10.0.0.11:9092) leads 6 of 6 listed partitions, 6 of them')
def leader_imbalance(net, faulty):
    metadata(connect(net, 1), [1] * 6, IsrNodes=[1, 2, 3] if faulty else [1, 2])


@scenario('one refused producer succeeds after 0.2', 'from broker 3 (10.0.0.13:9092) to broker 1')
def leader_change(net, faulty):
    client = metadata(connect(net, 3), LeaderEpoch=5).produce(batch(sequence=0), error=NOT_LEADER)
    other = metadata(connect(net, 1), [1], LeaderEpoch=6 if faulty else 4)  # else its metadata is outdated
    net.pause(200)
    (other if faulty else client).produce(batch(sequence=0))


@scenario('orders-0', 'brokers 3 (10.0.0.13:9092), 2')
def reassignment(net, faulty):
    client = metadata(connect(net, 3), ReplicaNodes=[3, 1], IsrNodes=[3, 1])
    replicas = [3, 2] if faulty else [1, 3]
    metadata(client, ReplicaNodes=replicas, IsrNodes=replicas)


@pytest.mark.parametrize(
    ('fetch_offset', 'acknowledged', 'severities'), [(17, 16, []), (18, 16, ['note']), (18, 17, ['warning'])]
)
def test_truncation_is_a_warning_only_for_acknowledged_records(tmp_path, fetch_offset, acknowledged, severities):
    def build(net, _):
        accept_write(send_write(metadata(connect(net, 3))), acknowledged)
        follower = replicate(connect(net, 1, 'broker-3-fetcher-0'), fetch_offset)
        partition = {'DivergingEpoch': {'Epoch': 2, 'EndOffset': 17}}
        follower.answer(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])

    assert [finding['severity'] for finding in found(build, True, tmp_path, 'truncation')] == severities


def test_a_wait_at_a_healthy_leader_is_a_symptom_of_the_dead_broker(tmp_path):
    def build(net, _):
        waiting = send_write(connect(net, 2, 'writer'))
        stop_broker(net, False)
        accept_write(waiting)

    [slow] = found(build, True, tmp_path, 'slow')
    assert (slow['broker'], slow['symptom_of']) == ('10.0.0.12:9092', 'broker_down')
