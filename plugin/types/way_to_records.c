/* way_to_records.c
 * Brings the first record into sight in the compact tree of the window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "way_to_records.h"

#include <wsutil/utf8_entities.h>

#include "compact_items.h"
#include "fields.h"
#include "wireshark/item_limit.h"

#define LONGEST_GROUP 70 /* bytes of a shared line, after which no further field begins */

static bool
is_single_value(proto_node *node)
{
    field_kind kind = kind_of(node);

    return (kind == NUMBER || kind == TEXT || kind == ARRAY) && !FI_GET_FLAG(node->finfo, PI_SEVERITY_MASK) &&
           (!visible_from(node->first_child) || node->finfo->tree_type == ett_kafka_folded);
}

static bool
has_name(const proto_node *node, const char *name)
{
    return strcmp(node->finfo->hfinfo->abbrev, name) == 0;
}

static bool
is_batch(const proto_node *node)
{
    return has_name(node, "kafka.record_batch") || has_name(node, "kafka.message");
}

/* The line of the batch has its offset and size already. What is left to know is who has written it. */
static void
describe_batch_header(kafka_line *line, proto_node *first, const proto_node *end, proto_node *batch)
{
    const char *separator = ": ";

    kafka_append(line, "Header");
    for (proto_node *field = first; field != end; field = visible_from(field->next)) {
        const char *name = field->finfo->hfinfo->name;
        if (g_str_has_prefix(name, "producer") || g_str_equal(name, "baseSequence")) {
            kafka_append(line, separator);
            kafka_append_member(line, field, true, batch);
            separator = ", ";
        }
    }
    kafka_append(line, *separator == ',' ? ", " UTF8_HORIZONTAL_ELLIPSIS : "");
}

/* Moves the items from `*link` to `last` below a new, collapsed line. */
static void
group(proto_node *parent, proto_node **link, proto_node *last)
{
    proto_node *first = *link, *final = parent->last_child, *item;
    const field_info *from = first->finfo;
    int end = from->start;
    kafka_line line;

    for (const proto_node *node = first; node != last->next; node = node->next)
        if (node->finfo->length > 0 && node->finfo->ds_tvb == from->ds_tvb)
            end = MAX(end, node->finfo->start + node->finfo->length);
    line.length = 0;
    if (has_name(parent, "kafka.record_batch") && !proto_item_is_generated(first))
        describe_batch_header(&line, first, visible_from(last->next), parent);
    else
        kafka_append_fields(&line, first, visible_from(last->next), parent, LONGEST_GROUP);
    proto_tree_add_subtree(parent, from->ds_tvb, from->start, from->length > 0 ? end - from->start : 0,
                           ett_kafka_folded, &item, kafka_line_text(&line));
    final->next = NULL;
    parent->last_child = final == last ? item : final;
    *link = item;
    item->next = last->next;
    item->first_child = first;
    item->last_child = last;
    last->next = NULL;
    for (proto_node *node = first; node; node = node->next)
        node->parent = item;
}

static void
group_values(proto_node *parent)
{
    for (proto_node **link = &parent->first_child; *link; link = &(*link)->next) {
        proto_node *last = NULL;
        if (proto_item_is_hidden(*link) || !is_single_value(*link))
            continue;
        for (proto_node *next = visible_from((*link)->next); next && is_single_value(next);
             next = visible_from(next->next))
            last = next;
        if (last && !kafka_tree_is_full(parent))
            group(parent, link, last);
    }
}

/* Moves the only element of an array, or the only batch of a records field, up into its place. */
static void
lift_only_element(proto_node *parent, proto_node *list)
{
    proto_node **link = &list->first_child, *before = NULL;

    for (; *link && proto_item_is_hidden(*link); link = &(*link)->next)
        before = *link;

    proto_node *element = *link;
    if (!element || visible_from(element->next) || (kind_of(list) != ARRAY && !is_batch(element)))
        return;
    *link = element->next;
    list->last_child = list->last_child == element ? before : list->last_child;
    element->parent = parent;
    element->next = list->next;
    list->next = element;
    parent->last_child = parent->last_child == list ? element : parent->last_child;
    proto_item_set_hidden(list);
}

bool
kafka_shorten_way_to_records(proto_node *node)
{
    bool has_records = is_batch(node);
    proto_node *next;

    for (proto_node *child = has_records ? NULL : visible_from(node->first_child); child; child = next) {
        next = visible_from(child->next);
        if (kind_of(child) == FOREIGN || !kafka_shorten_way_to_records(child))
            continue;
        has_records = true;
        lift_only_element(node, child);
    }
    if (has_records)
        group_values(node);
    return has_records;
}
