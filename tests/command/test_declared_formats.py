"""Keys and values in a declared format.

The bytes are those of Kafka's serializers, of MessagePack's specification, and of RFC 8949, Appendix A.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import base64
import json
import struct
import uuid
from pathlib import Path
from typing import Any

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic

Pair = tuple[bytes | None, bytes | None]
ID = uuid.UUID('123e4567-e89b-12d3-a456-426614174000')
NUMBERS = struct.pack('>i', 4711), struct.pack('>q', -12)
OPTIONS = '--key-format', 'int32', '--value-format', 'int64'
PREFERENCES = '-okafka.key_format:int32', '-okafka.value_format:int64'
ROW = '-ouat:kafka_topics:"ord*","{}","{}","{}",""'

# Bytes in hexadecimal, and their JSON.
VALID = {
    'string': {'6e61c3af7665': '"naïve"', '610001': r'"a\u0000\u0001"'},
    'int16': {'8000': '-32768', '7fff': '32767'},
    'int32': {'00001267': '4711', 'fffffffb': '-5', '41424344': '1094861636'},
    'int64': {'8000000000000000': str(-(2**63)), '7fffffffffffffff': str(2**63 - 1), '0000000001020304': '16909060'},
    'float': {
        '3dcccccd': '0.1', '41400000': '12.0', '80000000': '-0.0', '7f7fffff': '3.4028235e+38', '00000001': '1e-45',
        '7fc00000': '"NaN"', 'ff800000': '"-Infinity"',
    },
    'double': {
        '3fd3333333333334': '0.30000000000000004', '3fd5555555555555': '0.3333333333333333',
        '0000000000000001': '5e-324', '7ff0000000000000': '"Infinity"',
    },
    'uuid': {str(ID).encode().hex(): f'"{ID}"', str(ID).upper().encode().hex(): f'"{ID}"', ID.hex: f'"{ID}"'},
    'msgpack': {
        '7f': '127', 'e0': '-32', 'fb': '-5', 'cc80': '128', 'cd0100': '256', 'ce00010000': '65536',
        'cfffffffffffffffff': str(2**64 - 1), 'd080': '-128', 'd1ff00': '-256', 'd2ffff0000': '-65536',
        'd38000000000000000': str(-(2**63)), 'ca3fc00000': '1.5', 'cb3e112e0be826d695': '1e-09', 'c0': 'null',
        '92c2c3': '[false,true]', 'a0': '""', 'a2c3a9': '"é"', 'd90161': '"a"', 'db0000000161': '"a"',
        'da012c' + '61' * 300: f'"{"a" * 300}"', 'c40101': '"AQ=="', 'c5000101': '"AQ=="', 'c60000000101': '"AQ=="',
        'dc000101': '[1]', 'dd0000000190': '[[]]', 'de0001a16180': '{"a":{}}', 'df00000001c001': '{"null":1}',
        '82010291a16103': r'{"1":2,"[\"a\"]":3}', 'd6ff00000001': '{"ext":-1,"data":"AAAAAQ=="}',
        'c7010501': '{"ext":5,"data":"AQ=="}', '82a5677261696ea3727965a26b6719': '{"grain":"rye","kg":25}',
        'ca3dcccccd': '0.1', 'ca4b7fffff': '16777215.0', 'ca4f400000': '3221225472.0', 'cacf000000': '-2147483648.0',
        'ca57800000': '281474976710656.0', 'ca7f7fffff': '3.4028234663852886e+38', 'ca7fc00000': '"NaN"',
    },
    'cbor': {
        '17': '23', '1818': '24', '1bffffffffffffffff': str(2**64 - 1), '3bffffffffffffffff': str(-(2**64)),
        '3903e7': '-1000', 'f98000': '-0.0', 'f93e00': '1.5', 'f97bff': '65504.0', 'f90400': '6.103515625e-05',
        'f90200': '3.0517578125e-05', 'fa7f7fffff': '3.4028234663852886e+38', 'fbc010666666666666': '-4.1',
        'f97e00': '"NaN"', 'f9fc00': '"-Infinity"', '83f4f5f6': '[false,true,null]', 'f8ff': '{"simple":255}',
        'c11a514b67b0': '{"tag":1,"value":1363896240}', 'd9d9f701': '1', '40': '""', '4401020304': '"AQIDBA=="',
        '62225c': r'"\"\\"', '63e6b0b4': '"水"', 'a201020304': '{"1":2,"3":4}', '5f42010243030405ff': '"AQIDBAU="',
        '7f657374726561646d696e67ff': '"streaming"', 'bf61610161629f0203ffff': '{"a":1,"b":[2,3]}', '9fff': '[]',
    },
}  # fmt: skip
INVALID = {
    'string': ['ff', '61c3'],
    'int32': ['000001', '0000000001'],
    'double': ['3dcccccd'],
    'uuid': ['00' * 15, '00' * 36, '7a' * 36],
    'msgpack': ['c1', '0101', '9201', 'a261', 'a1ff', 'cd01', 'ddffffffff', 'dbffffffff', '91' * 999 + '01', '81' * 9],
    'cbor': ['1c', 'ff', '0101', '9f01', 'bf01ff', '5f6161ff', 'f800', '9bffffffffffffffffff', 'c1' * 999 + '01'],
}


def batch(*pairs: Pair, **options: Any) -> bytes:
    return kafkarecords.batch([kafkarecords.record(delta, *pair) for delta, pair in enumerate(pairs)], **options)


def capture(folder: Path, *batches: bytes) -> str:
    """Each batch is produced on a connection of its own."""
    traffic, path = Traffic(), str(folder / 'formats.pcap')
    for records in batches:
        traffic.connect().produce(records)
    traffic.write(path)
    return path


def parse(output: str) -> list[Any]:
    return [json.loads(line, parse_constant=pytest.fail) for line in output.splitlines()]


def fields(path: str, *options: str) -> list[str]:
    return kafkatest.tshark('-r', path, '-Tfields', '-Eaggregator=|', *options).removesuffix('\n').split('\t')


@pytest.mark.parametrize('name', VALID)
def test_records_and_the_tree_have_the_value(kafkashark: Any, tmp_path: Path, name: str) -> None:
    path = capture(tmp_path, batch(*((None, bytes.fromhex(one)) for one in VALID[name])))
    lines = kafkashark('records', path, '--value-format', name)[0].splitlines()
    for line, (data, expected) in zip(lines, VALID[name].items(), strict=True):
        assert f'"value":{expected},"value_format":"decoded","value_schema":"{name}"' in line
        assert base64.b64decode(json.loads(line)['value_base64']).hex() == data
    options = f'-okafka.value_format:{name}', '-Ykafka.record', '-ekafka.record.value.json', '-e_ws.malformed'
    shown, malformed = fields(path, *options)
    assert (len(shown.split('|')), malformed) == (len(lines), '')


@pytest.fixture(scope='module')
def undeclared(kafkashark: Any, tmp_path_factory: Any) -> dict[str, Any]:
    """The value that `records` prints for each of the invalid bytes without a format."""
    values = [one for group in INVALID.values() for one in group]
    path = capture(tmp_path_factory.mktemp('invalid'), batch(*((None, bytes.fromhex(one)) for one in values)))
    return {one: record['value'] for one, record in zip(values, parse(kafkashark('records', path)[0]), strict=True)}


@pytest.mark.parametrize('name', INVALID)
def test_other_bytes_stay_bytes_with_a_note(kafkashark: Any, tmp_path: Path, undeclared: Any, name: str) -> None:
    path = capture(tmp_path, batch(*((None, bytes.fromhex(one)) for one in INVALID[name])))
    records = parse(kafkashark('records', path, '--value-format', name)[0])
    assert [record['value'] for record in records] == [undeclared[one] for one in INVALID[name]]
    assert all(record['value_note'].startswith(f'Not decoded as {name}: ') for record in records)
    tree = kafkatest.tshark('-r', path, f'-okafka.value_format:{name}', '-Okafka')
    assert tree.count(f'(Note/Undecoded): Not decoded as {name}: ') == len(INVALID[name])


def test_null_and_empty_are_left_alone(kafkashark: Any, tmp_path: Path) -> None:
    path = capture(tmp_path, batch((None, b''), (b'', None)))
    assert kafkashark('records', path, *OPTIONS) == kafkashark('records', path)


@pytest.mark.parametrize('name', ['java44-txn', 'java44-internal-topics'])
def test_control_records_and_internal_topics_keep_their_schemas(kafkashark: Any, name: str) -> None:
    def own(*options: str) -> list[Any]:
        records = parse(kafkashark('records', kafkatest.captures()[name], *options)[0])
        return [record for record in records if 'control' in record or record['topic'].startswith('__')]

    assert own(*OPTIONS) == own() != []


@pytest.mark.parametrize(
    ('name', 'code', 'key'),
    [('int32', 'i', '4711'), ('int16', 'h', '-5'), ('int64', 'q', str(2**63 - 1)), ('float', 'f', '0.10'),
     ('double', 'd', '12')],
)  # fmt: skip
def test_key_is_found_by_its_number(kafkashark: Any, tmp_path: Path, name: str, code: str, key: str) -> None:
    number = float(key) if code in 'fd' else int(key)
    path = capture(tmp_path, batch(*((struct.pack(f'>{code}', number - i), b'%d' % i) for i in range(2))))
    assert [one['value'] for one in parse(kafkashark('records', path, '--key-format', name, '--key', key)[0])] == ['0']
    assert 'add --key-format' in kafkashark('records', path, '--key', key, status=1)[1]
    assert 'Not decoded as uuid' in kafkashark('records', path, '--key-format=uuid', '--key', key, status=1)[1]


@pytest.mark.parametrize(
    'options',
    [
        PREFERENCES,
        (ROW.format('key', 'none', 'int32'), ROW.format('value', 'none', 'int64')),
        ('-dkafka.topic_key==orders,kafka_int32', '-dkafka.topic==orders,kafka_int64'),
        (ROW.format('key', 'schema id', 'json'), '-dkafka.topic==orders,json', *PREFERENCES),
    ],
    ids=['preferences', 'table', 'Decode As', 'precedence'],
)
def test_tree_filters_and_columns(tmp_path: Path, options: tuple[str, ...]) -> None:
    compressed = batch(NUMBERS, attributes=1, payload=kafkarecords.gzipped(kafkarecords.record(0, *NUMBERS)))
    path = capture(tmp_path, batch(NUMBERS), compressed, kafkarecords.message(0, *NUMBERS, magic=1))
    options = '-r', path, *options, '-Ykafka.record.key.number == 4711'
    rows = kafkatest.tshark(*options, '-Tfields', '-ekafka.record.value.number', '-ekafka.record.key')
    assert rows == '-12\t00001267\n' * 3
    column = '-ogui.column.format:"Key","%Cus:kafka.record.key.number"'
    trees = kafkatest.tshark(*options, column, '-P', '-Okafka').strip().split('\n\n')
    assert [tree.split()[0] for tree in trees] == ['4711'] * 3
    for tree in trees:
        assert all(f'{text}\n' in tree for text in (': 4711 = -12', ' key: 4711', ' int64: -12'))
        assert 'Schema' not in tree


def test_floats_and_uuids_in_filters(tmp_path: Path) -> None:
    path = capture(tmp_path, batch((str(ID).encode(), bytes(5) + struct.pack('>f', 0.1))))
    options = '-okafka.key_format:uuid', ROW.format('value', 'schema id', 'float')
    condition = f'-Ykafka.record.key.uuid == {ID} && kafka.record.value.float == 0.1'
    assert fields(path, *options, condition, '-ekafka.registry.schema_id') == ['0']


def test_wireshark_gets_all_messagepack_with_a_caution_where_it_misreads(tmp_path: Path) -> None:
    """Wireshark 4.0 shows -20 as 236, and 4.6 as 12."""
    path = capture(tmp_path, batch((None, b'\x91\xa3rye')), batch((None, b'\x92\xa3rye\xec')))
    options = '-dkafka.topic==orders,msgpack', '-etcp.stream'
    assert fields(path, *options, '-Ymsgpack.string == "rye"') == ['0\n1']
    assert fields(path, *options, '-Ykafka.record.misread') == ['1']


@pytest.mark.parametrize(('items', 'is_left_out'), [(10_000, True), (20_000, False)])
def test_messagepack_beyond_the_limit_of_other_dissectors_says_so(tmp_path, items, is_left_out):
    """Other dissectors get two bytes for each tree item. Wireshark misreads binary data."""
    path = capture(tmp_path, batch((None, struct.pack('>BBH', 0x92, 0xDA, 30_000) + b'x' * 30_000 + b'\xc4\1x')))
    options = '-okafka.value_format:msgpack', f'-ogui.max_tree_items:{items}'
    assert any(fields(path, *options, '-Ykafka.record.misread && kafka.expert.too_many_items', '-eframe.number')) == (
        is_left_out
    )


def test_nan_equals_no_number(tmp_path: Path) -> None:
    path = capture(tmp_path, batch((None, struct.pack('>d', float('nan')))))
    assert not any(fields(path, '-okafka.value_format:double', '-Ykafka.record.value.float == 1', '-eframe.number'))


def test_a_wrong_or_missing_format_does_not_pass_in_silence(kafkashark: Any, tmp_path: Path) -> None:
    path = capture(tmp_path, batch((b'4711', b'text'), (struct.pack('>i', 4711), b'number')))
    output, errors = kafkashark('records', path, '--key', '4711')
    assert output.count('\n') == 1
    assert 'in 1 record, the key is this number in binary; add --key-format int32' in errors
    errors = kafkashark('records', path, '--key-format', 'int64')[1]
    assert 'in 2 records, the key stays bytes. Not decoded as int64: its length is 4, not 8' in errors
    for kind in [], ['--stable']:
        text = kafkashark('golden', path, '--key-format', 'int64', *kind)[0]
        assert 'key: 00001267 (Not decoded as int64: its length is 4, not 8)' in text


def test_messages_and_explain(kafkashark: Any, tmp_path: Path) -> None:
    path = capture(tmp_path, batch(NUMBERS))
    assert '"key":4711,' in kafkashark('messages', path, *OPTIONS)[0]
    assert 'int64: -12' in kafkashark('explain', path, '--all', *OPTIONS)[0]


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--exact']], ids=str)
def test_golden_text_stores_the_formats(kafkashark: Any, tmp_path: Path, kind: list[str]) -> None:
    path, text = capture(tmp_path, batch(NUMBERS)), tmp_path / 'expected.txt'
    kafkashark('golden', path, *kind, *OPTIONS, '--update', text)
    assert all(part in text.read_text() for part in (' '.join(OPTIONS), 'key: 4711', 'value: -12'))
    assert kafkashark('golden', path, *kind, '--check', text) == ('', '')
    path = capture(tmp_path, batch((NUMBERS[0], struct.pack('>q', 13))))
    assert 'value: 13' in kafkashark('golden', path, *kind, '--check', text, status=1)[0]


def test_topic_without_a_name_has_the_format(kafkashark: Any, tmp_path: Path) -> None:
    traffic, path = Traffic(), str(tmp_path / 'ids.pcap')
    client = traffic.connect()
    client.ask('Fetch', 13, Topics=[{'TopicId': ID.bytes, 'Partitions': [{}]}])
    client.answer(Responses=[{'TopicId': ID.bytes, 'Partitions': [{'Records': batch(NUMBERS)}]}])
    traffic.write(path)
    [record] = parse(kafkashark('records', path, *OPTIONS)[0])
    assert (record['topic'], record['key'], record['value']) == (record['topic_id'], 4711, -12)


def test_saved_decode_as_entry(tmp_path: Path) -> None:
    (tmp_path / 'wireshark').mkdir()
    (tmp_path / 'wireshark/decode_as_entries').write_text(
        'decode_as_entry: kafka.topic_key,orders,(none),Kafka int32\n'
    )
    options = '-r', capture(tmp_path, batch(NUMBERS)), '-Ykafka.record.key.number == 4711'
    assert kafkatest.tshark(*options, environment={'KAFKASHARK_HOME': str(tmp_path)})
