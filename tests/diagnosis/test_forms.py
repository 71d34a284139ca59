"""The forms of forms.py are what they claim to be, and the page names the checks that such captures prevent.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import forms
import kafkatest
import replaying
from form_checks import built
from kafkatraffic import Traffic, batch

PRODUCE, FETCH, METADATA, COMMIT = '0', '1', '3', '8'


def ordinary(net, _):
    client = net.connect().ask('ApiVersions', 0).answer().metadata().join(1)
    client.produce(batch()).produce(batch()).fetch(0, HighWatermark=1, Records=batch()).commit(1)


@pytest.fixture
def columns(tmp_path):
    """Returns the values of some fields in each frame of the ordinary traffic in a form."""

    def read(form, *names):
        plain = built(ordinary, False, forms.Plain(), tmp_path / 'plain.pcap')
        built(ordinary, False, form(plain), tmp_path / 'form.pcap')
        fields = ['_ws.malformed', 'tcp.analysis.flags', *names]
        rows = kafkatest.fields(str(tmp_path / 'form.pcap'), fields, '-okafka.infer_topic_names:FALSE')
        assert [row for row in rows if row[0] or row[1]] == []
        return [row[2:] for row in rows]

    return read


def test_the_beginning_is_cut_up_to_the_first_write(columns):
    apis = [api for ([api],) in columns(forms.WithoutBeginning, 'kafka.api_key')]
    assert apis == [PRODUCE] * 4 + [FETCH] * 2 + [COMMIT] * 2


@pytest.mark.parametrize(
    ('form', 'expected'), [(forms.WithoutNames, {PRODUCE, FETCH, COMMIT}), (forms.WithoutNamesInFetch, {FETCH})]
)
def test_topic_ids_take_the_place_of_names(columns, form, expected):
    rows = columns(form, 'kafka.api_key', 'kafka.topic_id', 'kafka.topic_name')
    assert {api[0] for api, topic_id, name in rows if topic_id and not name} == expected
    assert [api for api, topic_id, name in rows if topic_id and name] == []


def test_the_healthy_minute_is_on_the_same_connection(tmp_path):
    def build(net, _):
        net.connect().fetch(7, HighWatermark=8, Records=batch(1, 7)).commit(8)

    path = tmp_path / 'form.pcap'
    built(build, False, forms.AfterHealthyMinute(built(build, False, forms.Plain(), path)), path)
    page = replaying.page(path)
    assert page.startswith('No known problem found.')
    assert ' in 60.0 s, ' in page
    assert ' 1 connection to ' in page
    assert ' 3001 ' in page  # records


@pytest.mark.parametrize(('form', 'writes'), [(forms.TwoInFlight, 4), (forms.Pipelined, 2)])
def test_a_second_write_precedes_the_first_response(columns, form, writes):
    rows = columns(form, 'kafka.api_key', 'tcp.dstport')
    are_requests = [port == ['9092'] for apis, port in rows for api in apis if api == PRODUCE]
    assert are_requests == [True, True, False, False] * (writes // 2)


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def path(net, tmp_path):
    """Call it to write the capture."""

    def write():
        net.write(tmp_path / 'traffic.pcap')
        return tmp_path / 'traffic.pcap'

    return write


def skipped(path, *options):
    rows = map(json.loads, replaying.run('--only-pass', *options, '-zkafka,outcomes', path).splitlines())
    return [row['text'] for row in rows if row['type'] == 'verdict' and row['text'].startswith('Not checked')]


def write_to_one_partition(net, client, batches=12, pause=200):
    for _ in range(batches):
        client.produce(batch(50, size=150))
        net.pause(pause)


def beat(net, name, group):
    client = net.connect(name, late=True)
    for _ in range(3):
        client.ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId=name).answer()
        net.pause(3000)
    return client


def test_skipped_checks_are_one_line_for_each_missing_fact(net, path):
    writer = net.connect('writer', late=True)
    write_to_one_partition(net, writer)
    writer.fetch(0, ErrorCode=3)
    for group in 'abcde':
        beat(net, 'reader-' + group, group)
    assert skipped(path()) == [
        'Not checked, because the capture lacks the Metadata response: '
        'topic_recreated for writer (10.0.0.1); hot_partition for writer (10.0.0.1).',
        'Not checked, because the capture lacks the assignments of members: '
        'idle_consumers for the group a, the group b, the group c and 2 more.',
    ]
    assert skipped(path(), '-zkafka,select,client=reader-e') == [
        'Not checked, because the capture lacks the assignments of members: idle_consumers for the group e.'
    ]


def test_ordinary_traffic_from_the_middle_skips_no_check(net, path):
    writer = net.connect('writer', late=True)
    for i in range(24):
        writer.produce(batch(50, size=150), i % 2)
        net.pause(200)
    beat(net, 'reader', 'billing').fetch(0)
    assert skipped(path()) == []


def test_a_topic_with_one_partition_is_not_skipped(net, path):
    write_to_one_partition(net, net.connect().metadata())
    assert skipped(path()) == []


@pytest.mark.parametrize(
    ('seconds', 'expected'), [(10, []), (25, ["100% of its topic's most recently captured records"])]
)
def test_a_partition_becomes_hot_after_a_balanced_time(net, path, seconds, expected):
    client = net.connect().metadata(leaders=(1, 1, 1))
    for i in range(90):
        client.produce(batch(50), i % 3)
        net.pause(500)
    write_to_one_partition(net, client, seconds, 1000)
    found = [one['summary'] for one in replaying.findings(path()) if one['cause'] == 'hot_partition']
    assert found == ['Hot partition orders-0 receives ' + share for share in expected]


@pytest.mark.parametrize(
    ('delayed', 'expected'),
    [
        pytest.param([0] * 20 + [1] * 10, [10], id='busy, then quiet'),
        pytest.param([1] * 10 + [0] * 50 + [1] * 2, [10], id='quiet, then busy'),
        pytest.param([1] * 10 + [0] * 11 + [1] * 2, [10], id='mostly quiet'),
        pytest.param([1] * 4 + [0] * 5 + [1], [4], id='half of all'),
        pytest.param([0] * 500 + [1] * 3, [], id='the load ends'),
        pytest.param([0, 0, 1] * 12, [], id='a third of all'),
    ],
)
def test_a_busy_time_does_not_hide_the_wait_for_fetch_min_bytes(net, path, delayed, expected):
    frames = []
    client = net.connect()
    for offset, is_delayed in enumerate(delayed):
        client.ask('Fetch', 11, MaxWaitMs=5000, MinBytes=1000)
        net.pause(5000 * is_delayed)
        records = batch(1, offset, 1 if is_delayed else 1000)
        client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': records}]}])
        frames += [len(net.frames)] * is_delayed
    found = [one['evidence'] for one in replaying.findings(path()) if one['cause'] == 'fetch_min_bytes']
    assert [text.partition(' responses')[0] for text in found] == [
        f'From frame {frames[0]} to frame {frames[n - 1]}, at least {n}' for n in expected
    ]
