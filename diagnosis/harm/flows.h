/* flows.h
 * Whether records flow steadily and at what rate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_FLOWS_H
#define KAFKA_DIAGNOSIS_HARM_FLOWS_H

#include "harm.h"

#define KAFKA_STOP_SILENCE (5 * KAFKA_SECOND) /* of a client that has stopped */

/* Another client is a successor if it begins at most this long before, or after, the last work of the former one. */
#define KAFKA_SUCCESSOR_OVERLAP KAFKA_SECOND
#define KAFKA_SUCCESSOR_DELAY   (10 * KAFKA_SECOND)

static inline bool
kafka_begins_as_successor(int64_t began, int64_t last)
{
    return began >= last - KAFKA_SUCCESSOR_OVERLAP && began <= last + KAFKA_SUCCESSOR_DELAY;
}

/** The times of a repeated event, and its two longest gaps. Times are zero until they are known. */
typedef struct {
    int64_t first, last, longest_gap, second_gap, count;
} kafka_cadence;

typedef struct {
    int64_t ns, records;
} kafka_rate_sample;

/** The records of a client, in windows of at least 10 s. */
typedef struct {
    int64_t records;
    kafka_rate_sample older, newer; /* the bounds of the last complete window */
    double weighted_rate, rated;    /* until `newer`: the sum of the rate in their window, over this many records */
    double lowest, lull;            /* the rate of a window: the lowest one, and the lowest before a peak; 0: none */
} kafka_throughput;

void kafka_extend_cadence(kafka_cadence *cadence, int64_t now);

/** Leaves out the time since the last event, as if that had been just now. */
void kafka_skip_gap(kafka_cadence *cadence, int64_t now);

/** One pause is allowed. A burst is not steady, unless the whole capture is that short. */
bool kafka_is_steady(const kafka_cadence *cadence);

/** `is_older` says that the client was there before the capture began, so that its first window is a typical one. */
void kafka_extend_rate(kafka_throughput *rate, int64_t now, int64_t records, bool is_older);

/** Has the rate fallen far below its earlier value? The time between two bursts is no such fall. */
bool kafka_has_slowed(const kafka_throughput *rate, int64_t now);

#endif
