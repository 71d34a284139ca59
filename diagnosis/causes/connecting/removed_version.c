/* removed_version.c
 * A client uses an API version that the broker no longer supports, or that a newer broker would not
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MIN_UNANSWERED 100 /* requests with acks=0: more than a client sends until it notices a close */
#define MIN_CLOSES     2   /* if the broker's ApiVersions response is not known: one close could be a restart */

static kafka_cause removed_version = {
    .on_wire = "The broker disconnects a client that uses an API version which Kafka has removed (KIP-896)",
    .name = "removed_version",
    .title = "API version was removed from the broker",
    .severity = KAFKA_ERROR,
    .advice = "Upgrade the client, or remove the setting that pins its protocol version: api_version in kafka-python, "
              "Config.Version in "
              "Sarama, api.version.request=false in librdkafka. Kafka 4 supports clients from 2.1 on (KIP-896).",
};

static kafka_cause outdated_version = {
    .on_wire = "The broker accepts a version that the newest Kafka has removed",
    .name = "outdated_version",
    .title = "Client uses API versions that newer brokers reject",
    .severity = KAFKA_NOTE,
    .advice = "Before you upgrade the brokers, upgrade this client or remove the setting that pins its protocol "
              "version. A client that negotiates versions may use these only because the broker is old.",
    .placement = KAFKA_ELSEWHERE,
};

typedef struct {
    kafka_run requests;
    uint16_t versions[KAFKA_OFFERED_APIS]; /* a bit for each one that was accepted */
} outdated_client;

typedef struct {
    kafka_run closes;
    kafka_exchange example; /* only API, version and the broker's versions */
} rejection;

static void judge(void *entry);
static void note_outdated(void *entry);

static kafka_table outdated_clients = KAFKA_TABLE_OF(outdated_client, "clients", .conclude = note_outdated);
static kafka_table rejections =
    KAFKA_TABLE_OF(rejection, "rejected clients", .conclude = judge); /* by client, broker and API */
static kafka_table old_brokers =
    KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* those that have answered such a version */

/* Only the APIs of controllers in ZooKeeper mode have lost all versions. No client sends them. */
static bool
is_of_zookeeper(const kafka_exchange *exchange)
{
    int oldest = kafka_oldest_version(exchange->api_key);

    return oldest > 0 && oldest > kafka_apis[exchange->api_key].request->versions.last; /* without an overlay's */
}

/* The oldest version that the broker accepts, or that Kafka 4 accepts if the broker's versions are unknown. */
static int
oldest_version(const kafka_exchange *exchange)
{
    unsigned api = (uint16_t)exchange->api_key;

    if (exchange->broker_versions && api < KAFKA_OFFERED_APIS)
        return kafka_accepted_versions(exchange->broker_versions, exchange->api_key).first;
    return is_of_zookeeper(exchange) ? 0 : kafka_oldest_version(exchange->api_key);
}

static void
add_accepted(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_version < 0 || exchange->api_version >= MIN(kafka_oldest_version(exchange->api_key), 16) ||
        exchange->api_key >= KAFKA_OFFERED_APIS || exchange->is_of_follower || is_of_zookeeper(exchange) ||
        kafka_first_error(event->message) == KAFKA_CODE_UNSUPPORTED_VERSION)
        return;

    outdated_client *known = kafka_table_get(&outdated_clients, (kafka_key){ .first = event->connection->client });
    kafka_extend_run(&known->requests, event->connection, event->request->sent);
    known->versions[exchange->api_key] |= (uint16_t)(1U << exchange->api_version);
}

static void
note_outdated(void *entry)
{
    const outdated_client *known = entry;
    kafka_occurrence found = kafka_occurrence_of_run(&known->requests, &outdated_version);
    GString *names = g_string_new(NULL);

    for (int16_t api = 0; api < KAFKA_OFFERED_APIS; api++)
        for (int version = 0; known->versions[api] >> version != 0; version++)
            if (known->versions[api] >> version & 1)
                g_string_append_printf(names, "%s%s v%d", names->len > 0 ? ", " : "", kafka_api_name(api), version);
    kafka_add_evidence(&found, "The broker still accepts these versions.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s uses versions that the newest Kafka rejects: %s",
                 found.subject.client->label, names->str);
    g_string_free(names, true);
}

/* With acks=0 there is no response, but a broker that rejects the version closes the connection at once. */
static void
on_request(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->no_response && !event->message->is_malformed &&
        (exchange->broker_versions ? exchange->api_version >= oldest_version(exchange)
                                   : event->connection->requests > MIN_UNANSWERED))
        add_accepted(event);
}

static void
on_response(const kafka_event *event)
{
    if (event->request)
        add_accepted(event);
    if (event->request && event->message->exchange->api_version < oldest_version(event->message->exchange))
        kafka_table_add(&old_brokers, (kafka_key){ .first = kafka_broker_of(event->connection) });
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_request *request = kafka_rejected_request(connection);

    if (!request || request->exchange->api_version >= oldest_version(request->exchange))
        return;

    rejection *known =
        kafka_table_get(&rejections, (kafka_key){ connection->client, connection->broker, request->exchange->api_key });
    kafka_extend_run(&known->closes, connection, request->sent);
    known->example = (kafka_exchange){ .api_key = request->exchange->api_key,
                                       .api_version = request->exchange->api_version,
                                       .broker_versions = request->exchange->broker_versions };
}

static void
judge(void *entry)
{
    const rejection *known = entry;

    const kafka_broker *broker = known->closes.last_connection.broker;
    const kafka_exchange *example = &known->example;
    bool is_certain = example->broker_versions != NULL;
    if (kafka_table_find(&old_brokers, (kafka_key){ .first = broker }) ||
        (!is_certain && known->closes.count < MIN_CLOSES))
        return;
    const char *api = kafka_api_name(example->api_key);
    kafka_occurrence found = kafka_occurrence_of_run(&known->closes, &removed_version);
    found.subject.broker = broker;
    found.subject.variant = api;
    kafka_add_evidence(
        &found, "The broker closes at least %" PRIu64 " connection%s at this request. %s accepts %s from v%d on.%s",
        known->closes.count, KAFKA_PLURAL(known->closes.count), is_certain ? "It" : "Kafka 4", api,
        oldest_version(example), is_certain ? "" : " The capture does not show the broker's release.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s sends %s v%d, which is %stoo old for %s", found.subject.client->label,
                 api, example->api_version, is_certain ? "" : "probably ", broker->label);
}

const kafka_analyzer kafka_removed_version_analyzer = {
    .causes = KAFKA_CAUSES(&removed_version, &outdated_version),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&rejections, &outdated_clients),
};
