/* stats_tree_rows.h
 * Rows of a statistics tree that are no share of the row above them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_STATS_TREE_ROWS_H
#define KAFKA_WIRESHARK_STATS_TREE_ROWS_H

#include <epan/stats_tree_priv.h>

#include "internals.h"

/**
 * Leaves Percent empty in the rows that are now directly below a node. Wireshark divides each count by that of the
 * row's `parent`, unless that is 0. Once a row is created, it uses `parent` for nothing else.
 */
static inline void
kafka_omit_percentages(stats_tree *tree, int node)
{
    static stat_node uncounted;
    const stat_node *above = g_ptr_array_index(tree->parents, node);

    for (stat_node *row = above->children; KAFKA_USES_INTERNALS && row; row = row->next)
        row->parent = &uncounted;
}

#endif
