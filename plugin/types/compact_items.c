/* compact_items.c
 * What the compact tree takes the items of a message for, and how it writes them on a shared line
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "compact_items.h"

#include <wsutil/utf8_entities.h>

#include "item_label.h"
#include "labels.h"
#include "wireshark/builtin.h"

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

field_kind
kafka_classify_field(const header_field_info *field)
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

/* ----------------------------------------------------------------------------------------------------------- labels */

/* Writes a text that needs no escapes and fits into any label. */
static bool
append_plain_text(kafka_line *line, const char *text)
{
    size_t length = strlen(text);

    if (length > LONGEST_JOINED || !kafka_is_printable(text, length) || strchr(text, '\\'))
        return false;
    kafka_append_bytes(line, text, length);
    return true;
}

/* Writes a decimal integer with its unit or its name. */
static bool
append_integer(kafka_line *line, const header_field_info *field, int64_t number)
{
    bool has_unit = field->display == (BASE_DEC | BASE_UNIT_STRING);

    if (has_unit || (field->display == BASE_DEC && !field->strings)) {
        kafka_append_digits(line, number);
        if (has_unit)
            kafka_append(line, unit_name_string_get_value64((uint64_t)number, field->strings));
        return true;
    }

    const char *name = kafka_name_of_number(field, number);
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

void
kafka_label_field(proto_node *node)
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

void
kafka_append_label(kafka_line *line, proto_node *node, bool has_name)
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

void
kafka_append_member(kafka_line *line, proto_node *node, bool has_name, proto_node *owner)
{
    bool has_brackets = proto_item_is_generated(node) && !proto_item_is_generated(owner);

    if (has_brackets)
        kafka_append(line, "[");
    kafka_append_label(line, node, has_name || has_brackets);
    if (has_brackets)
        kafka_append(line, "]");
}

static inline bool
is_uuid(const proto_node *node)
{
    return node->finfo->hfinfo->type == FT_GUID;
}

/* Kafka writes the zero UUID where there is no ID. */
static bool
is_zero_uuid(proto_node *node)
{
    static const e_guid_t zero;

    return is_uuid(node) && memcmp(fvalue_get_guid(KAFKA_VALUE_OF(node->finfo)), &zero, sizeof zero) == 0;
}

bool
kafka_says_nothing(proto_node *node)
{
    field_info *item = node->finfo;

    if (item->hfinfo->type == FT_STRING)
        return *fvalue_get_string(KAFKA_VALUE_OF(item)) == '\0';
    return item->hfinfo->type == FT_INT16 && fvalue_get_sinteger(KAFKA_VALUE_OF(item)) == 0 &&
           strcmp(item->hfinfo->abbrev, "kafka.error") == 0;
}

typedef enum {
    EARLY,
    LONG_ID,
    SAYS_NOTHING
} place;

static place
place_in_line(proto_node *field)
{
    return is_uuid(field) ? LONG_ID : kafka_says_nothing(field) ? SAYS_NOTHING : EARLY;
}

proto_node *
kafka_first_listed(proto_node *first, const proto_node *end)
{
    proto_node *lead = first;

    for (proto_node *field = first; field != end && place_in_line(lead) != EARLY; field = visible_from(field->next))
        if (place_in_line(field) < place_in_line(lead))
            lead = field;
    return lead;
}

void
kafka_append_fields(kafka_line *line, proto_node *first, const proto_node *end, proto_node *owner, size_t longest)
{
    size_t start = line->length;
    place last = EARLY;

    for (place now = EARLY; now <= last; now++) {
        for (proto_node *field = first; field != end; field = visible_from(field->next)) {
            place own = place_in_line(field);
            last = MAX(last, own);
            if (own != now || (line->length > start && is_zero_uuid(field)))
                continue;
            kafka_append(line, line->length > start ? ", " : "");
            if (line->length > longest) {
                kafka_append(line, UTF8_HORIZONTAL_ELLIPSIS);
                return;
            }
            kafka_append_member(line, field, true, owner);
        }
    }
}
