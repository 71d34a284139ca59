/* stalls.c
 * Groups that are alive, but leave records unread or uncommitted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ledger_rules.h"

#include "harm.h"
#include "positions.h"
#include "stall_limits.h"
#include "view.h"

#define MIN_ABSENCE    (10 * KAFKA_SECOND) /* of a whole group, while records are written */
#define CHECK_INTERVAL (2 * KAFKA_SECOND)
#define MIN_WAITS      2 /* commits that show a rhythm */
#define RHYTHM_FACTOR  3 /* by which a wait for a commit must exceed the longest earlier one */
#define MIN_CUTS       3 /* responses that are cut off at one offset, over MIN_ABSENCE */

/* Each heartbeat allows examining this many partitions, so that the work is linear in the capture. */
#define CREDIT    256
#define OVERDRAFT 4000000 /* so that a short capture of any size is examined in full */

static kafka_table credits = KAFKA_TABLE_OF(int64_t, "captures", .lifetime = KAFKA_LASTING);
static kafka_table fetchers = KAFKA_TABLE_OF(kafka_moment, "fetching connections", .has_owners = true);

static int64_t *
credit(void)
{
    return kafka_table_get(&credits, (kafka_key){ 0 });
}

void
kafka_note_fetch_request(const kafka_event *event)
{
    *(kafka_moment *)kafka_table_get(&fetchers, kafka_key_of_connection(event->connection)) = event->now;
}

static kafka_goal
goal_of(const kafka_reading *reading, const kafka_client *client)
{
    return (kafka_goal){ KAFKA_READ, client, reading->goal_topic, reading->partition, KAFKA_GOAL_BACKLOG };
}

static void
end_stall(kafka_reading *reading)
{
    kafka_account *account = reading->subscription->account;

    account->longest_stall = MAX(account->longest_stall, reading->stall.until - reading->stall.since);
    kafka_succeed_at(goal_of(reading, reading->stall.client), kafka_now);
    reading->stall.client = NULL;
}

void
kafka_check_resumption(kafka_reading *reading, bool is_commit)
{
    if (reading->stall.client && (is_commit || reading->stall.habit != KAFKA_NOT_COMMITTING))
        end_stall(reading);
}

/* A consumer that fetches again and is sent elsewhere may go on out of view, so only the length of its stall counts. */
void
kafka_check_empty_response(kafka_reading *reading)
{
    kafka_episode *episode = reading->stall.client ? kafka_open_episode(goal_of(reading, reading->stall.client)) : NULL;
    kafka_habit habit = reading->stall.habit;

    if (reading->is_redirected) {
        bool is_about_fetching = habit != KAFKA_NOT_COMMITTING && habit != KAFKA_LOSING_RESPONSES;
        if (episode && is_about_fetching && episode->failing < episode->last.patience)
            episode->last.has_ceiling = true;
    } else if (reading->limit <= reading->fetched) { /* responses that were cut off had no records of this partition */
        reading->cuts = 0;
        if (!episode)
            return;
        if (habit == KAFKA_LOSING_RESPONSES || (habit == KAFKA_STOPPED_FETCHING && episode->last.backlog.lag == 0))
            end_stall(reading);
    }
}

/* ------------------------------------------------------------------------------------------------- one partition */

typedef struct {
    kafka_reading *reading;
    const kafka_log *log;
    const kafka_member *owner; /* NULL: none is alive */
    kafka_sighting witness;    /* the heartbeat that shows the owner, or else the group, to be alive */
    kafka_moment observed;     /* since then, the capture would have shown any progress */
    kafka_moment asked;        /* the last Fetch request that covers the partition */
    bool is_waiting;           /* for a response of its broker: a long poll, or harm of another kind */
} situation;

/* An incremental Fetch does not list the partitions of its session. A topic without a name may have got one. */
static void
find_last_fetch(situation *now)
{
    const kafka_reading *reading = now->reading;
    const kafka_topic *topic = reading->source_topic;
    const kafka_connection *source = kafka_open_connection(reading->source.connection);
    const kafka_fetched_partition *fetched = source ? kafka_find_fetched(source, topic, reading->partition) : NULL;
    const kafka_moment *last = source ? kafka_table_find(&fetchers, kafka_key_of_connection(source)) : NULL;

    now->asked = reading->source.when;
    if (last && fetched && (kafka_is_in_session(source, fetched) || !topic->has_name))
        now->asked = kafka_later(now->asked, *last);
    now->is_waiting =
        source && source->outstanding && kafka_now.ns - source->outstanding->sent.ns > KAFKA_MAX_FETCH_GAP;
}

