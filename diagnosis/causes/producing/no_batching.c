/* no_batching.c
 * A busy producer sends each record in a request of its own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MAX_SIZE    8192 /* bytes: two larger records do not fit into the default batch.size */
#define MIN_PERCENT 80   /* of the requests; a producer that batches has some single records, too */
#define BUSY_RATE   50   /* requests a second, from which a linger.ms that nobody notices would form batches */

/* A slower producer is limited by its round trips if it sends this soon after each response (linger.ms is 5). */
#define MAX_PAUSE (10 * KAFKA_MILLISECOND)

/* Below ten requests a second, batching gains nothing, unless a long round trip is what limits the producer. */
static const kafka_run_limit unbatched = { 100, KAFKA_SECOND / 10 };
static const kafka_run_limit saturated = { 30, KAFKA_SECOND };
#define MIN_SUSTAINED 10 /* seconds, from which a series counts whatever the client does before or after it */

static kafka_cause no_batching = {
    .on_wire = "One small record per request, at a high rate or synchronously",
    .name = "no_batching",
    .title = "One record per Produce request",
    .severity = KAFKA_WARNING,
    .advice = "Do not wait for each record with get() or flush(); handle results in a callback, and flush before the "
              "application exits or treats its input as done, or buffered records can be lost. Set linger.ms to 10 or "
              "more, and check batch.size (librdkafka: batch.size and batch.num.messages).",
    .filter = "kafka.api_key == 0",
};

typedef struct {
    kafka_runs singles;      /* `amount` counts those that directly follow the previous response */
    kafka_runs chained;      /* only such ones, without interruption */
    kafka_run worst;         /* the longest series of singles that was busy or synchronous */
    uint64_t batched;        /* other requests during the current series of singles */
    uint64_t requests, fine; /* in all, and those that were batched or in a harmless series */
    int64_t last_response;
} producer;

static void judge(void *entry);

static kafka_table producers = KAFKA_TABLE_OF(producer, "clients", .conclude = judge); /* by client */

static double
rate_of(const kafka_run *run)
{
    return (double)run->count / kafka_run_seconds(run);
}

static bool
is_synchronous(const kafka_run *run)
{
    return run->amount * 2 > run->count;
}

static void
judge(void *entry)
{
    const producer *client = entry;
    bool is_typical = client->fine * 100 <= client->requests * (100 - MIN_PERCENT);
    const kafka_run *run = &client->worst;

    if (run->count == 0 || (!is_typical && kafka_run_seconds(run) < MIN_SUSTAINED)) {
        run = &client->chained.longest;
        if (kafka_run_seconds(run) < MIN_SUSTAINED)
            return;
    }

    kafka_occurrence found = kafka_occurrence_of_run(run, &no_batching);
    found.advice = kafka_fit_advice(found.subject.client, no_batching.advice);
    kafka_add_evidence(
        &found, "%" PRIu64 " Produce requests in %.1f s have a single small record.%s", run->count,
        kafka_run_seconds(run),
        is_synchronous(run)
            ? " Most are sent right after the previous response, so the application probably waits for each one."
            : "");
    kafka_report(&found, "%s does not batch: it sends %.0f Produce requests a second, with one record each",
                 found.subject.client->label, rate_of(run));
}

/* A series starts over as soon as it proves harmless, so that healthy traffic does not dilute what follows it. */
static void
extend_singles(producer *client, const kafka_event *event, bool is_single, bool is_chained)
{
    kafka_run *run = &client->singles.current;

    if (is_single)
        kafka_add_to_run(&client->singles, &unbatched, event, is_chained);
    client->batched = is_single && run->count == 1 ? 0 : client->batched + !is_single;
    client->fine += !is_single;
    if (run->count * 100 < (run->count + client->batched) * MIN_PERCENT) {
        *run = (kafka_run){ 0 };
    } else if (run->count >= unbatched.count && rate_of(run) < BUSY_RATE && !is_synchronous(run)) {
        client->fine += run->count;
        *run = (kafka_run){ 0 };
    } else if (client->singles.longest.count > client->worst.count) {
        client->worst = client->singles.longest;
    }
    client->singles.longest = client->worst;
}

static void
on_message(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    producer *client = kafka_table_get(&producers, (kafka_key){ .first = event->connection->client });

    if (message->is_partial)
        return;
    if (!message->is_request) {
        client->last_response = event->now.ns;
        if (message->errors) /* retries are not new records */
            client->singles.current = client->chained.current = (kafka_run){ 0 };
        return;
    }
    client->requests++;

    bool is_single = message->size <= MAX_SIZE && kafka_record_count(message) == 1;
    bool is_chained =
        event->connection->outstanding_count == 1 && message->first_segment.ns - client->last_response <= MAX_PAUSE;
    if (is_single && is_chained)
        kafka_add_to_run(&client->chained, &saturated, event, 1);
    else
        client->chained.current = (kafka_run){ 0 };
    extend_singles(client, event, is_single, is_chained);
}

const kafka_analyzer kafka_no_batching_analyzer = {
    .causes = KAFKA_CAUSES(&no_batching),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS),
    .on_request = on_message,
    .on_response = on_message,
    .concluded = KAFKA_TABLES(&producers),
};
