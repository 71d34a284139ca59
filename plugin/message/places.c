/* places.c
 * Topics and partitions in the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "places.h"

#include "partition_notes.h"
#include "types/ascii.h"

/* A topic, or one of its partitions. */
typedef struct {
    const kafka_topic_row *topic;       /* its first row */
    const kafka_partition_row *row;     /* NULL: the topic alone */
    bool is_notable;
    bool is_forgotten;
} place;

typedef struct {
    const kafka_message_summary *message;
    place named[KAFKA_MAX_NAMED];
    unsigned count, forgotten, notable; /* places, including those that are only counted */
    unsigned topics, forgotten_topics;
    bool has_details;                   /* more is known of a partition than its number */
    bool has_failed_partitions;         /* which are not among the places */
} selection;

static unsigned
named_count(const selection *places)
{
    return MIN(places->count, KAFKA_MAX_NAMED);
}

/* A notable place is named, even if others came before it. */
static void
add_place(selection *places, place added)
{
    places->forgotten += added.is_forgotten;
    places->notable += added.is_notable;
    if (places->count++ < KAFKA_MAX_NAMED) {
        places->named[places->count - 1] = added;
        return;
    }
    for (unsigned i = KAFKA_MAX_NAMED; added.is_notable && i-- > 0;) {
        if (!places->named[i].is_notable) {
            places->named[i] = added;
            return;
        }
    }
}

static bool
has_records(const kafka_partition_row *row)
{
    return row->records && (row->records->count > 0 || row->records->is_count_partial);
}

static bool
has_details(const kafka_message_summary *message, const kafka_partition_row *row)
{
    const kafka_info_part *part = row->fields ? kafka_info_part_for(message, row->fields->role) : NULL;

    return row->has_records_field || row->records || row->has_offset_field || (part && part->is_of_partition) ||
           (row->replicas && row->leader < 0);
}

/* The first partition takes the place of its topic. One with an empty field for records is left out. */
static void
add_partition(selection *places, const kafka_topic_row *topic, const kafka_partition_row *row)
{
    bool is_notable = kafka_is_notable(row);

    places->has_failed_partitions |= row->error != 0;
    if (row->error != 0 || (row->has_records_field && !has_records(row) && !is_notable && !places->message->is_logged))
        return;
    places->has_details = places->has_details || is_notable || has_details(places->message, row);
    for (place *named = places->named; named < places->named + named_count(places); named++) {
        if (named->topic == topic && (!named->row || named->row->partition == row->partition)) {
            if (!named->row || has_records(row) || (named->row->offset < 0 && row->offset >= 0))
                named->row = row;
            return;
        }
    }
    add_place(places, (place){ topic, row, is_notable, row->topic->is_forgotten });
}

static bool
is_same_topic(const kafka_topic_row *a, const kafka_topic_row *b)
{
    return kafka_spans_equal(a->name, b->name) && (a->name.length > 0 || memcmp(a->id, b->id, GUID_LEN) == 0);
}

static void
add_topic(selection *places, const kafka_topic_row *topic)
{
    const kafka_topic_row *first = topic;
    const kafka_partition_row *row = topic->partitions;

    for (unsigned i = 0; i < named_count(places); i++)
        if (is_same_topic(places->named[i].topic, topic))
            first = places->named[i].topic;
    if (first == topic) {
        places->topics++;
        places->forgotten_topics += topic->is_forgotten;
        if (!row)
            add_place(places, (place){ topic, NULL, false, topic->is_forgotten });
    }
    for (; row && row->topic == topic; row = row->next)
        add_partition(places, first, row);
}

/* ------------------------------------------------------------------------------------------------------------ text */

static void
append_records(kafka_line *line, const kafka_record_counts *records, const kafka_message_summary *message)
{
    if (records->is_count_partial) {
        kafka_append(line, message->is_legacy ? ": compressed messages" : ": compressed records");
        return;
    }
    kafka_append(line, ": ");
    if (records->acquired > 0 && records->acquired < records->count) {
        kafka_append_digits(line, records->acquired);
        kafka_append(line, " of ");
    }
    kafka_append_digits(line, records->count);
    kafka_append(line, message->is_legacy ? " message" : " record");
    kafka_append(line, records->count == 1 ? "" : "s");
    if (!message->is_request && records->first_offset >= 0)
        kafka_append_number(line, " from ", records->first_offset);
}

void
kafka_append_topic(kafka_line *line, const kafka_topic_row *topic, wmem_allocator_t *pool)
{
    kafka_span name = topic->name;

    if (name.length > 0 && name.length <= KAFKA_INFO_VALUE_LENGTH && kafka_is_printable(name.bytes, name.length))
        kafka_append_bytes(line, name.bytes, name.length);
    else
        kafka_append(line, kafka_topic_in_tree(pool, topic, KAFKA_INFO_VALUE_LENGTH));
}

