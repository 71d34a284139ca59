"""Python, --key and filters neither round a decoded number, nor take it for its neighbor.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
from decimal import Decimal

import pytest

import commands
import kafkarecords
import kafkashark
import kafkatest
from kafkashark import library
from traffic import Traffic, avro, with_id

AMOUNT = {'type': 'bytes', 'logicalType': 'decimal', 'precision': 30, 'scale': 18}
ONE = 10**18


@pytest.mark.parametrize(
    'text', ['19.99', '602.00', '8.210000', '-0.0', '1E5', '0.79999999999999993', '4.94065645841247e-324', '0e9']
)
def test_a_number_that_a_float_holds_stays_one(text):
    assert repr(library.parse_exactly(text)) == repr(float(text))


@pytest.mark.parametrize(
    'text', ['1.000000000000000001', '0.10000000000000001', '9007199254740993.0', '1e400', '1e-400']
)
def test_a_number_that_a_float_would_change_is_a_decimal(text):
    assert repr(library.parse_exactly(text)) == repr(Decimal(text))


def test_an_exponent_beyond_decimals_is_no_error():
    assert library.parse_exactly('1e' + '9' * 30) == float('inf')


def test_decimal_keys(tmp_path, monkeypatch):
    (tmp_path / '1.avsc').write_text(json.dumps(AMOUNT))
    (tmp_path / '2.avsc').write_text(avro('amount', AMOUNT))
    amounts = [kafkarecords.with_length(units.to_bytes(8)) for units in (ONE, ONE + 1)]
    keys = [with_id(1, amount[1:]) for amount in amounts] + [with_id(2, amount) for amount in amounts]
    traffic = Traffic()
    batch = kafkarecords.batch([kafkarecords.record(index, key, b'%d' % index) for index, key in enumerate(keys)])
    traffic.connect(1, 200, 9092).request(kafkarecords.produce_request(batch))
    traffic.write(path := tmp_path / 'keys.pcap')

    def values_of(key):
        lines = commands.run(commands.KAFKASHARK, 'records', path, '--schemas', tmp_path, '--key', key).stdout
        return [json.loads(line)['value'] for line in lines.splitlines()]

    assert values_of('1') == ['0']
    assert values_of('1.000000000000000001') == ['1']
    assert values_of('{"amount":1.000000000000000001}') == ['3']
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    found = [record['key'] for record in kafkashark.records(path, schemas=tmp_path)][:2]
    assert list(map(repr, found)) == ['1.0', "Decimal('1.000000000000000001')"]


def test_a_filter_tells_neighboring_floats_apart(tmp_path):
    (tmp_path / '1.avsc').write_text(avro('price', 'float', 'Sale'))
    (bits,) = struct.unpack('<I', struct.pack('<f', 19.99))
    traffic = Traffic()
    for topic, step in ('lower', -1), ('same', 0), ('higher', 1):
        traffic.produce(topic, with_id(1, struct.pack('<I', bits + step)))
    traffic.write(path := tmp_path / 'sales.pcap')
    options = '-r', str(path), f'-okafka.schema_folder:{tmp_path}', '-Tfields', '-ekafka.topic_name'
    for operator, topics in ('==', ['same']), ('>=', ['same', 'higher']), ('<', ['lower']):
        assert kafkatest.tshark(*options, f'-Ykafka.avro.sale.price {operator} 19.99').split() == topics
