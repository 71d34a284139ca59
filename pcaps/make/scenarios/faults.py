"""Faults of links and nodes, one after the other on a cluster of three nodes on a bridge.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import time

from lab import Failure, scenario
from lab.bench import Lab
from lab.cluster import BROKER_PORT, Cluster, cluster
from lab.incident import JAVA, KAFKA_PYTHON, KAFKAJS, LIBRDKAFKA
from lab.network import Host
from lab.processes import Service

FAULT_SECONDS = 8


def wait_for_round(producer: Service, number: int) -> None:
    producer.wait_log(rf'sent round {number}\b')


def black_hole(kafka: Cluster, host: Host) -> None:
    """The path to the brokers drops full-sized packets: Metadata passes, and Produce times out."""
    kafka.create_topic('scans', (1, 2, 3))
    settings = {'request.timeout.ms': 4000, 'delivery.timeout.ms': 10000}
    producer = kafka.client(host, JAVA, 'produce', 'scans', settings, size=5000)
    with host.recording('faults-black-hole'), host.dropping(larger_than=1400), producer:
        producer.wait_log('Expiring 1 record')


def blocked_port(kafka: Cluster, host: Host) -> None:
    """A firewall drops the traffic between a client and the leader of its partition."""
    kafka.create_topic('tickets', (2, 3, 1))
    producer = kafka.client(host, KAFKAJS, 'produce', 'tickets', {'connectionTimeout': 2000})
    with host.recording('faults-blocked-port'), host.dropping(peer=kafka.hosts[2], port=BROKER_PORT), producer:
        producer.wait_log('Connection timeout')
        time.sleep(FAULT_SECONDS)


def poor_link(kafka: Cluster, host: Host) -> None:
    """A producer has a round trip of 200 ms, and loses 5% of its packets."""
    kafka.create_topic('meters', (3, 1, 2))
    producer = kafka.client(host, KAFKA_PYTHON, 'produce', 'meters', {}, rounds=20, size=4000)
    with host.delayed(100), host.dropping(percent=5), host.recording('faults-poor-link'), producer:
        wait_for_round(producer, 19)


def paused_follower(kafka: Cluster, host: Host) -> None:
    """At the leader: a follower stalls, and acks=all waits until it leaves the ISR."""
    kafka.create_topic('ledger', (1, 2, 3))
    producer = kafka.client(host, LIBRDKAFKA, 'produce', 'ledger', {}, rounds=20, pause_ms=300, seconds=60)
    with kafka.hosts[1].recording('faults-paused-follower'), producer:
        wait_for_round(producer, 5)
        with kafka.nodes[3].paused():
            wait_for_round(producer, 19)
    kafka.wait_in_sync('ledger')


def lose_leader(kafka: Cluster, host: Host, name: str, kill: bool) -> None:
    kafka.create_topic(name, (2, 3, 1))
    producer = kafka.client(host, LIBRDKAFKA, 'produce', name, {}, rounds=1000, pause_ms=300, seconds=60)
    with host.recording(f'faults-{name}'), producer:
        wait_for_round(producer, 5)
        with kafka.down(2, kill):
            wait_for_round(producer, 30)
    kafka.wait_in_sync(name)


def restart(kafka: Cluster, host: Host) -> None:
    """The leader shuts down in a controlled way, and returns."""
    lose_leader(kafka, host, 'restart', kill=False)


def crash(kafka: Cluster, host: Host) -> None:
    """The leader is killed, and returns."""
    lose_leader(kafka, host, 'crash', kill=True)


FAULTS = {
    play.__name__.replace('_', '-'): play
    for play in (black_hole, blocked_port, poor_link, paused_follower, restart, crash)
}


def faults(lab: Lab) -> None:
    """faults of links and nodes on a bridge; FAULTS="crash poor-link" in the environment selects some"""
    names = os.environ.get('FAULTS', '').split() or list(FAULTS)
    if unknown := set(names) - set(FAULTS):
        raise Failure(f'no fault {", ".join(sorted(unknown))}; choose from {", ".join(FAULTS)}')
    with cluster(lab) as kafka:
        for name in names:
            with kafka.client_host(name) as host:
                FAULTS[name](kafka, host)


scenario('faults', jars='kafka-4.4', programs='node/workload python/workload', seconds=1200)(faults)
