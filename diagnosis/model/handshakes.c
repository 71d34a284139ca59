/* handshakes.c
 * The plaintext part of a connection's TLS handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "handshakes.h"

#include "certificate_names.h"
#include "diagnosis/wireshark/tls_handshake.h"

#define MAX_LENGTH   65536              /* bytes that are collected of each side */
#define MAX_REACTION (5 * KAFKA_SECOND) /* a broker that closes later has found the connection idle */

/* Certificates are decoded only if the handshake fails, so their bytes are kept until that is known. */
typedef struct {
    kafka_first_segment *of_client, *of_broker; /* NULL: none yet, or they have been read */
    bool is_read;
    kafka_handshake content;
} handshake;

const char kafka_before_refusal[] = "before the refusal";

/* RFC 8446, 6, and RFC 5246, 7.2 */
static const value_string alert_names[] = {
    { 0, "close_notify" },
    { 10, "unexpected_message" },
    { 20, "bad_record_mac" },
    { 22, "record_overflow" },
    { 40, "handshake_failure" },
    { 42, "bad_certificate" },
    { 43, "unsupported_certificate" },
    { 44, "certificate_revoked" },
    { 45, "certificate_expired" },
    { 46, "certificate_unknown" },
    { 47, "illegal_parameter" },
    { 48, "unknown_ca" },
    { 49, "access_denied" },
    { 50, "decode_error" },
    { 51, "decrypt_error" },
    { 70, "protocol_version" },
    { 71, "insufficient_security" },
    { 80, "internal_error" },
    { 86, "inappropriate_fallback" },
    { 90, "user_canceled" },
    { 109, "missing_extension" },
    { 110, "unsupported_extension" },
    { 112, "unrecognized_name" },
    { 116, "certificate_required" },
    { 120, "no_application_protocol" },
    { 0, NULL },
};

const char *
kafka_alert_name(int16_t code)
{
    const char *name = try_val_to_str((uint32_t)code, alert_names);
    char number[sizeof "-32768"];

    snprintf(number, sizeof number, "%d", code);
    return name ? name : kafka_keep_string(number);
}

/* ---------------------------------------------------------------------------------------------------------- content */

static void
free_flights(void *entry)
{
    handshake *known = entry;

    kafka_free_first_segments(&known->of_client);
    kafka_free_first_segments(&known->of_broker);
}

static kafka_table handshakes =
    KAFKA_TABLE_OF(handshake, "TLS handshakes", .has_owners = true, .conclude = free_flights);

static bool
collect(kafka_first_segment **flight, const kafka_tcp_segment *segment)
{
    return segment->captured > 0 && kafka_add_first_segment(flight, segment, MAX_LENGTH);
}

/* Reads the bytes that a side has sent, up to the first gap. */
static kafka_tls_handshake
read_flight(packet_info *pinfo, const kafka_first_segment *flight)
{
    if (!flight)
        return (kafka_tls_handshake){ 0 };

    kafka_joined_bytes joined = kafka_join_first_segments(pinfo->pool, flight, flight->sequence);
    return kafka_read_tls_handshake(pinfo, joined.bytes, joined.length);
}

static void
read_hello(packet_info *pinfo, kafka_connection *connection, handshake *known)
{
    /* A segment that has come early may have turned out to be a part of the preamble. */
    kafka_drop_first_segments(&known->of_client, connection->from_client->opening->start);

    kafka_tls_handshake facts = read_flight(pinfo, known->of_client);
    known->content.offered_version = facts.offered_version;
    known->content.server_name = kafka_keep_string(facts.server_name);
    if (known->content.server_name)
        kafka_set_dialed(connection, kafka_broker_at(known->content.server_name, connection->broker->port));
}

static kafka_presented
presented_in(const kafka_tls_handshake *facts)
{
    return (kafka_presented){
        .is_empty = facts->has_certificate_message && facts->certificate_count == 0,
        .has_validity = facts->certificate.has_validity,
        .not_before = facts->certificate.not_before,
        .not_after = facts->certificate.not_after,
        .names = kafka_list_certificate_names(&facts->certificate),
    };
}

/* A client sends no SNI for an address, and Java sends none for a name without a dot. */
static const char *
missing_name(const kafka_connection *connection, const char *server_name, const kafka_certificate *certificate)
{
    if (!certificate->has_all_names)
        return NULL;
    if (server_name)
        return kafka_certificate_is_for(certificate, server_name) ? NULL : server_name;
    if (kafka_certificate_is_for(certificate, connection->broker->host) ||
        kafka_certificate_is_for(certificate, connection->dialed->host) || kafka_has_short_name(certificate))
        return NULL;
    return connection->dialed->host;
}

