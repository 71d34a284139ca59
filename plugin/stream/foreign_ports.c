/* foreign_ports.c
 * Finds plaintext Kafka on the ports that Wireshark assigns to other protocols
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "foreign_ports.h"

#include <epan/conversation.h>

#include "carriers.h"
#include "claims.h"
#include "conversation/connection_table.h"
#include "conversation/sequence.h"
#include "observer/broker_ports.h"
#include "recognition.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

static dissector_handle_t probe_handle;

static int
take_requests(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, struct tcpinfo *tcp, uint32_t preamble)
{
    kafka_direction *direction = kafka_direction_of(pinfo);

    if (!direction->tcp)
        return 0;
    kafka_adopt_connection(direction, pinfo, kafka_raw_sequence(direction, tcp->seq) + preamble);
    pinfo->can_desegment = pinfo->saved_can_desegment; /* Each level of dissectors lowers it. */
    return call_dissector_only(kafka_handle(), tvb, pinfo, tree, tcp);
}

static int
step_back(packet_info *pinfo)
{
    kafka_set_tcp_dissector(pinfo, 0, NULL);
    return 0;
}

/* The first bytes of a preamble may not show yet what it is. A tunnel may also follow a PROXY header. */
static bool
may_be_tunnel(const kafka_opening *opening)
{
    return opening->has_tunnel || (kafka_has_preamble(opening) && !opening->has_proxy_header);
}

static int
probe(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (PINFO_FD_VISITED(pinfo) || pinfo->flags.in_error_pkt || !data)
        return 0;

    /* The dissector of a tunnel must see its first payload, or else a later pass does not show its preamble. */
    const kafka_opening *opening = kafka_opening_of_payload(tvb, pinfo, data);
    if (!opening || opening->has_client_hello || opening->state == KAFKA_OPENING_OTHER || may_be_tunnel(opening))
        return step_back(pinfo);

    uint32_t preamble = kafka_preamble_ahead(pinfo, data, opening);
    if (preamble >= tvb_captured_length(tvb))
        return 0;

    tvbuff_t *payload = preamble > 0 ? tvb_new_subset_remaining(tvb, (int)preamble) : tvb;
    if (kafka_is_from_kafka_client(payload, pinfo, kafka_direction_index(pinfo) != opening->client) &&
        kafka_may_look_for_kafka(pinfo, opening))
        return take_requests(tvb, pinfo, tree, data, preamble);
    return tvb_get_uint8(payload, 0) != 0 ? step_back(pinfo) : 0; /* A size below 16 MiB begins with a zero. */
}

void
kafka_watch_foreign_ports(packet_info *pinfo, const kafka_opening *opening)
{
    if (!kafka_is_foreign_port(pinfo->destport) && !kafka_is_foreign_port(pinfo->srcport))
        return;

    conversation_t *conversation = kafka_find_tcp_conversation(pinfo);
    if (conversation && !conversation_get_dissector(conversation, pinfo->num) &&
        kafka_may_look_for_kafka(pinfo, opening))
        conversation_set_dissector(conversation, probe_handle);
}

void
kafka_handoff_foreign_ports(void)
{
    probe_handle = create_dissector_handle(probe, -1); /* Without a protocol, it adds no layer to a frame. */
    kafka_set_probe_handle(probe_handle);
}
