"""Each steady client of a healthy run is named if it falls silent, also in a capture at one broker.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import datetime

import pytest

import cluster_runs
from cluster_runs import BROKERS, accusations, hosts_of

SILENT_FROM = {'scale-up': 35, 'rolling-restart': 78}  # the second at which the host's packets end
MIN_RECORDS, MAX_PAUSE = 30, 3  # of a steady client in the view, and in seconds before it falls silent
# The cases that are left out, by their host or by their run and broker.
EXCEPTIONS = {
    '198.51.100.91': 'It only administers, so no records flow through it.',
    '198.51.100.92': 'It only administers, so no records flow through it.',
    ('rolling-restart', BROKERS[2]): 'This broker is down at that time, and its clients work at the others.',
}
CASES = [
    (run, host, broker)
    for run in SILENT_FROM
    for host in hosts_of(run)
    for broker in (None, *BROKERS)
    if host not in BROKERS and host not in EXCEPTIONS and (run, broker) not in EXCEPTIONS
]


def steady_clients(path, host):
    rows = [row for row in cluster_runs.objects(path, 'clients,json') if row['last_progress']]
    times = [datetime.datetime.fromisoformat(row['last_progress'].rstrip('Z')) for row in rows]
    return {
        row['client_id']
        for row, time in zip(rows, times, strict=True)
        if row['client'] == host and row['records'] >= MIN_RECORDS and (max(times) - time).seconds < MAX_PAUSE
        if not row['client_id'].endswith('-restore-consumer')  # It also falls silent when its standby task moves.
    }


@pytest.mark.parametrize(('run', 'host', 'broker'), CASES)
def test_a_client_that_falls_silent_is_named(tmp_path, run, host, broker):
    def is_in_view(packet):
        return not broker or broker in packet.hosts

    def is_before(packet):
        return is_in_view(packet) and packet.second < SILENT_FROM[run]

    def is_left(packet):
        return is_before(packet) if host in packet.hosts else is_in_view(packet)

    steady = steady_clients(cluster_runs.write(tmp_path / 'before.pcap', run, is_before), host)
    verdict = ' '.join(accusations(cluster_runs.write(tmp_path / 'silenced.pcap', run, is_left)))
    missed = {client_id for client_id in steady if client_id not in verdict}
    assert steady or broker  # A broker need not lead any of its partitions.
    assert not missed, verdict
