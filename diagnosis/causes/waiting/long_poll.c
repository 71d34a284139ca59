/* long_poll.c
 * Requests wait behind a Fetch that the broker holds on the same connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* With the default wait of 500 ms, this happens now and then to every consumer. It matters if it is long or frequent.
 */
#define MIN_WAIT  (100 * KAFKA_MILLISECOND)
#define LONG_WAIT KAFKA_SECOND

/* A consumer also waits a few times in a row whenever it looks up the offsets of new partitions. */
static const kafka_run_limit frequent = { .count = 8, .interval = 5 * KAFKA_SECOND };

static kafka_cause behind_long_poll = {
    .on_wire = "Requests are delayed because an earlier Fetch on their connection is waiting for records",
    .chart = KAFKA_CHART_WAITS,
    .name = "behind_long_poll",
    .title = "Requests wait behind a long-poll Fetch",
    .severity = KAFKA_WARNING,
    .advice = "Lower fetch.max.wait.ms (librdkafka: fetch.wait.max.ms), or send these requests with a separate client. "
              "If they query offsets to measure the lag, use the watermarks that Fetch responses already carry.",
};

typedef struct {
    kafka_moment released; /* the first segment of the last Fetch response that was within its MaxWaitMs */
    uint32_t counted;      /* the same frame, if a request behind it has been counted */
    uint32_t fetch_frame;
    int32_t wait_ms;
} connection_state;

typedef struct {
    kafka_longest longest;
    kafka_run waits;
    kafka_runs series;
} delays;

static kafka_table delayed = KAFKA_TABLE_OF(delays, "connections with delayed requests", .has_owners = true);

static void
report(const kafka_event *event, const connection_state *state, const delays *known)
{
    const char *api = kafka_api_name(event->message->exchange->api_key);
    kafka_occurrence found = kafka_occurrence_of_run(&known->waits, &behind_long_poll);

    kafka_add_evidence(&found,
                       "The %s request in frame %u follows the Fetch in frame %u (MaxWaitMs %d) on the same "
                       "connection, and is answered only after that Fetch.",
                       api, event->message->exchange->request_frame, state->fetch_frame, state->wait_ms);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "Requests of %s wait behind its long-poll Fetch, in one case for %.2f s",
                 found.subject.client->label, kafka_cite_duration(&found, known->longest.first, known->longest.last));
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_message_summary *message = event->message;
    int16_t api = message->exchange->api_key;

    if (!event->request)
        return;
    if (api == KAFKA_API_FETCH || api == KAFKA_API_SHARE_FETCH) {
        bool is_on_time =
            message->times[KAFKA_BROKER_TIME] <= ((int64_t)event->request->wait_ms + kafka_slow_ms) * KAFKA_MILLISECOND;
        state->released = is_on_time && event->request->wait_ms * KAFKA_MILLISECOND >= MIN_WAIT ? message->first_segment
                                                                                                : (kafka_moment){ 0 };
        state->fetch_frame = message->exchange->request_frame;
        state->wait_ms = event->request->wait_ms;
        return;
    }

    /* Clients refresh metadata in the background, where a short wait hurts nobody. */
    bool is_background = kafka_is_bootstrap_api(api);
    int64_t waited = state->released.ns - event->request->sent.ns;
    if (waited < (is_background ? LONG_WAIT : MIN_WAIT) || message->times[KAFKA_BROKER_TIME] > waited ||
        state->counted == state->released.frame)
        return;
    state->counted = state->released.frame;

    delays *known = kafka_table_get(&delayed, kafka_key_of_connection(event->connection));
    kafka_extend_run(&known->waits, event->connection, event->now);
    kafka_keep_longest(&known->longest, kafka_sighting_of(event->connection, event->request->sent),
                       kafka_sighting_of(event->connection, state->released));
    kafka_add_to_run(&known->series, &frequent, event);
    if (known->series.longest.count > 0 || (known->waits.count > 1 && known->longest.length >= LONG_WAIT))
        report(event, state, known);
}

const kafka_analyzer kafka_long_poll_analyzer = {
    .causes = KAFKA_CAUSES(&behind_long_poll),
    .state_size = sizeof(connection_state),
    .on_response = on_response,
};
