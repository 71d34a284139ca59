/* connection_churn.c
 * An application creates a new producer for every few records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MAX_REQUESTS 5                   /* Produce requests on a connection that cost no more than its set-up */
#define MAX_LIFETIME (10 * KAFKA_SECOND) /* far below connections.max.idle.ms, at which clients close anyway */

/* More, and faster, than somebody starts a console producer by hand. */
static const kafka_run_limit churning = { 10, 5 * KAFKA_SECOND };

static kafka_cause churn = {
    .on_wire = "A producer keeps opening connections, and closes each after a few Produce requests",
    .name = "connection_churn",
    .title = "New connection for every few records",
    .severity = KAFKA_WARNING,
    .advice =
        "A job that starts anew for each run cannot avoid this. Otherwise create one producer for each process and "
        "reuse it: producers are thread-safe. If the application already does so, raise its connections.max.idle.ms.",
    .filter = "(tcp.flags.syn == 1 || tcp.flags.fin == 1 || tcp.flags.reset == 1)",
};

typedef struct {
    uint64_t requests;
    bool has_error; /* or the client has given up waiting for a response */
} connection_state;

typedef struct {
    kafka_runs producing;
    uint32_t rebootstrapped; /* the last frame with REBOOTSTRAP_REQUIRED, at which a client closes all connections */
} application;

static void
judge(void *entry)
{
    const application *app = entry;
    const kafka_run *run = &app->producing.longest;

    if (run->count == 0)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &churn);
    if (run->first_connection.client != run->last_connection.client)
        found.subject.client = kafka_client_of(run->last_connection.host, NULL);
    found.cited_client = run->first_connection.client;
    kafka_add_evidence(&found,
                       "Within %.1f s, it closes at least %" PRIu64
                       " connections after at most %d Produce requests each. The first of them belongs to %s.",
                       kafka_seconds_of(&found), run->count, MAX_REQUESTS, run->first_connection.client->label);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s keeps opening short-lived connections", found.subject.client->label);
}

static kafka_table applications = KAFKA_TABLE_OF(application, "applications", .conclude = judge);

/* Default client IDs have a serial number, such as producer-17, so only the part before the first digit counts. */
static kafka_key
key_of_application(const kafka_client *client)
{
    const char *id = client->id ? client->id : "";
    const char *stem = kafka_keep_name((kafka_span){ id, (uint32_t)strcspn(id, "0123456789"), 0 });

    return (kafka_key){ client->host, stem, 0 };
}

static void
on_message(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    connection_state *state = event->state;

    if (message->exchange->api_key == KAFKA_API_PRODUCE) {
        if (message->is_request)
            state->requests++;
        bool is_answered_after_close = !message->is_request && event->connection->closed_by != KAFKA_NOBODY;
        if (message->errors || is_answered_after_close)
            state->has_error = true;
    } else if (message->errors && kafka_first_error(message) == KAFKA_CODE_REBOOTSTRAP_REQUIRED) {
        application *app = kafka_table_get(&applications, key_of_application(event->connection->client));
        app->rebootstrapped = event->now.frame;
    }
}

static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;
    const kafka_connection *connection = event->connection;

    if (connection->opened.frame == 0 || state->requests == 0 || state->requests > MAX_REQUESTS)
        return;
    if (connection->closed_by != KAFKA_CLIENT || connection->closed.ns - connection->opened.ns > MAX_LIFETIME)
        return;

    application *app = kafka_table_get(&applications, key_of_application(connection->client));
    /* These are reasons for any client to close its connection. */
    if (state->has_error || kafka_unanswered_request(connection) || app->rebootstrapped > connection->opened.frame)
        return;
    if (connection->opened.frame < app->producing.current.first.frame)
        return; /* producers that run side by side, or one that writes to many brokers */

    kafka_event closing = { .now = connection->closed, .connection = connection };
    kafka_add_to_run(&app->producing, &churning, &closing);
}

const kafka_analyzer kafka_connection_churn_analyzer = {
    .causes = KAFKA_CAUSES(&churn),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_METADATA, KAFKA_API_API_VERSIONS),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .state_size = sizeof(connection_state),
    .on_request = on_message,
    .on_response = on_message,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&applications),
};
