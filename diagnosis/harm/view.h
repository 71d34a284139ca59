/* view.h
 * What the place of the capture can show: silence is evidence only where the traffic would be seen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_VIEW_H
#define KAFKA_DIAGNOSIS_HARM_VIEW_H

#include "harm.h"

/** The last times at which a client's writes or reads had a reason to leave the view. They are zero if it had none. */
typedef struct {
    int64_t referred;   /* A broker has sent it to another one, or has closed its connection. */
    int64_t restarted;  /* A broker has closed its connection while that broker was handing over its partitions. */
    int64_t unreadable; /* It has sent bytes that could not be decoded. */
} kafka_departure;

/** May the cluster have other brokers than this one, which the capture may or may not show? */
bool kafka_may_have_other_brokers(const kafka_broker *broker);

/** May a client of this broker use other brokers without the capture showing it? */
bool kafka_may_miss_brokers(const kafka_client *client, const kafka_broker *broker);

/** Would the capture show a connection to the node with this ID, to which a response on `connection` refers? */
bool kafka_would_show_node(const kafka_connection *connection, int32_t node_id);

/** Applies a response to a write or a read, and returns whether it refers the client to another broker. */
bool kafka_note_referrals(kafka_departure *departure, const kafka_event *event);

/** Applies the end of a connection that had such work. `due` is when the client's next request for it was due. */
void kafka_note_end_of_work(kafka_departure *departure, const kafka_connection *connection, int64_t due);

/**
 * May work that was last seen at the time `last` go on out of view? Any capture may lack the broker that a client is
 * sent to. If another client has taken over, see handovers.h and successors.h.
 */
bool kafka_may_have_left_view(const kafka_departure *departure, int64_t last);

/** Has the work left because its broker was shut down gracefully? */
bool kafka_has_left_for_restart(const kafka_departure *departure, int64_t last);

#endif
