"""The ways in which pasted bytes may be a message: with or without a size field, and with or without a header.

On the wire, messages begin with these fields, whose sizes are in bytes:

    request:   size (4), API key (2), version (2), correlation ID (4), length of the client ID (2), client ID
    response:  size (4), correlation ID (4)

`start` is the offset in a dump after its size field: 4 if it has one, and otherwise 0.
Each of these ways is a *framing*. The *named* kind of message is the value of --request or --response.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import apis

from . import trials
from .dumps import MAX_SIZE, MIN_LEGACY_MESSAGE, MIN_MESSAGE, Dump, bytes_due, size_field
from .trials import Kind, Trial, Verdict

REQUEST_HEADER = struct.Struct('>Hh4xh')  # the API key, the version, and the length of the client ID
# In a message with its size field:
RESPONSE_ID_AT = 4  # the offset of a response's correlation ID
REQUEST_ID_AT = 8  # the offset of a request's correlation ID
CLIENT_ID_LENGTH_AT = 12
MIN_REQUEST = 4 + REQUEST_HEADER.size

PRODUCE = 0  # Its API key and a version look just like a small correlation ID.
# The fields before the first topic of a Produce request take any values. So fewer bytes of a body than this decode as
# the beginning of such a request, whatever they are.
MIN_PRODUCE = 13
MAX_CLIENT_ID = 999  # bytes
NEWER_VERSIONS = 10  # A plausible version is at most this far above the newest known one.
# If an abridged dump has no size field, the number of bytes that it lacks is unknown. These numbers are assumed.
USUAL_REST = 4096
LARGE_REST = 1 << 20
TRIED_RESTS = 64, USUAL_REST, LARGE_REST
MAX_SIZE_ERROR = 4  # A size field is still recognized if it is off by this many bytes, as when it counts itself.
# The type of a request of Kafka 0.7, perhaps a count, and the beginning of a topic
LEGACY_HEADER = re.compile(rb'(?s)\0(?:[\0\1\4]|[\2\3]..)\0[\1-\xff][\w.-]')


class Header(NamedTuple):
    """What may be the header of a request."""

    kind: Kind
    client: str  # the client ID, which is good evidence if it is not empty
    length: int  # up to the end of the client ID
    is_distinct: bool  # It is not Produce and has a plausible version, so it does not look like a correlation ID.


def request_in(data: bytes | bytearray, start: int = 0) -> Header | None:
    """Return the header of a request at an offset, if the bytes there are a plausible one."""
    client_start = start + REQUEST_HEADER.size
    if len(data) < client_start:
        return None
    key, version, client_length = REQUEST_HEADER.unpack_from(data, start)
    api = apis.find(str(key))
    if not api or version < 0 or not -1 <= client_length <= MAX_CLIENT_ID:
        return None
    end = client_start + max(client_length, 0)
    client_id = data[client_start:end].decode(errors='replace')
    if not client_id.isprintable() or '\ufffd' in client_id[:-1]:  # The dump may end within the last character.
        return None
    is_far_too_new = version > api.versions[-1] + NEWER_VERSIONS
    if is_far_too_new and (key == PRODUCE or not client_id):
        return None
    is_distinct = key != PRODUCE and not is_far_too_new
    return Header(Kind(True, key, version), client_id, end - start, is_distinct)


def client_id_in(data: bytes | bytearray, start: int) -> str:
    """Return the client ID of a request at an offset, or '' if there is none."""
    header = request_in(data, start)
    return header.client if header else ''


def names_api(data: bytes | bytearray) -> bool:
    """Return whether a message has a known key and version after its size, other than those of Produce."""
    if len(data) < CLIENT_ID_LENGTH_AT:
        return False
    key, version = struct.unpack_from('>HH', data, 4)
    api = apis.find(str(key))
    return api is not None and api.key != PRODUCE and version in api.versions


def is_whole(dump: Dump) -> bool:
    """Return whether a dump begins with exactly its size."""
    size = dump.full_length - 4
    return size >= MIN_LEGACY_MESSAGE and size_field(dump.data) == size


def has_size(dump: Dump) -> bool:
    """Return whether a dump begins with its size, which may be off by up to 4 or little-endian by mistake."""
    size = dump.full_length - 4
    if size < MIN_LEGACY_MESSAGE:
        return False
    return abs(size_field(dump.data) - size) <= MAX_SIZE_ERROR or int.from_bytes(dump.data[:4], 'little') == size


def may_have_blank_size(dump: Dump) -> bool:
    """Return whether a dump may be an encoder's buffer whose size field is still 0. A stream shows what was sent."""
    return not dump.is_stream and len(dump.data) >= 4 + MIN_MESSAGE and size_field(dump.data) == 0


