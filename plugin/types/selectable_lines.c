/* selectable_lines.c
 * Gives a line the field that Apply as Filter and Apply as Column should take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "selectable_lines.h"

#include "item_label.h"

/* Wireshark has no function that gives an item another parent. */
static void
move(proto_node *node, proto_node *parent, proto_node *after)
{
    proto_node **link = &node->parent->first_child, *before = NULL;

    for (; *link != node; link = &(*link)->next)
        before = *link;
    *link = node->next;
    if (node->parent->last_child == node)
        node->parent->last_child = before;

    link = after ? &after->next : &parent->first_child;
    node->next = *link;
    node->parent = parent;
    *link = node;
    if (!node->next)
        parent->last_child = node;
}

void
kafka_move_after(proto_item *item, proto_item *other)
{
    move(item, other->parent, other);
}

void
kafka_move_below(proto_item *item, proto_item *parent)
{
    move(item, parent, parent->last_child);
}

void
kafka_take_over_line(proto_item *item, proto_item *owner, bool shows_owner)
{
    char label[ITEM_LABEL_LENGTH];

    if (item->parent == owner)
        kafka_move_after(item, owner);
    kafka_get_label(owner, label);
    kafka_copy_label(item, label, strlen(label));
    while (owner->first_child)
        kafka_move_below(owner->first_child, item);
    PITEM_FINFO(item)->tree_type = PITEM_FINFO(owner)->tree_type;
    PITEM_FINFO(owner)->tree_type = -1;
    FI_RESET_FLAG(PITEM_FINFO(item), FI_GENERATED); /* Wireshark puts the whole line in brackets */
    FI_SET_FLAG(PITEM_FINFO(item), FI_GET_FLAG(PITEM_FINFO(owner), PI_SEVERITY_MASK | PI_GROUP_MASK | FI_GENERATED));
    if (shows_owner) {
        PITEM_FINFO(owner)->rep = NULL;
        kafka_move_below(owner, item);
    } else {
        proto_item_set_hidden(owner);
    }
}
