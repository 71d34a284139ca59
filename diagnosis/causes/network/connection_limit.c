/* connection_limit.c
 * A broker turns away new connections while it serves the old ones
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * Kafka's acceptor closes a connection above max.connections.per.ip at once, and one above an address's
 * connection_creation_rate after a delay. Above max.connections it stops accepting, so that only the kernel answers.
 */

#define MAX_CLOSE_DELAY (2 * KAFKA_SECOND) /* the delay for a rate is at most a quota window of one second */
#define MIN_CLOSED      5
#define MIN_IGNORED_FOR (5 * KAFKA_SECOND) /* half of socket.connection.setup.timeout.ms */
#define MIN_IGNORED     2
#define MAX_PAUSE       KAFKA_MINUTE
#define MIN_AGE         KAFKA_SECOND /* of an old connection */
#define MIN_IDLE_ONES   5            /* open connections of a host that suggest a leak, even if none is in use */

static kafka_cause connection_limit = {
    .on_wire = "The broker serves a host's existing connections, but closes or ignores new ones without sending a byte",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "connection_limit",
    .title = "Broker turns away new connections",
    .severity = KAFKA_ERROR,
    .advice = "Count the host's connections with ss -tn dst HOST:PORT, and look for clients that are created and never "
              "closed; hosts behind NAT share one limit, and other hosts can use up max.connections. If all "
              "connections are needed, raise max.connections.per.ip or its overrides (the broker logs \"Rejected "
              "connection from\"), the connection_creation_rate quota, or max.connections.",
    .explains = KAFKA_NO_SERVICE | KAFKA_WAITING | KAFKA_IDLE,
};

typedef struct {
    kafka_moment last_served; /* payload on an old connection */
    bool uses_tls;
} listener;

/* A client host at a listener. */
typedef struct {
    unsigned open; /* connections on which the broker has sent payload */
} visitor;

/* The connections of a visitor that were not served. */
typedef struct {
    kafka_run closed, ignored;
    bool has_served; /* in the midst of `closed` */
} refusals;

typedef struct {
    listener *listener; /* NULL until the broker sends payload */
    const kafka_broker *endpoint;
    int64_t served_until; /* the listener's `last_served` when the client closed the connection */
    bool may_be_refused;  /* it begins with a request that a broker need not answer */
} connection_state;

