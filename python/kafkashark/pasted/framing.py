"""The ways in which pasted bytes may be a message: with or without a size and a header.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
from collections.abc import Iterator
from itertools import compress
from typing import NamedTuple

from kafkashark.base import apis

from . import structures, trials
from .dumps import MAX_SIZE, MIN_MESSAGE, Dump, bytes_due, is_cut, size_field
from .packets import is_frame
from .trials import Kind, Trial, Verdict

MAX_GUESSED = 1 << 14  # bytes that are tried as the response of every API, and as every structure
MIN_CUT = 32  # bytes that a tool prints of each message; rows of one message are usually shorter
MIN_PRODUCE = 13  # bytes of the body; the fields before its first topic take any values
NEWER_VERSIONS = 10  # than the newest known one, in a plausible header
UNKNOWN_LENGTHS = 64, 4096, 1 << 20  # are tried for the rest of an abridged dump without a size
# The type of a request of Kafka 0.7, perhaps a count, and the beginning of a topic
LEGACY_HEADER = re.compile(rb'(?s)\0(?:[\0\1\4]|[\2\3]..)\0[\1-\xff][\w.-]')


class Header(NamedTuple):
    kind: Kind
    client: str  # a printable client ID after the numbers is unlikely by chance
    length: int
    is_distinct: bool  # the key and version of Produce resemble a correlation ID, as does a version far too new


def request_in(data: bytes | bytearray, start: int = 0) -> Header | None:
    """Return the plausible header of a request at an offset."""
    if len(data) < start + 10:
        return None
    key, version, length = struct.unpack_from('>Hh4xh', data, start)
    api, client_id = apis.find(str(key)), data[start + 10 : start + 10 + max(length, 0)].decode(errors='replace')
    if not api or version < 0 or not -1 <= length < 1000 or not client_id.isprintable() or '\ufffd' in client_id[:-1]:
        return None
    is_known = version <= api.versions[-1] + NEWER_VERSIONS
    header = Header(Kind(True, key, version), client_id, 10 + max(length, 0), bool(key) and is_known)
    return header if is_known or (key and client_id) else None


def names_api(data: bytes | bytearray) -> bool:
    """Return whether a message has a known key and version after its size, other than those of Produce."""
    api = apis.find(str(int.from_bytes(data[4:6])))
    return bool(api and api.key and len(data) >= 12 and int.from_bytes(data[6:8]) in api.versions)


def is_whole(dump: Dump) -> bool:
    return size_field(dump.data) == len(dump.data) + (dump.missing or 0) - 4 >= 2


def has_size(dump: Dump) -> bool:
    """Return whether the first bytes are the size, or one with a common mistake: it counts itself, or is reversed."""
    length = len(dump.data) + (dump.missing or 0) - 4
    return length >= 2 and (abs(size_field(dump.data) - length) <= 4 or length == size_field(dump.data[3::-1]))


def interrupts(before: bytes | bytearray, row: bytes | bytearray, is_second: bool) -> bool:
    """Return whether a row begins another frame, or another message although the one before it is cut.

    The evidence is any two of a right size, a distinct header, a client ID, and a correlation ID that follows from the
    other one. One is enough in the second row, if both are as long as when each message has one line.
    """
    has_sizes = is_cut(before) and any(row[2:4]) and not row[0] and bytes_due(row) >= 0 and row[4:5] != b'\xff'
    if not has_sizes or min(len(before), len(row)) < 4 + MIN_MESSAGE or ((bare := request_in(before)) and bare.client):
        return is_frame(row) and is_frame(before)
    first, client = (header.client if (header := request_in(one, 4)) else '' for one in (before, row))
    is_distinct = names_api(row) or first.startswith(client) if client else names_api(row) and row[12:13] == b'\xff'
    at = 8 if first or names_api(before) else 4  # where the correlation ID is
    is_next = size_field(row, at) == size_field(before, at) + 1  # but any body has a 0 and a 1
    follows = (is_next or row[4:8] == before[8:12]) if at == 8 else is_next and any(before[4:8])
    signs = not bytes_due(row), is_distinct or (len(row) <= 14 and names_api(row)), bool(client), follows
    is_line = is_second and len(before) >= MIN_CUT and (len(row) >= len(before) or not bytes_due(row))
    return sum(signs) + ((is_line and bytes_due(before) != len(row)) or bytes_due(before) <= 4) >= 2


class Framing(NamedTuple):
    kind: Kind | None  # None: a request of Kafka 0.7
    start: int  # 4 if the bytes begin with a size, which stays even if it is wrong; otherwise 0
    has_header: bool
    is_named: bool  # by --request or --response, and not by its header
    missing: int

    def message(self, dump: Dump, correlation_id: bytes = bytes(4)) -> bytes:
        """Return the message with its header, but without a size."""
        header = self.kind.header(correlation_id) if self.kind and not self.has_header else b''
        return header + dump.data[self.start : len(dump.data) + min(self.missing, 0)]

    @property
    def added(self) -> str:
        return ' and '.join(['a size'] * (not self.start) + ['a header'] * (not self.has_header))


class Attempt(NamedTuple):
    framing: Framing
    verdict: Verdict

    def decoded(self, dump: Dump) -> int:
        """Return how many bytes of the body were decoded. Any bytes pass for a wrong size or a correlation ID."""
        kind, start, has_header = self.framing[:3]
        header = request_in(dump.data, start) if kind and kind.is_request else None
        skipped = (header.length if header else len(kind.header()) if kind else 0) * has_header
        return max(len(dump.data) + min(self.framing.missing, 0) - start - skipped - self.verdict.unread, 0)

    def is_telling(self, dump: Dump) -> bool:
        """A response with a small correlation ID often decodes as a Produce request without a topic."""
        kind = self.framing.kind
        return self.framing.is_named or not kind or bool(kind.key) or self.decoded(dump) >= MIN_PRODUCE


def rests(dump: Dump, start: int) -> tuple[int, ...]:
    """Return how many bytes of a message may follow the dump, if `start` bytes of it are a size.

    A negative number says that the message ends before the dump. A wrong size is also tried as if it were right.
    """
    size, promised = size_field(dump.data), bytes_due(dump.data)
    if start and (dump.missing is None or dump.is_stream) and 0 <= promised <= MAX_SIZE:
        return (promised,)
    if dump.missing is None:
        return () if start else UNKNOWN_LENGTHS
    return (dump.missing, promised) if start and size >= MIN_MESSAGE and not has_size(dump) else (dump.missing,)


def starts_of(dump: Dump) -> tuple[int, ...]:
    """Return where the header may begin, the most likely place first."""
    if is_whole(dump) or dump.is_stream:
        return (4,)
    return (4, 0) if has_size(dump) or dump.missing is None else (0, 4)


def framings(dump: Dump, kind: Kind | None) -> list[Framing]:
    """Return what has to be tried, first what needs the least invented. `kind` is what the user has named."""
    is_legacy = is_whole(dump) and bool(LEGACY_HEADER.match(dump.data, 4))
    if is_evident(dump) and not is_legacy and not (kind and kind.is_request):
        return []
    ways: list[tuple[Kind | None, int, bool, bool]] = [(None, 4, True, False)] * is_legacy
    ways += [(header.kind, start, True, False) for start in starts_of(dump) if (header := request_in(dump.data, start))]
    if kind:  # A size that is much too small is a correlation ID.
        starts = [4] * (is_whole(dump) or size_field(dump.data) >= MIN_MESSAGE) + [0] * (not dump.is_stream)
        key = kind.header()[: 4 * kind.is_request]
        ways += [(kind, start, True, True) for start in starts if dump.data.startswith(key, start)]
        bodies = [4, 0] if is_whole(dump) else [0, 4] if dump.missing is None else [0]
        ways += [(kind, start, False, True) for start in bodies if not dump.is_stream]
    found = [Framing(*way, rest) for way in ways for rest in rests(dump, way[1])]
    return [one for one in found if one.missing <= MAX_SIZE]


def is_evident(dump: Dump) -> bool:
    """Return whether the size and the header show that this is a request, even if it does not decode."""
    return has_size(dump) and bool((header := request_in(dump.data, 4)) and header.is_distinct)


def attempts(dumps: list[Dump], kind: Kind | None) -> Iterator[list[Attempt]]:
    """Yield how each dump decodes in each of its framings. tshark runs once."""
    tried = (Trial(one.kind, one.message(dump), max(one.missing, 0)) for dump in dumps for one in framings(dump, kind))
    verdicts = iter(trials.run(tried))
    return ([Attempt(one, next(verdicts)) for one in framings(dump, kind)] for dump in dumps)


def fit(dumps: list[Dump], kind: Kind | None) -> list[bool]:
    """Return whether each dump is exactly one message."""
    return [
        is_evident(dump) or any(one.verdict.fits and not one.framing.missing and one.is_telling(dump) for one in tried)
        for dump, tried in zip(dumps, attempts(dumps, kind), strict=True)
    ]


def furthest(dump: Dump, tried: list[Attempt]) -> Attempt | None:
    """Return the first attempt with the best evidence. That a cut message fits says little."""

    def evidence(attempt: Attempt) -> tuple[int, ...]:
        way, verdict = attempt
        if verdict.fits and way.missing <= 0:
            return True, not way.missing, bool(way.start) == has_size(dump)
        has_key = way.has_header and bool(way.kind and way.kind.is_request and (way.kind.key or way.kind.version))
        progress = (verdict.has_text, 0) if verdict.fits else (False, attempt.decoded(dump))
        return False, bool(way.start) and is_whole(dump), has_key and way.is_named, verdict.has_name, *progress

    return max(tried, key=evidence, default=None)


class Guess(NamedTuple):
    structures: list[str]
    responses: list[str]  # as --response takes them
    bodies: list[str]  # responses for which a header has to be invented

    def advice(self) -> str:
        """Return the sentences that tell the user how to name the bytes."""
        sentences = (
            'They fit {}: use kafkashark explain --as NAME',
            'They fit as a response to {}: use --response API:VERSION',
            'They fit as a response to {} if they lack its header: use --response API:VERSION',
        )
        advice = '. '.join(one.format(', '.join(names)) for one, names in zip(sentences, self, strict=True) if names)
        return advice or 'Name them with --request API:VERSION, --response API:VERSION or explain --as NAME'


def guess(dump: Dump) -> Guess:
    """Return as which structures and responses the bytes decode."""
    data, missing = dump.data[4:] if is_whole(dump) else dump.data, dump.missing
    if missing is None or len(data) + missing > MAX_GUESSED:
        return Guess([], [], [])
    kinds = [Kind(False, api.key, one) for api in apis.all_apis() for one in api.versions if api.has_version(one)]
    tried = [Trial(kind, data, missing) for kind in kinds]
    tried += [Trial(kind, kind.header() + data, missing) for kind in kinds if not is_whole(dump)]
    fits, names = [one.fits for one in trials.run(tried)], [f'{kind.api.name}:{kind.version}' for kind in kinds]
    responses, bodies = list(compress(names, fits)), list(compress(names, fits[len(kinds) :]))
    return Guess([] if missing or (is_whole(dump) and responses) else structures.fitting(dump.data), responses, bodies)
