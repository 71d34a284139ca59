/* entries.h
 * Findings as people read them: one entry for one incident, however many clients it affects
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_JUDGE_ENTRIES_H
#define KAFKA_DIAGNOSIS_JUDGE_ENTRIES_H

#include "matching.h"

/** Findings of one cause that show one fault: their times overlap, and they have the same advice. */
typedef struct {
    const kafka_finding *lead; /* the weightiest */
    GPtrArray *findings;       /* including it */
    GPtrArray *symptoms;       /* kafka_entry, one for each cause and error code; NULL in a symptom */
    const kafka_episode *harm; /* the worst, or the one that the lead summarizes; NULL: none */
    kafka_moment first, last;
    uint64_t count;           /* of occurrences */
    bool has_other_summaries; /* so that of the lead is not true of all occurrences */
} kafka_entry;

/** Groups the result of kafka_judged_findings(), in its order. To be freed with g_ptr_array_unref(). */
GPtrArray *kafka_group_findings(const GPtrArray *findings);

/** A display filter that matches the example frames of a finding on any pass. It contains no text from the wire. */
char *kafka_finding_filter(wmem_allocator_t *scope, const kafka_finding *finding);

/** The same for all findings of an entry. */
char *kafka_entry_filter(wmem_allocator_t *scope, const kafka_entry *entry);

/**
 * Returns a display filter for the requests and responses of a client, or for its host if its ID is missing, escaped,
 * concealed or cut. To be freed with g_free().
 */
char *kafka_client_filter(const kafka_client *client);

typedef enum {
    KAFKA_CLIENTS,
    KAFKA_BROKERS,
    KAFKA_TOPICS,
    KAFKA_GROUPS
} kafka_subject_part;

/** Returns NULL if the subject lacks that part. */
const char *kafka_name_in(const kafka_subject *subject, kafka_subject_part part);

/**
 * Lists the clients, brokers, topics or groups of an entry: "a, b, c and 1997 more". Returns NULL if there are none,
 * and else a string to be freed with g_free(). Sets `count`.
 */
char *kafka_list_subjects(const kafka_entry *entry, kafka_subject_part part, unsigned *count);

/**
 * The entry's harm if its client counts as affected, or else NULL. A problem of one client does not affect another one
 * that it has only briefly disturbed.
 */
const kafka_episode *kafka_harm_of_victim(const kafka_entry *entry);

/**
 * The clients of an entry that is no symptom, the most harmed first; one may occur twice. A failed connection has no
 * client ID, so its host counts only if none is known there. To be freed with g_ptr_array_unref().
 */
GPtrArray *kafka_clients_of(const kafka_entry *entry);

/** The last moment of a finding or of its harm. */
kafka_moment kafka_end_of(const kafka_finding *finding);

/** ISO 8601 in UTC, to be freed with g_free(); NULL if the time is not known. */
char *kafka_format_moment(kafka_moment moment);

/** Is it a warning or an error about Kafka, rather than about what the capture lacks? */
bool kafka_is_problem(const kafka_entry *entry);

#endif
