/* first_segments.h
 * Copies of a side's first segments, in the order of their bytes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_FIRST_SEGMENTS_H
#define KAFKA_OPENING_FIRST_SEGMENTS_H

#include "wireshark/tcp_segment.h"

/** An element of a list in file scope. NULL is the empty list. */
typedef struct kafka_first_segment {
    struct kafka_first_segment *next;
    uint32_t sequence;
    uint32_t acknowledgment;
    uint32_t length; /* as far as it was captured */
    uint8_t bytes[];
} kafka_first_segment;

/** Bytes without a gap. */
typedef struct {
    const uint8_t *bytes;
    uint32_t length;
} kafka_joined_bytes;

/** Adds a copy of the segment, unless it is repeated. Returns false if the list has 512 segments or `max_bytes`. */
bool kafka_add_first_segment(kafka_first_segment **list, const kafka_tcp_segment *segment, size_t max_bytes);

/** Returns the bytes from `sequence` to the first gap. They are valid until the list changes or `pool` is emptied. */
kafka_joined_bytes kafka_join_first_segments(wmem_allocator_t *pool, const kafka_first_segment *list,
                                             uint32_t sequence);

/** Returns the acknowledgment number of the segment that has this byte, or 0 if there is none. */
uint32_t kafka_acknowledgment_with(const kafka_first_segment *list, uint32_t sequence);

/** Frees the segments that begin before `sequence`. */
void kafka_drop_first_segments(kafka_first_segment **list, uint32_t sequence);

void kafka_free_first_segments(kafka_first_segment **list);

/** Compares sequence numbers, which wrap around. */
static inline bool
kafka_is_before(uint32_t sequence, uint32_t other)
{
    return (int32_t)(sequence - other) < 0;
}

#endif
