/* compact_tree.c
 * Shortens a message's finished tree: the preference kafka.compact_tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "compact_tree.h"

#include "fields.h"
#include "labels.h"
#include "line.h"
#include "wireshark/builtin.h"
#include "wireshark/item_label.h"
#include "wireshark/passes.h"

#define LONGEST_FOLDED 200 /* bytes of the line of a struct or an array; less than a label has */
#define LONGEST_JOINED 110 /* bytes of a line of adjacent numbers */
#define MOST_FOLDED    12  /* fields of a struct, or elements of an array */

kafka_pref_bool kafka_has_compact_tree;

typedef enum {
    UNCLASSIFIED,
    FOREIGN, /* of another dissector, a record's schema or an expert info: not entered */
    FRAMING,
    NUMBER,
    TEXT,
    ARRAY,
    STRUCT,
    OTHER /* needs a line of its own, as bytes and links do */
} field_kind;

static const char *const framing_names[] = {
    "kafka.frame",
    "kafka.len",
    "kafka.length",
    "kafka.compact_length",
    "kafka.struct_marker",
    "kafka.tagged_fields",
    "kafka.tagged_fields.count",
    "kafka.tagged_field_size",
    "kafka.content.length",
    "kafka.record_batch.batch_length",
    "kafka.record.length",
    "kafka.message.message_size",
    "kafka.record.key.length",
    "kafka.record.value.length",
    "kafka.record.header.key.length",
    "kafka.record.header.value.length",
};

static field_kind
classify(const header_field_info *field)
{
    if (field->id == hf_text_only)
        return OTHER;
    if (!g_str_has_prefix(field->abbrev, "kafka.") || field->parent == proto_kafka_values)
        return FOREIGN;
    for (unsigned i = 0; i < array_length(framing_names); i++)
        if (strcmp(field->abbrev, framing_names[i]) == 0)
            return FRAMING;
    switch (field->type) {
    case FT_INT8:
    case FT_INT16:
    case FT_INT32:
    case FT_INT64:
    case FT_UINT8:
    case FT_UINT16:
    case FT_UINT32:
    case FT_UINT64:
    case FT_BOOLEAN:
    case FT_DOUBLE:
        return field->strings == &kafka_units_elements ? ARRAY : NUMBER;
    case FT_STRING:
    case FT_GUID:
        return TEXT;
    case FT_NONE:
        return STRUCT;
    default:
        return OTHER;
    }
}

static inline field_kind
kind_of(proto_node *node)
{
    static uint8_t kinds[1 << 12]; /* a cache by field ID */
    static int ids[array_length(kinds)];
    const header_field_info *field = node->finfo->hfinfo;
    unsigned slot = (unsigned)field->id % array_length(kinds);

    if (G_UNLIKELY(ids[slot] != field->id || kinds[slot] == UNCLASSIFIED)) {
        ids[slot] = field->id;
        kinds[slot] = (uint8_t)classify(field);
    }
    return (field_kind)kinds[slot];
}

/* `node` or the first visible item after it; NULL if there is none. */
static inline proto_node *
visible_from(proto_node *node)
{
    while (node && proto_item_is_hidden(node))
        node = node->next;
    return node;
}

/* ----------------------------------------------------------------------------------------------------------- labels */

/* Writes a text that needs no escapes and fits into any label. */
static bool
append_plain_text(kafka_line *line, const char *text)
{
    size_t length = 0;

    while (g_ascii_isprint(text[length]) && text[length] != '\\')
        length++;
    if (text[length] != '\0' || length > LONGEST_JOINED)
        return false;
    kafka_append_bytes(line, text, length);
    return true;
}

/* Writes a decimal integer with its unit or its name. */
static bool
append_integer(kafka_line *line, const header_field_info *field, int64_t number)
{
    bool has_unit = field->display == (BASE_DEC | BASE_UNIT_STRING);

    if (!has_unit && field->display != BASE_DEC)
        return false;
    if (has_unit || !field->strings) {
        kafka_append_digits(line, number);
        if (has_unit)
            kafka_append(line, unit_name_string_get_value64((uint64_t)number, field->strings));
        return true;
    }

    const char *name = field->type == FT_INT64 ? NULL : try_val_to_str((uint32_t)number, field->strings);
    if (!name)
        return false;
    kafka_append(line, name);
    kafka_append_number(line, " (", number);
    kafka_append(line, ")");
    return true;
}

