/* rules.c
 * Checks the pairing, the encoding and the names of a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "checks.h"

#include "cluster/connections.h"
#include "cluster/error_codes.h"
#include "conversation/apis.h"
#include "summary/mistakes.h"
#include "violations.h"

#define LONGEST_QUOTE 60 /* bytes of an illegal name */

/* ---------------------------------------------------------------------------------------------------------- pairing */

static bool
has_faults(const kafka_direction *direction)
{
    const kafka_capture_faults *faults = &direction->faults;

    return faults->missing.bytes || faults->late.bytes || faults->truncated.bytes || faults->skipped.bytes ||
           faults->undecrypted.bytes || faults->passed_over.bytes;
}

/* Is it certain that no message is missing since the first one, and that each was paired correctly? */
static bool
is_intact(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;

    return client->start != 0 && !connection->conversation.is_out_of_step && !connection->has_incomplete &&
           !has_faults(client) && !has_faults(connection->from_broker);
}

/* Has every request that the broker can have received been read? A FIN counts as a byte. */
static bool
has_all_requests(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;

    uint64_t end = client->sent_end + (client->fin != 0 ? 1 : 0);

    if (!client->has_sent_syn || client->acknowledged > end || connection->conversation.sasl.raw)
        return false;
    return connection->tls.is_used || connection->conversation.request_bytes + 1 >= kafka_bytes_sent(client);
}

static void
remember_request(kafka_dissection *m)
{
    kafka_conversation *conversation = m->conversation;
    uint32_t id = (uint32_t)m->exchange->correlation_id;

    if (!m->exchange->no_response)
        return;
    if (id - conversation->first_acks0_id != conversation->acks0_ids) {
        conversation->first_acks0_id = id;
        conversation->acks0_ids = 0;
    }
    conversation->acks0_ids++;
}

static void
report_unexpected_response(kafka_dissection *m)
{
    KAFKA_VIOLATION(m, KAFKA_RULE_NO_RESPONSE, NULL, KAFKA_SIZE_LENGTH,
                    "it answers a Produce request with acks=0 (correlation ID %d)", m->builder.summary.correlation_id);
}

static void
check_unmatched_response(kafka_dissection *m, const kafka_connection *connection)
{
    kafka_conversation *conversation = m->conversation;
    int32_t id = m->builder.summary.correlation_id;

    /* Its request may come later in the capture, and would then seem to be left without a response. */
    if (m->reader.failure != KAFKA_FINE || conversation->requests == 0 || !is_intact(connection) ||
        !has_all_requests(connection)) {
        conversation->is_out_of_step = true;
        return;
    }
    if ((uint32_t)id - conversation->first_acks0_id < conversation->acks0_ids) {
        report_unexpected_response(m); /* its request is no longer kept */
        return;
    }
    KAFKA_VIOLATION(m, KAFKA_RULE_CORRELATION_ID, NULL, KAFKA_SIZE_LENGTH,
                    "a response has the correlation ID %d, which no outstanding request has", id);
    conversation->is_out_of_step = true;
}

static void
check_order(kafka_dissection *m, const kafka_connection *connection)
{
    const kafka_exchange *due = connection->outstanding ? connection->outstanding->exchange : NULL;

    if (!due || due->number >= m->exchange->number)
        return;

    /* A request that was not understood may have had acks=0. Where the capture begins, a response may be unread. */
    const kafka_api *api = kafka_api_of(due->api_key);
    bool is_understood = api && kafka_has_version(api->request, due->api_version);
    bool may_miss_response = connection->last_gap > due->request_frame ||
                             (!connection->from_broker->has_sent_syn && connection->responses == 0);
    if (!is_understood || may_miss_response || due->correlation_id == m->exchange->correlation_id)
        return;
    KAFKA_VIOLATION(m, KAFKA_RULE_ORDER, NULL, KAFKA_SIZE_LENGTH,
                    "it responds out of order, to correlation ID %d before the earlier %s request with ID %d",
                    m->exchange->correlation_id, api->name, due->correlation_id);
    m->conversation->is_out_of_step = true;
}

/* --------------------------------------------------------------------------------------------------------- encoding */

