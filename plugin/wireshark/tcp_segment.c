/* tcp_segment.c
 * The TCP header of a frame, for a postdissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tcp_segment.h"

#include <wsutil/pint.h>

#include "compat.h"
#include "ip_protocols.h"

#define IPV4_SOURCE   12 /* offsets in the IP header */
#define IPV6_SOURCE   8
#define IPV6_LENGTH   40
#define TCP_LENGTH    20
#define MAX_IP_OFFSET 512
#define FRAGMENT_BITS 0x3fff
#define OPTION_END    0
#define OPTION_NOP    1
#define OPTION_HEADER 2 /* kind and length */

/* The offset of the TCP header in an IP packet; 0 if it has none, or is a fragment. */
static uint32_t
tcp_offset(const uint8_t *ip, uint32_t captured, bool is_ipv4)
{
    uint32_t offset = is_ipv4 ? (ip[0] & 0x0fU) * 4 : IPV6_LENGTH;
    uint8_t next = ip[is_ipv4 ? 9 : 6];

    if (is_ipv4 && pntoh16(ip + 6) & FRAGMENT_BITS)
        return 0;
    while (offset + TCP_LENGTH <= captured) {
        if (next == KAFKA_IP_TCP)
            return offset;
        if (next != KAFKA_IP_HOP_BY_HOP && next != KAFKA_IP_ROUTING && next != KAFKA_IP_DESTINATION &&
            next != KAFKA_IP_AH)
            break;
        uint32_t length = 8 + ip[offset + 1] * (next == KAFKA_IP_AH ? 4U : 8U);
        next = ip[offset];
        offset += length;
    }
    return 0;
}

static uint32_t
length_field(const uint8_t *ip)
{
    return pntoh16(ip + (ip[0] >> 4 == 4 ? 2 : 4));
}

bool
kafka_read_segment(const uint8_t *ip, uint32_t offset, uint32_t captured, uint32_t end, kafka_tcp_segment *segment)
{
    const uint8_t *tcp = ip + offset;
    bool is_ipv4 = ip[0] >> 4 == 4;
    uint32_t header = (tcp[12] >> 4) * 4U, start = offset + header, length = length_field(ip);
    uint32_t uncounted = is_ipv4 ? 0 : IPV6_LENGTH;
    uint32_t sent = length > 0 ? uncounted + length : end; /* The length is 0 with segmentation offload. */
    bool is_wrapped = kafka_is_wrapped_length(sent, end);

    if (is_wrapped)
        sent = end;
    end = MIN(end, sent);
    if (header < TCP_LENGTH || start > end)
        return false;
    *segment = (kafka_tcp_segment){
        .sequence = pntoh32(tcp + 4),
        .acknowledgment = pntoh32(tcp + 8),
        .flags = tcp[13],
        .window = pntoh16(tcp + 14),
        .length = sent - start,
        .cut_off = sent - end,
        .captured = MIN(end, captured) - MIN(start, captured),
        .payload = ip + MIN(start, captured),
        .options = tcp + TCP_LENGTH,
        .options_length = (uint8_t)(MIN(header, captured - offset) - TCP_LENGTH),
        .has_all_options = start <= captured,
        .is_wrapped = is_wrapped,
    };
    return true;
}

typedef enum {
    BY_PORTS,
    BY_ONE_PORT
} search_kind;

static inline bool
is_sought(search_kind kind, const uint8_t *tcp, const packet_info *pinfo)
{
    if (kind == BY_PORTS)
        return pntoh16(tcp) == pinfo->srcport && pntoh16(tcp + 2) == pinfo->destport;
    return pntoh16(tcp) == pinfo->srcport || pntoh16(tcp + 2) == pinfo->destport;
}

/* Wireshark keeps no offsets without a tree, so this looks for an IP header with the packet's address and ports. */
static bool
find_segment(tvbuff_t *frame, const packet_info *pinfo, search_kind kind, kafka_tcp_segment *segment)
{
    static uint32_t last_offset; /* most frames have the same encapsulation */
    bool is_ipv4 = pinfo->net_src.type == AT_IPv4;
    uint32_t captured = tvb_captured_length(frame);

    if (!is_ipv4 && pinfo->net_src.type != AT_IPv6)
        return false;
    if (pinfo->src.type != pinfo->net_src.type) /* The payload has a frame, as in OpenFlow, which has left its own. */
        return false;

    const uint8_t *bytes = tvb_get_ptr(frame, 0, (int)captured);
    for (uint32_t tried = 0; tried < MAX_IP_OFFSET; tried++) {
        uint32_t at = (last_offset + tried) % MAX_IP_OFFSET;
        if (at + IPV6_LENGTH > captured)
            continue;

        const uint8_t *ip = bytes + at;
        if (ip[0] >> 4 != (is_ipv4 ? 4 : 6) ||
            (is_ipv4 ? memcmp(ip + IPV4_SOURCE, pinfo->net_src.data, FT_IPv4_LEN)
                     : memcmp(ip + IPV6_SOURCE, pinfo->net_src.data, FT_IPv6_LEN)) != 0)
            continue;

        uint32_t offset = tcp_offset(ip, captured - at, is_ipv4);
        if (offset == 0 || !is_sought(kind, ip + offset, pinfo))
            continue;

        last_offset = at;
        return kafka_read_segment(ip, offset, captured - at, tvb_reported_length(frame) - at, segment);
    }
    return false;
}

