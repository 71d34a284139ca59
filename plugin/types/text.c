/* text.c
 * Bytes that are text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "text.h"

#include <epan/strutil.h>
#include <epan/to_str.h>
#include <epan/unit_strings.h>
#include <wsutil/str_util.h>
#include <wsutil/to_str.h>
#include <wsutil/utf8_entities.h>

#include "item_label.h"
#include "labels.h"
#include "wireshark/compat.h"

/* Bytes in a label, as they are and as text: Wireshark's labels have 240 characters. */
#define SHOWN_IN_HEX 36
#define SHOWN 100

#define LONGEST_CHARACTER 4 /* bytes of UTF-8 */

kafka_name
kafka_name_at(const kafka_value *value, uint32_t longest)
{
    bool is_name = value->length > 0 && (uint32_t)value->length <= longest;

    return (kafka_name){ value->offset, is_name ? (uint32_t)value->length : 0, NULL };
}

const char *
kafka_name_text(kafka_name *name, const kafka_reader *r)
{
    if (!name->text && name->length > 0)
        name->text = kafka_string_of(r, &(kafka_value){ .offset = name->offset, .length = (int32_t)name->length });
    return name->text;
}

/* Are all control characters such as text has: tabs, line ends, and the escapes that colour logs? */
static bool
is_written(const uint8_t *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        if (g_ascii_iscntrl(bytes[i]) && (bytes[i] < '\a' || bytes[i] > '\r') && bytes[i] != '\033')
            return false;
    return length > 0;
}

size_t
kafka_text_length(const uint8_t *bytes, size_t length, bool is_whole)
{
    const char *end;

    if (kafka_is_printable((const char *)bytes, length))
        return length;
    if (!g_utf8_validate((const char *)bytes, (gssize)length, &end)) {
        size_t valid = (size_t)((const uint8_t *)end - bytes);
        if (is_whole || valid + LONGEST_CHARACTER <= length)
            return 0;
        length = valid;
    }
    return is_written(bytes, length) ? length : 0;
}

bool
kafka_is_text(const uint8_t *bytes, size_t length)
{
    return kafka_text_length(bytes, length, true) > 0;
}

bool
kafka_is_utf8(const uint8_t *bytes, size_t length)
{
    const char *at = (const char *)bytes, *end = at + length;

    while (!g_utf8_validate(at, end - at, &at))
        if (*at++ != '\0')
            return false;
    return true;
}

bool
kafka_is_topic(const uint8_t *name, int32_t length)
{
    if (length > KAFKA_LONGEST_TOPIC)
        return false;
    for (int32_t i = 0; i < length; i++)
        if (!g_ascii_isalnum(name[i]) && name[i] != '.' && name[i] != '_' && name[i] != '-')
            return false;
    return true;
}

void
kafka_shorten_bytes(proto_item *item, const kafka_reader *r, const uint8_t *bytes, size_t length)
{
    if (KAFKA_WIRESHARK >= 404 && item && length > SHOWN_IN_HEX && PTREE_DATA(item)->visible &&
        !kafka_is_text(bytes, length))  /* which Wireshark shows as such */
        proto_item_set_text(item, "%s: %s", PITEM_FINFO(item)->hfinfo->name,
                            bytes_to_str_maxlen(r->pinfo->pool, bytes, length, SHOWN_IN_HEX));
}

void
kafka_set_named_label(proto_item *item, const char *name, const char *suffix, const char *value)
{
    kafka_line label;

    kafka_begin_line(&label, name);
    kafka_append(&label, suffix);
    kafka_append(&label, ": ");
    kafka_append(&label, value);
    if (label.length >= ITEM_LABEL_LENGTH) {
        label.length = kafka_length_within(kafka_line_text(&label), ITEM_LABEL_LENGTH - sizeof "...");
        kafka_append(&label, "...");
    }
    kafka_set_label(item, kafka_line_text(&label));
}

/* The text that a field begins with, not longer than a label shows; its length, or 0. */
static size_t
text_for_label(const kafka_reader *r, const kafka_value *value, const uint8_t **text)
{
    if (value->length <= 0)
        return 0;
    *text = kafka_bytes_at(r, value->offset, MIN(value->length, SHOWN));
    return kafka_text_length(*text, (size_t)MIN(value->length, SHOWN), value->length <= SHOWN);
}

void
kafka_show_text(proto_item *item, const kafka_reader *r, const kafka_value *value)
{
    const uint8_t *text;
    kafka_line label;

    if (!item || !PTREE_DATA(item)->visible)
        return;
    size_t length = text_for_label(r, value, &text);
    if (length == 0)
        return;
    kafka_begin_line(&label, PITEM_FINFO(item)->hfinfo->name);
    kafka_append(&label, ": \"");
    kafka_append_text(&label, r, value->offset, (int32_t)length, SHOWN);
    kafka_append(&label, value->length <= SHOWN ? "\"" : "\"...");
    kafka_set_label(item, kafka_line_text(&label));
}

