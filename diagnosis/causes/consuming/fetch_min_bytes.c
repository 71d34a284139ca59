/* fetch_min_bytes.c
 * Records wait at the broker, because they do not fill the MinBytes of a Fetch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MIN_RESPONSES 3
#define MIN_STRETCH   10 /* responses, if most others are not delayed; fewer are only a pause in the load */
#define FULL_WAIT     90 /* percent of MaxWaitMs */

/* A note, because this is what the setting is for: only the operator knows whether the delay is wanted. */
static kafka_cause min_bytes = {
    .on_wire = "Records are delayed because most fetches wait the whole MaxWaitMs without reaching MinBytes. It is "
               "only a note, since this may be intended",
    .chart = KAFKA_CHART_WAITS,
    .name = "fetch_min_bytes",
    .title = "Records wait for fetch.min.bytes",
    .severity = KAFKA_NOTE,
    .advice = "Nothing to do if fewer, larger responses are worth this delay. Otherwise set fetch.min.bytes to 1, or "
              "lower fetch.max.wait.ms (librdkafka: fetch.wait.max.ms).",
    .filter = "kafka.api_key in {1, 78}",
};

typedef struct {
    kafka_run delayed, longest;                     /* of the current stretch and of the longest */
    uint64_t responses, all_responses, all_delayed; /* with records, and a MinBytes above 1 */
    int32_t min_bytes, wait_ms;
} consumer;

static void
judge(void *entry)
{
    const consumer *client = entry;

    if (client->longest.count < (client->all_delayed * 2 < client->all_responses ? MIN_STRETCH : MIN_RESPONSES))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(&client->longest, &min_bytes);
    found.subject.group = kafka_only_group(found.subject.client);
    kafka_add_evidence(&found,
                       "From frame %u to frame %u, at least %" PRIu64
                       " responses with records took about the whole MaxWaitMs.",
                       found.since.when.frame, found.when.frame, client->longest.count);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "Records for %s are delayed by up to %.1f s, because fetch.min.bytes is %d",
                 found.subject.client->label, client->wait_ms / 1000.0, client->min_bytes);
}

static kafka_table consumers = KAFKA_TABLE_OF(consumer, "clients", .conclude = judge);

static void
on_request(const kafka_event *event)
{
    *(int32_t *)event->state = (int32_t)kafka_number_in(event->message, KAFKA_MIN_BYTES, 1);
}

static void
on_response(const kafka_event *event)
{
    int32_t wanted = *(const int32_t *)event->state;
    const kafka_message_summary *message = event->message;
    const kafka_request *request = event->request;
    uint64_t bytes = 0;

    if (wanted <= 1 || !request || request->wait_ms <= 0 || (unsigned)request->wait_ms < kafka_slow_ms ||
        message->is_partial || message->exchange->is_of_follower)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        bytes += row->records ? row->records->bytes : 0;
    if (bytes == 0)
        return;

    consumer *client = kafka_table_get(&consumers, (kafka_key){ .first = event->connection->client });
    if (client->delayed.count * 2 < client->responses) { /* a busy time must not hide a quiet one that follows */
        client->delayed = (kafka_run){ 0 };
        client->responses = 0;
    }
    client->responses++;
    client->all_responses++;
    if (bytes >= (uint64_t)wanted ||
        message->first_segment.ns - request->sent.ns < request->wait_ms * KAFKA_MILLISECOND / 100 * FULL_WAIT)
        return;
    kafka_extend_run(&client->delayed, event->connection, event->now);
    client->all_delayed++;
    if (client->delayed.count > client->longest.count) {
        client->longest = client->delayed;
        client->min_bytes = wanted;
        client->wait_ms = request->wait_ms;
    }
}

const kafka_analyzer kafka_fetch_min_bytes_analyzer = {
    .causes = KAFKA_CAUSES(&min_bytes),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_SHARE_FETCH),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_MIN_BYTES),
    .state_size = sizeof(int32_t), /* the MinBytes of the last request */
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&consumers),
};
