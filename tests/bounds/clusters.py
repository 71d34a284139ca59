"""Kinds of large clusters, in which a packet must not pay for other connections or for topics that it does not name.

Each is compared with a smaller twin, which has the same later packets, but a sixteenth of the topics or waiting writes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib
import re
import shlex

import kafkatest
from kafkatraffic import ACK, FIN, Traffic, batch
from kinds import into

KINDS = []
kind = into(KINDS)
LIVE_RECORDS = '-q -zkafka,switch,live -zkafka,records'


def columns_of_profile():
    preferences = pathlib.Path(kafkatest.ROOT, 'profile', 'Kafka', 'preferences').read_text(encoding='utf-8')
    columns = re.search(r'^gui\.column\.format: ((?:\n\t.*)+)', preferences, re.MULTILINE)[1]
    return shlex.quote('-ogui.column.format:' + columns.replace('\n\t', ''))


def session(topics, fetches, epoch=None):
    """A request opens a session. Each later one has the next epoch and lists nothing, or has `epoch` and one topic."""
    net = Traffic()
    listed = [{'Topic': f'topic-{i}', 'Partitions': [{}]} for i in range(topics)]
    client = net.connect().ask('Fetch', 11, SessionEpoch=0, Topics=listed).answer(SessionId=7)
    for i in range(fetches):
        if epoch is None:
            client.ask('Fetch', 11, SessionId=7, SessionEpoch=i + 1).answer(SessionId=7)
        else:
            client.ask('Fetch', 11, SessionEpoch=epoch, Topics=[listed[i % topics]]).answer(SessionId=7)
    return net


@kind(f'-2 {columns_of_profile()}', times=3, part=16)
def session_in_profile(part=1):
    """20,000 topics in a session, and 15,000 idle fetches: neither the column Topic nor Info looks at them all"""
    return session(20000 // part, 15000)


@kind('-2 -Tfields -ekafka.correlation_id', times=3, part=16)
def session_in_other_fields(part=1):
    """A session of 5,000 topics costs nothing if -T fields prints none of them"""
    return session(5000 // part, 3000)


@kind(times=3, part=16)
def session_opened_again(part=1):
    """10,000 full fetches of one topic each do not pay for the 20,000 topics of an earlier session"""
    return session(20000 // part, 10000, epoch=0)


def stalled(count, part):
    """The broker 10.0.0.3 has `count` clients. Every `part`th one has five writes, which stay unanswered."""
    net, records = Traffic(), batch()
    clients = []
    for number in range(count):
        client = net.connect(broker='10.0.0.3')
        if number % part == 0:
            client.send(True, b''.join(client.produce_bytes(records) for _ in range(5)))
        else:
            client.ask('Heartbeat', 2)
        client.control(False)
        clients.append(client)
    return net, clients


@kind(LIVE_RECORDS, times=3, part=16)
def producers_give_up(part=1):
    """2,500 clients close their connections to a broker that hangs: each FIN looks at the writes of one connection"""
    net, clients = stalled(2500, part)
    net.pause(30000)
    for client in clients:
        client.control(True, FIN | ACK)
        client.control(False)
    return net


@kind(LIVE_RECORDS, times=3, part=16)
def gap_beside_waiting_producers(part=1):
    """2,000 clients wait, while another has a gap and sends a segment each second: none of these looks at them all"""
    net, _ = stalled(2000, part)
    busy = net.connect().produce(batch()).produce(batch())
    del net.frames[-2]
    for _ in range(10000):
        net.pause(1000)
        busy.heartbeat()
    return net
