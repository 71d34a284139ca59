"""Harm to producers whose requests succeed: acknowledged records that are lost, records that wait, and aborts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

import kafkarecords
import replaying
from kafkatraffic import Traffic
from scenarios import scenario

BROKERS = ('10.0.0.2', '10.0.0.3')
UNKNOWN_TOPIC, INVALID_PRODUCER_EPOCH = 3, 47
LONG_AGO = 1_000_000  # a timestamp


def batch(timestamp, count=5, producer=(-1, -1, -1), value=b'v'):
    """`producer` is its ID, its epoch and the sequence number."""
    records = [kafkarecords.record(i, None, value) for i in range(count)]
    octets = bytearray(kafkarecords.batch(records, base_timestamp=timestamp, max_timestamp=timestamp))
    struct.pack_into('>qhi', octets, 43, *producer)
    struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


def send(client, records, acks=-1):
    return client.ask('Produce', 7, Acks=acks, TopicData=[{'Name': 'orders', 'PartitionData': [{'Records': records}]}])


def answer(client, offset, error=0, **fields):
    partition = {'BaseOffset': offset, 'ErrorCode': error}
    return client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [partition]}], **fields)


def write(client, records, offset, acks=-1):
    return answer(send(client, records, acks), offset)


def metadata(client, leader, epoch, topic_id=None, cluster='east'):
    partition = {'LeaderId': leader, 'LeaderEpoch': epoch, 'ReplicaNodes': [1, 2], 'IsrNodes': [1, 2]}
    topic = {'Name': 'orders', 'Partitions': [partition], **({'TopicId': topic_id * 16} if topic_id else {})}
    brokers = [{'NodeId': i, 'Host': host, 'Port': 9092} for i, host in enumerate(BROKERS, 1)]
    client.ask('Metadata', 10 if topic_id else 7, Topics=[{'Name': 'orders'}])
    return client.answer(Brokers=brokers, ClusterId=cluster, Topics=[topic])


class Scene(Traffic):
    def findings(self, cause, *options):
        self.write(self.path, 262144)
        return [one for one in replaying.findings(self.path, *options) if one['cause'] == cause]

    def losses(self):
        return self.findings('acknowledged_loss')

    def fill(self, acks=-1, idempotent=False, topic_id=None):
        """Broker 1 acknowledges the offsets from 0 to 99."""
        client = metadata(self.connect('writer'), 1, 0, topic_id)
        for i in range(20):
            write(client, batch(LONG_AGO + i, producer=(7, 0, 5 * i) if idempotent else (-1, -1, -1)), 5 * i, acks)
        return client

    def fail_over(self, epoch=1, **fields):
        return metadata(self.connect('writer', BROKERS[1]), 2, epoch, **fields)

    def now(self):
        """The time of the last frame in milliseconds."""
        self.write(self.path, 262144)
        data, at = self.path.read_bytes(), 24
        while at < len(data):
            seconds, microseconds, length = struct.unpack_from('<III', data, at)
            at += 16 + length
        return 1000 * seconds + microseconds // 1000


@pytest.fixture
def net(tmp_path):
    scene = Scene()
    scene.path = tmp_path / 'traffic.pcap'
    return scene


@pytest.mark.parametrize(
    ('acks', 'reason'), [(-1, ', probably in an unclean'), (1, ' in a leader change; the last one had acks=1')]
)
def test_a_new_leader_gives_out_offsets_again(net, acks, reason):
    net.fill(acks)
    write(net.fail_over(), batch(LONG_AGO + 50), 30, acks)
    [found] = net.losses()
    assert (found['severity'], found['client_id']) == ('error', 'writer')
    assert f'orders-0 lost at least 70 acknowledged records{reason}' in found['summary']
    assert 'epoch has risen from 0 to 1' in found['evidence']
    assert ('Use acks=all' in found['advice']) == (acks == 1)


def test_the_loss_is_harm_without_any_cause(net):
    net.fill()
    write(net.fail_over(), batch(LONG_AGO + 50), 30)
    [found] = net.findings('no_progress', '-okafka.find_causes:FALSE')
    assert (found['severity'], found['client_id']) == ('error', 'writer')


def test_only_records_that_were_seen_acknowledged_are_counted(net):
    client = metadata(net.connect('writer'), 1, 0)
    for i in range(4):
        write(client, batch(LONG_AGO + i), 100 * i)
    write(net.fail_over(), batch(LONG_AGO + 50), 150)
    assert 'at least 10 acknowledged records' in net.losses()[0]['summary']


@pytest.mark.parametrize(('producer', 'batches'), [((7, 1), 1), ((8, 0), 6)])
def test_idempotent_batches_prove_a_loss_once_they_cannot_be_retries(net, producer, batches):
    net.fill(idempotent=True)
    client = net.fail_over()
    for i in range(batches):
        assert net.losses() == []
        write(client, batch(LONG_AGO + 50 + i, producer=(*producer, 5 * i)), 10 + 5 * i)
    assert f'at least {95 - 5 * batches} acknowledged records' in net.losses()[0]['summary']


@pytest.mark.parametrize(
    ('idempotent', 'retry', 'offset'),
    [
        pytest.param(False, batch(LONG_AGO + 19, 8), 95, id='rebuilt'),
        pytest.param(True, batch(LONG_AGO + 19, producer=(7, 1, 0)), 95, id='new epoch'),
        pytest.param(True, batch(LONG_AGO + 50, producer=(7, 0, 95)), 95, id='new timestamp'),
        pytest.param(True, batch(LONG_AGO + 3, producer=(7, 0, 15)), 15, id='old batch'),
        pytest.param(False, batch(LONG_AGO + 50), -1, id='no offset'),
    ],
)
def test_a_retry_at_a_new_leader_is_no_loss(net, idempotent, retry, offset):
    net.fill(idempotent=idempotent)
    write(net.fail_over(), retry, offset)
    assert net.losses() == []


@pytest.mark.parametrize(
    ('topic_id', 'after', 'offset', 'count'),
    [
        pytest.param(None, {}, 0, 0, id='offsets restart'),
        pytest.param(None, {'epoch': 0}, 30, 0, id='same epoch'),
        pytest.param(None, {'cluster': 'west'}, 30, 0, id='other cluster'),
        pytest.param(b'a', {'topic_id': b'b'}, 30, 0, id='other topic ID'),
        pytest.param(b'a', {'topic_id': b'a'}, 0, 1, id='empty replica'),
    ],
)
def test_another_log_with_the_same_name_is_no_loss(net, topic_id, after, offset, count):
    net.fill(topic_id=topic_id)
    write(net.fail_over(**after), batch(LONG_AGO + 50), offset)
    assert len(net.losses()) == count


def test_a_topic_that_was_missing_in_between_is_no_loss(net):
    answer(send(net.fill(), batch(LONG_AGO + 40)), -1, UNKNOWN_TOPIC)
    write(net.fail_over(), batch(LONG_AGO + 50), 30)
    assert net.losses() == []


def test_a_constant_offset_is_no_loss(net):
    client = metadata(net.connect('writer'), 1, 0)
    for i in range(6):
        write(net.fail_over() if i == 5 else client, batch(LONG_AGO + i, i + 1, (7, 0, 10 * i)), 42)
    assert net.losses() == []


def test_a_response_that_is_overtaken_is_no_loss(net):
    late = send(net.fill(), batch(LONG_AGO + 40))
    write(net.fail_over(), batch(LONG_AGO + 50), 105)
    answer(late, 100)
    assert net.losses() == []


@pytest.mark.parametrize('reconnects', [False, True])
def test_new_batches_with_one_sequence_number_are_lost(net, reconnects):
    client = net.connect('writer')
    for i in range(3):
        write(net.connect('writer') if reconnects else client, batch(LONG_AGO + i, 2, (7, 0, 0)), 0)
    assert [one['summary'].split(') ')[1] for one in net.losses()] == [
        'lost at least 4 acknowledged records of orders: '
        'it reuses sequence numbers, so the broker takes new batches for retries'
    ] * (not reconnects)


def produce_for(net, seconds, age_of, sending=0, at_broker=0):
    """One request in each second. Times are in milliseconds."""
    client = metadata(net.connect('writer'), 1, 0)
    for i in range(seconds):
        net.pause(1000 - sending - at_broker)
        request = client.produce_bytes(batch(net.now() + 1000 - age_of(i)))
        client.send(True, request[:30])
        net.pause(sending)
        client.send(True, request[30:])
        net.pause(at_broker)
        answer(client, 5 * i)
    return net.findings('producer_backlog')


@pytest.mark.parametrize(
    ('times', 'reason'), [({'sending': 900}, 'more than the link carries'), ({'at_broker': 400}, 's old when writer')]
)
def test_records_that_wait_in_the_producer(net, times, reason):
    [found] = produce_for(net, 30, lambda i: 500 * i, **times)
    assert (found['severity'], found['client_id']) == ('warning', 'writer')
    assert reason in found['summary']


@pytest.mark.parametrize(
    'age_of',
    [
        pytest.param(lambda i: 60000 + 500 * i, id='never fresh'),
        pytest.param(lambda i: 3600000 * (i > 5), id='a backfill begins'),
        pytest.param(lambda i: 11000 * (i % 5 > 0), id='inherited'),
    ],
)
def test_old_timestamps_are_no_queue(net, age_of):
    assert produce_for(net, 30, age_of, sending=900) == []


@pytest.mark.parametrize('is_answered', [True, False])
def test_reconnects_after_timeouts_are_no_churn(net, is_answered):
    for i in range(12):
        client = send(net.connect('writer'), batch(LONG_AGO + i))
        net.pause(400)
        (answer(client, 5 * i) if is_answered else client).close()
    assert len(net.findings('connection_churn')) == is_answered


@pytest.mark.parametrize('other', ['writer', 'stranger'])
def test_hosts_with_one_client_id_share_a_quota(net, other):
    for host, name in enumerate([other, 'writer']):
        net.CLIENT = bytes([10, 0, 1, host + 1])
        answer(send(net.connect(name), batch(LONG_AGO + host)), 5 * host, ThrottleTimeMs=900)
    evidence = ' '.join(one['evidence'] for one in net.findings('throttled'))
    assert ('10.0.1.1 is throttled too, and has the same client ID' in evidence) == (other == 'writer')


@pytest.mark.parametrize(('results', 'pause', 'count'), [('aaaa', 4000, 1), ('aacaa', 6000, 0), ('aaaa', 1000, 0)])
def test_transactions_that_abort_in_a_row(net, results, pause, count):
    client = net.connect('writer')
    for result in results:
        client.ask('EndTxn', 1, TransactionalId='pay', Committed=result == 'c').answer()
        net.pause(pause)
    found = net.findings('no_progress')
    assert ['could not complete a transaction as pay for 12 s' in one['summary'] for one in found] == [True] * count


def test_a_timed_out_transaction_explains_why_its_group_reads_again(net):
    producer, consumer = net.connect('writer'), net.connect('reader').join(1)

    def resume():
        consumer.ask('OffsetFetch', 5, GroupId='billing', Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        consumer.answer(Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': 0}]}])
        consumer.fetch(0, HighWatermark=120, Records=batch(LONG_AGO, 120))

    producer.ask('InitProducerId', 1, TransactionalId='pay', TransactionTimeoutMs=10000).answer()
    resume()
    producer.ask('AddOffsetsToTxn', 1, TransactionalId='pay', GroupId='billing').answer()
    net.pause(16000)
    producer.ask('EndTxn', 1, TransactionalId='pay', Committed=True).answer(ErrorCode=INVALID_PRODUCER_EPOCH)
    resume()
    assert net.findings('reprocessing')[0]['symptom_of'] == 'transaction_timeout'
    assert net.findings('fenced')[0]['summary'].startswith('The producer is fenced, because')


@scenario('lost at least 70 acknowledged records')
def acknowledged_loss(net, faulty):
    client = metadata(net.connect('writer'), 1, 0)
    for i in range(20):
        write(client, batch(LONG_AGO + i), 5 * i)
    write(metadata(net.connect('writer', BROKERS[1]), 2, 1), batch(LONG_AGO + 50), 30 if faulty else 100)


@scenario('s old when writer')
def producer_backlog(net, faulty):
    client = metadata(net.connect('writer'), 1, 0)
    for i in range(30):
        net.pause(600)
        send(client, batch(1000 * (Traffic.START + i) + 600 - 500 * i * faulty))
        net.pause(400)
        answer(client, 5 * i)
