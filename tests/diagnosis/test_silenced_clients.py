"""Each steady client of a healthy run is named if it falls silent, also in a capture at one broker.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import datetime
from typing import NamedTuple

import pytest

import cluster_runs
from cluster_runs import BROKERS, accusations, hosts_of


class Moment(NamedTuple):
    run: str
    silent_from: int  # the second at which the host's packets end
    end: int = 1000  # the second at which the capture ends
    min_records: int = 30  # of a steady client in the view


LONG_AFTER = {'a scale-up': Moment('scale-up', 35), 'a restart': Moment('rolling-restart', 78)}
# These have the last byte of each host's address, and are tried in the whole capture.
JUST_AFTER = {
    'a leader change': (Moment('rolling-restart', 38, 56), (21, 22, 23, 51, 70, 71)),
    'a broker has closed': (Moment('rolling-restart', 40, 56), (21, 22, 23, 32, 42, 52, 70, 71)),
    'a rebalance': (Moment('scale-up', 18, 33), (21, 31, 41, 42, 51, 52, 61)),
    'an election': (Moment('leader-cut', 13, 21, min_records=5), (21, 41, 51, 61)),
}
MAX_PAUSE = 3  # in seconds, before a steady client falls silent
VERDICT_PROBLEMS = 3  # the most errors that the verdict has
# The cases that are left out, by their host or by their run and broker.
EXCEPTIONS = {
    '198.51.100.91': 'It only administers, so no records flow through it.',
    '198.51.100.92': 'It only administers, so no records flow through it.',
    '198.51.100.33': 'It starts late, and only its restore consumer has read enough records by then.',
    ('rolling-restart', BROKERS[2]): 'This broker is down at that time, and its clients work at the others.',
}
CASES = [
    pytest.param(moment, host, broker, id=f'long after {name}-{host}-{broker}')
    for name, moment in LONG_AFTER.items()
    for host in hosts_of(moment.run)
    for broker in (None, *BROKERS)
    if host not in BROKERS and host not in EXCEPTIONS and (moment.run, broker) not in EXCEPTIONS
] + [
    pytest.param(moment, f'198.51.100.{host}', None, id=f'just after {name}-{host}')
    for name, (moment, hosts) in JUST_AFTER.items()
    for host in hosts
]


def steady_clients(path, host, min_records):
    rows = [row for row in cluster_runs.objects(path, 'clients,json') if row['last_progress']]
    times = [datetime.datetime.fromisoformat(row['last_progress'].rstrip('Z')) for row in rows]
    return {
        row['client_id']
        for row, time in zip(rows, times, strict=True)
        if row['client'] == host and row['records'] + row['markers'] >= min_records
        if (max(times) - time).seconds < MAX_PAUSE
        if not row['client_id'].endswith('-restore-consumer')  # It also falls silent when its standby task moves.
    }


@pytest.mark.parametrize(('moment', 'host', 'broker'), CASES)
def test_a_client_that_falls_silent_is_named(tmp_path, moment, host, broker):
    run, silent_from, end, min_records = moment

    def is_in_view(packet):
        return packet.second < end and (not broker or broker in packet.hosts)

    def is_before(packet):
        return is_in_view(packet) and packet.second < silent_from

    def is_left(packet):
        return is_before(packet) if host in packet.hosts else is_in_view(packet)

    steady = steady_clients(cluster_runs.write(tmp_path / 'before.pcap', run, is_before), host, min_records)
    path = cluster_runs.write(tmp_path / 'silenced.pcap', run, is_left)
    verdict = ' '.join(accusations(path))
    missed = {client_id for client_id in steady if client_id not in verdict}
    if missed and verdict.count('ERROR') >= VERDICT_PROBLEMS:  # The other problems follow the verdict.
        missed -= {
            one.get('client_id') for one in cluster_runs.objects(path, 'findings') if one.get('severity') == 'error'
        }
    assert steady or broker  # A broker need not lead any of its partitions.
    assert not missed, verdict
