/* idleness.c
 * Clients that do not do what is due, although nothing fails
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "goals.h"

#define SAMPLES     8                   /* partitions of a member that are watched */
#define MIN_STALL   (20 * KAFKA_SECOND) /* without a fetch or a commit; processing one response rarely takes so long */
#define MIN_RETURNS 4                   /* a seek, a rebalance or a retry of the application explain one or two */

#define MIN_BACKOFF (50 * KAFKA_MILLISECOND) /* lookups that follow sooner belong to one attempt */

/* A client that cannot use the answer refreshes its metadata every second or two; a healthy one every five minutes. */
static const kafka_run_limit refreshing = { 5, 2100 * KAFKA_MILLISECOND };

typedef struct {
    const kafka_topic *topic;
    int32_t partition;
    bool has_lag;
} sample;

typedef struct {
    sample partitions[SAMPLES];
    unsigned count;
    kafka_moment active; /* its last assignment, fetch, or commit of new offsets */
    uint64_t committed;  /* the sum of the offsets */
    int32_t generation;
    bool has_fetched;
    kafka_connection_ref fetching; /* of its last Fetch request */
} member;

typedef struct {
    int64_t last_write;
    bool was_fetched;
} partition_use;

typedef struct {
    kafka_runs lookups;
    kafka_failure failure;
} seeker;

static void judge_lookups(void *entry);

static kafka_table members = KAFKA_TABLE_OF(member, "group members"); /* by client */
static kafka_table uses = KAFKA_TABLE_OF(partition_use, "assigned partitions");
static kafka_table repeats = KAFKA_TABLE_OF(unsigned, "fetched partitions", .has_owners = true); /* returns so far */
static kafka_table seekers = KAFKA_TABLE_OF(seeker, "clients", .conclude = judge_lookups);

/* ------------------------------------------------------------------------------------- members that do not fetch */

static kafka_goal
goal_of_member(const kafka_event *event)
{
    return (kafka_goal){ KAFKA_READ, event->connection->client, NULL, KAFKA_ABSENT };
}

static void
note_activity(const kafka_event *event, member *known)
{
    if (event->now.ns - known->active.ns >= MIN_STALL)
        kafka_succeed_at(goal_of_member(event), event->now);
    known->active = event->now;
}

static void
watch(member *known, const kafka_partition_row *row, bool is_fetched)
{
    sample seen = { kafka_topic_of(row->topic), row->partition, row->lag > 0 };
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

static void
on_membership(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    member *known = kafka_table_get(&members, (kafka_key){ .first = event->connection->client });

    if (message->errors || event->connection->last_gap > known->active.frame ||
        known->generation != event->request->generation ||
        kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS)) {
        if (message->errors || message->partitions ||
            message->exchange->api_key != KAFKA_API_CONSUMER_GROUP_HEARTBEAT ||
            kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS))
            known->count = 0;
        for (const kafka_partition_row *row = message->partitions; row; row = row->next)
            if (row->topic->origin != KAFKA_IN_SUBSCRIPTION)
                watch(known, row, false);
        known->generation = event->request->generation;
        known->active = event->now;
        return;
    }

    const kafka_connection *fetching = kafka_open_connection(known->fetching);
    if (fetching && fetching->outstanding) /* it waits for the broker */
        note_activity(event, known);

    const sample *due = event->now.ns - known->active.ns >= MIN_STALL ? find_due(known) : NULL;
    if (!due)
        return;

    kafka_failure failure = kafka_failure_of(event, message->exchange, KAFKA_IDLE);
    failure.subject.topic = due->topic;
    failure.subject.broker = NULL;
    failure.since = event->now;
    failure.since.ns = known->active.ns;
    failure.detail =
        known->has_fetched
            ? "answers its heartbeat, but it neither fetches nor commits although records wait; it hangs or has paused"
            : "answers its heartbeat, but it has never fetched what was assigned to it; it hangs, has paused, or "
              "subscribes to other topics";
    failure.has_ceiling = true; /* applications also pause on purpose */
    failure.ceiling = KAFKA_WARNING;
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

    kafka_goal goal = { KAFKA_READ, event->connection->client, fetched->topic, row->partition };
    bool has_records = row->records && row->records->next_offset >= 0;
    bool is_withheld = !has_records && !may_lack_records && row->high_watermark > fetched->fetch_offset;
    unsigned *returns = fetched->returns >= MIN_RETURNS
                            ? kafka_table_get(&repeats, (kafka_key){ .first = kafka_owner_of(fetched) })
                            : NULL;

    if (is_held(event, fetched, has_records)) {
        kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
        failure.subject.topic = fetched->topic;
        failure.detail = "has no records, because a transaction is open";
        failure.has_ceiling = true;
        failure.ceiling = KAFKA_NOTE; /* Flink's stay open from one checkpoint to the next */
        kafka_fail_at(goal, &failure);
        return;
    }
    if (is_withheld || (returns && *returns != fetched->returns)) {
        kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);
        failure.subject.topic = fetched->topic;
        failure.detail = is_withheld ? "has no whole batch, although the high watermark is beyond the fetch offset"
                                     : "delivers the same offset again, as the client has asked";
        failure.patience = is_withheld ? failure.patience : 0;
        kafka_fail_at(goal, &failure);
        if (returns)
            *returns = fetched->returns;
        return;
    }

    /* A consumer that is stuck also prefetches later records in between. */
    const kafka_episode *episode =
        has_records && kafka_progress_of(goal.client)->open_episodes > 0 ? kafka_open_episode(goal) : NULL;
    if (episode && (!returns || event->now.ns - episode->ended.ns > KAFKA_RETRY_PATIENCE))
        kafka_succeed_at(goal, event->now);
}

