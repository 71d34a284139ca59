/* share_stalls.c
 * Share groups that finish no record of a partition, although some wait
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_stalls.h"

#include "members.h"
#include "stall_limits.h"
#include "view.h"

#define CHECK_INTERVAL KAFKA_SECOND
#define CREDIT         256                 /* Each message allows examining this many queues and locks. */
#define MAX_WRITE_GAP  (10 * KAFKA_SECOND) /* In a longer one, another broker may have led the partition. */

typedef struct {
    kafka_sighting request; /* its last one */
    int64_t progress;       /* its last one in any partition */
} member;

typedef struct {
    int64_t checked;
    int64_t debt; /* It keeps the work linear in the capture. */
} schedule;

static kafka_table members = KAFKA_TABLE_OF(member, "members of share groups", .has_owners = true); /* by client */
static kafka_table schedules = KAFKA_TABLE_OF(schedule, "captures", .lifetime = KAFKA_LASTING);

static member *
member_of(const kafka_account *account, const kafka_client *client)
{
    return kafka_table_get(&members, (kafka_key){ kafka_owner_of(account), client, 0 });
}

void
kafka_note_share_member(const kafka_event *event, const kafka_account *account)
{
    member_of(account, event->connection->client)->request = kafka_sighting_at(event);
}

static kafka_goal
goal_of(const kafka_queue *queue)
{
    return (kafka_goal){ KAFKA_READ, queue->stall.client, kafka_key_of(queue)->second, queue->partition,
                         KAFKA_GOAL_BACKLOG };
}

void
kafka_note_queue_progress(const kafka_event *event, kafka_queue *queue)
{
    kafka_account *account = queue->account;

    member_of(account, event->connection->client)->progress = event->now.ns;
    queue->progress = event->now;
    queue->held = queue->waiting = (kafka_moment){ 0 };
    if (!queue->stall.client)
        return;
    account->longest_stall = MAX(account->longest_stall, queue->stall.until - queue->stall.since);
    kafka_succeed_at(goal_of(queue), event->now);
    queue->stall.client = NULL;
}

/* -------------------------------------------------------------------------------------------------------- one queue */

typedef struct {
    kafka_habit habit;
    kafka_sighting witness;
    kafka_sighting locked; /* the last delivery or renewal of `offset` */
    kafka_moment began, until;
    int64_t since;  /* when there were records that had to wait */
    int64_t offset; /* the lowest one that is held, or KAFKA_ABSENT */
    bool is_only_note;
} suspicion;

/* A group with long locks expects its records to take long. */
static bool
raise_stall(kafka_queue *queue, suspicion found)
{
    const kafka_account *account = queue->account;
    const kafka_log *log = kafka_log_of_queue(queue);
    int64_t since = MAX(found.since, account->blind.ns);

    if (found.until.ns - since < MAX(KAFKA_MIN_STALL, queue->lock_duration))
        return false;
    if (!queue->stall.client) {
        queue->stall.client = found.witness.connection.client;
        queue->stall.began = kafka_later(found.began, account->blind);
        queue->stall.since = since;
    }
    if (found.until.ns > queue->stall.until)
        kafka_keep_account(account);
    queue->stall.until = found.until.ns;

    bool is_usual = kafka_is_usual_stall(account, found.until.ns - queue->stall.since, KAFKA_POLL_INTERVAL);
    kafka_failure failure = {
        .kind = KAFKA_IDLE,
        .habit = found.habit,
        .subject = { .client = found.witness.connection.client, .topic = queue->topic, .group = account->group },
        .connection = found.witness.connection,
        .when = found.witness.when,
        .since = queue->stall.began,
        .until = found.until,
        .excused = queue->stall.since - queue->stall.began.ns,
        .detail = "is the member's last request, and the group has not finished the records that wait",
        .offset = found.offset,
        .series = { .first = found.locked.when, .first_connection = found.locked.connection },
        .api_key = KAFKA_ABSENT,
        .patience = KAFKA_POLL_INTERVAL,
        .is_by_outcome = true,
        .has_ceiling = found.is_only_note || is_usual,
        .ceiling = KAFKA_NOTE,
        .has_new_owner = found.witness.connection.client != queue->stall.client,
        .backlog = { .partition = queue->partition,
                     .fetched = queue->next,
                     .committed = KAFKA_ABSENT,
                     .end = log ? log->end : KAFKA_ABSENT,
                     .lag = kafka_backlog_of(queue).records },
    };
    kafka_fail_at(goal_of(queue), &failure);
    return true;
}

/* The broker releases the locks of a member that closes its session or its connection. */
static bool
is_held(const kafka_queue *queue, const kafka_lock *lock)
{
    return !lock->is_released && !kafka_is_passed_over(queue, lock) && lock->seen.when.ns >= queue->account->blind.ns &&
           kafka_is_session_open(lock->seen.connection, lock->seen.when.ns);
}

/*
 * Records that return after their locks have expired prove it. Otherwise the member must have been alive after the
 * expiry, and have finished nothing in any partition: it may have dropped this one when its leader moved.
 */
static bool
is_neglected(const kafka_queue *queue, const kafka_lock *lock)
{
    kafka_connection_ref holder = lock->seen.connection;

    if (lock->has_expired)
        return true;

    const member *known = member_of(queue->account, holder.client);
    return known->request.when.ns - lock->since.ns > MAX(queue->lock_duration, KAFKA_MIN_STALL) &&
           known->progress <= queue->held.ns && !queue->is_forgotten &&
           !kafka_may_be_out_of_view(holder.client, holder.broker, KAFKA_READ, lock->seen.when.ns);
}

