"""Builds the traffic of a share group: its members, and a producer that fills its queue.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from hosts import Hosts
from kafkatraffic import batch

TOPIC_ID = b'x' * 16
GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
BROKER = '10.0.0.2'


class Worker:
    """A member of a share group that reads one partition."""

    def __init__(self, client, group='billing', lock_ms=15000):
        self.client, self.lock_ms, self.epoch, self.partition = client, lock_ms, 0, 0
        self.member = {'GroupId': group, 'MemberId': client.client_id}

    def topics(self, **fields):
        return [{'TopicId': TOPIC_ID, 'Partitions': [{'PartitionIndex': self.partition, **fields}]}]

    def fetch(self, acquires=None, count=1, acknowledges=None, types=(ACCEPT,), forgets=False, **response):
        """Sends one ShareFetch. `acquires` and `acknowledges` are ranges of offsets."""
        self.epoch += 1
        request = {'ShareSessionEpoch': self.epoch, 'MaxWaitMs': 0 if RENEW in types else 500}
        if acknowledges:
            batches = [{'FirstOffset': acknowledges[0], 'LastOffset': acknowledges[-1], 'AcknowledgeTypes': types}]
            request['Topics'] = self.topics(AcknowledgementBatches=batches)
        if forgets:
            request['ForgottenTopicsData'] = [{'TopicId': TOPIC_ID, 'Partitions': [0]}]
        if acquires:
            response['Records'] = batch(len(acquires), acquires[0])
            response['AcquiredRecords'] = [
                {'FirstOffset': acquires[0], 'LastOffset': acquires[-1], 'DeliveryCount': count}
            ]
        topics = self.topics(**response) if response or acknowledges else []
        self.client.ask('ShareFetch', 2, **self.member, **request)
        if not acquires:
            self.client.capture.pause(request['MaxWaitMs'])
        self.client.answer(AcquisitionLockTimeoutMs=self.lock_ms, Responses=topics)

    def send_acknowledgement(self, offsets, *types):
        batches = [{'FirstOffset': offsets[0], 'LastOffset': offsets[-1], 'AcknowledgeTypes': types}]
        self.epoch += 1
        topics = self.topics(AcknowledgementBatches=batches)
        self.client.ask('ShareAcknowledge', 2, ShareSessionEpoch=self.epoch, Topics=topics, **self.member)

    def acknowledge(self, offsets, *types, error=0):
        self.send_acknowledgement(offsets, *types)
        self.client.answer(Responses=self.topics(ErrorCode=error))

    def process(self, offsets, *types, count=1):
        self.fetch(offsets, count)
        self.acknowledge(offsets, *types)

    def accept_each(self, offsets):
        for offset in offsets:
            self.process([offset], ACCEPT)

    def release(self, offsets, times):
        for count in range(1, times + 1):
            self.process(offsets, RELEASE, count=count)

    def poll(self, seconds):
        for _ in range(2 * seconds):
            self.fetch()

    def heartbeat(self):
        self.client.ask('ShareGroupHeartbeat', 1, MemberEpoch=3, **self.member).answer(MemberEpoch=3)

    def close_session(self):
        self.client.ask('ShareAcknowledge', 2, ShareSessionEpoch=-1, **self.member).answer()


class Queue(Hosts):
    """It is captured at a worker, or at the broker as soon as it has a producer."""

    def __init__(self, path):
        super().__init__(path)
        self.producer, self.end = None, 0

    def worker(self, name='one', host='10.0.0.11', **settings):
        return Worker(self.dial(host, BROKER, client_id=name), **settings)

    def produce(self, count=1):
        self.producer = self.producer or self.dial('10.0.0.21', BROKER, client_id='api')
        data = [{'TopicId': TOPIC_ID, 'PartitionData': [{'Records': batch(count)}]}]
        self.producer.ask('Produce', 13, Acks=-1, TopicData=data)
        self.producer.answer(Responses=[{'TopicId': TOPIC_ID, 'PartitionResponses': [{'BaseOffset': self.end}]}])
        self.end += count
        return range(self.end - count, self.end)

    def started(self, **settings):
        """Returns a worker that has accepted the offsets 0 to 5 while they were written."""
        worker = self.worker(**settings)
        worker.fetch()
        for _ in range(6):
            worker.process(self.produce(), ACCEPT)
        return worker

    def spend(self, seconds, *steps):
        for _ in range(seconds):
            self.pause(1000)
            for step in steps:
                step()

    def summaries(self, cause):
        return [(one['severity'], one['summary']) for one in self.findings() if one['cause'] == cause]

    def only_alarm(self):
        (alarm,) = self.alarms()
        return alarm

    def row(self, name='one'):
        return next(row for row in self.lines('-zkafka,clients,json') if row['client_id'] == name)
