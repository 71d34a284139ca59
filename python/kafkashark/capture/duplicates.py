"""Finds the capture files whose packets are all in another file, for all commands.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from array import array
from collections.abc import Hashable, Mapping
from typing import NamedTuple

from .capture_file import Secrets, read_packets
from .file_names import Opener
from .streams import TRUNCATED, CaptureError


class Copy(NamedTuple):
    original: str  # the file that is read instead
    is_intact: bool  # otherwise nothing is known about the part that cannot be read

    def warning(self, name: str) -> str:
        """`name` is what the user calls the original."""
        kind = 'a copy of' if self.is_intact else 'cut short or damaged, and its readable packets are all in'
        return f'skipped, because it is {kind} {name}'


class Content:
    """What a file holds, as far as it can be read."""

    def __init__(self, path: str, opener: Opener) -> None:
        self.path = path
        self.secrets: set[Secrets] = set()
        self.hashes = array('q', [0])  # item N is the hash of the first N packets
        self.is_cut_short = self.is_damaged = False
        try:
            with opener(path) as file:
                for packet in read_packets(file, self.secrets.add):
                    self.hashes.append(hash((self.hashes[-1], packet)))
        except (CaptureError, OSError) as error:
            self.is_cut_short, self.is_damaged = True, str(error) != TRUNCATED

    def includes(self, other: 'Content') -> bool:
        """A damaged file replaces no other, because a scan stores nothing of it."""
        has_packets = self.hashes[len(other.hashes) - 1 : len(other.hashes)] == other.hashes[-1:]
        return has_packets and other.secrets <= self.secrets and not self.is_damaged


def find(fingerprints: Mapping[str, Hashable], opener: Opener) -> dict[str, Copy]:
    """Return the copies, whole or partial, by their paths. Of equal files, the first is the original.

    `fingerprints` identifies the first packet of each file. Only the files that begin alike are opened.
    """
    groups = collections.defaultdict(list)
    for path, fingerprint in fingerprints.items():
        groups[fingerprint].append(path)
    found = {}
    for group in groups.values():
        contents = [Content(path, opener) for path in group if len(group) > 1]
        kept: list[Content] = []
        for content in sorted(contents, key=lambda one: (-len(one.hashes), -len(one.secrets), one.is_cut_short)):
            if original := next((one for one in kept if one.includes(content)), None):
                found[content.path] = Copy(original.path, not content.is_cut_short)
            else:
                kept.append(content)
    return found
