/* wrong_broker.c
 * An advertised address leads to another broker than the one that advertises it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/model/traits.h"

/* A new leader or coordinator may refuse requests for a moment, until it has applied its own election. */
#define MIN_REFUSALS      3
#define MIN_CONFIRMATIONS 3
#define MIN_DURATION      (3 * KAFKA_SECOND)
#define MAX_PAUSE         (30 * KAFKA_SECOND) /* request.timeout.ms; a later refusal is for another election */

#define COORDINATOR (-1)

static kafka_cause wrong_broker = {
    .on_wire = "A broker keeps rejecting partitions or groups, although current metadata assigns them to its address. "
               "Or it returns REBOOTSTRAP_REQUIRED",
    .chart = KAFKA_CHART_ERRORS,
    .name = "wrong_broker",
    .title = "Advertised address leads to another broker",
    .severity = KAFKA_ERROR,
    .advice = "Compare each broker's advertised.listeners with the DNS records, load balancer, proxy or port mapping "
              "in front of it. Each advertised host and port must lead to exactly that broker; only bootstrap.servers "
              "may be balanced. If the addresses are right, look in this broker's log for metadata or a partition that "
              "it has failed to load.",
    .explains = KAFKA_REJECTED | KAFKA_IDLE,
    .spans_brokers = true,
    .follows_its_errors = true,
};

/* An endpoint refuses a client something, without ever granting it. */
typedef struct {
    kafka_run run;
    const kafka_node *node; /* that the client expects there; NULL: unknown */
    unsigned confirmations; /* refusals after the cluster has again referred the client to this endpoint */
    bool is_referred;       /* since the last refusal */
    bool is_certain;        /* the last refusal itself shows that another broker has answered */
    const char *error_name;
    const kafka_broker *other; /* that has refused the client meanwhile, as a swapped address does; NULL: none */
} refusals;

static void
report(const refusals *known, bool is_provisional)
{
    const kafka_run *run = &known->run;
    const kafka_topic *topic = kafka_key_of(known)->second;
    int number = (int)kafka_key_of(known)->number;
    char reason[400] = ", although FindCoordinator keeps sending the client there. A coordinator that has failed to "
                       "load its partition would look the same";

    if (run->count < MIN_REFUSALS || known->confirmations < MIN_CONFIRMATIONS ||
        run->last.ns - run->first.ns < MIN_DURATION ||
        (!known->is_certain && kafka_is_only_broker(run->last_connection.broker)))
        return;
    if (topic)
        snprintf(reason, sizeof reason, " for %.249s-%d, although %s", kafka_mention_topic(topic), number,
                 known->is_certain ? "its own response names this address as the leader's"
                                   : "fresh metadata keeps naming it as the leader. Brokers that disagree about the "
                                     "leader would look the same");
    else if (number != COORDINATOR)
        snprintf(reason, sizeof reason, ", because the client expects broker %d there", number);

    kafka_occurrence found = kafka_occurrence_of_run(run, &wrong_broker);
    found.subject.broker = run->last_connection.broker;
    found.is_provisional = is_provisional;
    kafka_rate(&found, KAFKA_WARNING); /* an error if the client does not recover */
    kafka_add_evidence(&found, "It refuses at least %" PRIu64 " requests in %.1f s, the last with %s%s%s%s.",
                       run->count, kafka_seconds_of(&found), known->error_name, reason,
                       known->other ? ". The client is also refused at " : "", known->other ? known->other->label : "");
    kafka_report(&found, KAFKA_SAYS_NONE, "%s %sleads to another broker than the one that advertises it",
                 found.subject.broker->label, known->is_certain ? "" : "probably ");
}

static void
judge(void *entry)
{
    report(entry, false);
}

