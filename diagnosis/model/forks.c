/* forks.c
 * Brokers that may be a fork of Kafka or a newer release, whose messages differ from the known schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "forks.h"

#include "conversation/apis.h"

static kafka_table forks = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);

void
kafka_look_for_fork(const kafka_connection *connection, const kafka_message_summary *response)
{
    const kafka_broker_versions *offered = connection->conversation.broker_versions;

    if ((response->exchange->api_key == KAFKA_API_API_VERSIONS && offered && offered->has_unknown) ||
        response->is_unread || response->exchange->is_response_assumed)
        kafka_table_add(&forks, (kafka_key){ .first = kafka_broker_of(connection) });
}

bool
kafka_may_be_fork(const kafka_broker *broker)
{
    return broker && kafka_table_find(&forks, (kafka_key){ .first = broker });
}
