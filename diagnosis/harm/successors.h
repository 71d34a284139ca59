/* successors.h
 * Whether one producer has taken over from another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_SUCCESSORS_H
#define KAFKA_DIAGNOSIS_HARM_SUCCESSORS_H

#include "flows.h"

/** What a producer has written. */
typedef struct {
    kafka_cadence writes;
    int64_t joined;           /* its first write, or the first one after an unusual silence */
    int64_t paused;           /* its last write before that silence */
    const kafka_topic *topic; /* the one that most of its writes include */
    int64_t own_writes;       /* to that topic */
} kafka_writer;

/** The event is a successful Produce response, or a request that gets none. */
void kafka_add_write(kafka_writer *writer, const kafka_event *event, int64_t now);

/**
 * Have other producers joined its main topic within seconds of its last write, and kept at least half of its pace?
 * With `claims`, these producers cannot be the successors of another one afterwards.
 */
bool kafka_find_successor(const kafka_writer *writer, bool claims);

#endif
