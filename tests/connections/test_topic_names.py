"""kafka.topic_names gives names to the topic IDs of a capture that has no Metadata response.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import struct
import uuid

import pytest

import kafkatest

IDS = [b'\xfb\xff\xfe' + bytes([i]) * 13 for i in range(6)]  # base64 alphabets differ in the first four digits
TEXTS = [base64.urlsafe_b64encode(one).decode().rstrip('=') for one in IDS]
NAMES = ['orders', 'Topic', '__consumer_offsets', 'shop.payments-v2', 'order-events-changelog', 'x' * 249]


def describe(name, topic_id):
    """As TopicCommand.java prints a topic."""
    return (
        f'Topic: {name}\t{topic_id}PartitionCount: 1\tReplicationFactor: 1\tConfigs: segment.bytes=1073741824\n'
        f'\tTopic: {name}\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: \n'
    )


DESCRIBED = ''.join(describe(name, f'TopicId: {text}\t') for name, text in zip(NAMES, TEXTS, strict=True))
FILES = {
    'describe': DESCRIBED.encode(),
    'powershell': ('Defaulted container "kafka"\n' + DESCRIBED).expandtabs().replace('\n', '\r\n').encode('utf-16'),
    'concatenated': b''.join(f'{text} {name}\n'.encode('utf-16') for name, text in zip(NAMES, TEXTS, strict=True)),
    'more columns': ''.join(
        f'{text},{name},12,team: a\n{name}\t{text}\tprod\n' for name, text in zip(NAMES, TEXTS, strict=True)
    ).encode(),
    'pairs': f"""{TEXTS[0]} {NAMES[0]}
        id,name
        "{uuid.UUID(bytes=IDS[1])}","{NAMES[1]}"
        # {TEXTS[2]} old

        {base64.b64encode(IDS[2]).decode()}\t{NAMES[2]}  # from librdkafka
        {NAMES[3]};{TEXTS[3]}
        {NAMES[4]} {TEXTS[4]}
        {TEXTS[5]}={NAMES[5]}""".encode('utf-8-sig'),
}


def dissect(folder, content, *options, before=()):
    """Dissects a Produce v13 request for each ID; returns the output and the lines of stderr about the file."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for request in before:
        connection.request(request)
    for number, topic_id in enumerate(IDS, 1):
        head = struct.pack('>hhihbbhi', 0, 13, number, -1, 0, 0, 0, 1000)
        connection.request(head + b'\2' + topic_id + b'\2' + bytes(4) + b'\1\0\0\0')
    capture.write(folder / 'middle.pcap')
    path = folder / 'topics.txt'
    if content is not None:
        path.write_bytes(content)
    options = options or ('-Ykafka.api_key == 0', '-Tfields', '-ekafka.topic_name')
    output, errors = kafkatest.tshark(
        '-r', str(folder / 'middle.pcap'), f'-okafka.topic_names:{path}', *options, stderr=True
    )
    return output.splitlines(), [
        line.partition('topics.txt: ')[2] for line in errors.splitlines() if 'topics.txt' in line
    ]


@pytest.mark.parametrize('form', FILES)
def test_names(tmp_path, form):
    assert dissect(tmp_path, FILES[form]) == (NAMES, [])


@pytest.mark.parametrize(('encoding', 'is_read'), [('cp1252', True), ('utf-16-le', False), ('utf-32', False)])
def test_another_encoding_is_named_as_the_cause(tmp_path, encoding, is_read):
    names, (message,) = dissect(tmp_path, f'# Zürich\n{DESCRIBED}'.encode(encoding))
    assert 'in UTF-8 or UTF-16' in message
    assert (names == NAMES) == is_read


def test_statistics_use_the_names(tmp_path):
    rows, _ = dissect(tmp_path, FILES['describe'], '-qzkafka,exchanges')
    assert [name in row.split('\t') for name, row in zip(NAMES, rows[1:], strict=True)] == [True] * len(NAMES)


def test_capture_takes_precedence(tmp_path):
    metadata_v12 = struct.pack('>hhihb', 3, 12, 0, -1, 0) + b'\2' + IDS[0] + b'\5real' + bytes(4)
    assert dissect(tmp_path, FILES['describe'], before=[metadata_v12]) == (['real', *NAMES[1:]], [])


def test_no_name_is_guessed_among_several_columns(tmp_path):
    lines = f'1,{TEXTS[0]},a\nid={TEXTS[1]} name=b\n{TEXTS[2]},{TEXTS[3]}\tc,d\n{TEXTS[4]},,prod'
    names, (error,) = dissect(tmp_path, lines.encode())
    assert not any(names) and 'in the first two columns. In all, 4 lines' in error


def test_a_heading_keeps_another_column_from_being_taken_for_the_names(tmp_path):
    names, (error,) = dissect(tmp_path, f'ID,Cluster,Name\n{TEXTS[0]},prod,orders'.encode())
    assert not any(names) and 'in the first two columns' in error


def test_invalid_lines_cost_no_others(tmp_path):
    lines = f'{TEXTS[0]} a\r\n{TEXTS[1][:-1]} b\r\n{TEXTS[0]} c\nd e {TEXTS[2]}\n{TEXTS[3]} f\x1b\n{TEXTS[4]} g'
    assert dissect(tmp_path, lines.encode()) == (
        ['a', '', '', '', 'g', ''],
        ['Line 2: invalid topic ID. In all, 4 lines were skipped.'],
    )


@pytest.mark.parametrize(
    ('content', 'cause'), [(describe('old', '').encode(), 'No topic ID found'), (None, 'No such file')]
)
def test_unusable_file(tmp_path, content, cause):
    names, (error,) = dissect(tmp_path, content)
    assert names == [''] * len(IDS)
    assert error.startswith(cause)
