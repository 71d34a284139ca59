/* streams_status.c
 * The coordinator reports why a Streams application does not run (KIP-1071)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

/* The other status codes are transient. */
#define MISSING_SOURCE_TOPICS          1
#define INCORRECTLY_PARTITIONED_TOPICS 2
#define MISSING_INTERNAL_TOPICS        3
#define SHUTDOWN_APPLICATION           4

#define MAX_CREATION (30 * KAFKA_SECOND) /* the broker creates internal topics within a heartbeat or two, if it can */
#define MAX_DETAIL   200                 /* bytes of the broker's explanation that are quoted */

static kafka_cause not_ready = {
    .on_wire = "In a Kafka Streams group, source topics are missing or wrongly partitioned, internal topics stay "
               "missing, or a member requests a shutdown (KIP-1071)",
    .name = "streams_not_ready",
    .title = "Streams application does not run",
    .severity = KAFKA_WARNING,
    .advice = "Create the missing source topics, or correct their names in the application. Do not create its internal "
              "topics, such as those for repartitioning: the broker does that once all source topics exist.",
    .placement = KAFKA_ON_FIELD,
    .expert_group = PI_RESPONSE_CODE,
};

/* NULL: that of the cause */
static const char *const advice[] = {
    [INCORRECTLY_PARTITIONED_TOPICS] = "Give joined topics the same number of partitions. An internal topic must have "
                                       "the number that follows from the source topics.",
    [MISSING_INTERNAL_TOPICS] = "The broker creates internal topics on behalf of the application, which needs the "
                                "permission to create them, and enough brokers for their replication.factor.",
    [SHUTDOWN_APPLICATION] = "Look for the exception in the log of the member that has requested the shutdown.",
};

static void
report(const kafka_event *event, const kafka_field *status, kafka_moment since)
{
    const char *name = val_to_str_ext_const((uint32_t)status->value.number, &kafka_streams_status_values, "");
    kafka_occurrence found = kafka_occurrence_at(event, &not_ready);

    found.subject = (kafka_subject){ .group = event->group ? event->group->name : NULL, .variant = name };
    /* While the topics are not ready, its client asks for them in vain. A shutdown explains no missing topic. */
    if (status->value.number != SHUTDOWN_APPLICATION)
        found.subject.client = event->connection->client;
    found.at = status->value.offset;
    found.since = kafka_sighting_of(event->connection, since);

    found.advice = advice[status->value.number];
    if (status->value.number == MISSING_INTERNAL_TOPICS)
        kafka_add_evidence(&found, "The heartbeat responses had this status for at least %.0f s.",
                           kafka_seconds_of(&found));
    else
        kafka_add_evidence(&found, "The heartbeat response in frame %u has this status.", since.frame);

    bool has_detail = status->next && status->next->role == KAFKA_STREAMS_STATUS_DETAIL;
    kafka_span detail = kafka_span_of(event->message, has_detail ? status->next : NULL);
    char *quote = kafka_span_label(NULL, detail, MAX_DETAIL);
    /* The verdict says that it affects the client if there is one, so the sentence must then name the application. */
    const char *application = found.subject.client ? found.subject.group : NULL;
    kafka_report(&found, application ? KAFKA_SAYS_GROUP : KAFKA_SAYS_NONE,
                 "The Streams application %s%sdoes not run: %s%s%s%s%s", application ? application : "",
                 application ? " " : "", *quote ? "\"" : "", quote, *quote ? "\" (" : "", name, *quote ? ")" : "");
    wmem_free(NULL, quote);
}

static void
on_response(const kafka_event *event)
{
    kafka_moment *missing_since = event->state;
    kafka_moment since = missing_since->frame != 0 ? *missing_since : event->now;

    missing_since->frame = 0;
    for (const kafka_field *field = kafka_find_field(event->message->fields, KAFKA_STREAMS_STATUS); field;
         field = kafka_find_field(field->next, KAFKA_STREAMS_STATUS)) {
        int64_t status = field->value.number;
        if (status == MISSING_INTERNAL_TOPICS) {
            *missing_since = since;
            if (event->now.ns - since.ns >= MAX_CREATION)
                report(event, field, since);
        } else if (status == MISSING_SOURCE_TOPICS || status == INCORRECTLY_PARTITIONED_TOPICS ||
                   status == SHUTDOWN_APPLICATION) {
            report(event, field, event->now);
        }
    }
}

const kafka_analyzer kafka_streams_status_analyzer = {
    .causes = KAFKA_CAUSES(&not_ready),
    .apis = KAFKA_APIS(KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_STREAMS_STATUS, KAFKA_STREAMS_STATUS_DETAIL),
    .state_size = sizeof(kafka_moment), /* the first of consecutive responses with MISSING_INTERNAL_TOPICS */
    .on_response = on_response,
};
