"""The plain and the stable text have the values that release 0.6 wrote, whatever the tree shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkashark.commands.golden import conversion
from kafkashark.commands.golden.items import Item

ZEROS = '00000000-0000-0000-0000-000000000000'
LAST_TIME = 'Aug 17, 292278994 07:12:55.807000000 UTC (9223372036854775807)'  # as Java prints it
OPERATIONS = 'metadata_response.cluster_authorized_operations', 'ClusterAuthorizedOperations'


def field_of(item):
    conversion.convert(item)
    return item.field


@pytest.mark.parametrize(
    ('name', 'title', 'kind', 'value', 'text', 'expected'),
    [
        ('offset', 'CommittedOffset', 'long', '-1', '', '-1'),
        ('rebalance_timeout', 'RebalanceTimeoutMs', 'integer', '-1', '', '-1ms'),
        ('max_bytes', 'MaxBytes', 'integer', '1048576', '', '1048576 bytes'),
        ('min_bytes', 'MinBytes', 'integer', '1', '', '1 byte'),
        ('offset_time', 'LogAppendTimeMs', 'long', '-1', '', '-1'),
        ('offset_time', 'LogAppendTimeMs', 'long', '5', '', '*'),
        ('offset_time', 'LogAppendTimeMs', 'long', str(2**63 - 1), '', LAST_TIME),
        ('streams_assignment_info.next_rebalance_ms', 'nextRebalanceMs', 'long', '0', '', '*'),
        ('describe_delegation_token_response.token.issue_timestamp', 'IssueTimestamp', 'long', '5', '', '*'),
        ('audit_request.issue_timestamp', 'IssueTimestamp', 'long', '5', '', '5'),  # Apache Kafka lacks that API.
        ('audit_request.wait_ms', 'WaitMs', 'integer', '5', '', '5ms'),
        ('required_acks', 'Acks', 'integer', '-1', 'All replicas', 'ALL (-1)'),
        ('required_acks', 'Acks', 'integer', '7', 'Illegal', 'Unknown (7)'),
        ('fetch_request.session_epoch', 'SessionEpoch', 'integer', '-1', '', 'FINAL_EPOCH (-1)'),
        ('error', 'ErrorCode', 'integer', '999', 'OF_A_LATER_KAFKA', 'OF_A_LATER_KAFKA (999)'),
        ('error', 'ErrorCode', 'integer', '999', '', 'Unknown (999)'),
        (*OPERATIONS, 'integer', '24', '', '0x00000018 (READ, WRITE)'),
        (*OPERATIONS, 'integer', str(-(2**31)), '', '0x80000000 (OMITTED)'),
        ('topic_id', 'TopicId', 'uuid', ZEROS, '', f'{ZEROS} (AAAAAAAAAAAAAAAAAAAAAA)'),
        ('rack', 'RackId', 'null', '', '', 'null'),
        ('rack', 'RackId', 'string', 'east (1)', '', 'east (1)'),
        ('envelope_request.client_host_address', 'ClientHostAddress', 'bytes', '7f000001', '', '7f000001'),
    ],
)
def test_value(name, title, kind, value, text, expected):
    assert field_of(Item(f'kafka.{name}', title, kind, value, text)).value == expected


@pytest.mark.parametrize(('direction', 'expected'), [('request', 'LEAVE_GROUP (-1)'), ('response', '-1')])
def test_a_field_may_have_names_in_one_message_only(direction, expected):
    epoch = Item('kafka.member_epoch', 'MemberEpoch', 'integer', '-1')
    body = Item(f'kafka.consumer_group_heartbeat_{direction}', 'Body', 'struct', children=[epoch])
    assert field_of(body).get('MemberEpoch') == expected
