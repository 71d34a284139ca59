/* message_too_large.c
 * A broker rejects a record batch because of its size
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

static kafka_cause too_large = {
    .name = "message_too_large",
    .title = "Record batch exceeds the topic's size limit",
    .severity = KAFKA_ERROR,
    .advice = "Raise max.message.bytes of the topic (message.max.bytes of the broker is its default), or send less: "
              "smaller records, a lower batch.size, or compression.type.",
    .filter = "kafka.error == 10",
    .symptoms = "MESSAGE_TOO_LARGE OUT_OF_ORDER_SEQUENCE_NUMBER producer_retry",
};

static void
on_response(const kafka_event *event)
{
    for (const kafka_error_row *error = event->message->errors; error; error = error->next) {
        const kafka_topic *topic = error->partition ? kafka_topic_of(error->partition->topic) : NULL;
        if (error->code != KAFKA_CODE_MESSAGE_TOO_LARGE || !topic)
            continue;
        kafka_occurrence found = kafka_occurrence_at(event, &too_large);
        found.subject.topic = topic;
        found.weight = event->request != NULL;
        kafka_finding *finding = kafka_report(&found, "Batch too large for %s-%d: the broker does not write it",
                                              topic->name, error->partition->partition);
        if (event->request)
            kafka_set_evidence(finding, "The request of %d bytes in frame %u is answered with MESSAGE_TOO_LARGE.",
                               event->request->size, event->message->exchange->request_frame);
        else
            kafka_set_evidence(finding, "The response in frame %u has MESSAGE_TOO_LARGE.", event->now.frame);
    }
}

const kafka_analyzer kafka_message_too_large_analyzer = {
    .causes = KAFKA_CAUSES(&too_large),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_response = on_response,
};
