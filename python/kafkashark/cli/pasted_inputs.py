"""The inputs of a command that are no captures, but pasted bytes: as text, or in a binary file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import enum

from kafkashark.capture import file_kinds
from kafkashark.capture.archives import Member
from kafkashark.capture.merging import Part
from kafkashark.capture.streams import CaptureError
from kafkashark.pasted import conversion as pasted
from kafkashark.pasted.capture import Structure


class Bare(enum.Enum):
    """What a command reads besides requests and responses."""

    NOTHING = enum.auto()
    RECORDS = enum.auto()  # a batch or message set
    ANYTHING = enum.auto()  # any structure, and binary files

    def check(self, structure: Structure | None) -> None:
        """Raise CaptureError if the command has no use for the structure."""
        is_records = structure and structure.framing == 'records'
        if structure and self is not Bare.ANYTHING and not (self is Bare.RECORDS and is_records):
            commands = 'kafkashark explain' + ' or kafkashark records' * bool(is_records)
            raise CaptureError(f'the bytes are a {structure.name} without a message around it. Use {commands}')


def is_binary(member: Member, head: bytes) -> bool:
    """Return whether a file that is not text holds the bytes themselves. Wireshark is asked if it is in doubt."""
    if pasted.is_binary_message(head):
        return True
    if not head or file_kinds.is_native(head) or file_kinds.refusal(head):
        return False
    try:
        return Part('', lambda _: member.open()).start is None and not head[0]
    except CaptureError:
        return True
