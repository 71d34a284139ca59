"""A capture of a broker with many clients that are connected at the same time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ipaddress
from pathlib import Path

import kafkarecords
import kafkatraffic

FIRST_HOST = ipaddress.ip_address('10.1.0.0')
BROKERS = [{'NodeId': node, 'Host': f'10.0.0.{node}', 'Port': 9092} for node in (1, 2, 3)]


class Client(kafkatraffic.Client):
    """A client on a host of its own. The clients 2n and 2n + 1 share a topic."""

    def __init__(self, net: kafkatraffic.Traffic, number: int) -> None:
        self.host = net.CLIENT = (FIRST_HOST + number).packed
        self.topic = f'topic-{number // 2}'
        self.topic_id = (number // 2 + 1).to_bytes(16)
        super().__init__(net, f'app-{number}', '10.0.0.1', 9092, late=False, client_port=20_000 + number % 30_000)

    def send(self, from_client: bool, octets: bytes) -> int:
        self.capture.CLIENT = self.host
        return int(super().send(from_client, octets))

    def look_up_topic(self) -> None:
        partition = {'LeaderId': 1, 'LeaderEpoch': 1, 'ReplicaNodes': [1, 2, 3], 'IsrNodes': [1, 2, 3]}
        topic = {'Name': self.topic, 'TopicId': self.topic_id, 'Partitions': [partition]}
        self.ask('Metadata', 12, Topics=[{'Name': self.topic}])
        self.answer(Brokers=BROKERS, ClusterId='east', ControllerId=1, Topics=[topic])

    def write(self, batch: bytes) -> None:
        data = [{'Name': self.topic, 'PartitionData': [{'Records': batch}]}]
        self.ask('Produce', 9, TransactionalId=None, Acks=-1, TimeoutMs=30_000, TopicData=data)
        self.answer(Responses=[{'Name': self.topic, 'PartitionResponses': [{}]}])

    def read(self, batch: bytes) -> None:
        wanted = {'TopicId': self.topic_id, 'Partitions': [{'PartitionMaxBytes': 1 << 20}]}
        partition = {'HighWatermark': 1, 'LastStableOffset': 1, 'Records': batch}
        self.ask('Fetch', 13, MaxWaitMs=500, MinBytes=1, Topics=[wanted])
        self.answer(Responses=[{'TopicId': self.topic_id, 'Partitions': [partition]}])

    def commit_in_own_group(self) -> None:
        offsets = [{'Name': self.topic, 'Partitions': [{'CommittedOffset': 1}]}]
        self.ask('OffsetCommit', 8, GroupId=self.client_id, GenerationIdOrMemberEpoch=1, MemberId='m', Topics=offsets)
        self.answer(Topics=[{'Name': self.topic, 'Partitions': [{}]}])


def write(path: Path, count: int) -> None:
    """All clients connect. Then half of them write one record each, and the others fetch and commit it."""
    net = kafkatraffic.Traffic()
    clients = [Client(net, number) for number in range(count)]
    for writer, reader in zip(clients[::2], clients[1::2], strict=True):
        now = net.START * 1000 + len(net.frames)
        record = kafkarecords.record(0, writer.topic.encode(), b'value')
        batch = bytes(kafkarecords.batch([record], base_timestamp=now, max_timestamp=now))
        reader.look_up_topic()
        writer.write(batch)
        reader.read(batch)
        reader.commit_in_own_group()
    net.write(path)
