/* share_readers.c
 * Enters the messages of share consumers in the ledger
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "members.h"
#include "pending.h"
#include "share_stalls.h"

#define MAX_IN_FLIGHT 8 /* requests of a connection whose acknowledgements are kept. A share session allows one. */

/* Acknowledgements that await their response. */
typedef struct {
    kafka_acknowledgements all;
    uint64_t exchange;
    bool is_refused;
} unconfirmed;

typedef struct {
    uint32_t last_gap; /* of the connection, at its previous message */
} connection_state;

static kafka_table awaited = KAFKA_TABLE_OF(unconfirmed, "acknowledgements", .has_owners = true);

static kafka_key
key_of_awaited(const kafka_event *event, const kafka_partition_row *row)
{
    uint64_t number = (uint64_t)event->message->exchange->number << 32 | (uint32_t)row->partition;

    return (kafka_key){ &event->connection->owner, kafka_topic_of(row->topic), (int64_t)number };
}

static void
go_blind(const kafka_event *event, kafka_account *account)
{
    account->blind = event->now;
    kafka_miss_acknowledgements(event->connection->client);
}

/* NULL if the group is unknown. The request of a connection's first response may precede the capture. */
static kafka_account *
account_of(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const char *group = event->group ? event->group->name : connection->client->group;
    connection_state *state = event->state;

    if (!group || connection->requests == 0)
        return NULL;

    kafka_account *account = kafka_account_of_group(connection, group);
    bool has_new_gap = connection->requests > 1 && connection->last_gap > state->last_gap;
    if (event->message->is_partial || !event->request || has_new_gap)
        go_blind(event, account);
    state->last_gap = connection->last_gap;
    return event->group ? account : NULL;
}

static kafka_queue *
queue_in(const kafka_event *event, kafka_account *account, const kafka_partition_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);
    kafka_queue *queue = topic ? kafka_queue_of(account, topic, row->partition) : NULL;

    if (queue)
        kafka_book_queue_source(event, queue);
    return queue;
}

/* --------------------------------------------------------------------------------------------------------- requests */

static kafka_acknowledgements
read_batches(const kafka_event *event, kafka_queue *queue, const kafka_partition_row *row)
{
    kafka_acknowledgements all = { .topic = kafka_topic_of(row->topic), .partition = row->partition };
    kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(event->message, row);

    for (kafka_acknowledged range; kafka_next_acknowledged(&walk, &range);) {
        int64_t type = range.type->value.number;
        if (range.last == INT64_MAX || type < 0 || type >= KAFKA_ACKNOWLEDGE_TYPES)
            continue;
        if (type == KAFKA_ACKNOWLEDGE_REJECT && all.records[type] == 0)
            all.first_rejected = range.first;
        all.records[type] += (uint64_t)kafka_book_acknowledgement(event, queue, &range);
        all.sent = kafka_sighting_at(event);
    }
    return all;
}

static void
on_session_request(const kafka_event *event, kafka_account *account)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        kafka_queue *queue = queue_in(event, account, row);
        if (!queue)
            continue;
        queue->is_forgotten = row->topic->is_forgotten;

        kafka_acknowledgements all = read_batches(event, queue, row);
        if (all.sent.when.frame == 0)
            continue;
        if (event->connection->outstanding_count > MAX_IN_FLIGHT)
            go_blind(event, account);
        else
            *(unconfirmed *)kafka_table_get(&awaited, key_of_awaited(event, row)) =
                (unconfirmed){ .all = all, .exchange = event->message->exchange->number };
    }
    if (kafka_number_in(event->message, KAFKA_SHARE_SESSION_EPOCH, 0) < 0)
        kafka_book_closed_session(event);
    else
        kafka_note_share_member(event, account);
}

static void
on_request(const kafka_event *event)
{
    kafka_account *account = account_of(event);

    if (!account)
        return;
    if (!kafka_is_epoch_heartbeat(event->message->exchange->api_key)) {
        on_session_request(event, account);
    } else if (!kafka_leaves_group(event)) {
        account->heartbeat = kafka_sighting_at(event);
        kafka_note_share_member(event, account);
    }
}

/* -------------------------------------------------------------------------------------------------------- responses */

