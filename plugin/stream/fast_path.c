/* fast_path.c
 * Lets the segments of established connections skip Wireshark's link, IP and TCP dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "fast_path.h"

#include <wiretap/wtap.h>
#include <wsutil/wslog.h>

#include "conversation/connection_table.h"
#include "conversation/sequence.h"
#include "decryption.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/frame_headers.h"
#include "wireshark/internals.h"
#include "wireshark/item_limit.h"
#include "wireshark/listeners.h"
#include "wireshark/passes.h"
#include "wireshark/scripts.h"

#define LINK_TABLE    "wtap_encap"
#define CONTROL_FLAGS (TH_SYN | TH_FIN | TH_RST | TH_URG | TH_ACK)

static kafka_pref_bool is_wanted = true;
static enum {
    UNDECIDED,
    OPEN,
    CLOSED
} state;
static dissector_handle_t originals[KAFKA_LINK_COUNT];
static uint64_t taken;

/* Is there nothing left that only the dissector decides: the protocol, the server, where the stream begins? */
static bool
is_established(const kafka_direction *direction, const kafka_tcp_segment *segment)
{
    const kafka_connection *connection = direction->connection;
    const kafka_direction *sender = segment->length == 0 ? direction->peer : direction; /* of the bytes in question */
    bool is_plaintext = sender->content == KAFKA_CONTENT_KAFKA && !direction->inner;

    if (!direction->is_followed || connection->has_ended || connection->redirect)
        return false;
    if (!connection->conversation.sure_of_server || connection->conversation.framing == KAFKA_FRAMING_UNKNOWN)
        return false;
    return (is_plaintext || kafka_decrypts_alone(connection)) &&
           direction->faults.undecrypted.bytes + direction->peer->faults.undecrypted.bytes == 0;
}

static void
set_endpoints(packet_info *pinfo, const kafka_frame_headers *from, port_type type)
{
    pinfo->src = pinfo->net_src = from->source;
    pinfo->dst = pinfo->net_dst = from->destination;
    pinfo->srcport = from->source_port;
    pinfo->destport = from->destination_port;
    pinfo->ptype = type;
}

static bool
take_frame(kafka_link link, tvbuff_t *tvb, packet_info *pinfo)
{
    static const kafka_frame_headers none;
    uint32_t captured = tvb_captured_length(tvb);
    kafka_frame_headers headers;

    if (wmem_list_count(pinfo->layers) != 1 || /* another link layer carries this one */
        !kafka_read_frame_headers(link, tvb_get_ptr(tvb, 0, (int)captured), captured, tvb_reported_length(tvb),
                                  &headers) ||
        (headers.segment.flags & CONTROL_FLAGS) != TH_ACK)
        return false;
    set_endpoints(pinfo, &headers, PT_TCP);

    const kafka_direction *direction = kafka_continue_connection(pinfo, tvb, &headers.segment, is_established);
    if (!direction) {
        set_endpoints(pinfo, &none, PT_NONE);
        return false;
    }
    kafka_tap_segment(pinfo, direction->connection->stream, &headers.segment);
    taken++;
    return true;
}

static int
dissect_link(kafka_link link, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (take_frame(link, tvb, pinfo))
        return (int)tvb_captured_length(tvb);
    return call_dissector_only(originals[link], tvb, pinfo, tree, data);
}

static int
dissect_ethernet(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return dissect_link(KAFKA_LINK_ETHERNET, tvb, pinfo, tree, data);
}

static int
dissect_sll(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return dissect_link(KAFKA_LINK_SLL, tvb, pinfo, tree, data);
}

static int
dissect_sll2(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return dissect_link(KAFKA_LINK_SLL2, tvb, pinfo, tree, data);
}

static struct {
    uint32_t encapsulation;
    dissector_t dissect;
    dissector_handle_t handle;
} links[KAFKA_LINK_COUNT] = {
    [KAFKA_LINK_ETHERNET] = { WTAP_ENCAP_ETHERNET, dissect_ethernet, NULL },
    [KAFKA_LINK_SLL] = { WTAP_ENCAP_SLL, dissect_sll, NULL },
    [KAFKA_LINK_SLL2] = { WTAP_ENCAP_SLL2, dissect_sll2, NULL },
};

/*
 * In a single pass, tshark gives all frames a tree and columns, or none. A filter needs a tree. A Lua dissector needs
 * neither to see the other layers.
 */
void
kafka_consider_fast_path(const packet_info *pinfo, const proto_tree *tree)
{
    if (state != UNDECIDED || !is_wanted || !kafka_is_only_pass)
        return;
    state = CLOSED;
    if (!KAFKA_USES_INTERNALS || KAFKA_SEPARATES_STREAMS_BY_LINK)
        return;

    bool needs_other_layers = tree || pinfo->cinfo || kafka_other_layers_are_tapped() || kafka_has_lua_protocol();
    if (needs_other_layers)
        return;
    state = OPEN;
    for (unsigned i = 0; i < KAFKA_LINK_COUNT; i++) {
        originals[i] = dissector_get_uint_handle(find_dissector_table(LINK_TABLE), links[i].encapsulation);
        if (originals[i])
            dissector_change_uint(LINK_TABLE, links[i].encapsulation, links[i].handle);
    }
}

static void
close_path(void)
{
    for (unsigned i = 0; state == OPEN && i < KAFKA_LINK_COUNT; i++)
        if (originals[i])
            dissector_change_uint(LINK_TABLE, links[i].encapsulation, originals[i]);
    if (is_wanted)
        ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_INFO, "%" PRIu64 " frames took the fast path", taken);
    state = UNDECIDED;
    taken = 0;
}

void
kafka_register_fast_path(module_t *module)
{
    for (unsigned i = 0; i < KAFKA_LINK_COUNT; i++)
        links[i].handle = create_dissector_handle(links[i].dissect, -1);
    prefs_register_bool_preference(module, "fast_path", "For tshark only: skip the IP and TCP dissectors",
                                   "For Kafka's statistics in tshark -q: established connections bypass the link, "
                                   "IP, TCP and TLS dissectors. The results stay the same. It has no effect with a "
                                   "packet list, a filter, other statistics, Lua dissectors or two passes",
                                   &is_wanted);
    register_cleanup_routine(close_path);
}
