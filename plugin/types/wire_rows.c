/* wire_rows.c
 * Describes each item of a message by its name, wire type, value, offset and size
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "wire_rows.h"

#include <epan/expert.h>
#include <wsutil/bits_count_ones.h>
#include <wsutil/bits_ctz.h>
#include <wsutil/str_util.h>
#include <wsutil/utf8_entities.h>

#include "fields.h"
#include "item_label.h"
#include "json_line.h"
#include "labels.h"
#include "text.h"
#include "wireshark/builtin.h"
#include "wireshark/private_tree.h"

#define LONGEST_STRING 100 /* bytes of a string's content that its value shows */
#define LONGEST_VALUE  130 /* bytes of any value, so that a label has room for what follows */

typedef struct {
    const kafka_wire_view *view;
    wmem_allocator_t *pool; /* for the texts of one row */
    kafka_wire_row_reader read;
    void *data;
} walk;

static const struct {
    const char *filter_name, *part;
} parts[] = {
    { "kafka.frame", "frame" },
    { "kafka.request_header", "header" },
    { "kafka.response_header", "header" },
    { "kafka.legacy.request_header", "header" },
    { "kafka.legacy.response_header", "header" },
    { "kafka.legacy.request_length", "frame" },
    { "kafka.legacy.response_length", "frame" },
    { "kafka.record_batch", "batch" },
    { "kafka.records.partial", "batch" },
    { "kafka.message_set", "batch" },
    { "kafka.record", "record" },
    { "kafka.message", "record" },
    { "kafka.legacy.message", "record" },
    { "kafka.legacy.compressed_message", "record" },
    { "kafka.tagged_fields", "tagged" },
    { "kafka.undecoded", "undecoded" },
};

static const char *
part_of(const proto_item *item, const char *outer)
{
    for (unsigned i = 0; i < array_length(parts); i++)
        if (kafka_item_is(item, parts[i].filter_name))
            return parts[i].part;
    return outer;
}

/* ----------------------------------------------------------------------------------------------------------- values */

static const char *
shortened(wmem_allocator_t *pool, const char *text, size_t longest)
{
    if (strlen(text) <= longest)
        return text;
    return wmem_strdup_printf(pool, "%.*s" UTF8_HORIZONTAL_ELLIPSIS, (int)kafka_length_within(text, longest), text);
}

/* Returns the digits of an integer's value, or NULL for other types. */
static const char *
digits_of(wmem_allocator_t *pool, field_info *field)
{
    switch (field->hfinfo->type) {
    case FT_INT8:
    case FT_INT16:
    case FT_INT32:
        return wmem_strdup_printf(pool, "%d", fvalue_get_sinteger(KAFKA_VALUE_OF(field)));
    case FT_UINT16:
    case FT_UINT32:
        return wmem_strdup_printf(pool, "%u", fvalue_get_uinteger(KAFKA_VALUE_OF(field)));
    case FT_INT64:
        return wmem_strdup_printf(pool, "%" PRId64, (int64_t)fvalue_get_sinteger64(KAFKA_VALUE_OF(field)));
    default:
        return NULL;
    }
}

/* Puts the number first: "NONE (0)" becomes "0 (NONE)", and "500ms" becomes "500 ms". */
static const char *
number_first(wmem_allocator_t *pool, const char *digits, const char *shown)
{
    const char *bracketed = wmem_strdup_printf(pool, " (%s)", digits), *found = strstr(shown, bracketed);
    const char *unit = shown + strspn(shown, "-0123456789");

    if (found)
        return wmem_strdup_printf(pool, "%s (%.*s)%s", digits, (int)(found - shown), shown, found + strlen(bracketed));
    if (g_str_has_prefix(shown, "0x"))
        return shown;
    if (!g_str_has_prefix(shown, digits))
        return wmem_strdup_printf(pool, "%s (%s)", digits, shown);
    return g_ascii_isalpha(*unit) ? wmem_strdup_printf(pool, "%s %s", digits, unit) : shown;
}

/* The label of a string does not tell an empty one from spaces, nor null from "null". */
static const char *
quoted_content(wmem_allocator_t *pool, const field_info *field, int32_t length)
{
    wmem_strbuf_t *text = wmem_strbuf_new(pool, "");
    const uint8_t *content = tvb_get_ptr(field->ds_tvb, (int)(field->start + field->length) - length, length);

    kafka_append_quoted(text, content, (size_t)length, LONGEST_STRING);
    return wmem_strbuf_get_str(text);
}

