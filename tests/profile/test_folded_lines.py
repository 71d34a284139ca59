"""Apply as Filter on the folded lines of the compact tree. sharkd has the tree and the filters of the window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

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
ELEMENT = re.compile(r'\w+\[\d+\]: (?!\d+ )|RecordBatch v')  # with a summary that has more than counts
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


def filters(nodes):
    return [node.get('f') for node in nodes]


def is_value(node):
    return re.match(r'kafka\.\S+ == (\d+|"[^"]+")$', node.get('f', '')) and node['f'] != 'kafka.error == 0'


def begins_with(folded, label):
    """Is `label` the first field in a line? The name of a struct may precede it, and an element loses its index."""
    name, _, value = label.partition(': ')
    start = rf'([^:]+: )?\[?({re.escape(label)}|{re.escape(name.partition("[")[0])}: \[{re.escape(value)})'
    return re.match(start + r'($|[],]| \()', folded)


def shows_value(node):
    """Does the summary in a line have the value of its filter, or the text that the field's own line has for it?"""
    own = [child['l'].partition(': ')[2] for child in walk(node['n']) if child.get('f') == node['f']]
    texts = [node['f'].partition(' == ')[2], *own[-1].removesuffix(')').split(' (')]
    summary = node['l'].partition(': ')[2]
    for text in texts:
        start = text.strip('"')[:30]  # a summary shortens long values
        pattern = rf'(?<![\w-]){start}(?!\d)' if start.isdigit() else re.escape(start)
        if re.search(pattern, summary):
            return True
    return False


def test_every_line_filters_on_a_value_that_it_shows(window, tmp_path):
    """A line is folded if the full tree does not have it. Each value keeps a line of its own."""
    capture, folded_fields = merged.write(tmp_path / 'samples.pcapng', *SAMPLES), set()
    wrong = {}
    with window(capture) as compact, window(capture, is_compact=False) as full:
        for frame in frames(full, 'kafka'):
            labels = collections.defaultdict(set)
            for node in lines(full, frame):
                labels[field(node)].add(node['l'])
            shown, unfolded = lines(compact, frame), set().union(*labels.values())
            for lost in labels.keys() - set(map(field, shown)):
                assert not FIELD.match(lost[0]) or all(map(NO_VALUE.search, labels[lost])), (frame, labels[lost])
            for node in shown:
                if node['l'] not in unfolded:
                    assert FIELD.match(node.get('f', '')), (frame, node['l'])
                    below = {child['l'] for child in walk(node.get('n', [])) if child.get('f') == node['f']}
                    own = below or labels[field(node)]  # a number above its bits, or a time above its parts
                    assert any(begins_with(node['l'], label) for label in own), (frame, node['l'])
                    folded_fields.add(node['f'].split()[0])
                elif FIELD.match(node.get('f', '')):
                    is_unchanged = node['l'] in labels[field(node)]
                    if not is_unchanged and not shows_value(node):
                        wrong[node['f'].split()[0]] = frame, node['l'], node['f']
                elif ELEMENT.match(node['l']) and any(map(is_value, node.get('n', []))):
                    wrong[node['l'].partition('[')[0]] = frame, node['l']
    assert not wrong, list(wrong.values())
    assert {'kafka.topic_name', 'kafka.client_id', 'kafka.record_batch.producer_id', 'kafka.time'} <= folded_fields


def test_filter_on_a_topic_beside_its_id_finds_all_frames_of_the_topic(window):
    with window(PCAPS / 'java44-txn.pcap') as sharkd:
        topic = line(sharkd, 42, '[Topic: txn-t], TopicId: ')
        assert topic['f'] == 'kafka.topic_name == "txn-t"'
        assert not topic.get('g')  # the window would put the whole line in brackets
        assert [node['f'].split()[0] for node in topic['n']] == ['kafka.topic_id', 'kafka.topic_name']
        assert len(frames(sharkd, topic['f'])) == 34


def test_filter_on_a_list_has_its_first_element_and_not_its_length(window, tmp_path):
    net = Traffic()
    net.connect().metadata(in_sync=(7, 8))
    net.write(tmp_path / 'metadata.pcap')
    with window(tmp_path / 'metadata.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.metadata_response')
        nodes = line(sharkd, frame, 'IsrNodes: [7, 8]')
        assert [node['f'].split()[1:] for node in walk([nodes])] == [['==', '7'], ['==', '7'], ['==', '8']]
        assert [node['l'] for node in nodes['n']] == ['IsrNodes: 7', 'IsrNodes: 8']


