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

static kafka_cause not_ready = {
    .on_wire = "In a Kafka Streams group, source topics are missing or wrongly partitioned, internal topics stay "
               "missing, or a member requests a shutdown (KIP-1071)",
    .name = "streams_not_ready",
    .title = "Streams application does not run",
    .severity = KAFKA_WARNING,
    .advice = "Read StatusDetail in the response. Create missing source topics, and give joined topics the same "
              "number of partitions. After a shutdown request, look for the exception in the members' logs.",
    .placement = KAFKA_ON_FIELD,
    .expert_group = PI_RESPONSE_CODE,
};

static const char internal_advice[] =
    "Read StatusDetail in the response. The broker creates internal topics on behalf of the application, which needs "
    "the permission to create them, and enough brokers for their replication.factor.";

static void
report(const kafka_event *event, const kafka_field *status, kafka_moment since)
{
    const char *name = val_to_str_ext_const((uint32_t)status->value.number, &kafka_streams_status_values, "");
    kafka_occurrence found = kafka_occurrence_at(event, &not_ready);

    found.subject = (kafka_subject){ .group = event->group ? event->group->name : NULL, .variant = name };
    found.at = status->value.offset;
    found.since = kafka_sighting_of(event->connection, since);

    found.advice = status->value.number == MISSING_INTERNAL_TOPICS ? internal_advice : NULL;
    if (found.advice)
        kafka_add_evidence(&found, "The heartbeat responses had this status for at least %.0f s.",
                           kafka_seconds_of(&found));
    else
        kafka_add_evidence(&found, "The heartbeat response in frame %u has this status.", since.frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "The Streams application does not run: %s", name);
}

static void
on_response(const kafka_event *event)
{
    kafka_moment *missing_since = event->state;
    kafka_moment since = missing_since->frame != 0 ? *missing_since : event->now;

    missing_since->frame = 0;
    for (const kafka_field *field = event->message->fields; (field = kafka_find_field(field, KAFKA_STREAMS_STATUS));
         field = field->next) {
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
    .roles = KAFKA_ROLES(KAFKA_STREAMS_STATUS),
    .state_size = sizeof(kafka_moment), /* the first of consecutive responses with MISSING_INTERNAL_TOPICS */
    .on_response = on_response,
};
