/* wrong_broker.c
 * An advertised address leads to another broker than the one that advertises it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* A new leader or coordinator may refuse requests for a moment, until it has applied its own election. */
#define MIN_REFUSALS      3
#define MIN_CONFIRMATIONS 3
#define MIN_DURATION      (3 * KAFKA_SECOND)
#define MAX_PAUSE         (30 * KAFKA_SECOND) /* request.timeout.ms; a later refusal is for another election */

static kafka_cause wrong_broker = {
    .on_wire = "Requests reach the wrong broker: it keeps rejecting partitions or groups that current metadata assigns "
               "to its address, or returns REBOOTSTRAP_REQUIRED",
    .chart = KAFKA_CHART_ERRORS,
    .name = "wrong_broker",
    .title = "Advertised address leads to another broker",
    .severity = KAFKA_ERROR,
    .advice =
        "Compare each broker's advertised.listeners with the DNS records, load balancer, proxy or port mapping in "
        "front of it. Each advertised host and port must lead to exactly that broker; only bootstrap.servers may "
        "be balanced.",
    .explains = KAFKA_REJECTED | KAFKA_IDLE,
};

/* An endpoint refuses a client something, without ever granting it. */
typedef struct {
    kafka_run run;
    const kafka_node *node; /* that the client expects there; NULL: unknown */
    unsigned confirmations; /* refusals after the cluster has again referred the client to this endpoint */
    bool is_referred;       /* since the last refusal */
} refusals;

/* The last two endpoints that were reported for a client: swapped ones come in pairs. */
typedef struct {
    const kafka_broker *endpoints[2];
} suspects;

static kafka_table partitions = KAFKA_TABLE_OF(refusals, "refused partitions"); /* by client, topic and partition */
static kafka_table coordinators = KAFKA_TABLE_OF(refusals, "refused clients");  /* by client */
static kafka_table nodes = KAFKA_TABLE_OF(refusals, "refused clients");         /* by client and expected node ID */
static kafka_table clients = KAFKA_TABLE_OF(suspects, "clients");

/* True if the refusals have lasted too long for an election. */
static bool
refuse(const kafka_event *event, refusals *known, bool is_confirmed)
{
    kafka_run *run = &known->run;

    if (run->count > 0 &&
        (run->last_connection.broker != kafka_broker_of(event->connection) || event->now.ns - run->last.ns > MAX_PAUSE))
        *known = (refusals){ 0 };
    kafka_extend_run(run, event->connection, event->now, 0);
    known->node = kafka_node_of(event->connection);
    known->confirmations += is_confirmed || known->is_referred;
    known->is_referred = false;
    return run->count >= MIN_REFUSALS && known->confirmations >= MIN_CONFIRMATIONS &&
           run->last.ns - run->first.ns >= MIN_DURATION;
}

static void
report(const kafka_event *event, const refusals *known, bool is_certain, char *evidence)
{
    const kafka_broker *endpoint = kafka_broker_of(event->connection);
    suspects *others = kafka_table_get(&clients, (kafka_key){ .first = event->connection->client });
    kafka_occurrence found = kafka_occurrence_of_run(&known->run, &wrong_broker);

    if (others->endpoints[0] != endpoint)
        *others = (suspects){ { endpoint, others->endpoints[0] } };
    found.subject.broker = endpoint;
    kafka_rate(&found, KAFKA_WARNING); /* an error if the client does not recover */
    kafka_add_evidence(&found, "%" PRIu64 " times in %.1f s, %s.%s%s%s", known->run.count,
                       kafka_run_seconds(&known->run), evidence, others->endpoints[1] ? " The same happens at " : "",
                       others->endpoints[1] ? others->endpoints[1]->label : "", others->endpoints[1] ? "." : "");
    kafka_report(&found, "%s %sleads to another broker than the one that advertises it", endpoint->label,
                 is_certain ? "" : "probably ");
    g_free(evidence);
}

/* ---------------------------------------------------------------------------------------------- the client's lookups
 */

/* If nothing shows which address a name stands for, a port that only one broker advertises will do. */
static bool
is_at(const refusals *known, int32_t node_id, const kafka_message_summary *response)
{
    const kafka_broker_row *only = NULL;

    if (known->node)
        return known->node->id == node_id;
    for (const kafka_broker_row *row = response->brokers; row; row = row->next) {
        if (row->port != known->run.last_connection.broker->port)
            continue;
        if (only)
            return false;
        only = row;
    }
    return only && only->node_id == node_id && response->brokers->next;
}

static void
on_metadata(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        refusals *known = kafka_table_find(&partitions, kafka_key_of_row(event->connection->client, row));
        if (known && is_at(known, row->leader, event->message))
            known->is_referred = true;
        else if (known)
            kafka_table_remove(known);
    }
}

