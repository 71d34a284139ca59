"""`story` and `report` count the errors that `list` does not mark as routine.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
from collections import Counter
from pathlib import Path
from typing import Any

import pyarrow.parquet
import pytest

import commands
from kafkatraffic import Traffic

OFFSET_OUT_OF_RANGE = 1
REBALANCE_IN_PROGRESS = 27
TOPIC_AUTHORIZATION_FAILED = 29
GROUP_AUTHORIZATION_FAILED = 30
UNSUPPORTED_VERSION = 35
OPERATION_NOT_ATTEMPTED = 55
MEMBER_ID_REQUIRED = 79
FAILURES = {'member': 0, 'newer': 0, 'follower': 0, 'reader': 1, 'denied': 2}  # by client ID


@pytest.fixture(scope='module')
def capture(tmp_path_factory: pytest.TempPathFactory) -> Path:
    net = Traffic()
    member = net.connect('member').heartbeat(error=REBALANCE_IN_PROGRESS)
    member.ask('JoinGroup', 5, GroupId='billing').answer(ErrorCode=MEMBER_ID_REQUIRED)

    # These two codes are routine only in such a message.
    newer = net.connect('newer').ask('ApiVersions', 3)
    newer.outstanding = [('ApiVersions', 0, newer.correlation_id)]
    newer.answer(ErrorCode=UNSUPPORTED_VERSION)
    net.connect('follower').fetch(5, request={'ReplicaId': 2}, ErrorCode=OFFSET_OUT_OF_RANGE)

    net.connect('reader').fetch(5, request={'ReplicaId': -1}, ErrorCode=OFFSET_OUT_OF_RANGE)
    denied = net.connect('denied').heartbeat(error=GROUP_AUTHORIZATION_FAILED)
    results = [
        {'Name': 'audit', 'ResultsByPartition': [{'PartitionErrorCode': TOPIC_AUTHORIZATION_FAILED}]},
        {'Name': 'orders', 'ResultsByPartition': [{'PartitionErrorCode': OPERATION_NOT_ATTEMPTED}]},
    ]
    denied.ask('AddPartitionsToTxn', 2).answer(ResultsByTopicV3AndBelow=results)

    path = tmp_path_factory.mktemp('routine') / 'errors.pcap'
    net.write(path)
    return path


def json_lines(*arguments: object) -> list[dict[str, Any]]:
    output = commands.run(commands.KAFKASHARK, *arguments, '--json').stdout
    return [json.loads(line) for line in output.splitlines()]


def report(source: Path, folder: Path) -> str:
    commands.run(commands.KAFKASHARK, 'report', '-qj1', '-o', folder / 'report.html', source)
    return (folder / 'report.html').read_text('utf-8')


def total_errors(page: str) -> int:
    return int(re.findall(r'id="total-errors">(\d+)<', page)[0])


def test_the_list_of_clients_counts_the_errors_that_list_does_not_call_routine(capture: Path) -> None:
    listed = json_lines('list', capture, '--errors')
    assert len(listed) == 7
    assert Counter(line['client_id'] for line in listed if not line['routine']) == +Counter(FAILURES)
    assert {client['client_id']: client['errors'] for client in json_lines('story', capture)} == FAILURES


def test_a_story_keeps_the_rows_of_routine_errors_and_marks_them(capture: Path) -> None:
    is_routine = {}
    for story in json_lines('story', capture, *FAILURES):
        for row in story['rows']:
            if row['is_failure']:
                is_routine[story['client_id'], row['api']] = row['is_routine']
    assert is_routine == {
        ('member', 'Heartbeat'): True,
        ('newer', 'ApiVersions'): True,
        ('follower', 'Fetch'): True,
        ('reader', 'Fetch'): False,
        ('denied', 'Heartbeat'): False,
        ('denied', 'AddPartitionsToTxn'): False,
    }


def test_the_text_of_a_story_marks_only_routine_errors(capture: Path) -> None:
    text = commands.run(commands.KAFKASHARK, 'story', capture, 'follower', 'reader').stdout
    assert (text.count('OFFSET_OUT_OF_RANGE'), text.count('OFFSET_OUT_OF_RANGE [routine]')) == (2, 1)


def test_a_report_counts_the_same_errors(capture: Path, tmp_path: Path) -> None:
    assert total_errors(report(capture, tmp_path)) == sum(FAILURES.values())


def test_the_rows_of_an_earlier_format_are_judged_by_their_codes(capture: Path, tmp_path: Path) -> None:
    dataset = tmp_path / 'dataset'
    commands.run(commands.KAFKASHARK, 'scan', '-qj1', '-o', dataset, capture)
    (path,) = dataset.glob('*.parquet')
    metadata = pyarrow.parquet.read_metadata(path).metadata
    del metadata[b'ARROW:schema']
    table = pyarrow.parquet.read_table(path).drop_columns('routine')
    pyarrow.parquet.write_table(table.replace_schema_metadata(metadata), path)
    assert total_errors(report(dataset, tmp_path)) == sum(FAILURES.values()) + len(['newer', 'follower'])
