/* same_address.c
 * Two brokers advertise the same host and port
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause same_address = {
    .on_wire = "Two brokers advertise the same host and port, so requests reach the wrong one",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "same_advertised_address",
    .title = "Brokers advertise the same address",
    .severity = KAFKA_ERROR,
    .advice = "Give each broker its own host or port in advertised.listeners. A shared load balancer works only for "
              "bootstrap.servers.",
    .follows_its_errors = true,
};

typedef struct {
    uint64_t connection; /* and the number of the request: the response that has listed it last */
    unsigned number;
    int32_t node_id;
} endpoint_state;

/* What a client has received. A proxy that routes by request may share an address, so it takes an error, too. */
typedef struct {
    const kafka_broker *endpoint;
    kafka_sighting response;
    int32_t node_ids[2];
} collision;

static kafka_table endpoints = KAFKA_TABLE_OF(endpoint_state, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table collisions = KAFKA_TABLE_OF(collision, "clients"); /* by client */

static void
find_collision(const kafka_event *event)
{
    for (const kafka_broker_row *row = event->message->brokers; row; row = row->next) {
        const kafka_broker *endpoint = kafka_advertised_broker(row);
        endpoint_state *known = endpoint ? kafka_table_get(&endpoints, (kafka_key){ .first = endpoint }) : NULL;
        if (!known)
            continue;
        if (known->connection == event->connection->id && known->number == event->message->exchange->number &&
            known->node_id != row->node_id) {
            collision *found = kafka_table_get(&collisions, (kafka_key){ .first = event->connection->client });
            *found = (collision){ endpoint,
                                  kafka_sighting_at(event),
                                  { MIN(known->node_id, row->node_id), MAX(known->node_id, row->node_id) } };
        }
        *known = (endpoint_state){ event->connection->id, event->message->exchange->number, row->node_id };
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_METADATA) {
        if (event->message->brokers && event->message->brokers->next)
            find_collision(event);
        return;
    }

    int16_t code = event->message->errors ? event->message->errors->code : 0;
    if (code != KAFKA_CODE_NOT_LEADER_OR_FOLLOWER && code != KAFKA_CODE_NOT_COORDINATOR &&
        code != KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION && code != KAFKA_CODE_REBOOTSTRAP_REQUIRED)
        return;
    const collision *shared = kafka_table_find(&collisions, (kafka_key){ .first = event->connection->client });
    if (!shared)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &same_address);
    found.subject.broker = kafka_broker_of(event->connection);
    kafka_add_example(&found, shared->response);
    kafka_add_evidence(&found, "The Metadata response in frame %u lists both. The %s response in frame %u has %s.",
                       shared->response.when.frame, kafka_api_name(event->message->exchange->api_key), event->now.frame,
                       kafka_error_name(event->message, code));
    kafka_report(&found, KAFKA_SAYS_NONE, "Brokers %d and %d both advertise %s, so requests reach the wrong one",
                 shared->node_ids[0], shared->node_ids[1], shared->endpoint->label);
}

const kafka_analyzer kafka_same_address_analyzer = {
    .causes = KAFKA_CAUSES(&same_address),
    .on_response = on_response,
};
