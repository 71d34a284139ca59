/* matching.c
 * Which finding explains which episode
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "matching.h"

#include "diagnosis/core/analyzer.h"

#define MAX_DISTANCE (5 * KAFKA_SECOND) /* a heartbeat interval or a backoff may lie between cause and effect */

typedef struct {
    kafka_finding *finding;
    kafka_period period;
    GHashTable *explained;
} search;

kafka_period
kafka_period_of(const kafka_finding *finding)
{
    kafka_period period = { finding->first.ns, finding->last.ns };

    for (unsigned i = 0; i < finding->frame_count; i++)
        if (finding->frames[i].ns > 0)
            period = (kafka_period){ MIN(period.start, finding->frames[i].ns), MAX(period.end, finding->frames[i].ns) };
    if (finding->harm)
        period = (kafka_period){ MIN(period.start, finding->harm->began.ns), MAX(period.end, finding->harm->ended.ns) };
    return period;
}

bool
kafka_periods_overlap(kafka_period a, kafka_period b)
{
    return a.start <= b.end + MAX_DISTANCE && b.start <= a.end + MAX_DISTANCE;
}

bool
kafka_reaches(const kafka_finding *finding, const kafka_subject *subject, const kafka_episode *harm)
{
    const kafka_broker *origin = finding->subject.broker ? finding->subject.broker : finding->first_broker;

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
    return !b || (a->severity != b->severity ? a->severity > b->severity : a->duration > b->duration);
}

bool
kafka_has_symptom(const kafka_cause *cause, const char *name)
{
    size_t length = strlen(name);

    for (const char *at = cause->error_names; at && (at = strstr(at, name)); at += length)
        if ((at == cause->error_names || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
            return true;
    return kafka_explains_error(cause->id, name);
}

static bool
explains_error(const kafka_finding *finding, const char *error_name)
{
    return kafka_has_symptoms(finding->cause->id) ? error_name && kafka_has_symptom(finding->cause, error_name)
                                                  : finding->error_name == error_name;
}

static void
try_episode(void *item, void *data)
{
    const kafka_episode *episode = item;
    const search *with = data;
    kafka_finding *finding = with->finding;

    if (!(finding->cause->explains & episode->last.kind) || !kafka_reaches(finding, &episode->last.subject, episode) ||
        !kafka_periods_overlap(with->period, kafka_period_of_episode(episode)) ||
        (episode->last.kind == KAFKA_REJECTED && !explains_error(finding, episode->last.error_name)))
        return;
    g_hash_table_add(with->explained, item);
    finding->severity = MAX(finding->severity, episode->severity);
    if (kafka_is_worse(episode, finding->harm))
        finding->harm = episode;
}

void
kafka_explain_harm(void (*on_unexplained)(const kafka_episode *episode))
{
    kafka_subject_index *episodes = kafka_new_subject_index();
    GHashTable *explained = g_hash_table_new(NULL, NULL);

    kafka_conclude_episodes();
    for (kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode))
        kafka_add_to_index(episodes, &episode->last.subject, episode);
    for (kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding))
        if (finding->cause->explains)
            kafka_visit_matches(episodes, finding->cause->is_cluster_wide ? NULL : &finding->subject, try_episode,
                                &(search){ finding, kafka_period_of(finding), explained });
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode))
        if (!g_hash_table_contains(explained, episode))
            on_unexplained(episode);
    g_hash_table_unref(explained);
    kafka_free_subject_index(episodes);
}