/* The commit that follows its last Fetch is part of that work, but it may work longer on what it has fetched ahead. */
static kafka_moment
last_work(const situation *now)
{
    return now->reading->progress.ns - now->asked.ns > MIN_ABSENCE ? now->reading->progress : now->asked;
}

/* A member takes records in the order of their arrival, so it is not idle while it commits older ones. */
static int64_t
busy_until(const situation *now, int64_t arrival)
{
    return now->owner && now->owner->worked_on <= arrival + KAFKA_SECOND ? now->owner->worked : 0;
}

/* A lower bound of the records that the group has yet to read, or has received and not committed. */
static int64_t
waiting_records(const kafka_reading *reading)
{
    bool is_commit_due = reading->committed >= 0 && reading->delivered > reading->committed;
    kafka_position position = is_commit_due ? kafka_committed_position(reading) : kafka_fetched_position(reading);

    if (!position.is_exact && position.offset < 0)
        return 0;
    if (!is_commit_due)
        position.offset = MAX(MAX(position.offset, reading->committed), MAX(reading->first_end, 0));
    return MAX(kafka_lag_from(reading, position.offset), 0);
}

/* It lasts from the frame `began`, but does harm only from the time `since`, when there was work to do. */
static void
raise_stall(const situation *now, kafka_habit habit, kafka_moment began, int64_t since, kafka_moment until,
            const char *detail)
{
    kafka_reading *reading = now->reading;
    kafka_failure failure = kafka_failure_of_reading(reading, habit, now->witness);

    if (!reading->stall.client) {
        reading->stall.client = now->witness.connection.client;
        reading->stall.began = kafka_later(began, now->observed);
        reading->stall.since = MAX(since, reading->stall.began.ns);
    }
    reading->stall.until = until.ns;
    reading->stall.habit = habit;
    failure.detail = detail;
    if (now->owner && now->owner->rejoining.frame != 0)
        failure.when = now->owner->rejoining;
    failure.since = reading->stall.began;
    failure.until = until;
    failure.has_new_owner = now->owner && failure.subject.client != reading->stall.client;
    failure.excused = reading->stall.since - failure.since.ns;
    failure.has_left = now->owner && now->owner->is_leaving;
    failure.patience = now->owner && now->owner->poll_interval > 0 ? now->owner->poll_interval : KAFKA_POLL_INTERVAL;
    failure.has_ceiling =
        habit == KAFKA_GONE ||
        kafka_is_usual_stall(reading->subscription->account, until.ns - reading->stall.since, failure.patience);
    failure.ceiling = KAFKA_NOTE;
    failure.backlog.end = kafka_lag_from(reading, 0);
    failure.backlog.lag = waiting_records(reading);
    failure.series.first = kafka_later(reading->source.when, now->asked);
    failure.series.first_connection = reading->source.connection;
    kafka_fail_at(goal_of(reading, reading->stall.client), &failure);
}

/* A Fetch names no group, so the ledger cannot tie it to a member that sends heartbeats over the other IP version. */
static bool
may_read_at_other_address(const situation *now)
{
    const kafka_client *member = now->witness.connection.client;
    const kafka_client *namesake = member ? kafka_dual_stack_namesake(member) : NULL;

    return namesake && kafka_progress_of(namesake)->last_success[KAFKA_READ] > now->asked.ns;
}

/* The last time at which the group may have fetched the partition without the ledger knowing. */
static kafka_moment
hidden_progress(const situation *now)
{
    const kafka_subscription *subscription = now->reading->subscription;
    const kafka_account *account = subscription->account;
    kafka_moment latest = now->reading->source.when.frame == 0 ? account->nameless_fetch : (kafka_moment){ 0 };

    if (account->is_ambiguous || !account->has_fetched || may_read_at_other_address(now))
        latest = kafka_later(latest, now->log->read_by_others);
    if (account->has_committed && !subscription->has_committed) /* it may pause a topic that it only restores from */
        latest = kafka_later(latest, account->progress);
    return latest;
}

static bool
may_be_unseen(const situation *now, kafka_activity activity)
{
    kafka_connection_ref member = now->witness.connection;

    return member.client && kafka_may_be_out_of_view(member.client, member.broker, activity, KAFKA_NOT_SEEN);
}

