/* gaps.h
 * Why the records of a message or of a connection cannot all be counted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_GAPS_H
#define KAFKA_SUMMARY_GAPS_H

#include "conversation/connection.h"
#include "message_summary.h"

/** A count may have several of these bits. */
enum {
    KAFKA_GAP_PACKETS = 1,
    KAFKA_GAP_BEGINNING = 2,
    KAFKA_GAP_END = 4,
    KAFKA_GAP_CONTENT = 8
};

static inline const char *
kafka_gap_text(unsigned gap)
{
    return gap == KAFKA_GAP_PACKETS     ? "packets are missing or cut short"
           : gap == KAFKA_GAP_BEGINNING ? "the capture lacks a request, or the start of a message"
           : gap == KAFKA_GAP_END       ? "a connection or the capture ends within a message"
                                        : "some records cannot be read";
}

/** Returns 0 if the message was read in full. */
static inline uint8_t
kafka_gap_in(const kafka_message_summary *message)
{
    if (message->incomplete == KAFKA_INCOMPLETE_CLOSED || message->incomplete == KAFKA_INCOMPLETE_CAPTURE_END)
        return KAFKA_GAP_END;
    if (message->incomplete == KAFKA_INCOMPLETE_LOST || message->incomplete == KAFKA_INCOMPLETE_SNAPLEN)
        return KAFKA_GAP_PACKETS;
    return message->is_partial || message->incomplete ? KAFKA_GAP_CONTENT : 0;
}

/** Bytes that the capture lacks, or that were not decoded, may have been whole messages with records. */
static inline uint8_t
kafka_gap_between_messages(const kafka_direction *direction)
{
    if (direction->faults.missing.bytes > 0)
        return KAFKA_GAP_PACKETS;
    return direction->may_hide_records ? KAFKA_GAP_BEGINNING : 0;
}

#endif
