/* throttling.c
 * A broker throttles a client that exceeds a quota
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause throttled = {
    .id = KAFKA_CAUSE_THROTTLED,
    .area = KAFKA_AREA_WAITING,
    .on_wire = "A response has a throttle time: the client exceeds a quota",
    .chart = KAFKA_CHART_WAITS,
    .name = "throttled",
    .title = "Client throttled because of a quota",
    .severity = KAFKA_NOTE,
    .advice = "Send or fetch less, or raise the quota with kafka-configs.sh --bootstrap-server HOST:PORT --alter "
              "--entity-type users --entity-name NAME --add-config QUOTA=VALUE (for a client ID, the entity type is "
              "clients). The quotas are producer_byte_rate, consumer_byte_rate, request_percentage and "
              "controller_mutation_rate.",
    .filter = "kafka.throttle_time > 0",
    .explains = KAFKA_THROTTLED,
    .placement = KAFKA_ON_FIELD,
    .expert_group = PI_RESPONSE_CODE,
};

static void
on_response(const kafka_event *event)
{
    const kafka_field *field = kafka_find_field(event->message->fields, KAFKA_THROTTLE_TIME);

    if (!field || kafka_throttle_time(event->message) == 0)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &throttled);
    char text[100];
    found.at = field->value.offset;
    found.weight = field->value.number;
    if (found.weight > kafka_slow_ms)
        kafka_rate(&found, KAFKA_WARNING);
    kafka_add_evidence(&found, "The longest throttle time is in the %s response from %s in frame %u.",
                       kafka_api_name(event->message->exchange->api_key), event->connection->broker->label,
                       event->now.frame);
    snprintf(text, sizeof text, "Throttled for %" PRId64 " ms: the client exceeds a quota", found.weight);
    found.expert_text = text;
    kafka_report(&found, "%s exceeds a quota, and is throttled for up to %" PRId64 " ms",
                 event->connection->client->label, found.weight);
}

const kafka_analyzer kafka_throttling_analyzer = {
    .causes = KAFKA_CAUSES(&throttled),
    .roles = KAFKA_ROLES(KAFKA_THROTTLE_TIME),
    .on_response = on_response,
};
