/* heuristic.c
 * Finds Kafka on any port by what is said
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "heuristic.h"

#include <epan/conversation.h>
#include <epan/packet.h>

#include "conversation/apis.h"
#include "conversation/connection_table.h"
#include "conversation/heuristics.h"
#include "conversation/sequence.h"
#include "tls.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

/* Are these requests, up to the end of the segment, the first of them beyond doubt? */
static bool
are_requests(tvbuff_t *tvb, packet_info *pinfo)
{
    uint32_t length = tvb_captured_length(tvb);

    if (!kafka_surely_request(tvb, pinfo, false))
        return kafka_surely_begins_request(tvb, pinfo);

    uint32_t offset = KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, 0);
    while (offset < length && length - offset >= KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED) {
        kafka_fit fit = kafka_fit_request(tvb, pinfo, offset);
        if (fit != KAFKA_FITS)
            return fit == KAFKA_FITS_SO_FAR;
        offset += KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, (int)offset);
    }
    return true;
}

/* A response with a small correlation ID and zeros after it can also be read as a Produce request without a client ID. */
static bool
has_client_id(tvbuff_t *tvb)
{
    return tvb_bytes_exist(tvb, KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED, 2) &&
           tvb_get_ntohis(tvb, KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED) > 0;
}

/* The connection is Kafka's from this sequence number on. */
static void
adopt(kafka_direction *direction, packet_info *pinfo, uint32_t sequence)
{
    if (sequence != kafka_first_sequence(direction))
        direction->has_syn = direction->peer->has_syn = false;          /* earlier bytes have passed unseen */
    direction->content = KAFKA_CONTENT_KAFKA;
    conversation_set_dissector_from_frame_number(find_or_create_conversation(pinfo), pinfo->num, kafka_handle());
}

bool
kafka_is_left_to_heuristic(packet_info *pinfo)
{
    if (!kafka_plugin_is_chosen())
        return false;

    dissector_table_t ports = find_dissector_table("tcp.port");
    dissector_handle_t owner = conversation_get_dissector(find_or_create_conversation(pinfo), pinfo->num);

    return !dissector_get_uint_handle(ports, pinfo->destport) && !dissector_is_uint_changed(ports, pinfo->destport) &&
           !dissector_get_uint_handle(ports, pinfo->srcport) &&
           (!owner || dissector_handle_get_protocol_index(owner) == proto_get_id_by_filter_name("smpp")) &&
           find_heur_dissector_by_unique_short_name("kafka_tcp")->enabled;
}

void
kafka_recognize_segment(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_direction **direction)
{
    if (segment->captured < KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED || segment->flags & (TH_SYN | TH_RST) ||
        !kafka_api_of((int16_t)pntoh16(segment->payload + KAFKA_SIZE_LENGTH)) || !kafka_is_left_to_heuristic(pinfo))
        return;

    tvbuff_t *tvb = tvb_new_real_data(segment->payload, segment->captured, (int)segment->length);
    bool is_request = has_client_id(tvb) && are_requests(tvb, pinfo);
    tvb_free(tvb);
    if (is_request && (*direction = kafka_direction_of(pinfo))->tcp)
        adopt(*direction, pinfo, segment->sequence);
}

/*
 * The PROXY dissector passes a payload on with the sequence number of its header and, in newer versions, as another
 * conversation. This returns to TCP's conversation, and gives the payload its own sequence number.
 */
static struct tcpinfo *
leave_proxy(tvbuff_t *tvb, packet_info *pinfo, const struct tcpinfo *segment)
{
    struct tcpinfo *payload = (struct tcpinfo *)wmem_memdup(pinfo->pool, segment, sizeof *segment);

    pinfo->use_conv_addr_port_endpoints = false;
    payload->seq = segment->nxtseq - (segment->flags & TH_FIN ? 1 : 0) - tvb_reported_length(tvb);

    kafka_direction *direction = kafka_direction_of(pinfo);
    if (payload->seq != segment->seq && direction->tcp && direction->content == KAFKA_CONTENT_UNKNOWN)
        direction->after_proxy_header = kafka_raw_sequence(direction, payload->seq);
    return payload;
}

static kafka_heuristic_result
find_in_tcp(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (!kafka_plugin_is_chosen() || pinfo->flags.in_error_pkt || !are_requests(tvb, pinfo))
        return false;
    if (!has_client_id(tvb) && pinfo->srcport != pinfo->destport &&
        pinfo->srcport == kafka_tcp_conversation_of(pinfo).syn_port)
        return false;
    if (data && proto_is_frame_protocol(pinfo->layers, "proxy"))
        data = leave_proxy(tvb, pinfo, (const struct tcpinfo *)data);

    kafka_direction *direction = kafka_direction_of(pinfo);
    if (data && direction->tcp)
        adopt(direction, pinfo, kafka_raw_sequence(direction, ((const struct tcpinfo *)data)->seq));
    kafka_dissect_inner(tvb, pinfo, tree, data);
    return true;
}

static kafka_heuristic_result
find_in_tls(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (!kafka_plugin_is_chosen() || !are_requests(tvb, pinfo))
        return false;
    kafka_is_in_tls(pinfo, kafka_handle());
    kafka_dissect_inner(tvb, pinfo, tree, data);
    return true;
}

void
kafka_handoff_heuristic(void)
{
    heur_dissector_add("tcp", find_in_tcp, "Kafka over TCP", "kafka_tcp", proto_kafka, HEURISTIC_ENABLE);
    heur_dissector_add("tls", find_in_tls, "Kafka over TLS", "kafka_tls", proto_kafka, HEURISTIC_ENABLE);
}
