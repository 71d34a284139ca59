/* truncation.c
 * A replica has records that its leader does not have (KIP-595)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

static kafka_cause truncation = {
    .name = "truncation",
    .title = "Records are removed: they differ from the leader's",
    .severity = KAFKA_WARNING,
    .advice = "This follows a leader change. Acknowledged records are lost only with acks=1 or an unclean election: "
              "use acks=all, min.insync.replicas=2 and unclean.leader.election.enable=false.",
    .placement = KAFKA_ON_FIELD,
};

static void
on_response(const kafka_event *event)
{
    for (const kafka_field *field = event->message->fields; (field = kafka_find_field(field, KAFKA_DIVERGING_OFFSET));
         field = field->next) {
        if (field->value.number < 0)
            continue;
        kafka_occurrence found = kafka_occurrence_at(event, &truncation);
        found.subject.broker = kafka_broker_of(event->connection);
        found.at = field->value.offset;
        kafka_finding *finding =
            kafka_report(&found, "The log differs from the leader's: records from offset %" PRId64 " on are removed",
                         field->value.number);
        kafka_set_evidence(finding, "The Fetch response in frame %u has a diverging epoch.", event->now.frame);
    }
}

const kafka_analyzer kafka_truncation_analyzer = {
    .causes = KAFKA_CAUSES(&truncation),
    .apis = KAFKA_APIS(KAFKA_API_FETCH),
    .roles = KAFKA_ROLES(KAFKA_DIVERGING_OFFSET),
    .on_response = on_response,
};
