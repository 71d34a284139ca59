/* runs.h
 * Detects events that repeat at a sustained rate, in constant space
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_RUNS_H
#define KAFKA_DIAGNOSIS_CORE_RUNS_H

#include "analyzer.h"

/** When a series of events is a run. */
typedef struct {
    uint64_t count;   /* at least this many, and more than 1 */
    int64_t interval; /* at most this far apart, on average */
} kafka_run_limit;

/** Initially zero. */
typedef struct {
    kafka_run current;
    kafka_run longest; /* of those that have reached the limit; its count is 0 if there is none */
    int64_t deadline;  /* for the next event of the current one */
} kafka_runs;

/**
 * Counts an event. True once: when a series first reaches the limit. If the event begins a new series, `current.count`
 * is 1 afterwards.
 */
bool kafka_add_to_run(kafka_runs *runs, const kafka_run_limit *limit, const kafka_event *event);

/** Events per second. */
double kafka_run_rate(const kafka_run *run);

/** The longest of several waits, for kafka_cite_duration(). Initially zero. */
typedef struct {
    kafka_sighting first, last;
    int64_t length;
} kafka_longest;

void kafka_keep_longest(kafka_longest *longest, kafka_sighting first, kafka_sighting last);

/** An occurrence that stands for a whole run, with the client as its subject. It supersedes those of shorter runs. */
kafka_occurrence kafka_occurrence_of_run(const kafka_run *run, kafka_cause *cause);

/** An occurrence that stands for the repetitions that show the habit of a setback. */
kafka_occurrence kafka_occurrence_of_habit(const kafka_failure *setback, kafka_cause *cause);

/** Adds another series to one. */
void kafka_join_runs(kafka_run *run, const kafka_run *other);

/** Extends a series without regard to its rate. */
void kafka_extend_run(kafka_run *run, const kafka_connection *connection, kafka_moment when);

/** Extends a series by an event that lasts from `first` to `last`. */
void kafka_add_span_to_run(kafka_run *run, kafka_connection_ref connection, kafka_moment first, kafka_moment last);

#endif
