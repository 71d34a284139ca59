"""Builds the traffic of a cluster whose brokers pause or stop.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

from kafkatraffic import batch

HOSTS = {1: '10.0.0.11', 2: '10.0.0.12', 3: '10.0.0.13'}
NOT_LEADER = 6


def metadata(client, leaders=(3,), brokers=HOSTS, topic_id=b'a' * 16, cluster='east', **partition):
    """The topic "orders", with replicas on all brokers unless `partition` says otherwise."""
    partitions = [
        {'PartitionIndex': i, 'LeaderId': leader, 'ReplicaNodes': [3, 1, 2], 'IsrNodes': list(brokers), **partition}
        for i, leader in enumerate(leaders)
    ]
    return client.ask('Metadata', 10).answer(
        Brokers=[{'NodeId': node, 'Host': host, 'Port': 9092} for node, host in brokers.items()],
        ClusterId=cluster,
        Topics=[{'Name': 'orders', 'TopicId': topic_id, 'Partitions': partitions}],
    )


def connect(net, node, client_id='app', port=9092):
    return net.connect(client_id, HOSTS[node], port)


def send_write(client):
    client.stream(True, client.produce_bytes(batch()))
    return client


def accept_write(client, offset=0):
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': offset}]}])


def encrypted(client, from_client, size=60):
    client.send(from_client, struct.pack('>BHH', 23, 0x0303, size) + bytes(size))


def stop_broker(net, is_graceful, brokers=HOSTS):
    other, leader = metadata(connect(net, 1), brokers=brokers), connect(net, 3).produce(batch())
    if is_graceful:
        leader.produce(batch(), error=NOT_LEADER)
        metadata(other, [1], brokers).produce(batch())
    leader.close(by_client=False)
    for _ in range(4):
        net.pause(2000)
        net.refuse(HOSTS[3])
        metadata(other, [1 if is_graceful else 3], brokers)
    net.pause(1000)
    metadata(other, [1], {node: brokers[node] for node in (1, 2)}).produce(batch())


def pause_broker(net, faulty):
    producer, second = metadata(connect(net, 3)), connect(net, 3, 'second')
    if faulty:
        second.ask('Fetch', 11, MaxWaitMs=500)
    else:  # both wait for a follower
        send_write(second)
    net.pause(1000)
    send_write(producer).control(False)
    net.pause(3000)
    second.answer()
    accept_write(producer)
