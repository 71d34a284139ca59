"""The table of clients tells apart members with one client ID, and long names that differ in the middle.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct

import pytest

import kafkatest
from kafkatraffic import Traffic, batch


def table_of(net, folder, columns=''):
    path = folder / 'clients.pcap'
    net.write(path)
    return kafkatest.tshark('-r', str(path), '-qzkafka,clients', environment={'KAFKASHARK_COLUMNS': str(columns)})


def members_in(table):
    return dict(re.findall(r'^    member (.*)\n +(.*); in the group at ', table, re.MULTILINE))


def consume(net, member, partitions, client_id='rdkafka'):
    """The member has two connections. It commits 4 of the 10 records of each partition."""
    identity = {'GroupId': 'billing', 'MemberId': member}
    assignment = struct.pack(f'>hih6si{len(partitions)}ii', 0, 1, 6, b'orders', len(partitions), *partitions, -1)
    coordinator = net.connect(client_id)
    coordinator.ask('SyncGroup', 2, GenerationId=1, **identity).answer(Assignment=assignment)
    leader = net.connect(client_id)
    for partition in partitions:
        leader.fetch(0, PartitionIndex=partition, HighWatermark=10, LastStableOffset=10, Records=batch(10))
        committed = [{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition, 'CommittedOffset': 4}]}]
        coordinator.ask('OffsetCommit', 7, GenerationIdOrMemberEpoch=1, Topics=committed, **identity)
        coordinator.answer(Topics=[{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition}]}])


def test_members_with_one_client_id_have_their_streams_and_partitions(tmp_path):
    net = Traffic()
    consume(net, 'rdkafka-a', [2, 0])
    consume(net, 'rdkafka-b', [1])
    consume(net, 'rdkafka-idle', [])
    consume(net, 'alone-a', [3], client_id='alone')
    assert members_in(table_of(net, tmp_path)) == {
        'rdkafka-a': 'stream 0; partitions 0, 2; fetched on stream 1; commit lag 12',
        'rdkafka-b': 'stream 2; partition 1; fetched on stream 3; commit lag 6',
        'rdkafka-idle': 'stream 4',
    }


def test_a_fetch_alone_does_not_show_the_owner(tmp_path):
    net = Traffic()
    for member in 'ab':
        net.connect('rdkafka').ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId=member).answer()
    net.pause(6000)
    net.connect('rdkafka').fetch(0, HighWatermark=1, Records=batch())
    assert members_in(table_of(net, tmp_path)) == {'a': 'stream 0', 'b': 'stream 1'}


def test_only_the_latest_members_are_listed(tmp_path):
    net = Traffic()
    for number in range(14):
        consume(net, f'm{number}', [0])
    table = table_of(net, tmp_path)
    assert list(members_in(table)) == [f'm{number}' for number in range(13, 1, -1)]
    assert 'and 2 more members' in table


@pytest.mark.parametrize('pattern', ['broker-{}-fetcher-{}', 'eu-west-billing-{}{}-reader', '請求書-{}-読み取り係-{}'])
def test_shortened_names_differ(tmp_path, pattern):
    net = Traffic()
    for first in range(3):
        for second in range(2):
            net.connect(pattern.format(first, second)).fetch(0)
    cells = re.findall(r'^(\S*\.\.\S*) +fetched', table_of(net, tmp_path, columns=48), re.MULTILINE)
    assert len(set(cells)) == 6
