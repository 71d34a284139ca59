"""Builds the seeds that no recording has, mostly from the cases of other tests.

Each function writes its files into a folder, and yields tuples of a capture and its options.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import itertools
import json
import random
import sys
import uuid
from pathlib import Path

import exchanges
import kafkarecords
import kafkatest
import tlsrecords
from faulty_encoder import FaultyEncoder, Mistake, random_struct
from kafkatraffic import Traffic, batch

ROOT = Path(kafkatest.ROOT)
sys.path += [str(ROOT / folder) for folder in ('python', 'tests/command', 'tests/connections', 'tests/heuristic')]
sys.path += [str(ROOT / folder) for folder in ('tests/diagnosis', 'tests/tls', 'tests/values')]

import damage as tls_damage  # noqa: E402
import dialogs  # noqa: E402
import openings as opening_cases  # noqa: E402
import talks  # noqa: E402
import test_big_tunnels  # noqa: E402
import test_declared_formats  # noqa: E402
import test_foreign_ports  # noqa: E402
import test_link_types  # noqa: E402
import test_message_types  # noqa: E402
import test_middle  # noqa: E402
import test_other_protocols_in_tls  # noqa: E402
import test_proxied  # noqa: E402
import test_registries  # noqa: E402
import test_saved_files  # noqa: E402
import test_tags  # noqa: E402
import test_unusual_values  # noqa: E402
import test_window_keys  # noqa: E402
import test_wrapped_lengths  # noqa: E402
import traffic as value_traffic  # noqa: E402
from kafkashark.pasted import capture as pasted  # noqa: E402

TLS_CAPTURE = ROOT / 'pcaps/tls/java44-key-logs.pcap'
TLS_KEYS = ROOT / 'pcaps/tls/broker.keys'


def written(capture, path):
    capture.write(path)
    return path


def write_files(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return folder


def schema_options(folder):
    options = [f'-okafka.schema_folder:{{{folder}}}']
    if (folder / 'protobuf').exists():
        options.append(f'-ouat:protobuf_search_paths:"{folder}/protobuf","TRUE"')
    return options


def produce_all(capture, topic, pairs):
    """Write each pair of a key and a value in a request of its own, so that damage to one spares the others."""
    connection = capture.connection()
    for key, value in pairs:
        records = kafkarecords.batch([kafkarecords.record(0, key, value)])
        connection.request(kafkarecords.produce_request(records, topic.encode()))


def first_tls_connection():
    segments = [segment for segment in exchanges.segments(TLS_CAPTURE) if segment[-1]]
    client = segments[0][0]
    return [(source == client, data) for source, target, _, _, data in segments if client in (source, target)]


def openings(folder):
    """Kafka, Kafka in TLS and HTTP after each preamble, on ports that are Kafka's, free or another protocol's."""
    rng = random.Random(1)
    payloads = {'kafka': dialogs.SESSION, 'kafka-tls': first_tls_connection(), 'http': dialogs.post(b'{}')}
    preambles = 'none', *opening_cases.PROXY_HEADERS, *opening_cases.TUNNELS, *opening_cases.REFUSED_TUNNELS
    for preamble, traffic in itertools.product(preambles, payloads):
        capture = opening_cases.Openings()
        for port, start in itertools.product((9092, 9093, 47391, 8080, 1080, 443), ('syn', 'no-syn', 'lost')):
            if preamble == 'none' and start == 'lost':
                continue
            cut = 'alone' if preamble == 'none' else rng.choice(['alone', 'split', 'joined', 'pieces'])
            case = opening_cases.Case(traffic, preamble, cut, start, port, 9092, is_ipv6=rng.random() < 0.3)
            case.is_hello_split = traffic == 'kafka-tls' and rng.random() < 0.5
            capture.converse(case, payloads[traffic], rng)
        yield written(capture, folder / f'{preamble}-{traffic}.pcap'), f'-otls.keylog_file:{TLS_KEYS}'


def tls_connections(folder):
    """Connections that only the record layer decrypts. Each capture has a few, so that an input can have them whole."""
    cases = test_middle.USUAL | test_middle.UNREADABLE | test_proxied.CASES | test_tags.CUT | test_tags.WRONG_KEYS
    for suite, port in zip(tlsrecords.SUITES, itertools.cycle((9093, tls_damage.UNUSUAL_PORT, 9092, 9093))):
        cases |= tls_damage.cases(suite, port)
    names = random.Random(1).sample(list(cases), len(cases))
    for first in range(0, len(names), 5):
        (folder / f'tls-{first}').mkdir()
        scene = talks.build({name: cases[name] for name in names[first : first + 5]}, folder / f'tls-{first}')
        for statistic in [], ['-zkafka,transport']:
            yield scene.capture, f'-otls.keylog_file:{{{scene.keys}}}', *statistic
        yield scene.capture, f'-otls.keylog_file:{scene.keys}', '-okafka.tls_key_trials:4', '-zkafka,diagnosis'


def foreign_tls(folder):
    """TLS that another dissector decodes, and TLS in the exported PDUs of an earlier release."""
    (folder / 'foreign').mkdir()
    cases = {name: test_other_protocols_in_tls.CASES[name] for name in ('https-443-intact', 'grpc-443-intact')}
    scene = talks.build(cases, folder / 'foreign')
    yield scene.capture, scene.key_option
    exported = folder / 'exported.pcap'
    exported.write_bytes(test_foreign_ports.exported_by_earlier_release(first_tls_connection()))
    yield exported, f'-otls.keylog_file:{TLS_KEYS}'


def networks(folder):
    """DNS, BIG TCP in tunnels, wrapped IP lengths, and wrong link types."""
    traffic = Traffic()
    for number in range(10):
        for address in '10.0.0.2', 'fd00::2', None:
            traffic.resolve(f'kafka-{number}.shop.test', address, with_query=True)
        traffic.connect().metadata([(f'kafka-{number}.shop.test', 9092)]).produce(batch())
    for statistic in 'kafka,diagnosis', 'kafka,connections':
        yield written(traffic, folder / 'dns.pcap'), f'-z{statistic}'
    for name, is_ipv6 in ('vxlan-4', False), ('vxlan-6', True):
        (folder / name).mkdir()
        path = test_big_tunnels.write(test_big_tunnels.large_exchanges(), folder / name, is_ipv6=is_ipv6)
        yield path, '-zkafka,diagnosis'
    wrapped = test_wrapped_lengths.large_exchanges(65536 - 30)  # The IP length ends before the ports.
    yield test_wrapped_lengths.write(wrapped, folder), '-zkafka,diagnosis'
    mislabeled = Traffic()
    for form in test_link_types.FORMS:
        mislabeled.frames += test_link_types.exchanges(form).frames
    yield written(mislabeled, folder / 'mislabeled.pcap'), '-zkafka,diagnosis'


def structures(folder):
    """Pasted bytes without a message around them, and a snapshot in several parts."""
    subscription = bytes.fromhex('0000 00000001 0006') + b'orders' + bytes(4)
    legacy = bytes.fromhex('00000006 00 00000000') + b'x'
    samples = [
        pasted.Structure('ConsumerProtocolSubscription', 0, 'version', subscription),
        pasted.Structure('ConsumerProtocolSubscription', 0, 'none', subscription[2:]),
        pasted.Structure('GroupMetadataKey', 0, 'type', b'\0\2\0\7billing'),
        pasted.Structure('NoOpRecord', 0, 'metadata', b'\1\x14\0\0'),
        pasted.Structure('RecordBatch', 2, 'records', batch(3) + batch(70, size=1000)),
        pasted.Structure('LegacyMessageSet', 0, 'legacy_records', legacy),
    ]
    path = folder / 'structures.pcap'
    path.write_bytes(pasted.pcap(pasted.EXPORTED_PDU, [packet for one in samples * 4 for packet in one.packets()]))
    yield from ((path, f'-zkafka,{statistic}') for statistic in ('messages', 'records', 'wire'))

    traffic = Traffic()
    whole = batch(3) + batch(3, offset=3)
    for epoch, start in itertools.product(range(8), range(0, len(whole), 50)):
        part = {'SnapshotId': {'Epoch': epoch}, 'Size': len(whole), 'Position': start}
        part['UnalignedRecords'] = whole[start : start + 50]
        traffic.connect().ask('FetchSnapshot', 0).answer(Topics=[{'Name': '__cluster_metadata', 'Partitions': [part]}])
    yield (written(traffic, folder / 'snapshot.pcap'),)


def mistakes(folder):
    """Requests with the mistakes of encoders, for the trials that name them."""
    capture, rng = kafkatest.Capture(), random.Random(1)
    requests = ('Fetch', 11), ('Fetch', 15), ('DescribeTopicPartitions', 0)
    for (api, version), part in itertools.product(requests, list(vars(Mistake())) * 4):
        encoder = FaultyEncoder(api + 'Request', version, Mistake(**{part: True}))
        values = random_struct(rng, encoder, encoder.schema['fields'])
        capture.connection().request(encoder.header('app') + encoder.body(values))
    yield (written(capture, folder / 'mistakes.pcap'),)


def topic_files(folder):
    topic_id = uuid.UUID('123e4567-e89b-12d3-a456-426614174000')
    in_base64 = base64.urlsafe_b64encode(topic_id.bytes).decode().rstrip('=')
    traffic = Traffic()
    traffic.connect().ask('Fetch', 13, Topics=[{'TopicId': topic_id.bytes, 'Partitions': [{}]}]).answer()
    texts = {
        'described.txt': f'Topic: orders\tTopicId: {in_base64}\tPartitionCount: 1\n\tTopic: orders\tPartition: 0\n' * 3,
        'table.csv': f'id,partitions,name\r\n{topic_id},1,orders\r\n{topic_id},,orders\r\n'.encode('utf-16'),
        'pairs.txt': f'\ufeff# Köln\n{in_base64} orders\n\ufefforders={topic_id}\n{topic_id} other\n{"A" * 22} none\n',
    }
    write_files(folder, texts)
    for name in texts:
        yield written(traffic, folder / 'topic-ids.pcap'), f'-okafka.topic_names:{{{folder / name}}}'


def names(folder):
    """Client IDs and groups with secrets and line separators, and the ranges of a share group."""
    traffic = Traffic()
    for name in 'app?password=invented', 'https://user:invented@host', 'eyJ' + 'a' * 30, 'two\u2028lines':
        client = traffic.connect(name).ask('Heartbeat', 2, GroupId=name).answer()
        ranges = [{'FirstOffset': first, 'LastOffset': first + 1, 'DeliveryCount': 1} for first in (4, 0, 2)]
        partition = {'Records': batch(4) + batch(4, offset=4), 'AcquiredRecords': ranges}
        client.ask('ShareFetch', 1, GroupId=name).answer(Responses=[{'Partitions': [partition]}])
    for statistic in 'exchanges', 'list', 'records', 'diagnosis':
        yield written(traffic, folder / 'names.pcap'), f'-zkafka,{statistic}'


def unknown_schemas(folder):
    """Keys and values that begin like the header of a schema that nobody knows."""
    data = [b'\0\x08\1', b'\4AB', b'\6eve', b'name of a key', uuid.UUID(int=7, version=4).bytes[1:], bytes(11)]
    samples = [value_traffic.with_id(number, rest) for number in (7, 100_001) for rest in data]
    samples += [bytes(8) + b'\7\6eve', b'\xc3\1' + bytes(12), (kafkatest.Capture.START * 1000).to_bytes(8) + b'x']
    capture = kafkatest.Capture()
    produce_all(capture, 'orders', zip(samples, samples, strict=True))
    yield (written(capture, folder / 'unknown.pcap'),)


def registries(folder):
    """The calls of Confluent's and Apicurio's APIs, with records that use their schemas."""
    for build in test_registries.SCENARIOS:
        traffic = value_traffic.Traffic()
        list(build(traffic, 10))
        yield (written(traffic, folder / f'{build.__name__}.pcap'),)


def schema_folders(folder):
    types, special, saved = (value_traffic.Traffic() for _ in range(3))
    for topic, (data, headers, *_) in test_message_types.DECODED.items():
        types.produce(topic, data, headers)
    schemas = [
        test_message_types.listed(1, 'shop.proto', test_message_types.SHOP),
        test_message_types.listed(2, 'outer.proto', test_message_types.WRAPPER % 'shop.proto', 'shop.proto'),
        test_message_types.listed(4, 'described.proto', test_message_types.DESCRIBED_WRAPPER, 'shop.proto'),
    ]
    files = {'saved.json': json.dumps(schemas)}
    yield written(types, folder / 'types.pcap'), *schema_options(write_files(folder / 'types', files))

    for topic, (data, headers, *_) in test_unusual_values.DECODED.items():
        special.produce(topic, data, headers)
    for topic, data in (test_unusual_values.NOT_AVRO | test_unusual_values.DAMAGED).items():
        special.produce(topic, data)
    special.produce('valid', value_traffic.with_id(7, b'\0' + test_unusual_values.LABEL))
    special.produce('group', value_traffic.with_id(7, b'\0\x1b\x08\1\x23\x24\x1c'))
    files = test_unusual_values.FILES | {'7.proto': test_unusual_values.VALID}
    yield written(special, folder / 'special.pcap'), *schema_options(write_files(folder / 'special', files))

    for number in range(1, 34):
        saved.produce('t', value_traffic.with_id(number))
    files = dict(test_saved_files.USABLE.values()) | test_saved_files.OTHERS
    files |= {name: content for name, (content, _) in test_saved_files.BROKEN.items() if len(content) < 10000}
    yield written(saved, folder / 'saved.pcap'), *schema_options(write_files(folder / 'saved', files))


def formats(folder):
    """Keys and values in each declared format, and for other dissectors."""
    values = kafkatest.Capture()
    rows = []
    for name, valid in test_declared_formats.VALID.items():
        samples = [bytes.fromhex(sample) for sample in (*valid, *test_declared_formats.INVALID.get(name, ()))]
        produce_all(values, name, zip(samples, samples, strict=True))
        rows += [f'-ouat:kafka_topics:"{name}","{part}","none","{name}",""' for part in ('key', 'value')]
    yield written(values, folder / 'formats.pcap'), *rows

    windows = kafkatest.Capture()
    keys = *test_window_keys.KEYS.values(), test_window_keys.LONG, test_window_keys.EMPTY, test_window_keys.AVRO
    produce_all(windows, 'visits', [(key, b'1') for key in keys] * 4)
    for name in test_window_keys.KEYS:
        yield written(windows, folder / 'windows.pcap'), f'-okafka.key_format:{name}'

    others = kafkatest.Capture()
    produce_all(others, 'json', [(b'{"id": 7}', b'{"items": [1, 2.5, "three", null]}')] * 4)
    produce_all(others, 'xml', [(None, b'<order id="7"><item/></order>')] * 4)
    produce_all(others, 'protobuf', [(None, test_unusual_values.PLACED), (None, test_unusual_values.HUGE)] * 4)
    produce_all(others, 'framed', [(None, value_traffic.with_id(1, b'\0' + test_unusual_values.PLACED))] * 4)
    rules = [f'-dkafka.topic=={name},{name}' for name in ('json', 'xml', 'protobuf')]
    row = '-ouat:kafka_topics:"framed","value","schema id and message indexes","protobuf","shop.Pay"'
    yield written(others, folder / 'others.pcap'), *rules, row
    yield folder / 'others.pcap', '-okafka.json:TRUE', '-okafka.xml:TRUE'
