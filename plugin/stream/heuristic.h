/* heuristic.h
 * Finds Kafka on any port by what is said
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_HEURISTIC_H
#define KAFKA_STREAM_HEURISTIC_H

#include "conversation/connection.h"
#include "wireshark/tcp_segment.h"

/** Is the connection left to heuristics, ours among them, and has none but that of SMPP claimed it? */
bool kafka_is_left_to_heuristic(packet_info *pinfo);

/**
 * The heuristic kafka_tcp, for the postdissector. SMPP's heuristic takes many Kafka responses for its own, and then
 * gets the whole connection. Sets the segment's direction if it is a request.
 */
void kafka_recognize_segment(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_direction **direction);

/**
 * Registers the heuristics kafka_tcp and kafka_tls. A connection is Kafka's from
 * its first segment on that begins with a request, whole or not, of which a trial finds
 * nothing wrong (see conversation/heuristics.h), and that is followed by nothing but requests.
 * An unfinished request must also have the evidence of conversation/evidence.h.
 * Registered last, they are tried before those of Wireshark's own dissectors.
 * Called once, when plugins hand off.
 */
void kafka_handoff_heuristic(void);

#endif
