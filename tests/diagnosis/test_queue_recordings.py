"""The recordings in queues/ are from three nodes of Kafka 4.4, each as one host saw it from the middle of a run.

What happened in them is taken from the logs of the brokers and the programs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib

import pytest

import replaying
from cluster_runs import accusations
from recorded_captures import unpacked

FOLDER = pathlib.Path(__file__).with_name('queues')


@pytest.fixture
def recording(tmp_path):
    return lambda name: unpacked(FOLDER / f'{name}.pcap.xz', tmp_path)


@pytest.mark.parametrize(
    'name',
    [
        'add-controller',  # The leader asks the new voter for its versions, and needs nothing more of it.
        'scale-up',  # Two share consumers lose their partitions at this broker to new members.
        'standby',  # A standby task of Kafka Streams moves to another instance.
    ],
)
def test_a_healthy_change_accuses_nobody(recording, name):
    """The workers reject a few records on purpose."""
    assert [line for line in accusations(recording(name)) if 'rejected at least' not in line] == []


@pytest.mark.parametrize(
    'name',
    [
        'cut-follower',  # The quorum's leader is cut off, and this node follows the next one.
        'cut-successor',  # Likewise, but this node is the next one.
        'remove-leader',  # The leader is removed from the voters, and its followers leave the view.
    ],
)
def test_no_node_fails_after_an_election(recording, name):
    page = ' '.join(replaying.page(recording(name)).split())
    assert 'Controller quorum: node' in page
    assert 'had not recovered' not in page


def test_a_rolling_restart_loses_no_records(recording):
    """Three batches are in flight when their leader changes, and all are accepted later."""
    findings = replaying.findings(recording('rolling'))
    out_of_order = {(one['cause'], one['severity']) for one in findings if 'OUT_OF_ORDER' in one['summary']}
    assert out_of_order == {('retriable_error', 'note')}
