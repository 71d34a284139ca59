/* summary.c
 * What the line of a struct says of the fields below it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "summary.h"

#include <inttypes.h>
#include <string.h>
#include <wsutil/to_str.h>

#include "labels.h"
#include "text.h"
#include "words.h"

#define LONGEST_SUMMARY 159             /* bytes */
#define MOST_FIELDS   4                 /* that are written with their name */
#define LONGEST_VALUE 40                /* bytes of a value in a summary … */
#define LONGEST_NUMBER 20               /* of an int64 */
#define LONGEST_RECORD 80               /* … and of a record's value */

const char *
kafka_summary_text(kafka_summary *summary)
{
    if (summary->line.length > LONGEST_SUMMARY)
        summary->line.length = kafka_length_within(kafka_line_text(&summary->line), LONGEST_SUMMARY);
    return kafka_line_text(&summary->line);
}

static void
end_field(kafka_summary *summary, bool has_name)
{
    if (summary->fields++ == 0)
        summary->first = summary->line.length;
    summary->named += has_name;
}

/* How fields with some roles are written. Others, and those without a role, have a comma and their name before them. */
typedef struct {
    const char *before;                 /* NULL: as others */
    bool has_name;
    bool is_said_if_zero;
} style;

static const style *
style_of(kafka_role role)
{
    static const style others = { ", ", true, false };
    static const style styles[KAFKA_ROLE_COUNT] = {
        [KAFKA_PARTITION] = { ", partition ", false, true },
        [KAFKA_OFFSET] = { ", ", true, true },
        [KAFKA_ERROR_CODE] = { ", ", false, false },
        [KAFKA_BROKER_ID] = { ", ", true, true },
        [KAFKA_LEADER_ID] = { ", ", true, true },
        [KAFKA_PRODUCER_EPOCH] = { " epoch ", false, false },
        [KAFKA_COORDINATOR_EPOCH] = { ", coordinator epoch ", false, false },
        [KAFKA_TRANSACTION_START_OFFSET] = { ", ", true, true },
        [KAFKA_TRANSACTION_RESULT] = { ", ", false, true },
        [KAFKA_ACL_RESOURCE_TYPE] = { ", ", false, false },
        [KAFKA_ACL_RESOURCE_NAME] = { " ", false, false },
        [KAFKA_ACL_PATTERN_TYPE] = { " ", false, false },
        [KAFKA_ACL_PRINCIPAL] = { ", ", false, false },
        [KAFKA_ACL_HOST] = { " from ", false, false },
        [KAFKA_ACL_OPERATION] = { ", ", false, false },
        [KAFKA_ACL_PERMISSION_TYPE] = { " ", false, false },
        [KAFKA_API_VERSIONS_KEY] = { ", ", false, true },
        [KAFKA_API_VERSIONS_MIN] = { " ", false, true },
        [KAFKA_API_VERSIONS_MAX] = { "-", false, true },
        [KAFKA_CONFIG_VALUE] = { " = ", false, false },
        [KAFKA_RECORD_KEY] = { ", ", false, false },
        [KAFKA_RECORD_VALUE] = { " = ", false, false },
        [KAFKA_RECORD_HEADER_VALUE] = { " = ", false, false },
    };

    return styles[role].before ? &styles[role] : &others;
}

static bool
is_text(const header_field_info *field)
{
    return field->type == FT_STRING || field->type == FT_BYTES || field->type == FT_GUID;
}

static bool
is_topic_id(kafka_role role)
{
    return role == KAFKA_TOPIC_ID || role == KAFKA_FORGOTTEN_TOPIC_ID;
}

/* Is the value worth a place? A topic's ID is not where its name stands already. */
static bool
says_something(const kafka_summary *summary, kafka_role role, const header_field_info *field, const kafka_value *value)
{
    if (is_text(field))                 /* the Flow Graph would pass a token on */
        return value->length > 0 && role != KAFKA_TOKEN_HMAC && role != KAFKA_SASL_AUTH_BYTES &&
               (!is_topic_id(role) || summary->fields == 0);
    if (value->number < 0)              /* it may have a name */
        return role == KAFKA_ERROR_CODE || FIELD_DISPLAY(field->display) == BASE_CUSTOM;
    return value->number > 0 || field->type == FT_DOUBLE || style_of(role)->is_said_if_zero;
}

/* A set of bits as "READ|WRITE"; "" if it is negative, which says that nobody has asked for it. */
static const char *
names_of_bits(const kafka_reader *r, const header_field_info *field, int64_t bits)
{
    char label[ITEM_LABEL_LENGTH], *names, *end;

    if (bits < 0)
        return "";
    ((custom_fmt_func_t)(uintptr_t)field->strings)(label, (uint32_t)bits);
    names = end = (char *)wmem_alloc(r->pinfo->pool, sizeof label);
    for (const char *c = label + strcspn(label, "("); *c && *c != ')'; c++)
        if (*c != '(' && c[-1] != ',')
            *end++ = *c == ',' ? '|' : *c;
    *end = '\0';
    return names;
}

