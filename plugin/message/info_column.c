/* info_column.c
 * The Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_column.h"

#include <wsutil/to_str.h>
#include <wsutil/utf8_entities.h>

#include "info_errors.h"
#include "info_phrases.h"
#include "partition_notes.h"
#include "places.h"
#include "types/ascii.h"
#include "types/safe_text.h"
#include "wireshark/compat.h"
#include "types/item_label.h"
#include "wireshark/passes.h"

#define ENTRIES_WIDTH 110               /* bytes of the line after which further entries are only counted */

/* ---------------------------------------------------------------------------------------------------------- places */

/* A phrase with a verb and places: ", assigned orders-0". Only partitions need their `array`. */
static void
append_verb(const kafka_info_scope *scope, const kafka_phrase *phrase, const kafka_field *array)
{
    const char *verb = g_strchomp(wmem_strdup(scope->pool, phrase->before));

    if (phrase->value == 'p')
        kafka_append_partitions_in(scope, array, verb);
    else
        kafka_append_places(scope, KAFKA_ONLY_TOPICS, verb);
}

static bool
is_verb(const kafka_info_value *value)
{
    return value->first && (value->part->phrases[0].value == 'p' || value->part->phrases[0].value == 't');
}

/*
 * Requests with a member epoch name the topics of a subscription like any others, but without partitions. Returns the
 * part that is said of them, or NULL.
 */
static const kafka_info_part *
subscription_part(const kafka_info_scope *scope, const kafka_info_values *values)
{
    const kafka_message_summary *message = scope->message;

    if (!message->is_request || !message->topics || message->topics->partitions ||
        !kafka_find_info_value(values, KAFKA_MEMBER_EPOCH) || kafka_find_info_value(values, KAFKA_SUBTOPOLOGIES))
        return NULL;
    return kafka_info_part_for(message, KAFKA_SUBSCRIBED_TOPIC);
}

/* What it means that the message names no topic: "all topics". */
static const char *
without_places(const kafka_info *info, const kafka_info_values *values)
{
    for (unsigned i = 0; !info->without_places && i < values->count; i++) {
        const kafka_info_value *value = &values->values[i];
        if (value->part->second == '/' && value->first->value.number <= 0)
            return value->part->phrases[value->first->value.number == 0].before;
    }
    return info->without_places ? info->without_places : "";
}

/* ------------------------------------------------------------------------------------------------------------ parts */

/* The state while the parts of a scope are written in their order. */
typedef struct {
    const kafka_info_scope *scope;
    const kafka_info_values *values;
    unsigned next;
    bool has_errors;
    bool shows_message;                 /* The error message is due at the position of its part. */
} cursor;

/* Beside an error, a number that has no default of its own is 0, which would pass for a producer or an epoch. */
static bool
is_shown(const cursor *at, const kafka_info_value *value)
{
    if (value->part->second == '/')
        return false;
    if (value->first->role == KAFKA_ERROR_MESSAGE)
        return at->shows_message;
    return !at->has_errors || value->first->value.number != 0 || value->part->phrases[0].value != 's' ||
           value->is_text;
}

static G_GNUC_NO_INLINE void
append_value(const cursor *at, const kafka_info_value *value)
{
    if (!value->first)
        return;
    kafka_mark_info_part(at->scope->marks, at->scope->line, value->part->role, value->first->value.number);
    if (value->first->role == KAFKA_DESCRIBED_MEMBERS && value->count == 1 && value->first->value.number > 0) {
        kafka_append_number(at->scope->line, " with ", value->first->value.number);
        kafka_append(at->scope->line, value->first->value.number == 1 ? " member" : " members");
    }
    if (is_verb(value))
        append_verb(at->scope, &value->part->phrases[0], value->first);
    else if (is_shown(at, value))
        kafka_append_info_value(at->scope, value);
}

/* Appends the values that come before the part of a role, or with KAFKA_NO_ROLE all that are left. */
static inline void
append_values_before(cursor *at, kafka_role role)
{
    const kafka_info_part *end = kafka_info_part_for(at->scope->message, role);

    for (; at->next < at->values->count && (!end || at->values->values[at->next].part < end); at->next++)
        append_value(at, &at->values->values[at->next]);
}

/* A group or transaction that the request named. */
static void
append_party(const kafka_info_scope *scope, kafka_role role, const char *id)
{
    const kafka_info_part *part = kafka_info_part_for(scope->message, role);

    kafka_begin_info_part(scope, part->role);
    kafka_append_word(scope->line, part->phrases[0].before);
    kafka_append(scope->line, kafka_escape(scope->r, id, KAFKA_INFO_VALUE_LENGTH));
}

static void
append_parties(const kafka_info_scope *scope)
{
    const kafka_exchange *exchange = scope->message->exchange;

    if (!exchange || !exchange->parties || exchange->has_party_in_entry || scope->message->is_request)
        return;
    if (exchange->parties->group_id)
        append_party(scope, KAFKA_GROUP_ID, exchange->parties->group_id);
    if (exchange->parties->transactional_id)
        append_party(scope, KAFKA_TRANSACTIONAL_ID, exchange->parties->transactional_id);
}

