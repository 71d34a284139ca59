/* words.c
 * Harm in an operator's words
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "diagnosis/core/node_clients.h"
#include "rejected_batches.h"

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

/* Did an attempt fail? Otherwise it only took long, or its records were lost afterwards. */
static bool
has_failed(const kafka_episode *episode)
{
    return !(episode->last.kind & (KAFKA_DROPPED | KAFKA_LATE | KAFKA_THROTTLED));
}

static bool
is_stall_without_request(const kafka_failure *failure)
{
    return failure->kind == KAFKA_UNDELIVERED && failure->api_key == KAFKA_ABSENT;
}

/* The connection itself was established, and may have been in use for a long time. */
static bool
is_failed_lookup(const kafka_failure *failure)
{
    return failure->api_key == KAFKA_API_METADATA && (failure->kind & (KAFKA_NO_RESPONSE | KAFKA_REJECTED)) != 0;
}

static bool
is_of_share_group(const kafka_failure *stall)
{
    return stall->habit == KAFKA_HOLDING_RECORDS || stall->habit == KAFKA_RENEWING_LOCKS ||
           stall->habit == KAFKA_UNACQUIRED;
}

static bool
is_acknowledging(const kafka_episode *episode)
{
    int16_t api = episode->last.api_key;

    return episode->activity == KAFKA_COMMIT && (api == KAFKA_API_SHARE_FETCH || api == KAFKA_API_SHARE_ACKNOWLEDGE);
}

/* Some clients ignore such an error, and go on using the connection. */
static bool
is_rejected_greeting(const kafka_failure *failure)
{
    return failure->api_key == KAFKA_API_API_VERSIONS && failure->kind == KAFKA_REJECTED;
}

static void
append_goal(wmem_strbuf_t *text, const kafka_episode *episode)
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

    if (episode->activity == KAFKA_REPLICATE && kafka_is_raft_client(subject->client)) {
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
    if (is_acknowledging(episode)) {
        wmem_strbuf_append(text, "acknowledge records");
        if (subject->topic)
            wmem_strbuf_append_printf(text, " of %s", subject->topic->name);
        return;
    }
    if (episode->activity == KAFKA_ADMINISTER || is_rejected_greeting(last))
        wmem_strbuf_append_printf(text, "complete %s requests", kafka_api_name(last->api_key));
    else if (episode->activity == KAFKA_CONNECT && subject->topic)
        wmem_strbuf_append(text, last->kind == KAFKA_REJECTED && last->detail ? "find the leaders of some partitions of"
                                                                              : "find the leaders of");
    else if (episode->activity == KAFKA_CONNECT && is_stall_without_request(last))
        wmem_strbuf_append_printf(text, "exchange data with %s", subject->broker->label);
    else if (is_failed_lookup(last))
        wmem_strbuf_append_printf(text, "get metadata from %s", subject->broker->label);
    else if (episode->activity == KAFKA_CONNECT)
        wmem_strbuf_append_printf(text, last->name ? "log in to %s" : "connect to %s", subject->broker->label);
    else if (episode->activity == KAFKA_JOIN)
        wmem_strbuf_append_printf(text, "%s %s%s",
                                  last->api_key == KAFKA_API_FIND_COORDINATOR ? "find the coordinator of"
                                                                              : "join or stay in",
                                  subject->group ? "the group " : "its group", subject->group ? subject->group : "");
    else
        wmem_strbuf_append(text, verbs[episode->activity]);
    if (subject->topic && episode->activity != KAFKA_ADMINISTER)
        wmem_strbuf_append_printf(text, "%s %s%s", episode->activity == KAFKA_WRITE ? " to" : "",
                                  is_partial(episode) ? "at least one partition of " : "", subject->topic->name);
    else if (subject->group && episode->activity == KAFKA_COMMIT)
        wmem_strbuf_append_printf(text, " the offsets of the group %s", subject->group);
    if (last->name)
        wmem_strbuf_append_printf(text, " as %s", last->name);
}

