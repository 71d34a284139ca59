/* fetch_busy_loop.c
 * An idle consumer fetches without letting the broker wait
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* The shortest default wait of any client library is 100 ms, which makes ten empty fetches a second. */
static const kafka_run_limit spinning = { 50, KAFKA_SECOND / 15 };

static kafka_cause busy_loop = {
    .on_wire = "A consumer sends many empty fetches a second, because MaxWaitMs is tiny or MinBytes is 0",
    .name = "fetch_busy_loop",
    .title = "Consumer polls the broker in a busy loop",
    .severity = KAFKA_WARNING,
    .advice = "Set fetch.max.wait.ms (librdkafka: fetch.wait.max.ms) to its default of 500, and fetch.min.bytes to 1. "
              "This adds no latency: the broker responds as soon as there are records.",
    .filter = "kafka.api_key in {1, 78}",
};

typedef struct {
    kafka_runs empty;
    int32_t wait_ms, min_bytes; /* of the last request in the longest run */
} polling;

typedef struct {
    int32_t wait_ms, min_bytes; /* of the last request */
    bool acknowledges;          /* the same: a share consumer does not wait when it only acknowledges or renews locks */
} connection_state;

static kafka_table pollers = KAFKA_TABLE_OF(polling, "connections that poll without waiting", .has_owners = true);

static void
report(const kafka_event *event)
{
    const polling *known = kafka_table_find(&pollers, kafka_key_of_connection(event->connection));

    if (!known || known->empty.longest.count == 0)
        return;

    const kafka_run *run = &known->empty.longest;
    kafka_occurrence found = kafka_occurrence_of_run(run, &busy_loop);
    kafka_add_evidence(
        &found,
        "At least %" PRIu64
        " responses in %.1f s had no records. The request for the last of them has MaxWaitMs %d and MinBytes %d.",
        run->count, kafka_seconds_of(&found), known->wait_ms, known->min_bytes);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s polls in a busy loop: about %.0f empty fetches a second",
                 found.subject.client->label, kafka_run_rate(run));
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;

    state->wait_ms = event->request->wait_ms;
    state->min_bytes = (int32_t)kafka_number_in(event->message, KAFKA_MIN_BYTES, 1);
    state->acknowledges = kafka_find_field(event->message->fields, KAFKA_FIRST_OFFSET) ||
                          (event->message->is_partial && event->message->exchange->api_key == KAFKA_API_SHARE_FETCH);
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_message_summary *message = event->message;

    if (!event->request || message->errors || message->is_partial || message->exchange->is_of_follower)
        return;

    bool lets_broker_wait = state->wait_ms * KAFKA_MILLISECOND > spinning.interval && state->min_bytes > 0;
    if (state->acknowledges || state->wait_ms < 0 || lets_broker_wait)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->records)
            return;

    polling *known = kafka_table_get(&pollers, kafka_key_of_connection(event->connection));
    bool is_first = kafka_add_to_run(&known->empty, &spinning, event);
    if (known->empty.longest.last.frame == event->now.frame) {
        known->wait_ms = state->wait_ms;
        known->min_bytes = state->min_bytes;
    }
    if (is_first)
        report(event);
}

const kafka_analyzer kafka_fetch_busy_loop_analyzer = {
    .causes = KAFKA_CAUSES(&busy_loop),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_SHARE_FETCH),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_MIN_BYTES, KAFKA_FIRST_OFFSET),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = report,
};
