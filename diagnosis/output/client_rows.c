/* client_rows.c
 * The rows of the table of clients: one for each client, topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_rows.h"

#include "client_lag.h"
#include "conversation/topic_ids.h"
#include "diagnosis/core/format.h"
#include "diagnosis/core/node_clients.h"
#include "diagnosis/harm/clients.h"
#include "records/common.h"
#include "selection.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* The usages that one row combines: those of a topic by its name and by its IDs. */
typedef struct {
    const kafka_usage *const *parts;
    unsigned count;
    const kafka_usage *own; /* the client's usage without a topic */
    const char *group;      /* NULL unless each group of the client has its own row */
} row_source;

const char *
kafka_flow_name(kafka_flow flow)
{
    if (flow == KAFKA_PRODUCED)
        return "produced";
    return flow == KAFKA_FETCHED ? "fetched" : NULL;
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

const GPtrArray *
kafka_counted_values(const kafka_client_row *row, kafka_detail detail)
{
    return detail == KAFKA_USED_BROKER ? row->broker_racks : row->details[detail];
}

bool
kafka_is_mixed(const kafka_client_row *row, kafka_detail detail)
{
    const GPtrArray *values = kafka_counted_values(row, detail);

    if (row->is_inherited[detail]) /* it is not known which records had it */
        return false;
    for (unsigned i = 0; i < values->len; i++)
        if (kafka_detail_count(row->counts[detail], values->pdata[i]) < kafka_records_of_usage(&row->sum))
            return true;
    return false;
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

static void
free_row(void *data)
{
    kafka_client_row *row = data;

    for (unsigned i = 0; i < KAFKA_DETAILS; i++) {
        g_ptr_array_unref(row->details[i]);
        g_hash_table_unref(row->counts[i]);
    }
    g_ptr_array_unref(row->broker_racks);
    g_ptr_array_unref(row->codecs);
    g_ptr_array_unref(row->libraries);
    g_ptr_array_unref(row->removed_versions);
    g_hash_table_unref(row->partitions);
    g_hash_table_unref(row->readings);
    g_free(row->topic);
    g_free(row);
}

/* The name of a topic ID may have come after its records. */
static const char *
name_of(const kafka_usage *usage)
{
    const char *late = usage->has_id && !usage->topic->has_name ? kafka_topic_name(usage->id) : NULL;

    if (late && *late)
        return kafka_keep_string(late);
    return usage->topic ? usage->topic->name : NULL;
}

static void
add_progress(kafka_usage *sum, kafka_moment first, kafka_moment last)
{
    if (first.frame != 0 && (sum->first_progress.frame == 0 || first.ns < sum->first_progress.ns))
        sum->first_progress = first;
    sum->last_progress = kafka_later(sum->last_progress, last);
}

static void
add_usage(kafka_usage *sum, const kafka_usage *usage)
{
    sum->records += usage->records;
    sum->markers += usage->markers;
    sum->unacquired += usage->unacquired;
    sum->aborted += usage->aborted;
    sum->unacknowledged += usage->unacknowledged;
    sum->bytes += usage->bytes;
    sum->batches += usage->batches;
    sum->codecs |= usage->codecs;
    sum->gaps |= usage->gaps;
    sum->is_idempotent |= usage->is_idempotent;
    sum->is_follower |= usage->is_follower;
    sum->is_share_consumer |= usage->is_share_consumer;
    if (usage->acks_frame > sum->acks_frame) {
        sum->acks_frame = usage->acks_frame;
        sum->acks = usage->acks;
    }
    add_progress(sum, usage->first_progress, usage->last_progress);
    if (usage->last_records.ns > sum->last_records.ns) {
        sum->last_records = usage->last_records;
        sum->newest_timestamp = usage->newest_timestamp;
    }
}

/* One group does not repeat what another has read. Call it after add_details(). */
static void
add_deliveries(kafka_client_row *row, const row_source *source)
{
    uint64_t repeated_to_client = 0;

    for (unsigned i = 0; i < source->count; i++) {
        const kafka_usage *part = source->parts[i];
        const kafka_deliveries *deliveries = source->own->has_several_groups ? &part->to_group : &part->to_client;
        add_progress(&row->sum, deliveries->first, deliveries->last);
        row->repeated += deliveries->repeated;
        if (part->is_share_consumer)
            kafka_add_ack_counts(&row->acknowledged, part->client, part->topic, part->group);
        repeated_to_client += part->to_client.repeated;

        const kafka_usage *reader = part->ungrouped && !source->group ? part->ungrouped : part;
        if (reader->refused != 0)
            row->is_refused = true;
    }
    if (row->sum.is_share_consumer && source->own->has_gaps)
        row->acknowledged.is_partial = true;
    if (row->topic && !source->group)
        row->may_mix_groups = row->details[KAFKA_USED_GROUP]->len > 1 || repeated_to_client > row->repeated;
}

/* May other requests of the client supply a detail that those of the row lack? */
static bool
may_inherit(const kafka_client_row *row, const row_source *source, kafka_detail detail)
{
    const kafka_usage *own = source->own;
    const kafka_topic *topic = source->parts[0]->topic;

    if (detail == KAFKA_USED_RACK) /* a Fetch has the rack, but a ShareFetch does not */
        return row->sum.is_share_consumer;
    if (detail != KAFKA_USED_GROUP)
        return detail == KAFKA_USED_SOFTWARE;

    /* A member asks for the offsets of its topics when it starts, so any other topic is read by another process. */
    bool knows_topics = own->has_resumed && !own->is_older && !own->has_gaps;
    if (knows_topics && topic && topic->has_name)
        return false;
    return row->sum.flow == KAFKA_FETCHED;
}

/* Lists the brokers of a table by their labels, and frees it. Returns the records of each rack. */
static GHashTable *
describe_brokers(kafka_client_row *row, GHashTable *counts)
{
    GList *brokers = g_hash_table_get_keys(counts);
    GHashTable *racks = kafka_new_detail_counts();
    GHashTable *labels = g_hash_table_new(NULL, NULL);

    row->is_selected = kafka_is_broker_selected(NULL);
    for (const GList *at = brokers; at; at = at->next) {
        const kafka_broker *broker = at->data;
        if (kafka_is_broker_selected(broker))
            row->is_selected = true;
        kafka_add_detail_count(racks, kafka_rack_of(broker), kafka_detail_count(counts, broker));
        g_hash_table_add(labels, (void *)broker->label);
    }
    row->details[KAFKA_USED_BROKER] = kafka_sorted_keys(labels);
    g_hash_table_unref(labels);
    g_list_free(brokers);
    g_hash_table_unref(counts);
    return racks;
}

static gboolean
has_no_records(void *value _U_, void *count, void *data _U_)
{
    return *(const uint64_t *)count == 0;
}

/* A row without records keeps the values of its requests. */
static void
remove_unused(const kafka_client_row *row, GHashTable *counts)
{
    if (kafka_records_of_usage(&row->sum) > 0 && !row->sum.gaps)
        g_hash_table_foreach_remove(counts, has_no_records, NULL);
}

static void
add_details(kafka_client_row *row, const row_source *source, kafka_detail detail)
{
    GHashTable *counts = kafka_new_detail_counts();

    for (unsigned i = 0; i < source->count; i++) {
        const kafka_usage *part = source->parts[i];
        kafka_collect_details(part, detail, counts);
        /* The usage without a group has the groups that commit. If it is active, it is one of the parts. */
        if (detail == KAFKA_USED_GROUP && !source->group && part->ungrouped && !part->ungrouped->is_active)
            kafka_collect_details(part->ungrouped, detail, counts);
    }
    if (detail == KAFKA_USED_SOFTWARE || detail == KAFKA_USED_USER || detail == KAFKA_USED_RACK)
        remove_unused(row, counts);
    if (g_hash_table_size(counts) == 0 && may_inherit(row, source, detail)) {
        kafka_collect_details(source->own, detail, counts);
        if (g_hash_table_size(counts) > 1) /* several processes share the client ID */
            g_hash_table_remove_all(counts);
        row->is_inherited[detail] = true;
    }
    if (detail == KAFKA_USED_BROKER) {
        counts = describe_brokers(row, counts);
        remove_unused(row, counts);
        row->broker_racks = kafka_sorted_keys(counts);
    } else {
        row->details[detail] = kafka_sorted_keys(counts);
    }
    row->counts[detail] = counts;
}

static void
add_own(kafka_client_row *row, const kafka_usage *own)
{
    kafka_usage *sum = &row->sum;

    if (!row->topic && own->has_flow[KAFKA_PRODUCED] != own->has_flow[KAFKA_FETCHED])
        sum->flow = own->has_flow[KAFKA_PRODUCED] ? KAFKA_PRODUCED : KAFKA_FETCHED;
    for (unsigned flow = 0; flow < KAFKA_FLOWS; flow++)
        if (!row->topic || flow == sum->flow)
            sum->gaps |= own->unread[flow];
    if (sum->flow == KAFKA_FETCHED && kafka_node_of_client(own->client)) /* the row may lack its request */
        sum->is_follower |= own->is_follower;
    sum->has_gaps = own->has_gaps;
    sum->is_legacy = own->is_legacy;
    sum->has_several_groups = own->has_several_groups;
    sum->is_older = own->is_older;
    sum->first_contact = own->first_contact;
    sum->all = own->all;
    kafka_collect_removed_versions(own, row->removed_versions);
    g_ptr_array_sort(row->removed_versions, kafka_compare_texts);
}

/* A row that may mix groups, but names none, can be of any group of its client. */
static bool
are_names_selected(const kafka_client_row *row)
{
    const char *topics[] = { row->topic, row->topic_id, row->probable_topic };
    const GPtrArray *named = row->details[KAFKA_USED_GROUP];

    if (named->len > 0 || !row->may_mix_groups)
        return kafka_are_names_selected(row->sum.client, topics, named);

    GPtrArray *possible = kafka_list_groups_of(row->sum.client);
    bool is_selected = kafka_are_names_selected(row->sum.client, topics, possible);
    g_ptr_array_unref(possible);
    return is_selected;
}

static kafka_client_row *
make_row(const row_source *source)
{
    const kafka_usage *const *parts = source->parts;
    kafka_client_row *row = g_new(kafka_client_row, 1);

    *row = (kafka_client_row){ .sum = *parts[0],
                               .topic = g_strdup(name_of(parts[0])),
                               .codecs = g_ptr_array_new_with_free_func(g_free),
                               .removed_versions = g_ptr_array_new_with_free_func(g_free),
                               .partitions = g_hash_table_new(NULL, NULL),
                               .readings = g_hash_table_new(NULL, NULL),
                               .libraries = kafka_list_details(source->own, KAFKA_USED_SOFTWARE),
                               .lag.sum = KAFKA_ABSENT,
                               .commit_lag.sum = KAFKA_ABSENT };
    row->sum.group = source->group;
    for (unsigned i = 0; i < source->count; i++) {
        kafka_collect_partitions(parts[i], row->partitions);
        if (parts[i]->has_id)
            kafka_format_uuid(row->topic_id, parts[i]->id);
        if (i > 0)
            add_usage(&row->sum, parts[i]);
    }
    if (g_strcmp0(row->topic, row->topic_id) == 0)
        row->probable_topic = kafka_probable_name(parts[0]->topic);
    add_own(row, source->own);
    for (kafka_detail detail = 0; detail < KAFKA_DETAILS; detail++)
        add_details(row, source, detail);
    add_deliveries(row, source);
    for (unsigned codec = 0; codec <= KAFKA_CODEC_MASK; codec++)
        if (row->sum.codecs >> codec & 1)
            g_ptr_array_add(
                row->codecs,
                g_ascii_strdown(val_to_str_ext_const(codec, &kafka_compression_type_values, "unknown"), -1));
    if (!are_names_selected(row))
        row->is_selected = false;
    return row;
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
    int order = compare_subjects(a, name_of(a), b, name_of(b));

    return order != 0 ? order : g_strcmp0(a->group, b->group);
}

/* A client library may go on fetching while its application hangs, so that only the commits fall behind. */
static int64_t
highest_lag(const kafka_client_row *row)
{
    return row->has_loaded ? 0 : MAX(MAX(row->lag.sum, row->commit_lag.sum), 0);
}

static uint64_t
bytes_of(const kafka_client_row *row)
{
    return row->topic ? row->sum.bytes : row->sum.all.bytes;
}

static int
compare_rows(const void *first, const void *second, void *chosen)
{
    const kafka_client_row *a = *(const kafka_client_row *const *)first, *b = *(const kafka_client_row *const *)second;
    const int orders[] = { 0, g_strcmp0(a->sum.client->id, b->sum.client->id), g_strcmp0(a->topic, b->topic),
                           ORDER(a->sum.last_progress.ns, b->sum.last_progress.ns) };
    int order = orders[GPOINTER_TO_UINT(chosen)];

    if (order == 0)
        order = ORDER(a->sum.is_follower, b->sum.is_follower);
    if (order == 0)
        order = ORDER(highest_lag(b), highest_lag(a));
    if (order == 0)
        order = ORDER(bytes_of(b), bytes_of(a));
    return order != 0 ? order : compare_subjects(&a->sum, a->topic, &b->sum, b->topic);
}

/* A client without topics has one row. Failed or silent connections have none if their host has named clients. */
static GPtrArray *
list_usages(void)
{
    GPtrArray *found = g_ptr_array_new();
    GHashTable *shown = g_hash_table_new(NULL, NULL); /* clients that have topics, and hosts that have client IDs */

    for (const kafka_usage *usage = kafka_first_usage(); usage; usage = kafka_table_next(usage)) {
        if (usage->topic && usage->is_active && kafka_find_usage(usage->client, NULL, KAFKA_NO_FLOW)) {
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

/*
 * Returns the usages of the row that begins at `first`. Those without a group are sorted first, so the groups of a
 * client get their own rows only if the group of every fetch is known.
 */
static row_source
source_at(const GPtrArray *usages, unsigned first)
{
    const kafka_usage *head = usages->pdata[first];
    row_source source = { .parts = (const kafka_usage *const *)&usages->pdata[first],
                          .count = 1,
                          .own = kafka_find_usage(head->client, NULL, KAFKA_NO_FLOW) };

    if (source.own->has_several_groups)
        source.group = head->group;
    for (; first + source.count < usages->len; source.count++) {
        const kafka_usage *next = source.parts[source.count];
        if (compare_subjects(head, name_of(head), next, name_of(next)) != 0)
            break;
        if (source.group && next->group != source.group)
            break;
    }
    return source;
}

void
kafka_visit_group_usages(void (*visit)(const kafka_usage *usage, const char *topic))
{
    GPtrArray *usages = list_usages();

    for (unsigned first = 0; first < usages->len;) {
        row_source source = source_at(usages, first);
        for (unsigned i = 0; source.group && i < source.count; i++)
            visit(source.parts[i], name_of(source.parts[i]));
        first += source.count;
    }
    g_ptr_array_unref(usages);
}

GPtrArray *
kafka_list_client_rows(unsigned order)
{
    GPtrArray *usages = list_usages();
    GPtrArray *all = g_ptr_array_new();
    GPtrArray *rows = g_ptr_array_new_with_free_func(free_row);
    GHashTable *row_index = kafka_new_row_index();

    for (unsigned first = 0; first < usages->len;) {
        row_source source = source_at(usages, first);
        kafka_client_row *row = make_row(&source);
        for (unsigned i = 0; i < source.count; i++)
            kafka_index_row(row_index, row, source.parts[i]->topic);
        g_ptr_array_add(all, row);
        first += source.count;
    }
    kafka_set_row_lags(all, row_index);
    for (unsigned i = 0; i < all->len; i++) {
        kafka_client_row *row = all->pdata[i];
        if (row->is_selected)
            g_ptr_array_add(rows, row);
        else
            free_row(row);
    }
    g_ptr_array_sort_with_data(rows, compare_rows, GUINT_TO_POINTER(order));
    g_hash_table_unref(row_index);
    g_ptr_array_unref(all);
    g_ptr_array_unref(usages);
    return rows;
}