/* At a broker, the leader may have moved after the last response that the capture has for the partition. */
static bool
check_unread(const situation *now, kafka_habit habit)
{
    kafka_reading *reading = now->reading;
    int64_t position = MAX(reading->fetched, reading->committed);
    kafka_moment until = now->witness.when, hidden = hidden_progress(now);

    if (position < 0 && reading->first_end < 0)
        reading->first_end = now->log->end;
    if (kafka_end_for(reading, now->log) <= MAX(position, reading->first_end)) {
        reading->waiting = (kafka_moment){ 0 };
        return false;
    }
    if (reading->waiting.ns == 0)
        reading->waiting = kafka_later(habit == KAFKA_AWAITING_REBALANCE ? now->owner->rejoining : now->log->grown.when,
                                       reading->progress);

    bool may_be_read_unseen =
        !now->owner || (!reading->subscription->has_committed && may_be_unseen(now, KAFKA_COMMIT));
    if (may_be_read_unseen && now->log->confirmed.ns < until.ns)
        until = now->log->confirmed;

    int64_t since = MAX(MAX(reading->waiting.ns, now->observed.ns), hidden.ns);
    if (hidden.ns != 0 &&
        now->log->grown.when.ns - hidden.ns < KAFKA_SECOND) /* it may have received the last records */
        return false;
    if (until.ns - now->asked.ns > KAFKA_MAX_FETCH_GAP)
        since = MAX(since, busy_until(now, reading->waiting.ns));
    else if (now->log->grown.connection.broker != reading->source.connection.broker &&
             until.ns - now->log->grown.when.ns < KAFKA_MIN_STALL && reading->limit <= position)
        habit = KAFKA_FETCHING_NOTHING;
    else
        return false;
    if (until.ns - since < KAFKA_MIN_STALL)
        return false;

    kafka_moment began = habit == KAFKA_STOPPED_FETCHING && now->asked.frame != 0 ? last_work(now) : reading->waiting;
    raise_stall(now, habit, kafka_later(began, hidden), since, until,
                "shows that the group is alive, but it does not read the records that wait");
    return true;
}

/* Some applications commit the offset of their last record instead of the next one, so one record may stay due. */
static bool
check_uncommitted(const situation *now)
{
    const kafka_reading *reading = now->reading;
    int64_t until = now->witness.when.ns;
    int64_t since = MAX(MAX(reading->due.from, reading->last_commit.ns), busy_until(now, reading->last_delivery));

    if (reading->committed < 0 || reading->delivered <= reading->committed ||
        reading->due.from < reading->subscription->account->blind.ns || reading->subscription->account->is_ambiguous)
        return false;
    since = MAX(since, now->observed.ns);
    if (until - MAX(since, now->asked.ns) >= KAFKA_MIN_STALL)
        raise_stall(now, KAFKA_STOPPED_FETCHING, last_work(now), MAX(since, now->asked.ns), now->witness.when,
                    "shows that the member is alive, but it neither fetches nor commits what it has received");
    else if (reading->waits >= MIN_WAITS && reading->delivered - 1 > reading->committed &&
             until - since >= MAX(KAFKA_MIN_STALL, RHYTHM_FACTOR * reading->subscription->account->longest_wait))
        raise_stall(now, KAFKA_NOT_COMMITTING, reading->last_commit, since, now->witness.when,
                    "shows that the member is alive, but it no longer commits what it receives");
    else
        return false;
    return true;
}

/*
 * A consumer that is polled keeps fetching, even if there are no records. If it has stopped altogether while records
 * were arriving, that needs neither its commits nor a later end of the partition.
 */
static bool
check_not_fetching(const situation *now)
{
    const kafka_reading *reading = now->reading;
    int64_t until = now->witness.when.ns;
    int64_t fetched = MAX(now->asked.ns, kafka_progress_of(now->witness.connection.client)->last_success[KAFKA_READ]);
    int64_t since = MAX(MAX(fetched, now->observed.ns), now->owner->worked);
    bool has_stopped_after_records =
        reading->last_delivery != 0 && fetched - reading->last_delivery <= KAFKA_MAX_FETCH_GAP;

    if (until - since < KAFKA_MIN_STALL || !has_stopped_after_records)
        return false;
    if (reading->subscription->account->is_ambiguous || !kafka_open_connection(reading->source.connection) ||
        may_read_at_other_address(now))
        return false;
    raise_stall(now, KAFKA_STOPPED_FETCHING, last_work(now), since, now->witness.when,
                "shows that the member is alive, but it is no longer seen to fetch");
    return true;
}

