"""Runs a workload with kafka-python or librdkafka: main.py WORKLOAD SETTINGS, both JSON.

lab/incident.py describes the workload.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import logging
import sys
import time
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import confluent_kafka  # type: ignore[import-not-found, unused-ignore]
import kafka  # type: ignore[import-not-found, unused-ignore]

log = logging.getLogger('workload')


def keys(work: SimpleNamespace, round_number: int) -> Iterator[bytes]:
    for number in range(round_number * work.records, (round_number + 1) * work.records):
        yield b'hot' if number % 100 < work.hot_percent else b'key-%d' % number


def produce_kafka_python(work: SimpleNamespace, settings: dict[str, Any]) -> None:
    producer = kafka.KafkaProducer(bootstrap_servers=work.bootstrap, client_id=work.client, **settings)
    for number in range(work.rounds):
        time.sleep(work.pause_ms / 1000 if number else 0)
        for future in [producer.send(work.topic, b'x' * work.size, key) for key in keys(work, number)]:
            log.info('wrote to partition %d', future.get(work.seconds).partition)
        log.info('sent round %d', number)
    producer.close()


def consume_kafka_python(work: SimpleNamespace, settings: dict[str, Any]) -> None:
    settings = {'auto_offset_reset': 'earliest', 'group_id': work.group, **settings}
    consumer = kafka.KafkaConsumer(work.topic, bootstrap_servers=work.bootstrap, client_id=work.client, **settings)
    end = time.monotonic() + work.seconds
    while time.monotonic() < end:
        for records in consumer.poll(500, max_records=1).values():
            log.info('read offset %d', records[0].offset)
            time.sleep(work.pause_ms / 1000)
    consumer.close()


def produce_librdkafka(work: SimpleNamespace, settings: dict[str, Any]) -> None:
    producer = confluent_kafka.Producer({'bootstrap.servers': work.bootstrap, 'client.id': work.client, **settings})
    for number in range(work.rounds):
        time.sleep(work.pause_ms / 1000 if number else 0)
        for key in keys(work, number):
            producer.produce(work.topic, b'x' * work.size, key)
        if producer.flush(work.seconds) == 0:
            log.info('sent round %d', number)


def consume_librdkafka(work: SimpleNamespace, settings: dict[str, Any]) -> None:
    settings = {'auto.offset.reset': 'earliest', 'group.id': work.group, **settings}
    consumer = confluent_kafka.Consumer({'bootstrap.servers': work.bootstrap, 'client.id': work.client, **settings})
    consumer.subscribe([work.topic], on_assign=lambda _, partitions: log.info('assigned %d', len(partitions)))
    end = time.monotonic() + work.seconds
    while time.monotonic() < end:
        record = consumer.poll(0.2)
        if record is not None and not record.error():
            log.info('read offset %d', record.offset())
            if work.fault == 'commit_each':
                consumer.commit(message=record, asynchronous=False)
            time.sleep(work.pause_ms / 1000)
    consumer.close()


ACTIONS = {
    ('kafka-python', 'produce'): produce_kafka_python,
    ('kafka-python', 'consume'): consume_kafka_python,
    ('librdkafka', 'produce'): produce_librdkafka,
    ('librdkafka', 'consume'): consume_librdkafka,
}


def main() -> None:
    logging.basicConfig(level=logging.INFO)
    work = SimpleNamespace(**json.loads(sys.argv[1]))
    for _ in range(work.instances):
        try:
            ACTIONS[work.library, work.action](work, json.loads(sys.argv[2]))
        except kafka.errors.KafkaError:
            log.exception('the client gave up')


if __name__ == '__main__':
    main()
