/* way_to_records.c
 * Brings the first record into sight in the compact tree of the window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "way_to_records.h"

#include <wsutil/utf8_entities.h>

#include "compact_items.h"
#include "fields.h"
#include "item_label.h"
#include "selectable_lines.h"
#include "wireshark/private_tree.h"

#define LONGEST_GROUP 70 /* bytes of a shared line, after which no further field begins */

static bool
is_single_value(proto_node *node)
{
    field_kind kind = kind_of(node);

    return (kind == NUMBER || kind == TEXT || kind == ARRAY) && !FI_GET_FLAG(node->finfo, PI_SEVERITY_MASK) &&
           (!visible_from(node->first_child) || node->finfo->tree_type == ett_kafka_folded);
}

static bool
is_batch(const proto_node *node)
{
    return kafka_item_is(node, "kafka.record_batch") || kafka_item_is(node, "kafka.message");
}

/*
 * The line of the batch has its offset and size already. What is left to know is who has written it. Returns the first
 * field in the line, or NULL if none of them says so.
 */
static proto_node *
describe_batch_header(kafka_line *line, proto_node *first, const proto_node *end, proto_node *batch)
{
    proto_node *lead = NULL;

    for (proto_node *field = first; field != end; field = visible_from(field->next)) {
        const char *name = field->finfo->hfinfo->name;
        if (g_str_has_prefix(name, "producer") || g_str_equal(name, "baseSequence")) {
            kafka_append(line, lead ? ", " : "Header: ");
            kafka_append_member(line, field, true, batch);
            lead = lead ? lead : field;
            if (lead->finfo->hfinfo->type == FT_INT64 && fvalue_get_sinteger64(KAFKA_VALUE_OF(lead->finfo)) < 0)
                break; /* without a producer ID, there is no epoch or sequence either */
        }
    }
    kafka_append(line, lead ? ", " UTF8_HORIZONTAL_ELLIPSIS : "");
    return lead;
}

/* Makes one collapsed line of the items from `first` to `last`. It stands for the field that it begins with. */
static void
group(proto_node *parent, proto_node *first, const proto_node *last)
{
    proto_node *after = last->next, *end = visible_from(after), *lead = NULL, *next;
    kafka_line line;

    line.length = 0;
    if (kafka_item_is(parent, "kafka.record_batch"))
        lead = describe_batch_header(&line, first, end, parent);
    if (!lead) {
        kafka_append_fields(&line, first, end, parent, LONGEST_GROUP);
        lead = kafka_first_listed(first, end);
    }

    proto_node *shared = kafka_insert_stand_in(first, lead);
    if (!shared)
        return;
    shared->finfo->tree_type = ett_kafka_folded;
    kafka_set_label(shared, kafka_line_text(&line));
    for (proto_node *node = first; node != after; node = next) {
        next = node->next;
        kafka_move_below(node, shared);
    }
}

static void
group_values(proto_node *parent)
{
    proto_node *next;

    for (proto_node *first = visible_from(parent->first_child); first; first = next) {
        proto_node *last = first;
        for (next = visible_from(first->next); next && is_single_value(last) && is_single_value(next);
             next = visible_from(next->next))
            last = next;
        if (last != first)
            group(parent, first, last);
    }
}

/* Moves the only element of an array, or the only batch of a records field, up into its place. */
static void
lift_only_element(proto_node *list)
{
    proto_node *element = visible_from(list->first_child);

    if (!element || visible_from(element->next) || (kind_of(list) != ARRAY && !is_batch(element)))
        return;
    kafka_move_after(element, list);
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
        lift_only_element(child);
    }
    if (has_records)
        group_values(node);
    return has_records;
}
