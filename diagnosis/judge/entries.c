/* entries.c
 * Findings as people read them: one entry for one incident, however many clients it affects
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "entries.h"

#include "diagnosis/core/format.h"
#include "statistics/cells.h"

#define MAX_TRIED 64 /* earlier entries that a finding is compared with; those of its cause are the last ones */

kafka_moment
kafka_end_of(const kafka_finding *finding)
{
    return finding->harm && finding->harm->ended.ns > finding->last.ns ? finding->harm->ended : finding->last;
}

char *
kafka_format_moment(kafka_moment moment)
{
    int64_t ns = moment.ns > 0 ? kafka_timestamp_of(moment) : 0;

    if (ns <= 0)
        return NULL;

    GString *text = g_string_new(NULL);
    nstime_t timestamp = kafka_nstime(ns);
    kafka_put_time(text, &timestamp, true);
    g_string_truncate(text, text->len - strlen("000000Z")); /* to milliseconds */
    return g_string_free(g_string_append_c(text, 'Z'), false);
}

static void
free_entry(void *data)
{
    kafka_entry *entry = data;

    g_ptr_array_unref(entry->findings);
    g_clear_pointer(&entry->symptoms, g_ptr_array_unref);
    g_free(entry);
}

/* Two producers with one transactional ID fence each other, and each API has its own error code for that. */
static bool
have_same_error(const kafka_finding *a, const kafka_finding *b)
{
    if (a->error_name == b->error_name)
        return true;
    return a->cause->spans_errors && a->harm && b->harm && a->harm->last.name &&
           a->harm->last.name == b->harm->last.name;
}

/* A broker may have several listeners, and one wrong mapping of ports misleads the addresses of several brokers. */
static bool
have_same_place(const kafka_finding *a, const kafka_finding *b)
{
    const kafka_broker *first = a->subject.broker, *second = b->subject.broker;

    if (first == second)
        return a->subject.variant == b->subject.variant || a->error_name != b->error_name;
    if (!first || !second)
        return false;
    if (a->blames_gateway && b->blames_gateway) /* It has a port for each broker. */
        return first->host == second->host && a->subject.variant == b->subject.variant;
    if (a->cause->spans_brokers)
        return !kafka_clusters_differ(first, second);
    return a->cause->is_cluster_wide && first->node && first->node == second->node;
}

/* Members with one group.instance.id are fenced in turns, and in whichever API they use next. */
static bool
share_instance_id(const kafka_finding *a, const kafka_finding *b)
{
    return g_strcmp0(a->error_name, "FENCED_INSTANCE_ID") == 0 && a->subject.group == b->subject.group;
}

static bool
belongs_to(const kafka_finding *finding, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;

    if (lead->cause != finding->cause)
        return false;
    if (finding->symptom_of) /* each protocol violation is a bug of its own */
        return lead->error_name == finding->error_name &&
               (finding->cause->placement != KAFKA_ON_BYTE || lead->subject.variant == finding->subject.variant);
    if ((lead->severity == KAFKA_NOTE) != (finding->severity == KAFKA_NOTE))
        return false;
    if (!have_same_error(lead, finding) || !have_same_place(lead, finding) ||
        g_strcmp0(lead->advice, finding->advice) != 0)
        return false;
    return share_instance_id(lead, finding) ||
           kafka_periods_overlap(kafka_period_of(finding), (kafka_period){ entry->first.ns, entry->last.ns });
}

/* If the lead's summary says that one client gets nowhere, the harm that follows it must be that of the same client. */
static bool
keeps_harm(const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;

    if (!entry->harm)
        return false;
    return lead->cause->summarizes_harm || (lead->stated.client && entry->harm->last.kind == KAFKA_IDLE);
}

static kafka_entry *
add_finding(GPtrArray *entries, const kafka_finding *finding)
{
    kafka_entry *entry = NULL;

    for (unsigned i = 1; i <= MIN(entries->len, MAX_TRIED) && !entry; i++)
        if (belongs_to(finding, entries->pdata[entries->len - i]))
            entry = entries->pdata[entries->len - i];
    if (!entry) {
        entry = g_new(kafka_entry, 1);
        *entry = (kafka_entry){ .lead = finding,
                                .findings = g_ptr_array_new(),
                                .first = finding->first,
                                .last = finding->last,
                                .symptoms = finding->symptom_of ? NULL : g_ptr_array_new_with_free_func(free_entry) };
        g_ptr_array_add(entries, entry);
    }
    g_ptr_array_add(entry->findings, (void *)finding);
    entry->count += finding->count;
    if (finding->has_other_summaries || strcmp(finding->summary, entry->lead->summary) != 0)
        entry->has_other_summaries = true;
    if (finding->first.frame < entry->first.frame)
        entry->first = finding->first;
    entry->last = kafka_later(entry->last, kafka_end_of(finding));

    if (finding->harm && !keeps_harm(entry) && kafka_is_worse(finding->harm, entry->harm))
        entry->harm = finding->harm;
    return entry;
}

