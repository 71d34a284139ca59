"""`golden` and the fixture refuse a recording that has lost traffic, and every other reader warns of it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import struct

import pytest

import commands
import kafkashark
import kafkatest
from kafkashark.capture import recordings, writing
from kafkashark.capture.segments import RAW_IP
from kafkashark.commands.run.events import KILLED
from kafkashark.commands.run.workspace import NOT_STORED
from kafkatraffic import Traffic, batch

WARNING = 'the recording is incomplete'
REFUSAL = 'not read because of an incomplete recording'
KINDS = [], ['--effects'], ['--stable'], ['--exact'], ['--effects', '--allow-empty']
READERS = ['records'], ['messages'], ['list'], ['clients'], ['story'], ['explain', '--all'], ['tshark', '-r']
WRITES = """import resource; producer = Producer(dial({port}))
for i in range(5): producer.produce(f'{{i:02}}', 5000)
"""
# The code that causes each loss, by the reason that `run` gives
LOSSES = {
    NOT_STORED: "resource.setrlimit(resource.RLIMIT_FSIZE, (1, 1)); producer.produce('lost')",
    'the capture had room for only': 'resource.prlimit(os.getppid(), resource.RLIMIT_FSIZE, (20_000, 20_000))',
    KILLED: """producer.socket.close()
with open(os.environ['KAFKASHARK_RECORDING'] + '/events', 'ab') as events: events.write(b'half an event')""",
}
ETHERNET = 1


def record(run, port, loss=NOT_STORED):
    assert loss in run(WRITES.format(port=port) + LOSSES[loss]).stderr


def without_comment(capture):
    """Replace the header of the file, as a tool does that merges or converts captures."""
    content = capture.read_bytes()
    (header_size,) = struct.unpack_from('<I', content, 4)
    capture.write_bytes(writing.section_block() + content[header_size:])
    assert not recordings.has_tag(str(capture), recordings.INCOMPLETE_TAG)


def tagged(tag):
    """Return a capture that has a tag in its comment, but no mark in its packets."""
    net = Traffic()
    net.connect().produce(batch())
    packets = [writing.packet_block(0, 10**18 + i, len(frame), frame) for i, frame in enumerate(net.frames)]
    return writing.section_block(writing.comment_option(tag)) + writing.interface_block(ETHERNET) + b''.join(packets)


@pytest.mark.parametrize('loss', LOSSES, ids=['not stored', 'no room', 'killed'])
def test_no_loss_is_stored_or_gets_a_full_verdict(run, plain, loss):
    record(run, plain, loss)
    done = run.execute([run.launcher, 'golden', run.capture, '--effects', '--update', 'text'], status=2)
    assert REFUSAL in done.stderr
    assert not (run.folder / 'text').exists()
    assert run.output('diagnose').startswith('No full verdict')
    assert run.findings()['incomplete_recording']['severity'] == 'warning'


@pytest.mark.parametrize('has_comment', [True, False])
def test_every_kind_of_text_is_refused(run, plain, has_comment):
    record(run, plain)
    if not has_comment:
        without_comment(run.capture)
    for kind in KINDS:
        done = run.execute([run.launcher, 'golden', run.capture, *kind], status=2)
        assert (done.stdout, WARNING in done.stderr, REFUSAL in done.stderr) == ('', True, True)


def test_check_fails_although_the_rest_is_equal(run, plain):
    run(WRITES.format(port=plain))
    run.output('golden', '--effects', '--update', 'text')
    record(run, plain)
    assert REFUSAL in run.execute([run.launcher, 'golden', run.capture, '--check', 'text'], status=2).stderr


def test_every_reader_warns_once(run, plain):
    record(run, plain)
    for reader in READERS:
        assert run.execute([run.launcher, *reader, run.capture]).stderr.count(WARNING) == 1, reader
    assert run.output('list').endswith(f'This covers only a part of the capture: {WARNING}.\n')


def test_the_packets_alone_show_the_loss(run, plain):
    record(run, plain)
    without_comment(run.capture)
    for reader in READERS[:-1]:
        assert WARNING in run.execute([run.launcher, *reader, run.capture]).stderr, reader
    assert WARNING in commands.run(run.launcher, 'records', '-', stdin=run.capture.read_bytes()).stderr
    assert run.output('diagnose').startswith('No full verdict')


@pytest.mark.parametrize('command', ['scan', 'report'])
def test_scan_and_report_warn(run, plain, command):
    record(run, plain)
    assert WARNING in commands.run(run.launcher, command, '-j1', run.capture, '-o', run.folder / 'output').stderr


def test_scan_warns_if_only_the_comment_has_the_tag(run):
    run.capture.write_bytes(tagged(recordings.INCOMPLETE_TAG))
    assert WARNING in commands.run(run.launcher, 'scan', '-j1', run.capture, '-o', run.folder / 'output').stderr


def test_the_comment_counts_in_every_form_of_input(run):
    content = tagged(recordings.INCOMPLETE_TAG)
    (run.folder / 'folder').mkdir()
    (run.folder / 'folder/a.pcapng.gz').write_bytes(gzip.compress(content))
    (run.folder / 'folder/b.pcapng').write_bytes(writing.section_block() + writing.interface_block(RAW_IP))
    for path in run.folder / 'folder', run.folder / 'folder/a.pcapng.gz', '-':
        assert REFUSAL in commands.run(run.launcher, 'golden', path, '--effects', stdin=content, status=2).stderr
        assert WARNING in commands.run(run.launcher, 'records', path, stdin=content).stderr


def test_a_whole_recording_gets_no_warning(run, plain):
    run(WRITES.format(port=plain))
    for reader in ['golden', '--effects'], ['records'], ['diagnose']:
        assert run.execute([run.launcher, *reader, run.capture]).stderr == ''
    assert run.output('diagnose').startswith('No known problem found')


def test_the_functions(run, plain, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    record(run, plain)
    with pytest.raises(kafkashark.Error, match=REFUSAL):
        kafkashark.golden_text(run.capture)
    with pytest.warns(UserWarning, match=WARNING):
        assert len(list(kafkashark.records(run.capture))) == 5


def test_the_fixture_stores_no_text(suite, plain):
    program = suite.run.python(WRITES.format(port=plain) + LOSSES[NOT_STORED])
    failures = suite.update(f'def test_shop(kafka_golden): kafka_golden.run({program!r})', status=1)
    assert REFUSAL in failures['test_shop']
    assert suite.texts() == {}


def test_a_block_fails_for_a_request_above_the_size_limit(suite):
    source = """def test_shop(kafka_golden):
    with kafka_golden.record():
        producer = Producer(dial(PLAIN)).produce('a')
        producer.socket.sendall((101 << 20).to_bytes(4, 'big') + bytes([0, 0, 0, 7, 0, 0, 0, 9]) + bytes(100))"""
    assert 'could not be decrypted or reassembled' in suite.update(source, status=1)['test_shop']
