"""The details pane begins with the wrapped sentences of a message's errors. sharkd has the tree of the window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

import kafkatest
from kafkashark.commands.explain import errors
from kafkatraffic import Traffic

WIDTH = 80  # characters that fit into half of a window of 1366 pixels
UNKNOWN_CODE = 999


@pytest.fixture(params=['TRUE', 'FALSE'], ids=['compact', 'full'])
def sharkd(request: pytest.FixtureRequest, require_tool: Callable[[str], None]) -> Iterator[kafkatest.Sharkd]:
    require_tool('sharkd')
    with kafkatest.Sharkd() as process:
        process.ask('setconf', name='kafka.compact_tree', value=request.param)
        yield process


def refused_partitions(codes: list[int]) -> Traffic:
    net = Traffic()
    client = net.connect()
    client.ask('Produce', 7, Acks=-1)
    partitions = [{'Index': index, 'ErrorCode': code} for index, code in enumerate(codes)]
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': partitions}])
    return net


def leading_lines(sharkd: kafkatest.Sharkd, error: errors.Error) -> list[dict[str, Any]]:
    """Return the lines that stand for error codes, at the top of the first message with this error."""
    frame = sharkd.ask('frames', filter=error.display_filter)[0]['num']
    tree = sharkd.ask('frame', frame=frame, proto=True)['tree']
    message = next(layer for layer in tree if layer.get('f') == 'kafka')
    return list(itertools.takewhile(lambda line: error.group.filter_name in line.get('f', ''), message['n']))


def test_each_distinct_error_has_its_whole_sentence_once(sharkd: kafkatest.Sharkd, tmp_path: Path) -> None:
    known = [error for error in errors.all_errors() if error.code and error.group == errors.KAFKA]
    codes = [0, UNKNOWN_CODE] + [error.code for error in known] * 2
    capture = str(tmp_path / 'errors.pcap')
    refused_partitions(codes).write(capture)
    sharkd.ask('load', file=capture)

    lines = leading_lines(sharkd, known[0])
    assert max(len(line['l']) for line in lines) <= WIDTH
    for error in known:
        labels = [line['l'].strip() for line in lines if line['f'] == error.display_filter]
        assert ' '.join(labels) == f'{error.name}: {error.meaning} {error.classification}'
    assert sharkd.ask('frames', filter=f'count(kafka.error) == {len(codes)}')


def test_kafka_0_7_has_its_own_sentences(sharkd: kafkatest.Sharkd) -> None:
    error = errors.require('WRONG_PARTITION')
    sharkd.ask('load', file=str(Path(kafkatest.ROOT, 'pcaps/kafka07-made.pcap')))
    labels = [line['l'] for line in leading_lines(sharkd, error)]
    assert f'{error.name}: {error.meaning}' in labels


def test_tshark_has_no_such_lines(tmp_path: Path) -> None:
    assert refused_partitions([6]).run(tmp_path, '-Tpdml').count('name="kafka.error"') == 1
