/* link_types.c
 * Frames that have another link type than their capture file claims
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "link_types.h"

#include <epan/aftypes.h>
#include <epan/etypes.h>
#include <wiretap/wtap.h>
#include <wsutil/pint.h>

#include "observer/broker_ports.h"
#include "state/table.h"
#include "wireshark/compat.h"
#include "wireshark/ip_protocols.h"
#include "wireshark/needs.h"

#define NO_IP       UINT32_MAX
#define IPV4_LENGTH 20
#define IPV6_LENGTH 40
#define TCP_LENGTH  20
#define MIN_PACKET  (IPV4_LENGTH + TCP_LENGTH)
#define MAX_TRAILER 10 /* Ethernet's padding of the smallest segment, and a checksum */

#define ETHERNET_LENGTH 14
#define VLAN_LENGTH     4
#define SLL_LENGTH      16
#define SLL2_LENGTH     20
#define NULL_LENGTH     4

/* The header of a data frame in IEEE 802.11, and the bits in its first two bytes */
#define WIFI_LENGTH           24
#define WIFI_ADDRESS_LENGTH   6
#define WIFI_QOS_LENGTH       2
#define WIFI_HT_LENGTH        4
#define WIFI_VERSION_AND_TYPE 0x0f00
#define WIFI_DATA             0x0800
#define WIFI_HAS_QOS          0x8000
#define WIFI_FOUR_ADDRESSES   0x0003
#define WIFI_IS_PROTECTED     0x0040
#define WIFI_HAS_HT           0x0080

static kafka_table mislabeled = KAFKA_TABLE_OF(kafka_mislabeled_frames, "link types", .lifetime = KAFKA_LASTING);

static bool
is_ip_type(const uint8_t *ethertype)
{
    return pntoh16(ethertype) == ETHERTYPE_IP || pntoh16(ethertype) == ETHERTYPE_IPv6;
}

/* Each of these returns where IP begins, or NO_IP if the header is not of its link type. It gets MIN_PACKET bytes. */

static uint32_t
ip_in_raw(const uint8_t *frame _U_, uint32_t captured _U_)
{
    return 0;
}

static uint32_t
ip_in_ethernet(const uint8_t *frame, uint32_t captured _U_)
{
    uint32_t end = ETHERNET_LENGTH;

    if (pntoh16(frame + end - 2) == ETHERTYPE_VLAN)
        end += VLAN_LENGTH;
    return is_ip_type(frame + end - 2) ? end : NO_IP;
}

static uint32_t
ip_in_sll(const uint8_t *frame, uint32_t captured _U_)
{
    return frame[0] == 0 && is_ip_type(frame + SLL_LENGTH - 2) ? SLL_LENGTH : NO_IP;
}

static uint32_t
ip_in_sll2(const uint8_t *frame, uint32_t captured _U_)
{
    return is_ip_type(frame) ? SLL2_LENGTH : NO_IP;
}

/* The header is an address family, in the byte order of the host that has captured it. */
static uint32_t
ip_in_null(const uint8_t *frame, uint32_t captured _U_)
{
    uint32_t family = MIN(pntoh32(frame), pletoh32(frame));
    bool is_ipv6 = family == BSD_AF_INET6_BSD || family == BSD_AF_INET6_FREEBSD || family == BSD_AF_INET6_DARWIN;

    return family == BSD_AF_INET || is_ipv6 ? NULL_LENGTH : NO_IP;
}

static uint32_t
ip_in_wifi(const uint8_t *frame, uint32_t captured)
{
    static const uint8_t snap[] = { 0xaa, 0xaa, 0x03, 0, 0, 0 }; /* RFC 1042; an Ethertype follows */
    uint16_t control = pntoh16(frame);
    uint32_t header = WIFI_LENGTH;

    if ((control & WIFI_VERSION_AND_TYPE) != WIFI_DATA || control & WIFI_IS_PROTECTED)
        return NO_IP;
    if ((control & WIFI_FOUR_ADDRESSES) == WIFI_FOUR_ADDRESSES)
        header += WIFI_ADDRESS_LENGTH;
    if (control & WIFI_HAS_QOS)
        header += WIFI_QOS_LENGTH;
    if (control & WIFI_HAS_QOS && control & WIFI_HAS_HT)
        header += WIFI_HT_LENGTH;

    uint32_t end = header + sizeof snap + 2;
    if (end > captured || memcmp(frame + header, snap, sizeof snap) != 0)
        return NO_IP;
    return is_ip_type(frame + end - 2) ? end : NO_IP;
}

