/* throttling.c
 * A broker throttles a client that exceeds a quota
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause throttled = {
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

/* The last two hosts that a broker has throttled under one client ID or user. */
typedef struct {
    const kafka_client *last, *other;
} sharers;

static kafka_table quotas = KAFKA_TABLE_OF(sharers, "quotas"); /* by broker, name, API and kind of name */

/* A broker measures all clients with the same name together (ClientQuotaManager). NULL: no other host is known. */
static const kafka_client *
find_sharer(const kafka_event *event, const char *name, bool is_user)
{
    const kafka_client *client = event->connection->client;

    if (!name)
        return NULL;

    sharers *known = kafka_table_get(&quotas, (kafka_key){ kafka_broker_of(event->connection), name,
                                                           2 * event->message->exchange->api_key + is_user });
    if (known->last && known->last->host != client->host)
        known->other = known->last;
    known->last = client;
    return known->other;
}

static void
add_evidence(const kafka_event *event, kafka_occurrence *found)
{
    const kafka_client *namesake = find_sharer(event, event->connection->client->id, false);
    const kafka_client *of_user =
        find_sharer(event, kafka_keep_string(event->connection->conversation.sasl.user), true);
    const kafka_client *other = namesake ? namesake : of_user;
    const char *name = namesake && of_user ? "client ID and user" : namesake ? "client ID" : "user";
    kafka_label shared = { "" };

    found->weight = 2 * found->weight + (other != NULL);
    if (other && kafka_would_represent(found))
        snprintf(shared.text, sizeof shared.text,
                 " %s is throttled too, and has the same %s. If the quota is set for that %s, the hosts share it, and "
                 "one of them can use it up for the others.",
                 other->host, name, name);
    kafka_add_evidence(found, "The longest throttle time is in the %s response from %s in frame %u.%s",
                       kafka_api_name(event->message->exchange->api_key), event->connection->broker->label,
                       event->now.frame, shared.text);
}

static void
on_response(const kafka_event *event)
{
    const kafka_field *field = kafka_find_field(event->message->fields, KAFKA_THROTTLE_TIME);

    if (!field || kafka_throttle_time(event->message) == 0)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &throttled);
    char text[100];
    found.at = field->value.offset;
    found.sums_up = true;
    found.weight = field->value.number;
    if (found.weight > kafka_slow_ms)
        kafka_rate(&found, KAFKA_WARNING);
    add_evidence(event, &found);
    snprintf(text, sizeof text, "Throttled for %" PRId64 " ms: the client exceeds a quota", field->value.number);
    found.expert_text = text;
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s exceeds a quota, and is throttled for up to %" PRId64 " ms",
                 event->connection->client->label, field->value.number);
}

const kafka_analyzer kafka_throttling_analyzer = {
    .causes = KAFKA_CAUSES(&throttled),
    .roles = KAFKA_ROLES(KAFKA_THROTTLE_TIME),
    .on_response = on_response,
};
