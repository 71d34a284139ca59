"""Keys of Kafka Streams with a declared window.

The keys in hexadecimal were written by the named classes of kafka-streams 4.4.0, for windows that start at START.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json
import random

import pytest

import kafkarecords
import kafkashark as library
import kafkatest
from kafkatraffic import Traffic

START, START_MS = '2026-03-01T12:00:00.000Z', 1772366400000
END, END_MS = '2026-03-01T12:04:30.250Z', 1772366670250

# TimeWindowedSerializer, with "home", the Long 4711, "" at time 0, and the Avro string "home" with schema ID 1
TEXT = bytes.fromhex('686f6d650000019ca9450a00')
LONG = bytes.fromhex('00000000000012670000019ca9450a00')
EMPTY = bytes.fromhex('0000000000000000')
AVRO = bytes.fromhex('000000000108686f6d650000019ca9450a00')
# SessionWindowedSerializer, with "home" and a session that ends at END
SESSION = bytes.fromhex('686f6d650000019ca94929aa0000019ca9450a00')
# WindowKeySchema.toStoreKeyBinary(), with "home" and the sequence number 7
STORE = bytes.fromhex('686f6d650000019ca9450a0000000007')

KEYS = {'time-window': TEXT, 'session-window': SESSION, 'window-store': STORE}
PARTS = [f'-ekafka.record.key.window.{part}' for part in ('key', 'start', 'end', 'sequence')]


def capture(folder, *keys, value=b'1'):
    traffic, path = Traffic(), str(folder / 'windows.pcap')
    records = [kafkarecords.record(delta, key, value) for delta, key in enumerate(keys)]
    traffic.connect().produce(kafkarecords.batch(records))
    traffic.write(path)
    return path


def records(kafkashark, path, name, *options):
    return [json.loads(line) for line in kafkashark('records', path, '--key-format', name, *options)[0].splitlines()]


@pytest.mark.parametrize(
    ('name', 'members', 'fields', 'line'),
    [
        ('time-window', {}, ['', ''], f'home @ {START}'),
        ('session-window', {'end': END}, [str(END_MS), ''], f'home @ {START} to {END}'),
        ('window-store', {'sequence': 7}, ['', '7'], f'home @ {START}'),
    ],
    ids=KEYS,
)
def test_tombstone_has_its_window_in_records_filters_and_the_tree(kafkashark, tmp_path, name, members, fields, line):
    path = capture(tmp_path, KEYS[name], value=None)
    [record] = records(kafkashark, path, name)
    assert record['key'] == {'key': 'home', 'start': START, **members}
    assert (record['key_schema'], base64.b64decode(record['key_base64']), record['value']) == (name, KEYS[name], None)

    options = '-r', path, f'-dkafka.topic_key==orders,kafka_{name}', '-Ykafka.record.key.window.key == "home"'
    row = kafkatest.tshark(*options, '-Tfields', *PARTS)
    assert row.removesuffix('\n').split('\t') == [b'home'.hex(), str(START_MS), *fields]
    tree = kafkatest.tshark(*options, '-Okafka')
    assert f' key: {line}\n' in tree
    assert ' inner key: "home"\n' in tree


def test_inner_key_is_text_or_bytes_or_decoded_by_its_schema(kafkashark, tmp_path):
    path = capture(tmp_path, LONG, EMPTY, AVRO, None)
    number, empty, avro, null = records(kafkashark, path, 'time-window')
    assert number['key'] == {'key': 'AAAAAAAAEmc=', 'key_format': 'base64', 'start': START}
    assert empty['key'] == {'key': '', 'start': '1970-01-01T00:00:00.000Z'}
    assert (avro['key']['key_format'], avro['key_missing_schema']) == ('base64', '1')
    assert null['key'] is None

    (tmp_path / '1.avsc').write_text('"string"')
    [avro] = records(kafkashark, path, 'time-window', '--schemas', tmp_path, '--key', 'home')
    assert avro['key'] == {'key': 'home', 'key_format': 'decoded', 'key_schema': 'string', 'start': START}
    row = '-ouat:kafka_topics:"ord*","key","schema id","time-window",""'
    tree = kafkatest.tshark('-r', path, row, f'-okafka.schema_folder:{tmp_path}', '-Okafka')
    assert f' key: "home" @ {START}\n' in tree
    assert f' key: 0000000000001267 @ {START}\n' in tree
    assert 'Expert Info' not in tree


@pytest.mark.parametrize(
    ('name', 'misfits'),
    [
        ('time-window', {TEXT[-7:]: 'its length is 7, less than 8', b'home-page': 'its start', STORE: 'its start'}),
        ('session-window', {TEXT: 'its length is 12, less than 16', LONG: 'its end, 4711 ms,'}),
        ('window-store', {STORE[-11:]: 'its length is 11, less than 12', TEXT: 'its start'}),
    ],
    ids=KEYS,
)
def test_key_that_does_not_fit_stays_bytes_with_a_note(kafkashark, tmp_path, name, misfits):
    path = capture(tmp_path, *misfits, KEYS[name])
    *others, last = records(kafkashark, path, name)
    tree = kafkatest.tshark('-r', path, f'-okafka.key_format:{name}', '-Okafka')
    for record, (key, problem) in zip(others, misfits.items(), strict=True):
        assert key == (base64.b64decode(record['key']) if 'key_format' in record else record['key'].encode())
        assert record['key_note'].startswith(f'Not decoded as {name}: {problem}')
        assert record['key_note'] in tree
    assert last['key']['start'] == START


@pytest.mark.parametrize('name', KEYS)
def test_damaged_keys_keep_their_bytes(kafkashark, tmp_path, name):
    rng, keys = random.Random(name), []
    for _ in range(500):
        key = bytearray(rng.choice([AVRO[:-8], LONG[:-8], b'home']) + KEYS[name][4:])
        for _ in range(rng.randrange(3)):
            key[rng.randrange(len(key))] = rng.choice([0, 0x7F, 0x80, 0xFF, rng.randrange(256)])
        keys.append(bytes(key[rng.choice([0, 0, rng.randrange(len(key))]) :]))
    path = capture(tmp_path, *keys)
    (tmp_path / '1.avsc').write_text('"string"')
    found = records(kafkashark, path, name, '--schemas', tmp_path)
    for record, key in zip(found, keys, strict=True):
        if 'key_base64' in record:
            assert base64.b64decode(record['key_base64']) == key
        else:
            assert record['key_note'].startswith(f'Not decoded as {name}')
    tree = kafkatest.tshark('-r', path, f'-okafka.key_format:{name}', f'-okafka.schema_folder:{tmp_path}', '-Okafka')
    assert tree.count('window start: ') == sum('key_base64' in record for record in found) > 0
    assert 'Dissector bug' not in tree


@pytest.mark.usefixtures('tshark_with_plugin')
def test_python_function_selects_by_the_inner_key(tmp_path):
    path = capture(tmp_path, STORE.replace(b'home', b'cart'), STORE)
    [record] = library.records(path, key_format='window-store', key='home')
    assert record['key'] == {'key': 'home', 'start': START, 'sequence': 7}


def test_windows_are_not_guessed_and_only_for_keys(kafkashark, tmp_path):
    path = capture(tmp_path, *KEYS.values())
    assert kafkashark('records', path)[0].count('"key_format":"base64"') == len(KEYS)
    assert 'invalid choice' in kafkashark('records', path, '--value-format', 'time-window', status=2)[1]


@pytest.mark.parametrize(
    ('kind', 'path'), [('--stable', 'key.page'), ('--effects', 'key.page'), ('--effects', 'key.key.page')]
)
def test_ignored_path_leads_into_the_inner_key(kafkashark, tmp_path, kind, path):
    def golden(page, user, *options, status=0):
        as_json = json.dumps({'page': page, 'user': user}).encode()
        as_avro = AVRO[:6] + page.encode() + b'\x06' + user.encode()
        keys = [key + TEXT[-8:] for key in (as_json, as_avro)]
        options += '--schemas', tmp_path, '--key-format', 'time-window'
        return kafkashark('golden', capture(tmp_path, *keys), kind, *options, status=status)[0]

    fields = [{'name': name, 'type': 'string'} for name in ('page', 'user')]
    (tmp_path / '1.avsc').write_text(json.dumps({'type': 'record', 'name': 'Visit', 'fields': fields}))
    text = tmp_path / 'expected.txt'
    golden('home', 'ann', '--ignore', path, '--update', text)
    assert (text.read_text().count('home'), text.read_text().count('ann')) == (0, 2)
    golden('cart', 'ann', '--check', text)
    assert golden('home', 'bob', '--check', text, status=1).count('bob') >= 2


@pytest.mark.parametrize(
    ('kind', 'shown'),
    [([], 'window end: *'), (['--stable'], 'window end: *'), (['--effects'], f'"start":"{START}","end":"{END}"')],
    ids=['plain', 'stable', 'effects'],
)
def test_golden_text_stores_the_format_and_compares_the_inner_key(kafkashark, tmp_path, kind, shown):
    path, text = capture(tmp_path, SESSION), tmp_path / 'expected.txt'
    kafkashark('golden', path, *kind, '--key-format', 'session-window', '--update', text)
    assert shown in text.read_text()
    assert kafkashark('golden', path, *kind, '--check', text) == ('', '')
    path = capture(tmp_path, SESSION.replace(b'home', b'cart'))
    assert '"cart"' in kafkashark('golden', path, *kind, '--check', text, status=1)[0]