/* By client, and by topic and partition, by the node ID that the client expects, or by COORDINATOR */
static kafka_table series = KAFKA_TABLE_OF(refusals, "refused partitions", .conclude = judge);
static kafka_table refuted = KAFKA_TABLE_OF(bool, "refused partitions");
static kafka_table suspects = KAFKA_TABLE_OF(const kafka_broker *, "clients"); /* the last to refuse each */

static void
refuse(const kafka_event *event, kafka_key key, int16_t error, bool is_certain)
{
    refusals *known = kafka_table_get(&series, key);
    const kafka_broker **last = kafka_table_get(&suspects, (kafka_key){ .first = key.first });
    kafka_run *run = &known->run;

    if (run->last_connection.broker != kafka_broker_of(event->connection) || event->now.ns - run->last.ns > MAX_PAUSE) {
        judge(known);
        *known = (refusals){ 0 };
    }
    kafka_extend_run(run, event->connection, event->now);
    known->node = kafka_node_of(event->connection);
    known->confirmations += is_certain || known->is_referred;
    known->is_referred = false;
    known->is_certain = is_certain;
    if (run->count > 1 && *last != run->last_connection.broker)
        known->other = *last;
    *last = run->last_connection.broker;
    known->error_name = kafka_error_name(event->message, error);
    report(known, true);
}

/*
 * A success on the refused connection refutes the cause. One on a new connection to that address refutes a suspicion,
 * but only once: a broker starts slowly once, whereas a load balancer misleads the client again.
 */
static void
grant(const kafka_event *event, kafka_key key)
{
    refusals *known = kafka_table_find(&series, key);

    if (known && known->confirmations >= MIN_CONFIRMATIONS && known->run.last_connection.id != event->connection->id &&
        (known->is_certain || known->run.last_connection.broker != kafka_broker_of(event->connection) ||
         !kafka_table_add(&refuted, key)))
        judge(known);
    kafka_table_remove(known);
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
        refusals *known = kafka_table_find(&series, kafka_key_of_row(event->connection->client, row));
        if (known && is_at(known, row->leader, event->message)) {
            known->is_referred = true;
        } else if (known) {
            judge(known);
            kafka_table_remove(known);
        }
    }
}

/* A client asks for its coordinator only to go there, so any lookup between two refusals is a referral. */
static void
on_find_coordinator(const kafka_event *event)
{
    refusals *known = kafka_table_find(&series, (kafka_key){ event->connection->client, NULL, COORDINATOR });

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
        kafka_key key = kafka_key_of_row(event->connection->client, row);
        if (!key.second)
            continue;
        if (row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER || row->error == KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION)
            refuse(event, key, row->error, node && row->leader == node->id);
        else
            grant(event, key);
    }
}

/* One REBOOTSTRAP_REQUIRED is routine after a broker has moved: the client bootstraps again, and finds it. */
static void
on_node_response(const kafka_event *event, int32_t node_id, int16_t refusal)
{
    kafka_key key = { event->connection->client, NULL, node_id };

    if (kafka_first_error(event->message) == refusal)
        refuse(event, key, refusal, node_id != COORDINATOR);
    else
        grant(event, key);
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

    if (!event->message->errors && !kafka_table_first(&series))
        return;
    if (exchange->api_key == KAFKA_API_METADATA)
        on_metadata(event);
    else if (exchange->api_key == KAFKA_API_FIND_COORDINATOR)
        on_find_coordinator(event);
    else if (exchange->api_key == KAFKA_API_API_VERSIONS && expected_node > 0)
        on_node_response(event, expected_node - 1, KAFKA_CODE_REBOOTSTRAP_REQUIRED);
    else if (exchange->api_key == KAFKA_API_PRODUCE || exchange->api_key == KAFKA_API_FETCH ||
             exchange->api_key == KAFKA_API_LIST_OFFSETS)
        on_partitions(event);
    else if (parties->group_id || parties->transactional_id)
        on_node_response(event, COORDINATOR, KAFKA_CODE_NOT_COORDINATOR);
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
    .concluded = KAFKA_TABLES(&series),
};
