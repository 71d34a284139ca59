"""Lists the changes of recorded runs that concern more than a leaf: records, offsets, settings and delivery.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
from collections.abc import Callable
from fnmatch import fnmatch
from functools import partial
from typing import Any, NamedTuple

import kafkarecords
from record_leaves import json_encoder
from recorded_messages import CODEC_BITS, Message, Record
from recorded_runs import BROKER_PORT, Run, Write

ACCEPT, RELEASE, REJECT = 1, 2, 3  # KIP-932


class Change(NamedTuple):
    program: str
    name: str
    apply: Callable[[Run], None]
    row: str | None  # the subject in the table "What is not noticed", or None if the check must fail
    kind: tuple = ()  # is equal for similar changes of different leaves


def writes_to(run: Run, topic: str) -> list[Write]:
    return [write for write in run.writes if fnmatch(write.topic, topic) and not write.is_aborted]


def shift_offsets(run: Run, write: Write, step: int) -> None:
    """Adjust later offsets and sequences to a batch's new size, so that they do not give the change away."""
    base = write.result['BaseOffset']
    for later in writes_to(run, write.topic):
        if later.partition == write.partition and later.result['BaseOffset'] > base:
            later.result['BaseOffset'] += step
            if later.batch.producer == write.batch.producer and later.batch.sequence > 0:
                later.batch.sequence += step
    for topic, commit in run.commits():
        if (topic, commit['PartitionIndex']) == (write.topic, write.partition) and commit['CommittedOffset'] > base:
            commit['CommittedOffset'] += step


def remove_write(run: Run, write: Write) -> None:
    for request in run.requests('Produce'):
        for topic in request.fields['TopicData']:
            topic['PartitionData'] = [entry for entry in topic['PartitionData'] if entry['Records'] is not write.batch]
        for topic in request.response['Responses']:
            topic['PartitionResponses'] = [entry for entry in topic['PartitionResponses'] if entry is not write.result]


def lose_record(run: Run, topic: str) -> tuple[Write, Record]:
    write = writes_to(run, topic)[-1]
    record = write.batch.records.pop()
    shift_offsets(run, write, -1)
    if not write.batch.records:
        remove_write(run, write)
    return write, record


def add_record(run: Run, write: Write, record: Record) -> None:
    write.batch.records.append(record)
    shift_offsets(run, write, 1)


def double_record(run: Run, topic: str) -> None:
    write = writes_to(run, topic)[-1]
    add_record(run, write, write.batch.records[-1])


def move_to_partition(run: Run, topic: str) -> None:
    source, record = lose_record(run, topic)
    targets = [write for write in writes_to(run, topic) if write.partition != source.partition]
    add_record(run, targets[-1], record)


def move_to_topic(run: Run, topic: str, target: str) -> None:
    source, record = lose_record(run, topic)
    targets = [write for write in writes_to(run, target) if write.partition == source.partition]
    add_record(run, targets[-1], record)


def swap_records(run: Run, topic: str, same_key: bool) -> None:
    """Swap two records of a partition. If their keys differ, they are neighbors, so each key keeps its order."""
    for partition in range(3):
        writes = [write for write in writes_to(run, topic) if write.partition == partition]
        records = [record for write in writes for record in write.batch.records]
        pairs = itertools.combinations(records, 2) if same_key else itertools.pairwise(records)
        for first, second in pairs:
            if (first.parts['key'] == second.parts['key']) == same_key:
                first.parts, second.parts = second.parts, first.parts
                return


def first_record(run: Run, topic: str) -> Record:
    return writes_to(run, topic)[0].batch.records[0]


def backdate_record(run: Run, topic: str) -> None:
    first_record(run, topic).timestamp_delta -= 86_400_000


def reverse_headers(run: Run, topic: str) -> None:
    record = first_record(run, topic)
    record.parts = dict(reversed(record.parts.items()))


def reverse_members(run: Run, topic: str) -> None:
    parts = first_record(run, topic).parts
    members = json.loads(parts['value']).items()
    parts['value'] = json_encoder(parts['value'])(dict(reversed(members)))


