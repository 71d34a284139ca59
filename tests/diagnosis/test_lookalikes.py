"""Each cause in a small capture, and a harmless capture that differs from it in one respect: see scenarios.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick, sampled

import pathlib
import re
import struct

import pytest

import kafkatest
import replaying
import scenarios
from kafkashark.commands.run import packets
from kafkatraffic import ACK, RST, Traffic, batch
from scenarios import scenario


def tls_record(kind, content):
    return struct.pack('>BHH', kind, 0x0303, len(content)) + content


def handshake(net):
    client = net.connect()
    client.send(True, tls_record(22, b'\1' + bytes(99)))
    client.send(False, tls_record(22, b'\2' + bytes(99)))
    return client


@scenario('kafka.test:9100', '2 refused')
def advertised_unreachable(net, faulty):
    net.connect().metadata([('kafka.test', 9100)])
    net.refuse('10.0.0.3', 9100)
    net.refuse('10.0.0.3', 9100)
    if not faulty:  # the broker was restarting
        net.connect(broker='10.0.0.3', port=9100).produce(batch())


@scenario('kafka.test:9092', 'keeps looking up')
def advertised_unresolvable(net, faulty):
    client = net.connect()
    for _ in range(6):
        client.metadata([('kafka.test', 9092)])
        net.pause(1000)
    if not faulty:
        client.produce(batch())


@scenario('10.0.0.2:9092')
def connection_failed(net, faulty):
    net.refuse(port=9092 if faulty else 5432)


@scenario('Brokers 1 and 2')
def same_advertised_address(net, faulty):
    net.connect().metadata([('10.0.0.2', 9092)] * 2).produce(batch(), error=6 if faulty else 0)  # else a proxy routes


@scenario('probably', '3 connections')
def sasl_missing(net, faulty):
    for _ in range(3):
        net.connect().ask('ApiVersions', 0).answer().ask('Metadata', 4).close(by_client=False)
    if not faulty:
        net.connect().metadata()


@scenario('log in with GSSAPI', 'offers only PLAIN, SCRAM-SHA-256')
def sasl_wrong_mechanism(net, faulty):
    client = net.connect().ask('SaslHandshake', 1, Mechanism='GSSAPI' if faulty else 'PLAIN')
    client.answer(ErrorCode=33 * faulty, Mechanisms=['PLAIN', 'SCRAM-SHA-256'])


@scenario('log in with PLAIN')
def sasl_on_plaintext(net, faulty):
    client = net.connect()
    if not faulty:  # a second handshake fails for another reason
        client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer()
    client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer(ErrorCode=34)


@scenario('probably a plaintext listener')
def tls_on_plaintext(net, faulty):
    for _ in range(2):
        client = net.connect()
        client.send(True, tls_record(22, b'\1' + bytes(99)))
        client.close(by_client=False)
    if not faulty:
        handshake(net)


@scenario('frame 5')
def plaintext_on_tls(net, faulty):
    client = net.connect()
    client.send(True, client.request_bytes('ApiVersions', 0) if faulty else tls_record(22, b'\1' + bytes(99)))
    client.send(False, tls_record(21, b'\2\x50'))


@scenario('encrypted record')
def untrusted_certificate(net, faulty):
    client = handshake(net)
    if not faulty:  # Finished, so that the alert is a close_notify
        client.send(True, tls_record(23, bytes(53)))
    client.send(True, tls_record(23, bytes(19)))
    client.close()


@scenario('sends Produce v2, which is too old', 'from v3 on')
def removed_version(net, faulty):
    client = net.connect().ask('ApiVersions', 0).answer(ApiKeys=[{'ApiKey': 0, 'MaxVersion': 13 if faulty else 9}])
    client.send(True, client.produce_bytes(b'', version=2))
    client.close(by_client=False)


@scenario('after 300 s', 'retransmitted for 1.4 s')
def idle_dropped(net, faulty):
    client = net.connect().metadata().produce(batch())
    net.pause(300000)
    client.ask('Metadata', 4)
    for timeout in 200, 400, 800:
        net.pause(timeout)
        net.frames.append(net.frames[-1])
    if not faulty:
        client.answer()


@scenario('after 300 s')
def idle_reset(net, faulty):
    client = net.connect().metadata().produce(batch())
    net.pause(300000)
    client.ask('Metadata', 4).control(False, RST)
    if faulty:
        net.connect().metadata()
    else:
        net.refuse()


@scenario('before the announced size')
def request_too_large(net, faulty):
    client = net.connect().produce(batch(size=1 if faulty else 40000))
    client.send(True, client.produce_bytes(batch(size=40000))[:10000])
    client.control(False, RST | ACK)


@scenario('orders-0')
def message_too_large(net, faulty):
    net.connect().produce(batch(size=5000), error=10 * faulty)


@scenario('at least 12 connections')
def connection_churn(net, faulty):
    clients = (net.connect(f'producer-{i}').produce(batch(2)) for i in range(12))
    for client in clients if faulty else list(clients):  # else they run side by side
        client.close()


@scenario('700 Produce requests')
def no_batching(net, faulty):
    client = net.connect()
    for _ in range(700):
        client.produce(batch())
        net.pause(14 if faulty else 50)


@scenario('orders-0', '600 of 600')
def hot_partition(net, faulty):
    client = net.connect().metadata(leaders=(1, 1, 1) if faulty else (1, 2, 3))  # else other brokers have the rest
    records = batch(50, size=150)
    for _ in range(12):
        client.produce(records)
        net.pause(2000)


@scenario('39 responses')
def metadata_storm(net, faulty):
    client = net.connect()
    for i in range(40):
        client.metadata(leaders=(1 if faulty else i,))


@scenario('8 Produce requests')
def stale_leader(net, faulty):
    client = net.connect()
    for _ in range(8):
        client.produce(batch(), error=6)
        net.pause(1000 if faulty else 10)


@scenario('offset 7 of orders-0', 'high watermark is 20')
def stuck_offset(net, faulty):
    client = net.connect()
    for i in range(6):  # else it pauses and resumes, and makes progress
        client.fetch(7 if faulty else i, HighWatermark=20, Records=batch(20))
        net.pause(500)


@scenario('skipped 90 offsets')
def offset_reset(net, faulty):
    replica = {'ReplicaId': -1 if faulty else 2}
    net.connect().fetch(10, request=replica, ErrorCode=1).fetch(100, request=replica)


@scenario('1 of 2 members')
def idle_consumers(net, faulty):
    client = net.connect().join(1, 'ab', partitions=())
    if not faulty:
        client.join(2, 'ab')
    for _ in range(3):
        net.pause(3000)
        client.heartbeat(1 if faulty else 2)


@scenario('no successful heartbeat of member a', '10000 ms')
def session_timeout(net, faulty):
    client = net.connect().join(1).heartbeat()
    net.pause(11000 if faulty else 3000)
    client.heartbeat(error=25)


@scenario('60 responses', 'MaxWaitMs 0')
def fetch_busy_loop(net, faulty):
    client = net.connect()
    for offset in range(60):
        client.fetch(offset, wait=0, Records=b'' if faulty else batch(offset=offset))


@scenario('59 OffsetCommit requests')
def commit_per_record(net, faulty):
    client = net.connect()
    for i in range(60):
        client.commit(100 + i * (1 if faulty else 50))


@scenario('at least 8 times')
def rebalance_storm(net, faulty):
    client = net.connect()
    for generation in range(1, 10):  # else the group grows
        client.join(generation, 'abcdefghi'[: 1 + generation % 2 if faulty else generation])


@scenario('from 490 to 2940')
def growing_lag(net, faulty):
    client = net.connect()
    for i in range(6):  # else it works off a backlog
        client.fetch(10 * i, HighWatermark=500 * (i + 1) if faulty else 3000, Records=batch(10, 10 * i))
        net.pause(3000)


@scenario('in one case by 42 ms')
def nagle_delay(net, faulty):
    client = net.connect()
    for _ in range(5):
        request = client.produce_bytes(batch())
        client.send(True, request[:30])
        net.pause(40)
        client.control(False)
        net.pause(0 if faulty else 60)  # else the application is slow
        client.send(True, request[30:])
        client.answer()


@scenario('The ListOffsets request', 'Requests of app (10.0.0.1) wait', 'in one case for 3.00 s')
def behind_long_poll(net, faulty):
    client = net.connect()
    for _ in range(3):  # else the broker is slow
        client.ask('Fetch', 11, MaxWaitMs=3000 if faulty else 500).ask('ListOffsets', 2)
        net.pause(3000)
        client.answer().answer()


@scenario('in one case for 2.0 s')
def slow_reader(net, faulty):
    client = net.connect().ask('Fetch', 11)
    response = client.response_bytes()
    client.send(False, response[:12])
    client.control(True, window=0 if faulty else 1000)
    net.pause(2000)
    client.control(True)
    client.send(False, response[12:])


@scenario('orders-0 for at least 70 s')
def hanging_transaction(net, faulty):
    client = net.connect().fetch(
        4, request={'IsolationLevel': 1, 'SessionEpoch': 0}, HighWatermark=9, LastStableOffset=4
    )
    net.pause(70000)
    forgotten = [] if faulty else [{'Topic': 'orders', 'Partitions': [0]}]
    client.ask('Fetch', 11, IsolationLevel=1, SessionId=5, SessionEpoch=1, ForgottenTopicsData=forgotten).answer()


@scenario('sequence number 3')
def producer_retry(net, faulty):
    for broker, cluster in ('10.0.0.2', 'east'), ('10.0.0.3', 'east' if faulty else 'west'):
        net.connect(broker=broker).metadata([(broker, 9092)], cluster=cluster).produce(batch(sequence=3))


@scenario('skipped 4')
def producer_gap(net, faulty):
    net.connect().produce(batch(sequence=0)).produce(batch(sequence=5), error=45 * faulty)


@scenario('from generation 1 to 2', '1 joined, 0 gone')
def rebalance(net, faulty):
    net.connect().metadata().join(1)  # the group moves to another coordinator, or another cluster has one of that name
    other = net.connect(broker='10.0.0.3').metadata([('10.0.0.3', 9092)], cluster='east' if faulty else 'west')
    other.join(2 if faulty else 1, 'ab')


@scenario('max.poll.interval.ms')
def poll_timeout(net, faulty):
    reason = 'consumer poll timeout has expired.' if faulty else 'the consumer is being closed'
    net.connect().ask('LeaveGroup', 5, GroupId='billing', Members=[{'Reason': reason}]).answer()


@scenario('MISSING_SOURCE_TOPICS')
def streams_not_ready(net, faulty):
    net.connect().ask('StreamsGroupHeartbeat', 0, GroupId='billing').answer(Status=[{'StatusCode': 1 if faulty else 3}])


@scenario('from offset 17')
def truncation(net, faulty):
    partition = {'DivergingEpoch': {'Epoch': 2, 'EndOffset': 17 if faulty else -1}}
    net.connect().ask('Fetch', 12).answer(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])


@scenario('Topic orders')
def missing_topic(net, faulty):
    client = net.connect()
    for i in range(6):
        client.metadata(error=3 * (faulty or i < 2))


@scenario('orders-0')
def under_replicated(net, faulty):
    net.connect().metadata(in_sync=() if faulty else (1,))


@scenario('700 ms')
def throttled(net, faulty):
    net.connect().produce(batch(), ThrottleTimeMs=700 * faulty)


@scenario('Fetch response from broker 10.0.0.2:9092: 2.0 s at the broker')
def slow(net, faulty):
    client = net.connect().ask('Fetch', 11, MaxWaitMs=0 if faulty else 2000)
    net.pause(2000)
    client.answer()


@scenario('closes the connection without answering')
def unanswered(net, faulty):
    client = net.connect().metadata().ask('Metadata', 4)
    if not faulty:
        client.answer()
        net.frames.pop()
    client.close(by_client=False)


@scenario('TOPIC_AUTHORIZATION_FAILED')
def access_denied(net, faulty):
    net.connect().produce(batch(), error=29 * faulty)


@scenario('OFFSET_OUT_OF_RANGE')
def data_loss(net, faulty):
    net.connect().fetch(10, request={'ReplicaId': -1 if faulty else 2}, ErrorCode=1)


@scenario('ILLEGAL_GENERATION')
def fenced(net, faulty):
    net.connect().heartbeat(error=22 if faulty else 27)


@scenario('UNSUPPORTED_VERSION')
def error_code(net, faulty):
    net.connect().ask('Heartbeat' if faulty else 'ApiVersions', 0).answer(ErrorCode=35)


@scenario('COORDINATOR_NOT_AVAILABLE')
def retriable_error(net, faulty):
    net.connect().heartbeat(error=15 if faulty else 27)


@scenario('100 bytes were sent')
def dropped_packets(net, faulty):
    client = net.connect()
    request = client.produce_bytes(batch(size=300))
    for part in request[:200], request[200:300], request[300:]:
        client.send(True, part)
    middle = net.frames.pop(-2)
    if not faulty:
        net.frames.append(middle)
    client.answer()


@scenario('marked the recording')
def incomplete_recording(net, faulty):
    net.connect().produce(batch())
    mark = packets.INCOMPLETE_MARK if faulty else packets.MARK
    syn = bytearray(net.frames[0] + mark)
    struct.pack_into('>H', syn, 16, len(syn) - 14)  # the total length of IP
    syn[46] += len(mark) // 4 << 4  # the header length of TCP
    net.frames[0] = bytes(syn)


@scenario('cut off')
def snaplen(net, faulty):
    net.connect().produce(batch(size=1000 if faulty else 10))
    return 900


@scenario('1 of 1 connections')
def one_direction(net, faulty):
    client = net.connect(late=True)
    for _ in range(4):  # else the broker has not answered yet
        client.ask('Metadata', 4)
        if faulty:
            client.answer()
            net.frames.pop()


@scenario('copies')
def duplicate_packets(net, faulty):
    client = net.connect()
    for _ in range(3):
        client.ask('Metadata', 4)
        net.pause(-1 if faulty else 200)  # else a retransmission
        net.frames.append(net.frames[-1])
        client.answer()


@scenario('remain encrypted')
def tls_not_decrypted(net, faulty):
    client = net.connect(port=9093 if faulty else 443, late=True)
    client.send(True, tls_record(23, bytes(100)))
    client.send(False, tls_record(23, bytes(100)))


@scenario('1 topic ID')
def topic_ids_without_names(net, faulty):
    client = net.connect().ask('Fetch', 13, Topics=[{'TopicId': b'x' * 16}]).answer()
    if not faulty:
        client.ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': b'x' * 16}])


@scenario('busiest port is 7777')
def no_kafka(net, faulty):
    client = net.connect(port=7777)
    client.send(True, b'hello\n' if faulty else client.request_bytes('Metadata', 4, Topics=[{'Name': 'orders'}]))


@scenario('Metadata v4 request')
def malformed(net, faulty):
    client = net.connect().metadata()
    request = client.request_bytes('Metadata', 4, Topics=[{'Name': 'orders'}])
    if faulty:
        client.request(request[4:-4])
    else:  # the capture ends
        client.send(True, request[:-4])


@scenario('Kafka 0.7')
def not_analyzed(net, faulty):
    client = net.connect()
    client.request(
        struct.pack('>hh6siqi', 1, 6, b'orders', 0, 0, 1000) if faulty else client.request_bytes('Fetch', 0)[4:]
    )


@scenario('Heartbeat v5', 'is read as v4')
def newer_version(net, faulty):
    net.connect().ask('Heartbeat', 5 if faulty else 4, GroupId='billing').answer()


@scenario('advertises 2', 'only 1 of 2 brokers')
def partial_view(net, faulty):
    net.connect().metadata([('a.test', 9092), ('b.test', 9092)])
    if not faulty:
        net.connect(broker='10.0.0.3').produce(batch())


def findings(net, folder):
    net.write(folder / 'traffic.pcap')
    return replaying.findings(folder / 'traffic.pcap')


@pytest.mark.parametrize(('pause', 'expected'), [(0, ['no_batching']), (200, [])])
def test_a_synchronous_producer_is_limited_by_a_long_round_trip(tmp_path, pause, expected):
    net = Traffic()
    client = net.connect()
    for _ in range(50):
        client.stream(True, client.produce_bytes(batch()))
        net.pause(280)
        client.answer()
        net.pause(pause)
    assert [one['cause'] for one in findings(net, tmp_path)] == expected


def test_a_full_window_is_not_nagle(tmp_path):
    net = Traffic()
    client = net.connect()
    request = client.produce_bytes(batch(size=20000))
    for start in range(0, len(request), 1448):
        client.send(True, request[start : start + 1448])
        net.pause(40)
        client.control(False)
    client.answer()
    [finding] = findings(net, tmp_path)
    assert finding['summary'].endswith('sending the request')


def test_a_member_that_dies_is_found_without_its_join(tmp_path):
    net = Traffic()
    net.connect('dead', late=True).ask('Heartbeat', 2, GroupId='billing', GenerationId=4, MemberId='b').answer()
    net.pause(45000)
    net.connect(late=True).join(5)
    first = findings(net, tmp_path)[0]
    assert (first['cause'], first['client_id']) == ('session_timeout', 'dead')
    assert 'probably after a session timeout' in first['summary']


@pytest.mark.parametrize('lost', [[-4], [-2], [-4, -2]])
def test_a_lost_long_poll_does_not_make_the_broker_slow(tmp_path, lost):
    net = Traffic()
    client = net.connect().metadata().ask('Fetch', 11, MaxWaitMs=3000).ask('ListOffsets', 2)
    net.pause(3000)
    client.answer().answer()
    for index in lost:
        net.frames[index] = bytes(60)
    client.metadata()
    assert [one['cause'] for one in findings(net, tmp_path)] == ['dropped_packets']


def test_a_request_above_the_default_limit_is_too_large(tmp_path):
    net = Traffic()
    client = net.connect().metadata()
    client.send(True, struct.pack('>i', 120_000_000) + client.produce_bytes(batch())[4:])
    client.control(False, RST | ACK)
    first, symptom = findings(net, tmp_path)
    assert (first['client_id'], symptom['symptom_of']) == ('app', 'request_too_large')
    assert '120000000 bytes' in first['summary']


def test_each_cause_has_a_scenario():
    root = pathlib.Path(kafkatest.ROOT)
    source = ''.join(
        path.read_text(encoding='utf-8')
        for path in [*root.glob('diagnosis/causes/*/*.c'), *root.glob('diagnosis/harm/*.c')]
    )
    causes = set(re.findall(r'\.name = "(\w+)"', source))
    tests = ''.join(path.read_text(encoding='utf-8') for path in (root / 'tests/diagnosis').glob('test_*.py'))
    scenarios = set(re.findall(r'^def (\w+)\(net, faulty\)', tests, re.M))
    assert causes - scenarios == {'late_segments'}  # see connections/test_encrypted.py


@pytest.mark.parametrize(
    ('cause', 'java', 'librdkafka'),
    [
        ('behind_long_poll', 'Lower fetch.max.wait.ms, or', 'Lower fetch.wait.max.ms, or'),
        ('fetch_busy_loop', 'Set fetch.max.wait.ms to', 'Set fetch.wait.max.ms to'),
        ('hot_partition', 'another partitioner.class. ', 'another partitioner. '),
        ('metadata_storm', 'Check metadata.max.age.ms, ', 'Check topic.metadata.refresh.interval.ms, '),
        ('no_batching', 'check batch.size.', 'check batch.size and batch.num.messages.'),
        ('offset_reset', 'and none reports', 'and error reports'),
        ('producer_gap', 'raise delivery.timeout.ms if', 'raise message.timeout.ms if'),
        ('producer_retry', 'exceeded request.timeout.ms.', 'exceeded request.timeout.ms or socket.timeout.ms.'),
        ('rebalance_storm', 'one poll (Java: max.poll.records). ', 'one poll. '),
        ('request_too_large', "producer's max.request.size; ", "producer's message.max.bytes; "),
        ('sasl_missing', 'in sasl.jaas.config. ', 'in sasl.username and sasl.password. '),
        ('stale_leader', 'lower metadata.max.age.ms. ', 'lower topic.metadata.refresh.interval.ms. '),
        ('unanswered', 'after request.timeout.ms.', 'after socket.timeout.ms.'),
    ],
)
def test_advice_fits_the_library(tmp_path, cause, java, librdkafka):
    def advice(*libraries):
        def build(net, faulty):
            for name in libraries:
                net.connect().ask('ApiVersions', 3, ClientSoftwareName=name, ClientSoftwareVersion='1').answer()
            return globals()[cause](net, faulty)

        return next(one['advice'] for one in scenarios.findings(build, True, tmp_path) if one['cause'] == cause)

    assert java in advice('apache-kafka-java')
    assert librdkafka in advice('confluent-kafka-python')
    both = advice()
    assert '(librdkafka: ' in both or '(Java: ' in both
    assert advice('sarama') == advice('apache-kafka-java', 'librdkafka') == both
