"""The plain and the stable text have the values that release 0.6 wrote, whatever the labels say.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from xml.etree.ElementTree import Element

import pytest

from kafkashark.commands.golden import conversion

ZEROS = '00000000-0000-0000-0000-000000000000'


def item(name, label, show):
    return Element('field', name=f'kafka.{name}', showname=label, show=show)


@pytest.mark.parametrize(
    ('name', 'label', 'show', 'expected'),
    [
        ('offset', 'CommittedOffset: No committed offset (-1)', '-1', '-1'),
        ('rebalance_timeout', 'RebalanceTimeoutMs: Unchanged (-1)', '-1', '-1ms'),
        ('rebalance_timeout', 'RebalanceTimeoutMs: 300000ms (5 min)', '300000', '300000ms'),
        ('max_bytes', 'MaxBytes: 1048576 bytes (1 MiB)', '1048576', '1048576 bytes'),
        ('min_bytes', 'MinBytes: 1 byte', '1', '1 byte'),
        ('offset_time', 'LogAppendTimeMs: CreateTime (-1)', '-1', '-1'),
        ('offset_time', 'LogAppendTimeMs: Jan  1, 1970 00:00:00.005000000 UTC (5)', '5', '*'),
        ('streams_assignment_info.next_rebalance_ms', 'nextRebalanceMs: At once (0)', '0', '*'),
        ('required_acks', 'Acks: All replicas (-1)', '-1', 'ALL (-1)'),
        ('required_acks', 'Acks: Illegal (7)', '7', 'Unknown (7)'),
        ('fetch_request.session_epoch', 'SessionEpoch: No session (-1)', '-1', 'FINAL_EPOCH (-1)'),
        ('error', 'ErrorCode: OF_A_LATER_KAFKA (999)', '999', 'OF_A_LATER_KAFKA (999)'),
        ('topic_id', f'TopicId: None ({ZEROS})', ZEROS, f'{ZEROS} (AAAAAAAAAAAAAAAAAAAAAA)'),
        ('rack', 'RackId: Unchanged (null)', '', 'null'),
        ('rack', 'RackId: east (null)', 'east (null)', 'east (null)'),
        ('rack', 'RackId: east (1)', 'east (1)', 'east (1)'),
        ('client_quota_record.value', 'Value: 100000000000000000000', '1e+20', '1e+20'),
        ('client_quota_record.value', 'Value: 0.30000000000000004', '0.3', '0.3'),
        ('envelope_request.client_host_address', 'ClientHostAddress: 127.0.0.1', '7f:00:00:01', '7f000001'),
    ],
)
def test_value(name, label, show, expected):
    assert conversion.convert(item(name, label, show)).value == expected


@pytest.mark.parametrize(('direction', 'expected'), [('request', 'LEAVE_GROUP (-1)'), ('response', '-1')])
def test_a_field_may_have_names_in_one_message_only(direction, expected):
    body = item(f'consumer_group_heartbeat_{direction}', 'Body', '')
    body.append(item('member_epoch', 'MemberEpoch: Has left (-1)', '-1'))
    assert conversion.convert(body).get('MemberEpoch') == expected
