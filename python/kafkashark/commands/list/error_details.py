"""Finds what the summary of a response says beside each error, such as a new leader or a throttle time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from . import summaries
from .summaries import Summary

# The table words these anew from the errors themselves, because a summary has room for only the first few.
REWORDED = {'error_code', 'error_message', 'places', 'partition', 'content', 'separator', 'count', 'cut'}


@dataclasses.dataclass
class Section:
    """The parts of a summary from one error code to the next one, or to what has succeeded."""

    code: int | None  # It is None for the parts before the first error.
    notes: dict[str, str] = dataclasses.field(default_factory=dict)  # by partition, such as "orders-0"
    details: Summary = dataclasses.field(default_factory=list)

    def is_about(self, code: int, group: str | None) -> bool:
        groups = [part.text for part in self.details if part.kind == 'group_id']
        return code == self.code and (not group or not groups or groups[0].endswith(f'={group}'))


def sections(response: Summary) -> list[Section]:
    found = [Section(None)]
    is_success = False
    for position, part in enumerate(response):
        if part.kind == 'error_code':
            found.append(Section(part.number))
            is_success = False
        elif part.kind == 'successes':
            is_success = True
        elif part.kind == 'note':
            found[-1].notes[summaries.text_of([response[position - 1]])] = part.text
        elif not is_success and part.kind not in REWORDED:
            found[-1].details.append(part)
    return found
