"""Three nodes on a bridge, and clients on hosts of their own.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from typing import Any

from lab.bench import Lab
from lab.brokers import Node
from lab.incident import KAFKAJS, Settings, Workload
from lab.network import SUBNET, Host, Network
from lab.processes import Service

NODES = (1, 2, 3)  # also the last part of their addresses
BROKER_PORT, CONTROLLER_PORT = 9092, 9093
FIRST_CLIENT = 101
START_SECONDS = 240
ADDRESSES = {
    'controller.quorum.voters': ','.join(f'{node}@{SUBNET}.{node}:{CONTROLLER_PORT}' for node in NODES),
    'listeners': f'PLAINTEXT://{SUBNET}.${{node}}:{BROKER_PORT},CONTROLLER://{SUBNET}.${{node}}:{CONTROLLER_PORT}',
}


class Cluster:
    """`nodes` has the processes and `hosts` their hosts, both by node ID."""

    def __init__(self, network: Network, hosts: dict[int, Host], settings: tuple[Settings, ...]) -> None:
        self.lab = network.lab
        self.network = network
        self.hosts = hosts
        self.bootstrap = ','.join(f'{host.address}:{BROKER_PORT}' for host in hosts.values())
        self.client_numbers = itertools.count(FIRST_CLIENT)
        self.nodes: dict[int, Node] = {}
        for number, host in hosts.items():
            node = self.lab.node('bridged.properties', ADDRESSES, *settings, number=number)
            node.command = host.command(node.command)
            node.seconds = START_SECONDS
            self.nodes[number] = node

    def client_host(self, name: str) -> AbstractContextManager[Host]:
        """A host with the next free address."""
        return self.network.host(name, next(self.client_numbers))

    def client(self, host: Host, library: str, action: str, topic: str, settings: Settings, **fields: Any) -> Service:
        """A client for `with`. `settings` are those of its library, and `fields` those of Workload."""
        defaults: Settings = {'client': f'{topic}-app', 'group': f'{topic}-readers'}
        # KafkaJS takes only one address from a workload.
        defaults['bootstrap'] = self.bootstrap.split(',')[0] if library == KAFKAJS else self.bootstrap
        work = Workload(library, action, topic=topic, **defaults | fields)
        command, environment = work.command(self.lab, settings)
        service: Service = self.lab.service(host.command(command), None, 180, environment, topic)
        return service

    def create_topic(self, topic: str, *replicas: tuple[int, ...], settings: Settings | None = None) -> None:
        """Creates a topic. `replicas` has the nodes of each partition, with the leader first."""
        definition = {
            'topic': topic,
            'replicaAssignment': [{'partition': i, 'replicas': nodes} for i, nodes in enumerate(replicas)],
            'configEntries': [{'name': name, 'value': str(value)} for name, value in (settings or {}).items()],
        }
        request = {'topics': [definition], 'timeout': 30000, 'waitForLeaders': False}
        with self.client(self.hosts[1], KAFKAJS, 'createTopics', topic, request) as admin:
            admin.wait_end()
        self.wait_in_sync(topic)

    def wait_in_sync(self, topic: str) -> None:
        """Waits until all replicas of a topic are in sync."""

        def in_sync() -> bool:
            command = self.hosts[1].command(['kcat', '-LJq', '-b', self.bootstrap])
            lines = self.lab.run(command, check=False, name='kcat').splitlines()
            topics = [entry for line in lines if line.startswith('{') for entry in json.loads(line)['topics']]
            partitions = [part for entry in topics if entry['topic'] == topic for part in entry['partitions']]
            return bool(partitions) and all(len(part['isrs']) == len(part['replicas']) for part in partitions)

        self.lab.wait_until(in_sync, f'replicas of {topic} in sync', START_SECONDS)

    @contextmanager
    def down(self, number: int, kill: bool = False) -> Iterator[None]:
        """Stops a node, with a controlled shutdown or with SIGKILL, and starts it again after the block."""
        self.nodes[number].stop(kill)
        yield
        self.nodes[number].start()


@contextmanager
def cluster(lab: Lab, *settings: Settings) -> Iterator[Cluster]:
    """Yields the cluster once all nodes are ready. `settings` override brokers/bridged.properties."""
    network = Network(lab)
    with ExitStack() as stack:
        hosts = {node: stack.enter_context(network.host(f'broker-{node}', node)) for node in NODES}
        started = Cluster(network, hosts, settings)
        for node in started.nodes.values():
            node.format()
        for node in started.nodes.values():
            stack.callback(node.stop, kill=True)
            node.start(wait=False)
        for node in started.nodes.values():
            node.wait_ready()
        yield started
