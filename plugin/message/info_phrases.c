/* info_phrases.c
 * The phrases of the Info column for the roles that are listed under "info" in schemas/names.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_phrases.h"

#include "info_acknowledgements.h"
#include "partition_notes.h"
#include "types/text.h"

#define LONGEST_MESSAGE     120 /* bytes of an error message, which leave room for what has succeeded */
#define MAX_NAMED_TASKS     8   /* of an array */
#define TASKS_WIDTH         130 /* bytes of the line after which only the first task of an array is named */
#define LONGEST_SUBTOPOLOGY 16  /* bytes of its ID; Kafka Streams uses a number */

/* ------------------------------------------------------------------------------------------------------- collection */

static bool
is_text(const kafka_field *field)
{
    return proto_registrar_get_nth((unsigned)field->value.hf)->type == FT_STRING;
}

bool
kafka_is_identity(const kafka_field *field)
{
    return is_text(field) || field->role == KAFKA_PRODUCER_ID || field->entry == 0;
}

/* A quota for a user or client without a name is shown with the part of the role that a name would have. */
static inline const kafka_info_part *
part_of(const kafka_message_summary *message, const kafka_field *field)
{
    if (field->role == KAFKA_QUOTA_ENTITY_NAME && field->value.length < 0 && field->decided_role < KAFKA_ROLE_COUNT)
        return kafka_info_part_for(message, field->decided_role);
    if (field->first_role != KAFKA_NO_ROLE && kafka_info_part_for(message, field->first_role))
        return NULL; /* the same field is shown with that role */
    return kafka_info_part_for(message, field->role);
}

bool
kafka_names_entry(const kafka_message_summary *message, const kafka_field *field)
{
    const kafka_info_part *part = field->entry != 0 ? part_of(message, field) : NULL;

    return part && kafka_counts_entries(part);
}

static bool
says_nothing(const kafka_info_scope *scope, const kafka_info_part *part, const kafka_field *field, bool is_string)
{
    const kafka_value *value = &field->value;

    if (value->number > 0 || part->second == '/' || field->role == KAFKA_QUOTA_ENTITY_NAME)
        return false;
    if (part->is_for_array)
        return value->number < 0;
    if (field->role == KAFKA_THROTTLE_TIME)
        return true;
    if (field->role == KAFKA_SNAPSHOT_END_OFFSET || field->role == KAFKA_SNAPSHOT_EPOCH)
        return value->number < 0; /* there is no snapshot */
    /* The Java client joins for this reason whenever the broker has just given it a member ID. */
    if (field->role == KAFKA_JOIN_REASON && kafka_begins_with(scope->r, value, "need to re-join with the given member"))
        return true;
    return is_string ? value->length <= 0 : kafka_is_unset(value);
}

static bool
are_equal(const kafka_message_summary *message, const kafka_field *a, const kafka_field *b)
{
    if (is_text(a))
        return kafka_spans_equal(kafka_span_of(message, a), kafka_span_of(message, b));
    return a->value.number == b->value.number && a->value.hf == b->value.hf;
}

/* The leader of a group has its own ID outside the entries, and those of all members within them. */
static bool
is_other_member(const kafka_field *first, const kafka_field *field)
{
    return field->role == KAFKA_MEMBER_ID && first->entry == 0 && field->entry != 0;
}

/* NULL if there is no room for another role. */
static kafka_info_value *
value_for(kafka_info_values *values, const kafka_info_part *part)
{
    for (unsigned i = 0; i < values->count; i++)
        if (values->values[i].part == part)
            return &values->values[i];
    if (values->count == KAFKA_INFO_PARTS)
        return NULL;

    unsigned place = values->count++;
    for (; place > 0 && values->values[place - 1].part > part; place--)
        values->values[place] = values->values[place - 1];
    values->values[place] = (kafka_info_value){ .part = part };
    return &values->values[place];
}

