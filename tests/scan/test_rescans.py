"""A further scan neither loses nor doubles a row, whatever has happened to the captures, the keys or tshark.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import shutil
from pathlib import Path

import pytest

import busy
import commands
import dying
import kafkarecords
import kafkatest
import pcapfiles
from kafkashark.base import apis
from kafkashark_scan import findings, matching, outcomes, replacement, rows
from kafkashark_scan.output import Dataset
from kafkatraffic import Traffic
from pcapfiles import exchanges, later, table, write
from scanning import scan

DAY = 86400
DEMO = Path(kafkatest.captures()['demo']).read_bytes()
IN_DEMO = 6  # exchanges, as in tests/golden/packet-list/demo.txt
TLS = Path(kafkatest.ROOT, 'pcaps/tls/java44-key-logs.pcap')
KEYS = TLS.with_name('broker.keys')  # one line for each of two sessions
RING = [f'b.pcap{number}' for number in range(4)]


@pytest.fixture
def out(tmp_path):
    return tmp_path / 'out'


@pytest.fixture(scope='module')
def decrypted(tmp_path_factory):
    folder = tmp_path_factory.mktemp('decrypted')
    scan(TLS, '--keys', KEYS, '-o', folder)
    return exchanges(folder)


def causes(dataset):
    return sorted(findings.read(Dataset(str(dataset)))['cause'].to_pylist())


def verdicts(dataset):
    tables = outcomes.read(Dataset(str(dataset))).tables
    return sorted(row['text'] for one in tables for row in one.to_pylist() if row['type'] == 'verdict')


def one_session(folder, number):
    path = folder / f'{number}.keys'
    path.write_text(KEYS.read_text().splitlines()[number] + '\n')
    return path


@pytest.mark.parametrize(
    ('content', 'code'),
    [(b'', 3), (b'\xff\0' * 500, 3), (DEMO[:24], 0), (DEMO[:3000], 0)],
    ids=['empty', 'no capture', 'no packets', 'shorter'],
)
def test_file_that_has_less_than_before(tmp_path, out, content, code):
    write(tmp_path, ['kafka.pcap'], [DEMO])
    scan(tmp_path / 'kafka.pcap', '-o', out)
    before = exchanges(out)
    for later_content, status in (content, code), (DEMO, 0):
        write(tmp_path, ['kafka.pcap'], [later_content])
        scan(tmp_path / 'kafka.pcap', '-o', out, code=status)
        assert exchanges(out) == before and before.total() == IN_DEMO


@pytest.mark.parametrize('delay', [DAY, -DAY, 10])
def test_other_traffic_under_the_same_name_and_the_old_file_under_another(tmp_path, out, delay):
    """Both have the same ports and correlation IDs."""
    write(folder := tmp_path / 'captures', ['kafka.pcap'], [DEMO])
    scan(folder, '-o', out)
    write(folder, ['kafka.pcap'], [later(DEMO, delay)])
    assert 'the rows of its earlier traffic stay' in scan(folder, '-o', out)
    assert list(exchanges(out).values()) == [1] * 2 * IN_DEMO
    write(folder, ['monday.pcap'], [DEMO])
    scan(folder, '-o', out)
    assert sorted(Path(row['request_file']).stem for row in table(out)) == ['kafka'] * IN_DEMO + ['monday'] * IN_DEMO


def test_earlier_traffic_is_merged_into_the_same_file(tmp_path, out):
    write(tmp_path, ['all.pcap'], [DEMO])
    scan(tmp_path / 'all.pcap', '-o', out)
    write(tmp_path, ['all.pcap'], [later(DEMO, -DAY) + DEMO[24:]])
    scan(tmp_path / 'all.pcap', '-o', out)
    assert list(exchanges(out).values()) == [1] * 2 * IN_DEMO


def test_other_pasted_bytes_under_the_same_name(tmp_path, out):
    """The second text replaces the first, and the third continues the second."""
    request, response = apis.require('Heartbeat').smallest(0)
    failed = f'{request.hex()}\n\n{response[:-1].hex()}1b\n'
    succeeded = f'{request.hex()}\n\n{response.hex()}\n'
    for text in failed, succeeded, succeeded + '\n':
        (tmp_path / 'bytes.txt').write_text(text)
        scan(tmp_path / 'bytes.txt', '-o', out)
    assert sorted(row['errors'] or [] for row in table(out)) == [[], ['REBALANCE_IN_PROGRESS']]


def test_client_that_repeats_its_correlation_id(tmp_path, out):
    capture = kafkatest.Capture()
    connection = capture.connection(late=True)
    for request, response in [busy.produce(0, b'')] * 4:
        connection.request(request)
        connection.response(response)
    capture.write(path := tmp_path / 'kafka.pcap')
    header, packets = pcapfiles.read(path)
    for part in packets[:-2], packets[2:]:
        path.write_bytes(header + b''.join(part))
        scan(path, '-o', out)
    assert list(exchanges(out).values()) == [1] * 4


def test_scan_that_is_killed_before_it_removes_the_rows_under_the_old_name(tmp_path, out):
    write(tmp_path / 'captures', ['a.pcap'], [DEMO])
    scan(tmp_path / 'captures', '-o', out)
    shutil.copytree(out, tmp_path / 'before')
    (tmp_path / 'captures/a.pcap').rename(tmp_path / 'captures/b.pcap')
    scan(tmp_path / 'captures', '-o', out)
    shutil.copytree(tmp_path / 'before', out, dirs_exist_ok=True)
    scan(tmp_path / 'captures', '-o', out)
    assert [Path(row['request_file']).name for row in table(out)] == ['b.pcap'] * IN_DEMO


@pytest.mark.parametrize('copied', [[1], [0, 1], [2, 3]], ids=str)
@pytest.mark.parametrize('folder', ['a-copy', 'z-copy'])
def test_copy_of_a_part_of_a_ring_buffer(tmp_path, out, decrypted, folder, copied):
    parts = pcapfiles.split(TLS, 4)
    write(tmp_path / 'ring', RING[:3] if 3 in copied else RING, parts[:3] if 3 in copied else parts)
    write(tmp_path / folder, [RING[number] for number in copied], [parts[number] for number in copied])
    arguments = tmp_path / 'ring', tmp_path / folder, '--keys', KEYS, '-o', out
    scan(*arguments)
    assert exchanges(out) == decrypted
    scan(*arguments, environment=dying.environment(tmp_path / 'dying', runs=range(1, 9)))


@pytest.mark.parametrize('last_name', ['b.pcap3', 'incident.pcap'])
def test_ring_buffer_that_has_grown_and_was_moved(tmp_path, out, last_name):
    busy.write(tmp_path / 'busy.pcap', connections=4, count=10)
    parts = pcapfiles.split(tmp_path / 'busy.pcap', 4)
    write(tmp_path / 'ring', RING, [*parts[:3], parts[3][: len(parts[3]) // 2]])
    scan(tmp_path / 'ring', '-o', out)
    (tmp_path / 'ring/b.pcap3').unlink()
    (tmp_path / 'ring').rename(tmp_path / 'moved')
    write(tmp_path / 'moved', [last_name], parts[3:])
    scan(tmp_path / 'moved', '-o', out)
    assert [(row['records'], row['unpaired'], row['incomplete']) for row in table(out)] == [(1, None, None)] * 40


def test_copies_count_once_and_are_not_read_again(tmp_path, out):
    write(folder := tmp_path / 'captures', ['a-begun.pcap', 'incident.pcap', 'ticket.pcap'], [DEMO[:3000], DEMO, DEMO])
    warnings = scan(folder, '-j1', '-o', out)
    assert (
        f'ticket.pcap: warning: skipped, because the dataset has all its exchanges as those of {folder}/incident.pcap'
        in warnings
    )
    assert [Path(row['request_file']).name for row in table(out)] == ['incident.pcap'] * IN_DEMO
    assert scan(folder, '-o', out, environment=dying.environment(tmp_path / 'dying', runs=[1, 2, 3])) == ''
    run = commands.run(commands.KAFKASHARK, 'report', folder, '-o', tmp_path / 'report.html')
    assert f'({IN_DEMO} exchanges)' in run.stderr


@pytest.mark.parametrize('steps', ['whole pieces', 'pieces whole', 'pieces+whole', 'middle whole pieces'])
def test_capture_that_is_split_or_joined(tmp_path, out, steps):
    busy.write(tmp_path / 'whole', connections=4, count=10)
    pieces = pcapfiles.split(tmp_path / 'whole', 4)
    write(tmp_path / 'pieces', RING, pieces)
    write(tmp_path, ['middle'], [pieces[2]])
    for step in steps.split():
        scan(*(tmp_path / name for name in step.split('+')), '-o', out)
    assert [(row['records'], row['unpaired'], row['incomplete']) for row in table(out)] == [(1, None, None)] * 40


def test_capture_that_has_grown_and_was_split(tmp_path, out):
    busy.write(path := tmp_path / 'big.pcap', connections=4, count=10)
    write(tmp_path / 'pieces', RING, pcapfiles.split(path, 4))
    path.write_bytes(pcapfiles.split(path, 3)[0])
    scan(path, '-o', out)
    path.unlink()
    scan(tmp_path / 'pieces', '-o', out)
    for side in 'request', 'response':
        found = [(row['client_port'], row['correlation_id']) for row in table(out) if row[f'{side}_frame']]
        assert len(set(found)) == len(found) == 40


@pytest.mark.parametrize(('delay', 'count'), [(0, IN_DEMO), (1, IN_DEMO + 2)], ids=['same packets', 'another host'])
def test_captures_that_overlap(tmp_path, out, delay, count):
    """Both have the fourth and the fifth exchange. Another host sees them a microsecond later."""
    capture = kafkatest.Capture()
    connection = capture.connection(late=True)
    for request, response in [busy.produce(number, b'') for number in range(IN_DEMO)]:
        connection.request(request)
        connection.response(response)
    capture.write(tmp_path / 'whole.pcap')
    header, packets = pcapfiles.read(tmp_path / 'whole.pcap')
    second = [one[:4] + (int.from_bytes(one[4:8], 'little') + delay).to_bytes(4, 'little') + one[8:] for one in packets]
    write(tmp_path, ['a.pcap', 'b.pcap'], [header + b''.join(part) for part in (packets[:10], second[6:])])
    scan(tmp_path / 'a.pcap', tmp_path / 'b.pcap', '-o', out)
    assert len(table(out)) == count


def test_captures_that_only_begin_alike_are_no_copies(tmp_path, out):
    for name, value in ('a', b'one'), ('b', b'three'):
        capture = kafkatest.Capture()
        capture.connection().request(busy.produce(1, kafkarecords.batch([kafkarecords.record(0, None, value)]))[0])
        capture.write(tmp_path / f'{name}.pcap')
        scan(tmp_path / f'{name}.pcap', '-o', out)
    assert len(table(out)) == 2


def test_copy_of_a_ring_buffer_leaves_its_joined_rows(tmp_path, out):
    busy.write(tmp_path / 'busy.pcap', connections=4, count=10)
    write(tmp_path / 'ring', RING, pcapfiles.split(tmp_path / 'busy.pcap', 4))
    scan(tmp_path / 'ring', '-o', out)
    shutil.copytree(tmp_path / 'ring', tmp_path / 'a-copy')
    (tmp_path / 'ring/b.pcap1').rename(tmp_path / 'incident.pcap')
    scan(tmp_path / 'a-copy', tmp_path / 'incident.pcap', tmp_path / 'ring', '-o', out)
    assert [(row['records'], row['unpaired'], row['incomplete']) for row in table(out)] == [(1, None, None)] * 40


@pytest.mark.parametrize('names', [['tls.pcap'], RING], ids=['file', 'ring'])
def test_fewer_keys_cost_neither_rows_nor_findings(tmp_path, out, decrypted, names):
    write(tmp_path / 'captures', names, pcapfiles.split(TLS, len(names)))
    scan(tmp_path / 'captures', '--keys', KEYS, '-o', out)
    found, judged = causes(out), verdicts(out)
    for options in (), ('--keys', one_session(tmp_path, 0)):
        scan(tmp_path / 'captures', *options, '-o', out)
        assert exchanges(out) == decrypted
        assert set(causes(out)) >= set(found) and judged and verdicts(out) == judged


def test_each_key_log_adds_its_connections(tmp_path, out, decrypted):
    scan(TLS, '--keys', one_session(tmp_path, 0), '-o', out)
    assert 0 < exchanges(out).total() < decrypted.total()
    assert 'that only an earlier scan has read' in scan(TLS, '--keys', one_session(tmp_path, 1), '-o', out)
    assert exchanges(out) == decrypted


@pytest.mark.parametrize('rows_at_once', [1, 1000])
def test_each_exchange_is_taken_from_the_better_reading(monkeypatch, rows_at_once):
    def exchange(number, time=0, **columns):
        ends = {'client': 'a', 'client_port': 1, 'server': 'b', 'server_port': 2}
        times = {'request_time': time, 'response_time': time, 'request_frame': 1, 'response_frame': 2}
        return {'api': 'Produce', 'correlation_id': number, **ends, **times, **columns}

    unanswered = {'response_time': None, 'response_frame': None, 'unpaired': rows.LACKING[0]}
    pairs = [  # the stored row, the new row, and which of them are kept
        (exchange(1), exchange(1), (False, True)),
        (exchange(2, **unanswered), exchange(2), (False, True)),
        (exchange(3), exchange(3, **unanswered), (True, False)),
        (exchange(4), exchange(4, api='Unknown (1000)'), (True, False)),
        (exchange(5), exchange(5, time=100 * 10**9), (True, True)),  # a later connection with the same ports
        (exchange(6, incomplete='capture_ended', **unanswered), exchange(6, time=100 * 10**9), (False, True)),
        (exchange(7), exchange(7, client='c'), (True, True)),
    ]
    old, new, expected = zip(*pairs, strict=True)
    monkeypatch.setattr(matching, 'ROWS_AT_ONCE', rows_at_once)
    numbers = {}
    choice = replacement.choose(*(matching.outline([rows.from_dictionaries(one)], numbers) for one in (old, new)))
    assert tuple(zip(choice.old.kept.to_pylist(), choice.new.kept.to_pylist(), strict=True)) == expected


def test_copy_in_a_dataset_of_an_earlier_format(tmp_path, out):
    shutil.copytree(Path(__file__).parent / 'format-1', out)
    write(tmp_path, ['other.pcap', 'copy.pcap'], [later(DEMO, DAY), DEMO])
    scan(tmp_path / 'other.pcap', '-o', out)
    before = exchanges(out)
    scan(tmp_path / 'copy.pcap', '-o', out)
    assert exchanges(out) == before


@pytest.mark.parametrize('after', [0, 100, 700, 1500], ids=['at once', 'in the header', 'in a row', 'in a later row'])
def test_tshark_that_dies_is_named_and_tried_again(tmp_path, out, after):
    write(tmp_path, ['kafka.pcap'], [DEMO[:3000]])
    scan(tmp_path / 'kafka.pcap', '-o', out)
    before = exchanges(out)
    write(tmp_path, ['kafka.pcap'], [DEMO])
    environment = dying.environment(tmp_path / 'dying', runs=[1, 2], after=after)
    assert '(--memory)' in scan(tmp_path / 'kafka.pcap', '-j1', '-o', out, environment=environment, code=3)
    assert before and exchanges(out) == before
    scan(tmp_path / 'kafka.pcap', '-j2', '-o', out, environment=environment)
    assert len(table(out)) == IN_DEMO and not list(out.rglob('_writing-*'))


@pytest.mark.parametrize('runs', [[1], [1, 2, 3]], ids=['halves are read', 'halves fail too'])
def test_failed_pass_over_a_ring_stays_pending(tmp_path, out, decrypted, runs):
    write(tmp_path / 'ring', RING, pcapfiles.split(TLS, 4))
    arguments = tmp_path / 'ring', '--keys', KEYS, '-j1', '-o', out
    message = scan(*arguments, environment=dying.environment(tmp_path / 'dying', 'kafka,origins', runs), code=3)
    assert 'ring/b.pcap*: the ring buffer could not be read as one capture' in message
    assert exchanges(out).total() < decrypted.total()
    scan(*arguments)
    assert exchanges(out) == decrypted


def test_report_says_that_a_pass_over_a_ring_has_failed(tmp_path):
    write(tmp_path / 'ring', RING, pcapfiles.split(TLS, 4))
    environment = dying.environment(tmp_path / 'dying', 'kafka,origins')
    command = commands.KAFKASHARK, 'report', '-q', tmp_path / 'ring', '-o', tmp_path / 'report.html'
    commands.run(*command, variables=environment, status=3)
    assert 'Exchanges are missing' in (tmp_path / 'report.html').read_text('utf-8')


def test_probable_api_is_a_column(tmp_path, out):
    """The first response answers LeaveGroup v2, and has the same fields as that of the later Heartbeat v2."""
    net = Traffic()
    client = net.connect(late=True)
    client.request_bytes('LeaveGroup', 2)
    client.ask('Heartbeat', 2).answer().answer()
    net.write(path := tmp_path / 'late.pcap')
    header = kafkatest.tshark('-qr', str(path), '-zkafka,exchanges').splitlines()[0]
    scan(path, '-o', out)
    assert set(table(out)[0]) == {*header.split('\t'), 'request_file', 'response_file', 'routine'}
    assert [row['probable_api'] for row in sorted(table(out), key=lambda row: row['response_frame'])] == [True, None]
