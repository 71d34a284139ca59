/* advertised.c
 * Clients cannot connect to an endpoint, or never try the one that is advertised
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/model/host_names.h"
#include "advertised_parts.h"

#define MAX_NAMES  1000 /* with one port that are compared with an address */
#define HTTPS_PORT 443  /* of brokers behind a router for SNI, and of any web server */

static kafka_cause unreachable = {
    .on_wire = "Connections to an advertised address are refused or not answered. Or a proxy rewrites a broker's "
               "address in Metadata, but not in the responses that name a new leader",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "advertised_unreachable",
    .title = "Advertised address is not reachable",
    .severity = KAFKA_ERROR,
    .advice = LISTENER_ADVICE "If the address is right, that broker is down, or a firewall blocks it.",
    .explains = KAFKA_NO_SERVICE | KAFKA_IDLE,
};

static kafka_cause connection_failed = {
    .on_wire = "Connections fail to reach a bootstrap address, or a broker that was reachable at another time",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "connection_failed",
    .title = "Connection attempts fail",
    .severity = KAFKA_NOTE,
    .advice = "Check that the broker is running, that its listeners include this address, and that bootstrap.servers "
              "is right. If so, check routes and firewalls.",
    .explains = KAFKA_UNREACHABLE,
};

/* The first response that advertised an endpoint. */
typedef struct advertisement {
    const struct advertisement *next; /* with a name and the same port */
    const kafka_broker *endpoint;
    kafka_sighting response;
} advertisement;

/* Where neither DNS, SNI nor a node ID shows which address a host name stands for, names are matched by their port. */
typedef struct {
    advertisement *first_name, *last_name;
    unsigned names;
    unsigned working; /* endpoints that have served more than bootstrap requests */
    bool accepts[2];  /* over IPv4, over IPv6 */
    bool has_failures;
} port_state;

static void judge_lookups(void *entry);
static void judge_failures(void *entry);

static kafka_table advertisements =
    KAFKA_TABLE_OF(advertisement, "endpoints", .lifetime = KAFKA_LASTING); /* by endpoint */
static kafka_table ports = KAFKA_TABLE_OF(port_state, "ports", .lifetime = KAFKA_LASTING);
static kafka_table clients =
    KAFKA_TABLE_OF(kafka_failure, "clients", .conclude = judge_lookups); /* those that only look up brokers */
static kafka_table failures = KAFKA_TABLE_OF(kafka_failed_attempts, "failed endpoints",
                                             .conclude = judge_failures); /* by client host and endpoint */
static kafka_table servers = KAFKA_TABLE_OF(uint32_t, "hosts", .lifetime = KAFKA_LASTING); /* a port that responds */
static kafka_table working = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* by endpoint */
static kafka_table reached =
    KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* by client host, with an endpoint or with a port */

static port_state *
port_of(const kafka_broker *endpoint)
{
    return kafka_table_get(&ports, (kafka_key){ .number = endpoint->port });
}

static void
on_request(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    bool *has_worked = event->state;

    if (*has_worked || kafka_is_bootstrap_api(event->message->exchange->api_key))
        return;
    *has_worked = true;

    port_state *port = port_of(connection->broker);
    bool is_new = kafka_table_add(&working, (kafka_key){ .first = kafka_broker_of(connection) });
    if (is_new)
        port->working++;
}

static void
keep_advertisement(const kafka_event *event, const kafka_broker *endpoint)
{
    advertisement *known = kafka_table_get(&advertisements, (kafka_key){ .first = endpoint });

    if (known->endpoint)
        return;
    *known = (advertisement){ NULL, endpoint, kafka_sighting_at(event) };
    if (g_hostname_is_ip_address(endpoint->host))
        return;

    port_state *port = port_of(endpoint);
    port->names++;
    if (port->names == 1)
        port->first_name = known;
    else
        port->last_name->next = known;
    port->last_name = known;
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (message->brokers)
        kafka_compare_node_endpoints(event, &unreachable);
    if (message->exchange->api_key != KAFKA_API_FIND_COORDINATOR && message->exchange->api_key != KAFKA_API_METADATA)
        return;
    for (const kafka_broker_row *row = message->brokers; row; row = row->next) {
        const kafka_broker *endpoint = kafka_advertised_broker(row);
        if (endpoint)
            keep_advertisement(event, endpoint);
    }
    kafka_note_needed_names(event);
}

/* It is judged last, because failed connections are better evidence. */
static void
on_setback(const kafka_event *event)
{
    if (event->setback->habit == KAFKA_ONLY_LOOKING_UP)
        *(kafka_failure *)kafka_table_get(&clients, (kafka_key){ .first = event->setback->subject.client }) =
            *event->setback;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    kafka_key key = { connection->host, connection->broker, 0 };
    bool is_refused = connection->closed_by == KAFKA_BROKER;

    if (connection->responses > 0)
        *(uint32_t *)kafka_table_get(&servers, (kafka_key){ .first = connection->broker->host }) =
            connection->broker->port;
    if (connection->is_established) {
        port_of(connection->broker)->accepts[kafka_is_ipv6(connection->broker->host)] = true;
        kafka_table_add(&reached, key);
        kafka_table_add(&reached, (kafka_key){ connection->host, NULL, connection->broker->port });
    } else if (connection->opened.frame != 0 &&
               (is_refused || event->now.ns - connection->opened.ns >= KAFKA_MIN_SYN_WAIT)) {
        kafka_failed_attempts *attempts = kafka_table_get(&failures, key);
        kafka_extend_run(&attempts->run, connection, connection->opened);
        if (is_refused)
            attempts->refused++;
    }
}

