/* heuristic.h
 * Finds Kafka on any port by what is said
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_HEURISTIC_H
#define KAFKA_STREAM_HEURISTIC_H

#include "conversation/connection.h"
#include "wireshark/tcp_segment.h"

/**
 * The heuristic kafka_tcp, for the postdissector. TCP does not try it if the dissector of a port, or SMPP's heuristic,
 * has accepted a segment. Sets the segment's direction if the connection is now Kafka's.
 */
void kafka_recognize_segment(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_opening *opening,
                             kafka_direction **direction);

/**
 * Registers the heuristics kafka_tcp and kafka_tls. A connection is Kafka's from
 * its first segment on that recognition.h accepts.
 * Registered last, they are tried before those of Wireshark's own dissectors.
 * Called once, when plugins hand off.
 */
void kafka_handoff_heuristic(void);

#endif
