/* aborts.c
 * Producers that abort one transaction after another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "transactors.h"

#define MIN_ABORTS   3 /* applications abort on purpose now and then */
#define MIN_DURATION (10 * KAFKA_SECOND)

static kafka_goal
goal_of(const kafka_event *event)
{
    kafka_goal goal = kafka_goal_of(event->connection, event->message->exchange);

    goal.number = KAFKA_API_END_TXN;
    return goal;
}

static void
on_request(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    kafka_goal whole = kafka_goal_of(connection, event->message->exchange);
    kafka_transactor *known = kafka_transactor_of(event);

    if (!known)
        return;
    if (known->is_committing) {
        known->aborts = 0;
        return;
    }
    /* The capture may lack a commit. Aborts that follow a failed request are part of that harm. */
    if (kafka_has_gap_after(known->first_abort.connection, known->first_abort.when.frame) ||
        connection->from_client->faults.missing.last_frame > known->first_abort.when.frame ||
        kafka_open_episode(whole) || kafka_progress_of(connection->client)->open_episodes > 0)
        known->aborts = 0;
    if (known->aborts++ == 0)
        known->first_abort = kafka_sighting_of(connection, event->now);
    if (known->aborts < MIN_ABORTS || event->now.ns - known->first_abort.when.ns < MIN_DURATION)
        return;

    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
    failure.since = known->first_abort.when;
    failure.detail = "aborts yet another transaction, without a commit in between";
    failure.is_by_outcome = true;
    failure.patience = 0;
    kafka_fail_at(goal_of(event), &failure);
}

static void
on_response(const kafka_event *event)
{
    kafka_goal goal = goal_of(event);

    if (!kafka_open_episode(goal) || event->message->errors || event->message->is_malformed)
        return;

    const kafka_transactor *known = kafka_transactor_of(event);
    if (known && known->aborts == 0) /* Its last request was a commit. */
        kafka_succeed_at(goal, event->now);
}

const kafka_analyzer kafka_aborts_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_END_TXN),
    .on_request = on_request,
    .on_response = on_response,
};
