/* pool.c
 * Memory with a limit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pool.h"

#include <string.h>

/* What Wireshark's allocator needs beside: for each piece, for a map, and for each entry of one. */
#define PIECE 16
#define MAP   512
#define ENTRY 64

#define CONTENT_OF_BYTE 16
#define LEAST_CONTENT   4096

bool
kafka_pool_charge(kafka_pool *pool, size_t size)
{
    if (size > pool->left) {
        pool->has_refused = true;
        return false;
    }
    pool->left -= size;
    return true;
}

void *
kafka_pool_take(kafka_pool *pool, size_t size)
{
    return kafka_pool_charge(pool, size + PIECE) ? wmem_alloc0(pool->allocator, MAX(size, 1)) : NULL;
}

kafka_pool
kafka_pool_part(kafka_pool *pool, size_t length)
{
    kafka_pool part = { pool->allocator, MIN(CONTENT_OF_BYTE * length + LEAST_CONTENT, pool->left / 8), false };

    pool->left -= part.left;
    return part;
}

void
kafka_pool_give_back(kafka_pool *pool, const kafka_pool *part)
{
    pool->left += part->left;
}

char *
kafka_pool_text(kafka_pool *pool, const char *text, size_t length)
{
    char *copy = (char *)kafka_pool_take(pool, length + 1);

    return copy ? (char *)memcpy(copy, text, length) : NULL;
}

wmem_map_t *
kafka_pool_map(kafka_pool *pool)
{
    return kafka_pool_charge(pool, MAP) ? wmem_map_new(pool->allocator, wmem_str_hash, g_str_equal) : NULL;
}

bool
kafka_pool_insert(kafka_pool *pool, wmem_map_t *map, const char *key, const void *value)
{
    if (!kafka_pool_charge(pool, ENTRY))
        return false;
    wmem_map_insert(map, key, (void *)(uintptr_t)value);
    return true;
}
