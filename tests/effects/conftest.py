"""Builds the traffic of an application, and runs `golden --effects` on it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import struct

import pytest

import commands
import kafkarecords
import kafkatraffic

TRANSACTIONAL = 16


def run(*arguments, status=0):
    return commands.run(commands.GOLDEN, *arguments, status=status)


def record(index, given):
    """Take KEY=VALUE, a value alone, or the arguments of kafkarecords.record()."""
    if isinstance(given, str):
        key, separator, value = given.encode().rpartition(b'=')
        given = key if separator else None, value
    return kafkarecords.record(index, *given)


class Application:
    """Its broker assigns offsets. With error=None, a request gets no response."""

    def __init__(self, path):
        self.path, self.traffic, self.ends = path, kafkatraffic.Traffic(), collections.Counter()
        self.client, self.warnings = self.traffic.connect(), ''
        self._in_transaction = set()

    def reconnect(self, client_id='app'):
        self.client.close()
        self.client = self.traffic.connect(client_id)
        return self

    def write(self, *records, topic='orders', partition=0, error=0, offset=None, sequence=None, epoch=None, acks=-1):
        """With a sequence number the producer is idempotent, and with an epoch it is in a transaction."""
        batch = bytearray(kafkarecords.batch([record(*one) for one in enumerate(records)]))
        end = self.ends[topic, partition]
        if epoch is not None:
            batch[22], sequence = TRANSACTIONAL, end if sequence is None else sequence
            self._in_transaction.add((topic, partition))
        if sequence is not None:
            struct.pack_into('>qhi', batch, 43, 7, epoch or 0, sequence)
        struct.pack_into('>I', batch, 17, kafkarecords.crc32c(batch[21:]))
        name, version = ({'Name': topic}, 7) if isinstance(topic, str) else ({'TopicId': topic}, 13)
        data = [name | {'PartitionData': [{'Index': partition, 'Records': batch}]}]
        self.client.ask('Produce', version, Acks=acks, TopicData=data)
        self.ends[topic, partition] += len(records) * (not error and offset is None)
        if not acks:
            self.client.outstanding.pop()
        elif error is not None:
            offset = -1 if error else end if offset is None else offset
            result = {'Index': partition, 'ErrorCode': error, 'BaseOffset': offset}
            self.client.answer(Responses=[name | {'PartitionResponses': [result]}])
        return self

    def end(self, committed=True, epoch=0, error=0):
        self.client.ask('EndTxn', 2, ProducerId=7, ProducerEpoch=epoch, Committed=committed)
        if error is not None:
            self.client.answer(ErrorCode=error)
        while self._in_transaction and not error:
            self.ends[self._in_transaction.pop()] += 1  # the marker
        return self

    def start(self, epoch=0):
        self.client.ask('InitProducerId', 1).answer(ProducerId=7, ProducerEpoch=epoch)
        return self

    def commit(self, *offsets, topic='orders', group='billing', error=0, epoch=None, generation=1):
        partitions = [{'PartitionIndex': index, 'CommittedOffset': offset} for index, offset in enumerate(offsets)]
        fields = {'GroupId': group, 'Topics': [{'Name': topic, 'Partitions': partitions}]}
        fields |= {} if epoch is None else {'ProducerId': 7, 'ProducerEpoch': epoch}
        api = 'OffsetCommit' if epoch is None else 'TxnOffsetCommit'
        self.client.ask(api, 3, GenerationIdOrMemberEpoch=generation, **fields)
        if error is not None:
            results = [{'PartitionIndex': index, 'ErrorCode': error} for index in range(len(offsets))]
            self.client.answer(Topics=[{'Name': topic, 'Partitions': results}])
        return self

    def create(self, name='orders', error=0, version=4, **fields):
        topic = {'Name': name, 'NumPartitions': 2, 'ReplicationFactor': 1}
        self.client.ask('CreateTopics', version, Topics=[topic], **fields)
        if error is not None:
            self.client.answer(Topics=[{'Name': name, 'ErrorCode': error}])
        return self

    def golden(self, *options, status=0):
        self.traffic.write(self.path)
        return run(self.path, *options, status=status)

    def effects(self, *options):
        """Return the lines below the first, without their indentation."""
        result = self.golden('--effects', *options)
        self.warnings = result.stderr
        return [line.strip() for line in result.stdout.split('\n')[1:-1]]

    def failure(self, *options):
        result = self.golden('--effects', *options, status=2)
        assert result.stdout == ''
        return result.stderr


@pytest.fixture
def app(tmp_path):
    return Application(tmp_path / 'first.pcap')


@pytest.fixture
def rerun(tmp_path):
    return Application(tmp_path / 'second.pcap')


@pytest.fixture
def golden():
    return run
