"""Reads the expert infos among the items of a message, and decides which of them a golden text shows.

A stored text must stay valid when the plugin learns to say more about the same bytes. An expert info that is attached
to a field has no bytes, and gets no line in a plain or stable text. One that is an item of its own does cover bytes,
and gets a line only if SHOWN lists it.

Where one expert info stands for several cases, hidden fields tell them apart: see plugin/wireshark/expert_facts.h.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from . import tree
lazy from .items import Facts, Item

# Never extend this list: that would change the texts that users have committed.
SHOWN_NAMES = """
    access_denied bad_array_length bad_batch_length bad_bytes_length bad_compression bad_crc bad_index_entry
    bad_null bad_offset_delta bad_record_length bad_records_count bad_size bad_string_length bad_struct_marker
    bad_tagged_field bad_token bad_value bad_varint data_loss decompression_limit empty_compression error_code
    fallback fenced hanging_transaction log_gap malformed missing_topic nested_compression no_begin no_request
    not_offered offsets_go_back open_transaction partial_batch poll_timeout producer_gap producer_retry rebalance
    retriable_error routine_error slow streams_not_ready throttled too_many_items torn_batch trailing truncation
    unanswered unclean_epoch under_replicated unknown_api unknown_content unknown_magic unknown_version
"""
SHOWN = frozenset(f'kafka.expert.{name}' for name in SHOWN_NAMES.split())

EXPERT = '_ws.expert'  # the item around each expert info
TOO_MANY_ITEMS = tree.LOST_ITEMS
# That expert info as tshark prints it, which is all that --exact reads. Lost `contents` are still there as bytes.
LOST_ELEMENTS_LINE = re.compile(r' +\[The remaining (?!contents)[a-z ]+ not shown;')
TRANSIENT_ERRORS = 'kafka.expert.retriable_error', 'kafka.expert.routine_error', 'kafka.expert.rebalance'
NOT_DECOMPRESSED = 'kafka.expert.bad_compression', 'kafka.expert.decompression_limit'
MALFORMED = re.compile(
    r'kafka\.expert\.(?P<reason>malformed|trailing|bad_(\w+_length|size|tagged_field|varint|null|compression))'
)


def is_unlisted(item: Item) -> bool:
    """Return whether an item is only an expert info, and one that SHOWN does not list."""
    if item.name:
        return False
    children = [child for child in item.children if not child.is_hidden]
    if not children or any(child.name != EXPERT for child in children):
        return False
    return any(field.name.startswith('kafka.expert.') and field.name not in SHOWN for field in children[0].children)


def is_at(item: Item, *names: str) -> bool:
    """Return whether one of these expert infos is attached to an item, or is an item of its own below it."""
    for child in item.children:
        if child.name == EXPERT and any(field.name in names for field in child.children):
            return True
        if not child.name and is_at(child, *names):
            return True
    return False


def is_transient(error: Item) -> bool:
    """Return whether clients try again after the error code of this item."""
    return any(field.name in TRANSIENT_ERRORS for field in error.walk())


def malformations(facts: Facts) -> list[str]:
    """Return the reasons for which a message is malformed, such as bad_varint, in alphabetical order."""
    if SHOWN.isdisjoint(facts):
        return []
    matches = map(MALFORMED.fullmatch, SHOWN.intersection(facts))
    return sorted(match['reason'] for match in matches if match)


def is_dropped_by_broker(request: Facts) -> bool:
    """Return whether it was the broker that closed the connection of an unanswered request."""
    return 'kafka.dropped_by_broker' in request


def lacks_only_successes(array: Item) -> bool:
    """Return whether an array with TOO_MANY_ITEMS still has all elements with errors, tags, records or damage.

    If the tree has no room for those either, the array has a second such expert info, without the hidden field.
    """
    omissions = [child for child in array.children if child.name == EXPERT and child.child(TOO_MANY_ITEMS)]
    of_successes = [child for child in array.children if child.name == 'kafka.successes_omitted']
    return bool(omissions) and len(of_successes) == len(omissions)


def format_mismatches(content: Item) -> list[str]:
    """Return why a key or value does not fit its declared format, such as `int64: its length is 4, not 8`."""
    return [fact.value for fact in content.children if fact.name == 'kafka.format_mismatch']
