/* big_tcp.h
 * Segments above 64 KiB that Wireshark does not dissect
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_BIG_TCP_H
#define KAFKA_STREAM_BIG_TCP_H

#include <epan/packet.h>

/*
 * Linux's BIG TCP makes packets above 64 KiB, and writes 0 into each length field that is too small for them. text2pcap
 * lets that field wrap around instead. Wireshark then takes the rest for a trailer, but kafka_read_segment() includes
 * it. Both functions are for a postdissector, and leave frames alone whose segment is not Kafka's.
 */

/** Wireshark's UDP rejects that length over IPv4. This passes the payload on to the tunnel, such as VXLAN or Geneve. */
void kafka_dissect_big_tunnel(tvbuff_t *frame, packet_info *pinfo, proto_tree *tree);

/** Counts payload that is still not read as a fault of its direction, so that it is not taken for a gap. */
void kafka_count_skipped_bytes(tvbuff_t *frame, packet_info *pinfo);

#endif
