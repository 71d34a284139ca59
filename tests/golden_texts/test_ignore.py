"""golden --ignore replaces a field, a header or a member of a value, and nothing else.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import shutil
from pathlib import Path

import pytest

import commands
import kafkarecords
import kafkatest
from kafkashark.commands.golden import ignoring, item_text, tree
from kafkatraffic import Traffic
from pairs import run

ROOT = Path(kafkatest.ROOT)
NAMES = '--ignore', 'header.trace', '--ignore', 'value.created', '--ignore', 'GroupId'


@pytest.fixture
def capture(tmp_path):
    def write(seed, header='trace', client='shop', **changed):
        order = {name: value for name, value in ({'created': seed, 'cents': 5} | changed).items() if value is not None}
        record = kafkarecords.record(0, b'k', json.dumps(order).encode(), [(header.encode(), b'id-%d' % seed)])
        traffic = Traffic()
        connection = traffic.connect(client).produce(kafkarecords.batch([record]))
        connection.ask('FindCoordinator', 1, Key=f'group-{seed}').answer()
        connection.ask('JoinGroup', 4, GroupId=f'group-{seed}').answer()
        traffic.write(path := tmp_path / f'{seed}.pcap')
        return path

    return write


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--stable', '-Ykafka.api_key != 3']], ids=str)
def test_stored_names_hide_their_values_but_not_their_absence(capture, tmp_path, kind):
    run(capture(1), *kind, *NAMES, '--update', stored := tmp_path / 'expected.txt')
    text = stored.read_text('utf-8')
    assert ' '.join(NAMES) in text.splitlines()[0]
    assert all(part in text for part in ('"{"created": *, "cents": 5}"', 'key: trace, value: *', 'GroupId: *'))
    assert run(capture(2), '--check', stored) == ('', '')
    for change, added in ({'cents': 6}, '"cents": 6'), ({'created': None}, '"{"cents"'), ({'header': 'x'}, '"id-3"'):
        assert added in run(capture(3, **change), '--check', stored, status=1)[0]
    run(capture(4), '--update', stored)
    assert stored.read_text('utf-8') == text


def test_a_name_that_matches_nothing_is_not_written(capture, tmp_path):
    text, errors = run(capture(1), '--stable', '--ignore', 'groupid', status=2)
    assert text == '' and 'matches no field, header or path in the text: groupid (did you mean GroupId?)' in errors
    run(capture(1), *NAMES, '--update', stored := tmp_path / 'expected.txt')
    before = stored.read_bytes()
    assert 'in the text: value.created. ' in run(capture(2, created=None), '--update', stored, status=2)[1]
    assert stored.read_bytes() == before


def test_other_names_on_the_command_line_say_what_they_replace(capture, tmp_path):
    run(capture(1), *NAMES, '--update', stored := tmp_path / 'expected.txt')
    assert 'repeat it for header.trace, value.created' in run(capture(1), '--update', stored, *NAMES[4:])[1]


def test_the_client_id_is_a_field(capture):
    for kind in [], ['--stable']:
        texts = {run(capture(1, client=name), *kind, '--ignore', 'client_id')[0] for name in ('shop-1', 'shop-2')}
        assert len(texts) == 1 and '\n*: JoinGroup' in texts.pop()


def test_the_exact_text_ignores_nothing(capture):
    assert 'does not apply' in run(capture(1), '--exact', *NAMES, status=2)[1]


@pytest.mark.parametrize(
    ('name', 'value', 'shown'),
    [
        ('t', '{"t":1,"u":{"t":2}}', '"{"t":*,"u":{"t":2}}"'),
        ('value.u.t', '{"t":1,"u":{"t":2}}', '"{"t":1,"u":{"t":*}}"'),
        ('$.u', '{"u":{"t":[2,"}"]},"v":1.50}', '"{"u":*,"v":1.50}"'),
        ('items.t', '{"items":[{"t":1},{},{"t":null}]}', '"{"items":[{"t":*},{},{"t":*}]}"'),
        ('items[*].t', '{"items":[{"t":1},{"t":2}]}', '"{"items":[{"t":*},{"t":*}]}"'),
        ('items[1].t', '{"items":[{"t":1},{"t":2}]}', '"{"items":[{"t":1},{"t":*}]}"'),
        ('value[1]', '[1, [2], 3]', '"[1, *, 3]"'),
        ('m[0]', '{"m":[[1,2],[3,4]]}', '"{"m":[*,[3,4]]}"'),
        ('m[*]', '{"m":[1,2]}', '"{"m":[*,*]}"'),
        ('t', '[{"t":1}]', '"[{"t":*}]"'),
        ('a.b', '{"a.b":1,"a":{"b":2},"ab":3}', '"{"a.b":*,"a":{"b":*},"ab":3}"'),
        ('ä', '{"\\u00e4":1}', r'"{"\\u00e4":*}"'),
        ('t', '{\n\t"s": "\\"t\\":\\\\",\n\t"t": "x"\n}', r'"{\n\t"s": "\\"t\\":\\\\",\n\t"t": *\n}"'),
        ('t', '{"t":"\u00a0"}', '"{"t":*}"'),
        ('t', '{"t":1,"s":"\u00a0"}', '{"t":*,"s":"\u00a0"}'.encode().hex()),
        ('value', '{"t":1}', '*'),
        ('value.value', '{"value":1}', '"{"value":*}"'),
        ('key.t', '{"t":1}', None),
        ('header.t', '{"t":1}', None),
        ('t', '{"t":1', None),
        ('t', '"t"', None),
        ('t', '[' * 5000 + ']' * 5000, None),
    ],
    ids=lambda part: str(part)[:30],
)
def test_paths_in_json(name, value, shown):
    field = tree.Field('value', item_text.user_bytes(value.encode()), name='kafka.record.value')
    (found,) = ignoring.Ignored([name]).applied(tree.Field('Record', '', (field,))).children
    assert found.value == (shown or field.value)


def produced(folder, values):
    """Write one record to each topic."""
    batches = {name: kafkarecords.batch([kafkarecords.record(0, None, value)]) for name, value in values.items()}
    topics = [{'Name': name, 'PartitionData': [{'Records': batch}]} for name, batch in batches.items()]
    (traffic := Traffic()).connect().ask('Produce', 7, TopicData=topics)
    traffic.write(folder / 'a.pcap')
    return folder / 'a.pcap'


@pytest.mark.parametrize(
    ('value', 'options', 'shown'),
    [
        (b'\x82\xa1t\x07\xa1u\x08', ['--value-format=msgpack'], '{"t":*,"u":8}'),
        (b'\0\0\0\0\1{"t":7,"u":8}', [], 'data: "{"t":*,"u":8}"'),
        ('{"t":"3:01\u202fPM","u":"11111111-2222-3333-4444-555555555555"}'.encode(), [], '"{"t":*,"u":"uuid"}"'),
    ],
    ids=['a declared format', 'a schema that is not known', 'a character that is not printable'],
)
def test_json_in_other_forms(tmp_path, value, options, shown):
    assert shown in run(produced(tmp_path, {'orders': value}), '--stable', '--ignore=t', *options)[0]


def test_an_ignored_value_does_not_make_a_lost_record_look_retried(tmp_path):
    lost, other = (kafkarecords.batch([kafkarecords.record(0, None, value)]) for value in (b'a', b'b'))
    (traffic := Traffic()).connect().produce(lost, error=10).produce(other)
    traffic.write(tmp_path / 'a.pcap')
    assert 'rejected with: MESSAGE_TOO_LARGE' in run(tmp_path / 'a.pcap', '--stable', '--ignore=value')[0]


def test_ignored_topic_names_do_not_decide_the_order(tmp_path):
    runs = {'a': b'1', 'b': b'2'}, {'c': b'2', 'd': b'1'}
    first, second = (run(produced(tmp_path, values), '--stable', '--ignore=Topic')[0] for values in runs)
    assert first == second and first.count('Topic: *') == 2


def test_values_that_a_schema_decodes(tmp_path):
    """The values are in pcaps/values/folder.truth.jsonl.xz."""
    tmp_path.chmod(0o755)
    folder = shutil.copytree(ROOT / 'pcaps/values/folder.schemas', tmp_path / 'schemas')
    commands.run(commands.KAFKASHARK, 'fetch-schemas', '--offline', folder)
    options = [ROOT / 'pcaps/values/folder.pcap', '--stable', f'-okafka.schema_folder:{folder}']
    options += [f'-ouat:protobuf_search_paths:"{folder}/protobuf","TRUE"']
    cases = {  # a name, and a value that only it has
        'value.from.at.east': '472.36',  # Avro
        'value.way[0].north': '73.33',
        'value.amount.depth': '0.9611136',
        'key.number': '1439974246097972068',
        'value.number': '911754',  # JSON Schema
        'value.ratio': '"ratio":0.62,',  # Protobuf
        'value.place.north': '"north":60.2,',
    }
    whole, text = run(*options)[0], run(*options, *(f'--ignore={name}' for name in cases))[0]
    assert [value for value in cases.values() if value not in whole or value in text] == []
    assert all(value in text for value in ('137.08', '470.25', '"east":81.89,', 'Member number: *'))


def test_a_protobuf_field_without_a_schema_is_named_by_its_number():
    options = [kafkatest.captures()['java44-values'], '--stable', *kafkatest.options('java44-values')]
    assert 'Uint32: 150' in run(*options)[0]
    text = run(*options, '--ignore=value.1')[0]
    assert 'Field(1): *' in text and 'Uint32: 150' not in text


@pytest.mark.parametrize('client', ['java', 'librdkafka'])
def test_reruns_of_a_real_application(tmp_path, client):
    """The Java client 4.4.0 and confluent-kafka 2.16.2 write 40 orders to Kafka 4.4.0, and read them in a group.

    Each record has a random trace header and the current time. In the changed run, order 17 has another amount.
    """
    first, second, changed = (Path(__file__).with_name('runs') / f'{client}-{n}.pcap.gz' for n in (1, 2, 'changed'))
    options = '--stable', '--client=shop-producer', '--client=shop-consumer', '--ignore=value.created'
    run(first, *options, '--update', stored := tmp_path / 'expected.txt')
    assert 'traceparent' in run(second, '--check', stored, status=1)[0]
    run(first, *options, '--ignore=header.traceparent', '--update', stored)
    assert run(second, '--check', stored) == ('', '')
    added = [line for line in run(changed, '--check', stored, status=1)[0].splitlines() if line.startswith('+ ')]
    assert len(added) == 1 and '"id":17,"amount":999,"created":*' in added[0].replace(' ', '')
