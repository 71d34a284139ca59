/* compact_tree.c
 * Shortens a message's finished tree: the preference kafka.compact_tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "compact_tree.h"

#include "compact_items.h"
#include "fields.h"
#include "identifying_fields.h"
#include "item_label.h"
#include "selectable_lines.h"
#include "way_to_records.h"
#include "wireshark/private_tree.h"

#define LONGEST_FOLDED 200 /* bytes of the line of a struct or an array; less than a label has */
#define MOST_FOLDED    12  /* fields of a struct, or elements of an array */

kafka_pref_bool kafka_has_compact_tree;

void
kafka_fold_item(proto_item *item)
{
    if (kafka_has_selectable_lines(item)) {
        item->finfo->tree_type = ett_kafka_folded;
        return;
    }
    for (proto_node *child = item->first_child; child; child = child->next)
        proto_item_set_hidden(child);
}

/* Begins with a struct's name, without the summary of an element. False if the label says more than its fields do. */
static bool
begin_struct(kafka_line *line, proto_node *node)
{
    const field_info *item = node->finfo;
    const char *label = item->rep ? item->rep->representation : item->hfinfo->name, *colon = strchr(label, ':');

    if (colon && (colon == label || colon[-1] != ']'))
        return false;
    kafka_append_bytes(line, label, colon ? (size_t)(colon - label) : strlen(label));
    kafka_append(line, ": ");
    return true;
}

static bool
is_request_header(const proto_node *node)
{
    return kafka_item_is(node, "kafka.request_header");
}

/* The client ID and the correlation ID come first, since the line above has the API and its version. */
static void
append_in_reverse(kafka_line *line, proto_node *child, proto_node *header)
{
    proto_node *next = visible_from(child->next);

    if (next) {
        append_in_reverse(line, next, header);
        kafka_append(line, ", ");
    }
    kafka_append_member(line, child, true, header);
}

static bool
describe_struct(kafka_line *line, proto_node *node)
{
    proto_node *first = visible_from(node->first_child);

    if (!begin_struct(line, node))
        return false;
    if (is_request_header(node))
        append_in_reverse(line, first, node);
    else
        kafka_append_fields(line, first, NULL, node, LONGEST_FOLDED);
    return true;
}

/* Lists the elements of an array, or the bits of a number. */
static bool
describe_list(kafka_line *line, proto_node *node, bool is_array)
{
    proto_node *first = visible_from(node->first_child);

    if (is_array) {
        if (node->finfo->rep) /* The label says more than the number of elements. */
            return false;
        kafka_append(line, node->finfo->hfinfo->name);
        kafka_append(line, ": [");
    } else {
        kafka_append_label(line, node, true);
        kafka_append(line, " (");
    }
    for (proto_node *child = first; child && line->length <= LONGEST_FOLDED; child = visible_from(child->next)) {
        if (child != first)
            kafka_append(line, ", ");
        kafka_append_member(line, child, !is_array, node);
    }
    kafka_append(line, is_array ? "]" : ")");
    return true;
}

/* Makes one line of a struct, an array or a number's bits, all of whose items are single values. False if too long. */
static bool
fold(proto_node *node, field_kind kind)
{
    kafka_line line;

    line.length = 0;
    bool is_described = kind == STRUCT ? describe_struct(&line, node) : describe_list(&line, node, kind == ARRAY);
    if (!is_described || line.length > LONGEST_FOLDED)
        return false;
    kafka_set_label(node, kafka_line_text(&line));
    kafka_fold_item(node);
    return true;
}

static inline bool
is_joinable(proto_node *node)
{
    field_kind kind = kind_of(node);

    return (kind == NUMBER || kind == ARRAY) && !visible_from(node->first_child);
}

/* Puts adjacent numbers on the line of the first. Not for the window, where a field without a line has no menu. */
static void
join_numbers(proto_node *parent)
{
    proto_node *next;

    for (proto_node *first = visible_from(parent->first_child); first; first = next) {
        next = visible_from(first->next);
        if (!next || !is_joinable(first) || !is_joinable(next))
            continue;

        kafka_line line;
        bool has_joined = false;
        line.length = 0;
        kafka_append_label(&line, first, true);
        for (proto_node *last = first;
             next && is_joinable(next) && proto_item_is_generated(next) == proto_item_is_generated(first);
             last = next, next = visible_from(next->next)) {
            size_t length = line.length;
            kafka_append(&line, ", ");
            kafka_append_label(&line, next, next->finfo->hfinfo != last->finfo->hfinfo);
            if (line.length > LONGEST_JOINED) {
                line.length = length;
                break;
            }
            proto_item_set_hidden(next);
            has_joined = true;
        }
        if (has_joined)
            kafka_set_label(first, kafka_line_text(&line));
    }
}

/* Compacts a visible item and those below it. Returns whether it is now hidden or a single value. */
static bool
compact(proto_node *node, field_kind kind, bool joins)
{
    unsigned shown = 0;
    bool are_values = true;

    if (kind == FOREIGN)
        return false;
    for (proto_node *child = visible_from(node->first_child); child; child = visible_from(child->next)) {
        are_values &= compact(child, kind_of(child), joins);
        shown += !proto_item_is_hidden(child);
    }
    if (shown == 0 && kind == FRAMING)
        proto_item_set_hidden(node);
    if (shown == 0)
        return kind != STRUCT && kind != OTHER;
    if (are_values && shown <= MOST_FOLDED && (kind == STRUCT || kind == ARRAY || kind == NUMBER) && fold(node, kind))
        return kind != STRUCT;
    if (joins && shown > 1)
        join_numbers(node);
    for (proto_node *child = visible_from(node->first_child); joins && child; child = visible_from(child->next))
        if (kind_of(child) != FOREIGN && kind != ARRAY) /* the headers of a large packet are too many for labels */
            kafka_label_field(child);
    return false;
}

/* The field with which the line of a folded struct or array begins. */
static proto_node *
first_in_line(proto_node *folded)
{
    proto_node *field = visible_from(folded->first_child);

    if (!is_request_header(folded))
        return kind_of(folded) == ARRAY ? field : kafka_first_listed(field, NULL);
    while (visible_from(field->next))
        field = visible_from(field->next);
    return field;
}

/* A struct has no value to filter on, and that of an array is its length. So their lines stand for a field below. */
static void
hand_over_lines(proto_node *parent, field_kind kind)
{
    for (proto_node *node = visible_from(parent->first_child); node; node = visible_from(node->next)) {
        bool is_folded = node->finfo->tree_type == ett_kafka_folded;
        proto_node *field = kind_of(node) != kind ? NULL
                            : is_folded           ? first_in_line(node)
                            : kind == STRUCT      ? kafka_identifying_field(node)
                                                  : NULL;
        if (kind_of(node) != FOREIGN)
            hand_over_lines(node, kind);
        if (field)
            kafka_stand_for(node, field);
    }
}

void
kafka_compact_tree(proto_tree *tree)
{
    bool is_selectable = kafka_has_selectable_lines(tree);

    compact(tree, OTHER, !is_selectable);
    if (!is_selectable)
        return;
    hand_over_lines(tree, ARRAY);
    kafka_shorten_way_to_records(tree);
    hand_over_lines(tree, STRUCT); /* last, because it then looks like a single value */
}