static void
append_duration(wmem_strbuf_t *text, const char *before, int64_t duration)
{
    double seconds = kafka_seconds(duration);

    int decimals = 0;

    if (seconds < 1)
        decimals = 3;
    else if (seconds < 10)
        decimals = 1;
    wmem_strbuf_append_printf(text, "%s%.*f s", before, decimals, seconds);
}

const char *
kafka_ending_of(const kafka_episode *episode)
{
    bool has_relapsed = kafka_rejected_batches_of(episode).has_relapsed;

    if (episode->last.habit == KAFKA_STEPPING_OVER)
        return "; it probably went on without these records";
    if (episode->gravity == KAFKA_LOSSY && episode->activity != KAFKA_WRITE)
        return "; it lost its position";
    if (episode->gravity == KAFKA_LOSSY)
        return episode->recovered.frame != 0 && !has_relapsed ? "; it recovered, but these records were rejected"
                                                              : "; these records were rejected";
    if (episode->outcome == KAFKA_RECOVERED && has_relapsed) /* the client may have sent their records again */
        return "; its batches were accepted and rejected in turns";
    if (episode->last.has_left)
        return ", then left its group";
    /* The read may be that of another member, and the commit that of a consumer that is being closed. */
    if (episode->outcome == KAFKA_RECOVERED && kafka_is_stall(&episode->last))
        return is_of_share_group(&episode->last) ? "; an acknowledgement followed" : "; a read or a commit followed";
    if (episode->outcome == KAFKA_RECOVERED)
        return episode->recovered.ns <= episode->until.ns ? ", then recovered" : ", and recovered later";
    if (episode->last.habit == KAFKA_GONE) /* the group may have been stopped on purpose */
        return "";
    if (episode->is_superseded)
        return "; a new leader then took over";
    if (!episode->lasts)
        return "; the capture shows no recovery";
    return kafka_is_interim ? ", and has not recovered so far" : ", and had not recovered when the capture ended";
}

/* The response may have an error, so the sentence does not say that the client reached its goal. */
static void
append_delay(wmem_strbuf_t *text, const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;

    if (last->kind == KAFKA_THROTTLED) {
        append_duration(text, " was told to wait ", kafka_duration_of(episode));
        wmem_strbuf_append(text, " in");
    } else {
        append_duration(text, " waited ", kafka_duration_of(episode));
        wmem_strbuf_append(text, " for");
    }
    wmem_strbuf_append_printf(text, " a response to %s", kafka_api_name(last->api_key));
    if (last->subject.topic && has_partitions(episode))
        wmem_strbuf_append_printf(text, " on the topic %s", last->subject.topic->name);
    else if (last->subject.group)
        wmem_strbuf_append_printf(text, " in the group %s", last->subject.group);
    if (last->api_key == KAFKA_API_FETCH && last->excused >= KAFKA_SECOND)
        wmem_strbuf_append(text, ", including its long poll");
    if (episode->count > 1)
        wmem_strbuf_append_printf(text, " (one of at least %u delays)", episode->count);
}

/* In what the ledger has found, and in these habits, every request succeeds. */
static void
append_failure(wmem_strbuf_t *text, const kafka_episode *episode)
{
    static const char *const habits[KAFKA_GONE + 1] = {
        [KAFKA_REPEATING_LAST] = "began several runs with a record that it had already read from",
        [KAFKA_REJOINING] = "kept rejoining the group",
        [KAFKA_NO_PARTITIONS] = "had no partitions in the group",
        [KAFKA_FALLING_BEHIND] = "could not keep up with",
        [KAFKA_STOPPED_FETCHING] = "fetched nothing from",
        [KAFKA_NOT_COMMITTING] = "committed no new offset of",
    };
    const kafka_failure *last = &episode->last;
    const char *habit = habits[last->habit],
               *name = last->subject.topic ? last->subject.topic->name : last->subject.group;

    if (last->habit >= KAFKA_FALLING_BEHIND) {
        wmem_strbuf_append_printf(text, " %s %s-%d", habit ? habit : "made no progress in", name,
                                  last->backlog.partition);
    } else if (habit) {
        wmem_strbuf_append_printf(text, " %s %s", habit, name);
    } else {
        wmem_strbuf_append(text, " could not ");
        append_goal(text, episode);
        wmem_strbuf_append(text, last->kind == KAFKA_QUEUED ? " fast enough" : "");
    }
}