static void append_entries(kafka_info *info, const kafka_info_scope *scope, const kafka_info_values *all);

/*
 * Appends the errors and then the other places. An error message is shown only if there is one code that it can belong
 * to, and before anything that has succeeded.
 */
static G_GNUC_NO_INLINE void
append_outcome(const kafka_info *info, cursor *at, bool lists_places)
{
    kafka_info_scope scope = *at->scope;
    const kafka_info_value *message = kafka_find_info_value(at->values, KAFKA_ERROR_MESSAGE);
    kafka_outcome found = { .codes = 0 };

    kafka_append_errors(&found, &scope);
    at->has_errors = found.codes > 0;
    at->shows_message = message && found.codes == 1 && !info->omits_error_message &&
                        (scope.entry == KAFKA_ALL_ENTRIES || !scope.message->errors->next) &&
                        kafka_may_quote_errors(scope.message);
    if (at->shows_message && !found.has_general) {
        append_value(at, message);
        at->shows_message = false;
    }
    scope.has_failed = found.has_general;
    if (!at->has_errors || !lists_places || found.others > 0)
        return;
    if (found.has_general)
        kafka_append_places(&scope, KAFKA_ALL_PLACES, found.ends_with_place ? "," : "");
    else
        kafka_append_successful_places(&scope);
}

/* `all` has the values of the whole message if that is described entry by entry, and else is NULL. */
static void
append_scope(kafka_info *info, const kafka_info_scope *scope, const kafka_info_values *values,
             const kafka_info_values *all)
{
    const kafka_message_summary *message = scope->message;
    const kafka_info_part *subscription = subscription_part(scope, values);
    bool is_whole = scope->entry == KAFKA_ALL_ENTRIES || scope->entry == 0;
    bool lists_places = message->topics && !subscription;
    cursor at = { scope, values, 0, false, false };

    for (unsigned i = 0; lists_places && i < values->count; i++)
        lists_places = !is_verb(&values->values[i]);
    if (is_whole && message->exchange && message->exchange->only_validates && !message->is_request) {
        const kafka_info_part *part = kafka_info_part_for(message, KAFKA_VALIDATE_ONLY);
        kafka_mark_info_part(scope->marks, scope->line, part->role, true);
        kafka_append_word(scope->line, part->phrases[1].before);
    }
    if (message->errors)
        append_outcome(info, &at, lists_places);
    kafka_begin_info_part(scope, KAFKA_MARK_REMARK);
    if (info->remark)
        kafka_append_word(scope->line, kafka_escape(scope->r, info->remark, KAFKA_INFO_LENGTH));
    else if (info->fields.fields > 0 && !message->topics && !at.has_errors)
        kafka_append_word(scope->line, kafka_summary_text(&info->fields));
    append_values_before(&at, KAFKA_TOPIC_NAME);
    kafka_begin_info_part(scope, KAFKA_MARK_PLACES);
    if (all)
        append_entries(info, scope, all);
    else if (!at.has_errors && !(lists_places && kafka_append_places(scope, KAFKA_ALL_PLACES, "")))
        kafka_append_word(scope->line, without_places(info, values));
    if (message->partitions && message->partitions->leader_epoch > 0 && !message->is_request && is_whole)
        kafka_append_quorum_leader(scope, message->partitions);
    append_values_before(&at, KAFKA_GROUP_ID);
    if (!values->names_subject && is_whole)
        append_parties(scope);
    if (subscription) {
        append_values_before(&at, KAFKA_SUBSCRIBED_TOPIC);
        kafka_begin_info_part(scope, subscription->role);
        append_verb(scope, &subscription->phrases[0], NULL);
    }
    append_values_before(&at, KAFKA_NO_ROLE);
}

/* ---------------------------------------------------------------------------------------------------------- entries */

static void
append_entry(kafka_info *info, const kafka_info_scope *outer, uint32_t entry)
{
    kafka_info_scope scope = *outer;
    kafka_info_values values;

    scope.entry = entry;
    kafka_collect_info_values(&values, &scope, true);
    append_scope(info, &scope, &values, NULL);
}

/* Appends the first entries that have errors, and returns how many have. */
static unsigned
append_failed_entries(kafka_info *info, const kafka_info_scope *scope)
{
    unsigned count = 0;
    uint32_t entry = 0;

    for (const kafka_error_row *error = scope->message->errors; error; error = error->next) {
        if (error->entry == entry || error->entry == 0)
            continue;
        entry = error->entry;
        if (++count > KAFKA_MAX_NAMED)
            continue;
        if (count > 1)
            kafka_append_separator(scope, ";");
        append_entry(info, scope, entry);
    }
    if (count > KAFKA_MAX_NAMED)
        kafka_append_more_errors(scope, count - KAFKA_MAX_NAMED);
    return count;
}

