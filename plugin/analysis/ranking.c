/* ranking.c
 * Orders findings: the weightiest first, and each cause before its symptoms
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ranking.h"

#define MAX_EXPLAINING 500 /* only the weightiest findings are tried as causes, so that the cost stays linear */

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

static int
compare_weights(const kafka_finding *a, const kafka_finding *b)
{
    if (a->severity != b->severity)
        return COMPARE(b->severity, a->severity);
    if (a->cause != b->cause)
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

static bool
contains_word(const char *words, const char *word)
{
    while (*words)
        if (kafka_spans_equal(kafka_take_line(&words, 0), kafka_span_from(word)))
            return true;
    return false;
}

/* They have something in common, and differ in nothing that both name. */
static bool
subjects_match(const kafka_subject *a, const kafka_subject *b)
{
    bool by_host = a->client && b->client && (!a->client->id || !b->client->id);
    const void *pairs[][2] = {
        { by_host ? (const void *)a->client->host : a->client, by_host ? (const void *)b->client->host : b->client },
        { a->broker, b->broker },
        { a->topic, b->topic },
        { a->group, b->group },
    };
    bool is_shared = false;

    for (unsigned i = 0; i < array_length(pairs); i++) {
        if (pairs[i][0] && pairs[i][1] && pairs[i][0] != pairs[i][1])
            return false;
        is_shared |= pairs[i][0] && pairs[i][1];
    }
    return is_shared;
}

static bool
explains(const kafka_finding *cause, const kafka_finding *symptom)
{
    return subjects_match(&cause->subject, &symptom->subject) && root_of(cause) != symptom &&
           contains_word(cause->cause->symptoms, symptom->error_name ? symptom->error_name : symptom->cause->name);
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
        finding->symptom_of = NULL;
        finding->number = all->len;
        if (keep_frames(finding, frames))
            g_ptr_array_add(all, finding);
    }
    g_ptr_array_sort(all, compare_findings);
    for (unsigned i = 0; i < MIN(all->len, MAX_EXPLAINING); i++) {
        const kafka_finding *cause = all->pdata[i];
        for (unsigned j = 0; j < all->len && cause->cause->symptoms && cause->severity != KAFKA_NOTE; j++) {
            kafka_finding *symptom = all->pdata[j];
            if (!symptom->symptom_of && explains(cause, symptom))
                symptom->symptom_of = cause;
        }
    }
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
    if (has_both || !finding->has_other_streams) {
        wmem_strbuf_append(filter, finding->stream_count == 1 ? "tcp.stream == " : "tcp.stream in {");
        for (unsigned i = 0; i < finding->stream_count; i++)
            wmem_strbuf_append_printf(filter, i == 0 ? "%u" : ", %u", finding->streams[i]);
        wmem_strbuf_append(filter, finding->stream_count == 1 ? "" : "}");
    }
    wmem_strbuf_append(filter, has_both ? ")" : "");
    if (finding->cause->filter && !finding->has_incomplete)
        wmem_strbuf_append_printf(filter, " && %s", finding->cause->filter);
    return wmem_strbuf_finalize(filter);
}
