"""Random schemas and values, which the libraries protobuf and fastavro write and read back.

What a library has read becomes dictionaries and lists of Leaf, in the form that docs/schemas.md describes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import decimal
import io
import itertools
import json
import math
import struct
from typing import NamedTuple

import fastavro
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

Field = descriptor_pb2.FieldDescriptorProto
RANGES = {
    **dict.fromkeys(('int32', 'sint32', 'sfixed32', 'int'), (-(2**31), 2**31 - 1)),
    **dict.fromkeys(('int64', 'sint64', 'sfixed64', 'long'), (-(2**63), 2**63 - 1)),
    **dict.fromkeys(('uint32', 'fixed32'), (0, 2**32 - 1)),
    **dict.fromkeys(('uint64', 'fixed64'), (0, 2**64 - 1)),
}
PROTOBUF_KEYS = [kind for kind in RANGES if kind not in ('int', 'long')] + ['bool', 'string']
PROTOBUF_SCALARS = [*PROTOBUF_KEYS, 'bytes', *['float', 'double'] * 3]
SYMBOLS = {'NEW': 0, 'PAID': 1, 'LOST': -3, 'LAST': 2**31 - 1}
TIMESTAMP = 'google.protobuf.Timestamp'
SPECIAL_REALS = 0.0, -0.0, 1.5e-7, 19.99, 12345.67, 5.0, 1e30, math.inf, -math.inf, math.nan
YEAR_1, YEAR_1900 = -62135596800, -2208988800  # golden texts replace later times by their form


class Leaf(NamedTuple):
    """A value without others in it. `kind` is the name of its type in the schema's language."""

    name: str
    kind: str
    value: object


class Case(NamedTuple):
    text: str  # of the schema
    descriptor: str | None  # the same in base64, if it is Protobuf
    data: bytes  # what follows the schema's ID
    value: dict
    lines: list  # the Leaf of each line in the packet details that has a single value


def random_scalar(random, kind):
    if kind in RANGES:
        low, high = RANGES[kind]
        return random.choice([low, high, max(low, -2), random.randint(0, 300), random.randint(low, high)])
    if kind in ('float', 'double'):
        any_size = random.uniform(-1, 1) * 10.0 ** random.randint(-30, 30)
        return random.choice([random.choice(SPECIAL_REALS), round(random.uniform(0, 1000), 2), any_size])
    if kind == 'string':
        return ''.join(random.choices('xyz "\\\né語', k=random.randrange(9)))
    if kind == 'bytes':
        return random.randbytes(random.randrange(9))
    return random.random() < 0.5


def random_count(random):
    return random.choice([0, 1, 1, 1, 2, 3])


# --------------------------------------------------------------------------------------------------------- Protobuf


def describe_field(message, name, number, kind, label=Field.LABEL_OPTIONAL):
    field = message.field.add(name=name, number=number, label=label)
    if kind in PROTOBUF_SCALARS:
        field.type = Field.Type.Value(f'TYPE_{kind.upper()}')
    else:
        field.type_name = f'.{kind}'
        field.type = Field.TYPE_ENUM if kind.endswith('.State') else Field.TYPE_MESSAGE
    return field


def declare_field(random, message, scope, number, kinds):
    """Add a random field to the descriptor of a message, and return its line for a .proto file."""
    name, kind = f'f{number}', random.choice(kinds)
    shape = random.choice(['single', 'single', 'repeated', 'unpacked', 'map'])
    if shape == 'single':
        describe_field(message, name, number, kind)
        return f'{kind} {name} = {number};'
    if shape == 'map':
        key = random.choice(PROTOBUF_KEYS)
        entry = message.nested_type.add(name=f'F{number}Entry', options={'map_entry': True})
        describe_field(entry, 'key', 1, key)
        describe_field(entry, 'value', 2, kind)
        describe_field(message, name, number, f'{scope}.{entry.name}', Field.LABEL_REPEATED)
        return f'map<{key}, {kind}> {name} = {number};'
    field = describe_field(message, name, number, kind, Field.LABEL_REPEATED)
    if shape == 'unpacked' and kind in RANGES:
        field.options.packed = False
        return f'repeated {kind} {name} = {number} [packed = false];'
    return f'repeated {kind} {name} = {number};'


