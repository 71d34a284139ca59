"""When the bytes of a live capture are passed to tshark. The delays are so long that no busy machine reaches them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import threading
import time

import pytest

from kafkashark.capture import pacing, writing
from kafkashark.capture.merging import Feed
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
    source = Source([b''.join(blocks)])
    assert next(pacing.Paced(source, awaits_keys=False, marks_silence=True).chunks()) == blocks[0] + (
        writing.packet_block(0, 0, 5, b'other', comment)
    )
    source.stop()


def test_error_of_the_source_follows_its_bytes():
    def failing():
        yield b'hello'
        raise OSError('the disk is gone')

    chunks = pacing.Paced(Source(failing()), awaits_keys=False, marks_silence=False).chunks()
    assert next(chunks) == b'hello'
    with pytest.raises(OSError, match='the disk is gone'):
        next(chunks)
