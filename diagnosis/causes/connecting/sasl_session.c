/* sasl_session.c
 * A client does not authenticate again before its SASL session ends (KIP-368)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * A broker does not close a connection when its session ends, but at the first request after that which is not a
 * SaslHandshake. Clients without SaslAuthenticate v1 are not told the lifetime, and are disconnected all the same.
 */

#define MAX_REACTION (5 * KAFKA_SECOND) /* from the request to the close */

static kafka_cause expired = {
    .on_wire = "The broker disconnects a client that sends a request after its SASL session has expired (KIP-368)",
    .name = "sasl_session_expired",
    .title = "SASL session ends without re-authentication",
    .severity = KAFKA_WARNING,
    .advice =
        "Java and librdkafka can authenticate again from 2.2 on (KIP-368). Upgrade a client that cannot; otherwise "
        "look in its log for why it was late. The lifetime is the listener's connections.max.reauth.ms, or that of the "
        "token. A longer one also keeps revoked credentials working for longer.",
    .explains = KAFKA_UNANSWERED,
};

typedef struct {
    kafka_moment asked, granted; /* the last exchange of the login; the session has begun between the two */
    int64_t lifetime;            /* 0: unlimited, or there is no session; KAFKA_ABSENT: the client was not told */
    kafka_moment unconfirmed;    /* the last request with acks=0 */
    kafka_moment served;         /* the last request that was answered */
} session;

/* The lifetime that was last granted, by endpoint and mechanism. */
static kafka_table lifetimes = KAFKA_TABLE_OF(int64_t, "SASL listeners");

static kafka_key
listener_key(const kafka_connection *connection)
{
    return (kafka_key){ kafka_broker_of(connection), kafka_keep_string(connection->conversation.sasl.mechanism), 0 };
}

static void
begin_session(const kafka_event *event)
{
    session *state = event->state;
    int64_t lifetime_ms = kafka_number_in(event->message, KAFKA_SESSION_LIFETIME, KAFKA_ABSENT);

    *state = (session){ 0 };
    if (!event->request || event->message->is_partial || kafka_first_error(event->message) != 0)
        return;
    state->asked = event->request->began;
    state->granted = event->now;
    if (lifetime_ms > 0) {
        state->lifetime = MIN(lifetime_ms, INT32_MAX) * KAFKA_MILLISECOND;
        *(int64_t *)kafka_table_get(&lifetimes, listener_key(event->connection)) = state->lifetime;
    } else if (lifetime_ms == KAFKA_ABSENT) {
        state->lifetime = KAFKA_ABSENT;
    }
}

static void
on_request(const kafka_event *event)
{
    session *state = event->state;

    if (state->lifetime != 0 && event->message->exchange->no_response && event->connection->closed.frame == 0)
        state->unconfirmed = event->now;
}

static void
on_response(const kafka_event *event)
{
    session *state = event->state;
    int16_t api = event->message->exchange->api_key;

    if (api == KAFKA_API_SASL_HANDSHAKE || api == KAFKA_API_SASL_AUTHENTICATE)
        begin_session(event);
    else if (state->lifetime != 0 && event->request)
        state->served = event->request->sent;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const session *state = event->state;

    /* A gap could hide a later login. */
    if (state->lifetime == 0 || connection->closed_by != KAFKA_BROKER || connection->last_gap > state->granted.frame)
        return;

    const kafka_request *request = kafka_rejected_request(connection);
    int16_t api = request ? request->exchange->api_key : KAFKA_API_PRODUCE;
    kafka_moment sent = request ? request->sent : state->unconfirmed;
    const int64_t *lifetime =
        state->lifetime > 0 ? &state->lifetime : kafka_table_find(&lifetimes, listener_key(connection));
    if (!lifetime || sent.frame == 0 || api == KAFKA_API_SASL_HANDSHAKE || api == KAFKA_API_SASL_AUTHENTICATE ||
        connection->closed.ns - sent.ns > MAX_REACTION)
        return;

    /* The broker reads a request only after it has answered the previous one. */
    int64_t read = MAX(sent.ns, connection->last_response.ns);
    if (read - state->asked.ns < *lifetime || state->served.ns - state->granted.ns > *lifetime)
        return;

    const char *user = kafka_keep_string(connection->conversation.sasl.user);
    kafka_occurrence found = kafka_occurrence_at(event, &expired);
    found.when = connection->closed;
    found.since = kafka_sighting_of(event->connection, sent);
    kafka_add_evidence(&found,
                       "%s closes the connection at the %s request in frame %u, %.1f s after the login in frame %u. %s",
                       kafka_broker_of(connection)->label, kafka_api_name(api), sent.frame,
                       kafka_seconds(connection->closed.ns - state->granted.ns), state->granted.frame,
                       state->lifetime > 0 ? "The broker announced the session's lifetime at the login."
                                           : "This version of the login does not state the session's lifetime; the "
                                             "broker has announced it on another connection.");
    kafka_report(&found, KAFKA_SAYS_CLIENT,
                 "%s does not authenticate again before its SASL session%s%s on %s %sexpires after %.0f s",
                 found.subject.client->label, user ? " as " : "", user ? user : "", kafka_broker_of(connection)->label,
                 state->lifetime > 0 ? "" : "probably ", kafka_seconds(*lifetime));
}

const kafka_analyzer kafka_sasl_session_analyzer = {
    .causes = KAFKA_CAUSES(&expired),
    .roles = KAFKA_ROLES(KAFKA_SESSION_LIFETIME),
    .state_size = sizeof(session),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
};
