/* tcp_segment.h
 * The TCP header of a frame, for a postdissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TCP_SEGMENT_H
#define KAFKA_WIRESHARK_TCP_SEGMENT_H

#include <epan/packet.h>
#include <stdint.h>

#define KAFKA_UDP_LENGTH 8 /* of its header */

/** A TCP segment, with sequence numbers as they are on the wire. */
typedef struct {
    uint32_t sequence;
    uint32_t acknowledgment;
    uint16_t flags; /* TH_SYN and the others of packet-tcp.h */
    uint16_t window;
    uint32_t length;   /* of the payload on the wire */
    uint32_t captured; /* bytes at `payload` */
    uint32_t cut_off;  /* bytes of `length` that the frame lacked before it was captured, as in a mirror's tunnel */
    const uint8_t *payload;
    const uint8_t *options;
    uint8_t options_length; /* as far as they were captured */
    bool has_all_options;
    bool is_wrapped; /* its IP header has only the lower 16 bits of the length */
} kafka_tcp_segment;

/**
 * Has an IP packet's length wrapped around, if it says `stated` bytes where the frame has `actual`? text2pcap writes
 * such packets. Any other excess is a trailer or padding.
 */
static inline bool
kafka_is_wrapped_length(uint32_t stated, uint32_t actual)
{
    return actual > stated && (uint16_t)actual == (uint16_t)stated;
}

/** Returns the segment without the first `skipped` bytes of its payload, which has at least as many. */
static inline kafka_tcp_segment
kafka_rest_of_segment(const kafka_tcp_segment *segment, uint32_t skipped)
{
    kafka_tcp_segment rest = *segment;

    rest.sequence += skipped;
    rest.length -= skipped;
    rest.payload += MIN(skipped, segment->captured);
    rest.captured -= MIN(skipped, segment->captured);
    rest.cut_off = MIN(rest.cut_off, rest.length);
    return rest;
}

/** The content of the first option of this kind, and its length; NULL if there is none. */
const uint8_t *kafka_tcp_option(const kafka_tcp_segment *segment, uint8_t kind, unsigned *length);

/**
 * Reads the segment whose header is at `offset` of an IP packet; its first 20 bytes must be captured. `captured` and
 * `end` are the bytes from `ip` on in the capture and on the wire. False if the headers do not fit in them.
 */
bool kafka_read_segment(const uint8_t *ip, uint32_t offset, uint32_t captured, uint32_t end,
                        kafka_tcp_segment *segment);

/** Finds the segment with the packet's addresses and ports in `frame`. False if there is none. */
bool kafka_find_segment_in(tvbuff_t *frame, const packet_info *pinfo, kafka_tcp_segment *segment);

/** The same in all data sources. Returns the data source that has it; NULL if none does. */
tvbuff_t *kafka_find_tcp_segment(const packet_info *pinfo, kafka_tcp_segment *segment);

/** Gives the packet the ports in the frame's TCP header again, after a dissector may have replaced one of them. */
void kafka_restore_tcp_ports(packet_info *pinfo);

/**
 * Finds a TCP segment with payload whose IP length is 0, as with BIG TCP, or has wrapped, also within a tunnel. `view`
 * becomes the packet with its addresses and ports, which `is_wanted` must accept. False if there is none.
 */
bool kafka_find_big_segment(tvbuff_t *frame, const packet_info *pinfo, bool (*is_wanted)(packet_info *view),
                            packet_info *view, kafka_tcp_segment *segment);

/** Returns the offset of a UDP header with the length 0 that follows the packet's IPv4 header, or 0. */
uint32_t kafka_find_big_datagram(tvbuff_t *frame, const packet_info *pinfo);

#endif
