/* census.h
 * Which clients each line of the verdict names
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CENSUS_H
#define KAFKA_DIAGNOSIS_OUTPUT_CENSUS_H

#include "diagnosis/core/format.h"
#include "diagnosis/harm/harm.h"
#include "diagnosis/judge/judge.h"

#define KAFKA_OLD_RECORDS  (10 * KAFKA_SECOND) /* the age at which a producer's records are worth a word */
#define KAFKA_CLIENT_ROLES 6

/** The clients of one line. */
typedef struct {
    kafka_names names[KAFKA_CLIENT_ROLES];
    unsigned total;
    const kafka_episode *worst;
    int64_t last; /* work of any of them */
} kafka_tally;

typedef struct {
    kafka_tally by_standing[KAFKA_CLIENT_UNHARMED];
    kafka_tally by_state[KAFKA_NO_WORK + 1];   /* the unharmed ones */
    kafka_tally dropped, uncommitted, cut_off; /* see kafka_continuity */
    GArray *detailed;                          /* kafka_client_standing: those that have a line of their own */
    GHashTable *namesakes;                     /* client IDs that several hosts use */
    bool has_progress;                         /* of a selected client */
    bool has_unselected;
} kafka_census;

/** Sorts the selected clients into the lines. `entries` has the kafka_entry of the page. */
kafka_census kafka_take_census(const GPtrArray *entries, bool has_problems);

void kafka_free_census(kafka_census *all);

void kafka_add_to_tally(const kafka_census *all, kafka_tally *clients, const kafka_client_standing *one);

/** Returns "BEFORE 2 producers (a, b), 1 consumer (c)AFTER" for g_free(), or NULL if there are no clients. */
char *kafka_list_tally(const char *before, const kafka_tally *clients, const char *after);

#endif
