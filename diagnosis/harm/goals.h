/* goals.h
 * What a request is an attempt at
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_GOALS_H
#define KAFKA_DIAGNOSIS_HARM_GOALS_H

#include "diagnosis/core/analyzer.h"

/* Clients get over a leader election or a new topic within seconds. Failing for longer is not transient. */
#define KAFKA_RETRY_PATIENCE (10 * KAFKA_SECOND)

/** The same for a wait beyond what the client has asked for: 3 s by default. */
#define KAFKA_WAIT_PATIENCE (6 * (int64_t)kafka_slow_ms * KAFKA_MILLISECOND)

/** The goal of an exchange as a whole. Those that write and read also have one for each partition. */
kafka_goal kafka_goal_of(const kafka_connection *connection, const kafka_exchange *exchange);

static inline kafka_goal
kafka_goal_of_partition(kafka_activity activity, const kafka_client *client, const kafka_topic *topic,
                        int32_t partition)
{
    return (kafka_goal){ activity, client, topic, partition, KAFKA_GOAL_PARTITION };
}

static inline bool
kafka_is_by_partition(kafka_activity activity)
{
    return activity == KAFKA_WRITE || activity == KAFKA_READ || activity == KAFKA_REPLICATE;
}

static inline kafka_goal
kafka_goal_of_row(kafka_goal whole, const kafka_partition_row *row)
{
    return kafka_goal_of_partition(whole.activity, whole.client, kafka_topic_of(row->topic), row->partition);
}

/** A request that names no partition, such as an incremental fetch, is specific to its broker. */
static inline kafka_goal
kafka_goal_at_broker(kafka_goal whole, const kafka_connection *connection)
{
    if (kafka_is_by_partition(whole.activity))
        whole.object = kafka_broker_of(connection);
    return whole;
}

/** The goal of the acknowledgements in a request of a share consumer. A ShareFetch has it beside that of reading. */
kafka_goal kafka_goal_of_acknowledging(const kafka_connection *connection, const kafka_exchange *exchange);

/** Does a successful exchange achieve its goal, rather than a step towards it? */
bool kafka_achieves_goal(const kafka_exchange *exchange);

/** Is this error code, in this exchange, an answer that the client expects and counts as no failure? */
bool kafka_is_expected_error(const kafka_exchange *exchange, int16_t code);

/** Has a response with errors served some of its topics or partitions? */
bool kafka_has_served_some(const kafka_message_summary *response);

/** A setback on a connection, now. `exchange` may be NULL. */
kafka_failure kafka_failure_of(const kafka_event *event, const kafka_exchange *exchange, kafka_setback kind);

#endif
