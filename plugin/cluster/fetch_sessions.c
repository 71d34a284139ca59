/* fetch_sessions.c
 * The partitions that a consumer or follower is fetching
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "fetch_sessions.h"

#include "table.h"

#define MAX_LAG (INT64_MAX / KAFKA_MAX_ENTRIES) /* so that sums cannot overflow */

typedef struct kafka_topic_lag {
    int64_t sum;
    int count;
    unsigned generation;
} kafka_topic_lag;

static kafka_table partitions = KAFKA_TABLE_OF(kafka_fetched_partition);
static kafka_table topic_lags = KAFKA_TABLE_OF(kafka_topic_lag);

static kafka_fetched_partition *
partition_of(kafka_fetch_session *session, const kafka_partition_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);
    kafka_fetched_partition *state =
        topic ? kafka_table_get(&partitions, (kafka_key){ session, topic, row->partition }) : NULL;

    if (state && !state->topic) {
        *state = (kafka_fetched_partition){
            .next = session->partitions,
            .topic_lag = kafka_table_get(&topic_lags, (kafka_key){ session, topic, 0 }), /* never the larger table */
            .topic = topic,
            .partition = row->partition,
            .fetch_offset = KAFKA_ABSENT,
            .position = KAFKA_ABSENT,
            .high_watermark = KAFKA_ABSENT,
            .last_stable_offset = KAFKA_ABSENT,
            .lag = KAFKA_ABSENT,
        };
        session->partitions = state;
    }
    return state;
}

/* Adds the lag of a partition to that of its topic (`sign` is 1), or subtracts it (-1). */
static void
count_lag(const kafka_fetch_session *session, const kafka_fetched_partition *state, int sign)
{
    kafka_topic_lag *lag = state->topic_lag;

    if (lag->generation != session->generation)
        *lag = (kafka_topic_lag){ .generation = session->generation };
    if (kafka_is_in_session(session, state) && state->lag >= 0) {
        lag->sum += sign * state->lag;
        lag->count += sign;
    }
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
        state->stable_since = now.time;
    state->high_watermark = row->high_watermark;
    state->last_stable_offset = row->last_stable_offset;
    if (row->records && row->records->next_offset >= 0)
        state->position = row->records->next_offset;
    else if (row->is_held)
        state->position = row->last_stable_offset;
}

void
kafka_update_fetch_session(kafka_fetch_session *session, const kafka_message_summary *message)
{
    if (message->is_request && kafka_number_in(message, KAFKA_FETCH_SESSION_EPOCH, 0) <= 0)
        session->generation++;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        kafka_fetched_partition *state = partition_of(session, row);
        if (!state)
            continue;
        count_lag(session, state, -1);
        state->generation = session->generation - row->topic->is_forgotten;
        if (!message->is_request)
            apply_response(state, row, message->last_segment);
        else if (!row->topic->is_forgotten)
            state->fetch_offset = state->position = row->offset;
        state->lag = KAFKA_ABSENT;
        if (state->position >= 0 && state->high_watermark >= 0)
            state->lag = CLAMP(state->high_watermark - state->position, 0, MAX_LAG);
        count_lag(session, state, 1);
    }
}

const kafka_fetched_partition *
kafka_fetched(const kafka_fetch_session *session, const kafka_partition_row *row)
{
    return kafka_table_find(&partitions, (kafka_key){ session, kafka_topic_of(row->topic), row->partition });
}

int64_t
kafka_session_lag(const kafka_fetch_session *session, const kafka_topic *topic)
{
    const kafka_topic_lag *lag = kafka_table_find(&topic_lags, (kafka_key){ session, topic, 0 });

    return lag && lag->generation == session->generation && lag->count > 0 ? lag->sum : KAFKA_ABSENT;
}
