/* endpoints.c
 * The addresses and ports of a connection, as the key of a hash table
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "endpoints.h"

static uint64_t seed; /* It is random, so that a sender cannot choose endpoints with the same hash. */

kafka_endpoints
kafka_copy_endpoints(const kafka_endpoints *endpoints, uint8_t *memory)
{
    kafka_endpoints copy = *endpoints;

    for (unsigned i = 0; i < 2; i++) {
        address *host = i == 0 ? &copy.source : &copy.destination;
        set_address(host, host->type, host->len, host->len > 0 ? memcpy(memory, host->data, (size_t)host->len) : NULL);
        memory += host->len;
    }
    return copy;
}

static uint64_t
mix(uint64_t hash, const address *host)
{
    const uint8_t *bytes = host->data;

    for (int at = 0; at + (int)sizeof(uint32_t) <= host->len; at += (int)sizeof(uint32_t)) {
        uint32_t word;
        memcpy(&word, bytes + at, sizeof word);
        hash = (hash ^ hash >> 32 ^ word) * seed;
    }
    return hash;
}

unsigned
kafka_hash_endpoints(const void *endpoints)
{
    const kafka_endpoints *key = endpoints;

    if (seed == 0)
        seed = (uint64_t)g_random_int() << 32 | g_random_int() | 1;

    uint64_t of_ports = ((uint64_t)key->ports[0] << 16 ^ key->ports[1]) * seed;
    return (unsigned)(mix(mix(of_ports, &key->source), &key->destination) >> 32);
}

gboolean
kafka_equal_endpoints(const void *first, const void *second)
{
    const kafka_endpoints *a = first, *b = second;

    return a->ports[0] == b->ports[0] && a->ports[1] == b->ports[1] && kafka_is_same_host(&a->source, &b->source) &&
           kafka_is_same_host(&a->destination, &b->destination);
}
