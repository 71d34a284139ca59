/* refetching.c
 * Consumers that keep going back to records that they have already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "goals.h"

#define MIN_RETURNS 4 /* a seek, a rebalance or a retry of the application explain one or two */

typedef struct {
    int64_t delivered_end; /* the offset after the last records */
    int64_t offset;        /* to which the consumer returns */
    int64_t furthest_end;  /* the highest delivered_end from which it has returned */
    uint32_t delivered_in; /* the frame of the last records */
    bool has_resumed;      /* a return was to the committed offset, on a new connection or after OffsetFetch */
    kafka_run returns;
    const kafka_client *client;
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

static void
raise_setback(const kafka_event *event, const kafka_fetched_partition *partition, const progress *state)
{
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);

    failure.habit = KAFKA_REFETCHING;
    failure.subject.topic = partition->topic;
    failure.detail = "delivers the same offset again, as the client has asked";
    failure.patience = 0;
    failure.offset = state->offset;
    /* An application seeks to the record that has failed. After a crash or a rebalance, it can be any later one. */
    failure.last_offset = state->has_resumed ? state->furthest_end - 1 : state->offset;
    failure.series.count = state->returns.count;
    failure.series.first = state->returns.first;
    failure.series.first_connection = state->returns.first_connection;
    kafka_fail_at(kafka_goal_of_partition(KAFKA_READ, state->client, partition->topic, partition->partition), &failure);
}

static void
count_return(const kafka_event *event, progress *state, int64_t offset, bool is_new_connection)
{
    const uint32_t *asked = kafka_table_find(&offset_fetches, (kafka_key){ state->client, NULL, 0 });
    bool has_resumed = is_new_connection || (asked && *asked > state->delivered_in);
    int64_t end = state->delivered_end;

    if (offset != state->offset)
        *state = (progress){ .offset = offset, .client = state->client };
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
                raise_setback(event, partition, state);
        }
        state->delivered_end = row->records->next_offset;
        state->delivered_in = event->now.frame;
    }
}

const kafka_analyzer kafka_refetching_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_OFFSET_FETCH),
    .is_no_explanation = true,
    .on_response = on_response,
};
