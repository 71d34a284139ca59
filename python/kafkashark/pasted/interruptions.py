"""Decides whether a row continues the bytes before it, or begins something new.

A log may print only the beginning of each message. The size field of a line then promises more bytes, just as if the
message were wrapped, but the next line is another message.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from .dumps import MIN_MESSAGE, bytes_due, is_cut, uint32
from .framing import CLIENT_ID_LENGTH_AT, MIN_REQUEST, REQUEST_ID_AT, RESPONSE_ID_AT, client_id_in, names_api
from .packets import is_frame

MIN_PRINTED = 32  # Tools print at least this many bytes of each message. The rows of one message are usually shorter.


def interrupts(before: bytes | bytearray, row: bytes | bytearray, is_second: bool) -> bool:
    """Return whether a row begins another frame, or another message although the one before it is cut.

    `is_second` says that `before` is a single row.
    """
    if not may_be_two_messages(before, row):
        return is_frame(row) and is_frame(before)
    has_exact_size = bytes_due(row) == 0
    has_client_id = bool(client_id_in(row, 4))
    signs = [has_exact_size, has_client_id, has_distinct_header(before, row), has_following_id(before, row)]

    # Any sign may occur by chance. One is enough only if the lengths also speak against a wrapped message.
    may_be_message_per_line = is_second and len(before) >= MIN_PRINTED and (len(row) >= len(before) or has_exact_size)
    would_complete = bytes_due(before) == len(row)
    is_nearly_complete = bytes_due(before) <= 4
    if is_nearly_complete or (may_be_message_per_line and not would_complete):
        return any(signs)
    return signs.count(True) >= 2


def begins_next_message(before: bytes, row: bytes) -> bool:
    """Return whether a row begins with a size and a header that suit the next message after the cut one `before`."""
    if not may_be_two_messages(before, row):
        return False
    if client_id := client_id_in(before, 4):
        return client_id_in(row, 4) == client_id
    return has_following_id(before, row)


def may_be_two_messages(before: bytes | bytearray, row: bytes | bytearray) -> bool:
    """Return whether `before` may be a cut message and the row another one, both with their size fields."""
    if min(len(before), len(row)) < 4 + MIN_MESSAGE or not is_cut(before):
        return False
    has_plausible_size = row[0] == 0 and any(row[2:4]) and bytes_due(row) >= 0
    if not has_plausible_size or row[4] == 0xFF:  # An API key or a correlation ID would not be negative.
        return False
    # If `before` is a request without a size field, its API key and version only look like the size of a cut message.
    return not client_id_in(before, 0)


def has_distinct_header(before: bytes | bytearray, row: bytes | bytearray) -> bool:
    """Return whether a row begins with a request header that is unlikely to occur within a body."""
    if client_id := client_id_in(row, 4):
        return names_api(row) or client_id_in(before, 4).startswith(client_id)
    has_null_client_id = row.startswith(b'\xff', CLIENT_ID_LENGTH_AT)
    return names_api(row) and (has_null_client_id or len(row) <= MIN_REQUEST)


def has_following_id(before: bytes | bytearray, row: bytes | bytearray) -> bool:
    """Return whether a row has the correlation ID of the next message after `before`, or of the response to it."""
    is_after_request = client_id_in(before, 4) or names_api(before)
    if is_after_request:
        request_id = uint32(before, REQUEST_ID_AT)
        return uint32(row, REQUEST_ID_AT) == request_id + 1 or uint32(row, RESPONSE_ID_AT) == request_id
    response_id = uint32(before, RESPONSE_ID_AT)
    # The step from 0 to 1 proves nothing, because most bodies have both numbers.
    return response_id != 0 and uint32(row, RESPONSE_ID_AT) == response_id + 1
