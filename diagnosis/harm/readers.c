/* readers.c
 * Enters the messages of consumers in the ledger, and has its rules examine them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "membership.h"
#include "pace.h"
#include "stalls.h"

/* The reading of a row; NULL if it has no topic. `*subscription` is that of the previous row, or NULL. */
static kafka_reading *
reading_of(kafka_account *account, kafka_subscription **subscription, const kafka_partition_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);

    if (!topic)
        return NULL;
    if (!*subscription || (*subscription)->topic != topic)
        *subscription = kafka_subscription_of(account, topic);
    return kafka_reading_of(*subscription, row->partition);
}

static void
note_gaps(const kafka_event *event, kafka_account *account)
{
    if (event->message->is_partial || !event->request)
        account->blind = event->now.ns;
}

static void
on_fetch(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    kafka_subscription *subscription = NULL;

    if (message->is_request)
        kafka_note_fetch_request(event);
    if (!message->partitions && !message->is_partial)
        return;

    kafka_account *account = kafka_account_of_client(event->connection);
    note_gaps(event, account);
    if (!message->is_request && message->incomplete == KAFKA_INCOMPLETE_CLOSED) {
        if (account->group)
            kafka_check_cut_response(event, account);
        return;
    }
    account->has_rack |= message->is_request && kafka_string_in(message, KAFKA_RACK).length > 0;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        kafka_reading *reading = row->topic->is_forgotten ? NULL : reading_of(account, &subscription, row);
        if (!reading)
            continue;

        const kafka_log *log = message->is_request ? NULL : kafka_book_delivery(event, reading, row);
        if (log || (message->is_request && kafka_book_fetch_request(event, reading, row)))
            kafka_check_resumption(reading, false);
        if (log)
            kafka_check_pace(event, reading, log, false);
        else if (!message->is_request)
            kafka_check_empty_response(reading);
    }
}

static void
accept_commit(const kafka_event *event, kafka_member *member, kafka_reading *reading)
{
    const kafka_subscription *subscription = reading->subscription;
    int64_t arrival = reading->due.from;

    reading->committed_in = event->now.frame;
    reading->is_new_commit = reading->committing != reading->committed;
    if (reading->loop.goal.client &&
        (reading->loop.goal.kind == KAFKA_GOAL_DELIVERY ? reading->committing == reading->delivered
                                                        : reading->committing > reading->loop.offset)) {
        kafka_succeed_at(reading->loop.goal, event->now);
        reading->loop.goal.client = NULL;
    }
    if (member) {
        kafka_claim(event, member, reading);
        kafka_settle(event, member);
    }
    if (!kafka_book_commit(event, reading, reading->committing))
        return;
    if (member) {
        member->worked_on = member->worked == event->now.ns ? MIN(member->worked_on, arrival) : arrival;
        member->worked = event->now.ns;
    }
    kafka_check_resumption(reading, true);
    kafka_check_pace(event, reading,
                     kafka_find_log(subscription->account->cluster, subscription->topic, reading->partition), true);
}

static void
on_commit(const kafka_event *event, kafka_account *account)
{
    kafka_member *member = event->request ? kafka_member_of(event, account) : NULL;
    kafka_subscription *subscription = NULL;

    if (event->message->is_partial)
        account->cut_commit = event->now.frame;
    for (const kafka_partition_row *row = event->message->partitions; row && event->request; row = row->next) {
        kafka_reading *reading = reading_of(account, &subscription, row);
        if (reading && event->message->is_request) {
            reading->committing = row->offset;
        } else if (reading && row->error == 0 && reading->committing >= 0) {
            account->has_committed = subscription->has_committed = true;
            accept_commit(event, member, reading);
        }
    }
}

/* Tools also ask for the offsets of groups, and may ask for several groups at once. */
static void
on_committed_offsets(const kafka_event *event, kafka_account *account)
{
    kafka_subscription *subscription = NULL;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        kafka_reading *reading = row->offset >= 0 ? reading_of(account, &subscription, row) : NULL;
        if (!reading)
            continue;
        account->has_committed = subscription->has_committed = true;
        reading->committed = row->offset;
        reading->delivered = MIN(reading->delivered, row->offset);
        reading->due.from = 0;
    }
}

static void
on_group_message(const kafka_event *event, int16_t api)
{
    kafka_account *account = kafka_account_of_group(event->connection, event->group->name);
    bool is_request = event->message->is_request;

    note_gaps(event, account);
    if (api == KAFKA_API_OFFSET_COMMIT || api == KAFKA_API_TXN_OFFSET_COMMIT) {
        on_commit(event, account);
    } else if (api == KAFKA_API_OFFSET_FETCH) {
        if (!is_request && event->connection->client->group == account->group)
            on_committed_offsets(event, account);
    } else if (is_request) {
        kafka_book_membership_request(event, account);
    } else if (event->request) {
        kafka_member *member = kafka_member_of(event, account);
        if (!member)
            return;
        kafka_check_membership(event, member);
        if (kafka_book_membership(event, account, member))
            kafka_check_stalls(account);
    }
}

static void
on_message(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_key == KAFKA_API_PRODUCE) {
        if (!event->message->is_request)
            kafka_book_writes(event);
    } else if (exchange->api_key == KAFKA_API_FETCH) {
        if (!exchange->is_of_follower)
            on_fetch(event);
    } else if (event->group) {
        on_group_message(event, exchange->api_key);
    }
}

/* A member sends no heartbeats while it waits for a rebalance. */
static void
on_end(const kafka_event *event)
{
    const kafka_request *request =
        event->connection->closed.frame == 0 ? kafka_unanswered_request(event->connection) : NULL;
    int16_t api = request ? request->exchange->api_key : KAFKA_ABSENT;
    const char *group = request ? kafka_keep_string(kafka_parties_of(request->exchange)->group_id) : NULL;

    if (group && request->member && (api == KAFKA_API_JOIN_GROUP || api == KAFKA_API_SYNC_GROUP))
        kafka_book_rejoining(event->connection, request, kafka_account_of_group(event->connection, group));
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (kafka_account *account = kafka_first_account(); account; account = kafka_table_next(account))
        kafka_conclude_stalls(account);
}

const kafka_analyzer kafka_readers_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH, KAFKA_API_OFFSET_COMMIT, KAFKA_API_TXN_OFFSET_COMMIT,
                       KAFKA_API_OFFSET_FETCH, KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT,
                       KAFKA_API_LEAVE_GROUP, KAFKA_API_CONSUMER_GROUP_HEARTBEAT, KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_ASSIGNED_PARTITIONS, KAFKA_MEMBER_ASSIGNMENT,
                         KAFKA_ABORTED_PRODUCER_ID),
    .is_no_explanation = true,
    .on_request = on_message,
    .on_response = on_message,
    .on_end = on_end,
    .on_capture_end = on_capture_end,
};
