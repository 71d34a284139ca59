"""A capture at one host may say less than one of the whole cluster, but it accuses nobody else.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import cluster_runs
from cluster_runs import BROKERS, accusations, hosts_of

HEALTHY_VIEWS = [(run, host) for run in ('scale-up', 'rolling-restart') for host in hosts_of(run)]
KILLED = 'Broker 2 (kafka-2.corp.test:9092)'


def view(folder, run, host):
    return cluster_runs.write(folder / 'view.pcap', run, lambda packet: host in packet.hosts)


@pytest.mark.parametrize(('run', 'host'), HEALTHY_VIEWS)
def test_no_view_of_a_healthy_run_says_that_a_client_has_stopped_or_paused(tmp_path, run, host):
    """By their logs, all clients worked throughout. In the restart, some had to wait for a moment."""
    lines = accusations(view(tmp_path, run, host))
    if run == 'rolling-restart':
        lines = [line for line in lines if line.startswith(('Stopped', 'Also')) and 'had to wait' not in line]
    assert lines == []


@pytest.mark.parametrize('survivor', [BROKERS[0], BROKERS[2]])
def test_a_survivor_names_the_broker_that_was_killed_and_gets_no_blame(tmp_path, survivor):
    findings = cluster_runs.objects(view(tmp_path, 'broker-killed', survivor), 'findings')
    [problem] = [one for one in findings if one['severity'] != 'note' and not one.get('symptom_of')]
    assert problem['cause'] == 'broker_down'
    assert problem['summary'].startswith(f'{KILLED} has left the cluster')
    assert 'slow' in {one['cause'] for one in findings if one.get('symptom_of')}


@pytest.mark.parametrize('broker', BROKERS)
def test_no_broker_is_down_in_a_rolling_restart(tmp_path, broker):
    causes = {one['cause'] for one in cluster_runs.objects(view(tmp_path, 'rolling-restart', broker), 'findings')}
    assert 'broker_restart' in causes
    assert 'broker_down' not in causes


def test_the_whole_capture_names_the_killed_broker_once(tmp_path):
    findings = cluster_runs.objects(cluster_runs.write(tmp_path / 'all.pcap', 'broker-killed'), 'findings')
    [down] = [one for one in findings if one['cause'] == 'broker_down']
    assert 'is down' in down['summary']
