/* selectable_lines.h
 * Gives a line the field that Apply as Filter and Apply as Column should take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SELECTABLE_LINES_H
#define KAFKA_TYPES_SELECTABLE_LINES_H

#include "reader.h"
#include "wire_view.h"
#include "wireshark/exported_trees.h"
#include "wireshark/internals.h"
#include "wireshark/passes.h"

/** Can the user select the lines of `tree`? The wire view does not count, because its lines stand for bytes. */
static inline bool
kafka_has_selectable_lines(proto_tree *tree)
{
    return KAFKA_USES_INTERNALS && is_visible(tree) && !kafka_is_tshark() && !kafka_current_wire_view &&
           !kafka_is_exported_tree(tree);
}

/** Makes `item`, with its subtree, the next sibling of `other`. */
void kafka_move_after(proto_item *item, proto_item *other);

/** Makes `item`, with its subtree, the last child of `parent`. */
void kafka_move_below(proto_item *item, proto_item *parent);

/**
 * Gives `item` the label and the subtree of `owner`, its parent or earlier sibling, which stays in the tree for
 * filters. If `shows_owner`, that moves to the end of the subtree with its default label. Otherwise it is hidden.
 */
void kafka_take_over_line(proto_item *item, proto_item *owner, bool shows_owner);

/**
 * Makes the line of `owner` stand for a copy of `field`, which stays where it is. The line keeps its label, its bytes
 * and its subtree. Filters and columns do not see the copy, and still see the owner's own field, which is now hidden.
 */
void kafka_stand_for(proto_item *owner, const proto_item *field);

/** Adds a line before `next` that stands for a copy of `field`, with its bytes. NULL if the field cannot be copied. */
proto_item *kafka_insert_stand_in(proto_item *next, const proto_item *field);

#endif
