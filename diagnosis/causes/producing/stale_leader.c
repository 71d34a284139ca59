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
    .on_wire = "A client keeps getting NOT_LEADER_OR_FOLLOWER from the same broker for seconds",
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
    .follows_its_errors = true,
};

static kafka_table rejections = KAFKA_TABLE_OF(kafka_run, "refused partitions"); /* by client, topic and partition */

static void
reject(const kafka_event *event, kafka_run *run, const kafka_topic *topic, int32_t partition)
{
    const kafka_broker *broker = kafka_broker_of(event->connection);

    if (run->count > 0 && (run->last_connection.broker != broker || event->now.ns - run->last.ns > MAX_PAUSE))
        *run = (kafka_run){ 0 };
    kafka_extend_run(run, event->connection, event->now);
    if (run->count < MIN_REJECTIONS || run->last.ns - run->first.ns < MIN_DURATION)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &stale_leader);
    found.subject.broker = broker;
    found.subject.topic = topic;
    kafka_rate(&found, KAFKA_WARNING); /* an error if the client does not recover */
    kafka_add_evidence(
        &found, "At least %" PRIu64 " Produce requests for it are answered with NOT_LEADER_OR_FOLLOWER, over %.1f s.",
        run->count, kafka_seconds_of(&found));
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s keeps sending records for %s-%d to %s, which is not the partition's leader",
                 found.subject.client->label, kafka_mention_topic(topic), partition, broker->label);
}

static void
on_response(const kafka_event *event)
{
    if (!event->message->errors && !kafka_table_first(&rejections))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row->topic);
        kafka_key key = { event->connection->client, topic, row->partition };
        if (topic && row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER)
            reject(event, kafka_table_get(&rejections, key), topic, row->partition);
        else
            kafka_table_remove(kafka_table_find(&rejections, key));
    }
}

const kafka_analyzer kafka_stale_leader_analyzer = {
    .causes = KAFKA_CAUSES(&stale_leader),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_response = on_response,
};
