/* lookups.c
 * Clients that keep looking up a leader or coordinator, and never use it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "view.h"

/* A client that cannot reach a leader refreshes its metadata every second or two; a healthy one every five minutes. */
static const kafka_run_limit refreshing = { 5, 2100 * KAFKA_MILLISECOND };
#define MIN_REFRESHING (2 * KAFKA_SECOND)       /* several lookups in a row are normal while a client starts */
#define MIN_BACKOFF    (50 * KAFKA_MILLISECOND) /* reconnect.backoff.ms: faster lookups are not retries */
#define SAME_LOOKUP    (20 * KAFKA_MILLISECOND) /* one call of a client library may send several requests */

typedef struct {
    kafka_runs lookups;
    bool is_in_view; /* the capture would show a connection to the broker that it was last referred to */
    bool has_worked;
} seeker;

typedef struct {
    bool names_topics; /* the last Metadata request */
    bool has_worked;
} connection_state;

static void judge(void *entry);

static kafka_table seekers = KAFKA_TABLE_OF(seeker, "clients", .conclude = judge);
static kafka_table failures =
    KAFKA_TABLE_OF(kafka_failure, "clients", .has_owners = true); /* at the last lookup of a seeker that has a run */
static kafka_table working = KAFKA_TABLE_OF(bool, "ports", .lifetime = KAFKA_LASTING); /* by client host and port */

static void
on_request(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    connection_state *state = event->state;
    int16_t api = event->message->exchange->api_key;

    if (api == KAFKA_API_METADATA)
        state->names_topics = event->message->topics != NULL;
    if (state->has_worked || kafka_is_bootstrap_api(api))
        return;
    state->has_worked = true;
    ((seeker *)kafka_table_get(&seekers, (kafka_key){ .first = connection->client }))->has_worked = true;
    kafka_table_add(&working, (kafka_key){ connection->host, NULL, connection->broker->port });
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const connection_state *state = event->state;
    bool is_coordinator = message->exchange->api_key == KAFKA_API_FIND_COORDINATOR;
    const kafka_broker_row *row = message->brokers;
    bool finds_leaders = message->exchange->api_key == KAFKA_API_METADATA && state->names_topics && message->partitions;

    if (state->has_worked || message->errors || (!is_coordinator && !finds_leaders))
        return;
    while (row && !is_coordinator && message->partitions->leader != row->node_id)
        row = row->next;

    const kafka_broker *wanted = row ? kafka_advertised_broker(row) : NULL;
    seeker *known = wanted ? kafka_table_get(&seekers, (kafka_key){ .first = event->connection->client }) : NULL;
    if (!known || event->now.ns - known->lookups.current.last.ns < SAME_LOOKUP)
        return;
    kafka_add_to_run(&known->lookups, &refreshing, event);
    if (known->lookups.longest.count == 0)
        return;

    kafka_failure *failure = kafka_table_get(&failures, (kafka_key){ .first = kafka_owner_of(known) });
    *failure = kafka_failure_of(event, message->exchange, KAFKA_IDLE);
    failure->subject.broker = wanted;
    known->is_in_view = kafka_would_show_node(event->connection, row->node_id);
}

/* Could the wanted endpoint be one that the client's host uses? */
static bool
may_be_in_use(const kafka_run *lookups, const kafka_broker *wanted)
{
    const kafka_connection_ref *connection = &lookups->last_connection;
    const kafka_client *namesake = kafka_dual_stack_namesake(connection->client);

    if (namesake && kafka_table_find(&working, (kafka_key){ namesake->host, NULL, wanted->port }))
        return true;
    if (kafka_table_find(&working, (kafka_key){ connection->host, NULL, wanted->port }))
        return true;
    return wanted->port == connection->broker->port &&
           ((kafka_is_loopback(wanted) && kafka_is_loopback(connection->broker) &&
             !g_hostname_is_ip_address(wanted->host)) ||
            (lookups->last.ns - lookups->first.ns) / (int64_t)lookups->count < MIN_BACKOFF);
}

/* A client that fails in another way has a reason for its lookups. */
static void
judge(void *entry)
{
    const seeker *known = entry;
    const kafka_run *run = &known->lookups.longest;
    const kafka_failure *last = kafka_first_owned(&failures, kafka_owner_of(known));
    bool keeps_looking_up = run->last.ns - run->first.ns >= MIN_REFRESHING;

    if (!last || known->has_worked || !known->is_in_view || !keeps_looking_up)
        return;

    kafka_failure failure = *last;
    if (may_be_in_use(run, failure.subject.broker) || failure.subject.broker->has_responded)
        return;
    if (kafka_progress_of(failure.subject.client)->open_episodes > 0)
        return;
    failure.habit = KAFKA_ONLY_LOOKING_UP;
    failure.since = run->first;
    failure.series = *run;
    failure.when = run->last;
    failure.connection = run->last_connection;
    failure.detail = "refers the client to that broker once more, but it is not seen to send a request there; a tool "
                     "that only polls metadata would look the same";
    failure.has_ceiling = true;
    failure.ceiling = KAFKA_NOTE;
    kafka_fail_at((kafka_goal){ KAFKA_CONNECT, failure.subject.client, failure.subject.broker, 0, KAFKA_GOAL_REFERRAL },
                  &failure);
}

const kafka_analyzer kafka_lookups_analyzer = {
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&seekers),
};