static kafka_table listeners = KAFKA_TABLE_OF(listener, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table visitors = KAFKA_TABLE_OF(visitor, "client hosts");
static kafka_table refused = KAFKA_TABLE_OF(refusals, "refused client hosts", .has_owners = true);

static visitor *
visitor_of(const kafka_connection *connection, const kafka_broker *endpoint)
{
    return kafka_table_get(&visitors, (kafka_key){ connection->host, endpoint, 0 });
}

static refusals *
refusals_of(const visitor *host)
{
    return kafka_table_get(&refused, (kafka_key){ .first = kafka_owner_of(host) });
}

static void
on_request(const kafka_event *event)
{
    if (event->connection->requests == 1)
        ((connection_state *)event->state)->may_be_refused =
            event->message->exchange->api_key != KAFKA_API_API_VERSIONS || event->message->is_malformed;
}

static void
on_segment(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    connection_state *state = event->state;

    if (!state->listener && connection->closed.frame == event->now.frame) {
        const listener *known = kafka_table_find(&listeners, (kafka_key){ .first = kafka_broker_of(connection) });
        state->served_until = known ? known->last_served.ns : 0;
    }
    if (event->is_from_client || event->new_bytes == 0)
        return;
    if (!state->listener) {
        state->endpoint = kafka_broker_of(connection);
        state->listener = kafka_table_get(&listeners, (kafka_key){ .first = state->endpoint });
        visitor_of(connection, state->endpoint)->open++;
    }
    if (connection->opened.frame == 0 || event->now.ns - connection->opened.ns >= MIN_AGE)
        state->listener->last_served = event->now;
    if (connection->tls.is_used)
        state->listener->uses_tls = true;
}

/* The acceptor reads nothing, and a socket that is closed with unread bytes sends a RST instead of a FIN. */
static bool
is_closed_after_reading(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;

    return connection->closed_by == KAFKA_BROKER && !connection->is_reset &&
           client->last_data.frame < client->last_acknowledgment &&
           client->last_acknowledgment <= connection->closed.frame;
}

/* A broker also closes at bytes that it does not understand, whatever its limits are. */
static bool
deserves_answer(const kafka_connection *connection, const connection_state *state, const listener *known)
{
    if (connection->is_proxy_header_refused)
        return false;
    if (connection->from_client->last_data.frame == 0)
        return connection->closed_by == KAFKA_BROKER && kafka_bytes_sent(connection->from_client) <= 1;
    if (kafka_has_seen_hello(connection))
        return known->uses_tls;
    return connection->requests > 0 && !state->may_be_refused && !known->uses_tls &&
           !is_closed_after_reading(connection);
}

static void
extend(kafka_run *run, const kafka_connection *connection)
{
    if (connection->opened.ns - run->last.ns > MAX_PAUSE)
        *run = (kafka_run){ 0 };
    kafka_add_span_to_run(run, kafka_ref(connection), connection->opened, connection->closed);
}

static void
report(const kafka_run *run, const char *action, const char *details)
{
    kafka_occurrence found = kafka_occurrence_of_run(run, &connection_limit);

    found.subject.client = kafka_client_of(run->last_connection.host, NULL);
    found.subject.broker = run->last_connection.broker;
    kafka_add_evidence(&found,
                       "In %.1f s, its host accepts at least %" PRIu64 " connections on which it sends no byte%s",
                       kafka_seconds_of(&found), run->count, details);
    kafka_report(&found, KAFKA_SAYS_HOST,
                 "Broker %s %s new connections from %s, probably because of a connection limit",
                 kafka_broker_label(found.subject.broker).text, action, found.subject.client->host);
}

/* A broker that shuts down, or a proxy that has lost it, does not serve the old connections either. */
static void
on_closed(const kafka_connection *connection, const listener *known)
{
    const visitor *host = visitor_of(connection, kafka_broker_of(connection));
    refusals *of_host = refusals_of(host);
    kafka_run *run = &of_host->closed;

    extend(run, connection);
    if (run->count <= 1)
        of_host->has_served = false;
    else if (known->last_served.ns - run->first.ns >= MIN_AGE / 2)
        of_host->has_served = true;

    bool keeps_idle_ones = host->open >= MIN_IDLE_ONES && run->last.ns - run->first.ns >= MAX_CLOSE_DELAY;
    if (run->count < MIN_CLOSED || (!of_host->has_served && !keeps_idle_ones))
        return;

    char held[100] = "";
    if (host->open > 0)
        snprintf(held, sizeof held, " The client's host already has at least %u open connection%s.", host->open,
                 KAFKA_PLURAL(host->open));

    char details[200];
    snprintf(details, sizeof details, "%s.%s A load balancer with a dead backend would look the same.",
             of_host->has_served ? ", while it serves older ones" : "", held);
    report(run, "closes", details);
}

static void
on_ignored(const kafka_connection *connection)
{
    kafka_run *run = &refusals_of(visitor_of(connection, kafka_broker_of(connection)))->ignored;

    extend(run, connection);
    if (run->count >= MIN_IGNORED)
        report(run, "ignores",
               ", while it serves older ones. That is how max.connections acts; a blocked network thread would look "
               "the same.");
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;
    int64_t lifetime = connection->closed.ns - connection->opened.ns;

    if (state->listener && connection->closed_by != KAFKA_NOBODY) {
        visitor *host = visitor_of(connection, state->endpoint);
        if (host->open > 0)
            host->open--;
    }
    if (state->listener || connection->opened.frame == 0 || !connection->is_established ||
        kafka_bytes_sent(connection->from_broker) > 1) /* a FIN counts as one */
        return;

    const listener *known = kafka_table_find(&listeners, (kafka_key){ .first = kafka_broker_of(connection) });
    if (!known || !deserves_answer(connection, state, known))
        return;
    if (connection->closed_by == KAFKA_BROKER && lifetime <= MAX_CLOSE_DELAY)
        on_closed(connection, known);
    else if (connection->closed_by == KAFKA_CLIENT && lifetime >= MIN_IGNORED_FOR &&
             connection->from_client->last_acknowledgment != 0 &&
             state->served_until - connection->opened.ns >= lifetime / 2)
        on_ignored(connection);
}

const kafka_analyzer kafka_connection_limit_analyzer = {
    .causes = KAFKA_CAUSES(&connection_limit),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_segment = on_segment,
    .on_end = on_end,
};
