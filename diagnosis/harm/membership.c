/* membership.c
 * Members of a group that join again and again, or get no partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ledger_rules.h"

#define MIN_JOINS   10 /* a healthy MirrorMaker joins five times while it starts */
#define JOIN_WINDOW KAFKA_MINUTE

/*
 * A new member has no partitions until others have given them up. In the classic protocol, the next rebalance begins
 * within a heartbeat interval (3 s). With KIP-848, it takes a heartbeat of each side, at an interval that the broker
 * sets.
 */
#define MIN_IDLE_CLASSIC (5 * KAFKA_SECOND)
#define MIN_IDLE_EPOCHS  (12 * KAFKA_SECOND)
#define REVOCATION_TIME  (2 * KAFKA_SECOND) /* in addition to these two intervals */

static kafka_goal
goal_of(const kafka_event *event, const kafka_member *member, kafka_goal_kind kind)
{
    return (kafka_goal){ KAFKA_JOIN, event->connection->client, kafka_key_of(member)->second, 0, kind };
}

static kafka_failure
failure_of(const kafka_event *event, kafka_habit habit, kafka_moment since, kafka_connection_ref connection)
{
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);

    failure.habit = habit;
    failure.subject.group = event->group->name;
    failure.since = failure.series.first = since;
    failure.series.first_connection = connection;
    return failure;
}

/* ------------------------------------------------------------------------------------------------------------ joins */

void
kafka_settle(const kafka_event *event, kafka_member *member)
{
    if (!event->message->errors)
        kafka_succeed_at(goal_of(event, member, KAFKA_GOAL_SETTLING), event->now);
    member->joins = (kafka_run){ 0 };
}

static void
count_join(const kafka_event *event, kafka_member *member)
{
    kafka_run *joins = &member->joins;

    if (joins->count < MIN_JOINS && event->now.ns - joins->first.ns > JOIN_WINDOW)
        *joins = (kafka_run){ 0 };
    kafka_extend_run(joins, event->connection, event->now);
    if (joins->count < MIN_JOINS)
        return;

    kafka_failure failure = failure_of(event, KAFKA_REJOINING, joins->first, joins->first_connection);
    failure.detail = "accepts yet another join of the member, which has not committed in between";
    failure.patience = KAFKA_RETRY_PATIENCE;
    failure.is_by_outcome = true;
    failure.series.count = joins->count;
    kafka_fail_at(goal_of(event, member, KAFKA_GOAL_SETTLING), &failure);
}

/* ------------------------------------------------------------------------------------------------------ assignments */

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

/* With KIP-848, the coordinator may repeat an empty assignment in each response. */
static void
check_assignment(const kafka_event *event, kafka_member *member)
{
    const kafka_message_summary *message = event->message;
    kafka_idleness *idle = &member->idle;
    bool is_classic = !kafka_is_epoch_heartbeat(message->exchange->api_key);
    bool is_assigned = has_partitions(message);

    if (is_assigned)
        kafka_succeed_at(goal_of(event, member, KAFKA_GOAL_ASSIGNMENT), event->now);
    if (message->is_partial || is_assigned || event->request->generation < 0 ||
        (is_classic ? event->request->generation != idle->generation
                    : event->connection->last_gap > idle->since.when.frame))
        *idle = (kafka_idleness){ 0 }; /* or the capture may lack a newer assignment */
    if (idle->since.when.frame == 0) {
        if (!message->is_partial && has_assignment(message) && !is_assigned)
            *idle = (kafka_idleness){ .since = kafka_sighting_at(event),
                                      .generation = event->request->generation,
                                      .last_heartbeat = event->now.ns };
        return;
    }
    idle->interval = MAX(idle->interval, event->now.ns - idle->last_heartbeat);
    idle->last_heartbeat = event->now.ns;
    if (event->now.ns - idle->since.when.ns <
        (is_classic ? MIN_IDLE_CLASSIC : MAX(MIN_IDLE_EPOCHS, 2 * idle->interval + REVOCATION_TIME)))
        return;

    kafka_failure failure = failure_of(event, KAFKA_NO_PARTITIONS, idle->since.when, idle->since.connection);
    failure.detail = "shows that the member still has no partitions";
    failure.has_ceiling = true;
    failure.ceiling = KAFKA_NOTE; /* it may be a standby */
    failure.series.count = ++idle->heartbeats;
    kafka_fail_at(goal_of(event, member, KAFKA_GOAL_ASSIGNMENT), &failure);
}

/* The joins that an error forces on a member are not its fault: the deploy of a large group has many. */
void
kafka_check_membership(const kafka_event *event, kafka_member *member)
{
    int16_t api = event->message->exchange->api_key;

    if (event->message->errors) {
        kafka_settle(event, member);
    } else if (api == KAFKA_API_JOIN_GROUP) {
        count_join(event, member);
    } else if (api == KAFKA_API_LEAVE_GROUP) {
        member->idle = (kafka_idleness){ 0 };
    } else if (api != KAFKA_API_STREAMS_GROUP_HEARTBEAT) {
        if (api == KAFKA_API_HEARTBEAT && event->now.ns - member->joins.last.ns > KAFKA_RETRY_PATIENCE)
            kafka_settle(event, member);
        check_assignment(event, member);
    }
}