/* A client asks for its coordinator only to go there, so any lookup between two refusals is a referral. */
static void
on_find_coordinator(const kafka_event *event)
{
    refusals *known = kafka_table_find(&coordinators, (kafka_key){ .first = event->connection->client });

    if (known && !event->message->errors)
        known->is_referred = true;
}

/* --------------------------------------------------------------------------------------------------------- refusals */

/* A broker without a replica does not know the partition. Since KIP-951, a refusal names the leader. */
static void
on_partitions(const kafka_event *event)
{
    const kafka_node *node = kafka_node_of(event->connection);

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row->topic);
        kafka_key key = { event->connection->client, topic, row->partition };
        bool is_refused = topic && (row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER ||
                                    row->error == KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION);
        bool names_itself = node && row->leader == node->id;
        refusals *known = is_refused ? kafka_table_get(&partitions, key) : kafka_table_find(&partitions, key);

        if (known && !is_refused)
            kafka_table_remove(known);
        else if (known && refuse(event, known, names_itself))
            report(event, known, names_itself,
                   g_strdup_printf("it answers %s for %s-%d with %s, although %s", event->message->api->name,
                                   topic->name, row->partition, kafka_error_name(event->message, row->error),
                                   names_itself ? "its own response names this address as the leader's"
                                                : "fresh metadata keeps naming it as the leader. Brokers that disagree "
                                                  "about the leader would look the same"));
    }
}

static void
on_coordinator_response(const kafka_event *event)
{
    kafka_key key = { .first = event->connection->client };
    refusals *known;

    if (!event->message->errors || event->message->errors->code != KAFKA_CODE_NOT_COORDINATOR)
        kafka_table_remove(kafka_table_find(&coordinators, key));
    else if (refuse(event, known = kafka_table_get(&coordinators, key), false))
        report(event, known, false,
               g_strdup("it answers with NOT_COORDINATOR, although FindCoordinator keeps sending the client there. A "
                        "coordinator that has failed to load its partition would look the same"));
}

/* One such error is routine after a broker has moved: the client bootstraps again, and finds it. */
static void
on_api_versions(const kafka_event *event, int32_t node_id)
{
    kafka_key key = { event->connection->client, NULL, node_id };
    refusals *known;

    if (kafka_first_error(event->message) != KAFKA_CODE_REBOOTSTRAP_REQUIRED)
        kafka_table_remove(kafka_table_find(&nodes, key));
    else if (refuse(event, known = kafka_table_get(&nodes, key), true))
        report(event, known, true,
               g_strdup_printf("the client expects broker %d there, but another broker answers with "
                               "REBOOTSTRAP_REQUIRED",
                               node_id));
}

static void
on_request(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_API_VERSIONS)
        *(int32_t *)event->state =
            (int32_t)CLAMP(kafka_number_in(event->message, KAFKA_BROKER_ID, KAFKA_ABSENT) + 1, 0, INT32_MAX);
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;
    int32_t expected_node = *(const int32_t *)event->state;
    const kafka_parties *parties = kafka_parties_of(exchange);

    if (!event->message->errors && !kafka_table_first(&partitions) && !kafka_table_first(&coordinators) &&
        !kafka_table_first(&nodes))
        return;
    if (exchange->api_key == KAFKA_API_METADATA)
        on_metadata(event);
    else if (exchange->api_key == KAFKA_API_FIND_COORDINATOR)
        on_find_coordinator(event);
    else if (exchange->api_key == KAFKA_API_API_VERSIONS && expected_node > 0)
        on_api_versions(event, expected_node - 1);
    else if (exchange->api_key == KAFKA_API_PRODUCE || exchange->api_key == KAFKA_API_FETCH ||
             exchange->api_key == KAFKA_API_LIST_OFFSETS)
        on_partitions(event);
    else if (parties->group_id || parties->transactional_id)
        on_coordinator_response(event);
}

const kafka_analyzer kafka_wrong_broker_analyzer = {
    .causes = KAFKA_CAUSES(&wrong_broker),
    .apis = KAFKA_APIS(KAFKA_API_API_VERSIONS, KAFKA_API_METADATA, KAFKA_API_FIND_COORDINATOR, KAFKA_API_PRODUCE,
                       KAFKA_API_FETCH, KAFKA_API_LIST_OFFSETS, KAFKA_API_JOIN_GROUP, KAFKA_API_HEARTBEAT,
                       KAFKA_API_CONSUMER_GROUP_HEARTBEAT, KAFKA_API_SHARE_GROUP_HEARTBEAT,
                       KAFKA_API_STREAMS_GROUP_HEARTBEAT, KAFKA_API_INIT_PRODUCER_ID),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_LEADER_ID),
    .state_size = sizeof(int32_t), /* the node that ApiVersions expects (KIP-1242), plus 1; 0: none */
    .on_request = on_request,
    .on_response = on_response,
};
