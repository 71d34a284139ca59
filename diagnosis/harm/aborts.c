/* aborts.c
 * Producers that abort one transaction after another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/model/liveness.h"
#include "goals.h"

#define MIN_ABORTS   3 /* applications abort on purpose now and then */
#define MIN_DURATION (10 * KAFKA_SECOND)

typedef struct {
    unsigned count;
    kafka_sighting first;
} series;

static kafka_table aborts = KAFKA_TABLE_OF(series, "transactional producers"); /* by ID and cluster */

static void
on_request(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    kafka_goal whole = kafka_goal_of(connection, event->message->exchange), goal = whole;

    if (!goal.object)
        return;
    goal.number = KAFKA_API_END_TXN;

    series *known = kafka_table_get(&aborts, (kafka_key){ goal.object, kafka_cluster_at(connection), 0 });
    if (kafka_number_in(event->message, KAFKA_TRANSACTION_RESULT, 1) != 0) {
        known->count = 0;
        kafka_succeed_at(goal, event->now);
        return;
    }
    /* The capture may lack a commit. Aborts that follow a failed request are part of that harm. */
    if (kafka_has_gap_after(known->first.connection, known->first.when.frame) ||
        connection->from_client->faults.missing.last_frame > known->first.when.frame || kafka_open_episode(whole) ||
        kafka_progress_of(connection->client)->open_episodes > 0)
        known->count = 0;
    if (known->count++ == 0)
        known->first = kafka_sighting_of(connection, event->now);
    if (known->count < MIN_ABORTS || event->now.ns - known->first.when.ns < MIN_DURATION)
        return;

    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
    failure.since = known->first.when;
    failure.detail = "aborts yet another transaction, without a commit in between";
    failure.is_by_outcome = true;
    failure.patience = 0;
    kafka_fail_at(goal, &failure);
}

const kafka_analyzer kafka_aborts_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_END_TXN),
    .roles = KAFKA_ROLES(KAFKA_TRANSACTION_RESULT),
    .is_no_explanation = true,
    .on_request = on_request,
};
