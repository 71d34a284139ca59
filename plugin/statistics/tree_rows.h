/* tree_rows.h
 * The rows of kafka,tree whose names come from the wire, and their 64-bit totals
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_TREE_ROWS_H
#define KAFKA_STATISTICS_TREE_ROWS_H

#include <epan/prefs.h>
#include <epan/stats_tree.h>

#include "summary/message_summary.h"

/** Registers the preference for the maximum number of names of each kind. */
void kafka_register_row_limit(module_t *module);

typedef enum {
    KAFKA_TOPIC_ROW,
    KAFKA_PARTITION_ROW,
    KAFKA_CLIENT_ROW,
    KAFKA_CLIENT_ID_ROW,
    KAFKA_HOST_ROW,
    KAFKA_GROUP_ROW,
    KAFKA_ROW_KINDS
} kafka_row_kind;

/** Begins the rows of a tree anew. `reserved` lists the nodes of the first level, ends with NULL, and is kept. */
void kafka_reset_rows(const stats_tree *tree, const char *const *reserved);

/** Frees the rows of a tree. */
void kafka_free_rows(stats_tree *tree);

/** The row for a name, always at the same address: "others" if its kind has reached the limit. */
const char *kafka_row_name(const stats_tree *tree, kafka_row_kind kind, const char *name);

/** The total of a row, initially 0. `parent` is the total of the row above, or NULL; `name` is compared by address. */
uint64_t *kafka_row_total(const stats_tree *tree, const uint64_t *parent, const char *name);

/** The client ID of a message that has an exchange, for a row. */
const char *kafka_client_id_label(wmem_allocator_t *pool, const kafka_message_summary *message);

#endif
