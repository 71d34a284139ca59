/* share_ledger.c
 * The ledger of share groups: which records their members hold, and which have yet to be delivered
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_ledger.h"

#include "stall_limits.h"
#include "view.h"

#define MAX_LOCKS    256          /* ranges of a partition; the oldest gives way */
#define MAX_FREEING  KAFKA_SECOND /* A record is free only once the share coordinator has stored its state. */
#define MAX_RETURN   KAFKA_MINUTE /* A record that was passed over is awaited for this long. */
#define MIN_UNBROKEN 5            /* deliveries in a row, of which another member would have got some */

/* The share session of a connection. */
typedef struct {
    int64_t polled;  /* when the last request for records was sent */
    int64_t emptied; /* likewise the last one that got none */
    int64_t closed;
} session;

static void conclude_queue(void *entry);

kafka_table kafka_queues =
    KAFKA_TABLE_OF(kafka_queue, "partitions of share groups", .has_owners = true, .conclude = conclude_queue);
static kafka_table locks = KAFKA_TABLE_OF(kafka_lock, "locks of share groups", .has_owners = true);
static kafka_table sessions = KAFKA_TABLE_OF(session, "share sessions", .has_owners = true);

/* A queue stays where it is if the capture shows the name of its topic only later. */
kafka_queue *
kafka_queue_of(kafka_account *account, const kafka_topic *topic, int32_t partition)
{
    kafka_key key = kafka_with_earlier_topic(&kafka_queues, (kafka_key){ kafka_owner_of(account), topic, partition });
    kafka_queue *queue = kafka_table_get(&kafka_queues, key);

    if (!queue->account) {
        queue->account = account;
        queue->partition = partition;
        queue->next = queue->first_end = KAFKA_ABSENT;
    }
    if (!queue->topic || queue->topic->predecessor != topic)
        queue->topic = topic;
    return queue;
}

kafka_queue *
kafka_first_queue(void)
{
    return kafka_table_first(&kafka_queues);
}

/* --------------------------------------------------------------------------------------------------------- sessions */

static session *
session_of(const kafka_connection *connection)
{
    return kafka_table_get(&sessions, kafka_key_of_connection(connection));
}

static session
find_session(const kafka_connection *connection)
{
    const session *known = connection ? kafka_table_find(&sessions, kafka_key_of_connection(connection)) : NULL;

    return known ? *known : (session){ 0 };
}

void
kafka_book_poll(const kafka_event *event)
{
    session *known = session_of(event->connection);

    known->polled = event->request->sent.ns;
    if (kafka_record_count(event->message) == 0)
        known->emptied = known->polled;
}

void
kafka_book_closed_session(const kafka_event *event)
{
    session_of(event->connection)->closed = event->now.ns;
}

bool
kafka_is_session_open(kafka_connection_ref connection, int64_t since)
{
    const kafka_connection *open = kafka_open_connection(connection);

    return open && find_session(open).closed < since;
}

static session
session_of_source(const kafka_queue *queue)
{
    return find_session(kafka_open_connection(queue->source.connection));
}

/* `asked` is the time of the last request that counts, apart from those that list the partition. */
static bool
is_still_asked_for(const kafka_queue *queue, int64_t asked)
{
    return !queue->is_forgotten && kafka_is_session_open(queue->source.connection, queue->source.when.ns) &&
           kafka_now.ns - MAX(asked, queue->source.when.ns) <= KAFKA_MAX_FETCH_GAP;
}

bool
kafka_is_queue_polled(const kafka_queue *queue)
{
    return is_still_asked_for(queue, session_of_source(queue).polled);
}

/* An incremental response does not list a partition that has no records. */
static void
update_drained(kafka_queue *queue)
{
    session known = session_of_source(queue);
    bool is_in_session = !queue->is_forgotten && !queue->has_moved;

    if (is_in_session && (known.closed < queue->source.when.ns || known.emptied < known.closed))
        queue->drained = MAX(queue->drained, known.emptied);
}

/* ------------------------------------------------------------------------------------------------------------- view */

bool
kafka_is_queue_replaced(const kafka_queue *queue)
{
    return kafka_cluster_of(queue->source.connection.broker) != queue->account->cluster;
}

const kafka_log *
kafka_log_of_queue(const kafka_queue *queue)
{
    const kafka_log *log = kafka_find_log(queue->account->cluster, queue->topic, queue->partition);

    /* Its topic may have got a name since the last write. */
    return log ? log : kafka_find_log(queue->account->cluster, kafka_key_of(queue)->second, queue->partition);
}

