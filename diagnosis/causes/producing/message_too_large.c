/* message_too_large.c
 * A broker rejects a record batch because of its size
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause too_large = {
    .on_wire = "The broker returns MESSAGE_TOO_LARGE",
    .chart = KAFKA_CHART_ERRORS,
    .name = "message_too_large",
    .title = "Record batch exceeds the topic's size limit",
    .severity = KAFKA_ERROR,
    .explains = KAFKA_REJECTED,
    .is_by_outcome = true,
    .advice =
        "Raise max.message.bytes of the topic (its default is the broker's message.max.bytes). Alternatively, send "
        "smaller records, lower batch.size if the batch has several, or set compression.type if it is not compressed.",
    .filter = "kafka.error == 10",
};

#define MAX_SPLITTING KAFKA_SECOND /* Java sends the parts of a batch at once */

/*
 * Java splits a rejected batch of several records, and sends the parts in its place (Sender.completeBatch). Other
 * clients report the records as failed. The first part has the sequence number of the whole, so idempotence shows the
 * split.
 */
typedef struct {
    kafka_occurrence found; /* without its texts */
    int32_t partition;
    int32_t size; /* of the request; 0: it was not captured */
    uint32_t request_frame;
    kafka_producer producer; /* of the rejected batch; its ID is negative if that is unknown */
} rejection;

static void
report(const rejection *known, kafka_occurrence *found)
{
    if (known->size > 0)
        kafka_add_evidence(found, "The request of %d bytes in frame %u is answered with MESSAGE_TOO_LARGE.",
                           known->size, known->request_frame);
    else
        kafka_add_evidence(found, "The response in frame %u has MESSAGE_TOO_LARGE.", found->when.frame);
    kafka_report(found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "The broker rejects a batch from %s for %s-%d as too large", found->subject.client->label,
                 kafka_mention_topic(found->subject.topic), known->partition);
}

/* The batch was not split, so the same occurrence is reported with its final severity. */
static void
judge(void *entry)
{
    const rejection *unsplit = entry;
    kafka_occurrence found = unsplit->found;

    found.total = 1;
    kafka_rate(&found,
               kafka_now.ns - found.when.ns > MAX_SPLITTING || unsplit->producer.id < 0 ? KAFKA_ERROR : KAFKA_WARNING);
    report(unsplit, &found);
}

static kafka_table rejections =
    KAFKA_TABLE_OF(rejection, "refused partitions", .conclude = judge); /* by client, topic and partition */

static void
on_request(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row && kafka_table_first(&rejections);
         row = row->next) {
        rejection *known = kafka_table_find(&rejections, kafka_key_of_row(event->connection->client, row));
        const kafka_producer *producer = row->records ? &row->records->producer : NULL;
        if (known && producer && producer->id >= 0 && producer->id == known->producer.id &&
            producer->epoch == known->producer.epoch && producer->sequence == known->producer.sequence)
            kafka_table_remove(known);
    }
}

static void
on_response(const kafka_event *event)
{
    for (const kafka_error_row *error = event->message->errors; error; error = error->next) {
        const kafka_topic *topic = error->partition ? kafka_topic_of(error->partition->topic) : NULL;
        if (error->code != KAFKA_CODE_MESSAGE_TOO_LARGE || !topic)
            continue;

        const kafka_sent_batch *sent = event->request ? kafka_batch_in(event->request, error->partition) : NULL;
        kafka_occurrence found = kafka_occurrence_at(event, &too_large);
        found.subject.topic = topic;
        found.weight = event->request != NULL;

        rejection *known =
            kafka_table_get(&rejections, (kafka_key){ event->connection->client, topic, error->partition->partition });
        if (known->found.cause)
            judge(known);
        *known = (rejection){ found, error->partition->partition, event->request ? event->request->size : 0,
                              event->message->exchange->request_frame,
                              sent ? sent->producer : (kafka_producer){ .id = KAFKA_ABSENT } };
        report(known, &found);
    }
}

const kafka_analyzer kafka_message_too_large_analyzer = {
    .causes = KAFKA_CAUSES(&too_large),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&rejections),
};
