"""kafka.record.misread marks exactly the MessagePack and CBOR values that Wireshark's own fields do not have.

The values are those of MessagePack's specification and of RFC 8949. No test names a series of Wireshark:
its fields show whether it has read a value correctly.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from xml.etree import ElementTree

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic

# Bytes in hexadecimal, and the numbers, texts or bytes that Wireshark's fields must have for them.
VALUES = {
    'msgpack': {
        '00': [0], '7e': [126], '7f': [127], 'e0': [-32], 'ef': [-17], 'f0': [-16], 'ff': [-1], 'cc80': [128],
        'cd0100': [256], 'ce80000000': [2**31], 'cf' + 'ff' * 8: [2**64 - 1], 'd080': [-128], 'd1ff00': [-256],
        'd2ffff0000': [-65536], 'd380' + '00' * 7: [-(2**63)], 'ca3fc00000': [1.5], 'cb3e112e0be826d695': [1e-9],
        'cb7e37e43c8800759c': [1e300], 'cb7ff0000000000000': [float('inf')], 'a161': ['a'], 'd90161': ['a'],
        'cb41d954fc4007e6b7': [1700000000.1234567],
        'a2c3a9': ['é'], 'a3610062': ['a\0b'], 'c40101': [b'\1'], 'c50100' + '01' * 256: [b'\1' * 256],
        'dc0010' + '01' * 16: [1] * 16, 'dd0000000101': [1], 'de0010' + '0102' * 16: [1, 2] * 16,
        'df000000010102': [1, 2], 'd40501': [b'\1'], 'c7010501': [b'\1'], 'c8000305a10002': [b'\xa1\0\2'],
        '91' * 31 + '01': [1], '91' * 32 + '01': [1], '91' * 33 + '01': [1], '8102' * 33 + '01': [2] * 33 + [1],
    },
    'cbor': {
        '17': [23], '20': [-1], '29': [-10], '37': [-24], '3800': [-1], '3818': [-25], '3b7f' + 'ff' * 7: [-(2**63)],
        '3b80' + '00' * 7: [-(2**63) - 1], 'f93e00': [1.5], 'f97c00': [float('inf')], 'f9fc00': [float('-inf')],
        'fa7f800000': [float('inf')], '63e6b0b4': ['水'], '63610062': ['a\0b'], '4101': [b'\1'], '7f6161ff': ['a'],
        '81' * 6 + '7f6161ff': ['a'], '81' * 7 + '7f6161ff': ['a'], '81' * 8 + '5f4101ff': [b'\1'],
    },
}  # fmt: skip
# Around a value: an array with the numbers 3 and 4.
ARRAYS = {'msgpack': '9303{}04', 'cbor': '8303{}04'}


def capture(folder, *batches):
    net, path = Traffic(), str(folder / 'values.pcap')
    for values in batches:
        records = [kafkarecords.record(delta, None, bytes.fromhex(one)) for delta, one in enumerate(values)]
        net.connect().produce(kafkarecords.batch(records))
    net.write(path)
    return path


def fields_of_wireshark(packet):
    for field in packet.iter('field'):
        name, text = field.get('name'), field.get('show')
        if name.startswith(('msgpack.integer', 'cbor.type.uint', 'cbor.type.nint')):
            yield int(text)
        elif name.startswith(('msgpack.float', 'msgpack.double', 'cbor.type.float')):
            yield float(text)
        elif name in ('msgpack.bin', 'msgpack.ext', 'cbor.type.bytestring'):
            yield bytes.fromhex(text.replace(':', ''))
        elif name == 'cbor.type.textstring' or (name == 'msgpack.string' and field.find('field') is None):
            yield text


@pytest.mark.parametrize('is_nested', [False, True], ids=['alone', 'nested'])
@pytest.mark.parametrize('name', VALUES)
def test_a_value_is_marked_if_and_only_if_it_is_misread(tmp_path, name, is_nested):
    values = {ARRAYS[name].format(k): [3, *v, 4] for k, v in VALUES[name].items()} if is_nested else VALUES[name]
    path = capture(tmp_path, *([one] for one in values))
    output = kafkatest.tshark('-r', path, f'-okafka.value_format:{name}', '-Ykafka.record.value.json', '-Tpdml')
    for packet, (data, expected) in zip(ElementTree.fromstring(output).iter('packet'), values.items(), strict=True):
        names = {field.get('name') for field in packet.iter()}
        assert ('kafka.record.misread' in names) == (list(fields_of_wireshark(packet)) != expected), data
        assert not names & {'_ws.expert', '_ws.malformed'}, data


@pytest.mark.parametrize(
    ('name', 'value', 'field'),
    [('msgpack', '9192a3727965c7010501', 'msgpack.string'), ('cbor', '81826372796529', 'cbor.type.textstring')],
)
def test_misread_values_keep_their_other_fields_in_a_large_batch(tmp_path, name, value, field):
    """Wireshark allows 500 levels of nesting in a packet, and must not add up those of the records."""
    options = f'-okafka.value_format:{name}', '-Ykafka.record.misread', '-Tfields', '-e_ws.expert', '-e', field
    experts, texts = kafkatest.tshark('-r', capture(tmp_path, [value] * 600), *options).split('\t')
    assert experts == ''
    assert texts.count('rye') >= 600
