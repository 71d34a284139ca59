"""Finds out whether pasted bytes have a size and a header, by letting the dissector try each possibility.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
from collections.abc import Iterable
from typing import NamedTuple

from kafkashark.base import apis
from kafkashark.capture.merging import InMemory
from kafkashark.tshark import message_schemas
from kafkashark.tshark.runner import Tshark

from .capture import CLIENT_PORT, RAW_IP, Connection, pcap
from .dumps import size_field

MAX_GUESSED = 1 << 14  # bytes of a message that is tried as the response of every API
NEWER_VERSIONS = 10  # than the newest known one, in a plausible header
MISFITS = {'malformed', 'undecoded'}
TRAILING, MISTAKE = 'kafka.expert.trailing', 'kafka.expert.likely_mistake'


class Kind(NamedTuple):
    """What --request or --response names."""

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


def request_in(data: bytes) -> Kind | None:
    """Return what the request is, if the data begins with a plausible header."""
    if len(data) < 10:
        return None
    key, version, length = struct.unpack_from('>HH4xh', data)
    api, client_id = apis.find(str(key)), data[10 : 10 + max(length, 0)]
    is_text = -1 <= length < 1000 and client_id.decode(errors='ignore').isprintable()
    return Kind(True, key, version) if api and version <= api.versions[-1] + NEWER_VERSIONS and is_text else None


def names_api(data: bytes) -> bool:
    """Return whether the data begins with a known key and version. Those of Produce resemble a correlation ID."""
    api = apis.find(str(int.from_bytes(data[:2])))
    return bool(api and api.key and len(data) >= 8 and int.from_bytes(data[2:4]) in api.versions)


def sized(message: bytes, missing: int = 0) -> bytes:
    return (len(message) + missing).to_bytes(4) + message


def fitting(
    candidates: Iterable[tuple[Kind, bytes]], missing: int, faults: tuple[str, ...] = (TRAILING,)
) -> list[bool]:
    """Return whether each message, with its header and without its size, fits its schema. tshark runs once."""
    trials, packets = list(candidates), []
    for number, (kind, message) in enumerate(trials):
        connection = Connection(has_handshake=True, number=number)
        if not kind.is_request:
            request = kind.api.smallest(kind.version)[0]
            connection.send(True, request[:8] + message[:4].ljust(4) + request[12:])
        connection.send(kind.is_request, sized(message, missing), missing)
        packets += connection.packets
    fits = [False] * len(trials)
    options = ['-q', '-n', *message_schemas.options, '-zkafka,messages']
    with Tshark(InMemory(pcap(RAW_IP, packets)), options).output() as output:
        for line in (json.loads(text, parse_int=float) for text in output):
            number = int(line['client_port']) - CLIENT_PORT
            kind = trials[number][0]
            if (line['direction'] == 'request') == kind.is_request:
                has_rest = any(expert['name'] in faults for expert in line.get('expert', []))
                fits[number] = line['api_key'] == kind.key and not (has_rest or MISFITS & line.keys())
    return fits


def has_wrong_size(data: bytes, missing: int) -> bool:
    """Return whether the first bytes are a size with a common mistake: it counts itself, or is little-endian."""
    length = len(data) + missing - 4
    return 0 < abs(size_field(data) - length) <= 4 or size_field(data) != length == size_field(data[:4][::-1])


def complete(kind: Kind, data: bytes, missing: int, correlation_id: bytes) -> tuple[bytes, str]:
    """Return the message with size and header, and what was done. A size that is there stays, even if it is wrong."""
    header = kind.header(correlation_id)
    is_sized = size_field(data) == len(data) + missing - 4
    # Each is the message without its size, the message as it is passed on, what was added, and whether that is likely.
    framings = [
        (data[4:], data, '', is_sized or has_wrong_size(data, missing)),
        (data, sized(data, missing), 'a size', True),
        (header + data, sized(header + data, missing), 'a size and a header', True),
        *[(header + data[4:], sized(header + data[4:], missing), 'a header', True)] * is_sized,
    ]
    if kind.is_request:
        others = [request_in(data[4:] if is_sized else data)] if is_sized else []
        for other in (other for other in others if other and other != kind and data[12:14] != b'\0\0'):
            return data, f'its header says that it is a {other}, so it is read as that'
        framings = [(*one[:3], True) for one in framings if one[0][:4] == header[:4]]
    framings.sort(key=lambda one: (not one[3], is_sized and one[2].startswith('a size')))
    fits = fitting(((kind, one[0]) for one in framings), missing)
    _, message, added, _ = framings[fits.index(True) if any(fits) else 0]
    remarks = [f'added {added}'] * bool(added) + [
        f'the bytes do not decode as {kind}, with or without size and header'
    ] * (not any(fits))
    return message, '; '.join(remarks)


def guess(message: bytes, missing: int) -> tuple[bool, str]:
    """Return whether a message without its size fits as a request, and otherwise the responses as which it fits."""
    request = request_in(message)
    if request and fitting([(request, message)], missing)[0]:
        return True, ''
    every_api = apis.all_apis() if len(message) + missing <= MAX_GUESSED else []
    kinds = [Kind(False, api.key, version) for api in every_api for version in api.versions if api.has_version(version)]
    # Nearly any bytes pass for an ApiVersions refusal with a mistake, of which only the error code is read.
    fits = fitting(((kind, message) for kind in kinds), missing, (TRAILING, MISTAKE)) if kinds else []
    newest = {kind.api.name: kind.version for kind, fit in zip(kinds, fits, strict=True) if fit}
    return False, ', '.join(f'{name}:{version}' for name, version in list(newest.items())[:5])
