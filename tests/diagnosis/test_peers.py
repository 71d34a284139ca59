"""The lines of -z kafka,outcomes about connections, problems and leader changes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import replaying
from kafkatraffic import Traffic, batch
from node_steps import encrypted, stop_broker

RECORD_HEADER = 5


def lines(net, folder, kind, *options):
    net.write(folder / 'traffic.pcap')
    text = replaying.run(*options, '-zkafka,outcomes', folder / 'traffic.pcap')
    return [one for one in map(json.loads, text.splitlines()) if one.get('type') == kind]


def without_keys():
    """One connection is retired before the end, one began before the capture, and two are refused."""
    net = Traffic()
    early = net.connect()
    encrypted(early, True, 1000)
    encrypted(early, False, 100)
    early.close()
    net.pause(120_000)
    late = net.connect(late=True)
    for _ in range(3):
        encrypted(late, True, 4000)
        encrypted(late, False, 200)
        net.pause(2000)
    encrypted(late, True, 4000)
    late.next[True] -= 4000 + RECORD_HEADER
    net.pause(300)
    encrypted(late, True, 4000)
    late.control(False)
    net.refuse('10.0.0.3')
    net.refuse('10.0.0.3')
    return net


@pytest.mark.parametrize('options', [['--only-pass'], [], ['--only-pass', '-zkafka,follow,json']])
def test_each_connection_counts_once(tmp_path, options):
    """kafka,follow judges the capture every second, and then rolls back."""
    busy, dead = lines(without_keys(), tmp_path, 'peer', *options)
    sent, received = 1000 + 4 * 4000 + 5 * RECORD_HEADER, 100 + 3 * 200 + 4 * RECORD_HEADER
    assert busy.pop('end_time').startswith('2023-11-14T22:15:26.3')
    assert busy == {
        'type': 'peer',
        'time': '2023-11-14T22:13:20.000Z',
        'client': '10.0.0.1',
        'broker': '10.0.0.2:9092',
        'connections': 2,
        'failed_connections': 0,
        'failed_tls': 0,
        'bytes_to_broker': sent,
        'bytes_from_broker': received,
        'undecrypted_bytes': sent + received,
        'retransmissions': 1,
        'encrypted': True,
    }
    keys = 'broker', 'connections', 'failed_connections', 'bytes_to_broker', 'bytes_from_broker', 'encrypted'
    assert [dead[key] for key in keys] == ['10.0.0.3:9092', 2, 2, 0, 0, False]


def test_page_lists_peers_only_if_most_is_encrypted(tmp_path):
    net = without_keys()
    net.write(path := tmp_path / 'traffic.pcap')
    assert [line for line in replaying.page(path).splitlines() if ' -> ' in line] == [
        '   10.0.0.1 -> 10.0.0.2:9092: 2 connections, 17 kB out, 720 B in, 1 retransmission',
        '   10.0.0.1 -> 10.0.0.3:9092: 2 connections (2 failed), 0 B out, 0 B in',
    ]
    net.connect().produce(batch(size=20_000))
    net.write(path)
    assert ' -> ' not in replaying.page(path)


def test_page_names_a_command_that_lists_the_other_peers(tmp_path):
    net = Traffic()
    for host in range(2, 9):
        encrypted(client := net.connect('app', f'10.0.0.{host}'), True)
        encrypted(client, False)
    assert len(lines(net, tmp_path, 'peer')) == 7
    page = replaying.page(tmp_path / 'traffic.pcap')
    assert 'And 2 more. To list all, run kafkashark tshark -q -r FILE -z kafka,outcomes.' in page


def test_page_marks_the_plaintext_among_encrypted_traffic(tmp_path):
    net = without_keys()
    net.connect('app', '10.0.0.4').produce(batch())
    net.write(path := tmp_path / 'traffic.pcap')
    [marked] = [line for line in replaying.page(path).splitlines() if ' -> ' in line and 'crypted' in line]
    assert '10.0.0.4' in marked
    assert '1 connection, not encrypted, ' in marked


def test_page_says_whether_tcp_looks_healthy(tmp_path):
    without_keys().write(path := tmp_path / 'traffic.pcap')
    assert 'TCP shows 1 retransmission, 2 failed connections.' in replaying.page(path)
    client = (net := Traffic()).connect()
    encrypted(client, True)
    encrypted(client, False)
    net.write(path)
    assert 'TCP shows no lost segments or refused connections.' in replaying.page(path)
    client.control(True)
    acknowledged = client.next[False]
    encrypted(client, False)
    client.next[False] = acknowledged
    net.pause(2000)
    encrypted(client, False)
    net.write(path)
    assert 'TCP shows 1 retransmission, 1 stalled connection.' in replaying.page(path)


def test_failed_tls_attempts_do_not_make_a_port_encrypted(tmp_path):
    (net := Traffic()).connect().produce(batch())
    for _ in range(3):
        net.connect().client_hello('kafka.test').close(by_client=False)
    (peer,) = lines(net, tmp_path, 'peer', '--only-pass')
    assert (peer['connections'], peer['failed_tls'], peer['encrypted']) == (4, 3, False)


def test_dead_broker_is_a_problem_and_loses_its_partition(tmp_path):
    stop_broker(net := Traffic(), is_graceful=False)
    (problem,), (move,) = (lines(net, tmp_path, kind, '--only-pass') for kind in ('problem', 'leader_change'))
    assert (problem['cause'], problem['brokers']) == ('broker_down', '10.0.0.13:9092')
    assert (move['former_broker'], move['broker'], move['count']) == ('10.0.0.13:9092', '10.0.0.11:9092', 1)
    assert (problem['time'][11:19], move['time'][11:19]) == ('22:13:20', '22:13:29')
