"""kafkashark explain shows the findings and the links of batches that tshark -V shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

PCAPS = Path(kafkatest.ROOT, 'pcaps')
WRONG_MECHANISM = PCAPS / 'incidents' / '38-sasl_wrong_mechanism.pcap.gz'


def details(capture, frame):
    return kafkatest.tshark('-r', capture, '-V', f'-Yframe.number == {frame}')


@pytest.mark.parametrize('options', [[], ['--pair'], ['-Ykafka.len']], ids=str)
@pytest.mark.parametrize(
    ('capture', 'frame', 'word'),
    [(PCAPS / 'java44-trouble.pcap', 59, 'hrottl'), (WRONG_MECHANISM, 10, 'offers only PLAIN')],
    ids=['about a field', 'about the frame'],
)
def test_every_expert_info_is_shown(kafkashark, capture, frame, word, options):
    sentences = re.findall(r'\[Expert Info \(.*?\): (.*)]', details(capture, frame))
    output, _ = kafkashark('explain', capture, '--frame', frame, *options)
    assert any(word in sentence for sentence in sentences)
    assert [sentence for sentence in sentences if sentence not in output] == []


def test_a_finding_names_its_cause_and_stays_with_its_frame(kafkashark):
    output, _ = kafkashark('explain', WRONG_MECHANISM, '--frame=10', '--pair')
    before, _, response = output.partition('Frame 10, ')
    assert 'SaslHandshakeRequest' in before and 'Finding' not in before
    assert 'Finding in this frame (error, sasl_wrong_mechanism): inlet-app' in response


def test_a_finding_is_listed_once_for_a_frame_with_several_messages(kafkashark, tmp_path):
    net = Traffic()
    client = net.connect()
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    client.ask('Produce', 8, Acks=-1, TopicData=data).ask('Heartbeat', 0)
    too_large = [{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': 10}]}]
    client.send(False, client.response_bytes(Responses=too_large) + client.response_bytes())
    net.write(tmp_path / 'two.pcap')
    output, _ = kafkashark('explain', tmp_path / 'two.pcap', '--frame=6')
    assert (output.count('Frame 6, '), output.count('message_too_large')) == (2, 1)


SECRET_NAMES = {
    'API secret that is cut': 'cflthunter2+/' + 'A' * 51,
    'URL that is cut before its host': 'amqps://bob:hunter2' + 'y' * 300 + '@broker',
    'token after a line feed': 'a\neyJhbGciOiJIUzI1NiJ9.hunter2',
    'token after another control character': 'a\1eyJhbGciOiJIUzI1NiJ9.hunter2',
    'token after a character with a long escape': 'a\U000e0001eyJhbGciOiJIUzI1NiJ9.hunter2',
    'password that is cut': 'password=hunter2' + 'y' * 300,
}


@pytest.mark.parametrize('name', SECRET_NAMES.values(), ids=SECRET_NAMES)
def test_a_finding_conceals_a_secret_in_a_name(kafkashark, tmp_path, name):
    net = Traffic()
    client = net.connect(name)
    client.ask('Produce', 8, Acks=-1, TopicData=[{'Name': name, 'PartitionData': [{'Records': batch()}]}])
    client.answer(Responses=[{'Name': name, 'PartitionResponses': [{'ErrorCode': 10}]}])
    net.write(tmp_path / 'secret.pcap')
    for command in ['explain', '--all'], ['diagnose', '--json'], ['list']:
        output, _ = kafkashark(*command, tmp_path / 'secret.pcap')
        assert 'message_too_large' in output.lower()
        assert [line for line in output.splitlines() if 'hunter2' in line] == []


@pytest.mark.parametrize('start', ['orders-cflt-app1-', 'https://shop.test:8443/app1/'])
def test_a_long_name_that_cannot_be_a_secret_is_only_cut(kafkashark, tmp_path, start):
    net = Traffic()
    net.connect(start + 'y' * 200).produce(batch(), error=10)
    net.write(tmp_path / 'long.pcap')
    output, _ = kafkashark('explain', '--all', tmp_path / 'long.pcap')
    assert f'rejects a batch from {start}yyy' in output


def test_a_batch_links_to_a_produce_request_that_is_not_shown(kafkashark):
    capture = PCAPS / 'java44-txn.pcap'
    link = re.compile(r'Produced in: (\d+)')
    expected = link.findall(details(capture, 105))
    output, _ = kafkashark('explain', capture, '--frame=105')
    assert expected and link.findall(output) == expected