/* A capture that has the requests of two hosts to one broker was not taken at either of these hosts. */
static bool
shows_all_members(const kafka_queue *queue)
{
    const kafka_log *log = kafka_log_of_queue(queue);

    if (queue->others_seen != 0 && queue->unbroken < MIN_UNBROKEN)
        return false;
    if (kafka_would_show_all_clients())
        return true;
    return log && log->grown.connection.broker && log->grown.connection.host != queue->source.connection.host &&
           log->grown.connection.broker->host == queue->source.connection.broker->host;
}

/* Have the deliveries since this time, and several before, left nothing to a member outside the capture? */
static bool
has_no_other_members(const kafka_queue *queue, int64_t since)
{
    return queue->unbroken >= MIN_UNBROKEN && queue->others_seen < since;
}

/* ------------------------------------------------------------------------------------------------------------ locks */

kafka_lock *
kafka_first_lock(const kafka_queue *queue)
{
    return kafka_first_owned(&locks, kafka_owner_of(queue));
}

/* INT64_MAX if that is unknown. */
static int64_t
free_since(const kafka_queue *queue, const kafka_lock *lock)
{
    if (lock->freed != 0)
        return lock->freed;
    if (lock->is_released && kafka_open_connection(lock->seen.connection) &&
        !kafka_has_gap_after(lock->seen.connection, lock->seen.when.frame))
        return INT64_MAX; /* The broker may still be storing that. */
    return queue->lock_duration > 0 ? lock->seen.when.ns + queue->lock_duration : INT64_MAX;
}

bool
kafka_is_passed_over(const kafka_queue *queue, const kafka_lock *lock)
{
    return queue->drained - MAX_FREEING > free_since(queue, lock);
}

/* A lower bound. */
static int64_t
records_in(const kafka_lock *lock)
{
    return CLAMP(lock->last - lock->first + 1 - lock->holes, 0, INT32_MAX);
}

static void
count_if_passed_over(const kafka_queue *queue, const kafka_lock *lock)
{
    if (!kafka_is_passed_over(queue, lock) || records_in(lock) == 0)
        return;

    int64_t since = lock->seen.when.ns;
    kafka_failed_records first = { .seen = lock->seen,
                                   .partition = queue->partition,
                                   .offset = lock->first,
                                   .deliveries = lock->deliveries,
                                   .was_released = lock->is_released };
    kafka_absence absence = {
        .is_observed = MAX(queue->account->blind.ns, queue->others_seen) < since,
        .shows_all_members = shows_all_members(queue),
        .has_no_other_members = has_no_other_members(queue, since),
        .is_long = free_since(queue, lock) < queue->drained - KAFKA_RETRY_PATIENCE,
    };
    kafka_count_passed_over(queue->account, queue->topic, first, (uint64_t)records_in(lock), absence);
}

static void
remove_lock(kafka_queue *queue, kafka_lock *lock)
{
    queue->lock_count--;
    kafka_table_remove(lock);
}

/* Nothing more will be learned about these records. */
static void
retire_lock(kafka_queue *queue, kafka_lock *lock)
{
    count_if_passed_over(queue, lock);
    remove_lock(queue, lock);
}

static void
add_lock(kafka_queue *queue, kafka_lock lock)
{
    *(kafka_lock *)kafka_table_get(&locks, (kafka_key){ kafka_owner_of(queue), NULL, ++queue->lock_serial }) = lock;
    queue->lock_count++;
}

static void
limit_locks(kafka_queue *queue)
{
    while (queue->lock_count > MAX_LOCKS) {
        kafka_lock *oldest = kafka_first_lock(queue);
        unsigned count = 0; /* Some may have given way in the table. */
        for (kafka_lock *at = oldest; at; at = kafka_next_owned(at), count++)
            if (at->seen.when.ns <= oldest->seen.when.ns)
                oldest = at;
        queue->lock_count = count;
        if (count > MAX_LOCKS) {
            if (!kafka_is_passed_over(queue, oldest))
                queue->is_partial = true;
            retire_lock(queue, oldest);
        }
    }
}

/* Afterwards, no lock has both this offset and the previous one. */
static void
split_at(kafka_queue *queue, int64_t offset)
{
    for (kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at)) {
        if (at->first < offset && offset <= at->last) {
            kafka_lock rest = *at;
            rest.first = offset;
            at->last = offset - 1;
            add_lock(queue, rest);
            return;
        }
    }
}

