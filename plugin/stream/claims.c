/* claims.c
 * Whether the plugin may take a connection that Wireshark gives to another dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "claims.h"

#include <epan/conversation.h>

#include "conversation/apis.h"
#include "observer/broker_ports.h"
#include "opening/left_connections.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/http_requests.h"
#include "wireshark/scripts.h"

#define MAX_LOST_PREAMBLE 512 /* bytes */

static dissector_handle_t probe;

void
kafka_set_probe_handle(dissector_handle_t handle)
{
    probe = handle;
}

static dissector_table_t
tcp_ports(void)
{
    static dissector_table_t table;

    if (!table)
        table = find_dissector_table("tcp.port");
    return table;
}

/* Returns -1 if the port has no dissector. */
static int
protocol_at(uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(tcp_ports(), port);

    return handle ? dissector_handle_get_protocol_index(handle) : -1;
}

/* Has the user said what the port carries: with Decode As, a preference or a script? Kafka's ports count too. */
static bool
is_assigned(uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(tcp_ports(), port);

    if (!handle)
        return false;
    return dissector_is_uint_changed(tcp_ports(), port) || handle == kafka_handle() ||
           handle == find_dissector("kafka_0_7") || kafka_is_script(protocol_at(port));
}

bool
kafka_may_look_for_kafka(const packet_info *pinfo, const kafka_opening *opening)
{
    if (!kafka_plugin_is_chosen())
        return false;
    if (opening->has_tunnel && kafka_has_port(kafka_server_port_of(opening))) /* HTTP's heuristic may have taken it. */
        return true;

    /* Decode As can also leave a port without any dissector. */
    return !is_assigned(pinfo->destport) && !is_assigned(pinfo->srcport) &&
           !dissector_is_uint_changed(tcp_ports(), pinfo->destport) &&
           find_heur_dissector_by_unique_short_name("kafka_tcp")->enabled;
}

/*
 * SMPP's heuristic takes many Kafka responses for its own, IMAP's dissector takes any binary data for TLS, and some
 * dissectors claim each connection of their port.
 */
static bool
is_weak_owner(dissector_handle_t owner, const packet_info *pinfo)
{
    int protocol = dissector_handle_get_protocol_index(owner);

    if (protocol <= 0)
        return false;
    return protocol == proto_get_id_by_filter_name("smpp") || protocol == proto_get_id_by_filter_name("tls") ||
           protocol == protocol_at(pinfo->destport) || protocol == protocol_at(pinfo->srcport);
}

/* If a part of a preamble is lost or late, the payload may begin a little after the first byte that is known. */
static bool
may_start_payload(const packet_info *pinfo, const kafka_opening *opening, uint32_t sequence)
{
    bool may_lack_bytes = opening->has_gap || opening->state == KAFKA_OPENING_AWAITING;

    return kafka_direction_index(pinfo) == opening->client &&
           sequence - opening->sides[opening->client].start <= (may_lack_bytes ? MAX_LOST_PREAMBLE : 0);
}

static bool
has_strong_owner(const conversation_t *conversation, dissector_handle_t owner, const packet_info *pinfo)
{
    return (owner && !is_weak_owner(owner, pinfo)) || kafka_has_http_message(conversation);
}

kafka_claim
kafka_claim_on(packet_info *pinfo, const kafka_opening *opening, uint32_t sequence)
{
    if (opening->has_client_hello || !kafka_may_look_for_kafka(pinfo, opening))
        return KAFKA_ASSIGNED;

    conversation_t *conversation = kafka_find_tcp_conversation(pinfo);
    if (!conversation)
        return KAFKA_ASSIGNED;

    dissector_handle_t owner = conversation_get_dissector(conversation, pinfo->num);
    if (owner && owner == probe)
        return KAFKA_OPEN_TO_HEURISTIC;

    /* A dissector that has read a preamble, or misread it, has no claim on what follows. */
    bool is_after_preamble = kafka_has_preamble(opening) && opening->state != KAFKA_OPENING_OTHER;
    if (!is_after_preamble && has_strong_owner(conversation, owner, pinfo))
        return KAFKA_ASSIGNED;
    if (opening->has_syn || kafka_has_preamble(opening)) {
        if (protocol_at(kafka_server_port_of(opening)) < 0 || may_start_payload(pinfo, opening, sequence))
            return KAFKA_OPEN_TO_HEURISTIC;
        return KAFKA_LEFT_TO_OWNER;
    }

    /* The body of an HTTP message often begins a segment, and the capture may begin with it. */
    bool may_be_http = kafka_is_http_port(pinfo->destport) || kafka_is_http_port(pinfo->srcport);
    return may_be_http ? KAFKA_LEFT_TO_OWNER : KAFKA_OPEN_TO_HEURISTIC;
}

static uint32_t
length_of(const kafka_tcp_segment *request)
{
    return KAFKA_SIZE_LENGTH + pntoh32(request->payload);
}

bool
kafka_needs_confirmation(const packet_info *pinfo, const kafka_opening *opening, const kafka_tcp_segment *request)
{
    if (opening->has_syn || kafka_has_preamble(opening) || length_of(request) <= request->length)
        return false;

    uint32_t server = kafka_likely_server_port(opening);
    return kafka_is_foreign_port(server) && !(server == pinfo->destport && kafka_may_be_broker(server));
}

bool
kafka_confirm_request(packet_info *pinfo, kafka_opening *opening, const kafka_tcp_segment *request)
{
    if (!kafka_needs_confirmation(pinfo, opening, request))
        return true;
    if (opening->awaited_request != 0 && opening->awaited_request == request->sequence)
        return true;
    kafka_leave_connection(opening, pinfo);
    opening->awaited_request = request->sequence + length_of(request);
    return false;
}
