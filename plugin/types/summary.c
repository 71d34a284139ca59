/* summary.c
 * What the line of a struct says of the fields below it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "summary.h"

#include <inttypes.h>
#include <string.h>
#include <wsutil/to_str.h>
#include <wsutil/utf8_entities.h>

#include "labels.h"
#include "special_values.h"
#include "fields.h"
#include "identifying_fields.h"
#include "text.h"
#include "words.h"

#define LONGEST_SUMMARY 185             /* bytes: what a label has room for after the name of a struct */
#define FULL_SUMMARY  159               /* bytes, after which no further field begins */
#define MOST_FIELDS   4                 /* that are written with their name */
#define MAX_LISTED    8                 /* elements of an array; a longer one is only counted */
#define LONGEST_VALUE 40                /* bytes of a value in a summary … */
#define LONGEST_NUMBER 20               /* of an int64 */
#define LONGEST_RECORD 80               /* … and of a record's value */

static void
end_list(kafka_summary *summary, bool is_complete)
{
    kafka_append(&summary->line, !is_complete && summary->array.elements > 0 ? ", " : "");
    kafka_append(&summary->line, is_complete ? "]" : UTF8_HORIZONTAL_ELLIPSIS "]");
    summary->array.is_listing = false;
}

const char *
kafka_summary_text(kafka_summary *summary)
{
    kafka_line *line = &summary->line;

    if (summary->array.is_listing)      /* the capture ends within the array */
        end_list(summary, false);
    if (summary->sentence) {
        kafka_append(line, line->length > 0 ? ": " : "");
        kafka_append(line, summary->sentence);
        summary->sentence = NULL;
    }
    if (line->length > LONGEST_SUMMARY) {
        line->length = kafka_length_within(kafka_line_text(line), LONGEST_SUMMARY - strlen(UTF8_HORIZONTAL_ELLIPSIS));
        kafka_append(line, UTF8_HORIZONTAL_ELLIPSIS);
    }
    return kafka_line_text(line);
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
        [KAFKA_CURSOR_PARTITION] = { ", partition ", false, true },
        [KAFKA_OFFSET] = { ", ", true, true },
        [KAFKA_ERROR_CODE] = { ", ", false, false },
        [KAFKA_BROKER_ID] = { ", ", true, true },
        [KAFKA_LEADER_ID] = { ", ", true, true },
        [KAFKA_QUORUM_LEADER_ID] = { ", ", true, true },
        [KAFKA_REPLICA_ID] = { ", ", true, true },
        [KAFKA_ADDING_REPLICA_ID] = { ", ", true, true },
        [KAFKA_REMOVING_REPLICA_ID] = { ", ", true, true },
        [KAFKA_ISR_ID] = { ", ", true, true },
        [KAFKA_PREFERRED_REPLICA_ID] = { ", ", true, true },
        [KAFKA_CANDIDATE_ID] = { ", ", true, true },
        [KAFKA_SHARE_START_OFFSET] = { ", ", true, true },
        [KAFKA_ASKED_LEADER_EPOCH] = { ", ", true, true },
        [KAFKA_FIRST_OFFSET] = { ", ", true, true },
        [KAFKA_ACQUIRED_FIRST_OFFSET] = { ", ", true, true },
        [KAFKA_END_OFFSET] = { ", ", true, true },
        [KAFKA_LOW_WATERMARK] = { ", ", true, true },
        [KAFKA_CONTROL_RECORD_TYPE] = { ", ", true, true },
        [KAFKA_BATCH_INDEX] = { ", ", true, true },
        [KAFKA_PRODUCER_ID] = { ", ", true, true },
        [KAFKA_ABORTED_PRODUCER_ID] = { ", ", true, true },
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

static bool
begins_range(kafka_role role)
{
    return role == KAFKA_FIRST_OFFSET || role == KAFKA_ACQUIRED_FIRST_OFFSET;
}

/* Is it a text for people? The detail of a Streams status has no role, but follows its code. */
static bool
is_sentence(const kafka_summary *summary, kafka_role role, const header_field_info *field)
{
    return role == KAFKA_ERROR_MESSAGE || role == KAFKA_BATCH_INDEX_ERROR_MESSAGE || role == KAFKA_LEAVE_REASON ||
           (summary->previous == KAFKA_STREAMS_STATUS && field->type == FT_STRING);
}

/* Is it news that the field is unset? After an error, no offset is expected. */
static bool
is_missed(const kafka_summary *summary, kafka_role role)
{
    return role == KAFKA_LEADER_ID || role == KAFKA_QUORUM_LEADER_ID || (role == KAFKA_OFFSET && !summary->has_error);
}

static bool
may_be_secret(const kafka_summary *summary, kafka_role role, const header_field_info *field)
{
    if (role == KAFKA_TOKEN_HMAC || role == KAFKA_SASL_AUTH_BYTES) /* the Flow Graph would pass a token on */
        return true;
    return summary->is_of_content &&
           (role == KAFKA_CONFIG_VALUE || (field->type == FT_BYTES && role != KAFKA_TEXT_BYTES));
}

/* Is the value worth a place? A topic's ID has none where its name stands already. */
static bool
says_something(const kafka_summary *summary, kafka_role role, const header_field_info *field, const kafka_value *value)
{
    if (is_topic_id(role))
        return summary->fields == 0 || (summary->is_of_content && !summary->has_topic);
    if (is_text(field))
        return value->length > 0 && !may_be_secret(summary, role, field);
    if (role == KAFKA_ERROR_CODE)
        return value->number != 0;
    if (value->hf == hf_kafka_struct_marker)
        return false;
    if (kafka_is_unset(value))
        return is_missed(summary, role);
    if (value->number != 0 || field->type == FT_DOUBLE || begins_range(summary->previous))
        return true;
    return style_of(role)->is_said_if_zero &&   /* after an error, 0 is only the default of these two */
           !(summary->has_error && (role == KAFKA_PRODUCER_ID || role == KAFKA_LEADER_ID));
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

    const proto_item *item = is_visible(value->item) ? value->item : NULL;
    const kafka_special_value *special = is_text(field) ? NULL : kafka_find_special_value(value->hf, value->number, item);
    if (special)
        return special->name;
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
    return summary->named < MOST_FIELDS && summary->line.length < FULL_SUMMARY;
}

static void
begin_field(kafka_summary *summary, const style *how)
{
    const char *before = how->before;

    while (summary->line.length == 0 && *before && !g_ascii_isalnum(*before))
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

/* The text that an element begins with is its name. Content may begin with anything. */
static bool
names_struct(const kafka_summary *summary, kafka_role role, const header_field_info *field)
{
    return summary->fields == 0 && is_text(field) &&
           (!summary->is_of_content || role == KAFKA_GROUP_ID || role == KAFKA_TRANSACTIONAL_ID ||
            role == KAFKA_TOPIC_NAME || is_topic_id(role));
}

static void
add_field(kafka_summary *summary, const kafka_reader *r, kafka_role role, const header_field_info *field,
          const kafka_value *value)
{
    char digits[LONGEST_NUMBER + 1] = "";
    const char *text = text_of(r, role, field, value, digits);
    const style *how = style_of(role);
    bool is_absent = value->number < 0 && g_str_has_prefix(text, "No "); /* "No leader" needs no field name */

    if (!*text || (value->number < 0 && *text == '-'))
        return;
    begin_field(summary, how);
    if (is_absent) {
        kafka_append(&summary->line, "n");
        text++;
    } else if (how->has_name && !names_struct(summary, role, field)) {
        kafka_append(&summary->line, is_topic_id(role) ? "topic" : kafka_words_of(field->name)->plain);
        kafka_append(&summary->line, field->type == FT_BOOLEAN ? "" : " ");
    }
    if (field->type != FT_BOOLEAN || !how->has_name)
        kafka_append(&summary->line, text);
    summary->has_topic |= role == KAFKA_TOPIC_NAME || is_topic_id(role);
    kafka_note_summarized(value->item);
    end_field(summary, how->has_name);
}

static void
list_element(kafka_summary *summary, const kafka_reader *r, kafka_role role, const header_field_info *field,
             const kafka_value *value)
{
    char digits[LONGEST_NUMBER + 1] = "";
    uint64_t bit = role == KAFKA_ACKNOWLEDGE_TYPE && (uint64_t)value->number < 64 ? UINT64_C(1) << value->number : 0;

    if (!(summary->array.values & bit)) {
        kafka_append(&summary->line, summary->array.elements > 0 ? ", " : "");
        kafka_append(&summary->line, text_of(r, role, field, value, digits));
        kafka_note_summarized(value->item);
    }
    summary->array.values |= bit;
    summary->array.elements++;
}

static void
measure_range(kafka_summary *summary, kafka_role role, int64_t offset)
{
    if (role == KAFKA_ACQUIRED_FIRST_OFFSET)
        summary->range_start = offset;
    else if (summary->previous == KAFKA_ACQUIRED_FIRST_OFFSET && summary->range_start >= 0 &&
             offset >= summary->range_start && offset - summary->range_start < INT32_MAX)
        summary->members = offset - summary->range_start + 1;
}

void
kafka_summarize(kafka_summary *summary, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);

    if (summary->array.is_listing) {
        list_element(summary, r, role, field, value);
        return;
    }
    if (summary->is_for_info && kafka_info_part_of_role[role][false])   /* the column has a phrase for it */
        return;
    if (value->length > 0 && is_sentence(summary, role, field) && !summary->sentence) {
        summary->sentence = kafka_format_value(r, value, LONGEST_SUMMARY);
        end_field(summary, false);
    } else if (has_room(summary) && says_something(summary, role, field, value) &&
               !(summary->is_for_info && role == KAFKA_ERROR_CODE)) {
        add_field(summary, r, role, field, value);
    }
    measure_range(summary, role, value->number);
    summary->has_error |= role == KAFKA_ERROR_CODE && value->number != 0;
    summary->previous = role;
}

static void
append_count(kafka_summary *summary, int64_t count, const char *name)
{
    kafka_append_number(&summary->line, summary->line.length > 0 ? ", " : "", count);
    kafka_append(&summary->line, " ");
    kafka_append(&summary->line, count == 1 ? kafka_words_of(name)->singular : kafka_words_of(name)->plural);
}

static bool
is_replica(kafka_role role)
{
    return role == KAFKA_REPLICA_ID || role == KAFKA_ISR_ID || role == KAFKA_OFFLINE_REPLICA_ID ||
           role == KAFKA_ADDING_REPLICA_ID || role == KAFKA_REMOVING_REPLICA_ID;
}

static bool
is_partition(kafka_role role)
{
    return role == KAFKA_PARTITION || role == KAFKA_FORGOTTEN_PARTITION;
}

/* Do the elements of an array tell more than their number? An empty ISR is news. */
static bool
is_listed(kafka_role role, int32_t count)
{
    if (count <= 0)
        return count == 0 && role == KAFKA_ISR_ID;
    if (role == KAFKA_ACKNOWLEDGE_TYPE) /* each type is listed once */
        return true;
    return count <= MAX_LISTED &&
           (is_replica(role) || is_partition(role) || role == KAFKA_TOPIC_NAME || role == KAFKA_SUBSCRIBED_TOPIC);
}

void
kafka_summarize_array(kafka_summary *summary, kafka_role role, int32_t count, const char *name)
{
    bool lists = !summary->is_for_info && is_listed(role, count);

    summary->array.start = SIZE_MAX;
    summary->array.elements = 0;
    summary->array.members = 0;
    summary->array.values = 0;
    if (is_partition(role))
        summary->members = count;
    if ((count <= 0 && !lists) || !(is_replica(role) ? summary->line.length < FULL_SUMMARY : has_room(summary)))
        return;
    summary->array.start = summary->line.length;
    summary->array.is_listing = lists;
    if (!lists) {
        append_count(summary, count, name);
        return;
    }
    kafka_append(&summary->line, summary->line.length > 0 ? ", " : "");
    kafka_append(&summary->line, is_partition(role) ? "partitions" : kafka_words_of(name)->plain);
    kafka_append(&summary->line, " [");
}

static bool
is_named_for_members(const char *name)
{
    const char *words = kafka_words_of(name)->plural;

    return g_str_has_suffix(words, "records") || g_str_has_suffix(words, "partitions") ||
           g_str_has_suffix(words, "tasks");
}

void
kafka_end_summarized_array(kafka_summary *summary, int32_t count, const char *name)
{
    if (summary->array.start == SIZE_MAX)
        return;
    if (summary->array.is_listing) {
        end_list(summary, summary->array.elements == count);
    } else if (summary->array.elements == count && is_named_for_members(name)) {
        summary->line.length = summary->array.start;
        append_count(summary, summary->array.members, name);
    }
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
kafka_append_record_counts(kafka_line *line, int64_t records, int64_t markers)
{
    if (records > 0) {
        kafka_append_digits(line, records);
        kafka_append(line, records == 1 ? " record" : " records");
    }
    if (markers > 0) {
        kafka_append_number(line, records > 0 ? " and " : "", markers);
        kafka_append(line, markers == 1 ? " marker" : " markers");
    }
}

void
kafka_summarize_records(kafka_summary *summary, int64_t count, int64_t markers)
{
    kafka_line text;

    kafka_begin_line(&text, "");
    if (count < 0)
        kafka_append(&text, "compressed records");
    else if (count == 0 && markers == 0)
        kafka_append(&text, "no records");
    else
        kafka_append_record_counts(&text, count, markers);
    insert_after_first(summary, summary->first > 0 ? ", " : "", 0, kafka_line_text(&text));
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
