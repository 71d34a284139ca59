/* judge.c
 * Decides the severity, harm and cause of each finding
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "judge.h"

#include "diagnosis/harm/harm.h"
#include "matching.h"

typedef struct {
    const kafka_episode **worst; /* by the number of a finding, as is the next one */
    kafka_finding **copies;
    kafka_finding **ranked;
    unsigned matched_count, count, ranked_count;
    uint32_t frames;
} judgment;

/* It has one entry, which a rollback removes. */
static kafka_table judgments = KAFKA_TABLE_OF(judgment, "judgments", .lifetime = KAFKA_LASTING);

static int
compare_frames(const void *a, const void *b)
{
    uint32_t first = ((const kafka_moment *)a)->frame, second = ((const kafka_moment *)b)->frame;

    return (first > second) - (first < second);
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
    if (kept > 1)
        qsort(finding->frames, kept, sizeof *finding->frames, compare_frames);
    return true;
}

static void
copy_and_rank(judgment *result, uint32_t frames)
{
    unsigned count = kafka_finding_count();
    kafka_finding *copy = wmem_alloc_array(kafka_text_scope(), kafka_finding, count);
    GPtrArray *ranked = g_ptr_array_sized_new(count);

    result->copies = wmem_alloc_array(kafka_text_scope(), kafka_finding *, count);
    for (const kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding), copy++) {
        const kafka_episode *harm = finding->number < result->matched_count ? result->worst[finding->number] : NULL;
        *copy = *finding;
        copy->reported = finding;
        copy->advice = kafka_advice_of(finding);
        kafka_name_topics(kafka_text_scope(), copy);
        if (harm && kafka_is_worse(harm, copy->harm))
            copy->harm = harm;
        if (harm)
            copy->severity = MAX(copy->severity, harm->severity);
        result->copies[finding->number] = copy;
        if (!copy->is_provisional && keep_frames(copy, frames))
            g_ptr_array_add(ranked, copy);
    }
    kafka_rank(ranked);
    result->ranked = wmem_memdup(kafka_text_scope(), ranked->pdata, ranked->len * sizeof(void *));
    result->ranked_count = ranked->len;
    result->count = count;
    result->frames = frames;
    g_ptr_array_unref(ranked);
}

void
kafka_judge(const kafka_finding *findings, const kafka_episode *episodes)
{
    judgment *result = kafka_table_get(&judgments, (kafka_key){ 0 });

    result->matched_count = kafka_finding_count();
    result->worst = wmem_alloc0_array(kafka_text_scope(), const kafka_episode *, result->matched_count);

    GHashTable *unexplained = kafka_match_harm(findings, episodes, result->worst);
    for (const kafka_episode *episode = episodes; episode; episode = kafka_table_next(episode))
        if (g_hash_table_contains(unexplained, episode))
            kafka_report_no_progress(episode);
    g_hash_table_unref(unexplained);
    copy_and_rank(result, UINT32_MAX);
}

GPtrArray *
kafka_judged_findings(uint32_t frames)
{
    judgment *result = kafka_table_first(&judgments);
    GPtrArray *findings = g_ptr_array_new();

    if (result && frames < MIN(result->frames, kafka_now.frame))
        copy_and_rank(result, frames);
    for (unsigned i = 0; result && i < result->ranked_count; i++)
        g_ptr_array_add(findings, result->ranked[i]);
    return findings;
}

const kafka_finding *
kafka_as_judged(const kafka_finding *finding)
{
    const judgment *result = kafka_table_first(&judgments);

    return result && finding->number < result->count ? result->copies[finding->number] : finding;
}
