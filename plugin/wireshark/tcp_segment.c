/* tcp_segment.c
 * The TCP header of a frame, for a postdissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tcp_segment.h"

#include <wsutil/pint.h>

#include "compat.h"

#define IPV4_SOURCE   12 /* offsets in the IP header */
#define IPV6_SOURCE   8
#define IPV6_LENGTH   40
#define TCP_LENGTH    20
#define MAX_IP_OFFSET 256

bool
kafka_find_tcp_segment(tvbuff_t *frame, const packet_info *pinfo, kafka_tcp_segment *segment)
{
    bool is_ipv4 = pinfo->net_src.type == AT_IPv4;
    uint32_t captured = tvb_captured_length(frame);

    if (pinfo->ptype != PT_TCP || (!is_ipv4 && pinfo->net_src.type != AT_IPv6))
        return false;

    const uint8_t *bytes = tvb_get_ptr(frame, 0, (int)captured);
    for (uint32_t at = 0; at < MAX_IP_OFFSET && at + IPV6_LENGTH <= captured; at++) {
        const uint8_t *ip = bytes + at;
        if (ip[0] >> 4 != (is_ipv4 ? 4 : 6) ||
            memcmp(ip + (is_ipv4 ? IPV4_SOURCE : IPV6_SOURCE), pinfo->net_src.data, (size_t)pinfo->net_src.len) != 0)
            continue;
        uint32_t start = at + (is_ipv4 ? (ip[0] & 0x0fU) * 4 : IPV6_LENGTH), length = pntoh16(ip + (is_ipv4 ? 2 : 4));
        uint32_t end = length == 0 ? tvb_reported_length(frame) : (is_ipv4 ? at : start) + length;
        const uint8_t *tcp = bytes + start;
        if (start + TCP_LENGTH > captured || pntoh16(tcp) != pinfo->srcport || pntoh16(tcp + 2) != pinfo->destport)
            continue;
        start += (tcp[12] >> 4) * 4U;
        if (start > end)
            return false;
        *segment = (kafka_tcp_segment){ pntoh32(tcp + 4),
                                        pntoh32(tcp + 8),
                                        tcp[13],
                                        pntoh16(tcp + 14),
                                        end - start,
                                        MIN(end, captured) - MIN(start, captured),
                                        bytes + MIN(start, captured) };
        return true;
    }
    return false;
}
