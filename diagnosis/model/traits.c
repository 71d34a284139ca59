/* traits.c
 * The library of a client and the mode of a cluster, so that advice can fit them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "traits.h"

#include "conversation/api_versions.h"
#include "messages.h"

#define METADATA_OF_KAFKA_4 13 /* that release has no ZooKeeper mode */

/* The first group of a match replaces it. */
#define UNFIT_FOR_JAVA       "() \\(librdkafka: [^)]*\\)"
#define UNFIT_FOR_LIBRDKAFKA "\\S+ \\(librdkafka: ([^)]*)\\)| \\(Java: [^)]*\\)"

/* According to the ApiVersions requests of a client (KIP-511). */
typedef enum {
    KAFKA_UNKNOWN_LIBRARY,
    KAFKA_JAVA,
    KAFKA_LIBRDKAFKA,   /* and the clients that are built on it */
    KAFKA_OTHER_LIBRARY /* or processes with different libraries share the client ID */
} kafka_library;

typedef struct {
    kafka_mode mode;
    bool has_brokers, has_several_brokers;
} cluster_traits;

static kafka_table clients = KAFKA_TABLE_OF(kafka_library, "clients", .lifetime = KAFKA_LASTING);
static kafka_table clusters = KAFKA_TABLE_OF(cluster_traits, "clusters", .lifetime = KAFKA_LASTING);

static kafka_library
library_named(kafka_span name)
{
    if (kafka_spans_equal(name, kafka_span_from("apache-kafka-java")))
        return KAFKA_JAVA;
    return g_strstr_len(name.bytes, name.length, "rdkafka") || g_strstr_len(name.bytes, name.length, "confluent-kafka")
               ? KAFKA_LIBRDKAFKA
               : KAFKA_OTHER_LIBRARY;
}

static void
learn_library(const kafka_client *client, kafka_span name)
{
    if (name.length == 0)
        return;

    kafka_library *known = kafka_table_get(&clients, (kafka_key){ .first = client });
    kafka_library library = library_named(name);
    *known = *known == KAFKA_UNKNOWN_LIBRARY || *known == library ? library : KAFKA_OTHER_LIBRARY;
}

/* Only brokers in ZooKeeper mode offer LeaderAndIsr, and only those in KRaft mode DescribeQuorum. */
static kafka_mode
mode_in(const kafka_exchange *metadata)
{
    const kafka_broker_versions *versions = metadata->broker_versions;

    if (versions && versions->apis[KAFKA_API_LEADER_AND_ISR].offered)
        return KAFKA_ZOOKEEPER;
    return (versions && versions->apis[KAFKA_API_DESCRIBE_QUORUM].offered) ||
                   metadata->api_version >= METADATA_OF_KAFKA_4
               ? KAFKA_KRAFT
               : KAFKA_UNKNOWN_MODE;
}

static cluster_traits *
traits_at(const kafka_connection *connection)
{
    return kafka_table_get(&clusters, (kafka_key){ .first = kafka_cluster_at(connection) });
}

static void
learn_cluster(cluster_traits *known, const kafka_message_summary *metadata)
{
    const kafka_broker_row *only = metadata->brokers;

    if (known->mode == KAFKA_UNKNOWN_MODE)
        known->mode = mode_in(metadata->exchange);
    known->has_brokers = true;
    known->has_several_brokers |= only->next != NULL;
    for (const kafka_partition_row *row = metadata->partitions; row && !known->has_several_brokers; row = row->next)
        known->has_several_brokers =
            row->replicas && (row->replicas->count > 1 || row->replicas->ids[0] != only->node_id);
}

void
kafka_update_traits(const kafka_connection *connection, const kafka_message_summary *message, bool is_of_quorum)
{
    int16_t api = message->exchange->api_key;

    if (api == KAFKA_API_API_VERSIONS && message->is_request)
        learn_library(connection->client, kafka_string_in(message, KAFKA_CLIENT_SOFTWARE_NAME));
    else if (api == KAFKA_API_METADATA && message->brokers)
        learn_cluster(traits_at(connection), message);
    else if (is_of_quorum || api == KAFKA_API_BROKER_HEARTBEAT)
        traits_at(connection)->mode = KAFKA_KRAFT;
    else if (api == KAFKA_API_LEADER_AND_ISR || api == KAFKA_API_UPDATE_METADATA)
        traits_at(connection)->mode = KAFKA_ZOOKEEPER;
}

static kafka_library
library_of(const kafka_client *client)
{
    const kafka_library *known = kafka_table_find(&clients, (kafka_key){ .first = client });

    return known ? *known : KAFKA_UNKNOWN_LIBRARY;
}

const char *
kafka_for_library(const kafka_client *client, const char *java, const char *librdkafka, const char *neutral)
{
    kafka_library library = library_of(client);

    return library == KAFKA_JAVA ? java : library == KAFKA_LIBRDKAFKA ? librdkafka : neutral;
}

const char *
kafka_fit_advice(const kafka_client *client, const char *advice)
{
    static GHashTable *fitted[KAFKA_LIBRDKAFKA + 1]; /* by the address of the text */
    kafka_library library = library_of(client);

    if (!advice || (library != KAFKA_JAVA && library != KAFKA_LIBRDKAFKA))
        return advice;
    if (!fitted[library])
        fitted[library] = g_hash_table_new(NULL, NULL);

    char *text = g_hash_table_lookup(fitted[library], advice);
    if (!text) {
        GRegex *note = g_regex_new(library == KAFKA_JAVA ? UNFIT_FOR_JAVA : UNFIT_FOR_LIBRDKAFKA, 0, 0, NULL);
        text = g_regex_replace(note, advice, -1, 0, "\\1", 0, NULL);
        g_regex_unref(note);
        g_hash_table_insert(fitted[library], (void *)advice, text);
    }
    return text;
}

static cluster_traits
traits_of(const kafka_broker *broker)
{
    const cluster_traits *known =
        broker ? kafka_table_find(&clusters, (kafka_key){ .first = kafka_cluster_of(broker) }) : NULL;

    return known ? *known : (cluster_traits){ 0 };
}

kafka_mode
kafka_mode_at(const kafka_broker *broker)
{
    return traits_of(broker).mode;
}

bool
kafka_is_only_broker(const kafka_broker *broker)
{
    cluster_traits known = traits_of(broker);

    /* An endpoint that no Metadata response covers is only assumed to belong to the first cluster. */
    return known.has_brokers && !known.has_several_brokers && (broker->cluster || broker->is_advertised);
}
