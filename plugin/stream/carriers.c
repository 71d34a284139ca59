/* carriers.c
 * The dissectors that show a preamble, and may pass on the payload after it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "carriers.h"

#include <epan/conversation.h>
#include <epan/exceptions.h>

#include "opening/preamble.h"
#include "wireshark/builtin.h"
#include "wireshark/item_limit.h"
#include "wireshark/tcp_state.h"

/* The layers above TCP that a packet has so far. */
typedef struct {
    bool has_proxy;
    bool has_tunnel;
    bool has_tls;
    bool has_outer_tunnel; /* that is not inside TLS */
} carrier_layers;

/* The members of a packet_info that carriers change. */
typedef struct {
    address source, destination;
    uint32_t source_port, destination_port, matched_port;
    bool uses_endpoints;
} packet_view;

static int proto_tcp, proto_proxy, proto_socks, proto_http, proto_tls; /* layers_of() looks them up */

static carrier_layers
layers_of(const packet_info *pinfo)
{
    carrier_layers found = {};

    if (proto_tcp <= 0) {
        proto_tcp = proto_get_id_by_filter_name("tcp");
        proto_proxy = proto_get_id_by_filter_name("proxy");
        proto_socks = proto_get_id_by_filter_name("socks");
        proto_http = proto_get_id_by_filter_name("http");
        proto_tls = proto_get_id_by_filter_name("tls");
    }
    for (wmem_list_frame_t *layer = wmem_list_tail(pinfo->layers); layer; layer = wmem_list_frame_prev(layer)) {
        int protocol = GPOINTER_TO_INT(wmem_list_frame_data(layer));
        if (protocol == proto_tcp)
            return found;
        found.has_proxy |= protocol == proto_proxy;
        if (protocol == proto_socks || protocol == proto_http)
            found.has_tunnel = found.has_outer_tunnel = true;
        if (protocol == proto_tls) {
            found.has_tls = true;
            found.has_outer_tunnel = false;
        }
    }
    return (carrier_layers){};
}

bool
kafka_has_tls_in_tunnel(const packet_info *pinfo)
{
    carrier_layers layers = layers_of(pinfo);

    return layers.has_outer_tunnel && layers.has_tls;
}

bool
kafka_has_tls_after_preamble(const kafka_opening *opening, const packet_info *pinfo)
{
    return opening->has_client_hello && (kafka_has_preamble(opening) || kafka_has_tls_in_tunnel(pinfo));
}

bool
kafka_may_tunnel_anything(const kafka_opening *opening)
{
    return opening->has_tunnel && !kafka_has_port(opening->target_port);
}

static packet_view
view_of(const packet_info *pinfo)
{
    return (packet_view){ pinfo->src,      pinfo->dst,        pinfo->srcport,
                          pinfo->destport, pinfo->match_uint, pinfo->use_conv_addr_port_endpoints };
}

static void
set_view(packet_info *pinfo, const packet_view *view)
{
    pinfo->src = view->source;
    pinfo->dst = view->destination;
    pinfo->srcport = view->source_port;
    pinfo->destport = view->destination_port;
    pinfo->match_uint = view->matched_port;
    pinfo->use_conv_addr_port_endpoints = view->uses_endpoints;
}

bool
kafka_leave_tunnel(packet_info *pinfo)
{
    if (pinfo->ptype != PT_TCP || !layers_of(pinfo).has_tunnel)
        return false;
    if (pinfo->net_src.type != AT_NONE) {
        pinfo->src = pinfo->net_src;
        pinfo->dst = pinfo->net_dst;
    }
    kafka_restore_tcp_ports(pinfo);
    return true;
}

/* The dissector of PROXY passes the bytes after a header on with the sequence number of that header. */
static struct tcpinfo *
past_proxy_header(packet_info *pinfo, struct tcpinfo *tcp, const kafka_opening *opening)
{
    struct tcpinfo *past = wmem_memdup(pinfo->pool, tcp, sizeof *tcp);

    past->seq += kafka_preamble_ahead(pinfo, tcp, opening);
    return past;
}

