/* pool.h
 * Memory with a limit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_POOL_H
#define KAFKA_AVRO_POOL_H

#include <epan/packet.h>

/** Memory for schemas of others, and for what is made of them. It is freed as a whole, with the allocator. */
typedef struct {
    wmem_allocator_t *allocator;
    size_t left;                        /* bytes that may still be taken */
    bool has_refused;                   /* a request for more than that */
} kafka_pool;

/** So many bytes, all 0; NULL if the pool does not have them, never otherwise. */
void *kafka_pool_take(kafka_pool *pool, size_t size);

/** Accounts for memory that the caller takes from the allocator itself. False if the pool has no room. */
bool kafka_pool_charge(kafka_pool *pool, size_t size);

/**
 * Takes a part of the pool for what is made of a text of that length: 16 times as many bytes and 4 KiB, but no more
 * than an eighth of what is left, so that large schemas leave room for small ones. A field of an Avro record takes
 * about twice its text. What is left of the part must be given back.
 */
kafka_pool kafka_pool_part(kafka_pool *pool, size_t length);
void kafka_pool_give_back(kafka_pool *pool, const kafka_pool *part);

/** A copy of a text of `length` bytes, with a NUL behind it; NULL if the pool has no room. */
char *kafka_pool_text(kafka_pool *pool, const char *text, size_t length);

/** A map of texts; NULL if the pool has no room. */
wmem_map_t *kafka_pool_map(kafka_pool *pool);

/** Sets what a text stands for in a map, both of which stay the caller's. False if the pool has no room. */
bool kafka_pool_insert(kafka_pool *pool, wmem_map_t *map, const char *key, const void *value);

#endif
