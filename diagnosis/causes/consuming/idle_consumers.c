/* idle_consumers.c
 * Why members of a group have no partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

#define MORE_PARTITIONS                                                                                             \
    "More partitions (kafka-topics.sh --bootstrap-server HOST:PORT --alter --topic TOPIC --partitions COUNT) give " \
    "spare members work, but cannot be removed again. Keys then move to other partitions, and consumers with "      \
    "auto.offset.reset=latest can skip the first records of the new ones."
#define DESCRIBE "kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group GROUP --describe --members --verbose"
#define OPEN_ADVICE(setting)                                                                                           \
    "Unless they are meant as standbys, see who has the partitions with " DESCRIBE ". If nobody has any, correct the " \
    "subscription. If some members have several, " setting " spreads them better than range. " MORE_PARTITIONS

static const char spare_advice[] = "Unless they are meant as standbys, run fewer members. " MORE_PARTITIONS;
/* librdkafka has no eager sticky assignor, and refuses to start with both cooperative-sticky and range. */
static const char range_advice[] =
    "The range assignor divides each topic by itself, so the same members get the first partitions of every topic. If "
    "all members subscribe to the same topics, give them a round-robin partition.assignment.strategy, and keep range "
    "as the second choice until all have been restarted. Keep range if the application joins topics by partition "
    "number.";
static const char uneven_advice[] =
    "Check that all members subscribe to the same topics, and whether the assignor is meant to leave standbys.";
static const char subscription_advice[] =
    "Compare the subscription with kafka-topics.sh --bootstrap-server HOST:PORT --list. In the Java client, a pattern "
    "must match the whole name of a topic. It also skips topics that the user may not describe.";
static const char pattern_advice[] =
    "Compare the pattern with kafka-topics.sh --bootstrap-server HOST:PORT --list. With group.protocol=consumer, the "
    "broker evaluates it, and it must match the whole name of a topic: to match a prefix, end it with \".*\". The "
    "broker also skips topics that the user may not describe.";

static kafka_cause idle_consumers = {
    .on_wire = "A member still has no partitions after the rebalance",
    .chart = KAFKA_CHART_RECORDS,
    .name = "idle_consumers",
    .title = "Consumers without partitions",
    .severity = KAFKA_WARNING,
    .advice = OPEN_ADVICE("a round-robin partition.assignment.strategy"),
};

/** How the leader of a classic group has divided the partitions. */
typedef struct {
    uint32_t frame;
    int64_t generation;
    unsigned members, owners, partitions;
    unsigned most; /* partitions of one member */
} division;

typedef struct {
    division plan;
    const char *assignor, *pattern; /* the last ones; NULL: unknown */
    bool has_owner;                 /* a member has received partitions */
} history;

static kafka_table groups = KAFKA_TABLE_OF(history, "groups", .lifetime = KAFKA_LASTING);
static kafka_table idle_counts = KAFKA_TABLE_OF(unsigned, "generations"); /* by group and generation */

static history *
history_of(const kafka_event *event)
{
    return kafka_table_get(&groups, (kafka_key){ .first = event->group });
}

static division
division_in(const kafka_event *event)
{
    const kafka_partition_row *row = event->message->partitions;
    division plan = { .frame = event->now.frame, .generation = event->request->generation };

    for (const kafka_field *field = event->message->fields; (field = kafka_find_field(field, KAFKA_MEMBER_ASSIGNMENT));
         field = field->next) {
        unsigned count = 0;
        for (; row && row->at < (int64_t)field->value.offset + field->value.length; row = row->next)
            count += row->topic->origin == KAFKA_IN_ASSIGNMENT;
        plan.members++;
        plan.owners += count > 0;
        plan.partitions += count;
        plan.most = MAX(plan.most, count);
    }
    return plan;
}

