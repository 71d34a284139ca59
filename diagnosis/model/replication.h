/* replication.h
 * How the replicas of partitions and of the metadata log follow their leaders
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_REPLICATION_H
#define KAFKA_DIAGNOSIS_MODEL_REPLICATION_H

#include "cluster/connections.h"

/* followers.c */

/* A follower acknowledges records with its next Fetch request, and writes with acks=all wait for that. */

/** The fetcher on a connection: a table entry that ends with it. */
typedef struct {
    int32_t id;          /* of its broker, or KAFKA_ABSENT */
    kafka_moment served; /* the first segment of the last response; zero if that has an error */
    int64_t away;        /* from then until the last request; 0: unknown */
} kafka_follower;

/** Applies a Fetch request or response of a follower. */
void kafka_update_follower(const kafka_connection *connection, const kafka_message_summary *message);

/** NULL if no follower has fetched on the connection. */
const kafka_follower *kafka_follower_on(const kafka_connection *connection);

/* quorum.c */

/** It lasts as long as the capture. */
typedef struct {
    int32_t epoch; /* the newest one that has a leader */
    int32_t leader;
    int32_t former_leader;
    unsigned elections;     /* epochs with a leader after the first one that was seen */
    int32_t resigned_epoch; /* the newest one that its leader has ended itself, as it does when it shuts down */
    bool follows_resignation;
    bool has_voters; /* requests between voters were captured, so resignations would be too */
} kafka_quorum;

/** Is it a message that replicates the metadata log, or that begins or ends an epoch? */
bool kafka_is_of_quorum(const kafka_message_summary *message);

/** Applies such a message. */
void kafka_update_quorum(const kafka_connection *connection, const kafka_message_summary *message);

/** The quorum of a connection's cluster. Never NULL. */
kafka_quorum *kafka_quorum_of(const kafka_connection *connection);

#endif
