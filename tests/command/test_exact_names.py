"""A value of --client or --topic with an asterisk is no pattern if the capture has exactly that name.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

TOPIC = 2  # a type of resource
TOPIC_AUTHORIZATION_FAILED = 29
COMMANDS = ['diagnose', 'diagnose --follow', 'clients', 'story', 'list', 'messages', 'records']


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    """The names with an asterisk come last."""
    net = Traffic()
    for client in 'shop-1', 'shop*':
        net.connect(client).metadata().produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)
        net.pause(5000)
    net.connect('admin').ask('CreateAcls', 3, Creations=[{'ResourceType': TOPIC, 'ResourceName': '*'}]).answer()
    path = tmp_path_factory.mktemp('exact') / 'a.pcap'
    net.write(path, 262144)
    return path


def shops_in(output):
    return set(re.findall(r'shop-1|shop\*', output))


@pytest.mark.parametrize('command', [*COMMANDS, 'explain'])
def test_an_exact_client_wins_beside_a_pattern(kafkashark, capture, command):
    form = [] if command == 'explain' else ['--json']
    output = kafkashark(*command.split(), capture, *form, '--client=shop*', '--topic=ord*')[0]
    assert shops_in(output) == {'shop*'}


@pytest.mark.parametrize('command', ['list', 'messages', 'explain', 'story'])
def test_the_topic_of_an_acl_wins(kafkashark, capture, command):
    output = kafkashark(command, capture, '--topic=*')[0]
    assert 'CreateAcls' in output
    assert not shops_in(output)


@pytest.mark.parametrize('command', ['list', 'diagnose'])
def test_an_exact_topic_wins_although_another_client_uses_it(kafkashark, capture, command):
    assert not shops_in(kafkashark(command, capture, '--json', '--topic=*', '--client=shop-1')[0])


@pytest.mark.parametrize('command, expected', [('list', {'shop-1', 'shop*'}), ('clients', {'shop*'})])
def test_with_a_pipe_only_a_result_at_the_end_knows_exact_names(kafkashark, capture, command, expected):
    assert shops_in(kafkashark(command, '-', '--json', '--client=shop*', stdin=capture.read_bytes())[0]) == expected


def test_golden_keeps_the_pattern(kafkashark, capture):
    assert 'shop-1' in kafkashark('golden', capture, '--client=shop*')[0]


def test_the_statistic_takes_a_name_literally(capture):
    assert shops_in(kafkatest.tshark('-qr', capture, '-zkafka,follow,json', '-zkafka,select,client=shop*')) == {'shop*'}
