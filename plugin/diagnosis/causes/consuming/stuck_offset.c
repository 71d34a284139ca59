/* stuck_offset.c
 * A consumer keeps going back to a record that it has already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MIN_RETURNS 4 /* a seek, a rebalance or a retry of the application explain one or two */

#define ADVICE(suspects, group, partition, offset, loss)                                                               \
    suspects                                                                                                           \
        " Handle the error, or send the record to a dead letter topic and seek past it. To skip it, stop the group, "  \
        "run kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group " group                                     \
        " --reset-offsets --topic " partition " --to-offset " offset                                                   \
        " --dry-run to see the plan, and repeat that with --execute in place of --dry-run. The group then loses " loss \
        ". Without the partition after the topic, all partitions would move."
#define IN_LOG     "The consumer's log should name the record that fails"
#define UP_TO_NEXT "that record, and any before it that it has not processed. NEXT_OFFSET is the record's offset plus 1"

static kafka_cause stuck_offset = {
    .id = KAFKA_CAUSE_STUCK_OFFSET,
    .area = KAFKA_AREA_CONSUMING,
    .on_wire = "The fetch offset keeps returning to one that was delivered. After a crash or a rebalance, the record "
               "that fails can be a later one, and the advice gives the range",
    .chart = KAFKA_CHART_LAG,
    .name = "stuck_offset",
    .title = "Consumer is stuck at one offset",
    .severity = KAFKA_ERROR,
    .advice = ADVICE(IN_LOG ".", "GROUP", "TOPIC:PARTITION", "NEXT_OFFSET", UP_TO_NEXT),
    .filter = "kafka.api_key == 1",
    .explains = KAFKA_IDLE,
};

typedef struct {
    int64_t delivered_end; /* the offset after the last records */
    int64_t offset;        /* to which the consumer returns */
    int64_t furthest_end;  /* the highest delivered_end from which it has returned */
    uint32_t delivered_in; /* the frame of the last records */
    bool has_resumed;      /* a return was to the committed offset, on a new connection or after OffsetFetch */
    kafka_run returns;
    const kafka_client *client;
    const char *advice; /* for this offset; NULL: not needed yet */
} progress;

typedef struct {
    kafka_connection_ref connection;
    const char *group;
    progress state; /* once the connection has ended */
} last_reader;

static void keep_progress(void *entry);

static kafka_table readers = KAFKA_TABLE_OF(progress, "fetched partitions", .has_owners = true,
                                            .conclude = keep_progress); /* by connection, topic and partition */
static kafka_table last_readers =
    KAFKA_TABLE_OF(last_reader, "fetched partitions");                     /* by client, topic and partition */
static kafka_table offset_fetches = KAFKA_TABLE_OF(uint32_t, "consumers"); /* the frame of the last one, by client */

static void
keep_progress(void *entry)
{
    const progress *state = entry;
    const kafka_key *key = kafka_key_of(entry);
    last_reader *last = kafka_table_find(&last_readers, (kafka_key){ state->client, key->second, key->number });

    if (last)
        last->state = *state;
}

/* A member that crashes on a record comes back on a new connection. Other readers may start over on purpose. */
static void
inherit(const kafka_connection *connection, const kafka_fetched_partition *partition, progress *state)
{
    const kafka_client *client = connection->client;

    if (client->group) {
        last_reader *last =
            kafka_table_get(&last_readers, (kafka_key){ client, partition->topic, partition->partition });
        if (last->group == client->group && !kafka_open_connection(last->connection))
            *state = last->state;
        *last = (last_reader){ .connection = kafka_ref(connection), .group = client->group };
    }
    state->client = client;
}

/* A name from the wire becomes part of a command only if neither a shell nor the tool can misread it. */
static const char *
argument(const char *name, const char *placeholder)
{
    bool is_plain = name && *name != '-' && name[strspn(name, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "._-")] == '\0';

    return is_plain ? name : placeholder;
}

/* An application seeks to the record that has failed. After a crash or a rebalance, it can be any later one. */
static bool
is_record_known(const progress *state)
{
    return !state->has_resumed || state->furthest_end - 1 == state->offset;
}

