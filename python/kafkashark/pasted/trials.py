"""Lets the dissector try bytes as messages and structures. One run of tshark takes any number of trials.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
import json
import re
import struct
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

from kafkashark.base import apis
from kafkashark.tshark import message_schemas
from kafkashark.tshark.runner import Tshark

from .capture import Connection, Generated, Packet, Structure, exported_ip

MAX_TRIED = 1 << 15  # bytes of a message. A wrong framing fails long before, so the rest counts as not captured.
MISFITS, MISTAKE = {'kafka.expert.trailing', 'kafka.expert.bad_null'}, 'kafka.expert.likely_mistake'
UNPRINTABLE = re.compile('[\0-\x08\x0e-\x1f\ufffd]')
NAME = re.compile(r'(?a)(?![\w-]{22}$)[\w.-]{2,}')  # any 16 bytes pass for a UUID, which has 22 characters
OPTIONS = ['-q', '-n', '-dtcp.port==9092,kafka', '-okafka.headers_only:FALSE', '-okafka.check_crc:FALSE']


class Kind(NamedTuple):
    """A request or response in one version, as --request and --response name it."""

    is_request: bool
    key: int
    version: int

    @property
    def api(self) -> apis.Api:
        return apis.require(str(self.key))

    def __str__(self) -> str:
        return f'{self.api.name} v{self.version} {"request" if self.is_request else "response"}'

    def header(self, correlation_id: bytes = bytes(4)) -> bytes:
        if not self.is_request:
            return correlation_id + bytes(self.api.response_header(self.version))
        null_client_id = [b'', b'\xff\xff', b'\xff\xff\0'][min(self.api.request_header(self.version), 2)]
        return struct.pack('>HH', self.key, self.version) + correlation_id + null_client_id


class Trial(NamedTuple):
    """A message with its header, but without its size. Without a `kind`, it is tried as a request of Kafka 0.7."""

    kind: Kind | None
    message: bytes
    missing: int = 0

    def packets(self, number: int) -> Iterator[Packet]:
        connection, is_request = Connection(number), not self.kind or self.kind.is_request
        yield from connection.handshake()
        if self.kind and not is_request:
            request = self.kind.api.smallest(self.kind.version)[0]
            yield from connection.send(True, request[:8] + self.message[:4].ljust(4) + request[12:])
        size, tried = len(self.message) + self.missing, self.message[:MAX_TRIED]
        yield from connection.send(is_request, size.to_bytes(4) + tried, size - len(tried))


class Verdict(NamedTuple):
    fits: bool  # it decodes to its last byte, without a fault
    unread: int  # bytes after the fault
    has_text: bool = True  # its strings are printable; any bytes pass for one long string
    has_name: bool = False  # one of them is like the name of a topic, a group or a host


NOT_DECODED = Verdict(False, 1 << 40)
shared_verdict = functools.lru_cache(maxsize=4096)(Verdict)


def strings_in(value: Any) -> list[str]:
    if isinstance(value, dict | list):
        return [string for one in (value.values() if isinstance(value, dict) else value) for string in strings_in(one)]
    return [value] if isinstance(value, str) else []


def verdict_of(line: dict[str, Any]) -> Verdict:
    experts = {expert['name'] for expert in line.get('expert', [])}
    is_faulty = bool(experts & MISFITS or line.keys() & {'malformed', 'undecoded'})
    if 'undecoded' in line or (is_faulty and 'incomplete' in line):
        return NOT_DECODED
    strings = strings_in(line.get('body'))
    signs = not any(map(UNPRINTABLE.search, strings)), any(map(NAME.fullmatch, strings))
    if MISTAKE in experts:  # The mistake explains all bytes, unless it is a refusal of which only the error was read.
        return shared_verdict(False, 0, has_name=True) if is_faulty else NOT_DECODED
    return shared_verdict(not is_faulty, len(line.get('data', '').rstrip('=')) * 3 // 4, *signs)


def run(trials: Iterable[Trial]) -> list[Verdict]:
    """Return a verdict for each trial. They are made while tshark reads, so their bytes are not all in memory."""
    remaining = iter(trials)
    if not (first := next(remaining, None)):
        return []
    kinds: list[Kind | None] = []  # each is added before tshark gets its packets
    verdicts: list[Verdict] = []

    def packets() -> Iterator[Packet]:
        for number, trial in enumerate(itertools.chain([first], remaining)):
            kinds.append(trial.kind)
            verdicts.append(NOT_DECODED)
            yield from exported_ip(trial.packets(number))

    for line in lines_of(packets, 'kafka,messages'):
        kind, is_request = kinds[line['stream']], line['direction'] == 'request'
        if (line['api_key'], is_request) == (kind.key, kind.is_request) if kind else line.get('legacy'):
            verdicts[line['stream']] = NOT_DECODED if kind and line.get('legacy') else verdict_of(line)
    verdicts.extend(NOT_DECODED for _ in remaining)  # if tshark has ended early
    return verdicts


def run_structures(structures: list[Structure]) -> list[Verdict]:
    """Return a verdict for each structure."""
    packets = [list(structure.packets()) for structure in structures]
    lines = lines_of(lambda: itertools.chain.from_iterable(packets), 'kafka,wire') if packets else []
    found = {line['frame']: verdict_of(line) for line in lines}
    return [found.get(frame, NOT_DECODED) for frame in itertools.accumulate(map(len, packets))]


def lines_of(packets: Callable[[], Iterable[Packet]], statistic: str) -> Iterator[dict[str, Any]]:
    with Tshark(Generated(packets), [*OPTIONS, *message_schemas.options, f'-z{statistic}']).output() as output:
        yield from map(json.loads, output)
