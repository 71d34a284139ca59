"""`records` says what became of each record that a share consumer has acquired.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re

import pytest

import commands
import kafkarecords
import kafkatest
from kafkatraffic import Traffic, batch
from open_pipes import watching

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
NOT_LEADER = 6
INVALID_RECORD_STATE = 121
SESSION_NOT_FOUND = 122
GZIP = 1
TOPIC = {'TopicId': b'i' * 16}


class Worker:
    def __init__(self, net, name='one', group='crew', late=False):
        self.client = net.connect(name, late=late)
        self.names = {'GroupId': group, 'MemberId': f'{name}-id'}

    def ask(self, *batches, api='ShareFetch', partition=0):
        """Each batch is the first offset, the last offset, and the types."""
        fields = [
            {'FirstOffset': first, 'LastOffset': last, 'AcknowledgeTypes': types} for first, last, *types in batches
        ]
        partitions = [{'PartitionIndex': partition, 'AcknowledgementBatches': fields}]
        self.client.ask(api, 2, **self.names, ShareSessionEpoch=1, Topics=[TOPIC | {'Partitions': partitions}])
        return self

    def answer(self, *ranges, **fields):
        """Each range is the first offset, the last offset, and the delivery count."""
        if ranges:
            fields.setdefault('Records', b''.join(batch(last - first + 1, first) for first, last, _ in ranges))
            keys = 'FirstOffset', 'LastOffset', 'DeliveryCount'
            fields['AcquiredRecords'] = [dict(zip(keys, one, strict=True)) for one in ranges]
        self.client.answer(Responses=[TOPIC | {'Partitions': [fields]}])
        return self

    def receive(self, *ranges, **fields):
        return self.ask().answer(*ranges, **fields)


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def capture(net, tmp_path):
    def write():
        net.write(tmp_path / 'share.pcap')
        return tmp_path / 'share.pcap'

    return write


@pytest.fixture
def records(capture):
    def run(*options):
        return commands.run(commands.KAFKASHARK, 'records', capture(), *options).stdout

    return run


def columns(text, *keys):
    return [tuple(json.loads(line).get(key) for key in keys) for line in text.splitlines()]


def outcomes(text):
    return [outcome for (outcome,) in columns(text, 'outcome')]


@pytest.mark.parametrize('api', ['ShareFetch', 'ShareAcknowledge'])
def test_each_offset_has_its_own_count_and_outcome(net, records, api):
    worker = Worker(net).receive((10, 11, 3), (12, 16, 1))
    worker.ask((10, 13, REJECT, ACCEPT, RELEASE, GAP), (14, 15, ACCEPT), api=api).answer()
    text = records()
    assert columns(text, 'offset', 'delivery_count', 'outcome', 'acknowledgement') == [
        (10, 3, 'rejected', 'REJECT'),
        (11, 3, 'accepted', 'ACCEPT'),
        (12, 1, 'released', 'RELEASE'),
        (13, 1, 'skipped', 'GAP'),
        (14, 1, 'accepted', 'ACCEPT'),
        (15, 1, 'accepted', 'ACCEPT'),
        (16, 1, 'unknown', None),
    ]
    assert set(columns(text, 'group', 'member_id')) == {('crew', 'one-id')}


def test_the_response_to_a_release_delivers_the_record_again(net, records):
    Worker(net).receive((5, 5, 1)).ask((5, 5, RELEASE)).answer((5, 5, 2)).ask((5, 5, ACCEPT)).answer()
    assert columns(records(), 'delivery_count', 'outcome') == [(1, 'released'), (2, 'accepted')]


@pytest.mark.parametrize(
    ('api', 'result', 'expected'),
    [
        ('ShareFetch', {'AcknowledgeErrorCode': INVALID_RECORD_STATE}, ('refused', 'INVALID_RECORD_STATE')),
        ('ShareAcknowledge', {'ErrorCode': INVALID_RECORD_STATE}, ('refused', 'INVALID_RECORD_STATE')),
        ('ShareFetch', {'ErrorCode': NOT_LEADER}, ('accepted', None)),  # Only the fetch has failed.
        ('ShareFetch', {'PartitionIndex': 1}, ('unconfirmed', None)),
    ],
)
def test_the_result_of_the_partition_decides(net, records, api, result, expected):
    Worker(net).receive((5, 5, 1)).ask((5, 5, ACCEPT), api=api).answer(**result)
    assert columns(records(), 'outcome', 'acknowledgement_error') == [expected]


def test_an_error_of_the_whole_request_refuses_it(net, records):
    Worker(net).receive((5, 5, 1)).ask((5, 5, REJECT)).client.answer(ErrorCode=SESSION_NOT_FOUND)
    assert '[delivery 1, REJECT refused with SHARE_SESSION_NOT_FOUND]' in records('--text')


def test_a_refused_acknowledgement_may_be_repeated(net, records):
    worker = Worker(net).receive((5, 5, 1))
    worker.ask((5, 5, ACCEPT)).answer(AcknowledgeErrorCode=NOT_LEADER).ask((5, 5, ACCEPT)).answer()
    assert columns(records(), 'outcome', 'acknowledgement_error') == [('accepted', None)]


def test_an_unanswered_acknowledgement_is_no_outcome(net, records):
    Worker(net).receive((5, 5, 1)).ask((5, 5, ACCEPT))
    assert columns(records(), 'outcome', 'acknowledgement') == [('unconfirmed', 'ACCEPT')]


def test_a_renewal_is_no_outcome(net, records):
    worker = Worker(net).receive((5, 6, 1)).ask((5, 6, RENEW)).answer()
    worker.ask((5, 6, RENEW, ACCEPT)).answer()
    assert re.findall(r'\[.*\]', records('--text')) == [
        '[delivery 1, 2 renewals, no acknowledgement seen]',
        '[delivery 1, 1 renewal, accepted]',
    ]


@pytest.mark.parametrize(('code', 'outcome'), [(INVALID_RECORD_STATE, 'refused'), (0, 'redelivered')])
def test_an_acknowledgement_after_another_member_has_got_the_record(net, records, code, outcome):
    """The broker ignores it without an error if its start offset has passed the record."""
    slow = Worker(net).receive((5, 5, 1))
    Worker(net, 'two').receive((5, 5, 2)).ask((5, 5, REJECT)).answer()
    slow.ask((5, 5, ACCEPT)).answer(AcknowledgeErrorCode=code)
    assert columns(records(), 'member_id', 'outcome') == [('one-id', outcome), ('two-id', 'rejected')]


def test_another_member_gets_a_released_record_before_the_response(net, records):
    first = Worker(net).receive((5, 5, 1)).ask((5, 5, RELEASE))
    Worker(net, 'two').receive((5, 5, 2))
    first.answer()
    assert outcomes(records()) == ['released', 'unknown']


def test_groups_and_partitions_are_independent(net, records):
    worker = Worker(net).receive((5, 5, 1))
    Worker(net, group='audit').receive((5, 5, 1)).ask((5, 5, ACCEPT)).answer()
    worker.ask((5, 5, REJECT), partition=1).answer(PartitionIndex=1)
    assert columns(records(), 'group', 'outcome') == [('crew', 'unknown'), ('audit', 'accepted')]
    assert outcomes(records('--group', 'audit')) == ['accepted']


def test_messages_that_are_not_selected_still_count(net, records):
    worker = Worker(net).receive((5, 6, 1))
    net.pause(5000)
    worker.ask((5, 5, ACCEPT)).answer()
    Worker(net, 'two').receive((6, 6, 2))
    assert outcomes(records('--until', '2')) == ['accepted', 'redelivered']
    assert outcomes(records('--client', 'one', '--offset', '6')) == ['redelivered']


def test_the_acknowledgement_names_the_member_if_the_first_request_is_missing(net, records):
    worker = Worker(net, late=True)
    worker.client.request_bytes('ShareFetch', 2)
    worker.answer((5, 5, 1)).ask((5, 5, ACCEPT)).answer()
    assert columns(records(), 'group', 'member_id', 'outcome') == [('crew', 'one-id', 'accepted')]


def test_lines_keep_their_order(net, records):
    worker = Worker(net).receive((1, 2, 1), Records=batch(4))
    net.connect('shop').fetch(0, Records=batch(1, 9), HighWatermark=10)
    worker.ask((2, 2, ACCEPT)).answer().ask((1, 1, REJECT)).answer()
    assert columns(records(), 'offset', 'outcome', 'unacquired', 'group') == [
        (0, None, True, 'crew'),
        (1, 'rejected', None, 'crew'),
        (2, 'accepted', None, 'crew'),
        (3, None, True, 'crew'),
        (9, None, None, None),
    ]


def large_batch(offset):
    """A record of 1 MB that takes about 1 kB on the wire."""
    record = kafkarecords.record(0, None, b'v' * 1_000_000)
    return kafkarecords.batch([record], GZIP, base_offset=offset, payload=kafkarecords.gzipped(record))


def without_values(capture):
    script = '"$0" -r "$1" -qzkafka,records | cut -c-500'
    text = commands.run('bash', '-c', script, kafkatest.TSHARK, capture).stdout
    return [(int(offset), outcome) for offset, outcome in re.findall(r'"offset":(\d+).*"outcome":"(\w+)"', text)]


def test_a_slow_record_loses_its_place_after_32_mib_but_not_its_outcome(net, capture):
    worker = Worker(net).receive((0, 0, 1))
    for offset in range(1, 41):
        worker.receive((offset, offset, 1), Records=large_batch(offset)).ask((offset, offset, ACCEPT)).answer()
    worker.ask((0, 0, REJECT)).answer()
    assert without_values(capture()) == [*((offset, 'accepted') for offset in range(1, 41)), (0, 'rejected')]


def test_at_most_256_mib_wait_for_their_outcomes(net, capture):
    worker = Worker(net)
    for offset in range(270):
        worker.receive((offset, offset, 1), Records=large_batch(offset))
    worker.ask((0, 269, ACCEPT)).answer()
    assert [outcome for _, outcome in without_values(capture())] == ['not_awaited'] * 2 + ['accepted'] * 268


def test_a_pipe_does_not_wait_for_long(net, capture):
    worker = Worker(net).receive((5, 6, 1)).ask((6, 6, ACCEPT)).answer()
    net.pause(31_000)
    worker.ask()
    with watching('records', '-') as live:
        live.send(capture().read_bytes())
        live.wait_for_output('outcome', 2)
    assert columns(''.join(live.output), 'offset', 'outcome') == [(6, 'accepted'), (5, 'not_awaited')]


def test_the_first_type_of_a_cut_request_is_not_taken_for_the_whole_batch(net, tmp_path):
    Worker(net).ask((0, 2, ACCEPT, REJECT, REJECT))
    end_of_first_type = net.frames[-1].rindex(bytes([4, ACCEPT, REJECT, REJECT])) + 2
    info = net.run(tmp_path, '-Ykafka', snaplen=end_of_first_type)
    assert 'accepts 1 record;' in info
