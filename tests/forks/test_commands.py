"""The option --message-schemas, and the secrets in private messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import re
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

import kafkatest
import kafkatraffic
from forking import CAPTURE, EXPECTED, SOURCE, apaches, api, field, kafkashark, write_jar
from kafkashark.base import program, system
from kafkashark.concealing import secret_apis
from kafkashark.tshark import message_schemas

OPTION = '--message-schemas', SOURCE
NEXT_RELEASE = (
    apaches('HeartbeatRequest', '0-5', [field('Mood', 'int32', '5+', about='How the member feels.')])
    | apaches('HeartbeatResponse', '0-5')
    | api('Probe', 999, [field('Depth', 'int8')], [field('ErrorCode', 'int16')], flexible='0+')
)


@pytest.mark.parametrize(
    ('arguments', 'texts'),
    [
        (['messages', '--api', 'ShelveSegments'], ['"shelfName":"cold-7"', 'ShelveSegmentsRequest.json']),
        (['story', 'shelf-mover'], ['ShelveSegments', 'SHELF_FULL']),
        (['golden'], ['ShelfName: cold-7', 'ErrorCode: SHELF_FULL (501)']),
        (['explain', '--api', 'ShelveSegments'], ['ShelfName string = "cold-7"', 'Where the segments go']),
    ],
)
def test_commands(arguments, texts):
    output, errors = kafkashark(arguments[0], CAPTURE, *arguments[1:], *OPTION)
    assert [text for text in texts if text not in output] == [] and errors == ''


def test_explain_knows_added_replaced_and_continued_apis():
    rows = [row.split()[:3] for row in kafkashark('explain', *OPTION)[0].splitlines()]
    for row in '12 Heartbeat 0-5', '25 AddOffsetsToTxn 0-4', '64 DrainRack 0', '10000 InstallPermit 0':
        assert row.split() in rows
    assert 'Share float64' in kafkashark('explain', 'ShelveSegments:1', *OPTION)[0]
    assert re.search(
        'request v3, response v1.*hop_count.*Backlog', kafkashark('explain', 'Heartbeat', *OPTION)[0], re.S
    )
    assert 'Lane' not in kafkashark('explain', 'AddOffsetsToTxn', 'v2', *OPTION)[0]


def test_pasted_bytes_of_a_private_api(tmp_path):
    (tmp_path / 'bytes.txt').write_text('00 81 00 00 00 02 00\n')
    output = kafkashark('messages', tmp_path / 'bytes.txt', '--response', 'DrainRack:0', *OPTION)[0]
    assert json.loads(output)['body'] == {'errorCode': 129, 'remaining': 2}


@pytest.mark.usefixtures('python_packages')
def test_installed_wheel_reads_the_next_release_from_its_jar(fork, saved, tmp_path):
    pip = [sys.executable, '-m', 'pip', 'install', '-q', '--no-index', '--no-deps', '--no-build-isolation']
    pure = dict(os.environ, KAFKASHARK_NATIVE='none')  # tests/package/pip builds the plugin
    subprocess.run([*pip, '--target', tmp_path / 'site', kafkatest.ROOT], check=True, env=pure)
    fork(NEXT_RELEASE)
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('Heartbeat', 5, GroupId='billing', Mood=42).answer().ask('Probe', 0, Depth=7).answer()
    jar = write_jar(tmp_path / 'kafka-clients-99.0.0.jar', NEXT_RELEASE)
    installed = {'program': [tmp_path / 'site/bin/kafkashark'], 'PYTHONPATH': tmp_path / 'site'}

    output = kafkashark('messages', saved(traffic), '--message-schemas', jar, **installed)[0]
    bodies = [json.loads(line)['body'] for line in output.splitlines()]
    assert (bodies[0]['mood'], bodies[2], bodies[3]) == (42, {'depth': 7}, {'errorCode': 0})
    assert 'How the member feels' in kafkashark('explain', 'Heartbeat', '--message-schemas', jar, **installed)[0]


def test_jar_without_a_cache_folder_leaves_nothing(tmp_path):
    jar = write_jar(tmp_path / 'next.jar', NEXT_RELEASE)
    (tmp_path / 'tmp').mkdir()
    assert (
        'Depth'
        in kafkashark('explain', 'Probe', '--message-schemas', jar, XDG_CACHE_HOME=jar, TMPDIR=tmp_path / 'tmp')[0]
    )
    assert list((tmp_path / 'tmp').iterdir()) == []


def test_jar_is_not_unpacked_into_the_cache_of_another_user(tmp_path, monkeypatch):
    jar = write_jar(tmp_path / 'next.jar', NEXT_RELEASE)
    monkeypatch.setenv('XDG_CACHE_HOME', str(tmp_path / 'cache'))
    monkeypatch.setattr(system, 'is_own', lambda path: False)
    with program.until_end:
        assert list(message_schemas.unpacked(str(jar)).rglob('ProbeRequest.json'))
    assert list(tmp_path.glob('cache/**/*.json')) == []


def test_bad_sources(tmp_path):
    for source, text in (
        (tmp_path / 'missing', 'No such file or directory'),
        (SOURCE / 'clients/src', 'no schemas found'),
        (CAPTURE, 'neither a folder nor a readable jar'),
        (write_jar(tmp_path / 'empty.jar', {}), 'this jar has no message schemas'),
    ):
        assert text in kafkashark('messages', CAPTURE, '--message-schemas', source, status=1)[1]
    broken = write_jar(tmp_path / 'broken.jar', api('Bad', 600, [field('A', 'int31')], []))
    assert re.search(r'BadRequest.json:\d+: error', kafkashark('messages', CAPTURE, '--message-schemas', broken)[1])
    assert 'int31' in kafkashark('explain', 'Bad', '--message-schemas', broken, status=2)[1]
    assert kafkashark('explain', CAPTURE, '--frame', 4, '--message-schemas', broken)[1].count('int31') == 1


def test_error_codes_in_the_class_file_of_a_jar(tmp_path):
    """The class has only the constant pool and the instructions that create two constants, as javac writes them."""
    pool = b'\x05' + bytes(8) + b'\x01\0\x04NONE\x08\0\x03' + b'\x01\0\x0aSHELF_FULL\x08\0\x05'
    code = b'\xbb\0\x01\x59\x12\x04\x03\x03' + b'\xbb\0\x01\x59\x13\0\x06\x10\x78\x11\x01\xf5'
    jar = write_jar(
        tmp_path / 'fork.jar',
        {path.stem: json.loads(path.read_text().partition('\n')[2]) for path in SOURCE.rglob('Shelve*')},
    )
    with zipfile.ZipFile(jar, 'a') as archive:
        archive.writestr(
            'org/apache/kafka/common/protocol/Errors.class', b'\xca\xfe\xba\xbe\0\0\0\x37\0\x07' + pool + code
        )
    assert 'ErrorCode: SHELF_FULL (501)' in kafkashark('golden', CAPTURE, '--allow-unread', '--message-schemas', jar)[0]
    with zipfile.ZipFile(jar) as archive:
        archive.extractall(unpacked := tmp_path / 'unpacked')
    for folder in unpacked, unpacked / 'common/message':
        assert 'SHELF_FULL' in kafkashark('tshark', '-r', CAPTURE, f'-okafka.message_schemas:{folder}')[0]
    (compiled,) = unpacked.rglob('Errors.class')
    compiled.write_bytes(compiled.read_bytes()[:23])
    assert "Apache Kafka's are used" in kafkashark('messages', CAPTURE, '--message-schemas', unpacked)[1]
    compiled.write_bytes(bytes(2**20 + 1))
    assert 'Longer than 1 MiB' in kafkashark('messages', CAPTURE, '--message-schemas', unpacked)[1]


def test_explain_takes_the_newest_version_that_has_both_messages(fork):
    folder = fork(apaches('HeartbeatRequest', '0-5'))
    assert re.search('Encoded at +v4', kafkashark('explain', 'Heartbeat', '--message-schemas', folder)[0])


def test_golden_text_does_not_store_the_folder(tmp_path):
    kafkashark('golden', CAPTURE, '-o', f'kafka.message_schemas:{SOURCE}', '--update', tmp_path / 'text')
    assert 'message_schemas' not in (tmp_path / 'text').read_text()
    kafkashark('golden', CAPTURE, *OPTION, '--check', tmp_path / 'text')


def test_scan_reads_again_after_a_schema_has_changed(fork, saved, tmp_path):
    parquet = pytest.importorskip('pyarrow.parquet')
    folder = fork(api('First', 600, [], []))
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('First', 0).answer()
    capture = saved(traffic)
    for name in 'First', 'Another':
        for path in folder.iterdir():
            path.write_text(path.read_text().replace('First', name))
        kafkashark('scan', capture, '-o', tmp_path / 'dataset', '--message-schemas', folder)
        assert parquet.read_table(tmp_path / 'dataset')['api'].to_pylist() == [name]


@pytest.mark.parametrize('command', [['messages'], ['story', 'app'], ['golden'], ['explain', '--all']])
def test_private_secrets_are_concealed(fork, saved, command):
    setting = [field('Name', 'string'), field('Value', 'string')]
    request = [
        field('Region', 'string'),
        field('License', 'string'),
        field('AccessKey', 'bytes'),
        field('Passwords', '[]string'),
        field('Credentials', 'Login', fields=[field('Pin', 'string')]),
        field('Settings', '[]Setting', fields=setting),
        field('Configs', '[]Config', fields=[field('ConfigName', 'string'), field('ConfigValue', 'string')]),
        field('Headers', '[]string'),  # as in a record
        field('Payload', 'bytes'),
        field('Manifest', 'string'),
    ]
    schemas = api('Enroll', 600, request, [field('ErrorCode', 'int16'), field('ErrorMessage', 'string')])
    schemas |= apaches('HeartbeatRequest', '0-5', [field('AuthToken', 'string', '5+')]) | apaches(
        'HeartbeatResponse', '0-5'
    )
    folder = fork(schemas)
    traffic = kafkatraffic.Traffic()
    client = traffic.connect().ask(
        'Enroll',
        0,
        Region='north',
        License='hush-license',
        AccessKey=b'hush-key',
        Passwords=['hush-word'],
        Credentials={'Pin': '73194628'},
        Settings=[{'Name': 'sasl.password', 'Value': 'hush-setting'}],
        Configs=[{'ConfigName': 's3.secret.key', 'ConfigValue': 'hush-config'}],
        Payload=b'hush-bytes',
        Manifest='{"s3.secret.key":"hush-document"}',
    )
    client.answer(ErrorCode=42, ErrorMessage='hush-license has expired')
    client.ask('Heartbeat', 5, GroupId='billing', AuthToken='hush-token').answer()
    output = kafkashark(command[0], saved(traffic), *command[1:], '--message-schemas', folder)[0]
    assert 'north' in output and 'billing' in output
    assert not re.search('hush|aHVzaC|68 ?75 ?73 ?68|73194628', output)


def test_info_column_has_no_value_of_a_private_field():
    assert EXPECTED['secret'] not in kafkatest.tshark('-r', str(CAPTURE), f'-okafka.message_schemas:{SOURCE}')


def test_names_of_apaches_records_are_taken_for_secrets_only_if_they_are():
    """The rule for names also applies to the records of internal topics."""
    texts = (path.read_text() for path in Path(kafkatest.ROOT, 'schemas/data').iterdir())
    names = {name for text in texts if '"topic"' in text for name in re.findall(r'{ "name": "(\w+)", "type"', text)}
    assert len(names) > 100 and set(filter(secret_apis.is_secret_field, names)) == set()


def test_reference_describes_the_fork(tmp_path):
    output = kafkashark('explain', 'Heartbeat', *OPTION)[0]
    assert re.search(r'Schema of HeartbeatResponse, from .*HeartbeatResponse\.json', output)
    assert re.search(r'Compared with version 4, the request adds Backlog', ' '.join(output.split()))
    assert kafkashark('explain', '--site', tmp_path, *OPTION)[1].count('\n') == 1
    links = set(re.findall(r'href="([^"#]+)"', ''.join(path.read_text('utf-8') for path in tmp_path.iterdir())))
    assert {'ShelveSegments-v1.html', 'Heartbeat-v4.html', 'Heartbeat-v5.html', 'DrainRack-v0.html'} <= links
    assert links == {path.name for path in tmp_path.iterdir()}