/* That the previous owner has fetched the partition shows that its leader is in view. */
static void
check_neglected(const situation *now)
{
    const kafka_reading *reading = now->reading;
    const kafka_client *client = now->witness.connection.client;

    if (reading->source.when.frame != 0 && !(kafka_progress_of(client)->attempted & 1U << KAFKA_READ) &&
        now->witness.when.ns - MAX(now->observed.ns, reading->progress.ns) >= KAFKA_MIN_STALL &&
        !may_read_at_other_address(now))
        raise_stall(now, KAFKA_OTHER_HABIT, reading->progress, 0, now->witness.when,
                    "shows that the member is alive, but it is not seen to fetch what was assigned to it");
    else if (reading->stall.client && reading->stall.habit == KAFKA_OTHER_HABIT && now->asked.ns > reading->stall.until)
        end_stall(now->reading);
}

void
kafka_check_cut_response(const kafka_event *event, kafka_account *account)
{
    const kafka_connection *connection = event->connection;

    for (const kafka_fetched_partition *at = kafka_first_fetched(connection); at; at = kafka_next_fetched(at)) {
        kafka_reading *reading = kafka_reading_of(kafka_subscription_of(account, at->topic), at->partition);
        situation now = { .reading = reading,
                          .log = kafka_find_log(account->cluster, at->topic, at->partition),
                          .witness = kafka_sighting_of(connection, event->now) };
        if (!kafka_is_in_session(connection, at))
            continue;
        reading->cuts++;
        if (reading->cuts == 1)
            reading->first_cut = event->now;
        if (reading->cuts >= MIN_CUTS && event->now.ns - reading->first_cut.ns >= MIN_ABSENCE)
            raise_stall(&now, KAFKA_LOSING_RESPONSES, reading->first_cut, 0, event->now,
                        "is another Fetch response that the end of its connection cuts off");
    }
}

/* Why no living member reads the partition; KAFKA_OTHER_HABIT if one outside the capture may. */
static kafka_habit
reason_without_owner(const kafka_reading *reading, const kafka_member *silent)
{
    const kafka_subscription *subscription = reading->subscription;
    const kafka_account *account = subscription->account;
    bool sees_all = kafka_would_show_all_clients() && !account->has_rack;

    if (account->assigned_in != 0 && subscription->assigned_in == account->assigned_in &&
        reading->assigned_in != account->assigned_in)
        return KAFKA_UNASSIGNED;
    if (silent && silent->generation == account->generation && (account->generation != 0 || sees_all))
        return KAFKA_SILENT_OWNER;
    return sees_all && subscription->used >= account->changed ? KAFKA_UNCLAIMED : KAFKA_OTHER_HABIT;
}

/* May the capture lack its latest fetches, or are they failing for a reason of their own? */
static bool
has_trouble_at_source(const kafka_reading *reading)
{
    const kafka_sighting *source = &reading->source;

    if (source->when.frame == 0)
        return false;
    if (kafka_has_gap_after(source->connection, source->when.frame))
        return true;

    kafka_goal goal =
        kafka_goal_of_partition(KAFKA_READ, source->connection.client, reading->source_topic, reading->partition);
    return kafka_open_episode(goal) != NULL;
}

/* A broker sees no Fetch of a member that reads from a follower. Only a repeated commit shows that it does not. */
static bool
may_read_elsewhere(const situation *now)
{
    const kafka_reading *reading = now->reading;
    bool only_commits = reading->advance != 0 && reading->source.when.frame == 0;
    bool may_have_other_rack = now->owner && reading->subscription->account->has_rack &&
                               reading->source.connection.client != now->witness.connection.client;

    return reading->is_redirected || ((only_commits || may_have_other_rack) && may_be_unseen(now, KAFKA_READ));
}

/* Returns what is known of a partition without regard to its owner. */
static situation
situation_of(kafka_reading *reading, const kafka_log *log)
{
    situation now = { .reading = reading, .log = log, .witness = reading->subscription->account->heartbeat };

    find_last_fetch(&now);
    return now;
}