/*
 * Between a few attempts that lie far apart, the client may have succeeded out of view. A failure without a recovery
 * has lasted longer than the moment in which its errors arrived.
 */
static void
append_extent(wmem_strbuf_t *text, const kafka_episode *episode)
{
    int64_t duration = kafka_duration_of(episode);
    bool is_sparse = duration > KAFKA_RETRY_PATIENCE && episode->failing < MIN(duration / 2, KAFKA_RETRY_PATIENCE) &&
                     episode->last.excused == 0;
    bool has_duration = duration >= (episode->outcome == KAFKA_RECOVERED ? KAFKA_MILLISECOND : KAFKA_SECOND);

    if (has_duration)
        append_duration(text, is_sparse ? " in attempts spread over " : " for ", duration);
    if (episode->count > 1)
        wmem_strbuf_append_printf(text, has_duration ? " (one of at least %u failures)" : " (at least %u times)",
                                  episode->count);
}

/* Only records that are rejected for good are counted: the others may be in several of the batches. */
static void
append_rejections(wmem_strbuf_t *text, const kafka_episode *episode, kafka_rejected_batches all)
{
    wmem_strbuf_append(text, " (in all, at least ");
    if (episode->gravity != KAFKA_LOSSY)
        wmem_strbuf_append_printf(text, "%" PRIu64 " rejections)", all.batches);
    else if (all.records < all.batches)
        wmem_strbuf_append_printf(text, "%" PRIu64 " batches)", all.batches);
    else if (all.records == all.batches)
        wmem_strbuf_append_printf(text, "%" PRIu64 " records)", all.records);
    else
        wmem_strbuf_append_printf(text, "%" PRIu64 " records in %" PRIu64 " batches)", all.records, all.batches);
}

char *
kafka_describe_harm(wmem_allocator_t *scope, const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;
    wmem_strbuf_t *text = wmem_strbuf_new(scope, kafka_is_of_group(last) ? "Group " : "");

    wmem_strbuf_append(text, kafka_is_of_group(last) ? last->subject.group : last->subject.client->label);
    if (kafka_node_of_client(last->subject.client))
        text->str[0] = g_ascii_toupper(text->str[0]);
    if (last->kind == KAFKA_DROPPED) {
        wmem_strbuf_append_printf(text, " was told that records were written to %s, but they are lost",
                                  last->subject.topic->name);
    } else if (last->kind & (KAFKA_LATE | KAFKA_THROTTLED)) {
        append_delay(text, episode);
    } else {
        bool is_lasting = last->habit != KAFKA_REPEATING_LAST;
        kafka_rejected_batches rejected = kafka_rejected_batches_of(episode);
        bool has_total = rejected.batches > 1 && (episode->gravity == KAFKA_LOSSY || rejected.has_relapsed);
        append_failure(text, episode);
        if (is_lasting && !(has_total && episode->count > 1)) /* the total replaces the count of episodes */
            append_extent(text, episode);
        if (is_lasting || episode->outcome == KAFKA_RECOVERED)
            wmem_strbuf_append(text, kafka_ending_of(episode));
        if (has_total)
            append_rejections(text, episode, rejected);
        wmem_strbuf_append(text, is_partial(episode) ? "; other partitions or topics worked" : "");
    }
    return wmem_strbuf_finalize(text);
}

unsigned
kafka_stated_in_harm(const kafka_episode *episode)
{
    unsigned stated = kafka_is_of_group(&episode->last) ? KAFKA_SAYS_GROUP : KAFKA_SAYS_CLIENT;

    if (has_failed(episode) && episode->outcome == KAFKA_RECOVERED)
        stated |= KAFKA_SAYS_RECOVERY;
    return stated;
}

bool
kafka_is_failure_to_connect(const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;

    if (episode->activity != KAFKA_CONNECT || !has_failed(episode) || is_rejected_greeting(last))
        return false;
    /* The activity also covers looking up the leaders of a topic, and logging in with a user's name. */
    return !last->subject.topic && !last->name && !is_stall_without_request(last) && !is_failed_lookup(last);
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
