/* item_row.c
 * Writes one item of the tree as data, for -z kafka,items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "item_row.h"

#include <epan/strutil.h>
#include <epan/to_str.h>
#include <wsutil/str_util.h>
#include <wsutil/to_str.h>

#include "types/ascii.h"
#include "types/fields.h"
#include "types/item_label.h"
#include "types/json_line.h"
#include "types/text.h"
#include "wireshark/private_tree.h"

static constexpr int MAX_DATA = 35000;  /* bytes; a string has at most 32 KiB */
static constexpr size_t MAX_TEXT = 100; /* bytes; a reader decodes longer text from the value */
static constexpr size_t NO_LIMIT = 0;   /* for bytes_to_str_maxlen() */

/* The last four elements of a row. NULL stands for an empty string. */
typedef struct {
    const char *kind;
    const char *value;
    const char *text;
    const char *data;
} content;

static const char *
data_of(wmem_allocator_t *pool, const field_info *field)
{
    if (field->length <= 0 || (int)field->length >= MAX_DATA || !field->ds_tvb ||
        !tvb_bytes_exist(field->ds_tvb, field->start, field->length))
        return nullptr;
    return bytes_to_str_maxlen(pool, tvb_get_ptr(field->ds_tvb, field->start, field->length), (size_t)field->length,
                               NO_LIMIT);
}

static content
of_label(wmem_allocator_t *pool, const proto_item *item)
{
    field_info *field = PITEM_FINFO(item);
    const header_field_info *info = field->hfinfo;
    char *label = wmem_alloc0(pool, ITEM_LABEL_LENGTH);
    content found = { .kind = "label", .text = label };

    if (!kafka_item_is(item, "data")) /* PDML has no label of that protocol, so stored texts have none */
        kafka_get_label(item, label);
    if (info->type != FT_PROTOCOL && info->type != FT_NONE)
        found.value = fvalue_to_string_repr(pool, KAFKA_VALUE_OF(field), FTREPR_DISPLAY, info->display);
    if (info->id == hf_text_only || (found.value && !info->bitmask))
        found.data = data_of(pool, field);
    return found;
}

static const char *
digits_of(wmem_allocator_t *pool, int64_t number)
{
    constexpr size_t size = sizeof "-9223372036854775808";
    char *digits = wmem_alloc0(pool, size);

    return int64_to_str_back(digits + size - 1, number);
}

static content
of_integer(wmem_allocator_t *pool, const proto_item *item, int64_t number)
{
    const field_info *field = PITEM_FINFO(item);
    uint64_t masks = 0;

    if (field->hfinfo->type == FT_BOOLEAN)
        return (content){ .kind = "boolean", .value = number ? "True" : "False" };
    if (field->hfinfo->type == FT_INT64)
        return (content){ .kind = "long", .value = digits_of(pool, number) };
    if (field->tree_type == ett_kafka_array)
        return (content){ .kind = "array", .value = digits_of(pool, number) };
    for (const proto_item *child = item->first_child; child; child = child->next)
        if (!FI_GET_FLAG(PITEM_FINFO(child), FI_HIDDEN))
            masks |= PITEM_FINFO(child)->hfinfo->bitmask;
    if (masks) {
        uint64_t all = UINT64_MAX >> (64 - 8 * CLAMP((int)field->length, 1, 8));
        return (content){ .kind = "bits", .value = digits_of(pool, (int64_t)((uint64_t)number & all & ~masks)) };
    }
    return (content){ .kind = "integer",
                      .value = digits_of(pool, number),
                      .text = kafka_value_name(field->hfinfo, (uint32_t)number) };
}

static content
of_string(wmem_allocator_t *pool, field_info *field)
{
    const char *value = fvalue_get_string(KAFKA_VALUE_OF(field));
    size_t length = strlen(value);
    content found = { .kind = "string", .value = value, .data = data_of(pool, field) };

    if (!kafka_is_printable(value, length))
        found.text = format_text(pool, (const void *)value, length);
    return found;
}

static content
of_bytes(wmem_allocator_t *pool, field_info *field, bool is_text)
{
    size_t length = KAFKA_LENGTH_OF(KAFKA_VALUE_OF(field));
    const uint8_t *bytes = length > 0 ? KAFKA_BYTES_OF(KAFKA_VALUE_OF(field)) : nullptr;
    content found = { .kind = is_text ? "text" : "bytes" };

    if (length > 0) /* Wireshark 4.0 returns a remark for no bytes. */
        found.value = bytes_to_str_maxlen(pool, bytes, length, NO_LIMIT);
    if (is_text && length <= MAX_TEXT)
        found.text = format_text(pool, (const void *)bytes, length);
    return found;
}

