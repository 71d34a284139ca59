/* rebalance_storm.c
 * A group rebalances again and again
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/runs.h"

/* A restart of one member takes two rebalances. One that keeps exceeding max.poll.interval.ms causes two in five
 * minutes. */
static const kafka_run_limit storming = { 5, 300 * KAFKA_SECOND };

static kafka_cause storm = {
    .name = "rebalance_storm",
    .title = "Group rebalances again and again",
    .severity = KAFKA_WARNING,
    .advice =
        "Find the member that keeps leaving or rejoining. If it is slow, raise max.poll.interval.ms or lower "
        "max.poll.records. If it restarts, fix that, and set group.instance.id so that a restart needs no rebalance.",
    .symptoms = "rebalance UNKNOWN_MEMBER_ID ILLEGAL_GENERATION growing_lag",
};

typedef struct {
    kafka_runs unsettled;
    uint64_t rebalances;
    unsigned size;
    int trend;        /* the sign of the last change in size */
    bool was_resized; /* by the last rebalance */
    kafka_run leaves;
} history;

static kafka_table groups = KAFKA_TABLE_OF(history, "groups");

/* Scaling up or down goes in one direction, and a cooperative assignor follows each step with a second rebalance. */
static bool
is_scaling(history *known, unsigned size)
{
    int change = (size > known->size) - (size < known->size);
    bool is_expected = change != 0 ? change == known->trend : known->was_resized;

    known->size = size;
    known->was_resized = change != 0;
    if (change != 0)
        known->trend = change;
    return is_expected;
}

static void
on_response(const kafka_event *event)
{
    const kafka_group_state *group = event->group;
    bool is_leaving = event->message->exchange->api_key == KAFKA_API_LEAVE_GROUP ||
                      (event->request && event->request->generation < 0);

    if (!group || (!is_leaving && kafka_group_change_of(event->message->exchange).generation == 0))
        return;

    history *known = kafka_table_get(&groups, (kafka_key){ .first = group });
    if (is_leaving) {
        kafka_extend_run(&known->leaves, event->connection, event->now);
        return;
    }
    known->rebalances++;
    if (is_scaling(known, group->list ? group->size : group->joined))
        return;
    kafka_add_to_run(&known->unsettled, &storming, event, 0);

    const kafka_run *run = &known->unsettled.longest;
    if (run->last.frame != event->now.frame)
        return;
    kafka_occurrence found = kafka_occurrence_of_run(run, &storm);
    found.subject = (kafka_subject){ .group = group->name, .variant = group };
    kafka_finding *finding = kafka_report(&found, "Rebalance storm: the group %s rebalances at least %" PRIu64 " times",
                                          group->name, known->rebalances);
    kafka_set_evidence(finding,
                       "Members leave and return, or rejoin, %" PRIu64 " times in %.0f s. The last member to "
                       "leave: %s. A rolling restart, or scaling outside the capture, would look the same.",
                       run->count, kafka_run_seconds(run),
                       known->leaves.count > 0 ? known->leaves.last_connection.client->label : "none in the capture");
    kafka_add_frame(finding, known->leaves.last_connection, known->leaves.last);
}

const kafka_analyzer kafka_rebalance_storm_analyzer = {
    .causes = KAFKA_CAUSES(&storm),
    .apis = KAFKA_APIS(KAFKA_API_SYNC_GROUP, KAFKA_API_LEAVE_GROUP, KAFKA_API_CONSUMER_GROUP_HEARTBEAT,
                       KAFKA_API_SHARE_GROUP_HEARTBEAT, KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .on_response = on_response,
};
