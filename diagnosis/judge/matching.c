/* matching.c
 * Which finding explains which episode
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "matching.h"

#include "catalog.h"

#define MAX_DISTANCE (5 * KAFKA_SECOND) /* a heartbeat interval or a backoff may lie between cause and effect */

typedef struct {
    const kafka_finding *finding;
    kafka_period period;
    const kafka_episode *worst;
} harm_search;

typedef struct {
    const kafka_episode *episode;
    bool is_explained;
} cause_search;

static kafka_period
period_of_frames(const kafka_finding *finding)
{
    kafka_period period = { finding->first.ns, finding->last.ns };

    for (unsigned i = 0; i < finding->frame_count; i++)
        if (finding->frames[i].ns > 0)
            period = (kafka_period){ MIN(period.start, finding->frames[i].ns), MAX(period.end, finding->frames[i].ns) };
    return period;
}

kafka_period
kafka_period_of(const kafka_finding *finding)
{
    kafka_period period = period_of_frames(finding);

    if (finding->harm)
        period = (kafka_period){ MIN(period.start, finding->harm->began.ns),
                                 MAX(period.end, kafka_period_of_episode(finding->harm).end) };
    return period;
}

bool
kafka_periods_overlap(kafka_period a, kafka_period b)
{
    return a.start <= b.end + MAX_DISTANCE && b.start <= a.end + MAX_DISTANCE;
}

/* A rejection among the finding's harm does not date it, because that may be the very error in question. */
bool
kafka_has_ended_before(int64_t end, const kafka_finding *finding)
{
    const kafka_episode *harm = finding->harm;
    kafka_period period =
        harm && harm->last.kind != KAFKA_REJECTED ? kafka_period_of(finding) : period_of_frames(finding);
    /* A node hands over its partitions before it closes its connections. */
    bool follows_errors = finding->cause->follows_its_errors || finding->cause->is_cluster_wide;

    return end < period.start && (end + MAX_DISTANCE < period.start || !follows_errors);
}

bool
kafka_reaches(const kafka_finding *finding, const kafka_subject *subject, const kafka_episode *harm)
{
    const kafka_broker *origin = finding->subject.broker ? finding->subject.broker : finding->first_broker;

    /* A response that has arrived, however late, was not held up by what a node does afterwards. */
    if (harm && harm->last.kind == KAFKA_LATE && finding->cause->is_cluster_wide && harm->ended.ns < finding->first.ns)
        return false;
    if (kafka_subjects_match(&finding->subject, subject))
        return true;
    if (!finding->cause->is_cluster_wide ||
        (origin && subject->broker && kafka_clusters_differ(origin, subject->broker)))
        return false;
    return !harm || finding->settled.frame == 0 || harm->began.ns <= finding->settled.ns;
}

bool
kafka_is_worse(const kafka_episode *a, const kafka_episode *b)
{
    if (!b)
        return true;
    if (a->severity != b->severity)
        return a->severity > b->severity;
    return a->total_failing != b->total_failing ? a->total_failing > b->total_failing : a->count > b->count;
}

/* Whoever and whenever they are about: can findings like this one explain episodes like that one? */
static bool
can_explain(const kafka_finding *finding, const kafka_failure *last)
{
    if (!(finding->cause->explains & last->kind))
        return false;
    if (last->kind != KAFKA_REJECTED)
        return true;
    if (!last->error_name)
        return !finding->error_name && !finding->cause->symptoms;
    return finding->error_name == last->error_name || kafka_has_symptom(finding->cause, last->error_name);
}

/* Each error in a Produce response has a topic, so the same code without one was in the response to another request. */
static bool
is_of_other_request(const kafka_finding *finding, const kafka_failure *last)
{
    return last->api_key == KAFKA_API_PRODUCE && last->subject.topic && !finding->subject.topic && last->error_name &&
           finding->error_name == last->error_name;
}

