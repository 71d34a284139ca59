"""Tells apart the members of a group that share a client ID, where the table has no room for their member IDs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from typing import NamedTuple

from . import summaries
from .rows import Row
from .summaries import Part

# A member ID often begins with the client ID, but its end is random.
ALL_BUT_END = re.compile(r'(?<==).{2,}(?=.{4})')


class Client(NamedTuple):
    client_id: str | None
    group: str


def client_of(row: Row) -> Client:
    groups = [part for part in row.request if part.kind == 'group_id']
    return Client(row.exchange['client_id'], summaries.text_of(groups))


def shortened(member: Part) -> Part:
    """Return a part such as " member=…90d0"."""
    return Part(member.kind, ALL_BUT_END.sub('…', member.text, count=1), member.number)


class Members:
    def __init__(self) -> None:
        self._first: dict[Client, Part] = {}
        self._with_several: set[Client] = set()

    def add(self, row: Row) -> None:
        for part in row.request:
            if part.kind == 'member_id':
                client = client_of(row)
                first = self._first.setdefault(client, part)
                if part != first:
                    self._with_several.add(client)

    def are_several(self, row: Row) -> bool:
        """Return whether the row's client ID has had more than one member ID in the row's group."""
        return client_of(row) in self._with_several