static void
append_partition(const kafka_info_scope *scope, const kafka_partition_row *row)
{
    const kafka_message_summary *message = scope->message;

    if (row->partition >= 0)
        kafka_append_number(scope->line, "-", row->partition);
    if (has_records(row))
        append_records(scope->line, row->records, message);
    else if (row->offset >= 0 && row->error == 0)
        kafka_append_number(scope->line, "@", row->offset);
    else if (row->has_offset_field && row->error == 0 && !message->is_request)
        kafka_append(scope->line, ": no offset");
    if (scope->r && (row->replicas || row->leader >= 0 || row->fields))
        kafka_append_partition_notes(scope, row);
}

/* Was the place's topic named before it? */
static bool
is_topic_known(const selection *places, const place *one)
{
    for (const place *other = places->named; other < one; other++)
        if (other->topic == one->topic)
            return true;
    return false;
}

static bool
is_listed(const kafka_info_scope *scope, const kafka_topic_row *topic, kafka_place_kinds kinds)
{
    return kafka_is_in_scope(scope, topic->entry) && topic->origin != KAFKA_IN_SUBSCRIPTION &&
           !(topic->is_resource && scope->r) && topic->error == 0 && (topic->name.length > 0 || topic->id) &&
           kinds != (topic->partitions ? KAFKA_ONLY_TOPICS : KAFKA_ONLY_PARTITIONS);
}

/* Counts the places that are not named. Forgotten ones come last, so after one of them all others are like it. */
static void
append_counts(kafka_line *line, unsigned others, unsigned notable, unsigned forgotten)
{
    if (notable > 0) {
        kafka_append_number(line, " +", notable);
        kafka_append(line, " like these");
    }
    if (others > notable + forgotten)
        kafka_append_number(line, " +", others - notable - forgotten);
    if (others > notable + forgotten && notable > 0)
        kafka_append(line, " others");
    if (forgotten > 0) {
        kafka_append_number(line, " without ", forgotten);
        kafka_append(line, forgotten == 1 ? " other" : " others");
    }
}

bool
kafka_append_places(const kafka_info_scope *scope, kafka_place_kinds kinds, const char *before)
{
    selection places = { .message = scope->message };
    kafka_line *line = scope->line;

    for (const kafka_topic_row *topic = scope->message->topics; topic; topic = topic->next)
        if (is_listed(scope, topic, kinds))
            add_topic(&places, topic);
    if (places.count == 0)
        return false;
    if (*before)
        kafka_append(line, before);

    /* Of many partitions of which no more is known than their numbers, the topics are enough. */
    bool topics_only = !places.has_details && places.count > KAFKA_MAX_NAMED, is_forgotten = false;
    if (topics_only && places.has_failed_partitions) {  /* the name of a topic would include those */
        kafka_append_number(line, " ", places.count);
        kafka_append(line, " other partitions");
        return true;
    }

    unsigned shown = 0;
    for (int is_notable = places.notable > 0; is_notable >= false; is_notable--) {
        for (const place *one = places.named; one < places.named + named_count(&places); one++) {
            if (one->is_notable != is_notable || (topics_only && is_topic_known(&places, one)))
                continue;
            kafka_append(line, one->is_forgotten && !is_forgotten ? " without " : shown > 0 ? ", " : " ");
            is_forgotten = one->is_forgotten;
            shown++;
            kafka_append_topic(line, one->topic, scope->pool);
            if (one->row && !topics_only)
                append_partition(scope, one->row);
        }
    }
    if (places.count > KAFKA_MAX_NAMED)
        append_counts(line, (topics_only ? places.topics : places.count) - shown,
                      places.notable - MIN(places.notable, shown),
                      is_forgotten ? 0 : topics_only ? places.forgotten_topics : places.forgotten);
    return true;
}

bool
kafka_append_failed_places(const kafka_info_scope *scope, const kafka_error_row *first)
{
    unsigned count = 0;

    for (const kafka_error_row *error = first; error; error = error->next) {
        if (error->code != first->code || error->secondary_hf != first->secondary_hf || !kafka_has_place(error) ||
            !kafka_is_in_scope(scope, error->entry) || ++count > KAFKA_MAX_NAMED)
            continue;
        kafka_append(scope->line, count > 1 ? ", " : " ");
        kafka_append_topic(scope->line, error->topic, scope->pool);
        if (error->partition)
            append_partition(scope, error->partition);
    }
    if (count > KAFKA_MAX_NAMED)
        kafka_append_number(scope->line, " +", count - KAFKA_MAX_NAMED);
    return count > 0;
}
