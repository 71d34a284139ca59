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

#include "item_facts.h"
#include "item_label.h"
#include "labels.h"
#include "value_labels.h"
#include "wireshark/compat.h"

#define SHOWN_IN_HEX 36                 /* bytes in a label, which has 240 characters */
#define ENOUGH_TEXT 100                 /* bytes at the beginning of a value that make it text, whatever follows */
#define LONGEST_ESCAPE 4                /* characters for one byte: \033 */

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
    if (!is_visible(item) || kafka_explain_bytes(item, PITEM_FINFO(item)->hfinfo->id, bytes, length))
        return;
    if (KAFKA_WIRESHARK >= 404 && length > SHOWN_IN_HEX &&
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

/* How many of a field's first `most` bytes are text; 0 unless all are, but for a character that is cut. */
static size_t
leading_text(const kafka_reader *r, const kafka_value *value, int32_t most)
{
    int32_t length = MIN(value->length, most);

    return kafka_text_length(kafka_bytes_at(r, value->offset, length), (size_t)length, length == value->length);
}

void
kafka_show_text(proto_item *item, const kafka_reader *r, const kafka_value *value)
{
    kafka_line label;

    if (!is_visible(item) || value->length <= 0)
        return;
    kafka_begin_line(&label, PITEM_FINFO(item)->hfinfo->name);
    kafka_append(&label, ": \"");

    size_t start = label.length, longest = ITEM_LABEL_LENGTH - 1 - sizeof "\"...";
    size_t length = leading_text(r, value, (int32_t)(longest - start));
    if (length == 0 && value->length > ENOUGH_TEXT)
        length = leading_text(r, value, ENOUGH_TEXT);
    if (length == 0)
        return;
    kafka_note_form(item, KAFKA_IS_TEXT);
    kafka_append_text(&label, r, value->offset, (int32_t)length, (int32_t)length);
    while (label.length > longest) {    /* escapes take more room than their bytes */
        length = leading_text(r, value, (int32_t)(length - 1 - (label.length - longest) / LONGEST_ESCAPE));
        label.length = start;
        kafka_append_text(&label, r, value->offset, (int32_t)length, (int32_t)length);
    }
    kafka_append(&label, length == (size_t)value->length ? "\"" : "\"...");
    kafka_set_label(item, kafka_line_text(&label));
}

const char *
kafka_value_name(const header_field_info *field, uint32_t number)
{
    if (!field->strings || field->display & BASE_UNIT_STRING || FIELD_DISPLAY(field->display) == BASE_CUSTOM ||
        field->type == FT_FRAMENUM)
        return NULL;
    if (field->display & BASE_EXT_STRING)
        return try_val_to_str_ext(number, (value_string_ext *)(uintptr_t)field->strings);
    return try_val_to_str(number, (const value_string *)field->strings);
}

static bool
is_integer(ftenum_t type)
{
    return type == FT_INT8 || type == FT_INT16 || type == FT_INT32 || type == FT_INT64 || type == FT_UINT16 ||
           type == FT_UINT32;
}

bool
kafka_is_unset(const kafka_value *value)
{
    const kafka_special_value *special = kafka_find_special_value(value->hf, value->number, NULL);

    if (special)                        /* the number of a UUID is always 0 */
        return special->is_unset && is_integer(proto_registrar_get_ftype(value->hf));
    if (value->number >= 0)
        return false;

    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);
    if (FIELD_DISPLAY(field->display) == BASE_CUSTOM)
        return field->strings != CF_FUNC(kafka_format_offset_time);
    return !kafka_value_name(field, (uint32_t)value->number);
}

static const char *
format_number(wmem_allocator_t *pool, const header_field_info *field, int64_t number)
{
    const kafka_special_value *special = kafka_find_special_value(field->id, number, NULL);
    char text[ITEM_LABEL_LENGTH];
    kafka_line scaled;

    if (special)
        return special->name;
    scaled.length = 0;
    if (number >= KAFKA_SMALLEST_SCALED && kafka_append_scaled(&scaled, field, number))
        return wmem_strdup(pool, kafka_line_text(&scaled));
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

    const char *name = kafka_value_name(field, (uint32_t)number);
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

    if (is_integer(field->type))
        return format_number(r->pinfo->pool, field, value->number);
    switch (field->type) {
    case FT_BOOLEAN:
        return value->number ? "true" : "false";
    case FT_STRING:
        return value->length <= 0 ? "" : kafka_format_text(r, value->offset, value->length, longest);
    case FT_DOUBLE: {
        kafka_line text = { 0 };
        kafka_append_double(&text, tvb_get_ntohieee_double(r->tvb, (int)value->offset));
        return wmem_strdup(r->pinfo->pool, kafka_line_text(&text));
    }
    default:
        return "";
    }
}
