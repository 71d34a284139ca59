/* topic_recreated.c
 * A topic is deleted and created again: its name gets another ID (KIP-516)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/skipped_checks.h"
#include "diagnosis/core/analyzer.h"
#include "types/labels.h"

#define ID_LENGTH 16
#define MAX_PAUSE KAFKA_MINUTE /* between the errors of a series */

#define NEW_ID "Metadata in frame %u gives it the ID %s in place of %s."

#define RECORDS_ARE_GONE                                                                                       \
    "The records and committed offsets of the former topic are gone, and offsets start at 0 again. Consumers " \
    "can skip records of the new topic: at their old positions if they keep running, and with "                \
    "auto.offset.reset=latest (the default) if they are only restarted. "
#define WHO_DELETED \
    "If nobody meant this, find out who deleted the topic; auto.create.topics.enable brings it back at once."

static kafka_cause topic_recreated = {
    .on_wire = "A topic's name gets another topic ID. It is only a note unless clients were using the topic",
    .chart = KAFKA_CHART_ERRORS,
    .name = "topic_recreated",
    .title = "Topic was deleted and created again",
    .severity = KAFKA_WARNING,
    .advice =
        RECORDS_ARE_GONE "If a group has read the former topic, check where it stands in the new one. " WHO_DELETED,
    .follows_its_errors = true,
};

static const char rewind_advice[] = RECORDS_ARE_GONE
    "Stop each group that was reading the topic, run kafka-consumer-groups.sh --bootstrap-server "
    "HOST:PORT --group GROUP --reset-offsets --topic TOPIC --to-earliest --execute and start it again. It then "
    "repeats what it has already read of the new topic. " WHO_DELETED;

typedef struct {
    uint8_t id[ID_LENGTH], former_id[ID_LENGTH];
    bool has_id;
    bool has_consumers; /* a Fetch has got one of the errors */
    kafka_sighting recreated;
    kafka_sighting deleted; /* the first of a series of responses that do not find the topic */
    uint64_t errors;
    int64_t last_error;
} topic_state;

/* By cluster and topic. Only for brokers that have shown their cluster: two clusters may have the same name. */
static kafka_table topics = KAFKA_TABLE_OF(topic_state, "topic IDs");

static void
report(const kafka_event *event, const kafka_topic *topic, const topic_state *state)
{
    kafka_sighting first = state->errors > 0 ? state->deleted : state->recreated;
    kafka_occurrence found = kafka_occurrence_between(&topic_recreated, first, kafka_sighting_at(event));
    char former[KAFKA_UUID_TEXT], current[KAFKA_UUID_TEXT];

    kafka_format_uuid(former, state->former_id);
    kafka_format_uuid(current, state->id);
    found.subject.topic = topic;
    found.weight = (int64_t)state->errors;
    found.advice = state->has_consumers ? rewind_advice : nullptr;
    kafka_add_example(&found, state->recreated);
    kafka_rate(&found, state->errors > 0 ? KAFKA_WARNING : KAFKA_NOTE);
    if (state->errors > 0)
        kafka_add_evidence(&found, NEW_ID " The response in frame %u does not find the topic.",
                           state->recreated.when.frame, current, former, first.when.frame);
    else
        kafka_add_evidence(&found, NEW_ID, state->recreated.when.frame, current, former);
    kafka_report(&found, KAFKA_SAYS_TOPIC, "Topic %s was deleted and created again%s", kafka_mention_topic(topic),
                 state->errors > 0 ? ", while clients were using it" : "");
}

static void
on_metadata(const kafka_event *event, const kafka_cluster *cluster)
{
    for (const kafka_topic_row *row = event->message->topics; row; row = row->next) {
        if (!row->id || row->name.length == 0 || row->error != 0)
            continue;

        const kafka_topic *topic = kafka_topic_of(row);
        topic_state *state = kafka_table_get(&topics, (kafka_key){ cluster, topic, 0 });
        if (memcmp(row->id, state->id, ID_LENGTH) == 0 || memcmp(row->id, state->former_id, ID_LENGTH) == 0)
            continue; /* the latter is from a broker that is behind */
        memcpy(state->former_id, state->id, ID_LENGTH);
        memcpy(state->id, row->id, ID_LENGTH);
        if (state->has_id) {
            state->recreated = kafka_sighting_at(event);
            report(event, topic, state);
        }
        state->has_id = true;
    }
}

static void
on_error(const kafka_event *event, const kafka_topic_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row);
    topic_state *state = kafka_table_find(&topics, (kafka_key){ kafka_cluster_at(event->connection), topic, 0 });

    if (!state && topic && row->partitions && !kafka_partition_of(event->connection, row->partitions))
        kafka_skip_check(topic_recreated.name, (kafka_subject){ .client = event->connection->client },
                         topic->has_name ? KAFKA_LACKS_METADATA : KAFKA_LACKS_TOPIC_NAMES);
    if (!state)
        return;

    bool is_former = state->recreated.when.frame != 0 && row->id && memcmp(row->id, state->former_id, ID_LENGTH) == 0;
    if (state->errors == 0 || (!is_former && event->now.ns - state->last_error > MAX_PAUSE)) {
        state->errors = 0;
        state->has_consumers = false;
        state->deleted = kafka_sighting_at(event);
    }
    if (event->message->api->response->has_records)
        state->has_consumers = true;
    state->errors++;
    state->last_error = event->now.ns;
    if (is_former)
        report(event, topic, state);
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_topic_row *previous = NULL;

    if (message->is_malformed || message->exchange->is_of_follower)
        return;
    if (message->exchange->api_key == KAFKA_API_METADATA) {
        if (kafka_broker_of(event->connection)->cluster)
            on_metadata(event, kafka_broker_of(event->connection)->cluster);
        return;
    }
    for (const kafka_error_row *error = message->errors; error; error = error->next)
        if (error->topic && error->topic != previous &&
            (error->code == KAFKA_CODE_UNKNOWN_TOPIC_ID || error->code == KAFKA_CODE_INCONSISTENT_TOPIC_ID ||
             error->code == KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION))
            on_error(event, previous = error->topic);
}

const kafka_analyzer kafka_topic_recreated_analyzer = {
    .causes = KAFKA_CAUSES(&topic_recreated),
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .on_response = on_response,
};
