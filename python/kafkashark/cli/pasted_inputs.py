"""The inputs of a command that are no captures, but pasted bytes: as text, or in a binary file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import enum

from kafkashark.capture import file_kinds
from kafkashark.capture.archives import Member
from kafkashark.capture.merging import Part
from kafkashark.capture.streams import CaptureError
from kafkashark.pasted.capture import Structure
from kafkashark.pasted.dumps import MAX_SIZE
from kafkashark.pasted.framing import request_in
from kafkashark.pasted.structures import batch_size, has_records_header


class Bare(enum.Enum):
    """What a command reads besides requests and responses."""

    NOTHING = enum.auto()
    RECORDS = enum.auto()  # a batch or message set
    ANYTHING = enum.auto()  # any structure, and any bytes in a binary file

    def check(self, structure: Structure | None) -> None:
        """Raise CaptureError if the command has no use for the structure."""
        is_records = structure and structure.framing == 'records'
        if structure and self is not Bare.ANYTHING and not (self is Bare.RECORDS and is_records):
            commands = 'kafkashark explain' + ' or kafkashark records' * bool(is_records)
            raise CaptureError(f'the bytes are a {structure.name} without a message around it. Use {commands}')


def is_binary(member: Member, head: bytes, bare: Bare, is_named: bool) -> bool:
    """Return whether a file that is not text holds the bytes themselves. `is_named` says that --as names them."""
    if bare is Bare.NOTHING or not head or file_kinds.is_native(head) or member.size > MAX_SIZE:
        return False
    if is_named or (has_records_header(head) and batch_size(head) <= member.size):
        return True
    if bare is Bare.RECORDS or (head[0] and file_kinds.refusal(head)):
        return False
    try:  # Wireshark knows formats that have no magic number
        return has_request_header(head) or (Part('', lambda _: member.open()).start is None and not head[0])
    except CaptureError:
        return True


def has_request_header(head: bytes) -> bool:
    return any(header.client for start in (0, 4) if (header := request_in(head, start)))
