/* summary.h
 * What the line of a struct says of the fields below it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SUMMARY_H
#define KAFKA_TYPES_SUMMARY_H

#include "json_writer.h"
#include "qualified_names.h"
#include "reader.h"
#include "text.h"

/**
 * The first few fields of a struct that say something: not null, -1, 0 or an empty array. Written while the struct is
 * read, and only if its item is visible.
 */
struct kafka_summary {
    bool is_for_info;                  /* of the Info column, which says errors and throttling elsewhere */
    unsigned fields;
    unsigned named;                     /* fields with their name */
    size_t first;                       /* where the first field ends */
    kafka_line line;
};

/** Begins the summary of a struct, or of a message for the Info column. */
static inline void
kafka_begin_summary(kafka_summary *summary, bool is_for_info)
{
    summary->is_for_info = is_for_info;
    summary->fields = summary->named = 0;
    summary->first = summary->line.length = 0;
}

/** What it says; "" if nothing. Valid as long as the summary is not changed. */
const char *kafka_summary_text(kafka_summary *summary);

/** Adds a field, if it says something and there is room; `value->hf` is the field. */
void kafka_summarize(kafka_summary *summary, const kafka_reader *r, kafka_role role, const kafka_value *value);

/** Adds a text that is known for a field, as its value. */
void kafka_summarize_text(kafka_summary *summary, const kafka_reader *r, kafka_role role, const char *text);

/** Reports a field if its role is wanted, and adds it to the summary. */
static inline void
kafka_pass_field_on(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    if (tree && G_UNLIKELY(kafka_have_qualified_names))
        kafka_add_qualified_item(tree, r->message, r->structure, r->tvb, value);
    if (tree && role != KAFKA_NO_ROLE)
        kafka_report_role(r, tree, role, value);
    else if (kafka_is_heard(r, role))
        r->on_role(r, tree, role, value);
    if (r->summary)
        kafka_summarize(r->summary, r, role, value);
}

/** The same for a reader with a JSON writer, which writes the field if the reader is attached. */
void kafka_write_and_pass_field_on(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

/** To be called for each field that was read. */
static inline void
kafka_field_read(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    if (G_UNLIKELY(r->json))
        kafka_write_and_pass_field_on(r, tree, role, value);
    else
        kafka_pass_field_on(r, tree, role, value);
}

/** Adds the number of elements of an array. */
void kafka_summarize_count(kafka_summary *summary, int64_t count, const char *name);

/** Adds the number of records behind the first field, since it tells which partition to open; -1: not known. */
void kafka_summarize_records(kafka_summary *summary, int64_t count);

/** Adds the lag after the number of records, in the brackets of a computed value. */
void kafka_summarize_lag(kafka_summary *summary, int64_t lag);

#endif
