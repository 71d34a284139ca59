/* carriers.h
 * The dissectors that show a preamble, and may pass on the payload after it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_CARRIERS_H
#define KAFKA_STREAM_CARRIERS_H

#include <epan/packet.h>

#include <epan/dissectors/packet-tcp.h>

#include "opening/opening.h"

/*
 * The dissectors of SOCKS and HTTP pass a tunnel's payload on under the port of its target, and in Wireshark 4.6 also
 * under its address. From 4.4 on, that of PROXY passes it on as a conversation between the addresses in its header.
 * Kafka's dissector must see TCP's own connection instead, because the SYN, the FIN and the segments that TCP withholds
 * are there.
 */

/** Calls `dissect` with the endpoints, the conversation and the sequence number that TCP has for the payload. */
int kafka_call_without_carrier(dissector_t dissect, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data);

/**
 * Gives the packet TCP's endpoints again, if the dissector of a tunnel has had it. That dissector does not do so after
 * an exception, as in a frame that is cut short. Returns whether it has had the packet.
 */
bool kafka_leave_tunnel(packet_info *pinfo);

/** Returns whether the connection is a tunnel to a port that is not assigned to Kafka. */
bool kafka_may_tunnel_anything(const kafka_opening *opening);

/** Has the dissector of SOCKS or HTTP passed the payload of this packet to that of TLS? */
bool kafka_has_tls_in_tunnel(const packet_info *pinfo);

/** If the capture lacks a part of the preamble, only the packet's layers may show that TLS follows one. */
bool kafka_has_tls_after_preamble(const kafka_opening *opening, const packet_info *pinfo);

/** Returns the number of bytes from the start of what TCP has passed to the end of the preamble. */
uint32_t kafka_preamble_ahead(packet_info *pinfo, const struct tcpinfo *tcp, const kafka_opening *opening);

/**
 * Shows the first `length` bytes of `tvb`, which are of the preamble, or asks TCP for the rest of a PROXY header.
 * Returns the number of bytes that this has dealt with: 0 if they should be left to other dissectors.
 */
uint32_t kafka_dissect_preamble(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, struct tcpinfo *tcp,
                                const kafka_opening *opening, uint32_t length);

#endif
