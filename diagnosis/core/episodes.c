/* episodes.c
 * What clients try to do, and how long they fail
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "episodes.h"

#define MAX_RETRY (2 * KAFKA_SECOND) /* from the last setback to the success; a stall shows only at heartbeats */
#define MAX_PAUSE KAFKA_MINUTE       /* after which setbacks are another incident */

#define MIN_ATTEMPTS 3                   /* before the time between them counts: two may be unrelated */
#define MIN_REPEATS  10                  /* short episodes that add up */
#define MIN_FAILURE  (10 * KAFKA_SECOND) /* without success: longer than the failover after a broker dies */

typedef struct {
    kafka_episode current;              /* `count` is 0 if there is none */
    kafka_episode past, routine;        /* the sums of those that have ended: see kafka_failure.is_routine */
    int64_t waited, paused;             /* parts of the current one's `failing` */
    int64_t counted;                    /* the time up to which they are counted */
    int64_t longest_interval, deadline; /* between its setbacks, and by when another one is due */
    int64_t unresolved; /* the number of the last archived episode, if no success has followed it; else 0 */
} history;

static void conclude_history(void *entry);

static kafka_table histories =
    KAFKA_TABLE_OF(history, "failing attempts", .lifetime = 10 * KAFKA_MINUTE, .conclude = conclude_history);
static kafka_table episodes = KAFKA_TABLE_OF(kafka_episode, "episodes", .lifetime = KAFKA_LASTING - 1);
static kafka_table counters = KAFKA_TABLE_OF(int64_t, "counters", .lifetime = KAFKA_LASTING);
static kafka_table clients = KAFKA_TABLE_OF(kafka_progress, "clients", .lifetime = KAFKA_LASTING);
static kafka_table hosts = KAFKA_TABLE_OF(int64_t, "hosts", .lifetime = KAFKA_LASTING); /* times of progress */

void (*kafka_harm_listener)(const kafka_episode *episode, const kafka_failure *setback);

/* --------------------------------------------------------------------------------------------------------- progress */

kafka_progress *
kafka_progress_of(const kafka_client *client)
{
    kafka_progress *progress = kafka_table_get(&clients, (kafka_key){ .first = client });

    progress->client = client;
    return progress;
}

const kafka_progress *
kafka_first_progress(void)
{
    return kafka_table_first(&clients);
}

/* The loopback addresses of both families are one host. */
static kafka_key
host_key(const kafka_client *client)
{
    const char *host = client->host;

    return (kafka_key){ .first = (host[0] == ':' && strcmp(host, "::1") == 0) || strncmp(host, "127.", 4) == 0 ? NULL
                                                                                                               : host };
}

void
kafka_keep_busy(const kafka_client *client, kafka_moment when)
{
    *(int64_t *)kafka_table_get(&hosts, host_key(client)) = when.ns;
}

void
kafka_make_progress(kafka_progress *progress, kafka_activity activity, kafka_moment when)
{
    progress->attempted |= 1U << activity;
    progress->succeeded |= 1U << activity;
    progress->last_success[activity] = when.ns;
    if (activity != KAFKA_CONNECT)
        kafka_keep_busy(progress->client, when);
}

bool
kafka_is_busy_since(const kafka_client *client, int64_t since)
{
    const int64_t *last = kafka_table_find(&hosts, host_key(client));

    return last && *last >= since;
}

/* ---------------------------------------------------------------------------------------------------------- judging */

