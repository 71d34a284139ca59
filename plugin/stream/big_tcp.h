/* big_tcp.h
 * Segments of BIG TCP that Wireshark does not dissect
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_BIG_TCP_H
#define KAFKA_STREAM_BIG_TCP_H

#include <epan/packet.h>

/*
 * Linux's BIG TCP makes packets above 64 KiB, and writes 0 into each length field that is too small for them. Both
 * functions are for a postdissector, and leave frames alone whose segment is not Kafka's.
 */

/** Wireshark's UDP rejects that length over IPv4. This passes the payload on to the tunnel, such as VXLAN or Geneve. */
void kafka_dissect_big_tunnel(tvbuff_t *frame, packet_info *pinfo, proto_tree *tree);

/** Counts a segment that is still not dissected as a fault of its direction, so that it is not taken for a gap. */
void kafka_count_skipped_segment(tvbuff_t *frame, const packet_info *pinfo);

#endif
