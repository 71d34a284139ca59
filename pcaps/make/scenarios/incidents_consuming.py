"""Incidents of consumers and their groups.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import time

from lab.incident import JAVA, KAFKA_PYTHON, KAFKAJS, LIBRDKAFKA, Run, Settings, incident

KIP_848: Settings = {'group.protocol': 'consumer'}
QUICK_KAFKAJS = {'heartbeatInterval': 500, 'maxWaitTimeInMs': 500}


def consume_live(run: Run, settings: Settings, records: int, pause_ms: int) -> None:
    """Records a consumer while an unrecorded producer writes `records` twice a second."""
    with run.recording(), run.background('consume', settings, seconds=36, pause_ms=pause_ms) as consumer:
        run.unrecorded('produce', rounds=70, records=records, size=10, pause_ms=500)
        consumer.wait_end()
    run.confirm('read offset', 50)


def restart_member(run: Run, settings: Settings, times: int, seconds: int) -> None:
    """One member stays in the group while another joins and leaves."""
    with run.background('consume', settings, seconds=300) as steady, run.recording():
        steady.wait_log('has joined the group|assigned')
        run.client('consume', settings, instances=times, seconds=seconds, client=f'{run.incident.word}-restarting')


@incident(56, 'beacon', LIBRDKAFKA)
def commit_per_record(run: Run) -> None:
    """The consumer commits synchronously after each of 300 records."""
    run.unrecorded('produce', records=300)
    run.record('consume', {'enable.auto.commit': False}, fault='commit_each', seconds=20)
    run.confirm('read offset', 300)


@incident(57, 'cargo', KAFKAJS, leaders=(1, 2, 1))
def commit_per_record_partitions(run: Run) -> None:
    """With autoCommitThreshold 1 the consumer commits after each of 200 records of three partitions."""
    run.unrecorded('produce', records=200)
    run.record('consume', QUICK_KAFKAJS, fault='commit_each', pause_ms=30, seconds=18)
    run.confirm('read offset', 200)


@incident(58, 'dinghy', KAFKAJS, leaders=(1, 2))
def rebalance_storm(run: Run) -> None:
    """A member of a classic group restarts eight times."""
    restart_member(run, QUICK_KAFKAJS, 8, 2)
    run.confirm('Stabilized group dinghy-readers', 8)


@incident(59, 'estuary', LIBRDKAFKA, leaders=(1, 2))
def rebalance_storm_kip848(run: Run) -> None:
    """A member of a KIP-848 group restarts eight times."""
    restart_member(run, KIP_848, 8, 5)
    run.confirm('estuary-readers.*Bumped group epoch', 14)


@incident(60, 'ferry', JAVA)
def rebalance_storm_max_poll(run: Run) -> None:
    """Processing takes longer than max.poll.interval.ms, so the member leaves and rejoins after every poll."""
    run.unrecorded('produce', records=100)
    settings = {'max.poll.interval.ms': 2000, 'max.poll.records': 10, 'heartbeat.interval.ms': 500}
    run.record('consume', settings, pause_ms=350, seconds=32)
    run.confirm('consumer poll timeout has expired', 6)


@incident(61, 'gangway', KAFKA_PYTHON)
def growing_lag(run: Run) -> None:
    """About 100 records a second arrive and 30 are processed; the fetch offset falls behind."""
    consume_live(run, {'max_partition_fetch_bytes': 2000}, 50, 30)


@incident(62, 'hull', LIBRDKAFKA)
def growing_lag_prefetched(run: Run) -> None:
    """About 100 records a second arrive and 20 are processed; prefetching keeps up, so only commits show the lag."""
    consume_live(run, {}, 50, 50)


@incident(63, 'isle', JAVA)
def stuck_offset(run: Run) -> None:
    """The consumer cannot parse offset 13, seeks back, and fetches it again and again."""
    run.unrecorded('produce', rounds=3, records=10)
    run.record('consume', poison=13, pause_ms=100, seconds=16)
    run.confirm('cannot parse offset 13', 8)


@incident(64, 'jib', KAFKAJS)
def stuck_offset_backoff(run: Run) -> None:
    """The handler throws on offset 4; the consumer retries with backoff, crashes and restarts."""
    run.unrecorded('produce', records=12)
    run.record('consume', QUICK_KAFKAJS, poison=4, seconds=25)
    run.confirm('cannot parse offset 4', 8)


@incident(65, 'ketch', JAVA)
def offset_reset(run: Run) -> None:
    """Committed offset 25 is deleted; the consumer resets to the earliest, 60, and skips 35 records."""
    run.unrecorded('produce', records=25)
    run.unrecorded('consume', QUICK_KAFKAJS, seconds=3)
    run.unrecorded('produce', rounds=11, records=5)
    partitions = [{'partition': 0, 'offset': '60'}]
    run.unrecorded('deleteTopicRecords', {'topic': run.incident.topic, 'partitions': partitions})
    run.record('consume')
    run.confirm('offset=25.*out of range')


@incident(66, 'lantern', JAVA, leaders=(1, 2, 1))
def idle_consumers_kip848(run: Run) -> None:
    """Five members of a KIP-848 group share three partitions, so two get nothing."""
    run.unrecorded('produce', records=30)
    run.record('consume', KIP_848, members=5, client='', seconds=30)
    run.confirm('ended with 0 partitions', 2)


@incident(67, 'marina', JAVA)
def session_timeout_kip848(run: Run) -> None:
    """A member of a KIP-848 group is paused until the broker's session timeout of 9 s removes it."""
    run.unrecorded('produce', records=5)
    with run.recording(), run.background('consume', KIP_848, seconds=32) as consumer:
        consumer.wait_log('read offset 4')
        time.sleep(4)
        with consumer.paused():
            time.sleep(13)
        consumer.wait_end()
    run.confirm('marina-readers.*session expired')