static void
add_field(kafka_info_values *values, const kafka_info_scope *scope, const kafka_field *field)
{
    const kafka_info_part *part = part_of(scope->message, field);

    if (!part || part->is_of_partition)
        return;

    bool is_string = field->value.number == 0 && is_text(field);
    bool is_silent = says_nothing(scope, part, field, is_string);
    kafka_info_value *value = is_silent && field->entry == 0 ? NULL : value_for(values, part);
    if (!value)
        return;
    if (is_silent) {
        value->has_silent = true;
    } else {
        value->count++;
        if (value->count == 1) {
            value->first = field;
            value->is_text = is_string;
        } else if (!value->differs && !is_other_member(value->first, field)) {
            value->differs = !are_equal(scope->message, value->first, field);
        }
    }
    if (field->entry != values->last_entry && field->entry != 0 && kafka_counts_entries(part)) {
        values->last_entry = field->entry;
        values->entries++;
    }
}

void
kafka_collect_info_values(kafka_info_values *values, const kafka_info_scope *scope, bool omits_client)
{
    memset(values, 0, offsetof(kafka_info_values, values));
    for (const kafka_field *field = scope->message->fields; field; field = field->next) {
        bool is_subject = field->role == KAFKA_GROUP_ID || field->role == KAFKA_TRANSACTIONAL_ID;
        bool is_omitted = omits_client && field->role == KAFKA_CLIENT_ID && !field->is_forwarded;
        if (is_subject && field->value.length > 0)
            values->names_subject = true;
        if (kafka_is_in_scope(scope, field->entry) && !is_omitted)
            add_field(values, scope, field);
    }
}

const kafka_info_value *
kafka_find_info_value(const kafka_info_values *values, kafka_role role)
{
    for (unsigned i = 0; i < values->count; i++)
        if (values->values[i].first && values->values[i].first->role == role)
            return &values->values[i];
    return NULL;
}

/* ------------------------------------------------------------------------------------------------------------- text */

/* The next field after this one that is shown with the same part; NULL if there is none. */
static const kafka_field *
next_of(const kafka_info_scope *scope, const kafka_info_part *part, const kafka_field *field)
{
    do
        field = field->next;
    while (field && !(kafka_is_in_scope(scope, field->entry) && part_of(scope->message, field) == part));
    return field;
}

static const char *
text_of(const kafka_info_scope *scope, const kafka_field *field)
{
    if (field->role == KAFKA_QUOTA_ENTITY_NAME)
        return field->matches_any ? "<any>" : "<default>";
    return kafka_format_value(scope->r, &field->value, KAFKA_INFO_VALUE_LENGTH);
}

/* Writes the first distinct values to `list`, and returns how many there are. */
static unsigned
make_list(kafka_line *list, const kafka_info_scope *scope, const kafka_info_value *value)
{
    wmem_map_t *seen = wmem_map_new(scope->pool, wmem_str_hash, g_str_equal);
    unsigned count = 0;

    kafka_begin_line(list, "");
    for (const kafka_field *field = value->first; field; field = next_of(scope, value->part, field)) {
        const char *text = text_of(scope, field);
        if (!*text)
            continue;

        bool is_repeated = wmem_map_insert(seen, text, seen) != NULL;
        if (is_repeated)
            continue;
        count++;
        if (count > KAFKA_MAX_NAMED)
            continue;
        kafka_append(list, count > 1 ? ", " : "");
        kafka_append(list, text);
    }
    if (count > KAFKA_MAX_NAMED)
        kafka_append_number(list, " +", count - KAFKA_MAX_NAMED);
    return count;
}

static inline void
begin_phrase(kafka_line *line, const char *before)
{
    if (*before != ',')
        kafka_append(line, " ");
    if (*before)
        kafka_append(line, before);
}

static void
end_phrase(kafka_line *line, const char *after, int64_t number)
{
    if (!*after)
        return;
    kafka_append(line, after);
    if (number == 1 && g_str_has_suffix(after, "s"))
        line->length--; /* "1 partition" */
}

static void
append_count(kafka_line *line, const kafka_phrase *phrase, int64_t count)
{
    begin_phrase(line, phrase->before);
    kafka_append_digits(line, count);
    end_phrase(line, phrase->after, count);
}

