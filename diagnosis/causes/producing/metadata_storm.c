/* metadata_storm.c
 * A client keeps asking for metadata that does not change
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* Healthy clients ask a few times when they start, and then less than once a second. */
static const kafka_run_limit storming = { 30, KAFKA_SECOND / 4 };

#define RECENT_ANSWERS 4 /* a client may alternate between sets of topics */

static kafka_cause storm = {
    .on_wire = "A client requests Metadata several times a second, and keeps getting the same answer",
    .name = "metadata_storm",
    .title = "Metadata is requested far too often",
    .severity = KAFKA_WARNING,
    .advice = "Look for code that lists topics or partitions in a loop, or before each send. Check metadata.max.age.ms "
              "(librdkafka: topic.metadata.refresh.interval.ms), which defaults to five minutes.",
    .filter = "kafka.api_key == 3",
};

typedef struct {
    uint32_t recent[RECENT_ANSWERS];
    unsigned count;
} connection_state;

typedef struct {
    kafka_runs repeats;                    /* responses that repeat a recent one */
    uint64_t current_bytes, longest_bytes; /* of the responses in those two runs */
} requester;

/* Independent of the order of topics and partitions, which brokers vary. */
static uint32_t
fingerprint(const kafka_message_summary *message)
{
    uint32_t sum = (uint32_t)message->size;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        sum += (g_direct_hash(kafka_topic_of(row->topic)) + (uint32_t)row->partition) * ((uint32_t)row->leader * 2 + 1);
    return sum;
}

static bool
is_repeated(connection_state *state, uint32_t answer)
{
    for (unsigned i = 0; i < MIN(state->count, RECENT_ANSWERS); i++)
        if (state->recent[i] == answer)
            return true;
    state->recent[state->count++ % RECENT_ANSWERS] = answer;
    return false;
}

static void
judge(void *entry)
{
    const requester *known = entry;
    const kafka_run *run = &known->repeats.longest;

    if (run->count == 0)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &storm);
    kafka_add_evidence(&found,
                       "In %.1f s, at least %" PRIu64 " responses, with a total of at least %" PRIu64
                       " bytes, repeat the same partitions and leaders.",
                       kafka_seconds_of(&found), run->count, known->longest_bytes);
    kafka_report(&found, KAFKA_SAYS_CLIENT,
                 "%s keeps requesting Metadata, and gets about %.0f unchanged answers a second",
                 found.subject.client->label, kafka_run_rate(run));
}

static kafka_table clients = KAFKA_TABLE_OF(requester, "clients", .conclude = judge);

static void
on_response(const kafka_event *event)
{
    if (event->message->errors || event->message->is_partial || !is_repeated(event->state, fingerprint(event->message)))
        return;

    requester *known = kafka_table_get(&clients, (kafka_key){ .first = event->connection->client });
    uint64_t previous_longest = known->repeats.longest.count;
    bool has_reached_limit = kafka_add_to_run(&known->repeats, &storming, event);

    if (known->repeats.current.count == 1)
        known->current_bytes = 0;
    known->current_bytes += (uint64_t)event->message->size;
    if (known->repeats.longest.count > previous_longest)
        known->longest_bytes = known->current_bytes;
    if (has_reached_limit)
        judge(known);
}

const kafka_analyzer kafka_metadata_storm_analyzer = {
    .causes = KAFKA_CAUSES(&storm),
    .apis = KAFKA_APIS(KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_LEADER_ID),
    .state_size = sizeof(connection_state),
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&clients),
};