def test_line_of_a_partition_begins_with_its_number_and_leader(window, tmp_path):
    net = Traffic()
    net.connect().metadata(in_sync=(7, 8))
    net.write(tmp_path / 'metadata.pcap')
    with window(tmp_path / 'metadata.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.metadata_response')
        partition = line(sharkd, frame, 'MetadataResponsePartition[0]: PartitionIndex: 0, LeaderId: ')
        assert partition['f'] == 'kafka.partition_id == 0'
        assert partition['l'].endswith(', ErrorCode: NONE (0)')
        assert partition['n'][0]['l'] == 'ErrorCode: NONE (0)'  # the expanded line has the order of the wire


@pytest.mark.parametrize(
    ('start', 'expected'),
    [
        ('FetchableTopicResponse[0]: txn-t', 'kafka.topic_name == "txn-t"'),
        ('PartitionData[0]: partition 0', 'kafka.partition_id == 0'),
        ('RecordBatch v2: offset', 'kafka.record_batch.base_offset == 0'),
        ('Record[1]: offset 1,', 'kafka.record.offset == 1'),
    ],
)
def test_filter_on_a_line_with_a_summary_has_what_the_line_is_about(window, start, expected):
    with window(PCAPS / 'java44-txn.pcap') as sharkd:
        node = line(sharkd, 105, start)
        assert node['f'] == expected
        assert node['h'][1] > 8  # the line still selects all bytes of its struct
        assert 105 in frames(sharkd, expected)


def test_filter_on_a_produced_batch_has_the_assigned_offset(window):
    with window(PCAPS / 'java44-txn.pcap') as sharkd:
        assert line(sharkd, 42, 'RecordBatch v2: [offset 5]')['f'] == 'kafka.record.offset == 5'
        assert 42 in frames(sharkd, 'kafka.record.offset == 5')


def test_filters_on_unanswered_records_have_no_offset(window, tmp_path):
    net = Traffic()
    client = net.connect()
    records = [kafkarecords.record(0, b'k', b'first'), kafkarecords.record(1, None, b'second')]
    client.stream(True, client.produce_bytes(kafkarecords.batch(records)))
    net.write(tmp_path / 'unanswered.pcap')
    with window(tmp_path / 'unanswered.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.produce_request')
        assert line(sharkd, frame, 'RecordBatch v2: 2 records')['f'] == 'kafka.record_batch.records_count == 2'
        assert line(sharkd, frame, 'Record[0]: k = first')['f'] == 'kafka.record.key.text == "k"'
        assert line(sharkd, frame, 'Record[1]: second')['f'] == 'kafka.record.value.text == "second"'


def test_header_of_a_batch_says_once_that_it_has_no_producer(window, tmp_path):
    net = Traffic()
    net.connect().produce(kafkarecords.batch([kafkarecords.record(0, b'k', b'value')]))
    net.write(tmp_path / 'plain.pcap')
    with window(tmp_path / 'plain.pcap') as sharkd:
        [frame] = frames(sharkd, 'kafka.produce_request')
        header = line(sharkd, frame, 'Header: ')
        assert header['l'] == 'Header: producerId: Not idempotent (-1), …'
        assert {'producerId', 'producerEpoch', 'baseSequence'} <= {node['l'].partition(':')[0] for node in header['n']}


def test_export_objects_lists_the_keys(window, tmp_path):
    net = Traffic()
    keys = b'k\n1', b'\0\xff', None, b'x' * 50
    net.connect().produce(kafkarecords.batch([kafkarecords.record(i, key, b'v') for i, key in enumerate(keys)]))
    net.write(tmp_path / 'keys.pcap')
    with window(tmp_path / 'keys.pcap') as sharkd:
        [tap] = sharkd.ask('tap', tap0='eo:kafka')['taps']
    assert [entry['hostname'].removeprefix('10.0.0.2') for entry in tap['objects']] == [
        ', key k\\n1',
        ', key 0x00ff',
        '',
        f', key {"x" * 40}…',
    ]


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
