"""The stable text ignores timing, and shows what a client asks for and writes. Each case is a client of one capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import kafkarecords
from kafkashark.commands.golden import plain as golden_plain
from kafkashark.commands.golden import stable as golden_stable
from pairs import batch, old_batch, texts_of

NOT_LEADER, TOO_LARGE, NOT_CONTROLLER, TOPIC_EXISTS, REBALANCING, DENIED = 6, 10, 41, 36, 27, 29


def create(client, *names, error=0):
    client.ask('CreateTopics', 4, Topics=[{'Name': name} for name in names])
    return client.answer(Topics=[{'Name': name, 'ErrorCode': error} for name in names])


def writes(new):
    return new().produce(batch('abc'))


def reads(new):
    return new().fetch(0, Records=batch('abc'))


def closes_early(new):
    client = reads(new).ask('Fetch', 11)
    client.stream(False, client.response_bytes()[:-3])
    client.close(by_client=False)


def dropped(new, api, version, by_client=False, **fields):
    new().ask(api, version, **fields).close(by_client)


def dropped_write(new):
    client = new()
    client.stream(True, client.produce_bytes(batch('abc')))
    client.close(by_client=False)


def joins(group):
    return lambda new: new().ask('JoinGroup', 4, GroupId=group).answer()


def asks_by_id(name):
    def program(new):
        known = [{'TopicId': b'a' * 16, 'Name': 'a'}]
        new().ask('Metadata', 12, Topics=[{'TopicId': b'a' * 16, 'Name': name}]).answer(Topics=known)

    return program


def tagged_header(new):
    client = new()
    request = client.request_bytes('Heartbeat', 4)[4:]
    end = 10 + len(client.client_id)
    client.request(request[:end] + b'\1\7\1x' + request[end + 1 :])


SAME = {
    'batches': (writes, lambda new: new().produce(batch('a')).produce(batch('bc'))),
    'a retry on another connection': (
        writes,
        lambda new: (new().produce(batch('ab'), error=NOT_LEADER), new().produce(batch('a')).produce(batch('bc'))),
    ),
    'a retry without a response': (
        writes,
        lambda new: ((client := new()).stream(True, client.produce_bytes(batch('abc'))), writes(new)),
    ),
    'a batch too small to compress': (
        lambda new: new().produce(batch('abc', True)),
        lambda new: new().produce(batch('a')).produce(batch('bc', True)),
    ),
    'old messages': (
        lambda new: new().produce(old_batch('abc')),
        lambda new: new().produce(old_batch('a')).produce(old_batch('bc')),
    ),
    'the order of partitions': (
        lambda new: new().produce(batch('a'), 0).produce(batch('b'), 1),
        lambda new: new().produce(batch('b'), 1).produce(batch('a'), 0),
    ),
    'polls': (
        reads,
        lambda new: new().fetch(0).fetch(0, Records=batch('a')).fetch(1, Records=batch('bc', base_offset=1)).fetch(3),
    ),
    'a response that ends within a batch': (
        reads,
        lambda new: new().fetch(0, Records=batch('a') + batch('bc', base_offset=1)[:-3]).fetch(1),
    ),
    'a response that ends within an old message': (
        reads,
        lambda new: new().fetch(0, Records=old_batch('a') + kafkarecords.message(1, b'k', b'value')[:-3]).fetch(1),
    ),
    'a close within a response': (reads, closes_early),
    'a retry after a close': (writes, lambda new: (dropped_write(new), writes(new))),
    'a poll that the client cuts off': (reads, lambda new: reads(new).ask('Fetch', 11).close()),
    'a poll after a close': (reads, lambda new: (dropped(new, 'Fetch', 11), reads(new))),
    'refreshes': (lambda new: new().metadata(), lambda new: new().metadata(error=3).metadata().metadata()),
    'rebalances': (lambda new: new().join(1), lambda new: new().join(1).heartbeat(1, REBALANCING).join(2).heartbeat(2)),
    'commits': (lambda new: new().commit(9), lambda new: new().commit(4).commit(9).commit(9)),
    'a retried command': (
        lambda new: create(new(), 'a', 'b'),
        lambda new: create(create(new(), 'a', 'b', error=NOT_CONTROLLER), 'b', 'a'),
    ),
}
DIFFERENT = {  # the last item is only in the second text
    'a value': (writes, lambda new: new().produce(batch('abd')), 'value: "d"'),
    'the order of records': (writes, lambda new: new().produce(batch('acb')), '"c"\n    Record: key: "k", value: "b"'),
    'duplicates': (writes, lambda new: writes(new).produce(batch('abc')), '"c"\n    Record'),
    'a partition': (writes, lambda new: new().produce(batch('abc'), 1), 'Partition: 1'),
    'a codec': (writes, lambda new: new().produce(batch('abc', True)), 'compression: GZIP'),
    'a bad CRC': (writes, lambda new: new().produce(batch('abc', crc=1)), 'CRC status: Bad'),
    'a fetched bad CRC': (reads, lambda new: new().fetch(0, Records=batch('abc', crc=1)), 'CRC status: Bad'),
    'a lost record': (
        writes,
        lambda new: new().produce(batch('a'), error=TOO_LARGE).produce(batch('bc')),
        'rejected with: MESSAGE_TOO_LARGE',
    ),
    'a close at a write': (writes, dropped_write, 'no response: the broker closed'),
    'a close at a read': (reads, lambda new: (reads(new), dropped(new, 'Fetch', 11)), 'no response: the broker closed'),
    'a close at a command': (
        lambda new: dropped(new, 'CreateTopics', 4, by_client=True),
        lambda new: dropped(new, 'CreateTopics', 4),
        'no response: the broker closed',
    ),
    'a seek': (reads, lambda new: reads(new).fetch(7), 'starts at: 0, 7'),
    'a setting': (reads, lambda new: new().fetch(0, wait=100), 'MaxWaitMs: 100'),
    'a commit': (lambda new: new().commit(9), lambda new: new().commit(9).commit(4), 'CommittedOffset: 4'),
    'a final error': (lambda new: new().metadata(), lambda new: new().metadata().metadata(error=DENIED), 'FAILED (29)'),
    'a repeated command': (
        lambda new: create(new(), 'a'),
        lambda new: create(create(new(), 'a'), 'a', error=TOPIC_EXISTS),
        'TOPIC_ALREADY_EXISTS',
    ),
    'the end of a string': (joins(b'a'), joins(b'a\0b'), r'GroupId: "a\x00b"'),
    'a string that is not UTF-8': (joins(b'a\xfe'), joins(b'a\xff'), r'GroupId: "a\xff"'),
    'the name beside a topic ID': (asks_by_id('a'), asks_by_id('b'), 'Topic: b'),
    'a tag in a header': (lambda new: new().ask('Heartbeat', 4), tagged_header, 'tag 7: '),
}
OTHER = {
    'versions': [lambda new, v=v: new().ask('Metadata', v, Topics=[{'Name': 'orders'}]).answer() for v in (12, 13)],
    'repeated writes': (writes, lambda new: writes(new).produce(batch('abc'))),
}


@pytest.fixture(scope='module')
def texts(tmp_path_factory):
    return texts_of(SAME | DIFFERENT | OTHER, tmp_path_factory.mktemp('stable'))


@pytest.mark.parametrize('name', SAME)
def test_timing_does_not_change_the_text(texts, name):
    first, second = texts(name)
    assert first == second and len(first) > 3


@pytest.mark.parametrize('name', DIFFERENT)
def test_a_change_is_shown(texts, name):
    assert [DIFFERENT[name][2] in '\n'.join(text) for text in texts(name)] == [False, True]


def test_an_upgrade_is_one_line(texts):
    before, after = texts('versions')
    assert golden_stable.version_changes(before, after) == ['app: Metadata v12 → v13']
    assert before[2:] == after[2:]


def test_the_plain_text_keeps_repeated_writes(texts):
    assert [text.count('app: Produce v7 Request') for text in texts('repeated writes', golden_plain)] == [1, 2]