/* `digits` has room for a number, as most values are. */
static const char *
text_of(const kafka_reader *r, kafka_role role, const header_field_info *field, const kafka_value *value, char *digits)
{
    if (role == KAFKA_TRANSACTION_RESULT)
        return value->number ? "COMMIT" : "ABORT";
    if ((!field->strings && !is_text(field) && field->type != FT_DOUBLE) ||
        (field->strings == &kafka_units_bytes && kafka_words_of(field->name)->names_unit) ||
        (field->strings == &kafka_units_seconds && kafka_words_of(field->name)->names_unit))
        return int64_to_str_back(digits + LONGEST_NUMBER, value->number);
    if (is_topic_id(role) && r->topic)
        return kafka_escape(r, r->topic, LONGEST_VALUE);
    if (field->type != FT_BYTES) {
        const char *text = kafka_format_value(r, value, LONGEST_VALUE);
        bool is_bit_set = field->type == FT_INT32 && field->display == BASE_CUSTOM && g_str_has_prefix(text, "0x");
        return is_bit_set ? names_of_bits(r, field, value->number) : text;
    }

    int shown = MIN(value->length, role == KAFKA_RECORD_VALUE ? LONGEST_RECORD : LONGEST_VALUE);
    const uint8_t *bytes = kafka_bytes_at(r, value->offset, shown);
    size_t length = kafka_text_length(bytes, (size_t)shown, shown == value->length);
    return length == 0 ? "" : kafka_format_text(r, value->offset, value->length, (int32_t)length);
}

static bool
has_room(const kafka_summary *summary)
{
    return summary->named < MOST_FIELDS && summary->line.length < LONGEST_SUMMARY;
}

static void
begin_field(kafka_summary *summary, const style *how)
{
    const char *before = how->before;

    while (summary->fields == 0 && *before && !g_ascii_isalnum(*before))
        before++;
    kafka_append(&summary->line, before);
}

void
kafka_summarize_text(kafka_summary *summary, const kafka_reader *r, kafka_role role, const char *text)
{
    begin_field(summary, style_of(role));
    kafka_append(&summary->line, kafka_escape(r, text, LONGEST_RECORD));
    end_field(summary, false);
}

void
kafka_summarize(kafka_summary *summary, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);

    if (!has_room(summary) || !says_something(summary, role, field, value) ||
        (role == KAFKA_ERROR_CODE && value->number == 0) ||
        (summary->is_for_info && (role == KAFKA_ERROR_CODE || role == KAFKA_ERROR_MESSAGE || role == KAFKA_THROTTLE_TIME)))
        return;

    char digits[LONGEST_NUMBER + 1] = "";
    const char *text = text_of(r, role, field, value, digits);
    const style *how = style_of(role);
    if (!*text || (value->number < 0 && *text == '-'))
        return;

    begin_field(summary, how);
    if (how->has_name && !(summary->fields == 0 && is_text(field))) {       /* what a struct begins with is its name */
        kafka_append(&summary->line, kafka_words_of(field->name)->plain);
        kafka_append(&summary->line, field->type == FT_BOOLEAN ? "" : " ");
    }
    if (field->type != FT_BOOLEAN || !how->has_name)
        kafka_append(&summary->line, text);
    end_field(summary, how->has_name);
}

void
kafka_summarize_count(kafka_summary *summary, int64_t count, const char *name)
{
    if (count <= 0 || !has_room(summary))
        return;
    kafka_append_number(&summary->line, summary->fields > 0 ? ", " : "", count);
    kafka_append(&summary->line, " ");
    kafka_append(&summary->line, count == 1 ? kafka_words_of(name)->singular : kafka_words_of(name)->plural);
    end_field(summary, true);
}

/* Inserts a text after the first field, and after what was inserted before. */
static void
insert_after_first(kafka_summary *summary, const char *before, int64_t number, const char *after)
{
    kafka_line *line = &summary->line, rest;

    kafka_begin_line(&rest, kafka_line_text(line) + summary->first);
    line->length = summary->first;
    kafka_append(line, before);
    if (number > 0)
        kafka_append_digits(line, number);
    kafka_append(line, after);
    summary->first = line->length;
    kafka_append(line, kafka_line_text(&rest));
    summary->fields++;
}

void
kafka_summarize_records(kafka_summary *summary, int64_t count)
{
    insert_after_first(summary, summary->fields > 0 ? ", " : "", count,
                       count < 0 ? "compressed records" : count == 0 ? "no records" : count == 1 ? " record" : " records");
}

void
kafka_summarize_lag(kafka_summary *summary, int64_t lag)
{
    insert_after_first(summary, " [lag ", lag, "]");
}

void
kafka_write_and_pass_field_on(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    kafka_json_writer *json = kafka_json_of(r);

    if (!json) {
        kafka_pass_field_on(r, tree, role, value);
        return;
    }

    unsigned depth = json->depth;
    kafka_write_json_field(json, r, role, value);
    json->reader = NULL; /* the role callback may read other things with it */
    kafka_pass_field_on(r, tree, role, value);
    json->reader = r;
    kafka_close_json(json, depth);
}
