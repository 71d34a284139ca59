/* other_protocols.c
 * Connections to a usual port of Kafka that carry something else
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "other_protocols.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "observer/broker_ports.h"
#include "wireshark/builtin.h"
#include "wireshark/needs.h"
#include "wireshark/tls_record.h"

#define MIN_FULL_SEGMENT   500 /* bytes; a sender fills its segments until its message ends */
#define MIN_OTHER_REQUESTS 2   /* in the middle of a connection, where one may be the rest of a Kafka request */
#define API_KEY_END        (KAFKA_SIZE_LENGTH + 2)

/* How the client takes its turns. */
typedef struct {
    uint32_t next_request; /* the sequence number after the client's last segment */
    bool has_paused;       /* that segment was not full */
    bool is_answered;      /* the server has sent something since */
    bool has_greeting;     /* the server spoke first */
    unsigned other_requests;
} dialog;

static kafka_table dialogs = KAFKA_TABLE_OF(dialog, "connections", .has_owners = true);

static dialog *
dialog_of(const kafka_connection *connection)
{
    return kafka_table_get(&dialogs, kafka_key_of_connection(connection));
}

static bool
begins_with_tls_record(const kafka_tcp_segment *segment)
{
    return kafka_tls_record_at(segment->payload, segment->captured).type != KAFKA_TLS_NO_RECORD;
}

/*
 * Do the bytes with which a client begins a message rule out Kafka, also in TLS? Many protocols
 * have a size and then zeros, which is the API key of Produce; but the heuristic would have recognized a real one.
 */
static bool
is_other_request(const kafka_tcp_segment *segment)
{
    if (segment->captured < API_KEY_END || begins_with_tls_record(segment))
        return false;

    int16_t api_key = (int16_t)pntoh16(segment->payload + KAFKA_SIZE_LENGTH);
    return kafka_impossible_size((int32_t)pntoh32(segment->payload)) || !kafka_api_of(api_key) ||
           (api_key == KAFKA_API_PRODUCE && segment->captured == segment->length);
}

/* Without the SYN, a request begins where the client has paused, and the server has answered. */
static bool
has_other_requests(const kafka_direction *direction, const kafka_tcp_segment *segment)
{
    dialog *turns = dialog_of(direction->connection);

    if (!kafka_is_from_client(direction)) {
        turns->is_answered = true;
        return false;
    }

    bool is_request = turns->has_paused && turns->is_answered && segment->sequence == turns->next_request;
    turns->next_request = segment->sequence + segment->length;
    turns->has_paused = segment->length < MIN_FULL_SEGMENT;
    turns->is_answered = false;
    if (is_request && is_other_request(segment))
        turns->other_requests++;
    return turns->other_requests >= MIN_OTHER_REQUESTS;
}

static bool
is_http(const char *protocol)
{
    return protocol && g_str_has_prefix(protocol, "http");
}

/* Heuristics may claim any bytes in the middle of a connection, so they count only at its start, or for HTTP. */
static bool
shows_other_protocol(const packet_info *pinfo, const kafka_direction *direction, const kafka_tcp_segment *segment,
                     bool is_start)
{
    const kafka_connection *connection = direction->connection;
    const char *other =
        direction->content == KAFKA_CONTENT_KAFKA ? NULL : kafka_other_protocol(pinfo, connection->opening->has_tunnel);

    /* A TLS client that gets plain text has reached the wrong server, unless that begins TLS after its greeting. */
    if (kafka_has_seen_hello(connection) && !connection->tls.has_server_hello)
        return !kafka_is_from_client(direction) && begins_with_tls_record(segment) &&
               dialog_of(connection)->has_greeting;
    if (is_http(other) || (other && direction->content == KAFKA_CONTENT_TEXT))
        return true;
    if (connection->is_dissected)
        return false;
    if (is_start && kafka_is_from_client(direction))
        return other || is_other_request(segment);
    if (is_start && kafka_bytes_sent(direction->peer) == 0) /* a broker never speaks first */
        return !begins_with_tls_record(segment);
    return !connection->tls.is_used && has_other_requests(direction, segment);
}

/*
 * A broker answers another protocol with nothing, or with a TLS alert. But it ignores ALPN, so the handshake of an
 * HTTPS probe succeeds: that counts only at an endpoint where no TLS connection may be Kafka's.
 */
static bool
is_other_answer(const packet_info *pinfo, const kafka_connection *connection, const kafka_tcp_segment *segment,
                bool is_start)
{
    if (connection->tls.is_used)
        return is_http(kafka_other_protocol(pinfo, connection->opening->has_tunnel)) ||
               (connection->tls.has_server_hello && !connection->broker->has_unknown_tls);
    return !begins_with_tls_record(segment) &&
           (is_start || kafka_other_protocol(pinfo, connection->opening->has_tunnel));
}

/* A tunnel counts like a connection to its target, which is examined only if it is made, and to a broker's port. */
static bool
is_tunnel_elsewhere(const kafka_opening *opening)
{
    return opening->has_tunnel &&
           (opening->state == KAFKA_OPENING_AWAITING || !kafka_may_be_broker(opening->target_port));
}

/* Without a statistic, findings are shown in the packets. Those of HTTPS must look as they do without the plugin. */
static bool
is_other_tls(const kafka_connection *connection)
{
    const kafka_opening *opening = connection->opening;
    const kafka_broker *server = connection->broker;
    bool is_known_broker =
        kafka_has_port(server->port) || kafka_broker_of(connection)->is_advertised || server->has_responded;

    if (opening->offers_http && !is_known_broker && !kafka_statistic_needs(KAFKA_NEEDS_TLS_ON_ANY_PORT))
        return true;
    return opening->has_client_hello && kafka_has_other_protocol(opening);
}

void
kafka_look_for_other_protocol(const packet_info *pinfo, const kafka_direction *direction,
                              const kafka_tcp_segment *segment, uint32_t new_bytes)
{
    kafka_connection *connection = direction->connection;
    bool is_start =
        (connection->begins_with_syn || connection->opening->has_tunnel) && kafka_bytes_sent(direction) == new_bytes;
    bool is_from_client = kafka_is_from_client(direction);
    const kafka_opening *opening = connection->opening;

    if (is_tunnel_elsewhere(opening)) {
        connection->is_foreign = true;
        return;
    }
    if (new_bytes == 0)
        return;
    if (is_start && !is_from_client && kafka_bytes_sent(direction->peer) == 0)
        dialog_of(connection)->has_greeting = !begins_with_tls_record(segment);
    if (is_start && is_from_client && (kafka_has_seen_hello(connection) || opening->has_tunnel))
        connection->is_foreign = false; /* What the client sends decides, whatever the server has shown before. */
    if (is_other_tls(connection))
        connection->is_foreign = true;
    else if (!connection->is_foreign)
        connection->is_foreign = shows_other_protocol(pinfo, direction, segment, is_start);
    if (is_from_client)
        return;

    kafka_broker *server = connection->broker;
    if (connection->is_foreign) {
        server->is_foreign = server->is_foreign || is_other_answer(pinfo, connection, segment, is_start);
    } else if (connection->tls.is_used) {
        server->has_unknown_tls = true;
        server->is_foreign = false;
    }
}
