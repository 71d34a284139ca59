/* ranking.c
 * Orders findings: the weightiest first, and each cause before its symptoms
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ranking.h"

#include "matching.h"
#include "diagnosis/core/origins.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

static int
compare_weights(const kafka_finding *a, const kafka_finding *b)
{
    if (a->severity != b->severity)
        return COMPARE(b->severity, a->severity);
    if (a->cause->rank != b->cause->rank)
        return COMPARE(a->cause->rank, b->cause->rank);
    if (a->count != b->count)
        return COMPARE(b->count, a->count);
    return COMPARE(a->number, b->number);
}

static const kafka_finding *
root_of(const kafka_finding *finding)
{
    while (finding->symptom_of)
        finding = finding->symptom_of;
    return finding;
}

static int
compare_findings(const void *first, const void *second)
{
    const kafka_finding *a = *(const kafka_finding *const *)first, *b = *(const kafka_finding *const *)second;

    if (root_of(a) != root_of(b))
        return compare_weights(root_of(a), root_of(b));
    if (!a->symptom_of || !b->symptom_of)
        return COMPARE(a->symptom_of != NULL, b->symptom_of != NULL);
    return compare_weights(a, b);
}

/* A fault in the bytes of a message is no symptom of what happens only on other connections. */
static bool
is_elsewhere(const kafka_finding *symptom, const kafka_finding *cause)
{
    if (symptom->cause->placement != KAFKA_ON_BYTE || cause->count > cause->stream_count)
        return false;
    for (unsigned i = 0; i < cause->stream_count; i++)
        for (unsigned j = 0; j < symptom->stream_count; j++)
            if (cause->streams[i] == symptom->streams[j])
                return false;
    return true;
}

/* A symptom that is weightier because of its harm passes that on; any other weightier one stays by itself. */
static void
try_symptom(void *item, void *data)
{
    kafka_finding *symptom = item, *cause = data;
    bool passes_harm = symptom->harm && symptom->harm->severity == symptom->severity && cause->severity != KAFKA_NOTE &&
                       !cause->symptom_of;

    if (symptom->symptom_of || (symptom->severity > cause->severity && !passes_harm) || root_of(cause) == symptom ||
        !(symptom->error_name ? kafka_has_symptom(cause->cause, symptom->error_name)
                              : kafka_explains_cause(cause->cause->id, symptom->cause->id)) ||
        !kafka_reaches(cause, &symptom->subject, symptom->harm) || is_elsewhere(symptom, cause) ||
        !kafka_periods_overlap(kafka_period_of(cause),
                               symptom->harm ? kafka_period_of_episode(symptom->harm) : kafka_period_of(symptom)))
        return;
    symptom->symptom_of = cause;
    cause->severity = MAX(cause->severity, symptom->severity);
    if (symptom->harm && kafka_is_worse(symptom->harm, cause->harm))
        cause->harm = symptom->harm;
}

static int
compare_frames(const void *a, const void *b)
{
    return COMPARE(((const kafka_moment *)a)->frame, ((const kafka_moment *)b)->frame);
}

/* Sorts the example frames, without those that a read filter has removed. False if it has removed all. */
static bool
keep_frames(kafka_finding *finding, uint32_t frames)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < finding->frame_count; i++) {
        kafka_moment example = finding->frames[i];
        if (example.frame <= frames && !kafka_is_removed_frame(example.frame, example.repeat))
            finding->frames[kept++] = example;
    }
    if (kept == 0 && finding->frame_count > 0 && finding->stream_count > 0)
        return false;
    finding->frame_count = kept;
    qsort(finding->frames, kept, sizeof *finding->frames, compare_frames);
    return true;
}

GPtrArray *
kafka_rank_findings(uint32_t frames)
{
    GPtrArray *all = g_ptr_array_new();

    for (kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding)) {
        if (!finding->is_ranked) {
            finding->own_severity = finding->severity;
            finding->own_harm = finding->harm;
            finding->is_ranked = true;
        }
        finding->severity = finding->own_severity;
        finding->harm = finding->own_harm;
        finding->symptom_of = NULL;
        finding->number = all->len;
        if (keep_frames(finding, frames))
            g_ptr_array_add(all, finding);
    }
    g_ptr_array_sort(all, compare_findings);

    kafka_subject_index *symptoms = kafka_new_subject_index();
    for (unsigned i = 0; i < all->len; i++)
        kafka_add_to_index(symptoms, &((kafka_finding *)all->pdata[i])->subject, all->pdata[i]);
    for (unsigned i = 0; i < all->len; i++) {
        kafka_finding *cause = all->pdata[i];
        if (kafka_has_symptoms(cause->cause->id))
            kafka_visit_matches(symptoms, cause->cause->is_cluster_wide ? NULL : &cause->subject, try_symptom, cause);
    }
    kafka_free_subject_index(symptoms);
    g_ptr_array_sort(all, compare_findings);
    for (unsigned i = 0; i < all->len; i++) {
        kafka_finding *finding = all->pdata[i];
        if (finding->symptom_of)
            finding->symptom_of = root_of(finding);
    }
    return all;
}

char *
kafka_finding_filter(wmem_allocator_t *scope, const kafka_finding *finding)
{
    if (finding->stream_count == 0)
        return wmem_strdup(scope, "frame");

    wmem_strbuf_t *filter = wmem_strbuf_new(scope, "");
    bool has_both = finding->has_other_streams && finding->has_several_brokers;
    wmem_strbuf_append(filter, has_both ? "((" : "");
    if (finding->has_other_streams) {
        const kafka_broker *broker = finding->first_broker;
        if (broker->alias && !g_hostname_is_ip_address(broker->host))
            broker = broker->alias;
        wmem_strbuf_append_printf(filter, "%s.addr == %s && tcp.port == %u", strchr(broker->host, ':') ? "ipv6" : "ip",
                                  broker->host, broker->port);
    }
    wmem_strbuf_append(filter, has_both ? ") || " : "");
    if (has_both || !finding->has_other_streams)
        kafka_append_stream_filter(filter, finding->streams, finding->stream_count);
    wmem_strbuf_append(filter, has_both ? ")" : "");
    if (finding->cause->filter && !finding->has_incomplete)
        wmem_strbuf_append_printf(filter, " && %s", finding->cause->filter);
    return wmem_strbuf_finalize(filter);
}
