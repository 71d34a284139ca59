"""The preference kafka.message_schemas, with the fork in fork/. Its bytes and expected values are from another encoder.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import shutil

import pytest

import kafkatest
import kafkatraffic
from forking import CAPTURE, EXPECTED, SOURCE, apaches, api, field, lines_of, option, write

CLIENTS = 'clients/src/main/resources/common/message/'


def tshark(*arguments):
    """The preference comes last, after the options that need its fields."""
    text, complaints = kafkatest.tshark('-r', str(CAPTURE), *arguments, option(SOURCE), stderr=True)
    assert 'message_schemas' not in complaints
    return text


def test_every_message():
    lines = {line['frame']: line for line in lines_of(CAPTURE, option(SOURCE))}
    for message in EXPECTED['messages']:
        wanted, line = message['line'], lines[message['line']['frame']]
        found = line | {'header': {key: line['header'].get(key) for key in wanted.get('header', {})}}
        assert {key: found.get(key) for key in wanted} == wanted, message['kind']
        assert 'malformed' not in line


@pytest.mark.parametrize(('condition', 'frames'), EXPECTED['filters'].items())
def test_filters(condition, frames):
    assert tshark('-Y', condition, '-Tfields', '-eframe.number').split() == list(map(str, frames))


@pytest.mark.parametrize(('name', 'values'), EXPECTED['fields'].items())
def test_fields(name, values):
    rows = tshark('-Tfields', '-eframe.number', '-e', name).splitlines()
    assert dict(row.split('\t') for row in rows if not row.endswith('\t')) == values


def test_column_and_names_of_the_built_in_dissector():
    assert tshark('-ogui.column.format:"Shelf","%Cus:kafka.shelve_segments_request.shelf_name"').count('cold-7') == 5
    assert tshark('-Y', 'kafka.error == "No Error" && kafka.api_key == "InstallPermit"').count('Response') == 1


def test_the_tree_names_the_file_only_where_generated_code_is_not_used():
    rows = tshark('-Tfields', '-eframe.number', '-ekafka.schema_file').splitlines()
    files = {int(row.split('\t')[0]): row.split('\t')[1] for row in rows}
    assert files[6] == CLIENTS + 'ShelveSegmentsRequest.json'
    assert files[26] == f'{CLIENTS}RequestHeader.json,{CLIENTS}HeartbeatRequest.json'
    assert files[24] == files[27] == files[31] == ''  # a version that the tree lacks, and two that agree with Apache's
    assert f'[Schema file: {CLIENTS}DrainRackResponse.json]' in tshark('-2', '-V', '-Y', 'frame.number == 17')


def test_replaced_key_is_shown_as_it_was_sent():
    names = 'kafka.api_key', 'kafka.request_key', 'kafka.response_key'
    assert kafkatest.fields(str(CAPTURE), names, option(SOURCE))[15:17] == [[['64'], ['64'], []], [['64'], [], ['64']]]
    assert re.search(r'^ +64 +DrainRack +1 ', tshark('-q', '-zkafka,srt'), re.M)


def test_response_times_count_unknown_apis():
    times = kafkatest.tshark('-r', str(CAPTURE), '-q', '-zkafka,srt')
    assert re.search(r'^ +500 +Unknown API 500 +4 ', times, re.M)
    assert re.search(r'^ *10000 +Unknown API 10000 +1 ', times, re.M)


def test_preference_can_change_without_a_restart(tmp_path, require_tool):
    require_tool('sharkd')
    other = write(tmp_path, api('Other', 500, [field('ShelfName', 'int16')], []))
    seen = []
    with kafkatest.Sharkd() as sharkd:
        for folder in SOURCE, other, '', SOURCE:
            sharkd.ask('setconf', name='kafka.message_schemas', value=str(folder))
            sharkd.ask('load', file=str(CAPTURE))
            infos = [frame['c'][-1] for frame in sharkd.ask('frames')]
            seen.append((infos[5].partition(' v')[0], infos[15].partition(' v')[0], 'RACK_DRAINING' in infos[16]))
    of_fork = 'ShelveSegments', 'DrainRack', True
    assert seen == [
        of_fork,
        ('Other', 'UnregisterBroker', False),
        ('Unknown API 500', 'UnregisterBroker', False),
        of_fork,
    ]


@pytest.mark.parametrize('encode', [lambda text: b'\xef\xbb\xbf' + text, lambda text: text.replace(b'\n', b'\r\n')])
def test_files_as_windows_saves_them(tmp_path, encode):
    copy = shutil.copytree(SOURCE, tmp_path / 'source')
    for path in [*copy.rglob('*.json'), *copy.rglob('*.java')]:
        path.write_bytes(encode(path.read_bytes()))
    assert lines_of(CAPTURE, option(copy)) == lines_of(CAPTURE, option(SOURCE))
    assert 'SHELF_FULL' in kafkatest.tshark('-r', str(CAPTURE), option(copy))


def test_records_in_a_plain_folder_find_their_topic(tmp_path):
    for path in SOURCE.glob('*/src/main/resources/**/*.json'):
        shutil.copy(path, tmp_path)
    names = 'kafka.shelf_record.capacity', 'kafka.share_group_metadata_value.steward'
    rows = kafkatest.fields(str(CAPTURE), names, option(tmp_path))
    assert (rows[32], rows[34]) == ([['4096'], []], [[], ['node-3']])


def test_error_codes_are_found_from_the_folder_of_the_messages():
    assert 'SHELF_FULL' in kafkatest.tshark('-r', str(CAPTURE), option(SOURCE / CLIENTS))


def test_text_after_the_schema_is_ignored_as_by_kafka(tmp_path):
    """Kafka 2.8 has surplus brackets in DescribeProducersRequest.json."""
    for path in SOURCE.rglob('Shelve*'):
        (tmp_path / path.name).write_text(path.read_text() + '  ]\n}\n')
    assert lines_of(CAPTURE, option(tmp_path))[2]['api'] == 'ShelveSegments'


@pytest.mark.parametrize(('kind', 'name'), [('string', 'group_id'), ('int64', 'group_id_int64')])
def test_field_of_the_same_name_hides_no_filter_name_of_apaches(fork, saved, kind, name):
    schemas = apaches('HeartbeatRequest', '5') | apaches('HeartbeatResponse', '5')
    schemas['HeartbeatRequest']['fields'] = [field('GroupId', kind)]
    traffic = kafkatraffic.Traffic()
    client = traffic.connect().ask('Heartbeat', 4, GroupId='billing').answer()
    folder = fork(schemas)
    client.ask('Heartbeat', 5, GroupId='7' if kind == 'string' else 7)
    for field_name, value in ('group_id', 'billing'), (name, '7'):
        assert [[value]] in kafkatest.fields(saved(traffic), [f'kafka.heartbeat_request.{field_name}'], option(folder))


def test_changed_type_asks_for_a_restart(tmp_path, capfd, require_tool):
    require_tool('sharkd')
    with kafkatest.Sharkd() as sharkd:
        for number, kind in enumerate(['int32', 'int32', 'int64']):
            fields = [field('Level', kind), field('Id', 'int8'), field('ID', 'string')]
            sharkd.ask(
                'setconf',
                name='kafka.message_schemas',
                value=str(write(tmp_path / str(number), api('Other', 500, fields, []))),
            )
            sharkd.ask('load', file=str(CAPTURE))
            assert ('Restart Wireshark to filter on kafka.other_request.level' in capfd.readouterr().err) == (
                kind == 'int64'
            )
