/* backlog.h
 * Segments that wait for a hole before them to be filled
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_BACKLOG_H
#define KAFKA_STREAM_BACKLOG_H

#include "framer.h"

/** A copy of a chunk. */
typedef struct {
    uint64_t position;
    kafka_chunk chunk;
    uint8_t bytes[];
} kafka_held;

/** Chunks that do not overlap, by position. Initially zero. */
typedef struct {
    GSequence *chunks; /* NULL: none */
    size_t cost;       /* in bytes of memory */
} kafka_backlog;

/** The `length` bytes of a chunk from `offset` on. */
kafka_chunk kafka_slice(const kafka_chunk *chunk, uint64_t offset, uint64_t length);

/** Copies the bytes of a chunk that the backlog does not have yet, and returns their number. */
uint32_t kafka_backlog_add(kafka_backlog *backlog, uint64_t position, const kafka_chunk *chunk);

/** NULL if it is empty. */
const kafka_held *kafka_backlog_first(const kafka_backlog *backlog);

void kafka_backlog_remove_first(kafka_backlog *backlog);

/** Does it hold more than a TCP window can plausibly be, or do all backlogs together take too much memory? */
bool kafka_backlog_is_full(const kafka_backlog *backlog);

#endif