static inline void
append_text(const kafka_info_scope *scope, const kafka_field *field, const kafka_phrase *phrase)
{
    begin_phrase(scope->line, phrase->before);
    kafka_append_text(scope->line, scope->r, field->value.offset, field->value.length,
                      field->role == KAFKA_ERROR_MESSAGE ? LONGEST_MESSAGE : KAFKA_INFO_VALUE_LENGTH);
    if (*phrase->after)
        kafka_append(scope->line, phrase->after);
}

static void
append_field(const kafka_info_scope *scope, const kafka_info_value *value, const kafka_phrase *phrase)
{
    const kafka_value *first = &value->first->value;

    if (value->is_text && first->length > 0) {
        append_text(scope, value->first, phrase);
        return;
    }

    const char *text = text_of(scope, value->first);
    const char *replacement = kafka_text_for_value(value->part, text);
    if (replacement) {
        kafka_append_word(scope->line, replacement);
    } else if (*text && phrase->value) {
        begin_phrase(scope->line, phrase->before);
        kafka_append(scope->line, text);
        end_phrase(scope->line, phrase->after, first->number);
    }
}

/* "subscribes to a, b", or with a count "2 groups (a, b)". */
static G_GNUC_NO_INLINE void
append_list(const kafka_info_scope *scope, const kafka_info_value *value, const kafka_phrase *phrase)
{
    kafka_line list;
    unsigned count = make_list(&list, scope, value);

    if (phrase->value == 'u') {
        append_count(scope->line, phrase, count);
        kafka_append(scope->line, " (");
    } else {
        begin_phrase(scope->line, phrase->before);
    }
    kafka_append(scope->line, kafka_line_text(&list));
    kafka_append(scope->line, phrase->value == 'u' ? ")" : phrase->after);
}

/* The byte offset at which an array of structs ends, which is where the next array with a role begins. */
static uint32_t
end_of_array(const kafka_message_summary *message, const kafka_field *array)
{
    const kafka_field *next = array->next;

    while (next && !(part_of(message, next) && part_of(message, next)->is_for_array))
        next = next->next;
    return next ? next->value.offset : UINT32_MAX;
}

/* Kafka names a task by its subtopology and its partition: " (0_1, 1_2)". `row` is the first of `count`. */
static void
append_task_names(const kafka_info_scope *scope, const kafka_field *array, const kafka_partition_row *row,
                  unsigned count)
{
    const kafka_field *field = array, *subtopology = NULL;
    unsigned named = 0;

    for (; named < MIN(count, MAX_NAMED_TASKS) && (named == 0 || scope->line->length <= TASKS_WIDTH); row = row->next) {
        for (; field && field->value.offset < row->at; field = field->next)
            if (field->role == KAFKA_TASK_SUBTOPOLOGY)
                subtopology = field;
        kafka_append(scope->line, named > 0 ? ", " : " (");
        named++;
        if (subtopology && subtopology->value.length > 0)
            kafka_append_text(scope->line, scope->r, subtopology->value.offset, subtopology->value.length,
                              LONGEST_SUBTOPOLOGY);
        kafka_append_number(scope->line, "_", row->partition);
    }
    if (count > named)
        kafka_append_number(scope->line, " +", count - named);
    if (named > 0)
        kafka_append(scope->line, ")");
}

static G_GNUC_NO_INLINE void
append_tasks(const kafka_info_scope *scope, const kafka_field *array, const kafka_phrase *phrase)
{
    const kafka_partition_row *first = scope->message->partitions;
    uint32_t end = end_of_array(scope->message, array);
    unsigned count = 0;

    while (first && first->at < array->value.offset)
        first = first->next;
    for (const kafka_partition_row *row = first; row && row->at < end; row = row->next)
        count++;
    if (count > 0 || array->role == KAFKA_ACTIVE_TASKS)
        append_count(scope->line, phrase, count);
    append_task_names(scope, array, first, count);
}

