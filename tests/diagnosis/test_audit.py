"""No line of the verdict on a recorded capture contradicts an independent count. scenarios.py audits the scenarios.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib

import pytest

import audit
import kafkatest
from kafkatraffic import Traffic, batch
from test_incidents import FOLDER, INCIDENTS

CAPTURES = {name: (path, kafkatest.options(name)) for name, path in kafkatest.captures().items()} | {
    incident['file']: (FOLDER / incident['file'], incident['options'].split()) for incident in INCIDENTS
}
ERROR = {'severity': 'error'}


def joined(options):
    """The replaying program takes each option as one word. It finds Kafka in TLS by itself, given the port."""
    words = [option + value for option, value in zip(options[::2], options[1::2], strict=True)]
    return [word.replace(',tls', ',kafka') for word in words if not word.startswith('-dtls.')]


@pytest.mark.parametrize('name', CAPTURES)
def test_the_verdict_agrees_with_the_messages(name):
    path, options = CAPTURES[name]
    assert audit.audit(path, *joined(options)) == []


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
        (['Left: 1 producer (door), at 4 of 44 s.'], 'door is not left'),
        (['Active: 1 producer (door).'], 'door is not active'),
        (['Stopped: door: last write at 9 of 44 s; its connection is closed.'], 'door last succeeded at another time'),
        (['The capture does not show how 1 consumer (reader) went on.'], 'reader is not out_of_view'),
        (['The capture shows no write or read of 1 producer (door).'], 'door is not no_work'),
        (
            ['Also: 1 consumer (reader) received records and sent heartbeats, but no commit.'],
            'reader is not uncommitted',
        ),
        (
            [
                'Stopped: door: last write at 4 of 44 s; its connection is closed.',
                'The capture is too short to show whether 1 producer (door) paused or stopped.',
            ],
            "door is ['paused', 'stopped']",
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
