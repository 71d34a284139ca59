/* selectable_lines.c
 * Gives the line of a key or value the field that Apply as Filter and Apply as Column should take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "selectable_lines.h"

#include "item_label.h"

static void
move_below(proto_node *node, proto_node *later_sibling)
{
    proto_node **link = &node->parent->first_child;

    while (*link != node)
        link = &(*link)->next;
    *link = g_steal_pointer(&node->next);
    link = later_sibling->last_child ? &later_sibling->last_child->next : &later_sibling->first_child;
    *link = later_sibling->last_child = node;
    node->parent = later_sibling;
}

void
kafka_take_over_line(proto_item *item, proto_item *bytes, bool shows_bytes)
{
    char label[ITEM_LABEL_LENGTH];

    kafka_get_label(bytes, label);
    kafka_copy_label(item, label, strlen(label));
    for (proto_node *child = bytes->first_child; child; child = child->next)
        child->parent = item;
    item->first_child = g_steal_pointer(&bytes->first_child);
    item->last_child = g_steal_pointer(&bytes->last_child);
    PITEM_FINFO(item)->tree_type = PITEM_FINFO(bytes)->tree_type;
    PITEM_FINFO(bytes)->tree_type = -1;
    FI_SET_FLAG(PITEM_FINFO(item), FI_GET_FLAG(PITEM_FINFO(bytes), PI_SEVERITY_MASK | PI_GROUP_MASK));
    if (shows_bytes) {
        PITEM_FINFO(bytes)->rep = NULL;
        move_below(bytes, item);
    } else {
        proto_item_set_hidden(bytes);
    }
}
