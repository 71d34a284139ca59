/* lookup.c
 * Finds the connection of the cluster model that a packet belongs to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "lookup.h"

#include <epan/conversation.h>
#include <epan/dissectors/packet-tcp.h>

#include "cluster/table.h"
#include "demand.h"

#define CACHE_SIZE 1024

/* Wireshark's own lookup of a conversation costs more than the rest of a segment's analysis. */
static kafka_connection *cache[CACHE_SIZE];

static kafka_table other_ports = KAFKA_TABLE_OF(uint64_t); /* numbers of segments */
static uint32_t busiest_port;
static uint64_t busiest_count;

static void
count_other_port(uint32_t port)
{
    uint64_t *count =
        kafka_findings_are_required() ? kafka_table_get(&other_ports, (kafka_key){ .number = port }) : NULL;

    if (count && ++*count > busiest_count) {
        busiest_count = *count;
        busiest_port = port;
    }
}

uint32_t
kafka_busiest_other_port(void)
{
    return busiest_port;
}

void
kafka_reset_lookup(void)
{
    busiest_count = busiest_port = 0;
    memset(cache, 0, sizeof cache);
}

static kafka_connection **
cache_entry(const packet_info *pinfo)
{
    return &cache[(pinfo->srcport + pinfo->destport) % CACHE_SIZE];
}

static bool
has_endpoints(const kafka_connection *connection, const packet_info *pinfo)
{
    bool is_from_client = kafka_is_from_client(connection, pinfo);

    return (is_from_client ? pinfo->srcport : pinfo->destport) == connection->client_port &&
           (is_from_client || pinfo->srcport == connection->broker->port) &&
           addresses_equal(is_from_client ? &pinfo->src : &pinfo->dst, &connection->client_address) &&
           addresses_equal(is_from_client ? &pinfo->dst : &pinfo->src, &connection->broker_address);
}

static bool
is_assigned_in(const char *table, uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(find_dissector_table(table), port);

    return handle && dissector_handle_get_protocol_index(handle) == proto_kafkashark;
}

/* Higher ports of this pattern are also the ephemeral ones of clients. */
static bool
is_customary(uint32_t port)
{
    return port < 30000 && port % 10000 >= 9092 && port % 10000 <= 9099;
}

static bool
may_be_broker(uint32_t port)
{
    return kafka_is_broker_port((uint16_t)port) || is_customary(port) || is_assigned_in("tcp.port", port) ||
           is_assigned_in("tls.port", port);
}

static uint32_t
stream_of(packet_info *pinfo)
{
    return get_tcp_conversation_data(NULL, pinfo)->stream;
}

kafka_connection *
kafka_connection_of_message(packet_info *pinfo, const kafka_message_summary *message)
{
    kafka_connection *connection = message->conversation->connection;

    if (!connection) {
        connection = kafka_add_connection(pinfo, stream_of(pinfo), message->is_request);
        if (!connection)
            return NULL;
        const struct tcp_analysis *tcp = get_tcp_conversation_data(NULL, pinfo);
        if (connection->opened.frame == 0 && tcp->server_port != 0) /* its SYN came before the port was known */
            connection->opened =
                (kafka_moment){ find_or_create_conversation(pinfo)->setup_frame, message->first_segment.time };
        connection->conversation = message->conversation;
        message->conversation->connection = connection;
    }
    connection->messages++;
    connection->has_incomplete |= message->incomplete != KAFKA_COMPLETE;
    connection->is_second_leg = message->is_second_leg;
    return connection;
}

kafka_connection *
kafka_connection_of_segment(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = *cache_entry(pinfo);

    if (!connection || segment->flags & TH_SYN || !has_endpoints(connection, pinfo)) {
        bool is_from_client = segment->flags & TH_SYN ? !(segment->flags & TH_ACK) : may_be_broker(pinfo->destport);
        if (!may_be_broker(is_from_client ? pinfo->destport : pinfo->srcport)) {
            count_other_port(MIN(pinfo->srcport, pinfo->destport));
            return NULL;
        }
        uint32_t stream = stream_of(pinfo);
        connection = kafka_find_connection(stream);
        if (!connection)
            connection = kafka_add_connection(pinfo, stream, is_from_client);
        *cache_entry(pinfo) = connection;
    }
    if (connection && !connection->conversation && segment->length > 0)
        connection->conversation = conversation_get_proto_data(find_or_create_conversation(pinfo), proto_kafkashark);
    return connection;
}
