"""Builds the unnoticed changes that no recording offers. Each function adds traffic to an Application of conftest.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import Any

from run_changes import ACCEPT, RELEASE

NOT_LEADER_OR_FOLLOWER = 6
BROKER = {'ResourceType': 4, 'ResourceName': '1'}
TOPIC_ID = bytes(range(16))


def keyless_order(app: Any, is_changed: bool) -> None:
    app.write(*sorted(['a', 'b'], reverse=is_changed))


def repartition_order(app: Any, is_changed: bool) -> None:
    app.write(*sorted(['k=a', 'k=b'], reverse=is_changed), topic='billing-sums-repartition').commit(1)


def keyless_partition(app: Any, is_changed: bool) -> None:
    app.write('a', partition=1 if is_changed else 0)


def early_commit(app: Any, is_changed: bool) -> None:
    if is_changed:
        app.commit(1).write('k=a', topic='invoices')
    else:
        app.write('k=a', topic='invoices').commit(1)


def other_unread_record(app: Any, is_changed: bool) -> None:
    app.write('a', 'b').write('c', 'd', partition=1)
    app.commit(*sorted([1, 2], reverse=is_changed))


def other_accepted_record(app: Any, is_changed: bool) -> None:
    app.client.ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': TOPIC_ID}])
    app.write('k=a', 'k=b')
    batch = {'FirstOffset': 0, 'LastOffset': 1, 'AcknowledgeTypes': sorted([ACCEPT, RELEASE], reverse=is_changed)}
    topic = {'TopicId': TOPIC_ID, 'Partitions': [{'AcknowledgementBatches': [batch]}]}
    app.client.ask('ShareAcknowledge', 1, GroupId='workers', Topics=[topic])
    app.client.answer(Responses=[{'TopicId': TOPIC_ID, 'Partitions': [{}]}])


def split_transaction(app: Any, is_changed: bool) -> None:
    app.start().write('k=a', epoch=0)
    if is_changed:
        app.end()
    app.write('k=b', epoch=0, sequence=1).end()


def set_config(app: Any, name: str, value: str) -> None:
    resource = BROKER | {'Configs': [{'Name': name, 'Value': value}]}
    app.client.ask('IncrementalAlterConfigs', 1, Resources=[resource]).answer(Responses=[BROKER])


def repeated_setting(app: Any, is_changed: bool) -> None:
    for _ in range(2 if is_changed else 1):
        set_config(app, 'log.retention.ms', '1000')


def other_password(app: Any, is_changed: bool) -> None:
    set_config(app, 'ssl.key.password', 'second' if is_changed else 'first')


def retried_write(app: Any, is_changed: bool) -> None:
    if is_changed:
        app.write('k=a', error=NOT_LEADER_OR_FOLLOWER)
    app.write('k=a')


def split_batch(app: Any, is_changed: bool) -> None:
    if is_changed:
        app.write('k=a').write('k=b')
    else:
        app.write('k=a', 'k=b')


def no_idempotence(app: Any, is_changed: bool) -> None:
    if is_changed:
        app.write('k=a')
    else:
        app.start().write('k=a', sequence=0)


def other_cluster(app: Any, is_changed: bool) -> None:
    address = '10.0.0.4' if is_changed else '10.0.0.3'
    app.client = app.traffic.connect(broker=address)
    app.client.metadata(brokers=[(address, 9092)], cluster=f'cluster-{address}')
    app.write('k=a')


BUILT_CHANGES = {
    keyless_order: 'Record order',
    repartition_order: 'Record order',
    keyless_partition: 'Partitions',
    early_commit: 'Step order',
    other_unread_record: 'Offsets',
    other_accepted_record: 'Share groups',
    split_transaction: 'Attempts',
    repeated_setting: 'Attempts',
    retried_write: 'Batches and retries',
    split_batch: 'Batches and retries',
    no_idempotence: 'Client settings',
    other_password: 'Secrets',
    other_cluster: 'Selection',
}
