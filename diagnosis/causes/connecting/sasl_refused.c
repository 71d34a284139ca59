/* sasl_refused.c
 * A broker refuses a login without an error code
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "login_advice.h"

/*
 * Tokens without a Kafka header have no error codes, so the broker can only close the connection. With OAUTHBEARER, it
 * first sends an error as a token, and returns SASL_AUTHENTICATION_FAILED only if the client acknowledges that
 * (RFC 7628, 3.2.3). Refusals with that code are reported by error_codes.c.
 */

static kafka_cause refused = {
    .on_wire = "The broker refuses a login without an error code. It closes the connection at a token that has no "
               "Kafka header, or it answers an OAUTHBEARER token with an error such as `invalid_token`",
    .name = "sasl_refused",
    .title = "SASL login is refused",
    .severity = KAFKA_ERROR,
    .advice = "Check the client's password, bearer token or Kerberos ticket, depending on its SASL mechanism.",
    .explains = KAFKA_REJECTED | KAFKA_UNANSWERED | KAFKA_UNREACHABLE,
};

static const char no_handshake_advice[] =
    "The client sends its token without a SaslHandshake. Only a GSSAPI listener before Kafka 4 accepts that, and only "
    "as the first message of a connection. There, the service in the ticket must be the broker's principal: check "
    "sasl.kerberos.service.name, the broker's host name and its keytab. The broker's log has the reason.";

typedef struct {
    bool has_handshake;
    bool has_error_code; /* in a response of the login, which another cause reports */
    bool is_served;      /* a request after the login was answered */
    kafka_moment answer; /* the last response of the login */
} connection_state;

/* The refused logins of a client at a broker, as one user with one mechanism. The texts are those of the last one. */
typedef struct {
    kafka_run run;
    const char *login, *mechanism, *user, *service, *advice;
    const char *error; /* that the broker has sent as a token; NULL: it has only closed the connection */
    bool is_repeated;  /* A restart ends the logins that are under way; a refusal also ends the next one. */
    uint32_t success;  /* the frame that shows a later login to have succeeded; 0: none */
} refusals;

static void judge(void *entry);

static kafka_table logins = KAFKA_TABLE_OF(refusals, "refused logins", .conclude = judge);

/* A lasting text. A finding's summary states both parts, so only findings that agree in them may be merged. */
static const char *
login_of(const kafka_sasl_state *sasl)
{
    char *text = g_strdup_printf("%s %s", sasl->mechanism ? sasl->mechanism : "", sasl->user ? sasl->user : "");
    const char *kept = kafka_keep_text(text);

    g_free(text);
    return kept;
}

static kafka_key
key_of(const kafka_client *client, const kafka_connection *connection)
{
    return (kafka_key){ client, connection->broker, (intptr_t)login_of(&connection->conversation.sasl) };
}

static void
note_success(const kafka_event *event, const kafka_client *client)
{
    refusals *known = kafka_table_first(&logins) ? kafka_table_find(&logins, key_of(client, event->connection)) : NULL;

    if (known && event->connection->first_seen.frame > known->run.last.frame)
        known->success = event->now.frame;
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_sasl_state *sasl = &event->connection->conversation.sasl;
    int16_t api = event->message->exchange->api_key;

    if (api == KAFKA_API_SASL_HANDSHAKE || api == KAFKA_API_SASL_AUTHENTICATE) {
        state->has_handshake = true;
        state->has_error_code = kafka_first_error(event->message) != 0;
        state->answer = event->now;
    } else if (!state->is_served && sasl->tokens > 0 && !sasl->refusal) {
        state->is_served = true;
        note_success(event, event->connection->client);
        /* A login without a handshake has no client ID, so its refusal belongs to the host. */
        if (!state->has_handshake)
            note_success(event, kafka_client_of(event->connection->host, NULL));
    }
}

static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;
    const kafka_connection *connection = event->connection;
    const kafka_sasl_state *sasl = &connection->conversation.sasl;

    if (state->has_error_code || (!sasl->refusal && !kafka_is_closed_at_token(connection)))
        return;

    kafka_moment alert = connection->from_broker->closing_alert;
    kafka_moment when = alert.frame != 0 && alert.frame < connection->closed.frame ? alert : connection->closed;
    if (sasl->refusal)
        when = sasl->last_raw.frame > state->answer.frame ? sasl->last_raw : state->answer;

    refusals *known = kafka_table_get(&logins, key_of(connection->client, connection));
    bool lacks_handshake = !state->has_handshake && connection->opened.frame != 0 && connection->last_gap == 0;
    known->is_repeated |= known->run.count > 0 && connection->first_seen.frame > known->run.first.frame;
    kafka_extend_run(&known->run, connection, when);
    known->mechanism = kafka_keep_string(sasl->mechanism);
    known->user = kafka_keep_string(sasl->user);
    known->login = login_of(sasl);
    known->service = sasl->service;
    known->error = sasl->refusal;
    known->advice = lacks_handshake ? no_handshake_advice : kafka_login_advice(connection->client, sasl);
}

static void
judge(void *entry)
{
    const refusals *known = entry;
    const kafka_run *run = &known->run;
    kafka_occurrence found = kafka_occurrence_of_run(run, &refused);
    bool is_certain = known->error || known->is_repeated;
    bool has_recovered = known->success > run->last.frame;

    found.subject.broker = run->last_connection.broker;
    found.subject.variant = known->login;
    found.advice = known->advice;
    if (has_recovered && !is_certain)
        kafka_rate(&found, KAFKA_NOTE);
    else if (has_recovered || !is_certain)
        kafka_rate(&found, KAFKA_WARNING);

    const char *outcome = has_recovered ? " A later login succeeds." : "";
    if (known->error)
        kafka_add_evidence(&found,
                           "The broker answers the client's bearer token with %s, and the login gets no error code.%s",
                           known->error, outcome);
    else
        kafka_add_evidence(&found,
                           "The broker closes the connection in frame %u instead of answering a token. A login "
                           "without Kafka headers has no error codes.%s%s",
                           run->last.frame, kafka_describe_ticket(known->service), outcome);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s %srefuses the %s login of %s%s%s", found.subject.broker->label,
                 is_certain ? "" : "probably ", known->mechanism ? known->mechanism : "SASL",
                 found.subject.client->label, known->user ? " as " : "", known->user ? known->user : "");
}

const kafka_analyzer kafka_sasl_refused_analyzer = {
    .causes = KAFKA_CAUSES(&refused),
    .state_size = sizeof(connection_state),
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&logins),
};
