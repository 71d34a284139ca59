/* wishes.h
 * What is wanted of the files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_WISHES_H
#define KAFKA_LOG_WISHES_H

#include "files.h"
#include "message/wildcards.h"
#include "record_times.h"
#include "segment.h"

/** What the options ask for. */
typedef struct {
    char **topics;                      /* NULL: all */
    int partition;                      /* -1: all */
    int64_t first_offset, last_offset;
    int64_t from_ms, until_ms;
    gboolean all;                       /* not only segments that are in use */
    gboolean headers;                   /* only the headers of batches */
    gboolean sort;                      /* by time over all files */
} wishes;

#define WISHES_ALL { .partition = -1, .last_offset = INT64_MAX, .from_ms = INT64_MIN, .until_ms = INT64_MAX }

/** `topic` may be NULL. In a wanted name, * stands for any text. */
static inline bool
wants_topic(const wishes *w, const char *topic)
{
    if (!w->topics)
        return true;
    if (!topic)
        return false;
    for (char **wanted = w->topics; *wanted; wanted++)
        if (kafka_matches_pattern(*wanted, topic))
            return true;
    return false;
}

static inline bool
wants_file(const wishes *w, const log_file *f)
{
    return wants_topic(w, f->topic) && (w->partition < 0 || w->partition == f->partition);
}

/** Something with records from one time to another; -1: it has no time. */
static inline bool
wants_time(const wishes *w, int64_t first_ms, int64_t last_ms)
{
    return last_ms < 0 || (last_ms >= w->from_ms && first_ms <= w->until_ms);
}

static inline bool
wants_batch(const wishes *w, segment *s, const batch *b)
{
    if (b->last_offset < w->first_offset || b->base_offset > w->last_offset)
        return false;
    if (wants_time(w, b->first_ms, b->time_ms))
        return true;
    /* With event times, any record may be older than the first. */
    return b->time_ms >= w->from_ms && record_times_reach(s, b, w->from_ms, w->until_ms);
}

/** Without offsets, also what has none. */
static inline bool
wants_all_offsets(const wishes *w)
{
    return w->first_offset == 0 && w->last_offset == INT64_MAX;
}

#endif
