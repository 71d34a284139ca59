/* turnover.h
 * Who joins and leaves a group, and why it rebalances
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_TURNOVER_H
#define KAFKA_DIAGNOSIS_MODEL_TURNOVER_H

#include "cluster/groups.h"
#include "liveness.h"

/*
 * A restarted process has a new member ID, and may have a new address, or share its client ID with others. So a deploy
 * differs from a crash loop only in who leaves: each of the original members once, or those that have just joined.
 */

/** A series of changes in a group, without a long pause. A table entry. */
typedef struct {
    unsigned left;            /* members that were there before the first one left */
    unsigned joined;          /* after that, or just before it */
    unsigned returns;         /* members that rejoined on their connection, or replaced one that had not stayed long */
    unsigned rejoins;         /* rebalances with the same members as before */
    unsigned unseen;          /* rebalances whose reason is outside the capture */
    unsigned rebalances;      /* since the first member was replaced */
    kafka_moment first, last; /* of these rebalances */
    kafka_connection_ref first_connection, last_connection;
    kafka_sighting last_leave; /* zero if its connection is not in the capture */
} kafka_turnover;

/**
 * Applies a message of a group's membership protocol, after kafka_update_group(). If the message completes a
 * rebalance, returns the series that this belongs to, else NULL.
 */
const kafka_turnover *kafka_update_turnover(const kafka_connection *connection, const kafka_message_summary *message,
                                            const kafka_request *request, const kafka_group_state *group);

/** The number of partitions or tasks that a heartbeat response assigns; KAFKA_ABSENT if they are unchanged or unknown.
 */
int64_t kafka_assigned_count(const kafka_message_summary *response);

#endif
