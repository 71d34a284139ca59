/* client_rows.c
 * The rows of the table of clients: one for each client, topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_rows.h"

#include "conversation/topic_ids.h"
#include "diagnosis/harm/members.h"
#include "records/common.h"
#include "selection.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

const char *
kafka_flow_name(kafka_flow flow)
{
    return flow == KAFKA_PRODUCED ? "produced" : flow == KAFKA_FETCHED ? "fetched" : NULL;
}

char *
kafka_join_texts(const GPtrArray *texts, unsigned most)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < MIN(texts->len, most); i++)
        g_string_append_printf(text, "%s%s", i > 0 ? ", " : "", (const char *)texts->pdata[i]);
    if (texts->len > most)
        g_string_append_printf(text, " and %u more", texts->len - most);
    return g_string_free(text, texts->len == 0);
}

bool
kafka_record_age(const kafka_client_row *row, int64_t *age)
{
    if (row->sum.last_records.frame == 0 || row->sum.newest_timestamp <= 0)
        return false;
    *age = kafka_timestamp_of(row->sum.last_records) / KAFKA_MILLISECOND - row->sum.newest_timestamp;
    return true;
}

/* ---------------------------------------------------------------------------------------------------------- one row */

static int
compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Empties the set. */
static GPtrArray *
take_sorted(GHashTable *set)
{
    GPtrArray *texts = g_ptr_array_new();
    GHashTableIter all;
    void *text;

    for (g_hash_table_iter_init(&all, set); g_hash_table_iter_next(&all, &text, NULL);)
        if (text)
            g_ptr_array_add(texts, text);
    g_ptr_array_sort(texts, compare_texts);
    g_hash_table_remove_all(set);
    return texts;
}

static void
free_row(void *data)
{
    kafka_client_row *row = data;

    for (unsigned i = 0; i < KAFKA_DETAILS; i++)
        g_ptr_array_unref(row->details[i]);
    g_ptr_array_unref(row->broker_racks);
    g_ptr_array_unref(row->codecs);
    g_ptr_array_unref(row->libraries);
    g_ptr_array_unref(row->removed_versions);
    g_hash_table_unref(row->partitions);
    g_free(row->topic);
    g_free(row);
}

/* The name of a topic ID may have come after its records. */
static const char *
name_of(const kafka_usage *usage)
{
    const char *late = usage->has_id && !usage->topic->has_name ? kafka_topic_name(usage->id) : NULL;

    return late && *late ? kafka_keep_string(late) : usage->topic ? usage->topic->name : NULL;
}

static void
add_usage(kafka_usage *sum, const kafka_usage *usage)
{
    sum->records += usage->records;
    sum->markers += usage->markers;
    sum->unacquired += usage->unacquired;
    sum->repeated += usage->repeated;
    sum->unacknowledged += usage->unacknowledged;
    sum->bytes += usage->bytes;
    sum->batches += usage->batches;
    sum->codecs |= usage->codecs;
    sum->gaps |= usage->gaps;
    sum->refused |= usage->refused;
    sum->is_idempotent |= usage->is_idempotent;
    if (usage->first_progress.frame != 0 &&
        (sum->first_progress.frame == 0 || usage->first_progress.ns < sum->first_progress.ns))
        sum->first_progress = usage->first_progress;
    sum->last_progress = kafka_later(sum->last_progress, usage->last_progress);
    if (usage->last_records.ns > sum->last_records.ns) {
        sum->last_records = usage->last_records;
        sum->newest_timestamp = usage->newest_timestamp;
    }
}

/* What other connections of the client have shown, unless several processes seem to share its ID. */
static void
inherit(const kafka_usage *own, kafka_flow flow, kafka_detail detail, GHashTable *set)
{
    bool of_consumers = detail == KAFKA_USED_GROUP || detail == KAFKA_USED_RACK;

    if (g_hash_table_size(set) > 0 || !(of_consumers ? flow == KAFKA_FETCHED : detail == KAFKA_USED_SOFTWARE))
        return;
    kafka_collect_details(own, detail, set);
    if (g_hash_table_size(set) > 1)
        g_hash_table_remove_all(set);
}

/* Replaces the brokers in a set with their labels. Returns whether one of them is selected. */
static bool
describe_brokers(kafka_client_row *row, GHashTable *set)
{
    GList *brokers = g_hash_table_get_keys(set);
    bool is_selected = kafka_is_broker_selected(NULL);

    g_hash_table_remove_all(set);
    for (const GList *at = brokers; at; at = at->next) {
        is_selected |= kafka_is_broker_selected(at->data);
        g_hash_table_add(set, (void *)kafka_rack_of(at->data));
    }
    row->broker_racks = take_sorted(set);
    for (const GList *at = brokers; at; at = at->next)
        g_hash_table_add(set, (void *)((const kafka_broker *)at->data)->label);
    g_list_free(brokers);
    return is_selected;
}

