/* runs.c
 * Detects events that repeat at a sustained rate, in constant space
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "runs.h"

/* A run survives a pause of this many intervals, or of this time if that is longer. */
#define PAUSE_INTERVALS 3
#define MIN_PAUSE       (2 * KAFKA_SECOND)

void
kafka_extend_run(kafka_run *run, const kafka_connection *connection, kafka_moment when)
{
    if (run->count++ == 0 || when.frame < run->first.frame) {
        run->first = when;
        run->first_connection = connection;
    }
    if (when.frame >= run->last.frame) {
        run->last = when;
        run->last_connection = connection;
    }
}

bool
kafka_add_to_run(kafka_runs *runs, const kafka_run_limit *limit, const kafka_event *event, uint64_t amount)
{
    kafka_run *run = &runs->current;
    int64_t latest = event->now.time + MAX(PAUSE_INTERVALS * limit->interval, MIN_PAUSE);

    if (event->now.time > runs->deadline)
        *run = (kafka_run){ 0 };
    runs->deadline = run->count == 0 ? latest : MIN(runs->deadline + limit->interval, latest);
    kafka_extend_run(run, event->connection, event->now);
    run->amount += amount;
    if (run->count < 2 || run->count < limit->count || run->count <= runs->longest.count ||
        (run->last.time - run->first.time) / (int64_t)(run->count - 1) > limit->interval)
        return false;

    bool is_first = runs->longest.count == 0;
    runs->longest = *run;
    return is_first;
}

double
kafka_run_seconds(const kafka_run *run)
{
    return kafka_seconds(MAX(run->last.time - run->first.time, KAFKA_MILLISECOND));
}

kafka_occurrence
kafka_occurrence_of_run(const kafka_run *run, kafka_cause *cause)
{
    return (kafka_occurrence){
        .cause = cause,
        .subject.client = run->last_connection->client,
        .connection = run->last_connection,
        .when = run->last,
        .weight = (int64_t)run->count,
        .total = run->count,
        .since = run->first,
        .first_connection = run->first_connection,
    };
}
