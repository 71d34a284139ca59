/* fetch_sessions.h
 * The partitions that a consumer or follower is fetching
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_FETCH_SESSIONS_H
#define KAFKA_CLUSTER_FETCH_SESSIONS_H

#include "names.h"

/*
 * In an incremental fetch (KIP-227), a partition that a request or response omits is unchanged. It leaves the session
 * when it is forgotten, or when a full request does not list it. Fetching without a session is a series of full
 * requests.
 */

/** The last known state of a partition. Offsets may be KAFKA_ABSENT. */
typedef struct kafka_fetched_partition {
    struct kafka_fetched_partition *next;
    struct kafka_topic_lag *topic_lag;
    const kafka_topic *topic;
    int32_t partition;
    unsigned generation; /* see kafka_is_in_session() */
    uint32_t updated;    /* frame of the last response that listed it */
    int64_t fetch_offset;
    int64_t position; /* the offset after the records of the last response, or else the fetch offset */
    int64_t high_watermark;
    int64_t last_stable_offset;
    int64_t stable_since; /* when an open transaction was first seen at the last stable offset */
    int64_t lag;
} kafka_fetched_partition;

/** Initially zero. Its address must remain the same, and unique, while the capture is open. */
typedef struct {
    kafka_fetched_partition *partitions; /* including those that have left */
    unsigned generation;                 /* counts full requests */
} kafka_fetch_session;

static inline bool
kafka_is_in_session(const kafka_fetch_session *session, const kafka_fetched_partition *partition)
{
    return partition->generation == session->generation;
}

/** Applies a Fetch request or response. */
void kafka_update_fetch_session(kafka_fetch_session *session, const kafka_message_summary *message);

/** The state of the partition in a row; NULL if there is none. */
const kafka_fetched_partition *kafka_fetched(const kafka_fetch_session *session, const kafka_partition_row *row);

/** The sum of the known lags of a topic's partitions in the session; KAFKA_ABSENT if none is known. */
int64_t kafka_session_lag(const kafka_fetch_session *session, const kafka_topic *topic);

#endif
