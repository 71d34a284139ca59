/* record_age.c
 * Producers whose records are older and older when they are sent
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

/*
 * Timestamps are set by the application. Those of a backfill or a wrong clock are never fresh, or age faster than the
 * clock. Those that are inherited from input may be old in a burst, whereas a queue stays old.
 */
#define MAX_FRESH_AGE (2 * KAFKA_SECOND)
#define MIN_OLD       (3 * KAFKA_SECOND) /* beyond the least age, as is the next one */
#define MIN_HARMFUL   (10 * KAFKA_SECOND)
#define MIN_SECONDS   5
#define MAX_TIMESTAMP (INT64_MAX / 2 / KAFKA_MILLISECOND)

static kafka_table queues = KAFKA_TABLE_OF(kafka_send_queue, "topics of producers"); /* by client and topic */

const kafka_send_queue *
kafka_send_queue_of(const kafka_episode *episode)
{
    return kafka_table_get(&queues, (kafka_key){ episode->goal.client, episode->goal.object, 0 });
}

/* Retries are old for a reason that is known. */
static void
check_old_batch(const kafka_event *event, kafka_send_queue *queue, kafka_goal goal, const kafka_partition_row *row,
                int64_t age)
{
    queue->bytes += row->records->bytes;
    if (row->records->max_timestamp <= queue->newest || event->now.ns / KAFKA_SECOND == queue->counted / KAFKA_SECOND ||
        age - queue->least_age > event->now.ns - queue->fresh.when.ns + MIN_HARMFUL ||
        kafka_open_episode(kafka_goal_of_partition(KAFKA_WRITE, goal.client, goal.object, row->partition)))
        return;
    queue->newest = row->records->max_timestamp;
    queue->counted = event->now.ns;
    queue->age = age;
    if (++queue->seconds < MIN_SECONDS || age - queue->least_age < MIN_HARMFUL)
        return;

    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_QUEUED);
    failure.subject = (kafka_subject){ .client = goal.client, .topic = goal.object };
    failure.since = queue->fresh.when;
    failure.detail = "has records that are much older than some that the producer sent before";
    failure.is_by_outcome = true;
    failure.patience = 0;
    kafka_fail_at(goal, &failure);
}

static void
on_request(const kafka_event *event)
{
    const kafka_request *request = event->request;
    const kafka_topic_row *topic = NULL;
    kafka_send_queue *queue = NULL;
    int64_t now = kafka_timestamp_of(event->now);
    kafka_goal goal = { KAFKA_WRITE, event->connection->client, NULL, 0, KAFKA_GOAL_SEND_PACE };

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (!row->records || row->records->max_timestamp <= 0 || row->records->max_timestamp > MAX_TIMESTAMP ||
            !kafka_topic_of(row->topic))
            continue;
        if (!queue || row->topic != topic) {
            topic = row->topic;
            goal.object = kafka_topic_of(topic);
            queue = kafka_table_get(&queues, (kafka_key){ goal.client, goal.object, 0 });
            queue->sending += request->sent.ns - request->began.ns;
            queue->at_broker += *(const int64_t *)event->state;
        }

        int64_t age = now - row->records->max_timestamp * KAFKA_MILLISECOND;
        bool was_fresh = queue->fresh.when.frame != 0;
        if (was_fresh ? age - queue->least_age < MIN_OLD : ABS(age) < MAX_FRESH_AGE) {
            if (queue->seconds >= MIN_SECONDS)
                kafka_succeed_at(goal, event->now);
            *queue = (kafka_send_queue){ .least_age = was_fresh ? CLAMP(age, -MAX_FRESH_AGE, queue->least_age) : age,
                                         .fresh = kafka_sighting_at(event),
                                         .fresh_age = age };
        } else if (was_fresh && !kafka_clock_steps_between(queue->fresh.when.frame, event->now.frame)) {
            check_old_batch(event, queue, goal, row, age);
        }
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->has_times)
        *(int64_t *)event->state = MAX(event->message->times[KAFKA_BROKER_TIME] - event->message->retransmit_wait, 0) +
                                   (event->connection->busy_until - event->connection->last_response.ns);
}

const kafka_analyzer kafka_record_age_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS),
    .state_size = sizeof(int64_t), /* how long the last request was held or throttled */
    .on_request = on_request,
    .on_response = on_response,
};
