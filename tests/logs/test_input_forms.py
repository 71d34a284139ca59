"""kafkashark-log with indexes of older brokers, edited text files, typed times and very many findings.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
import subprocess
from pathlib import Path

import pytest

import kafkarecords
import kafkatest

SEGMENT = '0' * 20
MIDNIGHT = 1797465600000  # 2026-12-17
HALF_PAST_NINE = MIDNIGHT + 570 * 60000
DAY = 86400000


@pytest.fixture
def write(tmp_path):
    def write_file(name, content):
        path = tmp_path / 'logs' / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)

    return write_file


@pytest.fixture
def capture(tmp_path):
    return tmp_path / 'out.pcapng'


@pytest.fixture
def convert(build_dir, tmp_path, capture):
    command = [build_dir / 'log' / 'kafkashark-log', '-o', capture, tmp_path / 'logs']
    return lambda *options: subprocess.run([*command, *options], capture_output=True, text=True, check=False)


def batch(offset, count=1, time=0):
    records = [kafkarecords.record(i, None, b'v') for i in range(count)]
    return kafkarecords.batch(records, base_offset=offset, base_timestamp=time, max_timestamp=time)


def test_index_entries_for_appends_of_several_batches(write, convert, capture):
    # Batch N has offsets 2N and 2N + 1. Each case has entries (offset, batch) and the numbers of the wrong ones.
    cases = {
        'one_batch': ([(3, 1), (9, 4)], []),
        'several_batches': ([(7, 1), (15, 4)], []),
        'inside_a_later_batch': ([(6, 1), (9, 4)], [0]),
        'beyond_the_next_entry': ([(9, 1), (11, 4)], [0]),
        'beyond_the_log': ([(3, 1), (99999, 4)], [1]),
        'before_the_position': ([(1, 1), (9, 4)], [0]),
        'end_of_a_packet': ([(2 * n + 1, n) for n in range(1, 1000)] + [(2003, 1000), (2005, 1001)], [999]),
    }
    log, size = b''.join(batch(2 * n, 2) for n in range(1003)), len(batch(0, 2))
    for topic, (entries, _) in cases.items():
        write(f'{topic}-0/{SEGMENT}.log', log[: size * (entries[-1][1] + 4)])
        write(f'{topic}-0/{SEGMENT}.index', b''.join(struct.pack('>ii', offset, n * size) for offset, n in entries))
    assert convert('--all').returncode == 0

    found = {}
    for (topic,), texts in kafkatest.fields(
        str(capture), ['kafka.log.topic', '_ws.expert.message'], '-Ykafka.log.entry'
    ):
        found.setdefault(topic, []).extend(text.split(':')[0] for text in texts)
    assert found == {topic: [f'Entry {n}' for n in wrong] for topic, (_, wrong) in cases.items()}


def test_edited_text_files(write, convert, capture):
    forms = {
        'clean': lambda text: text,
        'crlf': lambda text: text.replace('\n', '\r\n'),
        'bom': lambda text: '\ufeff' + text,
        'no_final_newline': str.rstrip,
        'blank_lines': lambda text: text.replace('\nversion', '\n\nversion') + '\n\n',
        'spaces': lambda text: text.replace('\n', '  \n').replace('=', ' = '),
    }
    names = ['checkpoint.partition', 'checkpoint.epoch', 'checkpoint.offset', 'property.name', 'property.value']
    files = {
        'replication-offset-checkpoint': ('0\n1\norders 2 140\n', [['2'], [], ['140'], [], []]),
        'leader-epoch-checkpoint': ('0\n2\n0 0\n3 77\n', [[], ['0', '3'], ['0', '77'], [], []]),
        'cleaner-offset-checkpoint': ('0\n0\n', [[], [], [], [], []]),
        'meta.properties': ('#12:00\nnode.id=4\nversion=1\n', [[], [], [], ['node.id', 'version'], ['4', '1']]),
    }
    for form, change in forms.items():
        for name, (text, _) in files.items():
            write(f'{form}/{name}', change(text).encode())
    assert convert('--all').stderr == ''

    rows = kafkatest.fields(str(capture), [f'kafka.log.{name}' for name in ['file', *names]])
    found = {Path(path).parts[-2:]: values for (path,), *values in rows}
    assert found == {(form, name): values for form in forms for name, (_, values) in files.items()}


def test_line_of_spaces_is_no_entry(write, convert, capture):
    write('replication-offset-checkpoint', b'0\n1\norders 2 140\n  \n')
    assert convert('--all').stderr == ''
    assert kafkatest.tshark('-r', str(capture), '-V').count(' Checkpoint:') == 1


def test_unreadable_text_file_is_reported(write, convert):
    write('meta.properties', 'version=1\n'.encode('utf-16'))
    assert 'meta.properties: skipped: not UTF-8' in convert('--all').stderr


@pytest.mark.parametrize(
    ('text', 'first', 'last'),
    [
        ('2026-12-17', MIDNIGHT, MIDNIGHT + DAY - 1),
        ('2026-12-17 UTC', MIDNIGHT, MIDNIGHT + DAY - 1),
        ('2026-12-17T09:30', HALF_PAST_NINE, HALF_PAST_NINE),
        ('2026-12-17 09:30 UTC', HALF_PAST_NINE, HALF_PAST_NINE),
        (' 2026-12-17T09:30:00utc ', HALF_PAST_NINE, HALF_PAST_NINE),
        ('2026-12-17T10:30+01:00', HALF_PAST_NINE, HALF_PAST_NINE),
        ('2026-12-17 04:30:00 -0500', HALF_PAST_NINE, HALF_PAST_NINE),
        ('2026-12-17 09:30:00,123', HALF_PAST_NINE + 123, HALF_PAST_NINE + 123),
        (str(HALF_PAST_NINE), HALF_PAST_NINE, HALF_PAST_NINE),
    ],
)
def test_times(write, convert, capture, text, first, last):
    batches = [batch(offset, time=time) for offset, time in enumerate([first - 1, first, last, last + 1])]
    write(f'orders-0/{SEGMENT}.log', b''.join(batches))
    assert convert('--from', text, '--until', text).returncode == 0
    assert [one in capture.read_bytes() for one in batches] == [False, True, True, False]


@pytest.mark.parametrize(
    'text', ['1797499800', '20261217', '1797499800000000', '01/02/2026', '2026-02-30', '2026-12-17 09:30 CET']
)
def test_ambiguous_and_invalid_times_are_rejected(convert, text):
    result = convert('--from', text)
    assert result.returncode == 2
    assert f'--from {text}: invalid time; use 2026-12-17' in result.stderr


def test_omitted_findings_are_counted(write, convert, capture):
    def open_transaction(producer):
        data = bytearray(batch(producer))
        struct.pack_into('>h', data, 21, 0x10)
        struct.pack_into('>q', data, 43, producer)
        struct.pack_into('>I', data, 17, kafkarecords.crc32c(bytes(data[21:])))
        return data

    write(f'orders-0/{SEGMENT}.log', b''.join(map(open_transaction, range(1007))))
    assert '1007 findings at one batch; only the first 1000 are written' in convert().stderr
    ((texts,),) = kafkatest.fields(str(capture), ['_ws.expert.message'], '-Ykafka.expert.too_many_items')
    assert 'producer 0 from offset 0' in texts[0]
    assert texts[1000:] == ['7 of 1007 findings are omitted']
