"""The package's functions: empty results, keywords and types.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import concurrent.futures
import copy
import datetime
import multiprocessing
import pickle
import subprocess
import sys
from pathlib import Path

import pytest

import kafkashark as k
import kafkatest
from kafkatraffic import Traffic
from waiting import TIMEOUT

DEMO = Path(kafkatest.ROOT, 'pcaps/demo.pcap')
SELECTING = ['messages', 'records', 'clients', 'story', 'findings']
pytestmark = [pytest.mark.usefixtures('tshark_with_plugin'), pytest.mark.filterwarnings('error::UserWarning')]


def test_a_healthy_capture_has_no_errors_and_no_warning():
    assert list(k.exchanges(DEMO, api='Produce', errors=True)) == []
    with pytest.raises(k.NoMatch, match="these topics: 'codecs'"):
        list(k.exchanges(DEMO, topic='codex', errors=True))


@pytest.mark.parametrize('name', SELECTING)
def test_no_match_may_be_allowed(name):
    with pytest.raises(k.NoMatch) as raised:
        list(getattr(k, name)(DEMO, topic='orders'))
    assert isinstance(raised.value, k.Error) and raised.value.status == 1
    assert list(getattr(k, name)(DEMO, topic='orders', allow_empty=True)) == []


@pytest.mark.parametrize('name', SELECTING)
def test_allow_empty_hides_no_failure(name, tmp_path):
    net = Traffic()
    net.connect(port=22).send(False, b'SSH-2.0-server\r\n')
    net.write(tmp_path / 'ssh.pcap')
    (tmp_path / 'damaged.pcap').write_bytes(DEMO.read_bytes() + b'\xff' * 100)
    for file in 'missing.pcap', 'ssh.pcap', 'damaged.pcap':
        with pytest.raises(k.Error) as raised:
            list(getattr(k, name)(tmp_path / file, topic='orders', allow_empty=True))
        assert type(raised.value) is k.Error


def through_pickle(error):
    return pickle.loads(pickle.dumps(error))


@pytest.mark.parametrize('duplicate', [through_pickle, copy.copy, copy.deepcopy])
@pytest.mark.parametrize('kind', [k.Error, k.NoMatch])
def test_a_copy_of_an_error_has_all_its_attributes(kind, duplicate):
    error = kind('first line\nsecond line', status=3)
    error.add_note('in the nightly run')
    error.capture = 'a.pcap'
    copied = duplicate(error)
    assert type(copied) is kind
    assert copied.args == ('first line\nsecond line',)
    assert vars(copied) == {'status': 3, '__notes__': ['in the nightly run'], 'capture': 'a.pcap'}


def read_orders(path):
    return list(k.records(path, topic='orders'))


def read_orders_in_pool(path):
    with multiprocessing.get_context('fork').Pool(1) as pool:
        return pool.apply_async(read_orders, [path]).get(TIMEOUT)


def read_orders_in_executor(path):
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context('fork')) as executor:
        return executor.submit(read_orders, path).result(TIMEOUT)


@pytest.mark.parametrize('read_in_worker', [read_orders_in_pool, read_orders_in_executor])
@pytest.mark.parametrize(
    ('name', 'kind', 'message'),
    [('demo.pcap', k.NoMatch, 'none of the 40 records matches'), ('missing.pcap', k.Error, 'missing.pcap')],
)
def test_an_error_in_a_worker_process_reaches_the_caller(read_in_worker, name, kind, message):
    with pytest.raises(k.Error, match=message) as raised:
        read_in_worker(DEMO.with_name(name))
    assert type(raised.value) is kind
    assert raised.value.status == 1


@pytest.mark.parametrize('name', ['clients', 'story'])
def test_one_unknown_name_does_not_empty_the_result_of_another(name):
    with pytest.raises(k.Error, match='no topic .orders'):
        list(getattr(k, name)(DEMO, topic=['codecs', 'orders'], allow_empty=True))


@pytest.mark.parametrize('name', ['exchanges', *SELECTING])
def test_a_wrong_keyword_names_the_function(name):
    with pytest.raises(TypeError, match=rf"^{name}\(\) got an unexpected keyword argument 'topics'"):
        getattr(k, name)(DEMO, topics='orders')


def test_allow_empty_does_not_hide_a_mistyped_api():
    with pytest.raises(k.Error, match="these APIs: 'Produce'"):
        list(k.messages(DEMO, api='Prodcue', allow_empty=True))


def test_ranges_and_times_are_pythons():
    assert [one['offset'] for one in k.records(DEMO, partition=0, offset=[0, range(5, 7), '38-'])] == [0, 5, 6, 38, 39]
    found = k.exchanges(DEMO, from_=1e-5, until=datetime.time(12, 0, 44))
    assert [one['request_frame'] for one in found] == [4]


@pytest.mark.usefixtures('python_packages')
def test_a_type_checker_finds_the_mistakes_of_a_user(kafkashark, tmp_path):
    lines = [
        'import kafkashark as k',
        'names: list[str] = [error["error"] for row in k.exchanges("a", topic="b") for error in row["errors"]]',
        'k.records("a", offset=range(3), allow_empty=True)',
        'k.records("a", filter="b")',
        'next(k.exchanges("a"))["frame"]',
        'k.exchange',
    ]
    (tmp_path / 'script.py').write_text('\n'.join(lines))
    done = subprocess.run(
        [sys.executable, '-m', 'mypy', '--strict', 'script.py'], cwd=tmp_path, capture_output=True, text=True
    )
    assert [line.split(': ')[0] for line in done.stdout.splitlines() if ': error:' in line] == [
        f'script.py:{number}' for number in (4, 5, 6)
    ]
