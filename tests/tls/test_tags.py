"""A record is used only if its tag is right. The beginning of one that lacks its end is marked as unverified.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from functools import partial
from pathlib import Path

import pytest

import damage
import kafkatest
import talks
from talks import Reading, Scene, Talk, connect
from tlsrecords import SUITES, TLS13_AES256, Secrets, Suite
from tlstraffic import TlsTraffic

CHANGED = 4  # the index of the changed message
# The offset in its record, and what is added to that byte
CHANGES = {
    'ciphertext': (40, 1),
    'tag': (-1, 1),
    'type': (0, 0x80),
    'type-of-handshake': (0, -1),
    'version': (1, 0x10),
    'longer': (4, 16),
    'shorter': (4, -16),
}
OPENINGS = {name: (suite, False) for name, suite in SUITES.items() if suite.key_size == 32}
OPENINGS['middle'] = TLS13_AES256, True


def changed(net: TlsTraffic, suite: Suite, late: bool, offset: int, step: int) -> Talk:
    talk = connect(net, suite, late=late).chat([20] * 4)
    [frame] = talk.frames_of(talk.sent[CHANGED])
    return talk.change(frame, offset % (len(frame) - talks.HEADERS), step)


def with_wrong_keys(net: TlsTraffic, suite: Suite, late: bool) -> Talk:
    talk = connect(net, suite, late=late, port=9092).chat(damage.SMALL * 3)
    net.logged[-1].by_label = Secrets(suite, net.numbers).by_label
    return talk


def cut(net: TlsTraffic, suite: Suite, late: bool, lost: int) -> Talk:
    """A request of three records, each in three segments, of which one is lost."""
    talk = connect(net, suite, late=late).chat(damage.SMALL)
    value = talk.new_value(8800)
    request = talk.client.produce_bytes(talks.batch_of(value))
    start = talk.client.next[True]
    for record in talk.client.session.records(True, request, 3000):
        talk.client.stream_records(True, record)
    talk.sent.append(talks.Sent(True, talk.client.correlation_id, [value], range(start, talk.client.next[True])))
    talk.lose([talk.frames_of(talk.sent[-1])[lost]])
    talk.send(False, [([talk.client.response_bytes()], [])])
    return talk.chat(damage.SMALL)


def cut_after_a_message(net: TlsTraffic, suite: Suite, late: bool) -> Talk:
    """One record has a short request and a long one, and lacks its end."""
    talk = connect(net, suite, late=late).chat(damage.SMALL)
    both = b''.join(talk.client.produce_bytes(talks.batch_of('v' * size)) for size in (20, 3000))
    talk.client.stream(True, both)
    talk.lose(net.frames[-1:]).client.answer().answer()
    return talk.chat(damage.SMALL)


def for_openings(name: str, case: partial[Talk]) -> dict[str, talks.Case]:
    return {f'{name}-{key}': partial(case, suite=suite, late=late) for key, (suite, late) in OPENINGS.items()}


DAMAGED: dict[str, talks.Case] = {}
for change, (offset, step) in CHANGES.items():
    DAMAGED |= for_openings(change, partial(changed, offset=offset, step=step))
WRONG_KEYS = for_openings('wrong-keys', partial(with_wrong_keys))

# Each case has the correlation IDs of its unverified requests.
UNVERIFIED = {
    'first-record-lacks-its-end': (partial(cut, lost=1), [5]),
    'last-record-lacks-its-end': (partial(cut, lost=8), [5]),
    'middle-record-lacks-its-header': (partial(cut, lost=3), []),
    'first-record-lacks-its-header': (partial(cut, lost=0), []),
    'two-messages': (partial(cut_after_a_message), [5, 6]),
}
CUT: dict[str, talks.Case] = {}
for kind, (case, _) in UNVERIFIED.items():
    CUT |= for_openings(kind, case)


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(DAMAGED | WRONG_KEYS | CUT, tmp_path_factory.mktemp('tags'))


@pytest.fixture(scope='module')
def output(scene: Scene) -> list[str]:
    return str(
        kafkatest.tshark('-qr', scene.capture, scene.key_option, '-zkafka,messages', '-zkafka,transport')
    ).splitlines()


@pytest.fixture(scope='module')
def reading(output: list[str]) -> Reading:
    return talks.parse(output)


@pytest.mark.parametrize('name', DAMAGED)
def test_changed_record_gives_no_message(scene: Scene, reading: Reading, name: str) -> None:
    talk = scene.talks[name]
    lost = [talk.sent[CHANGED]]
    if name.startswith('longer'):  # It swallows the header of the next request's record.
        lost.append(talk.sent[CHANGED + 2])
    assert lost[0].key not in map(talks.key_of, reading[talk.port])
    talks.check(talk, reading, [message for message in talk.sent if message not in lost])


@pytest.mark.parametrize('name', WRONG_KEYS)
def test_wrong_keys_give_no_message(scene: Scene, reading: Reading, name: str) -> None:
    assert reading[scene.talks[name].port] == []


@pytest.mark.parametrize('name', DAMAGED | WRONG_KEYS)
def test_unread_records_are_reported(scene: Scene, output: list[str], name: str) -> None:
    reported = {line['stream'] for line in map(json.loads, output) if line.get('type') == 'unread_tls'}
    assert list(scene.talks).index(name) in reported


@pytest.mark.parametrize('opening', OPENINGS)
@pytest.mark.parametrize('kind', UNVERIFIED)
def test_unverified_messages(scene: Scene, reading: Reading, kind: str, opening: str) -> None:
    lines = reading[scene.talks[f'{kind}-{opening}'].port]
    unverified = [talks.key_of(line) for line in lines if talks.is_unverified(line)]
    assert unverified == [(True, number) for number in UNVERIFIED[kind][1]]


def test_field_is_as_frequent(scene: Scene) -> None:
    rows = kafkatest.fields(scene.capture, ['kafka.unverified'], scene.key_option)
    assert sum(len(row[0]) for row in rows) == len(OPENINGS) * sum(len(ids) for _, ids in UNVERIFIED.values())


def test_details_name_the_bytes_and_the_doubt(tmp_path: Path) -> None:
    scene = talks.build({'cut': partial(cut, suite=TLS13_AES256, late=True, lost=1)}, tmp_path)
    details = kafkatest.tshark('-2r', scene.capture, scene.key_option, '-Ykafka', '-Okafka', '-x')
    assert details.count('[Unverified: True]') == 1
    assert details.count('\nDecrypted Kafka') == len(scene.talks['cut'].sent)
    assert 'Reassembled Kafka' not in details
