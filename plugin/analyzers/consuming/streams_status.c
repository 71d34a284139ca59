/* streams_status.c
 * The coordinator reports why a Streams application does not run (KIP-1071)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

/* The other status codes are transient. */
#define MISSING_SOURCE_TOPICS          1
#define INCORRECTLY_PARTITIONED_TOPICS 2
#define SHUTDOWN_APPLICATION           4

static kafka_cause not_ready = {
    .name = "streams_not_ready",
    .title = "Streams application does not run",
    .severity = KAFKA_WARNING,
    .advice = "Read StatusDetail in the response. Create missing source topics, and give joined topics the same "
              "number of partitions. After a shutdown request, look for the exception in the members' logs.",
    .placement = KAFKA_ON_FIELD,
    .expert_group = PI_RESPONSE_CODE,
};

static void
on_response(const kafka_event *event)
{
    for (const kafka_field *field = event->message->fields; (field = kafka_find_field(field, KAFKA_STREAMS_STATUS));
         field = field->next) {
        int64_t status = field->value.number;
        if (status != MISSING_SOURCE_TOPICS && status != INCORRECTLY_PARTITIONED_TOPICS &&
            status != SHUTDOWN_APPLICATION)
            continue;
        const char *name = val_to_str_ext_const((uint32_t)status, &kafka_streams_status_values, "");
        kafka_occurrence found = kafka_occurrence_at(event, &not_ready);
        found.subject = (kafka_subject){ .group = event->group ? event->group->name : NULL, .variant = name };
        found.at = field->value.offset;
        kafka_set_evidence(kafka_report(&found, "The Streams application does not run: %s", name),
                           "The heartbeat response in frame %u has the status %s.", event->now.frame, name);
    }
}

const kafka_analyzer kafka_streams_status_analyzer = {
    .causes = KAFKA_CAUSES(&not_ready),
    .apis = KAFKA_APIS(KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_STREAMS_STATUS),
    .on_response = on_response,
};