static const struct {
    int type;
    uint32_t (*find_ip)(const uint8_t *frame, uint32_t captured);
} links[] = {
    { WTAP_ENCAP_RAW_IP, ip_in_raw }, { WTAP_ENCAP_ETHERNET, ip_in_ethernet }, { WTAP_ENCAP_SLL, ip_in_sll },
    { WTAP_ENCAP_SLL2, ip_in_sll2 },  { WTAP_ENCAP_NULL, ip_in_null },         { WTAP_ENCAP_IEEE_802_11, ip_in_wifi },
};

/* Returns the TCP header of an IP packet whose length is that of the rest of the frame, or NULL. */
static const uint8_t *
find_tcp(const uint8_t *ip, uint32_t captured, uint32_t rest)
{
    uint32_t header, length;

    if (captured < MIN_PACKET)
        return NULL;
    if (ip[0] >> 4 == 4 && ip[9] == KAFKA_IP_TCP) {
        header = (ip[0] & 0x0fU) * 4;
        length = pntoh16(ip + 2);
    } else if (ip[0] >> 4 == 6 && ip[6] == KAFKA_IP_TCP) {
        header = IPV6_LENGTH;
        length = IPV6_LENGTH + pntoh16(ip + 4);
    } else {
        return NULL;
    }
    if (header < IPV4_LENGTH || header + TCP_LENGTH > MIN(captured, length))
        return NULL;
    return length <= rest && rest - length <= MAX_TRAILER ? ip + header : NULL;
}

static void
count_frame(int claimed, int fitting, const uint8_t *tcp)
{
    kafka_mislabeled_frames *known = kafka_table_get(&mislabeled, (kafka_key){ .number = (uint64_t)fitting });

    if (known->frames == 0)
        *known = (kafka_mislabeled_frames){ .first = kafka_now, .claimed = claimed, .fitting = fitting };
    known->frames++;
    if (kafka_may_be_broker(pntoh16(tcp)) || kafka_may_be_broker(pntoh16(tcp + 2)))
        known->has_broker_port = true;
}

void
kafka_check_link_type(const packet_info *pinfo)
{
    bool is_read_as_ip = pinfo->net_src.type == AT_IPv4 || pinfo->net_src.type == AT_IPv6;

    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS) || is_read_as_ip)
        return;
    if (pinfo->rec->rec_type != REC_TYPE_PACKET || !pinfo->data_src)
        return;

    tvbuff_t *tvb = get_data_source_tvb((const struct data_source *)pinfo->data_src->data);
    uint32_t captured = tvb_captured_length(tvb);
    if (captured < MIN_PACKET)
        return;

    const uint8_t *frame = tvb_get_ptr(tvb, 0, (int)captured);
    int claimed = pinfo->rec->rec_header.packet_header.pkt_encap;
    for (unsigned i = 0; i < G_N_ELEMENTS(links); i++) {
        uint32_t at = links[i].find_ip(frame, captured);
        if (links[i].type == claimed || at > captured)
            continue;

        const uint8_t *tcp = find_tcp(frame + at, captured - at, tvb_reported_length(tvb) - at);
        if (tcp)
            count_frame(claimed, links[i].type, tcp);
    }
}

const kafka_mislabeled_frames *
kafka_find_mislabeled_frames(void)
{
    const kafka_mislabeled_frames *most = kafka_table_first(&mislabeled);

    for (const kafka_mislabeled_frames *known = most; known; known = kafka_table_next(known))
        if (known->frames > most->frames)
            most = known;
    return most;
}