def is_evident_request(dump: Dump) -> bool:
    """Return whether the size and the header show that a dump is a request, even if it does not decode."""
    if not has_size(dump):
        return False
    header = request_in(dump.data, 4)
    return header is not None and header.is_distinct


class Framing(NamedTuple):
    """One way to read a dump as a message."""

    # The kind is None in two cases: for a trial as a request of Kafka 0.7, and for a response that messages.py has
    # recognized by its correlation ID, without a trial.
    kind: Kind | None
    start: int
    has_header: bool = True
    is_named: bool = False  # The kind is from --request or --response, and not from the dump's header.
    missing: int = 0  # how many bytes of the message follow the dump; negative if the dump goes on after the message

    @property
    def has_size_field(self) -> bool:
        return self.start > 0

    @property
    def is_request(self) -> bool:
        """Whether a trial sends the dump as a request. This is not valid for a response whose kind is None."""
        return self.kind is None or self.kind.is_request

    def end_in(self, dump: Dump) -> int:
        """Return the offset at which the message's bytes end in the dump."""
        return len(dump.data) + min(self.missing, 0)

    def header_length(self, dump: Dump) -> int:
        """Return how many bytes of the dump are the header."""
        if not self.has_header or not self.kind:
            return 0
        header = request_in(dump.data, self.start) if self.kind.is_request else None
        return header.length if header else len(self.kind.header())

    def message(self, dump: Dump, correlation_id: bytes = bytes(4)) -> bytes:
        """Return the message with a header, but without a size. A header that is made up gets the correlation ID."""
        data = dump.data[self.start : self.end_in(dump)]
        if self.kind and not self.has_header:
            return self.kind.header(correlation_id) + data
        return data

    def trial(self, dump: Dump) -> Trial:
        return Trial(self.kind, self.message(dump), max(self.missing, 0))


class Attempt(NamedTuple):
    """A framing that the dissector has tried."""

    framing: Framing
    verdict: Verdict

    @property
    def is_exact(self) -> bool:
        """Whether the dump has the whole message, and that decodes without a fault."""
        return self.verdict.fits and self.framing.missing <= 0

    def decoded(self, dump: Dump) -> int:
        """Return how many bytes of the body were decoded. The size and header do not count, as most bytes fit there."""
        body_start = self.framing.start + self.framing.header_length(dump)
        return max(self.framing.end_in(dump) - body_start - self.verdict.unread, 0)

    def is_significant(self, dump: Dump) -> bool:
        """Return whether the verdict counts as evidence.

        Many responses with a small correlation ID decode as a Produce request without a topic, so that does not count.
        """
        kind = self.framing.kind
        if self.framing.is_named or not kind or kind.key != PRODUCE:
            return True
        return self.decoded(dump) >= MIN_PRODUCE


def possible_missing(dump: Dump, start: int) -> tuple[int, ...]:
    """Return the values of Framing.missing that have to be tried for a start."""
    if start == 0 or may_have_blank_size(dump):
        return TRIED_RESTS if dump.missing is None else (dump.missing,)
    promised = bytes_due(dump.data)
    if (dump.missing is None or dump.is_stream) and 0 <= promised <= MAX_SIZE:
        return (promised,)
    if dump.missing is None:
        return ()
    if size_field(dump.data) >= MIN_MESSAGE and (not has_size(dump) or promised > dump.missing):
        return dump.missing, promised  # The dump's length and its size field disagree, and either may be right.
    return (dump.missing,)


def starts_of(dump: Dump) -> tuple[int, ...]:
    """Return where the header may begin, the most likely place first."""
    if is_whole(dump) or dump.is_stream:
        return (4,)
    if has_size(dump) or dump.missing is None:
        return 4, 0
    return 0, 4


def body_starts_of(dump: Dump) -> tuple[int, ...]:
    """Return where the body may begin if there is no header, the most likely place first."""
    if dump.is_stream:
        return ()
    if is_whole(dump):
        return 4, 0
    if dump.missing is None:
        return 0, 4
    return (0,)


def named_framings(dump: Dump, kind: Kind) -> Iterator[Framing]:
    """Yield the ways in which a dump may be the message that the user has named."""
    starts = []
    if is_whole(dump) or size_field(dump.data) >= MIN_MESSAGE:  # A size that is much too small is a correlation ID.
        starts.append(4)
    if not dump.is_stream:
        starts.append(0)
    key_and_version = kind.header()[:4] if kind.is_request else b''
    for start in starts:
        if dump.data.startswith(key_and_version, start):
            yield Framing(kind, start, is_named=True)
    for start in body_starts_of(dump):
        yield Framing(kind, start, has_header=False, is_named=True)
    if may_have_blank_size(dump) and dump.data.startswith(key_and_version, 4):
        yield Framing(kind, start=4, is_named=True)


