"""An exchange counts once if several files have its packets, and only then.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import shutil
import struct
from collections import Counter
from pathlib import Path

import pytest

import busy
import dying
import kafkatest
import pcapfiles
from kafkashark_scan import findings, matching, overlaps, rows, sharing
from kafkashark_scan.output import Dataset
from kafkashark_scan.reading import Reading
from pcapfiles import cut, delayed, exchanges, filtered, merged, ports_of, table, truncated, write
from scanning import scan

COUNT = 40  # exchanges of busy traffic
PORTS = 20000, 20003, 20006, 20009  # of its clients


@pytest.fixture
def out(tmp_path):
    return tmp_path / 'out'


@pytest.fixture(scope='module')
def whole(tmp_path_factory):
    busy.write(path := tmp_path_factory.mktemp('busy') / 'busy.pcap', connections=4, count=COUNT // 4)
    return path.read_bytes()


def of_clients(content, *numbers):
    return filtered(content, lambda packet: PORTS.index(max(ports_of(packet))) in numbers)


def scan_each(folder, out, *steps):
    """Each step adds files to the folder, and scans it. Returns the warnings of the last one."""
    for files in steps:
        write(folder / 'captures', files.keys(), files.values())
        warnings = scan(folder / 'captures', '-o', out)
    return warnings


def shapes(dataset):
    return Counter((row['records'], row['unpaired'], row['incomplete']) for row in table(dataset))


def whole_rows(count):
    return {(1, None, None): count}


@pytest.mark.parametrize('order', ['parts first', 'merged first', 'at once'])
def test_merged_file_replaces_its_parts(tmp_path, out, whole, order):
    parts = {'one.pcap': of_clients(whole, 0, 1), 'two.pcap': of_clients(whole, 2, 3)}
    both = {'all.pcap': merged(*parts.values())}
    steps = {'parts first': [parts, both], 'merged first': [both, parts], 'at once': [parts | both]}
    scan_each(tmp_path, out, *steps[order])
    assert shapes(out) == whole_rows(COUNT)
    assert [path.name.partition('-')[0] for path in out.glob('_findings/*.parquet')] == ['all.pcap']


@pytest.mark.parametrize(
    'derive',
    [
        lambda content: truncated(content, 600),
        lambda content: truncated(content, 96),
        lambda content: filtered(content, lambda packet: packet[50:52] == struct.pack('>H', 9092)),
        lambda content: cut(content, 0.3, 0.6),
    ],
    ids=['snaplen', 'headers', 'responses', 'middle'],
)
@pytest.mark.parametrize('is_first', [True, False], ids=['first', 'second'])
def test_derived_file_adds_no_row(tmp_path, out, whole, derive, is_first):
    steps = [{'derived.pcap': derive(whole)}, {'whole.pcap': whole}]
    scan_each(tmp_path, out, *(steps if is_first else reversed(steps)))
    assert shapes(out) == whole_rows(COUNT)


def test_truncated_copy_keeps_the_connections_that_an_extract_lacks(tmp_path, out, whole):
    scan_each(tmp_path, out, {'extract.pcap': of_clients(whole, 0, 1, 3)}, {'short.pcap': truncated(whole, 96)})
    by_client = Counter((PORTS.index(row['client_port']), row['incomplete']) for row in table(out))
    assert by_client == {(0, None): 10, (1, None): 10, (2, 'snaplen'): 10, (3, None): 10}


def test_earlier_piece_of_a_file_that_was_trimmed(tmp_path, out, whole):
    steps = {'kafka.pcap': whole}, {'kafka.pcap': cut(whole, 0.5, 1)}, {'early.pcap': cut(whole, 0.1, 0.4)}
    scan_each(tmp_path, out, *steps)
    assert shapes(out) == whole_rows(COUNT)


@pytest.mark.parametrize('is_at_once', [True, False], ids=['at once', 'one by one'])
def test_ring_buffers_with_other_boundaries(tmp_path, out, whole, is_at_once):
    (tmp_path / 'whole.pcap').write_bytes(whole)
    one, other = (
        {f'{name}.pcap{number}': part for number, part in enumerate(pcapfiles.split(tmp_path / 'whole.pcap', count))}
        for name, count in (('a', 3), ('b', 5))
    )
    scan_each(tmp_path, out, *([one | other] if is_at_once else [one, other]))
    assert shapes(out) == whole_rows(COUNT)


def test_boundary_of_a_ring_buffer_within_another_capture(tmp_path, out, whole):
    ring = {'b.pcap0': cut(whole, 0, 0.5), 'b.pcap1': cut(whole, 0.5, 1)}
    scan_each(tmp_path, out, ring | {'incident.pcap': cut(whole, 0.1, 0.9)})
    assert shapes(out) == whole_rows(COUNT)


def repeating(folder):
    """Return ten exchanges that have one correlation ID, and the same sizes."""
    capture = kafkatest.Capture()
    connection = capture.connection(late=True)
    for request, response in [busy.produce(0, bytes(100))] * 10:
        connection.request(request)
        connection.response(response)
    capture.write(folder / 'whole.pcap')
    return (folder / 'whole.pcap').read_bytes()


@pytest.mark.parametrize('names', ['ab', 'ba'])
def test_overlap_of_a_client_that_repeats_its_correlation_id(tmp_path, out, names):
    content = repeating(tmp_path)
    pieces = {'a': cut(content, 0, 0.7), 'b': cut(content, 0.3, 1)}
    warnings = scan_each(tmp_path, out, *({f'{name}.pcap': pieces[name]} for name in names))
    assert list(exchanges(out).values()) == [1] * 10
    assert f'b.pcap: warning: some of its packets are in {tmp_path}/captures/a.pcap too' in warnings
    assert scan(tmp_path / 'captures', '-o', out) == ''


@pytest.mark.parametrize('length', [1000, 150], ids=['whole', 'truncated'])
def test_second_comparison_removes_no_other_exchange(tmp_path, out, length):
    content = truncated(repeating(tmp_path), length)
    first = cut(content, 0, 0.1)
    scan_each(tmp_path, out, {'a.pcap': cut(content, 0, 0.9), 'b.pcap': cut(content, 0.8, 1)}, {'c.pcap': first})
    assert list(exchanges(out).values()) == [1] * 10


def test_second_recorder_on_one_interface(tmp_path, out, whole):
    """It has the same times for what the broker sends, and for a few other packets."""
    incoming = filtered(whole, lambda packet: packet[50:52] != struct.pack('>H', 9092) and PORTS[0] in ports_of(packet))
    moved = set(pcapfiles.parse(incoming)[1])
    second = merged(filtered(whole, lambda packet: packet not in moved), delayed(incoming, 3))
    requests = filtered(second, lambda packet: packet[50:54] != struct.pack('>HH', 9092, PORTS[0]))
    first = filtered(whole, lambda packet: packet[50:54] != struct.pack('>HH', 9092, PORTS[0]))
    scan_each(tmp_path, out, {'early.pcap': cut(first, 0, 0.95), 'late.pcap': cut(requests, 0.02, 1)})
    found = [row['correlation_id'] for row in table(out) if row['client_port'] == PORTS[0]]
    assert sorted(found) == list(range(10))


@pytest.mark.parametrize('is_ring_first', [True, False])
def test_file_that_covers_a_part_of_a_ring_buffer_leaves_no_hole(tmp_path, out, whole, is_ring_first):
    ring = {f'b.pcap{number}': cut(whole, number / 4, (number + 1) / 4) for number in range(4)}
    steps = [ring, {'incident.pcap': cut(whole, 0.02, 0.8)}]
    scan_each(tmp_path, out, *(steps if is_ring_first else reversed(steps)))
    assert shapes(out) == whole_rows(COUNT)
    assert not {'dropped_packets', 'duplicate_packets'} & set(findings.read(Dataset(str(out)))['cause'].to_pylist())
    assert len(list(out.glob('b.pcap*.parquet'))) == len(ring)


def test_two_hosts_with_one_name_pattern_keep_their_rows(tmp_path, out, whole):
    for host, content in ('01', whole), ('02', delayed(whole, 7)):
        files = {f'node-{host}-1200.pcap': cut(content, 0, 1), f'node-{host}-1205.pcap': cut(content, 0.6, 1)}
        write(tmp_path / 'captures', files.keys(), files.values())
    scan(tmp_path / 'captures', '-o', out)
    assert shapes(out)[1, None, None] == 2 * COUNT


def test_file_with_packets_of_two_hosts_does_not_unite_them(tmp_path, out, whole):
    client, broker = cut(whole, 0, 0.8), delayed(cut(whole, 0, 0.8), 7)
    both = merged(of_clients(whole, 0, 1), delayed(of_clients(whole, 2, 3), 7))
    scan_each(tmp_path, out, {'client.pcap': client, 'broker.pcap': broker})
    before = {key for key in exchanges(out) if key[-2:] == (None, None)}  # the complete rows
    scan_each(tmp_path, out, {'both.pcap': cut(both, 0.1, 1)})
    assert before and before <= exchanges(out).keys()


def test_scan_that_is_killed_between_the_two_files(tmp_path, out, monkeypatch):
    """The later file loses the rows that prove the overlap, before the earlier one loses its incomplete row."""
    capture = kafkatest.Capture()
    connection = capture.connection(late=True)
    for request, response in (busy.produce(number, bytes(100)) for number in range(10)):
        connection.send(True, kafkatest.framed(request)[:80])
        connection.send(True, kafkatest.framed(request)[80:])
        connection.response(response)
    capture.write(tmp_path / 'whole.pcap')
    header, packets = pcapfiles.read(tmp_path / 'whole.pcap')
    for name, part in ('a.pcap', packets[:19]), ('b.pcap', packets[9:]):
        write(tmp_path, [name], [header + b''.join(part)])
        scan(tmp_path / name, '-o', tmp_path / f'{name}.out')
        shutil.copytree(tmp_path / f'{name}.out', out, dirs_exist_ok=True)

    def write_and_die(reading, tables, write=Reading.write):
        write(reading, tables)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(Reading, 'write', write_and_die)
        overlaps.count_once(Dataset(str(out)))
    assert len(table(out)) == 11
    overlaps.count_once(Dataset(str(out)))
    assert [row['incomplete'] for row in table(out)] == [None] * 10


def test_capture_of_another_host_keeps_its_rows_beside_an_overlap(tmp_path, out, whole):
    files = {'early.pcap': cut(whole, 0, 0.7), 'late.pcap': cut(whole, 0.3, 1)}
    scan_each(tmp_path, tmp_path / 'alone', files)
    scan_each(tmp_path, out, {'client.pcap': delayed(whole, 7)})
    assert len(table(out)) == len(table(tmp_path / 'alone')) + COUNT


def test_scan_that_is_killed_before_it_removes_the_shared_rows(tmp_path, out, whole):
    """Each file was published as if it were alone. The next scan needs no tshark."""
    files = {'early.pcap': cut(whole, 0, 0.7), 'late.pcap': cut(whole, 0.3, 1)}
    scan_each(tmp_path, tmp_path / 'whole', files)
    for name in files:
        scan(tmp_path / 'captures' / name, '-o', tmp_path / name)
        shutil.copytree(tmp_path / name, out, dirs_exist_ok=True)
    assert exchanges(out) != exchanges(tmp_path / 'whole')
    scan(tmp_path / 'captures', '-o', out, environment=dying.environment(tmp_path / 'dying', runs=[1, 2]))
    assert exchanges(out) == exchanges(tmp_path / 'whole')


def test_captures_without_a_common_connection_are_not_compared(tmp_path, out, whole, monkeypatch):
    scan_each(tmp_path, out, {f'pod-{name}.pcap': of_clients(whole, number) for number, name in enumerate('abcd')})
    Path(out, overlaps.RECORD).unlink()
    monkeypatch.setattr(matching, 'outline', lambda *_: pytest.fail('rows were compared'))
    overlaps.count_once(Dataset(str(out)))
    assert shapes(out) == whole_rows(COUNT) and Path(out, overlaps.RECORD).exists()


@pytest.mark.parametrize(
    ('changes', 'is_shared'),
    [
        (lambda number: {}, True),
        (lambda number: {'request_time': number * 10**6 + 5000}, True),  # merged from both ends of a connection
        (lambda number: {'request_time': number * 10**6 + 5000, 'response_time': number * 10**6 + 5000}, False),
        (lambda number: {'request_time': number * 10**6 + number % 5 * 1000, 'response_time': number * 10**6}, False),
        (lambda number: {'errors': ['NOT_LEADER_OR_FOLLOWER']} if number == 7 else {}, False),
    ],
    ids=['same times', 'one direction', 'another host', 'a fifth of the requests by chance', 'other content'],
)
def test_proof_of_the_same_packets(out, changes, is_shared):
    def exchange(number):
        ends = {'client': 'a', 'client_port': 1, 'server': 'b', 'server_port': 2}
        times = {'request_time': number * 10**6, 'response_time': number * 10**6 + 9000}
        return {'api': 'Produce', 'correlation_id': number, 'request_bytes': 9, 'response_bytes': 9, **ends, **times}

    dataset = Dataset(str(out))
    readings = []
    for key, change in ('one', lambda _: {}), ('other', changes):
        found = [exchange(number) | change(number) for number in range(1, 101)]
        dataset.write(f'{key}.parquet', [rows.from_dictionaries(found)], dict)
        readings.append(Reading(dataset, key, dataset.origin(f'{key}.parquet')))
    assert sharing.Comparer().compare(*readings) == (sharing.Verdict.SAME if is_shared else sharing.Verdict.OTHER)
