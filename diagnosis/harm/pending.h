/* pending.h
 * What ends work that is held up: a later success anywhere, or a new epoch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_PENDING_H
#define KAFKA_DIAGNOSIS_HARM_PENDING_H

#include "goals.h"

/*
 * A wait, a referral or a refusal shows on a connection, but it belongs to a piece of work: a partition that a client
 * is to read or write, a batch that is to be written, or another goal. The connection may stay open for minutes after
 * the work has gone on elsewhere. So the rules do not conclude from the connection, but ask here.
 */

/** A goal has succeeded. `row` is its partition in the response, or NULL. Needed only if the client `has_pending`. */
void kafka_finish_work(const kafka_event *event, kafka_goal goal, const kafka_partition_row *row);

/** The end of a wait on a connection that has not answered. */
typedef struct {
    kafka_moment when;  /* zero: the client still waits */
    bool has_succeeded; /* The work has succeeded on another connection. Otherwise a new epoch has made it pointless. */
} kafka_relief;

/** What has ended the wait that began on the connection at this moment. */
kafka_relief kafka_relief_of(const kafka_connection *connection, kafka_moment since);

/** Ends the open episode of such a wait in that way. */
void kafka_relieve(kafka_goal goal, kafka_relief relief);

/** Does this error show that the sender has acted as a partition's leader after a new epoch had taken that from it? */
bool kafka_refuses_former_leader(const kafka_exchange *exchange, const kafka_error_row *error);

/** When the client was last sent elsewhere with a partition that has not succeeded since; 0 if there is none. */
int64_t kafka_open_referral(const kafka_client *client, kafka_activity activity);

/** Does a response send the client to another broker with this partition? */
static inline bool
kafka_is_referral(const kafka_partition_row *row)
{
    return row->is_redirected || row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER ||
           row->error == KAFKA_CODE_FENCED_LEADER_EPOCH;
}

/** A suspicion that rests on a refused batch lasts as long as Java's producer retries (delivery.timeout.ms). */
#define KAFKA_MAX_RETRYING (2 * KAFKA_MINUTE)

/** Identifies the batch of a row in a Produce response. If it has no known sequence number, no retry has that key. */
kafka_key kafka_key_of_batch(const kafka_event *event, const kafka_partition_row *row);

/** Was that batch sent behind one that has failed, and is not written yet? It is then bound to be out of order. */
bool kafka_follows_failed_batch(const kafka_event *event, const kafka_partition_row *row);

/** Has the broker accepted a refused batch later? In a capture that is still growing, its retry may also be due. */
bool kafka_may_be_written(kafka_key batch);

#endif