/* A long job that renews its lock harms nobody, unless other records wait for it. */
static void
check_holder(kafka_queue *queue, const kafka_lock *lowest, bool has_neglected)
{
    const kafka_log *log = kafka_log_of_queue(queue);
    suspicion found = {
        .habit = lowest->is_renewed ? KAFKA_RENEWING_LOCKS : KAFKA_HOLDING_RECORDS,
        .witness = member_of(queue->account, lowest->seen.connection.client)->request,
        .locked = lowest->seen,
        .began = queue->held,
        .since = has_neglected ? queue->held.ns : queue->waiting.ns,
        .offset = lowest->first,
    };

    if (found.witness.when.frame == 0)
        return;
    if (has_neglected)
        found.until = found.witness.when;
    if (queue->waiting.frame != 0) /* Both show that the partition still has its leader here. */
        found.until = kafka_later(found.until, kafka_later(log->confirmed, lowest->seen.when));
    raise_stall(queue, found);
}

/* Members that ask in vain may be waiting for an open transaction, if the group has read_committed. */
static void
check_unacquired(kafka_queue *queue)
{
    kafka_moment written = kafka_log_of_queue(queue)->grown.when;
    bool has_session = !queue->is_forgotten && kafka_is_session_open(queue->source.connection, queue->source.when.ns);
    bool has_members = has_session || written.ns - queue->account->heartbeat.when.ns <= KAFKA_MAX_HEARTBEAT_GAP;

    raise_stall(queue, (suspicion){ .habit = has_members ? KAFKA_UNACQUIRED : KAFKA_GONE,
                                    .witness = queue->source,
                                    .began = queue->waiting,
                                    .since = queue->waiting.ns,
                                    .until = written,
                                    .offset = KAFKA_ABSENT,
                                    .is_only_note = !has_members || kafka_is_queue_polled(queue) });
}

/* A member that waits for its broker, or gets errors from it, suffers harm of another kind. */
static bool
has_other_trouble(const kafka_queue *queue)
{
    const kafka_connection *source = kafka_open_connection(queue->source.connection);
    const kafka_request *request = source ? source->outstanding : NULL;

    if (request && kafka_now.ns - request->sent.ns > kafka_allowed_time(source, request) + KAFKA_WAIT_PATIENCE)
        return true;
    return kafka_has_gap_after(queue->source.connection, queue->source.when.frame) ||
           kafka_open_episode(
               kafka_goal_of_partition(KAFKA_READ, queue->source.connection.client, queue->topic, queue->partition));
}

static void
update_waiting(kafka_queue *queue)
{
    const kafka_log *log = kafka_log_of_queue(queue);

    if (!log) {
        queue->waiting = (kafka_moment){ 0 };
        return;
    }

    bool is_left = queue->is_forgotten || !kafka_is_session_open(queue->source.connection, queue->source.when.ns);
    if (is_left && log->grown.when.ns - queue->written > MAX_WRITE_GAP) {
        queue->next = KAFKA_ABSENT;
        queue->first_end = log->end;
    }
    queue->written = log->grown.when.ns;
    if (kafka_undelivered_in(queue) <= 0)
        queue->waiting = (kafka_moment){ 0 };
    else if (queue->waiting.frame == 0)
        queue->waiting = kafka_later(log->grown.when, queue->progress);
}

static void
check_queue(kafka_queue *queue)
{
    const kafka_lock *lowest = NULL;
    bool has_neglected = false;

    if (kafka_is_queue_replaced(queue))
        return;
    kafka_update_queue(queue);
    update_waiting(queue);
    if (has_other_trouble(queue)) {
        queue->held = queue->waiting = (kafka_moment){ 0 };
        queue->progress = kafka_now;
        return;
    }
    for (const kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at)) {
        if (!is_held(queue, at))
            continue;
        if (!lowest || at->first < lowest->first)
            lowest = at;
        if (queue->held.frame == 0 || at->since.ns < queue->held.ns)
            queue->held = kafka_later(at->since, queue->progress);
        has_neglected = has_neglected || is_neglected(queue, at);
    }
    if (lowest) {
        check_holder(queue, lowest, has_neglected);
        return;
    }
    queue->held = (kafka_moment){ 0 };
    if (queue->waiting.frame != 0)
        check_unacquired(queue);
}

/* ------------------------------------------------------------------------------------------------------- all queues */

void
kafka_check_queues(void)
{
    if (!kafka_first_queue())
        return;

    schedule *plan = kafka_table_get(&schedules, (kafka_key){ 0 });
    plan->debt = MAX(plan->debt - CREDIT, 0);
    if (plan->debt > 0 || kafka_now.ns - plan->checked < CHECK_INTERVAL)
        return;
    plan->checked = kafka_now.ns;
    for (kafka_queue *queue = kafka_first_queue(); queue; queue = kafka_table_next(queue)) {
        plan->debt += 1 + queue->lock_count;
        check_queue(queue);
        kafka_retire_locks(queue);
    }
}

void
kafka_conclude_queues(void)
{
    for (kafka_queue *queue = kafka_first_queue(); queue; queue = kafka_table_next(queue))
        check_queue(queue);
}
