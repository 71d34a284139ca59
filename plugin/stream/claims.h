/* claims.h
 * Whether the plugin may take a connection that Wireshark gives to another dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_CLAIMS_H
#define KAFKA_STREAM_CLAIMS_H

#include "opening/record.h"

typedef enum {
    KAFKA_OPEN_TO_HEURISTIC,
    KAFKA_ASSIGNED,     /* The user has chosen a dissector, or the connection is known to carry another protocol. */
    KAFKA_LEFT_TO_OWNER /* The protocol of the port might carry Kafka's bytes as its data. */
} kafka_claim;

/** Names the handle of foreign_ports.h. A connection that still has it as its dissector has no other owner. */
void kafka_set_probe_handle(dissector_handle_t handle);

/** Do the user's settings allow the plugin to look for Kafka on the packet's connection? */
bool kafka_may_look_for_kafka(const packet_info *pinfo, const kafka_opening *opening);

/** First pass: says whether the postdissector may take the connection if a Kafka request begins at `sequence`. */
kafka_claim kafka_claim_on(packet_info *pinfo, const kafka_opening *opening, uint32_t sequence);

/**
 * First pass: may this request decide who owns the connection? An unfinished one in the middle of a connection on
 * another protocol's port may be a part of a file that is being copied. It counts only once another request begins at
 * its end. Until then, the connection is among those of opening/left_connections.h.
 */
bool kafka_confirm_request(packet_info *pinfo, kafka_opening *opening, const kafka_tcp_segment *request);

/** Returns whether a request at this place needs such a confirmation. */
bool kafka_needs_confirmation(const packet_info *pinfo, const kafka_opening *opening, const kafka_tcp_segment *request);

#endif
