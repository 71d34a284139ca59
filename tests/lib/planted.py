"""Exchanges with a secret in every place where Kafka's protocol has one, and a search for these secrets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json
import struct
from pathlib import Path

import pytest

import kafkarecords
import kafkatraffic

MARK = b'hunter2'
SECRET = 'a-' + MARK.decode() + '-z'
KEY = SECRET.encode()
JAAS = f'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="{SECRET}";'
SETTINGS = {
    'listener.name.ssl.ssl.keystore.password': SECRET,
    'ssl.keystore.key': SECRET,
    'listener.name.sasl.plain.sasl.jaas.config': JAAS,
    'sasl.oauthbearer.client.credentials.client.secret': SECRET,
    'rsm.config.endpoint': f'https://user:{SECRET}@storage.example',
    'confluent.license': SECRET,
    'rsm.config.azure.account': f'AccountName=a;AccountKey={SECRET}',
    'delegation.token.max.lifetime.ms': '86400123',
}
# Secrets that were configured as a user name or a client ID, and what stays of these names
NAMES = {
    f'Endpoint=sb://farm.test/;SharedAccessKeyName=send;SharedAccessKey={SECRET}=': 'Name=send;SharedAccessKey=*',
    f'PlainLoginModule required username="bob" password="{SECRET} 2";': 'username="bob" password="*";',
    f'sv=1&sig={SECRET}&se=9': 'sv=1&sig=*&se=9',
    f'amqps://bob:{SECRET}@farm.test': 'amqps://bob:*@farm.test',
    f'eyJhbGciOiJIUzI1NiJ9.e30.{SECRET}': 'eyJ*',
    f'cflt{MARK.decode():A<60}': 'cflt*',
}
# Tokens that do not begin a word
JOINED_NAMES = [
    *(f'{start}eyJhbGciOiJIUzI1NiJ9.e30.{SECRET}' for start in ('app\1', 'app_', 'Bearer%20', 'Bearer')),
    *(f'{start}cflt{MARK.decode():A<60}' for start in ('app\1', 'app_')),
]
CONNECTOR = {
    'connection.password': SECRET,
    'connection.user': 'etl',
    'connection.url': f'jdbc:oracle:thin:etl/{SECRET}@db.example',
    'http.headers': f'Authorization: Bearer {SECRET}',
    'api.token': f'\\"{SECRET}',
}
# The keys and values in the config topic of Kafka Connect
CONNECT_RECORDS = [
    (key, json.dumps(value, separators=(',', ':')).encode())
    for key, value in (
        (b'connector-pg', {'properties': CONNECTOR}),
        (b'task-a-0', {'properties': CONNECTOR}),  # With eight bytes, this key can be read as a number.
        (b'connector-old', {'schema': {'fields': [{'field': 'properties'}]}, 'payload': {'properties': CONNECTOR}}),
        (b'session-key', {'key': SECRET, 'algorithm': 'HmacSHA256', 'creation-timestamp': 1}),
    )
]
FURTHER_CONNECT_RECORDS = [
    (key, json.dumps(value, separators=(',', ':')).encode())
    for key, value in (
        (b'connector-http', {'properties': {'http.headers': f'X-API-Key:{SECRET}'}}),
        (
            b'status-task-pg-0',
            {'state': 'FAILED', 'trace': f'No driver for jdbc:pg://db/x?password={SECRET}\n\tat a.B'},
        ),
        (b'status-connector-pg', {'state': 'FAILED', 'trace': f"No value for key '{SECRET}' in JAAS config"}),
    )
]
CONFIGS = [{'Name': name, 'Value': value} for name, value in SETTINGS.items()]
BROKER = {'ResourceType': 4, 'ResourceName': '1'}
ALTER = {'Resources': [BROKER | {'Configs': CONFIGS}]}
REJECTED = {'Responses': [BROKER | {'ErrorCode': 40, 'ErrorMessage': f'Cannot load the key store with {SECRET}'}]}
# SASL mechanisms, each with a valid or a malformed token
TOKENS = (
    ('PLAIN', b'\0alice\0' + KEY),
    ('PLAIN', b'alice:' + KEY),
    ('SCRAM-SHA-256', b'c=biws,r=nonce,p=' + KEY),
    ('SCRAM-SHA-256', b'alice ' + KEY),
    ('OAUTHBEARER', b'n,,\1auth=Bearer ' + KEY + b'\1\1'),
    ('AWS_MSK_IAM', b'{"x-amz-security-token":"%s"}' % KEY),
    ('GSSAPI', b'\x60\x0b' + KEY),
    (None, KEY),
)


def compact(octets):
    return kafkatraffic.unsigned_varint(len(octets) + 1) + octets


def metadata_batch():
    """A ConfigRecord, a UserScramCredentialRecord, and a type of record that is newer than the plugin."""
    values = (
        b'\1\4\0\4' + compact(b'1') + compact(b'ssl.key.password') + compact(KEY) + b'\0',
        b'\1\x0b\0' + compact(b'carol') + b'\1' + compact(b'salt') + 2 * compact(KEY) + struct.pack('>ib', 4096, 0),
        b'\1\x7f\0' + KEY,
    )
    return kafkarecords.batch([kafkarecords.record(i, None, value) for i, value in enumerate(values)])


def batch_of(records):
    return kafkarecords.batch([kafkarecords.record(i, key, value) for i, (key, value) in enumerate(records)])


def connect_batch():
    return batch_of(CONNECT_RECORDS)


def write_records(capture):
    """Add Kafka Connect's records in each format, and a write by each client that has a secret in its name."""
    key, value = CONNECT_RECORDS[0]
    record = kafkarecords.record(0, key, value)
    worker = capture.connect('worker').produce(connect_batch()).fetch(0, Records=connect_batch())
    worker.produce(kafkarecords.batch([record], attributes=2, payload=kafkarecords.snappy(record)))
    worker.produce(kafkarecords.message(0, key, value, magic=1))
    worker.produce(batch_of(FURTHER_CONNECT_RECORDS))
    for name in *NAMES, *JOINED_NAMES:
        capture.connect(name).produce(batch_of([(b'k', b'v')]))


