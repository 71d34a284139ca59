"""In a large packet, details give way before records do, and filters see everything.

All limits are multiples of gui.max_tree_items. LIMIT is a hundredth of the default, so 2,000 records stand for 200,000.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re

import pytest

import kafkarecords
import kafkatest

LIMIT = '-ogui.max_tree_items:10000'
JSON = '-okafka.json:TRUE'
REMEDY = 'raise the preference gui.max_tree_items, or run "kafkashark records"'
PARTITIONS = 4
SCHEMA = {'type': 'record', 'name': 'Order', 'fields': [{'name': 'id', 'type': 'long'}]}


def as_json(number):
    return b'{"id":%d,"state":"paid"}' % number


def as_protobuf(number):
    return b'\x08' + kafkarecords.unsigned(number)


def batch_of(numbers, value, headers, codec):
    pairs = [(b'h%d' % index, b'trace') for index in range(headers)]
    records = [kafkarecords.record(i, b'k%d' % number, value(number), pairs) for i, number in enumerate(numbers)]
    payload = kafkarecords.gzipped(b''.join(records)) if codec else None
    return kafkarecords.batch(records, codec, base_offset=numbers[0], payload=payload)


def messages_of(numbers, value, _, codec):
    messages = b''.join(kafkarecords.message(number, b'k%d' % number, value(number)) for number in numbers)
    return (
        kafkarecords.message(numbers[-1], None, kafkarecords.gzipped(messages), attributes=codec) if codec else messages
    )


@pytest.fixture
def fetch(tmp_path):
    """Write a Fetch whose records have their offset in the key and the value, after an Avro schema with the ID 1."""

    def write(count, value=as_json, headers=0, size=50, codec=0, form=batch_of):
        parts = [range(start, start + count // PARTITIONS) for start in range(0, count, count // PARTITIONS)]
        fields = [
            b''.join(form(part[at : at + size], value, headers, codec) for at in range(0, len(part), size))
            for part in parts
        ]
        schema = json.dumps({'subject': 't-value', 'version': 1, 'id': 1, 'schema': json.dumps(SCHEMA)}).encode()
        capture = kafkatest.Capture()
        if value(0)[0] == 0:
            learned = kafkarecords.batch([kafkarecords.record(0, b'{}', schema)])
            capture.connection().request(kafkarecords.produce_request(learned, b'_schemas'))
        kafkarecords.send(capture, fields)
        capture.write(path := str(tmp_path / 'fetch.pcap'))
        return path

    return write


def tree_of(path, *options):
    text = kafkatest.tshark('-r', path, '-Okafka', *options)
    assert 'Dissector bug' not in text and 'Malformed' not in text
    return text


def assigned(dissector, parameter=''):
    return f'-ouat:kafka_topics:"t","value","none","{dissector}","{parameter}"'


def numbers(count):
    return [str(number) for number in range(count)]


SHAPES = {
    'plain': {},
    'compressed': {'codec': kafkarecords.GZIP},
    'one header': {'headers': 1},
    'ten headers': {'headers': 10},
    'a batch for each': {'size': 1, 'codec': kafkarecords.GZIP},
    'format 0': {'form': messages_of},
    'format 0, compressed': {'form': messages_of, 'codec': kafkarecords.GZIP},
}


@pytest.mark.parametrize('shape', SHAPES.values(), ids=SHAPES)
def test_every_record_keeps_its_line_offset_key_value_and_headers(fetch, shape):
    tree = tree_of(fetch(2000, **shape), LIMIT, JSON)
    for line in (
        r'(?:Record\[\d+]|Message v0): offset (\d+), k',
        r'\[offset: (\d+)]',
        r'key: "k(\d+)"',
        r'value: ".{6}(\d+),',
    ):
        assert re.findall(' ' + line, tree) == numbers(2000)
    assert len(re.findall(r'(?:Header\[\d]|header as text): h\d\W+trace', tree)) == 2000 * shape.get('headers', 0)
    assert 'Path with value: /id:0]' in tree and f'are not shown, but filters find them; {REMEDY}' in tree


@pytest.mark.parametrize('view', [['-V'], ['-V', '-okafka.compact_tree:TRUE'], ['-Tjson']], ids=' '.join)
def test_a_header_with_a_single_item_keeps_its_whole_value(fetch, view):
    def with_headers(part, *_):
        headers = [(b'traceparent', b'00-%052d-01' % part[0]), (b'binary', b'\0\xff'), (b'null', None), (b'empty', b'')]
        return kafkarecords.batch([kafkarecords.record(i, None, b'v', headers) for i in range(len(part))])

    text = kafkatest.tshark('-r', fetch(2000, form=with_headers), LIMIT, *view)
    last = text.rpartition('traceparent=')[2]
    assert re.match(r'00-0{48}1950-01\W.*?binary=0x00ff\W.*?null(?![=\w]).*?empty=\W', last, re.DOTALL)


@pytest.mark.parametrize(('count', 'options'), [(720, []), (324, [JSON])])
def test_a_message_that_just_fits_has_all_details(fetch, count, options):
    path = fetch(count, size=count)
    assert tree_of(path, LIMIT, *options) == tree_of(path, *options)


def test_the_fields_of_a_filter_take_no_room_from_the_records(fetch):
    tree = tree_of(fetch(2000, headers=5), LIMIT, '-Ykafka.record.header.key && kafka.record.header.pair')
    assert re.findall(r' key: "k(\d+)"', tree) == numbers(2000)


def test_decoded_values_give_way_before_lengths(fetch):
    tree = tree_of(fetch(600), LIMIT, JSON)
    assert tree.count(' offsetDelta: ') == 600 > tree.count('JavaScript Object Notation') > 0
    assert 'later keys and values (such as JSON members) are not shown' in tree


def test_long_json_values_take_nothing_from_the_values_that_the_plugin_decodes(fetch):
    def json_and_avro(number):
        return b'{"id":%-993d}' % number if number % 2 else b'\0\0\0\0\1' + kafkarecords.varint(number)

    tree = tree_of(fetch(200, json_and_avro), LIMIT, JSON)
    assert re.findall(r'^ +id: (\d+)$', tree, re.MULTILINE) == numbers(200)[::2]
    assert tree.partition('FetchResponse')[2].count('/id:') == 20  # other dissectors get 20,000 bytes at this limit
    assert tree.count('(Note/Undecoded): In this large frame, the fields of this key or value') == 80
    assert 'Data (' not in tree  # a dump of each value would take 63 lines


def test_the_records_of_later_partitions_count_in_advance(fetch):
    assert tree_of(fetch(1000), LIMIT).count(' offsetDelta: ') < 50


def test_a_wrong_count_in_a_header_takes_no_details_away(fetch):
    def lying(part, *_):
        return kafkarecords.batch([kafkarecords.record(i, None, b'v') for i in range(len(part))], count=10**9)

    assert kafkatest.tshark('-r', fetch(400, form=lying), LIMIT, '-V').count(' offsetDelta: ') == 400


def test_a_bad_crc_is_shown_in_a_batch_without_its_fields(fetch):
    def damaged(part, *_):
        return kafkarecords.batch([kafkarecords.record(0, None, b'v')], crc=0 if part[0] == 1999 else None)

    tree = kafkatest.tshark('-r', fetch(2000, size=1, form=damaged), LIMIT, '-V')
    assert tree.count('CRC status: Bad') == 1 and tree.count('CRC status: Good') < 100


VALUES = {
    'json.value.number': (as_json, JSON),
    'xml.cdata': (lambda number: b'<id>%d</id>' % number, '-okafka.xml:TRUE'),
    'protobuf.field.value.uint32': (as_protobuf, assigned('protobuf')),
    'kafka.avro.long': (lambda number: b'\0\0\0\0\1' + kafkarecords.varint(number), '-n'),
    'kafka.record.value.number': (lambda number: number.to_bytes(8, 'big'), '-okafka.value_format:int64'),
}


@pytest.mark.parametrize('field', VALUES)
def test_filters_fields_and_columns_see_every_value(fetch, field):
    value, option = VALUES[field]
    path = fetch(count := 12000, value)
    for passes in '-n', '-2':
        assert kafkatest.fields(path, [field], LIMIT, option, passes)[-1] == [numbers(count)]
    column = f'-ogui.column.format:"Last","%Cus:{field}:-1:U"'
    for view in '-n', '-V':
        text, warnings = kafkatest.tshark(
            '-r', path, LIMIT, option, f'-Ycount({field}) == {count}', column, '-P', view, stderr=True
        )
        assert text.split()[0] == str(count - 1) and 'left out of filters' not in warnings


@pytest.mark.parametrize('count', [2000, 4000])
def test_fields_that_have_given_way_are_the_same(fetch, count):
    names = """record.key record.value.length record.timestamp record.header.key record.header.pair message_value offset
               record_batch.crc.status record_batch.producer_id batch_codec batch_transactional"""
    fields = [f'kafka.{name}' for name in names.split()]
    path = fetch(count, headers=2, size=4, codec=kafkarecords.GZIP)
    whole = kafkatest.fields(path, fields)[-1]
    assert min(map(len, whole)) == count // 4
    # A protocol among the fields makes the tree visible.
    assert kafkatest.fields(path, [*fields, 'ip'], LIMIT)[-1][:-1] == whole


def test_records_that_the_tree_lacks_are_still_listed(fetch):
    text = tree_of(fetch(8000), LIMIT, '-zkafka,records')
    assert f'the remaining records are not shown, but filters find them; {REMEDY}' in text
    assert len(re.findall(r' Record\[', text)) == 3000
    assert re.findall(r'"key":"k(\d+)"', text) == numbers(8000)


def test_expert_information_lists_what_the_tree_omits(fetch):
    assert REMEDY in kafkatest.tshark('-r', fetch(2000), LIMIT, '-qzexpert')
    assert REMEDY in kafkatest.tshark('-r', fetch(720), LIMIT, JSON, '-qzexpert')
    assert 'Fetch' in kafkatest.tshark('-r', fetch(400, size=1), LIMIT, '-Ykafka.expert.too_many_items')
    assert REMEDY not in kafkatest.tshark('-r', fetch(720), LIMIT, '-qzexpert')


def test_expert_information_lists_a_frame_whose_small_json_values_give_way(fetch):
    path = fetch(200, lambda number: b'{"id":%d,"a":[1,2,3,4,5,6,7,8,9],"b":{"c":1,"d":2,"e":3},"f":"paid"}' % number)
    assert REMEDY in tree_of(path, LIMIT, JSON) and REMEDY in kafkatest.tshark('-r', path, LIMIT, JSON, '-qzexpert')


def test_values_that_no_dissector_gets_count_against_none_of_their_limits(fetch):
    path = fetch(400, lambda number: b'\xff' * 2000)
    assert REMEDY not in tree_of(path, LIMIT, JSON) + kafkatest.tshark('-r', path, LIMIT, JSON, '-qzexpert')


def test_a_protocol_among_the_fields_has_one_value_for_all_records(fetch):
    assert kafkatest.fields(fetch(800), ['json'], LIMIT, JSON)[-1] == [['json'] * 800]


def test_a_warning_says_where_filters_stop(fetch):
    path = fetch(800, lambda number: b'{"id":%-993d}' % number)
    text, warnings = kafkatest.tshark('-r', path, LIMIT, JSON, '-Ycount(json.value.number) == 640', stderr=True)
    assert 'Fetch' in text and '(such as JSON members) are left out of filters' in warnings
    assert 'see only the first 0.64 MB' in kafkatest.tshark('-r', path, LIMIT, JSON, '-qzexpert,warn')


@pytest.mark.parametrize(
    ('condition', 'calls'), [('kafka.record.key && tcp', 0), ('count(json.value.number) == 2000', 2000)]
)
def test_a_dissector_runs_only_for_its_fields_and_those_of_its_callees(fetch, tmp_path, condition, calls):
    kafkatest.require_lua()
    (script := tmp_path / 'order.lua').write_text("""
        local order = Proto("order", "Order")
        function order.dissector(bytes, pinfo, tree)
            print("called")
            return Dissector.get("json"):call(bytes, pinfo, tree)
        end
        DissectorTable.get("kafka.topic"):add("t", order)""")
    text = kafkatest.tshark('-r', fetch(2000), LIMIT, '-X', f'lua_script:{script}', '-Y', condition)
    assert 'Fetch' in text and text.count('called') == calls


def test_a_filter_finds_the_text_that_is_not_json(fetch):
    path = fetch(2000, lambda number: b'oops' if number == 1999 else as_json(number))
    assert 'Fetch' in kafkatest.tshark('-r', path, LIMIT, assigned('json'), '-Ydata-text-lines contains "oops"')


def test_a_script_knows_its_topic_and_keeps_its_own_values(fetch, tmp_path):
    kafkatest.require_lua()
    (script := tmp_path / 'order.lua').write_text("""
        local order, topic = Proto("order", "Order"), Field.new("kafka.topic_name")
        local place, host = ProtoField.string("order.place"), ProtoField.ipv4("order.host")
        order.fields = {place, host}
        function order.dissector(bytes, pinfo, tree)
            tree:add(place, bytes(), topic().value .. pinfo.src_port)
            tree:add(host, bytes(0, 4), ByteArray.new("0a010203"):tvb()():ipv4())
        end
        DissectorTable.get("kafka.topic"):add("t", order)""")
    found = kafkatest.fields(fetch(2000), ['order.place', 'order.host'], LIMIT, '-X', f'lua_script:{script}')[-1]
    assert found == [['t9092'] * 2000, ['10.1.2.3'] * 2000]


def test_the_fields_of_a_protobuf_schema_are_all_there(fetch, tmp_path):
    def order(number):
        parts = {2: as_protobuf(number), 3: kafkarecords.unsigned(number), 4: b'%d' % number}
        return as_protobuf(number) + b''.join(bytes([tag << 3 | 2, len(part)]) + part for tag, part in parts.items())

    (folder := tmp_path / 'protos').mkdir()
    (folder / 'order.proto').write_text("""syntax = "proto3";
        message Item { int32 id = 1; }
        message Order { int32 id = 1; Item item = 2; repeated int32 sizes = 3; string note = 4; }""")
    options = [
        f'-ouat:protobuf_search_paths:"{folder}","TRUE"',
        '-oprotobuf.preload_protos:TRUE',
        '-oprotobuf.pbf_as_hf:TRUE',
        assigned('protobuf', 'Order'),
    ]
    path = fetch(12000, as_protobuf)
    assert kafkatest.fields(path, ['pbf.Order.id'], LIMIT, *options)[-1] == [numbers(12000)]
    fields = ['pbf.Order.id', 'pbf.Item.id', 'pbf.Order.sizes', 'pbf.Order.note']
    assert kafkatest.fields(fetch(4000, order), fields, LIMIT, *options)[-1] == [numbers(4000)] * len(fields)


@pytest.mark.parametrize(('count', 'is_whole'), [(120, True), (240, False)])
def test_the_window_decodes_fewer_values_and_says_so(fetch, count, is_whole):
    with kafkatest.Sharkd() as sharkd:
        for name, value in ('gui.max_tree_items', '10000'), ('kafka.json', 'TRUE'), ('kafka.compact_tree', 'TRUE'):
            sharkd.ask('setconf', name=name, value=value)
        sharkd.ask('load', file=fetch(count))
        (frame,) = sharkd.ask('frames', filter=f'json.path_with_value == "/id:{count - 1}"')
        tree = str(sharkd.ask('frame', frame=frame['num'], proto=True))
    assert len(re.findall(r'Record\[\d+]', tree)) == count and 'Path with value: /id:0' in tree
    assert (f'Path with value: /id:{count - 1}' in tree) == (REMEDY not in tree) == is_whole
