/* failing_leader.c
 * The leader of a group assigns nothing after it has received a subscription that lacks fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"
#include "diagnosis/core/rule_causes.h"

/*
 * Such a subscription alone is only a note, because its own library reads it. It has done harm if a leader with a
 * complete subscription joins again or leaves, where its next request must be SyncGroup.
 */
typedef struct {
    bool lacks_fields;  /* its own last subscription, so it probably reads those of others */
    const char *group;  /* that waits for its assignment; NULL: none with such a subscription does */
    const char *fault;  /* the text of the violation */
    kafka_sighting led; /* the response that has made it the leader */
} connection_state;

static const char *
fault_of(const kafka_message_summary *message)
{
    for (const kafka_violation *violation = message->violations; violation; violation = violation->next)
        if (violation->rule == KAFKA_RULE_SUBSCRIPTION)
            return violation->text;
    return NULL;
}

static void
report(const kafka_event *event, const connection_state *state)
{
    kafka_occurrence found =
        kafka_occurrence_at(event, kafka_cause_of_rule(KAFKA_RULE_SUBSCRIPTION, KAFKA_IN_RESPONSE));

    found.subject = (kafka_subject){ .group = state->group };
    found.since = state->led;
    kafka_add_evidence(&found,
                       "%s leads the group, and receives this subscription in frame %u. It then sends %s in frame %u, "
                       "instead of SyncGroup with the assignments.",
                       event->connection->client->label, state->led.when.frame,
                       kafka_api_name(event->message->exchange->api_key), event->now.frame);
    kafka_report(&found, KAFKA_SAYS_GROUP,
                 "Protocol violation by a member of the group %s: %s, and the leader then assigns no partitions",
                 state->group, state->fault);
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_connection *connection = event->connection;
    int16_t api = event->message->exchange->api_key;

    if (state->group && api != KAFKA_API_SYNC_GROUP && event->group && event->group->name == state->group &&
        connection->last_gap < state->led.when.frame)
        report(event, state);
    state->group = NULL;
    if (api == KAFKA_API_JOIN_GROUP)
        state->lacks_fields = fault_of(event->message) != NULL;
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    const char *fault = fault_of(event->message);

    if (!fault || state->lacks_fields || !event->group)
        return;
    state->group = event->group->name;
    state->fault = kafka_keep_text(fault);
    state->led = kafka_sighting_at(event);
}

const kafka_analyzer kafka_failing_leader_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_LEAVE_GROUP),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
};