static kafka_severity
severity_of(const kafka_episode *episode, bool has_ended)
{
    int64_t patience = episode->last.patience;

    if (episode->last.is_by_outcome)
        return has_ended && episode->failing < patience ? KAFKA_NOTE : KAFKA_WARNING;
    if (episode->gravity == KAFKA_LOSSY)
        return KAFKA_ERROR;
    if (!has_ended && (episode->last.gravity != KAFKA_RETRIED || episode->failing >= MAX(patience, MIN_FAILURE)))
        return KAFKA_ERROR;
    if (!has_ended && episode->last.kind == KAFKA_UNANSWERED && episode->closes > 1)
        return KAFKA_WARNING; /* a broker that shuts down accepts no second connection */
    if (episode->gravity == KAFKA_FATAL || (episode->gravity == KAFKA_SUPERSEDED && episode->count > 1))
        return KAFKA_WARNING;
    return episode->failing >= patience ||
                   (episode->count >= MIN_REPEATS && episode->total_failing >= MAX(patience, MIN_FAILURE))
               ? KAFKA_WARNING
               : KAFKA_NOTE;
}

/* A success in the first half may have preceded the failure of everything else. */
static bool
do_others_work(const kafka_episode *episode)
{
    const kafka_progress *progress = kafka_table_find(&clients, (kafka_key){ .first = episode->goal.client });
    kafka_activity activity = episode->activity;

    if (episode->last.has_alternative)
        return true;
    bool is_on_partitions = activity == KAFKA_WRITE || activity == KAFKA_READ || activity == KAFKA_REPLICATE;
    bool is_answered_too = (episode->last.kind & (KAFKA_IDLE | KAFKA_QUEUED)) != 0; /* so a success may be its own */
    if (!progress || !is_on_partitions || is_answered_too)
        return false;
    return progress->last_success[activity] > episode->began.ns + (episode->ended.ns - episode->began.ns) / 2;
}

/* The outcome is what was observed. The severity follows from it, and never the other way round. */
static void
rate(kafka_episode *episode, kafka_moment recovered)
{
    const kafka_failure *last = &episode->last;
    bool has_recovered = recovered.frame != 0;

    episode->recovered = recovered;
    bool is_final = episode->lasts || last->gravity != KAFKA_RETRIED;
    if (episode->gravity == KAFKA_LOSSY || (!has_recovered && is_final))
        episode->outcome = KAFKA_FAILED;
    else
        episode->outcome = has_recovered && !last->ends_in_error ? KAFKA_RECOVERED : KAFKA_UNKNOWN_END;
    episode->severity = severity_of(episode, has_recovered || episode->is_superseded);
    if (last->has_ceiling)
        episode->severity = MIN(episode->severity, last->ceiling);
    if (last->is_optional &&
        kafka_is_busy_since(last->subject.client, episode->began.ns + MIN(episode->failing / 2, KAFKA_MAX_BACKOFF)))
        episode->severity = MIN(episode->severity, last->if_busy);
    /* Other work of its host may be that of other clients, and is no excuse for being refused until the end. */
    bool stays_unreachable = episode->lasts && last->kind == KAFKA_UNREACHABLE;
    bool has_persisted = episode->attempts >= MIN_ATTEMPTS || episode->failing >= MIN_FAILURE;
    if (stays_unreachable && has_persisted && !last->has_ceiling && episode->severity == KAFKA_WARNING)
        episode->severity = KAFKA_ERROR;
}

/* Returns its number. */
static int64_t
archive(const kafka_episode *episode)
{
    int64_t *count = kafka_table_get(&counters, (kafka_key){ 0 });
    kafka_episode *kept = kafka_table_get(&episodes, (kafka_key){ .number = ++*count });

    *kept = *episode;
    rate(kept, episode->recovered);
    return *count;
}

static void
count_open(const history *known, int change)
{
    if (known->current.goal.client)
        kafka_progress_of(known->current.goal.client)->open_episodes += (unsigned)change;
}

static void
conclude_current(history *known)
{
    if (known->current.count > 0) {
        known->current.others_work = do_others_work(&known->current);
        known->current.lasts =
            !known->current.is_superseded && kafka_end_of_part(known->current.ended.frame).ns <= known->deadline;
        known->current.earlier = known->unresolved;
        known->unresolved = archive(&known->current);
        count_open(known, -1);
    }
    known->current.count = 0;
}

