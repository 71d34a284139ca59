/* fetch_sessions.h
 * The partitions that a consumer or follower is fetching
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_FETCH_SESSIONS_H
#define KAFKA_CLUSTER_FETCH_SESSIONS_H

#include "connections.h"

/*
 * In an incremental fetch (KIP-227), a partition that a request or response omits is unchanged. It leaves the session
 * when it is forgotten, or when a full request does not list it. Fetching without a session is a series of full
 * requests.
 */

/** The last known state of a partition: a table entry that ends with the connection. Offsets may be KAFKA_ABSENT. */
typedef struct {
    const kafka_topic *topic;
    int32_t partition;
    unsigned generation; /* see kafka_is_in_session() */
    uint32_t updated;    /* frame of the last response that listed it */
    int64_t fetch_offset;
    int64_t position;    /* the offset after the records of the last response, or else the fetch offset */
    uint32_t positioned; /* the frame that has shown `position` */
    uint32_t last_loss;  /* of the connection, when `lag` was set */
    int64_t high_watermark;
    int64_t last_stable_offset;
    kafka_moment stable_since; /* when an open transaction was first seen at the last stable offset */
    int64_t lag;
} kafka_fetched_partition;

static inline bool
kafka_is_in_session(const kafka_connection *connection, const kafka_fetched_partition *partition)
{
    return partition->generation == connection->fetch_generation;
}

/** Applies a Fetch request or response. If `keeps_lags`, kafka_topic_lag_of() will know the response. */
void kafka_update_fetch_session(kafka_connection *connection, const kafka_message_summary *message, bool keeps_lags);

/** The state of the partition in a row; NULL if there is none. */
kafka_fetched_partition *kafka_fetched(const kafka_connection *connection, const kafka_partition_row *row);

/** The same by topic and partition. */
kafka_fetched_partition *kafka_find_fetched(const kafka_connection *connection, const kafka_topic *topic,
                                            int32_t partition);

/** Iterates over the partitions of a connection, including those that have left its session; NULL at the end. */
kafka_fetched_partition *kafka_first_fetched(const kafka_connection *connection);
kafka_fetched_partition *kafka_next_fetched(const kafka_fetched_partition *partition);

/**
 * The sum of the known lags in the session for a topic row of a Fetch response; KAFKA_ABSENT if none is known. Valid on
 * every pass. `exchange` may be NULL. If the capture loses messages, a lag is unknown until its position is seen again.
 */
int64_t kafka_topic_lag_of(const kafka_exchange *exchange, unsigned number);

#endif
