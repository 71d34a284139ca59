/* failing_leader.c
 * The leader of a group fails on a subscription that lacks fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"
#include "diagnosis/core/rule_causes.h"

/*
 * Such a subscription alone is only a note, because its own library reads it. It has done harm if a leader with a
 * complete subscription joins again or leaves instead of sending SyncGroup, or if its SyncGroup leaves out members.
 */
typedef struct {
    bool can_read;      /* its own subscription is like that, or it has assigned partitions despite one */
    const char *fault;  /* the text of the violation; NULL unless the group waits for its assignments */
    kafka_sighting led; /* the response that has made it the leader */
} member;

static kafka_table members = KAFKA_TABLE_OF(member, "group members"); /* by client and group */

static const char *
fault_of(const kafka_message_summary *message)
{
    for (const kafka_violation *violation = message->violations; violation; violation = violation->next)
        if (violation->rule == KAFKA_RULE_SUBSCRIPTION)
            return violation->text;
    return NULL;
}

static kafka_key
key_of(const kafka_event *event)
{
    return (kafka_key){ event->connection->client, event->group, 0 };
}

static unsigned
count_assignments(const kafka_message_summary *request)
{
    unsigned count = 0;

    for (const kafka_field *field = request->fields; (field = kafka_find_field(field, KAFKA_MEMBER_ASSIGNMENT));
         field = field->next)
        count++;
    return count;
}

static void
report(const kafka_event *event, const member *leader, const char *reaction, const char *consequence)
{
    kafka_occurrence found =
        kafka_occurrence_at(event, kafka_cause_of_rule(KAFKA_RULE_SUBSCRIPTION, KAFKA_IN_RESPONSE));

    found.subject = (kafka_subject){ .group = event->group->name };
    found.since = leader->led;
    kafka_add_evidence(&found,
                       "%s leads the group, and receives this subscription in frame %u. It then sends %s in frame %u, "
                       "%s.",
                       event->connection->client->label, leader->led.when.frame,
                       kafka_api_name(event->message->exchange->api_key), event->now.frame, reaction);
    kafka_report(&found, KAFKA_SAYS_GROUP, "Protocol violation by a member of the group %s: %s, and the leader then %s",
                 event->group->name, leader->fault, consequence);
}

static void
judge_reaction(const kafka_event *event, member *leader)
{
    const kafka_message_summary *request = event->message;

    if (request->exchange->api_key != KAFKA_API_SYNC_GROUP)
        report(event, leader, "instead of SyncGroup with the assignments", "assigns no partitions");
    else if (!request->is_partial && count_assignments(request) < event->group->size)
        report(event, leader, "with fewer assignments than the group has members", "leaves out a member");
    else
        leader->can_read = true;
}

static void
on_request(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;

    if (!event->group)
        return;
    if (fault_of(event->message))
        ((member *)kafka_table_get(&members, key_of(event)))->can_read = true;

    member *leader = kafka_table_find(&members, key_of(event));
    if (!leader || !leader->fault)
        return;
    if (!leader->can_read && leader->led.connection.id == connection->id &&
        connection->last_gap < leader->led.when.frame)
        judge_reaction(event, leader);
    leader->fault = NULL;
}

static void
on_response(const kafka_event *event)
{
    const char *fault = fault_of(event->message);

    /* A static leader that returns is told to assign nothing (KIP-814). */
    if (!fault || !event->group || kafka_number_in(event->message, KAFKA_SKIP_ASSIGNMENT, 0))
        return;

    member *leader = kafka_table_get(&members, key_of(event));
    leader->fault = kafka_keep_text(fault);
    leader->led = kafka_sighting_at(event);
}

const kafka_analyzer kafka_failing_leader_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_LEAVE_GROUP),
    .roles = KAFKA_ROLES(KAFKA_MEMBER_ASSIGNMENT, KAFKA_SKIP_ASSIGNMENT),
    .on_request = on_request,
    .on_response = on_response,
};
