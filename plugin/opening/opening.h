/* opening.h
 * How a TCP connection begins: its preamble, where its payload starts, and what that payload is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_OPENING_H
#define KAFKA_OPENING_OPENING_H

#include "table.h"

struct tcpinfo;

/*
 * Each TCP connection has one record, its "opening". It is made from the raw segments of the first pass, so it does not
 * depend on the dissector that a frame goes to. Reading a segment again changes nothing, so whoever needs the record
 * first reads the segment. ARCHITECTURE.md has a table of the states.
 */

/** Returns the packet's record; on the first pass, after reading the segment. NULL if it has had no SYN or payload. */
kafka_opening *kafka_read_opening(packet_info *pinfo, const kafka_tcp_segment *segment);

/** Like kafka_read_opening(), for a caller that has not found the segment in the frame yet. */
kafka_opening *kafka_opening_of(packet_info *pinfo);

/** Like kafka_opening_of(), for a subdissector of TCP. It reads `tvb` if the frame has no segment, as after ESP. */
kafka_opening *kafka_opening_of_payload(tvbuff_t *tvb, packet_info *pinfo, const struct tcpinfo *tcp);

/** Returns the record for a kafka_connection that begins at this packet. Never NULL, but `segment` may be. */
kafka_opening *kafka_opening_for_connection(packet_info *pinfo, const kafka_tcp_segment *segment);

/** Use kafka_has_preambles(). */
extern bool kafka_has_seen_preamble;

/** Has any connection had a preamble? If not, a dissector need not ask for a record to find its payload. */
static inline bool
kafka_has_preambles(void)
{
    return kafka_has_seen_preamble;
}

/** Returns the segment without its bytes of the preamble. `opening` may be NULL. */
kafka_tcp_segment kafka_without_preamble(const kafka_opening *opening, const packet_info *pinfo,
                                         const kafka_tcp_segment *segment);

/**
 * Returns true once, after the state has become KAFKA_OPENING_TLS. It then sets `hello` to a copy of the records of the
 * ClientHello in the packet's pool. They are empty if the capture lacks any of them.
 */
bool kafka_take_new_tls(kafka_opening *opening, packet_info *pinfo, kafka_joined_bytes *hello);

/** Records that TLS has been decrypted, and that its content has gone to a dissector other than Kafka's. */
void kafka_note_other_dissector_in_tls(kafka_opening *opening);

/** To be called when a capture is closed. */
void kafka_forget_openings(void);

#endif
