/* client_details.c
 * The settings and names that a client has used, and how many records had each
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_details.h"

#include "diagnosis/core/format.h"

/* A usage owns a list for each detail, which owns the values. Reading one detail thus skips those of the others. */
static kafka_table lists = KAFKA_TABLE_OF(bool, "details of clients", .has_owners = true, .is_optional = true);
static kafka_table details = KAFKA_TABLE_OF(uint64_t, "details of clients", .has_owners = true, .is_optional = true);

/* Most often the value is the same as before, which costs no lookup. */
void
kafka_count_detail(kafka_usage *usage, kafka_detail detail, const void *value, uint64_t records)
{
    kafka_recent_detail *recent = &usage->recent[detail];

    if (!value)
        return;
    if (value == recent->given) {
        recent->records += records;
        return;
    }
    if (recent->kept) {
        const void *list = kafka_table_get(&lists, (kafka_key){ kafka_owner_of(usage), NULL, detail });
        uint64_t *count = kafka_table_get(&details, (kafka_key){ kafka_owner_of(list), recent->kept, 0 });
        *count += recent->records;
    }
    *recent = (kafka_recent_detail){ value, value, records };
    if (detail == KAFKA_USED_USER || detail == KAFKA_USED_TRANSACTION) /* as they are on the wire */
        recent->kept = kafka_keep_string(value);
}

GHashTable *
kafka_new_detail_counts(void)
{
    return g_hash_table_new_full(NULL, NULL, NULL, g_free);
}

uint64_t
kafka_detail_count(GHashTable *counts, const void *value)
{
    const uint64_t *count = g_hash_table_lookup(counts, value);

    return count ? *count : 0;
}

void
kafka_add_detail_count(GHashTable *counts, const void *value, uint64_t records)
{
    if (!value)
        return;

    uint64_t *sum = g_new(uint64_t, 1);
    *sum = kafka_detail_count(counts, value) + records;
    g_hash_table_insert(counts, (void *)value, sum);
}

void
kafka_collect_details(const kafka_usage *usage, kafka_detail detail, GHashTable *counts)
{
    const void *list = kafka_table_find(&lists, (kafka_key){ kafka_owner_of(usage), NULL, detail });

    kafka_add_detail_count(counts, usage->recent[detail].kept, usage->recent[detail].records);
    if (!list)
        return;
    for (const uint64_t *at = kafka_first_owned(&details, kafka_owner_of(list)); at; at = kafka_next_owned(at))
        kafka_add_detail_count(counts, kafka_key_of(at)->second, *at);
}

GPtrArray *
kafka_sorted_keys(GHashTable *set)
{
    GPtrArray *texts = g_ptr_array_new();
    GHashTableIter all;
    void *text;

    for (g_hash_table_iter_init(&all, set); g_hash_table_iter_next(&all, &text, NULL);)
        g_ptr_array_add(texts, text);
    g_ptr_array_sort(texts, kafka_compare_texts);
    return texts;
}

GPtrArray *
kafka_list_details(const kafka_usage *usage, kafka_detail detail)
{
    GHashTable *counts = kafka_new_detail_counts();

    kafka_collect_details(usage, detail, counts);
    GPtrArray *values = kafka_sorted_keys(counts);
    g_hash_table_unref(counts);
    return values;
}