static void
describe_string(wmem_allocator_t *pool, kafka_wire_row *row, const kafka_wire_type *type)
{
    const field_info *field = PITEM_FINFO(row->item);

    if (field->hfinfo->type == FT_STRING && type->length > 0)
        row->value = quoted_content(pool, field, type->length);
    row->value = shortened(pool, row->value ? row->value : "", LONGEST_VALUE);
    if (!type->has_prefix)
        return;
    if (type->kind == LENGTH_COMPACT) {
        row->value = wmem_strdup_printf(pool, "%s (compact, len+1=%d%s)", row->value, type->length + 1,
                                        type->is_nullable && type->length >= 0 ? ", nullable" : "");
        return;
    }
    row->value =
        wmem_strdup_printf(pool, "%s (%s len=%d)", row->value, kafka_wire_type_of_length(type->kind), type->length);
    if (type->is_nullable && type->kind != LENGTH_VARINT) /* the name in Kafka's protocol guide */
        row->type = wmem_strdup_printf(pool, "nullable_%s", row->type);
}

static const char *
type_of_bits(wmem_allocator_t *pool, uint64_t mask)
{
    int first = ws_ctz(mask), count = ws_count_ones(mask);

    return count == 1 ? wmem_strdup_printf(pool, "bit %d", first)
                      : wmem_strdup_printf(pool, "bits %d-%d", first, first + count - 1);
}

/* Sets the name, the type and the value of an item of Kafka's protocol, from its label. */
static void
describe_field(const walk *w, kafka_wire_row *row, char *label)
{
    field_info *field = PITEM_FINFO(row->item);
    const header_field_info *info = field->hfinfo;
    const kafka_wire_type *type = wmem_map_lookup(w->view->types, row->item);
    const char *digits = digits_of(w->pool, field);

    row->name = kafka_split_label(label, info->bitmask != 0, &row->value);
    row->type = type && type->name ? type->name : kafka_wire_type_of_field(info->id);
    if (info->type == FT_STRING && !type) /* a part of a SASL token, without a length */
        row->type = "text";
    if (info->bitmask)
        row->type = type_of_bits(w->pool, info->bitmask);

    if (type && row->value && g_str_has_suffix(row->value, " (null)"))
        row->value = number_first(w->pool, "null", row->value);

    if (type && type->form == KAFKA_WIRE_STRING) {
        describe_string(w->pool, row, type);
    } else if (type && type->form == KAFKA_WIRE_RECORDS) {
        if (type->length >= 0)
            row->value = wmem_strdup_printf(w->pool, "%d bytes", type->length);
    } else if (type && type->form == KAFKA_WIRE_ARRAY) {
        row->type = wmem_strdup_printf(w->pool, "[]%s", type->name);
    } else if (type && type->form == KAFKA_WIRE_MESSAGE) {
        bool is_header = strcmp(row->part, "header") == 0;
        row->name = is_header ? row->name : info->name;
        row->type = is_header ? NULL : "struct";
    } else if (info->type == FT_NONE && (type || g_str_has_suffix(row->name, "]"))) { /* a struct, or an element */
        row->type = type ? type->name : info->name;
        row->summary = type ? NULL : row->value;
        row->value = type && row->value ? row->value : "struct";
    } else if (row->value) {
        row->value = shortened(w->pool, digits ? number_first(w->pool, digits, row->value) : row->value, LONGEST_VALUE);
    }
}

/* ------------------------------------------------------------------------------------------------------------- rows */

static void
locate(const walk *w, kafka_wire_row *row, const proto_item *item)
{
    const field_info *field = PITEM_FINFO(item), *message = PITEM_FINFO(w->view->tree);

    row->is_computed = !field->ds_tvb || proto_item_is_generated((proto_item *)item);
    row->is_decompressed = !row->is_computed && field->ds_tvb != message->ds_tvb;
    row->offset = (uint32_t)field->start;
    row->size = (uint32_t)field->length;
    if (row->is_computed || row->is_decompressed)
        return;

    uint32_t kept_offset = (uint32_t)MAX((int64_t)field->start - (int64_t)message->start, 0);
    row->offset = kafka_wire_offset(w->view->tvb, kept_offset);
    /* An omitted run lies within records, so that a field that only ends in front of it does not include it. */
    if (item->first_child || field->hfinfo->type == FT_NONE)
        row->size = kafka_wire_length(w->view->tvb, kept_offset, kept_offset + row->size);
}

/* `item` is the subtree in which Wireshark shows an expert info. Its first item has the text. */
static void
describe_expert_info(kafka_wire_row *row, const proto_item *item, char *label)
{
    kafka_get_label(item->first_child ? item->first_child : item, label);
    row->name = label;
    row->severity = MAX(kafka_item_number(kafka_find_item(item, "_ws.expert.severity")), PI_COMMENT);
    row->is_malformed = kafka_item_number(kafka_find_item(item, "_ws.expert.group")) == PI_MALFORMED;
}

