/* tvb_search.h
 * Searches in a tvb, whose signatures differ between versions of Wireshark
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TVB_SEARCH_H
#define KAFKA_WIRESHARK_TVB_SEARCH_H

#include <epan/tvbuff.h>

#include "compat.h"

/** Returns the offset of the first such byte among the first `length` bytes, or -1. */
static inline int
kafka_find_byte(tvbuff_t *tvb, int length, uint8_t byte)
{
    return tvb_find_uint8(tvb, 0, length, byte);
}

/** Returns the length of the line at `start` without its end, and sets `next` to the offset of the next line. */
static inline int
kafka_line_length(tvbuff_t *tvb, int start, int max_length, int *next)
{
    return tvb_find_line_end(tvb, start, max_length, next, false);
}

#endif