def framings(dump: Dump, kind: Kind | None) -> Iterator[Framing]:
    """Yield the framings that have to be tried, first those that add the least. `kind` is what the user has named."""
    may_be_legacy = is_whole(dump) and LEGACY_HEADER.match(dump.data, 4)
    is_request_named = kind is not None and kind.is_request
    if is_evident_request(dump) and not may_be_legacy and not is_request_named:
        return
    found = []
    if may_be_legacy:
        found.append(Framing(kind=None, start=4))
    for start in starts_of(dump):
        if header := request_in(dump.data, start):
            found.append(Framing(header.kind, start))
    if kind:
        found += named_framings(dump, kind)
    for framing in found:
        for missing in possible_missing(dump, framing.start):
            if missing <= MAX_SIZE:
                yield framing._replace(missing=missing)


def trials_for(dumps: list[Dump], kind: Kind | None) -> Iterator[Trial]:
    for dump in dumps:
        for framing in framings(dump, kind):
            yield framing.trial(dump)


def attempts(dumps: list[Dump], kind: Kind | None) -> list[list[Attempt]]:
    """Return for each dump how it decodes in each of its framings. tshark runs once."""
    verdicts = iter(trials.run(trials_for(dumps, kind)))
    return [[Attempt(framing, next(verdicts)) for framing in framings(dump, kind)] for dump in dumps]


class Fit(NamedTuple):
    """How well a dump decodes as one message or structure."""

    is_exact: bool
    is_request: bool = False  # Its own header shows that, whatever the user has named.
    is_distinct: bool = False  # What was decoded is unlikely to be chance, for example because it has a name.
    decoded: int = 0  # the number of bytes before the fault


def fit_of(dump: Dump, tried: list[Attempt]) -> Fit:
    if is_evident_request(dump):
        return Fit(is_exact=True, is_request=True, decoded=len(dump.data))
    whole = [attempt for attempt in tried if attempt.framing.missing == 0 and attempt.is_significant(dump)]
    best = best_attempt(dump, whole)
    if not best:
        return Fit(is_exact=False)
    has_own_header = best.framing.is_request and best.framing.has_header
    is_request = (has_own_header and best.is_exact) or bool(client_id_in(dump.data, best.framing.start))
    return Fit(best.is_exact, is_request, best.verdict.has_name, max(len(dump.data) - best.verdict.unread, 0))


def fit(dumps: list[Dump], kind: Kind | None) -> list[Fit]:
    """Return for each dump how well it decodes as one message."""
    return [fit_of(dump, tried) for dump, tried in zip(dumps, attempts(dumps, kind), strict=True)]


def rank_of_exact(dump: Dump, attempt: Attempt) -> tuple[bool, bool]:
    """Return the sort key of an exact attempt. A greater one is better evidence."""
    uses_all_bytes = attempt.framing.missing == 0
    agrees_on_size_field = attempt.framing.has_size_field == has_size(dump)
    return uses_all_bytes, agrees_on_size_field


def rank_of_inexact(dump: Dump, attempt: Attempt) -> tuple[int, ...]:
    """Return the sort key of an attempt that fails or is cut. A greater one is better evidence.

    That a cut message fits says little, because any bytes may be the beginning of a long string.
    """
    framing, verdict = attempt
    kind = framing.kind
    has_right_size = framing.has_size_field and is_whole(dump)
    has_named_header = False
    if kind and kind.is_request and framing.is_named and framing.has_header:
        has_named_header = (kind.key, kind.version) != (PRODUCE, 0)  # Those would be only four zeros.
    fits_and_is_printable = verdict.fits and verdict.strings_are_printable
    bytes_before_fault = 0 if verdict.fits else attempt.decoded(dump)
    return has_right_size, has_named_header, verdict.has_name, fits_and_is_printable, bytes_before_fault


def best_attempt(dump: Dump, tried: list[Attempt]) -> Attempt | None:
    """Return the first attempt with the best evidence."""
    if exact := [attempt for attempt in tried if attempt.is_exact]:
        return max(exact, key=lambda attempt: rank_of_exact(dump, attempt))
    return max(tried, key=lambda attempt: rank_of_inexact(dump, attempt), default=None)
