/* groups.h
 * Consumer groups: their generations and members
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_GROUPS_H
#define KAFKA_CLUSTER_GROUPS_H

#include "connections.h"

/** A group in one cluster, or on one broker if the capture does not show its cluster. In file scope. */
typedef struct {
    const char *name;
    const char *cluster;
    int64_t generation;           /* the newest one, or the newest member epoch; 0: unknown */
    int64_t previous_generation;  /* 0: unknown */
    int64_t rebalance_start;      /* time of the first JoinGroup request that was answered with the generation */
    bool is_stable;               /* the rebalance that began the generation is over */
    unsigned joined;              /* members that have received the generation */
    unsigned synced;              /* of these, those that have received their assignment */
    wmem_map_t *members;          /* a set of names; NULL: unknown */
    wmem_map_t *previous_members; /* in the classic protocol */
} kafka_group_state;

/** What a response has changed in its group. */
typedef struct {
    unsigned members;   /* size of a new generation, in the first response that shows it; else 0 */
    int64_t generation; /* whose rebalance this response completes; 0: none, or the group's first generation */
} kafka_group_change;

/** Does the API belong to the heartbeat protocols of KIP-848, KIP-932 and KIP-1071? */
bool kafka_is_epoch_heartbeat(int16_t api_key);

/** Applies a message; `request` is NULL if it is unknown. Returns the group that the message is about, or NULL. */
const kafka_group_state *kafka_update_group(kafka_connection *connection, const kafka_message_summary *message,
                                            const kafka_request *request);

/** Valid on every pass; zero for most responses. */
kafka_group_change kafka_group_change_of(const kafka_exchange *exchange);

#endif
