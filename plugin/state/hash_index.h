/* hash_index.h
 * Finds the entries of a table by their hashes, with linear probing
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATE_HASH_INDEX_H
#define KAFKA_STATE_HASH_INDEX_H

#include <stdint.h>

/*
 * With thousands of clients, almost every access to an entry misses the processor's cache. The index therefore keeps
 * the hashes in an array of their own, so that neither a failed search nor its growth reads any entry. GHashTable does
 * the same, but its calls through pointers would make a lookup several times as expensive.
 */

/** Initially zero. A hash must not be 0, and its high bits must be well distributed. */
typedef struct {
    uint32_t *hashes; /* 0: the slot is free */
    void **items;
    uint32_t mask;  /* the number of slots minus 1 */
    unsigned count; /* of items */
} kafka_hash_index;

/** The slot at which the search for a hash begins. It goes on until a free slot. The index must have had an item. */
static inline uint32_t
kafka_first_slot(const kafka_hash_index *lookup, uint32_t hash)
{
    return (uint32_t)(hash * ((uint64_t)lookup->mask + 1) >> 32);
}

static inline uint32_t
kafka_next_slot(const kafka_hash_index *lookup, uint32_t slot)
{
    return (slot + 1) & lookup->mask;
}

void kafka_index_add(kafka_hash_index *lookup, uint32_t hash, void *item);

/** The item must be in the index. */
void kafka_index_remove(kafka_hash_index *lookup, uint32_t hash, const void *item);

/** Frees the index, but not its items. */
void kafka_index_clear(kafka_hash_index *lookup);

#endif
