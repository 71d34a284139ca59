/* view.c
 * What the place of the capture can show: silence is evidence only where the traffic would be seen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "view.h"

#define MAX_NOTICE (5 * KAFKA_SECOND) /* A client may still use a broker for this long after it was sent elsewhere. */

bool
kafka_may_have_other_brokers(const kafka_broker *broker)
{
    return !kafka_is_only_known_broker(broker) || (kafka_is_captured_at_broker() && !kafka_is_only_broker(broker));
}

bool
kafka_may_miss_brokers(const kafka_client *client, const kafka_broker *broker)
{
    return !kafka_is_seen_at_several_brokers(client) && kafka_may_have_other_brokers(broker);
}

/* A capture on loopback is at the client too. */
bool
kafka_would_show_node(const kafka_connection *connection, int32_t node_id)
{
    const kafka_node *own = kafka_node_of(connection);

    if (!kafka_is_captured_at_broker() || connection->host == connection->broker->host)
        return true;
    return own ? own->id == node_id : kafka_is_only_broker(kafka_broker_of(connection));
}

/* ------------------------------------------------------------------------------------------------------- departures */

bool
kafka_note_referrals(kafka_departure *departure, const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (row->is_redirected || row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER ||
            row->error == KAFKA_CODE_FENCED_LEADER_EPOCH) {
            departure->referred = event->now.ns;
            return true;
        }
    }
    return false;
}

/* A close does not explain a silence that began long before it. */
void
kafka_note_end_of_work(kafka_departure *departure, const kafka_connection *connection, int64_t due)
{
    bool was_silent = !connection->outstanding && connection->closed.ns - due > KAFKA_HANDOVER;

    if (connection->closed_by != KAFKA_BROKER || was_silent || !kafka_may_have_other_brokers(connection->broker))
        return;
    departure->referred = MAX(departure->referred, connection->closed.ns);
    if (kafka_was_handing_over(kafka_broker_of(connection), connection->closed.ns))
        departure->restarted = MAX(departure->restarted, connection->closed.ns);
}

bool
kafka_may_have_left_view(const kafka_departure *departure, int64_t last)
{
    return MAX(departure->referred, departure->unreadable) > last - MAX_NOTICE;
}

bool
kafka_has_left_for_restart(const kafka_departure *departure, int64_t last)
{
    return departure->restarted > last - MAX_NOTICE;
}
