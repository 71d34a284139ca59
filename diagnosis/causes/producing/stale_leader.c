/* stale_leader.c
 * A producer keeps writing to a broker that is no longer the leader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* After a leader change, the five requests in flight fail, and the client has new metadata within a second or two. */
#define MIN_REJECTIONS 6
#define MIN_DURATION   (3 * KAFKA_SECOND)
#define MAX_PAUSE      (30 * KAFKA_SECOND) /* request.timeout.ms; a later rejection is for another leader change */

static kafka_cause stale_leader = {
    .on_wire = "NOT_LEADER_OR_FOLLOWER from the same broker, for seconds",
    .chart = KAFKA_CHART_ERRORS,
    .name = "stale_leader",
    .title = "Producer keeps writing to a former leader",
    .severity = KAFKA_ERROR,
    .advice = "The client must refresh its metadata after NOT_LEADER_OR_FOLLOWER: upgrade or restart it, and lower "
              "metadata.max.age.ms (librdkafka: topic.metadata.refresh.interval.ms). A restart loses the records that "
              "wait in its buffer, unless the application sends them again. If the client does refresh, check "
              "that advertised.listeners and any proxy lead to the right broker.",
    .filter = "kafka.error == 6",
    .explains = KAFKA_REJECTED,
};

static void
judge(void *entry)
{
    const kafka_run *run = entry;
    const kafka_broker *broker = run->last_connection.broker;
    const kafka_topic *topic = kafka_key_of(entry)->second;

    if (run->count < MIN_REJECTIONS || run->last.ns - run->first.ns < MIN_DURATION)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &stale_leader);
    found.subject.broker = broker;
    found.subject.topic = topic;
    kafka_rate(&found, KAFKA_WARNING); /* an error if the client does not recover */
    kafka_add_evidence(&found,
                       "%" PRIu64 " Produce requests in a row are answered with NOT_LEADER_OR_FOLLOWER, over %.1f s.",
                       run->count, kafka_seconds_of(&found));
    kafka_report(&found, "%s keeps sending records for %s-%d to %s, which is not the partition's leader",
                 found.subject.client->label, topic->name, (int)kafka_key_of(entry)->number, broker->label);
}

/* By client, topic and partition. A write that the same broker accepts shows that it is no former leader. */
static kafka_table rejections = KAFKA_TABLE_OF(kafka_run, "refused partitions", .conclude = judge);

static void
on_response(const kafka_event *event)
{
    if (!event->message->errors && !kafka_table_first(&rejections))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        kafka_key key = kafka_key_of_row(event->connection->client, row);
        kafka_run *run = kafka_table_find(&rejections, key);
        bool is_refused = key.second && row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER;
        bool is_over = run && (run->last_connection.broker != kafka_broker_of(event->connection) ||
                               event->now.ns - run->last.ns > MAX_PAUSE);
        if (is_over)
            judge(run);
        if (is_over || !is_refused)
            kafka_table_remove(run);
        if (is_refused)
            kafka_extend_run(kafka_table_get(&rejections, key), event->connection, event->now, 0);
    }
}

const kafka_analyzer kafka_stale_leader_analyzer = {
    .causes = KAFKA_CAUSES(&stale_leader),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&rejections),
};
