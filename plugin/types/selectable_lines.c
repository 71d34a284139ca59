/* selectable_lines.c
 * Gives a line the field that Apply as Filter and Apply as Column should take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "selectable_lines.h"

#include "item_label.h"
#include "wireshark/side_tree.h"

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

/* Wireshark lists an item for filters and columns only if its field is referenced when it is added. */
static proto_item *
add_unlisted_copy(proto_tree *tree, const proto_item *field, const field_info *bytes)
{
    header_field_info *info = proto_registrar_get_nth((unsigned)field->finfo->hfinfo->id);
    hf_ref_type reference = info->ref_type;
    unsigned count = PTREE_DATA(tree)->count;

    info->ref_type = HF_REF_TYPE_NONE;
    PTREE_DATA(tree)->count = 0; /* the copy must not take the tree to its limit, where Wireshark throws */
    proto_item *copy = kafka_add_copy(tree, field->finfo, NULL, 0, 0);
    PTREE_DATA(tree)->count = count;
    info->ref_type = reference;
    if (copy) {
        copy->finfo->ds_tvb = bytes->ds_tvb;
        copy->finfo->start = bytes->start;
        copy->finfo->length = bytes->length;
    }
    return copy;
}

void
kafka_stand_for(proto_item *owner, const proto_item *field)
{
    field_info *own = owner->finfo;
    proto_item *copy = own->rep ? add_unlisted_copy(owner, field, own) : NULL;

    if (!copy)
        return;
    owner->finfo = copy->finfo;
    owner->finfo->rep = own->rep;
    owner->finfo->tree_type = own->tree_type;
    FI_SET_FLAG(owner->finfo, FI_GET_FLAG(own, PI_SEVERITY_MASK | PI_GROUP_MASK | FI_GENERATED));
    copy->finfo = own;
    own->rep = NULL;
    own->tree_type = -1;
    proto_item_set_hidden(copy);
}

proto_item *
kafka_insert_stand_in(proto_item *next, const proto_item *field)
{
    proto_item *copy = add_unlisted_copy(next->parent, field, field->finfo);

    if (copy) {
        kafka_move_after(copy, next);
        kafka_move_after(next, copy);
    }
    return copy;
}