static void
check_situation(situation now)
{
    kafka_reading *reading = now.reading;
    const kafka_account *account = reading->subscription->account;
    const kafka_member *member = kafka_owner_of_reading(reading);

    now.observed = account->blind;
    if (member && account->heartbeat.when.ns - member->heartbeat.when.ns <= KAFKA_MAX_HEARTBEAT_GAP) {
        now.owner = member;
        now.witness = member->heartbeat;
        now.observed = kafka_later(now.observed, kafka_later(member->seen_since, reading->owned_since));
    }
    if (reading->stall.client && reading->stall.habit != KAFKA_FETCHING_NOTHING && reading->cuts == 0 &&
        busy_until(&now, MAX(reading->waiting.ns, reading->last_delivery)) > reading->stall.until)
        end_stall(reading);

    kafka_habit habit = now.owner ? KAFKA_STOPPED_FETCHING : reason_without_owner(reading, member);
    if (habit == KAFKA_SILENT_OWNER) {
        now.witness.connection.client = member->heartbeat.connection.client;
        now.witness.connection.host = member->heartbeat.connection.host;
    }
    if (habit == KAFKA_OTHER_HABIT || now.is_waiting || may_read_elsewhere(&now) || has_trouble_at_source(reading)) {
        reading->waiting = (kafka_moment){ 0 };
        return;
    }

    bool is_rejoining = now.owner && member->rejoining.ns != 0;
    if (check_unread(&now, is_rejoining ? KAFKA_AWAITING_REBALANCE : habit))
        return;
    if (!now.owner || is_rejoining)
        return;
    if (check_uncommitted(&now) || check_not_fetching(&now))
        return;
    check_neglected(&now);
}

static void
check_partition(kafka_reading *reading, const kafka_log *log)
{
    check_situation(situation_of(reading, log));
}

/* A group that commits a partition is meant to go on with it, unlike a tool that has looked at some records. */
static void
check_absence(kafka_reading *reading, const kafka_log *log)
{
    const kafka_account *account = reading->subscription->account;
    situation now = situation_of(reading, log);
    kafka_moment since = kafka_later(kafka_later(account->heartbeat.when, account->progress), now.asked);

    check_situation(now);
    if (reading->stall.client || account->is_ambiguous)
        return;

    bool has_unread =
        reading->committed >= 0 && reading->fetched >= 0 && log->end > MAX(reading->fetched, reading->committed);
    if (has_unread && !kafka_part_ends_between(since.frame, log->grown.when.frame) &&
        log->grown.when.ns - since.ns >= MIN_ABSENCE)
        raise_stall(&now, KAFKA_GONE, since, 0, log->grown.when, "is the group's last heartbeat in the capture");
}

/* ------------------------------------------------------------------------------------------------------- a group */

static void
check_all(kafka_account *account, void (*check)(kafka_reading *reading, const kafka_log *log))
{
    int64_t *balance = credit();

    if (*balance < -OVERDRAFT)
        return;
    account->checked = kafka_now.ns;
    for (kafka_subscription *subscription = kafka_first_subscription(account); subscription;
         subscription = kafka_next_owned(subscription)) {
        --*balance;
        for (const kafka_log *log = kafka_first_log(account->cluster, subscription->topic); log;
             log = kafka_next_owned(log), --*balance)
            check(kafka_reading_of(subscription, (int32_t)kafka_key_of(log)->number), log);
    }
}

void
kafka_check_stalls(kafka_account *account)
{
    *credit() += CREDIT;
    if (kafka_now.ns - account->checked >= CHECK_INTERVAL)
        check_all(account, check_partition);
}

static void
check_if_stalled(kafka_reading *reading, const kafka_log *log)
{
    if (reading->stall.client)
        check_partition(reading, log);
}

void
kafka_check_departure(const kafka_event *event, kafka_account *account, kafka_member *member)
{
    if (!member || kafka_progress_of(event->connection->client)->open_episodes == 0 ||
        event->now.ns - member->heartbeat.when.ns > KAFKA_MAX_HEARTBEAT_GAP)
        return;
    member->heartbeat = kafka_sighting_at(event);
    member->is_leaving = true;
    check_all(account, check_if_stalled);
    member->is_leaving = false;
}

void
kafka_conclude_stalls(kafka_account *account)
{
    *credit() += CREDIT;
    if (account->heartbeat.when.frame != 0)
        check_all(account, check_absence);
}
