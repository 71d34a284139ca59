/* words.c
 * Harm in an operator's words
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "diagnosis/core/node_clients.h"

#define MAX_NAMED 3 /* clients */

static bool
has_partitions(const kafka_episode *episode)
{
    return episode->activity == KAFKA_WRITE || episode->activity == KAFKA_READ || episode->activity == KAFKA_REPLICATE;
}

/* Its own partition is not named, because others may have failed too. */
static bool
is_partial(const kafka_episode *episode)
{
    return episode->others_work && has_partitions(episode);
}

static void
append_goal(wmem_strbuf_t *text, const kafka_episode *episode, bool is_delay)
{
    static const char *const verbs[] = {
        [KAFKA_WRITE] = "write",
        [KAFKA_READ] = "read",
        [KAFKA_COMMIT] = "commit",
        [KAFKA_REPLICATE] = "replicate",
        [KAFKA_TRANSACT] = "complete a transaction",
    };
    const kafka_failure *last = &episode->last;
    const kafka_subject *subject = &last->subject;
    const kafka_sending_node *node = kafka_node_of_client(subject->client);

    if (episode->activity == KAFKA_REPLICATE && node && node->raft_client == subject->client) {
        wmem_strbuf_append(text, "fetch the metadata log from the controller");
        return;
    }
    if (episode->goal.kind == KAFKA_GOAL_TOPIC && episode->partition != KAFKA_ABSENT) {
        wmem_strbuf_append_printf(text, "find the leader of %s-%d", subject->topic->name, episode->partition);
        return;
    }
    if (last->habit == KAFKA_REFETCHING && episode->partition != KAFKA_ABSENT) { /* it does receive records */
        wmem_strbuf_append_printf(text, "get past offset %" PRId64 " of %s-%d", last->offset, subject->topic->name,
                                  episode->partition);
        return;
    }
    if (episode->activity == KAFKA_ADMINISTER)
        wmem_strbuf_append_printf(text, is_delay ? "get %s responses" : "complete %s requests",
                                  kafka_api_name(last->api_key));
    else if (episode->activity == KAFKA_CONNECT && subject->topic)
        wmem_strbuf_append(text, last->kind == KAFKA_REJECTED && last->detail ? "find the leaders of some partitions of"
                                                                              : "find the leaders of");
    else if (episode->activity == KAFKA_CONNECT && last->kind == KAFKA_UNDELIVERED && last->api_key == KAFKA_ABSENT)
        wmem_strbuf_append_printf(text, "exchange data with %s", subject->broker->label);
    else if (episode->activity == KAFKA_CONNECT)
        wmem_strbuf_append_printf(text, last->name ? "log in to %s" : "connect to %s", subject->broker->label);
    else if (episode->activity == KAFKA_JOIN)
        wmem_strbuf_append_printf(text, "%s %s%s",
                                  last->api_key == KAFKA_API_FIND_COORDINATOR ? "find the coordinator of"
                                  : is_delay                                  ? "hear from the coordinator of"
                                                                              : "join or stay in",
                                  subject->group ? "the group " : "its group", subject->group ? subject->group : "");
    else
        wmem_strbuf_append(text, verbs[episode->activity]);
    if (subject->topic && episode->activity != KAFKA_ADMINISTER)
        wmem_strbuf_append_printf(text, "%s %s%s", episode->activity == KAFKA_WRITE ? " to" : "",
                                  !is_delay && is_partial(episode) ? "part of " : "", subject->topic->name);
    else if (subject->group && episode->activity == KAFKA_COMMIT)
        wmem_strbuf_append_printf(text, " the offsets of the group %s", subject->group);
    if (last->name)
        wmem_strbuf_append_printf(text, " as %s", last->name);
}

/* Rejections are counted for each partition, so the topic may have had more. */
static bool
is_of_partition(const kafka_episode *episode)
{
    return episode->last.kind == KAFKA_REJECTED && episode->last.subject.topic && has_partitions(episode);
}

static void
append_victims(wmem_strbuf_t *text, const kafka_episode *episode)
{
    GPtrArray *clients = g_ptr_array_new();

    if (!episode->last.subject.client->id)
        kafka_add_cut_off_clients(episode, clients);
    if (clients->len == 0)
        g_ptr_array_add(clients, (void *)episode->last.subject.client);
    for (unsigned i = 0; i < MIN(clients->len, MAX_NAMED); i++) {
        const char *separator = i + 1 == clients->len ? " and " : ", ";
        wmem_strbuf_append_printf(text, "%s%s", i > 0 ? separator : "", ((kafka_client *)clients->pdata[i])->label);
    }
    if (clients->len > MAX_NAMED)
        wmem_strbuf_append_printf(text, " and %u more", clients->len - MAX_NAMED);
    if (kafka_node_of_client(clients->pdata[0]))
        text->str[0] = g_ascii_toupper(text->str[0]);
    g_ptr_array_unref(clients);
}

