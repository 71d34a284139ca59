"""A scan reports a lost Dask scheduler or last worker whenever it is lost, and blames neither for other failures.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import distributed
import pytest

from kafkashark_scan import engines
from kafkashark_scan.captures import Unusable
from waiting import wait_until


@pytest.fixture
def cluster():
    with distributed.LocalCluster(
        n_workers=1, processes=False, protocol='tcp', host='127.0.0.1', dashboard_address='127.0.0.1:0'
    ) as started:
        yield started


@pytest.fixture
def engine(cluster, monkeypatch):
    """The worker runs in this process, so it needs no copy of the package. Its task only returns a scratch file."""
    monkeypatch.setattr(engines.Cluster, 'send_package', lambda _: None)
    monkeypatch.setattr(engines, 'run_on_worker', lambda *_: {'scratch': {'rest': b''}})
    made = engines.Cluster(cluster.scheduler_address)
    with made.client:
        yield made


def test_scheduler_is_lost_before_a_finished_result_is_fetched(cluster, engine, monkeypatch):
    fetch = distributed.Future.result

    def fetch_too_late(future):
        cluster.close()
        wait_until(future.cancelled, 'the cancellation of the task')
        return fetch(future)

    monkeypatch.setattr(distributed.Future, 'result', fetch_too_late)
    with pytest.raises(Unusable, match='is gone'):
        list(engine.run(['a.pcap'], {}))


def test_client_has_given_up_before_a_task_is_submitted(engine):
    engine.client.close()  # as Dask does when it cannot reconnect
    with pytest.raises(Unusable, match='is gone'):
        list(engine.run(['a.pcap'], {}))


def test_last_worker_is_lost(cluster, engine, monkeypatch):
    list_workers = engine.others

    def lose_workers_afterwards(worker):
        found = list_workers(worker)
        cluster.scale(0)
        return found

    never_runs = engine.client.submit(int, resources={'absent': 1})
    monkeypatch.setattr(engine, 'submit', lambda *_: never_runs)
    monkeypatch.setattr(engine, 'others', lose_workers_afterwards)
    monkeypatch.setattr(engine, 'PATIENCE', 0)
    with pytest.raises(Unusable, match='has no worker left'):
        list(engine.run(['a.pcap'], {}))


def test_last_worker_is_lost_between_two_steps(cluster, engine, monkeypatch, tmp_path):
    list(engine.run(['a.pcap'], {'scratch': tmp_path}))
    cluster.scale(0)
    wait_until(lambda: not engine.others(None), 'the end of the worker')
    monkeypatch.setattr(engine, 'PATIENCE', 0)
    with pytest.raises(Unusable, match='has no worker left'):
        list(engine.run(['a.pcap'], {}))


def test_cluster_that_starts_its_first_worker_late(cluster, engine, monkeypatch, tmp_path):
    warnings = []

    def start_worker(warning):
        warnings.append(warning)
        cluster.scale(1)

    cluster.scale(0)
    wait_until(lambda: not engine.others(None), 'the end of the worker')
    monkeypatch.setattr(engines.program, 'warn', start_worker)
    monkeypatch.setattr(engine, 'PATIENCE', 0)
    assert list(engine.run(['a.pcap'], {'scratch': tmp_path})) == [('a.pcap', {})]
    assert len(warnings) == 1 and 'has no worker; waiting' in warnings[0]


def test_scheduler_is_not_blamed_for_a_file_that_cannot_be_written(engine, tmp_path):
    with pytest.raises(FileNotFoundError):
        list(engine.run(['a.pcap'], {'scratch': tmp_path / 'missing'}))
