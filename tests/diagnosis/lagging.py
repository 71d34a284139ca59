"""Builds a producer and the groups that read its topic.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import struct

import replaying
from kafkatraffic import Traffic, batch

BEAT = 3  # seconds between heartbeats


def assignment(*partitions):
    return struct.pack(f'>hih6si{len(partitions)}ii', 0, 1, 6, b'orders', len(partitions), *partitions, -1)


class Shop:
    """A producer and a group on one host. In each round, the producer writes and the group sends a heartbeat."""

    def __init__(self, folder):
        self.net, self.path = Traffic(), folder / 'traffic.pcap'
        self.writer = self.net.connect('writer')
        self.member, self.fetcher = self.net.connect('reader'), self.net.connect('reader')
        self.ends, self.fetched = collections.Counter(), collections.Counter()

    def join(self, partitions=(0,), poll_interval=300, others=(), leads=False):
        member = {'GroupId': 'billing', 'MemberId': 'a'}
        self.member.ask('JoinGroup', 4, RebalanceTimeoutMs=poll_interval * 1000, ProtocolType='consumer', **member)
        self.member.answer(GenerationId=1, MemberId='a')
        plan = [
            {'MemberId': name, 'Assignment': assignment(*share)} for name, share in (('a', partitions), ('b', others))
        ]
        self.member.ask('SyncGroup', 2, GenerationId=1, Assignments=plan * leads, **member)
        self.member.answer(Assignment=assignment(*partitions))
        return self

    def write(self, partition=0, count=5):
        self.writer.stream(True, self.writer.produce_bytes(batch(count), partition))
        written = {'Index': partition, 'BaseOffset': self.ends[partition]}
        self.writer.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [written]}])
        self.ends[partition] += count

    def fetch(self, partition=0, most=1000):
        offset, end = self.fetched[partition], self.ends[partition]
        count = min(end - offset, most)
        records = batch(count, offset) if count else b''
        self.fetcher.fetch(offset, PartitionIndex=partition, HighWatermark=end, LastStableOffset=end, Records=records)
        self.fetched[partition] += count

    def commit(self, partition=0, offset=None):
        place = {'PartitionIndex': partition}
        wanted = {**place, 'CommittedOffset': self.fetched[partition] if offset is None else offset}
        topics = [{'Name': 'orders', 'Partitions': [wanted]}]
        self.member.ask('OffsetCommit', 7, GroupId='billing', GenerationIdOrMemberEpoch=1, MemberId='a', Topics=topics)
        self.member.answer(Topics=[{'Name': 'orders', 'Partitions': [place]}])

    def run(self, seconds, *steps, beats=True):
        for _ in range(seconds // BEAT):
            for step in steps:
                step()
            self.net.pause(BEAT * 1000)
            if beats:
                self.member.heartbeat()
        return self

    def work(self, seconds=12):
        return self.run(seconds, self.write, self.fetch, self.commit)

    def findings(self, *options):
        self.net.write(self.path, 262144)
        found = replaying.findings(self.path, *options)
        return [one for one in found if one['cause'] in {'growing_lag', 'no_progress'}]

    def severities(self):
        return [one['severity'] for one in self.findings()]
