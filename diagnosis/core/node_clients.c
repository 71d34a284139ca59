/* node_clients.c
 * The clients that are parts of a broker or controller
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "node_clients.h"

#include <wsutil/strtoi.h>

#include "diagnosis/model/replication.h"
#include "messages.h"

typedef enum {
    NO_PART,
    BROKER_ITSELF,
    BROKER_HELPER, /* only with its usual client ID, because other clients may send the same requests */
    CONTROLLER_ITSELF,
    REPLICA_FETCHER,
    RAFT_CLIENT
} node_part;

static const char raft_prefix[] = "raft-client-";

static kafka_table nodes = KAFKA_TABLE_OF(kafka_sending_node, "nodes", .lifetime = KAFKA_LASTING);
static kafka_table clients = KAFKA_TABLE_OF(const kafka_sending_node *, "clients", .lifetime = KAFKA_LASTING);

/* For the APIs that nothing but a node uses. */
static node_part
only_sender_of(int16_t api_key)
{
    switch (api_key) {
    case KAFKA_API_VOTE:
    case KAFKA_API_BEGIN_QUORUM_EPOCH:
    case KAFKA_API_END_QUORUM_EPOCH:
    case KAFKA_API_FETCH_SNAPSHOT:
    case KAFKA_API_UPDATE_RAFT_VOTER:
        return RAFT_CLIENT;
    case KAFKA_API_CONTROLLER_REGISTRATION:
        return CONTROLLER_ITSELF;
    case KAFKA_API_BROKER_HEARTBEAT:
    case KAFKA_API_BROKER_REGISTRATION:
    case KAFKA_API_ALTER_PARTITION:
    case KAFKA_API_ALLOCATE_PRODUCER_IDS:
    case KAFKA_API_ENVELOPE:
    case KAFKA_API_CONTROLLED_SHUTDOWN:
    case KAFKA_API_LEADER_AND_ISR:
    case KAFKA_API_UPDATE_METADATA:
    case KAFKA_API_STOP_REPLICA:
    case KAFKA_API_ASSIGN_REPLICAS_TO_DIRS:
        return BROKER_ITSELF;
    default:
        return NO_PART;
    }
}

/* Kafka's client ID for it is "broker-3-fetcher-0". Negative: the client has another ID. */
static int64_t
node_id_of_fetcher(const char *client_id)
{
    static const char prefix[] = "broker-";
    const char *rest;
    int32_t id;

    if (!g_str_has_prefix(client_id, prefix) || !ws_strtoi32(client_id + strlen(prefix), &rest, &id))
        return KAFKA_ABSENT;
    return g_str_has_prefix(rest, "-fetcher-") ? id : KAFKA_ABSENT;
}

static node_part
sender_of(const kafka_message_summary *request, const char *client_id)
{
    switch (request->exchange->api_key) {
    case KAFKA_API_FETCH:
        if (!request->exchange->is_of_follower)
            return NO_PART;
        return kafka_is_of_quorum(request) ? RAFT_CLIENT : REPLICA_FETCHER;
    case KAFKA_API_API_VERSIONS: /* A leader asks a new voter only for its versions (AddVoterHandler). */
    case KAFKA_API_ADD_RAFT_VOTER:
    case KAFKA_API_REMOVE_RAFT_VOTER:
        return g_str_has_prefix(client_id, raft_prefix) ? RAFT_CLIENT : NO_PART;
    case KAFKA_API_OFFSET_FOR_LEADER_EPOCH: /* A follower does not fetch until these have succeeded. */
    case KAFKA_API_LIST_OFFSETS:
        return node_id_of_fetcher(client_id) >= 0 ? REPLICA_FETCHER : BROKER_HELPER;
    case KAFKA_API_WRITE_TXN_MARKERS:
    case KAFKA_API_ADD_PARTITIONS_TO_TXN:
    case KAFKA_API_INITIALIZE_SHARE_GROUP_STATE:
    case KAFKA_API_READ_SHARE_GROUP_STATE:
    case KAFKA_API_READ_SHARE_GROUP_STATE_SUMMARY:
    case KAFKA_API_WRITE_SHARE_GROUP_STATE:
    case KAFKA_API_DELETE_SHARE_GROUP_STATE:
        return BROKER_HELPER;
    default:
        return only_sender_of(request->exchange->api_key);
    }
}