static void
conclude_history(void *entry)
{
    history *known = entry;

    if (known->past.count > 0)
        archive(&known->past);
    if (known->routine.count > 0)
        archive(&known->routine);
    known->past.count = known->routine.count = 0;
    conclude_current(known);
}

void
kafka_conclude_episodes(void)
{
    kafka_table_conclude(&histories);
}

kafka_episode *
kafka_first_episode(void)
{
    return kafka_table_first(&episodes);
}

/* --------------------------------------------------------------------------------------------------------- attempts */

/* If not, the client may have succeeded in between, at a broker that is out of view. */
static bool
is_repetition(const kafka_failure *a, const kafka_failure *b)
{
    return a->kind == b->kind && a->error_name == b->error_name && a->subject.broker == b->subject.broker;
}

static bool
is_other_fault(const kafka_episode *episode, const kafka_failure *failure)
{
    if (episode->count == 0)
        return false;
    if (kafka_part_ends_between(episode->ended.frame, failure->since.frame))
        return true;
    if (failure->since.ns - episode->ended.ns <= KAFKA_MAX_BACKOFF)
        return false;
    /* All connections of a host to an endpoint have one goal, so a new way of failing after a silence is one too. */
    return episode->is_superseded || (failure->kind == KAFKA_UNREACHABLE && episode->last.kind == KAFKA_UNREACHABLE &&
                                      failure->detail != episode->last.detail);
}

/* A backoff doubles until it reaches its limit, and has a jitter of up to a half. A single rejection shows none. */
static void
expect_retry(history *known, const kafka_failure *failure)
{
    int64_t interval = failure->until.ns - known->current.ended.ns;

    if (known->current.attempts == 0 && failure->series.count > 1)
        interval /= (int64_t)failure->series.count - 1;
    else if (known->current.attempts == 0 && !(failure->kind & (KAFKA_UNREACHABLE | KAFKA_UNDELIVERED)))
        interval = MIN(interval, MAX_RETRY);

    bool is_doubling = interval / 3 > known->longest_interval / 2;
    known->longest_interval = CLAMP(interval, known->longest_interval, KAFKA_MINUTE * 60);
    if (failure->has_left)
        known->deadline = 0;
    else if (interval > 0)
        known->deadline = MAX(known->deadline,
                              failure->until.ns + known->longest_interval / 2 * (is_doubling ? 5 : 3) + KAFKA_SECOND);
}

static void
count_failing_time(history *known, const kafka_failure *failure)
{
    kafka_episode *episode = &known->current;
    int64_t start = failure->since.ns + failure->excused;
    int64_t end = failure->until.ns + failure->throttle;

    episode->attempts++;
    if (episode->attempts == 1)
        known->counted = start;
    if (start - known->counted <= KAFKA_MAX_BACKOFF || is_repetition(failure, &episode->last))
        known->paused += CLAMP(start - known->counted, 0, KAFKA_MAX_BACKOFF);
    known->waited += MAX(end - MAX(start, known->counted), 0);
    known->counted = MAX(known->counted, end);
    episode->failing = episode->total_failing = known->waited + (episode->attempts >= MIN_ATTEMPTS ? known->paused : 0);
}