GPtrArray *
kafka_group_findings(const GPtrArray *findings)
{
    GPtrArray *entries = g_ptr_array_new_with_free_func(free_entry);
    kafka_entry *root = NULL;

    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        if (!finding->symptom_of)
            root = add_finding(entries, finding);
        else if (root)
            add_finding(root->symptoms, finding);
    }
    return entries;
}

const char *
kafka_name_in(const kafka_subject *subject, kafka_subject_part part)
{
    switch (part) {
    case KAFKA_CLIENTS:
        return subject->client ? subject->client->label : NULL;
    case KAFKA_BROKERS:
        return subject->broker ? subject->broker->label : NULL;
    case KAFKA_TOPICS:
        return subject->topic ? subject->topic->name : NULL;
    default:
        return subject->group;
    }
}

static void
list_name(const char *name, GHashTable *seen, kafka_names *list)
{
    if (name && g_hash_table_add(seen, (void *)name))
        kafka_add_name(list, name);
}

static void
list_names(const kafka_entry *entry, kafka_subject_part part, GHashTable *seen, kafka_names *list)
{
    for (unsigned i = 0; i < entry->findings->len; i++)
        list_name(kafka_name_in(&((const kafka_finding *)entry->findings->pdata[i])->subject, part), seen, list);
}

const kafka_episode *
kafka_harm_of_victim(const kafka_entry *entry)
{
    if (entry->lead->subject.client && !kafka_is_harmful(entry->harm))
        return NULL;
    return entry->harm;
}

GPtrArray *
kafka_clients_of(const kafka_entry *entry)
{
    GPtrArray *clients = g_ptr_array_new(), *known = g_ptr_array_new();
    GHashTable *named_hosts = g_hash_table_new(NULL, NULL);
    const kafka_episode *harm = kafka_harm_of_victim(entry);

    if (harm && !(entry->lead->subject.client && kafka_has_only_witness(&harm->last)))
        g_ptr_array_add(clients, (void *)harm->last.subject.client);
    for (unsigned i = 0; i < entry->findings->len; i++)
        g_ptr_array_add(clients, (void *)((const kafka_finding *)entry->findings->pdata[i])->subject.client);
    for (unsigned i = 0; i < entry->symptoms->len; i++) {
        const GPtrArray *findings = ((const kafka_entry *)entry->symptoms->pdata[i])->findings;
        for (unsigned j = 0; j < findings->len; j++)
            g_ptr_array_add(clients, (void *)((const kafka_finding *)findings->pdata[j])->subject.client);
    }
    for (unsigned i = 0; i < clients->len; i++) {
        const kafka_client *client = clients->pdata[i];
        if (client && client->id)
            g_hash_table_add(named_hosts, (void *)client->host);
    }
    for (unsigned i = 0; i < clients->len; i++) {
        const kafka_client *client = clients->pdata[i];
        if (client && (client->id || !g_hash_table_contains(named_hosts, client->host)))
            g_ptr_array_add(known, (void *)client);
    }
    g_hash_table_unref(named_hosts);
    g_ptr_array_unref(clients);
    return known;
}

/* A symptom may name a topic that only occurs in a request of another kind, such as a commit. */
static void
list_harmed_topics(const kafka_entry *entry, GHashTable *seen, kafka_names *list)
{
    list_name(kafka_name_in(&entry->harm->last.subject, KAFKA_TOPICS), seen, list);
    for (unsigned i = 0; i < entry->symptoms->len; i++) {
        const GPtrArray *findings = ((const kafka_entry *)entry->symptoms->pdata[i])->findings;
        for (unsigned j = 0; j < findings->len; j++) {
            const kafka_finding *symptom = findings->pdata[j];
            list_name(kafka_name_in(symptom->harm ? &symptom->harm->last.subject : &symptom->subject, KAFKA_TOPICS),
                      seen, list);
        }
    }
}

char *
kafka_list_subjects(const kafka_entry *entry, kafka_subject_part part, unsigned *count)
{
    GHashTable *seen = g_hash_table_new(wmem_str_hash, g_str_equal); /* the clients of a broker share a label */
    kafka_names *list = &(kafka_names){ 0 };

    list_names(entry, part, seen, list);
    if (list->count == 0 && entry->symptoms &&
        entry->symptoms->len > 0) { /* who is affected by the fault of a broker */
        if (part == KAFKA_CLIENTS) {
            GPtrArray *clients = kafka_clients_of(entry);
            for (unsigned i = 0; i < clients->len; i++)
                list_name(((const kafka_client *)clients->pdata[i])->label, seen, list);
            g_ptr_array_unref(clients);
        } else if (part == KAFKA_TOPICS && entry->harm && entry->harm->last.subject.topic) {
            list_harmed_topics(entry, seen, list);
        } else if (part != KAFKA_BROKERS) {
            for (unsigned i = 0; i < entry->symptoms->len; i++)
                list_names(entry->symptoms->pdata[i], part, seen, list);
        }
    }
    *count = list->count;
    g_hash_table_unref(seen);
    return kafka_join_names("", list);
}

bool
kafka_is_problem(const kafka_entry *entry)
{
    return entry->lead->severity != KAFKA_NOTE && !entry->lead->cause->limits_verdict;
}
