"""Ranks the parts of an exchange, so that a terminal can leave out the least important ones.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from enum import IntEnum
from typing import NamedTuple

from . import members, outcomes, summaries
from .rows import Row
from .summaries import Part, Summary


class Rank(IntEnum):
    """The lowest rank is left out first."""

    REPETITIVE = 0  # It is long, and the same in many lines.
    BOOKKEEPING = 1
    ECHO = 2  # The response repeats it from the request.
    CONTEXT = 3
    ESSENTIAL = 4


# By the kind of a part. Other kinds are essential, unless the functions below say otherwise.
RANKS = {
    'member_id': Rank.REPETITIVE,
    'wait': Rank.REPETITIVE,
    'group_instance_id': Rank.BOOKKEEPING,
    'member_epoch': Rank.BOOKKEEPING,
    'producer_epoch': Rank.BOOKKEEPING,
    'fetching_replica_id': Rank.BOOKKEEPING,
    'snapshot_epoch': Rank.BOOKKEEPING,
    'client_software_version': Rank.CONTEXT,
    'protocol_name': Rank.CONTEXT,
    'queue': Rank.CONTEXT,
}
# A response that grants one of these has it as its result. Later requests only quote it.
GRANTED = {'generation_id', 'producer_id'}
# A request is about its group or transaction only if it names no partition.
OWNERS = {'group_id', 'transactional_id'}


class Details(NamedTuple):
    """The parts of an exchange that are shown."""

    request: Summary
    response: Summary
    remarks: Summary


def all_details(row: Row) -> Details:
    response = summaries.without_repeated_parties(row.response, row.request)
    return Details(row.request, response, list(outcomes.remarks(row)))


def rank_of(part: Part) -> Rank:
    if part.kind == 'member_epoch' and part.number <= 0:  # The member joins or leaves.
        return Rank.ESSENTIAL
    return RANKS.get(part.kind, Rank.ESSENTIAL)


def rank_in_request(part: Part, request: Summary) -> Rank:
    if part.kind == 'group_instance_id' and 'member_id' not in summaries.kinds(request):
        return Rank.ESSENTIAL  # An admin client removes this member, or it is new.
    if part.kind in GRANTED and not summaries.has_several_results(request):
        return Rank.BOOKKEEPING
    if part.kind in OWNERS and summaries.partitions(request) and not summaries.has_several_results(request):
        return Rank.CONTEXT
    return rank_of(part)


def echoes_partitions(details: Details) -> bool:
    """Return whether the response can be understood without its partitions, because the request has the same ones."""
    kinds = summaries.kinds(details.response)
    partitions = summaries.partitions(details.response)
    if kinds & {'places', 'count', 'cut', 'error_code'} or partitions != summaries.partitions(details.request):
        return False
    return len(partitions) == 1 or 'content' not in kinds


def rank_in_response(part: Part, details: Details, repeats_addresses: bool) -> Rank:
    if summaries.has_several_results(details.response):
        return rank_of(part)
    if part.kind == 'host' and repeats_addresses and len(details.response) > 1:
        return Rank.REPETITIVE
    if part.kind == 'producer_epoch' and part.kind not in summaries.kinds(details.request):
        return Rank.ESSENTIAL  # A new producer gets this epoch, which fences its predecessor.
    if part.kind in GRANTED and part in details.request:
        return Rank.BOOKKEEPING
    if part.kind == 'partition' and echoes_partitions(details):
        return Rank.ECHO
    return rank_of(part)


def from_rank(lowest: Rank, details: Details, repeats_addresses: bool, needs_member: bool) -> Details:
    """Return the details that have at least this rank, and with `needs_member` also the end of the member ID."""
    request = []
    for part in details.request:
        if rank_in_request(part, details.request) >= lowest:
            request.append(part)
        elif part.kind == 'member_id' and needs_member:
            request.append(members.shortened(part))
    response = [part for part in details.response if rank_in_response(part, details, repeats_addresses) >= lowest]
    remarks = [part for part in details.remarks if rank_of(part) >= lowest]
    return Details(request or details.request, response, remarks)
