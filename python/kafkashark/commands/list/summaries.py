"""The summary of a request or a response, which is its text in Wireshark's Info column, divided into parts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import itertools
from typing import Any

# These kinds of parts name the group, transaction or member that a message is about.
PARTIES = {'group_id', 'transactional_id', 'member_id'}


@dataclasses.dataclass(slots=True)
class Part:
    """For example, Part('generation_id', ' generation 5', 5). plugin/message/info_marks.h lists the kinds."""

    kind: str
    text: str  # It begins with the space or comma that joins it to the previous part.
    number: int = 0


Summary = list[Part]


def of_parts(parts: list[list[Any]]) -> Summary:
    """Return a summary as a line of -z kafka,list has it."""
    return list(itertools.starmap(Part, parts))


def text_of(summary: Summary) -> str:
    text = ''
    for part in summary:
        text += part.text
    if summary and summary[0].kind == 'content':  # The name of its partition was left out.
        return text.lstrip(': ')
    return text.lstrip(', ')


def partitions(summary: Summary) -> set[str]:
    return {text_of([part]) for part in summary if part.kind == 'partition'}


def addresses(summary: Summary) -> list[str]:
    return [part.text for part in summary if part.kind == 'host']


def has_several_results(summary: Summary) -> bool:
    """Return whether the message describes several groups or the like, or has different outcomes for its topics."""
    return any(part.kind in ('separator', 'successes') for part in summary)


def successes(response: Summary) -> str:
    """Return what a summary has beside its errors, such as "no error: orders-1@7", or else an empty text."""
    kept: Summary = []
    is_success = False
    for part in response:
        if part.kind == 'successes':
            is_success = True
        elif part.kind == 'error_code' and is_success:  # Each of several groups may have errors and successes.
            is_success = False
            kept.pop()  # the separator
        if is_success:
            kept.append(part)
    return text_of(kept).removeprefix('; ')


def kinds(summary: Summary) -> set[str]:
    return {part.kind for part in summary}


def has_error_code(response: Summary) -> bool:
    return 'error_code' in [part.kind for part in response]


def error_codes(response: Summary) -> set[int]:
    """Return the codes that the summary names. It has room for only the first few."""
    return {part.number for part in response if part.kind == 'error_code'}


def without_repeated_parties(response: Summary, request: Summary) -> Summary:
    """Leave out the group, transaction or member that the request names, unless it tells several results apart."""
    requested = [part for part in request if part.kind in PARTIES]
    if not requested or has_several_results(response):
        return response
    return [part for part in response if part not in requested]