static bool
is_own_field(const header_field_info *field)
{
    return strncmp(field->abbrev, "kafka.", strlen("kafka.")) == 0;
}

/* Returns false unless the item is an integer or a Boolean. */
static bool
integer_of(const proto_item *item, int64_t *value)
{
    field_info *field = PITEM_FINFO(item);

    switch (field->hfinfo->type) {
    case FT_INT8:
    case FT_INT16:
    case FT_INT32:
        *value = fvalue_get_sinteger(KAFKA_VALUE_OF(field));
        break;
    case FT_UINT8:
    case FT_UINT16:
    case FT_UINT32:
    case FT_FRAMENUM:
        *value = fvalue_get_uinteger(KAFKA_VALUE_OF(field));
        break;
    case FT_INT64:
        *value = fvalue_get_sinteger64(KAFKA_VALUE_OF(field));
        break;
    case FT_BOOLEAN:
        *value = fvalue_get_uinteger64(KAFKA_VALUE_OF(field)) != 0;
        break;
    default:
        return false;
    }
    return true;
}

bool
kafka_number_of_row(const proto_item *item, int64_t *number)
{
    const field_info *field = PITEM_FINFO(item);
    bool is_array = field->tree_type == ett_kafka_array;

    *number = 0;
    if (!is_own_field(field->hfinfo))
        return false;
    if (field->hfinfo->type == FT_NONE)
        return !is_array;
    return (is_array || !item->first_child) && integer_of(item, number);
}

static content
of_value(wmem_allocator_t *pool, const proto_item *item, kafka_item_form form)
{
    field_info *field = PITEM_FINFO(item);
    fvalue_t *value = KAFKA_VALUE_OF(field);
    int64_t number;

    if (form == KAFKA_IS_NULL)
        return (content){ .kind = "null" };
    if (form == KAFKA_IS_EMPTY)
        return (content){ .kind = field->hfinfo->type == FT_STRING ? "empty_string" : "empty_bytes" };
    if (form == KAFKA_IS_LEGACY)
        return (content){ .kind = "legacy" };

    if (integer_of(item, &number))
        return of_integer(pool, item, number);

    switch (field->hfinfo->type) {
    case FT_UINT64:
        return (content){ .kind = "long", .value = wmem_strdup_printf(pool, "%" PRIu64, fvalue_get_uinteger64(value)) };
    case FT_FLOAT:
    case FT_DOUBLE:
        return (content){ .kind = "real",
                          .value = g_ascii_formatd(wmem_alloc(pool, G_ASCII_DTOSTR_BUF_SIZE), G_ASCII_DTOSTR_BUF_SIZE,
                                                   "%.15g", fvalue_get_floating(value)) };
    case FT_GUID:
        return (content){ .kind = "uuid", .value = guid_to_str(pool, fvalue_get_guid(value)) };
    case FT_STRING:
        return of_string(pool, field);
    case FT_BYTES:
        return of_bytes(pool, field, form == KAFKA_IS_TEXT);
    default:
        if (field->tree_type == ett_kafka_array && !item->first_child) /* it has no length on the wire */
            return (content){ .kind = "array", .value = "0" };
        return (content){ .kind = "struct" };
    }
}

static const char *
name_of(wmem_allocator_t *pool, const header_field_info *field, const kafka_item_facts *facts)
{
    const char *name = facts->name ? facts->name : field->name;

    if (facts->has_version)
        return wmem_strconcat(pool, name, " v", digits_of(pool, facts->version), nullptr);
    if (facts->has_index)
        return wmem_strconcat(pool, name, "[", digits_of(pool, facts->position), "]", nullptr);
    return name;
}

/* Half of all strings are empty. */
static void
append_element(wmem_strbuf_t *row, const char *text)
{
    if (text && *text) {
        kafka_append_json_string(row, text);
        wmem_strbuf_append_c(row, ',');
    } else {
        wmem_strbuf_append_len(row, "\"\",", strlen("\"\","));
    }
}

void
kafka_append_item_row(wmem_strbuf_t *row, const proto_item *item, const kafka_item_facts *facts)
{
    static const kafka_item_facts none;
    wmem_allocator_t *pool = PNODE_POOL(item);
    const header_field_info *field = PITEM_FINFO(item)->hfinfo;
    bool is_ours = facts || is_own_field(field);

    if (!facts)
        facts = &none;

    content found = is_ours ? of_value(pool, item, facts->form) : of_label(pool, item);
    append_element(row, field->id == hf_text_only ? nullptr : field->abbrev);
    append_element(row, is_ours ? name_of(pool, field, facts) : nullptr);
    append_element(row, found.kind);
    append_element(row, found.value);
    append_element(row, facts->text ? facts->text : found.text);
    append_element(row, found.data);
}
