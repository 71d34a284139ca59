"""No statement of the page on a recorded capture contradicts an independent count. scenarios.py audits the scenarios.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pathlib

import pytest

import audit
import finding_audit
import page_audit
from kafkatraffic import Traffic, batch
from recorded_captures import CAPTURES, joined

ERROR = {'severity': 'error'}


@pytest.mark.parametrize('name', CAPTURES)
def test_the_page_agrees_with_the_messages(name):
    path, options = CAPTURES[name]
    assert page_audit.audit(path, *joined(options)) == []


@pytest.fixture(scope='module')
def outage(tmp_path_factory):
    """For 45 s, "reader" gets no record. The only broker of "door" acknowledges 5 writes, and then refuses it."""
    net, path = Traffic(), pathlib.Path(tmp_path_factory.mktemp('audit'), 'traffic.pcap')
    door, reader = net.connect('door').metadata(), net.connect('reader', '10.0.0.9')
    for second in range(45):
        reader.fetch(0, HighWatermark=0).commit(0)
        if second < 5:
            door.produce(batch())
        elif second == 5:
            door.close(by_client=False)
        else:
            net.refuse()
        net.pause(994)
    net.write(path)
    return audit.facts_of(path)


@pytest.mark.parametrize(
    ('lines', 'fault'),
    [
        (['Stopped: 1 producer (door), at 4 of 44 s.'], 'door is not settled'),
        (['Active: 1 producer (door).'], 'door is not active'),
        (['Stopped: door: last write at 9 of 44 s; its connection is closed.'], 'door last succeeded at another time'),
        (['The capture does not show how 1 consumer (reader) went on.'], 'reader is not out_of_view'),
        (['The capture shows no successful write or read of 1 producer (door).'], 'door is not no_work'),
        (
            ['Also: 1 consumer (reader) received records and sent heartbeats, but no commit.'],
            'reader is not uncommitted',
        ),
        (
            [
                'Stopped: door: last write at 4 of 44 s; its connection is closed.',
                'The capture does not show how 1 producer (door) went on.',
            ],
            "door is ['out_of_view', 'stopped']",
        ),
    ],
)
def test_the_audit_catches_a_false_line(outage, lines, fault):
    [found] = audit.contradictions(outage, lines, [ERROR])
    assert found.startswith(fault)


def test_the_audit_misses_no_outage(outage):
    assert audit.contradictions(outage, [], [{'severity': 'warning'}]) == [
        '10.0.0.2:9092 refuses 10.0.0.1 until the end, but there is no error'
    ]


@pytest.fixture(scope='module')
def troubles(tmp_path_factory):
    """For 30 s, "reader" leaves 20 records unread, "job" runs every 10 s, and the first 12 commits of "app" fail."""
    net, path = Traffic(), tmp_path_factory.mktemp('audit') / 'traffic.pcap'
    app, reader = net.connect(), net.connect('reader').join(1).heartbeat().fetch(0, HighWatermark=30, Records=batch(10))
    for second in range(31):
        reader.heartbeat()
        app.ask('OffsetCommit', 2, GroupId='g').answer(
            Topics=[{'Name': 't', 'Partitions': [{'ErrorCode': 16 * (second < 12)}]}]
        )
        if second % 10 == 0:
            net.connect('job').ask('InitProducerId', 1).answer().produce(batch()).close()
        net.pause(996)
    net.write(path)
    return finding_audit.lines_of(path), page_audit.statements(path)


@pytest.mark.parametrize(
    ('true', 'false', 'fault'),
    [
        ('for 12 s', 'for 10 s', 'its frames are not 10 s apart'),
        (', then recovered', ', and had not recovered when the capture ended', 'it succeeds in frame'),
        ('"harm":"app', '"harm":"job', 'it names another client'),
        ('up to offset 29', 'up to offset 30', 'the lines refute "up to offset 30"'),
        ('least 20', 'least 21', 'the lines refute "lag of at least 21"'),
        ('at least 3 times after', 'at least 4 times after', 'job has come back 3 times'),
        ('2 warnings', '3 warnings', 'the page does not show 3 warnings'),
        ('From 22:13:20', 'From 22:13:25', 'nothing begins or ends at 22:13:25'),
        ('6 connections', '5 connections', 'does not have 5 connections'),
    ],
)
def test_the_audit_catches_a_false_number_name_or_outcome(troubles, true, false, fault):
    lines, text = troubles
    assert page_audit.contradictions(lines, text) == []
    assert fault in ' '.join(page_audit.contradictions(lines, text.replace(true, false)))
