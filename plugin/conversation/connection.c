/* connection.c
 * A TCP connection, as the stream layer, the analysis and the statistics share it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "connection.h"

#include "wireshark/tcp_preferences.h"

void
kafka_set_server(kafka_conversation *conversation, const packet_info *pinfo, bool receiver)
{
    kafka_connection *connection = kafka_connection_of(conversation);

    if (connection->redirect)
        return;
    connection->from_broker = &connection->directions[kafka_direction_index(pinfo) ^ receiver];
    connection->from_client = connection->from_broker->peer;
}

static G_GNUC_NO_INLINE bool
has_addresses_of(const kafka_direction *direction, const packet_info *pinfo)
{
    return addresses_equal(&pinfo->src, &direction->source) && addresses_equal(&pinfo->dst, &direction->peer->source);
}

/* Each segment asks this several times. For IPv4, it calls nothing, and so needs no stack frame. */
bool
kafka_is_in_direction(const kafka_direction *direction, const packet_info *pinfo)
{
    const address *source = &direction->source, *destination = &direction->peer->source;

    if (pinfo->srcport != direction->source_port || pinfo->destport != direction->peer->source_port)
        return false;
    if (pinfo->src.type != AT_IPv4 || pinfo->dst.type != AT_IPv4 || source->type != AT_IPv4 ||
        destination->type != AT_IPv4)
        return has_addresses_of(direction, pinfo);
    return kafka_is_same_host(&pinfo->src, source) && kafka_is_same_host(&pinfo->dst, destination);
}

packet_info *
kafka_view_from(const kafka_direction *direction, packet_info *pinfo)
{
    if (kafka_is_in_direction(direction, pinfo))
        return pinfo;

    packet_info *view = (packet_info *)wmem_memdup(pinfo->pool, pinfo, sizeof *pinfo);
    copy_address_shallow(&view->src, &direction->source);
    copy_address_shallow(&view->dst, &direction->peer->source);
    view->net_src = view->src;
    view->net_dst = view->dst;
    view->ptype = PT_TCP;
    view->srcport = direction->source_port;
    view->destport = direction->peer->source_port;
    view->match_uint = direction->connection->matched_port;
    return view;
}

void
kafka_count_fault(kafka_fault *fault, uint64_t bytes, kafka_arrival where)
{
    if (bytes == 0)
        return;
    if (fault->bytes == 0) {
        fault->first_frame = where.frame;
        fault->first_repeat = where.repeat;
    }
    fault->last_frame = MAX(fault->last_frame, where.frame);
    fault->bytes += bytes;
}

const char *
kafka_missing_request(const kafka_conversation *conversation)
{
    const kafka_direction *both = kafka_connection_of(conversation)->directions;

    /* That preference stalls a direction at a segment that is missing for good. */
    if (both[0].faults.late.bytes + both[1].faults.late.bytes == 0 ||
        both[0].faults.missing.bytes + both[1].faults.missing.bytes > 0 ||
        kafka_tcp_preferences.reassembles_out_of_order)
        return "Request not captured";
    return "Request not captured, or out of order: then the TCP preference \"Reassemble out-of-order segments\" "
           "finds it";
}