static G_GNUC_NO_INLINE int
call_as_tcp(dissector_t dissect, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    const carrier_layers layers = layers_of(pinfo);

    if (!layers.has_proxy && !layers.has_tunnel)
        return dissect(tvb, pinfo, tree, data);

    const packet_view of_carrier = view_of(pinfo);
    void *volatile passed = data;
    volatile int taken = 0;

    pinfo->use_conv_addr_port_endpoints = false;
    kafka_leave_tunnel(pinfo);

    const kafka_opening *opening = kafka_opening_of(pinfo);
    if (opening)
        pinfo->match_uint = kafka_server_port_of(opening);
    if (opening && data && layers.has_proxy && !layers.has_tunnel && !layers.has_tls)
        passed = past_proxy_header(pinfo, data, opening);
    TRY
    {
        taken = dissect(tvb, pinfo, tree, passed);
    }
    FINALLY
    {
        set_view(pinfo, &of_carrier);
    }
    ENDTRY;
    return taken;
}

int
kafka_call_without_carrier(dissector_t dissect, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    const wmem_list_frame_t *last = wmem_list_tail(pinfo->layers);

    if (last && GPOINTER_TO_INT(wmem_list_frame_data(last)) == proto_tcp) /* the usual case */
        return dissect(tvb, pinfo, tree, data);
    return call_as_tcp(dissect, tvb, pinfo, tree, data);
}

uint32_t
kafka_preamble_ahead(packet_info *pinfo, const struct tcpinfo *tcp, const kafka_opening *opening)
{
    const kafka_opening_side *side = &opening->sides[kafka_direction_index(pinfo)];

    if (!side->has_preamble || pinfo->num > opening->last_preamble_frame)
        return 0;

    uint32_t sequence = tcp->seq + kafka_sequence_offset(kafka_tcp_flow_of(pinfo));
    return kafka_preamble_within(opening, side, pinfo->num, sequence, UINT32_MAX);
}

static void
show_proxy_header(heur_dtbl_entry_t *proxy, tvbuff_t *header, packet_info *pinfo, proto_tree *tree, void *data)
{
    const char *protocol = pinfo->current_proto, *heuristics = pinfo->heur_list_name;
    uint16_t can_desegment = pinfo->can_desegment;
    conversation_t *conversation = find_or_create_conversation(pinfo);
    dissector_handle_t owner = conversation_get_dissector(conversation, 0);

    TRY
    {
        call_heur_dissector_direct(proxy, header, pinfo, tree, data);
    }
    CATCH_BOUNDS_AND_DISSECTOR_ERRORS
    { /* such as when its length is too small for the addresses */
        kafka_show_exception(header, pinfo, tree, EXCEPT_CODE, GET_MESSAGE);
    }
    ENDTRY;
    conversation_set_dissector(conversation, owner); /* Newer versions of that dissector claim the connection. */
    pinfo->current_proto = protocol;
    pinfo->heur_list_name = heuristics;
    pinfo->can_desegment = can_desegment; /* The message after the header may need more segments. */
}

static uint32_t
dissect_proxy_header(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    uint32_t captured = tvb_captured_length(tvb);
    uint32_t length = kafka_proxy_header_length(tvb_get_ptr(tvb, 0, (int)captured), captured);
    heur_dtbl_entry_t *proxy = length > 0 ? find_heur_dissector_by_unique_short_name("proxy_tcp") : NULL;

    if (!proxy)
        return 0;
    if (length <= captured) {
        show_proxy_header(proxy, tvb_new_subset_length(tvb, 0, (int)length), pinfo, tree, data);
        return length;
    }
    if (!pinfo->can_desegment || captured < tvb_reported_length(tvb))
        return 0;
    pinfo->desegment_offset = 0;
    pinfo->desegment_len = DESEGMENT_ONE_MORE_SEGMENT;
    return captured;
}

uint32_t
kafka_dissect_preamble(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, struct tcpinfo *tcp,
                       const kafka_opening *opening, uint32_t length)
{
    if (!opening->has_tunnel)
        return dissect_proxy_header(tvb, pinfo, tree, tcp);

    /* HTTP's heuristic shows a tunnel by itself. But an answer after the first payload would let it take that too. */
    if (opening->early_payload_frame == 0 || pinfo->num < opening->early_payload_frame)
        return 0;
    call_data_dissector(tvb_new_subset_length(tvb, 0, (int)length), pinfo, tree);
    return length;
}