def protobuf_schema(random, package):
    """Return the text and the descriptor of a file with three messages. Each may contain those after it."""
    imported = timestamp_pb2.DESCRIPTOR.name
    file = descriptor_pb2.FileDescriptorProto(name='a.proto', package=package, syntax='proto3', dependency=[imported])
    file.enum_type.add(name='State', value=[{'name': name, 'number': number} for name, number in SYMBOLS.items()])
    lines = [f'syntax = "proto3"; package {package}; import "{imported}";', 'enum State {']
    lines += [*(f'{name} = {number};' for name, number in SYMBOLS.items()), '}']
    for index in range(3):
        message = file.message_type.add(name=f'M{index}')
        inner = [f'{package}.M{other}' for other in range(index + 1, 3)]
        kinds = [*PROTOBUF_SCALARS, *[f'{package}.State', TIMESTAMP, *inner] * 2]
        numbers = random.sample(range(1, 3000), 6 - index * 2)
        fields = [declare_field(random, message, f'{package}.M{index}', number, kinds) for number in numbers]
        lines += [f'message M{index} {{', *fields, '}']
    return '\n'.join(lines), file


def kind_of(field):
    return Field.Type.Name(field.type).removeprefix('TYPE_').lower()


def is_map(field):
    return field.message_type and field.message_type.GetOptions().map_entry


def random_element(random, field):
    if field.enum_type:
        return random.choice([*SYMBOLS.values(), 77])
    if not field.message_type:
        return random_scalar(random, kind_of(field))
    if field.message_type.full_name == TIMESTAMP:
        return {'seconds': random.randint(YEAR_1, YEAR_1900), 'nanos': random.choice([0, 5, 999_999_999])}
    return random_message(random, field.message_type)


def random_message(random, descriptor):
    members = {}
    for field in descriptor.fields:
        if is_map(field):
            key, value = field.message_type.fields
            count = random_count(random)
            members[field.name] = {random_element(random, key): random_element(random, value) for _ in range(count)}
        elif field.is_repeated:
            members[field.name] = [random_element(random, field) for _ in range(random_count(random))]
        elif random.random() < 0.9:
            members[field.name] = random_element(random, field)
    return members


def read_element(field, value, lines):
    if not field.message_type:
        shown = base64.b64encode(value).decode() if isinstance(value, bytes) else value
        lines.append(Leaf(field.name, kind_of(field), shown))
        return lines[-1]
    members = read_message(value, lines)
    if field.message_type.full_name != TIMESTAMP:
        return members
    time = timestamp_pb2.Timestamp(seconds=value.seconds).ToJsonString().removesuffix('Z')
    lines.append(Leaf(field.name, 'message', f'{time}.{value.nanos:09}Z'))
    return lines[-1]


def read_message(message, lines):
    members = {}
    for field, content in message.ListFields():
        if is_map(field):
            key_field, value_field = field.message_type.fields
            members[field.name] = {}
            for key in content:
                read_element(key_field, key, lines)
                name = key if isinstance(key, str) else json.dumps(key)
                members[field.name][name] = read_element(value_field, content[key], lines)
        elif field.is_repeated:
            members[field.name] = [read_element(field, element, lines) for element in content]
        else:
            members[field.name] = read_element(field, content, lines)
    return members


def protobuf_case(random, number):
    text, file = protobuf_schema(random, f'shop{number}')
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    descriptor = pool.Add(file).message_types_by_name['M0']
    message_class = message_factory.GetMessageClass(descriptor)
    data = message_class(**random_message(random, descriptor)).SerializeToString(deterministic=True)
    lines = []
    value = read_message(message_class.FromString(data), lines)
    return Case(text, base64.b64encode(file.SerializeToString()).decode(), b'\0' + data, value, lines)


