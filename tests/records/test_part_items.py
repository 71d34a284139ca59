"""The lines of a record's key and value in the packet details.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic


@pytest.mark.parametrize('name', ['values/registry.pcap', 'java44-txn.pcap'])
def test_decoded_value_shows_its_length_once(name: str) -> None:
    path = str(Path(kafkatest.ROOT, 'pcaps', name))
    tree = kafkatest.tshark('-2', '-r', path, '-Ykafka.record', '-Okafka')
    assert re.search(r'^( +)value length: \d+\n\1value: .*\n\1    \w', tree, re.M)
    assert not re.search(r'^( +)(key|value): .*\n\1    length: ', tree, re.M)
    assert kafkatest.tshark('-2', '-r', path, '-Ykafka.record && kafka.content.length > 0')


def visible(nodes: list[Any]) -> Iterator[Any]:
    for node in nodes:
        if not node.get('v'):
            yield node
            yield from visible(node.get('n', []))


@pytest.fixture
def window(tmp_path, require_tool):
    """window(records, preference, value) opens a Produce request, and yields sharkd, the frame and its lines."""
    require_tool('sharkd')

    @contextlib.contextmanager
    def show(records, preference, value):
        traffic, path = Traffic(), str(tmp_path / 'produce.pcap')
        client = traffic.connect()
        frame = client.stream(True, client.produce_bytes(kafkarecords.batch(records)))
        client.answer()
        traffic.write(path)
        with kafkatest.Sharkd() as sharkd:
            sharkd.ask('setconf', name=preference, value=value)
            sharkd.ask('load', file=path)
            yield sharkd, frame, visible(sharkd.ask('frame', frame=frame, proto=True)['tree'])

    return show


def test_apply_as_filter_on_a_text_is_readable(window: Any) -> None:
    records = [
        kafkarecords.record(0, b'acct-2', b'{"a":1}', [(b'h', 'é "x"\n'.encode())]),
        kafkarecords.record(1, b'\0\1', None),
    ]
    with window(records, 'kafka.json', 'TRUE') as (sharkd, frame, nodes):
        parts = [node for node in nodes if re.match('(key|value): (?!null|h$)', node['l'])]
        key, value, header, binary = parts
        assert (key['l'], key['f']) == ('key: "acct-2"', 'kafka.record.key.text == "acct-2"')
        assert value['f'] == r'kafka.record.value.text == "{\"a\":1}"'
        assert 'json' in [node['f'] for node in value['n']]
        assert header['f'].startswith('kafka.record.header.value.text == "')
        assert binary['f'] == 'kafka.record.key == 00:01'
        for condition in [
            *(node['f'] for node in parts),
            'kafka.record.key == "acct-2"',
            'kafka.record.key == 61:63:63:74:2d:32',
        ]:
            assert [row['num'] for row in sharkd.ask('frames', filter=condition)] == [frame]


def test_apply_as_filter_on_a_number_has_the_number(window: Any) -> None:
    with window([kafkarecords.record(0, (4711).to_bytes(4, 'big'), None)], 'kafka.key_format', 'int32') as (*_, nodes):
        assert [(node['l'], node['f']) for node in nodes if node['l'].startswith('key: ')] == [
            ('key: 4711', 'kafka.record.key.number == 4711'),
            ('key: 00001267', 'kafka.record.key == 00:00:12:67'),
        ]
