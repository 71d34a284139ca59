/* sasl.c
 * A client and a listener disagree about SASL
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/rule_causes.h"
#include "diagnosis/core/runs.h"

#define MIN_CLOSES 2 /* one close could be a restart, unless other clients authenticate on this listener */

static kafka_cause missing = {
    .on_wire = "The broker disconnects a client that skips the login, and no captured client succeeds on that listener "
               "without SASL",
    .name = "sasl_missing",
    .title = "Client without SASL on a SASL listener",
    .severity = KAFKA_ERROR,
    .advice = "If this listener requires SASL, set security.protocol to SASL_SSL or SASL_PLAINTEXT, choose a "
              "sasl.mechanism, and put the credentials in sasl.jaas.config (librdkafka: sasl.username and "
              "sasl.password). SASL_PLAINTEXT exposes PLAIN passwords and tokens to the network. If the client is "
              "meant to use another listener, check the port in bootstrap.servers and advertised.listeners.",
};

static kafka_cause wrong_mechanism = {
    .on_wire = "The broker returns UNSUPPORTED_SASL_MECHANISM. The finding lists the mechanisms that it offers",
    .name = "sasl_wrong_mechanism",
    .title = "SASL mechanism is not enabled",
    .severity = KAFKA_ERROR,
    .advice = "Set sasl.mechanism of the client to one that the listener offers, or add the client's mechanism to "
              "sasl.enabled.mechanisms of the broker.",
    .filter = "kafka.api_key == 17",
};

static kafka_cause on_plaintext = {
    .on_wire = "The first SaslHandshake gets ILLEGAL_SASL_STATE",
    .name = "sasl_on_plaintext",
    .title = "SASL client on a listener without SASL",
    .severity = KAFKA_ERROR,
    .advice = "Use the port of the SASL listener in bootstrap.servers and advertised.listeners, or enable SASL on this "
              "one. At present, this port works only with security.protocol PLAINTEXT or SSL, and the client is then "
              "not logged in as its SASL user.",
    .filter = "kafka.api_key == 17",
};

typedef struct {
    const char *mechanism; /* of the last SaslHandshake request */
    bool has_start;        /* the connection's first request was captured */
    bool is_served;        /* a request other than ApiVersions was answered */
    bool is_unacceptable;  /* a listener without SASL would close the connection at one of its requests too */
} connection_state;

typedef struct {
    bool requires_sasl;
    bool serves_without_sasl;
} listener_state;

/* The connections of a client that a broker has closed at a request before any login. */
typedef struct {
    kafka_run run;
    int16_t last_api_key;
} rejections;

static void judge(void *entry);

static kafka_table listeners = KAFKA_TABLE_OF(listener_state, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table closes =
    KAFKA_TABLE_OF(rejections, "rejected clients", .conclude = judge); /* by client and broker */

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;
    int16_t api = event->message->exchange->api_key;

    if (event->connection->requests == 1)
        state->has_start = event->connection->opened.frame != 0 || api == KAFKA_API_API_VERSIONS;
    for (const kafka_violation *violation = event->message->violations; violation; violation = violation->next)
        state->is_unacceptable |=
            violation->rule == KAFKA_RULE_SCHEMA || kafka_rules[violation->rule].reaction == KAFKA_CLOSES;
    if (api == KAFKA_API_SASL_HANDSHAKE) {
        const char *mechanism = kafka_keep_name(kafka_string_in(event->message, KAFKA_SASL_MECHANISM));
        state->mechanism = mechanism ? mechanism : "(none)";
    }
}

static void
report_mechanism(const kafka_event *event, const char *mechanism)
{
    kafka_occurrence found = kafka_occurrence_at(event, &wrong_mechanism);
    char offered[1000] = "";
    bool is_complete = !event->message->is_partial;

    for (const kafka_field *field = event->message->fields;
         (field = kafka_find_field(field, KAFKA_SASL_MECHANISM_OFFERED)); field = field->next) {
        const char *name = kafka_keep_name(kafka_span_of(event->message, field));
        size_t length = strlen(offered);
        if (!name || length + strlen(", ") + strlen(name) >= sizeof offered) {
            is_complete = false;
            break;
        }
        snprintf(offered + length, sizeof offered - length, length > 0 ? ", %s" : "%s", name);
    }
    found.subject.broker = kafka_broker_of(event->connection);
    kafka_add_evidence(&found, "The SaslHandshake response in frame %u has UNSUPPORTED_SASL_MECHANISM.",
                       event->now.frame);
    if (!is_complete) {
        kafka_report(&found, KAFKA_SAYS_CLIENT, "%s tries to log in with %s, but %s does not offer it",
                     found.subject.client->label, mechanism, found.subject.broker->label);
        return;
    }
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s tries to log in with %s, but %s offers %s%s",
                 found.subject.client->label, mechanism, found.subject.broker->label,
                 *offered ? "only " : "no mechanism", offered);
}

