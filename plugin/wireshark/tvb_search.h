/* tvb_search.h
 * Searches in a tvb. Wireshark's own differ in name and result between versions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TVB_SEARCH_H
#define KAFKA_WIRESHARK_TVB_SEARCH_H

#include <string.h>

#include <epan/tvbuff.h>

#include "compat.h"

/** Returns the offset of the first such byte among the first `length` bytes, which must be captured, or -1. */
static inline int
kafka_find_byte(tvbuff_t *tvb, int length, uint8_t byte)
{
    if (length <= 0)
        return -1;

    const uint8_t *bytes = tvb_get_ptr(tvb, 0, length), *found = memchr(bytes, byte, (size_t)length);
    return found ? (int)(found - bytes) : -1;
}

/**
 * Returns the length of the line at `start` without its end (CR, LF or CRLF), and sets `next` to the offset of the next
 * line. If no end was captured within `max_length` bytes, the line has that length.
 */
static inline int
kafka_line_length(tvbuff_t *tvb, int start, int max_length, int *next)
{
    int captured = (int)tvb_captured_length_remaining(tvb, start), searched = MIN(captured, max_length);
    const uint8_t *bytes = tvb_get_ptr(tvb, start, searched);

    for (int length = 0; length < searched; length++) {
        if (bytes[length] != '\r' && bytes[length] != '\n')
            continue;
        *next = start + length + 1;
        if (bytes[length] == '\r' && length + 1 < max_length && tvb_get_uint8(tvb, *next) == '\n')
            ++*next;
        return length;
    }
    *next = start + max_length;
    return max_length;
}

#endif