static void
append_phrase(const kafka_info_scope *scope, const kafka_info_value *value, const kafka_phrase *phrase)
{
    int64_t count = value->first->value.number;

    switch (phrase->value) {
    case 'k':
        append_tasks(scope, value->first, phrase);
        break;
    case 'd':
        if (count > 0)
            append_count(scope->line, phrase, count);
        break;
    case 'u':
        if (!kafka_is_identity(value->first)) {
            append_count(scope->line, phrase, value->count);
            break;
        }
        /* fall through */
    case 'l':
        if (value->differs)
            append_list(scope, value, phrase);
        else
            append_field(scope, value, phrase);
        break;
    case 's':
        append_field(scope, value, phrase);
        break;
    default:
        if (*phrase->before)
            begin_phrase(scope->line, phrase->before);
        else if (value->part->values && phrase == &value->part->phrases[0])
            append_field(scope, value, phrase);
        break;
    }
}

/* Equal values are shown like one, unless the second phrase counts things that have no name. */
static bool
needs_second_phrase(const kafka_info_value *value)
{
    const kafka_phrase *second = &value->part->phrases[1];

    switch (value->part->second) {
    case '|':
        return value->first->value.number != 0;
    case ';':
        if (!*second->before && !second->value)
            return value->differs || value->has_silent;
        return value->differs || (value->count > 1 && !kafka_is_identity(value->first));
    default:
        return false;
    }
}

/* Metadata lists the brokers before the partitions. Endpoints after partitions are notes on their leaders. */
static void
append_endpoints(const kafka_info_scope *scope)
{
    const kafka_message_summary *message = scope->message;
    uint32_t end = message->partitions && !message->is_request ? message->partitions->at : UINT32_MAX;
    unsigned count = 0;

    for (const kafka_broker_row *broker = message->brokers; broker && broker->host.at < end; broker = broker->next) {
        if (broker->host.length == 0 || !kafka_is_in_scope(scope, broker->entry))
            continue;
        count++;
        if (count > KAFKA_MAX_NAMED)
            continue;
        kafka_append(scope->line, count > 1 ? ", " : " ");
        kafka_append(scope->line, kafka_broker_in_info(scope, broker));
    }
    if (count > KAFKA_MAX_NAMED)
        kafka_append_number(scope->line, " +", count - KAFKA_MAX_NAMED);
}

/* The epoch follows the ID of the quorum's leader, in a partition or outside of any. */
static void
append_leader_epoch(const kafka_info_scope *scope, const kafka_field *leader)
{
    const kafka_partition_row *row = scope->message->partitions;
    int64_t epoch = row && !row->next ? row->leader_epoch : KAFKA_ABSENT;

    if (leader->next && leader->next->role == KAFKA_LEADER_EPOCH)
        epoch = leader->next->value.number;
    if (epoch > 0)
        kafka_append_number(scope->line, " epoch ", epoch);
}

static G_GNUC_NO_INLINE void
append_any_value(const kafka_info_scope *scope, const kafka_info_value *value)
{
    const kafka_message_summary *message = scope->message;
    const kafka_info_part *part = value->part;

    switch (value->first->role) {
    case KAFKA_HOST:
        append_endpoints(scope);
        return;
    case KAFKA_ACKNOWLEDGE_TYPE:
        kafka_append_acknowledged_counts(scope);
        return;
    case KAFKA_QUORUM_LEADER_ID:
    case KAFKA_LEADER_ID:
        if (needs_second_phrase(value))
            break;
        append_phrase(scope, value, &part->phrases[0]);
        append_leader_epoch(scope, value->first);
        return;
    case KAFKA_BROKER_ID:
        if (message->partitions && !message->is_request) /* it is the ID of an endpoint */
            return;
        break;
    default:
        break;
    }
    if (part->second == '|' && value->differs && *part->phrases[0].before) {
        append_phrase(scope, value, &part->phrases[0]);
        kafka_append(scope->line, " and");
    }
    append_phrase(scope, value, &part->phrases[(part->second == '|' && value->differs) || needs_second_phrase(value)]);
}

/* Most values are one name, such as that of the client or the group. */
void
kafka_append_info_value(const kafka_info_scope *scope, const kafka_info_value *value)
{
    const kafka_phrase *phrase = &value->part->phrases[0];
    bool is_one_text = value->is_text && !value->differs && !value->has_silent;

    if (is_one_text && phrase->value == 's' && value->first->value.length > 0 && value->first->role != KAFKA_HOST)
        append_text(scope, value->first, phrase);
    else
        append_any_value(scope, value);
}