static void
read_certificates(packet_info *pinfo, const kafka_connection *connection, handshake *known)
{
    kafka_tls_handshake client = read_flight(pinfo, known->of_client), broker = read_flight(pinfo, known->of_broker);
    kafka_handshake *content = &known->content;

    content->version = broker.version;
    content->has_certificate_request = broker.has_certificate_request;
    content->of_client = presented_in(&client);
    content->of_broker = presented_in(&broker);
    if (content->offered_version != 0)
        content->missing_name = missing_name(connection, content->server_name, &broker.certificate);
}

static bool
has_succeeded(const kafka_connection *connection)
{
    const kafka_tls_state *tls = &connection->tls;

    return connection->responses > 0 || (tls->has_application_data && (tls->is_accepted || tls->broker.is_lost));
}

void
kafka_update_handshake(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = direction->connection;
    const kafka_tls_state *tls = &connection->tls;
    bool has_hello = kafka_has_seen_hello(connection);
    bool may_be_in_hello =
        segment->captured > 0 && kafka_is_from_client(direction) && kafka_is_undecided(connection->opening);

    if (!(has_hello || may_be_in_hello) || connection->is_concluded)
        return;

    handshake *known = kafka_table_get(&handshakes, kafka_key_of_connection(connection));
    if (known->is_read)
        return;
    if (!kafka_is_from_client(direction))
        collect(&known->of_broker, segment);
    else if (collect(&known->of_client, segment) && has_hello && known->content.offered_version == 0)
        read_hello(pinfo, connection, known);
    if (!has_hello)
        return;

    bool has_stopped = tls->client.alert.frame != 0 || tls->broker.alert.frame != 0 || connection->closed.frame != 0;
    known->is_read = has_stopped || has_succeeded(connection);
    if (has_stopped && known->of_broker && !has_succeeded(connection))
        read_certificates(pinfo, connection, known);
    if (known->is_read)
        free_flights(known);
}

kafka_handshake
kafka_handshake_of(const kafka_connection *connection)
{
    const handshake *known = kafka_table_find(&handshakes, kafka_key_of_connection(connection));

    return known ? known->content : (kafka_handshake){ 0 };
}

/* ---------------------------------------------------------------------------------------------------------- the end */

/* Were the headers of all its records captured, and its FIN if there is one? */
static bool
is_seen_whole(const kafka_direction *direction, const kafka_tls_side *side)
{
    uint32_t unseen = (uint32_t)kafka_end_of_sent(direction) - side->next_record;

    return !side->is_lost && unseen <= (direction->fin != 0);
}

/* An encrypted alert may be the close_notify that answers the client's close, or that ends an idle connection. */
static bool
is_dropped(const kafka_connection *connection)
{
    const kafka_tls_state *tls = &connection->tls;
    kafka_moment end = tls->broker.alert.frame != 0 ? tls->broker.alert : connection->closed;
    bool has_client_closed_first = connection->closed_by == KAFKA_CLIENT && connection->closed.frame <= end.frame;

    if (tls->is_accepted || tls->is_left || !connection->has_ended || has_client_closed_first)
        return false;
    return end.ns - connection->from_client->last_data.ns <= MAX_REACTION &&
           is_seen_whole(connection->from_client, &tls->client) && is_seen_whole(connection->from_broker, &tls->broker);
}

kafka_handshake_end
kafka_end_of_handshake(const kafka_connection *connection)
{
    const kafka_tls_state *tls = &connection->tls;
    int16_t client_alert = tls->client.alert_code;

    if (!kafka_has_seen_hello(connection))
        return KAFKA_HANDSHAKE_UNKNOWN;
    if (has_succeeded(connection))
        return KAFKA_HANDSHAKE_SUCCEEDED;
    if (tls->broker.alert.frame != 0 && tls->broker.alert_code != KAFKA_ENCRYPTED_ALERT && !tls->is_left)
        return KAFKA_HANDSHAKE_REFUSED;
    if (!tls->has_server_hello) /* a FIN counts as a byte */
        return connection->closed_by == KAFKA_BROKER && kafka_bytes_sent(connection->from_broker) <= 1
                   ? KAFKA_HANDSHAKE_IGNORED
                   : KAFKA_HANDSHAKE_UNKNOWN;
    if (tls->client.alert.frame != 0 && tls->is_left)
        return client_alert == KAFKA_ALERT_CLOSE_NOTIFY || client_alert == KAFKA_ALERT_USER_CANCELED
                   ? KAFKA_HANDSHAKE_UNKNOWN
                   : KAFKA_HANDSHAKE_REJECTED;
    if (is_dropped(connection))
        return KAFKA_HANDSHAKE_DROPPED;
    if (tls->has_application_data)
        return KAFKA_HANDSHAKE_SUCCEEDED;
    return connection->closed_by == KAFKA_CLIENT && !tls->client.is_lost ? KAFKA_HANDSHAKE_ABANDONED
                                                                         : KAFKA_HANDSHAKE_UNKNOWN;
}
