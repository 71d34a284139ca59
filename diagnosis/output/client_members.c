/* client_members.c
 * The members of a group that share a row in the table of clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_members.h"

#include "client_lag.h"
#include "diagnosis/core/format.h"
#include "diagnosis/harm/members.h"
#include "terminal.h"

#define MAX_MEMBERS 12 /* of a group below one row */
#define MAX_NUMBERS 8  /* of the partitions or streams of a member */

static char *
index_key(const kafka_client *client, const char *group)
{
    return g_strdup_printf("%p %s", (const void *)client, group);
}

static void
free_members(void *members)
{
    g_ptr_array_unref(members);
}

static int
compare_last_seen(const void *first, const void *second)
{
    uint32_t a = (*(const kafka_member *const *)first)->heartbeat.when.frame;
    uint32_t b = (*(const kafka_member *const *)second)->heartbeat.when.frame;

    return (a < b) - (a > b);
}

static void
sort_members(void *key _U_, void *members, void *data _U_)
{
    g_ptr_array_sort(members, compare_last_seen);
}

GHashTable *
kafka_index_members(void)
{
    GHashTable *by_key = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, free_members);

    for (const kafka_member *member = kafka_first_member(); member; member = kafka_table_next(member)) {
        if (member->heartbeat.when.frame == 0 || !kafka_member_group(member))
            continue;

        char *key = index_key(member->heartbeat.connection.client, kafka_member_group(member));
        if (!g_hash_table_contains(by_key, key))
            g_hash_table_insert(by_key, g_strdup(key), g_ptr_array_new());
        g_ptr_array_add(g_hash_table_lookup(by_key, key), (void *)member);
        g_free(key);
    }
    g_hash_table_foreach(by_key, sort_members, NULL);
    return by_key;
}

static int
compare_numbers(const void *first, const void *second)
{
    int a = GPOINTER_TO_INT(first);
    int b = GPOINTER_TO_INT(second);

    return (a > b) - (a < b);
}

/* Appends a phrase such as "; partitions 0, 3", unless the set is empty. */
static void
append_numbers(GString *text, const char *noun, GHashTable *set)
{
    unsigned count = g_hash_table_size(set);

    if (count == 0)
        return;

    GList *numbers = g_list_sort(g_hash_table_get_keys(set), compare_numbers);
    unsigned shown = 0;
    g_string_append_printf(text, "; %s%s", noun, KAFKA_PLURAL(count));
    for (const GList *at = numbers; at && shown < MAX_NUMBERS; at = at->next, shown++)
        g_string_append_printf(text, "%s %d", shown > 0 ? "," : "", GPOINTER_TO_INT(at->data));
    if (count > shown)
        g_string_append_printf(text, " and %u more", count - shown);
    g_list_free(numbers);
}

static bool
is_last_owner(const kafka_member *member, const kafka_reading *reading)
{
    return reading->member == kafka_member_name(member) && !reading->is_member_guessed &&
           reading->subscription->account->group == kafka_member_group(member);
}

/* A Fetch names no member, so only its partitions link its connection to one. */
static void
append_partitions(GString *text, const kafka_client_row *row, const kafka_member *member)
{
    GHashTable *partitions = g_hash_table_new(NULL, NULL);
    GHashTable *streams = g_hash_table_new(NULL, NULL);
    kafka_lag_sum commit_lag = { .sum = KAFKA_ABSENT };
    GHashTableIter all;
    void *value;

    for (g_hash_table_iter_init(&all, row->readings); g_hash_table_iter_next(&all, NULL, &value);) {
        const kafka_reading *reading = value;
        if (!is_last_owner(member, reading))
            continue;
        g_hash_table_add(partitions, GINT_TO_POINTER(reading->partition));
        if (reading->source.when.frame > reading->owned_since.frame &&
            reading->source.connection.client == row->sum.client)
            g_hash_table_add(streams, GUINT_TO_POINTER(reading->source.connection.stream));
        kafka_add_commit_lag(&commit_lag, row, reading);
    }
    append_numbers(text, "partition", partitions);
    append_numbers(text, "fetched on stream", streams);

    char *lag = kafka_format_lag(commit_lag);
    if (lag)
        g_string_append_printf(text, "; commit lag %s", lag);
    g_free(lag);
    g_hash_table_unref(partitions);
    g_hash_table_unref(streams);
}

static void
append_group(GString *table, const kafka_client_row *row, const GPtrArray *members, int margin, int width)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < MIN(members->len, MAX_MEMBERS); i++) {
        const kafka_member *member = members->pdata[i];
        g_string_printf(text, "member %s", kafka_member_name(member));
        if (row->details[KAFKA_USED_GROUP]->len > 1)
            g_string_append_printf(text, " of group %s", kafka_member_group(member));
        kafka_append_wrapped(table, "", margin, width, text->str);

        g_string_printf(text, "stream %u", member->heartbeat.connection.stream);
        if (!row->may_mix_groups) /* such a row has each partition for only one of its groups */
            append_partitions(text, row, member);
        g_string_append_printf(text, "; in the group at %s", kafka_format_position(member->heartbeat.when.ns).text);
        kafka_append_wrapped(table, "", 2 * margin, width, text->str);
    }
    if (members->len > MAX_MEMBERS) {
        unsigned others = members->len - MAX_MEMBERS;
        g_string_printf(text, "and %u more member%s", others, KAFKA_PLURAL(others));
        kafka_append_wrapped(table, "", margin, width, text->str);
    }
    g_string_free(text, true);
}

void
kafka_append_members(GString *table, const kafka_client_row *row, GHashTable *by_key, int margin, int width)
{
    const GPtrArray *groups = row->details[KAFKA_USED_GROUP];

    for (unsigned i = 0; i < groups->len; i++) {
        char *key = index_key(row->sum.client, groups->pdata[i]);
        const GPtrArray *members = g_hash_table_lookup(by_key, key);
        if (members && members->len > 1)
            append_group(table, row, members, margin, width);
        g_free(key);
    }
}
