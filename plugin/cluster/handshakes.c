/* handshakes.c
 * The plaintext part of a connection's TLS handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "handshakes.h"

#include "wireshark/tls_handshake.h"

#define MAX_LENGTH   65536 /* bytes of a ClientHello */
#define MAX_SEGMENTS 64

typedef struct {
    wmem_array_t *bytes; /* NULL: nothing more is collected */
    uint32_t next;       /* the sequence number after them */
    unsigned segments;
} flight;

static void end_flight(void *entry);

static kafka_table flights = KAFKA_TABLE_OF(flight, "TLS handshakes", .has_owners = true, .conclude = end_flight);

static void
end_flight(void *entry)
{
    g_clear_pointer(&((flight *)entry)->bytes, wmem_destroy_array);
}

void
kafka_update_handshake(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = direction->connection;
    kafka_tls_handshake facts;

    if (!connection->tls.has_client_hello || direction->peer->last_data.frame != 0 || !kafka_is_from_client(direction))
        return;

    flight *hello = kafka_table_get(&flights, (kafka_key){ .first = &connection->owner });
    if (hello->segments++ == 0)
        *hello = (flight){ wmem_array_new(wmem_file_scope(), 1), segment->sequence, 1 };
    if (!hello->bytes || segment->sequence != hello->next)
        return;
    wmem_array_append(hello->bytes, segment->payload, segment->captured);
    hello->next += segment->captured;

    unsigned length = wmem_array_get_count(hello->bytes);
    bool is_whole = kafka_read_tls_handshake(pinfo, wmem_array_get_raw(hello->bytes), length, &facts);
    if (facts.server_name && *facts.server_name)
        kafka_set_dialed(
            connection, kafka_broker_at(kafka_keep_name(kafka_span_from(facts.server_name)), connection->broker->port));
    if (is_whole || length > MAX_LENGTH || hello->segments > MAX_SEGMENTS)
        end_flight(hello);
}
