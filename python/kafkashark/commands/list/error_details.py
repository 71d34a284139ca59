"""Finds what the summary of a response says beside each error, such as a new leader or a throttle time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
from collections.abc import Iterable

from . import summaries
from .summaries import Summary

# The table words these anew from the errors themselves, because a summary has room for only the first few.
REWORDED = {'error_message', 'partition', 'content', 'separator', 'cut'}
# The brokers that a response lists have nothing to do with its errors. A new leader is in a note instead.
UNRELATED = {'host'}
ELLIPSIS = '…'


def stands_for(shown: str, name: str) -> bool:
    """Return whether a text in a summary is a name, of which the summary may have left out a part."""
    start, is_cut, end = shown.partition(ELLIPSIS)
    return name.startswith(start) and name.endswith(end) if is_cut else shown == name


@dataclasses.dataclass
class Section:
    """The parts of a summary from one error code to the next one, or to what has succeeded."""

    code: int | None  # It is None for what is about the whole response.
    notes: dict[str, str] = dataclasses.field(default_factory=dict)  # by place, such as "orders-0"; may be empty texts
    details: Summary = dataclasses.field(default_factory=list)

    def is_about(self, code: int, group: str | None, places: Iterable[str]) -> bool:
        groups = [part.text.partition('=')[2] for part in self.details if part.kind == 'group_id']
        if code != self.code or (group and groups and not stands_for(groups[0], group)):
            return False
        return not self.notes or any(stands_for(shown, place) for place in places for shown in self.notes)


def sections(response: Summary) -> list[Section]:
    found = [Section(None)]
    is_success = False
    place = ''
    for part in response:
        if part.kind == 'error_code':
            found.append(Section(part.number))
            is_success = False
        elif is_success or part.kind == 'successes':
            is_success = True
        elif part.kind == 'count':
            found.append(Section(None))
        elif part.kind == 'throttle_time':  # It comes last, and is about no particular error.
            found.append(Section(None, details=[part]))
        elif part.kind in ('places', 'note'):
            place = summaries.text_of([part]) if part.kind == 'places' else place
            found[-1].notes[place] = part.text if part.kind == 'note' else ''
        elif part.kind not in REWORDED and part.kind not in UNRELATED:
            found[-1].details.append(part)
    return found


def note_on(partition: str, code: int, found: list[Section]) -> str:
    """Return a text such as " (leader is node 2 at two:9092)", or an empty one."""
    for section in found:
        for shown, note in section.notes.items():
            if note and section.code == code and stands_for(shown, partition):
                return note
    return ''
