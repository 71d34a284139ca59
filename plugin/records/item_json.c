/* item_json.c
 * Converts the items of a dissected key or value to JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "item_json.h"

#include <epan/strutil.h>

#include "avro/avro_text.h"
#include "embedded/embedded.h"
#include "types/fields.h"
#include "types/json_line.h"
#include "types/text.h"
#include "types/value_labels.h"
#include "wireshark/private_tree.h"

#define PROTOBUF_VALUE "protobuf.field.value"

static const header_field_info *
field_of(const proto_item *item)
{
    return PITEM_FINFO(item)->hfinfo;
}

const proto_item *
kafka_find_child(const proto_item *parent, const char *name)
{
    const proto_item *item = parent->first_child;

    while (item && !kafka_item_is(item, name))
        item = item->next;
    return item;
}

const proto_item *
kafka_find_structure(const proto_item *parent)
{
    for (const proto_item *item = parent->first_child; item; item = item->next) {
        const header_field_info *field = field_of(item);
        if (field->type == FT_NONE && g_str_has_prefix(field->abbrev, "kafka.") && !strchr(field->abbrev + 6, '.'))
            return item;
    }
    return NULL;
}

bool
kafka_has_faults(const proto_item *item)
{
    if (FI_GET_FLAG(PITEM_FINFO(item), PI_SEVERITY_MASK) >= PI_ERROR || kafka_item_is(item, "_ws.malformed"))
        return true;
    for (const proto_item *child = item->first_child; child; child = child->next)
        if (kafka_has_faults(child))
            return true;
    return false;
}

/* ---------------------------------------------------------------------------------------------------------- scalars */

char *
kafka_item_value(wmem_allocator_t *scope, const proto_item *item)
{
    char *text = fvalue_to_string_repr(scope, KAFKA_VALUE_OF(PITEM_FINFO(item)), FTREPR_DISPLAY, BASE_NONE);

    return text ? text : wmem_strdup(scope, "");
}

static void
append_scalar(wmem_strbuf_t *json, const proto_item *item)
{
    const char *text = kafka_item_value(PNODE_POOL(item), item);
    GByteArray *bytes;

    switch (field_of(item)->type) {
    case FT_INT8:
    case FT_INT16:
    case FT_INT32:
    case FT_INT64:
    case FT_UINT8:
    case FT_UINT16:
    case FT_UINT32:
    case FT_UINT64:
        wmem_strbuf_append(json, text);
        break;
    case FT_BOOLEAN:
        wmem_strbuf_append(json, *text == '1' || *text == 'T' ? "true" : "false");
        break;
    case FT_FLOAT:
    case FT_DOUBLE:
        kafka_append_json_real(json, fvalue_get_floating(KAFKA_VALUE_OF(PITEM_FINFO(item))),
                               field_of(item)->type == FT_FLOAT);
        break;
    case FT_BYTES:
        bytes = g_byte_array_new();
        hex_str_to_bytes(text, bytes, false);
        kafka_append_base64(json, bytes->data, bytes->len);
        g_byte_array_unref(bytes);
        break;
    default:
        kafka_append_json_string(json, text);
        break;
    }
}

static void
append_name(wmem_strbuf_t *json, const char *name)
{
    kafka_add_json_name(json, NULL);
    kafka_append_json_string(json, name);
    wmem_strbuf_append_c(json, ':');
}

/* -------------------------------------------------------------------------------------------------- Kafka's schemas */

/* Is the item something other than a field of the schema, such as a length or a note? */
static bool
is_framing(const proto_item *item)
{
    int hf = field_of(item)->id;

    return FI_GET_FLAG(PITEM_FINFO(item), FI_HIDDEN | FI_GENERATED) || hf == hf_kafka_length ||
           hf == hf_kafka_compact_length || hf == hf_kafka_struct_marker || hf == hf_kafka_tagged_fields_count ||
           hf == hf_kafka_tag || hf == hf_kafka_tag_size || hf == hf_kafka_tag_data;
}

static void
append_value(wmem_strbuf_t *json, const proto_item *item)
{
    const proto_item *structure = field_of(item)->type == FT_BYTES ? kafka_find_structure(item) : NULL;
    int subtree = PITEM_FINFO(item)->tree_type;

    if (kafka_shows_null(item)) {
        wmem_strbuf_append(json, "null");
    } else if (subtree == ett_kafka_array) {
        wmem_strbuf_append_c(json, '[');
        for (const proto_item *element = item->first_child; element; element = element->next) {
            if (!is_framing(element)) {
                kafka_add_json_name(json, NULL);
                append_value(json, element);
            }
        }
        wmem_strbuf_append_c(json, ']');
    } else if (structure || field_of(item)->type == FT_NONE) {
        kafka_append_structure(json, structure ? structure : item);
    } else {
        append_scalar(json, item);
    }
}

