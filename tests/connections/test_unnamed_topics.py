"""A filter on the ID of a topic without a name finds all messages of its fetch session.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import uuid

import pytest

from kafkatraffic import Traffic

TOPIC = uuid.UUID('00112233-4455-6677-8899-aabbccddeeff')


@pytest.mark.parametrize('passes', [[], ['-2']], ids=['one pass', 'two passes'])
@pytest.mark.parametrize('is_named_later', [False, True])
def test_the_id_matches_until_the_session_forgets_the_topic(tmp_path, passes, is_named_later):
    net = Traffic()
    client = net.connect(late=True)
    listed = [{'TopicId': TOPIC.bytes, 'Partitions': [{'Partition': 0}]}]
    forgotten = [{'TopicId': TOPIC.bytes, 'Partitions': [0]}]
    client.ask('Fetch', 13, SessionId=7, SessionEpoch=5, Topics=listed).answer(SessionId=7)
    client.ask('Fetch', 13, SessionId=7, SessionEpoch=6).answer(SessionId=7)
    client.ask('Fetch', 13, SessionId=7, SessionEpoch=7, ForgottenTopicsData=forgotten).answer(SessionId=7)
    client.ask('Fetch', 13, SessionId=7, SessionEpoch=8).answer(SessionId=7)
    if is_named_later:
        client.ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': TOPIC.bytes}])
    frames = net.run(
        tmp_path, *passes, f'-Ykafka.api_key == 1 && kafka.topic_id == {TOPIC}', '-Tfields', '-eframe.number'
    )
    assert frames.split() == ['1', '2', '3', '4', '5']
