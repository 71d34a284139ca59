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
kafka_join_runs(kafka_run *run, const kafka_run *other)
{
    bool follows_other_connection =
        run->count > 0 && other->count > 0 && run->last_connection.id != other->first_connection.id;
    bool other_has_several = other->has_several_connections || other->first_connection.id != other->last_connection.id;

    if (follows_other_connection || other_has_several)
        run->has_several_connections = true;
    if (run->count == 0 || other->first.frame < run->first.frame) {
        run->first = other->first;
        run->first_connection = other->first_connection;
    }
    if (other->last.frame >= run->last.frame) {
        run->last = other->last;
        run->last_connection = other->last_connection;
    }
    run->count += other->count;
}

void
kafka_add_span_to_run(kafka_run *run, kafka_connection_ref connection, kafka_moment first, kafka_moment last)
{
    kafka_join_runs(run, &(kafka_run){ 1, first, last, connection, connection, false });
}

void
kafka_extend_run(kafka_run *run, const kafka_connection *connection, kafka_moment when)
{
    kafka_add_span_to_run(run, kafka_ref(connection), when, when);
}

bool
kafka_add_to_run(kafka_runs *runs, const kafka_run_limit *limit, const kafka_event *event)
{
    kafka_run *run = &runs->current;
    int64_t latest = event->now.ns + MAX(PAUSE_INTERVALS * limit->interval, MIN_PAUSE);

    if (event->now.ns > runs->deadline)
        *run = (kafka_run){ 0 };
    runs->deadline = run->count == 0 ? latest : MIN(runs->deadline + limit->interval, latest);
    kafka_extend_run(run, event->connection, event->now);
    if (run->count < 2 || run->count < limit->count || run->count <= runs->longest.count ||
        (run->last.ns - run->first.ns) / (int64_t)(run->count - 1) > limit->interval)
        return false;

    bool is_first = runs->longest.count == 0;
    runs->longest = *run;
    return is_first;
}

double
kafka_run_rate(const kafka_run *run)
{
    return (double)run->count / kafka_seconds(MAX(run->last.ns - run->first.ns, KAFKA_MILLISECOND));
}

void
kafka_keep_longest(kafka_longest *longest, kafka_sighting first, kafka_sighting last)
{
    if (last.when.ns - first.when.ns >= longest->length)
        *longest = (kafka_longest){ first, last, last.when.ns - first.when.ns };
}

kafka_occurrence
kafka_occurrence_of_run(const kafka_run *run, kafka_cause *cause)
{
    return (kafka_occurrence){
        .cause = cause,
        .subject.client = run->last_connection.client,
        .connection = run->last_connection,
        .when = run->last,
        .weight = (int64_t)run->count,
        .total = run->count,
        .since = { run->first, run->first_connection },
        .has_several_connections = run->has_several_connections,
    };
}

kafka_occurrence
kafka_occurrence_of_habit(const kafka_failure *setback, kafka_cause *cause)
{
    kafka_run run = setback->series;

    run.last = setback->when;
    run.last_connection = setback->connection;
    return kafka_occurrence_of_run(&run, cause);
}
