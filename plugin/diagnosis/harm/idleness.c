/* idleness.c
 * Clients that do not do what is due, although nothing fails
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "goals.h"

#define SAMPLES   8                   /* partitions of a member that are watched */
#define MIN_STALL (20 * KAFKA_SECOND) /* without a fetch or a commit; processing one response rarely takes so long */

typedef struct {
    const kafka_topic *topic;
    int32_t partition;
    bool has_lag;
    kafka_connection_ref source; /* of its last Fetch response; zero: none */
    kafka_moment fetched;
} sample;

typedef struct {
    sample partitions[SAMPLES];
    unsigned count;
    kafka_moment assigned; /* when its generation began; zero: before the capture */
    kafka_moment active;   /* its last assignment, fetch, or commit of new offsets */
    uint64_t committed;    /* the sum of the offsets */
    int32_t generation;
    bool has_fetched;
    kafka_connection_ref fetching; /* of its last Fetch request */
} member;

typedef struct {
    int64_t last_write;
    bool was_fetched;
} partition_use;

static kafka_table members = KAFKA_TABLE_OF(member, "group members"); /* by client */
static kafka_table uses = KAFKA_TABLE_OF(partition_use, "assigned partitions");

/* ------------------------------------------------------------------------------------- members that do not fetch */

static kafka_goal
goal_of_member(const kafka_event *event)
{
    return (kafka_goal){ KAFKA_READ, event->connection->client, NULL, 0, KAFKA_GOAL_FETCHING };
}

static void
note_activity(const kafka_event *event, member *known)
{
    if (event->now.ns - known->active.ns >= MIN_STALL)
        kafka_succeed_at(goal_of_member(event), event->now);
    known->active = event->now;
}

static void
watch(const kafka_event *event, member *known, const kafka_partition_row *row, bool is_fetched)
{
    sample seen = { kafka_topic_of(row->topic), row->partition, row->lag > 0,
                    is_fetched ? kafka_ref(event->connection) : (kafka_connection_ref){ 0 }, event->now };
    unsigned at = 0;

    while (at < known->count &&
           (known->partitions[at].topic != seen.topic || known->partitions[at].partition != seen.partition))
        at++;
    if (at == SAMPLES || !seen.topic)
        return;
    ((partition_use *)kafka_table_get(&uses, (kafka_key){ seen.topic, NULL, seen.partition }))->was_fetched |=
        is_fetched;
    known->has_fetched |= is_fetched;
    known->partitions[at] = seen;
    known->count = MAX(known->count, at + 1);
}

/* A partition with records that wait, or that was read until this member got it. Both show that its leader is in view.
 */
static const sample *
find_due(const member *known)
{
    for (const sample *at = known->partitions; at < known->partitions + known->count; at++) {
        const partition_use *use = kafka_table_find(&uses, (kafka_key){ at->topic, NULL, at->partition });
        if (at->has_lag || (use && use->was_fetched && !known->has_fetched) ||
            (use && use->last_write > known->active.ns && kafka_now.ns - use->last_write < MIN_STALL))
            return at;
    }
    return NULL;
}

static kafka_failure
failure_of_member(const kafka_event *event, const member *known, const sample *due, kafka_moment since)
{
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);

    failure.habit = known->has_fetched ? KAFKA_STOPPED_FETCHING : KAFKA_OTHER_HABIT;
    failure.subject.topic = due->topic;
    failure.subject.broker = NULL;
    failure.since = event->now;
    failure.since.ns = since.ns;
    failure.series.first = known->assigned;
    failure.has_ceiling = true; /* applications also pause on purpose */
    failure.ceiling = KAFKA_WARNING;
    return failure;
}

/* A member that still commits, or fetches from other brokers, may just have enough records in its queue. */
static void
check_sources(const kafka_event *event, const member *known)
{
    for (const sample *at = known->partitions; at < known->partitions + known->count; at++) {
        if (at->source.id == 0 || event->now.ns - at->fetched.ns < MIN_STALL)
            continue;

        const kafka_connection *source = kafka_open_connection(at->source);
        const partition_use *use = kafka_table_find(&uses, (kafka_key){ at->topic, NULL, at->partition });
        if (!use || use->last_write <= at->fetched.ns || kafka_has_gap_after(at->source, at->fetched.frame) ||
            (source && (source->outstanding || event->now.ns - source->last_response.ns < MIN_STALL)))
            continue;

        kafka_failure failure = failure_of_member(event, known, at, at->fetched);
        failure.subject.broker = at->source.broker;
        failure.detail = "answers its heartbeat, but it no longer fetches from this broker although records wait";
        failure.ceiling = KAFKA_NOTE;
        kafka_fail_at(kafka_goal_of_partition(KAFKA_READ, event->connection->client, at->topic, at->partition),
                      &failure);
    }
}

