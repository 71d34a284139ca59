"""The effects have each change that a broker has accepted or finally refused.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
from pathlib import Path

import pytest

import exchanges
import kafkatest
import kafkatraffic
from kafkashark.base import api_effects, apis

DENIED = 29
EXISTS = 36
INVALID_CONFIG = 40
NOT_CONTROLLER = 41
ORDERS = 'topic orders (NumPartitions=2, ReplicationFactor=1)'
READS = r'ApiVersions|Sasl.*|List.*|.*Describe.*|Fetch.*|OffsetFetch|OffsetForLeaderEpoch|.*Telemetry.*'
MEMBERSHIP = r'(Join|Sync|Leave)Group|.*Heartbeat|StreamsGroupTopologyDescriptionUpdate'
BETWEEN_BROKERS = (
    r'LeaderAndIsr|StopReplica|UpdateMetadata|ControlledShutdown|.*QuorumEpoch|AlterPartition|AssignReplicasToDirs'
    r'|.*ShareGroupState.*'
)


def test_each_api_has_an_effect_or_is_known_to_have_none():
    others = {api.name for api in apis.all_apis()} - api_effects.effects().keys()
    assert [name for name in others if not re.fullmatch(f'{READS}|{MEMBERSHIP}|{BETWEEN_BROKERS}', name)] == []


def test_random_messages_of_every_version(tmp_path, golden):
    exchanges.archive.unpack(Path(kafkatest.ROOT, 'pcaps/oracle/random-1.tar.xz'), tmp_path)
    cases = map(json.loads, (tmp_path / 'cases.jsonl').read_bytes().splitlines())
    messages = [bytes.fromhex(case['hex'])[4:] for case in cases]
    effects = {apis.find(name).key: effect for name, effect in api_effects.effects().items() if apis.find(name)}
    capture = kafkatest.Capture()
    for port, (request, response) in enumerate(zip(messages[::2], messages[1::2], strict=True), 20000):
        effect = effects.get(int.from_bytes(request[:2]))
        if effect and effect.kind not in ('writes', 'commits', 'of_broker'):  # those need matching responses
            connection = capture.connection(client_port=port)
            connection.stream(True, kafkatest.framed(request))
            connection.stream(False, kafkatest.framed(response))
    capture.write(tmp_path / 'random.pcap')
    text = golden(tmp_path / 'random.pcap', '--effects').stdout
    assert [one for one in effects.values() if one.action.partition(' ')[2] not in text] == []
    assert not re.search('[\0-\t\v-\x1f]', text)


def test_retries_timeouts_versions_and_dry_runs_do_not_count(app, rerun):
    rerun.create(error=NOT_CONTROLLER, timeoutMs=30).create('dry', validateOnly=True).create(version=7, timeoutMs=25)
    assert app.create(version=0).effects() == rerun.effects() == [f'created {ORDERS}']


def test_a_topic_is_created_again(app):
    app.create().write('k=a', 'k=b').commit(2)
    app.client.ask('DeleteTopics', 3, TopicNames=['gone', 'orders'])
    app.client.answer(Responses=[{'Name': 'orders'}, {'Name': 'gone', 'ErrorCode': 3}])
    assert app.commit(2, error=3).create().create(error=EXISTS).write('k=c', offset=0).effects() == [
        f'created {ORDERS}',
        'deleted topic orders',
        f'created {ORDERS}',
        f'failed to create {ORDERS}: TOPIC_ALREADY_EXISTS',
        'failed to delete topic gone: UNKNOWN_TOPIC_OR_PARTITION',
        'wrote to orders',
        '"k" in partition 0: "c"',
        'wrote to orders (deleted later)',
        '"k" in partition 0: "a"',
        '"k" in partition 0: "b"',
        'billing committed orders-0@2 (deleted later)',
    ]


def test_settings_and_their_secrets(app):
    topic = {'ResourceType': 2, 'ResourceName': '1'}
    broker = {'ResourceType': 4, 'ResourceName': '1'}
    settings = [{'Name': 'retention.ms', 'Value': '5'}, {'Name': 'flush.ms', 'ConfigOperation': 1, 'Value': None}]
    secret = [{'Name': 'ssl.key.password', 'Value': 'rye-bread'}]
    app.client.ask(
        'IncrementalAlterConfigs', 1, Resources=[topic | {'Configs': settings}, broker | {'Configs': secret}]
    )
    app.client.answer(Responses=[broker | {'ErrorCode': INVALID_CONFIG, 'ErrorMessage': 'rye-bread'}, topic])
    assert app.commit(1, group='a;password=rye-bread').effects() == [
        'changed the settings of topic 1 (DELETE flush.ms, retention.ms="5")',
        'failed to change the settings of broker 1 (ssl.key.password="*"): INVALID_CONFIG',
        '"a;password=*" committed orders-0@1',
    ]
    assert app.effects('--topic', '1', '--ignore', 'retention.ms') == [
        'changed the settings of topic 1 (DELETE flush.ms, retention.ms=*)'
    ]


def test_acls_have_their_results_by_position(app):
    acl = {'ResourceType': 3, 'ResourceName': 'g', 'Principal': 'User:a', 'Host': '*', 'PermissionType': 3}
    read = acl | {'Operation': 3}
    delete = acl | {'Operation': 6}
    app.client.ask('CreateAcls', 1, Creations=[delete, read]).answer(Results=[{'ErrorCode': 42}, {}])
    app.client.ask('DeleteAcls', 1, Filters=[{}, {}]).answer(FilterResults=[{}, {'MatchingAcls': [read]}])
    shown = (
        'an ACL (ResourceType=GROUP, ResourceName=g, Principal="User:a", Host="*", Operation=%s, PermissionType=ALLOW)'
    )
    assert app.effects('--group', 'g') == [
        f'created {shown % "READ"}',
        f'deleted {shown % "READ"}',
        f'failed to create {shown % "DELETE"}: INVALID_REQUEST',
    ]


def test_quotas_and_partitions(app):
    entity = [{'EntityType': 'user', 'EntityName': None}, {'EntityType': 'client-id', 'EntityName': 'a'}]
    app.client.ask('AlterClientQuotas', 1, Entries=[{'Entity': entity, 'Ops': [{'Key': 'rate', 'Value': 1.5}]}])
    app.client.answer(Entries=[{'Entity': entity[::-1], 'ErrorCode': 42}])
    app.client.ask('DeleteRecords', 1, Topics=[{'Name': 't', 'Partitions': [{'Offset': 4}, {'PartitionIndex': 1}]}])
    app.client.answer(Topics=[{'Name': 't', 'Partitions': [{'PartitionIndex': 1, 'ErrorCode': 1}, {}]}])
    assert app.effects() == [
        'deleted records of t-0 (Offset=4)',
        'failed to change the quotas of client-id a and user (default) (rate=1.5): INVALID_REQUEST',
        'failed to delete records of t-1 (Offset=0): OFFSET_OUT_OF_RANGE',
    ]


def test_only_a_heartbeat_makes_a_number_a_broker(app):
    app.reconnect('1').create('automatic').reconnect('1').client.ask('BrokerHeartbeat', 0)
    assert app.reconnect('2').create().create('__consumer_offsets').effects() == [f'created {ORDERS}']


def test_a_refusal_before_any_write(app):
    app.client.metadata(error=3).metadata(error=DENIED).metadata(error=DENIED)
    assert app.effects() == ['failed to use topic orders: TOPIC_AUTHORIZATION_FAILED']
    assert app.write('a').effects() == ['wrote to orders', '"a"']


def test_the_loser_of_a_race_is_listed_although_it_has_asked_first(app):
    loser = app.create(error=None).client
    app.client = app.traffic.connect()
    app.create()
    loser.answer(Topics=[{'Name': 'orders', 'ErrorCode': EXISTS}])
    assert app.effects() == [f'created {ORDERS}', f'failed to create {ORDERS}: TOPIC_ALREADY_EXISTS']


def test_all_records_are_deleted_between_two_writes(app):
    app.write('a').client.ask('DeleteRecords', 1, Topics=[{'Name': 'orders', 'Partitions': [{'Offset': -1}]}]).answer()
    assert app.write('b').effects()[1:] == ['wrote to orders', '"b"', 'wrote to orders (deleted later)', '"a"']


@pytest.mark.parametrize(('name', 'kind'), [('adminPassword', 'string'), ('blob', 'bytes')])
def test_the_secret_fields_of_a_fork_are_concealed(app, tmp_path, name, kind):
    schema = dict(kafkatraffic.schema('CreateTopicsRequest'))
    added = {'name': name, 'type': kind, 'versions': '5+', 'taggedVersions': '5+', 'tag': 90}
    (tmp_path / 'fork').mkdir()
    (tmp_path / 'fork/CreateTopicsRequest.json').write_text(json.dumps(schema | {'fields': [*schema['fields'], added]}))
    app.create(version=7, UnknownTags={90: b'\x0arye-bread'})
    assert f'{name}="*"' in app.effects('--message-schemas', tmp_path / 'fork')[0]


def test_the_refusal_of_a_brokers_own_request_is_left_out(app):
    app.create().reconnect('AddPartitionsManager-client-1').client.ask('AddPartitionsToTxn', 4).answer(ErrorCode=31)
    assert app.effects() == [f'created {ORDERS}']


def test_unanswered_attempts_are_listed_once(app):
    app.create(error=None).reconnect().create(error=None).reconnect()
    assert app.effects() == [f'failed to create {ORDERS}: the connection was closed without a response']
