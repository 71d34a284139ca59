/* work_history.c
 * What each client has written and read over time, and how that has ended
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "work_history.h"

#include "handovers.h"
#include "ledger_rules.h"
#include "pending.h"
#include "transactors.h"
#include "wireshark/needs.h"

/* A consumer that has received records commits within this time. Most do every 5 s. */
#define MAX_UNCOMMITTED (20 * KAFKA_SECOND)
#define CONNECT_FLUSH   KAFKA_MINUTE /* The sinks of Kafka Connect wait for offset.flush.interval.ms. */

typedef struct {
    int64_t worked[KAFKA_WORK_ROLES], request;
    int64_t referred;           /* the last time, for any work */
    const kafka_client *client; /* that counts it among its connections */
    bool gives_up;              /* its last ShareFetch forgets partitions, or closes the session */
} connection_state;

static kafka_table histories = KAFKA_TABLE_OF(kafka_work_history, "clients", .lifetime = KAFKA_LASTING);

static kafka_work_history *
history_of(const kafka_client *client)
{
    return kafka_table_get(&histories, (kafka_key){ .first = client });
}

const kafka_work_history *
kafka_work_history_of(const kafka_client *client)
{
    return kafka_table_find(&histories, (kafka_key){ .first = client });
}

/* KAFKA_WORK_ROLES if it is no work. */
static kafka_work_role
role_of(kafka_activity activity)
{
    if (activity == KAFKA_READ || activity == KAFKA_REPLICATE)
        return KAFKA_READING;
    if (activity == KAFKA_WRITE)
        return KAFKA_WRITING;
    return activity == KAFKA_ADMINISTER ? KAFKA_ADMINISTERING : KAFKA_WORK_ROLES;
}

/* What is cut or was not decompressed may have some. Transaction markers do not count. */
static bool
may_have_records(const kafka_message_summary *message)
{
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->records && (row->records->count > row->records->markers || row->records->is_count_partial))
            return true;
    return message->is_partial;
}

static bool
may_use_unseen_brokers(const kafka_connection *connection, kafka_activity activity)
{
    return kafka_may_be_out_of_view(connection->client, connection->broker, activity, KAFKA_NOT_SEEN);
}

/* Since its last work, has another client had that work, or may it have been out of view? */
static bool
has_been_elsewhere(const kafka_connection *connection, const kafka_work_history *known, kafka_work_role role)
{
    const kafka_work *work = &known->work[role];

    if (kafka_now.ns - work->all.last < KAFKA_LONG_SILENCE) /* Shorter gaps do not matter. */
        return false;
    if (work->was_sent_away || (role == KAFKA_READING && known->gave_up >= work->all.last))
        return true;
    return role == KAFKA_WRITING ? kafka_find_successor(&known->writer, false)
                                 : kafka_has_handed_over(connection->client, work->all.last);
}

static void
add_work(const kafka_event *event, kafka_work_history *known, kafka_work_role role, bool is_commit)
{
    static const char *const names[] = { "write", "Fetch", "request" };
    kafka_work *work = &known->work[role];
    int64_t now = MAX(event->now.ns, work->all.last);
    bool is_older = event->connection->opened.frame == 0;
    bool is_in_new_part = work->frame != 0 && kafka_part_ends_between(work->frame, event->now.frame);

    if (work->all.first == 0 && is_older) /* a connection from before the capture has been silent since its start */
        work->all.last = kafka_start_of_part(event->now.frame);
    if (is_in_new_part)
        work->in_earlier_part = MAX(work->in_earlier_part, kafka_timestamp_of_work(work));
    if (is_in_new_part || (work->all.last != 0 && has_been_elsewhere(event->connection, known, role))) {
        kafka_skip_gap(&work->all, now); /* It is no pause, and says nothing about the client's rhythm. */
        work->succeeded = work->succeeded != 0 ? now : 0;
    }
    if (work->all.last != 0 && now - work->all.last > work->all.longest_gap)
        work->resumed = now;
    if (role == KAFKA_WRITING)
        kafka_add_write(&known->writer, event, now);
    kafka_extend_cadence(&work->all, now);
    work->frame = event->now.frame;
    work->was_sent_away = false;
    ((connection_state *)event->state)->worked[role] = now;
    if (!is_commit) {
        if (work->succeeded != 0 && work->succeeded < work->resumed) {
            work->pause = now - work->succeeded;
            work->pause_end = now;
        }
        work->succeeded = now;
    }
    if (!is_commit || work->succeeded == 0)
        work->broker = event->connection->broker;
    if (!is_commit || work->name != names[role]) {
        work->name = is_commit ? "commit" : names[role];
        work->named = event->request ? event->request->sent.ns : now;
    }
    int64_t count =
        role == KAFKA_WRITING && event->request ? event->request->records : kafka_record_count(event->message);
    kafka_extend_rate(&work->rate, now, count, is_older);
    bool has_records = role == KAFKA_READING && !is_commit && may_have_records(event->message);
    if (has_records)
        known->has_received = true;
    if (has_records || work->served == 0)
        work->served = now;
    if (has_records || is_commit) /* a consumer may get its records from a broker that is not in the capture */
        kafka_extend_cadence(&known->reads, now);
}

