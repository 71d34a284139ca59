/* refetching.c
 * Consumers that keep going back to records that they have already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/rules/sampling.h"
#include "diagnosis/rules/violations.h"
#include "ledger.h"
#include "records/common.h"

#define MIN_RETURNS 4 /* a seek, a rebalance or a retry of the application explain one or two */
#define MIN_CHECKED 3 /* responses must have passed a check, because the first ones may precede the real fault */

#define MIN_STUCK KAFKA_SECOND /* a test or a tool may read one offset several times in a row */

/* Fewer returns suffice if they follow restarts and take this long, and the group does not commit beyond the offset. */
#define MIN_SLOW_RETURNS 2
#define MIN_LOOP         (10 * KAFKA_SECOND)

#define MIN_REPEATS 3 /* starts in a row with the last record of the previous run: one or two may be chance */

/*
 * A library that takes a whole batch for a partial one asks for more bytes each time. At the limit of that size, Sarama
 * goes on with the next offset, and keeps the size. It returns to its usual size once it has read a record.
 */
#define MIN_GROWTH 2 /* the factor by which the size rises */
#define MIN_STEPS  3

typedef struct {
    int64_t first_offset;          /* of all batches that the consumer has received */
    int32_t size;                  /* the limit for the partition in its last request; 0: not watched yet */
    int32_t first_size, last_size; /* at the first and the last return to `offset`, unless it has fallen in between */
    int64_t steps;                 /* records from `offset` on that it has stepped over */
    int64_t delivered_end;         /* the offset after the last records */
    int64_t data_end;              /* the same without markers */
    kafka_moment first_delivery;   /* the one before the first return */
    int64_t offset;                /* to which the consumer returns */
    int64_t furthest_end;          /* the highest delivered_end from which it has returned */
    kafka_moment delivered;        /* the last records */
    bool has_resumed;              /* a return was to the committed offset, on a new connection or after OffsetFetch */
    bool has_restarted;            /* one was on a new connection */
    bool has_violation;            /* a response that has delivered the offset again breaks a rule */
    uint64_t checked_returns;      /* how many of these responses were checked in full */
    uint64_t own_restarts;         /* returns on a new connection without an OffsetFetch before them */
    kafka_run returns;
    kafka_run repeats; /* of the last record, whatever its offset */
    const kafka_client *client;
    const char *group;
} progress;

typedef struct {
    kafka_connection_ref connection;
    progress state; /* once the connection has ended */
} last_reader;

static void keep_progress(void *entry);

static kafka_table readers = KAFKA_TABLE_OF(progress, "fetched partitions", .has_owners = true,
                                            .conclude = keep_progress); /* by connection, topic and partition */
static kafka_table last_readers =
    KAFKA_TABLE_OF(last_reader, "fetched partitions"); /* by client or group, topic and partition */
static kafka_table offset_fetches = KAFKA_TABLE_OF(kafka_sighting, "consumers");    /* the last one, by client */
static kafka_table sound_records = KAFKA_TABLE_OF(bool, NULL, .is_optional = true); /* by content_key() */

static void
keep_progress(void *entry)
{
    const progress *state = entry;
    const kafka_key *key = kafka_key_of(entry);
    const void *heirs[] = { state->client, state->group };

    for (unsigned i = 0; state->group && i < array_length(heirs); i++) {
        last_reader *last = kafka_table_find(&last_readers, (kafka_key){ heirs[i], key->second, key->number });
        if (last)
            last->state = *state;
    }
}

/*
 * A member that crashes on a record comes back on a new connection, or another takes over. Readers without a group may
 * start over on purpose.
 */
static void
inherit(const kafka_connection *connection, const kafka_fetched_partition *partition, progress *state)
{
    const kafka_client *client = connection->client;
    const void *heirs[] = { client, client->group };

    for (unsigned i = 0; client->group && i < array_length(heirs); i++) {
        last_reader *last =
            kafka_table_get(&last_readers, (kafka_key){ heirs[i], partition->topic, partition->partition });
        if (last->state.group == client->group && !kafka_open_connection(last->connection) &&
            !kafka_clusters_differ(last->connection.broker, kafka_broker_of(connection)))
            *state = last->state;
        *last = (last_reader){ .connection = kafka_ref(connection) };
    }
    state->size = 0; /* An operator may have set another one for the restart. */
    state->client = client;
    state->group = client->group;
}

static bool
has_grown(const progress *state)
{
    return state->first_size > 0 && state->last_size / MIN_GROWTH >= state->first_size;
}

