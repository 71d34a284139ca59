/* rebalance_storm.c
 * A group rebalances again and again: because it does not settle, or during a deploy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/model/turnover.h"

/* A restart of one member takes two rebalances. One that keeps exceeding max.poll.interval.ms causes two in five
 * minutes. */
static const kafka_run_limit storming = { 5, 300 * KAFKA_SECOND };

#define MIN_RETURNS  2  /* one new instance may fail in a deploy */
#define MIN_REJOINS  4  /* subscriptions and topics change now and then */
#define MIN_UNSEEN   10 /* more than a member sees of the deploy of a small group */
#define MIN_REPLACED 2  /* Replacing one member is only a restart. */

#define FIND_MEMBER                                                                                     \
    "Find the member that keeps leaving, rejoining or changing its subscription. If it is slow, raise " \
    "max.poll.interval.ms or take fewer records in one poll (Java: max.poll.records). If it restarts, fix that"

#define RETURNS "Members repeatedly drop out of the group and return, or restart."

#define MEMBERSHIP "kafka.api_key in {11..14, 68, 76, 88}" /* JoinGroup to SyncGroup, and the newer heartbeats */

static kafka_cause storm = {
    .on_wire = "A group rebalances repeatedly, for example because members keep leaving and rejoining. If those "
               "members are not captured, it is reported after ten rebalances",
    .chart = KAFKA_CHART_REBALANCES,
    .name = "rebalance_storm",
    .title = "Group rebalances again and again",
    .severity = KAFKA_WARNING,
    .advice = FIND_MEMBER ". With group.instance.id, a quick restart needs no rebalance.",
    .filter = MEMBERSHIP,
    .explains = KAFKA_REJECTED | KAFKA_IDLE,
    .follows_its_errors = true,
};

static kafka_cause deploy = {
    .on_wire = "Members stop one after another, and their replacements stay",
    .chart = KAFKA_CHART_REBALANCES,
    .name = "rolling_deploy",
    .title = "Members of a group were replaced",
    .severity = KAFKA_NOTE,
    .advice = "Nothing to do if this was a deploy.",
    .filter = MEMBERSHIP,
};

static const char classic_deploy_advice[] =
    "Nothing to do if this was a deploy. With group.instance.id, a restart needs no rebalance; with a cooperative "
    "assignor or group.protocol=consumer, only the partitions that move are paused.";

/* A Connect worker rejoins while its offset in the config topic differs from the leader's (DistributedHerder). */
static const char connect_advice[] =
    "A Connect worker rejoins until it has read as far in the config topic as the leader. Check that all workers with "
    "this group.id have the same config.storage.topic, and that it has one partition. Separate Connect clusters each "
    "need their own group.id. If these settings are right, read in the logs of the workers why they rejoin.";

static const char no_consumers_advice[] =
    "The members of this group are not consumers. Read in their logs why they restart, leave or rejoin; the "
    "coordinator also logs a reason for each rebalance.";

typedef struct {
    kafka_runs rebalances;
    kafka_turnover turnover;      /* as of the last rebalance */
    uint64_t committer, finisher; /* connections on which a member has committed since then, and then left; 0: none */
    bool has_cut_list;            /* a JoinGroup response is not fully captured, so the group's size may be unknown */
} history;

static bool
is_unsettled(const kafka_turnover *turnover)
{
    return turnover->returns >= MIN_RETURNS || turnover->rejoins >= MIN_REJOINS || turnover->unseen >= MIN_UNSEEN;
}

static void
judge_deploy(void *entry)
{
    const kafka_turnover *turnover = &((const history *)entry)->turnover;
    const kafka_group_state *group = kafka_key_of(entry)->first;
    unsigned replaced = MIN(turnover->left, turnover->joined);

    if (replaced < MIN_REPLACED || is_unsettled(turnover))
        return;

    kafka_run run = { .count = turnover->rebalances,
                      .first = turnover->first,
                      .last = turnover->last,
                      .first_connection = turnover->first_connection,
                      .last_connection = turnover->last_connection,
                      .has_several_connections = true }; /* those of the replaced members */
    kafka_occurrence found = kafka_occurrence_of_run(&run, &deploy);
    found.subject = (kafka_subject){ .group = group->name, .variant = group };
    found.advice =
        group->protocol == KAFKA_CLASSIC_GROUP && group->members == KAFKA_CONSUMERS ? classic_deploy_advice : NULL;
    kafka_add_evidence(&found, "The group rebalanced at least %u time%s in %.0f s.", turnover->rebalances,
                       KAFKA_PLURAL(turnover->rebalances), kafka_seconds_of(&found));
    kafka_report(&found, KAFKA_SAYS_GROUP, "Probably a deploy: at least %u members of %s were replaced", replaced,
                 group->name);
}

static kafka_table groups = KAFKA_TABLE_OF(history, "groups", .conclude = judge_deploy);