bool
kafka_find_segment_in(tvbuff_t *frame, const packet_info *pinfo, kafka_tcp_segment *segment)
{
    return find_segment(frame, pinfo, BY_PORTS, segment);
}

static void
set_endpoints(packet_info *view, const uint8_t *ip, const uint8_t *tcp)
{
    bool is_ipv4 = ip[0] >> 4 == 4;
    int length = is_ipv4 ? FT_IPv4_LEN : FT_IPv6_LEN;
    const uint8_t *source = ip + (is_ipv4 ? IPV4_SOURCE : IPV6_SOURCE);

    set_address(&view->net_src, is_ipv4 ? AT_IPv4 : AT_IPv6, length, source);
    set_address(&view->net_dst, is_ipv4 ? AT_IPv4 : AT_IPv6, length, source + length);
    view->src = view->net_src;
    view->dst = view->net_dst;
    view->srcport = pntoh16(tcp);
    view->destport = pntoh16(tcp + 2);
}

bool
kafka_find_big_segment(tvbuff_t *frame, const packet_info *pinfo, bool (*is_wanted)(packet_info *view),
                       packet_info *view, kafka_tcp_segment *segment)
{
    uint32_t captured = tvb_captured_length(frame);
    const uint8_t *bytes = tvb_get_ptr(frame, 0, (int)captured);

    for (uint32_t at = 0; at < MAX_IP_OFFSET && at + IPV6_LENGTH <= captured; at++) {
        const uint8_t *ip = bytes + at;
        unsigned version = ip[0] >> 4;
        uint32_t offset = version == 4 || version == 6 ? tcp_offset(ip, captured - at, version == 4) : 0;
        if (offset == 0 || !kafka_read_segment(ip, offset, captured - at, tvb_reported_length(frame) - at, segment))
            continue;
        if (length_field(ip) != 0 && !segment->is_wrapped)
            continue;
        *view = *pinfo;
        set_endpoints(view, ip, ip + offset);
        if (is_wanted(view))
            return segment->length > 0;
    }
    return false;
}

uint32_t
kafka_find_big_datagram(tvbuff_t *frame, const packet_info *pinfo)
{
    uint32_t captured = tvb_captured_length(frame);
    const uint8_t *bytes = tvb_get_ptr(frame, 0, (int)captured);

    if (pinfo->net_src.type != AT_IPv4)
        return 0;
    for (uint32_t at = 0; at < MAX_IP_OFFSET && at + IPV6_LENGTH <= captured; at++) {
        const uint8_t *ip = bytes + at;
        if (ip[0] >> 4 != 4 || ip[9] != KAFKA_IP_UDP || memcmp(ip + IPV4_SOURCE, pinfo->net_src.data, FT_IPv4_LEN) != 0)
            continue;

        uint32_t udp = at + (ip[0] & 0x0fU) * 4;
        if (udp + KAFKA_UDP_LENGTH <= captured && pntoh16(bytes + udp + 4) == 0)
            return udp;
    }
    return 0;
}

const uint8_t *
kafka_tcp_option(const kafka_tcp_segment *segment, uint8_t kind, unsigned *length)
{
    const uint8_t *options = segment->options;

    for (unsigned at = 0, size; at + OPTION_HEADER <= segment->options_length && options[at] != OPTION_END;
         at += size) {
        size = options[at] == OPTION_NOP ? 1 : options[at + 1];
        if (options[at] != OPTION_NOP && (size < OPTION_HEADER || at + size > segment->options_length))
            break;
        if (options[at] == kind) {
            *length = size - OPTION_HEADER;
            return options + at + OPTION_HEADER;
        }
    }
    return NULL;
}

/* A tunnel that is encrypted or fragmented puts the segment in another data source than the frame's. */
tvbuff_t *
kafka_find_tcp_segment(const packet_info *pinfo, kafka_tcp_segment *segment)
{
    for (const GSList *source = pinfo->data_src; source && pinfo->ptype == PT_TCP; source = source->next) {
        tvbuff_t *tvb = get_data_source_tvb((const struct data_source *)source->data);
        if (kafka_find_segment_in(tvb, pinfo, segment))
            return tvb;
    }
    return NULL;
}

void
kafka_restore_tcp_ports(packet_info *pinfo)
{
    kafka_tcp_segment segment;

    for (const GSList *at = pinfo->data_src; at; at = at->next) {
        if (find_segment(get_data_source_tvb((const struct data_source *)at->data), pinfo, BY_ONE_PORT, &segment)) {
            pinfo->srcport = pntoh16(segment.options - TCP_LENGTH);
            pinfo->destport = pntoh16(segment.options - TCP_LENGTH + 2);
            return;
        }
    }
}
