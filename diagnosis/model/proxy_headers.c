/* proxy_headers.c
 * Connections that fail because a listener does not read the header of the PROXY protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "proxy_headers.h"

#define MAX_REJECTION (5 * KAFKA_SECOND) /* from the start of a connection to a close that rejects its first bytes */
#define MAX_RELAY     KAFKA_SECOND       /* until a proxy passes that close on to its client */

/* The TLS alerts for bytes that are no handshake. */
#define UNEXPECTED_MESSAGE 10
#define INTERNAL_ERROR     80

static kafka_table readers = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* of such headers */
static kafka_table latest = KAFKA_TABLE_OF(kafka_proxy_refusal, "hosts");                  /* by the proxy's host */
static kafka_table refusals = KAFKA_TABLE_OF(kafka_proxy_refusal, "connections", .has_owners = true);

/* A plaintext listener takes the header for the size of a huge request, and a TLS listener for an invalid record. */
static bool
is_unserved(const kafka_connection *connection)
{
    const kafka_tls_state *tls = &connection->tls;

    if (kafka_bytes_sent(connection->from_broker) <= 1) /* a FIN counts as a byte */
        return true;
    /* The alert may precede the ClientHello. */
    return !tls->has_server_hello && tls->broker.alert.frame != 0 &&
           (tls->broker.alert_code == UNEXPECTED_MESSAGE || tls->broker.alert_code == INTERNAL_ERROR);
}

static void
note_close(kafka_connection *connection)
{
    kafka_proxy_refusal refusal = { kafka_ref(connection), connection->closed };

    if (connection->opening->has_proxy_header) {
        if (connection->closed.ns - connection->first_seen.ns > MAX_REJECTION ||
            kafka_table_find(&readers, (kafka_key){ .first = connection->broker }))
            return;
        *(kafka_proxy_refusal *)kafka_table_get(&latest, (kafka_key){ .first = connection->host }) = refusal;
    } else {
        const kafka_proxy_refusal *onward = kafka_table_find(&latest, (kafka_key){ .first = connection->broker->host });
        if (!onward || onward->closed.ns < connection->first_seen.ns ||
            connection->closed.ns - onward->closed.ns > MAX_RELAY)
            return;
        refusal = *onward;
    }
    connection->is_proxy_header_refused = true;
    *(kafka_proxy_refusal *)kafka_table_get(&refusals, kafka_key_of_connection(connection)) = refusal;
}

void
kafka_update_proxy_headers(const kafka_direction *direction, uint32_t new_bytes)
{
    kafka_connection *connection = direction->connection;

    if (!connection->is_established || connection->is_concluded)
        return;
    if (kafka_is_from_client(direction) && connection->tls.broker.alert.frame == 0) /* else it may close first */
        return;
    if (connection->opening->has_proxy_header && new_bytes > 0 && !is_unserved(connection))
        kafka_table_add(&readers, (kafka_key){ .first = connection->broker });
    if (connection->closed.frame == kafka_now.frame && is_unserved(connection))
        note_close(connection);
}

const kafka_proxy_refusal *
kafka_proxy_refusal_of(const kafka_connection *connection)
{
    return kafka_table_find(&refusals, kafka_key_of_connection(connection));
}
