"""The stable text shows where a consumer seeks, but not a Fetch that its library repeats for a reason.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkashark.commands.golden.older import stable_2
from pairs import batch, texts_of

NOT_LEADER, OUT_OF_RANGE = 6, 1
TOPIC_IDS = b'a' * 16, b'b' * 16


def read(client, *offsets):
    """The log has batches of two records, and ends at offset 4."""
    for offset in offsets:
        client.fetch(offset, Records=batch('ab', base_offset=offset // 2 * 2) if offset < 4 else b'')
    return client


def reads(*offsets):
    return lambda new: read(new(), *offsets)


def look_up(client, committed):
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': committed}]}]
    return client.ask('OffsetFetch', 5, GroupId='billing', Topics=[{'Name': 'orders'}]).answer(Topics=topics)


def member(new):
    return read(look_up(new().join(1), -1), 0, 2, 4)


def assign(client):
    partitions = [{'TopicId': TOPIC_IDS[0], 'Partitions': [0]}]
    return client.ask('ConsumerGroupHeartbeat', 0, GroupId='billing').answer(Assignment={'TopicPartitions': partitions})


def validate(client):
    topics = [{'Topic': 'orders', 'Partitions': [{}]}]
    return client.ask('OffsetForLeaderEpoch', 3, Topics=topics).answer()


def unanswered(client, offset):
    topics = [{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}]
    return client.ask('Fetch', 11, MaxWaitMs=500, MinBytes=1, Topics=topics)


def again_in_a_session(new):
    """A request leaves out a partition whose offset is that of the request before."""
    client = read(new(), 0).ask('Fetch', 11, MaxWaitMs=500, MinBytes=1, SessionId=9, SessionEpoch=1)
    read(client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch('ab')}]}]), 2, 4)


def in_session(client, *offsets, **fields):
    """None is a request that names no partition."""
    for offset in offsets:
        if offset is None:
            client.ask('Fetch', 11, MaxWaitMs=500, MinBytes=1, SessionId=9, SessionEpoch=1, **fields).answer()
        else:
            client.fetch(offset, request={'SessionId': 9, 'SessionEpoch': 1})
    return client


def forgets(new):
    client = look_up(member(new).join(2), -1)
    in_session(client, None, ForgottenTopicsData=[{'Topic': 'orders', 'Partitions': [1, 0]}])
    in_session(client, None, 0)


def fetches_during_a_rebalance(new):
    coordinator, client = assign(new()), read(new(), 0)
    coordinator.ask('ConsumerGroupHeartbeat', 0, GroupId='billing')
    read(client, 2)
    coordinator.answer(Assignment={'TopicPartitions': [{'TopicId': TOPIC_IDS[0], 'Partitions': [0]}]})
    read(client, 2, 4)


def by_id(*versions):
    def program(new):
        client = new().ask('Metadata', 12).answer(Topics=[{'TopicId': b'c' * 16, 'Name': 'named'}])
        for version in versions:
            topic = {'TopicId': b'c' * 16} if version > 12 else {'Topic': 'named'}
            client.ask('Fetch', version, Topics=[topic | {'Partitions': [{}]}]).answer()

    return program


def side_by_side(new):
    first, second = read(new(), 0, 2), read(new(), 0)
    read(first, 4), read(second, 2, 4)


def two_leaders(new):
    first = read(new(), 0).fetch(2, ErrorCode=NOT_LEADER)
    read(new(broker='10.0.0.3'), 2).fetch(4, ErrorCode=NOT_LEADER)
    read(first, 4)


def unnamed_topics(*steps):
    def program(new):
        client = new()
        for topic, offset in steps:
            answer = [{'TopicId': TOPIC_IDS[topic], 'Partitions': [{'Records': batch('ab', base_offset=offset)}]}]
            client.ask('Fetch', 13, Topics=[{'TopicId': TOPIC_IDS[topic], 'Partitions': [{'FetchOffset': offset}]}])
            client.answer(Responses=answer)

    return program


ONCE = reads(0, 2, 4)
SAME = {
    'empty polls': (ONCE, reads(0, 2, 4, 4, 4)),
    'an error': (ONCE, lambda new: read(read(new(), 0).fetch(2, ErrorCode=NOT_LEADER), 2, 4)),
    'a reset': (ONCE, lambda new: read(ONCE(new).fetch(4, ErrorCode=OUT_OF_RANGE), 0, 2, 4)),
    'no response': (ONCE, lambda new: (unanswered(read(new(), 0), 2).close(), read(new(), 2, 4))),
    'a response that the client has not read': (ONCE, lambda new: (read(new(), 0, 2).close(), read(new(), 2, 4))),
    'a change of leader and back': (ONCE, two_leaders),
    'a validation': (ONCE, lambda new: read(validate(read(new(), 0, 2)), 2, 4)),
    'a rebalance': (member, lambda new: read(member(new).join(2), 2, 4)),
    'a rebalance without commits': (member, lambda new: read(look_up(member(new).join(2), -1), 0, 2, 4)),
    'a commit within a batch': (member, lambda new: read(look_up(member(new).join(2), 3), 3, 4)),
    'a poll during a rebalance': (member, lambda new: read(look_up(read(member(new).join(2), 4), 2), 2, 4)),
    'a reset while the session goes on': (member, forgets),
    'a discarded response': (lambda new: read(assign(new()), 0, 2, 4), fetches_during_a_rebalance),
    'a partition that another member has read on': (member, lambda new: read(look_up(member(new).join(2), 9), 9)),
    'an older version while the topic ID is unknown': (by_id(16), by_id(16, 12, 16)),
    'a new assignment': (
        lambda new: read(assign(new()), 0, 2, 4),
        lambda new: read(assign(read(assign(new()), 0, 2, 4)), 2),
    ),
    'consumers that share a client ID': (ONCE, side_by_side),
    'topics without names': (unnamed_topics((0, 0), (0, 2), (1, 0)), unnamed_topics((0, 0), (1, 0), (0, 2))),
    'how far the client has fetched ahead': (reads(0, 3, 4), reads(0, 2, 4, 3, 4)),
    'the batches before a rewind': (reads(0, 2, 4, 1), lambda new: read(new().fetch(0, Records=batch('a')), 1, 2, 1)),
}
DIFFERENT = {  # the last item is a line of the second text only
    'a rewind': (ONCE, reads(0, 2, 4, 2, 4), 'starts at: 0, 2'),
    'to the start': (ONCE, reads(0, 2, 4, 0, 2, 4), 'starts over at: 0'),
    'to the last batch': (ONCE, reads(0, 2, 2, 4), 'starts at: 0, 2'),
    'twice': (reads(0, 2, 4, 2, 4), reads(0, 2, 4, 2, 4, 2, 4), 'starts over at: 2'),
    'and forward again': (reads(0, 2, 4, 0, 2, 4), reads(0, 2, 4, 0, 4), 'starts at: 0, 4'),
    'on a new connection': (ONCE, lambda new: (ONCE(new).close(), read(new(), 2, 4)), 'starts at: 0, 2'),
    'in a fetch session': (ONCE, again_in_a_session, 'starts over at: 0'),
    'long after an error': (
        ONCE,
        lambda new: read(new().fetch(0, ErrorCode=NOT_LEADER), 0, 2, 0),
        'starts over at: 0',
    ),
    'by a member': (member, lambda new: read(member(new), 2, 4), 'starts at: 0, 2'),
    'to the commit': (member, lambda new: read(look_up(member(new), 2), 2, 4), 'starts at: 0, 2'),
    'long after a rebalance': (member, lambda new: read(member(new).join(2), 4, 0), 'starts over at: 0'),
    'after idle polls': (member, lambda new: in_session(member(new).join(2), None, None, 3), 'starts at: 0, 3'),
    'to a leader epoch': (ONCE, lambda new: read(validate(ONCE(new)), 2, 4), 'starts at: 0, 2'),
    'before the commit': (member, lambda new: read(look_up(member(new).join(2), 4), 2, 4), 'starts at: 0, 2'),
    'in a topic without a name': (unnamed_topics((0, 0)), unnamed_topics((0, 0), (0, 2), (0, 0)), 'starts over at: 0'),
}


@pytest.fixture(scope='module')
def texts(tmp_path_factory):
    return texts_of(SAME | DIFFERENT, tmp_path_factory.mktemp('rewinds'))


@pytest.mark.parametrize('name', SAME)
def test_a_repeated_fetch_does_not_change_the_text(texts, name):
    first, second = texts(name)
    assert first == second and 'starts at: 0' in '\n'.join(first)


@pytest.mark.parametrize('name', DIFFERENT)
def test_a_rewind_changes_the_text(texts, name):
    assert [DIFFERENT[name][2] in map(str.strip, text) for text in texts(name)] == [False, True]


@pytest.mark.parametrize('name', ['a rewind', 'to the start', 'in a fetch session', 'by a member'])
def test_format_2_has_no_rewinds(texts, name):
    first, second = texts(name, stable_2)
    assert first == second
