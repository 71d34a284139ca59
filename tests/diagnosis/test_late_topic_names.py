"""The texts of a finding have the name of its topic, also if that arrives after the finding was reported.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

MESSAGE_TOO_LARGE = 10
ID = bytes(range(248, 232, -1))  # its text begins with a hyphen
ID_TEXT = base64.urlsafe_b64encode(ID).decode().rstrip('=')


def reject(client):
    client.ask('Produce', 13, Acks=-1, TopicData=[{'TopicId': ID, 'PartitionData': [{'Records': batch()}]}])
    client.answer(Responses=[{'TopicId': ID, 'PartitionResponses': [{'ErrorCode': MESSAGE_TOO_LARGE}]}])


def name_topic(client, topic_id=ID):
    brokers = [{'NodeId': 1, 'Host': '10.0.0.2', 'Port': 9092}]
    client.ask('Metadata', 12).answer(
        Brokers=brokers, ClusterId='east', Topics=[{'Name': 'orders', 'TopicId': topic_id}]
    )


def written(net, folder):
    net.write(folder / 'traffic.pcap')
    return folder / 'traffic.pcap'


def finding_of(path, cause):
    (finding,) = (one for one in replaying.findings(path) if one['cause'] == cause)
    return finding


def test_summary_and_expert_infos_get_the_name(tmp_path):
    net = Traffic()
    client = net.connect(late=True)
    reject(client)
    assert f'for {ID_TEXT}-0 as' in finding_of(written(net, tmp_path), 'message_too_large')['summary']
    name_topic(client)
    reject(client)
    path = written(net, tmp_path)
    finding = finding_of(path, 'message_too_large')
    assert 'for orders-0 as' in finding['summary']
    assert 'is_example' not in finding  # both occurrences have the same sentence
    assert ID_TEXT not in json.dumps(finding) + replaying.page(path)
    experts = kafkatest.tshark('-2', '-r', str(path), '-Yframe.number == 2', '-Tfields', '-e_ws.expert.message')
    assert 'for orders-0 as' in experts
    assert ID_TEXT not in experts


def test_evidence_and_command_get_the_name(tmp_path):
    net = Traffic()
    client = net.connect(late=True).heartbeat()
    for _ in range(30):
        client.ask('Fetch', 13, MaxWaitMs=500, Topics=[{'TopicId': ID, 'Partitions': [{'FetchOffset': 7}]}])
        client.answer(Responses=[{'TopicId': ID, 'Partitions': [{'HighWatermark': 20, 'Records': batch(8)}]}])
        net.pause(1000)
    nameless = finding_of(written(net, tmp_path), 'stuck_offset')
    assert ID_TEXT in nameless['summary'] + nameless['evidence']
    assert '--topic TOPIC:0' in nameless['advice']
    name_topic(client)
    named = finding_of(written(net, tmp_path), 'stuck_offset')
    assert ID_TEXT not in json.dumps(named)
    assert '--topic orders:0' in named['advice']


def test_evidence_of_a_recreated_topic_keeps_its_ids(tmp_path):
    net = Traffic()
    client = net.connect(late=True)
    reject(client)
    name_topic(client)
    name_topic(client, bytes(range(16)))
    assert f'in place of {ID_TEXT}.' in finding_of(written(net, tmp_path), 'topic_recreated')['evidence']


@pytest.mark.parametrize(('client_id', 'is_first'), [(ID_TEXT, True), (f'copy.{ID_TEXT}-1', False)])
def test_a_client_that_is_named_after_the_id_keeps_its_name(tmp_path, client_id, is_first):
    net = Traffic()
    other = net.connect('other', late=True)
    if not is_first:
        reject(other)
    client = net.connect(client_id, late=True)
    reject(client)
    name_topic(client)
    summaries = [one['summary'] for one in replaying.findings(written(net, tmp_path))]
    assert any(f'{client_id} (10.0.0.1)' in summary for summary in summaries)


@pytest.mark.parametrize('then', ['stays open', 'is committed', 'is forgotten'])
def test_a_transaction_that_was_open_before_the_name_arrived(tmp_path, then):
    def fetch(stable=None, **request):
        client.ask('Fetch', 13, MaxWaitMs=500, IsolationLevel=1, SessionId=9, SessionEpoch=5, **request)
        partitions = [{'HighWatermark': 8, 'LastStableOffset': stable}]
        client.answer(SessionId=9, Responses=[{'TopicId': ID, 'Partitions': partitions}] if stable else [])

    net = Traffic()
    client = net.connect(late=True).commit(7)  # so that the name is known, but not as that of the ID
    fetch(7, Topics=[{'TopicId': ID, 'Partitions': [{'FetchOffset': 7}]}])
    name_topic(client)
    if then == 'is committed':
        fetch(8)
    elif then == 'is forgotten':
        fetch(ForgottenTopicsData=[{'TopicId': ID, 'Partitions': [0]}])
    for _ in range(70):
        net.pause(1000)
        fetch()
    causes = [one['cause'] for one in replaying.findings(written(net, tmp_path))]
    assert ('hanging_transaction' in causes) == (then == 'stays open')
