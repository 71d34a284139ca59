/* words.c
 * Harm in an operator's words
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "words.h"

#include "diagnosis/core/analyzer.h"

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