/*
 * A client may close its connections to one broker and go on with the others, as franz-go does to cancel a Fetch. If
 * the capture lacks those, only a request with which a process begins shows that the client had gone.
 */
static void
note_return(const kafka_connection *connection, kafka_work_history *known, int16_t api)
{
    bool begins_process = api == KAFKA_API_METADATA || api == KAFKA_API_FIND_COORDINATOR ||
                          api == KAFKA_API_JOIN_GROUP || api == KAFKA_API_INIT_PRODUCER_ID;
    bool may_miss_brokers = may_use_unseen_brokers(connection, KAFKA_CONNECT);

    if (may_miss_brokers && kafka_is_bootstrap_api(api) && !begins_process)
        return; /* The next request will tell. */
    if (begins_process || !may_miss_brokers)
        known->returns++;
    known->is_away = false;
}

/* The success of this request may end the departure, so the view is asked before. */
static void
ask_for_work(const kafka_event *event, kafka_work *work, kafka_activity activity)
{
    const kafka_connection *connection = event->connection;

    if (work->all.last != 0 && event->now.ns - work->all.last >= KAFKA_STOP_SILENCE && !work->was_sent_away)
        work->was_sent_away =
            may_use_unseen_brokers(connection, activity) &&
            kafka_may_be_out_of_view(connection->client, connection->broker, activity, work->all.last);
    work->asked = event->now.ns;
}

static bool
forgets_partitions(const kafka_message_summary *request)
{
    for (const kafka_topic_row *topic = request->topics; topic; topic = topic->next)
        if (topic->is_forgotten)
            return true;
    return false;
}

static bool
has_referral(const kafka_message_summary *response)
{
    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        if (kafka_is_referral(row))
            return true;
    return false;
}

static void
on_request(const kafka_event *event)
{
    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS))
        return;

    const kafka_exchange *exchange = event->message->exchange;
    kafka_activity activity = kafka_goal_of(event->connection, exchange).activity;
    kafka_work_history *known = history_of(event->connection->client);
    int16_t api = exchange->api_key;
    connection_state *state = event->state;

    if (!state->client && event->connection->closed.frame == 0) {
        state->client = event->connection->client;
        known->connections++;
    }
    if (known->is_away && known->connections > 0)
        note_return(event->connection, known, api);
    if (known->connections > 0 && !kafka_is_bootstrap_api(api))
        known->has_worked = true;
    known->request = state->request = event->now.ns;
    if (role_of(activity) != KAFKA_WORK_ROLES && kafka_achieves_goal(exchange) && !event->request->only_closes)
        ask_for_work(event, &known->work[role_of(activity)], activity);
    if (api == KAFKA_API_SHARE_FETCH)
        state->gives_up = event->request->only_closes || forgets_partitions(event->message);
    if (role_of(activity) == KAFKA_READING &&
        known->work[KAFKA_READING].asked - known->work[KAFKA_READING].all.last >= KAFKA_STOP_SILENCE)
        known->woke = known->work[KAFKA_READING].asked;
    if (exchange->no_response)
        add_work(event, known, KAFKA_WRITING, false);
    if (kafka_leaves_group(event))
        known->left = event->now.ns;
    else if (api == KAFKA_API_HEARTBEAT || kafka_is_epoch_heartbeat(api))
        known->heartbeat = event->now.ns;
    else if (api == KAFKA_API_SYNC_GROUP)
        known->synced = event->now.ns;
    if (event->group && (api == KAFKA_API_JOIN_GROUP || api == KAFKA_API_SYNC_GROUP || api == KAFKA_API_HEARTBEAT))
        known->has_other_protocol = event->group->members != KAFKA_CONSUMERS;
    if (api == KAFKA_API_JOIN_GROUP || kafka_is_epoch_heartbeat(api))
        known->has_joined = !known->has_other_protocol;
    if (api != KAFKA_API_PRODUCE)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (row->records && row->records->max_timestamp > known->newest) {
            known->newest = row->records->max_timestamp;
            known->record_age = kafka_timestamp_of(event->now) / KAFKA_MILLISECOND - known->newest;
        }
    }
}

