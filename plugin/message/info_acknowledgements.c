/* info_acknowledgements.c
 * What the Info column says of the acknowledgements of a share consumer
 *
 * The types are written from the highest number down, because the rarer ones have the higher numbers.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_acknowledgements.h"

#include "summary/acknowledgements.h"
#include "types/text.h"

#define MAX_TYPES    8
#define MAX_RANGES   4   /* that are named of a partition */
#define RANGES_WIDTH 150 /* bytes of the line after which only the first range of a partition is named */

static bool
is_counted(const kafka_acknowledged *range)
{
    return range->type->value.number >= 0 && range->type->value.number < MAX_TYPES;
}

static void
append_verb(const kafka_info_scope *scope, const kafka_field *type)
{
    const char *name = kafka_format_value(scope->r, &type->value, KAFKA_INFO_VALUE_LENGTH);
    const char *verb = kafka_text_for_value(kafka_info_part_for(scope->message, type->role), name);

    kafka_append(scope->line, verb ? verb : name);
}

void
kafka_append_acknowledged_counts(const kafka_info_scope *scope)
{
    const kafka_field *examples[MAX_TYPES] = { NULL };
    int64_t counts[MAX_TYPES] = { 0 }, total = 0;
    kafka_acknowledged range;

    for (const kafka_partition_row *row = scope->message->partitions; row; row = row->next) {
        kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(scope->message, row);
        while (kafka_next_acknowledged(&walk, &range)) {
            if (!is_counted(&range))
                continue;
            counts[range.type->value.number] += kafka_length_of_range(&range);
            examples[range.type->value.number] = range.type;
        }
    }
    for (unsigned type = MAX_TYPES; type-- > 0;) {
        if (!examples[type])
            continue;
        kafka_append(scope->line, total > 0 ? ", " : " ");
        append_verb(scope, examples[type]);
        kafka_append_number(scope->line, " ", counts[type]);
        total += counts[type];
    }
    if (total > 0)
        kafka_append(scope->line, total == 1 ? " record;" : " records;");
}

bool
kafka_has_acknowledgements(const kafka_message_summary *request, const kafka_partition_row *row)
{
    kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(request, row);
    kafka_acknowledged range;

    return kafka_next_acknowledged(&walk, &range);
}

static bool
has_other_type(const kafka_message_summary *message, const kafka_field *type)
{
    for (const kafka_field *field = message->fields; field; field = field->next)
        if (field->role == type->role && field->value.number != type->value.number)
            return true;
    return false;
}

/* Fills `named` with the first ranges in the order of the column. Returns their number. */
static unsigned
choose_ranges(const kafka_message_summary *request, const kafka_partition_row *row,
              kafka_acknowledged named[MAX_RANGES], int64_t *offsets)
{
    kafka_acknowledged range;
    unsigned count = 0;

    for (unsigned type = MAX_TYPES; type-- > 0;) {
        kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(request, row);
        while (kafka_next_acknowledged(&walk, &range)) {
            if (range.type->value.number != type)
                continue;
            *offsets += kafka_length_of_range(&range);
            if (count < MAX_RANGES)
                named[count++] = range;
        }
    }
    return count;
}

static bool
have_same_type(const kafka_acknowledged *a, const kafka_acknowledged *b)
{
    return a->type->value.number == b->type->value.number;
}

static void
begin_offsets(const kafka_info_scope *scope, const kafka_acknowledged *named, unsigned count)
{
    bool is_single = named[0].first == named[0].last && !(count > 1 && have_same_type(&named[0], &named[1]));

    kafka_append(scope->line, " (");
    if (has_other_type(scope->message, named[0].type)) {
        append_verb(scope, named[0].type);
        kafka_append(scope->line, " ");
    }
    kafka_append(scope->line, is_single ? "offset" : "offsets");
}

void
kafka_append_acknowledged_offsets(const kafka_info_scope *scope, const kafka_partition_row *row)
{
    kafka_acknowledged named[MAX_RANGES];
    int64_t unnamed = 0;
    unsigned count =
        kafka_has_acknowledgements(scope->message, row) ? choose_ranges(scope->message, row, named, &unnamed) : 0;

    if (count == 0)
        return;
    begin_offsets(scope, named, count);
    for (unsigned i = 0; i < count && (i == 0 || scope->line->length <= RANGES_WIDTH); i++) {
        if (i > 0 && have_same_type(&named[i - 1], &named[i])) {
            kafka_append(scope->line, ",");
        } else if (i > 0) {
            kafka_append(scope->line, "; ");
            append_verb(scope, named[i].type);
        }
        kafka_append_number(scope->line, " ", named[i].first);
        if (named[i].last > named[i].first)
            kafka_append_number(scope->line, "-", named[i].last);
        unnamed -= kafka_length_of_range(&named[i]);
    }
    if (unnamed > 0) {
        kafka_append_number(scope->line, "; ", unnamed);
        kafka_append(scope->line, " more");
    }
    kafka_append(scope->line, ")");
}