static void
add_own(kafka_client_row *row, const kafka_usage *own)
{
    kafka_usage *sum = &row->sum;

    if (!row->topic && own->has_flow[KAFKA_PRODUCED] != own->has_flow[KAFKA_FETCHED])
        sum->flow = own->has_flow[KAFKA_PRODUCED] ? KAFKA_PRODUCED : KAFKA_FETCHED;
    for (unsigned flow = 0; flow < KAFKA_FLOWS; flow++)
        sum->gaps |= !row->topic || flow == sum->flow ? own->unread[flow] : 0;
    sum->is_older = own->is_older;
    sum->first_contact = own->first_contact;
    sum->all = own->all;
    kafka_collect_removed_versions(own, row->removed_versions);
    g_ptr_array_sort(row->removed_versions, compare_texts);
}

/* One row from the usages of a topic by its name and by its IDs. NULL if it is not selected. */
static kafka_client_row *
make_row(const kafka_usage *const *parts, unsigned count)
{
    const kafka_usage *own = kafka_find_usage(parts[0]->client, NULL, KAFKA_NO_FLOW);
    kafka_client_row *row = g_new(kafka_client_row, 1);
    GHashTable *set = g_hash_table_new(NULL, NULL);
    bool is_selected = true;

    *row = (kafka_client_row){ .sum = *parts[0],
                               .topic = g_strdup(name_of(parts[0])),
                               .codecs = g_ptr_array_new_with_free_func(g_free),
                               .removed_versions = g_ptr_array_new_with_free_func(g_free),
                               .partitions = g_hash_table_new(NULL, NULL),
                               .lag = KAFKA_ABSENT,
                               .commit_lag = KAFKA_ABSENT };
    for (unsigned i = 0; i < count; i++) {
        kafka_collect_partitions(parts[i], row->partitions);
        if (parts[i]->has_id)
            kafka_format_uuid(row->topic_id, parts[i]->id);
        if (i > 0)
            add_usage(&row->sum, parts[i]);
    }
    if (g_strcmp0(row->topic, row->topic_id) == 0)
        row->probable_topic = kafka_probable_name(parts[0]->topic);
    add_own(row, own);
    for (kafka_detail detail = 0; detail < KAFKA_DETAILS; detail++) {
        for (unsigned i = 0; i < count; i++)
            kafka_collect_details(parts[i], detail, set);
        inherit(own, row->sum.flow, detail, set);
        if (detail == KAFKA_USED_BROKER)
            is_selected = describe_brokers(row, set);
        row->details[detail] = take_sorted(set);
    }
    kafka_collect_details(own, KAFKA_USED_SOFTWARE, set);
    row->libraries = take_sorted(set);
    g_hash_table_unref(set);
    for (unsigned codec = 0; codec <= KAFKA_CODEC_MASK; codec++)
        if (row->sum.codecs >> codec & 1)
            g_ptr_array_add(
                row->codecs,
                g_ascii_strdown(val_to_str_ext_const(codec, &kafka_compression_type_values, "unknown"), -1));
    if (kafka_are_names_selected(own->client, (const char *[]){ row->topic, row->topic_id, row->probable_topic },
                                 row->details[KAFKA_USED_GROUP]) &&
        is_selected)
        return row;
    free_row(row);
    return NULL;
}

/* -------------------------------------------------------------------------------------------------------------- lag */

/*
 * A partition belongs to its owner in the group, or else to the client that has last fetched it. It has two readings if
 * its group became known late.
 */
static void
assign_reading(kafka_reading *reading, GHashTable *rows_by_usage)
{
    const kafka_member *owner = kafka_owner_of_reading(reading);
    const kafka_client *client = reading->source.connection.client;
    void *partition = GINT_TO_POINTER(reading->partition);

    if (reading->source.when.frame <=
        reading->subscription->account->adopted_in) /* never fetched, or now of its group */
        return;
    if (owner && owner->has_assignment)
        client = owner->heartbeat.connection.client;

    kafka_client_row *row =
        g_hash_table_lookup(rows_by_usage, kafka_find_usage(client, reading->source_topic, KAFKA_FETCHED));
    const kafka_reading *other = row ? g_hash_table_lookup(row->partitions, partition) : NULL;
    if (row && (!other || other->source.when.ns <= reading->source.when.ns))
        g_hash_table_insert(row->partitions, partition, reading);
}

static void
add_lag(void *partition _U_, void *value, void *data)
{
    const kafka_reading *reading = value;
    kafka_client_row *row = data;

    if (!reading || kafka_is_given_up(reading))
        return;

    bool is_stuck = kafka_is_stuck(reading);
    int64_t position = is_stuck ? reading->loop.offset : reading->fetched;
    row->lag = row->sum.refused ? KAFKA_ABSENT : kafka_add_lags(row->lag, kafka_lag_from(reading, position));
    row->commit_lag = kafka_add_lags(row->commit_lag, kafka_lag_from(reading, reading->committed));

    kafka_moment first_return = { .frame = reading->source.when.frame, .ns = reading->loop.first };
    kafka_moment stop = reading->last_commit.frame != 0 ? reading->last_commit : first_return;
    row->advanced = kafka_later(row->advanced, is_stuck ? stop : reading->progress);
    row->is_stuck |= is_stuck;
}