static void
on_response(const kafka_event *event)
{
    /* A response from before the first request of its connection belongs to a client whose ID is not known yet. */
    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS) || event->connection->requests == 0)
        return;

    kafka_activity activity = kafka_goal_of(event->connection, event->message->exchange).activity;
    kafka_work_role role = role_of(activity);
    if (event->message->exchange->api_key == KAFKA_API_OFFSET_COMMIT && kafka_advance_of_commit(event) > 0)
        add_work(event, history_of(event->connection->client), KAFKA_READING, true); /* on what it has fetched ahead */
    if (role == KAFKA_WORK_ROLES)
        return;

    kafka_work_history *known = history_of(event->connection->client);
    connection_state *state = event->state;
    bool is_shared = event->message->exchange->api_key == KAFKA_API_SHARE_FETCH;
    if (is_shared && state->gives_up)
        known->gave_up = event->now.ns;
    if (event->request && event->request->only_closes)
        return;
    if (kafka_progress_of(event->connection->client)->last_success[activity] == event->now.ns ||
        (is_shared && kafka_record_count(event->message) > 0))
        add_work(event, known, role, false);
    if (is_shared) {
        known->has_share_session = true;
        known->has_backlog = kafka_record_count(event->message) > 0;
    }
    if (has_referral(event->message))
        state->referred = event->now.ns;
}

/* Some clients close a connection as soon as one of its requests is referred, and take all its work elsewhere. */
static bool
follows_referral(const kafka_connection *connection, const connection_state *state)
{
    return connection->closed.frame != 0 && connection->closed.ns - state->referred <= KAFKA_SLACK &&
           may_use_unseen_brokers(connection, KAFKA_CONNECT);
}

/* The next process may start before the broker has closed its side. */
static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->connection->closed.frame == 0 || !state->client)
        return;

    kafka_work_history *known = history_of(g_steal_pointer(&state->client));
    known->connections--;
    /* If the broker has closed the connection or sent the client elsewhere, a new connection is no restart. */
    if (event->connection->closed_by == KAFKA_BROKER || follows_referral(event->connection, state))
        known->has_worked = false;
    if (known->connections == 0 && known->has_worked)
        known->is_away = true;
    if (known->is_away)
        known->has_worked = false;
}

static bool
is_closed_at_timeout(const kafka_connection *connection)
{
    const kafka_request *request = kafka_unanswered_request(connection);

    return request && connection->closed_by == KAFKA_CLIENT &&
           connection->closed.ns - request->sent.ns > kafka_allowed_time(connection, request) + KAFKA_WAIT_PATIENCE;
}

/* A close does not explain a silence that began long before it. */
static void
note_departures(const kafka_connection *connection, const connection_state *state, kafka_activity activity,
                const kafka_work *work, int64_t end)
{
    int64_t due = MAX(work->asked, work->all.last) + work->all.longest_gap;

    if (connection->closed.frame == 0 && connection->from_client->last_data.ns > state->request + KAFKA_SLACK)
        kafka_note_departure(connection, activity, KAFKA_UNREADABLE, end);
    if (follows_referral(connection, state))
        kafka_note_departure(connection, activity, KAFKA_GIVEN_UP, state->referred);
    if (is_closed_at_timeout(connection) && may_use_unseen_brokers(connection, activity))
        kafka_note_departure(connection, activity, KAFKA_GIVEN_UP, end);
    if (connection->closed_by == KAFKA_BROKER && (connection->outstanding || end - due <= KAFKA_HANDOVER))
        kafka_note_departure(connection, activity, KAFKA_CLOSED_BY_BROKER, end);
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;
    const kafka_request *request = connection->outstanding;
    kafka_work_role pending =
        request ? role_of(kafka_goal_of(connection, request->exchange).activity) : KAFKA_WORK_ROLES;
    bool is_open = connection->closed.frame == 0;
    int64_t end = is_open ? event->now.ns : connection->closed.ns, sent = connection->from_client->last_data.ns;

    for (kafka_work_role role = 0; role < KAFKA_WORK_ROLES; role++) {
        if (state->worked[role] == 0 && role != pending)
            continue;
        kafka_work *work = &history_of(connection->client)->work[role];
        if (is_open)
            work->is_open = true;
        if (role == pending) {
            work->unanswered = MAX(work->unanswered, end);
            if (is_open && role == KAFKA_READING &&
                end - request->sent.ns <= kafka_allowed_time(connection, request) + KAFKA_SLACK)
                work->is_long_polling = true;
        }
        work->closed = MAX(work->closed, end);
        if (connection->closed_by == KAFKA_BROKER) {
            work->dropped = MAX(work->dropped, end);
            bool was_idle = !request && end - sent >= KAFKA_LONG_SILENCE;
            if (was_idle && !kafka_was_handing_over(kafka_broker_of(connection), end))
                work->was_dropped_idle = true;
        }
        note_departures(connection, state, kafka_activity_in(role), work, end);
    }
}

