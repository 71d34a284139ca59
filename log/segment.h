/* segment.h
 * The record batches of a log segment, one after another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_SEGMENT_H
#define KAFKA_LOG_SEGMENT_H

#include <glib.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "batch.h"

#define SEGMENT_WINDOW 65536            /* bytes that are read at a time */

/** Some bytes of a file. */
typedef struct {
    int64_t begin, end;                 /* where they are from */
    uint8_t bytes[SEGMENT_WINDOW];
} segment_window;

/** A file of record batches, or of messages of formats 0 and 1: a segment, a tiered copy of one, a snapshot. Or any. */
typedef struct {
    FILE *file;
    const char *path;
    int64_t length;                     /* bytes in the file */
    int64_t position;                   /* of the next batch */
    int64_t time_ms;                    /* of the last batch that had one; -1: none had */
    int64_t next_offset;                /* behind the last batch; -1: not known */
    int8_t magic;                       /* format of the last batch: later ones have none that is older */
    int64_t effort;                     /* bytes that searches may still look at */
    bool is_counted;                    /* that includes what the file has; to count it takes long if it has holes */
    segment_window windows[3];          /* a batch is written after the headers of the next two were read */
    unsigned newest;
} segment;

/** Opens a file. False with errno set if that fails. `path` must live as long as the segment. */
bool segment_open(segment *s, const char *path);
void segment_close(segment *s);

/** Does the file begin with a batch? Kafka's indexes and files of other programs do not. */
bool segment_is_one(segment *s);

/** The same, but the checksum may be wrong if another batch follows, or the file ends there. */
bool segment_seems_one(segment *s);

/** Does the file begin with the header of a batch? The batch may be torn. */
bool segment_begins_as_one(segment *s);

/** Does the file still have this batch? Followers cut logs, and write others there. */
bool segment_has(segment *s, const batch *b);

/**
 * The next batch. False at the end, or if nothing but zeros follows: a preallocated segment ends with them. Bytes that
 * are no batch are passed over up to the next one whose checksum is right; `skipped` says how many there were.
 */
bool segment_next(segment *s, batch *b, int64_t *skipped);

/**
 * A broker may be writing the last batch just now: if the file has changed in the last seconds, waits a moment, and
 * again as long as there is more of the batch each time. What is behind it is left out.
 */
void segment_wait(segment *s, batch *b);

/**
 * How many bytes of a batch were written before the broker died: fewer than its size if the file ends within it, or if
 * its checksum is wrong and it ends with zeros, as in a preallocated segment.
 */
uint32_t segment_written(segment *s, const batch *b);

/** Reads bytes from `position` on. False if the file is shorter now, or can't be read. */
bool segment_read(segment *s, int64_t position, void *target, uint32_t length);

/** Are all bytes zero, as in the rest of a preallocated file? */
static inline bool
segment_is_zero(const uint8_t *bytes, size_t length)
{
    return bytes[0] == 0 && memcmp(bytes, bytes + 1, length - 1) == 0;
}

#endif