static void
on_membership(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    member *known = kafka_table_get(&members, (kafka_key){ .first = event->connection->client });

    if (known->generation == 0 && known->count > 0) /* it has fetched before its first heartbeat in the capture */
        known->generation = event->request->generation;
    if (message->errors || event->connection->last_gap > known->active.frame ||
        known->generation != event->request->generation ||
        kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS)) {
        if (message->errors || message->partitions ||
            message->exchange->api_key != KAFKA_API_CONSUMER_GROUP_HEARTBEAT ||
            kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS))
            known->count = 0;
        for (const kafka_partition_row *row = message->partitions; row; row = row->next)
            if (row->topic->origin != KAFKA_IN_SUBSCRIPTION)
                watch(event, known, row, false);
        if (known->generation != 0 && known->generation != event->request->generation)
            known->assigned = event->now;
        known->generation = event->request->generation;
        known->active = event->now;
        return;
    }

    const kafka_connection *fetching = kafka_open_connection(known->fetching);
    if (fetching && fetching->outstanding) /* it waits for the broker */
        note_activity(event, known);

    const sample *due = event->now.ns - known->active.ns >= MIN_STALL ? find_due(known) : NULL;
    if (!due) {
        check_sources(event, known);
        return;
    }

    kafka_failure failure = failure_of_member(event, known, due, known->active);
    failure.detail =
        known->has_fetched
            ? "answers its heartbeat, but it neither fetches nor commits although records wait; it hangs or has paused"
            : "answers its heartbeat, but it has never fetched what was assigned to it; it hangs, has paused, or "
              "subscribes to other topics";
    kafka_fail_at(goal_of_member(event), &failure);
}

/* ------------------------------------------------------------------------------------- fetches that get nowhere */

static bool
is_held(const kafka_event *event, const kafka_fetched_partition *fetched, bool has_records)
{
    return event->message->exchange->is_read_committed && !has_records && fetched->last_stable_offset >= 0 &&
           fetched->fetch_offset >= fetched->last_stable_offset &&
           fetched->last_stable_offset < fetched->high_watermark;
}

static void
check_partition(const kafka_event *event, const kafka_partition_row *row, bool may_lack_records)
{
    const kafka_fetched_partition *fetched = kafka_fetched(event->connection, row);

    if (!fetched || row->error != 0 || fetched->fetch_offset < 0)
        return;

    kafka_goal goal = kafka_goal_of_partition(KAFKA_READ, event->connection->client, fetched->topic, row->partition);
    bool has_records = row->records && row->records->next_offset >= 0;
    bool is_withheld = !has_records && !may_lack_records && row->high_watermark > fetched->fetch_offset;

    if (is_held(event, fetched, has_records)) {
        kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
        failure.subject.topic = fetched->topic;
        failure.detail = "has no records, because a transaction is open";
        failure.has_ceiling = true;
        failure.ceiling = KAFKA_NOTE; /* Flink's stay open from one checkpoint to the next */
        kafka_fail_at(goal, &failure);
        return;
    }
    if (is_withheld) {
        kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
        failure.subject.topic = fetched->topic;
        failure.detail = "has no whole batch, although the high watermark is beyond the fetch offset";
        kafka_fail_at(goal, &failure);
        return;
    }

    /* A consumer that is stuck also prefetches later records in between. */
    const kafka_episode *episode =
        has_records && kafka_progress_of(goal.client)->open_episodes > 0 ? kafka_open_episode(goal) : NULL;
    if (episode &&
        (episode->last.habit != KAFKA_REFETCHING ||
         (row->records->next_offset > episode->last.last_offset + 1 && fetched->fetch_offset > episode->last.offset &&
          event->now.ns - episode->ended.ns > KAFKA_RETRY_PATIENCE)))
        kafka_succeed_at(goal, event->now);
}

static void
on_fetch(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_connection *connection = event->connection;
    member *known = kafka_table_get(&members, (kafka_key){ .first = connection->client });
    bool may_lack_records = message->is_partial || message->incomplete || message->exchange->is_read_committed ||
                            !event->request || connection->from_client->faults.missing.bytes > 0 ||
                            connection->busy_until > event->now.ns;
    bool is_redirected = false;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        may_lack_records |= row->records && row->records->next_offset >= 0; /* the response may be full */
        is_redirected |= row->is_redirected;
    }
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        check_partition(event, row, may_lack_records || is_redirected);
        watch(event, known, row, true);
    }
    note_activity(event, known);
    if (message->errors || is_redirected) /* it goes on at a broker that may be out of view */
        known->count = 0;
}

/* ------------------------------------------------------------------------------------------------------------------ */

static void
on_request(const kafka_event *event)
{
    int16_t api = event->message->exchange->api_key;
    member *known = api == KAFKA_API_OFFSET_COMMIT || api == KAFKA_API_FETCH
                        ? kafka_table_find(&members, (kafka_key){ .first = event->connection->client })
                        : NULL;
    uint64_t sum = 0;

    if (known && api == KAFKA_API_FETCH) {
        known->fetching = kafka_ref(event->connection);
        return;
    }
    for (const kafka_partition_row *row = event->message->partitions; known && row; row = row->next)
        sum += (uint64_t)row->offset;
    if (known && sum != known->committed) {
        known->committed = sum;
        note_activity(event, known);
    }
}

static void
on_write(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row && kafka_table_first(&uses);
         row = row->next) {
        partition_use *use = kafka_table_find(&uses, (kafka_key){ kafka_topic_of(row->topic), NULL, row->partition });
        if (use && row->error == 0)
            use->last_write = event->now.ns;
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_key == KAFKA_API_PRODUCE)
        on_write(event);
    else if (exchange->api_key == KAFKA_API_FETCH && !exchange->is_of_follower)
        on_fetch(event);
    else if (event->request && event->group && exchange->api_key != KAFKA_API_OFFSET_COMMIT)
        on_membership(event);
}

const kafka_analyzer kafka_idleness_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH, KAFKA_API_OFFSET_COMMIT, KAFKA_API_SYNC_GROUP,
                       KAFKA_API_HEARTBEAT, KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_ASSIGNED_PARTITIONS),
    .is_no_explanation = true,
    .on_request = on_request,
    .on_response = on_response,
};
