/* client_details.h
 * The settings and names that a client has used, and how many records had each
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CLIENT_DETAILS_H
#define KAFKA_DIAGNOSIS_HARM_CLIENT_DETAILS_H

#include "client_usage.h"

/** Notes a value, and that so many more records had it. `value` is NULL, or exists once. */
void kafka_count_detail(kafka_usage *usage, kafka_detail detail, const void *value, uint64_t records);

/** Returns an empty table from values to their records (uint64_t *), to be freed with g_hash_table_unref(). */
GHashTable *kafka_new_detail_counts(void);

/** Does nothing if `value` is NULL. */
void kafka_add_detail_count(GHashTable *counts, const void *value, uint64_t records);

/** Returns 0 if the table lacks the value. */
uint64_t kafka_detail_count(GHashTable *counts, const void *value);

/** Adds the values of a detail to such a table. */
void kafka_collect_details(const kafka_usage *usage, kafka_detail detail, GHashTable *counts);

/** The keys of a table, which must be texts. To be freed with g_ptr_array_unref(). */
GPtrArray *kafka_sorted_keys(GHashTable *set);

/** Likewise the values of a detail other than the broker. */
GPtrArray *kafka_list_details(const kafka_usage *usage, kafka_detail detail);

#endif
