"""`records`, `golden --effects`, `clients` and `diagnose` agree on what became of a share group's records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re

import pytest

import commands
from share_steps import ACCEPT, REJECT, RELEASE, Queue

INVALID_RECORD_STATE = 121
VERBS = 'accepted', 'rejected'


@pytest.fixture
def net(tmp_path):
    return Queue(tmp_path / 'traffic.pcap')


def members(net):
    """Return two members with the same host and client ID."""
    first, second = net.worker(), net.worker()
    second.member['MemberId'] = 'other'
    return first, second


def command(*words):
    return commands.run(commands.KAFKASHARK, *words).stdout


def in_clients(net):
    rows = net.lines('-zkafka,clients,json')
    return [sum(row[f'{verb}_records'] or 0 for row in rows) for verb in VERBS]


def in_records(net):
    outcomes = [json.loads(line).get('outcome') for line in command('records', net.save()).splitlines()]
    return [outcomes.count(verb) for verb in VERBS]


def in_effects(net):
    text = command('golden', '--effects', net.save())
    return [sum(map(int, re.findall(rf'{verb} (\d+) record', text))) for verb in VERBS]


def assert_outcomes(net, accepted, rejected):
    assert [in_clients(net), in_records(net), in_effects(net)] == [[accepted, rejected]] * 3
    reported = [re.search(r'rejected at least (\d+)', summary)[1] for _, summary in net.summaries('delivery_limit')]
    assert reported == [str(rejected)] * (rejected > 0)


@pytest.mark.parametrize(
    ('taken', 'late_type', 'accepted', 'rejected'),
    [
        (range(25), ACCEPT, 25, 0),
        (range(25), REJECT, 25, 0),
        (range(2, 5), REJECT, 3, 22),
        (range(0), REJECT, 0, 25),
    ],
    ids=['late accept', 'late reject', 'partly late', 'in time'],
)
def test_only_the_member_that_holds_a_record_decides(net, taken, late_type, accepted, rejected):
    slow, other = members(net)
    slow.fetch(offsets := net.produce(25))
    net.pause(16000)
    if taken:
        other.process(taken, ACCEPT, count=2)
    slow.acknowledge(offsets, late_type)
    assert_outcomes(net, accepted, rejected)


def test_the_first_delivery_may_precede_the_capture(net):
    slow, other = members(net)
    other.process(range(25), ACCEPT, count=2)
    slow.acknowledge(range(25), REJECT)
    assert_outcomes(net, 25, 0)


def test_another_member_finishes_released_records(net):
    first, second = members(net)
    first.process(offsets := net.produce(25), RELEASE)
    second.process(offsets, REJECT, count=2)
    assert_outcomes(net, 0, 25)


def test_records_return_to_their_first_member(net):
    slow, other = members(net)
    slow.fetch(offsets := net.produce(5))
    net.pause(16000)
    other.process(offsets, RELEASE, count=2)
    slow.process(offsets, ACCEPT, count=3)
    assert_outcomes(net, 5, 0)


def test_records_count_again_after_a_reset_of_the_offsets(net):
    first, second = members(net)
    first.process(offsets := net.produce(5), ACCEPT, count=2)
    second.process(offsets, ACCEPT)
    assert_outcomes(net, 10, 0)


def test_another_group_takes_nothing_over(net):
    worker = net.worker()
    worker.fetch(offsets := net.produce(5))
    net.worker('two', group='audit').process(offsets, ACCEPT, count=2)
    worker.acknowledge(offsets, ACCEPT)
    assert_outcomes(net, 10, 0)


@pytest.mark.parametrize('other_type', [RELEASE, ACCEPT])
def test_a_lost_response_may_have_returned_records_that_are_not_finished(net, other_type):
    worker, other = members(net)
    worker.fetch()
    other.process(offsets := net.produce(5), other_type, count=2)
    worker.fetch(offsets if other_type == RELEASE else None, 3)
    del net.frames[-1]
    worker.acknowledge(offsets, ACCEPT)
    assert [in_clients(net), in_effects(net)] == [[5, 0]] * 2


def test_a_refused_late_acknowledgement_leaves_the_lock_of_the_other_member(net):
    slow, other = members(net)
    slow.fetch(offsets := net.produce(5))
    net.pause(16000)
    other.fetch(offsets, 2)
    slow.acknowledge(offsets, ACCEPT, error=INVALID_RECORD_STATE)
    assert net.row()['lag'] == 5
    other.acknowledge(offsets, ACCEPT)
    assert_outcomes(net, 5, 0)


def test_recent_redeliveries_are_known_in_a_long_capture(net):
    """The tracker keeps 2,048 ranges of a partition."""
    slow, other = members(net)
    for offset in range(2100):
        other.process([offset], ACCEPT, count=2)
    slow.acknowledge(range(2000, 2100), ACCEPT)
    assert in_clients(net) == [2100, 0]
