/* greetings.c
 * Clients that send ApiVersions, and never get any further
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "conversation/api_versions.h"
#include "conversation/heuristics.h"
#include "conversation/sequence.h"
#include "diagnosis/core/runs.h"
#include "observer/broker_ports.h"
#include "opening/table.h"
#include "wireshark/compat.h"
#include "wireshark/http_requests.h"
#include "wireshark/tls_record.h"
#include "work_kinds.h"

/*
 * A client that is silent after a broker's answer may have nothing to send, and a health check hangs up after it. So
 * this takes a sign that no broker is there. If a broker does not answer or refuses the login, responses.c reports it.
 */
#define MIN_ATTEMPTS 3 /* that are closed or answered in an unknown protocol */

/* Offsets in a request, and in a response */
enum {
    CORRELATION_AT = 8,
    ANSWERED_AT = 4,
    RESPONSE_HEADER = 8
};
#define MAX_STATUS_LINE 80
#define MAX_FAREWELL    100 /* bytes of the alerts with which a client closes a TLS connection */

static const char http[] = "HTTP/1.";

/* An ApiVersions request that waits for the first byte of its answer. */
typedef struct {
    kafka_connection_ref connection;
    uint32_t correlation_id;
    uint32_t answer_sequence;
} greeting;

/* The attempts of a client at addresses where there is no broker. */
typedef struct {
    kafka_run attempts;
    kafka_habit habit; /* of the last one, as are the others */
    const char *detail;
    kafka_moment until;
    bool is_certain;
} career;

typedef struct {
    kafka_moment refusal; /* an ApiVersions response of a controller */
    uint64_t sent;        /* bytes of the client at the last response */
    bool wants_metadata, is_served;
} connection_state;

static void judge(void *entry);

static kafka_table greetings = KAFKA_TABLE_OF(greeting, "connections", .lifetime = KAFKA_MINUTE); /* by tcp.stream */
static kafka_table careers = KAFKA_TABLE_OF(career, "clients", .conclude = judge);
static kafka_table served = KAFKA_TABLE_OF(bool, "clients", .lifetime = KAFKA_LASTING);

static career *
add_attempt(kafka_connection_ref connection, kafka_moment when, kafka_habit habit, const char *detail)
{
    career *known = kafka_table_get(&careers, (kafka_key){ .first = connection.client });

    kafka_add_span_to_run(&known->attempts, connection, when, when);
    if (known->attempts.last.frame == when.frame) {
        known->habit = habit;
        known->detail = detail;
    }
    known->until = kafka_later(known->until, when);
    return known;
}

/* ------------------------------------------------------------------------------------------------------ on any port */

static kafka_key
key_of(packet_info *pinfo, uint32_t client_port)
{
    return (kafka_key){ .number = (int64_t)kafka_tcp_conversation_of(pinfo).stream << 16 | client_port };
}

static void
keep_greeting(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    const char *host = kafka_keep_text(address_to_str(pinfo->pool, &pinfo->src));
    const char *server = kafka_keep_text(address_to_str(pinfo->pool, &pinfo->dst));
    kafka_span id = { .bytes = (const char *)segment->payload + KAFKA_CLIENT_ID_AT,
                      .length = kafka_greeting_id_length(segment) };

    *(greeting *)kafka_table_get(&greetings, key_of(pinfo, pinfo->srcport)) = (greeting){
        .connection = { .id = UINT64_MAX - kafka_tcp_conversation_of(pinfo).stream, /* it may be in no table */
                        .client = kafka_client_of(host, kafka_keep_name(id)),
                        .host = host,
                        .broker = kafka_endpoint_at(server, (uint16_t)pinfo->destport),
                        .stream = kafka_tcp_conversation_of(pinfo).stream },
        .correlation_id = pntoh32(segment->payload + CORRELATION_AT),
        .answer_sequence = segment->acknowledgment,
    };
}

static const char *
keep_status_line(const kafka_tcp_segment *segment)
{
    kafka_span line = { .bytes = (const char *)segment->payload };

    while (line.length < MIN(segment->captured, MAX_STATUS_LINE) && g_ascii_isprint(segment->payload[line.length]))
        line.length++;
    return kafka_keep_name(line);
}

/* A TLS alert comes from a broker's TLS listener, which another rule reports. */
static bool
has_impossible_size(const kafka_tcp_segment *segment)
{
    return segment->captured >= RESPONSE_HEADER && kafka_impossible_size((int32_t)pntoh32(segment->payload)) &&
           kafka_tls_record_at(segment->payload, segment->captured).type == KAFKA_TLS_NO_RECORD;
}

/* On the port of another protocol, a request alone is no sign of a broker. A PROXY header has a finding of its own. */
static bool
may_be_other_server(const kafka_connection *connection)
{
    const kafka_broker *server = connection->broker;

    return kafka_is_foreign_port(server->port) && !server->has_responded && !server->is_advertised &&
           !connection->opening->has_proxy_header;
}

