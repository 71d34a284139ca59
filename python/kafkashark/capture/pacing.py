"""Decides when tshark gets the bytes of a live capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

from .awaited_keys import AwaitedKeys
from .merging import Feed
from .whole_packets import Packets, whole_packets

# A client logs a TLS key only after it has received the packet for which tshark needs it, and tshark never tries again.
KEY_SECONDS = 1.0
HANDSHAKE_SECONDS = 5.0  # instead, while the key log shows a handshake that is still going on
KEY_LOG_POLL_SECONDS = 0.05
# Beyond this, the oldest bytes are passed on early. So a fast source is delayed only once, and memory is bounded.
MAX_HELD_FOR_KEYS = 64 << 20
MAX_BATCH = 1 << 20  # bytes that are passed on together; also the limit of held bytes if none waits for a key
CHUNK_OVERHEAD = 200  # about the bytes that Python needs to hold a chunk
# On a link with steady traffic, tcpdump writes once a second. A longer pause is therefore one of the traffic.
SILENCE_SECONDS = 1.25
BEFORE_SILENCE = 'kafkashark: silence follows'  # diagnosis/core/silence.c reads this comment


class Arrival(NamedTuple):
    time: float  # of time.monotonic()
    chunk: bytes


class Paced(Feed):
    """Passes on the stream of another feed, which a thread reads in the meantime.

    With `awaits_keys`, each byte is held for KEY_SECONDS. With `marks_silence`, the newest packets are held until more
    bytes arrive, or else the last of them gets a comment.
    """

    def __init__(self, source: Feed, awaits_keys: bool, marks_silence: bool, key_log: str | None = None) -> None:
        super().__init__()
        self._awaited = AwaitedKeys(key_log, HANDSHAKE_SECONDS) if key_log else None
        self._has_handshake = False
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
            chunks = map(bytes, self._source.chunks())
            for chunk in filter(None, whole_packets(chunks) if self._marks_silence else chunks):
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
        is_last = len(self._held) == 1 and not self._has_ended and self._size <= self._limit
        return is_last and isinstance(self._held[0].chunk, Packets)

    def _seconds_until_due(self) -> float:
        """Return how long the oldest held chunk still has to wait."""
        if self._size > self._limit:
            return 0
        hold = SILENCE_SECONDS if self._may_precede_silence() else self._delay
        waited = time.monotonic() - self._held[0].time
        if self._has_handshake and waited < HANDSHAKE_SECONDS:
            return max(hold - waited, KEY_LOG_POLL_SECONDS)
        return hold - waited

    def _take_due(self) -> bytearray:
        batch = bytearray()
        self._has_handshake = self._awaited is not None and self._awaited.has_any()
        while self._held and len(batch) < MAX_BATCH and self._seconds_until_due() <= 0:
            precedes_silence = self._may_precede_silence()
            chunk = self._held.popleft().chunk
            self._size -= len(chunk) + CHUNK_OVERHEAD
            if precedes_silence and isinstance(chunk, Packets):
                chunk = chunk.with_comment(BEFORE_SILENCE)
            batch += chunk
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
