"""Incidents of producers.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from lab.incident import JAVA, KAFKA_PYTHON, KAFKAJS, LIBRDKAFKA, Run, Settings, incident


def move_leader(run: Run, settings: Settings, fault: str = '') -> None:
    """Moves the partition from broker 1 to broker 2 while a producer writes to it."""
    topics = [{'topic': run.incident.topic, 'partitionAssignment': [{'partition': 0, 'replicas': [2]}]}]
    producer = run.background('produce', settings, rounds=40, records=6, pause_ms=400, fault=fault)
    with run.recording(), producer:
        producer.wait_log('sent round 3')
        run.unrecorded('alterPartitionReassignments', {'topics': topics})
        producer.wait_end()
    run.confirm('not the leader')


@incident(45, 'pier', JAVA)
def request_too_large(run: Run) -> None:
    """A record of 450,000 bytes exceeds socket.request.max.bytes (400000)."""
    settings = {'request.timeout.ms': 5000, 'delivery.timeout.ms': 8000, 'retries': 2}
    run.record('produce', settings, size=450_000)
    run.confirm(r'size = 450\d+ larger than 400000')


@incident(46, 'quay', KAFKAJS, topic_settings={'max.message.bytes': '5000'})
def message_too_large(run: Run) -> None:
    """A batch of 20 small records exceeds the topic's max.message.bytes (5000)."""
    run.record('produce', records=20, size=400)
    run.confirm('larger than the max message size')


@incident(47, 'rudder', JAVA)
def connection_churn(run: Run) -> None:
    """The application makes a new producer, with a new default client ID, for each of 25 records."""
    run.record('produce', instances=25, client='', pause_ms=300)
    run.confirm('Closing the Kafka producer', 25)


@incident(48, 'sail', KAFKAJS, leaders=(1, 2, 1))
def no_batching(run: Run) -> None:
    """600 small records are sent to two brokers, each in a request of its own."""
    run.record('produce', rounds=600, pause_ms=2)
    run.confirm('sent round', 600)


@incident(49, 'tiller', KAFKA_PYTHON, leaders=(1, 2) * 3)
def hot_partition(run: Run) -> None:
    """85% of 3000 records have one key; the topic has six partitions on two brokers."""
    run.record('produce', {'linger_ms': 100}, rounds=15, records=200, size=10, hot_percent=85)
    run.confirm(r'wrote to partition (\d)\n(?:.*partition \1\n){80}', 30)


@incident(50, 'undertow', KAFKAJS)
def metadata_storm(run: Run) -> None:
    """A client asks 300 times, 30 ms apart, for metadata that does not change."""
    run.record('fetchTopicMetadata', {'topics': [run.incident.topic]}, rounds=300, pause_ms=30)
    run.confirm('called round', 300)


@incident(51, 'vessel', KAFKAJS)
def stale_leader(run: Run) -> None:
    """The partition moves to broker 2; a producer whose metadata refresh is disabled keeps writing to broker 1."""
    move_leader(run, {'retry': {'retries': 0}}, 'freeze_metadata')
    run.confirm('not the leader', 20)


@incident(52, 'wharf', KAFKAJS)
def none_leader_moves(run: Run) -> None:
    """Healthy: the partition moves to broker 2, and the producer follows after NOT_LEADER_OR_FOLLOWER."""
    move_leader(run, {})
    run.confirm('sent round', 40)


@incident(53, 'yawl', JAVA, leaders=(1, 2) * 2, advertised='broker-{node}.harbor.test')
def none_sticky_partitioner(run: Run) -> None:
    """Healthy: 1200 tiny records without keys stick to one partition; the advertised names work."""
    run.record('produce', {'linger.ms': 100}, rounds=12, records=100, size=4, pause_ms=300)
    run.confirm('wrote yawl', 1200)


@incident(54, 'zephyr', KAFKAJS, advertised='broker-{node}.harbor.test')
def none_monitor(run: Run) -> None:
    """Healthy: a monitor asks for metadata every 3 s and has no reason to dial the advertised names."""
    run.record('fetchTopicMetadata', {'topics': [run.incident.topic]}, rounds=6, pause_ms=3000)
    run.confirm('called round', 6)


@incident(55, 'atoll', KAFKAJS, protocol='SSL')
def tls_not_decrypted(run: Run) -> None:
    """Three short-lived producers work over TLS 1.3; the capture has no keys."""
    run.record('produce', {'ssl': {'rejectUnauthorized': False}}, instances=3, rounds=3, records=10, pause_ms=300)
    run.confirm('sent round', 9)


@incident(80, 'flotilla', JAVA)
def no_batching_pipelined(run: Run) -> None:
    """With batch.size 0 each of 400 records has a request of its own, although the application does not wait."""
    run.record('produce', {'batch.size': 0}, records=400)
    run.confirm('wrote flotilla', 400)


@incident(81, 'gulf', LIBRDKAFKA, leaders=(1, 2))
def none_acks_0(run: Run) -> None:
    """Healthy: a producer with acks=0 writes a batch every 2 s and gets no responses."""
    run.record('produce', {'acks': 0}, rounds=8, records=20, pause_ms=2000)
    run.confirm('sent round', 8)