static bool
explains(const kafka_finding *finding, kafka_period period, const kafka_episode *episode)
{
    if (episode->last.error_name && kafka_has_ended_before(episode->ended.ns, finding))
        return false;
    if (finding->cause->needs_own_request && episode->last.kind != KAFKA_REJECTED && !episode->last.has_violation)
        return false;
    return !is_of_other_request(finding, &episode->last) &&
           kafka_periods_overlap(period, kafka_period_of_episode(episode)) &&
           kafka_reaches(finding, &episode->last.subject, episode);
}

/* The worst episodes come first. */
static bool
try_episode(void *episode, void *data)
{
    harm_search *search = data;

    if (!kafka_is_worse(episode, search->worst))
        return true;
    if (explains(search->finding, search->period, episode))
        search->worst = episode;
    return search->worst == episode;
}

static bool
try_finding(void *finding, void *data)
{
    cause_search *search = data;

    search->is_explained = search->is_explained || explains(finding, kafka_period_of(finding), search->episode);
    return search->is_explained;
}

static void
match_shelves(kafka_shelf *findings, kafka_shelf *episodes, const kafka_episode **worst, GHashTable *unexplained)
{
    const kafka_finding *sample = findings->items->pdata[0];
    bool is_cluster_wide = sample->cause->is_cluster_wide;

    if (!can_explain(sample, &((const kafka_episode *)episodes->items->pdata[0])->last))
        return;
    for (unsigned i = 0; i < findings->items->len; i++) {
        const kafka_finding *finding = findings->items->pdata[i];
        harm_search search = { finding, kafka_period_of(finding), worst[finding->number] };
        kafka_visit_matches(episodes, is_cluster_wide ? NULL : &finding->subject, try_episode, &search);
        worst[finding->number] = search.worst;
    }
    for (unsigned i = 0; i < episodes->items->len; i++) {
        cause_search search = { episodes->items->pdata[i], false };
        if (search.episode->severity == KAFKA_NOTE)
            break;
        if (g_hash_table_contains(unexplained, search.episode))
            kafka_visit_matches(findings, is_cluster_wide ? NULL : &search.episode->last.subject, try_finding, &search);
        if (search.is_explained)
            g_hash_table_remove(unexplained, search.episode);
    }
}

/* The worst comes first, and of equal ones the latest. */
static int
compare_harm(const void *first, const void *second)
{
    const kafka_episode *a = *(const kafka_episode *const *)first, *b = *(const kafka_episode *const *)second;

    if (kafka_is_worse(a, b))
        return -1;
    return kafka_is_worse(b, a) || kafka_key_of(b)->number > kafka_key_of(a)->number ? 1 : -1;
}

GHashTable *
kafka_match_harm(const kafka_finding *findings, const kafka_episode *episodes, const kafka_episode **worst)
{
    GPtrArray *causes = kafka_new_catalog(), *harms = kafka_new_catalog();
    GHashTable *unexplained = g_hash_table_new(NULL, NULL);

    for (const kafka_finding *finding = findings; finding; finding = kafka_table_next(finding))
        if (finding->cause->explains && !finding->is_provisional)
            kafka_add_to_catalog(causes, (uintptr_t)finding->cause, finding->error_name, finding, &finding->subject);
    for (const kafka_episode *episode = episodes; episode; episode = kafka_table_next(episode)) {
        kafka_add_to_catalog(harms, episode->last.kind, episode->last.error_name, episode, &episode->last.subject);
        if (episode->severity != KAFKA_NOTE)
            g_hash_table_add(unexplained, (void *)episode);
    }
    for (unsigned i = 0; i < harms->len; i++) {
        g_ptr_array_sort(((kafka_shelf *)harms->pdata[i])->items, compare_harm);
        for (unsigned j = 0; j < causes->len; j++)
            match_shelves(causes->pdata[j], harms->pdata[i], worst, unexplained);
    }
    g_ptr_array_unref(causes);
    g_ptr_array_unref(harms);
    return unexplained;
}