static bool
is_expert_info(const proto_item *item)
{
    return item && kafka_item_is(item, "_ws.expert");
}

/* Passes one row on. Returns false if the items below it are part of it. `element` is its index in an array. */
static bool
pass_on(const walk *w, kafka_wire_row *row, int element)
{
    const proto_item *item = row->item;
    const header_field_info *info = PITEM_FINFO(item)->hfinfo;
    bool is_text = info->id == hf_text_only;
    char *label = wmem_alloc(w->pool, ITEM_LABEL_LENGTH);

    locate(w, row, is_expert_info(item) ? item->parent : item);
    const char *kept_label = wmem_map_lookup(w->view->labels, item);
    if (kept_label)
        g_strlcpy(label, kept_label, ITEM_LABEL_LENGTH);
    else
        kafka_get_label(item, label);
    if (is_expert_info(item) || (is_text && is_expert_info(item->first_child)))
        describe_expert_info(row, is_text ? item->first_child : item, label);
    else if (row->is_computed || !g_str_has_prefix(info->abbrev, "kafka.") || info->parent == proto_kafka_values)
        row->name = label;
    else
        describe_field(w, row, label);
    if (element >= 0)
        row->name = wmem_strdup_printf(w->pool, "%s[%d]", row->name, element);
    row->is_repeated = info->id == hf_kafka_string_length || info->id == hf_kafka_compact_string_length ||
                       kafka_item_is(item, "kafka.content.length");
    row->label = wmem_strconcat(w->pool, row->name, row->type ? " " : "", row->type ? row->type : "",
                                row->value ? " = " : "", row->value, NULL);
    w->read(row, w->data);
    wmem_free_all(w->pool);
    return row->severity == 0;
}

static void
read_children(const walk *w, const proto_item *parent, unsigned depth, const char *part)
{
    const kafka_wire_type *type = wmem_map_lookup(w->view->types, parent);
    int values = 0;

    for (proto_item *item = parent->first_child; item; item = item->next) {
        if (proto_item_is_hidden(item) && !wmem_map_contains(w->view->labels, item))
            continue;

        const header_field_info *info = PITEM_FINFO(item)->hfinfo;
        bool is_value = type && type->form == KAFKA_WIRE_ARRAY && item != parent->first_child &&
                        !proto_item_is_generated(item) && info->id != hf_text_only &&
                        kafka_wire_type_of_field(info->id);
        kafka_wire_row row = { .item = item, .depth = depth, .part = part_of(item, part) };
        if (pass_on(w, &row, is_value ? values++ : -1))
            read_children(w, item, depth + 1, row.part);
    }
}

void
kafka_read_wire_rows(const kafka_wire_view *view, kafka_wire_row_reader read, void *data)
{
    walk w = { view, wmem_allocator_new(WMEM_ALLOCATOR_SIMPLE), read, data };
    kafka_omissions outer = kafka_set_omissions(view->omissions);
    read_children(&w, view->tree, 1, "body");
    kafka_set_omissions(outer);
    wmem_destroy_allocator(w.pool);
}

/* ---------------------------------------------------------------------------------------------------- the wire tree */

static void
set_wire_label(const kafka_wire_row *row, void *pool)
{
    if (row->is_computed || is_expert_info(row->item))
        return;

    const char *place =
        wmem_strdup_printf(pool, row->is_decompressed ? " (0x%04x, %uB)" : " [0x%04x, %uB]", row->offset, row->size);
    size_t room = ITEM_LABEL_LENGTH - sizeof UTF8_HORIZONTAL_ELLIPSIS;
    const char *label = wmem_strconcat(pool, shortened(pool, row->label, room - strlen(place) - sizeof " "), place,
                                       row->summary ? " " : NULL, row->summary, NULL);
    kafka_set_label(row->item, shortened(pool, label, room - 1));
}

/* An exception leaves items open. Each then ends where the last item below it does. */
static void
close_open_items(proto_item *parent)
{
    field_info *outer = PITEM_FINFO(parent);

    for (proto_item *item = parent->first_child; item; item = item->next) {
        const field_info *inner = PITEM_FINFO(item);
        close_open_items(item);
        if (inner->ds_tvb == outer->ds_tvb && !proto_item_is_generated(parent) &&
            inner->start + inner->length > outer->start + outer->length)
            outer->length = inner->start + inner->length - outer->start;
    }
}

void
kafka_finish_wire_view(proto_tree *tree)
{
    const kafka_wire_view *view = kafka_current_wire_view;

    if (tvb_captured_length(view->tvb) < tvb_reported_length(view->tvb))
        close_open_items(tree);
    if (kafka_end_wire_view(tree))
        kafka_read_wire_rows(view, set_wire_label, PNODE_POOL(tree));
}
