/* heuristic.c
 * Finds Kafka on any port by what is said
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "heuristic.h"

#include <epan/packet.h>

#include "carriers.h"
#include "claims.h"
#include "conversation/apis.h"
#include "conversation/connection_table.h"
#include "conversation/sequence.h"
#include "foreign_ports.h"
#include "foreign_tls.h"
#include "opening/left_connections.h"
#include "recognition.h"
#include "tls.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

static bool
begins_with_request(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    tvbuff_t *tvb = tvb_new_real_data(segment->payload, segment->captured, (int)segment->length);
    bool is_request = kafka_is_from_kafka_client(tvb, pinfo, true);

    tvb_free(tvb);
    return is_request;
}

/* Returns the part of the segment in which a request may begin. */
static kafka_tcp_segment
candidate_in(const packet_info *pinfo, kafka_opening *opening, const kafka_tcp_segment *segment)
{
    kafka_tcp_segment rest = kafka_without_preamble(opening, pinfo, segment);

    if (opening->awaited_request == 0 || pinfo->destport != opening->left_port ||
        !kafka_is_before(opening->awaited_request, rest.sequence + rest.length))
        return rest;
    if (kafka_is_before(opening->awaited_request, rest.sequence)) {
        opening->awaited_request = 0;
        return rest;
    }
    return kafka_rest_of_segment(&rest, opening->awaited_request - rest.sequence);
}

void
kafka_recognize_segment(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_opening *opening,
                        kafka_direction **direction)
{
    const kafka_tcp_segment request = candidate_in(pinfo, opening, segment);

    if (segment->flags & (TH_SYN | TH_RST) || !kafka_may_be_from_kafka_client(request.payload, request.captured))
        return;

    kafka_claim claim = kafka_claim_on(pinfo, opening, request.sequence);
    if (claim == KAFKA_ASSIGNED || !begins_with_request(pinfo, &request))
        return;
    if (claim == KAFKA_LEFT_TO_OWNER) {
        kafka_leave_connection(opening, pinfo);
        return;
    }
    if (!kafka_confirm_request(pinfo, opening, &request))
        return;
    if (kafka_has_preamble(opening)) /* The port's owner may have taken the preamble for the start of a long message. */
        kafka_cancel_reassembly(pinfo, segment);
    *direction = kafka_direction_of(pinfo);
    if ((*direction)->tcp)
        kafka_adopt_connection(*direction, pinfo, request.sequence);
}

/* A request that needs a confirmation is left to the postdissector, which also sees the segments after it. */
static bool
is_enough_evidence(tvbuff_t *tvb, packet_info *pinfo, const kafka_opening *opening)
{
    const kafka_tcp_segment request = { .payload = tvb_get_ptr(tvb, 0, KAFKA_SIZE_LENGTH),
                                        .length = tvb_reported_length(tvb) };
    bool is_from_server = opening->has_syn && kafka_direction_index(pinfo) != opening->client;

    if (is_from_server && !kafka_is_from_kafka_client(tvb, pinfo, true))
        return false;
    return !kafka_needs_confirmation(pinfo, opening, &request);
}

static int
take_from_tcp(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    const struct tcpinfo *tcp = (const struct tcpinfo *)data;
    const kafka_opening *opening = kafka_opening_of(pinfo);

    if (opening && !is_enough_evidence(tvb, pinfo, opening))
        return 0;
    pinfo->desegment_len = 0; /* The dissector of the port may have asked for more bytes, and then refused these. */

    kafka_direction *direction = kafka_direction_of(pinfo);
    if (tcp && direction->tcp && kafka_is_over_tcp(pinfo))
        kafka_adopt_connection(direction, pinfo, kafka_raw_sequence(direction, tcp->seq));
    kafka_dissect_inner(tvb, pinfo, tree, data);
    return (int)tvb_captured_length(tvb);
}

static kafka_heuristic_result
find_in_tcp(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (!kafka_plugin_is_chosen() || pinfo->flags.in_error_pkt || !kafka_is_from_kafka_client(tvb, pinfo, false))
        return false;
    return kafka_call_without_carrier(take_from_tcp, tvb, pinfo, tree, data) > 0;
}

static kafka_heuristic_result
find_in_tls(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (!kafka_plugin_is_chosen() || !kafka_is_request_in_tls(tvb, pinfo))
        return false;
    kafka_is_in_tls(pinfo, data);
    kafka_call_without_carrier(kafka_dissect_inner, tvb, pinfo, tree, data);
    return true;
}

void
kafka_handoff_heuristic(void)
{
    kafka_handoff_foreign_ports();
    kafka_handoff_foreign_tls();
    heur_dissector_add("tcp", find_in_tcp, "Kafka over TCP", "kafka_tcp", proto_kafka, HEURISTIC_ENABLE);
    heur_dissector_add("tls", find_in_tls, "Kafka over TLS", "kafka_tls", proto_kafka, HEURISTIC_ENABLE);
}
