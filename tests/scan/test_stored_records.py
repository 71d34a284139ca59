"""The frames that a dataset keeps for the next file of a ring buffer have no records, and still give the right rows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import shutil
import struct
from pathlib import Path

import pytest

import busy
import kafkarecords
import kafkatest
import pcapfiles
from scanning import scan

MARK = b'card-4111'
STORED = Path(kafkatest.ROOT, 'tests/compatibility/stored')
SEGMENT = 37  # bytes; the headers of fields and batches are cut in many places


def records(count):
    return [kafkarecords.record(number, MARK, MARK * 5, [(MARK, MARK)]) for number in range(count)]


BATCHES = {
    'batches': kafkarecords.batch(records(2)) + kafkarecords.batch(records(3), base_offset=2),
    'format 0': b''.join(kafkarecords.message(number, MARK, MARK * 5) for number in range(5)),
    'format 1': b''.join(kafkarecords.message(number, MARK, MARK * 5, magic=1) for number in range(5)),
    'last batch cut': kafkarecords.batch(records(5)) + kafkarecords.batch(records(3), base_offset=5)[:-20],
}


def stored_bytes(dataset):
    """Return the payload of the stored frames, in which a text may span packets."""
    files = [str(path) for path in dataset.glob('_open/*.pcapng')]
    assert files
    payloads = [kafkatest.fields(file, ['tcp.stream', 'tcp.payload'], '--disable-protocol=kafka') for file in files]
    cells = sorted((row for rows in payloads for row in rows), key=lambda row: row[0])
    return b''.join(bytes.fromhex(''.join(payload)) for _, payload in cells)


def cut_everywhere(folder, request, response, is_in_request):
    """Write two files, with a connection for each place at which the first can end. Return the number of those."""
    capture = kafkatest.Capture()
    message = kafkatest.framed(request if is_in_request else response)
    connections = {cut: capture.connection() for cut in range(SEGMENT, len(message), SEGMENT)}
    for cut, connection in connections.items():
        if not is_in_request:
            connection.request(request)
        connection.send(is_in_request, message[:cut])
    boundary = len(capture.frames)
    for cut, connection in connections.items():
        connection.send(is_in_request, message[cut:])
        if is_in_request:
            connection.response(response)
    write_halves(folder, capture, boundary)
    return len(connections)


def write_halves(folder, capture, boundary):
    capture.write(folder / 'whole.pcap')
    header, packets = pcapfiles.read(folder / 'whole.pcap')
    halves = [header + b''.join(half) for half in (packets[:boundary], packets[boundary:])]
    pcapfiles.write(folder, ['k.pcap0', 'k.pcap1'], halves)


def scan_halves(folder, is_first_kept=False):
    scan(folder / 'k.pcap0', '-o', folder / 'out')
    stored = stored_bytes(folder / 'out')
    if not is_first_kept:
        (folder / 'k.pcap0').unlink()
    scan(folder / 'k.pcap1', '-o', folder / 'out')
    return stored, [(row['records'], row['unpaired'], row['incomplete']) for row in pcapfiles.table(folder / 'out')]


@pytest.mark.parametrize('kind', [busy.produce, busy.fetch])
@pytest.mark.parametrize('name', BATCHES)
def test_message_that_spans_two_files(tmp_path, kind, name):
    count = cut_everywhere(tmp_path, *kind(1, BATCHES[name]), is_in_request=kind is busy.produce)
    stored, found = scan_halves(tmp_path)
    assert b'orders' in stored and MARK[:4] not in stored and MARK[-4:] not in stored
    assert found == [(5, None, None)] * count


def test_lost_header_of_a_batch_that_arrives_in_the_next_file(tmp_path):
    capture = kafkatest.Capture()
    connection = capture.connection()
    request, response = busy.fetch(1, BATCHES['batches'] + kafkarecords.batch(records(4), base_offset=5))
    connection.request(request)
    message = kafkatest.framed(response)
    hole = message.index(kafkarecords.batch(records(3), base_offset=2))
    for part in message[:hole], message[hole : hole + 30], message[hole + 30 :]:
        connection.send(False, part)
    capture.frames[-2:] = capture.frames[-1], capture.frames[-2]
    write_halves(tmp_path, capture, len(capture.frames) - 1)
    stored, found = scan_halves(tmp_path, is_first_kept=True)
    assert MARK not in stored and found == [(9, None, None)]


def test_record_that_resembles_a_header_after_a_lost_segment(tmp_path):
    capture = kafkatest.Capture()
    connection = capture.connection()
    request, response = busy.produce(1, b'')
    connection.request(request)
    connection.response(response)
    connection.send(True, b'lost')
    capture.frames.pop()
    connection.send(True, b'ABCD\0\1\0\1ABCD\x7f\0' + MARK * 50)
    capture.write(tmp_path / 'k.pcap0')
    scan(tmp_path / 'k.pcap0', '-o', tmp_path / 'out')
    assert MARK not in stored_bytes(tmp_path / 'out')


@pytest.mark.parametrize('fault', ['unknown version', 'wrong count', 'unknown magic', 'bytes after the end'])
def test_request_that_does_not_fit_its_schema(tmp_path, fault):
    request = busy.produce(2, BATCHES['batches'])[0]
    magic = request.index(BATCHES['batches']) + 16
    requests = {
        'unknown version': request[:2] + struct.pack('>h', 29) + request[4:],
        'wrong count': request.replace(busy.TOPIC + struct.pack('>i', 1), busy.TOPIC + struct.pack('>i', 0)),
        'unknown magic': request[:magic] + b'\x09' + request[magic + 1 :],
        'bytes after the end': request + MARK,
    }
    capture = kafkatest.Capture()
    connection = capture.connection()
    first, response = busy.produce(1, b'')
    connection.request(first)
    connection.response(response)
    connection.request(requests[fault])
    capture.write(tmp_path / 'k.pcap0')
    scan(tmp_path / 'k.pcap0', '-o', tmp_path / 'out')
    assert MARK not in stored_bytes(tmp_path / 'out') and len(pcapfiles.table(tmp_path / 'out')) == 2


@pytest.mark.parametrize('release', ['0.1.0', '0.3.0', '0.8.0'])
def test_any_scan_clears_the_records_of_an_earlier_release(tmp_path, release):
    """Each dataset ends with a Produce request. Its captures are out of reach."""
    dataset = shutil.copytree(STORED / release / 'dataset', tmp_path / 'out')
    before = stored_bytes(dataset)
    *_, batch = kafkarecords.batches(before)
    pcapfiles.write(tmp_path, ['other.pcap'], [pcapfiles.later(Path(kafkatest.captures()['demo']).read_bytes(), 3600)])
    scan(tmp_path / 'other.pcap', '-o', dataset)
    assert any(batch[61:]) and batch[:61] + bytes(len(batch) - 61) in stored_bytes(dataset)
