"""What tshark prints is the same with and without the shortcuts of plugin/wireshark/output.h.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import datetime
import itertools
import os
import re
import select
import subprocess

import pytest

import kafkarecords
import kafkatest
import merged
from kafkatraffic import Traffic, batch

UNKNOWN_OPTION = '-Xunused:1'
NO_HIDDEN_ITEMS, ONLY_FIELDS = 'The tree has no hidden items', 'The tree has only the referenced fields'
FIELDS = '-Tfields', '-eframe.number', '-ekafka.api_key', '-ekafka.topic_name', '-ekafka.record.offset'
DEMO = str(merged.FOLDER / 'demo.pcap')
SAMPLE = 'java44-txn', 'java44-values', 'kafka07-made', 'old-1.1.1-mixed-formats', 'cases/37-wrong-clients'


@pytest.fixture(scope='module')
def shortcut_of_fields():
    return ONLY_FIELDS if kafkatest.builds_whole_tree_for_fields() else None


@pytest.fixture(scope='module')
def some_captures(tmp_path_factory):
    return merged.write(tmp_path_factory.mktemp('some') / 'some.pcapng', *SAMPLE)


def shortcut_in(log):
    return next((name for name in (NO_HIDDEN_ITEMS, ONLY_FIELDS) if name in log), None)


def compare(path, options, shortcut, tmp_path):
    """Reads both outputs line by line, because they have hundreds of megabytes."""
    with (tmp_path / 'short').open('w') as short_log, (tmp_path / 'whole').open('w') as whole_log:
        short, whole = (
            subprocess.Popen(
                [kafkatest.TSHARK, '-r', path, '--log-level=info', *options, *more],
                stdout=subprocess.PIPE,
                stderr=log,
                env=kafkatest.ENVIRONMENT,
            )
            for more, log in (((), short_log), ((UNKNOWN_OPTION,), whole_log))
        )
    with short, whole:
        pairs = enumerate(itertools.zip_longest(short.stdout, whole.stdout), 1)
        lines = 0
        for lines, (short_line, whole_line) in pairs:
            if short_line != whole_line:
                pytest.fail(f'line {lines} is {short_line} instead of {whole_line}')
    assert (short.returncode, whole.returncode) == (0, 0)
    assert lines > 10
    assert [shortcut_in((tmp_path / name).read_text()) for name in ('short', 'whole')] == [shortcut, None]


def test_the_trees_of_all_captures_are_the_same(all_captures, tmp_path):
    compare(all_captures, ['-Okafka,kafka_expert'], NO_HIDDEN_ITEMS, tmp_path)


@pytest.mark.parametrize(
    'options',
    [
        '-V',
        '-V -2',
        '-V -x -tad',
        '-V -okafka.compact_tree:TRUE',
        '-V -okafka.wire_tree:TRUE',
        '-V -okafka.json:TRUE',
        '-V -Ykafka.len>100||kafka.finding',
    ],
)
def test_other_trees_are_the_same(some_captures, tmp_path, options):
    compare(some_captures, options.split(), NO_HIDDEN_ITEMS, tmp_path)


@pytest.mark.parametrize(
    'options',
    [
        FIELDS,
        # A single pass infers topic names for a whole tree, but not for the columns alone.
        ('-Tfields', '-e_ws.col.Info', '-e_ws.col.Protocol', '-etcp.stream', '-eip.src', '-okafka.infer_topic_names:0'),
        ('-T', 'fields', '-E', 'header=y', '-e', 'kafka.len', '-E', 'separator=,', '-e', 'ip.src', '-Y', 'tcp.len'),
        ('-Tek', '-ekafka.finding', '-ekafka.error', '-Ykafka.api_key != 1'),
    ],
    ids=' '.join,
)
def test_the_fields_of_all_captures_are_the_same(all_captures, tmp_path, shortcut_of_fields, options):
    compare(all_captures, options, shortcut_of_fields, tmp_path)


@pytest.mark.parametrize(
    'options',
    [
        '-V -P',
        '-V -Tpdml',
        '-V -zkafka,wire',
        '-V -oprotocols.display_hidden_proto_items:TRUE',
        '-Tjson',
        '-Tfields -ekafka',
        '-Tfields -etext',
        '-Tfields -e_ws.expert.message',
        '-Tfields -ekafka.expert_message',
        '-Tfields -ekafka.len -Y_ws.expert',
        '-Tfields -ekafka.length -okafka.wire_tree:TRUE',
        '-Tfields -ekafka.len -E header=y -2',
        '-V -E header=y -Tjson',
        '-V kafka',
        '-Tfields -ekafka.len -Ylen(tcp)>32',
        '-Tfields -ejson.key',
        '-Tfields -eframe.protocols',
        '-Tfields -ekafka.len -2',
    ],
)
def test_other_outputs_get_the_whole_tree(options):
    assert not shortcut_in(kafkatest.tshark('-r', DEMO, '-c9', '--log-level=info', *options.split(), stderr=True)[1])


def test_the_column_of_expert_infos_is_the_same(some_captures, tmp_path):
    compare(some_captures, ['-ogui.column.format:expert,%a', '-Tfields', '-e_ws.col.expert'], None, tmp_path)


@pytest.mark.parametrize('script', ['register_postdissector(Proto("mine", "Mine"))', 'tap = Listener.new("frame")'])
@pytest.mark.parametrize('options', [('-V',), FIELDS], ids=['-V', 'fields'])
def test_a_lua_script_gets_the_whole_tree(tmp_path, options, script):
    kafkatest.require_lua()
    (tmp_path / 'wireshark' / 'plugins' / 'mine').mkdir(parents=True)
    (tmp_path / 'wireshark' / 'plugins' / 'mine' / 'mine.lua').write_text(script)
    home = {'KAFKASHARK_HOME': str(tmp_path)}
    assert not shortcut_in(kafkatest.tshark('-r', DEMO, '--log-level=info', *options, environment=home, stderr=True)[1])


def test_times_have_the_right_text(tmp_path):
    """The text of a time is reused for others of the same day."""
    day = 86_400_000
    times = [1_700_006_399_999, 1_699_920_000_000, 1_700_006_400_000, 1_700_010_061_001, 1, 0, day - 1, day, day + 1]
    net = Traffic()
    client = net.connect()
    for ms in times:
        client.produce(kafkarecords.batch([kafkarecords.record(0, None, b'v')], base_timestamp=ms, max_timestamp=ms))
    text = net.run(tmp_path, '-V')
    for ms in filter(None, times):
        when = datetime.datetime(1970, 1, 1) + datetime.timedelta(milliseconds=ms)
        clock = f'{when:%H:%M:%S}.{ms % 1000:03}000000'
        pattern = rf'({kafkatest.MONTHS[when.month - 1]} {when.day:2}, {when.year} |{when:%Y-%m-%d}T){clock}'
        assert re.search(rf'maxTimestamp: {pattern}.* \({ms}\)', text)
        assert re.search(rf'\[timestamp: {pattern}', text)


@pytest.mark.parametrize('options', [('-Tfields', '-ekafka.finding'), ('-Tfields', '-e_ws.expert.message'), ('-V',)])
def test_a_violation_after_many_sound_batches_is_shown(tmp_path, options):
    """Without a request for expert infos, only the first MiB of a client is checked."""
    net = Traffic()
    client = net.connect()
    for _ in range(3):
        client.produce(batch(size=500_000))
    client.produce(kafkarecords.batch([kafkarecords.record(delta, None, b'v') for delta in (0, 2, 1)]))
    assert re.search('protocol_violation|offsetDelta of record 2 is 1 after 2', net.run(tmp_path, *options))


def test_the_sample_of_the_diagnosis_is_the_same_if_the_records_are_read(tmp_path):
    net = Traffic()
    client = net.connect()
    record = kafkarecords.record(0, None, b'v' * 400_000)
    for _ in range(5):
        client.produce(kafkarecords.batch([record], kafkarecords.GZIP, payload=kafkarecords.gzipped(record)))
    for more in (), ('-zkafka,records',):
        assert '2 of 5 messages' in ' '.join(net.run(tmp_path, '-qzkafka,diagnosis', *more).split())


def test_lines_from_a_pipe_are_not_held_back(tmp_path):
    net = Traffic()
    net.connect().metadata()
    net.write(tmp_path / 'traffic.pcap')
    command = [kafkatest.TSHARK, '-qr-', '-zkafka,messages']
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=kafkatest.ENVIRONMENT) as tshark:
        os.write(tshark.stdin.fileno(), (tmp_path / 'traffic.pcap').read_bytes())
        assert select.select([tshark.stdout], [], [], 120)[0]
        assert b'"api":"Metadata"' in tshark.stdout.readline()
        tshark.communicate()
