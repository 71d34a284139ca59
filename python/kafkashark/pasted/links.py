"""One made-up connection. It follows the sizes and correlation IDs of what is sent, and notes what is wrong with them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import itertools
from collections.abc import Callable

from kafkashark.capture.streams import CaptureError

from .dumps import MAX_SIZE, Dump, size_field
from .framing import request_in

MAX_IN_FLIGHT = 1 << 16  # a correlation ID that is farther from the due one is wrong, not of another request
MAX_ASKERS = 100  # connections that are compared with the one of a response
RAW_SASL = bytes([0, 17, 0, 0])  # SaslHandshake v0, after which tokens have no header

Askers = dict[bytes, dict['Link', None]]  # the connections that await each correlation ID


@dataclasses.dataclass(slots=True)
class Part:
    link: 'Link'
    is_request: bool
    data: bytes
    missing: int  # bytes after the data that are on the wire, but not in the text


@dataclasses.dataclass
class Side:
    due: int = 0  # bytes that the last size field still promises
    head: bytes = b''  # of a message whose header the end of a dump has divided
    size: int = 0  # that field, and its dump
    dump: Dump | None = None
    last: Part | None = None


class Link:
    def __init__(self, channel: str | None, note: Callable[[Dump, str], None], askers: Askers) -> None:
        self.channel = channel or ''
        self.words: dict[str, bool] = {}  # whether what is 'sent' or 'received' is the client's
        self._note, self._askers = note, askers
        self.sides = {True: Side(), False: Side()}  # by whether it is the client's
        self.waiting: dict[bytes, int] = {}  # correlation IDs, and how many unanswered requests have each
        self.last: bool | None = None  # whether the last dump was the client's
        self.has_stray_response = self.has_raw_tokens = self.is_legacy = False
        self.added = self.client = ''  # what its last request lacked, and its client ID
        self.needs_trust = self._is_wrong = False

    @property
    def has_handshake(self) -> bool:
        """A handshake makes the dissector accept any size, but would also claim that no request is missing."""
        return self._is_wrong or (not self.sides[True].last if self.has_stray_response else self.needs_trust)

    def end_message(self, is_request: bool, is_followed: bool = False) -> None:
        """What a cut message lacks becomes a gap, so that a later message is not read as its remainder."""
        side = self.sides[is_request]
        if side.due and side.dump:
            self._note(side.dump, f'the size field says {side.size:,} bytes, but {side.size - side.due:,} follow')
            if is_followed and side.last and 0 < side.due <= MAX_SIZE:
                side.last.missing += side.due
                self.needs_trust = True
            else:
                self._is_wrong = True
        side.due, side.head = 0, b''

    def askers(self, dump: Dump, number: bytes) -> list['Link']:
        """A log may name a connection in two ways, or only for its requests. strace names each call's exactly."""
        if dump.channel is not None and (dump.is_stream or (dump.channel == self.channel and number in self.waiting)):
            return [self] * (number in self.waiting)
        askers = list(itertools.islice(self._askers.get(number, ()), MAX_ASKERS))
        return [one for one in askers if (dump.channel or '') in one.channel] or askers

    def _pair(self, dump: Dump, is_request: bool, header: bytes) -> None:
        number = header[8:12] if is_request else header[4:8]
        found = int.from_bytes(number, signed=True)
        if is_request:
            self.waiting[number] = self.waiting.get(number, 0) + 1
            self._askers.setdefault(number, {})[self] = None
            self.has_raw_tokens |= header.startswith(RAW_SASL, 4)
        elif number in self.waiting:
            if (count := sum(one.waiting[number] for one in self.askers(dump, number))) > 1:
                doubt = f'{count} requests await the correlation ID {found}, and the oldest is taken'
                self._note(dump, f'{doubt}. If they are of several connections, paste one connection at a time')
            self.waiting[number] -= 1
            if not self.waiting[number]:
                del self.waiting[number], self._askers[number][self]
            if not self._askers[number]:
                del self._askers[number]
        else:
            self.has_stray_response = True
            if self.waiting and size_field(header) >= 4 and len(number) == 4:
                due = int.from_bytes(next(iter(self.waiting)), signed=True)
                self._note(dump, f'the correlation ID is {found}, but the oldest unanswered request has {due}')
                self._is_wrong |= abs(found - due) > MAX_IN_FLIGHT

    def _begins_message(self, is_request: bool, data: bytes) -> bool:
        """Return whether another message follows the last one in a dump."""
        has_size = self.sides[is_request].size >= 4 and 4 <= size_field(data) <= MAX_SIZE and len(data) >= 12
        return has_size and (not is_request or len(data) < 14 or self.is_legacy or bool(request_in(data, 4)))

    def send(self, dump: Dump, is_request: bool, data: bytes, missing: int | None) -> Part:
        """Follow bytes that go on after those before them. Return what is to be sent."""
        side = self.sides[is_request]
        is_trusted = dump.is_stream or side.due > 0
        view, offset, side.head = side.head + data, side.due, b''
        rest = b''
        while 0 <= offset < len(view):
            if dump.is_stream and missing == 0 and len(view) - offset < min(12, 4 + size_field(view, offset) or 4):
                side.head, offset = view[offset:], len(view)
                break
            if len(view) - offset < 4:
                break
            if offset and not is_trusted and not self._begins_message(is_request, view[offset : offset + 1024]):
                rest = view[offset:] if missing == 0 else b''  # the dissector would show a password as a header
                break
            side.dump, side.size = dump, size_field(view, offset)
            if not self.is_legacy:
                self._pair(dump, is_request, view[offset : offset + 12])
            offset += 4 + side.size
        missing = max(offset - len(view), 0) if missing is None else missing
        if missing > MAX_SIZE:
            raise CaptureError(dump.remark(f'the dump is abridged by more than the limit of {MAX_SIZE >> 20} MiB'))
        side.due = offset - len(view) - missing
        if dump.is_stream:  # what the tool has left out may hold further messages
            side.due = max(side.due, 0)
        if rest:
            self.end_message(is_request)
            reason = 'begin no message' if any(rest) else 'are all 0'
            self._note(dump, f'left out the last {len(rest):,} bytes, which {reason}')
        self.needs_trust |= missing > 0
        side.last = Part(self, is_request, data[: len(data) - len(rest)], missing)
        return side.last
