/* goals.c
 * What a request is an attempt at
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "goals.h"

#define FIRST_BROKER_VERSION 4 /* of AddPartitionsToTxn: from here on, only brokers send it (KIP-890) */

static kafka_activity
activity_of(const kafka_exchange *exchange)
{
    const kafka_parties *parties = kafka_parties_of(exchange);

    switch (exchange->api_key) {
    case KAFKA_API_PRODUCE:
        return KAFKA_WRITE;
    case KAFKA_API_FETCH:
        return exchange->is_of_follower ? KAFKA_REPLICATE : KAFKA_READ;
    case KAFKA_API_SHARE_FETCH:
        return KAFKA_READ;
    case KAFKA_API_API_VERSIONS:
    case KAFKA_API_METADATA:
    case KAFKA_API_SASL_HANDSHAKE:
    case KAFKA_API_SASL_AUTHENTICATE:
        return KAFKA_CONNECT;
    case KAFKA_API_FIND_COORDINATOR:
        if (exchange->decided_role == KAFKA_SHARE_PARTITION_KEY) /* only brokers look for a share coordinator */
            return KAFKA_ADMINISTER;
        if (parties->transactional_id)
            return KAFKA_TRANSACT;
        return parties->group_id ? KAFKA_JOIN : KAFKA_ADMINISTER;
    case KAFKA_API_JOIN_GROUP:
    case KAFKA_API_SYNC_GROUP:
    case KAFKA_API_HEARTBEAT:
        return KAFKA_JOIN;
    case KAFKA_API_OFFSET_COMMIT:
    case KAFKA_API_SHARE_ACKNOWLEDGE:
        return KAFKA_COMMIT;
    case KAFKA_API_INIT_PRODUCER_ID:
        return parties->transactional_id ? KAFKA_TRANSACT : KAFKA_WRITE;
    case KAFKA_API_ADD_PARTITIONS_TO_TXN:
        return exchange->api_version < FIRST_BROKER_VERSION ? KAFKA_TRANSACT : KAFKA_ADMINISTER;
    case KAFKA_API_ADD_OFFSETS_TO_TXN:
    case KAFKA_API_TXN_OFFSET_COMMIT:
    case KAFKA_API_END_TXN:
        return KAFKA_TRANSACT;
    default:
        return kafka_is_epoch_heartbeat(exchange->api_key) ? KAFKA_JOIN : KAFKA_ADMINISTER;
    }
}

kafka_goal
kafka_goal_of(const kafka_connection *connection, const kafka_exchange *exchange)
{
    const kafka_parties *parties = kafka_parties_of(exchange);
    kafka_activity activity = activity_of(exchange);

    switch (activity) {
    case KAFKA_CONNECT:
        return (kafka_goal){ activity, connection->client, kafka_broker_of(connection), 0, KAFKA_GOAL_REQUEST };
    case KAFKA_JOIN:
    case KAFKA_COMMIT:
        return (kafka_goal){ activity, connection->client, parties->group_id, 0, KAFKA_GOAL_REQUEST };
    case KAFKA_TRANSACT:
        return (kafka_goal){ activity, parties->transactional_id ? NULL : connection->client, parties->transactional_id,
                             0, KAFKA_GOAL_REQUEST };
    case KAFKA_ADMINISTER:
        return (kafka_goal){ activity, connection->client, NULL, exchange->api_key, KAFKA_GOAL_REQUEST };
    default:
        return (kafka_goal){ activity, connection->client, NULL, 0, KAFKA_GOAL_REQUEST };
    }
}

kafka_goal
kafka_goal_of_acknowledging(const kafka_connection *connection, const kafka_exchange *exchange)
{
    return (kafka_goal){ KAFKA_COMMIT, connection->client, kafka_parties_of(exchange)->group_id, 0,
                         KAFKA_GOAL_REQUEST };
}

bool
kafka_achieves_goal(const kafka_exchange *exchange)
{
    switch (exchange->api_key) {
    case KAFKA_API_ADD_PARTITIONS_TO_TXN: /* For a producer it is only a step, but a broker wants no more. */
        return exchange->api_version >= FIRST_BROKER_VERSION;
    case KAFKA_API_API_VERSIONS:
    case KAFKA_API_SASL_HANDSHAKE:
    case KAFKA_API_SASL_AUTHENTICATE:
    case KAFKA_API_FIND_COORDINATOR:
    case KAFKA_API_JOIN_GROUP:
    case KAFKA_API_INIT_PRODUCER_ID:
    case KAFKA_API_ADD_OFFSETS_TO_TXN:
    case KAFKA_API_TXN_OFFSET_COMMIT:
    case KAFKA_API_GET_TELEMETRY_SUBSCRIPTIONS:
    case KAFKA_API_PUSH_TELEMETRY:
        return false;
    default:
        return true;
    }
}

bool
kafka_is_expected_error(const kafka_exchange *exchange, int16_t code)
{
    if (code == 0)
        return true;
    if (exchange->is_of_follower)
        return code == KAFKA_CODE_OFFSET_OUT_OF_RANGE || code == KAFKA_CODE_OFFSET_MOVED_TO_TIERED_STORAGE;
    return code == KAFKA_CODE_DUPLICATE_SEQUENCE_NUMBER || code == KAFKA_CODE_NEW_LEADER_ELECTED ||
           (code == KAFKA_CODE_UNSUPPORTED_VERSION && exchange->api_key == KAFKA_API_API_VERSIONS);
}

bool
kafka_has_served_some(const kafka_message_summary *response)
{
    if (response->errors && !response->errors->topic)
        return false;
    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        if (row->error == 0 && row->topic->error == 0)
            return true;
    for (const kafka_topic_row *topic = response->topics; topic && !response->partitions; topic = topic->next)
        if (topic->error == 0)
            return true;
    return false;
}

kafka_failure
kafka_failure_of(const kafka_event *event, const kafka_exchange *exchange, kafka_setback kind)
{
    const kafka_connection *connection = event->connection;
    kafka_failure failure = {
        .kind = kind,
        .subject = { .client = connection->client, .broker = kafka_broker_of(connection) },
        .connection = kafka_ref(connection),
        .when = event->now,
        .api_key = (int16_t)(exchange ? exchange->api_key : KAFKA_ABSENT),
        .patience = kind & KAFKA_NO_RESPONSE ? KAFKA_WAIT_PATIENCE : KAFKA_RETRY_PATIENCE,
    };

    if (!exchange)
        return failure;

    kafka_activity activity = activity_of(exchange);
    failure.subject.group = kafka_keep_string(kafka_parties_of(exchange)->group_id);
    if (activity == KAFKA_TRANSACT)
        failure.name = kafka_keep_string(kafka_parties_of(exchange)->transactional_id);
    else if (exchange->sasl)
        failure.name = kafka_keep_string(exchange->sasl->user);
    failure.has_ceiling = activity == KAFKA_ADMINISTER; /* what the application needs it for is unknown */
    failure.ceiling = KAFKA_WARNING;
    return failure;
}
