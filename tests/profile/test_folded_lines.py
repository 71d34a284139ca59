"""Apply as Filter on the folded lines of the compact tree. sharkd has the tree and the filters of the window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import re
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
import merged
from kafkatraffic import Traffic

PCAPS = Path(kafkatest.ROOT) / 'pcaps'
SAMPLES = sorted(path.stem for path in PCAPS.glob('*.pcap') if path.stem != 'demo')

FIELD = re.compile(r'kafka\.\S+ == ')
NO_VALUE = re.compile(r'(^(size|count|marker|tag|tagged_fields)|[lL]ength|Size): | elements?$')


@pytest.fixture
def window(require_tool):
    require_tool('sharkd')

    @contextlib.contextmanager
    def show(capture, is_compact=True):
        with kafkatest.Sharkd() as sharkd:
            sharkd.ask('setconf', name='kafka.compact_tree', value=str(is_compact).upper())
            sharkd.ask('load', file=str(capture))
            yield sharkd

    return show


def frames(sharkd, display_filter):
    return [row['num'] for row in sharkd.ask('frames', filter=display_filter, column0='0')]


def walk(nodes):
    for node in nodes:
        yield node
        yield from walk(node.get('n', []))


def lines(sharkd, frame):
    tree = sharkd.ask('frame', frame=frame, proto=True)['tree']
    return list(walk(layer for layer in tree if layer.get('f') == 'kafka'))


def line(sharkd, frame, start):
    return next(node for node in lines(sharkd, frame) if node['l'].startswith(start))


def field(node):
    """The filter and the bytes of a line."""
    return node.get('f', ''), str(node.get('h'))


def begins_with(folded, label):
    """Is `label` the first field in a line? The name of a struct may precede it, and an element loses its index."""
    name, _, value = label.partition(': ')
    start = rf'([^:]+: )?\[?({re.escape(label)}|{re.escape(name.partition("[")[0])}: \[{re.escape(value)})'
    return re.match(start + r'($|[],]| \()', folded)


def test_every_folded_line_filters_on_the_field_that_it_begins_with(window, tmp_path):
    """A line is folded if the full tree does not have it. No value loses its line."""
    capture, folded_fields = merged.write(tmp_path / 'samples.pcapng', *SAMPLES), set()
    with window(capture) as compact, window(capture, is_compact=False) as full:
        for frame in frames(full, 'kafka'):
            labels = collections.defaultdict(set)
            for node in lines(full, frame):
                labels[field(node)].add(node['l'])
            shown = lines(compact, frame)
            for lost in labels.keys() - set(map(field, shown)):
                assert not FIELD.match(lost[0]) or all(map(NO_VALUE.search, labels[lost])), (frame, labels[lost])
            for node in shown:
                if node['l'] not in labels[field(node)]:
                    assert FIELD.match(node.get('f', '')), (frame, node['l'])
                    assert any(begins_with(node['l'], label) for label in labels[field(node)]), (frame, node['l'])
                    folded_fields.add(node['f'].split()[0])
    assert {'kafka.topic_name', 'kafka.client_id', 'kafka.record_batch.producer_id', 'kafka.time'} <= folded_fields


def test_filter_on_a_topic_beside_its_id_finds_all_frames_of_the_topic(window):
    with window(PCAPS / 'java44-txn.pcap') as sharkd:
        topic = line(sharkd, 42, '[Topic: txn-t], TopicId: ')
        assert topic['f'] == 'kafka.topic_name == "txn-t"'
        assert not topic.get('g')  # the window would put the whole line in brackets
        assert [node['f'].split()[0] for node in topic['n']] == ['kafka.topic_id']
        assert len(frames(sharkd, topic['f'])) == 34


def test_filter_on_a_list_has_its_first_element_and_not_its_length(window, tmp_path):
    net = Traffic()
    net.connect().metadata(in_sync=(7, 8))
    net.write(tmp_path / 'metadata.pcap')
    with window(tmp_path / 'metadata.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.metadata_response')
        nodes = line(sharkd, frame, 'IsrNodes: [7, 8]')
        assert [node['f'].split()[1:] for node in walk([nodes])] == [['==', '7'], ['==', '8']]


def test_batch_header_that_a_bad_crc_splits_keeps_its_fields(window, tmp_path):
    net = Traffic()
    intact = kafkarecords.batch([kafkarecords.record(0, b'k', b'value')])
    net.connect().produce(intact.replace(b'value', b'valuf'))
    net.write(tmp_path / 'crc.pcap')
    with window(tmp_path / 'crc.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.produce_request')
        assert line(sharkd, frame, 'baseOffset: 0, ')['f'] == 'kafka.record_batch.base_offset == 0'
        assert line(sharkd, frame, 'crc: ')['s'] == 'Warning'
        assert line(sharkd, frame, 'Header: ')['f'].startswith('kafka.record_batch.producer_id == ')