def write_seconds(run: Run, topic: str, member: str) -> None:
    parts = first_record(run, topic).parts
    milliseconds = b'%d' % json.loads(parts['value'])[member]
    parts['value'] = parts['value'].replace(milliseconds, milliseconds[:-3])


def write_tombstone(run: Run, topic: str) -> None:
    first_record(run, topic).parts['value'] = None


def change_aborted_record(run: Run) -> None:
    record = next(record for write, record in run.records() if write.is_aborted)
    record.parts['value'] = b'other'


def replace_in_records(run: Run, old: bytes, new: bytes) -> None:
    for _, record in run.records():
        record.parts = {name: data.replace(old, new) for name, data in record.parts.items()}


def replace_in_registry(run: Run, old: bytes, new: bytes) -> None:
    for packet in run.packets:
        if BROKER_PORT not in packet.ports:
            packet.contents = [packet.recorded.replace(old, new)]


def renumber_schema(run: Run) -> None:
    replace_in_registry(run, b'"id":3', b'"id":9')
    replace_in_records(run, b'\0\0\0\0\3', b'\0\0\0\0\x09')


def rename_everywhere(run: Run, old: bytes, new: bytes) -> None:
    """The names must have equal lengths, and must not occur in records."""
    for packet in run.packets:
        packet.contents = [bytes(content).replace(old, new) for content in packet.contents]


def set_field(run: Run, api: str, path: str, new: Any, index: int = 0) -> None:
    parent: Any = run.requests(api)[index].fields
    *steps, name = path.split('.')
    for step in steps:
        parent = parent[int(step) if step.isdigit() else step]
    parent[name] = new


def change_topic_setting(run: Run, setting: str) -> None:
    for topic in run.requests('CreateTopics')[0].fields['Topics']:
        for config in topic['Configs']:
            if config['Name'] == setting:
                config['Value'] += '0'


def lower_commit(run: Run, index: int) -> None:
    _, commit = run.commits()[index]
    commit['CommittedOffset'] -= 1


def use_acks_0(run: Run) -> None:
    request = run.requests('Produce')[0]
    request.fields['Acks'] = 0
    for packet in run.packets:
        for content in list(packet.contents):
            if isinstance(content, Message) and content.fields is request.response:
                packet.contents.remove(content)


def write_outside_transaction(run: Run, topic: str) -> None:
    batch = writes_to(run, topic)[-1].batch
    batch.attributes &= ~kafkarecords.TRANSACTIONAL
    batch.producer = -1, -1
    batch.sequence = -1


def use_gzip(run: Run) -> None:
    for write in run.writes:
        write.batch.attributes = write.batch.attributes & ~CODEC_BITS | kafkarecords.GZIP


def acknowledgements(run: Run) -> list[list[int]]:
    """Return the types of each range of offsets, which has either one type for all records or one for each."""
    found = []
    for request in run.requests('ShareFetch', 'ShareAcknowledge'):
        for _, partition in run.partitions(request.fields['Topics']):
            found += [batch['AcknowledgeTypes'] for batch in partition['AcknowledgementBatches']]
    return found


def change_acknowledgement(run: Run, old: int, new: int) -> None:
    types = next(types for types in acknowledgements(run) if old in types)
    types[types.index(old)] = new


def reject_another_record(run: Run) -> None:
    types = next(types for types in acknowledgements(run) if ACCEPT in types and REJECT in types)
    rejected = types.index(REJECT)
    types[types.index(ACCEPT)] = REJECT
    types[rejected] = ACCEPT


def change(program: str, edit: Callable, row: str | None = None, **arguments: Any) -> Change:
    name = ' '.join([edit.__name__, *map(str, arguments.values())])
    return Change(program, name, partial(edit, **arguments), row)