/* A client may try any version of ApiVersions (KIP-511). */
static void
check_version(kafka_dissection *m)
{
    const kafka_exchange *exchange = m->exchange;
    const kafka_api *api = m->builder.summary.api;

    if (!api || !exchange->broker_versions || (uint16_t)exchange->api_key >= KAFKA_OFFERED_APIS ||
        api->response->fallback >= 0)
        return;

    kafka_offered_range range = kafka_accepted_versions(exchange->broker_versions, exchange->api_key);
    if (!range.offered)
        KAFKA_VIOLATION(m, KAFKA_RULE_OFFERED_VERSION, NULL, KAFKA_SIZE_LENGTH,
                        "it sends %s, which the broker has not offered", api->name);
    else if (exchange->api_version < range.first || exchange->api_version > range.last)
        KAFKA_VIOLATION(m, KAFKA_RULE_OFFERED_VERSION, NULL, KAFKA_SIZE_LENGTH + sizeof(int16_t),
                        "it sends %s v%d, but the broker supports only v%d to v%d", api->name, exchange->api_version,
                        range.first, range.last);
}

/* Returns whether the values of the message can be trusted. */
static bool
check_encoding(kafka_dissection *m, const kafka_message *body)
{
    const kafka_message_summary *message = &m->builder.summary;

    if (!kafka_is_misfit(&m->reader) && !m->reader.checks.flaw.kind && !message->mistake)
        return true;
    if (!m->is_request && !is_intact(kafka_connection_of(m->conversation))) /* it may answer another request */
        return false;
    kafka_report_encoding(m, body);
    return !message->is_malformed && !message->mistake;
}

static void
check_refusal(kafka_dissection *m, const kafka_message *body)
{
    const kafka_error_row *error = m->builder.summary.errors;
    int16_t version = m->reader.version;

    if (error && error->code == KAFKA_CODE_UNSUPPORTED_VERSION && !m->builder.summary.is_in_fallback)
        KAFKA_VIOLATION(m, KAFKA_RULE_REFUSAL, NULL, error->at, "it refuses %s v%d in v%d instead of v%d",
                        m->builder.summary.api->name, version, version, body->fallback);
}

/* ----------------------------------------------------------------------------------------------------------- values */

static bool
consists_of(kafka_span name, bool allows_underscore)
{
    for (uint32_t i = 0; i < name.length; i++) {
        char c = name.bytes[i];
        bool is_allowed = g_ascii_isalnum(c) || c == '.' || c == '-' || (c == '_' && allows_underscore);
        if (!is_allowed)
            return false;
    }
    return name.length > 0;
}

static void
check_software(kafka_dissection *m, const kafka_field *field, const char *field_name)
{
    kafka_span name = kafka_span_of(&m->builder.summary, field);

    if (!consists_of(name, false) || !g_ascii_isalnum(name.bytes[0]) || !g_ascii_isalnum(name.bytes[name.length - 1]))
        KAFKA_VIOLATION(m, KAFKA_RULE_SOFTWARE_NAME, NULL, field->value.offset - 1, "%s \"%s\" is not a legal name",
                        field_name, kafka_span_label(m->reader.pinfo->pool, name, LONGEST_QUOTE));
}

static void
check_field(kafka_dissection *m, const kafka_field *field)
{
    const kafka_value *value = &field->value;
    const char *text;

    switch (field->role) {
    case KAFKA_CLIENT_SOFTWARE_NAME:
        check_software(m, field, "ClientSoftwareName");
        break;
    case KAFKA_CLIENT_SOFTWARE_VERSION:
        check_software(m, field, "ClientSoftwareVersion");
        break;
    case KAFKA_ACKS:
        if (value->number < -1 || value->number > 1)
            KAFKA_VIOLATION(m, KAFKA_RULE_ACKS, NULL, value->offset, "Acks is %" PRId64, value->number);
        break;
    case KAFKA_ACL_RESOURCE_TYPE:
    case KAFKA_ACL_PATTERN_TYPE:
    case KAFKA_ACL_OPERATION:
    case KAFKA_ACL_PERMISSION_TYPE:
        if (value->number == 0)
            KAFKA_VIOLATION(m, KAFKA_RULE_ACL, NULL, value->offset, "%s is UNKNOWN (0)",
                            kafka_field_in_schema(m->reader.pinfo->pool, value->hf));
        break;
    case KAFKA_PROTOCOL_METADATA:
    case KAFKA_MEMBER_METADATA:
        text = m->exchange->api_key == KAFKA_API_JOIN_GROUP
                   ? kafka_missing_member_fields(&m->embedded, &m->reader, value)
                   : NULL;
        if (text)
            KAFKA_VIOLATION(m, KAFKA_RULE_SUBSCRIPTION, NULL, value->offset, "%s", text);
        break;
    default:
        break;
    }
}

