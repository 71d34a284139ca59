"""The outputs know what a sentence states, even if a name in it looks like other words of the sentence.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

MESSAGE_TOO_LARGE = 10
SHUTDOWN_APPLICATION = 4
TLS_ALERT = b'\x15\3\3\0\2\2\x50'


def written(net, folder):
    net.write(folder / 'traffic.pcap', 262144)
    return folder / 'traffic.pcap'


def overview(net, folder):
    """Return the first part of the page as one line."""
    page = replaying.page(written(net, folder))
    return ' '.join(page.partition('Kafka diagnosis: ')[0].split())


@pytest.mark.parametrize('group', ['billing', 'application'])
def test_a_group_that_is_named_like_a_word_of_the_summary_is_said_to_be_affected(tmp_path, group):
    net = Traffic()
    net.connect().ask('StreamsGroupHeartbeat', 0, GroupId=group).answer(Status=[{'StatusCode': SHUTDOWN_APPLICATION}])
    text = overview(net, tmp_path)
    assert 'The Streams application does not run' in text
    assert f'it affects the group {group}.' in text


@pytest.mark.parametrize('broker', ['10.0.0.2', '10.0.0.12'])
def test_a_client_is_not_named_again_if_the_address_of_its_broker_begins_with_its_own(tmp_path, broker):
    net = Traffic()
    net.connect(None, broker).ask('Metadata', 4).send(False, TLS_ALERT)
    text = overview(net, tmp_path)
    assert f'TLS is required on {broker}:9092, but 10.0.0.1 sends plaintext' in text
    assert 'it affects' not in text


@pytest.mark.parametrize(('client', 'causes'), [('webapp-0', ['connection_churn']), ('app-0', [])])
def test_a_selected_client_is_not_taken_for_one_whose_name_ends_with_its_own(tmp_path, client, causes):
    net = Traffic()
    net.connect('app-0').produce(batch(2))
    for number in range(12):
        net.connect(f'webapp-{number}').produce(batch(2)).close()
    findings = replaying.findings(written(net, tmp_path), f'-zkafka,select,client={client}')
    assert [finding['cause'] for finding in findings] == causes


def test_a_failure_to_connect_is_stated_once_with_its_duration(tmp_path):
    net = Traffic()
    for _ in range(21):
        net.refuse()
        net.pause(1000)
    text = overview(net, tmp_path)
    assert text.startswith('ERROR 10.0.0.1 could not connect to 10.0.0.2:9092 for 20 s')
    assert text.count('could not connect') == 1


def test_the_same_harm_of_two_clients_with_one_label_is_stated_once(tmp_path):
    net = Traffic()
    clients = [net.connect('x' * 120 + suffix).metadata() for suffix in 'ab']  # A label has only 100 characters.
    for client in reversed(clients):
        client.stream(True, client.produce_bytes(batch()))
        client.control(False)
    other = net.connect('other')
    for _ in range(20):
        net.pause(1000)
        other.produce(batch())
    problem = overview(net, tmp_path).partition('Also: ')[0]
    assert problem.count('could not write') == 1


def test_a_terminal_does_not_break_a_line_at_a_semicolon_in_a_name(tmp_path):
    net = Traffic()
    rack = 'a; in the second row of the east hall'
    net.connect().fetch(0, request={'RackId': rack}, HighWatermark=1, Records=batch())
    path = str(written(net, tmp_path))
    table = kafkatest.tshark('-r', path, '-qzkafka,clients', environment={'KAFKASHARK_COLUMNS': '80'})
    assert f'rack {rack}' in table
