"""kafkashark explain says what an error code means.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
from pathlib import Path

import pytest

import kafkatest
from kafkashark.commands.explain import errors

pytestmark = pytest.mark.usefixtures('tshark_with_plugin')
REDIRECTED = Path(kafkatest.ROOT, 'pcaps/incidents/105-wrong_broker.pcap.gz')  # frame 33 has error 6


@pytest.mark.parametrize(
    'words', ['NOT_LEADER_OR_FOLLOWER', 'not_leader_or_follower', 'NotLeaderOrFollowerException', 'error 6']
)
def test_an_error_by_its_name_or_code(kafkashark, words):
    output = ' '.join(kafkashark('explain', *words.split())[0].split())
    assert output.startswith('NOT_LEADER_OR_FOLLOWER This node does not lead the partition')
    assert 'Kafka classes it as retriable. Error code 6 ' in output


def test_its_filters_find_the_error(kafkashark):
    filters = re.findall(r'kafka\.\w.*', kafkashark('explain', 'error', '6')[0])
    assert filters == ['kafka.error == 6', 'kafka.expert.retriable_error']
    assert ['33'] in [row[0] for row in kafkatest.fields(str(REDIRECTED), ['frame.number'], '-Y', ' && '.join(filters))]


@pytest.mark.parametrize(
    ('words', 'expected'),
    [
        ('6', 'UpdateMetadata'),
        ('error -1', 'UNKNOWN_SERVER_ERROR'),
        ('error 0', 'NONE'),
        ('TOPIC_AUTHORIZATION_FAILED', 'Kafka classes it as not retriable.'),
        ('WRONG_PARTITION', 'kafka.legacy.error_code == 3'),
        ('OFFSET_OUT_OF_RANGE', 'kafka.error == 1'),
        ('errors', '6 NOT_LEADER_OR_FOLLOWER yes'),
        ('errors', '27 REBALANCE_IN_PROGRESS no'),
        ('WRONG_PARTITION', 'on the broker. Error code 3'),
    ],
)
def test_other_words(kafkashark, words, expected):
    assert expected in ' '.join(kafkashark('explain', *words.split())[0].split())


@pytest.mark.parametrize(
    ('words', 'message'),
    [
        ('NOT_LEADR_OR_FOLLOWER', 'Did you mean the error NOT_LEADER_OR_FOLLOWER?'),
        ('error rebalance', 'REBALANCE_IN_PROGRESS'),
        ('error 9999', 'explain errors` lists them'),
        ('9999', 'kafkashark explain error 9999'),
        ('error 6 7', 'name one error'),
        ('FETCH_REQUEST', 'Did you mean Fetch?'),
        ('NO_SUCH_THING_AT_ALL', '`kafkashark explain errors` lists the errors'),
    ],
)
def test_mistakes_get_advice(kafkashark, words, message):
    assert message in kafkashark('explain', *words.split(), status=2)[1]


def test_a_message_has_the_meaning_of_its_error(kafkashark):
    assert errors.require('6').meaning in kafkashark('explain', REDIRECTED, '--frame', '33')[0]


def test_names_and_filters_are_the_plugins():
    values = re.findall(r'^V\tkafka\.error\t(\d+)\t([A-Z_]+)$', kafkatest.tshark('-G', 'values'), re.M)
    known = {(error.code % 2**32, error.name) for error in errors.all_errors() if error.group == errors.KAFKA}
    assert {(int(code), name) for code, name in values} == known
    fields = set(re.findall(r'\t(kafka\.expert\.\w+)\t', kafkatest.tshark('-G', 'fields')))
    assert {error.expert for error in errors.all_errors() if error.code} <= fields


def test_every_name_leads_to_its_own_error():
    for error in errors.all_errors():
        assert errors.find(error.name).name == error.name
