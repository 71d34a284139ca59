/* info_column.c
 * The Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_column.h"

#include <wsutil/to_str.h>
#include <wsutil/utf8_entities.h>

#include "messages.h"
#include "places.h"
#include "types/ascii.h"
#include "types/safe_text.h"
#include "wireshark/compat.h"
#include "types/item_label.h"
#include "wireshark/passes.h"

#define LONGEST_VALUE 100               /* bytes of a value in it */

/* Of ACLs, the pattern types that make a name stand for several: Kafka's PatternType. */
#define MATCH    2
#define PREFIXED 4

#define SPECIFIED 2                     /* of quotas: any name matches */

#define KAFKA_INFO_PARTS 12             /* fields that are shown */
#define MAX_LISTED       3              /* endpoints or mechanisms that are named; others are counted */

/* A field with a role in "info": the first value, and how many there are. */
typedef struct {
    unsigned part;                      /* in kafka_info_parts */
    unsigned count;
    bool differs;                       /* they are not all the same number */
    bool is_known;                      /* it was said already, as a topic or a group */
    kafka_value value;
} kafka_info_value;

/* The fields of a summary that are shown. */
typedef struct {
    const kafka_message_summary *message;
    unsigned value_count;
    const char *without_topics;         /* what it means that the message names none; NULL: nothing */
    bool is_any_entity;                 /* do quotas of any name match? */
    kafka_info_value values[KAFKA_INFO_PARTS];  /* in the order of the parts */
} selection;

/* ---------------------------------------------------------------------------------------------------------- fields */

/* Null, a negative number without a name and no time at all mean that there is nothing to say. */
static bool
says_nothing(const kafka_value *value)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)value->hf);
    bool has_names = field->strings && !(field->display & BASE_UNIT_STRING);

    return value->length < 0 || (value->number < 0 && !has_names) ||
           (value->number == 0 && field->display & BASE_UNIT_STRING);
}

/* Was the same field added with another role: as a topic, a group? */
static bool
is_known(const selection *info, const kafka_field *field)
{
    if (field->value.length == 0)
        return false;
    for (unsigned i = 0; i < info->value_count; i++)
        if (info->values[i].value.offset == field->value.offset)
            return true;
    return kafka_decided_roles[field->role] && field->decided_role == KAFKA_TOPIC_NAME;
}

/* Several fields with the same number are said like one. */
static bool
is_other_value(const kafka_value *a, const kafka_value *b)
{
    return a->number != b->number || a->hf != b->hf ||
           proto_registrar_get_nth((unsigned)a->hf)->type == FT_STRING;
}

static void
add_value(selection *info, unsigned part, const kafka_value *value, bool known)
{
    for (unsigned i = 0; i < info->value_count; i++) {
        if (info->values[i].part == part) {
            info->values[i].count++;
            info->values[i].differs = info->values[i].differs || is_other_value(&info->values[i].value, value);
            return;
        }
    }
    if (info->value_count == KAFKA_INFO_PARTS)
        return;

    unsigned place = info->value_count++;
    for (; place > 0 && info->values[place - 1].part > part; place--)
        info->values[place] = info->values[place - 1];
    info->values[place] = (kafka_info_value){ part, 1, false, known, *value };
}

/* A client or user without a name: those that have no quota of their own, or all of them where quotas are described. */
static void
add_unnamed_entity(selection *info, const kafka_field *field)
{
    unsigned part = field->decided_role < KAFKA_ROLE_COUNT ? kafka_info_part_of_role[field->decided_role] : 0;
    kafka_value unnamed = field->value;

    unnamed.number = info->is_any_entity;
    if (unnamed.length < 0 && part > 0)
        add_value(info, part - 1, &unnamed, false);
}

/*
 * Is a pattern type, or a reason to join a group, the one that most messages have? Then it says nothing. The reason is
 * the Java client's, which joins with the member ID that the broker has just given it.
 */
static bool
is_usual(const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    if (role == KAFKA_ACL_PATTERN_TYPE)
        return value->number != MATCH && value->number != PREFIXED;
    return kafka_begins_with(r, value, "need to re-join with the given member-id");
}

static void
add_by_part(selection *info, unsigned part, const kafka_field *field)
{
    const kafka_value *value = &field->value;

    if (kafka_info_parts[part].second == '/') {
        if (value->number <= 0)
            info->without_topics = kafka_info_parts[part].phrases[value->number == 0].before;
    } else if (value->number > 0 || !says_nothing(value))
        add_value(info, part, value, is_known(info, field));
}

static void
add_field(selection *info, const kafka_reader *r, const kafka_field *field)
{
    const kafka_value *value = &field->value;
    kafka_role role = field->role;

    switch (role) {
    case KAFKA_QUOTA_MATCH_TYPE:
        info->is_any_entity = value->number == SPECIFIED;
        break;
    case KAFKA_QUOTA_ENTITY_NAME:
        add_unnamed_entity(info, field);
        break;
    case KAFKA_ACL_PATTERN_TYPE:
    case KAFKA_JOIN_REASON:
        if (is_usual(r, role, value))
            break;
        /* fall through */
    default:
        if (kafka_info_part_of_role[role] > 0)
            add_by_part(info, kafka_info_part_of_role[role] - 1u, field);
        break;
    }
}

