/* slow_reader.c
 * A client does not read its socket, so that its receive window holds up responses
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* A window closes briefly in any bulk transfer. Longer stalls count, once they add up to kafka.slow_ms. */
#define MIN_STALL (200 * KAFKA_MILLISECOND)

#define BUSY_ADVICE \
    "The client, or a proxy at its address, is busy or suspended: look for garbage collection and CPU throttling. "

static kafka_cause slow_reader = {
    .on_wire = "The client's TCP window stays at zero",
    .chart = KAFKA_CHART_WAITS,
    .name = "slow_reader",
    .title = "Client does not read its socket",
    .severity = KAFKA_WARNING,
    .advice = BUSY_ADVICE "If it reads only when the application polls, poll more often. A larger receive.buffer.bytes "
                          "(librdkafka: socket.receive.buffer.bytes) bridges short pauses.",
    .explains = KAFKA_UNDELIVERED,
};

typedef struct {
    kafka_moment closed;    /* the first zero window of the current stall */
    kafka_moment confirmed; /* the last one */
} connection_state;

typedef struct {
    kafka_longest longest;
    kafka_run stalls;
    uint64_t stalled_ns; /* their total time */
} delays;

static kafka_table delayed = KAFKA_TABLE_OF(delays, "connections with delayed responses", .has_owners = true);

static void
end_stall(const kafka_event *event, connection_state *state, kafka_moment end)
{
    kafka_moment closed = state->closed;

    state->closed.frame = 0;
    if (end.ns - closed.ns < MIN_STALL)
        return;

    delays *known = kafka_table_get(&delayed, kafka_key_of_connection(event->connection));
    kafka_extend_run(&known->stalls, event->connection, closed);
    known->stalled_ns += (uint64_t)(end.ns - closed.ns);
    kafka_keep_longest(&known->longest, kafka_sighting_of(event->connection, closed),
                       kafka_sighting_of(event->connection, end));
    if (known->stalled_ns <= kafka_slow_ms * (uint64_t)KAFKA_MILLISECOND)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(&known->stalls, &slow_reader);
    found.advice = kafka_for_library(
        found.subject.client,
        BUSY_ADVICE
        "With group.protocol=classic, the Java consumer reads only during poll(), so poll more often, with a lower "
        "max.poll.records. A larger receive.buffer.bytes bridges short pauses.",
        "librdkafka reads in a background thread, so the whole process is probably suspended: look for CPU throttling "
        "and swapping. A larger socket.receive.buffer.bytes bridges short pauses.",
        NULL);
    kafka_add_evidence(&found, "Its TCP receive window stays at zero, so that %s cannot send.",
                       event->connection->broker->label);
    kafka_report(
        &found, KAFKA_SAYS_CLIENT, "%s does not read its socket, and holds up responses, in one case for %.1f s",
        event->connection->client->label, kafka_cite_duration(&found, known->longest.first, known->longest.last));
}

static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!event->is_from_client)
        return;
    if (event->connection->from_broker->path.window_closed.frame != 0) {
        if (state->closed.frame == 0)
            state->closed = event->now;
        state->confirmed = event->now;
    } else if (state->closed.frame != 0) {
        end_stall(event, state, event->connection->last_gap == event->now.frame ? state->confirmed : event->now);
    }
}

static void
on_end(const kafka_event *event)
{
    connection_state *state = event->state;

    if (state->closed.frame != 0)
        end_stall(event, state, state->confirmed);
}

const kafka_analyzer kafka_slow_reader_analyzer = {
    .causes = KAFKA_CAUSES(&slow_reader),
    .state_size = sizeof(connection_state),
    .on_segment = on_segment,
    .on_end = on_end,
};
