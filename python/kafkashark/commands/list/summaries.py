"""The summary of a request or a response, which is its text in Wireshark's Info column, divided into parts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import NamedTuple

# These kinds of parts name the group, transaction or member that a message is about.
PARTIES = {'group_id', 'transactional_id', 'member_id'}
# These kinds of parts deserve attention even if the exchange is ok. That includes an error code: the exchange of an
# Envelope is ok although the response that it forwards has an error.
WARNINGS = {'throttle_time', 'streams_status', 'error_code'}


class Part(NamedTuple):
    """For example, Part('generation_id', ' generation 5', 5). plugin/message/info_marks.h lists the kinds."""

    kind: str
    text: str  # It begins with the space or comma that joins it to the previous part.
    number: int


Summary = list[Part]


def text_of(summary: Summary) -> str:
    return ''.join([part.text for part in summary]).lstrip(', ')


def has_several_results(response: Summary) -> bool:
    """Return whether the response describes several groups or the like, or has different outcomes for its topics."""
    return any(part.kind == 'separator' for part in response)


def error_codes(response: Summary) -> set[int]:
    """Return the codes that the summary names. It has room for only the first few."""
    return {part.number for part in response if part.kind == 'error_code'}


def has_warning(response: Summary) -> bool:
    """Return whether "ok" would be a misleading abbreviation of the response."""
    for part in response:
        is_refused_vote = part.kind == 'vote_granted' and part.number == 0
        if is_refused_vote or part.kind in WARNINGS:
            return True
    return False


def without_repeated_parties(response: Summary, request: Summary) -> Summary:
    """Leave out the group, transaction or member that the request names, unless it tells several results apart."""
    requested = [part for part in request if part.kind in PARTIES]
    if not requested or has_several_results(response):
        return response
    return [part for part in response if part not in requested]
