/* redirect.c
 * Finds the two one-directional TCP streams of a redirected connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "redirect.h"

#include "sequence.h"
#include "wireshark/compat.h"

#define SLOT_BITS   12
#define HASH_FACTOR 0x9e3779b1U

typedef struct {
    uint8_t source[FT_IPv6_LEN], destination[FT_IPv6_LEN];
    int address_length; /* 0: the slot is empty */
    uint16_t source_port, destination_port, flags;
    bool is_from_client;
    uint32_t next_sequence, acknowledgment;
    kafka_moment when;
} noted_segment;

/* By the client's address and port; a new segment displaces the previous one. Only used slots take memory. */
static uint16_t slots[1U << SLOT_BITS]; /* indexes of `segments` */
static GArray *segments;                /* of noted_segment; the first one stays empty. NULL: there are none */

/*
 * The directions that have had a segment, including those without a connection. TCP knows this only if it analyzes
 * sequence numbers. The sequence number tells a direction from an earlier one with the same endpoints.
 */
static struct {
    uint32_t key, sequence; /* key 0: the slot is empty */
} directions[1U << SLOT_BITS];

static bool
is_ip(const packet_info *pinfo)
{
    return (pinfo->src.type == AT_IPv4 || pinfo->src.type == AT_IPv6) && pinfo->dst.type == pinfo->src.type;
}

static uint32_t
hash_of(const address *host, uint32_t port)
{
    uint32_t tail = pntoh32((const uint8_t *)host->data + host->len - sizeof tail);

    return (tail * 0x10001U + port) * HASH_FACTOR;
}

static noted_segment *
slot_of(const address *client, uint32_t port, bool will_write)
{
    uint16_t *slot = &slots[hash_of(client, port) >> (32 - SLOT_BITS)];

    if (*slot == 0 && will_write) {
        *slot = segments ? (uint16_t)segments->len : 1;
        segments = g_array_set_size(segments ? segments : g_array_new(false, true, sizeof(noted_segment)), *slot + 1U);
    }
    return &g_array_index(segments, noted_segment, *slot);
}

static uint32_t
key_of(const address *source, uint32_t source_port, const address *destination, uint32_t destination_port)
{
    return (hash_of(source, source_port) * HASH_FACTOR + hash_of(destination, destination_port)) | 1;
}

static bool
is_near(uint32_t distance)
{
    return MIN(distance, 0 - distance) < KAFKA_MAX_UNSEEN;
}

/* Has there been a segment against the direction of the packet, near this sequence number? */
static bool
has_reverse(const packet_info *pinfo, uint32_t sequence)
{
    uint32_t key = key_of(&pinfo->dst, pinfo->destport, &pinfo->src, pinfo->srcport), at = key >> (32 - SLOT_BITS);

    return directions[at].key == key && is_near(directions[at].sequence - sequence);
}

static G_GNUC_NO_INLINE void
note_segment(const packet_info *pinfo, const kafka_tcp_segment *segment, const kafka_direction *direction)
{
    bool is_from_client = direction ? kafka_is_from_client(direction) : !(segment->flags & TH_ACK);
    noted_segment *slot =
        is_from_client ? slot_of(&pinfo->src, pinfo->srcport, true) : slot_of(&pinfo->dst, pinfo->destport, true);
    *slot = (noted_segment){
        .address_length = pinfo->src.len,
        .source_port = (uint16_t)pinfo->srcport,
        .destination_port = (uint16_t)pinfo->destport,
        .flags = segment->flags,
        .is_from_client = is_from_client,
        .next_sequence = kafka_payload_sequence(segment) + segment->length + (segment->flags & TH_FIN ? 1 : 0),
        .acknowledgment = segment->acknowledgment,
        .when = kafka_moment_of(kafka_arrival_of(pinfo)),
    };
    memcpy(slot->source, pinfo->src.data, (size_t)pinfo->src.len);
    memcpy(slot->destination, pinfo->dst.data, (size_t)pinfo->dst.len);
}

void
kafka_note_half(const packet_info *pinfo, const kafka_tcp_segment *segment, const kafka_direction *direction)
{
    if (!is_ip(pinfo))
        return;

    uint32_t key = key_of(&pinfo->src, pinfo->srcport, &pinfo->dst, pinfo->destport), at = key >> (32 - SLOT_BITS);
    directions[at].key = key;
    directions[at].sequence = segment->sequence;
    if (direction || segment->flags & TH_SYN)
        note_segment(pinfo, segment, direction);
}

/* One pair of numbers may differ by bytes that are in flight, or missing from the capture. A SYN has no other pair. */
static bool
numbers_fit(const noted_segment *noted, const kafka_tcp_segment *segment)
{
    uint32_t unacknowledged = noted->next_sequence - segment->acknowledgment;
    uint32_t unseen = segment->sequence - noted->acknowledgment;

    if (!(noted->flags & TH_ACK))
        return unacknowledged == 0;
    return (unacknowledged == 0 || unseen == 0) && is_near(unacknowledged + unseen);
}

/* Does the packet go the other way, with the same client and another server? */
static bool
endpoints_fit(const noted_segment *noted, const packet_info *pinfo)
{
    size_t length = (size_t)pinfo->src.len;
    bool has_source = noted->source_port == pinfo->destport && memcmp(noted->source, pinfo->dst.data, length) == 0;
    bool has_destination =
        noted->destination_port == pinfo->srcport && memcmp(noted->destination, pinfo->src.data, length) == 0;

    return noted->address_length == pinfo->src.len && has_source != has_destination &&
           has_source == noted->is_from_client;
}

bool
kafka_find_other_half(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_half *half)
{
    if (!segments || !(segment->flags & TH_ACK) || !is_ip(pinfo))
        return false;

    const noted_segment *noted = slot_of(&pinfo->dst, pinfo->destport, false);
    if (!numbers_fit(noted, segment) || !endpoints_fit(noted, pinfo))
        noted = slot_of(&pinfo->src, pinfo->srcport, false);
    if (!numbers_fit(noted, segment) || !endpoints_fit(noted, pinfo))
        return false;

    packet_info *packet = wmem_memdup(pinfo->pool, pinfo, sizeof *pinfo);
    alloc_address_wmem(pinfo->pool, &packet->src, pinfo->src.type, pinfo->src.len, noted->source);
    alloc_address_wmem(pinfo->pool, &packet->dst, pinfo->dst.type, pinfo->dst.len, noted->destination);
    packet->srcport = noted->source_port;
    packet->destport = noted->destination_port;
    *half = (kafka_half){ packet, noted->when, noted->is_from_client, (noted->flags & TH_SYN) != 0 };
    /* A capture on both sides of NAT has the same numbers in two complete streams: see legs/evidence.h. */
    return !has_reverse(pinfo, segment->acknowledgment) && !has_reverse(packet, segment->sequence);
}

void
kafka_forget_halves(void)
{
    if (segments)
        memset(slots, 0, sizeof slots);
    g_clear_pointer(&segments, g_array_unref);
    memset(directions, 0, sizeof directions);
}
