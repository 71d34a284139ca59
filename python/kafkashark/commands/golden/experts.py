"""Reads the expert infos in a dissection (PDML), and decides which of them a golden text shows.

A stored text must stay valid when the plugin learns to say more about the same bytes. An expert info that is attached
to a field has no bytes, and is never in a plain or stable text. One that is an item of its own does cover bytes, and is
in the text only if SHOWN lists it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from xml.etree.ElementTree import Element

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


def is_unlisted(item: Element) -> bool:
    """Return whether an item is only an expert info, and one that SHOWN does not list."""
    if item.get('name'):
        return False
    children = [child for child in item if child.get('hide') != 'yes']
    if not children or any(child.get('name') != '_ws.expert' for child in children):
        return False
    names = (field.get('name', '') for field in children[0])
    return any(name.startswith('kafka.expert.') and name not in SHOWN for name in names)
