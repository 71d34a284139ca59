/* share_readers.c
 * Enters the messages of share consumers in the ledger
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "conversation/gaps.h"
#include "members.h"
#include "pending.h"
#include "share_stalls.h"

typedef struct {
    uint32_t last_gap, last_loss; /* of the connection, at its previous message */
    const char *group;            /* of its share session; NULL: it has none */
} connection_state;

static kafka_table trackers = KAFKA_TABLE_OF(kafka_share_tracker *, "captures", .lifetime = KAFKA_LASTING);

static kafka_share_news
track(const kafka_event *event)
{
    kafka_share_tracker **tracker = kafka_table_get(&trackers, (kafka_key){ 0 });

    if (!*tracker)
        *tracker = kafka_new_share_tracker(wmem_file_scope());
    return kafka_track_shares(*tracker, event->message, event->now);
}

static void
go_blind(const kafka_event *event, kafka_account *account)
{
    account->blind = event->now;
    kafka_miss_acknowledgements(event->connection->client);
}

/* The lost messages of a session may have delivered records, or acknowledged some. */
static void
note_losses(const kafka_event *event)
{
    connection_state *state = event->state;
    uint32_t last_loss = kafka_last_loss(kafka_losses_of(event->connection));

    if (!state->group || last_loss <= state->last_loss)
        return;

    kafka_account *account = kafka_account_of_group(event->connection, state->group);
    state->last_loss = last_loss;
    account->lost_delivery = MAX(account->lost_delivery, last_loss);
    go_blind(event, account);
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
    if (kafka_is_of_share_session(event->message->exchange))
        state->group = group;
    note_losses(event);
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

/* The ledger needs the offset after a range. */
static bool
is_bookable(const kafka_share_ack *ack)
{
    return !ack->is_late && ack->range.last < INT64_MAX;
}

static void
on_session_request(const kafka_event *event, kafka_account *account)
{
    kafka_share_news news = track(event);

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        kafka_queue *queue = queue_in(event, account, row);
        if (queue)
            queue->is_forgotten = row->topic->is_forgotten;
    }
    for (unsigned i = 0; i < news.ack_count; i++) {
        const kafka_share_ack *ack = &news.acks[i];
        if (is_bookable(ack))
            kafka_book_acknowledgement(event, kafka_queue_of(account, ack->topic, ack->range.partition), ack);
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

/* Adds up the acknowledgements of one partition, which begin at `*position`, and steps past them. */
static kafka_acknowledgements
sum_partition(const kafka_event *event, const kafka_share_news *news, unsigned *position)
{
    const kafka_share_ack *first = &news->acks[*position];
    kafka_acknowledgements all = { .topic = first->topic,
                                   .partition = first->range.partition,
                                   .sent = kafka_sighting_of(event->connection, news->sent) };

    for (; *position < news->ack_count; ++*position) {
        const kafka_share_ack *ack = &news->acks[*position];
        if (ack->topic != all.topic || ack->range.partition != all.partition)
            break;
        if (!is_bookable(ack))
            continue;
        if (ack->type == KAFKA_ACKNOWLEDGE_REJECT && all.records[ack->type] == 0)
            all.first_rejected = ack->range.first;
        kafka_acknowledged offsets = { .first = ack->range.first, .last = ack->range.last };
        all.records[ack->type] += (uint64_t)kafka_length_of_range(&offsets);
    }
    return all;
}

static void
confirm_acknowledgements(const kafka_event *event, kafka_account *account)
{
    kafka_share_news news = track(event);
    bool has_refusal = false, has_success = false;

    if (!news.group) /* The tracker has had to forget the request. */
        go_blind(event, account);
    for (unsigned position = 0; position < news.ack_count;) {
        kafka_ack_result result = news.acks[position].result;
        kafka_acknowledgements all = sum_partition(event, &news, &position);
        const uint64_t *records = all.records;

        kafka_queue *queue = kafka_queue_of(account, all.topic, all.partition);
        if (queue->source.when.frame == 0) /* The broker's cluster has become known since the request. */
            kafka_book_queue_source(event, queue);
        if (records[KAFKA_ACKNOWLEDGE_RELEASE] > 0)
            kafka_book_answered_releases(event, queue, all.sent, result == KAFKA_ACK_REFUSED);
        if (result == KAFKA_ACK_REFUSED) {
            queue->is_partial = has_refusal = true;
        } else if (result != KAFKA_ACK_AWAITED) {
            kafka_count_acknowledgements(account, queue->topic, &all);
            if (records[KAFKA_ACKNOWLEDGE_ACCEPT] || records[KAFKA_ACKNOWLEDGE_RELEASE] ||
                records[KAFKA_ACKNOWLEDGE_REJECT])
                kafka_note_queue_progress(event, queue);
            has_success = true;
        }
    }
    if (has_success && !has_refusal)
        kafka_succeed_at(kafka_goal_of_acknowledging(event->connection, event->message->exchange), event->now);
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
    .on_end = note_losses,
    .concluded = KAFKA_TABLES(&kafka_queues),
    .on_capture_end = on_capture_end,
};
