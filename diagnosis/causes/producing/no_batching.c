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
#define MIN_SUSTAINED (10 * KAFKA_SECOND) /* from which a series counts whatever the client does before or after it */
#define MIN_MANY      1000                /* requests, from which a shorter series does, too */

static kafka_cause no_batching = {
    .on_wire = "A producer sends one small record per request, at a high rate or synchronously",
    .name = "no_batching",
    .title = "One record per Produce request",
    .severity = KAFKA_WARNING,
    .advice = "If the application waits for each record with get() or flush(), handle results in a callback instead, "
              "and flush before it exits or treats its input as done, or buffered records can be lost. Set linger.ms "
              "to 10 or more, and check batch.size (librdkafka: batch.size and batch.num.messages).",
    .filter = "kafka.api_key == 0",
};

/* Consecutive requests with a single record. */
typedef struct {
    kafka_run run;
    uint64_t chained; /* how many of them directly follow the previous response */
} stretch;

typedef struct {
    kafka_runs singles;        /* the current block */
    uint64_t chained_in_block; /* its requests that directly follow the previous response */
    kafka_runs chained;        /* only such ones, without interruption */
    stretch series, worst;     /* consecutive blocks that were busy or synchronous: the latest, and the longest */
    uint64_t batched;          /* other requests during the current block */
    uint64_t requests, fine;   /* in all, and those that were batched or in a harmless block */
    int64_t last_response;
} producer;

static bool
is_synchronous(uint64_t chained, uint64_t requests)
{
    return chained * 2 > requests;
}

static void
judge(void *entry)
{
    const producer *client = entry;
    bool is_typical = client->fine * 100 <= client->requests * (100 - MIN_PERCENT);
    const kafka_run *run = &client->worst.run;
    uint64_t chained = client->worst.chained;
    bool is_long = run->count >= MIN_MANY || run->last.ns - run->first.ns >= MIN_SUSTAINED;

    if (run->count == 0 || (!is_typical && !is_long)) {
        run = &client->chained.longest;
        chained = run->count;
        if (run->last.ns - run->first.ns < MIN_SUSTAINED)
            return;
    }

    kafka_occurrence found = kafka_occurrence_of_run(run, &no_batching);
    const char *wait = " Most are sent right after the previous response.";
    kafka_add_evidence(&found, "At least %" PRIu64 " Produce requests in %.1f s have a single small record.%s",
                       run->count, kafka_seconds_of(&found), is_synchronous(chained, run->count) ? wait : "");
    kafka_report(&found, KAFKA_SAYS_CLIENT,
                 "%s batches poorly: about %.0f Produce requests a second have a single record",
                 found.subject.client->label, kafka_run_rate(run));
}

static kafka_table producers = KAFKA_TABLE_OF(producer, "clients", .conclude = judge); /* by client */

/* Each block of 100 singles is judged by itself, so that a fault and the healthy traffic around it are not averaged. */
static void
extend_singles(producer *client, const kafka_event *event, bool is_single, bool is_chained)
{
    kafka_run *block = &client->singles.current;
    bool is_prompt = is_chained || event->now.ns - block->last.ns <= KAFKA_SECOND / BUSY_RATE;

    if (!is_single)
        client->fine++;
    if (block->count == 0)
        client->batched = 0;
    else if (!is_single)
        client->batched++;
    if (event->now.ns > client->singles.deadline || client->batched * MIN_PERCENT > 100 * (100 - MIN_PERCENT)) {
        *block = (kafka_run){ 0 };
        client->series = (stretch){ 0 };
    }
    if (!is_single)
        return;
    kafka_add_to_run(&client->singles, &unbatched, event);
    if (block->count == 1)
        client->chained_in_block = 0;
    if (is_chained)
        client->chained_in_block++;

    bool is_bad = kafka_run_rate(block) >= BUSY_RATE || is_synchronous(client->chained_in_block, block->count);
    stretch joined = client->series;
    kafka_join_runs(&joined.run, block);
    joined.chained += client->chained_in_block;
    if (is_bad && is_prompt && joined.run.count >= unbatched.count && joined.run.count > client->worst.run.count)
        client->worst = joined;
    if (block->count == unbatched.count) {
        client->fine += is_bad ? 0 : block->count;
        client->series = is_bad ? joined : (stretch){ 0 };
        *block = (kafka_run){ 0 };
    }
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
        if (message->errors) { /* retries are not new records */
            client->singles.current = client->chained.current = (kafka_run){ 0 };
            client->series = (stretch){ 0 };
        }
        return;
    }
    client->requests++;

    bool is_single = message->size <= MAX_SIZE && kafka_record_count(message) == 1;
    bool is_chained =
        event->connection->outstanding_count == 1 && message->first_segment.ns - client->last_response <= MAX_PAUSE;
    if (is_single && is_chained)
        kafka_add_to_run(&client->chained, &saturated, event);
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
