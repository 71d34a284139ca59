/* members.c
 * Which member of a group owns a partition, and whether it is alive
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "members.h"

#define REVOCATION_TIME (5 * KAFKA_SECOND) /* in which a member may still fetch and commit what it has lost */

static kafka_table members = KAFKA_TABLE_OF(kafka_member, "group members"); /* by group and member ID */
static kafka_table names = KAFKA_TABLE_OF(const char *, "group members"); /* the last member ID, by group and client */

static kafka_key
key_in(const kafka_account *account, const void *part)
{
    return (kafka_key){ account->group, part, (int64_t)(intptr_t)account->cluster };
}

const kafka_member *
kafka_first_member(void)
{
    return kafka_table_first(&members);
}

const char *
kafka_member_group(const kafka_member *member)
{
    return kafka_key_of(member)->first;
}

const char *
kafka_member_name(const kafka_member *member)
{
    return kafka_key_of(member)->second;
}

static kafka_member *
find_member(const kafka_account *account, const char *name)
{
    return name ? kafka_table_find(&members, key_in(account, name)) : NULL;
}

static void
forget_assignment(const kafka_event *event, kafka_account *account, kafka_member *member)
{
    account->changed = member->changed = event->now.ns;
    member->has_assignment = false;
}

/* The coordinator may choose the ID of a member that joins. */
kafka_member *
kafka_member_of(const kafka_event *event, kafka_account *account)
{
    const kafka_connection *connection = event->connection;
    const char *name = event->request->member ? event->request->member
                                              : kafka_keep_name(kafka_string_in(event->message, KAFKA_MEMBER_ID));
    kafka_member *member = name ? kafka_table_get(&members, key_in(account, name)) : NULL;

    if (member && member->heartbeat.connection.id == connection->id &&
        member->faults != connection->from_client->faults.missing.bytes + connection->last_gap) {
        member->faults = connection->from_client->faults.missing.bytes + connection->last_gap;
        account->blind = event->now;
        forget_assignment(event, account, member);
    }
    return member;
}

static void
assign(const kafka_event *event, kafka_account *account, const kafka_member *member)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = row->topic->origin != KAFKA_IN_SUBSCRIPTION ? kafka_topic_of(row->topic) : NULL;
        if (!topic)
            continue;

        kafka_subscription *subscription = kafka_subscription_of(account, topic);
        kafka_reading *reading = kafka_reading_of(subscription, row->partition);
        if (!member) {
            reading->assigned_in = subscription->assigned_in = account->assigned_in = event->now.frame;
            continue;
        }
        subscription->is_assigned = true;
        if (reading->member != kafka_member_name(member))
            reading->owned_since = event->now;
        reading->member = kafka_member_name(member);
        reading->is_member_guessed = false;
        reading->claimed = event->now.ns;
    }
}

void
kafka_book_membership_request(const kafka_event *event, kafka_account *account)
{
    const kafka_message_summary *message = event->message;
    int16_t api = message->exchange->api_key;
    kafka_member *member = kafka_member_of(event, account);
    int64_t interval_ms = kafka_number_in(message, KAFKA_REBALANCE_TIMEOUT, 0);

    if (member && interval_ms > 0) /* that is how consumers send max.poll.interval.ms */
        member->poll_interval = interval_ms * KAFKA_MILLISECOND;
    if (api == KAFKA_API_SYNC_GROUP && !message->is_partial)
        assign(event, account, NULL);
    if (api == KAFKA_API_JOIN_GROUP || api == KAFKA_API_LEAVE_GROUP)
        account->assigned_in = 0;
    if (member && (api == KAFKA_API_LEAVE_GROUP || event->request->generation < 0))
        forget_assignment(event, account, member);
}

