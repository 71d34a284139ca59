/* followers.c
 * The progress of followers, as their leader sees it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "replication.h"

static kafka_table followers = KAFKA_TABLE_OF(kafka_follower, "followers", .has_owners = true);

void
kafka_update_follower(const kafka_connection *connection, const kafka_message_summary *message)
{
    kafka_follower *follower = kafka_table_get(&followers, kafka_key_of_connection(connection));

    if (!message->is_request) { /* after an error, a follower waits on purpose: replica.fetch.backoff.ms */
        follower->served = message->errors ? (kafka_moment){ 0 } : message->first_segment;
        return;
    }

    bool is_known = follower->served.frame != 0 && connection->last_gap < follower->served.frame;
    follower->id = (int32_t)kafka_number_in(message, KAFKA_FETCHING_REPLICA_ID, KAFKA_ABSENT);
    follower->away = is_known ? message->last_segment.ns - follower->served.ns : 0;
    follower->served = (kafka_moment){ 0 };
}

const kafka_follower *
kafka_follower_on(const kafka_connection *connection)
{
    return kafka_table_find(&followers, kafka_key_of_connection(connection));
}
