/* missing_topic.c
 * A client keeps asking for a topic that does not exist
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* On one connection. After creating a topic, a client asks a few times until all brokers know it. */
#define MIN_REQUESTS 5

static kafka_cause missing_topic = {
    .on_wire = "A client repeatedly requests Metadata for a topic that does not exist",
    .chart = KAFKA_CHART_ERRORS,
    .name = "missing_topic",
    .title = "Topic that does not exist, asked for repeatedly",
    .severity = KAFKA_WARNING,
    .advice = "Check the topic's name and bootstrap.servers, or create the topic. Brokers create it on demand only "
              "with auto.create.topics.enable, and for a consumer only with allow.auto.create.topics. If the topic "
              "existed at that time, this broker had not learned of it.",
    .filter = "kafka.api_key == 3",
    .placement = KAFKA_ON_MESSAGE,
    .explains = KAFKA_REJECTED,
    .is_by_outcome = true,
    .follows_its_errors = true,
};

static kafka_table counts =
    KAFKA_TABLE_OF(kafka_run, "missing topics", .has_owners = true); /* by connection and topic */

static void
on_response(const kafka_event *event)
{
    for (const kafka_topic_row *row = event->message->topics; row; row = row->next) {
        const kafka_topic *topic = row->error == KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION ? kafka_topic_of(row) : NULL;
        kafka_run *failed = topic ? kafka_table_get(&counts, (kafka_key){ &event->connection->owner, topic, 0 }) : NULL;
        if (failed)
            kafka_extend_run(failed, event->connection, event->now);
        if (!failed || failed->count != MIN_REQUESTS)
            continue;
        kafka_occurrence found = kafka_occurrence_at(event, &missing_topic);
        found.subject.topic = topic;
        found.at = row->name.at;
        found.since = kafka_sighting_of(event->connection, failed->first);
        kafka_add_evidence(
            &found, "%s answers at least %d Metadata requests with UNKNOWN_TOPIC_OR_PARTITION, from frame %u on.",
            event->connection->broker->label, MIN_REQUESTS, failed->first.frame);
        char *text =
            g_strdup_printf("Topic %s does not exist, but the client keeps asking for it", kafka_mention_topic(topic));
        found.expert_text = text;
        kafka_report(&found, KAFKA_SAYS_TOPIC, "Topic %s did not exist while the client kept asking for it",
                     kafka_mention_topic(topic));
        g_free(text);
    }
}

const kafka_analyzer kafka_missing_topic_analyzer = {
    .causes = KAFKA_CAUSES(&missing_topic),
    .apis = KAFKA_APIS(KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_response = on_response,
};