static void
report_storm(const kafka_group_state *group, const kafka_run *run, const kafka_turnover *turnover)
{
    const kafka_client *leaver = turnover->last_leave.connection.client;
    kafka_occurrence found = kafka_occurrence_of_run(run, &storm);

    found.subject = (kafka_subject){ .group = group->name, .variant = group };
    if (turnover->returns >= MIN_RETURNS && leaver) {
        kafka_add_evidence(&found, RETURNS " One that dropped out is %s.", leaver->label);
        kafka_add_example(&found, turnover->last_leave);
    } else if (turnover->returns >= MIN_RETURNS) {
        kafka_add_evidence(&found, RETURNS);
    } else if (turnover->rejoins >= MIN_REJOINS) {
        kafka_add_evidence(&found, "The same members rejoined at least %u times.", turnover->rejoins);
    } else {
        kafka_add_evidence(&found, "Their cause is not known; a large deploy would look the same.");
    }
    bool may_be_static = group->protocol != KAFKA_SHARE_GROUP && group->protocol != KAFKA_STREAMS_GROUP;
    if (group->members == KAFKA_CONSUMERS)
        found.advice =
            kafka_fit_advice(leaver ? leaver : found.connection.client, may_be_static ? storm.advice : FIND_MEMBER ".");
    else if (group->members == KAFKA_CONNECT_WORKERS)
        found.advice = connect_advice;
    else
        found.advice = no_consumers_advice;
    kafka_report(&found, KAFKA_SAYS_GROUP, "Rebalance storm: group %s rebalanced at least %" PRIu64 " times in %.0f s",
                 group->name, run->count, kafka_seconds_of(&found));
}

static void
on_setback(const kafka_event *event)
{
    if (event->setback->habit != KAFKA_REJOINING)
        return;

    kafka_occurrence found = kafka_occurrence_of_habit(event->setback, &storm);
    const char *client = event->connection->client->label;

    found.subject = (kafka_subject){ .group = event->group->name, .variant = event->group };
    found.advice = event->group->members == KAFKA_CONNECT_WORKERS
                       ? connect_advice
                       : "Read in this member's log why it rejoins; newer clients also give a reason in JoinGroup. Its "
                         "subscription or the topics may keep changing, or it may reject its assignment.";
    kafka_rate(&found, KAFKA_NOTE);
    kafka_add_evidence(&found, "The coordinator accepted at least %" PRIu64 " joins of this member within %.0f s.",
                       found.total, kafka_seconds_of(&found));
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP, "%s joins the group %s again and again", client,
                 event->group->name);
}

/* A periodic job is alone in its group, and commits and leaves before its next run connects. */
static bool
is_next_run(const kafka_event *event, const history *known)
{
    unsigned size = event->group->size, previous = event->group->previous_size;

    return known->finisher != 0 && known->finisher != event->connection->id &&
           (known->has_cut_list ? size <= 1 && previous <= 1 : size == 1 && previous == 1);
}

static void
note_finish(const kafka_event *event, bool is_commit)
{
    history *known = event->group && !event->message->errors
                         ? kafka_table_find(&groups, (kafka_key){ .first = event->group })
                         : NULL;

    if (known && is_commit)
        known->committer = event->connection->id;
    else if (known && known->committer == event->connection->id)
        known->finisher = known->committer;
}

static void
on_message(const kafka_event *event)
{
    int16_t api = event->message->exchange->api_key;

    if (!event->message->is_request && (api == KAFKA_API_OFFSET_COMMIT || api == KAFKA_API_LEAVE_GROUP))
        note_finish(event, api == KAFKA_API_OFFSET_COMMIT);
    if (api == KAFKA_API_OFFSET_COMMIT)
        return;
    if (api == KAFKA_API_JOIN_GROUP && !event->message->is_request && event->message->is_partial && event->group)
        ((history *)kafka_table_get(&groups, (kafka_key){ .first = event->group }))->has_cut_list = true;

    const kafka_turnover *turnover =
        event->group && event->request
            ? kafka_update_turnover(event->connection, event->message, event->request, event->group)
            : NULL;

    if (!turnover)
        return;

    history *known = kafka_table_get(&groups, (kafka_key){ .first = event->group });
    if (turnover->first.frame != known->turnover.first.frame) /* another series has begun */
        judge_deploy(known);
    known->turnover = *turnover;
    if (!is_next_run(event, known))
        kafka_add_to_run(&known->rebalances, &storming, event);
    known->committer = known->finisher = 0;
    if (is_unsettled(turnover) && known->rebalances.longest.last.frame == event->now.frame)
        report_storm(event->group, &known->rebalances.longest, turnover);
}

const kafka_analyzer kafka_rebalance_storm_analyzer = {
    .causes = KAFKA_CAUSES(&storm, &deploy),
    .apis = KAFKA_APIS(KAFKA_API_OFFSET_COMMIT, KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT,
                       KAFKA_API_LEAVE_GROUP, KAFKA_API_CONSUMER_GROUP_HEARTBEAT, KAFKA_API_SHARE_GROUP_HEARTBEAT,
                       KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_ASSIGNED_PARTITIONS),
    .on_request = on_message,
    .on_response = on_message,
    .on_setback = on_setback,
    .concluded = KAFKA_TABLES(&groups),
};
