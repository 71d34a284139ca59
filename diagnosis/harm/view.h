/* view.h
 * What the place of the capture can show: silence is evidence only where the traffic would be seen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_VIEW_H
#define KAFKA_DIAGNOSIS_HARM_VIEW_H

#include "goals.h"

#define KAFKA_NOT_SEEN 0 /* as the time of work that the capture does not show */

/**
 * May this work of the client go on where the capture does not show it? `broker` is one that the client uses, and
 * `last` is when the work was last seen.
 *
 * Work that was seen may have left only if it had a reason to, which no later success has ended. Any capture may lack
 * the broker to which it went. Work that was not seen may be at any broker that the capture lacks.
 */
bool kafka_may_be_out_of_view(const kafka_client *client, const kafka_broker *broker, kafka_activity activity,
                              int64_t last);

/** Has work that was last seen at this time left because its broker was shut down gracefully? */
bool kafka_has_left_for_restart(const kafka_client *client, kafka_activity activity, int64_t last);

/** Would the capture show any client that uses one of its brokers? */
bool kafka_would_show_all_clients(void);

/** Would the capture show a connection to the node with this ID, to which a response on `connection` refers? */
bool kafka_would_show_node(const kafka_connection *connection, int32_t node_id);

/** The reasons for all the work of a connection to leave it. A single partition leaves with a referral. */
typedef enum {
    KAFKA_CLOSED_BY_BROKER,
    KAFKA_GIVEN_UP,  /* The client has closed it at a referral, or because a response was overdue. */
    KAFKA_UNREADABLE /* The client has sent bytes that could not be decoded. */
} kafka_departure;

void kafka_note_departure(const kafka_connection *connection, kafka_activity activity, kafka_departure reason,
                          int64_t when);

#endif
