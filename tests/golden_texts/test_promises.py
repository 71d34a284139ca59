"""Each promise of golden's man page has two client programs that differ in just that.

A case is named by the manual's words. Anything after a colon only tells cases apart.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct

import pytest

import kafkarecords
import kafkatraffic
from kafkashark.commands.golden import plain, stable
from pairs import PROMISES, batch, is_promised, old_batch, texts_of

UNKNOWN_TOPIC, NOT_LEADER, DENIED = 3, 6, 30
UUIDS = '11111111-2222-3333-4444-555555555555', 'aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee'
TIMES = 1_700_000_000_000, 1_800_000_000_000
TAG = b'\1\x63\1x'  # one unknown tagged field


def both(program, first, second):
    return [lambda new, value=value: program(new(), value) for value in (first, second)]


def asks(api, version, field, first, second, **others):
    return both(lambda client, value: client.ask(api, version, **others, **{field: value}).answer(), first, second)


def answers(api, version, field, first, second):
    return both(lambda client, value: client.ask(api, version).answer(**{field: value}), first, second)


def writes(first, second):
    return both(kafkatraffic.Client.produce, first, second)


def adds(more):
    return lambda new: new().metadata(), lambda new: more(new().metadata())


def fetches(field, first, second):
    return both(lambda client, value: client.fetch(0, request={field: value}), first, second)


def of_producer(producer_id, epoch):
    octets = bytearray(batch('a'))
    struct.pack_into('>qhi', octets, 43, producer_id, epoch, 0)
    struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


def logs_in(mechanism, *tokens):
    def program(client, token):
        client.ask('SaslHandshake', 1, Mechanism=mechanism).answer(Mechanisms=[mechanism])
        client.ask('SaslAuthenticate', 1, AuthBytes=token).answer()

    return both(program, *tokens)


def with_tail(api, version, tail, in_request=False):
    """The last byte of a flexible message is its count of tagged fields."""

    def program(client, end):
        request, response = client.request_bytes(api, version)[4:], client.response_bytes()[4:]
        client.request(request[:-1] + end if in_request else request)
        client.response(response if in_request else response[:-1] + end)

    return both(program, b'\0', tail)


def closes_during_a_poll(client, is_answered):
    """The teardown of a test deletes the topic, and the broker answers the poll of a consumer that has gone."""
    client.fetch(0).ask('Fetch', 11).control(True, kafkatraffic.FIN | kafkatraffic.ACK)
    if is_answered:
        client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'ErrorCode': UNKNOWN_TOPIC}]}])


def with_features(client, epoch):
    client.ask('ApiVersions', 3).answer(FinalizedFeaturesEpoch=epoch)


def by_topic_id(client, topic_id):
    client.ask('Metadata', 12, Topics=[{'Name': 'by-id'}]).answer(Topics=[{'TopicId': topic_id, 'Name': 'by-id'}])
    client.ask('Fetch', 13, Topics=[{'TopicId': topic_id, 'Partitions': [{}]}]).answer()


def assigns(client, lists):
    for partitions in lists:
        assignment = struct.pack(f'>hih6si{len(partitions)}ii', 0, 1, 6, b'orders', len(partitions), *partitions, -1)
        client.ask('JoinGroup', 4, GroupId='billing', ProtocolType='consumer').answer()
        client.ask('SyncGroup', 2, GroupId='billing', Assignments=[{'Assignment': assignment}]).answer()


def quota(value):
    return [{'Entity': [], 'Ops': [{'Key': 'producer_byte_rate', 'Value': value}]}]


def polls(client, count):
    for _ in range(count):
        client.fetch(0)


def acknowledged(last):
    partitions = [{'AcknowledgementBatches': [{'LastOffset': last, 'AcknowledgeTypes': [1]}]}]
    return [{'TopicId': b's' * 16, 'Partitions': partitions}]


def with_epoch(epoch):
    return [{'Topic': 'orders', 'Partitions': [{'CurrentLeaderEpoch': epoch}]}]


def one_record(**options):
    return kafkarecords.batch([kafkarecords.record(0, None, b'a', **options)])


def compressed(codec, compress):
    record = kafkarecords.record(0, None, b'a' * 300)
    return kafkarecords.batch([record], attributes=codec, payload=compress(record))


SAME_IN_BOTH = {
    'UUIDs': writes(batch(UUIDS[:1]), batch(UUIDS[1:])),
    'ports in messages': answers('FindCoordinator', 1, 'Port', 9092, 19092),
    'IDs of producers': writes(of_producer(7, 0), of_producer(8, 0)),
    'fetch sessions': fetches('SessionId', 7, 8),
    'group members': asks('LeaveGroup', 1, 'MemberId', 'a', 'b'),
    'clusters': answers('Metadata', 4, 'ClusterId', 'east', 'west'),
    'delegation tokens': answers('CreateDelegationToken', 1, 'TokenId', 'a', 'b'),
    'All times': writes(*(batch('a', base_timestamp=time, max_timestamp=time) for time in TIMES)),
    'All times: in a value': writes(batch(['at 2026-01-02T03:04:05Z']), batch(['at 2027-02-03T04:05:06.789+01:00'])),
    'nonces': logs_in('SCRAM-SHA-256', b'n,,n=alice,r=abcdefgh', b'n,,n=alice,r=ijklmnop'),
    'salts': asks('AlterUserScramCredentials', 0, 'Upsertions', [{'Salt': b'abcd'}], [{'Salt': b'efgh'}]),
    'secrets': logs_in('PLAIN', b'\0alice\0hunter2', b'\0alice\0correct horse'),
    'epochs of producers': writes(of_producer(7, 1), of_producer(7, 2)),
    'epochs of producers, brokers': asks('BrokerHeartbeat', 0, 'BrokerEpoch', 7, 8),
    'brokers, fetch sessions': fetches('SessionEpoch', 7, 8),
    'finalized features': both(with_features, 7, 8),
    'Addresses': [lambda new, broker=broker: new(broker=broker).metadata() for broker in ('10.0.0.2', '10.0.0.3')],
    'correlation IDs': both(lambda client, first: setattr(client, 'correlation_id', first) or client.metadata(), 0, 9),
    'length prefixes, CRC values, timestamp deltas': writes(one_record(), one_record(timestamp_delta=1 << 20)),
    'throttle times': answers('Metadata', 4, 'ThrottleTimeMs', 0, 70),
    'OAUTHBEARER tokens': logs_in('OAUTHBEARER', b'n,,\1auth=Bearer abc\1\1', b'n,,\1auth=Bearer defg\1\1'),
    'extensions': logs_in('OAUTHBEARER', b'n,,\1auth=Bearer abc\1id=1\1\1', b'n,,\1auth=Bearer abc\1id=2\1\1'),
    'compared by its content': writes(compressed(2, kafkarecords.snappy), compressed(2, kafkarecords.xerial)),
    'consecutive empty polls': both(polls, 1, 3),
    'polls and retries': (
        lambda new: new().produce(batch('a')),
        lambda new: new().produce(batch('a'), error=NOT_LEADER).produce(batch('a')),
    ),
    'one copy of each distinct routine request': adds(lambda client: client.metadata()),
    'after an error, a lost response or a rebalance': (
        lambda new: new().fetch(0),
        lambda new: new().fetch(0, ErrorCode=NOT_LEADER).fetch(0),
    ),
    'unless a retry succeeded': adds(lambda client: client.metadata(error=NOT_LEADER).metadata()),
}
SAME_IF_STABLE = {
    'placeholders are not numbered': writes(batch(UUIDS[:1] * 2), batch(UUIDS)),
    'does not depend on connections': (
        lambda new: new().metadata().commit(1),
        lambda new: (new().metadata(), new().commit(1)),
    ),
    'batching': (lambda new: new().produce(batch('ab')), lambda new: new().produce(batch('a')).produce(batch('b'))),
    'differ only in topics': both(
        lambda client, lists: [client.ask('Metadata', 4, Topics=[{'Name': name} for name in one]) for one in lists],
        ['ab'],
        ['b', 'a'],
    ),
    'the last committed offsets: earlier ones': (lambda new: new().commit(9), lambda new: new().commit(4).commit(9)),
    'the last assignment: earlier ones': both(assigns, [[0]], [[0, 1], [0]]),
    'the rest of each response': answers('Metadata', 4, 'ControllerId', 1, 2),
    'fetched records': both(lambda client, values: client.fetch(0, Records=batch(values)), 'ab', 'cd'),
    "the broker's features": (lambda new: new().ask('ApiVersions', 3).answer(), lambda new: with_features(new(), 7)),
    'responses that arrive after the client has closed': both(closes_during_a_poll, False, True),
    'background requests: Heartbeat': adds(lambda client: client.heartbeat()),
    'OffsetForLeaderEpoch': adds(lambda client: client.ask('OffsetForLeaderEpoch', 3).answer()),
    'telemetry': adds(lambda client: client.ask('GetTelemetrySubscriptions', 0).answer()),
    'Metadata without topics': adds(lambda client: client.ask('Metadata', 4).answer()),
    'Fetch without topics': (lambda new: new().fetch(0), lambda new: new().fetch(0).ask('Fetch', 11).answer()),
    'leader epochs': asks('Fetch', 11, 'Topics', with_epoch(1), with_epoch(2)),
    'forgotten topics': fetches('ForgottenTopicsData', [], [{'Topic': 'old', 'Partitions': [0]}]),
    'the `NodeId` in ApiVersions': asks('ApiVersions', 5, 'NodeId', -1, 1),
    'generations': asks('SyncGroup', 2, 'GenerationId', 1, 2),
    'member IDs': asks('JoinGroup', 4, 'MemberId', '', 'a'),
    'owned partitions': asks('ConsumerGroupHeartbeat', 0, 'TopicPartitions', [], [{'Partitions': [0]}]),
    'partitions and tasks': asks('StreamsGroupHeartbeat', 0, 'ActiveTasks', [], [{'Partitions': [0]}]),
    'acknowledged offsets': asks('ShareAcknowledge', 1, 'Topics', acknowledged(1), acknowledged(2)),
    'the `Reason`': asks('JoinGroup', 8, 'Reason', 'first', 'rebalance'),
    '`UserData` in JoinGroup': asks(
        'JoinGroup',
        4,
        'Protocols',
        *([{'Name': 'range', 'Metadata': struct.pack('>hii', 0, 0, 2) + data}] for data in (b'ab', b'cd')),
        ProtocolType='consumer',
    ),
    'placeholder offsets': writes(*(kafkarecords.message(offset, None, b'a') for offset in (0, 5))),
    'the wrapper around compressed messages': writes(old_batch('ab'), old_batch('a') + old_batch('b')),
    'rounded up to seconds': asks('CreateTopics', 4, 'timeoutMs', 29_950, 29_990),
}
DIFFERENT = {  # in both texts
    "each partition's produced records": writes(batch('ab'), batch('ac')),
    'records in order': writes(batch('ab'), batch('ba')),
    'compression types': writes(batch('ab'), batch('ab', is_compressed=True)),
    'every request that changes something': both(
        lambda client, count: [client.ask('EndTxn', 3, TransactionalId='t').answer() for _ in range(count)], 1, 2
    ),
    'each distinct routine request': asks('JoinGroup', 4, 'SessionTimeoutMs', 10_000, 45_000),
    'the settings of Fetch': fetches('IsolationLevel', 0, 1),
    'at which a consumer starts': both(kafkatraffic.Client.fetch, 0, 7),
    'to which it seeks': both(lambda client, offset: client.fetch(0, Records=batch('ab')).fetch(offset), 2, 7),
    'A rewind': both(lambda client, offset: client.fetch(0, Records=batch('ab')).fetch(offset), 2, 0),
    'the last committed offsets': both(kafkatraffic.Client.commit, 4, 9),
    'the last assignment': both(assigns, [[0]], [[1]]),
    'errors and': answers('FindCoordinator', 1, 'ErrorCode', 0, DENIED),
    'closed connections': both(
        lambda client, by_client: client.ask('FindCoordinator', 1).close(by_client), True, False
    ),
    'from responses: tagged fields': with_tail('FindCoordinator', 3, TAG),
    'bad CRCs': both(lambda client, crc: client.fetch(0, Records=batch('a', crc=crc)), None, 1),
    'undecoded bytes': with_tail('FindCoordinator', 3, b'\0more'),
    'Their errors': answers('Heartbeat', 2, 'ErrorCode', 0, DENIED),
    'tagged fields are still listed': with_tail('Heartbeat', 4, TAG, in_request=True),
    'except that of Produce': asks('Produce', 7, 'TimeoutMs', 29_950, 29_990, Acks=1),
    'at least 15 digits': asks('AlterClientQuotas', 0, 'Entries', quota(0.1), quota(0.1 + 1e-14)),
}
OTHER = {'topic IDs become names': both(by_topic_id, b'a' * 16, b'b' * 16)}
CASES = SAME_IN_BOTH | SAME_IF_STABLE | DIFFERENT | OTHER


@pytest.fixture(scope='module')
def texts(tmp_path_factory):
    return texts_of(CASES, tmp_path_factory.mktemp('promises'))


def outcome(texts, name):
    """Return whether the plain texts are equal, and whether the stable ones are."""
    pairs = texts(name, plain), texts(name, stable)
    assert all(text and 'malformed' not in '\n'.join(text) or name == 'undecoded bytes' for text in pairs[0])
    return [first == second for first, second in pairs]


@pytest.mark.parametrize('name', SAME_IN_BOTH)
def test_a_normalized_value_changes_no_text(texts, name):
    assert outcome(texts, name) == [True, True]


@pytest.mark.parametrize('name', SAME_IF_STABLE)
def test_what_the_stable_text_leaves_out_changes_only_the_plain_one(texts, name):
    assert outcome(texts, name) == [False, True]


@pytest.mark.parametrize('name', DIFFERENT)
def test_what_the_stable_text_lists_changes_it(texts, name):
    assert outcome(texts, name) == [name == 'closed connections', False]


def test_topic_ids_become_names(texts):
    first, second = ('\n'.join(text) for text in texts('topic IDs become names'))
    assert first == second and first.count('Topic: by-id') == 2 and 'FetchTopic\n        Topic: by-id' in first


def test_each_case_is_a_promise_and_each_listed_promise_has_a_case():
    phrases = [name if is_promised(name) else name.partition(':')[0] for name in CASES]
    assert [phrase for phrase in phrases if not is_promised(phrase)] == []
    listed = re.findall(r'\.It (.*?)(?= \.It| \.El)', PROMISES)
    assert len(listed) > 10 and [item for item in listed if not any(is_promised(one, item) for one in phrases)] == []
