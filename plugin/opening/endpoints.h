/* endpoints.h
 * The addresses and ports of a connection, as the key of a hash table
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_ENDPOINTS_H
#define KAFKA_OPENING_ENDPOINTS_H

#include <epan/packet.h>
#include <stdint.h>

typedef struct {
    address source, destination; /* of the direction with the index 0 */
    uint32_t ports[2];
} kafka_endpoints;

/** The direction of the packet in its TCP stream: 0 or 1. */
static inline unsigned
kafka_direction_index(const packet_info *pinfo)
{
    return pinfo->srcport != pinfo->destport ? pinfo->srcport < pinfo->destport
                                             : cmp_address(&pinfo->src, &pinfo->dst) < 0;
}

/** The result is the same for both directions. It points to the packet's addresses. */
static inline kafka_endpoints
kafka_endpoints_of(const packet_info *pinfo)
{
    if (kafka_direction_index(pinfo) == 0)
        return (kafka_endpoints){ pinfo->src, pinfo->dst, { pinfo->srcport, pinfo->destport } };
    return (kafka_endpoints){ pinfo->dst, pinfo->src, { pinfo->destport, pinfo->srcport } };
}

/* With a constant length, the compiler needs no call of memcmp(). */
static inline bool
kafka_is_same_host(const address *a, const address *b)
{
    return a->type == AT_IPv4 && b->type == AT_IPv4 ? memcmp(a->data, b->data, FT_IPv4_LEN) == 0
                                                    : addresses_equal(a, b);
}

static inline size_t
kafka_address_bytes(const kafka_endpoints *endpoints)
{
    return (size_t)endpoints->source.len + (size_t)endpoints->destination.len;
}

/** Returns a copy whose addresses are in `memory`, which has the size kafka_address_bytes(). */
kafka_endpoints kafka_copy_endpoints(const kafka_endpoints *endpoints, uint8_t *memory);

/** The functions for a hash table whose keys are kafka_endpoints. */
unsigned kafka_hash_endpoints(const void *endpoints);
gboolean kafka_equal_endpoints(const void *first, const void *second);

#endif
