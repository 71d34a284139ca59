/* assignors.c
 * A member cannot join, because it shares no assignor or no protocol type with the group
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

#define MAX_LIST 200 /* bytes of a list of assignors in a sentence */

#define NEW_GROUP                                                                                       \
    "Under a new group.id, a consumer has no committed offsets, and skips all existing records unless " \
    "auto.offset.reset is earliest."

static kafka_cause inconsistent = {
    .on_wire =
        "JoinGroup gets INCONSISTENT_GROUP_PROTOCOL. The finding lists the assignors of the member and of the group",
    .chart = KAFKA_CHART_ERRORS,
    .name = "inconsistent_assignors",
    .title = "Member's assignors or protocol type do not match its group's",
    .severity = KAFKA_ERROR,
    .advice = "All members need one assignor in common (partition.assignment.strategy), and libraries differ in their "
              "defaults. To change it, first deploy all members with both the new and the old assignor, then remove "
              "the old one. librdkafka cannot offer eager and cooperative assignors together: stop all members for "
              "that change. If the group belongs to another kind of application, choose another group.id. " NEW_GROUP,
    .filter = "kafka.api_key == 11",
    .explains = KAFKA_REJECTED,
};

static const char type_advice[] = "Different kinds of application, such as Kafka Connect workers and consumers, use "
                                  "the same group.id. Give one of them a different group.id. " NEW_GROUP;

/* Strings are NULL if they are unknown. */
typedef struct {
    const char *type;
    const char *assignors;
} offer;

typedef struct {
    offer accepted; /* of the last member that joined */
    const char *chosen;
    const kafka_client *client;
    uint32_t frame;
} group_state;

static kafka_table groups = KAFKA_TABLE_OF(group_state, "groups");

static void
on_request(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    GString *names = g_string_new(NULL);

    for (const kafka_field *field = message->fields; (field = kafka_find_field(field, KAFKA_PROTOCOL_NAME));
         field = field->next) {
        kafka_span name = kafka_span_of(message, field);
        g_string_append(names, names->len > 0 ? ", " : "");
        if (names->len + name.length > MAX_LIST) {
            g_string_append(names, "...");
            break;
        }
        g_string_append_len(names, name.bytes, name.length);
    }
    *(offer *)event->state = (offer){
        kafka_keep_name(kafka_string_in(message, KAFKA_PROTOCOL_TYPE)),
        message->is_partial ? NULL : kafka_keep_name((kafka_span){ names->str, (uint32_t)names->len, 0 }),
    };
    g_string_free(names, true);
}

static void
report(const kafka_event *event, const offer *refused, const group_state *group)
{
    const char *name = event->group->name, *assignors = refused->assignors ? refused->assignors : "unknown assignors";
    bool is_other_type = refused->type && group->accepted.type && refused->type != group->accepted.type;
    kafka_occurrence found = kafka_occurrence_at(event, &inconsistent);

    found.subject.group = name;
    found.weight = !!group->client + !!refused->assignors;
    found.advice = is_other_type ? type_advice : NULL;
    found.cited_client = group->client;
    if (group->client)
        kafka_add_evidence(&found,
                           "JoinGroup was refused with INCONSISTENT_GROUP_PROTOCOL in frame %u. The member %s "
                           "offers %s in frame %u, and the group uses %s.",
                           event->now.frame, group->client->label,
                           group->accepted.assignors ? group->accepted.assignors : "unknown assignors", group->frame,
                           group->chosen ? group->chosen : "one of them");
    else
        kafka_add_evidence(&found,
                           "JoinGroup with the protocol type %s was refused with INCONSISTENT_GROUP_PROTOCOL in frame "
                           "%u. kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group GROUP --describe --state "
                           "shows the group's assignor.",
                           refused->type ? refused->type : "(unknown)", event->now.frame);
    if (is_other_type)
        kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP,
                     "%s cannot join group %s: its protocol type is %s, but the group's is %s",
                     found.subject.client->label, name, refused->type, group->accepted.type);
    else
        kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP,
                     "%s cannot join group %s: it offers %s, which does not match the other members",
                     found.subject.client->label, name, assignors);
}

static void
on_response(const kafka_event *event)
{
    const offer *asked = event->state;
    int16_t error = kafka_first_error(event->message);

    if (!event->group || !event->request)
        return;

    group_state *group = kafka_table_get(&groups, (kafka_key){ .first = event->group });
    if (error == 0)
        *group = (group_state){ *asked, kafka_keep_name(kafka_string_in(event->message, KAFKA_PROTOCOL_NAME)),
                                event->connection->client, event->request->sent.frame };
    else if (error == KAFKA_CODE_INCONSISTENT_GROUP_PROTOCOL)
        report(event, asked, group);
}

const kafka_analyzer kafka_assignors_analyzer = {
    .causes = KAFKA_CAUSES(&inconsistent),
    .apis = KAFKA_APIS(KAFKA_API_JOIN_GROUP),
    .roles = KAFKA_ROLES(KAFKA_PROTOCOL_TYPE, KAFKA_PROTOCOL_NAME),
    .state_size = sizeof(offer),
    .on_request = on_request,
    .on_response = on_response,
};
