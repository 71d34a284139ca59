/* broker_ports.c
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_ports.h"

#include "cluster/brokers.h"
#include "demand.h"
#include "wireshark/builtin.h"

#define MIN_PAYLOAD 64 /* bytes of a request that usually include its client ID, which the heuristic needs */
#define MAX_HEADERS 88 /* bytes of a Linux cooked header, two VLAN tags, IPv6, and TCP without options */

static kafka_table cut_frames = KAFKA_TABLE_OF(uint64_t, "captures", .lifetime = KAFKA_LASTING);
static kafka_table other_ports = KAFKA_TABLE_OF(uint64_t, "ports", .lifetime = KAFKA_LASTING); /* numbers of segments */

void
kafka_count_other_segment(const packet_info *pinfo)
{
    if (kafka_findings_are_required())
        ++*(uint64_t *)kafka_table_get(&other_ports, (kafka_key){ .number = MIN(pinfo->srcport, pinfo->destport) });
}

uint32_t
kafka_busiest_other_port(void)
{
    const uint64_t *busiest = kafka_table_first(&other_ports);

    for (const uint64_t *count = busiest; count; count = kafka_table_next(count))
        if (*count > *busiest)
            busiest = count;
    return busiest ? (uint32_t)kafka_key_of(busiest)->number : 0;
}

void
kafka_count_cut_frame(const packet_info *pinfo, const kafka_tcp_segment *segment)
{
    bool is_cut = segment ? segment->captured < MIN(segment->length, MIN_PAYLOAD)
                          : pinfo->ptype != PT_UDP && pinfo->fd->cap_len < MIN(pinfo->fd->pkt_len, MAX_HEADERS);

    if (is_cut && kafka_findings_are_required())
        ++*(uint64_t *)kafka_table_get(&cut_frames, (kafka_key){ 0 });
}

uint64_t
kafka_cut_frames(void)
{
    const uint64_t *count = kafka_table_first(&cut_frames);

    return count ? *count : 0;
}

static bool
is_assigned_in(const char *table, uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(find_dissector_table(table), port);

    return handle && dissector_handle_get_protocol_index(handle) == proto_kafkashark;
}

/* Higher ports of the first pattern are also the ephemeral ones of clients. The others are those of Amazon MSK. */
static bool
is_customary(uint32_t port)
{
    return (port < 30000 && port % 10000 >= 9092 && port % 10000 <= 9099) ||
           (port % 2 == 0 && ((port >= 9194 && port <= 9198) || (port >= 20092 && port <= 20098)));
}

bool
kafka_may_be_broker(uint32_t port)
{
    return kafka_is_broker_port((uint16_t)port) || is_customary(port) || is_assigned_in("tcp.port", port) ||
           is_assigned_in("tls.port", port);
}