/* ------------------------------------------------------------------------------------------------------------ text */

static void
append_part(kafka_line *line, const char *part)
{
    kafka_append(line, " ");
    kafka_append(line, part);
}

/* The first two different error codes. */
static void
append_errors(kafka_line *line, const kafka_message_summary *message)
{
    int16_t named[2] = { 0, 0 };

    for (const kafka_error_row *error = message->errors; error; error = error->next) {
        if (error->code == named[0] || error->code == named[1])
            continue;
        if (named[1] != 0) {
            kafka_append(line, " and other errors");
            return;
        }
        named[named[0] != 0] = error->code;

        const char *name = kafka_error_name(message, error->code);
        if (!name)
            kafka_append_number(line, " error ", error->code);
        else
            append_part(line, name);
    }
}

/* Of several values that are one number, only a phrase for them says more than the first one. */
static const kafka_phrase *
phrase_for(const kafka_info_value *field)
{
    const kafka_info_part *part = &kafka_info_parts[field->part];
    const kafka_phrase *second = &part->phrases[1];
    bool is_second = part->second == '|'
                         ? field->value.number != 0
                         : part->second == ';' && field->count > 1 &&
                               (*second->before || second->value || field->differs || field->value.number == 0);

    return &part->phrases[is_second];
}

static void
append_phrase(kafka_line *line, const kafka_info_value *field, const kafka_phrase *phrase, const kafka_reader *r)
{
    int64_t number = phrase->value == 'u' ? field->count : field->value.number;
    const char *value = NULL;           /* of what is neither a text nor a number alone */
    bool is_text = phrase->value == 's' && proto_registrar_get_ftype((unsigned)field->value.hf) == FT_STRING;

    if ((field->count == 1 && field->is_known) || !(*phrase->before || phrase->value) ||
        (is_text && field->value.length == 0) || (phrase->value == 'd' && number <= 0))
        return;
    if (phrase->value == 's' && !is_text) {
        value = kafka_format_value(r, &field->value, LONGEST_VALUE);
        if (!*value || (number < 0 && *value == '-'))
            return;
    }

    if (!*phrase->before || g_ascii_isalnum(*phrase->before))
        kafka_append(line, " ");
    kafka_append(line, phrase->before);
    if (is_text && field->value.length < 0)
        kafka_append(line, field->value.number ? "<any>" : "<default>");
    else if (is_text)
        kafka_append_text(line, r, field->value.offset, field->value.length, LONGEST_VALUE);
    else if (value)
        kafka_append(line, value);
    else if (phrase->value)
        kafka_append_digits(line, number);
    kafka_append(line, phrase->after);
    if (number == 1 && g_str_has_suffix(phrase->after, "s"))
        line->length--;                 /* "1 partition" */
}

static void
append_value(kafka_line *line, const kafka_info_value *field, const kafka_reader *r)
{
    const kafka_info_part *part = &kafka_info_parts[field->part];

    if (part->second != '|' || !field->differs) {
        append_phrase(line, field, phrase_for(field), r);
        return;
    }
    append_phrase(line, field, &part->phrases[0], r);
    kafka_append(line, *part->phrases[0].before ? " and" : "");
    append_phrase(line, field, &part->phrases[1], r);
}

static bool
is_part_of(const kafka_info_value *field, kafka_role role)
{
    return field->part + 1 == kafka_info_part_of_role[role];
}

/* Does the message itself name the group or transaction that it is about? */
static bool
names_subject(const selection *info)
{
    for (unsigned i = 0; i < info->value_count; i++)
        if ((is_part_of(&info->values[i], KAFKA_GROUP_ID) || is_part_of(&info->values[i], KAFKA_TRANSACTIONAL_ID)) &&
            info->values[i].value.length > 0)
            return true;
    return false;
}

/* A group or transaction that the request named, as append_value() writes it. */
static void
append_subject(kafka_line *line, const kafka_reader *r, kafka_role role, const char *id)
{
    if (!id)
        return;
    append_part(line, kafka_info_parts[kafka_info_part_of_role[role] - 1u].phrases[0].before);
    kafka_append(line, kafka_escape(r, id, LONGEST_VALUE));
}

static void
append_endpoints(kafka_line *line, const kafka_broker_row *broker, const kafka_reader *r)
{
    unsigned count = 0;

    for (; broker; broker = broker->next) {
        if (broker->host.length == 0 || count++ >= MAX_LISTED)
            continue;
        kafka_append(line, count > 1 ? ", " : " ");
        kafka_append_text(line, r, broker->host.at, (int32_t)broker->host.length, LONGEST_VALUE);
        kafka_append_number(line, ":", broker->port);
    }
    if (count > MAX_LISTED)
        kafka_append_number(line, " +", count - MAX_LISTED);
}

