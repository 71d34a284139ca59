/* brokers.c
 * Brokers, their advertised addresses, and the clusters that they belong to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "brokers.h"

#include <epan/to_str.h>

#include "names.h"
#include "types/endpoints.h"

static kafka_table brokers = KAFKA_TABLE_OF(kafka_broker, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table ports = KAFKA_TABLE_OF(bool, "ports", .lifetime = KAFKA_LASTING); /* true: it is advertised */
static kafka_table clusters =
    KAFKA_TABLE_OF(kafka_cluster, "clusters", .lifetime = KAFKA_LASTING); /* the first has no key */
static kafka_table nodes = KAFKA_TABLE_OF(kafka_node, "nodes", .lifetime = KAFKA_LASTING);

char *
kafka_label_broker_of(wmem_allocator_t *scope, const kafka_connection *connection)
{
    const kafka_opening *opening = connection->opening;
    char host[MAX_ADDR_STR_LEN];

    if (opening->target_host)
        return kafka_endpoint_label(scope, opening->target_host, opening->target_port);
    address_to_str_buf(&connection->from_broker->source, host, sizeof host);
    return kafka_endpoint_label(scope, host, connection->from_broker->source_port);
}

const kafka_broker *
kafka_first_broker(void)
{
    return kafka_table_first(&brokers);
}

kafka_broker *
kafka_find_broker(const char *host, uint16_t port)
{
    return kafka_table_find(&brokers, (kafka_key){ host, NULL, port });
}

kafka_broker *
kafka_endpoint_at(const char *host, uint16_t port)
{
    kafka_broker *broker = kafka_table_get(&brokers, (kafka_key){ host, NULL, port });

    if (!broker->host) {
        broker->host = host;
        broker->port = port;
        broker->label = kafka_endpoint_label(wmem_file_scope(), host, port);
    }
    return broker;
}

kafka_broker *
kafka_broker_at(const char *host, uint16_t port)
{
    kafka_table_add(&ports, (kafka_key){ .number = port });
    return kafka_endpoint_at(host, port);
}

void
kafka_forget_broker_port(const kafka_broker *proxy)
{
    bool *known = kafka_table_find(&ports, (kafka_key){ .number = proxy->port });

    if (known && !proxy->has_responded && !proxy->is_advertised)
        kafka_table_remove(known);
}

kafka_broker *
kafka_advertised_broker(const kafka_broker_row *row)
{
    if (row->host.length == 0 || row->port <= 0 || row->port > UINT16_MAX)
        return NULL;
    return kafka_broker_at(kafka_keep_name(row->host), (uint16_t)row->port);
}

static const kafka_cluster *
cluster_with(const char *id)
{
    kafka_cluster *cluster = kafka_table_get(&clusters, (kafka_key){ 0 });

    if (cluster->id && cluster->id != id)
        cluster = kafka_table_get(&clusters, (kafka_key){ .first = id });
    cluster->id = id;
    return cluster;
}

const kafka_cluster *
kafka_cluster_of(const kafka_broker *broker)
{
    if (broker->cluster)
        return broker->cluster;
    return broker->alias && broker->alias->cluster ? broker->alias->cluster
                                                   : kafka_table_get(&clusters, (kafka_key){ 0 });
}

kafka_node *
kafka_node_in(const kafka_cluster *cluster, int32_t id)
{
    kafka_node *node = kafka_table_get(&nodes, (kafka_key){ cluster, NULL, id });

    node->cluster = cluster;
    node->id = id;
    return node;
}

/* An address that is not shared is the same node as its name. */
static void
identify_address(kafka_broker *name)
{
    kafka_broker *endpoint = name->alias;

    if (!endpoint || !name->node || g_hostname_is_ip_address(name->host))
        return;
    if (endpoint->alias && endpoint->alias->node != name->node && endpoint->alias->alias == endpoint)
        endpoint->is_shared = true;
    endpoint->alias = name;
    endpoint->node = endpoint->is_shared ? NULL : name->node;
    name->node->address = endpoint;
    if (!endpoint->cluster && !endpoint->is_shared)
        endpoint->cluster = name->cluster;
}

void
kafka_set_dialed(kafka_connection *connection, kafka_broker *dialed)
{
    connection->dialed = dialed;
    if (dialed != connection->broker && !g_hostname_is_ip_address(dialed->host)) {
        dialed->alias = connection->broker;
        identify_address(dialed);
    }
}

void
kafka_bind_to_node(kafka_connection *connection, kafka_node *node)
{
    kafka_broker *endpoint = connection->broker, *name = node->advertised;

    if (kafka_node_of(connection) || endpoint->is_shared || (node->address && node->address->host != endpoint->host))
        return;
    if (name && !name->alias && name->port == endpoint->port && connection->dialed == endpoint &&
        !g_hostname_is_ip_address(name->host))
        kafka_set_dialed(connection, name);
    endpoint->node = node;
    node->address = endpoint;
}

static kafka_label
label_of(const kafka_node *node, const kafka_broker *endpoint)
{
    kafka_label label;

    if (node && endpoint)
        snprintf(label.text, sizeof label.text, "%d (%s)", node->id, endpoint->label);
    else if (node)
        snprintf(label.text, sizeof label.text, "%d", node->id);
    else
        g_strlcpy(label.text, endpoint->label, sizeof label.text);
    return label;
}

kafka_label
kafka_node_label(const kafka_node *node)
{
    return label_of(node, node->address ? node->address : node->advertised);
}

kafka_label
kafka_broker_label(const kafka_broker *broker)
{
    return label_of(broker->node, broker);
}

void
kafka_update_brokers(kafka_connection *connection, const kafka_message_summary *response)
{
    kafka_broker *source = kafka_broker_of(connection);

    connection->broker->has_responded = connection->dialed->has_responded = true;
    if (kafka_node_of(connection))
        kafka_node_of(connection)->address = connection->broker;
    if (!response->brokers || response->is_malformed)
        return;

    const char *id = kafka_keep_name(kafka_string_in(response, KAFKA_CLUSTER_ID));
    if (id)
        source->cluster = connection->dialed->cluster = cluster_with(id);
    for (const kafka_broker_row *row = response->brokers; row; row = row->next) {
        kafka_broker *broker = kafka_advertised_broker(row);
        if (!broker)
            continue;
        broker->is_advertised = true;
        *(bool *)kafka_table_get(&ports, (kafka_key){ .number = broker->port }) = true;
        if (!broker->cluster) /* what an endpoint says about itself takes precedence */
            broker->cluster = source->cluster;
        if (row->node_id >= 0 && !kafka_clusters_differ(broker, source)) {
            broker->node = kafka_node_in(kafka_cluster_of(source), row->node_id);
            broker->node->advertised = broker;
            identify_address(broker);
        }
    }
}

bool
kafka_is_loopback(const kafka_broker *broker)
{
    return strcmp(broker->host, "localhost") == 0 || strcmp(broker->host, "::1") == 0 ||
           g_str_has_prefix(broker->host, "127.");
}

bool
kafka_is_broker_port(uint16_t port)
{
    return kafka_table_find(&ports, (kafka_key){ .number = port }) != NULL;
}

bool
kafka_is_advertised_port(uint16_t port)
{
    const bool *is_advertised = kafka_table_find(&ports, (kafka_key){ .number = port });

    return is_advertised && *is_advertised;
}