static kafka_failure
failure_of(const kafka_event *event, const kafka_reading *reading, const progress *state, const kafka_run *series)
{
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);

    failure.habit = KAFKA_REFETCHING;
    failure.subject.topic = reading->source_topic;
    failure.detail = "delivers the same offset again, as the client has asked";
    failure.offset = state->offset;
    /* An application seeks to the record that has failed. After a crash or a rebalance, it can be any later one. */
    failure.last_offset = state->has_resumed ? state->furthest_end - 1 : state->offset;
    failure.series = *series;
    failure.has_passed_others = state->first_offset >= 0 && state->first_offset < state->offset;
    failure.has_largest_size = state->size == INT32_MAX;
    if (has_grown(state)) {
        failure.first_size = state->first_size;
        failure.last_size = state->last_size;
    }
    failure.has_violation = state->has_violation;
    failure.is_unchecked = state->checked_returns < MIN_CHECKED;
    failure.keeps_offsets = state->own_restarts > state->returns.count / 2; /* the capture may lack an OffsetFetch */
    if (series == &state->returns) { /* it is stuck in the pauses between its returns too */
        failure.since = state->first_delivery;
        failure.excused = MAX(series->first.ns - failure.since.ns, 0);
    }
    return failure;
}

/* A few returns make a loop only if they take a long time, in which the group is in view and does not move on. */
static bool
is_slow_loop(const kafka_event *event, const kafka_reading *reading, const progress *state)
{
    const kafka_account *account = reading->subscription->account;

    if (state->repeats.count > 0 || state->returns.count < MIN_SLOW_RETURNS)
        return false;
    if (!state->has_restarted || event->now.ns - state->first_delivery.ns < MIN_LOOP)
        return false;
    return account->group && account->blind.ns < state->first_delivery.ns && reading->committed <= state->offset;
}

static void
judge_return(const kafka_event *event, kafka_reading *reading, const progress *state)
{
    kafka_goal goal = kafka_goal_of_partition(KAFKA_READ, state->client, reading->source_topic, reading->partition);
    kafka_failure failure =
        failure_of(event, reading, state, state->repeats.count > 0 ? &state->repeats : &state->returns);

    bool is_certain = state->repeats.count == 0 && state->returns.count >= MIN_RETURNS &&
                      event->now.ns - state->first_delivery.ns >= MIN_STUCK;
    if (state->repeats.count >= MIN_REPEATS) {
        failure.habit = KAFKA_REPEATING_LAST;
        goal.kind = KAFKA_GOAL_DELIVERY;
    } else if (!is_certain && !is_slow_loop(event, reading, state)) {
        return;
    }
    failure.is_by_outcome = !is_certain;
    failure.patience = is_certain ? 0 : INT64_MAX;
    if (reading->loop.goal.client) /* another member may have taken over */
        goal.client = reading->loop.goal.client;
    if (!is_certain || reading->committed <= state->offset)
        reading->loop.goal = goal;
    kafka_fail_at(goal, &failure);
}

static void
count_step(const kafka_event *event, const kafka_reading *reading, progress *state)
{
    state->steps++;
    kafka_extend_run(&state->returns, event->connection, event->now);
    if (state->steps < MIN_STEPS)
        return;

    kafka_failure failure = failure_of(event, reading, state, &state->returns);
    failure.habit = KAFKA_STEPPING_OVER;
    failure.gravity = KAFKA_LOSSY;
    failure.detail = "delivers the same batch again, although the client has asked for the next offset";
    failure.last_offset = state->offset + state->steps - 1;
    kafka_fail_at(kafka_goal_of_partition(KAFKA_READ, state->client, reading->source_topic, reading->partition),
                  &failure);
}

/* A violation without a topic is one of the whole response. */
static bool
is_faulty(const kafka_message_summary *response, const kafka_partition_row *row)
{
    for (const kafka_violation *violation = response->violations; violation; violation = violation->next)
        if (!violation->topic)
            return true;
    return row->records->has_violation;
}

/* The same offset can come with other bytes, and some rules depend on the version of Fetch. */
static kafka_key
content_key(const kafka_message_summary *response, const kafka_record_counts *records)
{
    uint32_t crc = kafka_crc32((const uint8_t *)response->bytes + records->at, records->bytes);

    return (kafka_key){ GINT_TO_POINTER((int)response->exchange->api_version), GUINT_TO_POINTER(records->bytes), crc };
}

/* The records may be at fault, and not the consumer. Bytes that have passed a check need no new budget. */
static void
examine_records(const kafka_message_summary *response, const kafka_partition_row *row, progress *state)
{
    const kafka_record_counts *records = row->records;
    bool has_violation = is_faulty(response, row), is_early = state->returns.count < MIN_RETURNS;
    bool is_sound = !has_violation && !response->incomplete && records->end - records->at == records->bytes;

    if (is_sound && !records->is_checked)
        is_sound = is_early && kafka_table_find(&sound_records, content_key(response, records));
    else if (is_sound)
        kafka_table_add(&sound_records, content_key(response, records));
    if (has_violation)
        state->has_violation = true;
    if (is_sound || records->is_checked)
        state->checked_returns++;

    /* The check of a large response uses up the budget. A single return is too common to deserve a new one. */
    bool needs_more_checks = records->is_checked && state->returns.count > 0 && state->checked_returns < MIN_CHECKED &&
                             !kafka_may_check_records(response->conversation);
    if (is_early && (!is_sound || needs_more_checks))
        kafka_renew_check_budget(response->conversation);
}