SECONDS_FOR_MILLISECONDS = change('ledger', write_seconds, 'Ignored values', topic='transfers', member='requestedAt')
SUPERSEDED_RECORD = change('sales', write_tombstone, 'Selection', topic='purchases')
RUN_CHANGES = [
    # Records
    change('ledger', lose_record, topic='journal'),
    change('invoicing', lose_record, topic='invoices-*'),
    change('sales', lose_record, topic='customers'),
    change('jobs', double_record, topic='job-results'),
    change('invoicing', double_record, topic='payment-*'),
    change('sales', double_record, 'Selection', topic='purchases-enriched'),
    change('shipping', write_tombstone, topic='shipments'),
    change('ledger', backdate_record, 'Record timestamps', topic='journal'),
    SECONDS_FOR_MILLISECONDS,
    SUPERSEDED_RECORD,
    # Topics and partitions
    change('jobs', rename_everywhere, old=b'job-results', new=b'job-outputs'),
    change('invoicing', move_to_topic, topic='invoices-*', target='payment-*'),
    change('ledger', move_to_topic, topic='journal', target='balances'),
    change('ledger', move_to_partition, topic='balances'),
    change('sales', move_to_partition, topic='customers'),
    change('invoicing', move_to_partition, 'Partitions', topic='invoices-*'),
    # Order
    change('ledger', swap_records, topic='balances', same_key=True),
    change('ledger', swap_records, 'Record order', topic='balances', same_key=False),
    change('invoicing', swap_records, 'Record order', topic='invoices-*', same_key=False),
    change('invoicing', swap_records, 'Ignored values', topic='payment-*', same_key=True),
    change('invoicing', reverse_headers, 'Member order', topic='orders-dlq-*'),
    change('ledger', reverse_members, 'Member order', topic='journal'),
    # Schemas
    change('shipping', replace_in_registry, old=b'weightKg', new=b'weightLb'),
    change('shipping', replace_in_registry, old=b'/subjects/parcels', new=b'/subjects/packets'),
    change('shipping', replace_in_registry, 'Schemas', old=b'?subject=parcels', new=b'?subject=packets'),
    change('shipping', renumber_schema, 'Encoding'),
    # Offsets
    *(change(program, lower_commit, index=-1) for program in ('sales', 'shipping', 'invoicing')),
    change('ledger', set_field, api='TxnOffsetCommit', path='Topics.0.Partitions.0.CommittedOffset', new=1, index=-1),
    change('shipping', lower_commit, 'Offsets', index=0),
    change(
        'shipping',
        set_field,
        'Offsets',
        api='OffsetCommit',
        path='Topics.0.Partitions.0.CommittedMetadata',
        new='x',
        index=-1,
    ),
    change('invoicing', rename_everywhere, old=b'invoicing-', new=b'reminders-'),
    # Settings
    change('invoicing', set_field, api='CreateTopics', path='Topics.0.NumPartitions', new=4),
    change('sales', set_field, api='CreateTopics', path='Topics.0.ReplicationFactor', new=2),
    change('ledger', change_topic_setting, setting='segment.ms'),
    change('ledger', set_field, api='IncrementalAlterConfigs', path='Resources.0.Configs.0.Value', new='1'),
    change('ledger', set_field, api='IncrementalAlterConfigs', path='Resources.0.Configs.0.ConfigOperation', new=1),
    change('jobs', set_field, api='IncrementalAlterConfigs', path='Resources.0.Configs.0.Value', new='latest'),
    change('jobs', set_field, api='IncrementalAlterConfigs', path='ValidateOnly', new=True),
    # Delivery
    change('shipping', set_field, api='Produce', path='Acks', new=1),
    change('invoicing', use_acks_0),
    change('ledger', write_outside_transaction, topic='journal'),
    change('ledger', set_field, api='EndTxn', path='Committed', new=False, index=-1),
    change('ledger', set_field, api='EndTxn', path='Committed', new=True, index=1),
    change('ledger', change_aborted_record, 'Attempts'),
    change('jobs', change_acknowledgement, old=ACCEPT, new=RELEASE),
    change('jobs', change_acknowledgement, old=ACCEPT, new=REJECT),
    change('jobs', change_acknowledgement, old=REJECT, new=ACCEPT),
    change('jobs', reject_another_record),
    # Clients
    change('ledger', rename_everywhere, 'Client settings', old=b'ledger-admin', new=b'ledger-setup'),
    change('ledger', rename_everywhere, 'Client settings', old=b'test-seeder', new=b'test-filler'),
    change('ledger', use_gzip, 'Client settings'),
    change('ledger', set_field, 'Client settings', api='Produce', path='TimeoutMs', new=5),
    change('ledger', set_field, 'Client settings', api='Fetch', path='IsolationLevel', new=0),
]
