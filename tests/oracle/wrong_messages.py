"""Builds valid messages, and ones that a faulty encoder could write instead. Their sizes and CRCs are right.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import struct
import zlib
from pathlib import Path
from typing import NamedTuple

import kafkarecords
import kafkatest
from kafkarecords import COMPRESSORS, GZIP, LZ4, NAMES, NONE, SNAPPY, ZSTD, batch, message, record
from kafkatraffic import NUMBERS, Encoder, covers, schema

CHANGES_OF_MESSAGE = 8
CHANGES_OF_RECORDS = 60
CHANGES_OF_MEMBER = 60
TIME = 1700000000000
RECORDS = [record(number, b'k', b'vv', [(b'h', b'x')], number) for number in range(3)]
PLAIN = {'string': 'abc', 'bytes': b'', 'uuid': b'\7' * 16, 'bool': True}
CODECS = {NONE: bytes, **COMPRESSORS}
# The newest Java consumer that sends each of these versions of Fetch
OLD_CONSUMERS = {1: '0.9.0.1', 3: '0.10.2.2', 8: '2.0.1'}


class Case(NamedTuple):
    kind: str  # as Verdicts.java reads it
    name: str
    question: str  # the rest of its line
    request: bytes
    response: bytes | None
    is_valid: bool


def changed(random, data, start=0):
    """Changes, inserts or removes a few bytes at one place, or cuts the rest off."""
    at = random.randrange(start, len(data))
    byte = data[at]
    replaced = [[byte + 1 & 255], [byte - 1 & 255], [byte ^ 1 << random.randrange(8)], [0], [255]]
    edits = [(new, 1) for new in replaced] + [([255] * 2, 2), ([255] * 4, 4), ([0], 0), ([0] * 4, 0)]
    new, length = random.choice([*edits, ([], 1), ([], 4), ([], len(data))])
    return data[:at] + bytes(new) + data[at + length :]


# ------------------------------------------------------------------------------------------------------------- messages
def filled(encoder, fields):
    """Gives each field of the version a plausible value, and each array one element."""
    values = {}
    for field in fields:
        if not covers(field['versions'], encoder.version):
            continue
        kind = field['type'].removeprefix('[]')
        if kind in PLAIN:
            value = PLAIN[kind]
        elif kind == 'records':
            value = batch(RECORDS)
        elif kind in NUMBERS or kind == 'uint32':
            value = 0 if re.search('Error|Throttle', field['name']) else 1
        else:
            value = filled(encoder, encoder.members(field))
        values[field['name']] = [value] if field['type'].startswith('[]') else value
    return values


def body(encoder, values=None):
    return encoder.struct(encoder.schema['fields'], values or filled(encoder, encoder.schema['fields']))


def encoded(name, version, values=None, layout=None):
    """Returns a message without its size. `layout` is another version for the body."""
    encoder = Encoder(name, version)
    key = int(encoder.schema['apiKey'])
    if name.endswith('Request'):
        header = struct.pack('>hhih1s', key, version, 1, 1, b'c') + bytes(encoder.is_flexible)
    else:
        header = struct.pack('>i', 1) + bytes(encoder.is_flexible and name != 'ApiVersionsResponse')
    return header + body(encoder if layout is None else Encoder(name, layout), values)


def current_versions(name):
    known = schema(name)
    removed = known.get('removedVersions', 'none')
    return [v for v in range(30) if covers(known['validVersions'], v) and not covers(removed, v)]


def request_case(name, request, is_valid=False):
    return Case('request', name, request.hex(), request, None, is_valid)


def response_case(name, request, response, is_valid=False):
    return Case('response', name, f'{response.hex()} {request.hex()}', request, response, is_valid)


def messages(random):
    for path in sorted(Path(kafkatest.ROOT, 'schemas', 'rpc').glob('*Request.json')):
        api = path.stem.removesuffix('Request')
        versions = current_versions(path.stem)
        for version in versions:
            name = f'{api} v{version}'
            request, response = encoded(api + 'Request', version), encoded(api + 'Response', version)
            yield request_case(name, request, is_valid=True)
            yield response_case(name, request, response, is_valid=True)
            for _ in range(CHANGES_OF_MESSAGE):
                yield request_case(name, changed(random, request, 8))
                yield response_case(name, request, changed(random, response, 4))
            for other in sorted({version - 1, version + 1}.intersection(versions)):
                name = f'{api} v{version} in the layout of v{other}'
                yield request_case(name, encoded(api + 'Request', version, layout=other))
                yield response_case(name, request, encoded(api + 'Response', version, layout=other))


# -------------------------------------------------------------------------------------------------------------- records
def produced(name, records, version, is_valid=False):
    values = {'Acks': 1, 'TopicData': [{'Name': 'abc', 'PartitionData': [{'Records': records}]}]}
    return Case(
        'produced', name, f'{records.hex()} {version}', encoded('ProduceRequest', version, values), None, is_valid
    )


def fetched(name, records, version, is_valid=False):
    request = encoded('FetchRequest', version, {'Topics': [{'Topic': 'abc', 'Partitions': [{}]}]})
    values = {'Responses': [{'Topic': 'abc', 'Partitions': [{'HighWatermark': 3, 'Records': records}]}]}
    kind, question = 'fetched', records.hex()
    if version in OLD_CONSUMERS:
        kind, question = 'fetched-by', f'{question} {OLD_CONSUMERS[version]}'
    return Case(kind, name, question, request, encoded('FetchResponse', version, values), is_valid)


def both_ways(name, records, magic, is_valid=False):
    yield produced(name, records, 9 if magic == 2 else 2, is_valid)
    yield fetched(name, records, 12, is_valid)


def plain_records(magic):
    if magic == 2:
        return b''.join(RECORDS)
    return b''.join(message(number, b'k', b'vv', magic, timestamp=TIME) for number in range(3))


def wrapped(magic, codec, payload):
    """Returns a batch or a message set whose content is `payload`, which the codec should have compressed."""
    if magic == 2:
        return batch(RECORDS, codec, base_timestamp=TIME, max_timestamp=TIME + 2, payload=payload)
    return message(2, None, payload, magic, codec, TIME) if codec else payload


def resealed(records):
    """Gives a single batch or message its right size and CRC."""
    if len(records) > 21 and records[16] == 2:
        rest = records[12:17] + struct.pack('>I', kafkarecords.crc32c(records[21:])) + records[21:]
    else:
        rest = struct.pack('>I', zlib.crc32(records[16:])) + records[16:]
    return records[:8] + struct.pack('>i', len(rest)) + rest


def changed_content(random, magic):
    if magic == 2:
        return changed(random, plain_records(magic))
    return resealed(changed(random, message(0, b'k', b'vv', magic, timestamp=TIME), 16))


def in_halves(compress):
    return lambda data: compress(data[: len(data) // 2]) + compress(data[len(data) // 2 :])


# What compression libraries and other clients write instead
FRAMINGS = [
    (GZIP, 'zlib', zlib.compress),
    (GZIP, 'raw deflate', lambda data: zlib.compress(data)[2:-4]),
    (SNAPPY, 'xerial', kafkarecords.xerial),
    (SNAPPY, 'little-endian xerial', lambda data: kafkarecords.xerial(data, '<', '<')),
    (SNAPPY, 'xerial with a little-endian header', lambda data: kafkarecords.xerial(data, '<')),
    (SNAPPY, 'xerial of version 0', lambda data: kafkarecords.xerial(data).replace(b'\0\0\0\1', bytes(4), 1)),
    (SNAPPY, 'two xerial streams', in_halves(kafkarecords.xerial)),
    (LZ4, 'a skippable frame', lambda data: b'\x50\x2a\x4d\x18\x20\0\0\0' + bytes(32) + kafkarecords.lz4(data)),
    (LZ4, 'the old checksum', lambda data: kafkarecords.lz4(data, 0x1A)),
    (LZ4, 'linked blocks', lambda data: kafkarecords.lz4(data).replace(b'\x60\x40\x82', b'\x40\x40\xc0', 1)),
    *((codec, 'two parts', in_halves(COMPRESSORS[codec])) for codec in (GZIP, LZ4, ZSTD)),
    *((codec, f'{NAMES.get(actual)} data', CODECS[actual]) for codec in CODECS for actual in CODECS if actual != codec),
    *((codec, 'no content', lambda _, compress=compress: compress(b'')) for codec, compress in COMPRESSORS.items()),
]


def records_of_format(random, magic):
    plain = plain_records(magic)
    for codec, compress in {**CODECS, SNAPPY: kafkarecords.xerial}.items():
        name = f'format {magic}, codec {codec}'
        valid = wrapped(magic, codec, compress(plain))
        yield from both_ways(name, valid, magic, is_valid=magic == 2 or codec != ZSTD)
        for _ in range(CHANGES_OF_RECORDS):
            yield from both_ways(name, wrapped(magic, codec, compress(changed_content(random, magic))), magic)
            yield from both_ways(name, wrapped(magic, codec, changed(random, compress(plain))), magic)
            if codec or magic == 2:
                yield from both_ways(name, resealed(changed(random, valid[:40], 16) + valid[40:]), magic)
    for codec, name, compress in FRAMINGS:
        yield from both_ways(f'format {magic}, codec {codec}, {name}', wrapped(magic, codec, compress(plain)), magic)
    for inner in range(3):
        content = wrapped(inner, GZIP if inner == magic else NONE, plain_records(inner))
        yield from both_ways(f'format {inner} in {magic}', wrapped(magic, GZIP, kafkarecords.gzipped(content)), magic)


def formats_by_version():
    """Yields each format, with and without compression, in the versions on both sides of its introduction."""
    for magic, codec, first_fetch, produce_versions in [
        (0, NONE, 0, range(3)),
        (1, NONE, 2, range(3)),
        (1, GZIP, 2, range(3)),
        (2, NONE, 4, range(3, 10)),
        (2, GZIP, 4, range(3, 10)),
        (2, ZSTD, 10, range(7, 10)),
    ]:
        records = wrapped(magic, codec, CODECS[codec](plain_records(magic)))
        for version in *OLD_CONSUMERS, 10:
            yield fetched(
                f'format {magic}, codec {codec} in Fetch v{version}', records, version, version >= first_fetch
            )
        for version in 2, 3, 6, 7:
            name = f'format {magic}, codec {codec} in Produce v{version}'
            yield produced(name, records, version, version in produce_versions)


# --------------------------------------------------------------------------------------------------------------- groups
class MemberEncoder(Encoder):
    def __init__(self, name, version):
        super().__init__('JoinGroupRequest', 0)
        path = next(Path(kafkatest.ROOT, 'schemas').rglob(f'{name}.json'))
        self.schema, self.version = json.loads(path.read_text(encoding='utf-8')), version


def member_case(kind, name, data, is_valid=False):
    group = {'GroupId': 'g', 'ProtocolType': 'consumer'}
    if kind == 'subscription':
        request = encoded('JoinGroupRequest', 5, {**group, 'Protocols': [{'Name': 'range', 'Metadata': data}]})
    else:
        request = encoded('SyncGroupRequest', 5, {**group, 'Assignments': [{'MemberId': 'm', 'Assignment': data}]})
    return Case(kind, name, data.hex(), request, None, is_valid)


def members(random):
    for kind in 'subscription', 'assignment':
        bodies = [body(MemberEncoder(f'ConsumerProtocol{kind.title()}', version)) for version in range(4)]
        for version, fields in enumerate(bodies):
            valid = struct.pack('>h', version) + fields
            yield member_case(kind, f'v{version}', valid, is_valid=True)
            for layout, other in enumerate(bodies):
                yield member_case(kind, f'v{version} in the layout of v{layout}', valid[:2] + other)
            for _ in range(CHANGES_OF_MEMBER):
                if data := changed(random, valid):  # A coordinator itself sends empty ones.
                    yield member_case(kind, f'v{version}', data)


def all_cases(random):
    cases = [*messages(random), *formats_by_version(), *members(random)]
    for magic in range(3):
        cases += records_of_format(random, magic)
    return cases
