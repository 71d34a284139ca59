/* turnover.c
 * Who joins and leaves a group, and why it rebalances
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "turnover.h"

#include "cluster/error_codes.h"
#include "messages.h"

#define MAX_PAUSE    (15 * KAFKA_MINUTE) /* within a series: three times the default of max.poll.interval.ms */
#define SHORT_STAY   (10 * KAFKA_MINUTE)
#define MAX_OVERLAP  (2 * KAFKA_MINUTE) /* by which a new instance starts before the old one stops */
#define STATIC_LEAVE (-2)               /* the member epoch of a static member that keeps its partitions */

typedef struct {
    kafka_turnover counts;
    int64_t first_leave; /* 0: nobody has left */
    int64_t last_join;
    int64_t last_change;
    unsigned short_stays; /* that no member has replaced yet */
} series;

typedef struct {
    series current;
    unsigned list;    /* the last member list, see kafka_group_state; 0: none */
    bool has_changed; /* a member has joined or left since the last rebalance */
    bool had_changed; /* the same for the rebalance before, which a cooperative assignor follows with another */
    bool has_revoked; /* a member has had to give up partitions since the last rebalance */
} history;

typedef struct {
    int64_t joined; /* 0: before the capture */
    int64_t partitions;
    kafka_connection_ref connection;
    unsigned list; /* the last one that has it */
} member;

static kafka_table histories = KAFKA_TABLE_OF(history, "groups");
static kafka_table members = KAFKA_TABLE_OF(member, "group members", .has_owners = true);
static kafka_table vacated = KAFKA_TABLE_OF(bool, "group members"); /* by group and connection: its member has left */
static kafka_table applying = KAFKA_TABLE_OF(bool, "group members", .has_owners = true); /* by connection and group */

static history *
history_of(const kafka_group_state *group)
{
    history *known = kafka_table_get(&histories, (kafka_key){ .first = group });

    if (kafka_now.ns - known->current.last_change > MAX_PAUSE)
        known->current = (series){ 0 };
    known->current.last_change = kafka_now.ns;
    return known;
}

static kafka_key
member_key(const history *known, const char *id)
{
    return (kafka_key){ kafka_owner_of(known), id, 0 };
}

static kafka_key
vacancy_key(const history *known, kafka_connection_ref connection)
{
    return (kafka_key){ kafka_key_of(known)->first, NULL, (int64_t)connection.id };
}

static void
count_join(history *known, member *joiner)
{
    series *current = &known->current;
    bool *vacancy = kafka_table_find(&vacated, vacancy_key(known, joiner->connection));

    kafka_table_remove(vacancy);
    current->counts.returns += vacancy || current->short_stays > 0;
    current->short_stays -= current->short_stays > 0;
    current->counts.joined += current->first_leave != 0;
    joiner->joined = current->last_join = kafka_now.ns;
    known->has_changed = true;
}

/* Ends the entry. */
static void
count_leave(history *known, member *leaver, kafka_moment when)
{
    series *current = &known->current;

    if (current->first_leave == 0) {
        current->first_leave = kafka_now.ns;
        current->counts.joined = current->last_join > leaver->joined && kafka_now.ns - current->last_join < MAX_OVERLAP;
        if (current->counts.joined == 0)
            current->counts.rebalances = 0;
    }
    if (leaver->joined < current->first_leave)
        current->counts.left++;
    else if (kafka_now.ns - leaver->joined < SHORT_STAY)
        current->short_stays++;
    if (leaver->connection.id != 0) {
        current->counts.last_leave = (kafka_sighting){ when, leaver->connection };
        kafka_table_add(&vacated, vacancy_key(known, leaver->connection));
    }
    known->has_changed = true;
    kafka_table_remove(leaver);
}

static void
apply_leave(history *known, const char *id, const kafka_connection *connection, kafka_moment when)
{
    if (!id || (known->list != 0 && !kafka_table_find(&members, member_key(known, id))))
        return;

    member *leaver = kafka_table_get(&members, member_key(known, id));
    leaver->connection = kafka_ref(connection);
    count_leave(known, leaver, when);
}

/* ------------------------------------------------------------------------------------------------- classic protocol */

/* Only the leader receives the list, which also shows the members outside the capture. */
static void
apply_list(history *known, const kafka_message_summary *response, unsigned list)
{
    for (const kafka_member_row *row = response->members; row; row = row->next) {
        kafka_key key = member_key(known, kafka_keep_name(row->id));
        bool is_new = kafka_table_add(&members, key);
        member *listed = kafka_table_find(&members, key);
        listed->list = list;
        if (is_new && known->list != 0)
            count_join(known, listed);
    }
    for (member *at = kafka_first_owned(&members, kafka_owner_of(known)), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->list != list)
            count_leave(known, at, response->last_segment);
    }
    known->list = list;
}

