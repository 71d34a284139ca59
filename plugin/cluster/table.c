/* table.c
 * Bounded hash tables for the state of the cluster model and of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "table.h"

#include <glib.h>

/* The entry follows its node. */
typedef struct kafka_table_node {
    kafka_key key;
    struct kafka_table_node *next;
} node;

static uint64_t factors[4];
static wmem_map_t *full_tables; /* a set */

/* Multiply-shift with random factors, so that a sender cannot choose numbers that collide. */
static unsigned
hash_key(const void *data)
{
    const kafka_key *key = (const kafka_key *)data;
    uint64_t number = (uint64_t)key->number;

    return (unsigned)(((uintptr_t)key->first * factors[0] + (uintptr_t)key->second * factors[1] +
                       (number & UINT32_MAX) * factors[2] + (number >> 32) * factors[3]) >>
                      32);
}

static gboolean
equal_keys(const void *a, const void *b)
{
    const kafka_key *x = (const kafka_key *)a, *y = (const kafka_key *)b;

    return x->first == y->first && x->second == y->second && x->number == y->number;
}

static wmem_map_t *
new_map(void)
{
    if (!full_tables) {
        full_tables = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
        for (unsigned i = 0; i < G_N_ELEMENTS(factors); i++)
            factors[i] = (uint64_t)g_random_int() << 32 | g_random_int() | 1;
    }
    return wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), hash_key, equal_keys);
}

void *
kafka_table_find(const kafka_table *table, kafka_key key)
{
    return table->map ? wmem_map_lookup(table->map, &key) : NULL;
}

void *
kafka_table_get(kafka_table *table, kafka_key key)
{
    void *entry = kafka_table_find(table, key);

    if (entry)
        return entry;
    if (!table->map)
        table->map = new_map();

    unsigned count = wmem_map_size(table->map);
    if (count >= KAFKA_MAX_ENTRIES) {
        wmem_map_insert(full_tables, table, table);
        return NULL;
    }

    node *added = (node *)wmem_alloc0(wmem_file_scope(), sizeof *added + table->entry_size);
    added->key = key;
    *(count == 0 ? &table->oldest : &table->newest->next) = added;
    table->newest = added;
    wmem_map_insert(table->map, &added->key, added + 1);
    return added + 1;
}

bool
kafka_table_add(kafka_table *table, kafka_key key)
{
    return !kafka_table_find(table, key) && kafka_table_get(table, key);
}

void *
kafka_table_first(const kafka_table *table)
{
    return table->map && wmem_map_size(table->map) > 0 ? table->oldest + 1 : NULL;
}

void *
kafka_table_next(const void *entry)
{
    node *next = ((const node *)entry - 1)->next;

    return next ? next + 1 : NULL;
}

bool
kafka_tables_overflowed(void)
{
    return full_tables && wmem_map_size(full_tables) > 0;
}
