"""When the bytes of a live capture are passed to tshark. The delays are so long that no busy machine reaches them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import struct
import subprocess
import threading
import time

import pytest

import commands
from kafkashark.capture import pacing, writing
from kafkashark.capture.merging import Feed
from kafkashark.capture.whole_packets import whole_packets
from kafkatraffic import Traffic
from waiting import TIMEOUT


class Source(Feed):
    """Yields its chunks, and then stays open until it is stopped."""

    bytes_read = 0

    def __init__(self, chunks):
        super().__init__()
        self.taken = 0
        self._chunks = chunks
        self._stopped = threading.Event()

    def chunks(self):
        for chunk in self._chunks:
            self.taken += 1
            yield chunk
        self._stopped.wait(TIMEOUT)

    def stop(self):
        self._stopped.set()


def test_bytes_wait_for_their_keys_even_at_the_end():
    paced = pacing.Paced(Source([b'hello', b'world']), awaits_keys=True, marks_silence=False)
    paced.stop()
    start = time.monotonic()
    chunks = paced.chunks()
    first = next(chunks)
    assert time.monotonic() - start >= pacing.KEY_SECONDS
    assert first + b''.join(chunks) == b'helloworld'


def test_bytes_wait_longer_while_a_handshake_lacks_its_last_key(tmp_path, monkeypatch):
    monkeypatch.setattr(pacing, 'KEY_SECONDS', 0)
    monkeypatch.setattr(pacing, 'HANDSHAKE_SECONDS', 10 * TIMEOUT)
    log = tmp_path / 'keys'
    paced = pacing.Paced(Source([b'hello']), awaits_keys=True, marks_silence=False, key_log=str(log))
    first, last = (f'SERVER_{kind} {"ab" * 32} 00\n' for kind in ('HANDSHAKE_TRAFFIC_SECRET', 'TRAFFIC_SECRET_0'))
    log.write_text(first)
    client = threading.Timer(0.3, log.write_text, [first + last])
    client.start()
    assert next(paced.chunks()) == b'hello'
    assert last in log.read_text()
    client.join()
    paced.stop()


def test_fast_source_neither_waits_nor_fills_the_memory(monkeypatch):
    monkeypatch.setattr(pacing, 'KEY_SECONDS', 10 * TIMEOUT)
    size = 1 << 16
    held = pacing.MAX_HELD_FOR_KEYS // size
    source = Source([bytes(size)] * 4 * held)
    passed = 0
    for batch in pacing.Paced(source, awaits_keys=True, marks_silence=False).chunks():
        passed += len(batch) // size
        assert source.taken - passed <= held + 2
        if passed >= 3 * held:
            break
    source.stop()
    assert passed >= 3 * held


def test_only_the_packet_before_a_silence_gets_the_comment():
    blocks = [writing.packet_block(0, 0, 5, data) for data in (b'first', b'other')]
    comment = writing.comment_option(pacing.BEFORE_SILENCE)
    source = Source([writing.section_block() + b''.join(blocks)])
    assert next(pacing.Paced(source, awaits_keys=False, marks_silence=True).chunks()) == (
        writing.section_block() + blocks[0] + writing.packet_block(0, 0, 5, b'other', comment)
    )
    source.stop()


def in_pieces(data, size):
    return iter([data[at : at + size] for at in range(0, len(data), size)])


@pytest.mark.parametrize('size', [1, 7, 1000])
def test_pcapng_passes_unchanged_even_if_it_is_damaged(size):
    packet = writing.packet_block(0, 0, 5, b'hello', writing.comment_option('mine'))
    whole = writing.section_block() + writing.interface_block(1) + writing.block(0xBAD, b'custom') + packet
    for data in whole, whole + packet[:-1], whole + packet[:-4] + bytes(4) + packet, whole + bytes(50), whole[:9]:
        assert b''.join(whole_packets(in_pieces(data, size))) == data
    *_, last = filter(None, whole_packets(in_pieces(whole, size)))
    assert last.with_comment('new').endswith(
        writing.packet_block(0, 0, 5, b'hello', b'\1\0\3\0new\0' + writing.comment_option('mine'))
    )


@pytest.mark.parametrize('size', [1, 7, 1000])
@pytest.mark.parametrize(('order', 'magic', 'unit'), [('<', 0xA1B2C3D4, 1000), ('>', 0xA1B23C4D, 1)])
def test_pcap_keeps_its_link_type_times_and_lengths(size, order, magic, unit):
    data = struct.pack(order + 'IHH8xII', magic, 2, 4, 65535, 147) + 2 * (
        struct.pack(order + '4I', 3, 4, 5, 9) + b'hello'
    )
    packets = 2 * writing.packet_block(0, 3_000_000_000 + 4 * unit, 9, b'hello')
    expected = writing.section_block() + writing.interface_block(147) + packets
    assert b''.join(whole_packets(in_pieces(data, size))) == expected


@pytest.mark.parametrize('lost', [1, 5, 60])
def test_follow_reports_a_pipe_that_ends_within_a_packet(tmp_path, lost):
    net = Traffic()
    net.connect().metadata().control(True)
    net.write(tmp_path / 'whole.pcap')
    cut = (tmp_path / 'whole.pcap').read_bytes()[:-lost]
    command = [commands.KAFKASHARK, 'diagnose', '-']
    plain, followed = (
        subprocess.run(words, input=cut, capture_output=True) for words in (command, [*command, '--follow'])
    )
    assert b'in the middle of a packet' in plain.stderr
    assert (followed.returncode, followed.stderr) == (plain.returncode, plain.stderr)


def test_error_of_the_source_follows_its_bytes():
    def failing():
        yield b'hello'
        raise OSError('the disk is gone')

    chunks = pacing.Paced(Source(failing()), awaits_keys=False, marks_silence=False).chunks()
    assert next(chunks) == b'hello'
    with pytest.raises(OSError, match='the disk is gone'):
        next(chunks)