static void
note_heartbeat(const kafka_event *event, kafka_account *account, kafka_member *member)
{
    const kafka_connection *connection = event->connection;

    if (member->heartbeat.when.frame == 0)
        kafka_adopt_fetches(connection->client, account, member->has_assignment);
    if (event->now.ns - account->heartbeat.when.ns > KAFKA_MAX_HEARTBEAT_GAP)
        account->blind = event->now;
    if (event->now.ns - member->heartbeat.when.ns > KAFKA_MAX_HEARTBEAT_GAP)
        member->seen_since = event->now;
    if (member->heartbeat.connection.id != connection->id) {
        *(const char **)kafka_table_get(&names, key_in(account, connection->client)) = kafka_member_name(member);
        member->faults = connection->from_client->faults.missing.bytes + connection->last_gap;
    }
    member->rejoining = (kafka_moment){ 0 };
    if (connection->client->has_several_groups)
        account->is_ambiguous = true;
    account->heartbeat = member->heartbeat = kafka_sighting_of(connection, event->now);
}

bool
kafka_book_membership(const kafka_event *event, kafka_account *account, kafka_member *member)
{
    const kafka_message_summary *message = event->message;
    int16_t api = message->exchange->api_key;

    if (api == KAFKA_API_JOIN_GROUP || api == KAFKA_API_LEAVE_GROUP || event->request->generation < 0)
        return false;
    if (message->errors) {
        account->assigned_in = 0;
        if (message->errors->code == KAFKA_CODE_REBALANCE_IN_PROGRESS)
            note_heartbeat(event, account, member);
        return false;
    }
    if (!kafka_is_epoch_heartbeat(api) && member->generation != event->request->generation) {
        if (member->generation != 0)
            forget_assignment(event, account, member);
        if (api == KAFKA_API_HEARTBEAT) /* the capture lacks the rebalance */
            account->assigned_in = 0;
        account->generation = member->generation = event->request->generation;
    }
    bool is_readable = api != KAFKA_API_STREAMS_GROUP_HEARTBEAT && !message->is_partial;
    if (is_readable && (kafka_find_field(message->fields, KAFKA_ASSIGNED_PARTITIONS) || api == KAFKA_API_SYNC_GROUP)) {
        forget_assignment(event, account, member);
        member->has_assignment = true;
        account->assigned = event->now.ns;
        assign(event, account, member);
    } else if (message->partitions || message->is_partial) { /* Streams assigns tasks */
        forget_assignment(event, account, member);
    }
    note_heartbeat(event, account, member);
    return true;
}

void
kafka_book_rejoining(const kafka_connection *connection, const kafka_request *request, kafka_account *account)
{
    kafka_member *member = find_member(account, request->member);

    if (!member || request->sent.ns - member->heartbeat.when.ns > KAFKA_MAX_HEARTBEAT_GAP)
        return;
    member->rejoining = request->sent;
    account->heartbeat = member->heartbeat = kafka_sighting_of(connection, kafka_now);
}

static void
claim(const kafka_member *member, kafka_reading *reading, kafka_moment when, bool is_guess)
{
    if (member->has_assignment || when.ns - member->changed < REVOCATION_TIME)
        return;
    if (reading->member != kafka_member_name(member))
        reading->owned_since = when;
    reading->member = kafka_member_name(member);
    reading->is_member_guessed = is_guess;
    reading->claimed = when.ns;
}

void
kafka_claim(const kafka_event *event, const kafka_member *member, kafka_reading *reading)
{
    claim(member, reading, event->now, false);
}

bool
kafka_is_given_up(const kafka_reading *reading)
{
    const kafka_account *account = reading->subscription->account;
    const kafka_member *member = find_member(account, reading->member);

    return reading->claimed < account->assigned && !(member && reading->claimed >= member->changed) &&
           MAX(reading->source.when.ns, reading->last_commit.ns) < account->assigned + REVOCATION_TIME &&
           !(reading->stall.client && reading->stall.until > account->assigned);
}

kafka_member *
kafka_owner_of_reading(kafka_reading *reading)
{
    const kafka_account *account = reading->subscription->account;
    kafka_member *member = find_member(account, reading->member);

    if (!member || reading->claimed < member->changed ||
        reading->source.connection.client != member->heartbeat.connection.client) {
        const char *const *name = kafka_table_find(&names, key_in(account, reading->source.connection.client));
        const kafka_member *fetcher = name ? find_member(account, *name) : NULL;
        if (fetcher && reading->source.when.ns > reading->claimed)
            claim(fetcher, reading, reading->source.when, true);
        member = find_member(account, reading->member);
    }
    return member && reading->claimed >= member->changed ? member : NULL;
}
