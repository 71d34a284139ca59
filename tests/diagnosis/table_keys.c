/* table_keys.c
 * Checks that no key in a table has the address of an entry that may end before the key does
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "table_keys.h"

#include <glib.h>

#include "state/table.h"

static void
add_aligned_addresses(GHashTable *addresses, const kafka_table *table)
{
    for (char *entry = kafka_table_first(table); entry; entry = kafka_table_next(entry))
        for (size_t offset = 0; offset < table->entry_size; offset += sizeof(void *))
            g_hash_table_add(addresses, entry + offset);
}

/* The address of an owner is not within its entry, so the keys of owned entries pass. */
static bool
has_key_with(const kafka_table *table, GHashTable *addresses)
{
    for (const void *entry = kafka_table_first(table); entry; entry = kafka_table_next(entry)) {
        const kafka_key *key = kafka_key_of(entry);
        if (g_hash_table_contains(addresses, key->first) || g_hash_table_contains(addresses, key->second) ||
            g_hash_table_contains(addresses, GSIZE_TO_POINTER(key->number)))
            return true;
    }
    return false;
}

const char *
find_table_with_unsafe_key(void)
{
    GHashTable *transient = g_hash_table_new(NULL, NULL);
    const kafka_table *table = NULL;

    while ((table = kafka_next_table(table)))
        if (table->lifetime != KAFKA_LASTING)
            add_aligned_addresses(transient, table);
    table = kafka_next_table(NULL);
    while (table && !has_key_with(table, transient))
        table = kafka_next_table(table);
    g_hash_table_destroy(transient);
    if (!table)
        return NULL;
    return table->content ? table->content : "a cache";
}
