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

    for (const char *at = cause->symptoms; at && (at = strstr(at, name)); at += length)
        if ((at == cause->symptoms || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
            return true;
    return false;
}

static bool
explains_error(const kafka_finding *finding, const char *error_name)
{
    return finding->cause->symptoms ? error_name && kafka_has_symptom(finding->cause, error_name)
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

/* ------------------------------------------------------------------------------------------------------------ words */

static void
append_goal(wmem_strbuf_t *text, const kafka_episode *episode)
{
    static const char *const verbs[] = {
        [KAFKA_WRITE] = "write",   [KAFKA_READ] = "read",           [KAFKA_JOIN] = "take part in its group",
        [KAFKA_COMMIT] = "commit", [KAFKA_REPLICATE] = "replicate", [KAFKA_TRANSACT] = "complete a transaction",
    };
    const kafka_failure *last = &episode->last;
    const kafka_subject *subject = &last->subject;

    if (episode->activity == KAFKA_ADMINISTER)
        wmem_strbuf_append_printf(text, "complete %s", kafka_api_name(last->api_key));
    else if (episode->activity == KAFKA_CONNECT && subject->topic)
        wmem_strbuf_append(text, "look up");
    else if (episode->activity == KAFKA_CONNECT)
        wmem_strbuf_append_printf(text, last->name ? "log in to %s" : "get service from %s", subject->broker->label);
    else if (episode->activity == KAFKA_JOIN && subject->group)
        wmem_strbuf_append_printf(text, "take part in the group %s", subject->group);
    else
        wmem_strbuf_append(text, verbs[episode->activity]);
    if (subject->topic && episode->activity != KAFKA_ADMINISTER)
        wmem_strbuf_append_printf(text, episode->activity == KAFKA_WRITE ? " to %s" : " %s", subject->topic->name);
    else if (subject->group && episode->activity == KAFKA_COMMIT)
        wmem_strbuf_append_printf(text, " for the group %s", subject->group);
    if (last->name)
        wmem_strbuf_append_printf(text, " as %s", last->name);
}

/* Rejections are counted for each partition, so the topic may have had more. */
static bool
is_of_partition(const kafka_episode *episode)
{
    return episode->last.kind == KAFKA_REJECTED && episode->last.subject.topic &&
           (episode->activity == KAFKA_WRITE || episode->activity == KAFKA_READ ||
            episode->activity == KAFKA_REPLICATE);
}

char *
kafka_describe_harm(wmem_allocator_t *scope, const kafka_episode *episode)
{
    wmem_strbuf_t *text = wmem_strbuf_new(scope, episode->last.subject.client->label);
    double seconds = kafka_seconds(episode->duration);
    bool is_delay = episode->last.kind & (KAFKA_LATE | KAFKA_THROTTLED);

    wmem_strbuf_append(text, is_delay ? " waited to " : " could not ");
    append_goal(text, episode);
    if (episode->count > 1)
        wmem_strbuf_append_printf(text, " %u times%s,", episode->count,
                                  is_of_partition(episode) ? " in one partition" : "");
    if (episode->duration >= KAFKA_MILLISECOND || episode->count > 1)
        wmem_strbuf_append_printf(text, " for %.*f s%s",
                                  seconds < 1    ? 3
                                  : seconds < 10 ? 1
                                                 : 0,
                                  seconds, episode->count > 1 ? " in all" : "");
    if (episode->gravity == KAFKA_LOSSY)
        wmem_strbuf_append(text, episode->activity == KAFKA_WRITE ? "; these records are not written"
                                                                  : "; it has lost its position");
    else if (episode->outcome == KAFKA_FAILED)
        wmem_strbuf_append(text, ", and does not recover in the capture");
    else if (episode->outcome == KAFKA_UNKNOWN_END)
        wmem_strbuf_append(text, "; the capture does not show how that ended");
    else if (!is_delay)
        wmem_strbuf_append(text, ", and then recovered");
    return wmem_strbuf_finalize(text);
}

const char *
kafka_activity_name(kafka_activity activity)
{
    static const char *const names[] = { "connect", "write",    "read",      "join",
                                         "commit",  "transact", "replicate", "administer" };

    return names[activity];
}

const char *
kafka_outcome_name(kafka_outcome outcome)
{
    static const char *const names[] = { "unknown", "recovered", "failed" };

    return names[outcome];
}

const char *
kafka_severity_name(kafka_severity severity)
{
    static const char *const names[] = { "note", "warning", "error" };

    return names[severity];
}