static void
on_message(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    int16_t api = message->exchange->api_key;

    if (!event->group || !event->request || message->errors || message->is_partial)
        return;
    if (!message->is_request && api == KAFKA_API_JOIN_GROUP)
        history_of(event)->assignor = kafka_keep_name(kafka_string_in(message, KAFKA_PROTOCOL_NAME));
    else if (!message->is_request && message->partitions)
        history_of(event)->has_owner = true;
    else if (kafka_string_in(message, KAFKA_SUBSCRIBED_PATTERN).length > 0)
        history_of(event)->pattern = kafka_keep_name(kafka_string_in(message, KAFKA_SUBSCRIBED_PATTERN));
    else if (message->is_request && kafka_find_field(message->fields, KAFKA_MEMBER_ASSIGNMENT))
        history_of(event)->plan = division_in(event);
}

/* Sets the advice, and returns a sentence for g_free(). */
static char *
explain(const kafka_event *event, kafka_occurrence *found)
{
    const history *known = history_of(event);
    const division *plan = &known->plan;

    if (event->group->protocol == KAFKA_CONSUMER_GROUP && known->pattern && !known->has_owner) {
        found->advice = pattern_advice;
        return g_strdup_printf("No earlier response in the capture assigns this group a partition, so the pattern "
                               "\"%s\" probably matches no topic.",
                               known->pattern);
    }
    if (event->group->protocol == KAFKA_CONSUMER_GROUP)
        found->advice = OPEN_ADVICE("group.remote.assignor=uniform");
    if (event->group->protocol != KAFKA_CLASSIC_GROUP || plan->frame == 0 ||
        plan->generation != event->request->generation)
        return g_strdup("Other members may have all partitions, or the subscription may match no topic.");
    if (plan->partitions == 0) {
        found->advice = subscription_advice;
        return g_strdup_printf("%s, so the subscription or pattern probably matches no topic.",
                               plan->members == 1 ? "It is the only member" : "No member has a partition");
    }
    if (plan->most == 1) {
        found->advice = spare_advice;
        return g_strdup_printf("The group has more members than partitions: %u and %u, according to frame %u.",
                               plan->members, plan->partitions, plan->frame);
    }
    found->advice = g_strcmp0(known->assignor, "range") == 0 ? range_advice : uneven_advice;
    return g_strdup_printf("In frame %u, the %s assignor gives all %u partitions to %u of the %u members.", plan->frame,
                           known->assignor ? known->assignor : "group's", plan->partitions, plan->owners,
                           plan->members);
}

static void
on_setback(const kafka_event *event)
{
    const kafka_failure *idle = event->setback;
    const kafka_group_state *group = event->group;

    if (idle->habit != KAFKA_NO_PARTITIONS || idle->series.count > 1)
        return;

    unsigned *count = kafka_table_get(&idle_counts, (kafka_key){ group, NULL, group->generation });
    kafka_occurrence found = kafka_occurrence_at(event, &idle_consumers);
    char size[40] = "", *reason = explain(event, &found);

    found.subject = (kafka_subject){ .group = group->name, .variant = group };
    found.total = ++*count;
    found.weight = *count;
    if (group->size > *count)
        snprintf(size, sizeof size, " of %u%s", group->size, group->protocol == KAFKA_CLASSIC_GROUP ? "" : " captured");
    kafka_sighting assigned = { idle->since, idle->series.first_connection };
    kafka_add_evidence(&found, "%s received an empty assignment in frame %u, and kept it for at least %.0f s. %s",
                       event->connection->client->label, idle->since.frame,
                       kafka_cite_duration(&found, assigned, kafka_sighting_at(event)), reason);
    kafka_report(&found, KAFKA_SAYS_GROUP, "At least %u%s member%s of group %s had no partitions", *count, size,
                 *size ? "s" : KAFKA_PLURAL(*count), group->name);
    g_free(reason);
}

const kafka_analyzer kafka_idle_consumers_analyzer = {
    .causes = KAFKA_CAUSES(&idle_consumers),
    .apis = KAFKA_APIS(KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_MEMBER_ASSIGNMENT, KAFKA_PROTOCOL_NAME, KAFKA_SUBSCRIBED_PATTERN),
    .on_request = on_message,
    .on_response = on_message,
    .on_setback = on_setback,
};
