"""Steps that lose or repeat records are advised only if the capture shows that they apply.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

from kafkatraffic import batch
from node_steps import HOSTS, connect, metadata
from scenes import Scene

UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE = 3, 5


def advice_of(net: Scene, cause: str) -> str:
    [advice] = [finding['advice'] for finding in net.lines('findings') if finding['cause'] == cause]
    return str(advice)


@pytest.mark.parametrize(
    ('in_sync', 'offline', 'lookups', 'is_advised'),
    [([3], [3], 5, True), ([3], [3, 2], 5, False), ([3, 2], [3], 5, False), ([], [], 5, False), ([3], [3], 2, False)],
    ids=['a replica is behind', 'all are offline', 'one is in sync', 'all are online', 'it is only a moment'],
)
def test_an_unclean_election_needs_a_replica_that_only_it_can_elect(
    tmp_path: Path, in_sync: list[int], offline: list[int], lookups: int, is_advised: bool
) -> None:
    net = Scene(tmp_path)
    client = connect(net, 1)
    brokers = {node: host for node, host in HOSTS.items() if node not in offline}
    replicas = {'ReplicaNodes': [3, 2], 'IsrNodes': in_sync, 'OfflineReplicas': offline}
    for _ in range(lookups):
        metadata(client, [-1], brokers, ErrorCode=LEADER_NOT_AVAILABLE, **replicas)
        net.pause(2000)
    assert ('unclean' in advice_of(net, 'offline_partition')) == is_advised


@pytest.mark.parametrize('user', ['consumer', 'producer', None])
def test_offsets_are_reset_only_if_a_consumer_was_reading_the_former_topic(tmp_path: Path, user: str | None) -> None:
    net = Scene(tmp_path)
    client = metadata(connect(net, 3))
    if user == 'consumer':
        client.fetch(5, ErrorCode=UNKNOWN_TOPIC_OR_PARTITION)
    elif user == 'producer':
        client.produce(batch(), error=UNKNOWN_TOPIC_OR_PARTITION)
    metadata(client, topic_id=b'b' * 16)
    assert ('--reset-offsets' in advice_of(net, 'topic_recreated')) == (user == 'consumer')
