/* poll_timeout.c
 * A consumer leaves its group because the application has not polled in time
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

/* How the reason of the Java client begins (KIP-800). */
#define REASON "consumer poll timeout has expired"

static kafka_cause poll_timeout = {
    .name = "poll_timeout",
    .title = "Consumer leaves its group because it has not polled",
    .severity = KAFKA_WARNING,
    .advice = "Processing the records of one poll takes too long. Lower max.poll.records, or raise "
              "max.poll.interval.ms.",
    .symptoms = "rebalance rebalance_storm UNKNOWN_MEMBER_ID ILLEGAL_GENERATION slow_reader stuck_offset growing_lag",
    .placement = KAFKA_ON_FIELD,
};

static void
on_request(const kafka_event *event)
{
    for (const kafka_field *field = event->message->fields; (field = kafka_find_field(field, KAFKA_LEAVE_REASON));
         field = field->next) {
        kafka_span reason = kafka_span_of(event->message, field);
        if (reason.length < strlen(REASON) || memcmp(reason.bytes, REASON, strlen(REASON)) != 0)
            continue;
        kafka_occurrence found = kafka_occurrence_at(event, &poll_timeout);
        found.subject.group = event->group ? event->group->name : NULL;
        found.at = reason.at;
        kafka_finding *finding =
            kafka_report(&found, "The consumer leaves its group: it has not polled for max.poll.interval.ms");
        kafka_set_evidence(finding, "The LeaveGroup request in frame %u gives the reason \"" REASON "\".",
                           event->now.frame);
    }
}

const kafka_analyzer kafka_poll_timeout_analyzer = {
    .causes = KAFKA_CAUSES(&poll_timeout),
    .apis = KAFKA_APIS(KAFKA_API_LEAVE_GROUP),
    .roles = KAFKA_ROLES(KAFKA_LEAVE_REASON),
    .on_request = on_request,
};
