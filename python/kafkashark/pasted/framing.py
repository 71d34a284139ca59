"""The ways in which pasted bytes may be a message: with or without a size and a header.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import apis
from kafkashark.capture.file_names import listing

from . import structures, trials
from .dumps import MAX_SIZE, MIN_MESSAGE, Dump, bytes_due, size_field
from .trials import Kind, Trial, Verdict

MAX_GUESSED = 1 << 14  # bytes that are tried as the response of every API, and as every structure
MAX_CUT = 1 << 15  # bytes that a request may lack; a larger size may be the type or version of a structure
MIN_PRODUCE = 13  # bytes of the body; the fields before its first topic take any values
NEWER_VERSIONS = 10  # than the newest known one, in a plausible header
UNKNOWN_LENGTHS = 64, 4096, 1 << 20  # are tried for the rest of an abridged dump without a size
# The type of a request of Kafka 0.7, perhaps a count, and the beginning of a topic
LEGACY_HEADER = re.compile(rb'(?s)\0(?:[\0\1\4]|[\2\3]..)\0[\1-\xff][\w.-]')


class Header(NamedTuple):
    kind: Kind
    has_client: bool  # a printable client ID follows the numbers, which is unlikely by chance
    length: int

    @property
    def is_distinct(self) -> bool:
        """The key and version of Produce resemble a correlation ID, and so does a version that Kafka never had."""
        return bool(self.kind.key) and self.kind.version <= self.kind.api.versions[-1] + NEWER_VERSIONS


def request_in(data: bytes, start: int = 0) -> Header | None:
    """Return the plausible header of a request at an offset."""
    if len(data) < start + 10:
        return None
    key, version, length = struct.unpack_from('>Hh4xh', data, start)
    api, client_id = apis.find(str(key)), data[start + 10 : start + 10 + max(length, 0)].decode(errors='replace')
    if not api or version < 0 or not -1 <= length < 1000 or not client_id.isprintable() or '\ufffd' in client_id[:-1]:
        return None
    header = Header(Kind(True, key, version), bool(client_id), 10 + max(length, 0))
    return header if version <= api.versions[-1] + NEWER_VERSIONS or (key and client_id) else None


def names_api(data: bytes) -> bool:
    """Return whether a message has a known key and version after its size, other than those of Produce."""
    api = apis.find(str(int.from_bytes(data[4:6])))
    return bool(api and api.key and len(data) >= 12 and int.from_bytes(data[6:8]) in api.versions)


def is_whole(dump: Dump) -> bool:
    return size_field(dump.data) == len(dump.data) + (dump.missing or 0) - 4 >= 2


def has_size(dump: Dump) -> bool:
    """Return whether the first bytes are the size, or one with a common mistake: it counts itself, or is reversed."""
    length = len(dump.data) + (dump.missing or 0) - 4
    return length >= 2 and (abs(size_field(dump.data) - length) <= 4 or length == size_field(dump.data[3::-1]))


class Framing(NamedTuple):
    kind: Kind | None  # None: a request of Kafka 0.7
    start: int  # 4 if the bytes begin with a size, which stays even if it is wrong; otherwise 0
    has_header: bool
    missing: int
    is_named: bool = False  # by --request or --response, and not by its header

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


def rests(dump: Dump, start: int, is_named: bool) -> tuple[int, ...]:
    """Return how many bytes of a message may follow the dump, if `start` bytes of it are a size.

    A negative number says that the message ends before the dump. A wrong size is also tried as if it were right, but a
    named body is not tried as cut, because its first bytes nearly always decode.
    """
    size, promised = size_field(dump.data), bytes_due(dump.data)
    if start and (dump.missing is None or dump.is_stream) and 0 <= promised <= MAX_SIZE:
        return (promised,)
    if dump.missing is None:
        return () if start else UNKNOWN_LENGTHS
    is_plausible = size >= MIN_MESSAGE and promised < (0 if is_named else MAX_CUT) and not has_size(dump)
    return (dump.missing, promised) if start and is_plausible else (dump.missing,)


def starts_of(dump: Dump) -> tuple[int, ...]:
    """Return where the header may begin, the most likely place first."""
    if is_whole(dump) or dump.is_stream:
        return (4,)
    return (4, 0) if has_size(dump) or dump.missing is None else (0, 4)


def named_ways(dump: Dump, kind: Kind) -> Iterator[tuple[int, bool]]:
    """Yield the lengths of the size, and whether there is a header. A size much too small is a correlation ID."""
    has_any_size = dump.missing is None or is_whole(dump)
    ways = [(4, True), *[(4, False)] * has_any_size, (0, True), (0, False)]
    if dump.is_stream:
        ways = ways[:1]
    elif not starts_of(dump)[0]:
        ways = ways[1:] + ways[:1] * (size_field(dump.data) >= MIN_MESSAGE)
    for start, has_header in ways:
        if not (has_header and kind.is_request) or dump.data.startswith(kind.header()[:4], start):
            yield start, has_header


def framings(dump: Dump, kind: Kind | None) -> list[Framing]:
    """Return what has to be tried, the most likely first. `kind` is what the user has named."""
    found = []
    if is_whole(dump) and LEGACY_HEADER.match(dump.data, 4):
        found.append(Framing(None, 4, True, dump.missing or 0))
    elif is_evident(dump) and not (kind and kind.is_request):
        return []
    for start in starts_of(dump):
        if header := request_in(dump.data, start):
            found += [Framing(header.kind, start, True, rest) for rest in rests(dump, start, False)]
    for start, has_header in named_ways(dump, kind) if kind else []:
        found += [Framing(kind, start, has_header, rest, True) for rest in rests(dump, start, True)]
    return [one for one in found if one.missing <= MAX_SIZE]


def is_evident(dump: Dump) -> bool:
    """Return whether the size and the header show that this is a request, even if it does not decode."""
    return has_size(dump) and bool((header := request_in(dump.data, 4)) and header.is_distinct)


def lacks_size(dump: Dump) -> bool:
    """Return whether the bytes are evidently a request without its size."""
    return not has_size(dump) and bool((header := request_in(dump.data)) and header.is_distinct and header.has_client)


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
    """Return the first attempt that fits, or else the one that decodes furthest. A size that is right counts most."""
    fitting = (attempt for attempt in tried if attempt.verdict.fits)
    rank = {attempt: (bool(attempt.framing.start) and is_whole(dump), attempt.decoded(dump)) for attempt in tried}
    return next(fitting, max(tried, key=rank.__getitem__, default=None))


class Guess(NamedTuple):
    responses: list[str]  # as --response takes them
    structures: list[str]

    def advice(self) -> str:
        """Return the sentences that tell the user how to name the bytes."""
        sentences = []
        if self.structures:
            sentences.append(f'They fit {listing(self.structures)}: use kafkashark explain --as NAME')
        if self.responses:
            sentences.append(f'They fit as a response to {listing(self.responses)}: use --response API:VERSION')
        return (
            '. '.join(sentences) or 'Name them with --request API:VERSION, --response API:VERSION or explain --as NAME'
        )


def guess(dump: Dump) -> Guess:
    """Return as which responses and structures the bytes decode."""
    data, missing = dump.data[4:] if is_whole(dump) else dump.data, dump.missing
    if missing is None or len(data) + missing > MAX_GUESSED:
        return Guess([], [])
    kinds = [Kind(False, api.key, one) for api in apis.all_apis() for one in api.versions if api.has_version(one)]
    tried = [Trial(kind, data, missing) for kind in kinds]
    tried += [Trial(kind, kind.header() + data, missing) for kind in kinds if not is_whole(dump)]
    fitting = [trial.kind for trial, verdict in zip(tried, trials.run(tried), strict=True) if verdict.fits]
    newest = {kind.api.name: kind.version for kind in fitting if kind}
    others = [] if missing or (is_whole(dump) and newest) else structures.fitting(dump.data)
    return Guess([f'{name}:{version}' for name, version in newest.items()], others)
