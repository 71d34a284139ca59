"""A node whose requests keep failing cannot do its work, whereas a tool may only be probing.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

from kafkatraffic import Client
from scenes import Scene

UNKNOWN_SERVER_ERROR, DUPLICATE_BROKER_REGISTRATION = -1, 101
FAILURE = {'ErrorCode': UNKNOWN_SERVER_ERROR}
OF_PARTITION = {'Topics': [{'Topic': 'orders', 'Partitions': [FAILURE]}]}


@pytest.fixture
def net(tmp_path: Path) -> Scene:
    return Scene(tmp_path)


def refuse(client: Client, api: str, version: int, times: int, response: dict) -> None:
    for _ in range(times):
        client.ask(api, version).answer(**response)
        client.capture.pause(2000)


@pytest.mark.parametrize(
    ('client_id', 'api', 'version', 'response', 'name'),
    [
        ('2', 'BrokerRegistration', 0, FAILURE, 'Broker 2'),
        ('2', 'AllocateProducerIds', 0, FAILURE, 'Broker 2'),
        ('2', 'AlterPartition', 2, FAILURE, 'Broker 2'),
        ('4', 'ControllerRegistration', 0, FAILURE, 'Node 4'),
        ('raft-client-4', 'FetchSnapshot', 0, FAILURE, 'Node 4'),
        ('raft-client-4', 'UpdateRaftVoter', 0, FAILURE, 'Node 4'),
        ('raft-client-4', 'AddRaftVoter', 0, FAILURE, 'Node 4'),
        ('broker-2-fetcher-0', 'OffsetForLeaderEpoch', 3, OF_PARTITION, 'The replica fetcher of broker 2'),
        ('fork', 'BrokerRegistration', 0, FAILURE, 'fork'),
    ],
)
def test_a_node_that_keeps_failing_is_an_error(
    net: Scene, client_id: str, api: str, version: int, response: dict, name: str
) -> None:
    refuse(net.connect(client_id), api, version, 10, response)
    [found] = net.lines('findings')
    assert (found['severity'], found['summary']) == ('error', f'UNKNOWN_SERVER_ERROR in response to {api}')
    assert found['harm'].startswith(f'{name} (10.0.0.1) could not complete {api} requests for 18 s')


@pytest.mark.parametrize(
    ('api', 'version', 'response'), [('AddRaftVoter', 0, FAILURE), ('OffsetForLeaderEpoch', 3, OF_PARTITION)]
)
def test_the_same_errors_of_a_tool_are_a_note(net: Scene, api: str, version: int, response: dict) -> None:
    refuse(net.connect('adminclient-1'), api, version, 10, response)
    assert [found['severity'] for found in net.lines('findings')] == ['note']


@pytest.mark.parametrize(('times', 'severity'), [(4, 'note'), (10, 'warning')])
def test_a_broker_may_wait_for_its_old_session_to_end(net: Scene, times: int, severity: str) -> None:
    broker = net.connect('2')
    refuse(broker, 'BrokerRegistration', 0, times, {'ErrorCode': DUPLICATE_BROKER_REGISTRATION})
    broker.ask('BrokerRegistration', 0).answer(BrokerEpoch=90)
    [found] = net.lines('findings')
    assert (found['severity'], found['outcome']) == (severity, 'recovered')
    assert 'An earlier or a second process is still registered with this node.id' in found['summary']


def test_a_node_that_registers_its_controller_first_is_still_a_broker(net: Scene) -> None:
    node = net.connect('2').ask('ControllerRegistration', 0).answer()
    refuse(node, 'BrokerRegistration', 0, 10, FAILURE)
    assert net.lines('findings')[0]['harm'].startswith('Broker 2 (10.0.0.1) could not')