def forwarded(version=1):
    client = kafkatraffic.Traffic().connect('admin')
    request = client.request_bytes('IncrementalAlterConfigs', 1, **ALTER)[4:]
    return {'RequestData': request[:2] + struct.pack('>h', version) + request[4:]}


def exchanges():
    """Return (SASL mechanism or None, API, version, request, response) for each place."""
    synonyms = [{'Name': 'plugin.pin', 'Value': SECRET}]
    described = [{'Name': 'plugin.pin', 'Value': SECRET, 'IsSensitive': True, 'Synonyms': synonyms}]
    topics = {'Topics': [{'Name': 'orders', 'Configs': CONFIGS}]}
    metadata = {'Topic': '__cluster_metadata'}
    fetched = {'Responses': [metadata | {'Partitions': [{'Records': metadata_batch()}]}]}
    fragment = {'Size': 9999, 'Position': 50, 'UnalignedRecords': metadata_batch()[50:]}
    upsertion = {'Name': 'carol', 'Mechanism': 1, 'Salt': b'salt', 'SaltedPassword': KEY}
    others = (
        ('AlterConfigs', 2, ALTER, REJECTED),
        ('IncrementalAlterConfigs', 0, ALTER, REJECTED),
        ('DescribeConfigs', 4, {}, {'Results': [BROKER | {'Configs': described}]}),
        ('CreateTopics', 7, topics, topics),
        ('AlterUserScramCredentials', 0, {'Upsertions': [upsertion]}, {}),
        ('CreateDelegationToken', 3, {}, {'Hmac': KEY}),
        ('DescribeDelegationToken', 3, {}, {'Tokens': [{'Hmac': KEY}]}),
        ('RenewDelegationToken', 2, {'Hmac': KEY}, {}),
        ('ExpireDelegationToken', 2, {'Hmac': KEY}, {}),
        ('Envelope', 0, forwarded(), {}),
        ('Envelope', 0, forwarded(version=99), {}),
        ('Fetch', 12, {'Topics': [metadata | {'Partitions': [{}]}]}, fetched),
        ('FetchSnapshot', 0, {}, {'Topics': [{'Name': '__cluster_metadata', 'Partitions': [fragment]}]}),
    )
    return [
        *((mechanism, 'SaslAuthenticate', 2, {'AuthBytes': token}, {}) for mechanism, token in TOKENS),
        *((None, *other) for other in others),
    ]


