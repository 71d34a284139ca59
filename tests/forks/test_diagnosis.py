"""The diagnosis makes no false statement about a fork, with or without its schemas.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re

import pytest

import kafkatest
import kafkatraffic
from forking import CAPTURE, SOURCE, apaches, api, field, kafkashark, option

LIBRARY = "The fault is in the sender's library"


def findings(capture, *options):
    lines = map(json.loads, kafkatest.tshark('-r', str(capture), '-q', '-zkafka,findings', *options).splitlines())
    return [line for line in lines if 'cause' in line]


def advice(capture, cause='protocol_violation'):
    return {finding['broker']: finding['advice'] for finding in findings(capture) if finding['cause'] == cause}


def offer(client, key=12, newest=4):
    client.ask('ApiVersions', 0).answer(
        ApiKeys=[{'ApiKey': 12, 'MaxVersion': 4}, {'ApiKey': key, 'MaxVersion': newest}]
    )


def deviate(client):
    """The response ends within its error code."""
    client.ask('Heartbeat', 0, GroupId='billing').outstanding.clear()
    client.response(client.correlation_id.to_bytes(4) + b'\0')


def test_fork_without_schemas_blames_no_library_but_fails_the_gate():
    page = ' '.join(kafkashark('diagnose', CAPTURE)[0].split())
    assert 'may be a fork' in page and '--message-schemas' in page and 'library' not in page
    assert '[warning] Part of the capture was not analyzed (not_analyzed) What: Unknown APIs or versions' in page
    kafkashark('diagnose', CAPTURE, '--cause', 'protocol_violation', '--fail-on', 'warning', status=4)
    kafkashark('diagnose', CAPTURE, '--fail-on', 'warning', '--message-schemas', SOURCE)


@pytest.mark.parametrize(('key', 'newest', 'is_fork'), [(3, 12, False), (1000, 0, True), (3, 99, True)])
@pytest.mark.parametrize('is_sign_late', [False, True])
def test_signs_count_for_their_broker_only(saved, key, newest, is_fork, is_sign_late):
    traffic = kafkatraffic.Traffic()
    steps = [lambda client: offer(client, key, newest), deviate]
    for step in reversed(steps) if is_sign_late else steps:
        step(traffic.connect())
    deviate(traffic.connect(broker='10.0.0.3'))
    capture = saved(traffic)
    found = advice(capture)
    assert ('may be a fork' in found['10.0.0.2:9092'], LIBRARY in found['10.0.0.2:9092']) == (is_fork, not is_fork)
    assert LIBRARY in found['10.0.0.3:9092']
    assert ("sender's library" in advice(capture, 'malformed')['10.0.0.2:9092']) == (not is_fork)


def test_answered_unknown_api_is_a_sign_in_the_middle_of_a_connection(fork, saved):
    fork(api('Private', 700, [], []))
    traffic = kafkatraffic.Traffic()
    client = traffic.connect(late=True)
    client.heartbeat()
    deviate(client.ask('Private', 0).answer())
    assert 'may be a fork' in advice(saved(traffic), 'malformed')['10.0.0.2:9092']


@pytest.mark.parametrize(
    ('name', 'cause'), [('RACK_DRAINING', 'error_code'), ('TOPIC_AUTHORIZATION_FAILED', 'access_denied')]
)
def test_replaced_error_code(fork, saved, name, cause):
    folder = fork(api('Private', 700, [], []), {name: 29, 'NOT_LEADER_FOR_PARTITION': 6})
    traffic = kafkatraffic.Traffic()
    traffic.connect().produce(kafkatraffic.batch(), error=29)
    traffic.connect('other').produce(kafkatraffic.batch(), error=6)
    capture = saved(traffic)
    found = next(one for one in findings(capture, option(folder)) if name in one['summary'])
    assert found['cause'] == cause and '(code 29)' in found['evidence']
    assert bool(kafkatest.tshark('-r', capture, '-Ykafka.expert.access_denied', option(folder))) == (
        cause != 'error_code'
    )
    assert 'NOT_LEADER_OR_FOLLOWER' in kafkatest.tshark(
        '-r', capture, option(folder)
    )  # a former name is no new meaning


def test_replaced_key_is_no_heartbeat_of_a_group(fork, saved):
    fields = [field('GroupId', 'string', entityType='groupId'), field('MemberId', 'string')]
    folder = fork(api('Drain', 12, fields, [field('ErrorCode', 'int16'), field('Left', 'int32')]))
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('Drain', 0, GroupId='billing', MemberId='a').answer()
    counts = kafkatest.tshark('-r', saved(traffic), '-q', '-zkafka,tree', option(folder))
    assert 'Drain' in counts and 'eartbeat' not in counts


def test_records_of_a_private_api_are_not_produced(fork, saved):
    place = [field('Topic', 'string', entityType='topicName'), field('Partition', 'int32')]
    folder = fork(api('Store', 600, [*place, field('Data', 'records')], []))
    traffic = kafkatraffic.Traffic()
    client = traffic.connect().ask('Store', 0, Topic='orders', Data=kafkatraffic.batch(2)).answer()
    client.produce(kafkatraffic.batch(3))
    capture = saved(traffic)
    assert re.search(r'Records produced +3 ', kafkatest.tshark('-r', capture, '-q', '-zkafka,tree', option(folder)))
    assert json.loads(kafkashark('clients', '--json', capture, '--message-schemas', folder)[0])['records'] == 3
    records = map(json.loads, kafkashark('records', capture, '--message-schemas', folder)[0].splitlines())
    assert [(one['direction'], one['offset'], 'unpaired' in one) for one in records][:2] == [
        ('private', None, False)
    ] * 2


def test_further_version_of_a_zookeeper_api_is_no_finding(fork, saved):
    folder = fork(apaches('StopReplicaRequest', '0-5') | apaches('StopReplicaResponse', '0-5'))
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('StopReplica', 4).answer()
    assert findings(saved(traffic), option(folder)) == []


def test_rejected_write_is_not_the_harm_of_another_api_with_the_same_error(saved):
    traffic = kafkatraffic.Traffic()
    client = traffic.connect().ask('DescribeCluster', 0).answer(ErrorCode=-1)
    client.produce(kafkatraffic.batch(), error=-1)
    assert re.match('ERROR +UNKNOWN_SERVER_ERROR in response to Produce', kafkashark('diagnose', saved(traffic))[0])


def test_kafkas_own_api_versions_response_keeps_header_0(fork, saved):
    extra = field('Edition', 'string', '3+', tag=500, taggedVersions='3+')
    folder = fork(apaches('ApiVersionsResponse', more_fields=[extra]))
    traffic = kafkatraffic.Traffic()
    client = traffic.connect().ask('ApiVersions', 3, ClientSoftwareName='a', ClientSoftwareVersion='1')
    client.answer(ApiKeys=[{'ApiKey': 12, 'MaxVersion': 4}])
    capture = saved(traffic)
    assert 'Response 1 API' in kafkatest.tshark('-r', capture, '-Ykafka.schema_file', option(folder))
    assert findings(capture, option(folder)) == []
