/* summary.h
 * What the line of a struct says of the fields below it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SUMMARY_H
#define KAFKA_TYPES_SUMMARY_H

#include "json_writer.h"
#include "aliases.h"
#include "qualified_names.h"
#include "reader.h"
#include "text.h"

/**
 * The first few fields of a struct that say something: not null, unset, 0 or an empty array. Written while the struct
 * is read, and only if its item is visible.
 */
struct kafka_summary {
    bool is_for_info;                  /* of the Info column, which says errors and throttling elsewhere */
    bool is_of_content;                 /* of a structure in a byte field: leaves out what may be a secret */
    bool has_error;
    bool has_topic;
    kafka_role previous;                /* of the last field, whether it was said or not */
    unsigned fields;
    unsigned named;                     /* fields with their name */
    size_t first;                       /* where the first field ends */
    const char *sentence;               /* an error message, which goes to the end; NULL: none */
    int64_t range_start;
    int64_t members;                    /* the size of the struct's range of offsets or list of partitions; -1: none */
    struct {
        size_t start;                   /* in the line; SIZE_MAX: there was no room for it */
        int32_t elements;               /* that are listed, or whose members are counted */
        int64_t members;                /* of those elements */
        uint64_t values;                /* bits of the values that are listed only once */
        bool is_listing;
    } array;                            /* the one that is being read */
    kafka_line line;
};

/** Begins the summary of a struct, or of a message for the Info column. */
static inline void
kafka_begin_summary(kafka_summary *summary, bool is_for_info)
{
    summary->is_for_info = is_for_info;
    summary->is_of_content = summary->has_error = summary->has_topic = summary->array.is_listing = false;
    summary->previous = KAFKA_NO_ROLE;
    summary->fields = summary->named = 0;
    summary->first = summary->line.length = 0;
    summary->sentence = NULL;
    summary->members = -1;
    summary->array.elements = 0;
    summary->array.members = 0;
}

/** Ends the summary and returns its text, which is "" if it says nothing. Valid as long as the summary is. */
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
    if (tree && r->message && G_UNLIKELY(r->message->alias_count > 0))
        kafka_path_alias(tree, r->message, r->structure, r->tvb, value);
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

/**
 * Adds an array: the number of its elements, or the beginning of their list. `role` is that of the elements, and
 * KAFKA_NO_ROLE for structs. If `summary->array.is_listing` afterwards, the elements are to be passed to
 * kafka_summarize().
 */
void kafka_summarize_array(kafka_summary *summary, kafka_role role, int32_t count, const char *name);

/** Notes a struct that is an element of the array, by its own summary. */
static inline void
kafka_summarize_element(kafka_summary *summary, const kafka_summary *element)
{
    if (element->members >= 0) {
        summary->array.elements++;
        summary->array.members += element->members;
    }
}

/**
 * Ends the array. One that is named for records, partitions or tasks, but whose elements are ranges or lists of them,
 * then has the number of those: 15 acquired records, and not the 1 range that they are in.
 */
void kafka_end_summarized_array(kafka_summary *summary, int32_t count, const char *name);

/** Appends a text such as "12 records and 2 markers". It leaves out a count that is 0. */
void kafka_append_record_counts(kafka_line *line, int64_t records, int64_t markers);

/** Adds the numbers of records and markers after the first field. `count` is -1 if it is not known. */
void kafka_summarize_records(kafka_summary *summary, int64_t count, int64_t markers);

/** Adds the lag after the number of records, in the brackets of a computed value. */
void kafka_summarize_lag(kafka_summary *summary, int64_t lag);

#endif