static bool
can_extend(const kafka_lock *known, const kafka_lock *added)
{
    return known->last + 1 == added->first && known->seen.connection.id == added->seen.connection.id &&
           known->deliveries == added->deliveries && known->has_expired == added->has_expired && !known->is_released &&
           !known->is_renewed;
}

/* A delivery that the capture has lost was not necessarily to another member. */
static void
note_others(const kafka_event *event, kafka_queue *queue)
{
    if (queue->account->blind.ns >= queue->delivered)
        return;
    queue->others_seen = event->now.ns;
    queue->unbroken = 0;
}

static int64_t
common_offsets(int64_t first, int64_t last, int64_t other_first, int64_t other_last)
{
    return MAX(MIN(last, other_last) - MAX(first, other_first) + 1, 0);
}

/*
 * Do old records come as first deliveries, as after a reset of the group's offsets? The responses to two members may
 * also pass each other, and a leader that restarts forgets the deliveries of the records that were locked.
 */
static bool
starts_again(const kafka_event *event, const kafka_queue *queue, const kafka_acquired_range *range)
{
    if (range->delivery_count > 1 || range->last >= queue->next || !event->request ||
        event->request->sent.ns <= queue->delivered)
        return false;
    for (const kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at))
        if (common_offsets(at->first, at->last, range->first, range->last) > 0)
            return false;
    return true;
}

/* A range also covers markers and the offsets that compaction has removed, so first deliveries leave no gaps. */
static void
advance(const kafka_event *event, kafka_queue *queue, const kafka_acquired_range *range)
{
    bool is_new = range->delivery_count <= 1;
    bool skips_offsets = range->first > queue->next || (!is_new && range->last >= queue->next);

    if (queue->next >= 0 && skips_offsets)
        note_others(event, queue);
    if (is_new || queue->next >= 0)
        queue->next = MAX(queue->next, range->last + 1);
    if (is_new)
        queue->advanced_in = event->now.frame;
    if (is_new && event->request)
        queue->drained = MAX(queue->drained, event->request->sent.ns);
}

void
kafka_book_acquisition(const kafka_event *event, kafka_queue *queue, const kafka_acquired_range *range)
{
    kafka_lock added = { .first = range->first,
                         .last = range->last,
                         .deliveries = range->delivery_count,
                         .since = event->now,
                         .seen = kafka_sighting_at(event) };
    kafka_lock *previous = NULL;

    if (range->last == INT64_MAX)
        return;
    added.holes = MAX(range->last - range->first + 1 - range->records, 0);
    if (starts_again(event, queue, range))
        kafka_forget_queue(queue);
    queue->unbroken++;
    advance(event, queue, range);
    split_at(queue, range->first);
    split_at(queue, range->last + 1);
    for (kafka_lock *at = kafka_first_lock(queue), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->last + 1 == range->first)
            previous = at;
        if (at->first < range->first || at->last > range->last)
            continue;
        if (at->deliveries > 0 && range->delivery_count > at->deliveries + 1)
            note_others(event, queue);
        if (!at->is_released && kafka_is_session_open(at->seen.connection, at->seen.when.ns))
            added.has_expired = true;
        remove_lock(queue, at);
    }
    queue->delivered = event->now.ns;
    if (previous && can_extend(previous, &added)) {
        previous->last = added.last;
        previous->holes = kafka_add_lags(previous->holes, added.holes);
        previous->seen = added.seen;
    } else if (range->records > 0) {
        add_lock(queue, added);
    }
    limit_locks(queue);
}

void
kafka_book_acknowledgement(const kafka_event *event, kafka_queue *queue, const kafka_share_ack *ack)
{
    int64_t first = ack->range.first, last = ack->range.last;
    kafka_acknowledge_type type = ack->type;
    bool is_known = false;

    split_at(queue, first);
    split_at(queue, last + 1);
    for (kafka_lock *at = kafka_first_lock(queue), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->first < first || at->last > last)
            continue;
        is_known = true;
        at->freed = 0;
        at->since = event->now;
        at->seen = kafka_sighting_at(event);
        at->is_released = type == KAFKA_ACKNOWLEDGE_RELEASE;
        at->is_renewed = type == KAFKA_ACKNOWLEDGE_RENEW;
        at->has_expired = false;
        at->holes = 0; /* A member acknowledges those as gaps. */
        if (!at->is_released && !at->is_renewed)
            remove_lock(queue, at);
    }
    if (!is_known && type == KAFKA_ACKNOWLEDGE_RENEW) /* They were delivered before the capture began. */
        add_lock(queue, (kafka_lock){ .first = first,
                                      .last = last,
                                      .since = event->now,
                                      .seen = kafka_sighting_at(event),
                                      .is_renewed = true });
    limit_locks(queue);
}