static void
add_lags(const GPtrArray *rows, GHashTable *rows_by_usage)
{
    for (const kafka_account *account = kafka_first_account(); account; account = kafka_table_next(account))
        for (const kafka_subscription *topic = kafka_first_subscription(account); topic;
             topic = kafka_next_owned(topic))
            for (kafka_reading *reading = kafka_first_reading(topic); reading; reading = kafka_next_owned(reading))
                assign_reading(reading, rows_by_usage);
    for (unsigned i = 0; i < rows->len; i++) {
        kafka_client_row *row = rows->pdata[i];
        g_hash_table_foreach(row->partitions, add_lag, row);
        if (row->is_stuck && row->advanced.ns < row->sum.last_progress.ns)
            row->sum.last_progress = kafka_later(row->advanced, row->sum.first_progress);
    }
}

/* --------------------------------------------------------------------------------------------------------- all rows */

static int
compare_subjects(const kafka_usage *a, const char *a_topic, const kafka_usage *b, const char *b_topic)
{
    int order = g_strcmp0(a->client->id, b->client->id);

    order = order != 0 ? order : strcmp(a->client->host, b->client->host);
    order = order != 0 ? order : ORDER(a->flow, b->flow);
    return order != 0 ? order : g_strcmp0(a_topic, b_topic);
}

static int
compare_usages(const void *first, const void *second)
{
    const kafka_usage *a = *(const kafka_usage *const *)first, *b = *(const kafka_usage *const *)second;

    return compare_subjects(a, name_of(a), b, name_of(b));
}

/* A client library may go on fetching while its application hangs, so that only the commits fall behind. */
static int64_t
highest_lag(const kafka_client_row *row)
{
    return MAX(MAX(row->lag, row->commit_lag), 0);
}

static int
compare_rows(const void *first, const void *second, void *chosen)
{
    const kafka_client_row *a = *(const kafka_client_row *const *)first, *b = *(const kafka_client_row *const *)second;
    const int orders[] = { 0, g_strcmp0(a->sum.client->id, b->sum.client->id), g_strcmp0(a->topic, b->topic),
                           ORDER(a->sum.last_progress.ns, b->sum.last_progress.ns) };
    int order = orders[GPOINTER_TO_UINT(chosen)];

    order = order != 0 ? order : ORDER(a->sum.is_follower, b->sum.is_follower);
    order = order != 0 ? order : ORDER(highest_lag(b), highest_lag(a));
    order = order != 0 ? order
                       : ORDER(b->topic ? b->sum.bytes : b->sum.all.bytes, a->topic ? a->sum.bytes : a->sum.all.bytes);
    return order != 0 ? order : compare_subjects(&a->sum, a->topic, &b->sum, b->topic);
}

/* A client without topics has one row. Failed or silent connections have none if their host has named clients. */
static GPtrArray *
list_usages(void)
{
    GPtrArray *found = g_ptr_array_new();
    GHashTable *shown = g_hash_table_new(NULL, NULL); /* clients that have topics, and hosts that have client IDs */

    for (const kafka_usage *usage = kafka_first_usage(); usage; usage = kafka_table_next(usage)) {
        if (usage->topic && usage->is_active) {
            g_ptr_array_add(found, (void *)usage);
            g_hash_table_add(shown, (void *)usage->client);
        }
        if (usage->client->id)
            g_hash_table_add(shown, (void *)usage->client->host);
    }
    for (const kafka_usage *usage = kafka_first_usage(); usage; usage = kafka_table_next(usage))
        if (!usage->topic && !g_hash_table_contains(shown, usage->client) &&
            (usage->is_active || !g_hash_table_contains(shown, usage->client->host)))
            g_ptr_array_add(found, (void *)usage);
    g_hash_table_unref(shown);
    g_ptr_array_sort(found, compare_usages);
    return found;
}

GPtrArray *
kafka_list_client_rows(unsigned order)
{
    GPtrArray *usages = list_usages(), *rows = g_ptr_array_new_with_free_func(free_row);
    GHashTable *rows_by_usage = g_hash_table_new(NULL, NULL);

    for (unsigned first = 0, end = 0; first < usages->len; first = end) {
        while (end < usages->len && compare_usages((void *)&usages->pdata[first], (void *)&usages->pdata[end]) == 0)
            end++;

        kafka_client_row *row = make_row((const kafka_usage *const *)&usages->pdata[first], end - first);
        for (unsigned i = first; i < end; i++)
            g_hash_table_insert(rows_by_usage, usages->pdata[i], row);
        if (row)
            g_ptr_array_add(rows, row);
    }
    add_lags(rows, rows_by_usage);
    g_ptr_array_sort_with_data(rows, compare_rows, GUINT_TO_POINTER(order));
    g_hash_table_unref(rows_by_usage);
    g_ptr_array_unref(usages);
    return rows;
}
