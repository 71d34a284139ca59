"""Pasted bytes that have no message around them: batches, group metadata, and the records of internal topics.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
import re
import zlib
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import apis, schemas
from kafkashark.base.program import counted
from kafkashark.base.schemas import Definition
from kafkashark.capture.file_names import listing

from . import trials
from .capture import Structure
from .dumps import Dump, size_field

MAGIC, BATCH_FORMAT = 16, 2  # where all formats have their number, and that of a RecordBatch
MIN_SIZE = 26  # of a message of format 0
MAX_UNDIVIDED = 1 << 18  # larger records, such as a segment file, are explained one batch at a time
MAX_SEARCHED = 100  # places within other bytes whose CRC is tested
# An offset, a length from 14 bytes to 1 GiB, four bytes, and a format
RECORDS_HEADER = re.compile(rb'(?s)(?=\0\0.{6}(?!\0\0\0[\0-\x0d])[\0-\x3f].{7}[\0-\2])')


class Named(NamedTuple):
    """What --as names."""

    definition: Definition
    version: int | None


class Reading(NamedTuple):
    structure: Structure
    remark: str = ''
    fits: bool = True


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


def batch_size(data: bytes) -> int:
    """Return the size of the first batch or message, with its offset and its length field."""
    return 12 + size_field(data, 8)


def has_records_header(data: bytes) -> bool:
    """Return whether bytes begin like a batch or a message set: an offset, a length, and a known format."""
    return len(data) >= MIN_SIZE and bool(RECORDS_HEADER.match(data))


def records_in(data: bytes) -> Structure:
    """Return bytes as what their first batch or message says that they are."""
    magic = min(data[MAGIC], BATCH_FORMAT) if len(data) > MAGIC else BATCH_FORMAT
    is_compressed = any(byte & 7 for byte in data[MAGIC + 1 : MAGIC + 2])
    name = 'RecordBatch' if magic == BATCH_FORMAT else 'MessageSetWrapper' if is_compressed else 'MessageSetEntry'
    return Structure(name, magic, 'records', data)


def batches_in(data: bytes) -> Iterator[bytes]:
    """Yield each batch or message by its length, and then what remains."""
    start = 0
    while start < len(data):
        head = data[start : start + MIN_SIZE]
        end = start + batch_size(head) if has_records_header(head) else len(data)
        yield data[start:end]
        start = end


def is_intact(batch: bytes) -> bool:
    if not has_records_header(batch) or batch_size(batch) != len(batch):
        return False
    if batch[MAGIC] == BATCH_FORMAT:
        return size_field(batch, MAGIC + 1) == crc32c(batch[MAGIC + 5 :])
    return size_field(batch, MAGIC - 4) == zlib.crc32(batch[MAGIC:])


def damage(structure: Structure) -> str:
    """Return a remark on the batches or messages after the first one that are not intact."""
    batches = enumerate(batches_in(structure.data), 1) if structure.framing == 'records' else ()
    numbers = [str(number) for number, batch in batches if number > 1 and not is_intact(batch)]
    return f'these batches or messages are cut short or have a wrong CRC: {listing(numbers)}' * bool(numbers)


def by_checksum(data: bytes) -> Structure | None:
    """Return the bytes as records if the checksum of the first batch or message is correct."""
    if has_records_header(data) and is_intact(next(batches_in(data))):
        return records_in(data)
    if len(data) > 10 and data[4] <= 1:  # Kafka 0.7 has a length, a magic and perhaps a codec before its checksum
        payload = data[9 + data[4] : 4 + size_field(data)]
        if payload and 4 + size_field(data) <= len(data) and size_field(data, 5 + data[4]) == zlib.crc32(payload):
            return Structure('LegacyMessage', data[4], 'legacy_records', data)
    return None


def records_within(data: bytes) -> Reading | None:
    """Return the bytes from the first intact batch or message on, for a part of a message that has lost its head."""
    for header in itertools.islice(RECORDS_HEADER.finditer(data), MAX_SEARCHED):
        if by_checksum(data[header.start() : header.start() + MAX_UNDIVIDED]):
            records = b''.join(batch for batch in batches_in(data[header.start() :]) if has_records_header(batch))
            rest = len(data) - len(records)
            return Reading(records_in(records), f'left out {counted(rest, "byte")} around the records' * bool(rest))
    return None


def divided(structure: Structure) -> list[Structure]:
    is_large = structure.framing == 'records' and len(structure.data) > MAX_UNDIVIDED
    return list(map(records_in, batches_in(structure.data))) if is_large else [structure]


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
    fits = (verdict.fits and verdict.has_text for verdict in trials.run_structures(tried))
    return list(dict.fromkeys(one.name for one in itertools.compress(tried, fits)))


def candidates(named: Named, data: bytes) -> list[Reading]:
    """Return the ways to read bytes as a named structure, the usual one first."""
    definition, framing = named.definition, named.definition.first.framing
    versions = definition.versions[::-1] if named.version is None else [named.version]
    if framing == 'records':
        return [Reading(records_in(data), fits=has_records_header(data))]
    if framing == 'legacy_records':
        return [Reading(Structure('LegacyMessage', min(data[4:5] + b'\1'), framing, data))]
    found = [Reading(one) for one in readings(definition, data) if one.version in versions]
    if not found:
        has_type, version = stated(definition, data)
        remark = f'the bytes begin with {f"v{version}" if has_type else "another record type"}, but are read as'
        structure = Structure(definition.name, versions[0], framing, data)
        found = [Reading(structure, f'{remark} {definition.name} v{versions[0]}')]
    if framing not in ('none', 'own_version'):
        remark = f'the bytes lack the {"version" if framing == "version" else "record type"} before the fields'
        found += [Reading(Structure(definition.name, one, 'none', data), remark) for one in versions]
    return found


def read_as(named: Named, dumps: list[Dump]) -> list[Reading]:
    """Return each dump as the structure. Another framing than the usual one has to fit exactly."""
    choices = [candidates(named, dump.data) for dump in dumps]
    if named.definition.first.framing.endswith('records'):
        return [found[0] for found in choices]
    verdicts = iter(trials.run_structures([one.structure for found in choices for one in found]))
    chosen = []
    for found in choices:
        tried = {one: next(verdicts) for one in found}
        usual = (one for one in found if one.structure.framing == found[0].structure.framing)
        furthest = min(usual, key=lambda one: tried[one].unread)._replace(fits=False)
        chosen.append(next((one for one in found if tried[one].fits), furthest))
    return chosen


def parse(text: str) -> Named:
    """Return the structure for OffsetCommitValue or OffsetCommitValue:3. Raise Failure for anything else."""
    name, _, version = text.partition(':')
    definition = schemas.require_structure(name)
    return Named(definition, apis.parse_version(definition.name, definition.versions, version) if version else None)