/* Then an unknown address is a web server, for all that the capture shows. */
static bool
is_shared_with_web(const kafka_broker *endpoint)
{
    return endpoint->port == HTTPS_PORT && port_of(endpoint)->working > 0 && !endpoint->is_advertised &&
           !endpoint->has_responded && !endpoint->alias;
}

/* The advertisement that made a client try an endpoint; NULL if there is none. */
static const advertisement *
origin_of(const kafka_failed_attempts *attempts)
{
    const kafka_broker *endpoint = attempts->run.last_connection.broker;
    const port_state *port = port_of(endpoint);
    const advertisement *origin = kafka_table_find(&advertisements, (kafka_key){ .first = endpoint });

    if (!origin && endpoint->alias)
        origin = kafka_table_find(&advertisements, (kafka_key){ .first = endpoint->alias });
    if (!origin && port->working < port->names) {
        origin = port->first_name;
        for (unsigned i = 0; origin && i < MAX_NAMES && kafka_is_elsewhere(origin->endpoint, endpoint); i++)
            origin = origin->next;
    }
    return origin && origin->response.when.frame < attempts->run.last.frame ? origin : NULL;
}

static void
report_unreachable(const kafka_failed_attempts *attempts, const advertisement *origin)
{
    const kafka_broker *endpoint = attempts->run.last_connection.broker;
    kafka_occurrence found = kafka_occurrence_of_run(&attempts->run, &unreachable);
    bool is_ambiguous =
        origin->endpoint != endpoint && origin->endpoint != endpoint->alias && port_of(endpoint)->names > 1;

    port_of(endpoint)->has_failures = true;
    found.subject.broker = is_ambiguous ? endpoint : origin->endpoint;
    if (kafka_is_loopback(endpoint)) /* the host dials itself from another address */
        found.subject.client = kafka_client_of(origin->response.connection.host, NULL);
    kafka_add_example(&found, origin->response);
    found.cited_client = origin->response.connection.client;
    kafka_add_evidence(&found, "%s advertised %s%s to %s in frame %u. Attempts to connect to %s: %s.",
                       origin->response.connection.broker->label, origin->endpoint->label,
                       is_ambiguous ? " and other names with this port" : "", origin->response.connection.client->label,
                       origin->response.when.frame, endpoint->label, kafka_describe_attempts(attempts).text);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s cannot connect to %s, which the cluster %sadvertises",
                 found.subject.client->label, found.subject.broker->label, is_ambiguous ? "probably " : "");
}

static void
judge_failures(void *entry)
{
    const kafka_failed_attempts *attempts = entry;
    const kafka_broker *endpoint = attempts->run.last_connection.broker;
    const port_state *port = port_of(endpoint);
    bool was_reached =
        kafka_table_find(&reached, (kafka_key){ attempts->run.last_connection.host, endpoint, 0 }) != NULL;
    const advertisement *origin = was_reached ? NULL : origin_of(attempts);
    kafka_occurrence found = kafka_occurrence_of_run(&attempts->run, &connection_failed);

    found.subject.broker = endpoint;
    if (is_shared_with_web(endpoint) || kafka_report_stale_address(found, attempts))
        return;
    if (!endpoint->is_advertised && !port->accepts[kafka_is_ipv6(endpoint->host)] &&
        port->accepts[!kafka_is_ipv6(endpoint->host)]) {
        kafka_report_ip_version(found, attempts);
        return;
    }
    if (origin) {
        report_unreachable(attempts, origin);
        return;
    }

    const uint32_t *served = kafka_table_find(&servers, (kafka_key){ .first = endpoint->host });
    bool is_active_later = was_reached && endpoint->last_active > attempts->run.last.frame;
    char other[60] = " Its port suggests that this is a broker.";
    if (served)
        snprintf(other, sizeof other, " A broker responds on port %u of that address.", *served);
    const char *remark = "";
    if (is_active_later)
        remark = " It responds on another connection afterwards.";
    else if (!endpoint->has_responded && !endpoint->is_advertised)
        remark = other;
    kafka_add_evidence(&found, "Failed attempts: %s.%s", kafka_describe_attempts(attempts).text, remark);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_ONLY_NO_CONNECTION, "%s could not connect to %s",
                 found.subject.client->label, endpoint->label);
}

static void
judge_lookups(void *entry)
{
    const kafka_failure *setback = entry;
    const kafka_broker *wanted = setback->subject.broker;

    if (port_of(wanted)->has_failures ||
        (wanted->port != setback->connection.broker->port &&
         kafka_table_find(&reached, (kafka_key){ setback->subject.client->host, NULL, wanted->port })))
        return;

    bool is_name = !g_hostname_is_ip_address(wanted->host) && !kafka_is_loopback(wanted) &&
                   !kafka_lookups_of(wanted)->has_resolved;
    kafka_occurrence found = kafka_occurrence_of_habit(setback, is_name ? &kafka_unresolvable : &unreachable);
    found.subject.broker = wanted;
    kafka_add_evidence(
        &found,
        "The client keeps looking up a leader or coordinator, and is referred to %s, but is not seen to produce, fetch "
        "or join a group. Its connections to that address could also be outside this capture.",
        wanted->label);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s probably cannot %s %s, which the cluster advertises",
                 found.subject.client->label, is_name ? "resolve" : "connect to", wanted->label);
}

const kafka_analyzer kafka_advertised_analyzer = {
    .causes = KAFKA_CAUSES(&unreachable, &kafka_unresolvable, &kafka_stale_address, &connection_failed),
    .state_size = sizeof(bool), /* has the client sent more than bootstrap requests? */
    .on_request = on_request,
    .on_response = on_response,
    .on_setback = on_setback,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&kafka_leaked_addresses, &failures, &clients, &kafka_advertised_names),
};
