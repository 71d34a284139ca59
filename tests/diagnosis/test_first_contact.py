"""Clients that get no further than ApiVersions, or that never reach one leader of their topic.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ipaddress
import struct

import pytest

import replaying
from kafkatraffic import SYN, Traffic, batch
from scenarios import scenario

BAD_REQUEST = b'HTTP/1.1 400 Bad request\r\nContent-Length: 0\r\n\r\n'
PRODUCE, FETCH, METADATA, API_VERSIONS, VOTE = 0, 1, 3, 18, 52
BROKERS = (('one.test', 9092), ('two.test', 9092))


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def alarms(net, tmp_path):
    def find():
        net.write(tmp_path / 'traffic.pcap', 262144)
        found = replaying.findings(tmp_path / 'traffic.pcap')
        return [one for one in found if one['severity'] != 'note' and not one.get('symptom_of')]

    return find


def brief(findings):
    return [(one['severity'], one['cause'], one['summary'].split()[0]) for one in findings]


def greet(net, port, *offered):
    client = net.connect('lost', '10.0.0.9', port).ask('ApiVersions', 2)
    return client.answer(ApiKeys=[{'ApiKey': key, 'MaxVersion': 9} for key in offered]) if offered else client


def wait(net, seconds):
    net.pause(seconds * 1000)
    net.connect('neighbor').metadata().produce(batch())


@pytest.mark.parametrize('port', [80, 8080, 9092, 31092])
def test_one_answer_in_http_is_an_error_on_any_port(net, alarms, port):
    client = greet(net, port)
    client.send(False, BAD_REQUEST)
    client.close(by_client=False)
    assert brief(alarms()) == [('error', 'not_a_broker', 'lost')]
    assert '"HTTP/1.1 400 Bad request"' in alarms()[0]['evidence']


def test_the_status_line_ends_at_a_control_character(net, alarms):
    greet(net, 80).send(False, b'HTTP/1.1 400 Bad\x1b[2J\r\n\r\n')
    assert '"HTTP/1.1 400 Bad"' in alarms()[0]['evidence']


def test_a_client_with_another_bootstrap_address_is_no_alarm(net, alarms):
    greet(net, 80).send(False, BAD_REQUEST)
    net.connect('lost').metadata().produce(batch())
    assert alarms() == []


def test_a_greeting_does_not_make_web_servers_brokers(net, alarms):
    greet(net, 80, PRODUCE, METADATA)
    for _ in range(5):
        net.refuse('10.0.0.80', 80)
        wait(net, 5)
    assert 'connection_failed' not in [one['cause'] for one in alarms()]


@pytest.mark.parametrize(('attempts', 'expected'), [(2, []), (3, [('error', 'not_a_broker', 'lost')])])
def test_greetings_that_are_closed_on_a_foreign_port(net, alarms, attempts, expected):
    for _ in range(attempts):
        greet(net, 80).close(by_client=False)
        net.pause(11000)
    wait(net, 1)
    assert brief(alarms()) == expected


@pytest.mark.parametrize('asks', [False, True])
def test_a_client_on_the_port_of_a_controller(net, alarms, asks):
    client = greet(net, 9093, API_VERSIONS, VOTE)
    if asks:
        client.ask('Metadata', 4).close(by_client=False)
    wait(net, 12)
    assert brief(alarms()) == [('error', 'not_a_broker', 'lost')]
    assert '--bootstrap-controller' in alarms()[0]['advice']


def test_a_probe_of_a_controller_and_an_idle_producer_are_no_alarm(net, alarms):
    greet(net, 9093, API_VERSIONS, VOTE).close()
    greet(net, 9092, API_VERSIONS, PRODUCE, METADATA)
    wait(net, 30)
    assert alarms() == []


def dial_in_vain(net, seconds, address):
    """The writer keeps asking for the second leader. Its neighbor needs only the first."""
    net.resolve('one.test', '10.0.0.2')
    net.resolve('two.test', '10.0.0.3')
    neighbor, writer = net.connect('neighbor').metadata(BROKERS, (1, 2)), net.connect('writer')
    net.refuse('10.0.0.3')
    net.resolve('two.test', address)
    if address != '10.0.0.3':
        net.connect('other', address).metadata(BROKERS, (1, 2)).produce(batch(), 1)
    for _ in range(seconds):
        neighbor.produce(batch())
        writer.produce(batch()).metadata(BROKERS, (1, 2))
        net.refuse('10.0.0.3')
        net.pause(1000)


def test_the_host_that_dials_a_leader_is_named(net, alarms):
    dial_in_vain(net, 20, '10.0.0.3')
    assert brief(alarms())[0] == ('error', 'advertised_unreachable', '10.0.0.1')
    assert 'no_progress' not in [one['cause'] for one in alarms()]


@pytest.mark.parametrize('seconds', [8, 20])
def test_an_address_that_dns_has_replaced(net, alarms, seconds):
    dial_in_vain(net, seconds, '10.0.0.4')
    stale = [one for one in alarms() if one['cause'] == 'stale_address']
    assert brief(stale) == [('error', 'stale_address', '10.0.0.1')] * (seconds == 20)


@scenario('HTTP/1.1 400')
def not_a_broker(net, faulty):
    if faulty:
        greet(net, 9092).send(False, BAD_REQUEST)
    else:
        greet(net, 9092, PRODUCE, METADATA)


@scenario('10.0.0.1 keeps dialing', '10.0.0.3')
def stale_address(net, faulty):
    dial_in_vain(net, 20, '10.0.0.4' if faulty else '10.0.0.3')


def test_a_proxy_without_a_backend_closes_at_the_first_request(net, alarms):
    for _ in range(4):
        greet(net, 9092).close(by_client=False)
        net.pause(4000)
    wait(net, 1)
    [found] = alarms()
    assert found['cause'] == 'unanswered'
    assert 'without a backend' in found['advice']


@pytest.mark.parametrize(('first', 'is_sasl'), [(FETCH, False), (PRODUCE, True)])
def test_a_truncated_list_of_versions_still_tells_a_controller_from_a_sasl_listener(net, tmp_path, first, is_sasl):
    for _ in range(4):
        greet(net, 9093, first, *[METADATA] * is_sasl, *range(17, 60)).ask('Metadata', 4).close(by_client=False)
        net.pause(4000)
    net.write(tmp_path / 'traffic.pcap', 200)
    assert ('sasl_missing' in [one['cause'] for one in replaying.findings(tmp_path / 'traffic.pcap')]) == is_sasl


def test_ipv6_is_dropped_and_the_client_falls_back(net, alarms):
    host, broker = (ipaddress.ip_address(f'2001:db8::{number}').packed for number in (1, 2))
    syn = struct.pack('>HHIIBBHHH', 40000, 9092, 1, 0, 5 << 4, SYN, 65535, 0, 0)
    net.resolve('one.test', '2001:db8::2')
    net.resolve('one.test', '10.0.0.2')
    for seconds in 1, 2, 4, 8, 15:
        net.frames.append(bytes(12) + b'\x86\xdd' + struct.pack('>IHBB', 6 << 28, 20, 6, 64) + host + broker + syn)
        net.pause(seconds * 1000)
    net.connect('writer').metadata(BROKERS[:1]).produce(batch())
    [found] = alarms()
    assert (found['severity'], found['outcome']) == ('warning', 'recovered')
    assert 'no answer from [2001:db8::2]:9092 over IPv6, while IPv4 works' in found['summary']
    assert 'After 30.0 s, writer (10.0.0.1) reaches the same name at 10.0.0.2:9092' in found['evidence']
