/* violations.c
 * A client or a broker breaks a rule of the protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"
#include "diagnosis/core/rule_causes.h"
#include "diagnosis/rules/sampling.h"

#define NO_KEY "Compacted topic cannot accept message without key" /* LogValidator.validateKey */

static const char *
culprit_of(const kafka_message_summary *message, const kafka_violation *violation)
{
    if (message->is_request)
        return "client";
    if (violation->rule == KAFKA_RULE_DAMAGE)
        return "broker's disk or the network";
    return kafka_rules[violation->rule].of_response == KAFKA_PRODUCER ? "producer" : "broker";
}

static kafka_carrier
carrier_of(const kafka_message_summary *message)
{
    if (message->is_request)
        return KAFKA_IN_REQUEST;
    return message->api && message->api->response->has_records ? KAFKA_IN_FETCHED : KAFKA_IN_RESPONSE;
}

static void
on_violation(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_broker *broker = kafka_broker_of(event->connection);
    const char *client = event->connection->client->label;
    const kafka_exchange *exchange = message->exchange;
    uint8_t api = exchange && exchange->request_frame != 0 ? (uint8_t)exchange->api_key : 0;

    for (const kafka_violation *violation = message->violations; violation; violation = violation->next) {
        if (violation->rule == KAFKA_RULE_SUBSCRIPTION && !message->is_request) /* see failing_leader.c */
            continue;

        kafka_occurrence found = kafka_occurrence_at(event, kafka_cause_of_rule(violation->rule, carrier_of(message)));
        found.subject.topic = violation->topic ? kafka_topic_of(violation->topic) : NULL;
        found.subject.broker = message->is_request ? NULL : broker;
        found.subject.variant = GSIZE_TO_POINTER(GPOINTER_TO_SIZE(violation->format) << 8 | api);
        found.at = violation->at;
        kafka_add_evidence(&found, "%s sends this %s to %s in frame %u.", message->is_request ? client : broker->label,
                           message->is_request ? "request" : "response", message->is_request ? broker->label : client,
                           event->now.frame);
        kafka_report(&found, KAFKA_SAYS_NONE, "Protocol violation by the %s: %s", culprit_of(message, violation),
                     violation->text);
    }
}

/* A request does not show that its topic is compacted, so only the broker's error message proves this violation. */
static void
report_missing_keys(const kafka_event *event)
{
    const kafka_error_row *error = event->message->errors;

    for (const kafka_field *field = event->message->fields; field; field = field->next) {
        if (field->role != KAFKA_ERROR_MESSAGE && field->role != KAFKA_BATCH_INDEX_ERROR_MESSAGE)
            continue;
        while (error && error->next && error->next->at < field->value.offset)
            error = error->next;

        kafka_span text = kafka_span_of(event->message, field);
        if (!error || error->at > field->value.offset || error->code != KAFKA_CODE_INVALID_RECORD ||
            !error->partition || !g_strstr_len(text.bytes, text.length, NO_KEY))
            continue;

        kafka_occurrence found = kafka_occurrence_at(event, kafka_cause_of_rule(KAFKA_RULE_KEY, KAFKA_IN_REQUEST));
        found.subject.topic = kafka_topic_of(error->partition->topic);
        found.at = error->at;
        kafka_add_evidence(&found, "%s gives this reason for INVALID_RECORD in frame %u.",
                           kafka_broker_of(event->connection)->label, event->now.frame);
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "Protocol violation by the client: in partition %d, a record for a compacted topic has no key",
                     error->partition->partition);
        error = error->next;
    }
}

/* The next batches of a client are worth checking once the broker has found fault with one. */
static void
on_response(const kafka_event *event)
{
    const kafka_error_row *error = event->message->errors;

    while (error && error->code != KAFKA_CODE_CORRUPT_MESSAGE && error->code != KAFKA_CODE_INVALID_RECORD)
        error = error->next;
    if (!error)
        return;
    kafka_renew_check_budget(event->message->conversation);
    if (!event->message->is_malformed)
        report_missing_keys(event);
}

const kafka_analyzer kafka_violations_analyzer = {
    .causes = KAFKA_CAUSES(&kafka_protocol_violation),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_API_VERSIONS, KAFKA_API_METADATA, KAFKA_API_CREATE_TOPICS,
                       KAFKA_API_JOIN_GROUP, KAFKA_API_CREATE_ACLS, KAFKA_API_DESCRIBE_ACLS, KAFKA_API_DELETE_ACLS),
    .roles =
        KAFKA_ROLES(KAFKA_TOPIC_NAME, KAFKA_ACKS, KAFKA_CLIENT_SOFTWARE_NAME, KAFKA_CLIENT_SOFTWARE_VERSION,
                    KAFKA_ERROR_MESSAGE, KAFKA_BATCH_INDEX_ERROR_MESSAGE, KAFKA_PROTOCOL_METADATA,
                    KAFKA_ACL_RESOURCE_TYPE, KAFKA_ACL_PATTERN_TYPE, KAFKA_ACL_OPERATION, KAFKA_ACL_PERMISSION_TYPE),
    .on_response = on_response,
    .on_violation = on_violation,
};
