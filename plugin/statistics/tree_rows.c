/* tree_rows.c
 * The rows of kafka,tree whose names come from the wire, and their 64-bit totals
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tree_rows.h"

#include "types/text.h"
#include "wireshark/compat.h"
#include "wireshark/passes.h"

#define DEFAULT_ROWS        1000
#define ROWS_IN_SLOW_DIALOG 50

static unsigned max_rows; /* the preference: the maximum number of names of each kind */

/* Not in file scope: with tshark -M, a tree outlives that. */
typedef struct {
    const char *const *reserved;
    GHashTable *names[KAFKA_ROW_KINDS]; /* name -> name of its row */
    GHashTable *totals;                 /* a set of row_total */
} tree_rows;

typedef struct {
    const uint64_t *parent;
    const char *name;
    uint64_t total;
} row_total;

static GHashTable *trees; /* stats_tree -> tree_rows */

static unsigned
hash_total(const void *data)
{
    const row_total *row = data;

    return g_direct_hash(row->parent) * 2654435761U + g_direct_hash(row->name);
}

static gboolean
equal_totals(const void *a, const void *b)
{
    const row_total *x = a, *y = b;

    return x->parent == y->parent && x->name == y->name;
}

static void
free_rows(void *data)
{
    tree_rows *rows = data;

    for (unsigned i = 0; i < KAFKA_ROW_KINDS; i++)
        g_hash_table_destroy(rows->names[i]);
    g_hash_table_destroy(rows->totals);
    g_free(rows);
}

void
kafka_reset_rows(const stats_tree *tree, const char *const *reserved)
{
    tree_rows *rows = g_new(tree_rows, 1);

    rows->reserved = reserved;
    rows->totals = g_hash_table_new_full(hash_total, equal_totals, g_free, NULL);
    for (unsigned i = 0; i < KAFKA_ROW_KINDS; i++)
        rows->names[i] = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, g_free);
    if (!trees)
        trees = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, free_rows);
    g_hash_table_insert(trees, (void *)tree, rows);
}

void
kafka_free_rows(stats_tree *tree)
{
    if (trees)
        g_hash_table_remove(trees, tree);
}

const char *
kafka_row_name(const stats_tree *tree, kafka_row_kind kind, const char *name)
{
    const tree_rows *rows = g_hash_table_lookup(trees, tree);
    char *row = g_hash_table_lookup(rows->names[kind], name);

    if (row)
        return row;
    if (g_hash_table_size(rows->names[kind]) >= max_rows)
        return "others";

    /* Wireshark finds the nodes of the first level by their names, anywhere in the tree. */
    row = g_strv_contains(rows->reserved, name) ? g_strdup_printf("\"%s\"", name) : g_strdup(name);
    g_hash_table_insert(rows->names[kind], g_strdup(name), row);
    return row;
}

uint64_t *
kafka_row_total(const stats_tree *tree, const uint64_t *parent, const char *name)
{
    const tree_rows *rows = g_hash_table_lookup(trees, tree);
    row_total key = { parent, name, 0 }, *row = g_hash_table_lookup(rows->totals, &key);

    if (!row) {
        row = g_new(row_total, 1);
        *row = key;
        g_hash_table_add(rows->totals, row);
    }
    return &row->total;
}

const char *
kafka_client_id_label(wmem_allocator_t *pool, const kafka_message_summary *message)
{
    const char *id = kafka_parties_of(message->exchange)->client_id;

    return id && *id ? kafka_span_label(pool, kafka_span_from(id), KAFKA_LONGEST_TOPIC) : "(no client ID)";
}

/* For each new row, the dialog of Wireshark 4.0 measures up to a thousand others again. That of 4.4 does not. */
void
kafka_register_row_limit(module_t *module)
{
    max_rows = KAFKA_WIRESHARK < 404 && kafka_has_gui() ? ROWS_IN_SLOW_DIALOG : DEFAULT_ROWS;
    prefs_register_uint_preference(module, "statistics_rows", "Maximum number of rows in statistics",
                                   "Maximum number of topics, of partitions, of clients and of groups with a row of "
                                   "their own in statistics; further ones are counted as \"others\"",
                                   10, &max_rows);
}