/* Only the connection to its coordinator shows the end of a transaction. */
static void
find_open_transactions(void)
{
    for (const kafka_transactor *producer = kafka_first_transactor(); producer; producer = kafka_table_next(producer))
        if (producer->open.began.connection.client && producer->coordinator.id != 0 && !producer->has_moved &&
            !producer->is_committing)
            history_of(producer->open.began.connection.client)->is_in_transaction = true;
}

static bool
has_never_committed(const kafka_client *client, const kafka_subscription *topic)
{
    const kafka_account *account = topic->account;
    bool is_connect_sink = client->id && g_str_has_prefix(client->id, "connector-consumer-");
    int64_t observed = account->heartbeat.when.ns - MAX(account->blind.ns, topic->first_read);

    return !account->has_tried_commit && topic->first_read != 0 &&
           observed >= MAX_UNCOMMITTED + (is_connect_sink ? CONNECT_FLUSH : 0);
}

/* For a consumer that has gone, a partition ends where it last saw it: a job finishes although later records arrive. */
static void
add_partition(const kafka_reading *reading)
{
    const kafka_account *account = reading->subscription->account;
    kafka_work_history *known = history_of(reading->source.connection.client);
    kafka_work *work = &known->work[KAFKA_READING];

    if (has_never_committed(reading->source.connection.client, reading->subscription))
        known->never_commits = true;
    if (kafka_is_given_up(reading))
        return;
    if (kafka_claim_handover(reading, MAX(work->succeeded, work->named))) {
        known->has_handed_over = true;
        return;
    }
    known->has_partitions = true;
    if (reading->fetched > reading->committed &&
        known->heartbeat > reading->source.when.ns) /* a producer may commit for it */
        work->all.last = MAX(work->all.last, MIN(reading->progress.ns, known->heartbeat));
    if (kafka_follows_end(reading))
        known->follows = true;
    if (reading->limit > reading->fetched)
        known->has_unread = true;
    bool has_uncommitted = account->group && reading->delivered > reading->committed;
    if (reading->limit > reading->fetched || has_uncommitted)
        known->has_backlog = true;
    else if (kafka_open_connection(reading->source.connection) && kafka_lag_from(reading, reading->fetched) > 0)
        known->has_backlog = true;
    known->group_progress = account->group ? account->progress.ns : 0;
}

/* Producers that have closed their connections come first, because those are the ones that a deployment replaces. */
static int
compare_ends(const void *first, const void *second)
{
    const kafka_work *a = &(*(const kafka_work_history *const *)first)->work[KAFKA_WRITING];
    const kafka_work *b = &(*(const kafka_work_history *const *)second)->work[KAFKA_WRITING];

    if (a->is_open != b->is_open)
        return a->is_open ? 1 : -1;
    return (a->all.last > b->all.last) - (a->all.last < b->all.last);
}

/* Each successor replaces one producer. One that has written only a burst needs none. */
static void
assign_successors(void)
{
    GPtrArray *producers = g_ptr_array_new();

    for (kafka_work_history *known = kafka_table_first(&histories); known; known = kafka_table_next(known))
        if (known->writer.writes.count > 0)
            g_ptr_array_add(producers, known);
    g_ptr_array_sort(producers, compare_ends);
    for (unsigned i = 0; i < producers->len; i++) {
        kafka_work_history *known = producers->pdata[i];
        known->has_successor = kafka_find_successor(&known->writer, kafka_is_steady(&known->writer.writes));
    }
    g_ptr_array_unref(producers);
}

static void
add_partitions(bool are_connected)
{
    for (const kafka_account *account = kafka_first_account(); account; account = kafka_table_next(account))
        for (const kafka_subscription *topic = kafka_first_subscription(account); topic && account->adopted_in == 0;
             topic = kafka_next_owned(topic))
            for (const kafka_reading *at = kafka_first_reading(topic); at; at = kafka_next_owned(at))
                if (at->source.connection.client &&
                    (kafka_open_connection(at->source.connection) != NULL) == are_connected)
                    add_partition(at);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS))
        return;
    find_open_transactions();
    assign_successors();
    add_partitions(false); /* Consumers that have closed their connections have the first claim to a successor. */
    add_partitions(true);
}

const kafka_analyzer kafka_work_history_analyzer = {
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_FORGOTTEN_TOPIC_ID, KAFKA_RECORDS),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_segment = on_segment,
    .on_end = on_end,
    .on_capture_end = on_capture_end,
};
