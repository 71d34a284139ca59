/* fetch_sessions.c
 * The partitions that a consumer or follower is fetching
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "fetch_sessions.h"

#include "conversation/gaps.h"

#define MAX_LAG (INT64_MAX / UINT32_MAX) /* so that sums cannot overflow */

typedef struct {
    int64_t sum;
    int count;
    unsigned generation;
    uint32_t last_loss;
} topic_lag;

static void forget_partition(void *entry);

static kafka_table partitions =
    KAFKA_TABLE_OF(kafka_fetched_partition, "fetched partitions", .has_owners = true, .conclude = forget_partition);
static kafka_table topic_lags = KAFKA_TABLE_OF(topic_lag, "fetched topics", .has_owners = true);

static kafka_fetched_partition *
partition_of(const kafka_connection *connection, const kafka_topic *topic, int32_t partition)
{
    kafka_fetched_partition *state = kafka_table_get(&partitions, (kafka_key){ &connection->owner, topic, partition });

    if (!state->topic) {
        *state = (kafka_fetched_partition){
            .topic = topic,
            .partition = partition,
            .fetch_offset = KAFKA_ABSENT,
            .position = KAFKA_ABSENT,
            .high_watermark = KAFKA_ABSENT,
            .last_stable_offset = KAFKA_ABSENT,
            .lag = KAFKA_ABSENT,
        };
    }
    return state;
}

/* Adds the lag of a partition to that of its topic (`sign` is 1), or subtracts it (-1). */
static void
count_lag(topic_lag *lag, const kafka_fetched_partition *state, int sign)
{
    if (state->generation == lag->generation && state->last_loss == lag->last_loss && state->lag >= 0) {
        lag->sum += sign * state->lag;
        lag->count += sign;
    }
}

static void
forget_partition(void *entry)
{
    const kafka_fetched_partition *state = entry;
    topic_lag *lag = kafka_table_find(&topic_lags, (kafka_key){ kafka_key_of(entry)->first, state->topic, 0 });

    if (lag)
        count_lag(lag, state, -1);
}

static void
set_position(kafka_fetched_partition *state, int64_t offset)
{
    state->position = offset;
    state->positioned = kafka_now.frame;
}

static void
apply_response(kafka_fetched_partition *state, const kafka_partition_row *row, kafka_moment now)
{
    state->updated = now.frame;
    if (row->error != 0) {
        state->high_watermark = state->last_stable_offset = KAFKA_ABSENT;
        return;
    }
    if (row->last_stable_offset != state->last_stable_offset || state->last_stable_offset >= state->high_watermark)
        state->stable_since = now;
    state->high_watermark = row->high_watermark;
    state->last_stable_offset = row->last_stable_offset;
    if (row->is_held)
        set_position(state, row->last_stable_offset);
    if (row->records && row->records->next_offset >= 0)
        set_position(state, row->records->next_offset);
}

/* A lost message may have moved the reader, unless it was at the end. */
static int64_t
lag_of(const kafka_fetched_partition *state)
{
    if (state->position < 0 || state->high_watermark < 0)
        return KAFKA_ABSENT;

    int64_t lag = CLAMP(state->high_watermark - state->position, 0, MAX_LAG);
    return lag > 0 && state->last_loss > state->positioned ? KAFKA_ABSENT : lag;
}

/* Returns the lag of the topic in the session. */
static int64_t
apply_topic(const kafka_connection *connection, const kafka_message_summary *message, const kafka_topic_row *listed)
{
    const kafka_topic *topic = kafka_topic_of(listed);

    if (!topic)
        return KAFKA_ABSENT;

    topic_lag *lag = kafka_table_get(&topic_lags, (kafka_key){ &connection->owner, topic, 0 });
    uint32_t last_loss = MAX(kafka_last_loss(kafka_losses_of(connection)), lag->last_loss);
    if (lag->generation != connection->fetch_generation || lag->last_loss != last_loss)
        *lag = (topic_lag){ .generation = connection->fetch_generation, .last_loss = last_loss };
    for (const kafka_partition_row *row = listed->partitions; row && row->topic == listed; row = row->next) {
        kafka_fetched_partition *state = partition_of(connection, topic, row->partition);
        count_lag(lag, state, -1);
        state->generation = connection->fetch_generation - listed->is_forgotten;
        if (!message->is_request) {
            apply_response(state, row, message->last_segment);
        } else if (!listed->is_forgotten) {
            state->fetch_offset = row->offset;
            set_position(state, row->offset);
        }
        state->last_loss = last_loss;
        state->lag = lag_of(state);
        count_lag(lag, state, 1);
    }
    return lag->count > 0 ? lag->sum : KAFKA_ABSENT;
}

void
kafka_update_fetch_session(kafka_connection *connection, const kafka_message_summary *message, bool keeps_lags)
{
    kafka_learned *learned = NULL;
    unsigned count = 0;

    if (message->is_request && kafka_number_in(message, KAFKA_FETCH_SESSION_EPOCH, 0) <= 0)
        connection->fetch_generation++;
    if (keeps_lags && !message->is_request && message->topics) {
        for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next)
            count++;
        learned = kafka_new_learned(message->exchange, count);
    }
    count = 0;
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) {
        int64_t lag = apply_topic(connection, message, topic);
        if (learned)
            learned->topic_lags[count++] = lag;
    }
}

kafka_fetched_partition *
kafka_find_fetched(const kafka_connection *connection, const kafka_topic *topic, int32_t partition)
{
    return kafka_table_find(&partitions, (kafka_key){ &connection->owner, topic, partition });
}

kafka_fetched_partition *
kafka_fetched(const kafka_connection *connection, const kafka_partition_row *row)
{
    return kafka_find_fetched(connection, kafka_topic_of(row->topic), row->partition);
}

kafka_fetched_partition *
kafka_first_fetched(const kafka_connection *connection)
{
    return kafka_first_owned(&partitions, &connection->owner);
}

kafka_fetched_partition *
kafka_next_fetched(const kafka_fetched_partition *partition)
{
    return kafka_next_owned(partition);
}

int64_t
kafka_topic_lag_of(const kafka_exchange *exchange, unsigned number)
{
    const kafka_learned *learned = exchange ? exchange->learned : NULL;

    return learned && number < learned->topic_count ? learned->topic_lags[number] : KAFKA_ABSENT;
}
