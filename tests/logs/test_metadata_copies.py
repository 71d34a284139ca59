"""Segments and snapshots that were copied out of a broker's folders.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import base64
import json
import re
import shutil
import struct
from pathlib import Path

import pytest

import commands
import kafkalogs
import kafkarecords
import kafkatest
import planted

PARTITION = 'logs/kafka-4.4.0/__cluster_metadata-0'
SEGMENT = '00000000000000000000.log'
SNAPSHOT = '00000000000000000052-0000000001.checkpoint'
CONTROL = 0x20  # in the attributes of a batch
COMMIT, LEADER_CHANGE = 1, 2
NO_OP = b'\1\x14\0\0'  # the frame version, the record type 20, its version, and no tagged fields
WAY = 'put the file into a folder named __cluster_metadata-0, and convert it with kafkashark log'


def control(kind, value):
    return kafkarecords.batch([kafkarecords.record(0, struct.pack('>hh', 0, kind), value)], attributes=CONTROL)


def no_op(offset):
    return kafkarecords.batch([kafkarecords.record(0, None, NO_OP)], base_offset=offset)


# The version, the leader, two empty arrays of voters, and no tagged fields
ELECTION = control(LEADER_CHANGE, struct.pack('>hi', 0, 1) + b'\1\1\0')


def run(*words, **options):
    return commands.run(commands.KAFKASHARK, *words, **options)


def records(path):
    return [json.loads(line) for line in run('records', path).stdout.splitlines()]


def converted(path, tmp_path):
    run('log', '-o', tmp_path / 'log.pcapng', path)
    return tmp_path / 'log.pcapng'


every_route = pytest.mark.parametrize('route', [lambda path, _: path, converted], ids=['records', 'log'])


@every_route
@pytest.mark.parametrize(('name', 'copy'), [(SEGMENT, 'metadata.log'), (SNAPSHOT, 'ticket-42/bootstrap.checkpoint')])
def test_a_copy_has_the_record_types_that_kafka_prints(tmp_path, route, name, copy):
    path = tmp_path / copy
    path.parent.mkdir(exist_ok=True)
    with kafkalogs.unpacked(PARTITION, 'truth') as work:
        shutil.copy(Path(work, PARTITION, name), path)
        sections = dict(kafkalogs.sections(work, 'kafka-4.4.0'))
    printed = '\n'.join(sections[f'__cluster_metadata-0/{name}'])
    types = [kind.replace('_', '') for kind in re.findall(r'payload: \{"type":"(\w+)"', printed)]
    assert types
    found = records(route(path, tmp_path))
    assert [one['value_schema'].upper() for one in found if 'control' not in one] == types
    assert {(one['topic'], one['partition']) for one in found} == {('__cluster_metadata', 0)}


def test_a_large_copy_is_decoded_on_both_sides_of_its_control_record(tmp_path):
    path = tmp_path / 'metadata.log'
    path.write_bytes(no_op(0) * 2000 + ELECTION + no_op(1) * 2000)
    assert path.stat().st_size > 1 << 18  # The plugin then gets one batch at a time.
    assert [one['value_schema'] for one in records(path) if 'control' not in one] == ['NoOpRecord'] * 4000
    assert 'are read as those of __cluster_metadata' in run('records', path).stderr


@every_route
@pytest.mark.parametrize(
    'first',
    [control(COMMIT, bytes(6)), kafkarecords.batch([kafkarecords.record(0, b'\0\0\0\2', b'spun')])],
    ids=['the end of a transaction', 'such a key in an ordinary batch'],
)
def test_another_log_keeps_its_bytes(tmp_path, route, first):
    path = tmp_path / 'other.log'
    path.write_bytes(first + no_op(1))
    last = records(route(path, tmp_path))[-1]
    assert last['topic'] is None
    assert 'value_schema' not in last


def test_a_segment_without_proof_gets_advice_that_works(tmp_path):
    path = tmp_path / 'metadata.log'
    path.write_bytes(no_op(70))
    assert WAY in run('records', path).stderr
    folder = tmp_path / '__cluster_metadata-0'
    folder.mkdir()
    shutil.move(path, folder)
    assert [one['value_schema'] for one in records(converted(folder, tmp_path))] == ['NoOpRecord']


def test_the_segment_of_an_application_gets_no_such_advice(tmp_path):
    path = tmp_path / 'orders.log'
    path.write_bytes(planted.batch_of([(None, b'spun')]))
    assert 'metadata' not in run('records', path.name, cwd=tmp_path).stderr


def test_the_copies_of_two_nodes_do_not_repeat_offsets(tmp_path):
    folder = tmp_path / 'copies'
    folder.mkdir()
    for name in 'first.log', 'second.log':
        (folder / name).write_bytes(ELECTION + no_op(1))
    capture = converted(folder, tmp_path)
    assert [one['topic'] for one in records(capture)] == ['__cluster_metadata'] * 4
    assert not kafkatest.tshark('-r', str(capture), '-Y', '_ws.expert')


@pytest.mark.parametrize('command', ['records', 'explain'])
def test_the_secrets_of_a_copy_stay_concealed(tmp_path, command):
    path = tmp_path / 'metadata.log'
    path.write_bytes(ELECTION + planted.metadata_batch())
    assert planted.has_secret(run(command, path, '--secrets').stdout.encode())
    output = run(command, path).stdout
    assert not planted.has_secret(output.encode())
    assert planted.KEY.hex() not in re.sub(r'^[0-9a-f]{4}  |\s', '', output, flags=re.M)


SETTING = b'\1\4\0\4' + b''.join(map(planted.compact, [b'1', b'ssl.key.password', b'hunter2'])) + b'\0'
CERTIFICATE = b'\1\4\0\4\2' + b'1' + planted.compact(b'ssl.keystore.key') + b'\xc9\1' + b'k' * 200 + b'\0'
LOGIN = b'\1\x0b\0\6carol\1' + 3 * planted.compact(b'proof') + struct.pack('>ib', 4096, 0)


def copy_in(tmp_path, folder, pairs):
    """Return the capture of a segment without a control record, which lies in this folder."""
    (tmp_path / folder).mkdir()
    (tmp_path / folder / SEGMENT).write_bytes(planted.batch_of(pairs))
    return converted(tmp_path / folder / SEGMENT, tmp_path)


@pytest.mark.parametrize('folder', ['copies', 'ticket-42'])
def test_the_secrets_of_a_copy_without_proof_stay_concealed(tmp_path, folder):
    capture = copy_in(tmp_path, folder, [(None, value) for value in (NO_OP, SETTING, CERTIFICATE, LOGIN)])
    assert [one['value'] for one in records(capture)] == [base64.b64encode(NO_OP).decode(), '*', '*', '*']
    assert re.findall(r'value: ([^,\s]+)', run('golden', capture).stdout) == [NO_OP.hex(), '*', '*', '*']
    assert base64.b64encode(SETTING).decode() not in run('records', capture, '--value-format=string').stdout


def test_the_records_of_an_application_that_resemble_secrets_stay(tmp_path):
    pairs = [(None, SETTING + b'\0'), (None, SETTING[:-2]), (None, b'\1\4\0\0'), (b'k', SETTING)]
    capture = copy_in(tmp_path, 'orders-0', pairs)
    assert [base64.b64decode(one['value']) for one in records(capture)] == [value for _, value in pairs]
    assert re.findall(r'value: ([^,\s]+)', run('golden', capture).stdout) == [value.hex() for _, value in pairs]