static void
read_answer(const greeting *asked, const kafka_tcp_segment *segment, kafka_connection *connection)
{
    if (segment->length == 0 && connection && may_be_other_server(connection))
        connection->is_foreign = true; /* so no broker is said to have closed it */

    bool is_of_broker = connection && connection->is_dissected && !connection->is_foreign;
    if (segment->captured >= strlen(http) && memcmp(segment->payload, http, strlen(http)) == 0) {
        add_attempt(asked->connection, kafka_now, KAFKA_GREETING_HTTP, keep_status_line(segment))->is_certain = true;
    } else if (is_of_broker && !has_impossible_size(segment)) {
        return;
    } else if (segment->length == 0) {
        add_attempt(asked->connection, kafka_now, KAFKA_GREETING_OTHER, "closes the connection without an answer");
    } else if (segment->captured >= RESPONSE_HEADER &&
               pntoh32(segment->payload + ANSWERED_AT) != asked->correlation_id) {
        add_attempt(asked->connection, kafka_now, KAFKA_GREETING_OTHER, "answers in another protocol");
    } else { /* what follows is not dissected */
        kafka_table_add(&served, (kafka_key){ .first = asked->connection.client });
    }
}

static bool
is_body_of_http(packet_info *pinfo)
{
    const kafka_opening *opening = kafka_find_opening(pinfo);

    if (opening && opening->has_tunnel)
        return kafka_has_other_protocol(opening);
    return kafka_has_http_message(kafka_find_tcp_conversation(pinfo));
}

void
kafka_watch_greeting(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_connection *connection)
{
    if (kafka_greeting_id_length(segment) > 0) {
        if (!is_body_of_http(pinfo))
            keep_greeting(pinfo, segment);
        return;
    }
    if (!kafka_table_first(&greetings) || (segment->length == 0 && !(segment->flags & (TH_FIN | TH_RST))))
        return;

    greeting *asked = kafka_table_find(&greetings, key_of(pinfo, pinfo->destport));
    if (asked && segment->sequence == asked->answer_sequence)
        read_answer(asked, segment, connection);
    kafka_table_remove(asked);
}

/* ------------------------------------------------------------------------------------------- on a controller's port */

static bool
is_controller(const kafka_broker_versions *versions)
{
    return versions && versions->apis[KAFKA_API_VOTE].offered && !versions->apis[KAFKA_API_METADATA].offered;
}

static bool
is_preliminary(int16_t api)
{
    return api == KAFKA_API_API_VERSIONS || api == KAFKA_API_SASL_HANDSHAKE || api == KAFKA_API_SASL_AUTHENTICATE;
}

static void
on_request(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_METADATA)
        ((connection_state *)event->state)->wants_metadata = true;
}

static void
on_response(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    connection_state *state = event->state;

    if (state->is_served)
        return;
    if (!is_preliminary(event->message->exchange->api_key)) {
        state->is_served = true;
        kafka_table_add(&served, (kafka_key){ .first = connection->client });
    } else if (is_controller(connection->conversation.broker_versions)) {
        state->sent = kafka_bytes_sent(connection->from_client);
        if (state->refusal.frame == 0)
            state->refusal = event->now;
    }
}

/* Some clients ask for Metadata all the same. Others keep the connection, and send nothing more. */
static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;
    kafka_moment end = connection->closed_by != KAFKA_NOBODY ? connection->closed : event->now;

    if (state->refusal.frame == 0 || state->is_served || !kafka_may_have_modeled_work(connection->client))
        return;

    uint64_t max_sent = connection->tls.is_used ? MAX_FAREWELL : 1;
    bool is_silent = connection->last_gap == 0 && kafka_bytes_sent(connection->from_client) - state->sent <= max_sent;
    bool keeps_waiting = is_silent && end.ns - state->refusal.ns >= KAFKA_RETRY_PATIENCE;
    if (!state->wants_metadata && !keeps_waiting)
        return;

    career *known = add_attempt(kafka_ref(connection), state->refusal, KAFKA_GREETING_CONTROLLER,
                                state->wants_metadata ? "asks for Metadata all the same, and gets no answer"
                                                      : "keeps the connection open, and sends nothing more");
    known->until = kafka_later(known->until, end);
    known->is_certain = true;
}

/* A client that works has other bootstrap addresses. */
static void
judge(void *entry)
{
    const career *known = entry;
    const kafka_run *run = &known->attempts;
    const kafka_client *client = run->last_connection.client;
    kafka_failure failure = {
        .kind = KAFKA_UNREACHABLE,
        .gravity = KAFKA_FATAL,
        .habit = known->habit,
        .subject = { .client = client, .broker = run->last_connection.broker },
        .connection = run->last_connection,
        .since = run->first,
        .when = run->last,
        .until = known->until,
        .detail = known->detail,
        .api_key = KAFKA_API_API_VERSIONS,
        .has_ceiling = kafka_table_find(&served, (kafka_key){ .first = client }) != NULL,
        .ceiling = KAFKA_NOTE,
        .series = *run,
    };

    if (known->is_certain || (run->count >= MIN_ATTEMPTS && known->until.ns - run->first.ns >= KAFKA_RETRY_PATIENCE))
        kafka_fail_at((kafka_goal){ .activity = KAFKA_CONNECT, .client = client, .kind = KAFKA_GOAL_BOOTSTRAP },
                      &failure);
}

const kafka_analyzer kafka_greetings_analyzer = {
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&careers),
};