static void
append_members(wmem_strbuf_t *json, const proto_item *parent)
{
    for (const proto_item *item = parent->first_child; item; item = item->next) {
        if (field_of(item)->id == hf_kafka_tagged_fields || PITEM_FINFO(item)->tree_type == ett_kafka_tagged_field) {
            append_members(json, item);
        } else if (!is_framing(item)) {
            append_name(json, field_of(item)->name);
            append_value(json, item);
        }
    }
}

void
kafka_append_structure(wmem_strbuf_t *json, const proto_item *item)
{
    wmem_strbuf_append_c(json, '{');
    append_members(json, item);
    wmem_strbuf_append_c(json, '}');
}

/* --------------------------------------------------------------------------------------------------------- Protobuf */

typedef struct {
    const proto_item *item;
    const proto_item *number_item;
    uint32_t number;
} protobuf_field;

static int
compare_numbers(const void *a, const void *b)
{
    uint32_t one = ((const protobuf_field *)a)->number, other = ((const protobuf_field *)b)->number;

    return (one > other) - (one < other);
}

static const proto_item *
find_packed(const proto_item *field)
{
    return kafka_find_child(field, PROTOBUF_VALUE ".repeated");
}

/* Without a schema, a string cannot be told from bytes or from a message. */
static void
append_untyped(wmem_strbuf_t *json, const proto_item *field, const field_info *value)
{
    const uint8_t *bytes = value->length > 0 ? tvb_get_ptr(value->ds_tvb, value->start, value->length) : NULL;

    if (bytes && !kafka_find_child(field, "protobuf.field.type") && kafka_is_text(bytes, (size_t)value->length))
        kafka_append_quoted(json, bytes, (size_t)value->length, SIZE_MAX);
    else
        kafka_append_base64(json, bytes, (size_t)value->length);
}

static void
append_protobuf_value(wmem_strbuf_t *json, const proto_item *field)
{
    const proto_item *value = kafka_find_child(field, PROTOBUF_VALUE);

    for (const proto_item *child = field->first_child; child; child = child->next) {
        if (kafka_find_child(child, "protobuf.message.name")) {
            kafka_append_frozen_protobuf(json, child);
            return;
        }
    }
    if (!value)
        wmem_strbuf_append(json, "null");
    else if (value->first_child && g_str_has_prefix(field_of(value->first_child)->abbrev, PROTOBUF_VALUE))
        append_scalar(json, value->first_child);
    else
        append_untyped(json, field, PITEM_FINFO(value));
}

static void
append_protobuf_array(wmem_strbuf_t *json, const protobuf_field *fields, unsigned count)
{
    wmem_strbuf_append_c(json, '[');
    for (unsigned i = 0; i < count; i++) {
        const proto_item *packed = find_packed(fields[i].item);
        if (!packed) {
            kafka_add_json_name(json, NULL);
            append_protobuf_value(json, fields[i].item);
        }
        for (const proto_item *element = packed ? packed->first_child : NULL; element; element = element->next) {
            kafka_add_json_name(json, NULL);
            append_scalar(json, element);
        }
    }
    wmem_strbuf_append_c(json, ']');
}

/* `fields` are all occurrences of one field. */
static void
append_protobuf_member(wmem_strbuf_t *json, const protobuf_field *fields, unsigned count)
{
    const proto_item *field = fields->item;
    const proto_item *name =
        kafka_find_child(field, "protobuf.field.type") ? kafka_find_child(field, "protobuf.field.name") : NULL;

    append_name(json, kafka_item_value(PNODE_POOL(field), name ? name : fields->number_item));
    if (count > 1 || find_packed(field))
        append_protobuf_array(json, fields, count);
    else
        append_protobuf_value(json, field);
}

void
kafka_append_frozen_protobuf(wmem_strbuf_t *json, const proto_item *message)
{
    GArray *found = g_array_new(false, false, sizeof(protobuf_field));

    for (const proto_item *item = message ? message->first_child : NULL; item; item = item->next) {
        protobuf_field field = { item, kafka_find_child(item, "protobuf.field.number"), 0 };
        if (field.number_item) {
            field.number = (uint32_t)g_ascii_strtoull(kafka_item_value(PNODE_POOL(item), field.number_item), NULL, 0);
            g_array_append_val(found, field);
        }
    }
    g_array_sort(found, compare_numbers); /* stable */

    const protobuf_field *fields = (const protobuf_field *)(void *)found->data;
    wmem_strbuf_append_c(json, '{');
    for (unsigned first = 0, end = 0; first < found->len; first = end) {
        while (end < found->len && fields[end].number == fields[first].number)
            end++;
        append_protobuf_member(json, fields + first, end - first);
    }
    wmem_strbuf_append_c(json, '}');
    g_array_unref(found);
}
