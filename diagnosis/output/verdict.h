/* verdict.h
 * The sentences about a capture as a whole: who is affected, who is active, and what could not be seen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_VERDICT_H
#define KAFKA_DIAGNOSIS_OUTPUT_VERDICT_H

#include "diagnosis/judge/entries.h"

typedef struct {
    const char *label; /* for the margin of the page, such as "Active: "; NULL: none */
    char *text;
} kafka_verdict_line;

typedef struct {
    bool has_problems;
    char *headline;     /* the counts if there are problems, else a sentence */
    GPtrArray *lines;   /* kafka_verdict_line: what follows the problems */
    GPtrArray *unseen;  /* what the capture does not show, apart from the entries about that */
    GPtrArray *stopped; /* kafka_client, in the order of their lines */
} kafka_verdict;

/** About the entries of a capture that has ended. */
kafka_verdict kafka_make_verdict(const GPtrArray *entries);
void kafka_free_verdict(kafka_verdict *verdict);

/** Is it a limit that most captures from the middle have? Those share one line, and do not count as notes. */
bool kafka_is_usual(const kafka_entry *entry);

/** The sentence about the harm of an entry that has some. To be freed with g_free(). */
char *kafka_describe_entry_harm(const kafka_entry *entry);

/** Does that sentence say all that the summary says, so that it can take its place? */
bool kafka_harm_covers_summary(const kafka_entry *entry);

/**
 * A sentence without its period about whom a problem affects. NULL if there is nothing
 * to add to its summary. To be freed with g_free().
 */
char *kafka_describe_victims(const kafka_entry *entry);

/** When a problem began, which may be long before its first finding. */
kafka_moment kafka_beginning_of(const kafka_entry *entry);

#endif