/* Where the request has no field for it, Kafka's client IDs are "3" and "raft-client-3". Negative: unknown. */
static int64_t
node_id_of(const kafka_message_summary *request, const char *client_id)
{
    int32_t id;

    if (request->exchange->api_key == KAFKA_API_FETCH)
        return kafka_number_in(request, KAFKA_FETCHING_REPLICA_ID, KAFKA_ABSENT);
    if (request->exchange->api_key == KAFKA_API_BROKER_HEARTBEAT)
        return kafka_number_in(request, KAFKA_BROKER_ID, KAFKA_ABSENT);
    if (node_id_of_fetcher(client_id) >= 0)
        return node_id_of_fetcher(client_id);
    if (g_str_has_prefix(client_id, raft_prefix))
        client_id += strlen(raft_prefix);
    return ws_strtoi32(client_id, NULL, &id) ? id : KAFKA_ABSENT;
}

/* Returns the node ID within the client ID; KAFKA_ABSENT if Kafka gives no helper such an ID. */
static int64_t
node_id_of_helper(const char *client_id)
{
    static const struct {
        const char *prefix, *suffix;
    } forms[] = {
        { "broker-", "-txn-marker-sender" },
        { "AddPartitionsManager-client-", "" },
        { "Persister-client-", "" },
        { "NetworkPartitionMetadataClient-client-", "" },
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(forms); i++) {
        const char *rest;
        int32_t id;
        if (!g_str_has_prefix(client_id, forms[i].prefix))
            continue;
        if (ws_strtoi32(client_id + strlen(forms[i].prefix), &rest, &id) && strcmp(rest, forms[i].suffix) == 0)
            return id;
    }
    return KAFKA_ABSENT;
}

static void
set_label(kafka_client *client, const char *kind, int32_t id)
{
    client->label = wmem_strdup_printf(wmem_file_scope(), "%s %d (%s)", kind, id, client->host);
}

void
kafka_recognize_node(const kafka_connection *connection, const kafka_message_summary *request)
{
    const char *client_id = connection->client->id;
    node_part part = request->is_malformed || !client_id ? NO_PART : sender_of(request, client_id);

    if (part == NO_PART)
        return;

    /* A node with both roles may register its controller before its broker, with the same client ID. */
    const kafka_sending_node *known = kafka_node_of_client(connection->client);
    if (known && (known->is_broker || part != BROKER_ITSELF))
        return;

    int64_t id = part == BROKER_HELPER ? node_id_of_helper(client_id) : node_id_of(request, client_id);
    if (id < 0 || id > INT32_MAX)
        return;

    kafka_client *client = kafka_client_of(connection->host, connection->client->id);
    kafka_sending_node *node = kafka_table_get(&nodes, (kafka_key){ client->host, NULL, id });
    *(const kafka_sending_node **)kafka_table_get(&clients, (kafka_key){ .first = client }) = node;
    node->id = (int32_t)id;
    if (part == RAFT_CLIENT) {
        node->raft_client = client;
    } else if (part == CONTROLLER_ITSELF) {
        set_label(client, kafka_kind_of_node(node), node->id);
    } else {
        node->is_broker = true;
        set_label(client, part == REPLICA_FETCHER ? "the replica fetcher of broker" : "Broker", node->id);
    }
    if (node->raft_client)
        set_label(node->raft_client, kafka_kind_of_node(node), node->id);
}

const kafka_sending_node *
kafka_node_of_client(const kafka_client *client)
{
    const kafka_sending_node *const *node = kafka_table_find(&clients, (kafka_key){ .first = client });

    return node ? *node : NULL;
}

bool
kafka_is_between_nodes(const kafka_connection *connection, const kafka_exchange *exchange)
{
    return only_sender_of(exchange->api_key) != NO_PART || kafka_node_of_client(connection->client);
}

const char *
kafka_kind_of_node(const kafka_sending_node *node)
{
    return node->is_broker ? "Broker" : "Node";
}