static void
append_list(kafka_line *line, const kafka_field *field, kafka_role role, const kafka_reader *r)
{
    unsigned count = 0;

    for (; (field = kafka_find_field(field, role)); field = field->next) {
        if (count++ >= MAX_LISTED)
            continue;
        kafka_append(line, count > 1 ? ", " : " ");
        kafka_append_text(line, r, field->value.offset, field->value.length, LONGEST_VALUE);
    }
    if (count > MAX_LISTED)
        kafka_append_number(line, " +", count - MAX_LISTED);
}

/* The fields from `first` on, up to the place of a role, if any. Returns the first that is behind it. */
static unsigned
append_values_before(kafka_line *line, const selection *info, const kafka_reader *r, unsigned first,
                     kafka_role role)
{
    unsigned end = role == KAFKA_NO_ROLE ? UINT_MAX : kafka_info_part_of_role[role] - 1u;

    for (; first < info->value_count && info->values[first].part < end; first++) {
        const kafka_info_value *field = &info->values[first];
        if (is_part_of(field, KAFKA_HOST))
            append_endpoints(line, info->message->brokers, r);
        else if (is_part_of(field, KAFKA_SASL_MECHANISM_OFFERED))
            append_list(line, info->message->fields, KAFKA_SASL_MECHANISM_OFFERED, r);
        else if (!is_part_of(field, KAFKA_PORT))
            append_value(line, field, r);
    }
    return first;
}

/* Ends a line that has more than `longest` bytes behind `kept` of them, with an ellipsis. */
static void
cut_line(kafka_line *line, size_t longest, size_t kept)
{
    if (line->length > longest) {
        line->length = kafka_length_within(kafka_line_text(line), kept);
        kafka_append(line, UTF8_HORIZONTAL_ELLIPSIS);
    }
}

const char *
kafka_info_text(kafka_info *info, const kafka_message_summary *message, const kafka_reader *r, kafka_line *line)
{
    selection shown;

    memset(&shown, 0, offsetof(selection, values));
    shown.message = message;
    for (const kafka_field *field = message->fields; field; field = field->next)
        if (field->role != KAFKA_CLIENT_ID || field->is_forwarded || !info->omits_client)
            add_field(&shown, r, field);
    append_errors(line, message);
    if (info->remark)
        append_part(line, kafka_escape(r, info->remark, KAFKA_INFO_LENGTH));
    else if (info->fields.fields > 0 && !message->topics)
        append_part(line, kafka_summary_text(&info->fields));

    unsigned i = append_values_before(line, &shown, r, 0, KAFKA_TOPIC_NAME);
    bool has_places = message->topics && kafka_append_places(line, message, r->pinfo->pool);
    if (!has_places && info->has_records)
        kafka_append(line, " no records");
    else if (!has_places && shown.without_topics && *shown.without_topics)
        append_part(line, shown.without_topics);
    i = append_values_before(line, &shown, r, i, KAFKA_GROUP_ID);
    if (message->exchange && !message->is_request && !names_subject(&shown)) {
        append_subject(line, r, KAFKA_GROUP_ID, kafka_parties_of(message->exchange)->group_id);
        append_subject(line, r, KAFKA_TRANSACTIONAL_ID, kafka_parties_of(message->exchange)->transactional_id);
    }
    append_values_before(line, &shown, r, i, KAFKA_NO_ROLE);
    cut_line(line, KAFKA_INFO_LENGTH, KAFKA_INFO_LENGTH - 1);
    return kafka_line_text(line);
}

/* Of a label that is too long, Wireshark 4.4 marks the beginning. */
void
kafka_info_label(proto_item *item, const char *text)
{
    static const size_t longest = ITEM_LABEL_LENGTH - 1;        /* all of it, with the ellipsis */
    kafka_line label;

    kafka_begin_line(&label, "Kafka, ");
    kafka_append(&label, text);
    cut_line(&label, longest, longest - strlen(UTF8_HORIZONTAL_ELLIPSIS));
    kafka_set_label(item, kafka_line_text(&label));
}

void
kafka_info_show(packet_info *pinfo, const char *text)
{
    const char *earlier = kafka_is_tshark() && col_get_writable(pinfo->cinfo, COL_INFO)
                              ? col_get_text(pinfo->cinfo, COL_INFO) : NULL;
    size_t length = strlen(text);

    /* tshark prints a frame's columns before it frees its pool. col_append_sep_str() copies byte by byte. */
    if (earlier && !*earlier && kafka_is_printable(text, length)) {
        col_set_str(pinfo->cinfo, COL_INFO, kafka_copy_text(pinfo->pool, text, length));
    } else {
        const char *escaped = kafka_escape_separators(pinfo->pool, text);
        col_append_sep_fstr(pinfo->cinfo, COL_INFO, " | ", "%s", escaped ? escaped : text);
    }
    col_set_fence(pinfo->cinfo, COL_INFO);
}