/* A new member applies without an ID. Since version 4, it receives one with MEMBER_ID_REQUIRED, and asks again. */
static void
apply_join(const kafka_connection *connection, const kafka_message_summary *message, const kafka_request *request,
           const kafka_group_state *group)
{
    kafka_key application = { &connection->owner, group, 0 };

    if (message->is_request && !request->member && !message->is_partial)
        kafka_table_add(&applying, application);
    if (message->is_request || message->errors)
        return;

    history *known = history_of(group);
    const char *id = request->member ? request->member : kafka_keep_name(kafka_string_in(message, KAFKA_MEMBER_ID));
    bool *has_applied = kafka_table_find(&applying, application);
    if (id) {
        bool is_new = kafka_table_add(&members, member_key(known, id));
        member *joiner = kafka_table_find(&members, member_key(known, id));
        joiner->connection = kafka_ref(connection);
        if (is_new && (has_applied || known->list != 0))
            count_join(known, joiner);
    }
    kafka_table_remove(has_applied);
    if (message->members && !message->is_partial &&
        kafka_number_in(message, KAFKA_GENERATION_ID, 0) == group->generation)
        apply_list(known, message, group->list);
}

/* -------------------------------------------------------------------------------------------------- newer protocols */

int64_t
kafka_assigned_count(const kafka_message_summary *response)
{
    int64_t count = 0;

    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        count++;
    return !response->is_partial && (count > 0 || kafka_find_field(response->fields, KAFKA_ASSIGNED_PARTITIONS))
               ? count
               : KAFKA_ABSENT;
}

static void
apply_heartbeat(const kafka_connection *connection, const kafka_message_summary *response, const kafka_request *request,
                const kafka_group_state *group)
{
    const char *id = request->member ? request->member : kafka_keep_name(kafka_string_in(response, KAFKA_MEMBER_ID));
    int64_t partitions = kafka_assigned_count(response);

    if (!id || request->generation == STATIC_LEAVE || (request->generation > 0 && partitions == KAFKA_ABSENT))
        return;

    history *known = history_of(group);
    if (request->generation < 0) {
        apply_leave(known, id, connection, request->sent);
        return;
    }

    bool is_new = kafka_table_add(&members, member_key(known, id));
    member *sender = kafka_table_find(&members, member_key(known, id));
    sender->connection = kafka_ref(connection);
    if (request->generation == 0 && is_new && !connection->has_incomplete)
        count_join(known, sender);
    if (partitions != KAFKA_ABSENT) {
        known->has_revoked |= partitions < sender->partitions;
        sender->partitions = partitions;
    }
}

/* ------------------------------------------------------------------------------------------------------- rebalances */

/* A member epoch also rises when the subscribed topics change, which costs nothing unless partitions are revoked. */
static const kafka_turnover *
count_rebalance(const kafka_connection *connection, const kafka_message_summary *response,
                const kafka_group_state *group)
{
    history *known = history_of(group);
    kafka_turnover *counts = &known->current.counts;

    if (!known->has_changed && !known->had_changed && !connection->has_incomplete) {
        if (group->protocol == KAFKA_CLASSIC_GROUP)
            ++*(group->list != 0 && group->previous_list != 0 ? &counts->rejoins : &counts->unseen);
        else if (known->has_revoked)
            counts->unseen += 2; /* with the one in which the member had received these partitions */
    }
    known->had_changed = known->has_changed;
    known->has_changed = known->has_revoked = false;
    if (known->current.first_leave == 0 || counts->rebalances == 0) {
        counts->rebalances = 0;
        counts->first = response->last_segment;
        counts->first_connection = kafka_ref(connection);
    }
    counts->rebalances++;
    counts->last = response->last_segment;
    counts->last_connection = kafka_ref(connection);
    return counts;
}

const kafka_turnover *
kafka_update_turnover(const kafka_connection *connection, const kafka_message_summary *message,
                      const kafka_request *request, const kafka_group_state *group)
{
    int16_t api = message->exchange->api_key, error = kafka_first_error(message);

    if (api == KAFKA_API_JOIN_GROUP)
        apply_join(connection, message, request, group);
    if (message->is_request)
        return NULL;
    if (error == KAFKA_CODE_UNKNOWN_MEMBER_ID || error == KAFKA_CODE_FENCED_MEMBER_EPOCH ||
        (api == KAFKA_API_LEAVE_GROUP && error == 0))
        apply_leave(history_of(group), request->member, connection, request->sent);
    else if (kafka_is_epoch_heartbeat(api) && error == 0)
        apply_heartbeat(connection, message, request, group);
    return kafka_group_change_of(message->exchange).generation > 0 ? count_rebalance(connection, message, group) : NULL;
}