/* A failure without an end has lasted longer than the moment in which its errors arrived. */
static bool
has_duration(const kafka_episode *episode)
{
    return episode->duration >=
           (episode->outcome == KAFKA_FAILED && episode->count == 1 ? KAFKA_SECOND : KAFKA_MILLISECOND);
}

static void
append_duration(wmem_strbuf_t *text, const char *before, int64_t duration)
{
    double seconds = kafka_seconds(duration);

    wmem_strbuf_append_printf(text, "%s%.*f s", before, seconds < 1 ? 3 : seconds < 10 ? 1 : 0, seconds);
}

static const char *
ending_of(const kafka_episode *episode, bool is_delay)
{
    if (episode->gravity == KAFKA_LOSSY)
        return episode->activity == KAFKA_WRITE ? "; these records were not written" : "; it lost its position";
    if (episode->outcome == KAFKA_FAILED)
        return ", and had not recovered when the capture ended";
    if (episode->outcome == KAFKA_UNKNOWN_END)
        return "; the capture does not show how that ended";
    return is_delay ? "" : ", then recovered";
}

/* What the ledger has found is no failed attempt. */
static char *
describe_backlog(wmem_allocator_t *scope, const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;
    wmem_strbuf_t *text = wmem_strbuf_new(scope, kafka_is_of_group(last) ? "Group " : "");

    wmem_strbuf_append_printf(text, "%s %s %s-%d",
                              kafka_is_of_group(last) ? last->subject.group : last->subject.client->label,
                              last->habit == KAFKA_FALLING_BEHIND ? "could not keep up with" : "made no progress in",
                              last->subject.topic->name, last->backlog.partition);
    append_duration(text, episode->count > 1 ? " for up to " : " for ", episode->longest);
    wmem_strbuf_append(text, ending_of(episode, false));
    return wmem_strbuf_finalize(text);
}

/* Nor are these habits, in which every request succeeds. NULL for others. */
static char *
describe_habit(wmem_allocator_t *scope, const kafka_episode *episode)
{
    static const char *const phrases[KAFKA_FALLING_BEHIND] = {
        [KAFKA_REPEATING_LAST] = "began each run with a record that it had already read from",
        [KAFKA_REDELIVERED] = "did not accept records that it received again and again from",
        [KAFKA_REJOINING] = "kept rejoining the group",
        [KAFKA_NO_PARTITIONS] = "had no partitions in the group",
    };
    const kafka_subject *subject = &episode->last.subject;

    if (!phrases[episode->last.habit])
        return NULL;

    wmem_strbuf_t *text = wmem_strbuf_new(scope, subject->client->label);
    wmem_strbuf_append_printf(text, " %s %s", phrases[episode->last.habit],
                              subject->topic ? subject->topic->name : subject->group);
    if (!subject->topic)
        append_duration(text, " for ", episode->longest);
    if (!subject->topic || episode->outcome == KAFKA_RECOVERED)
        wmem_strbuf_append(text, ending_of(episode, false));
    return wmem_strbuf_finalize(text);
}

char *
kafka_describe_harm(wmem_allocator_t *scope, const kafka_episode *episode)
{
    if (kafka_has_backlog(&episode->last))
        return describe_backlog(scope, episode);
    if (episode->last.kind == KAFKA_DROPPED)
        return wmem_strdup_printf(scope, "%s was told that records were written to %s, but they are lost",
                                  episode->last.subject.client->label, episode->last.subject.topic->name);

    char *habit = describe_habit(scope, episode);
    if (habit)
        return habit;

    wmem_strbuf_t *text = wmem_strbuf_new(scope, "");
    bool is_delay = episode->last.kind & (KAFKA_LATE | KAFKA_THROTTLED);

    append_victims(text, episode);
    if (is_delay)
        append_duration(text, " waited ", episode->duration);
    wmem_strbuf_append(text, !is_delay ? " could not " : episode->count > 1 ? " in total to " : " to ");
    append_goal(text, episode, is_delay);
    if (episode->last.kind == KAFKA_QUEUED)
        wmem_strbuf_append(text, " fast enough");
    if (!is_delay && has_duration(episode))
        append_duration(text, " for ", episode->duration);
    if (episode->count > 1)
        wmem_strbuf_append_printf(text,
                                  is_delay                ? " (%u delays%s)"
                                  : has_duration(episode) ? " in total (%u times%s)"
                                                          : " (%u times%s)",
                                  episode->count, is_of_partition(episode) ? " in one partition" : "");
    wmem_strbuf_append(text, ending_of(episode, is_delay));
    if (!is_delay && is_partial(episode))
        wmem_strbuf_append(text, "; other partitions kept working");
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