static void
end_episode(history *known, kafka_moment when)
{
    kafka_episode *ending = &known->current, *past = ending->last.is_routine ? &known->routine : &known->past;
    int64_t retry = when.ns - ending->ended.ns;
    /* Another partition that merely recovers first has not kept working. */
    if (ending->partition == KAFKA_ABSENT)
        ending->others_work = false;
    else if (ending->attempts <= 2)
        ending->others_work = do_others_work(ending);
    bool is_prompt = retry <= (ending->last.is_by_outcome ? KAFKA_MAX_BACKOFF : MAX_RETRY);
    if (retry >= 0 && is_prompt) {
        ending->failing += retry;
        ending->total_failing = ending->failing;
    }
    bool is_new_attempt = ending->last.has_left || (!is_prompt && when.ns > known->deadline);
    if (retry >= 0 && !is_new_attempt)
        ending->ended = ending->until = when;

    kafka_episode *earlier = kafka_table_find(&episodes, (kafka_key){ .number = known->unresolved });
    while (earlier) {
        rate(earlier, when);
        known->unresolved = earlier->earlier;
        earlier = kafka_table_find(&episodes, (kafka_key){ .number = known->unresolved });
    }
    ending->recovered = when;
    if (past->count == 0) {
        *past = *ending;
    } else {
        if (ending->gravity > past->gravity || (ending->gravity == past->gravity && ending->failing > past->failing)) {
            past->last = ending->last;
            past->from = ending->from;
            past->until = ending->until;
            past->recovered = when;
        }
        if (past->partition != ending->partition)
            past->partition = KAFKA_ABSENT;
        past->ended = ending->ended;
        past->total_failing += ending->total_failing;
        past->failing = MAX(past->failing, ending->failing);
        past->gravity = MAX(past->gravity, ending->gravity);
        past->attempts += ending->attempts;
        past->others_work &= ending->others_work;
        past->count++;
    }
    ending->count = 0;
    count_open(known, -1);
}

void
kafka_fail_at(kafka_goal goal, kafka_failure *failure)
{
    history *known = kafka_table_get(&histories, kafka_key_of_goal(goal));
    kafka_episode *episode = &known->current;
    kafka_moment since = failure->since = failure->since.frame != 0 ? failure->since : failure->when;

    if (failure->until.frame == 0)
        failure->until = failure->when;
    if (since.ns - MAX(known->counted, MAX(known->past.ended.ns, known->routine.ended.ns)) > MAX_PAUSE ||
        is_other_fault(episode, failure)) {
        known->deadline = 0;
        conclude_history(known);
    } else if (episode->count > 0 && failure->is_routine && !episode->last.is_routine) {
        end_episode(known, kafka_later(since, episode->ended)); /* The request itself succeeds again. */
    } else if (episode->count > 0 && !failure->is_routine && episode->last.is_routine) {
        known->deadline = 0;
        conclude_current(known);
    }
    if (episode->count == 0) {
        *episode = (kafka_episode){ .goal = goal,
                                    .activity = goal.activity,
                                    .began = since,
                                    .ended = since,
                                    .first_connection = failure->connection,
                                    .count = 1,
                                    .partition = goal.kind == KAFKA_GOAL_PARTITION ? goal.number : KAFKA_ABSENT };
        known->waited = known->paused = known->longest_interval = known->deadline = 0;
        count_open(known, 1);
        if (!(failure->kind & (KAFKA_LATE | KAFKA_THROTTLED))) /* the response tells by itself what was achieved */
            kafka_progress_of(failure->subject.client)->attempted |= 1U << goal.activity;
    }
    expect_retry(known, failure);
    count_failing_time(known, failure);
    if (episode->attempts == 1 || (failure->until.ns >= episode->ended.ns && failure->gravity >= episode->gravity))
        episode->last = *failure;
    episode->began = episode->from = since.ns < episode->began.ns ? since : episode->began;
    episode->ended = episode->until = kafka_later(failure->until, episode->ended);
    episode->gravity = MAX(episode->gravity, failure->gravity);
    episode->others_work = do_others_work(episode);
    episode->is_superseded = false;
    if (failure->kind == KAFKA_UNANSWERED)
        episode->closes++;
    kafka_harm_listener(episode, failure);
}

kafka_episode *
kafka_open_episode(kafka_goal goal)
{
    history *known = kafka_table_find(&histories, kafka_key_of_goal(goal));

    return known && known->current.count > 0 ? &known->current : NULL;
}

void
kafka_succeed_at(kafka_goal goal, kafka_moment when)
{
    history *known = kafka_table_find(&histories, kafka_key_of_goal(goal));

    if (known && known->current.count > 0)
        end_episode(known, when);
}

void
kafka_supersede(kafka_goal goal)
{
    kafka_episode *episode = kafka_open_episode(goal);

    if (episode)
        episode->is_superseded = true;
}