# ------------------------------------------------------------------------------------------------------------- Avro


def avro_record(random, numbers, depth, name=None):
    fields = [{'name': f'f{next(numbers)}', 'type': avro_type(random, numbers, depth)} for _ in range(2 + 2 * depth)]
    return {'type': 'record', 'name': name or f'R{next(numbers)}', 'fields': fields}


def avro_type(random, numbers, depth):
    kinds = ['int', 'long', 'boolean', 'string', 'bytes', *['float', 'double', 'decimal'] * 2]
    kind = random.choice([*kinds, 'array', 'map', 'union', 'record'] if depth > 0 else kinds)
    if kind == 'decimal':
        precision = random.randint(1, 38)
        return {
            'type': 'bytes',
            'logicalType': 'decimal',
            'precision': precision,
            'scale': random.randint(0, precision),
        }
    if kind == 'array':
        return {'type': 'array', 'items': avro_type(random, numbers, depth - 1)}
    if kind == 'map':
        return {'type': 'map', 'values': avro_type(random, numbers, depth - 1)}
    if kind == 'union':
        return ['null', avro_type(random, numbers, 0)]
    return avro_record(random, numbers, depth - 1) if kind == 'record' else kind


def random_datum(random, schema):
    match schema:
        case {'fields': fields}:
            return {field['name']: random_datum(random, field['type']) for field in fields}
        case {'items': items}:
            return [random_datum(random, items) for _ in range(random_count(random))]
        case {'values': values}:
            return {f'k{index}': random_datum(random, values) for index in range(random_count(random))}
        case {'precision': precision, 'scale': scale}:
            return decimal.Decimal(f'{random.randrange(1 - 10**precision, 10**precision)}e-{scale}')
        case ['null', other]:
            return random_datum(random, other) if random.random() < 0.7 else None
    return random_scalar(random, schema)


def read_datum(schema, name, datum, lines):
    match schema:
        case {'fields': fields}:
            return {one['name']: read_datum(one['type'], one['name'], datum[one['name']], lines) for one in fields}
        case {'items': items}:
            return [read_datum(items, name, element, lines) for element in datum]
        case {'values': values}:
            return {key: read_datum(values, name, element, lines) for key, element in datum.items()}
        case ['null', other]:
            return read_datum('null' if datum is None else other, name, datum, lines)
    kind = schema if isinstance(schema, str) else 'decimal'
    lines.append(Leaf(name, kind, datum.hex() if kind == 'bytes' else datum))
    return lines[-1]


def avro_case(random, number):
    schema = avro_record(random, itertools.count(), 2, f'Root{number}')
    stream = io.BytesIO()
    fastavro.schemaless_writer(stream, schema, random_datum(random, schema))
    lines = []
    value = read_datum(schema, '', fastavro.schemaless_reader(io.BytesIO(stream.getvalue()), schema), lines)
    return Case(json.dumps(schema), None, stream.getvalue(), value, lines)


# ------------------------------------------------------------------------------------------------------- comparison


def canonical(kind, value):
    """Return something that is equal only for the same value of this type. -0.0 differs from 0, and 1 from true."""
    if kind in ('float', 'double'):
        real = float(value)
        return 'NaN' if math.isnan(real) else struct.pack('<f' if kind == 'float' else '<d', real)
    if kind == 'decimal':
        return decimal.Decimal(str(value))
    return type(value), value


def assert_same(expected, found, path='value'):
    if isinstance(expected, Leaf):
        assert canonical(expected.kind, found) == canonical(expected.kind, expected.value), (path, found, expected)
        return
    assert type(found) is type(expected), path
    assert len(found) == len(expected), path
    for key in expected if isinstance(expected, dict) else range(len(expected)):
        assert_same(expected[key], found[key], f'{path}[{key!r}]')
