/* table.h
 * Bounded hash tables for the state of the cluster model and of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_TABLE_H
#define KAFKA_CLUSTER_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <epan/wmem_scopes.h>

/** Maximum number of entries in a table. */
#define KAFKA_MAX_ENTRIES 500000

/** Objects of the model and interned strings are compared by address. Unused members are zero. */
typedef struct {
    const void *first;
    const void *second;
    int64_t number;
} kafka_key;

/** A table of fixed-size entries in file scope. Define it statically, with KAFKA_TABLE_OF(). */
typedef struct {
    size_t entry_size;
    wmem_map_t *map;
    struct kafka_table_node *oldest, *newest;
} kafka_table;

#define KAFKA_TABLE_OF(type) { .entry_size = sizeof(type) }

/** The entry with this key; NULL if there is none. */
void *kafka_table_find(const kafka_table *table, kafka_key key);

/** The entry with this key, created as zero if necessary; NULL if the table is full. */
void *kafka_table_get(kafka_table *table, kafka_key key);

/** Uses a table as a set. True if the key is new, and was added. */
bool kafka_table_add(kafka_table *table, kafka_key key);

/** Iterates in the order of creation; NULL at the end. */
void *kafka_table_first(const kafka_table *table);
void *kafka_table_next(const void *entry);

/** Has any table refused an entry in this capture? */
bool kafka_tables_overflowed(void);

#endif
