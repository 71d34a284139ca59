/* labels.c
 * How numbers are written in the tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "labels.h"

#include <epan/to_str.h>
#include <inttypes.h>

#include "line.h"
#include "time_text.h"

const unit_name_string kafka_units_elements = { " element", " elements" };
const unit_name_string kafka_units_milliseconds = { "ms", NULL };
const unit_name_string kafka_units_seconds = { " second", " seconds" };
const unit_name_string kafka_units_bytes = { " byte", " bytes" };

const value_string kafka_checksum_statuses[] = {
    { PROTO_CHECKSUM_E_BAD, "Bad" },
    { PROTO_CHECKSUM_E_GOOD, "Good" },
    { PROTO_CHECKSUM_E_UNVERIFIED, "Unverified" },
    { PROTO_CHECKSUM_E_NOT_PRESENT, "Not present" },
    { PROTO_CHECKSUM_E_ILLEGAL, "Illegal" },
    { 0, NULL },
};

nstime_t
kafka_time_of(int64_t ms)
{
    int remainder = (int)(ms % 1000);
    bool is_before = remainder < 0;     /* 1970 */

    return (nstime_t){ (time_t)(ms / 1000 - is_before), (remainder + 1000 * is_before) * 1000000 };
}

void
kafka_format_timestamp(char *out, uint64_t value)
{
    static kafka_time_text last;
    int64_t ms = (int64_t)value;
    kafka_line label;

    label.length = 0;
    if (ms < 0) {
        kafka_append_digits(&label, ms);
    } else {
        if (!kafka_update_time_text(&last, ms)) {
            nstime_t when = kafka_time_of(ms);
            char *text = abs_time_to_str(NULL, &when, ABSOLUTE_TIME_UTC, true);
            g_strlcpy(last.text, text, sizeof last.text);
            wmem_free(NULL, text);
            kafka_keep_time_text(&last, ms);
        }
        kafka_append(&label, last.text);
        kafka_append_number(&label, " (", ms);
        kafka_append(&label, ")");
    }
    label.length = MIN(label.length, ITEM_LABEL_LENGTH - 1);
    memcpy(out, kafka_line_text(&label), label.length + 1);
}

void
kafka_format_offset_time(char *out, uint64_t value)
{
    static const char *const names[] = { "latest (-1)", "earliest (-2)", "max timestamp (-3)", "earliest local (-4)",
                                         "latest tiered (-5)", "earliest pending upload (-6)" };
    uint64_t place = ~value;            /* of -1: 0 */

    if (place < array_length(names))
        g_strlcpy(out, names[place], ITEM_LABEL_LENGTH);
    else
        kafka_format_timestamp(out, value);
}

void
kafka_format_compact_length(char *out, uint32_t value)
{
    if (value == 0)
        snprintf(out, ITEM_LABEL_LENGTH, "0 (compact, null)");
    else
        snprintf(out, ITEM_LABEL_LENGTH, "%" PRIu32 " (compact, n+1)", value);
}

void
kafka_format_bits(char *out, uint32_t value, const value_string *names)
{
    size_t at = (size_t)snprintf(out, ITEM_LABEL_LENGTH, "0x%08" PRIx32, value);
    const char *separator = " (";

    for (uint32_t bit = 0; bit < 32 && at < ITEM_LABEL_LENGTH; bit++) {
        if (!(value & UINT32_C(1) << bit))
            continue;
        const char *name = try_val_to_str(bit, names);
        at += (size_t)(name ? snprintf(out + at, ITEM_LABEL_LENGTH - at, "%s%s", separator, name)
                            : snprintf(out + at, ITEM_LABEL_LENGTH - at, "%sbit %" PRIu32, separator, bit));
        separator = ", ";
    }
    if (value != 0 && at < ITEM_LABEL_LENGTH)
        snprintf(out + at, ITEM_LABEL_LENGTH - at, ")");
}

void
kafka_format_uuid(char *out, const uint8_t *bytes)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    for (unsigned i = 0; i < KAFKA_UUID_TEXT - 1; i++) {        /* 6 bits each, the last one only 2 */
        unsigned byte = 6 * i / 8, shift = 10 - 6 * i % 8;
        unsigned two_bytes = bytes[byte] << 8 | (byte < 15 ? bytes[byte + 1] : 0);
        out[i] = digits[two_bytes >> shift & 63];
    }
    out[KAFKA_UUID_TEXT - 1] = '\0';
}

const char *
kafka_name_of_number(const header_field_info *field, int64_t number)
{
    if (field->type == FT_INT64)
        return NULL;
    if (field->display == (BASE_DEC | BASE_EXT_STRING))
        return try_val_to_str_ext((uint32_t)number, (value_string_ext *)(uintptr_t)field->strings);
    return field->display == BASE_DEC ? try_val_to_str((uint32_t)number, (const value_string *)field->strings) : NULL;
}