static void
on_fetch(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_connection *connection = event->connection;
    member *known = kafka_table_find(&members, (kafka_key){ .first = connection->client });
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
        if (known)
            watch(known, row, true);
    }
    if (known) {
        note_activity(event, known);
        if (message->errors || is_redirected) /* it goes on at a broker that may be out of view */
            known->count = 0;
    }
}

/* --------------------------------------------------------------------------------- clients that only look things up */

static void
judge_lookups(void *entry)
{
    const seeker *known = entry;
    const kafka_run *run = &known->lookups.longest;
    kafka_failure failure = known->failure;

    if (run->count == 0 || kafka_is_busy_since(failure.subject.client, 0) || failure.subject.broker->has_responded ||
        kafka_progress_of(failure.subject.client)->open_episodes > 0)
        return;
    failure.since = run->first;
    failure.when = run->last;
    failure.connection = run->last_connection;
    kafka_fail_at((kafka_goal){ KAFKA_CONNECT, failure.subject.client, failure.subject.broker, 2 }, &failure);
}

static void
on_lookup(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_broker_row *wanted = message->brokers;

    if (message->errors || kafka_is_busy_since(event->connection->client, 0))
        return;
    while (wanted && message->exchange->api_key == KAFKA_API_METADATA &&
           (!message->partitions || message->partitions->leader != wanted->node_id))
        wanted = wanted->next;

    const kafka_broker *endpoint = wanted ? kafka_advertised_broker(wanted) : NULL;
    if (!endpoint || (kafka_is_loopback(endpoint) && kafka_is_loopback(event->connection->broker) &&
                      endpoint->port == event->connection->broker->port))
        return;

    seeker *known = kafka_table_get(&seekers, (kafka_key){ .first = event->connection->client });
    if (known->failure.when.frame != 0 && event->now.ns - known->failure.when.ns < MIN_BACKOFF)
        return;
    kafka_add_to_run(&known->lookups, &refreshing, event, 0);
    known->failure = kafka_failure_of(event, message->exchange, KAFKA_IDLE);
    known->failure.subject.broker = endpoint;
    known->failure.detail = "refers it to that broker once more, but it never sends a request there; a tool that only "
                            "polls metadata would look the same";
    known->failure.has_ceiling = true;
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
    else if (kafka_is_bootstrap_api(exchange->api_key))
        on_lookup(event);
    else if (event->request && event->group && exchange->api_key != KAFKA_API_OFFSET_COMMIT)
        on_membership(event);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    kafka_table_conclude(&seekers);
}

const kafka_analyzer kafka_idleness_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH, KAFKA_API_METADATA, KAFKA_API_FIND_COORDINATOR,
                       KAFKA_API_OFFSET_COMMIT, KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT,
                       KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_ASSIGNED_PARTITIONS),
    .is_no_explanation = true,
    .on_request = on_request,
    .on_response = on_response,
    .on_capture_end = on_capture_end,
};
