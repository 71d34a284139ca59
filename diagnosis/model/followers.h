/* followers.h
 * The progress of followers, as their leader sees it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_FOLLOWERS_H
#define KAFKA_DIAGNOSIS_MODEL_FOLLOWERS_H

#include "cluster/connections.h"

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

#endif