/* A controller offers no Metadata. The keys are in ascending order, so even a truncated list shows that. */
static bool
skips_metadata(const kafka_message_summary *message)
{
    const kafka_field *key = kafka_find_field(message->fields, KAFKA_API_VERSIONS_KEY);

    while (key && key->value.number < KAFKA_API_METADATA)
        key = kafka_find_field(key->next, KAFKA_API_VERSIONS_KEY);
    return key && key->value.number != KAFKA_API_METADATA;
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_broker *broker = kafka_broker_of(event->connection);

    state->is_unacceptable |= event->message->is_partial && skips_metadata(event->message);
    if (state->is_served || event->message->exchange->api_key == KAFKA_API_API_VERSIONS)
        return;
    state->is_served = true;

    int16_t error = kafka_first_error(event->message);
    listener_state *listener = kafka_table_get(&listeners, (kafka_key){ .first = broker });
    listener->requires_sasl |= state->mechanism && error == 0;
    listener->serves_without_sasl |= !state->mechanism && state->has_start && event->connection->last_gap == 0;
    if (state->mechanism && error == KAFKA_CODE_UNSUPPORTED_SASL_MECHANISM) {
        report_mechanism(event, state->mechanism);
    } else if (state->mechanism && error == KAFKA_CODE_ILLEGAL_SASL_STATE && state->has_start) {
        kafka_occurrence found = kafka_occurrence_at(event, &on_plaintext);
        found.subject.broker = broker;
        kafka_add_evidence(&found,
                           "The connection's first SaslHandshake is answered with ILLEGAL_SASL_STATE in frame %u.",
                           event->now.frame);
        kafka_report(&found, KAFKA_SAYS_CLIENT, "%s tries to log in with %s, but %s is a listener without SASL",
                     found.subject.client->label, state->mechanism, broker->label);
    }
}

/* A SASL listener answers ApiVersions, and closes the connection at any other request before the handshake. */
static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;
    const kafka_connection *connection = event->connection;
    const kafka_request *request = kafka_rejected_request(connection);

    if (!request || !state->has_start || state->mechanism || state->is_served || state->is_unacceptable ||
        request->exchange->api_key == KAFKA_API_API_VERSIONS)
        return;

    rejections *known = kafka_table_get(&closes, (kafka_key){ connection->client, connection->broker, 0 });
    kafka_extend_run(&known->run, connection, connection->closed);
    known->last_api_key = request->exchange->api_key;
}

static void
judge(void *entry)
{
    const rejections *known = entry;
    const kafka_run *run = &known->run;
    const kafka_broker *broker = run->last_connection.broker;
    const listener_state *listener = kafka_table_find(&listeners, (kafka_key){ .first = broker });
    bool is_certain = listener && listener->requires_sasl;
    bool is_probable = run->count >= MIN_CLOSES && kafka_is_bootstrap_api(known->last_api_key);

    if ((listener && listener->serves_without_sasl) || (!is_certain && !is_probable))
        return;
    kafka_occurrence found = kafka_occurrence_of_run(run, &missing);
    found.subject.broker = broker;
    kafka_add_evidence(&found,
                       "The broker closes at least %" PRIu64
                       " connection%s when the client sends a request, such as %s, without logging in first. %s",
                       run->count, KAFKA_PLURAL(run->count), kafka_api_name(known->last_api_key),
                       is_certain ? "The listener accepts a SaslHandshake on another connection."
                                  : "A controller's listener, or a proxy without a backend, would look the same.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "SASL is %srequired on %s, but %s does not log in",
                 is_certain ? "" : "probably ", broker->label, found.subject.client->label);

    found.cause = kafka_cause_of_rule(KAFKA_RULE_LOGIN, KAFKA_IN_REQUEST);
    kafka_add_evidence(&found, "The broker closes the connection in frame %u.", found.when.frame);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "Protocol violation by the client: it sends %s without the SASL login that %s %s",
                 kafka_api_name(known->last_api_key), broker->label, is_certain ? "requires" : "probably requires");
}

const kafka_analyzer kafka_sasl_analyzer = {
    .causes = KAFKA_CAUSES(&wrong_mechanism, &on_plaintext, &missing),
    .roles = KAFKA_ROLES(KAFKA_SASL_MECHANISM, KAFKA_SASL_MECHANISM_OFFERED, KAFKA_API_VERSIONS_KEY),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&closes),
};