/* A client with the ID of Kafka's own tools may write to them. */
static bool
is_forbidden_topic(const kafka_dissection *m, kafka_span name)
{
    static const char *const internal[] = { "__consumer_offsets", "__transaction_state", "__share_group_state" };

    for (unsigned i = 0; name.bytes[0] == '_' && i < array_length(internal); i++)
        if (kafka_spans_equal(name, kafka_span_from(internal[i])))
            return g_strcmp0(kafka_parties_of(m->exchange)->client_id, "__admin_client") != 0;
    return false;
}

/* Only in requests that create or write to a topic: elsewhere a name may be a pattern, or stand for all topics. */
static void
check_topic_names(kafka_dissection *m)
{
    int16_t api = m->exchange->api_key;

    if (api != KAFKA_API_PRODUCE && api != KAFKA_API_METADATA && api != KAFKA_API_CREATE_TOPICS)
        return;
    for (const kafka_topic_row *topic = m->builder.summary.topics; topic; topic = topic->next) {
        kafka_span name = topic->name;
        if (name.at == 0) /* it is empty, or was looked up by the ID */
            continue;

        bool is_dot_or_two = name.length <= 2 && memcmp(name.bytes, "..", name.length) == 0;
        if (!consists_of(name, true) || name.length > KAFKA_LONGEST_TOPIC || is_dot_or_two)
            KAFKA_VIOLATION(m, KAFKA_RULE_TOPIC_NAME, topic, name.at, "\"%s\" is not a legal topic name",
                            kafka_span_label(m->reader.pinfo->pool, name, LONGEST_QUOTE));
        else if (api == KAFKA_API_PRODUCE && is_forbidden_topic(m, name))
            KAFKA_VIOLATION(m, KAFKA_RULE_INTERNAL_TOPIC, topic, name.at, "it writes to the internal topic %.*s",
                            (int)name.length, name.bytes);
    }
}

/* ------------------------------------------------------------------------------------------------------------------ */

void
kafka_check_rules(kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    const kafka_connection *connection = kafka_connection_of(m->conversation);
    const kafka_reader *r = &m->reader;
    bool has_request = m->exchange && m->exchange->request_frame != 0;

    if (m->is_request && has_request)
        remember_request(m);
    else if (m->is_request && r->failure == KAFKA_BAD_SIZE) /* the broker may accept this size, and respond */
        m->conversation->is_out_of_step = true;
    if (G_UNLIKELY(m->conversation->overrun_frames[m->is_request]) && kafka_check_previous_size(m, has_request))
        return;
    if (G_UNLIKELY(message->incomplete || kafka_is_misfit(r)) && has_request && is_intact(connection))
        kafka_check_size(m);
    if (message->incomplete || r->captured < tvb_reported_length(r->tvb))
        return;
    if (!has_request) {
        if (!m->is_request)
            check_unmatched_response(m, connection);
        return;
    }
    if (!m->is_request && m->exchange->no_response) {
        if (!m->exchange->is_request_assumed)
            report_unexpected_response(m);
        return;
    }
    if (m->is_request)
        check_version(m);
    else if (is_intact(connection))
        check_order(m, connection);

    const kafka_message *body = kafka_whole_body(message, r);
    if (!body || !check_encoding(m, body))
        return;
    for (const kafka_field *field = message->fields; field; field = field->next)
        if (!field->is_forwarded)
            check_field(m, field);
    if (m->is_request)
        check_topic_names(m);
    else if (body->fallback >= 0)
        check_refusal(m, body);
    if (body->has_records && !message->api->is_private)
        kafka_check_batch_rules(m);
}