/* Writes a value of the common types as Wireshark would, at a fraction of the cost. False for any other. */
static bool
append_value(kafka_line *line, field_info *item)
{
    const header_field_info *field = item->hfinfo;

    switch (field->type) {
    case FT_BOOLEAN:
        if (!field->strings)
            kafka_append(line, fvalue_get_uinteger64(KAFKA_VALUE_OF(item)) ? "True" : "False");
        return !field->strings;
    case FT_INT8:
    case FT_INT16:
    case FT_INT32:
        return append_integer(line, field, fvalue_get_sinteger(KAFKA_VALUE_OF(item)));
    case FT_INT64:
        return append_integer(line, field, fvalue_get_sinteger64(KAFKA_VALUE_OF(item)));
    case FT_STRING:
        return append_plain_text(line, fvalue_get_string(KAFKA_VALUE_OF(item)));
    default:
        return false;
    }
}

/* Labels a field that keeps its own line, so that Wireshark need not format it for printing. */
static void
label_field(proto_node *node)
{
    field_info *item = node->finfo;
    kafka_line line;

    if (item->rep || item->hfinfo->bitmask)
        return;
    kafka_begin_line(&line, item->hfinfo->name);
    kafka_append(&line, ": ");
    if (append_value(&line, item))
        kafka_set_label(node, kafka_line_text(&line));
}

/* Appends an item's label, or only its value. A field of bits loses their pattern. */
static void
append_label(kafka_line *line, proto_node *node, bool has_name)
{
    field_info *item = node->finfo;
    char filled[ITEM_LABEL_LENGTH];
    const char *label = item->rep ? item->rep->representation : filled, *rest;

    if (!item->rep) {
        size_t start = line->length;
        if (has_name) {
            kafka_append(line, item->hfinfo->name);
            kafka_append(line, ": ");
        }
        if (append_value(line, item))
            return;
        line->length = start;
        kafka_fill_label(item, filled);
    }
    if (item->hfinfo->bitmask && (rest = strstr(label, " = ")))
        label = rest + strlen(" = ");
    if (!has_name && (rest = strstr(label, ": ")))
        label = rest + strlen(": ");
    kafka_append(line, label);
}

/* Appends a field to a list, in the brackets of a computed one if the line does not have them. */
static void
append_member(kafka_line *line, proto_node *node, bool has_name, proto_node *owner)
{
    bool has_brackets = proto_item_is_generated(node) && !proto_item_is_generated(owner);

    if (has_brackets)
        kafka_append(line, "[");
    append_label(line, node, has_name || has_brackets);
    if (has_brackets)
        kafka_append(line, "]");
}

/* ---------------------------------------------------------------------------------------------------------- folding */

void
kafka_fold_item(proto_item *item)
{
    if (kafka_has_gui()) {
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

/* The client ID and the correlation ID come first, since the line above has the API and its version. */
static void
append_in_reverse(kafka_line *line, proto_node *child, proto_node *header)
{
    proto_node *next = visible_from(child->next);

    if (next) {
        append_in_reverse(line, next, header);
        kafka_append(line, ", ");
    }
    append_member(line, child, true, header);
}

/* Makes one line of a struct, an array or a number's bits, all of whose items are single values. False if too long. */
static bool
fold(proto_node *node, field_kind kind)
{
    proto_node *first = visible_from(node->first_child);
    kafka_line line;

    line.length = 0;
    if (kind == STRUCT) {
        if (!begin_struct(&line, node))
            return false;
        if (strcmp(node->finfo->hfinfo->abbrev, "kafka.request_header") == 0) {
            append_in_reverse(&line, first, node);
            first = NULL;
        }
    } else if (kind == ARRAY) {
        if (node->finfo->rep) /* it says more than the number of elements */
            return false;
        kafka_append(&line, node->finfo->hfinfo->name);
        kafka_append(&line, ": [");
    } else {
        append_label(&line, node, true);
        kafka_append(&line, " (");
    }
    for (proto_node *child = first; child && line.length <= LONGEST_FOLDED; child = visible_from(child->next)) {
        if (child != first)
            kafka_append(&line, ", ");
        append_member(&line, child, kind != ARRAY, node);
    }
    if (kind != STRUCT)
        kafka_append(&line, kind == ARRAY ? "]" : ")");
    if (line.length > LONGEST_FOLDED)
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
        append_label(&line, first, true);
        for (proto_node *last = first;
             next && is_joinable(next) && proto_item_is_generated(next) == proto_item_is_generated(first);
             last = next, next = visible_from(next->next)) {
            size_t length = line.length;
            kafka_append(&line, ", ");
            append_label(&line, next, next->finfo->hfinfo != last->finfo->hfinfo);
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
        if (kind_of(child) != FOREIGN)
            label_field(child);
    return false;
}

void
kafka_compact_tree(proto_tree *tree)
{
    compact(tree, OTHER, !kafka_has_gui());
}
