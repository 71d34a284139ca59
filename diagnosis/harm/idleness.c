/* idleness.c
 * Fetch requests that succeed, but get nowhere
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/rules/violations.h"
#include "harm.h"

static bool
is_held(const kafka_event *event, const kafka_fetched_partition *fetched, bool has_records)
{
    return event->message->exchange->is_read_committed && !has_records && fetched->last_stable_offset >= 0 &&
           fetched->fetch_offset >= fetched->last_stable_offset &&
           fetched->last_stable_offset < fetched->high_watermark;
}

static void
check_partition(const kafka_event *event, const kafka_partition_row *row, bool may_lack_records)
{
    const kafka_fetched_partition *fetched = kafka_fetched(event->connection, row);

    if (!fetched || row->error != 0 || fetched->fetch_offset < 0)
        return;

    kafka_goal goal = kafka_goal_of_partition(KAFKA_READ, event->connection->client, fetched->topic, row->partition);
    bool has_records = row->records && row->records->next_offset >= 0;
    bool is_unreadable = row->records && row->records->has_no_whole_batch;
    bool is_withheld =
        (is_unreadable || (!has_records && !may_lack_records)) && row->high_watermark > fetched->fetch_offset;
    bool is_in_transaction = is_held(event, fetched, has_records);

    if (is_in_transaction || is_withheld) {
        kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
        failure.subject.topic = fetched->topic;
        failure.detail = is_in_transaction ? "has no records, because a transaction is open"
                         : event->message->exchange->api_version < KAFKA_FIRST_WITH_WHOLE_BATCH
                             ? kafka_records_too_large
                             : kafka_records_withheld;
        if (is_in_transaction) {
            failure.has_ceiling = failure.is_routine = true;
            failure.ceiling = KAFKA_NOTE; /* Flink's stay open from one checkpoint to the next */
        }
        kafka_fail_at(goal, &failure);
        return;
    }

    /* A consumer that is stuck also prefetches later records in between. */
    const kafka_episode *episode =
        has_records && kafka_progress_of(goal.client)->open_episodes > 0 ? kafka_open_episode(goal) : NULL;
    if (episode && episode->last.habit == KAFKA_STEPPING_OVER && episode->last.when.frame == event->now.frame)
        return;
    if (episode &&
        (episode->last.habit != KAFKA_REFETCHING ||
         (row->records->next_offset > episode->last.last_offset + 1 && fetched->fetch_offset > episode->last.offset &&
          event->now.ns - episode->ended.ns > KAFKA_RETRY_PATIENCE)))
        kafka_succeed_at(goal, event->now);
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_connection *connection = event->connection;

    if (message->exchange->is_of_follower)
        return;

    bool may_lack_records = message->is_partial || message->incomplete || message->exchange->is_read_committed ||
                            !event->request || connection->from_client->faults.missing.bytes > 0 ||
                            connection->busy_until > event->now.ns;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) /* the response may be full */
        may_lack_records |= row->is_redirected || (row->records && row->records->next_offset >= 0);
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        check_partition(event, row, may_lack_records);
}

const kafka_analyzer kafka_idleness_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_FETCH),
    .on_response = on_response,
};
