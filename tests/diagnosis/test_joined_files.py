"""Nothing is known about a connection beyond the part of a joined file in which it was seen.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

import cluster_runs
import replaying
from cluster_runs import BROKERS, accusations

SILENCED = '198.51.100.21'


def join(path, run, parts):
    """As mergecap -a does. Each part is a function that chooses its packets."""
    header, packets = cluster_runs.read(run)
    path.write_bytes(header + b''.join(packet.record for keeps in parts for packet in packets if keeps(packet)))
    return path


def at(broker, keeps=lambda _: True):
    return lambda packet: broker in packet.hosts and keeps(packet)


@pytest.mark.parametrize('run', ['scale-up', 'rolling-restart'])
@pytest.mark.parametrize('parts', [list(map(at, BROKERS)), [lambda _: True] * 2], ids=['three views', 'two copies'])
def test_joining_healthy_files_adds_no_accusation(tmp_path, run, parts):
    whole = accusations(cluster_runs.write(tmp_path / 'whole.pcap', run))
    assert accusations(join(tmp_path / 'joined.pcap', run, parts)) == whole


def test_a_client_that_stops_in_all_parts_is_still_named(tmp_path):
    def keeps(packet):
        return packet.second < 35 or SILENCED not in packet.hosts

    path = join(tmp_path / 'joined.pcap', 'scale-up', [at(broker, keeps) for broker in BROKERS])
    [line] = accusations(path)
    assert line.startswith('Stopped') and SILENCED in line
    assert any('reordercap' in finding['advice'] for finding in replaying.findings(path))
