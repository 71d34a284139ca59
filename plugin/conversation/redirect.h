/* redirect.h
 * Finds the two one-directional TCP streams of a redirected connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_REDIRECT_H
#define KAFKA_CONVERSATION_REDIRECT_H

#include "connection.h"
#include "state/clock.h"
#include "wireshark/tcp_segment.h"

/*
 * If a host redirects a connection to a local proxy (iptables REDIRECT or DNAT), a capture there has the client's
 * segments after the translation, and the proxy's after its reversal. The two streams have different servers. They are
 * one connection if they have the same client address and port, neither has a segment in the other direction, and one
 * continues exactly at a sequence or acknowledgment number of the other. First pass only.
 */

/** The latest segment of a stream that may be one half of a connection. */
typedef struct {
    packet_info *packet; /* a copy of the current packet, in its pool, with the addresses and ports of that segment */
    kafka_moment when;
    bool is_from_client, is_syn;
} kafka_half;

/** Remembers a segment of a connection that has had only one direction, or of none: then `direction` is NULL. */
void kafka_note_half(const packet_info *pinfo, const kafka_tcp_segment *segment, const kafka_direction *direction);

/** Finds the remembered segment that this one answers from another stream. False if there is none. */
bool kafka_find_other_half(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_half *half);

/** Forgets all segments when a capture is closed. */
void kafka_forget_halves(void);

#endif
