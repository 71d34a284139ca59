"""The search for the session of a connection without a handshake. kafka.tls_key_trials shows how many trials it takes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

from pathlib import Path

import pytest

import talks
from talks import Talk, connect
from tlsrecords import TLS12_AES128
from tlstraffic import TlsTraffic

OTHERS = 2000  # sessions


def are_read(net: TlsTraffic, folder: Path, all_talks: list[Talk], trials: int | None = None) -> list[bool]:
    """Return whether each connection is read. If it is, it must be read from its first message on."""
    capture, keys = net.save(folder)
    limit = [] if trials is None else [f'-okafka.tls_key_trials:{trials}']
    reading = talks.read(capture, f'-otls.keylog_file:{keys}', *limit)
    for talk in all_talks:
        if reading[talk.port]:
            talks.check(talk, reading)
    return [bool(reading[talk.port]) for talk in all_talks]


def from_the_middle(net: TlsTraffic, port: int = 9093, logged: bool = True) -> Talk:
    talk = connect(net, late=True, port=port, logged=logged).chat([20] * 3)
    talk.client.close()
    return talk


@pytest.mark.parametrize(('trials', 'expected'), [(50, False), (51, True)])
def test_newest_sessions_are_tried_first(tmp_path: Path, trials: int, expected: bool) -> None:
    net = TlsTraffic()
    net.log_other_sessions(OTHERS)
    talk = from_the_middle(net)
    net.log_other_sessions(50)
    assert are_read(net, tmp_path, [talk], trials) == [expected]


def test_limit_is_for_the_capture_and_sessions_with_a_connection_are_skipped(tmp_path: Path) -> None:
    """Each connection takes one trial, because it has the newest session that is still free."""
    net = TlsTraffic()
    net.log_other_sessions(OTHERS)
    with_handshakes = [connect(net).produce() for _ in range(10)]
    newest = [net.logged.pop() for _ in with_handshakes]
    without = [from_the_middle(net) for _ in range(21)]
    net.logged[OTHERS:] = net.logged[OTHERS:][::-1] + newest
    assert are_read(net, tmp_path, with_handshakes + without, trials=20) == [True] * 30 + [False]


def test_other_ports_and_sessions_of_tls12_take_no_trials(tmp_path: Path) -> None:
    net = TlsTraffic()
    https = [from_the_middle(net, port=443, logged=False) for _ in range(5)]
    talk = from_the_middle(net)
    net.log_other_sessions(100, TLS12_AES128)
    assert are_read(net, tmp_path, [*https, talk], trials=1) == [False] * 5 + [True]


def test_limit_of_zero_leaves_connections_with_a_handshake_readable(tmp_path: Path) -> None:
    net = TlsTraffic()
    lossy = connect(net).chat([20] * 3)
    lossy.lose(lossy.frames_of(lossy.sent[2]))
    assert are_read(net, tmp_path, [from_the_middle(net), lossy], trials=0) == [False, True]


def test_connection_before_and_after_nat(tmp_path: Path) -> None:
    """Both legs have the same records, which follow KeyUpdates."""
    net = TlsTraffic()
    legs = []
    for _ in range(2):
        net.numbers.seed(7)
        leg = connect(net, late=True)
        leg.client.skip(records=100, generations=2)
        legs.append(leg.chat([20] * 3))
    net.logged.pop()
    net.log_other_sessions(OTHERS)
    assert are_read(net, tmp_path, legs) == [True, True]


def test_key_updates_among_many_sessions_lose_no_first_message(tmp_path: Path) -> None:
    """A connection may be short, end with the capture, or have only long records."""
    net = TlsTraffic()
    all_talks = []
    for generations, sizes, is_closed in (
        (1, [20] * 5, True),
        (20, [20] * 5, True),
        (3, [20], True),
        (3, [20000] * 3, True),
        (3, [20], False),
    ):
        talk = connect(net, late=True)
        talk.client.skip(records=1000, generations=generations)
        all_talks.append(talk.chat(sizes))
        if is_closed:
            talk.client.close()
    net.log_other_sessions(OTHERS)
    assert are_read(net, tmp_path, all_talks) == [True] * len(all_talks)


def test_connections_without_keys_leave_trials_for_the_next(tmp_path: Path) -> None:
    """Each takes a search through 100 sessions. Further searches leave a part of the limit."""
    net = TlsTraffic()
    unknown = [from_the_middle(net, logged=False) for _ in range(10)]
    talk = from_the_middle(net)
    net.log_other_sessions(99)
    assert are_read(net, tmp_path, [*unknown, talk], trials=3000) == [False] * 10 + [True]


def after_updates(net: TlsTraffic, generations: int, is_closed: bool = True) -> Talk:
    talk = connect(net, late=True)
    talk.client.skip(records=1000, generations=generations)
    talk.chat([20] * 3)
    if is_closed:
        talk.client.close()
    return talk


def test_connections_without_keys_leave_trials_for_a_key_update(tmp_path: Path) -> None:
    """The limit has the same ratio to the sessions as the default has to 10,000."""
    net = TlsTraffic()
    unknown = [from_the_middle(net, logged=False) for _ in range(10)]
    talk = after_updates(net, 1)
    net.log_other_sessions(99)
    assert are_read(net, tmp_path, [*unknown, talk], trials=150_000) == [False] * 10 + [True]


@pytest.mark.parametrize('is_closed', [False, True])
@pytest.mark.parametrize(('generations', 'expected'), [(50, True), (360, True), (390, False)])
def test_a_lone_connection_gets_the_whole_limit(
    tmp_path: Path, generations: int, is_closed: bool, expected: bool
) -> None:
    """A key after a KeyUpdate counts as four trials, so the limit is enough for 375 generations."""
    net = TlsTraffic()
    talk = after_updates(net, generations, is_closed)
    net.log_other_sessions(99)
    assert are_read(net, tmp_path, [talk], trials=150_000) == [expected]


def test_searches_share_what_is_left_at_the_end(tmp_path: Path) -> None:
    net = TlsTraffic()
    unknown = from_the_middle(net, logged=False)
    talk = after_updates(net, 150)
    net.log_other_sessions(99)
    assert are_read(net, tmp_path, [unknown, talk], trials=150_000) == [False, True]


@pytest.mark.parametrize('generations', [0, 2])
def test_a_key_that_has_fit_is_tried_on_other_ports(tmp_path: Path, generations: int) -> None:
    """A proxy passes the same records on. The other connections to its port have sessions of their own."""
    net = TlsTraffic()
    https = from_the_middle(net, port=8443)
    legs = []
    for port in 9093, 443:
        net.numbers.seed(7)
        leg = connect(net, late=True, port=port)
        leg.client.skip(records=100, generations=generations)
        legs.append(leg.chat([20] * 3))
    net.logged.pop()
    assert are_read(net, tmp_path, [https, *legs, from_the_middle(net, port=8443)]) == [False, True, True, False]


def test_a_search_gets_its_share_before_its_records_are_dropped(tmp_path: Path) -> None:
    """They wait for 60 seconds at most."""
    net = TlsTraffic()
    unknown = from_the_middle(net, logged=False)
    talk = after_updates(net, 80, is_closed=False)
    for _ in range(3):
        net.pause(40_000)
        talk.chat([20])
    net.log_other_sessions(99)
    assert are_read(net, tmp_path, [unknown, talk], trials=150_000) == [False, True]
