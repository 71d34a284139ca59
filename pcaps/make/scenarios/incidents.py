"""Records the incidents of incidents_*.py on one cluster of two brokers.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from lab import scenario
from lab.bench import Lab
from lab.incident import HOSTS, INCIDENTS, INTERNAL_PORT, Incident, Run, Settings
from lab.network import replace_dns

CONCURRENT_INCIDENTS = 6  # most of them wait most of the time
JAAS = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";'


def broker_settings(node: int, chosen: list[Incident]) -> Settings:
    host = HOSTS[node]
    listeners = [f'PLAINTEXT://{host}:{INTERNAL_PORT}']
    advertised = listeners.copy()
    protocols = ['PLAINTEXT:PLAINTEXT', 'CONTROLLER:PLAINTEXT']
    settings = {'process.roles': 'broker,controller' if node == 1 else 'broker'}
    if node == 1:
        listeners.append('CONTROLLER://127.0.0.1:9093')
    for incident in chosen:
        name = f'L{incident.number}'
        listeners.append(f'{name}://{host}:{incident.port}')
        advertised.append(f'{name}://{incident.advertised.format(host=host, node=node)}:{incident.port}')
        protocols.append(f'{name}:{incident.protocol}')
        if incident.protocol.startswith('SASL'):
            settings[f'listener.name.{name.lower()}.plain.sasl.jaas.config'] = JAAS
    return settings | {
        'listeners': ','.join(listeners),
        'advertised.listeners': ','.join(advertised),
        'listener.security.protocol.map': ','.join(protocols),
    }


def set_up_network(lab: Lab) -> None:
    """Ethernet-sized packets, names for the brokers, and no DNS."""
    lab.run(['ip', 'link', 'set', 'lo', 'mtu', '1500', 'gso_max_segs', '1'])
    replace_dns(lab, ''.join(f'{host} broker-{node}.harbor.test\n' for node, host in HOSTS.items()))


@contextmanager
def cluster(lab: Lab, chosen: list[Incident]) -> Iterator[None]:
    set_up_network(lab)
    lab.key_store()
    first, second = (
        lab.node('single.properties', 'incidents.properties', broker_settings(node, chosen), number=node)
        for node in HOSTS
    )
    first.seconds = second.seconds = 240
    with first, second:
        yield


def create_topics(lab: Lab, chosen: list[Incident]) -> None:
    """Creates the incidents' topics and, by using a group, __consumer_offsets."""
    topics = [
        {
            'topic': incident.topic,
            'replicaAssignment': [{'partition': i, 'replicas': [node]} for i, node in enumerate(incident.leaders)],
            'configEntries': [{'name': name, 'value': value} for name, value in incident.topic_settings.items()],
        }
        for incident in chosen
    ]
    run = Run(lab, chosen[0])
    run.unrecorded('createTopics', {'topics': topics, 'timeout': 30000, 'waitForLeaders': False})
    run.unrecorded('consume', {'maxWaitTimeInMs': 500}, group='warm-up', seconds=2)


def incidents(lab: Lab) -> None:
    """the captures of pcaps/incidents from 30 on; INCIDENTS="31 40" in the environment selects some"""
    numbers = os.environ.get('INCIDENTS', '').split()
    chosen = [incident for incident in INCIDENTS if not numbers or str(incident.number) in numbers]
    with cluster(lab, chosen), ThreadPoolExecutor(CONCURRENT_INCIDENTS) as pool:
        create_topics(lab, chosen)
        list(pool.map(lambda incident: incident.play(Run(lab, incident)), chosen))


scenario('incidents', jars='kafka-4.4', programs='node/workload python/workload', seconds=1800)(incidents)
