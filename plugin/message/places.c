/* places.c
 * Topics and partitions in the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "places.h"

#include "types/ascii.h"

#define LONGEST_TOPIC 100               /* bytes of a topic's name that are shown */
#define MAX_NAMED     3                 /* topics or partitions that are named; others are only counted */

/* A topic, or one of its partitions. */
typedef struct {
    const kafka_topic_row *topic;       /* its first row */
    const kafka_partition_row *row;     /* NULL: the topic alone */
    bool has_error;
    bool is_forgotten;
} place;

typedef struct {
    place named[MAX_NAMED];
    unsigned count, forgotten;          /* places, including those that are only counted */
    unsigned topics, forgotten_topics;
    bool has_offsets;                   /* or records */
    bool shows_empty;                   /* partitions without records, too */
} selection;

static unsigned
named_count(const selection *places)
{
    return MIN(places->count, MAX_NAMED);
}

/* A place with an error is named, even if others that have none came before it. */
static void
add_place(selection *places, place added)
{
    places->forgotten += added.is_forgotten;
    if (places->count++ < MAX_NAMED) {
        places->named[places->count - 1] = added;
        return;
    }
    for (unsigned i = MAX_NAMED; added.has_error && i-- > 0;) {
        if (!places->named[i].has_error) {
            places->named[i] = added;
            return;
        }
    }
}

static bool
has_records(const kafka_partition_row *row)
{
    return row->has_records_field && row->records && (row->records->count > 0 || row->records->is_count_partial);
}

/* The first partition takes the place of its topic. One with neither records nor an error is left out. */
static void
add_partition(selection *places, const kafka_topic_row *topic, const kafka_partition_row *row)
{
    bool has_error = row->error != 0 || (row->topic->error != 0 && row == row->topic->partitions);

    if (row->has_records_field && !has_records(row) && !has_error && !places->shows_empty)
        return;
    places->has_offsets |= row->has_records_field || row->offset >= 0;
    for (place *named = places->named; named < places->named + named_count(places); named++) {
        if (named->topic == topic && (!named->row || named->row->partition == row->partition)) {
            if (!named->row || has_records(row) || (named->row->offset < 0 && row->offset >= 0))
                named->row = row;
            named->has_error |= has_error;
            return;
        }
    }
    add_place(places, (place){ topic, row, has_error, row->topic->is_forgotten });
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
    const kafka_partition_row *row = topic->partitions && !topic->partitions->is_snapshot ? topic->partitions : NULL;

    for (unsigned i = 0; i < named_count(places); i++)
        if (is_same_topic(places->named[i].topic, topic))
            first = places->named[i].topic;
    if (first == topic) {
        places->topics++;
        places->forgotten_topics += topic->is_forgotten;
        if (!row)
            add_place(places, (place){ topic, NULL, topic->error != 0, topic->is_forgotten });
    }
    for (; row && row->topic == topic; row = row->next)
        add_partition(places, first, row);
}

/* ------------------------------------------------------------------------------------------------------------ text */

static void
append_records(kafka_line *line, const kafka_record_counts *records, bool has_offsets)
{
    if (records->is_count_partial) {
        kafka_append(line, ": compressed records");
        return;
    }
    kafka_append(line, ": ");
    if (records->acquired > 0 && records->acquired < records->count) {
        kafka_append_digits(line, records->acquired);
        kafka_append(line, " of ");
    }
    kafka_append_digits(line, records->count);
    kafka_append(line, records->count == 1 ? " record" : " records");
    if (has_offsets && records->first_offset >= 0)
        kafka_append_number(line, " from ", records->first_offset);
}

static void
append_topic(kafka_line *line, const kafka_topic_row *topic, wmem_allocator_t *pool)
{
    kafka_span name = topic->name;

    if (name.length > 0 && name.length <= LONGEST_TOPIC && kafka_is_printable(name.bytes, name.length))
        kafka_append_bytes(line, name.bytes, name.length);
    else
        kafka_append(line, kafka_topic_in_tree(pool, topic, LONGEST_TOPIC));
}

static void
append_partition(kafka_line *line, const kafka_partition_row *row, bool is_request)
{
    if (row->partition >= 0)
        kafka_append_number(line, "-", row->partition);
    if (has_records(row))
        append_records(line, row->records, !is_request);
    else if (row->offset >= 0)
        kafka_append_number(line, "@", row->offset);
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

bool
kafka_append_places(kafka_line *line, const kafka_message_summary *message, wmem_allocator_t *pool)
{
    selection places = { .shows_empty = message->is_logged };

    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next)
        if (topic->origin != KAFKA_IN_SUBSCRIPTION && (topic->name.length > 0 || topic->id))
            add_topic(&places, topic);
    if (places.count == 0)
        return false;

    /* Of many partitions of which no more is known than their numbers, the topics are enough. */
    bool topics_only = !places.has_offsets && places.count > MAX_NAMED, is_forgotten = false;
    unsigned all = topics_only ? places.topics : places.count, shown = 0;
    unsigned forgotten = topics_only ? places.forgotten_topics : places.forgotten;
    for (int has_error = true; has_error >= false; has_error--) {       /* first those with errors, then the others */
        for (const place *one = places.named; one < places.named + named_count(&places); one++) {
            if (one->has_error != has_error || (topics_only && is_topic_known(&places, one)))
                continue;
            kafka_append(line, one->is_forgotten && !is_forgotten ? " without " : shown > 0 ? ", " : " ");
            is_forgotten = one->is_forgotten;
            shown++;
            append_topic(line, one->topic, pool);
            if (one->row && !topics_only)
                append_partition(line, one->row, message->is_request);
        }
    }
    if (is_forgotten)
        forgotten = 0;                  /* they come last: all that are left are like the last one */
    if (all > shown + forgotten)
        kafka_append_number(line, " +", all - shown - forgotten);
    if (forgotten > 0) {
        kafka_append_number(line, " without ", forgotten);
        kafka_append(line, forgotten == 1 ? " other" : " others");
    }
    return true;
}
