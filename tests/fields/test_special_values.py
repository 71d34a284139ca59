"""Labels that say what a value means, while filters and fields keep the value itself.

The meanings are those of the constants and schemas in Kafka 4.4.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import pathlib
import re
import struct
import zlib
from xml.etree import ElementTree

import pytest

import kafkatest
from kafkatraffic import Traffic

ROOT = pathlib.Path(__file__).resolve().parents[2]
MAXIMA = {'int8': 2**7 - 1, 'int16': 2**15 - 1, 'uint16': 2**16 - 1, 'int32': 2**31 - 1, 'uint32': 2**32 - 1}
MAXIMA |= {'int64': 2**63 - 1, 'varint': 2**31 - 1, 'varlong': 2**63 - 1}
ZEROS = '00000000-0000-0000-0000-00000000000'


def reference():
    return json.loads((ROOT / 'generated/reference.json').read_text())['schemas']


def integer_fields(schemas):
    for schema in schemas:
        for owner, fields in [('', schema['fields']), *schema['structs'].items()]:
            for field in fields:
                if field['type'] in MAXIMA:
                    yield '.'.join(filter(None, (schema['name'], owner, field['name']))), field


def unnamed_defaults(schemas, names):
    for path, field in integer_fields(schemas):
        default = int(field.get('default') or '0', 0)
        named = {*field.get('special_values', ()), *names['enums'].get(field.get('format'), ())}
        if '31' in names['bits'].get(field.get('format'), ()):
            named.add(str(-(2**31)))
        if (default < 0 or default == MAXIMA[field['type']]) and str(default) not in named and 'exempt' not in field:
            yield path


def test_every_negative_or_maximal_default_has_a_name_or_an_exemption():
    """If this fails, see "Special values" in schemas/README.md."""
    names = json.loads((ROOT / 'schemas/names.json').read_text())
    schemas = reference()
    assert list(unnamed_defaults(schemas, names)) == []

    fetch = next(schema for schema in schemas if schema['name'] == 'FetchRequest')
    for field in fetch['fields'] + fetch['structs']['ReplicaState']:
        field.pop('special_values', None)
    assert list(unnamed_defaults([fetch], names)) == ['FetchRequest.MaxBytes', 'FetchRequest.ReplicaState.ReplicaEpoch']


def test_samples_have_no_bare_special_value(all_captures):
    text = kafkatest.tshark('-r', all_captures, '-Ykafka.api_key', '-Okafka')
    bare = set(re.findall(r'^ +(\w+): (?:-[12]|2147483647|9223372036854775807)(?:ms| bytes?)?$', text, re.M))
    assert 'CommittedOffset: No committed offset (-1)' in text
    integers = {field['name'] for _, field in integer_fields(reference())} | {'length'}
    assert bare & integers <= {'timestampDelta'}  # of a record that is older than the first one in its batch


def string(text):
    return struct.pack('>h', -1) if text is None else struct.pack('>h', len(text)) + text.encode()


def compact(data):
    return b'\0' if data is None else bytes([len(data) + 1]) + data


def request(key, version, body, is_flexible=False):
    return kafkatest.framed(struct.pack('>hhi', key, version, 7) + string('app') + b'\0' * is_flexible + body)


def write(folder, *requests):
    traffic = Traffic()
    for message in requests:
        traffic.connect().send(True, message)
    traffic.write(folder / 'capture.pcap')
    return folder / 'capture.pcap'


def labels(capture, name, *options):
    """Return the values in the labels with this name. -V writes them in another way than PDML and the window do."""
    arguments = '-r', capture, '-Ykafka', *options
    printed = re.findall(rf'^ +{name}: (.*)', kafkatest.tshark(*arguments, '-Okafka'), re.M)
    items = ElementTree.fromstring(kafkatest.tshark(*arguments, '-Tpdml')).iter('field')
    shown = [item.get('showname', '').partition(': ') for item in items if item.get('hide') != 'yes']
    assert printed == [value for start, _, value in shown if start == name]
    return printed


def fetch(max_wait=500, max_bytes=1000):
    return request(1, 3, struct.pack('>iiiii', -1, max_wait, 1, max_bytes, 0))


def test_sizes_have_a_readable_form(tmp_path):
    sizes = {
        2**20 - 1: '1048575 bytes',
        2**20: '1048576 bytes (1 MiB)',
        1100000: '1100000 bytes (1.05 MiB)',
        3 * 2**19: '1572864 bytes (1.5 MiB)',
        50000000: '50000000 bytes (47.7 MiB)',
        500000000: '500000000 bytes (477 MiB)',
        2**31 - 2: '2147483646 bytes (2 GiB)',
        2**31 - 1: 'No limit (2147483647)',
        -(2**31): '-2147483648 bytes',
    }
    capture = write(tmp_path, *(fetch(max_bytes=size) for size in sizes))
    assert labels(capture, 'MaxBytes') == list(sizes.values())
    assert kafkatest.tshark('-r', capture, '-Ykafka', '-Tfields', '-ekafka.max_bytes').split() == list(map(str, sizes))
    assert kafkatest.tshark('-r', capture, '-Ykafka.max_bytes == 2147483647').count('\n') == 1


def test_durations_have_a_readable_form(tmp_path):
    durations = {
        -1: "The broker's default (-1)",
        -2: '-2ms',
        59999: '59999ms',
        90000: '90000ms (1.5 min)',
        3600000: '3600000ms (1 h)',
        86400000: '86400000ms (1 day)',
        604800000: '604800000ms (7 days)',
        2**63 - 1: '9223372036854775807ms (292471209 years)',
    }
    commit = string('g') + struct.pack('>i', 1) + string('m')
    capture = write(tmp_path, *(request(8, 2, commit + struct.pack('>qi', ms, 0)) for ms in durations))
    assert labels(capture, 'RetentionTimeMs') == list(durations.values())


def test_a_quota_has_no_exponent(tmp_path):
    quotas = {
        1048576.0: '1048576',
        1e9: '1000000000',
        12345678.5: '12345678.5',
        0.00001: '0.00001',
        0.1: '0.1',
        0.0: '0',
        -2.5: '-2.5',
        2.0**63: '9223372036854775808',
        1e300: '1e+300',
        float('inf'): 'inf',
        float('nan'): 'nan',
    }
    operations = b''.join(string('rate') + struct.pack('>d?', quota, False) for quota in quotas)
    capture = write(tmp_path, request(49, 0, struct.pack('>iii', 1, 0, len(quotas)) + operations + b'\0'))
    assert labels(capture, 'Value') == list(quotas.values())


def test_a_feature_level_is_named_by_its_feature(tmp_path):
    levels = {
        ('metadata.version', 33): '4.4-IV2 (33)',
        ('metadata.version', 1): '3.0-IV1 (1)',
        ('metadata.version', 999): '999',
        ('kraft.version', 1): 'Dynamic quorum (1)',
        ('other.version', 1): '1',
    }
    updates = b''.join(compact(name.encode()) + struct.pack('>hbB', level, 1, 0) for name, level in levels)
    body = struct.pack('>iB', 1000, len(levels) + 1) + updates + b'\0\0'
    assert labels(write(tmp_path, request(57, 1, body, True)), 'MaxVersionLevel') == list(levels.values())


def test_a_transaction_timeout_is_unused_only_without_a_transactional_id(tmp_path):
    capture = write(tmp_path, *(request(22, 0, string(name) + struct.pack('>i', 2**31 - 1)) for name in (None, 'tx')))
    assert labels(capture, 'TransactionTimeoutMs') == [
        'Unused without a transactional ID (2147483647)',
        '2147483647ms (24.9 days)',
    ]


def test_reserved_uuids(tmp_path):
    ids = [struct.pack('>QQ', *halves) for halves in ((0, 0), (0, 1), (0, 2), (0, 3), (1, 0))]
    directories = b''.join(one + b'\x02' + one + b'\x01\0\0' for one in ids)
    capture = write(tmp_path, request(73, 0, struct.pack('>iqB', 1, 5, len(ids) + 1) + directories + b'\0', True))
    others = [ZEROS + '3 (AAAAAAAAAAAAAAAAAAAAAw)', '00000000-0000-0001-0000-000000000000 (AAAAAAAAAAEAAAAAAAAAAA)']
    assert labels(capture, 'Id') == [
        ZEROS + '0 (MIGRATING, directory not recorded yet)',
        ZEROS + '1 (UNASSIGNED, no directory yet)',
        ZEROS + '2 (LOST, in an offline directory)',
        *others,
    ]
    assert labels(capture, 'TopicId') == [
        ZEROS + '0 (No topic ID)',
        ZEROS + '1 (The metadata topic)',
        ZEROS + '2 (AAAAAAAAAAAAAAAAAAAAAg)',
        *others,
    ]


def test_a_heartbeat_without_changes(tmp_path):
    body = compact(b'g') + compact(b'm') + struct.pack('>iBBi', 5, 0, 0, -1) + bytes(4)
    capture = write(tmp_path, request(68, 0, body, True))
    assert labels(capture, 'RebalanceTimeoutMs') == ['Unchanged (-1)']
    assert labels(capture, 'SubscribedTopicNames') == ['Unchanged (null)']
    assert labels(capture, 'RackId') == ['None, or unchanged (null)']
    wire = kafkatest.tshark('-r', capture, '-Ykafka', '-Okafka', '-okafka.wire_tree:TRUE')
    assert 'RebalanceTimeoutMs int32 = -1 (Unchanged)' in wire
    assert 'SubscribedTopicNames []string = null (Unchanged)' in wire


def test_the_address_of_a_forwarded_request(tmp_path):
    addresses = {b'\x7f\0\0\1': '127.0.0.1', bytes(15) + b'\1': '::1', b'\1\2\3': '010203'}
    inner = compact(request(18, 0, b'')[4:]) + compact(None)
    capture = write(tmp_path, *(request(58, 0, inner + compact(one) + b'\0', True) for one in addresses))
    assert labels(capture, 'ClientHostAddress') == list(addresses.values())


def test_fields_that_share_a_filter_name_keep_their_own_meanings(tmp_path):
    """Both fields are kafka.rebalance_timeout, and have the same label."""
    join = string('g') + struct.pack('>ii', 1000, -1) + string('') + string('consumer') + bytes(4)
    heartbeat = compact(b'g') + compact(b'm') + struct.pack('>iBBi', 5, 0, 0, -1) + bytes(4)
    capture = write(tmp_path, request(11, 1, join), request(68, 0, heartbeat, True))
    assert labels(capture, 'RebalanceTimeoutMs') == ['Not given (-1)', 'Unchanged (-1)']
    assert kafkatest.tshark('-r', capture, '-Ykafka.rebalance_timeout == -1').count('\n') == 2


def test_an_overlay_has_special_values(tmp_path):
    """A newer version of Apache's message has them by name. A fork's own message has only those of general roles."""
    schemas = tmp_path / 'schemas'
    schemas.mkdir()
    fields = [
        {'name': 'LeaderEpoch', 'type': 'int32', 'versions': '0+'},
        {'name': 'Lag', 'type': 'int64', 'versions': '0+'},
    ]
    for kind in 'Request', 'Response':
        own = {'apiKey': 10000, 'type': kind.lower(), 'name': 'Own' + kind, 'validVersions': '0'}
        (schemas / f'Own{kind}.json').write_text(json.dumps(own | {'flexibleVersions': 'none', 'fields': fields}))
        lines = (ROOT / f'schemas/rpc/ListTransactions{kind}.json').read_text()
        (schemas / f'ListTransactions{kind}.json').write_text(
            re.sub(r'"validVersions": "[^"]*"', '"validVersions": "0-20"', lines)
        )
    capture = write(
        tmp_path,
        request(10000, 0, struct.pack('>iq', -1, -1)),
        request(66, 20, b'\1\1' + struct.pack('>q', -1) + b'\0\0', True),
    )
    option = f'-okafka.message_schemas:{schemas}'
    assert labels(capture, 'LeaderEpoch', option) == ['Not known (-1)']
    assert labels(capture, 'Lag', option) == ['-1']
    assert labels(capture, 'DurationFilter', option) == ['Any duration (-1)']


@pytest.mark.parametrize(
    ('value', 'pattern'),
    [
        (b'x' * 200 + b'needle', r'"x{200}needle"'),
        (b'x' * 1000, r'"x{220,}"\.\.\.'),
        (b'a\n' * 500, r'"(a\\n){70,}a?"\.\.\.'),
        (b'\033' * 500, r'"(\\033){50,}"\.\.\.'),
        ('€'.encode() * 500, r'"€{70,}"\.\.\.'),
        (b'x' * 150 + b'\xff' * 100, r'"x{100}"\.\.\.'),
    ],
    ids=['whole', 'long', 'lines', 'escapes', 'utf-8', 'binary-end'],
)
def test_find_packet_sees_as_much_text_as_a_label_holds(tmp_path, value, pattern):
    message = struct.pack('>bbii', 0, 0, -1, len(value)) + value
    entry = struct.pack('>qiI', 0, len(message) + 4, zlib.crc32(message)) + message
    body = struct.pack('>hii', 1, 1000, 1) + string('t') + struct.pack('>iii', 1, 0, len(entry)) + entry
    (label,) = labels(write(tmp_path, request(0, 0, body)), 'value')
    assert re.fullmatch(pattern, label)


def test_null_with_a_name_stays_null_in_json():
    """The capture has a ConfigRecord that deletes a setting."""
    (capture,) = ROOT.glob('pcaps/java44-quorum-admin-envelope.pcap*')
    assert 'Value: Delete the setting (null)' in kafkatest.tshark('-r', capture, '-Ykafka', '-Okafka')
    assert '"Value":null}' in kafkatest.tshark('-r', capture, '-qzkafka,records')
