"""Equal writes to two clusters are no legs of a proxy, and real proxies are still recognized.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import kafkatest
from hosts import Hosts
from kafkatraffic import batch

CLIENT, OTHER_CLIENT, EAST, WEST, LOOPBACK = '192.0.2.101', '192.0.2.102', '192.0.2.1', '192.0.2.2', '127.0.0.1'
ROUTES = {  # the client and the server of each connection
    'one client': ((CLIENT, EAST), (CLIENT, WEST)),
    'two clients': ((CLIENT, EAST), (OTHER_CLIENT, WEST)),
    'loopback': ((LOOPBACK, LOOPBACK), (LOOPBACK, LOOPBACK)),
    'proxy': ((CLIENT, EAST), (EAST, WEST)),
}
WRITES = 6
REQUEST_TIMED_OUT = 7
TOPIC_AUTHORIZATION_FAILED = 29


@pytest.fixture
def net(tmp_path):
    return Hosts(tmp_path / 'traffic.pcap')


def connect(net, route):
    first, second = ROUTES[route]
    return net.dial(*first, 19092), net.dial(*second, 9092)


def send(connections, sequence=None):
    for one in connections:
        one.stream(True, one.produce_bytes(batch(sequence=sequence)))


def acknowledge(connection, offset, error=0, topic='orders'):
    partition = {'BaseOffset': -1 if error else offset, 'ErrorCode': error}
    connection.answer(Responses=[{'Name': topic, 'PartitionResponses': [partition]}])


def write(pair, distance=0, is_idempotent=False):
    """The second connection is always answered first, with offsets that are higher by `distance`."""
    for offset in range(WRITES):
        send(pair, offset if is_idempotent else None)
        acknowledge(pair[1], offset + distance)
        acknowledge(pair[0], offset)


def look_up(pair, clusters):
    for one in pair:
        one.ask('Metadata', 4)
    for one, cluster in zip(reversed(pair), reversed(clusters), strict=True):
        one.answer(ClusterId=cluster, Brokers=[{'NodeId': 1, 'Host': f'{cluster}.test', 'Port': one.ports[1]}])


def marked_ports(net, *options):
    """The client ports of the Produce requests that are marked."""
    words = '-Y', 'kafka.second_leg && kafka.produce_request', '-T', 'fields', '-e', 'tcp.srcport'
    return [int(port) for port in kafkatest.tshark('-r', net.save(), *options, *words).split()]


def produced(net):
    return sum(row.get('records', 0) for row in net.lines('-zkafka,clients,json'))


# -------------------------------------------------------------------------------------------------------- two clusters


@pytest.mark.parametrize('is_idempotent', [False, True])
@pytest.mark.parametrize('route', ROUTES)
def test_writes_with_other_offsets_are_no_copies(net, route, is_idempotent):
    write(connect(net, route), 5000, is_idempotent)
    assert marked_ports(net, '-2') == []


@pytest.mark.parametrize('route', ['one client', 'loopback'])
def test_clients_counts_the_writes_to_both_clusters(net, route):
    write(connect(net, route), 5000)
    assert produced(net) == 2 * WRITES


def test_two_new_clusters_with_equal_offsets_are_both_counted(net):
    write(connect(net, 'one client'))
    assert produced(net) == 2 * WRITES


@pytest.mark.parametrize('is_idempotent', [False, True])
@pytest.mark.parametrize('route', ROUTES)
def test_writes_after_other_cluster_ids_are_no_copies(net, route, is_idempotent):
    pair = connect(net, route)
    look_up(pair, ['east', 'west'])
    write(pair, 0, is_idempotent)
    assert marked_ports(net) == []


def test_cluster_ids_of_earlier_connections_count(net):
    for connection, cluster in zip(connect(net, 'loopback'), ['east', 'west'], strict=True):
        look_up([connection], [cluster])
    write(connect(net, 'loopback'))
    assert marked_ports(net) == []


def test_offsets_are_compared_while_requests_are_pipelined(net):
    pair = connect(net, 'two clients')
    send(pair)
    for offset in range(WRITES):
        send(pair)
        acknowledge(pair[1], offset + 5000)
        acknowledge(pair[0], offset)
    assert marked_ports(net, '-2') == []


def test_three_clusters_are_all_counted(net):
    connections = [net.dial(LOOPBACK, LOOPBACK, port) for port in (9092, 19092, 29092)]
    for offset in range(WRITES):
        send(connections)
        for one in reversed(connections):
            acknowledge(one, offset + one.ports[1])
    assert produced(net) == 3 * WRITES


def test_a_cluster_that_rejects_what_the_other_accepts_is_reported(net):
    pair = connect(net, 'loopback')
    for offset in range(WRITES):
        send(pair)
        acknowledge(pair[1], offset, TOPIC_AUTHORIZATION_FAILED)
        acknowledge(pair[0], offset)
    assert marked_ports(net) == []
    assert [one['cause'] for one in net.alarms()] == ['access_denied']


# ------------------------------------------------------------------------------------------------------------- proxies


@pytest.mark.parametrize('route', ROUTES)
def test_a_proxy_of_one_cluster_is_recognized(net, route):
    """On the route "one client", it is a transparent proxy, which connects from its client's address."""
    pair = connect(net, route)
    look_up(pair, ['east', 'east'])
    write(pair)
    assert marked_ports(net, '-2') == [pair[1].ports[0]] * WRITES


@pytest.mark.parametrize('route', ['proxy', 'loopback'])
@pytest.mark.parametrize(
    ('from_broker', 'from_proxy'),
    [
        ({'error': REQUEST_TIMED_OUT}, {'error': REQUEST_TIMED_OUT}),
        ({}, {'error': REQUEST_TIMED_OUT}),
        ({'topic': 'tenant-orders'}, {}),
    ],
)
def test_errors_and_renamed_topics_do_not_refute_a_proxy(net, route, from_broker, from_proxy):
    pair = connect(net, route)
    for offset in range(WRITES):
        send(pair)
        acknowledge(pair[1], offset, **from_broker)
        acknowledge(pair[0], offset, **from_proxy)
    assert marked_ports(net, '-2') == [pair[1].ports[0]] * WRITES


@pytest.mark.parametrize('route', ['proxy', 'loopback'])
@pytest.mark.parametrize('error', [0, REQUEST_TIMED_OUT])
def test_a_proxy_may_send_a_request_again(net, route, error):
    first, second = pair = connect(net, route)
    write(pair)
    send(pair)
    acknowledge(second, WRITES, error)
    second.correlation_id -= 1
    send([second])
    acknowledge(second, WRITES + 1)
    acknowledge(first, WRITES + 1)
    assert marked_ports(net, '-2') == [second.ports[0]] * (WRITES + 2)


def test_writes_without_responses_pass_a_proxy_once(net):
    pair = connect(net, 'proxy')
    topics = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    for _ in range(WRITES):
        for leg in pair:
            leg.ask('Produce', 7, Acks=0, TopicData=topics)
    assert produced(net) == WRITES


def test_two_clusters_behind_one_proxy_are_each_counted_once(net):
    """All four requests are equal, so the proxy's first one seems to repeat the client's second one."""
    fronts = [net.dial(CLIENT, EAST, port) for port in (19092, 29092)]
    backs = [net.dial(EAST, WEST, port) for port in (9092, 9094)]
    for offset in range(WRITES):
        send(fronts + backs)
        for legs in backs, fronts:
            acknowledge(legs[0], offset)
            acknowledge(legs[1], offset + 5000)
    assert marked_ports(net, '-2') == [leg.ports[0] for leg in backs] * WRITES