void
kafka_book_answered_releases(const kafka_event *event, kafka_queue *queue, kafka_sighting sent, bool is_refused)
{
    for (kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at)) {
        if (!at->is_released || at->seen.when.frame != sent.when.frame)
            continue;
        if (is_refused)
            at->is_released = false;
        else
            at->freed = event->now.ns;
    }
}

void
kafka_forget_queue(kafka_queue *queue)
{
    for (kafka_lock *lock = kafka_first_lock(queue); lock; lock = kafka_first_lock(queue))
        retire_lock(queue, lock);
    queue->next = queue->first_end = KAFKA_ABSENT;
    queue->held = queue->waiting = (kafka_moment){ 0 };
}

void
kafka_book_queue_source(const kafka_event *event, kafka_queue *queue)
{
    if (queue->source.when.frame != 0 && kafka_part_ends_between(queue->source.when.frame, event->now.frame))
        kafka_forget_queue(queue);
    update_drained(queue);
    queue->source = kafka_sighting_at(event);
    queue->is_forgotten = queue->has_moved = false;
}

void
kafka_update_queue(kafka_queue *queue)
{
    const kafka_log *log = kafka_log_of_queue(queue);

    update_drained(queue);
    if (log && queue->first_end < 0)
        queue->first_end = log->end;
    if (log && queue->after_loss.frame < queue->account->lost_delivery &&
        log->confirmed.frame >= queue->account->lost_delivery) {
        queue->after_loss.frame = queue->account->lost_delivery;
        queue->after_loss.end = log->end;
    }
}

void
kafka_retire_locks(kafka_queue *queue)
{
    for (kafka_lock *at = kafka_first_lock(queue), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (queue->drained - MAX_RETURN > free_since(queue, at))
            retire_lock(queue, at);
    }
}

static void
conclude_queue(void *entry)
{
    kafka_queue *queue = entry;

    if (kafka_is_queue_replaced(queue))
        return;
    update_drained(queue);
    for (const kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at))
        count_if_passed_over(queue, at);
}

/* ---------------------------------------------------------------------------------------------------------- backlog */

/* A member that no longer fetches, or gets enough from other partitions, would not notice that others take records. */
static bool
shows_all_deliveries(const kafka_queue *queue)
{
    return shows_all_members(queue) ||
           (has_no_other_members(queue, kafka_now.ns) && is_still_asked_for(queue, session_of_source(queue).emptied));
}

/* Then all records that were written until the loss may have been delivered. */
static bool
may_lack_last_delivery(const kafka_queue *queue)
{
    return queue->account->lost_delivery > queue->advanced_in;
}

int64_t
kafka_undelivered_in(const kafka_queue *queue)
{
    const kafka_log *log = kafka_log_of_queue(queue);
    int64_t position = queue->next >= 0 ? queue->next : queue->first_end;

    if (!log || position < 0 || queue->has_moved || !shows_all_deliveries(queue))
        return KAFKA_ABSENT;

    const kafka_broker *grown_at = log->grown.connection.broker;
    bool grows_elsewhere = grown_at && grown_at->host != queue->source.connection.broker->host;
    if (grows_elsewhere || kafka_has_gap_after(queue->source.connection, queue->source.when.frame))
        return KAFKA_ABSENT;
    if (may_lack_last_delivery(queue)) {
        if (queue->after_loss.frame != queue->account->lost_delivery)
            return KAFKA_ABSENT;
        position = MAX(position, queue->after_loss.end);
    }
    return MAX(log->end - position, 0);
}

/* Records that are free may have gone to a member outside the capture. */
kafka_backlog
kafka_backlog_of(const kafka_queue *queue)
{
    int64_t undelivered = kafka_undelivered_in(queue);
    bool shows_all = shows_all_deliveries(queue);
    bool has_position = queue->next >= 0 && !may_lack_last_delivery(queue);
    kafka_backlog backlog = { MAX(undelivered, 0), undelivered >= 0 && has_position && !queue->is_partial };

    for (const kafka_lock *at = kafka_first_lock(queue); at; at = kafka_next_owned(at)) {
        if (at->seen.when.ns < queue->account->blind.ns) /* The capture may lack their acknowledgement. */
            backlog.is_complete = false;
        else if (!kafka_is_passed_over(queue, at) && (shows_all || kafka_now.ns < free_since(queue, at)))
            backlog.records = kafka_add_lags(backlog.records, records_in(at));
    }
    return backlog;
}
