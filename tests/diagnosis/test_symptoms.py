"""A symptom is listed below its cause, also if it is more severe.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import batch
from tcp_steps import MSS, acknowledge, found, repeat, send_segments


def leave_unread(client):
    """The client's window closes during a Fetch response. Returns a function that shows it to be closed still."""
    client.ask('Fetch', 11).send(False, client.response_bytes()[:12])
    client.control(True, window=0)
    return lambda: client.control(True, window=0)


@pytest.mark.parametrize('reader', ['app', 'other'])
def test_a_consumer_that_commits_each_record_does_not_read_its_socket(tmp_path, reader):
    def build(net):
        committer, probe = net.connect(), leave_unread(net.connect(reader))
        for i in range(150):
            committer.commit(100 + i)
            net.pause(100)
            if i % 10 == 0:
                probe()

    causes = found(build, tmp_path)
    assert causes['slow_reader']['severity'] == 'error'
    if reader == 'app':
        assert (next(iter(causes)), causes['commit_per_record']['severity']) == ('commit_per_record', 'error')
        assert causes['slow_reader']['symptom_of'] == 'commit_per_record'
    else:
        assert (next(iter(causes)), causes['commit_per_record']['severity']) == ('slow_reader', 'warning')


def test_an_error_is_listed_below_a_cause_that_is_itself_a_symptom(tmp_path):
    """A black hole leads to a session timeout, after which the member cannot get back into its group."""

    def build(net):
        member = net.connect().join(1)
        net.pause(11000)
        client = net.connect().metadata()
        start, (first, _) = send_segments(client, True, client.produce_bytes(batch(size=1500)))
        acknowledge(client, False, start, (start + MSS, client.next[True]))
        repeat(net, first, 200, 400, 800)
        for _ in range(6):
            member.heartbeat(error=25)
            net.pause(3000)

    causes = found(build, tmp_path)
    assert (next(iter(causes)), causes['mtu_black_hole']['severity']) == ('mtu_black_hole', 'error')
    assert (causes['fenced']['severity'], causes['fenced']['symptom_of']) == ('error', 'mtu_black_hole')
