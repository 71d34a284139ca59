/* hash_index.c
 * Finds the entries of a table by their hashes, with linear probing
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "hash_index.h"

#include <glib.h>

#define FIRST_SLOTS 16

void
kafka_index_add(kafka_hash_index *index, uint32_t hash, void *item)
{
    uint32_t slot = kafka_first_slot(index, hash);

    while (index->hashes[slot] != 0)
        slot = kafka_next_slot(index, slot);
    index->hashes[slot] = hash;
    index->items[slot] = item;
}

static void
grow(kafka_hash_index *index)
{
    kafka_hash_index old = *index;
    size_t slots = old.hashes ? 2 * ((size_t)old.mask + 1) : FIRST_SLOTS;

    *index = (kafka_hash_index){ g_new0(uint32_t, slots), g_new(void *, slots), (uint32_t)(slots - 1) };
    for (size_t slot = 0; old.hashes && slot <= old.mask; slot++)
        if (old.hashes[slot] != 0)
            kafka_index_add(index, old.hashes[slot], old.items[slot]);
    kafka_index_clear(&old);
}

void
kafka_index_reserve(kafka_hash_index *index, unsigned count)
{
    if (count > index->mask / 3 * 2)
        grow(index);
}

/* A free slot ends a search. So each later item that was displaced past the slot moves back into it. */
void
kafka_index_remove(kafka_hash_index *index, uint32_t hash, const void *item)
{
    uint32_t vacant = kafka_first_slot(index, hash);

    while (index->items[vacant] != item)
        vacant = kafka_next_slot(index, vacant);
    for (uint32_t at = kafka_next_slot(index, vacant); index->hashes[at] != 0; at = kafka_next_slot(index, at)) {
        uint32_t displacement = (at - kafka_first_slot(index, index->hashes[at])) & index->mask;
        if (displacement < ((at - vacant) & index->mask))
            continue;
        index->hashes[vacant] = index->hashes[at];
        index->items[vacant] = index->items[at];
        vacant = at;
    }
    index->hashes[vacant] = 0;
}

void
kafka_index_clear(kafka_hash_index *index)
{
    g_free(index->hashes);
    g_free((void *)index->items);
    *index = (kafka_hash_index){ 0 };
}
