/* frame_headers.c
 * The link, IP and TCP headers of an ordinary frame, read without Wireshark's dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "frame_headers.h"

#include <epan/etypes.h>
#include <wsutil/pint.h>

#include "compat.h"
#include "ip_protocols.h"

#define MAX_VLAN_TAGS 2
#define VLAN_LENGTH   4
#define IPV4_LENGTH   20
#define IPV6_LENGTH   40
#define TCP_LENGTH    20
#define PLAIN_IPV4    0x45 /* the version, and the length of a header without options */
#define FRAGMENT_BITS 0x3fff

static const struct {
    uint8_t type_offset, length;
} links[KAFKA_LINK_COUNT] = {
    [KAFKA_LINK_ETHERNET] = { 12, 14 },
    [KAFKA_LINK_SLL] = { 14, 16 },
    [KAFKA_LINK_SLL2] = { 0, 20 },
};

/* These two return the length of the packet, or 0 if it is not accepted. */
static uint32_t
read_ipv4(const uint8_t *ip, kafka_frame_headers *headers)
{
    set_address(&headers->source, AT_IPv4, FT_IPv4_LEN, ip + 12);
    set_address(&headers->destination, AT_IPv4, FT_IPv4_LEN, ip + 16);
    return ip[0] == PLAIN_IPV4 && ip[9] == KAFKA_IP_TCP && !(pntoh16(ip + 6) & FRAGMENT_BITS) ? pntoh16(ip + 2) : 0;
}

static uint32_t
read_ipv6(const uint8_t *ip, kafka_frame_headers *headers)
{
    set_address(&headers->source, AT_IPv6, FT_IPv6_LEN, ip + 8);
    set_address(&headers->destination, AT_IPv6, FT_IPv6_LEN, ip + 24);
    return ip[0] >> 4 == 6 && ip[6] == KAFKA_IP_TCP ? IPV6_LENGTH + (uint32_t)pntoh16(ip + 4) : 0;
}

bool
kafka_read_frame_headers(kafka_link link, const uint8_t *bytes, uint32_t captured, uint32_t length,
                         kafka_frame_headers *headers)
{
    uint32_t at = links[link].length;

    if (captured > length || captured < at + MAX_VLAN_TAGS * VLAN_LENGTH)
        return false;

    uint16_t type = pntoh16(bytes + links[link].type_offset);
    for (unsigned i = 0; i < MAX_VLAN_TAGS && (type == ETHERTYPE_VLAN || type == ETHERTYPE_IEEE_802_1AD); i++) {
        type = pntoh16(bytes + at + 2);
        at += VLAN_LENGTH;
    }

    uint32_t offset = type == ETHERTYPE_IP ? IPV4_LENGTH : IPV6_LENGTH;
    if ((type != ETHERTYPE_IP && type != ETHERTYPE_IPv6) || captured - at < offset + TCP_LENGTH)
        return false;

    const uint8_t *ip = bytes + at, *tcp = ip + offset;
    uint32_t total = type == ETHERTYPE_IP ? read_ipv4(ip, headers) : read_ipv6(ip, headers);
    headers->source_port = pntoh16(tcp);
    headers->destination_port = pntoh16(tcp + 2);
    return total >= offset + TCP_LENGTH && total <= length - at && offset + (tcp[12] >> 4) * 4U <= captured - at &&
           kafka_read_segment(ip, offset, captured - at, length - at, &headers->segment);
}