/* The fields by which the entries are counted, as in "3 groups:"; NULL if they are not things of one kind. */
static const kafka_info_value *
unit_of_entries(const kafka_info_values *all)
{
    const kafka_info_value *unit = NULL;

    for (const kafka_info_value *value = all->values; value < all->values + all->count; value++) {
        if (!kafka_counts_entries(value->part))
            continue;
        if (unit)
            return unit->count == all->entries ? unit : NULL;
        unit = value;
    }
    return unit && unit->count > all->entries && kafka_is_identity(unit->first) ? NULL : unit;     /* a name may repeat */
}

static void
append_entries(kafka_info *info, const kafka_info_scope *scope, const kafka_info_values *all)
{
    const kafka_error_row *error = scope->message->errors;
    const kafka_info_value *unit = unit_of_entries(all);
    bool counts_fields = unit && unit->count > all->entries;   /* a resource may have several ACLs */
    unsigned failed = append_failed_entries(info, scope), shown = 0, others = 0;
    uint32_t entry = 0;

    if (failed == 0 && unit) {
        kafka_begin_info_part(scope, KAFKA_MARK_COUNT);
        kafka_append_number(scope->line, " ", MAX(unit->count, all->entries));
        kafka_append(scope->line, unit->part->phrases[1].after);
        kafka_append(scope->line, ":");
    }
    for (const kafka_field *field = scope->message->fields; field; field = field->next) {
        if (!kafka_names_entry(scope->message, field))
            continue;

        bool is_new = field->entry != entry;
        entry = field->entry;
        while (error && error->entry < entry)
            error = error->next;
        if (error && error->entry == entry)
            continue;
        if (others > 0 || !is_new) {
            others += others > 0 && (is_new || counts_fields);
        } else if (failed > KAFKA_MAX_NAMED || shown == KAFKA_MAX_NAMED || (shown > 0 && scope->line->length > ENTRIES_WIDTH)) {
            others++;
        } else {
            if (shown > 0)
                kafka_append_separator(scope, ";");
            else if (failed > 0)
                kafka_begin_successes(scope);
            shown++;
            append_entry(info, scope, entry);
        }
    }
    if (others > 0) {
        kafka_append_omitted_count(scope, others);
        kafka_append(scope->line, failed > 0 ? " more without errors" : " more");
    }
}

/* ----------------------------------------------------------------------------------------------------------- column */

static bool
has_error_outside(const kafka_message_summary *message, uint32_t entry)
{
    for (const kafka_error_row *error = message->errors; error; error = error->next)
        if (error->entry != 0 && error->entry != entry)
            return true;
    return false;
}

/* Ends a line that has more than `longest` bytes behind `kept` of them, with an ellipsis. */
static void
cut_line(kafka_line *line, wmem_array_t *marks, size_t longest, size_t kept)
{
    if (line->length > longest) {
        line->length = kafka_length_within(kafka_line_text(line), kept);
        kafka_append(line, UTF8_HORIZONTAL_ELLIPSIS);
        if (marks)
            kafka_cut_marks(marks, line);
    }
}

const char *
kafka_info_text(kafka_info *info, const kafka_message_summary *message, const kafka_reader *r, kafka_line *line)
{
    kafka_info_scope scope = {
        .message = message, .r = r, .pool = r->pinfo->pool, .line = line, .marks = info->marks,
        .entry = KAFKA_ALL_ENTRIES, .prefers = info->prefers
    };
    kafka_info_values values, outside;

    kafka_collect_info_values(&values, &scope, info->omits_client);
    if (values.entries > 1 || (values.entries == 1 && has_error_outside(message, values.last_entry))) {
        scope.entry = 0;
        kafka_collect_info_values(&outside, &scope, info->omits_client);
        append_scope(info, &scope, &outside, &values);
    } else {
        append_scope(info, &scope, &values, NULL);
    }
    cut_line(line, info->marks, KAFKA_INFO_LENGTH, KAFKA_INFO_LENGTH - 1);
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
    cut_line(&label, NULL, longest, longest - strlen(UTF8_HORIZONTAL_ELLIPSIS));
    kafka_set_label(item, kafka_line_text(&label));
}

void
kafka_info_show(packet_info *pinfo, const char *text)
{
    const char *earlier = col_get_writable(pinfo->cinfo, COL_INFO) ? col_get_text(pinfo->cinfo, COL_INFO) : NULL;
    size_t length = strlen(text);
    const char *escaped = kafka_escape_separators(pinfo->pool, text);

    /* tshark prints a frame's columns before it frees its pool. col_append_sep_str() copies byte by byte. */
    if (earlier && !*earlier && kafka_is_tshark() && !escaped &&
        (KAFKA_WIRESHARK < 402 || kafka_is_printable(text, length))) {  /* later versions escape what is appended */
        col_set_str(pinfo->cinfo, COL_INFO, kafka_copy_text(pinfo->pool, text, length));
    } else {
        bool follows_remark = earlier && g_str_has_suffix(earlier, "] "); /* of TCP, such as "[TCP ZeroWindow] " */
        col_append_sep_fstr(pinfo->cinfo, COL_INFO, follows_remark ? "" : " | ", "%s", escaped ? escaped : text);
    }
    col_set_fence(pinfo->cinfo, COL_INFO);
}
