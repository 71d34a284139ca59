/* catalog.h
 * Finds findings and episodes by their kind and subject, without comparing each pair
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_JUDGE_CATALOG_H
#define KAFKA_DIAGNOSIS_JUDGE_CATALOG_H

#include "diagnosis/core/subjects.h"

/** Items of one kind and error code, in the order in which they were added. */
typedef struct {
    uintptr_t kind;
    const char *error_name;
    GPtrArray *items;

    /* Private */
    size_t subject_offset;
    struct kafka_posting *postings; /* NULL until the first search */
    unsigned *buckets, posting_count, bucket_mask;
} kafka_shelf;

/** An array of kafka_shelf, to be freed with g_ptr_array_unref(). */
GPtrArray *kafka_new_catalog(void);

/** `subject` is a member of `item`. All items are added before the first search. */
void kafka_add_to_catalog(GPtrArray *catalog, uintptr_t kind, const char *error_name, const void *item,
                          const kafka_subject *subject);

/** Returns true if the items that were added after this one are of no more interest. */
typedef bool (*kafka_visitor)(void *item, void *data);

/** Visits, at least once, each item of interest whose subject matches; any item if `subject` is NULL. */
void kafka_visit_matches(kafka_shelf *shelf, const kafka_subject *subject, kafka_visitor visit, void *data);

#endif
