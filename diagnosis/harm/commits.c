/* commits.c
 * Enters commits in the ledger, once they are confirmed
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"
#include "ledger_rules.h"
#include "positions.h"
#include "view.h"

/* The coordinator keeps it aside until the transaction ends (OffsetMetadataManager.replayEndTransactionMarker). */
typedef struct {
    const char *group;
    int64_t offset;
    kafka_sighting sent;
} pending_offset;

/* By transactional producer, topic and partition */
static kafka_table pending = KAFKA_TABLE_OF(pending_offset, "partitions in transactions", .has_owners = true);

/* A commit has moved the group forward. `member` may be NULL. */
static void
note_work(const kafka_event *event, kafka_member *member, kafka_reading *reading, int64_t arrival)
{
    if (member) {
        member->worked_on = member->worked == event->now.ns ? MIN(member->worked_on, arrival) : arrival;
        member->worked = event->now.ns;
    }
    kafka_check_resumption(reading, true);
}

static kafka_sighting
request_of(const kafka_event *event)
{
    return kafka_sighting_of(event->connection, event->request ? event->request->sent : event->now);
}

static void
confirm(const kafka_event *event, kafka_member *member, kafka_reading *reading, int64_t offset, kafka_sighting sent)
{
    kafka_subscription *subscription = reading->subscription;
    int64_t arrival = reading->due.from;

    subscription->account->has_committed = subscription->has_committed = true;
    reading->commit_source = sent;

    bool ends_loop =
        reading->loop.goal.kind == KAFKA_GOAL_DELIVERY ? offset == reading->delivered : offset > reading->loop.offset;
    if (reading->loop.goal.client && ends_loop) {
        kafka_succeed_at(reading->loop.goal, event->now);
        reading->loop.goal.client = NULL;
    }
    if (!kafka_book_commit(event, reading, offset))
        return;
    note_work(event, member, reading, arrival);
    kafka_check_pace(event, reading,
                     kafka_find_log(subscription->account->cluster, subscription->topic, reading->partition), true);
}

static void
leave_unconfirmed(const kafka_event *event, kafka_reading *reading, bool has_advanced)
{
    kafka_book_unconfirmed_commit(event, reading, has_advanced);
    if (has_advanced)
        note_work(event, kafka_owner_of_reading(reading), reading, 0);
}

/* The coordinator of the transaction is often another broker than that of the group, and may be out of view. */
static void
defer(const kafka_event *event, const kafka_transactor *producer, kafka_reading *reading, int64_t offset)
{
    pending_offset *known = kafka_table_get(
        &pending, (kafka_key){ kafka_owner_of(producer), reading->subscription->topic, reading->partition });

    reading->subscription->account->has_deferred_commit = true;
    bool is_in_view = !producer->has_moved && kafka_open_connection(producer->coordinator);
    bool may_miss_outcome;
    if (is_in_view)
        may_miss_outcome = producer->is_committing;
    else
        may_miss_outcome =
            known->group || kafka_may_be_out_of_view(event->connection->client, event->connection->broker,
                                                     KAFKA_TRANSACT, KAFKA_NOT_SEEN);
    if (may_miss_outcome)
        leave_unconfirmed(event, reading, !known->group || offset > known->offset);
    *known = (pending_offset){ reading->subscription->account->group, offset, request_of(event) };
    kafka_await_commit(reading, offset, (kafka_sighting){ .connection = producer->coordinator, .when = event->now });
}

/* Before the first committed offset is known, a lost commit makes no lag too high. */
static void
await_commits(const kafka_event *event, kafka_account *account)
{
    kafka_subscription *subscription = NULL;

    for (const kafka_partition_row *row = event->message->partitions; row && account->has_committed; row = row->next) {
        kafka_reading *reading = row->offset >= 0 ? kafka_reading_in(account, &subscription, row) : NULL;
        if (reading)
            kafka_await_commit(reading, row->offset, request_of(event));
    }
}

void
kafka_book_commit_message(const kafka_event *event, kafka_account *account)
{
    kafka_member *member = event->request ? kafka_member_of(event, account) : NULL;
    kafka_subscription *subscription = NULL;

    account->has_tried_commit = true;
    if (event->request && !member)
        kafka_adopt_fetches(event->connection->client, account, false);
    if (event->message->is_partial)
        account->cut_commit = event->now.frame;
    if (event->message->is_request)
        await_commits(event, account);
    if (event->message->is_request || !event->request)
        return;

    const kafka_transactor *producer = kafka_transactor_of(event);
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        int64_t offset = kafka_offset_in(event->request, row);
        kafka_reading *reading = offset >= 0 ? kafka_reading_in(account, &subscription, row) : NULL;
        if (!reading)
            continue;
        if (member && offset != reading->committed && offset != reading->tenure.refused)
            member->moved = event->request->sent.ns;
        kafka_end_awaited_commits(reading, event->request->sent.frame, row->error == 0 && !producer);
        if (row->error != 0) {
            reading->tenure.refused = producer ? KAFKA_ABSENT : offset;
            reading->tenure.refusal = event->now;
            continue;
        }
        if (member) {
            kafka_claim(event, member, reading);
            kafka_settle(event, member);
        }
        if (producer)
            defer(event, producer, reading, offset);
        else
            confirm(event, member, reading, offset, request_of(event));
    }
}

uint64_t
kafka_advance_of_commit(const kafka_event *event)
{
    kafka_account *account = event->group ? kafka_account_of_group(event->connection, event->group->name) : NULL;
    kafka_subscription *subscription = NULL;
    uint64_t advance = 0;

    for (const kafka_partition_row *row = event->message->partitions; row && account; row = row->next) {
        const kafka_reading *reading = row->error == 0 ? kafka_reading_in(account, &subscription, row) : NULL;
        if (reading && reading->committed_in == event->now.frame)
            advance += (uint64_t)MAX(reading->advance, 0);
    }
    return advance;
}

kafka_account *
kafka_settle_commits(const kafka_event *event, const kafka_transactor *producer, kafka_transaction_end end)
{
    kafka_account *account = NULL;

    for (const pending_offset *at = kafka_first_owned(&pending, kafka_owner_of(producer)); at;
         at = kafka_next_owned(at)) {
        const kafka_key *key = kafka_key_of(at);
        account = kafka_account_of_group(event->connection, at->group);

        kafka_reading *reading = kafka_reading_of(kafka_subscription_of(account, key->second), (int32_t)key->number);
        kafka_end_awaited_commits(reading, event->now.frame, end == KAFKA_TXN_COMMITTED);
        if (end == KAFKA_TXN_COMMITTED)
            confirm(event, kafka_owner_of_reading(reading), reading, at->offset, at->sent);
        else if (end == KAFKA_TXN_ENDED)
            leave_unconfirmed(event, reading, false);
    }
    return account;
}

void
kafka_book_committed_offsets(const kafka_event *event, kafka_account *account)
{
    kafka_subscription *subscription = NULL;

    account->matched = 0; /* the next Fetch may resume a topic by its ID */
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        kafka_reading *reading = row->offset >= 0 ? kafka_reading_in(account, &subscription, row) : NULL;
        if (!reading)
            continue;
        account->has_committed = subscription->has_committed = true;
        reading->committed = row->offset;
        reading->commit_source = request_of(event);
        reading->delivered = MIN(reading->delivered, row->offset);
        reading->due.from = 0;
    }
}