/* The name that a field has for a value, or NULL. */
static const char *
value_name(const header_field_info *field, uint32_t number)
{
    if (!field->strings || field->display & BASE_UNIT_STRING)
        return NULL;
    if (field->display & BASE_EXT_STRING)
        return try_val_to_str_ext(number, (value_string_ext *)(uintptr_t)field->strings);
    return try_val_to_str(number, (const value_string *)field->strings);
}

bool
kafka_is_unset(const kafka_value *value)
{
    if (value->number >= 0)
        return false;

    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);
    if (FIELD_DISPLAY(field->display) == BASE_CUSTOM)
        return field->strings != CF_FUNC(kafka_format_offset_time);
    return !value_name(field, (uint32_t)value->number);
}

static const char *
format_number(wmem_allocator_t *pool, const header_field_info *field, int64_t number)
{
    char text[ITEM_LABEL_LENGTH];

    if (FIELD_DISPLAY(field->display) == BASE_CUSTOM) {
        if (field->type == FT_INT64)
            ((custom_fmt_func_64_t)field->strings)(text, (uint64_t)number);
        else
            ((custom_fmt_func_t)field->strings)(text, (uint32_t)number);
        char *in_brackets = strstr(text, " (");
        if (in_brackets)                /* the number itself */
            *in_brackets = '\0';
        return wmem_strdup(pool, text);
    }

    const char *name = value_name(field, (uint32_t)number);
    if (name)
        return name;

    char digits[24] = "", *begin = int64_to_str_back(digits + sizeof digits - 1, number);
    if (!(field->display & BASE_UNIT_STRING))
        return wmem_strdup(pool, begin);
    return wmem_strconcat(pool, begin,
                          unit_name_string_get_value((uint32_t)number, (const unit_name_string *)field->strings), NULL);
}

const char *
kafka_with_ellipsis(const kafka_reader *r, const char *text, bool is_cut)
{
    return is_cut ? wmem_strconcat(r->pinfo->pool, text, UTF8_HORIZONTAL_ELLIPSIS, NULL) : text;
}

/* Is it a byte of a character in UTF-8, but not the first one? */
static bool
is_inside_character(uint8_t byte)
{
    return (byte & 0xc0) == 0x80;
}

size_t
kafka_length_within(const char *text, size_t longest)
{
    const char *end = (const char *)memchr(text, '\0', longest + 1);
    size_t length = end ? (size_t)(end - text) : longest;

    while (!end && length > 0 && is_inside_character((uint8_t)text[length]))
        length--;
    return length;
}

static const char *
escape(const kafka_reader *r, const char *text, size_t length)
{
    return kafka_is_printable(text, length) ? kafka_copy_text(r->pinfo->pool, text, length)
                                            : format_text(r->pinfo->pool, (const void *)text, length);
}

const char *
kafka_escape(const kafka_reader *r, const char *text, size_t longest)
{
    size_t shown = kafka_length_within(text, longest);

    return kafka_with_ellipsis(r, escape(r, text, shown), text[shown] != '\0');
}

bool
kafka_begins_with(const kafka_reader *r, const kafka_value *value, const char *text)
{
    int32_t length = (int32_t)strlen(text);

    return value->length >= length && memcmp(kafka_bytes_at(r, value->offset, length), text, (size_t)length) == 0;
}

const char *
kafka_format_text(const kafka_reader *r, uint32_t offset, int32_t length, int32_t longest)
{
    int32_t shown = MIN(length, longest);

    while (shown > 0 && shown < length && is_inside_character(tvb_get_uint8(r->tvb, (int)offset + shown)))
        shown--;
    if (shown <= 0)
        return "";

    const char *text = (const char *)kafka_bytes_at(r, offset, shown);
    return kafka_with_ellipsis(r, escape(r, text, (size_t)shown), shown < length);
}

void
kafka_append_text(kafka_line *line, const kafka_reader *r, uint32_t offset, int32_t length, int32_t longest)
{
    if (length <= 0)
        return;

    const char *begin = (const char *)kafka_bytes_at(r, offset, length);
    if (length <= longest && kafka_is_printable(begin, (size_t)length))
        kafka_append_bytes(line, begin, (size_t)length);
    else
        kafka_append(line, kafka_format_text(r, offset, length, longest));
}

const char *
kafka_format_value(const kafka_reader *r, const kafka_value *value, int longest)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);

    switch (field->type) {
    case FT_BOOLEAN:
        return value->number ? "true" : "false";
    case FT_INT8: case FT_INT16: case FT_INT32: case FT_INT64: case FT_UINT16: case FT_UINT32:
        return format_number(r->pinfo->pool, field, value->number);
    case FT_STRING:
        return value->length <= 0 ? "" : kafka_format_text(r, value->offset, value->length, longest);
    case FT_DOUBLE: {
        char *text = (char *)wmem_alloc(r->pinfo->pool, G_ASCII_DTOSTR_BUF_SIZE);
        return g_ascii_formatd(text, G_ASCII_DTOSTR_BUF_SIZE, "%g",
                               tvb_get_ntohieee_double(r->tvb, (int)value->offset));
    }
    default:
        return "";
    }
}
