/* compact_tree.h
 * Shortens a message's finished tree: the preference kafka.compact_tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_COMPACT_TREE_H
#define KAFKA_TYPES_COMPACT_TREE_H

#include "reader.h"
#include "wire_view.h"
#include "wireshark/exported_trees.h"

extern kafka_pref_bool kafka_has_compact_tree;

/** Is `tree` shown, and in the compact form? The wire view takes precedence. */
static inline bool
kafka_is_compact(proto_tree *tree)
{
    return kafka_has_compact_tree && is_visible(tree) && !kafka_current_wire_view && !kafka_is_exported_tree(tree);
}

/**
 * Folds the items below `item`, whose label has their values. The window and sharkd keep them in a collapsed subtree,
 * for Apply as Filter and their bytes. tshark prints every subtree, so there they are hidden.
 */
void kafka_fold_item(proto_item *item);

/**
 * Hides the framing below `tree` and folds what is small. It only hides, moves and labels items, so filters and
 * columns see the same fields. An item that has an expert info is left as it is.
 */
void kafka_compact_tree(proto_tree *tree);

#endif
