"""`records` does not parse a record of the metadata log that has no text. That must not let a secret pass.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct

import commands
import planted
from kafkatraffic import Traffic

PARTITION_CHANGE = b'\1\5\0' + struct.pack('>i16s', 3, b'a' * 16) + b'\0'
# The password looks like a topic's ID.
PASSWORD = b'61616161-6161-6161-6161-616161616161'
SETTING = b'\1\4\0\4' + b''.join(map(planted.compact, [b'1', b'ssl.key.password', PASSWORD])) + b'\0'
UNKNOWN_TYPE = b'\1\x7f\0abc'


def records(folder, client_id, *values):
    net = Traffic()
    topic = {'Topic': '__cluster_metadata'}
    client = net.connect(client_id).ask('Fetch', 12, Topics=[topic | {'Partitions': [{}]}])
    batch = planted.batch_of([(None, value) for value in values])
    client.answer(Responses=[topic | {'Partitions': [{'Records': batch}]}])
    net.write(folder / 'log.pcap')
    output = commands.run(commands.KAFKASHARK, 'records', folder / 'log.pcap').stdout
    return [json.loads(line) for line in output.splitlines()]


def test_secrets_after_a_record_without_text_are_concealed(tmp_path):
    change, setting, unknown = records(tmp_path, 'raft-client-2', PARTITION_CHANGE, SETTING, UNKNOWN_TYPE)
    assert change['value'] == {'PartitionId': 3, 'TopicId': PASSWORD.decode()}
    assert setting['value']['Value'] == setting['value_base64'] == '*'
    assert unknown['value'] == '*'


def test_a_secret_in_the_client_id_is_concealed_for_a_record_without_text(tmp_path):
    lines = records(tmp_path, 'password=hunter2', PARTITION_CHANGE, PARTITION_CHANGE)
    assert [line['client_id'] for line in lines] == ['password=*'] * 2
