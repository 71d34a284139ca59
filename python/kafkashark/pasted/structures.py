"""Pasted bytes that have no message around them: batches, group metadata, and the records of internal topics.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import zlib
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import apis, schemas
from kafkashark.base.schemas import Definition

from . import trials
from .capture import Structure
from .dumps import Dump, size_field

MAGIC, BATCH_FORMAT = 16, 2  # where all formats have their number, and that of a RecordBatch
MIN_SIZE = 26  # of a message of format 0
MAX_UNDIVIDED = 1 << 18  # larger records, such as a segment file, are explained one batch at a time


class Named(NamedTuple):
    """What --as names."""

    definition: Definition
    version: int | None


@functools.cache
def crc32c_table() -> list[int]:
    table = list(range(256))
    for _ in range(8):
        table = [(value >> 1) ^ (0x82F63B78 * (value & 1)) for value in table]
    return table


def crc32c(data: bytes) -> int:
    crc, table = 0xFFFFFFFF, crc32c_table()
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ (crc >> 8)
    return crc ^ 0xFFFFFFFF


def has_records_header(data: bytes) -> bool:
    """Return whether bytes begin like a batch or a message set: an offset, a length, and a known format."""
    is_plausible = len(data) >= MIN_SIZE and data[MAGIC] <= BATCH_FORMAT and not any(data[:2])
    return is_plausible and MIN_SIZE <= 12 + size_field(data, 8) <= 1 << 30


def records_in(data: bytes) -> Structure:
    """Return bytes as what their first batch or message says that they are."""
    magic = min(data[MAGIC], BATCH_FORMAT) if len(data) > MAGIC else BATCH_FORMAT
    is_compressed = any(byte & 7 for byte in data[MAGIC + 1 : MAGIC + 2])
    name = 'RecordBatch' if magic == BATCH_FORMAT else 'MessageSetWrapper' if is_compressed else 'MessageSetEntry'
    return Structure(name, magic, 'records', data)


def by_checksum(data: bytes) -> Structure | None:
    """Return the bytes as records if the checksum of the first batch or message is correct."""
    if has_records_header(data) and (end := 12 + size_field(data, 8)) <= len(data):
        if data[MAGIC] == BATCH_FORMAT:
            is_correct = size_field(data, MAGIC + 1) == crc32c(data[MAGIC + 5 : end])
        else:
            is_correct = size_field(data, MAGIC - 4) == zlib.crc32(data[MAGIC:end])
        if is_correct:
            return records_in(data)
    if len(data) > 10 and data[4] <= 1:  # Kafka 0.7 has a length, a magic and perhaps a codec before its checksum
        payload = data[9 + data[4] : 4 + size_field(data)]
        if payload and 4 + size_field(data) <= len(data) and size_field(data, 5 + data[4]) == zlib.crc32(payload):
            return Structure('LegacyMessage', data[4], 'legacy_records', data)
    return None


def divided(structure: Structure) -> Iterator[Structure]:
    data, start = structure.data, 0
    if structure.framing != 'records' or len(data) <= MAX_UNDIVIDED:
        yield structure
        return
    while start < len(data):
        end = start + 12 + size_field(data, start + 8) if has_records_header(data[start : start + 99]) else len(data)
        yield records_in(data[start:end])
        start = end


def stated(definition: Definition, data: bytes) -> tuple[bool, int | None]:
    """Return whether the first bytes have the structure's record type, and the version that they state."""
    schema, number = definition.first, int.from_bytes(data[:2])
    if schema.framing == 'metadata':  # a type above 127 takes two bytes
        key = bytes([schema.key] if schema.key < 128 else [schema.key & 0x7F | 0x80, schema.key >> 7])
        return data.startswith(b'\1' + key), int.from_bytes(data[1 + len(key) : 2 + len(key)])
    if schema.framing == 'own_version':
        first, _ = next(schema.fields(0))
        return True, number if first.type == 'int16' else size_field(data)
    if schema.framing == 'type':
        return number == schema.key, definition.versions[-1]
    return True, number if schema.framing == 'version' else None


def readings(definition: Definition, data: bytes) -> list[Structure]:
    """Return the ways to read bytes that begin as the structure does."""
    has_type, version = stated(definition, data)
    versions = [one for one in reversed(definition.versions) if has_type and version in (None, one)]
    return [Structure(definition.name, one, definition.first.framing, data) for one in versions]


def fitting(data: bytes) -> list[str]:
    """Return the names of the structures as which the bytes decode to their end."""
    others = (one for one in schemas.structures() if not one.first.framing.endswith('records'))
    tried = [reading for one in others if one.first.folder != 'legacy' for reading in readings(one, data)]
    names = [one.name for one, verdict in zip(tried, trials.run_structures(tried), strict=True) if verdict.fits]
    return list(dict.fromkeys(names))


def candidates(named: Named, data: bytes) -> list[tuple[Structure, str]]:
    """Return the ways to read bytes as a named structure, the usual one first, each with a remark."""
    definition, framing = named.definition, named.definition.first.framing
    versions = definition.versions[::-1] if named.version is None else [named.version]
    if framing.endswith('records'):
        records = Structure(definition.name, min(data[4:5] + b'\1') if 0 in versions else 1, framing, data)
        return [(records_in(data) if framing == 'records' else records, '')]
    found = [(one, '') for one in readings(definition, data) if one.version in versions]
    if framing != 'none':
        usual = f'v{stated(definition, data)[1]}' if stated(definition, data)[0] else 'another record type'
        remark = f'the bytes begin with {usual}, but are read as {definition.name} v{versions[0]}'
        found = found or [(Structure(definition.name, versions[0], framing, data), remark)]
    if framing not in ('none', 'own_version'):
        remark = f'the bytes lack the {"version" if framing == "version" else "record type"} before the fields'
        found += [(Structure(definition.name, one, 'none', data), remark) for one in versions]
    return found


def read_as(named: Named, dumps: list[Dump]) -> Iterator[tuple[Structure, str]]:
    """Yield each dump as the structure, with a remark. Another framing than the usual one has to fit exactly."""
    choices = [candidates(named, dump.data) for dump in dumps]
    verdicts = iter(trials.run_structures([one for found in choices if len(found) > 1 for one, _ in found]))
    for found in choices:
        tried = [(one, next(verdicts)) for one in found] if len(found) > 1 else [(found[0], trials.NOT_DECODED)]
        usual = [pair for pair in tried if pair[0][0].framing == found[0][0].framing]
        yield next((one for one, verdict in tried if verdict.fits), min(usual, key=lambda pair: pair[1].unread)[0])


def parse(text: str) -> Named:
    """Return the structure for OffsetCommitValue or OffsetCommitValue:3. Raise Failure for anything else."""
    name, _, version = text.partition(':')
    definition = schemas.require_structure(name)
    return Named(definition, apis.parse_version(definition.name, definition.versions, version) if version else None)