@incident(68, 'nautilus', KAFKAJS, leaders=(1, 2))
def session_timeout(run: Run) -> None:
    """A handler takes 11 s, in which KafkaJS sends no heartbeat; the session timeout is 7 s."""
    run.unrecorded('produce', records=6)
    run.record('consume', QUICK_KAFKAJS | {'sessionTimeout': 7000}, pause_ms=11000, seconds=18)
    run.confirm('nautilus-readers has failed')


@incident(69, 'outrigger', KAFKAJS)
def fetch_busy_loop(run: Run) -> None:
    """With minBytes 0 the broker answers every empty Fetch at once, although the fetch wait is 5 s."""
    run.record('consume', {'minBytes': 0, 'logLevel': 5}, seconds=4)
    run.confirm('Request Fetch', 120)


@incident(70, 'pontoon', JAVA)
def behind_long_poll(run: Run) -> None:
    """endOffsets() waits behind an idle Fetch of 2 s on the same connection."""
    run.record('consume', {'fetch.max.wait.ms': 2000}, fault='end_offsets', seconds=16)
    run.confirm(r'endOffsets took \d{4} ms', 3)


@incident(71, 'reef', LIBRDKAFKA)
def slow_reader(run: Run) -> None:
    """The consumer is paused while a Fetch response of 300 kB arrives, so its window is zero for seconds."""
    settings = {'fetch.wait.max.ms': 10000, 'socket.receive.buffer.bytes': 16384}
    run.unrecorded('produce')
    with run.recording(), run.background('consume', settings, seconds=16) as consumer:
        consumer.wait_log('read offset 0')
        time.sleep(1)
        with consumer.paused():
            run.unrecorded('produce', records=30, size=10000)
            time.sleep(3)
        consumer.wait_end()
    run.confirm('read offset 30')


@incident(72, 'schooner', KAFKA_PYTHON)
def none_catching_up(run: Run) -> None:
    """Healthy: a consumer starts 2000 records behind and catches up while more arrive."""
    run.unrecorded('produce', rounds=20, records=100, size=10)
    consume_live(run, {'max_partition_fetch_bytes': 4000}, 5, 4)
    run.confirm('read offset 2200')


@incident(73, 'tide', KAFKAJS)
def none_quiet_topic(run: Run) -> None:
    """Healthy: two records a second arrive, and the consumer commits after each fetch, which has one record."""
    consume_live(run, {}, 1, 0)


@incident(74, 'voyage', LIBRDKAFKA, leaders=(1, 2) * 3)
def none_scale_out_kip848(run: Run) -> None:
    """Healthy: a second member joins a KIP-848 group, has no partitions for a moment, works and leaves."""
    run.unrecorded('produce', records=60)
    restart_member(run, KIP_848, 1, 15)
    run.confirm('assigned 3')


@incident(75, 'windlass', KAFKAJS)
def none_replays(run: Run) -> None:
    """Healthy: six groups with one client ID read the same records from the start, one after the other."""
    run.unrecorded('produce', records=20)
    with run.recording():
        for number in range(6):
            run.client('consume', QUICK_KAFKAJS, group=f'windlass-{number}', seconds=2)
    run.confirm('read offset 19', 6)


@incident(76, 'bowsprit', KAFKAJS, leaders=(1, 2))
def session_timeout_crash(run: Run) -> None:
    """A member is killed; its partition is not read until the session timeout of 10 s has passed."""
    settings = QUICK_KAFKAJS | {'sessionTimeout': 10000}
    with run.recording(), run.background('consume', settings, seconds=24, client='bowsprit-survivor') as survivor:
        survivor.wait_log('has joined the group')
        with run.background('consume', settings, seconds=60) as killed:
            killed.wait_log('has joined the group')
            time.sleep(4)
        survivor.wait_end()
    run.confirm('bowsprit-readers has failed')


@incident(77, 'capstan', KAFKAJS)
def none_low_latency(run: Run) -> None:
    """Healthy: the consumer keeps up with 20 records a second, so each fetch and each commit covers one record."""
    with run.recording(), run.background('consume', QUICK_KAFKAJS, seconds=14) as consumer:
        consumer.wait_log('has joined the group')
        run.unrecorded('produce', rounds=150, pause_ms=45)
        consumer.wait_end()
    run.confirm('read offset', 100)


@incident(78, 'drift', LIBRDKAFKA)
def poll_timeout(run: Run) -> None:
    """Each record takes 8 s and max.poll.interval.ms is 6 s; librdkafka's LeaveGroup gives no reason."""
    run.unrecorded('produce', records=20)
    settings = {'max.poll.interval.ms': 6000, 'session.timeout.ms': 6000, 'heartbeat.interval.ms': 1000}
    run.record('consume', settings, pause_ms=8000, seconds=34)
    run.confirm('MAXPOLL', 3)


@incident(79, 'eddy', KAFKA_PYTHON)
def growing_lag_stalled(run: Run) -> None:
    """The application hangs on its first record while heartbeats go on and a captured producer keeps writing."""
    with run.recording(), run.background('consume', pause_ms=90000, seconds=60):
        run.client('produce', library=KAFKAJS, client='eddy-writer', rounds=40, records=50, size=4, pause_ms=1000)
    run.confirm('read offset 0')