static const char *
advice_for(const kafka_subject *subject, int32_t partition, const progress *state)
{
    const char *group = argument(subject->group, "GROUP");
    const char *topic = argument(subject->topic->has_name ? subject->topic->name : NULL, "TOPIC");

    if (is_record_known(state))
        return wmem_strdup_printf(kafka_text_scope(),
                                  ADVICE("Check in the consumer's log that it fails on the record at offset %" PRId64
                                         " (kafka.record.offset), and not on a later one of a batch that it retries.",
                                         "%s", "%s:%d", "%" PRId64, "that record"),
                                  state->offset, group, topic, partition, state->offset + 1);
    return wmem_strdup_printf(kafka_text_scope(),
                              ADVICE(IN_LOG ": it can be at any offset from %" PRId64 " to %" PRId64
                                            " (kafka.record.offset).",
                                     "%s", "%s:%d", "NEXT_OFFSET", UP_TO_NEXT),
                              state->offset, state->furthest_end - 1, group, topic, partition);
}

static void
report(const kafka_event *event, const kafka_fetched_partition *partition, progress *state)
{
    kafka_occurrence found = kafka_occurrence_of_run(&state->returns, &stuck_offset);

    found.subject.topic = partition->topic;
    found.subject.group = kafka_only_group(event->connection->client);
    if (!state->advice)
        state->advice = advice_for(&found.subject, partition->partition, state);
    found.advice = state->advice;
    kafka_add_evidence(
        &found,
        "It fetched this offset again %" PRIu64
        " times in %.1f s, although it was delivered each time. The high watermark is %" PRId64
        ", so its real lag is %" PRId64
        ". The application probably fails on this record%s; one that rereads on purpose would look the same.",
        state->returns.count, kafka_run_seconds(&state->returns), partition->high_watermark,
        MAX(partition->high_watermark, state->offset) - state->offset, is_record_known(state) ? "" : " or a later one");
    kafka_report(&found, "%s is stuck at offset %" PRId64 " of %s-%d, which it fetches again and again",
                 found.subject.client->label, state->offset, partition->topic->name, partition->partition);
}

static void
count_return(const kafka_event *event, progress *state, int64_t offset, bool is_new_connection)
{
    const uint32_t *asked = kafka_table_find(&offset_fetches, (kafka_key){ state->client, NULL, 0 });
    bool has_resumed = is_new_connection || (asked && *asked > state->delivered_in);
    int64_t end = state->delivered_end;

    if (offset != state->offset)
        *state = (progress){ .offset = offset, .client = state->client };
    if (has_resumed && !state->has_resumed)
        state->advice = NULL;
    state->has_resumed |= has_resumed;
    state->furthest_end = MAX(state->furthest_end, end);
    kafka_extend_run(&state->returns, event->connection, event->now);
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_OFFSET_FETCH) {
        *(uint32_t *)kafka_table_get(&offset_fetches, (kafka_key){ event->connection->client, NULL, 0 }) =
            event->now.frame;
        return;
    }
    if (event->message->exchange->is_of_follower)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_fetched_partition *partition =
            row->records && row->records->next_offset > 0 ? kafka_fetched(event->connection, row) : NULL;
        progress *state = partition && partition->fetch_offset >= 0
                              ? kafka_table_get(&readers, (kafka_key){ &event->connection->owner, partition->topic,
                                                                       partition->partition })
                              : NULL;
        if (!state)
            continue;
        bool is_new_connection = state->delivered_end == 0;
        if (is_new_connection)
            inherit(event->connection, partition, state);
        int64_t offset =
            MAX(partition->fetch_offset, row->records->first_offset); /* the former is stale after a loss */
        if (offset < state->delivered_end) {
            count_return(event, state, offset, is_new_connection);
            if (state->returns.count >= MIN_RETURNS)
                report(event, partition, state);
        }
        state->delivered_end = row->records->next_offset;
        state->delivered_in = event->now.frame;
    }
}

const kafka_analyzer kafka_stuck_offset_analyzer = {
    .causes = KAFKA_CAUSES(&stuck_offset),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_OFFSET_FETCH),
    .on_response = on_response,
};