def log_in_as(capture, name):
    """Return a client that has used a name in all places, and waits for a response."""
    refused = capture.connect()
    refused.ask('SaslHandshake', 1, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
    refused.ask('SaslAuthenticate', 1, AuthBytes=f'{name}\0{name}\0password'.encode())
    refused.answer(ErrorCode=58, ErrorMessage=f'Invalid user {name}')
    client, member = capture.connect(name), f'{name}-12345678-1234-1234-1234-123456789abc'
    client.ask('JoinGroup', 4, GroupId='billing').answer(MemberId=member, Members=[{'MemberId': member}])
    client.ask('Heartbeat', 2, GroupId='billing', MemberId=member).answer(ErrorCode=30)
    return client.ask('Heartbeat', 2, GroupId='billing', MemberId=member)


def log_in_without_headers(capture):
    """Send each token without a Kafka header, and a secret of the broker."""
    for mechanism, token in TOKENS:
        client = capture.connect()
        client.ask('SaslHandshake', 0, Mechanism=mechanism or 'FARM').answer()
        client.request(token)
        client.response(b'v=' + KEY if mechanism == 'SCRAM-SHA-256' else b'')
    capture.connect().request(b'\x60\x0b' + KEY)  # Kerberos needs no handshake.
    for token in b'\0ALICE\0' + KEY, b'\0ALICE:' + KEY:  # The handshake is not captured, and A is an API key.
        capture.connect(late=True).request(token)


def traffic():
    """Return a capture with each exchange on several connections, and the frame count at which all are unfinished."""
    capture, later = kafkatraffic.Traffic(), []
    for mechanism, api, version, request, response in exchanges():
        for cut in 'within the request', 'after the request', 'within the response':
            client = capture.connect()
            client.ask('ApiVersions', 0).answer()
            if mechanism:
                client.ask('SaslHandshake', 1, Mechanism=mechanism).answer(Mechanisms=[mechanism])
            asked, answered = client.request_bytes(api, version, **request), client.response_bytes(**response)
            segments = [(True, asked[:-1]), (True, asked[-1:]), (False, answered[:-1]), (False, answered[-1:])]
            sent = 1 + ['within the request', 'after the request', 'within the response'].index(cut)
            for segment in segments[:sent]:
                client.send(*segment)
            later += [(client, segment) for segment in segments[sent:]]
    for client in (log_in_as(capture, name) for name in NAMES):
        later.append((client, (False, client.response_bytes())))
    log_in_without_headers(capture)
    raw = capture.connect()
    raw.ask('SaslHandshake', 0, Mechanism='PLAIN').answer(Mechanisms=['PLAIN']).request(b'\0alice\0' + KEY)
    capture.connect(late=True).send(True, b'the end of a message: ' + KEY)
    boundary = len(capture.frames)
    for client, segment in later:
        client.send(*segment)
    return capture, boundary


def has_secret(content):
    forms = MARK, MARK.hex().encode(), MARK.hex(':').encode(), base64.b64encode(KEY)[:12]
    return any(form in content for form in forms)


def leaks(folder):
    """Return the files with a secret in their name, their bytes or their compressed rows."""

    def content(path):
        text = b''
        if path.suffix == '.parquet':
            table = pytest.importorskip('pyarrow.parquet').read_table(path)
            text = repr([table[one.name].to_pylist() for one in table.schema if 'string' in str(one.type)]).encode()
        return path.name.encode() + path.read_bytes() + text

    return [path.name for path in Path(folder).rglob('*') if path.is_file() and has_secret(content(path))]
