/* hash_index.c
 * Finds the entries of a table by their hashes, with linear probing
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "hash_index.h"

#include <glib.h>

#define FIRST_SLOTS 16

static void
place(kafka_hash_index *lookup, uint32_t hash, void *item)
{
    uint32_t slot = kafka_first_slot(lookup, hash);

    while (lookup->hashes[slot] != 0)
        slot = kafka_next_slot(lookup, slot);
    lookup->hashes[slot] = hash;
    lookup->items[slot] = item;
}

static void
grow(kafka_hash_index *lookup)
{
    kafka_hash_index old = *lookup;
    size_t slots = old.hashes ? 2 * ((size_t)old.mask + 1) : FIRST_SLOTS;

    *lookup = (kafka_hash_index){ g_new0(uint32_t, slots), g_new(void *, slots), (uint32_t)(slots - 1), old.count };
    for (size_t slot = 0; old.hashes && slot <= old.mask; slot++)
        if (old.hashes[slot] != 0)
            place(lookup, old.hashes[slot], old.items[slot]);
    kafka_index_clear(&old);
}

void
kafka_index_add(kafka_hash_index *lookup, uint32_t hash, void *item)
{
    lookup->count++;
    if (lookup->count > lookup->mask / 3 * 2)
        grow(lookup);
    place(lookup, hash, item);
}

/* A free slot ends a search. So each later item that was displaced past the slot moves back into it. */
void
kafka_index_remove(kafka_hash_index *lookup, uint32_t hash, const void *item)
{
    uint32_t vacant = kafka_first_slot(lookup, hash);

    while (lookup->items[vacant] != item)
        vacant = kafka_next_slot(lookup, vacant);
    for (uint32_t at = kafka_next_slot(lookup, vacant); lookup->hashes[at] != 0; at = kafka_next_slot(lookup, at)) {
        uint32_t displacement = (at - kafka_first_slot(lookup, lookup->hashes[at])) & lookup->mask;
        if (displacement < ((at - vacant) & lookup->mask))
            continue;
        lookup->hashes[vacant] = lookup->hashes[at];
        lookup->items[vacant] = lookup->items[at];
        vacant = at;
    }
    lookup->hashes[vacant] = 0;
    lookup->count--;
}

void
kafka_index_clear(kafka_hash_index *lookup)
{
    g_free(lookup->hashes);
    g_free((void *)lookup->items);
    *lookup = (kafka_hash_index){ 0 };
}
