/* idle_consumers.c
 * Members of a group have no partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

/*
 * A new member has no partitions until others have given them up. In the classic protocol, the next rebalance begins
 * within a heartbeat interval (3 s). With KIP-848, it takes a heartbeat of each side, at an
 * interval that the broker sets.
 */
#define MIN_IDLE_CLASSIC (5 * KAFKA_SECOND)
#define MIN_IDLE_EPOCHS  (12 * KAFKA_SECOND)
#define REVOCATION_TIME  (2 * KAFKA_SECOND) /* in addition to these two intervals */

#define ADVICE(setting)                                                                                              \
    "Unless they are meant as standbys, run fewer members. With several topics, " setting                            \
    " spreads partitions better than range. More partitions (kafka-topics.sh --bootstrap-server HOST:PORT --alter "  \
    "--topic TOPIC --partitions COUNT) also help, but cannot be removed again. Keys then move to other partitions, " \
    "and consumers with auto.offset.reset=latest can skip the first records of the new ones."

static kafka_cause idle_consumers = {
    .area = KAFKA_AREA_CONSUMING,
    .on_wire = "An empty assignment outlasts the rebalance",
    .chart = KAFKA_CHART_RECORDS,
    .name = "idle_consumers",
    .title = "Consumers without partitions",
    .severity = KAFKA_WARNING,
    .advice = ADVICE("a round-robin or sticky partition.assignment.strategy"),
};

typedef struct {
    kafka_moment emptied; /* when it received an empty assignment; none if it has partitions */
    int32_t generation;
    kafka_connection_ref connection;
    int64_t last_heartbeat;
    int64_t interval; /* the longest between heartbeats since then */
} member;

static kafka_table members = KAFKA_TABLE_OF(member, "group members");     /* by group and member */
static kafka_table idle_counts = KAFKA_TABLE_OF(unsigned, "generations"); /* by group and generation */

/* Connect and other protocols have assignments without partitions. */
static bool
has_assignment(const kafka_message_summary *message)
{
    const kafka_field *bytes = kafka_find_field(message->fields, KAFKA_MEMBER_ASSIGNMENT);

    return kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS) || (bytes && bytes->value.length == 0);
}

static bool
has_partitions(const kafka_message_summary *message)
{
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->topic->origin != KAFKA_IN_SUBSCRIPTION)
            return true;
    return false;
}

static void
report(const kafka_event *event, const member *idle)
{
    const kafka_group_state *group = event->group;
    unsigned *count = kafka_table_get(&idle_counts, (kafka_key){ group, NULL, group->generation });
    char size[40] = "";

    kafka_occurrence found = kafka_occurrence_at(event, &idle_consumers);
    found.subject = (kafka_subject){ .group = group->name, .variant = group };
    found.weight = ++*count;
    if (group->size > *count)
        snprintf(size, sizeof size, " of %u", group->size);
    if (group->protocol == KAFKA_CONSUMER_GROUP)
        found.advice = ADVICE("group.remote.assignor=uniform");
    kafka_add_example(&found, idle->connection, idle->emptied);
    kafka_add_evidence(
        &found,
        "%s received an empty assignment in frame %u, and kept it for at least %.0f s. The group probably has more "
        "members than partitions; a subscription that matches no topic would look the same.",
        event->connection->client->label, idle->emptied.frame, kafka_seconds(event->now.ns - idle->emptied.ns));
    kafka_report(&found, "%u%s member%s of group %s %s no partitions", *count, size, *size ? "s" : KAFKA_PLURAL(*count),
                 group->name, *count == 1 ? "has" : "have");
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    bool is_classic = !kafka_is_epoch_heartbeat(message->exchange->api_key);

    if (!event->group || !event->request || message->errors || message->is_partial)
        return;

    const char *id =
        event->request->member ? event->request->member : kafka_keep_name(kafka_string_in(message, KAFKA_MEMBER_ID));
    member *known = id ? kafka_table_get(&members, (kafka_key){ event->group, id, 0 }) : NULL;
    if (!known)
        return;
    known->interval = MAX(known->interval, event->now.ns - known->last_heartbeat);
    known->last_heartbeat = event->now.ns;

    int64_t min_idle = is_classic ? MIN_IDLE_CLASSIC : MAX(MIN_IDLE_EPOCHS, 2 * known->interval + REVOCATION_TIME);
    if (has_assignment(message)) {
        *known = (member){ has_partitions(message) ? (kafka_moment){ 0 } : event->now, event->request->generation,
                           kafka_ref(event->connection), event->now.ns, 0 };
    } else if (is_classic ? event->request->generation != known->generation
                          : event->connection->last_gap > known->emptied.frame) {
        known->emptied.frame = 0; /* the capture may lack a newer assignment */
    } else if (known->emptied.frame != 0 && event->now.ns - known->emptied.ns >= min_idle) {
        report(event, known);
        known->emptied.frame = 0;
    }
}

const kafka_analyzer kafka_idle_consumers_analyzer = {
    .causes = KAFKA_CAUSES(&idle_consumers),
    .apis = KAFKA_APIS(KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT, KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_ASSIGNED_PARTITIONS, KAFKA_MEMBER_ASSIGNMENT),
    .on_response = on_response,
};
