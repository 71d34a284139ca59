"""Decides when tshark gets the bytes of a live capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

from .merging import Feed
from .writing import with_last_comment

# A client logs a TLS key only after it has received the packet for which tshark needs it, and tshark never tries again.
KEY_SECONDS = 1.0
# Beyond this, the oldest bytes are passed on early. So a fast source is delayed only once, and memory is bounded.
MAX_HELD_FOR_KEYS = 64 << 20
MAX_BATCH = 1 << 20  # bytes that are passed on together; also the limit of held bytes if none waits for a key
CHUNK_OVERHEAD = 200  # about the bytes that Python needs to hold a chunk
# On a link with steady traffic, tcpdump writes once a second. A longer pause is therefore one of the traffic.
SILENCE_SECONDS = 1.25
BEFORE_SILENCE = 'kafkashark: silence follows'  # diagnosis/core/silence.c reads this comment


class Arrival(NamedTuple):
    time: float  # of time.monotonic()
    chunk: bytes | bytearray


class Paced(Feed):
    """Passes on the stream of another feed, which a thread reads in the meantime.

    With `awaits_keys`, each byte is held for KEY_SECONDS. With `marks_silence`, each chunk of the source must end in a
    pcapng packet without options. The newest packet is then held until another one arrives, or else gets a comment.
    """

    def __init__(self, source: Feed, awaits_keys: bool, marks_silence: bool) -> None:
        super().__init__()
        self._source = source
        self._delay = KEY_SECONDS if awaits_keys else 0
        self._limit = MAX_HELD_FOR_KEYS if awaits_keys else MAX_BATCH
        self._marks_silence = marks_silence
        self._changed = threading.Condition()  # guards the following members
        self._held: collections.deque[Arrival] = collections.deque()
        self._size = 0  # of the held chunks
        self._has_ended = False  # either the source has ended, or nobody takes its chunks any more
        self._error: Exception | None = None

    @property
    def bytes_read(self) -> int:
        return self._source.bytes_read

    def stop(self) -> None:
        """End the source. What has arrived is still passed on."""
        self._source.stop()

    def _end(self) -> None:
        with self._changed:
            self._has_ended = True
            self._changed.notify_all()

    def _receive(self) -> None:
        try:
            for chunk in filter(None, self._source.chunks()):
                with self._changed:
                    self._held.append(Arrival(time.monotonic(), chunk))
                    self._size += len(chunk) + CHUNK_OVERHEAD
                    self._changed.notify()
                    while self._size > self._limit and not self._has_ended:
                        self._changed.wait()
                    if self._has_ended:
                        return
        except Exception as error:  # chunks() raises it in the other thread
            self._error = error
        finally:
            self._end()

    def _may_precede_silence(self) -> bool:
        """Return whether the oldest held chunk is also the newest, and would get the comment."""
        return self._marks_silence and len(self._held) == 1 and not self._has_ended and self._size <= self._limit

    def _seconds_until_due(self) -> float:
        """Return how long the oldest held chunk still has to wait."""
        if self._size > self._limit:
            return 0
        hold = SILENCE_SECONDS if self._may_precede_silence() else self._delay
        return self._held[0].time + hold - time.monotonic()

    def _take_due(self) -> bytearray:
        batch = bytearray()
        while self._held and len(batch) < MAX_BATCH and self._seconds_until_due() <= 0:
            precedes_silence = self._may_precede_silence()
            chunk = self._held.popleft().chunk
            self._size -= len(chunk) + CHUNK_OVERHEAD
            batch += with_last_comment(bytes(chunk), BEFORE_SILENCE) if precedes_silence else chunk
        return batch

    def _next_batch(self) -> bytearray:
        """Wait for chunks that are due. The result is empty at the end of the stream."""
        with self._changed:
            while self._held or not self._has_ended:
                if batch := self._take_due():
                    self._changed.notify()
                    return batch
                self._changed.wait(self._seconds_until_due() if self._held else None)
        return bytearray()

    def chunks(self) -> Iterator[bytearray]:
        threading.Thread(target=self._receive, daemon=True).start()
        try:
            while batch := self._next_batch():
                yield batch
        finally:
            self._end()
        if self._error:
            raise self._error
