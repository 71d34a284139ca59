/* batch.h
 * The header of a record batch, or of a message of formats 0 and 1
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_BATCH_H
#define KAFKA_LOG_BATCH_H

#include <stdint.h>

/* The same in all formats: offset (int64), length of what follows (int32), 4 bytes that differ, magic (int8). */
#define BATCH_OVERHEAD 12
#define BATCH_MAGIC 16
#define BATCH_HEADER 61                 /* bytes of a batch of format 2 in front of its records */

/** What stands before the records of a batch. */
typedef struct {
    int64_t position;
    int64_t base_offset;
    int64_t last_offset;
    int64_t first_ms;                   /* the time of its first record; of a set: of the batch before */
    int64_t time_ms;                    /* of its newest record; without one: of the batch before; -1: not known */
    uint32_t size;                      /* of all of it, in bytes */
    uint32_t there;                     /* how much of that the file holds: less for a torn batch at the end */
    uint32_t crc;                       /* as it says itself */
    int64_t producer_id;                /* -1: none */
    int32_t epoch;                      /* the leader's; -1: none */
    int8_t magic;                       /* the format */
    bool is_followed;                   /* by another one, without anything between them */
    bool is_certain;                    /* it is complete: others follow, it ends the file, or its CRC is right */
    bool is_set;                        /* a compressed message of format 0 or 1: does not tell its first offset */
    bool is_transactional;
    bool is_control;
    bool has_holes;                     /* has fewer records than offsets: it was compacted */
} batch;

/* All of these take BATCH_HEADER bytes; behind the end of a file, they are zeros. */

/** Do they look like the beginning of a batch? */
bool batch_is_plausible(const uint8_t *bytes);

/** Do the numbers of a batch of format 2 fit each other? Those in records, which look like headers, seldom do. */
bool batch_adds_up(const uint8_t *bytes);

/**
 * What they say, without `there`. Sets don't tell their first offset and time, and messages of format 0 no time: those
 * behind the batch before are taken, `next_offset` (-1: not known) and `time_ms`.
 */
batch batch_read(const uint8_t *bytes, int64_t position, int64_t next_offset, int64_t time_ms);

#endif