static void
count_return(const kafka_event *event, const kafka_partition_row *row, progress *state, int64_t offset,
             bool is_new_connection)
{
    const kafka_fetched_partition *partition = kafka_fetched(event->connection, row);
    const kafka_sighting *asked = kafka_table_find(&offset_fetches, (kafka_key){ state->client, NULL, 0 });
    bool has_asked = asked && asked->when.frame > state->delivered.frame;
    bool has_resumed = is_new_connection || has_asked;
    kafka_reading *reading = kafka_reading_of(
        kafka_subscription_of(kafka_account_of_client(event->connection), partition->topic), partition->partition);

    reading->source_topic = partition->topic;
    event->message->conversation->has_refetched = true;
    if (has_grown(state) && state->size == state->last_size && offset - state->offset == state->steps + 1) {
        count_step(event, reading, state);
        return;
    }
    if (offset != state->offset || state->returns.count == 0 || state->steps > 0) {
        state->offset = offset;
        state->steps = 0;
        state->first_size = 0;
        state->first_delivery = state->delivered;
        state->furthest_end = 0;
        state->own_restarts = 0;
        state->has_resumed = state->has_restarted = state->has_violation = false;
        state->checked_returns = 0;
        state->returns = (kafka_run){ 0 };
    }
    if (state->first_size == 0 || state->size < state->last_size)
        state->first_size = state->size;
    state->last_size = state->size;
    examine_records(event->message, row, state);
    if (has_resumed)
        state->has_resumed = true;
    if (is_new_connection)
        state->has_restarted = true;
    /* A client that is still connected to its coordinator may only have reconnected to the leader. */
    if (is_new_connection && !has_asked && !(asked && kafka_open_connection(asked->connection)))
        state->own_restarts++;
    state->furthest_end = MAX(state->furthest_end, state->delivered_end);
    kafka_extend_run(&state->returns, event->connection, event->now);

    /* The capture may lack one commit of such a series. Without any, the two habits cannot be told apart. */
    bool is_at_last = has_resumed && offset == state->data_end - 1;
    if (is_at_last && reading->subscription->account->cut_commit > state->delivered.frame)
        state->returns = (kafka_run){ 0 };
    bool has_committed_last = reading->committed == offset && reading->committed_in > state->delivered.frame;
    if (is_at_last && (state->repeats.count > 0 || has_committed_last))
        kafka_extend_run(&state->repeats, event->connection, event->now);
    else
        state->repeats = (kafka_run){ 0 };
    reading->loop.offset = offset;
    reading->loop.returns = state->returns.count;
    reading->loop.first = state->returns.first.ns;
    reading->loop.last = event->now.ns;
    judge_return(event, reading, state);
}

/* The sizes matter only once the consumer has returned to an offset: see KAFKA_FOR_FETCH_SIZES. */
static void
on_request(const kafka_event *event)
{
    if (!event->message->conversation->has_refetched)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_field *size = kafka_find_field(row->fields, KAFKA_MAX_BYTES);
        progress *state = size ? kafka_table_find(&readers, kafka_key_of_row(&event->connection->owner, row)) : nullptr;
        if (state)
            state->size = (int32_t)MAX(size->value.number, 0);
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_OFFSET_FETCH) {
        *(kafka_sighting *)kafka_table_get(&offset_fetches, (kafka_key){ event->connection->client, NULL, 0 }) =
            kafka_sighting_at(event);
        return;
    }
    if (event->message->exchange->is_of_follower)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_fetched_partition *partition =
            row->records && row->records->next_offset > 0 ? kafka_fetched(event->connection, row) : NULL;
        if (!partition || partition->fetch_offset < 0)
            continue;

        progress *state =
            kafka_table_get(&readers, (kafka_key){ &event->connection->owner, partition->topic, partition->partition });
        bool is_new_connection = state->delivered_end == 0;
        if (is_new_connection)
            inherit(event->connection, partition, state);
        int64_t offset =
            MAX(partition->fetch_offset, row->records->first_offset); /* the former is stale after a loss */
        if (state->delivered_end == 0 || row->records->first_offset < state->first_offset)
            state->first_offset = row->records->first_offset;
        if (offset < state->delivered_end)
            count_return(event, row, state, offset, is_new_connection);
        else if (is_new_connection)
            state->repeats = (kafka_run){ 0 };
        state->delivered_end = row->records->next_offset;
        state->data_end = row->records->data_end >= 0 ? row->records->data_end : state->data_end;
        state->delivered = event->now;
    }
}

const kafka_analyzer kafka_refetching_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_OFFSET_FETCH),
    .on_request = on_request,
    .on_response = on_response,
};