/* An error of the whole request refuses all its acknowledgements. */
static void
confirm_acknowledgements(const kafka_event *event, kafka_account *account)
{
    const kafka_message_summary *response = event->message;
    uint64_t exchange = response->exchange->number;
    bool is_refused = false, has_refusal = false, has_success = false;

    for (const kafka_error_row *error = response->errors; error; error = error->next) {
        if (!error->partition)
            is_refused = true;
        if (error->partition && kafka_is_of_acknowledgement(response->exchange, error)) {
            unconfirmed *refused = kafka_table_find(&awaited, key_of_awaited(event, error->partition));
            if (refused)
                refused->is_refused = true;
            has_refusal = true;
        }
    }
    for (unconfirmed *at = kafka_first_owned(&awaited, &event->connection->owner), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->exchange > exchange)
            continue;

        kafka_queue *queue = kafka_queue_of(account, at->all.topic, at->all.partition);
        if (queue->source.when.frame == 0) /* The broker's cluster has become known since the request. */
            kafka_book_queue_source(event, queue);
        if (at->all.records[KAFKA_ACKNOWLEDGE_RELEASE] > 0)
            kafka_book_answered_releases(event, queue, at->all.sent, is_refused || at->is_refused);
        if (is_refused || at->is_refused) {
            queue->is_partial = true;
        } else if (at->exchange == exchange && !response->is_partial) {
            const uint64_t *records = at->all.records;
            kafka_count_acknowledgements(account, queue->topic, &at->all);
            if (records[KAFKA_ACKNOWLEDGE_ACCEPT] || records[KAFKA_ACKNOWLEDGE_RELEASE] ||
                records[KAFKA_ACKNOWLEDGE_REJECT])
                kafka_note_queue_progress(event, queue);
            has_success = true;
        }
        kafka_table_remove(at);
    }
    if (has_success && !has_refusal)
        kafka_succeed_at(kafka_goal_of_acknowledging(event->connection, response->exchange), event->now);
}

static void
book_partition(const kafka_event *event, kafka_queue *queue, const kafka_partition_row *row)
{
    const kafka_acquired_range *range;

    if (kafka_is_referral(row)) {
        kafka_forget_queue(queue);
        queue->has_moved = true;
    }
    for (unsigned i = 0; (range = kafka_acquired_range_at(row->records, i)); i++) {
        kafka_count_deliveries(queue->account, queue->topic, range->delivery_count);
        kafka_book_acquisition(event, queue, range);
    }
}

static void
on_session_response(const kafka_event *event, kafka_account *account)
{
    const kafka_message_summary *response = event->message;
    int64_t lock_ms = kafka_number_in(response, KAFKA_ACQUISITION_LOCK_TIMEOUT, 0);
    /* A request that only acknowledges or renews allows no wait. */
    bool has_fetched = event->request && event->request->wait_ms > 0 && !event->request->only_closes &&
                       response->api->response->has_records;

    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        kafka_queue *queue = queue_in(event, account, row);
        if (!queue)
            continue;
        if (lock_ms > 0)
            queue->lock_duration = lock_ms * KAFKA_MILLISECOND;
        book_partition(event, queue, row);
    }
    if (has_fetched && !response->errors && !response->is_partial)
        kafka_book_poll(event);
    confirm_acknowledgements(event, account);
}

static void
on_response(const kafka_event *event)
{
    kafka_account *account = account_of(event);

    if (account && !kafka_is_epoch_heartbeat(event->message->exchange->api_key))
        on_session_response(event, account);
    kafka_check_queues();
}

static void
on_capture_end(const kafka_event *event _U_)
{
    kafka_conclude_queues();
}

const kafka_analyzer kafka_share_readers_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_SHARE_FETCH, KAFKA_API_SHARE_ACKNOWLEDGE, KAFKA_API_SHARE_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_FORGOTTEN_TOPIC_ID, KAFKA_FORGOTTEN_PARTITION, KAFKA_RECORDS,
                         KAFKA_ACQUIRED_FIRST_OFFSET, KAFKA_ACQUIRED_LAST_OFFSET, KAFKA_ACQUIRED_DELIVERY_COUNT,
                         KAFKA_ACQUISITION_LOCK_TIMEOUT, KAFKA_ACKNOWLEDGEMENT_ROLES, KAFKA_SHARE_SESSION_EPOCH),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&kafka_queues),
    .on_capture_end = on_capture_end,
};
